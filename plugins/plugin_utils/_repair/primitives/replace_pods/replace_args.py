"""The arguments of a step that replaces pods, and whether a new pod could start. Pure."""

from __future__ import annotations

from typing import NotRequired, TypedDict

from ...._diagnose.apiserver.webhooks import guards_pods, hooks, unanswered, why_unknown, why_untried
from ...._diagnose.views.leases import heartbeats, unelected
from ...._diagnose.views.working_apiservers import serving
from ...._diagnose.workloads.addons import lacks_proxy
from ....model import Cluster, Node
from ...file_change import FileChange
from ...guards.lists import need_lists
from ...registry import Conditions, Refuse

__all__ = ["NETWORK_POD_FILES", "NetworkPodArgs", "ReplaceArgs", "ScopeArgs", "able_to_replace"]

# What --diff shows if the pod of the network plugin is replaced.
NETWORK_POD_FILES = FileChange("/etc/cni/net.d", "the new pod writes its files again; the present ones are saved")


class ScopeArgs(TypedDict):
    """The fields of pod_choice.Scope."""

    what: str
    node: NotRequired[str]
    before: NotRequired[int]
    only_addons: NotRequired[bool]
    names: NotRequired[list[str]]


class ReplaceArgs(Conditions):
    replaces: NotRequired[ScopeArgs]


class NetworkPodArgs(ReplaceArgs):
    master: str


def able_to_replace(node: Node, cluster: Cluster) -> tuple[Node, str]:
    """Return a working master and the name of the Node. Refuse unless a new pod can be created there."""
    beats = heartbeats(cluster)
    own = beats.node(node) if beats is not None else None
    if beats is None or own is None or not own.fresh or not serving(cluster):
        raise Refuse("the kubelet does not report to an API server, so it would not start a new pod", later=True)
    for name in sorted({"kube-controller-manager", "kube-scheduler"} - unelected(cluster)):
        if (pulse := beats.component(name)) is None or not pulse.fresh:
            raise Refuse(f"{name} has no leader, so a deleted pod would not be replaced", later=True)
    need_lists(cluster, "workloads")
    if why := why_unknown(cluster, "services") or why_untried(filter(guards_pods, hooks(cluster)), cluster):
        raise Refuse(f"it is unknown whether a deleted pod would be replaced: {why}")
    if hook := next(filter(guards_pods, unanswered(cluster)), None):
        raise Refuse(f"the admission webhook {hook.name} does not answer, so a deleted pod may not be replaced")
    master = serving(cluster)[0]
    if lacks_proxy(master, cluster):
        raise Refuse("kube-proxy does not work, so a new pod may not reach the API server: repair that first")
    return master, own.lease.name
