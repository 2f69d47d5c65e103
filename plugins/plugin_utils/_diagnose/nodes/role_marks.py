"""The labels and taints with which kubeadm marks a control plane node, and which of them a node gets back. Pure."""

from __future__ import annotations

import re
from typing import NamedTuple

from ..._inspect.controllers.controllers import NodeObject
from ..._inspect.rbac.rbac_defaults import minor_of
from ...model import Cluster, Node
from ..views.leases import heartbeats
from ..views.rbac import apiserver_version

__all__ = ["RoleMarks", "has_role", "marks_for"]

_NEW, _OLD = "node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master"
_NO_BALANCER = "node.kubernetes.io/exclude-from-external-load-balancers"
_ALWAYS = 999
# By key, the first and the last minor version of kubeadm that sets it.
_LABELS = {_NEW: (20, _ALWAYS), _OLD: (0, 23), _NO_BALANCER: (21, _ALWAYS)}
_TAINTS = {_NEW: (24, _ALWAYS), _OLD: (0, 24)}


class RoleMarks(NamedTuple):
    """What a control plane node gets back. Each taint has the effect NoSchedule."""

    labels: tuple[str, ...]
    taints: tuple[str, ...]
    # Names the taints that kubeadm would set, too, and says why they are left out.
    omitted: str = ""


def has_role(there: NodeObject) -> bool:
    """Tell whether the Node has a label of the control plane."""
    return re.search("control-plane|master", there.roles) is not None


def marks_for(node: Node, cluster: Cluster) -> RoleMarks | None:
    """Return the marks of kubeadm in the node's version, as far as the cluster uses them; None without a version."""
    minor = minor_of(apiserver_version(node, cluster))
    if minor is None:
        return None
    labels, usual = (tuple(k for k, (a, b) in each.items() if a <= minor <= b) for each in (_LABELS, _TAINTS))
    peers = _taints_of_peers(node, cluster)
    taints, why = tuple(key for key in usual if all(key in each for each in peers)), "other masters lack it"
    if not _has_workers(node, cluster):
        taints, why = (), "the cluster has no worker"
    omitted = " and ".join(f"{key}:NoSchedule" for key in usual if key not in taints)
    # A master that runs applications may have to receive their traffic.
    labels = tuple(key for key in labels if taints or key != _NO_BALANCER)
    return RoleMarks(labels, taints, omitted and f"the taint {omitted} is not set, because {why}")


def _taints_of_peers(node: Node, cluster: Cluster) -> list[set[str]]:
    """Return the keys of the taints of each other master that has kept its role, as far as they were read."""
    beats = heartbeats(cluster)
    peers = (m for m in cluster.masters if m.name != node.name and beats and (o := beats.object(m)) and has_role(o))
    read = (m.kubelet.needs.pods.placement.taints for m in peers if m.kubelet is not None)
    return [{taint.key for taint in each} for each in read if each is not None]


def _has_workers(node: Node, cluster: Cluster) -> bool:
    """Tell whether the cluster has a worker. Without one, kubeadm's taint would leave pods no place."""
    beats = heartbeats(cluster)
    if beats is None or cluster.workers:
        return bool(cluster.workers)
    masters = (node, *cluster.masters, *(each for each in cluster.unseen if each.is_master))
    own = {there.name for each in masters if (there := beats.object(each))}
    return any(each.name not in own and not has_role(each) for each in beats.nodes.values())
