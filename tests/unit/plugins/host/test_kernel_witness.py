"""The kernel explains what fails on its node, and gives no finding for a line that is old or about something else."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import link
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.failure import failure_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.kubelet.start_needs import lacks
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import LargeFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.kernel import (
    KernelFacts,
    KernelLine,
    ModuleBan,
    SilentMount,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pods import Pods, StartError, WaitingPod
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import with_repairs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding

MIB = 1024**2
VALUES = {
    "kernel.pid_max": 4194304,
    "kernel.threads-max": 23000,
    "fs.file-max": 2**63 - 1,
    "fs.inotify.max_user_instances": 128,
    "fs.inotify.max_user_watches": 8192,
    "kernel.keys.root_maxkeys": 1000000,
    "net.netfilter.nf_conntrack_max": 131072,
    "net.ipv4.neigh.default.gc_thresh2": 512,
    "net.ipv4.neigh.default.gc_thresh3": 1024,
    "kernel.panic": 0,
}
CONSENTS = frozenset(("host.kernel_setting", "host.unit_limit", "host.module_load", "host.run_enlarge"))
KUBELET = "/system.slice/kubelet.service"
TEAM = "/kubepods.slice/kubepods-pod77300773_8347_4587_85ab_99077a4f25ef.slice"
NO_THREAD = "runtime/cgo: pthread_create failed: Resource temporarily unavailable"
NO_CHILD = "OCI runtime create failed: runc create failed: can't get final child's PID from pipe: EOF: unknown"
NO_OVERLAY = "failed to mount rootfs component &{overlay overlay [workdir=/w]}: no such device: unknown"
RUNC = 'audit(1.5:9): apparmor="DENIED" operation="mount" profile="runc" name="/run/runc.H" comm="exe"'
AVC = 'audit(1.5:9): avc:  denied  { execute } for  comm="(kubelet)" name="kubelet" tcontext=u:r:user_tmp_t:s0'
FULL = "nf_conntrack: nf_conntrack: table full, dropping packet"


def killed(task: str, home: str, limit: int = 0) -> str:
    where, size = (f"oom_memcg={home}", f",limit={limit * 1024}kB") if limit else ("global_oom", "")
    return f"oom-kill:constraint=X,mems_allowed=0,{where},task_memcg={home},task={task},pid=329,uid=0{size}"


def worker(*lines: str, age: int = 20, values: dict[str, int] | None = None, **kernel: Any) -> Cluster:
    """Return a healthy cluster whose worker has this kernel, and its one disk on dm-0 and sda."""
    whole = captured("current", "healthy")
    log = tuple(KernelLine(age, line) for line in lines)
    facts = KernelFacts(VALUES | (values or {}), {"tasks": 300}, log, 4096 * MIB, 2048 * MIB)
    disks = tuple(replace(disk, devices=("dm-0", "sda")) for disk in whole.node("w1").host.disks)
    return changed(whole, "w1", "host", kernel=replace(facts, **kernel), disks=disks)


def limited(whole: Cluster, name: str, **amounts: int) -> Cluster:
    units = tuple(replace(u, amounts=amounts) if u.name == name else u for u in whole.node("w1").host.units)
    return changed(whole, "w1", "host", units=units)


def exiting(whole: Cluster, *words: str) -> Cluster:
    """Let the kubelet exit again and again with these words."""
    ending = Ending((Run(words, began=990, ended=995, code=1),), now=1000)
    return changed(
        whole, "w1", "kubelet", active="activating", running=False, healthz="", ending=ending, log_tail=words
    )


def stuck(whole: Cluster, said: str) -> Cluster:
    """Let a new pod get no sandbox."""
    waiting, error = (
        WaitingPod("shop/web-1", "ContainerCreating", 90),
        StartError("shop/web-1", "sandbox", said, 6, 80, 5),
    )
    needs = replace(whole.node("w1").kubelet.needs, pods=Pods(is_listed=True, waiting=(waiting,), errors=(error,)))
    return changed(whole, "w1", "kubelet", needs=needs)


def roots(whole: Cluster) -> list[str]:
    return [each.code for each in diagnose(whole)[0] if not each.cause]


def steps(whole: Cluster) -> dict[str, Any]:
    return {step.kind: step.args for step in plan(whole, with_repairs(whole, diagnose(whole)[0]))[0]}


HARMLESS = {
    "a pod at its own limit": lambda: worker(*[killed("etcd", TEAM, 64)] * 2),
    "a node that was out of memory": lambda: worker(killed("java", TEAM)),
    "one kill of a kubelet that works": lambda: limited(
        worker(killed("kubelet", KUBELET, 500)), "kubelet", MemoryMax=500 * MIB
    ),
    "kills at an earlier limit": lambda: limited(
        worker(*[killed("kubelet", KUBELET, 50)] * 2), "kubelet", MemoryMax=900 * MIB
    ),
    "a table that was full": lambda: worker(FULL, age=4000, used={"connections": 131000}),
    "a table that was enlarged": lambda: worker(FULL, used={"connections": 30000}),
    "permanent neighbours": lambda: worker(used={"ipv4_neighbours": 3000}),
    "a denial without a failure": lambda: worker(RUNC),
    "the disk of a volume": lambda: worker("I/O error, dev sdab, sector 8", "Buffer I/O error on dev dm-01"),
    "an old error of the disk": lambda: worker("I/O error, dev sda, sector 8", age=4000),
    "a request that the disk lacks": lambda: worker("critical target error, dev sda, sector 8 op 0x3:(DISCARD)"),
    "a blocked application": lambda: worker("INFO: task postgres:77 blocked for more than 120 seconds."),
    "a module that nothing needs": lambda: worker(bans=(ModuleBan("ip_vs", "a.conf:1", "install"),)),
}


@pytest.mark.parametrize("case", HARMLESS)
def test_a_healthy_node_has_no_finding(case: str) -> None:
    assert roots(HARMLESS[case]()) == []


# The fault, its root cause, and the setting with which it is repaired.
FAULTS = {
    "instances": (
        lambda: exiting(worker(), '"Failed to start cAdvisor" err="inotify_init: too many open files"'),
        "host.kernel_limit",
        "fs.inotify.max_user_instances 8192",
    ),
    "instances, while all still runs": (
        lambda: worker(values={"fs.inotify.max_user_instances": 8192}, exhausted=("inotify instances",)),
        "host.kernel_limit",
        "fs.inotify.max_user_instances 32768",
    ),
    "watches": (
        lambda: exiting(worker(), "inotify_add_watch /sys/fs/cgroup/a.slice: no space left on device"),
        "host.kernel_limit",
        "fs.inotify.max_user_watches 1048576",
    ),
    "keys": (
        lambda: stuck(
            worker(values={"kernel.keys.root_maxkeys": 5}), "unable to create session key: disk quota exceeded"
        ),
        "host.kernel_limit",
        "kernel.keys.root_maxkeys 1000000",
    ),
    "pids": (lambda: exiting(worker(values={"kernel.pid_max": 640}), NO_THREAD), "host.kernel_limit", "pid_max 32768"),
    "threads": (lambda: worker(values={"kernel.threads-max": 310}), "host.kernel_limit", "kernel.threads-max 32768"),
    "files": (lambda: worker(values={"fs.file-max": 900}, used={"files": 960}), "host.kernel_limit", "max 1048576"),
    "conntrack": (lambda: worker(FULL, used={"connections": 131000}), "host.table_full", "nf_conntrack_max 524288"),
    "neighbours": (
        lambda: worker("neighbour: arp_cache: neighbor table overflow!", used={"ipv4_neighbours": 1020}),
        "host.table_full",
        "gc_thresh3 8192",
    ),
    "demanded": (
        lambda: exiting(worker(protects_defaults=True), "invalid kernel flag: kernel/panic, expected value: 10"),
        "host.kernel_value",
        "['kernel.panic 10', 'kernel.keys.root_maxkeys 1000000']",
    ),
    "tasks of the kubelet": (
        lambda: exiting(limited(worker(), "kubelet", TasksMax=4), NO_THREAD),
        "host.unit_limit",
        "kubelet TasksMax 8192",
    ),
    "tasks of the runtime": (
        lambda: stuck(
            limited(worker(), "containerd", TasksMax=60, TasksCurrent=52),
            "fork/exec /usr/bin/containerd-shim-runc-v2: resource temporarily unavailable",
        ),
        "host.unit_limit",
        "containerd TasksMax 8192",
    ),
    "a kubelet that is up between two kills": (
        lambda: limited(worker(*[killed("kubelet", KUBELET, 500)] * 2), "kubelet", MemoryMax=500 * MIB),
        "host.unit_limit",
        f"kubelet MemoryMax {2000 * MIB}",
    ),
    "a kubelet that never gets up": (
        lambda: exiting(limited(worker(), "kubelet", MemoryHigh=12 * MIB)),
        "host.unit_limit",
        f"kubelet MemoryHigh {1024 * MIB}",
    ),
    "blacklist": (
        lambda: stuck(worker(bans=(ModuleBan("overlay", "a.conf:1", "blacklist"),)), NO_OVERLAY),
        "host.module_missing",
        "['overlay']",
    ),
}


@pytest.mark.parametrize("case", FAULTS)
def test_a_limit_is_the_only_root_cause_and_is_only_raised_with_consent(case: str) -> None:
    build, code, setting = FAULTS[case]
    whole = build()
    assert roots(whole) == [code]
    assert set(steps(whole)) <= {"kubelet_start"}
    assert setting in str(steps(whole.allowing(CONSENTS)))


# The fault, its root cause, and words of the summary.
NAMED = {
    "AppArmor": (lambda: stuck(worker(RUNC), NO_CHILD), "host.access_denied", "profile runc denies runc"),
    "SELinux": (
        lambda: exiting(worker(AVC), "kubelet.service: Failed at step EXEC spawning /bin/kubelet: Permission denied"),
        "host.access_denied",
        "execute kubelet (u:r:user_tmp_t:s0)",
    ),
    "a forbidden module": (
        lambda: stuck(worker(bans=(ModuleBan("overlay", "cis.conf:2", "install"),)), NO_OVERLAY),
        "host.module_missing",
        "cis.conf:2 forbids it",
    ),
    "an absent module": (
        lambda: changed(worker(absent={"br_netfilter": "/lib/modules/6.1"}), "w1", "host", unfiltered_bridge="cni0"),
        "host.module_missing",
        "/lib/modules/6.1 does not have it",
    ),
    "memory": (lambda: exiting(worker(killed("kubelet", KUBELET))), "host.out_of_memory", "node is out of memory"),
    "a slice": (lambda: exiting(worker(killed("kubelet", "/kube.slice", 99))), "host.out_of_memory", "/kube.slice"),
    "I/O errors": (
        lambda: exiting(worker("I/O error, dev sda, sector 8"), "Error: read /var/lib/kubelet/a: input/output error"),
        "host.disk_failing",
        "(dm-0, sda) has I/O errors",
    ),
    "a blocked journal of Linux 7.1": (
        lambda: worker("INFO: task jbd2/dm-0-8:151 blocked in I/O wait for more than 120 seconds."),
        "host.disk_failing",
        "jbd2/dm-0-8",
    ),
    "a blocked journal": (
        lambda: worker("INFO: task jbd2/dm-0-8:151 blocked for more than 120 seconds."),
        "host.disk_failing",
        "jbd2/dm-0-8",
    ),
    "XFS": (
        lambda: changed(
            exiting(worker()),
            "w1",
            "host",
            silent_mounts=(SilentMount("/var", "xfs", "", "EIO"),),
            cut_off=("/var/lib",),
        ),
        "host.mount_hangs",
        "/var was shut down",
    ),
}


@pytest.mark.parametrize("case", NAMED)
def test_what_has_no_repair_is_named_first_with_what_to_do(case: str) -> None:
    build, code, words = NAMED[case]
    whole = build().allowing(CONSENTS)
    first = diagnose(whole)[0][0]
    assert (roots(whole), words in first.summary, advice_for(first, whole).is_exact) == ([code], True, True)
    assert set(steps(whole)) <= {"kubelet_start"}


@pytest.mark.parametrize(
    "lines",
    [(killed("kubelet", TEAM),), (killed("java", TEAM, 64),), (RUNC,), ("I/O error, dev sdb, sector 8",)],
    ids=["a namesake in a pod", "a pod's limit", "another program's denial", "another disk"],
)
def test_an_unrelated_line_explains_no_failure(lines: tuple[str, ...]) -> None:
    assert roots(exiting(worker(*lines), "Error: open /a: permission denied")) == ["kubelet.down"]


def test_containerd_is_only_restarted_for_its_interface_after_the_limit_was_raised() -> None:
    error = "failed to create CRI service: failed to create fsnotify watcher: too many open files"
    low, raised = (
        changed(worker(values={"fs.inotify.max_user_instances": n}), "w1", "runtime", cri_error=error)
        for n in (3, 8192)
    )
    assert (roots(low), steps(low)) == (["host.kernel_limit"], {})
    assert steps(raised)["runtime_start"]["lacks_cri"]


def test_a_kubelet_that_would_reject_the_kernel_is_not_restarted() -> None:
    whole = worker(protects_defaults=True)
    assert [(finding.code, finding.severity) for finding in diagnose(whole)[0]] == [("host.kernel_value", "warning")]
    assert [lack.repairs for lack in lacks(whole.node("w1"), whole, "kubelet")] == [("kernel_setting",)]


@pytest.mark.parametrize(("home", "rule"), [(f"/kubepods/pod{'a' * 32}", "out_of_memory"), (TEAM, "probe_fails")])
def test_the_kernel_tells_of_a_static_pod_s_kill_that_the_runtime_has_missed(home: str, rule: str) -> None:
    whole = captured("current", "healthy")
    now = whole.node("m1").apiserver.now
    ending = Ending((Run(began=now - 9, ended=now, code=137, reason="Error"),) * 2, now=now)
    whole = changed(whole, "m1", "apiserver", listening=False, started=0, ending=ending)
    whole = changed(whole, "m1", "host", kernel=KernelFacts(log=(KernelLine(2, killed("kube-apiserver", home, 90)),)))
    assert failure_of(whole, whole.node("m1"), "kube-apiserver").rule.name == rule


def test_the_limit_itself_explains_a_node_that_is_not_ready_so_that_no_edit_is_suspected() -> None:
    whole = exiting(limited(worker(), "kubelet", TasksMax=4), NO_THREAD)
    findings = (*diagnose(whole)[0], Finding("node.not_ready", "w1", "critical", "w1 is not Ready"))
    causes = {finding.code: finding.cause for finding in link(findings, whole, engine.causes())}
    assert causes["node.not_ready"] == "host.unit_limit@w1"


def test_the_kernel_of_a_container_is_never_changed() -> None:
    assert steps(worker(values={"kernel.threads-max": 310}, is_container=True).allowing(CONSENTS)) == {}


@pytest.mark.parametrize(("free", "found"), [(0, ["host.run_full"]), (40 * MIB, ["kubelet.pods_stuck"])])
def test_a_full_run_explains_pods_that_do_not_start(free: int, found: list[str]) -> None:
    whole = stuck(worker(), "Unit kubepods-besteffort.slice not found")
    run = replace(whole.node("w1").host.disks[0], mount="/run", size=50 * MIB, free=free)
    whole = changed(whole, "w1", "host", run=run, large_files=(LargeFile("/run/big", 45 * MIB),))
    assert roots(whole) == found
    assert ("45 MiB in /run/big" in diagnose(whole)[0][0].evidence) is (not free)
    assert steps(whole.allowing(CONSENTS)).get("run_enlarge", {}).get("kib") == (None if free else 114 * 1024)
