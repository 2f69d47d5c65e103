"""The check of deleted pods that only a finalizer keeps."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Cluster, Node
from ..common.advice import Advice
from ..common.checklist import Found, NotApplicable, Verdict, check
from ..common.enumerations import briefly
from ..views.leases import lease_reporter
from .accounts import holding_finalizers, nothing_found

__all__: list[str] = []


@check(
    "workload.deletion_held",
    headline="a deleted pod stays, because a finalizer holds it",
    on="masters",
    layer="controllers",
    needs=(),
    at_boot="cured",
    reported_by=lease_reporter,
    runbooks=("pods-stay-terminating",),
    advice=Advice(
        "make the controller of the finalizer {finalizer} work again; if that controller is gone for good, "
        "do its clean-up yourself, and then remove the finalizer",
        "kubectl -n {space} get pod {pod} -o yaml",
    ),
    why_manual="only its controller knows which clean-up a finalizer stands for",
)
def _held(__: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A pod of a workload that does not run has ended, and still has a finalizer a minute after its grace period.

    Repair: reported only. Finalizers are never removed.
    """
    if cluster.asks_next_boot:
        yield NotApplicable("a boot does not change the objects of the API")
        return
    found: list[Verdict] = []
    for workload in cluster.applications.workloads if cluster.applications else ():
        held = {pod.name: names for pod in workload.pods if (names := holding_finalizers(pod, cluster))}
        if not held:
            continue
        finalizers = tuple(dict.fromkeys(name for names in held.values() for name in names))
        space, pod = next(iter(held)).split("/")
        found.append(
            Found(
                "warning",
                f"the deletion of {briefly(list(held))} waits for the finalizer {briefly(finalizers)}",
                about=workload.name,
                object=workload.object,
                values={"finalizer": finalizers, "space": (space,), "pod": (pod,)},
            )
        )
    yield from found or [nothing_found(cluster)]
