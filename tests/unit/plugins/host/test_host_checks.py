"""Layer host: parser and checks from records, plans and their effects."""

from __future__ import annotations

import base64
import re
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.parsed import parsed_etcd, parsed_host, parsed_kubelet
from builders.wire import read_probe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.node_gates import (
    clock_problem,
    exclusion,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import host as facts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import (
    Disk,
    Freeable,
    HostFacts,
    MissingMount,
    Unit,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.kernel import KernelFacts, KernelLine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.reclaimable import Candidate
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.units import HOLD
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)
GIB = 1024**3
ROOT = Disk("/", "/dev/vda1", "ext4", 40 * GIB, 20 * GIB, 2_000_000, 1_500_000, False, ("/", "/var/lib/kubelet"))
UNITS = (Unit("kubelet", "loaded", "active", "enabled"), Unit("containerd", "loaded", "active", "enabled"))
FINE = parsed_host(NOW.timestamp(), disks=(ROOT,), units=UNITS, runtime_unit="containerd", units_known=True)


def node(host: HostFacts, name: str = "m1", skew: float | None = 0.0) -> Node:
    return Node(name, ("masters",), NOW, host=host, clock_skew=skew)


def cluster(*nodes: Node) -> Cluster:
    return Cluster(nodes, NOW)


def found(*nodes: Node) -> list[Finding]:
    return list(diagnose(cluster(*nodes), layers=("host",))[0])


def disk(**change: object) -> HostFacts:
    return replace(FINE, disks=(replace(ROOT, **change),))  # type: ignore[arg-type]  # the dataclass checks the names


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


DF = """\
Filesystem     1024-blocks    Used Available Capacity Mounted on
/dev/loop7         6102624 1650000   4108188      29% /
/dev/loop7         6102624 1650000   4108188      29% /var/lib/kubelet
tmpfs              1024000       0   1024000       0% /tmp
@rc=0"""
DF_INODES = """\
Filesystem       Inodes IUsed   IFree IUse% Mounted on
/dev/loop7       393216 10821  382395    3% /
/dev/loop7       393216 10821  382395    3% /var/lib/kubelet
tmpfs           3000000    10 2999990    1% /tmp
@rc=0"""
SHOW = """\
Result=success
NRestarts=3
Id=kubelet.service
LoadState=loaded
ActiveState=activating
UnitFileState=enabled

Id=chrony.service
LoadState=not-found
ActiveState=inactive
Result=success
@rc=0"""
RECORDS = [
    "val\tnode_time\t1795219234.948437",
    "val\tpython\tPython 3.11.2",
    "val\truntime\tcontainerd",
    "val\tfail_swap_on\t",
    "val\tmount\t/ /dev/loop7 ext4 rw",
    "val\tmount\t/var/lib/kubelet /dev/loop7 ext4 rw",
    "val\tdisk_paths\t/ /var/lib/kubelet /tmp ",
    f"out\tdf\t{b64(DF)}",
    f"out\tdf_inodes\t{b64(DF_INODES)}",
    f"out\tunits\t{b64(SHOW)}",
    "val\tfstab_swap\t/swapfile",
    "val\tswap\t/swapfile file 65532 1024",
    "val\tfstab_missing\t/var/lib/etcd UUID=x ext4 nofail",
    "val\tfreeable\t6 recent 9 4548587520 /",
    "val\tfreeable\t1 rotated 2 100 /",
    "val\teater\t631021568 /var/log/with blank.log",
    "end=0",
]


def parsed(records: list[str]) -> HostFacts:
    text = "\n".join(["@kuberevive 1", *(f"host|{r}" for r in records), "@end"])
    return facts.parse(read_probe(text).sections["host"])


def test_records_become_facts() -> None:
    host = parsed(RECORDS)
    assert host.node_time == pytest.approx(1795219234.948437)
    assert [(d.mount, d.free, d.holds) for d in host.disks] == [("/", 4108188 * 1024, ("/", "/var/lib/kubelet"))]
    assert host.disks[0].inodes_free == 382395
    assert host.unit("kubelet") == Unit("kubelet", "loaded", "activating", "enabled", "success", 3)
    assert (host.swaps, host.fstab_swaps, host.fail_swap_on) == (("/swapfile",), ("/swapfile",), True)
    assert host.active_swaps[0].size == 65532 * 1024
    assert host.absent_mounts == (MissingMount("/var/lib/etcd", "UUID=x", "ext4"),)
    assert [f.rung for f in host.freeable] == ["rotated", "recent"]
    assert host.large_files[0].path == "/var/log/with blank.log"


@pytest.mark.parametrize("time", ["1795219234", "1795219234.", "1795219234.%N"])
def test_busybox_time_is_understood(time: str) -> None:
    assert parsed([f"val\tnode_time\t{time}", "end=0"]).node_time == 1795219234


def test_a_healthy_node_has_no_finding_and_a_silent_df_is_no_ok() -> None:
    assert found(node(FINE)) == []
    silent = node(replace(FINE, disks=(), units=(), units_known=False))
    _, outcomes = diagnose(cluster(silent), layers=("host",))
    codes = {"disk_full", "inodes_exhausted", "readonly_root", "mount_missing", "swap_on", "service_disabled"}
    assert {o.code for o in outcomes if o.state == "could_not_tell"} == {f"host.{code}" for code in codes}
    assert "df did not answer" in exclusion(silent)


def test_nothing_is_repaired_where_the_host_could_not_be_looked_at() -> None:
    lost = Node("m1", ("masters",), NOW, sections={"host": "timeout"})
    assert "could not be inspected (timeout)" in exclusion(lost)
    assert exclusion(Node("m1", ("masters",), NOW)) == "", "nobody asked"
    finding = Finding("kubelet.down", "m1", "critical", "down", repair="kubelet_start")
    steps, refusals = plan(cluster(lost), (finding,))
    assert steps == ()
    assert "this node is not changed" in refusals[0].reason


@pytest.mark.parametrize(
    ("kind", "device", "mode", "seen"),
    [
        ("overlay", "composefs", "ro", ()),
        ("composefs", "composefs", "ro", ()),
        ("erofs", "/dev/loop0", "ro", ()),
        ("squashfs", "/dev/loop0", "ro", ()),
        ("overlay", "overlay", "rw", (False,)),
        ("xfs", "/dev/vda4", "ro", (True,)),
    ],
)
def test_an_image_as_root_is_neither_full_nor_locked(kind: str, device: str, mode: str, seen: tuple[bool, ...]) -> None:
    df = f"Filesystem 1024-blocks Used Available Capacity Mounted on\n{device} 9000 9000 0 100% /\n@rc=0"
    records = [f"val\tmount\t/ {device} {kind} {mode}", "val\tdisk_paths\t/ ", f"out\tdf\t{b64(df)}", "end=0"]
    assert tuple(d.read_only for d in parsed(records).disks) == seen


@pytest.mark.parametrize(
    ("free", "severity"),
    [
        (0, "critical"),
        (99_000_000, "critical"),
        (int(0.019 * 40 * GIB), "warning"),
        (3 * GIB, "warning"),
        (5 * GIB, ""),
    ],
)
def test_disk_levels(free: int, severity: str) -> None:
    got = found(node(disk(free=free)))
    assert [f.severity for f in got if f.code == "host.disk_full"] == ([severity] if severity else [])


def test_disk_step_says_what_it_frees_and_its_effect_is_seen() -> None:
    logs = tuple(Candidate(3 * GIB, "/", f"/var/log/syslog.{number}", "rotated") for number in (1, 2, 3))
    full = replace(disk(free=0), freeable=(Freeable("/", "rotated", 3, 9 * GIB),), candidates=logs)
    steps, refusals = plan(cluster(node(full)), tuple(found(node(full))))
    spare = "if needed, also /var/log/syslog.1"
    assert [s.title for s in steps] == [f"free about 6.0 GiB on / (/var/log/syslog.3, /var/log/syslog.2; {spare})"]
    assert refusals == ()
    after = registry.KINDS["disk_space"].after(node(full), steps[0].args)
    assert found(after) == []


def test_the_finding_says_in_words_what_each_cleanup_level_frees() -> None:
    script = Path(facts.__file__).parents[2] / "_sh" / "reclaimable.sh"
    levels = sorted(set(re.findall(r'"(\d) ([a-z]+)', script.read_text(encoding="utf-8"))))
    full = replace(disk(free=0), freeable=tuple(Freeable("/", name, 20_000, GIB) for _, name in levels))
    assert [line.removeprefix("can be freed: ") for line in found(node(full))[0].evidence[1:]] == [
        "1.0 GiB of cached packages",
        "1.0 GiB of rotated logs",
        "1.0 GiB of archived journal files",
        "1.0 GiB of container logs",
        "1.0 GiB of logs that were rotated in the last 24 hours",
        "1.0 GiB of overgrown logs",
        "1.0 GiB of core dumps",
        "1.0 GiB of archived journal files, which are the only record of logins",
        "1.0 GiB of rotated security logs, with consent",
        "the inodes of 20000 undelivered mails",
        "1.0 GiB of security logs, with consent",
        "unknown, because the search took too long",
    ]


def test_nothing_that_may_go_is_a_refusal_with_names() -> None:
    full = replace(disk(free=0), large_files=(facts.LargeFile("/srv/dump", 30 * GIB),))
    steps, refusals = plan(cluster(node(full)), tuple(found(node(full))))
    assert steps == ()
    assert "30.0 GiB in /srv/dump" in refusals[0].reason


def test_a_search_that_did_not_end_frees_what_it_has_found_and_no_more() -> None:
    full = replace(disk(free=0), freeable=(Freeable("/", "unfinished", 1, 0),))
    steps, (refusal,) = plan(cluster(node(full)), tuple(found(node(full))))
    assert (steps, refusal.later) == ((), True)
    assert "took too long" in refusal.reason
    full = replace(full, candidates=(Candidate(4096, "/", "/var/log/syslog.1", "rotated"),))
    (step,), _ = plan(cluster(node(full)), tuple(found(node(full))))
    assert step.title == "free about 4 KiB on / (/var/log/syslog.1)"
    assert [f.severity for f in found(registry.KINDS["disk_space"].after(node(full), step.args))] == ["critical"]


def test_a_mail_queue_that_could_not_be_counted_is_packed() -> None:
    full = replace(disk(inodes_free=0), freeable=(Freeable("/", "unfinished", 1, 0),))
    (step,), _ = plan(cluster(node(full)), tuple(found(node(full))))
    assert (step.title, step.args["files"]) == ("free inodes on / (pack the mail queue)", [])


def test_inodes() -> None:
    full = replace(disk(inodes_free=0), freeable=(Freeable("/", "mail", 400_000, 0),))
    got = found(node(full))
    assert [f.code for f in got] == ["host.inodes_exhausted"]
    steps, _ = plan(cluster(node(full)), tuple(got))
    assert steps[0].args["wants"] == ["inodes 20000 40001 200000 /"]
    assert found(registry.KINDS["disk_space"].after(node(full), steps[0].args)) == []
    assert found(node(disk(inodes=0, inodes_free=0))) == []  # btrfs, xfs without a fixed number


def test_swap_is_wrong_only_where_kubelet_refuses_it() -> None:
    on = replace(
        FINE, active_swaps=(facts.Swap("/swapfile", "file", GIB, 0),), swaps=("/swapfile",), fstab_swaps=("/swapfile",)
    )
    assert [(f.code, f.severity) for f in found(node(on))] == [("host.swap_on", "critical")]
    assert found(node(replace(on, fail_swap_on=False))) == []
    later = replace(FINE, fstab_swaps=("/dev/sda2",))
    assert [f.severity for f in found(node(later))] == ["warning"]
    steps, _ = plan(cluster(node(on)).allowing(frozenset({"repair.apply=swap_off"})), tuple(found(node(on))))
    assert found(registry.KINDS["swap_off"].after(node(on), steps[0].args)) == []


@pytest.mark.parametrize(("urls", "wrong"), [(("https://10.0.0.1:2380",), True), (("https://[fd00::1]:2380",), False)])
def test_forwarding_is_missed_only_where_pods_have_ipv4(urls: tuple[str, ...], wrong: bool) -> None:
    off = replace(node(replace(FINE, ip_forward=False)), etcd=parsed_etcd(peer_urls=urls))
    assert [f.code for f in found(off)] == (["host.ip_forward_off"] if wrong else [])
    assert found(replace(off, host=FINE)) == []


SWAP_ON = replace(FINE, active_swaps=(facts.Swap("/swapfile", "file", GIB, 0),), swaps=("/swapfile",))
KUBELET = parsed_kubelet(running=True, healthz="ok")
LOST = replace(KUBELET, running=False, healthz="", config_kind_ok=False)


def swap_states(kubelet: KubeletFacts, *peers: KubeletFacts) -> list[str]:
    nodes = [replace(node(SWAP_ON), kubelet=kubelet)]
    nodes += [replace(node(FINE), name=f"p{i}", kubelet=peer) for i, peer in enumerate(peers)]
    _, outcomes = diagnose(cluster(*nodes), layers=("host",))
    return [o.state for o in outcomes if (o.code, o.host) == ("host.swap_on", nodes[0].name)]


def test_swap_with_which_kubelet_runs_well_is_harmless() -> None:
    assert swap_states(KUBELET) == ["not_applicable"]
    assert swap_states(replace(KUBELET, healthz="")) == ["found"]
    assert swap_states(replace(KUBELET, running=False)) == ["found"]


def test_of_a_lost_configuration_nobody_knows_whether_it_allowed_swap() -> None:
    assert swap_states(LOST) == ["could_not_tell"]
    assert swap_states(LOST, replace(KUBELET, fail_swap_on=False, fail_swap_known=True)) == ["could_not_tell"]
    assert swap_states(LOST, KUBELET) == ["found"]  # its configuration comes from there
    assert swap_states(replace(LOST, fail_swap_known=True)) == ["found"]
    refused = "E1130 run.go:72] failed to run Kubelet: running with swap on is not supported, please disable swap"
    assert swap_states(replace(LOST, log_tail=(refused,))) == ["found"]


@pytest.mark.parametrize(
    ("skews", "wrong"),
    [
        ((0, 0, 0), ()),
        ((29, 0, 0), ()),
        ((0, 3600, 1), ("n1",)),
        ((-25, 10, 10), ("n0",)),
        ((90, 91, 92), ("n0", "n1", "n2")),
    ],
)
def test_clocks(skews: tuple[float, ...], wrong: tuple[str, ...]) -> None:
    nodes = tuple(node(FINE, f"n{i}", float(s)) for i, s in enumerate(skews))
    assert tuple(f.host for f in found(*nodes)) == wrong
    output = clock_problem(nodes[0], cluster(*nodes))
    assert ("all nodes agree" in output) == (skews[0] == 90)


def test_an_unknown_clock_is_could_not_tell() -> None:
    _, outcomes = diagnose(cluster(node(FINE, skew=None)), layers=("host",))
    assert [o.state for o in outcomes if o.code == "host.clock_wrong"] == ["could_not_tell"]
    assert "the clock of m1 is unknown" in clock_problem(node(FINE, skew=None), cluster())


def unit(name: str, **change: Any) -> HostFacts:
    return replace(FINE, units=tuple(replace(u, **change) if u.name == name else u for u in UNITS))


@pytest.mark.parametrize(
    ("host", "severity", "repair"),
    [
        (unit("kubelet", enabled="disabled", active="inactive"), "critical", "service_start"),
        (unit("containerd", enabled="disabled"), "warning", "service_start"),
        (unit("kubelet", active="failed", result="start-limit-hit"), "critical", "service_start"),
        (unit("kubelet", active="failed", result="exit-code", restart="always"), "critical", "service_start"),
        (unit("kubelet", load="masked", enabled="masked", active="inactive"), "critical", ""),
    ],
)
def test_services(host: HostFacts, severity: str, repair: str) -> None:
    got = found(node(host))
    assert [(f.code, f.severity, f.repair) for f in got] == [("host.service_disabled", severity, repair)]
    if repair:
        steps, _ = plan(cluster(node(host)), tuple(got))
        assert found(registry.KINDS[repair].after(node(host), steps[0].args)) == []


PLANE = (Unit("etcd", "loaded", "active", "enabled"), Unit("kube-apiserver", "loaded", "active", "enabled"))


@pytest.mark.parametrize(
    ("change", "severity", "begins"),
    [
        ({"active": "inactive"}, "critical", ["kube-apiserver"]),
        ({"active": "failed", "result": "start-limit-hit", "restart": "always"}, "critical", ["kube-apiserver"]),
        ({"enabled": "disabled"}, "warning", ["kube-apiserver"]),
        ({"active": "activating"}, "", []),  # systemd starts it again and again: whoever judges its layer says why
        ({"active": "inactive", "drop_ins": (f"/etc/systemd/system/x.d/{HOLD}",)}, "", []),
        ({"active": "inactive", "load": "masked", "enabled": "masked"}, "critical", []),
    ],
)
def test_a_component_that_is_a_stopped_unit_is_started(
    change: dict[str, Any], severity: str, begins: list[str]
) -> None:
    units = (*UNITS, PLANE[0], replace(PLANE[1], **change))
    host = replace(FINE, units=units, plane_units=("etcd", "kube-apiserver"))
    got = found(node(host))
    assert [(f.code, f.severity) for f in got] == ([("host.service_disabled", severity)] if severity else [])
    steps, _ = plan(cluster(node(host)), tuple(got))
    assert [s.args["begin"] for s in steps] == ([begins] if begins else [])
    if begins:
        assert found(registry.KINDS["service_start"].after(node(host), steps[0].args)) == []
    worker = replace(node(host, "w1"), groups=("workers",))
    assert found(worker) == []  # a package's unit there is nobody's control plane


def test_a_stopped_kubelet_alone_is_not_of_this_layer_and_is_never_started_here() -> None:
    assert found(node(unit("kubelet", active="inactive"))) == []
    host = unit("kubelet", enabled="disabled", active="inactive")
    steps, _ = plan(cluster(node(host)), tuple(found(node(host))))
    assert steps[0].args == {"start": [], "enable": ["kubelet"], "begin": [], "attempt": [], "unheld": "", "lost": ""}
    predicted = registry.KINDS["service_start"].after(node(host), steps[0].args)
    assert predicted.host.unit("kubelet").active == "inactive"  # type: ignore[union-attr]  # never None here


def test_errors_that_ext4_has_recorded_are_a_warning_for_its_own_disks() -> None:
    answer = ["val\tdisk_paths\t/", "val\tmount\t/ /dev/mapper/vg-root ext4 rw", "val\tnode_time\t1"]
    answer += [f"out\tdf\t{b64(DF.splitlines()[0] + chr(10) + DF.splitlines()[1] + chr(10) + '@rc=0')}"]
    other = parsed([*answer, "val\tdisk_errors\tsdb1 9 1798253613", "end=0"])
    assert [each.errors for each in other.disks] == [0]
    own = parsed([*answer, "val\tdisk_errors\tvg-root 57 1798253613", "end=0"])
    got = found(node(replace(FINE, disks=own.disks)))
    assert [(f.code, f.severity) for f in got] == [("host.filesystem_corrupted", "warning")]
    assert got[0].evidence == ("/dev/mapper/vg-root: 57 errors, the last at 2026-12-26 02:53:33 UTC",)


def test_read_only_and_missing_mounts_exclude_the_node() -> None:
    log = (KernelLine(9000, "EXT4-fs error (device vda1): bad"), KernelLine(9, "EXT4-fs error (device vda11): other"))
    ro = replace(disk(read_only=True, devices=("vda1",)), kernel=KernelFacts(log=log))
    got = found(node(ro))
    assert [f.code for f in got] == ["host.readonly_root"]
    assert got[0].evidence[1:] == ("EXT4-fs error (device vda1): bad",)
    assert exclusion(node(ro))
    assert found(node(replace(ro, fstab_read_only=("/",)))) == []
    gone = replace(FINE, absent_mounts=(MissingMount("/var/lib/etcd", "/dev/sdb1", "ext4"),))
    assert [(f.code, f.severity) for f in found(node(gone))] == [("host.mount_missing", "critical")]
    harmless = replace(FINE, absent_mounts=(MissingMount("/mnt/backup", "nas:/b", "nfs"),))
    assert [f.severity for f in found(node(harmless))] == ["warning"]
    assert not exclusion(node(harmless))
    full = replace(gone, disks=(replace(ROOT, free=0),), freeable=(Freeable("/", "rotated", 1, GIB),))
    steps, refusals = plan(cluster(node(full)), tuple(found(node(full))))
    assert steps == ()
    assert "this node is not changed" in refusals[0].reason


@pytest.mark.parametrize(("record", "bridge"), [("cni0 1", ""), ("cni0 0", "cni0"), ("cbr0 missing", "cbr0"), ("", "")])
def test_a_bridge_whose_traffic_iptables_does_not_see(record: str, bridge: str) -> None:
    host = parsed([*RECORDS[:-1], *([f"val\tbridge\t{record}"] if record else []), "end=0"])
    assert host.unfiltered_bridge == bridge
    findings = [f for f in found(node(replace(FINE, unfiltered_bridge=bridge))) if f.code == "host.bridge_unfiltered"]
    assert [f.repair for f in findings] == (["bridge_netfilter"] if bridge else [])
