"""Repairs node_register, node_delete and kubelet_relist: when they are possible and what they would change."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from typing import TypedDict

from ..._diagnose.controllers.leases import Pulse, heartbeats, names_of
from ..._diagnose.nodes.gone_hosts import left_objects
from ..._diagnose.rbac.rbac import started_empty
from ..._diagnose.witnesses import witnesses
from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Finding, Node, facts_of
from ..kubelet.kubelet_start_plan import plan_own_start
from ..rbac.rbac_plan import admin_args
from ..registry import Planned, Refuse, Restarts, StepKind, Undoing

__all__ = ["DeleteArgs", "RegisterArgs"]


# As kubeadm sets them; before 1.24 also with the older name.
_ROLES = ("node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master")
_GONE = "node.gone=HOST"
_LABELS = json.dumps({"metadata": {"labels": dict.fromkeys(_ROLES, "")}})


class RegisterArgs(TypedDict):
    asker: str
    absent: Mapping[str, object]


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[RegisterArgs]:
    """Plan to restart the kubelet, so that it registers the node. Refuse if it must not or could not start."""
    kubelet = facts_of(node, KubeletFacts)
    if started_empty(cluster):
        raise Refuse(
            "the kubelet would stop all its pods, which the new, empty cluster does not know: restore etcd first"
        )
    if not kubelet.healthy:
        raise Refuse("the kubelet is not healthy: it registers the node when it starts")
    plan_own_start(node, cluster, ())
    sh = {"healthz": kubelet.healthz_at, "mark": "", "labels": ""}
    if node.is_master:
        sh |= {**admin_args(node), "mark": kubelet.node_name, "labels": "" if _has_workers(cluster) else _LABELS}
    asker = next((m for m in witnesses(cluster) if m.controllers is not None and m.controllers.nodes_listed), None)
    if asker is None:
        raise Refuse("no API server has listed the Node objects")
    args: RegisterArgs = {"asker": asker.name, "absent": {**admin_args(asker), "name": names_of(node)[0]}}
    return Planned("restart the kubelet, so that it registers the node again", args, sh=sh)


def _has_workers(cluster: Cluster) -> bool:
    """Return whether the cluster has a worker. Without one, kubeadm's taint would leave pods no place."""
    beats = heartbeats(cluster)
    others = beats.nodes.values() if beats is not None else ()
    return bool(cluster.workers) or any(not re.search("control-plane|master", each.roles) for each in others)


StepKind[RegisterArgs](
    "node_register",
    "controllers",
    20,
    _plan,
    answers=("node.object_missing",),
    limit=300,
    restarts=Restarts("kubelet"),
    undo=Undoing("never", "without the Node object, the pods of the node would be deleted"),
    doc="""Register a node again whose Node object was deleted.

Restarts the kubelet, which creates the Node object only when it starts. C(kubeadm) gives a control plane node its label
and taint back (without workers, the label only). Other labels, taints and annotations that were added later are lost.

Refused unless an API server says, directly before, that no Node has that name.
""",
).register()


class DeleteArgs(TypedDict):
    # By name, when the kubelet last renewed its lease.
    nodes: dict[str, str]


def _plan_delete(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[DeleteArgs]:
    """Plan to delete the Node objects of gone hosts for which there is consent, and whose kubelets are silent."""
    beats, left = heartbeats(cluster), left_objects(cluster)
    pulses = {
        host: beats.pulses.get(("kube-node-lease", there.name)) if beats else None for host, there in left.items()
    }
    silent = [host for host, pulse in pulses.items() if pulse is None or not pulse.fresh]
    if not silent:
        raise Refuse(f"the kubelet of {', '.join(left)} still renews its lease, so the machine is running")
    consents = {host: _GONE.replace("HOST", host) for host in silent}
    chosen = [host for host in silent if consents[host] in cluster.allow]
    if not chosen:
        raise Refuse(
            f"the Node object of {', '.join(silent)} is only deleted, so that its pods start elsewhere,"
            " if the machine is off for ever",
            " ".join(consents.values()),
        )
    nodes = {left[host].name: _renewed(pulses[host]) for host in chosen}
    args: DeleteArgs = {"nodes": nodes}
    sh = admin_args(node)
    return Planned(f"delete the Node object of {', '.join(chosen)}", args, consents[chosen[0]], sh=sh)


def _renewed(pulse: Pulse | None) -> str:
    """Return when the lease was renewed, to the second in the API's format, or "-"."""
    return f"{pulse.lease.renewed:%Y-%m-%dT%H:%M:%S}" if pulse is not None and pulse.lease.renewed is not None else "-"


StepKind[DeleteArgs](
    "node_delete",
    "controllers",
    30,
    _plan_delete,
    answers=("node.gone",),
    limit=120,
    undo=Undoing("never", "the object is in the run directory; a kubelet creates its own when it starts"),
    doc="""Delete the Node object of a node that will not come back.

Its pods are then started on other nodes, and its volumes are detached after a few minutes. The object is kept as a file
in the run directory. The C(ClusterStatus) of kubeadm (up to 1.21) also loses the node, because C(kubeadm join) would
query its etcd.

Needs the consents C(host.gone=HOST) and C(node.gone=HOST). Refused if the node is reachable, or if its kubelet renews
its lease.
""",
).register()


def _plan_relist(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    plan_own_start(node, cluster, ())
    args = {"healthz": facts_of(node, KubeletFacts).healthz_at, "why": ", so that it reads all objects again"}
    if all(each.code == "node.pressure_lingers" for each in findings):
        why = ", so that it ends the condition DiskPressure now"
        return Planned(f"restart the kubelet{why}", {**args, "why": why})
    return Planned("restart the kubelet, so that it reads all objects of the restored etcd again", args)


StepKind(
    "kubelet_relist",
    "controllers",
    25,
    _plan_relist,
    answers=("node.cache_outdated", "node.pressure_lingers"),
    scripts="kubelet_lib.sh kubelet_again.sh",
    limit=300,
    restarts=Restarts("kubelet"),
    undo=Undoing("needless"),
    doc="""Restart a kubelet that has seen later revisions than a restored etcd had.

It would wait for changes after these revisions, and not see new pods until then. Containers keep running.

Not needed if C(etcdutl) could raise the revision of the restored data (C(--bump-revision)).

Also restarts a kubelet that keeps the condition C(DiskPressure) although its disks have room, if no node takes pods.
""",
).register()
