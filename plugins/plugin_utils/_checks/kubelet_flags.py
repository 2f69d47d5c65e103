"""Checks of layer kubelet: whether its version accepts the flags and the machine that it is started with."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._checks.engine import (
    Found,
    NotApplicable,
    Ok,
    Verdict,
    check,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.kubelet_exit import (
    rejected_flag,
    rejects_cgroup,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, facts_of

__all__: list[str] = []


@check("kubelet.cgroup_outdated", needs=("kubelet",))
def _cgroup(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet exits immediately because the machine uses cgroup v1, which version 1.35 and newer only accept if configured
    to. Usually the kubelet was upgraded.

    Repair: `kubelet_cgroup`, with consent: sets `failCgroupV1: false`. A future version will not support it, so preferably boot the
    machine with cgroup v2 (`systemd.unified_cgroup_hierarchy=1`).
    """
    kubelet = facts_of(node, KubeletFacts)
    if not rejects_cgroup(kubelet):
        return Ok()
    summary = f"the kubelet exits immediately, because version {kubelet.version or 'unknown'} does not accept cgroup v1"
    return Found("critical", summary, (kubelet.log_tail[-1],), refs=("K16",))


@check("kubelet.flag_rejected", needs=("kubelet",), explained_by=("kubelet.node_reset",))
def _flag_rejected(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet exits immediately because its version does not have one of its flags any more, usually after an upgrade.

    Repair: `kubelet_flags`: removes it, if it has no effect any more; otherwise reported only.
    """
    kubelet = facts_of(node, KubeletFacts)
    if kubelet.healthy:
        return Ok()
    flag = rejected_flag(kubelet)
    if not flag:
        return NotApplicable("the last log line of the kubelet is about something else")
    summary = f"the kubelet exits immediately, because version {kubelet.version or 'unknown'} has no flag --{flag}"
    return Found("critical", summary, (kubelet.log_tail[-1],), refs=("K16",))
