"""Which workloads the cluster needs, and what for. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..._inspect.pods.pods import WaitingPod

__all__ = ["CODES", "DNS", "NAMES", "NETWORK", "OF_FILES", "PROXY", "STORAGE", "Role", "role_of", "workload_of"]


@dataclass(frozen=True)
class Role:
    """What an add-on does for the cluster."""

    # The code of the finding that says why the add-on fails.
    code: str
    # A regular expression for the names of its workloads.
    names: str
    # What follows if the add-on fails.
    effect: str
    # The health tests that fail with it.
    health_tests: tuple[str, ...] = ()


DNS = Role("addon.dns_broken", r"coredns|kube-dns|node-?local-?dns", "pods cannot resolve names", ("dns",))
PROXY = Role("addon.proxy_broken", r"kube-proxy", "pods cannot reach services", ("service", "dns"))
NETWORK = Role(
    "addon.network_broken",
    r"calico-(node|typha)|canal|cilium|(kube-)?flannel(-ds.*)?|antrea-agent|kube-router|weave-net|kindnet|kube-ovn-cni"
    r"|ovnkube-node|kube-multus-ds.*",
    "pods may have no network",
    ("start_pod", "pod_address", "pod_to_pod", "service", "dns"),
)
STORAGE = Role("addon.storage_broken", r"(.*-)?csi(-.*)?|longhorn-manager", "volumes may not be mounted", ("volumes",))
_ROLES = (
    DNS,
    PROXY,
    NETWORK,
    STORAGE,
    Role("addon.failing", r"kube-vip.*|(metallb-)?speaker|metallb-controller", "virtual addresses may not answer"),
    Role("addon.failing", r"metrics-server", "autoscalers get no metrics"),
)
# An expression for the names of all add-ons, for Python and for grep -E.
NAMES = "|".join(role.names for role in _ROLES)
# Teams run programs with these names, too. Such a workload is only an add-on in the namespaces of its installers.
_ALSO_OF_TEAMS = ("coredns", "kube-dns", "kube-proxy", "canal", "speaker")
_OF_THE_CLUSTER = re.compile(r"kube-system|calico-system|metallb(-system)?|coredns|kube-dns")
# The code of each finding about an add-on -> the health tests that it breaks.
CODES = {role.code: role.health_tests for role in _ROLES}
# The codes of the findings about a CNI file.
OF_FILES = ("network.config_wrong", "network.plugin_removed")


def role_of(workload: str) -> Role | None:
    """Return the role of the workload NAME or NAMESPACE/NAME, or None for an application."""
    space, __, name = workload.rpartition("/")
    if space and name in _ALSO_OF_TEAMS and not _OF_THE_CLUSTER.fullmatch(space):
        return None
    return next((role for role in _ROLES if re.fullmatch(role.names, name)), None)


def workload_of(pod: WaitingPod) -> str:
    """Return NAMESPACE/NAME of the pod's Deployment or DaemonSet, or of a static pod itself; otherwise ""."""
    kind, __, owner = pod.owner.partition("/")
    space = pod.name.partition("/")[0]
    names = {"DaemonSet": f"{space}/{owner}", "ReplicaSet": f"{space}/{owner.rpartition('-')[0]}", "Node": pod.name}
    return names.get(kind, "")
