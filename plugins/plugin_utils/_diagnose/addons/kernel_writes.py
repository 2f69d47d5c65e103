"""Find why an add-on may not write a setting of the kernel: its pods lack a right, or its nodes refuse. Pure."""

from __future__ import annotations

import re
from dataclasses import replace

from ..._inspect.addons.addon_facts import ApiObject, dig
from ...model import Cluster
from ..common.failure_rules import search
from ..workloads.pods import faltering
from ..workloads.roles import PROXY, workload_of
from ..workloads.workloads import Addon, Cause, changed_at
from . import proxy_config
from .crashes import Crash, crash_of
from .elsewhere import may_work_elsewhere
from .revisions import reverted
from .suspects import down_pods

__all__ = ["lost_right", "refused_setting"]

# A setting of the kernel -> the key below `conntrack` that makes kube-proxy write it, and the value with which
# kube-proxy leaves the kernel alone. In the order in which kube-proxy writes them.
_CONNTRACK = {
    "nf_conntrack_max": ("maxPerCore", "0"),
    "nf_conntrack_tcp_timeout_established": ("tcpEstablishedTimeout", "0s"),
    "nf_conntrack_tcp_timeout_close_wait": ("tcpCloseWaitTimeout", "0s"),
    "nf_conntrack_tcp_be_liberal": ("tcpBeLiberal", "false"),
    "nf_conntrack_udp_timeout": ("udpTimeout", "0s"),
    "nf_conntrack_udp_timeout_stream": ("udpStreamTimeout", "0s"),
}
# kube-proxy writes these with a default if the key is absent or null.
_WITH_DEFAULT = ("maxPerCore", "tcpEstablishedTimeout", "tcpCloseWaitTimeout")
_REFUSED = "kernel_write_refused"
# The statuses of a pod that keeps exiting. With any other, kube-proxy may never have tried the write on that node.
_HAS_RUN = ("CrashLoopBackOff", "Error", "Running")


def lost_right(addon: Addon, crash: Crash, cluster: Cluster) -> Cause | None:
    """Return the field of the workload because of which the container may not write to the kernel, or None."""
    lack = _lack(addon.pod, crash.container) if search(crash.said, _REFUSED) else ""
    if not lack:
        return None
    cause = reverted(addon, "kernel", crash.said, cluster.now)
    # Other add-ons are meant to run with fewer rights.
    if addon.role is not PROXY:
        return replace(cause, advice=f"give the pods of {addon.title} their earlier rights back") if cause else None
    if cause is None:
        cause = addon.cause(f"{addon.title} lacks {lack}, so it may not write to the kernel: {crash.said}")
    return replace(cause, advice=f"give the pods of {addon.title} {lack}")


def refused_setting(addon: Addon, crash: Crash, cluster: Cluster) -> Cause | None:
    """Return the setting of kube-proxy's ConfigMap that asks for a write which all nodes refuse, or None."""
    keys = _refused_keys(crash.said)
    if addon.role is not PROXY or not keys or not _has_rights(addon, crash) or not _fails_everywhere(addon, cluster):
        return None
    file = proxy_config.file_of(addon)
    if file is None:
        return None
    changed = changed_at(file.whole)
    if changed and crash.at and changed > crash.at:
        return None
    present = proxy_config.conntrack(file.text)
    wanted = {key: value for key, value in keys.items() if _is_written(key, present.get(key))}
    refused = next(iter(keys))
    if refused not in wanted:
        return None
    what = f"makes it write a setting of the kernel that its nodes refuse: {crash.said}"
    cause = file.cause(addon, proxy_config.line_of(file.text, refused), what, proxy_config.changed(file.text, wanted))
    settings = " and ".join(f"conntrack.{key} to {value}" for key, value in wanted.items())
    effect = "with the new value, kube-proxy leaves the kernel's own value as it is, on all nodes"
    advice = f"set {settings} in {cause.edit.name}, and delete the pods of kube-proxy"
    return replace(cause, evidence=(*cause.evidence, effect), advice=advice)


def _refused_keys(said: str) -> dict[str, str]:
    """Return the key whose write was refused, and then the keys that would fail next, each with its harmless value."""
    found = search(said, _REFUSED)
    path = (found["path"] or "") if found else ""
    name = path.removeprefix("/proc/sys/net/netfilter/")
    # Only the host may change the size of the table. The other settings belong to the node's network namespace.
    is_size_alone = name == "nf_conntrack_max" and "read-only" not in said
    if is_size_alone or path == "/sys/module/nf_conntrack/parameters/hashsize":
        return dict([_CONNTRACK["nf_conntrack_max"]])
    if name not in _CONNTRACK:
        return {}
    return dict(list(_CONNTRACK.values())[list(_CONNTRACK).index(name) :])


def _is_written(key: str, value: object) -> bool:
    """Tell whether kube-proxy writes to the kernel with this value."""
    if value is None:
        return key in _WITH_DEFAULT
    return value is True or bool(re.search("[1-9]", str(value)))


def _lack(pod: ApiObject, name: str) -> str:
    """Return the setting that the pod's container lacks to write to the node's kernel, or ""."""
    containers = (*pod.get("initContainers", ()), *pod["containers"])
    own = next((container.get("securityContext") for container in containers if container["name"] == name), None)
    context = {**(pod.get("securityContext") or {}), **(own or {})}
    if not context.get("privileged"):
        return "securityContext.privileged: true"
    if context.get("runAsUser"):
        return "securityContext.runAsUser: 0"
    return "" if pod.get("hostNetwork") else "hostNetwork: true"


def _has_rights(addon: Addon, crash: Crash) -> bool:
    """Tell whether the workload and the pod lack no right. A webhook may have changed the pod."""
    pod = dig(next(iter(addon.facts.objects.get(crash.down.path, ())), None), "spec")
    return bool(pod) and not _lack(pod, crash.container) and not _lack(addon.pod, crash.container)


def _fails_everywhere(addon: Addon, cluster: Cluster) -> bool:
    """Tell whether no node is likely to accept the write. Such a node would lose its value at the next boot.

    Pods on nodes that are off are not ready either, so at least half of all pods must be seen to fail.
    """
    inspected = (node for node in cluster.nodes if node.kubelet is not None)
    failing = [pod for node in inspected for pod in faltering(node) if workload_of(pod) == addon.name]
    if may_work_elsewhere(addon, cluster) or 2 * len(failing) < addon.counts[1]:
        return False
    if any(pod.status not in _HAS_RUN for pod in failing):
        return False
    crashes = (crash_of(down, addon.facts) for down in down_pods(cluster)[addon.name])
    return all(_refused_keys(crash.said) for crash in crashes if crash)
