"""Files that a power loss has emptied, cut off or filled with the blocks of others: findings, plans and scripts."""

from __future__ import annotations

import hashlib
from dataclasses import replace
from datetime import timedelta
from pathlib import Path

import pytest
from builders.captured import captured, changed
from builders.copying import Nodes, put
from builders.diagnosed import diagnose
from builders.probe_functions import probe_section
from builders.putting import put_args
from builders.small_steps import Machine
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet_state import checkpoints
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import PkiFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods import pod_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import NamedFile, PodNeeds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.runtime import Crash, RuntimeFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.manifests import (
    ManifestUnreadable,
    pod_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.kubelet.kubelet_flags_file_plan import (
    adapted,
    plan_flags_file,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files.put_back_apply import apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of

HEALTHY = captured("current", "healthy")
UNIT, POLICY = "/usr/lib/systemd/system/kubelet.service", "/etc/kubernetes/policy.yaml"
WHOLE = (12, 40, 7, 0)


def steps(cluster: Cluster) -> list[str]:
    return [step.id for step in plan(cluster, diagnose(cluster)[0])[0]]


def with_file(path: str, state: str, own: tuple[int, ...], others: tuple[int, ...] = WHOLE) -> Cluster:
    """On m2, and on m1 and m3."""
    cluster = HEALTHY
    for host in ("m1", "m2", "m3"):
        file, lengths = (FileFact(path, state), own) if host == "m2" else (FileFact(path, "ok"), others)
        named = (NamedFile("kube-apiserver", "--audit-policy-file", file),) * (path == POLICY)
        needs = PodNeeds(files=named, unit_files=(file,) * (path != POLICY), lines={path: lengths})
        cluster = changed(cluster, host, "kubelet", needs=needs if lengths else PodNeeds())
    return cluster


@pytest.mark.parametrize(("path", "kind"), [(UNIT, "unit_restore"), (POLICY, "named_file")])
@pytest.mark.parametrize(
    ("state", "lengths", "is_damaged"),
    [
        ("empty", (0,), True),
        ("nul", (0,), True),
        ("ok", (12, 21), True),
        ("ok", (12, 40), False),  # an editor left out the last newline, and the others have one more line
        ("ok", (13, 21), False),  # another file
        ("ok", (12, 40, 7, 9), False),
        ("ok", (5,), False),
        ("ok", (12, 40, 6), False),  # the last line has a shorter address
        ("ok", (12, 40, 7, 0, 3), False),
    ],
)
def test_a_file_is_cut_off_if_the_others_go_on_in_the_same_line(
    path: str, kind: str, state: str, lengths: tuple[int, ...], is_damaged: bool
) -> None:
    assert steps(with_file(path, state, lengths)) == [f"{kind}@m2"] * is_damaged


def test_nothing_is_written_to_a_path_that_a_cut_off_unit_names() -> None:
    cluster = changed(
        with_file(UNIT, "ok", (12, 21)), "m2", "kubelet", config=FileFact("/var/l", "missing"), config_kind_ok=False
    )
    assert ([f.code for f in diagnose(cluster)[0] if not f.cause], steps(cluster)) == (
        ["host.unit_damaged"],
        ["unit_restore@m2"],
    )


def test_an_empty_drop_in_that_no_other_node_has_turns_something_off() -> None:
    path = "/etc/systemd/system/kubelet.service.d/20-proxy.conf"
    assert diagnose(with_file(path, "empty", (0,), ()))[0] == ()
    alike = with_file(path, "empty", (0,))
    assert (steps(alike), steps(replace(alike, allow=frozenset({"kubelet.copy_secret_file"})))) == (
        [],
        ["unit_restore@m2"],
    )


@pytest.mark.parametrize(("own", "is_refused"), [("ip=10.0.", False), ("ip=10.1.", True)])
def test_a_file_is_only_completed_if_it_is_the_beginning(
    shell: list[str], tmp_path: Path, own: str, is_refused: bool
) -> None:
    file, staged = tmp_path / "own", tmp_path / "staged"
    file.write_text(own)
    staged.write_text("ip=10.0.0.1\nmore\n")
    machine = Machine(tmp_path, shell)
    machine.program("chown", ":")
    sha256 = hashlib.sha256(staged.read_bytes()).hexdigest()
    answer = machine.run("file_put.sh", **put_args(file, "", "cut", staged=staged, sha256=sha256))
    assert bool(answer.refused) == is_refused
    assert file.read_text() == (own if is_refused else "ip=10.0.0.1\nmore\n")
    assert not staged.exists()


def test_the_probe_reports_the_lengths_of_lines(shell: list[str], tmp_path: Path) -> None:
    files = {"whole": "ab\n\n \\c\n", "cut": "ab\nc", "long": "a\n" * 500}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    section = probe_section(shell, "\n".join(f"kr_needs_lines {tmp_path}/{name}" for name in (*files, "gone")))
    assert list(pod_needs.parse(section).lines.values()) == [(2, 0, 3, 0), (2, 1), (*[1] * 400, 0)]


@pytest.mark.needs("openssl")
@pytest.mark.parametrize(("useless", "first"), [(True, ["stop kubelet.service"]), (False, [])])
def test_a_unit_is_reloaded_with_its_copy_and_only_a_kubelet_without_its_flags_is_stopped_before(
    shell: list[str], tmp_path: Path, useless: bool, first: list[str]
) -> None:
    """After a run that is killed between two scripts, nothing would show that one of them is still due."""
    nodes, path = Nodes(shell, tmp_path, "m2", "m3"), "/usr/lib/systemd/system/kubelet.service"
    for host in ("m2", "m3"):
        put(nodes, host, path, b"[Service]\n")
    nodes.machines["m1"].program("systemctl", f'echo "$*" >>{tmp_path}/asked')
    step = planned("unit_restore", {"paths": [path], "peers": ["m2", "m3"], "cut": [], "useless": useless})
    assert [part.failed for part in apply(nodes, step) if part.failed] == []
    assert (tmp_path / "asked").read_text().splitlines() == [*first, "daemon-reload"]
    assert nodes.asked[-1] == ("file_put.sh", "m1")


def test_a_manifest_is_damaged_wherever_it_is_cut_off_before_its_volumes() -> None:
    manifest = facts_of(HEALTHY.node("m1"), EtcdFacts).manifest
    assert manifest
    text = manifest.content
    assert pod_of(text)
    for end in range(text.index("  volumes:")):
        with pytest.raises(ManifestUnreadable):
            pod_of(text[:end])


def test_a_file_that_may_be_secret_needs_consent() -> None:
    lost = PodNeeds(files=(NamedFile("kube-apiserver", "--audit-webhook-config-file", FileFact(POLICY, "empty")),))
    cluster = changed(HEALTHY, "m2", "kubelet", needs=lost)
    assert [r.consent for r in plan(cluster, diagnose(cluster)[0])[1]] == ["kubelet.copy_secret_file"]
    allowed = replace(cluster, allow=frozenset({"kubelet.copy_secret_file"}))
    assert [step.args["secret"] for step in plan(allowed, diagnose(allowed)[0])[0]] == [[POLICY]]


@pytest.mark.parametrize(("end", "is_damaged"), [("# a com", True), ("# a comment", False), ("# another", False)])
def test_the_configuration_of_the_runtime_is_cut_off_where_it_still_parses(end: str, is_damaged: bool) -> None:
    cluster, config = HEALTHY, facts_of(HEALTHY.node("m1"), RuntimeFacts).config
    assert config
    for node in cluster.nodes:
        text = f"version = 3\n{end}" if node.name == "w1" else "version = 3\n# a comment\nroot = '/data'\n"
        cluster = changed(cluster, node.name, "runtime", config=replace(config, content=text))
    assert steps(cluster) == ["runtime_config@w1"] * is_damaged


def test_lost_flags_are_recreated_while_no_api_server_knows_the_versions() -> None:
    cluster = replace(HEALTHY, nodes=tuple(replace(node, controllers=None, rbac=None) for node in HEALTHY.masters))
    for name in ("m1", "m3"):
        cluster = changed(cluster, name, "kubelet", version="")
    flags = facts_of(cluster.node("m2"), KubeletFacts).flags_env
    assert flags
    version = f"v{facts_of(cluster.node('m1'), PkiFacts).kubeadm}"
    cluster = changed(cluster, "m2", "kubelet", version=version, flags_env=replace(flags, state="torn"))
    assert plan_flags_file(cluster.node("m2"), cluster, ()).args["peers"] == ["m1", "m3"]


_UNCLEAN = "open /var/lib/kubelet/actuated_pods_state: structure needs cleaning"


@pytest.mark.parametrize(("active", "is_cause"), [("activating", True), ("inactive", False)])
def test_a_kubelet_that_exits_on_a_corrupted_file_system_is_not_started_again(active: str, is_cause: bool) -> None:
    cluster = changed(HEALTHY, "w1", "kubelet", active=active, healthz="", log_tail=(_UNCLEAN,))
    causes = {f.id: f.cause for f in diagnose(cluster)[0]}
    assert causes["kubelet.down@w1"] == "host.filesystem_corrupted@w1" * is_cause
    assert ("host.filesystem_corrupted@w1" in causes) == is_cause
    assert steps(cluster) == ["kubelet_start@w1"] * (not is_cause)


def test_lost_flags_are_recreated_beside_a_lost_configuration() -> None:
    kubelet = facts_of(HEALTHY.node("m2"), KubeletFacts)
    assert kubelet.flags_env
    assert kubelet.config
    cluster = changed(HEALTHY, "m2", "kubelet", flags_env=replace(kubelet.flags_env, state="torn"))
    assert steps(cluster) == ["kubelet_flags_file@m2", "kubelet_start@m2"]
    cluster = changed(
        cluster, "m2", "kubelet", config=replace(kubelet.config, state="empty", content=""), config_kind_ok=False
    )
    assert steps(cluster) == ["kubelet_config@m2", "kubelet_flags_file@m2", "kubelet_start@m2"]


@pytest.mark.parametrize(
    ("flags", "expected"),
    [
        (
            "--node-ip=10.0.0.1 --hostname-override=m1 --cgroup-driver=systemd",
            "--cgroup-driver=systemd --hostname-override=m2 --node-ip=10.0.0.2",
        ),
        ("--node-ip=10.0.7.1,fd00::1", "--node-ip=10.0.7.2,fd00::2"),
        ("", ""),
        ("--node-ip=10.0.9.1", "which address of this node"),
        ("--node-labels=gpu=hunter2", "to copy has --node-labels, which may be for that node only"),
        ("--resolv-conf hunter2", "to copy has --resolv-conf, which"),
    ],
)
def test_flags_of_another_node_get_this_name_and_address(flags: str, expected: str) -> None:
    try:
        text = adapted(f'KUBELET_KUBEADM_ARGS="{flags}"\n', "m2", ["10.0.0.2", "10.0.7.2", "fd00::2"])
        is_right = text == f'KUBELET_KUBEADM_ARGS="{expected}"\n'
    except Refuse as no:
        is_right = (
            not expected.startswith("--") and bool(expected) and expected in no.reason and "hunter2" not in no.reason
        )
    assert is_right


@pytest.mark.needs("root")
def test_flags_that_are_whole_by_now_are_kept(shell: list[str], tmp_path: Path) -> None:
    machine, file = Machine(tmp_path, shell), tmp_path / "flags.env"
    machine.program("systemctl", ":")
    file.write_text('KUBELET_KUBEADM_ARGS="--node-')
    for content, is_changed in (('KUBELET_KUBEADM_ARGS="--a=1"\n', True), ("other", False)):
        assert machine.run("file_put.sh", **put_args(file, content, "kubelet_flags", "kubelet")).changed == is_changed
    assert file.read_text() == 'KUBELET_KUBEADM_ARGS="--a=1"\n'


@pytest.mark.parametrize("size", [4, 700])
def test_a_state_file_with_the_blocks_of_another_file_is_damaged(size: int) -> None:
    """Bytes that are not UTF-8 arrive as surrogates. They made the whole layer unreadable after a torn power cut."""
    records = (
        f"val\tcheckpoint\t/s\nfile\t/s\tok\t\nmeta\t/s\t{size}\t600\troot:root\t1\nE body - /s\n\udcf1/>\udc8d\nE"
    )
    section = read_probe(f"@kuberevive 2 E\nE section x\n{records}\nE done\nE end\n").sections["x"]
    assert [each.problem[:11] for each in checkpoints(section, ())] == ["is not JSON"]


_FAULT = """fatal error: fault
goroutine 11 gp=0x23a327462d20 m=4 [running]:
runtime.throw({0x1915eb7?, 0x0?})
go.etcd.io/bbolt.(*Tx).page(0x23a32706a410?, 0x23a32748ad18?)
github.com/containerd/containerd/v2/core/snapshots/storage.(*MetaStore).TransactionContext(0x1)
"""
_ELSEWHERE = (
    "panic: nil map\ngoroutine 1 [running]:\nmain.main()\ngoroutine 2 [select]:\ngo.etcd.io/bbolt.(*DB).Begin(0x1)\n"
)


@pytest.mark.parametrize(
    ("log", "which"),
    [
        (_ELSEWHERE + _FAULT, "snapshotter's metadata.db"),
        (_FAULT + _ELSEWHERE, ""),
        (_FAULT.replace("fault", "out of memory"), ""),
        ("level=fatal failed to recover state: EOF", ""),
    ],
)
def test_any_crash_within_the_database_of_containerd_is_named(
    shell: list[str], tmp_path: Path, log: str, which: str
) -> None:
    (tmp_path / "log").write_text(log)
    said = (
        probe_section(shell, f"crash() {{ kr_crash_words <{tmp_path}/log; }}; kr_out panic crash").outputs["panic"].text
    )
    findings, _ = diagnose(
        changed(HEALTHY, "w1", "runtime", crashes=(Crash("containerd", ", ".join(said.splitlines())),))
    )
    assert [f.summary for f in findings] == [f"containerd does not run, because its {which} is corrupted"] * bool(which)


def test_a_kubelet_certificate_from_the_future_is_replaced() -> None:
    client = facts_of(HEALTHY.node("w1"), KubeletFacts).client
    assert client
    early = replace(client, not_before=HEALTHY.now + timedelta(days=2))
    assert steps(changed(HEALTHY, "w1", "kubelet", client=early)) == ["kubelet_credential@w1", "kubelet_start@w1"]


@pytest.mark.parametrize(
    ("server", "silent"),
    [
        *((server, ("a",)) for server in ("10.0.0.9:6443", "10.0.0.1:8443", "127.0.0.1:8443")),
        *((server, ()) for server in ("10.0.0.1:6443", "lb.example:6443", "127.0.0.1:6443", "10.0.0.9:8443")),
    ],
)
def test_the_probe_only_tries_a_server_that_may_be_gone(shell: list[str], server: str, silent: tuple[str, ...]) -> None:
    node = "APISERVER_TEXT=--advertise-address=10.0.0.1; kr_listens() { [ $1 = 6443 ]; }; kr_unreached() { echo no; }"
    kubeconfig = f"""KR_KUBECONFIG_TEXT='"server": "https://{server}"'"""
    assert probe_section(shell, f"{node}\n{kubeconfig}; kr_pki_server a").all("silent") == silent


@pytest.mark.parametrize(
    ("said", "cause"),
    [("mkdir /var/lib/docker/overlay2/a: bad message", "host.filesystem_corrupted@w1"), ("tls: bad message", "")],
)
def test_a_wrong_checksum_of_the_file_system_explains_a_runtime_that_is_down(said: str, cause: str) -> None:
    cluster = changed(HEALTHY, "w1", "runtime", active="failed", log_tail=(said,))
    assert {f.code: f.cause for f in diagnose(cluster)[0]}["runtime.down"] == cause
    assert steps(cluster) == ["runtime_start@w1"] * (not cause)
