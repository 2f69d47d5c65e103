"""Repair etcd_volume: when an etcd that runs outside its volume can return to it."""

from __future__ import annotations

from ...._diagnose.etcd.etcd_volume import unmounted
from ...._diagnose.rbac.rbac import started_empty
from ...._inspect.etcd.etcd import EtcdFacts
from ....model import Cluster, Finding, Node, facts_of
from ...predict import uninspected
from ...registry import Case, Planned, Refuse, Restarts, StepKind, Undoing, Visits
from ..etcd_args import PeerArgs, peer_args
from ..etcd_plan import HoldArgs, plan_hold

__all__ = ["VolumeArgs"]

_CONSENT = "etcd.data_not_kept"


class VolumeArgs(HoldArgs, PeerArgs):
    old: str
    new: str


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[VolumeArgs]:
    found, facts = unmounted(node), facts_of(node, EtcdFacts)
    if found is None or facts.status is None or len(found.places) != 1:
        raise Refuse("its pod does not have exactly one volume for its data: correct the manifest manually")
    if len(facts.members) > 1:
        raise Refuse(
            "it has joined other members with that data: correct --data-dir manually, "
            "then run again to replace the member"
        )
    ((outside, inside),) = found.places
    kept = cluster.salvages.get((node.name, f"{outside}/member/snap/db"))
    has = (
        f"revision {kept.revision} and {kept.objects} objects"
        if kept is not None and kept.is_usable
        else "no data that is known"
    )
    if not started_empty(cluster) and (kept is None or kept.revision < facts.status.revision):
        raise Refuse(
            f"etcd is at revision {facts.status.revision}, and {outside} has {has}: save a snapshot, "
            "correct --data-dir, and restore the snapshot with restore-etcd.yml"
        )
    if _CONSENT not in cluster.allow:
        raise Refuse(
            f"etcd can return to {outside}, which has {has}. Afterwards, restore-etcd.yml can restore any other copy",
            _CONSENT,
        )
    args: VolumeArgs = {**plan_hold(node, cluster, ()).args, **peer_args(node), "old": facts.data_flag, "new": inside}
    return Planned(f"stop etcd on {node.name}, and set its --data-dir to {inside}", args, _CONSENT)


StepKind[VolumeArgs](
    "etcd_volume",
    "etcd_hold",
    5,
    _plan,
    lambda node, args: uninspected(node, "etcd would have other data", ("etcd", "apiserver", "rbac", "controllers")),
    answers=(Case("etcd.data_not_kept", when=lambda finding, node, cluster: unmounted(node) is not None),),
    restarts=Restarts("kubelet"),
    visits=Visits(own=("kubelet", "etcd", "apiserver", "rbac", "controllers"), everyone=("controllers",)),
    undo=Undoing("never", "etcd would start without its data again"),
    doc="""Let an etcd that has its data only inside its container return to its volume.

Saves a verified snapshot of what it has, stops it and the API server, and sets C(--data-dir) to the path of its volume.
A later phase starts it if the data there is usable; otherwise it offers the best copy that it finds.

Refused if the running etcd has newer data than the volume, and is not a new, empty cluster. Needs the consent
C(etcd.data_not_kept).
""",
).register()
