"""Checks of what a silent node holds, and of the taint with which a run has freed that."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.fencing.silent import OUT_OF_SERVICE
from ...model import Cluster, Node
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.node_gates import briefly, expected_down
from ..views.gone_hosts import left_objects
from ..views.leases import lease_reporter
from .stranded import Stranded, fenced_boot, has_booted, stranded

__all__: list[str] = []

_LISTED = 10


@check(
    "node.pods_stranded",
    layer="controllers",
    on="masters",
    needs=("controllers",),
    at_boot="may_pass",
    reported_by=lease_reporter,
)
def pods_stranded(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A silent node holds pods or volumes that Kubernetes does not start or attach elsewhere.

    Repair: `node_fence`, with consent and a proof that the node writes no more. A local volume is only named.
    """
    gone = {there.name for there in left_objects(cluster).values()}  # node.gone reports these
    verdicts = [_verdict(held, cluster) for name, held in stranded(cluster).items() if name not in gone]
    yield from verdicts or [NotApplicable("no silent node was found to have more than the usual system pods")]


def _verdict(held: Stranded, cluster: Cluster) -> Verdict:
    name, host = held.there.name, held.host
    if held.facts.unread:
        return CouldNotTell(f"the pods and volumes of the silent node {name} could not be read: {held.facts.unread}")
    is_expected = bool(expected_down(cluster.settings) & {name, host.name if host else name, *held.there.addresses})
    staying = [] if is_expected else [*held.bound, *(pod for pod in held.writers if pod.is_tolerant)]
    if not held.can_be_freed and not staying:
        return Ok()
    pods = [pod.name for pod in (*held.waiting, *staying)]
    what = briefly(pods) if pods else f"the volume {briefly(list(held.attachments.values()))}"
    cause = "" if host is None or is_expected else "node.not_ready" if host.reachable else "host.unreachable"
    evidence = list(_evidence(held))
    return Found(
        "critical",
        f"{name} has been silent since {held.there.since or 'its last report'}, and holds {what}",
        (*evidence[:_LISTED], *([f"and {len(evidence) - _LISTED} more"] if evidence[_LISTED:] else [])),
        cause=f"{cause}@{host.name}" if host is not None and cause else "",
        about=name,
        object=f"node/{name}",
    )


def _evidence(held: Stranded) -> Iterator[str]:
    name = held.there.name
    for pod in held.bound:
        for volume in (volume for volume in pod.volumes if volume.is_local):
            yield (
                f"{pod.name} can only run on {name}, which has its local volume {volume.name}: "
                f"bring {name} back, and keep the claim {volume.claim}"
            )
    for pod in held.waiting:
        volumes = f"; its volumes: {briefly([volume.name for volume in pod.volumes])}" if pod.volumes else ""
        yield f"{pod.name} cannot start elsewhere while {name} may still run it{volumes}"
    for pod in (pod for pod in held.writers if pod.is_tolerant):
        yield f"{pod.name} tolerates every taint, so only a return of {name} or the deletion of its Node frees it"
    named = {volume.name for pod in held.waiting for volume in pod.volumes}
    yield from (f"{volume} is attached to {name}" for volume in held.attachments.values() if volume not in named)


@check("node.out_of_service", layer="controllers", needs=("host", "kubelet"), at_boot="may_pass")
def out_of_service(node: Node, cluster: Cluster) -> Verdict:
    """A node is back, and still has the out-of-service taint with which a run has freed its pods.

    Repair: `node_unfence`, once the node has booted again.
    """
    if not (boot := fenced_boot(node)):
        return Ok()
    advice = "it has booted since" if has_booted(node) else "reboot it, because it may still use their volumes"
    return Found(
        "warning",
        f"{node.name} takes no pods since its pods were freed: {advice}",
        (f"the taint {OUT_OF_SERVICE} was set during its boot {boot}",),
    )
