"""What it means that a kubelet, kube-proxy or the cache of an API server does not follow etcd. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.comparing.api_views import ENDING
from ..._inspect.comparing.views import Comparison, Difference, Subject
from ...model import Cluster, once
from ..views.comparisons import comparison_of
from .occasions import etcd_age, has_stale_view, may_have_gone_back

__all__ = ["described", "forgotten_pods", "restored_at"]

_SHOWN = 8


@once
def restored_at(cluster: Cluster) -> float:
    """Return since when etcd has older data than its clients had seen, by the controller's clock, or 0.

    Either a repair has noted that, or etcd has the data of a snapshot and one client is proven to lag behind. Each
    client from before that time waits for a revision of the future, even if no object has changed yet.
    """
    noted = [
        node.etcd.rewound - (node.clock_skew or 0) for node in cluster.etcd_hosts if node.etcd and node.etcd.rewound
    ]
    if not noted and has_stale_view(cluster) and may_have_gone_back(cluster):
        return cluster.now.timestamp() - (etcd_age(cluster) or 0)
    return max(noted, default=0)


def forgotten_pods(cluster: Cluster, host: str) -> dict[str, str]:
    """Map each pod that the kubelet has, and the API has not, to its kinds of volumes with data, or to ""."""
    made = comparison_of(cluster, "pods", host)
    return {odd.thing: made.notes.get(odd.thing, "") for odd in made.differences if odd.other is None} if made else {}


def described(subject: Subject, made: Comparison) -> Iterator[str]:
    """Yield a sentence for each of the first differences."""
    for difference in made.differences[:_SHOWN]:
        yield _sentence(subject, difference, made.notes.get(difference.thing, ""))
    if len(made.differences) > _SHOWN:
        yield f"{len(made.differences)} of {made.compared} differ in all"


def _sentence(subject: Subject, difference: Difference, note: str) -> str:
    if subject == "cache":
        return f"its cache has the node's lease at revision {difference.own}, and etcd at {difference.other}"
    if subject == "services":
        thing = f"{difference.thing} of {note}" if note else difference.thing
        return f"its rules lack {thing}" if difference.own is None else f"its rules have {thing}, which the API has not"
    if difference.own is None:
        return f"it does not know the pod {difference.thing}, which the API binds to this node"
    if difference.other is None:
        return f"it has the pod {difference.thing}, which the API has not"
    if difference.other == ENDING:
        return f"it does not know that the pod {difference.thing} is being deleted"
    return f"it takes the pod {difference.thing} for deleted, and the API does not"
