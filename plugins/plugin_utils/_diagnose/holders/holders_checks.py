"""Check of whether something else holds what a failing component needs."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Cluster, Node
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Verdict, check
from .taken import RESOURCE_TAKEN, taken_on, title_of

__all__: list[str] = []


@check(
    RESOURCE_TAKEN,
    headline="a port, lock or path that the cluster needs is taken",
    on="machines",
    needs=(),
    at_boot="may_pass",
    explained_by=("network.config_wrong",),
    runbooks=("address-already-in-use",),
    advice=Advice("remove the holder with the command that the problem gives", "ss -ltunp; lslocks", is_exact=True),
)
def _resource_taken(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A component or a pod does not start, because [something else holds](causes.md#a-port-lock-or-path-is-taken) its
    port, lock, path, address or name. The finding names the holder.

    Repair: `holder_remove`, with consent, for a leftover, and for a unit without data in use; otherwise reported with
    the command.
    """
    found = taken_on(cluster, node.name)
    unread = [(resource, holder.unread) for resource, holder in (node.holders or {}).items() if holder.unread]
    if unread:
        resource, why = unread[0]
        yield CouldNotTell(f"what holds {resource} could not be read: {why}")
    elif not found:
        yield NotApplicable("no error names a resource that is taken")
    for taken in found:
        yield Found(
            "critical",
            f"{title_of(node, taken.claim.user)} needs {taken.what}, which is taken by {taken.who}",
            (taken.claim.error, taken.why, f"by hand, on {node.name}: {taken.command}"),
            about=taken.claim.resource,
            # Only the address of a bridge can be in the way because the network's configuration is wrong.
            cause="" if taken.claim.type == "interface" else f"{RESOURCE_TAKEN}@{node.name}",
        )
