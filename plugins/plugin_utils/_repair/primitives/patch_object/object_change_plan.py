"""Plan of the repair object_change."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import NotRequired, TypedDict

from ...._diagnose.addons.faults import edits_for
from ...._diagnose.addons.suspects import reader
from ...._diagnose.apiserver.webhooks import orphan_edits
from ...._diagnose.common.health_tests import broken_by
from ...._diagnose.common.object_edits import ObjectEdit
from ...._diagnose.paths.taken import TAKEN, diverted, releasing_edits
from ...._diagnose.scheduling.closed_nodes import opening_edits
from ...._diagnose.views.working_apiservers import serving
from ...._diagnose.workloads.roles import CODES
from ...._diagnose.workloads.workloads import addons_in
from ....model import Cluster, Finding, Node
from ...clients.api_access import admin_args
from ...guards.all_nodes import check_all_included
from ...pod_counts import restarting
from ...registry import Case, Planned, Refuse, StepKind, Undoing

__all__ = ["ChangeArgs", "Request"]

# The code of a finding -> the edits that would remove the finding.
_EDITS: dict[str, Callable[[Finding, Cluster], Sequence[ObjectEdit]]] = {
    **dict.fromkeys(CODES, edits_for),
    "apiserver.aggregated_api_down": orphan_edits,
    "node.none_schedulable": opening_edits,
    TAKEN: releasing_edits,
}


class Request(TypedDict):
    """One ObjectEdit as plain values."""

    path: str
    # The method and the body.
    forth: list[str]
    back: list[str]
    diff: list[str]
    restarts: str
    awaits: str
    private: bool


class ChangeArgs(TypedDict):
    """The arguments of object_change."""

    # The control plane node that sends the requests.
    master: str
    requests: list[Request]
    # The health tests by which the change is verified.
    functions: list[str]
    # In their place: the connections that must work afterwards, each as its host, client and server.
    connections: NotRequired[list[list[str]]]
    # Host -> the arguments of service_bypass.sh, where kube-proxy's rule may keep kube-proxy from seeing the change.
    bypasses: NotRequired[dict[str, dict[str, str]]]


def _edits(finding: Finding, cluster: Cluster) -> list[ObjectEdit]:
    return [each for each in _EDITS[finding.code](finding, cluster) if not each.has_blanks]


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ChangeArgs]:
    """Plan the edits that have their consent. If none has, ask for all."""
    edits = list({(each.path, each.request): each for f in findings for each in _edits(f, cluster)}.values())
    masters = sorted((each for each in serving(cluster) if not each.outside), key=lambda each: each.name != node.name)
    if not masters:
        raise Refuse("no API server works on a node that this run may change", later=True)
    allowed = [each for each in edits if each.consent in cluster.allow]
    chosen = allowed or edits
    if any(each.restarts or each.awaits for each in chosen):
        check_all_included(cluster, "the add-on")
    title = "; ".join(
        each.title + (f", and replace the pods of {each.restarts}" if each.restarts else "") for each in chosen
    )
    consent = " ".join(dict.fromkeys(each.consent for each in chosen))
    if not allowed:
        raise Refuse(f"{title}: this needs consent", consent, diff=tuple(line for each in edits for line in each.diff))
    health_tests = sorted({health_test for each in findings for health_test in broken_by(each)})
    args = ChangeArgs(master=masters[0].name, requests=[_request(each) for each in allowed], functions=health_tests)
    for each in (each for each in diverted(cluster).values() if each.cause and each.cause.edit in allowed):
        own = each.connection
        args.setdefault("connections", []).append([own.host, own.client, own.server])
        if each.bypass and not cluster.node(own.host).outside:
            bypass = {"tool": each.bypass[0], "address": own.address, "port": str(own.port)}
            args.setdefault("bypasses", {})[own.host] = bypass
    return Planned(title, args, consent, sh=admin_args(masters[0]))


def _counts(cluster: Cluster, args: ChangeArgs) -> Iterator[str]:
    """Say how many pods of each add-on restart. The pods that are not updated yet, or that reload a file, may not."""
    master = reader(cluster)
    addons = addons_in(master.addons) if master is not None and master.addons is not None else []
    names = {each["restarts"] or each["awaits"] for each in args["requests"]}
    for addon in (each for each in addons if each.name in names):
        ready, wanted = addon.counts
        sentence = restarting(wanted, f"of {addon.title}")
        yield f"Up to {sentence}, of which {ready} {'is' if ready == 1 else 'are'} ready now" if wanted else sentence
    if not any(names):
        yield restarting(0)


def _request(edit: ObjectEdit) -> Request:
    return Request(
        path=edit.path,
        forth=list(edit.request),
        back=list(edit.opposite),
        diff=list(edit.diff),
        restarts=edit.restarts,
        awaits=edit.awaits,
        private=edit.is_private,
    )


StepKind[ChangeArgs](
    "object_change",
    "controllers",
    38,
    _plan,
    answers=tuple(Case(code, when=lambda finding, node, cluster: bool(_edits(finding, cluster))) for code in _EDITS),
    apply="object_change_apply.py",
    counts=_counts,
    edits=lambda args: [each["path"] for each in args["requests"] if not each["path"].startswith("/api/v1/nodes/")],
    alone=True,
    undo=Undoing("if_named", "the cluster did not work with the earlier object"),
    doc="""Change the field or line of an API object that a finding names, or create or delete that object.

The API server rejects the request if somebody has changed the field since it was read. Pods that read the object at
their start are replaced within their disruption budget. The change is taken back unless the function of the cluster
that failed works with it.

Needs the consent C(object.change=OBJECT) for each object; the question shows the diff.
""",
).register()
