"""Checks of layer kubelet: whether its version accepts the flags and the machine that it is started with."""

from __future__ import annotations

from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import INSTALL_KUBEADM, Advice
from ..common.checklist import FindingType, Found, NotApplicable, Ok, Verdict, check
from .kubelet_exit import rejected_flag, rejects_cgroup

__all__: list[str] = []


@check(
    "kubelet.cgroup_outdated",
    headline="the kubelet no longer accepts cgroup v1",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("kubelet.drop_in_missing",),
    runbooks=("kubelet-does-not-start-after-a-reboot",),
    advice=Advice(
        "boot the machine with cgroup v2: add systemd.unified_cgroup_hierarchy=1 to the command line of its kernel",
        "stat -fc %T /sys/fs/cgroup; cat /proc/cmdline",
    ),
)
def _cgroup(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet exits on cgroup v1, which 1.35 and newer only accept if configured to.

    Repair: `kubelet_cgroup`, with consent: sets `failCgroupV1: false`. A future version will not support it, so
    preferably boot the machine with cgroup v2 (`systemd.unified_cgroup_hierarchy=1`).
    """
    kubelet = facts_of(node, KubeletFacts)
    if not rejects_cgroup(kubelet):
        return Ok()
    summary = f"the kubelet exits immediately, because version {kubelet.version or 'unknown'} does not accept cgroup v1"
    return Found("critical", summary, (kubelet.log_tail[-1],))


@check(
    "kubelet.flag_rejected",
    headline="the kubelet rejects one of its flags",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("kubelet.node_reset",),
    runbooks=("kubelet-does-not-start-after-a-reboot",),
)
def _flag_rejected(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet exits, because its version no longer has one of its flags.

    Repair: `kubelet_flags`: removes it, if it has no effect any more; otherwise reported only.
    """
    kubelet = facts_of(node, KubeletFacts)
    if kubelet.healthy:
        return Ok()
    flag = rejected_flag(kubelet)
    if not flag:
        return NotApplicable("the last log line of the kubelet is about something else")
    summary = f"the kubelet exits immediately, because version {kubelet.version or 'unknown'} has no flag --{flag}"
    return Found("critical", summary, (kubelet.log_tail[-1],))


@check(
    "kubelet.drop_in_missing",
    headline="systemd starts the kubelet without kubeadm's settings",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("host.unit_damaged",),
    runbooks=("kubelet-does-not-start-after-a-reboot",),
    advice=INSTALL_KUBEADM,
    also=(
        FindingType(
            "kubelet.restart_unsafe",
            headline="the kubelet's next start would stop all its pods",
            at_boot="fails",
            explained_by=("host.unit_damaged",),
            runbooks=("kubelet-does-not-start-after-a-reboot",),
            advice=INSTALL_KUBEADM,
        ),
    ),
)
def _drop_in(node: Node, cluster: Cluster) -> Verdict:
    """systemd starts the kubelet without a kubeconfig: the drop-in 10-kubeadm.conf is missing, edited or overridden.

    Repair: `unit_restore`, with consent, if the drop-in is missing.

    `kubelet.restart_unsafe`: 10-kubeadm.conf was lost under a running kubelet, whose next start would stop all pods.

    Repair: `unit_restore`, with consent. Until then, repairs that restart the kubelet are refused, except those of a
    lost etcd member.
    """
    when = facts_of(node, KubeletFacts).standalone
    if not when:
        return Ok()
    advice = (
        "systemctl cat kubelet should show kubelet.service.d/10-kubeadm.conf as on the other nodes,"
        " and no later ExecStart",
        "install the package kubeadm again, in the version of the cluster; then: systemctl daemon-reload;"
        " systemctl restart kubelet",
    )
    if when == "next":
        summary = (
            f"the unit of the kubelet on {node.name} has lost its flags,"
            " so it would leave the cluster at its next start"
        )
        return Found("warning", summary, advice, code="kubelet.restart_unsafe")
    summary = f"the kubelet of {node.name} is started without --kubeconfig, so it does not join the cluster"
    return Found("critical", summary, advice)
