"""Corrupted databases of Docker: from the words of the real daemons to what is moved."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.pods import without_sandbox
from builders.probe_functions import probe_section
from builders.small_steps import Machine
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime import runtime
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.runtime.runtime import (
    CRICTL,
    Crash,
    RuntimeFacts,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS, Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.runtime import (
    runtime_database_apply as runtime_database,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, facts_of

LEGACY, CURRENT = captured("legacy", "healthy"), captured("current", "healthy")
PANIC = (
    "panic: invalid freelist page: 0, page type is unknown<00>\ngoroutine 1 [running]:\ngo.etcd.io/bbolt.Open(0x1)\n"
)
NETWORKS = "network/files/local-kv.db"
FAILED = "failed to start daemon: "


def _docker(said: str, node: str = "m1", unit: str = "docker") -> Cluster:
    roots = {"docker": "/data/docker", "containerd": "/var/lib/containerd"}
    return changed(LEGACY, node, "runtime", active="failed", crashes=(Crash(unit, said),), roots=roots)


@pytest.mark.parametrize(
    ("log", "part"),
    [
        (
            PANIC
            + "github.com/docker/libkv/store/boltdb.(*BoltDB).List(0x1)\ngithub.com/docker/libnetwork/datastore.a(0x1)",
            NETWORKS,
        ),
        (
            FAILED + "Error initializing network controller: error while populating kmap: invalid database",
            NETWORKS,
        ),
        (
            FAILED
            + (
                "Error initializing network controller: conflicts with network 1 (docker0): "
                "networks have same bridge name"
            ),
            NETWORKS,
        ),
        ("Error (Unable to complete atomic operation, key modified) deleting object [endpoint d9], retrying", NETWORKS),
        (FAILED + "Error initializing network controller: failed to create NAT chain DOCKER: iptables failed", None),
        (PANIC + "github.com/docker/docker/volume/service.NewStore(0x1)", "volumes/metadata.db"),
        (FAILED + "error while opening volume store metadata database: invalid database", "volumes/metadata.db"),
        (FAILED + "error while opening volume store metadata database: timeout", None),  # another dockerd has it
        (
            PANIC
            + (
                "github.com/containerd/containerd/metadata.a(0x1)\n"
                "github.com/docker/docker/builder/builder-next.New(0x1)"
            ),
            "buildkit",
        ),
        ("invalid database", "buildkit"),
        (FAILED + "Couldn't create reference store repository: EOF", "image/*/repositories.json"),
        (PANIC + "github.com/containerd/containerd/metadata.(*DB).Init(0x1)", "containerd"),
        (PANIC + "main.main()", None),
        (
            FAILED
            + "Error initializing network controller: failed to allocate gateway (172.26.0.0): Address already in use",
            None,
        ),
        ('invalid database\nlevel=info msg="API listen on /run/docker.sock"', None),  # repaired since
        ("invalid database\nunable to configure the Docker daemon with file /etc/docker/daemon.json: EOF", None),
    ],
)
def test_only_the_file_that_docker_cannot_read_is_moved(
    shell: list[str], tmp_path: Path, log: str, part: str | None
) -> None:
    (tmp_path / "log").write_text(log + "\n")
    (tmp_path / "daemon.json").write_text('{"debug": true, "data-root": "/data/docker"}')
    section = probe_section(
        shell, f"kr_runtime_crash docker '' {tmp_path}/daemon.json \"$(kr_crash_words <{tmp_path}/log)\""
    )
    facts = runtime.parse(section)
    cluster = changed(LEGACY, "m1", "runtime", active="failed", crashes=facts.crashes, roots=facts.roots)
    steps = [(s.kind, s.args.get("root"), s.args.get("part")) for s in plan(cluster, diagnose(cluster)[0])[0]]
    assert steps == [("runtime_database", "/data/docker", part) if part else ("runtime_start", None, None)]


@pytest.mark.parametrize(
    ("flags", "config", "root"),
    [
        ("", "root = '/data/c'\n[plugins]\n  root = '/other'\n", "/data/c"),
        ("--root=/flag", 'root = "/data/c"\n', "/flag"),
        ("", "[plugins]\n  root = '/other'\n", "/var/lib/containerd"),
    ],
)
def test_the_directory_of_containerd_is_its_own(
    shell: list[str], tmp_path: Path, flags: str, config: str, root: str
) -> None:
    (tmp_path / "config").write_text(config)
    assert (
        probe_section(shell, f"kr_runtime_root containerd '{flags}' {tmp_path}/config").value("root_containerd") == root
    )


@pytest.mark.parametrize("later", ["", 'msg="starting containerd"\nmsg="containerd successfully booted in 0.1s"'])
def test_the_containerd_below_docker_runs_without_its_database(shell: list[str], tmp_path: Path, later: str) -> None:
    (tmp_path / "docker").write_text(f"{FAILED}unknown service containerd.services.namespaces.v1.Namespaces\n")
    (tmp_path / "containerd").write_text(
        'level=warning msg="failed to load plugin io.containerd.metadata.v1.bolt" error="invalid database"\n'
        f'msg="containerd successfully booted in 0.1s"\n{later}\n'
    )
    script = f"""KR_RUNTIME=docker KR_RUNTIME_UNIT=docker KR_RUNTIME_STATE=failed
    KR_RUNTIME_FLAGS= KR_RUNTIME_CONFIG=/dev/null
        kr_have() {{ :; }}; kr_find_own() {{ :; }}; kr_unit() {{ :; }}
        kr_runtime_last() {{ kr_crash_words <{tmp_path}/$1; }}
        kr_runtime_panics"""
    facts = runtime.parse(probe_section(shell, script))
    cluster = changed(LEGACY, "m1", "runtime", active="failed", crashes=facts.crashes, roots=facts.roots)
    findings, _ = diagnose(cluster)
    steps = [(s.kind, s.args.get("daemon")) for s in plan(cluster, findings)[0]]
    assert steps == [("runtime_start", "dockerd") if later else ("runtime_database", "containerd")]
    assert "unknown service" in next(f for f in findings if f.code == "runtime.down").evidence[0]


@pytest.mark.parametrize("has_containers", [False, True])
def test_a_docker_that_panics_at_each_start_of_a_container_gets_a_new_database(
    shell: list[str], tmp_path: Path, has_containers: bool
) -> None:
    (tmp_path / "docker").write_text(
        'msg="API listen on /run/docker.sock"\nhttp: panic serving @: page 3 already freed\ngoroutine 9 [running]:\n'
        "net/http.(*conn).serve.func1()\ngo.etcd.io/bbolt.(*freelist).free(0x8a)\n"
        "github.com/docker/libnetwork/datastore.(*datastore).PutObjectAtomic(0xc0)\n"
    )
    script = f"""KR_RUNTIME=docker KR_RUNTIME_UNIT=docker KR_RUNTIME_STATE=active
    KR_RUNTIME_FLAGS= KR_RUNTIME_CONFIG=/dev/null \
KR_SAID=NRestarts=0
        kr_have() {{ :; }}; kr_since() {{ KR_SINCE=900; }}; grep() {{ {"true" if has_containers else "false"}; }}
        kr_runtime_last() {{ kr_crash_words <{tmp_path}/$1; }}
        kr_runtime_panics"""
    facts = runtime.parse(probe_section(shell, script))
    cluster = changed(LEGACY, "m1", "runtime", crashes=facts.crashes, roots=facts.roots)
    steps = [(s.kind, s.args.get("part")) for s in plan(cluster, diagnose(cluster)[0])[0]]
    assert steps[:1] == ([] if has_containers else [("runtime_database", "network/files/local-kv.db")])


def test_no_kubelet_is_started_while_that_consent_is_missing() -> None:
    """It waited for a minute, and was reported as failed."""
    lost = _docker(FAILED + "Couldn't create reference store repository: EOF", "w1")
    with pytest.raises(Refuse, match="before runtime_database is applied") as refused:
        KINDS["kubelet_start"].plan(lost.node("w1"), lost, ())
    assert refused.value.consent == "runtime.database_corrupted"
    assert KINDS["kubelet_start"].plan(lost.node("w1"), replace(lost, allow=frozenset([refused.value.consent])), ())


def test_a_node_that_discards_layers_cannot_supply_images() -> None:
    crash = Crash("containerd", "panic: page 46 already freed")
    cluster = changed(captured("current", "healthy"), "m1", "runtime", crashes=(crash,), roots={"containerd": "/c"})
    assert plan(cluster, diagnose(cluster)[0])[1] == ()
    for name in ("m2", "m3"):
        config = facts_of(cluster.node(name), RuntimeFacts).config
        assert config
        discards = replace(config, content=f"{config.content}\n  discard_unpacked_layers = true\n")
        cluster = changed(cluster, name, "runtime", config=discards)
    assert [r.consent for r in plan(cluster, diagnose(cluster)[0])[1]] == ["runtime.database_corrupted"]


def test_nodes_that_limit_excludes_supply_no_images() -> None:
    lost = _docker(FAILED + "Couldn't create reference store repository: EOF")
    lost = replace(lost, nodes=tuple(replace(n, outside=n.name in ("m2", "m3")) for n in lost.nodes))
    (refusal,) = plan(lost, diagnose(lost)[0])[1]
    assert refusal.consent == "runtime.database_corrupted"
    (step,), _ = plan(replace(lost, allow=frozenset([refusal.consent])), diagnose(lost)[0])
    assert step.args["peers"] == ["w1"]
    assert step.title.endswith("even if containers that are not those of Kubernetes are lost")


def test_a_list_of_images_that_no_other_worker_can_fill_needs_consent() -> None:
    lost = _docker(FAILED + "Couldn't create reference store repository: EOF", "w1")
    assert [r.consent for r in plan(lost, diagnose(lost)[0])[1]] == ["runtime.database_corrupted"]
    below = _docker("panic: page 46 already freed", "w1", "containerd")
    (step,), refusals = plan(below, diagnose(below)[0])
    assert (step.args["daemon"], step.args["unit"], step.args["supplied"], refusals) == (
        "containerd",
        "docker",
        False,
        (),
    )


def test_a_stale_pid_file_is_named() -> None:
    (finding,) = diagnose(
        _docker(FAILED + "pid file found, ensure docker is not running or delete /var/run/docker.pid")
    )[0]
    assert ("the pid file of an earlier one is left" in finding.summary, finding.repair) == (True, "runtime_start")


@pytest.mark.parametrize(
    ("part", "other", "shared", "refusal"),
    [
        (NETWORKS, "", "", ""),
        (NETWORKS, "containers/b/config.v2.json", "", "other_owner"),
        (NETWORKS, "containers/b/config.v2.json", "true", ""),
        ("buildkit", "containers/b/config.v2.json", "", ""),
        ("containerd", "containers/b/config.v2.json", "", ""),
        ("containerd", "containerd/daemon/io.containerd.snapshotter.v1.overlayfs/snapshots/1", "", "no_images"),
        ("volumes/metadata.db", "", "", "not_there"),
    ],
)
def test_what_others_have_in_docker_needs_consent(
    shell: list[str], tmp_path: Path, part: str, other: str, shared: str, refusal: str
) -> None:
    machine, root = Machine(tmp_path, shell), tmp_path / "docker"
    files = dict.fromkeys((NETWORKS, "buildkit/cache.db", "containerd/meta.db", other or "x"), '"Labels":{}')
    files["containers/pin/config.v2.json"] = '"Labels":{"kuberevive.held":"etcd"}'
    for name, text in (files | {"containers/a/config.v2.json": '"Labels":{"io.kubernetes.pod.name":"a"}'}).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(text)
    machine.program("systemctl", f'echo "$*" >>{tmp_path}/asked')
    machine.program("docker", ":")
    args = {
        "root": str(root),
        "docker_root": str(root),
        "runtime": "docker",
        "unit": "docker",
        "daemon": "docker",
        "part": part,
        "shared": shared,
    }
    answer = machine.run("runtime_database.sh", "kr_shims() { false; }", **args)
    assert ((answer.refused or ("",))[0], answer.failure) == (refusal, "")
    can_allow = refusal in ("other_owner", "no_images")
    assert answer.values.get("consent") == ("runtime.database_corrupted" if can_allow else None)
    assert ((root / "kuberevive-run1" / part).exists(), (tmp_path / "asked").exists()) == (not refusal,) * 2
    assert (root / "containers/a/config.v2.json").exists()


@pytest.mark.parametrize(
    ("state", "text", "is_damaged"),
    [
        ("nul", "", True),
        ("ok", "runtime-end", True),
        ("ok", "a: [", True),
        ("ok", "timeout: 2", False),
        ("ok", "# a", False),
    ],
)
def test_a_damaged_crictl_configuration_is_a_warning(state: str, text: str, is_damaged: bool) -> None:
    facts = runtime.parse(Section("runtime", "ok", files={CRICTL: FileFact(CRICTL, state, content=text)}))
    findings, _ = diagnose(changed(CURRENT, "w1", "runtime", crictl_problem=facts.crictl_problem))
    assert [(f.code, f.severity) for f in findings] == [("runtime.crictl_config_damaged", "warning")] * is_damaged


@pytest.mark.parametrize(
    ("state", "later", "is_named"),
    [
        ("failed", "", True),
        ("inactive", 'level=info msg="containerd successfully booted in 0.1s"', False),
        ("failed", "containerd: failed to load TOML", False),
        ("active", 'level=info msg="containerd successfully booted in 0.1s"', True),  # until the next container
    ],
)
def test_a_crash_that_is_over_does_not_count(
    shell: list[str], tmp_path: Path, state: str, later: str, is_named: bool
) -> None:
    (tmp_path / "log").write_text(f"{PANIC}{later}\n")
    script = f'KR_RUNTIME_STATE={state}; kr_runtime_crash containerd "" none "$(kr_crash_words <{tmp_path}/log)"'
    assert bool(runtime.parse(probe_section(shell, script)).crashes) == is_named


def test_a_second_corrupted_database_of_docker_is_moved_in_the_same_step_but_none_twice() -> None:
    parts: list[str] = []

    def docker(script: str, args: dict[str, Any], host: str) -> str:
        parts.append(f"{args['root']}/{args['part']}")
        return "@changed\n@failed docker does not answer\n@value crash invalid database \n"

    args = {"unit": "docker", "root": "/c", "part": "", "docker_root": "/d"}
    done = runtime_database.apply(Work(docker), planned("runtime_database", args))
    assert [bool(next(done).failed), bool(next(done).failed)] == [False, True]
    assert parts == ["/c/", "/d/buildkit"]


def test_the_fatal_error_of_a_kubelet_is_found_before_thousands_of_goroutines(shell: list[str], tmp_path: Path) -> None:
    fatal = (
        "F1226 07:09:20.437391 1 kubelet.go:1367] Failed to start ContainerManager: no PodsandBox found with Id 'f8'"
    )
    (tmp_path / "log").write_text(
        f"{fatal}\n" + "goroutine 1 [running]:\nk8s.io/klog.stacks(0x1, 0x2)\n\t/klog.go:1\n\n" * 500
    )
    said = probe_section(shell, f'kr_text said "$(kr_last_words <{tmp_path}/log)"').outputs["said"].text
    cluster = changed(LEGACY, "w1", "kubelet", active="activating", healthz="", log_tail=tuple(said.splitlines()))
    assert [step.kind for step in plan(cluster, diagnose(cluster)[0])[0]] == ["container_remove", "kubelet_start"]


@pytest.mark.parametrize(("sandbox", "command"), [("f8", "crictl ps -a --pod f8,"), ("$(x)", "crictl ps -a,")])
def test_the_refusal_for_another_runtime_names_the_lost_sandbox(sandbox: str, command: str) -> None:
    fatal = f"F1226 07:09:20.437391 1 kubelet.go:1367] Failed to start: no PodsandBox found with Id '{sandbox}'"
    cluster = changed(LEGACY, "w1", "kubelet", active="activating", healthz="", log_tail=(fatal,))
    cluster = changed(cluster, "w1", "runtime", kind="crio", unit="crio")
    (refusal,) = (no for no in plan(cluster, diagnose(cluster)[0])[1] if no.kind == "container_remove")
    assert command in refusal.reason


def test_only_exited_containers_without_a_sandbox_or_a_layer_are_removed(shell: list[str], tmp_path: Path) -> None:
    machine = Machine(tmp_path, shell)
    (tmp_path / "containers/c2").mkdir(parents=True)
    (tmp_path / "containers/c2/c2-json.log").write_text("last words")
    machine.program(
        "docker",
        f"""case $1:$2:$4 in
          ps:-a:*) printf 'c1:s1\\nc2:s2\\nc3:\\nc4:s4\\ns4:\\nc5:s1\\nc6:s1\\n' ;;
          ps:-aq:*) printf 'c1\\nc2\\nc3\\nc4\\nc5\\nc6\\ns1\\ns4\\n' ;;
          info:*) echo {tmp_path} ;;
          inspect:*:s4 | inspect:*:c5) echo 'stat /var/lib/docker/overlay2/e1: no such file' >&2; exit 1 ;;
          inspect:*:c6) echo 'context deadline exceeded' >&2; exit 1 ;;
          rm:*) echo $2 >>{tmp_path}/removed ;;
        esac""",
    )
    assert machine.run("container_remove.sh").changed
    assert (tmp_path / "removed").read_text().split() == ["s4", "c5", "c2", "c4"]
    assert [log.read_text() for log in (tmp_path / "vault").rglob("c2-json.log")] == ["last words"]


@pytest.mark.parametrize(
    ("before", "kind"), [("", "container_remove"), ('failed to create a sandbox for pod "web-1": ', "image_copy")]
)
def test_the_lost_layer_of_a_container_is_not_taken_for_that_of_an_image(before: str, kind: str) -> None:
    said = f"{before}Error response from daemon: stat /var/lib/docker/overlay2/{'e' * 64}: no such file or directory"
    needs = replace(LEGACY.node("w1").kubelet.needs, pods=without_sandbox(said))
    cluster = changed(LEGACY, "w1", "kubelet", needs=needs, active_for=3600)
    findings, _ = diagnose(cluster)
    assert [step.kind for step in plan(cluster, findings)[0]] == [kind]
    assert len([each for each in findings if not each.cause]) == 1


def test_a_container_without_its_layer_is_found_although_the_api_shows_its_pod_as_ready() -> None:
    said = "Error response from daemon: readlink /var/lib/docker/overlay2/l/SJG2: no such file or directory"
    needs = replace(LEGACY.node("w1").kubelet.needs, pods=replace(without_sandbox(said), waiting=()))
    findings, _ = diagnose(changed(LEGACY, "w1", "kubelet", needs=needs))
    assert [each.id for each in findings] == ["runtime.container_orphaned@w1"]


@pytest.mark.parametrize(("inspect", "left"), [("false", 2), ("true", 1)])
def test_an_error_about_a_container_that_was_removed_is_dropped(shell: list[str], inspect: str, left: int) -> None:
    said = "Error response from daemon: stat /var/lib/docker/overlay2/e1: no such file"
    script = f"""kr_limit() {{ case $3 in ps) echo c1 ;; *) {inspect} ;; esac; }}
        kr_text said "$(printf 'a/b sandbox 3 T0 T9 %s\\n' '{said}' 'to create a sandbox: {said}' | \
kr_still_unreadable)" """
    assert len(probe_section(shell, script).outputs["said"].text.splitlines()) == left


@pytest.mark.parametrize(("kubelet_started", "is_read"), [(100, True), (300, False)])
def test_only_a_kubelet_that_started_after_containerd_proves_its_cri_plugin(shell, kubelet_started, is_read):
    script = f"""
    kr_since() {{ KR_SINCE=200; [ "$1" != kubelet ] || KR_SINCE={kubelet_started}; }}
    kr_is_new() {{ false; }}; kr_have() {{ :; }}; kr_runtime_root() {{ :; }}
    kr_limit() {{ case "$*" in *'--since @200 '*) echo 'failed to load plugin id=io.containerd.cri.v1' ;; esac; }}
    KR_RUNTIME=containerd KR_RUNTIME_FLAGS= KR_RUNTIME_CONFIG=; kr_runtime_refusals; kr_val end 1"""
    assert ("refusals" in probe_section(shell, script).outputs) == is_read


@pytest.mark.parametrize(
    ("journal", "state"),
    [
        ("echo starting", "ok"),
        ("echo starting; return 124", "could_not_tell"),
        ("return 143", "could_not_tell"),  # the timeout of BusyBox
        ('echo \'msg="failed to load plugin" error="no inotify" id=io.containerd.cri.v1\'; return 124', "found"),
    ],
)
def test_a_journal_that_was_not_read_in_time_does_not_prove_the_cri_plugin(shell, journal, state):
    script = f"""
    kr_since() {{ KR_SINCE=200; [ "$1" != kubelet ]; }}; kr_have() {{ :; }}; kr_runtime_root() {{ :; }}
    kr_limit() {{ {journal}; }}
    KR_RUNTIME=containerd KR_RUNTIME_FLAGS= KR_RUNTIME_CONFIG=; kr_runtime_refusals; kr_val end 1"""
    read = runtime.parse(probe_section(shell, script))
    subject = changed(CURRENT, "w1", "runtime", cri_error=read.cri_error, cri_unread=read.cri_unread)
    assert [o.state for o in diagnose(subject)[1] if (o.code, o.host) == ("runtime.cri_not_loaded", "w1")] == [state]
