"""A lost member is started by nobody: neither by a kubelet, nor by what makes a survivor run again."""

from __future__ import annotations

import base64
from dataclasses import replace
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import API_HELD, BOTH_HELD, EMPTY, NOW, ROOT, SILENT, cluster, facts, kinds, url
from builders.parsed import parsed_apiserver, parsed_host, parsed_kubelet, parsed_runtime
from builders.plans import tried
from builders.wire import read_probe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.backoff import etcd_overdue
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import host as host_facts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import HostFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.units import Unit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.phases import PHASES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node, Refusal, Step

DOWN = parsed_kubelet(load="loaded", active="inactive", enabled="enabled")
HOST = parsed_host(
    NOW.timestamp(),
    disks=(replace(ROOT, holds=("/", "/etc/kubernetes")),),
    units=(Unit("containerd", "loaded", "active", "enabled"),),
    units_known=True,
)


def master(number: int, etcd: EtcdFacts, host: HostFacts = HOST, kubelet: KubeletFacts = DOWN) -> Node:
    return Node(f"m{number}", ("masters",), NOW, clock_skew=0.0, host=host, kubelet=kubelet, etcd=etcd)


def start(subject: Cluster) -> dict[str, registry.Planned | registry.Refuse]:
    registry.load()
    return {n.name: tried(registry.KINDS["kubelet_start"].plan, n, subject) for n in subject.masters}


def decide(subject: Cluster) -> tuple[tuple[Finding, ...], tuple[Step, ...], tuple[Refusal, ...]]:
    findings, _ = diagnose(subject, ("host", "etcd"))
    return (findings, *plan(subject, findings))


def test_a_kubelet_is_started_only_behind_the_hold_of_its_lost_member() -> None:
    subject = cluster(*(master(i, facts(i, **(EMPTY if i > 1 else SILENT))) for i in (1, 2, 3)))
    plans = start(subject)
    assert all(isinstance(p, registry.Planned) for p in plans.values()), "the holds come first in the same run"
    lost = {name: p.args["etcd_lost"] for name, p in plans.items() if isinstance(p, registry.Planned)}
    assert lost == {"m1": "", "m2": "yes", "m3": "yes"}, "and the sh refuses where one did not happen"
    unheld = replace(DOWN, running=True, active="active")
    loose = cluster(subject.nodes[0], *(replace(n, kubelet=unheld) for n in subject.nodes[1:]))
    survivor = start(loose)["m1"]
    assert isinstance(survivor, registry.Planned)
    assert survivor.args["etcd_loose"] == "m2 m3", (
        "where their holds did not happen, the sh refuses the survivor's start, too"
    )
    _, steps, _ = decide(subject)
    assert kinds(steps) == ["etcd_hold@m2", "etcd_hold@m3"]
    # The end of a shutdown starts nothing, and a rebuild holds its own member.
    assert PHASES[:3] == ("shutdown", "rebuild", "etcd_hold")


@pytest.mark.parametrize("kubelet", [{"running": True}, {"active": "activating"}, {}], ids=["runs", "tries", "stopped"])
@pytest.mark.parametrize("kind", ["runtime_start", "runtime_config", "service_start"])
def test_a_container_runtime_starts_only_behind_the_holds_as_a_kubelet_does(kind: str, kubelet: dict[str, Any]) -> None:
    """With --tags runtime, --limit m1 or free-disk-space.yml, a running kubelet starts etcd once containers can run."""
    dead = parsed_runtime(
        socket="/c.sock", socket_there=False, config=FileFact("/c.toml", "empty"), config_problem="empty"
    )
    good = replace(dead, config=FileFact("/c.toml", "ok", content="x"), config_problem="", config_sha256="x")
    host = replace(HOST, runtime_unit="containerd", units=(Unit("containerd", "loaded", "inactive", "disabled"),))
    each = [master(i, facts(i, **(EMPTY if i > 1 else SILENT)), host, replace(DOWN, **kubelet)) for i in (1, 2, 3)]
    shown = replace(dead, config_problem="") if kind == "service_start" else dead
    subject = cluster(*(replace(n, runtime=shown) for n in each))
    donor = Node("w1", ("workers",), NOW, runtime=good)
    subject = replace(subject, nodes=(*subject.nodes, donor))
    registry.load()
    plans = {n.name: tried(registry.KINDS[kind].plan, n, subject) for n in subject.masters}
    waits = {name: p.args["unheld"] for name, p in plans.items() if isinstance(p, registry.Planned)}
    assert waits == ({"m1": "m2 m3", "m2": "m2", "m3": "m3"} if kubelet else dict.fromkeys(("m1", "m2", "m3"), ""))
    held = [replace(n, etcd=facts(i, **EMPTY, **BOTH_HELD)) for i, n in enumerate(subject.masters, 1) if i > 1]
    subject = replace(subject, nodes=(subject.nodes[0], *held, donor))
    again = [tried(registry.KINDS[kind].plan, n, subject) for n in subject.masters]
    assert [p.args["unheld"] for p in again if isinstance(p, registry.Planned)] == ["", "", ""]


@pytest.mark.parametrize("why", ["no disk", "full"])
def test_where_a_lost_member_cannot_be_held_neither_its_kubelet_nor_the_survivor_is_started(why: str) -> None:
    disks = () if why == "no disk" else (replace(HOST.disks[0], free=0),)
    bad = replace(HOST, disks=disks)
    unheld = master(3, facts(3, **EMPTY), bad, replace(DOWN, running=True, active="active"))
    subject = cluster(master(1, facts(1, **SILENT)), master(2, facts(2, **EMPTY, **BOTH_HELD)), unheld)
    plans = start(subject)
    refused = plans["m1"]
    assert isinstance(refused, registry.Refuse)
    assert "fill the lost member of m3" in refused.reason
    assert isinstance(plans["m2"], registry.Planned), "its etcd is held"
    # With a majority that still has its data the others go on.
    healthy = cluster(master(1, facts(1, **SILENT)), master(2, facts(2, **SILENT)), unheld)
    assert isinstance(start(healthy)["m1"], registry.Planned)


DF = "Filesystem 1024-blocks Used Available Capacity Mounted on\n/dev/vda1 9000000 10 8000000 1% /\n@rc=0"
ROWS = (
    "var-lib-etcd.mount loaded {} dead /var/lib/etcd\nboot.mount loaded failed failed /boot\n"
    "var-lib-docker.mount not-found inactive dead x\nvar-lib-kubelet.mount masked inactive dead x\n@rc=0"
)


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def looked(*records: str, paths: str = "/") -> HostFacts:
    """A host as the probe's records make it, with one disk for all these places."""
    header, row, end = DF.splitlines()
    df = "\n".join([header, *[row] * len(paths.split()), end])
    lines = ["val\tmount\t/ /dev/vda1 ext4 rw", f"val\tdisk_paths\t{paths}", f"out\tdf\t{b64(df)}", *records, "end=0"]
    text = "\n".join(["@kuberevive 1", *(f"host|{line}" for line in lines), "@end"])
    return host_facts.parse(read_probe(text).sections["host"])


MISSING = [
    "val\tfstab_missing\t/var/lib/etcd UUID=x ext4 nofail",
    f"out\tswap_units\t{b64(ROWS.format('failed'))}",
    f"out\tswap_units\t{b64(ROWS.format('inactive'))}",
    "val\tdataset_missing\t/var/lib/etcd tank/etcd",
    "val\tlast_mounted\t/var/lib/etcd /dev/sdb1",
]


@pytest.mark.parametrize("record", MISSING)
@pytest.mark.parametrize("number", [1, 2])
def test_an_etcd_whose_mount_is_missing_is_held_and_nothing_else_is_done_there(record: str, number: int) -> None:
    """Whether the first member or a joined one: what lies there now is not the data."""
    host = looked(record)
    assert [m.mount for m in host.absent_mounts] == ["/var/lib/etcd"]
    each = [master(i, facts(i)) for i in (1, 2, 3)]
    each[number - 1] = master(number, facts(number, **EMPTY), host)
    findings, steps, refusals = decide(cluster(*each))
    assert f"host.mount_missing@m{number}" in {f.id for f in findings if not f.cause}
    assert kinds(steps) == [f"etcd_hold@m{number}"]
    assert {r.kind: "mount it, or" in r.reason for r in refusals if r.host == f"m{number}"} == {
        "etcd_member_replace": True
    }


@pytest.mark.parametrize("gone", ["/", "/etc"])
def test_where_the_manifests_may_lie_on_what_is_not_mounted_nothing_is_moved(gone: str) -> None:
    host = looked(f"val\tfstab_missing\t{gone} UUID=x ext4 needed")
    _, steps, _ = decide(cluster(master(1, facts(1)), master(2, facts(2, **EMPTY), host), master(3, facts(3))))
    assert steps == ()


def test_a_device_called_etcd_makes_an_empty_directory_a_matter_of_consent() -> None:
    host = looked("val\tmount_hint\t/var/lib/etcd /dev/disk/by-label/ETCD")
    subject = cluster(master(1, facts(1)), master(2, facts(2, **EMPTY), host), master(3, facts(3)))
    findings, steps, refusals = decide(subject)
    assert kinds(steps) == ["etcd_hold@m2"]
    assert [(r.kind, r.consent) for r in refusals] == [("etcd_member_replace", "etcd.member_data_lost")]
    assert any("/dev/disk/by-label/ETCD" in line for f in findings for line in f.evidence)
    # Nor does it need less once it is held.
    after = registry.KINDS["etcd_hold"].after(subject.nodes[1], steps[0].args)
    _, steps, refusals = decide(cluster(subject.nodes[0], after, subject.nodes[2]))
    assert [(r.kind, r.consent) for r in refusals] == [("etcd_member_replace", "etcd.member_data_lost")]


def test_what_is_mounted_elsewhere_or_by_nobody_is_no_finding() -> None:
    rows = ROWS.format("active").replace("var-lib-etcd.mount loaded active dead /var/lib/etcd\n", "")
    assert looked(f"out\tswap_units\t{b64(rows)}").absent_mounts == ()


@pytest.mark.parametrize(
    "record",
    [
        f"out\tswap_units\t{b64('tmp.mount loaded inactive dead Temporary Directory' + chr(10) + '@rc=0')}",
        "val\tfstab_missing\t/tmp tmpfs tmpfs nofail",
    ],
)
def test_a_node_is_repaired_also_where_tmp_is_not_mounted(record: str) -> None:
    """Red Hat's systemd has the unit, and nobody asks for it."""
    host = looked(record, paths="/ /tmp")
    subject = cluster(master(1, facts(1)), master(2, facts(2, **EMPTY), host), master(3, facts(3)))
    findings, steps, _ = decide(subject)
    assert {f.severity for f in findings if f.code == "host.mount_missing"} <= {"warning"}
    assert "etcd_member_replace@m2" in kinds(steps)


def test_a_kubelet_is_not_started_on_data_that_nobody_could_look_at() -> None:
    hung = facts(2, **{**EMPTY, "data_unreadable": "no answer from the file system within 3 s"})
    refused = start(cluster(master(1, facts(1)), master(2, hung), master(3, facts(3))))["m2"]
    assert isinstance(refused, registry.Refuse)
    assert "no answer from the file system" in refused.reason


def test_no_unit_of_a_survivor_is_begun_while_a_lost_member_comes_up_by_itself() -> None:
    """Of units systemd starts the empty member again and again; it waits for a peer that answers."""
    reported: dict[str, Any] = {"unit": "etcd", "manifest": None, "join_files": ("/etc/systemd/system/etcd.service",)}
    stopped = Unit("etcd", "loaded", "inactive", "enabled")
    host = replace(HOST, units=(stopped,), plane_units=("etcd",))
    good = master(1, facts(1, **SILENT, **reported, service=stopped), host)
    lost = [master(i, facts(i, **EMPTY, **reported, service=replace(stopped, active="activating"))) for i in (2, 3)]
    _, steps, _ = decide(cluster(good, *lost))
    assert kinds(steps) == ["etcd_hold@m2", "etcd_hold@m3"]
    quiet = [master(i, facts(i, **EMPTY, **reported, service=stopped)) for i in (2, 3)]
    _, steps, _ = decide(cluster(good, *quiet))
    assert [s.args["begin"] for s in steps if s.kind == "service_start"] == [["etcd"]]


def test_an_old_line_of_a_log_does_not_make_a_member_lost_that_has_served_since() -> None:
    fatal = '{"level":"fatal","msg":"discovery failed","error":"walpb: crc mismatch"}'
    served = '{"level":"info","msg":"ready to serve client requests"}'
    waits = {"linearizable": False, "ask_error": "etcdserver: request timed out"}
    for more in ({"log_tail": (fatal, served), **SILENT}, {"log_tail": (fatal,), **waits}):
        _, steps, _ = decide(cluster(*(facts(i, **(more if i == 2 else waits)) for i in (1, 2, 3))))
        assert steps == ()
    _, steps, _ = decide(cluster(facts(1), facts(2, **{**SILENT, "log_tail": (served, fatal)}), facts(3)))
    assert kinds(steps) == ["etcd_hold@m2"]


def test_a_wal_of_its_own_is_judged_and_its_member_is_held_but_not_moved() -> None:
    own: dict[str, Any] = {"wal_dir": "/var/lib/etcd-wal"}
    findings, steps, _ = decide(cluster(facts(1), facts(2, **own), facts(3)))
    assert (findings, steps) == ((), ())
    _, steps, refusals = decide(cluster(facts(1), facts(2, **own, **EMPTY), facts(3)))
    assert kinds(steps) == ["etcd_hold@m2"]
    assert any("/var/lib/etcd-wal" in r.reason for r in refusals if r.kind == "etcd_member_replace")
    assert url(2) in steps[0].args["peer_urls"]


def overdue(**more: int) -> Node:
    times: dict[str, Any] = {"now": 2000, "started": 1100, "kubelet_started": 1900, **more}
    api = parsed_apiserver(etcd_servers=("https://127.0.0.1:2379",), **times)
    runs = replace(DOWN, running=True, active="active", healthz="ok", load="loaded")
    return replace(master(1, facts(1, **SILENT), kubelet=runs), apiserver=api)


def test_a_start_that_kubelet_owes_etcd_is_made_before_the_verdict() -> None:
    """Only then etcd says that its WAL cannot be read."""
    subject = cluster(overdue(), master(2, facts(2)), master(3, facts(3)))
    findings, steps, _ = decide(subject)
    assert [(f.id, f.cause) for f in findings] == [
        ("etcd.start_overdue@m1", ""),
        ("etcd.member_unreachable@m1", "etcd.start_overdue@m1"),
    ]
    assert kinds(steps) == ["kubelet_start@m1"]
    assert (steps[0].args["etcd_overdue"], "kube-apiserver" in steps[0].title) == ("yes", True)
    after = registry.KINDS["kubelet_start"].after(subject.node("m1"), steps[0].args)
    assert not etcd_overdue(after)


@pytest.mark.parametrize(
    "young",
    [{"kubelet_started": 1990}, {"started": 1950}, {"started": 0}, {"kubelet_started": 0}, {"kubelet_started": 900}],
)
def test_a_kubelet_that_owes_nothing_is_left_alone(young: dict[str, int]) -> None:
    """Just begun; the API server is younger, or does not run; nobody knows; etcd has spoken since."""
    assert not etcd_overdue(overdue(**young))
    assert not etcd_overdue(replace(overdue(), etcd=facts(1, **SILENT, asked_with=""))), "nobody could ask"


def test_an_api_server_that_has_other_members_to_ask_is_not_held_with_its_own() -> None:
    """As kubespray lays it out: it stays as well as the others are."""
    servers = tuple(f"https://10.77.0.1{i}:2379" for i in (1, 2, 3))
    lives = parsed_apiserver(address="10.77.0.12", etcd_servers=servers, readyz=200)
    subject = cluster(master(1, facts(1)), replace(master(2, facts(2, **EMPTY)), apiserver=lives), master(3, facts(3)))
    findings, steps, _ = decide(subject)
    assert kinds(steps) == ["etcd_hold@m2", "etcd_member_replace@m2"]
    assert {(s.args["apiserver_manifest"], s.args["apiserver_unit"]) for s in steps} == {("", "")}
    assert "apiserver" not in steps[0].title
    assert not any(
        "apiserver" in line for f in findings if f.code == "etcd.start_unsafe" for line in (f.summary, *f.evidence)
    )
    held = registry.KINDS["etcd_hold"].after(subject.node("m2"), steps[0].args)
    after = replace(subject, nodes=(subject.nodes[0], held, subject.nodes[2]))
    findings, again, _ = decide(after)
    assert "etcd.start_unsafe@m2" not in {f.id for f in findings}
    assert kinds(again) == ["etcd_member_replace@m2"]
    # One that an earlier run held comes back with the member.
    both = replace(held, etcd=replace(held.etcd or facts(2), **API_HELD))
    _, last, _ = decide(replace(subject, nodes=(subject.nodes[0], both, subject.nodes[2])))
    assert last[0].args["apiserver_manifest"].endswith("kube-apiserver.yaml")


def test_a_link_that_leads_nowhere_is_not_an_empty_directory() -> None:
    lost = facts(2, **EMPTY, dangling="/var/lib/etcd -> /data/etcd")
    _, steps, refusals = decide(
        cluster(master(1, facts(1)), master(2, lost), master(3, facts(3)), allow=("etcd.member_data_lost",))
    )
    assert kinds(steps) == ["etcd_hold@m2"]
    assert [("broken symbolic link" in r.reason, r.kind) for r in refusals] == [(True, "etcd_member_replace")]
    # Behind a link that leads somewhere, where the file system is missing that it leads to.
    host = looked("val\tfstab_missing\t/data UUID=x ext4 nofail")
    linked = facts(2, **EMPTY, data_real="/data/etcd/member")
    _, steps, refusals = decide(cluster(master(1, facts(1)), master(2, linked, host), master(3, facts(3))))
    assert kinds(steps) == ["etcd_hold@m2"]
    assert [r.consent for r in refusals] == ["etcd.member_data_lost"]


def test_a_member_that_does_not_say_where_its_data_lies_is_never_called_empty() -> None:
    """--config-file, or ETCD_DATA_DIR of the container's environment; and nobody could ask it."""
    findings, steps, _ = decide(
        cluster(master(1, facts(1)), master(2, facts(2, **EMPTY, data_flag="")), master(3, facts(3)))
    )
    assert steps == ()
    assert not [f for f in findings if f.host == "m2"]
