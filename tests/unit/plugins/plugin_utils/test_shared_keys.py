"""CAs and service accounts' keys that differ between masters."""

from __future__ import annotations

import subprocess
import time
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.judged import judge
from builders.parsed import parsed_apiserver, parsed_kubelet, parsed_pki
from builders.pki_master import CAS, NOW, Authority, Master
from builders.plans import tried
from builders.probe_functions import probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubelet import StaticPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.pki import AccountKey, parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import KINDS, Refuse, load
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node

load()
# What loads a renewed file


@pytest.mark.parametrize(
    ("mounts", "began", "found_"),
    [
        (("/etc/kubernetes/admin.conf",), -60, True),
        (("/etc/kubernetes/pki",), -60, True),
        (("/etc/kubernetes/admin.conf",), 60, False),
        (("/etc/ssl/certs",), -60, False),
        (("/",), -60, False),
        (("/etc/kubernetes/admin.conf",), None, False),  # the control plane's own, or it does not run
    ],
)
def test_who_loaded_a_file_before_it_was_renewed(mounts: tuple[str, ...], began: int | None, found_: bool) -> None:
    node = Master({name: Authority(name) for name in CAS}).node()
    written = int(NOW.timestamp()) - 600
    assert node.pki
    certs = tuple(replace(c, mtime=written) for c in node.pki.certs)
    start = 0 if began is None else written + began
    pod = StaticPod("/m/kube-vip.yaml", "", "kube-system/kube-vip", mounts, began=start)
    given = replace(node, pki=replace(node.pki, certs=certs), kubelet=parsed_kubelet(pods=(pod,)))
    findings, _ = judge(Cluster((given,), NOW), ("pki",))
    seen = {f.code: (f.severity, f.repair) for f in findings}
    assert seen == ({"pki.loaded_before_renewal": ("warning", "")} if found_ else {})


def test_the_probe_finds_static_pods_by_their_uid(shell: list[str], tmp_path: Path) -> None:
    uid = "0123456789abcdef0123456789abcdef"
    names = (
        f"kube-system_kube-vip-m1_{uid}",
        f"kube-system_etcd-m1_{uid}",
        "default_web_11111111-2222-3333-4444-555555555555",
    )
    for name in names:
        (tmp_path / name).mkdir()
    stand_in = f'grep() {{ case "$*" in *{uid}*) echo /proc/$$/cgroup ;; esac; }}\n'
    section = probe_section(shell, f"{stand_in}kr_kubelet_pods '{tmp_path}'")
    (row,) = section.all("pod_began")
    name, _, second = row.partition("|")
    assert name == names[0]
    assert abs(int(second) - time.time()) < 120


CODES = ("pki.ca_differs", "pki.account_key_differs")


def keys(signs: str, *takes: str) -> tuple[AccountKey, ...]:
    return (AccountKey("signs", "/sa.key", signs), *(AccountKey("takes", "/sa.pub", t) for t in takes))


def masters(*accounts: tuple[AccountKey, ...], **changes: Any) -> Cluster:
    pki = parsed_pki()
    nodes = [Node(f"m{i}", ("masters",), pki=replace(pki, accounts=a, **changes)) for i, a in enumerate(accounts, 1)]
    return Cluster(tuple(nodes), NOW)


def found(given: Cluster) -> dict[tuple[str, str], Finding]:
    findings, _ = judge(given, ("pki",))
    return {(f.code, f.host): f for f in findings if f.code in CODES}


def test_another_pair_on_one_master_is_named_there() -> None:
    twice = (
        *keys("b", "b"),
        AccountKey("signs", "/sa.key", "b"),
    )  # the API server and the controller manager sign with it
    given = masters(keys("a", "a"), keys("a", "a"), twice)
    finding = found(given)["pki.account_key_differs", "m3"]
    assert set(found(given)) == {("pki.account_key_differs", "m3")}
    assert (finding.severity, finding.repair) == ("critical", "")
    assert "m1, m2" in finding.summary
    assert finding.evidence == ("/sa.key: the API servers of m1, m2 do not have its public key",)


def test_halves_that_do_not_fit_and_two_masters_that_disagree() -> None:
    assert set(found(masters(keys("a", "b")))) == {("pki.account_key_differs", "m1")}
    assert set(found(masters(keys("a", "a"), keys("b", "b")))) == {
        ("pki.account_key_differs", "m1"),
        ("pki.account_key_differs", "m2"),
    }


def test_a_key_that_is_being_exchanged_is_no_finding() -> None:
    assert found(masters(keys("a", "a", "b"), keys("b", "a", "b"), keys("a", "a", "b"))) == {}
    assert found(masters(keys("a", "a"), keys("a", "a"), keys("a", "a"))) == {}


@pytest.mark.parametrize(
    "given", [masters(keys("", "a")), masters(keys("a", "")), masters(keys("a", "a"), openssl=False)]
)
def test_what_could_not_be_read_is_not_ok(given: Cluster) -> None:
    _, outcomes = judge(given, ("pki",))
    assert {o.state for o in outcomes if o.code == "pki.account_key_differs"} == {"could_not_tell"}


@pytest.mark.parametrize("name", CAS)
def test_a_ca_that_one_master_alone_has_is_named_and_not_repaired(name: str) -> None:
    common = {each: Authority(each) for each in CAS}
    nodes = [Master(common, host="m1").node(), Master(common, host="m2").node()]
    nodes.append(Master({**common, name: Authority(name)}, host="m3").node())
    finding = found(Cluster(tuple(nodes), NOW))["pki.ca_differs", "m3"]
    assert set(found(Cluster(tuple(nodes), NOW))) == {("pki.ca_differs", "m3")}
    assert (finding.severity, finding.repair) == ("critical", "")
    assert name in finding.summary
    assert found(Cluster(tuple(nodes[:2]), NOW)) == {}
    with_api = [replace(n, apiserver=parsed_apiserver(address="10.0.0.1", listening=True)) for n in nodes]
    reset = tried(KINDS["auth_config_reset"].plan, with_api[0], Cluster(tuple(with_api), NOW))
    assert isinstance(reset, Refuse)
    assert "pki.ca_differs" in reset.reason
    # While one is exchanged, each file holds both.
    ours = nodes[0].pki
    theirs = nodes[2].pki
    assert ours
    assert theirs
    old = ours.cert(name)
    assert old
    both = replace(nodes[2], pki=replace(theirs, bundled=(old,)))
    assert found(Cluster((nodes[0], nodes[1], both), NOW)) == {}


def test_the_probe_tells_public_halves_and_no_key(shell: list[str], tmp_path: Path) -> None:
    subprocess.run(["openssl", "genrsa", "-out", "sa.key", "2048"], cwd=tmp_path, check=True, capture_output=True)
    subprocess.run(["openssl", "pkey", "-in", "sa.key", "-pubout", "-out", "sa.pub"], cwd=tmp_path, check=True)
    pub = (tmp_path / "sa.pub").read_text()
    (tmp_path / "two.pub").write_text(pub + pub)
    flags = [
        f"--service-account-key-file={tmp_path}/sa.pub",
        f"--service-account-key-file={tmp_path}/two.pub",
        f"--service-account-signing-key-file={tmp_path}/sa.key",
        f"--service-account-private-key-file {tmp_path}/sa.key",
        "--service-account-issuer=https://x",
    ]
    section = probe_section(shell, f"kr_pki_accounts '{chr(10).join(flags)}'")
    reported = [(k.role, Path(k.path).name, bool(k.public_sha256)) for k in parse(section).accounts]
    assert reported == [
        ("takes", "sa.pub", True),
        ("takes", "two.pub", False),
        ("signs", "sa.key", True),
        ("signs", "sa.key", True),
    ]
    assert len({k.public_sha256 for k in parse(section).accounts if k.public_sha256}) == 1
