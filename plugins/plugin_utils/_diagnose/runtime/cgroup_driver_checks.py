"""Checks of whether the kubelet and the container runtime use the same cgroup driver.

Judged by their logs and behaviour, not by their settings: since 1.31, a kubelet asks the runtime (containerd 2, CRI-O)
and ignores its own.
"""

from __future__ import annotations

from ..._inspect.excerpt import excerpt
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.runtime.runtime import RuntimeFacts
from ...model import Cluster, Node, facts_of
from ..edits.failure_rules import matching
from ..engine import Found, NotApplicable, Ok, Verdict, check
from ..kubelet.kubelet_exit import rejected_driver
from ..kubelet.kubelet_flags_file import has_damaged_flags
from ..sizes import counted
from .runtime import runc_table

__all__: list[str] = []

_OF_ITS_PODS = ("start_pod@here", "pod_to_pod@here", "service@here", "dns@here")


@check("kubelet.cgroup_driver", needs=("kubelet",), explained_by=("kubelet.node_reset", "runtime.config_empty"))
def _kubelet(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet's cgroup driver differs from the container runtime's: with Docker, it exits immediately; otherwise,
    it is healthy, but no container starts.

    Repair: `kubelet_cgroup`: lets a kubelet that exits use the driver of Docker. A healthy one is reported only, with
    the setting, because it would start all pods of the node again.
    """
    kubelet = facts_of(node, KubeletFacts)
    own, other = rejected_driver(kubelet)
    if own and has_damaged_flags(node, cluster):
        return NotApplicable("the damaged kubeadm-flags.env may have named the driver")
    if own:
        summary = f"the kubelet exits immediately, because its cgroup driver is {own}, and that of Docker {other}"
        return Found("critical", summary, (kubelet.log_tail[-1],))
    said = matching((*kubelet.needs.errors, *kubelet.needs.stuck), "cgroup_is_no_slice")
    if not said:
        return Ok()
    path = kubelet.config.path if kubelet.config is not None else "its configuration"
    return Found(
        "critical",
        f"no container starts on {node.name}: the container runtime uses the cgroup driver systemd, "
        "and the kubelet cgroupfs",
        (
            excerpt(said[-1]),
            f"set cgroupDriver: systemd in {path} (and no --cgroup-driver), and restart the kubelet",
            "this starts all pods of the node again: one node at a time",
        ),
    )


@check("runtime.cgroup_driver", needs=("kubelet", "runtime"), breaks=_OF_ITS_PODS)
def _runtime(node: Node, cluster: Cluster) -> Verdict:
    """containerd uses the cgroup driver cgroupfs, and the kubelet systemd, on a machine with cgroup v2: pods have no
    limits of their own, and are killed and recreated repeatedly.

    Repair: `runtime_cgroup`, with consent; on a control plane node it is reported only.
    """
    stray, config = facts_of(node, KubeletFacts).stray_pods, facts_of(node, RuntimeFacts).config
    if not stray:
        return Ok()
    path, text = (config.path, config.content) if config is not None else ("/etc/containerd/config.toml", "")
    return Found(
        "critical",
        f"pods on {node.name} may be killed at any time: the kubelet uses the cgroup driver systemd, "
        "and containerd cgroupfs",
        (
            f"the containers of {counted(stray, 'pod')} run outside of their pod's cgroup, such as {excerpt(stray[0])}",
            f"containerd needs SystemdCgroup = true below [{runc_table(text)}.options] in {path}",
            "by hand: drain the node, change the file, and reboot the node; one node at a time",
        ),
    )
