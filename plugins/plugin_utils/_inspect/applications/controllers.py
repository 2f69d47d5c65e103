"""How many pods a controller of any kind wants, by its own object; and the controllers that have no pod at all.

A controller without a pod is still named by what outlives its pods: its claims, and the revisions of its template.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field, replace

from . import tables
from .asking import Api, Query
from .lookup import Key, chains, is_object, look_up, object_of, of_named_kinds, why_not_found
from .states import State
from .tables import BUILT_IN, Row

__all__ = ["Controllers", "data_owners_of", "other_controllers", "with_state", "worth_reading"]

_FEW = 40  # controllers of running pods that are all read; of more, only the owners of claims or revisions
_OF_KUBERNETES = ("v1", "apps/v1", "batch/v1")  # their objects are counted by their own tables, or run no pods
_LISTED = ("deployment", "statefulset", "daemonset", "pod", "job", "cronjob")


@dataclass(frozen=True)
class Controllers:
    """What the controllers add to the workloads that have pods."""

    # A row for each controller that has no workload below it.
    rows: list[Row] = field(default_factory=list)
    # The object of a workload -> the objects of the required controllers above it.
    above: dict[str, tuple[str, ...]] = field(default_factory=dict)
    # The object of a controller -> why it is unknown whether it works.
    unknown: dict[str, str] = field(default_factory=dict)


def data_owners_of(kept: Iterable[Row], pods: Iterable[Row]) -> list[Key]:
    """Return the controllers of these claims and revisions.

    Leave out one whose pods belong to its namesake of another kind, as those of a virtual machine to its instance.
    """
    direct = set(_custom_owners(pods))
    namesakes = {(space, owner.api_version, owner.name) for space, owner in direct}
    return [
        (space, owner)
        for space, owner in _custom_owners(kept)
        if (space, owner) in direct or (space, owner.api_version, owner.name) not in namesakes
    ]


def _custom_owners(rows: Iterable[Row]) -> list[Key]:
    keys = dict.fromkeys((row.space, row.owner) for row in rows if row.owner is not None)
    return [(space, owner) for space, owner in keys if owner.api_version not in _OF_KUBERNETES and not owner.runs_tasks]


def worth_reading(data_owners: Sequence[Key], pods: Iterable[Row], query: Query) -> list[Key]:
    """Return the controllers whose objects are read even if all their pods are ready."""
    direct = _custom_owners(pods)
    if len(direct) > _FEW:
        required = {name.rpartition("/")[2] for name in query.required}
        direct = [(space, owner) for space, owner in direct if owner.name in required]
    return [*data_owners, *direct]


def with_state(row: Row, state: State | None, ran: int, query: Query) -> Row:
    """Let the row want the pods that its controller has not made. ran: its number of pods until the last shutdown."""
    made = len(row.members)
    if state is None:
        return replace(row, wanted=max(made, ran))
    readiness = state.readiness
    since = readiness.since if readiness is not None and not readiness.is_true else 0
    if state.is_off or (state.has_stopped and (made or not query.may_be_in_outage(since))):
        return replace(row, wanted=made)
    if state.wanted is None:
        wanted = max(ran, int(state.is_workload))
    elif not made or _admits_a_lack(state, row.ready):
        wanted = state.wanted
    else:  # the number may count other pods than the controller's own
        wanted = min(ran, state.wanted)
    if wanted <= made:
        return replace(row, wanted=made)
    # While a pod is there to be read, its own times are more exact.
    since = since if row.ready == made else 0
    return replace(row, wanted=wanted, uid=state.text("uid"), unready_since=since, has_stopped=state.has_stopped)


def _admits_a_lack(state: State, ready: int) -> bool:
    """Tell whether the status agrees that no more than these pods are ready."""
    if state.ready is not None:
        return state.ready <= ready
    return state.readiness is not None and not state.readiness.is_true


def other_controllers(api: Api, data_owners: Sequence[Key], known: Sequence[Row], query: Query) -> Controllers:
    """Account for the owners of claims and revisions, and for the required controllers, that have no row yet.

    known: the workloads so far that are not built in.
    """
    counted = {row.object for row in known}
    typed = [name for name in query.required if name.count("/") == 2 and name.partition("/")[0] not in _LISTED]
    found = {*counted, *map(object_of, data_owners)}
    required = [name for name in typed if not any(is_object(name, other) for other in found)]
    defined, unknown = of_named_kinds(api, required)
    keys = [key for key in (*data_owners, *defined) if object_of(key) not in counted]
    unknown |= why_not_found(api, keys)
    states = {key: state for key, state in look_up(api, keys).items() if state is not None}
    asked = {key for key in states if any(is_object(name, object_of(key)) for name in typed)}
    rows = {
        (space, owner): with_state(Row(owner.kind, owner.name, space=space, owner=owner), state, 0, query)
        for (space, owner), state in states.items()
        if state.is_workload or (space, owner) in asked
    }
    below = _workloads_below(api, [key for key, row in rows.items() if row.wanted or key in asked], known)
    result = Controllers(unknown=unknown)
    for key, row in rows.items():
        if key in below:
            active = [workload for workload in below[key] if workload.wanted] or below[key]
            for workload in active if key in asked else ():
                result.above[workload.object] = (*result.above.get(workload.object, ()), row.object)
        elif key in data_owners and states[key].is_workload:
            result.rows.append(row)
        elif (diagnosed := _by_status(row, states[key])) is not None:
            result.rows.append(diagnosed)
        else:
            unknown[row.object] = "it has no pod or workload of its own, and its status does not say whether it works"
    return result


def _by_status(row: Row, state: State) -> Row | None:
    """Count a required object that no pod or workload names, by its status. Return None if that says nothing."""
    if state.is_off or state.has_stopped:
        return row
    wanted = state.wanted or 1
    if state.ready is not None:
        return replace(row, ready=state.ready, wanted=wanted)
    if state.readiness is not None:
        return replace(row, ready=wanted if state.readiness.is_true else 0, wanted=wanted)
    return None


def _workloads_below(api: Api, keys: Collection[Key], known: Sequence[Row]) -> dict[Key, list[Row]]:
    """Map each of these controllers that has workloads below it to those workloads, which then stand for it."""
    spaces = sorted({space for space, __ in keys})
    listed = api.rows([(kind, path) for kind in BUILT_IN for path in tables.in_spaces(kind, spaces)])
    rows = (*(row for rows in listed for row in rows), *(row for row in known if row.wanted or row.revisions))
    owned = [(row, (row.space, row.owner)) for row in rows if row.owner is not None and row.space in spaces]
    above = chains(api, {owner for __, owner in owned})
    by_object = {object_of(key): key for key in keys}  # a reference may have an older version of the API
    below: dict[Key, list[Row]] = {}
    for row, owner in owned:
        for controller in map(object_of, above[owner]):
            if controller in by_object:
                below.setdefault(by_object[controller], []).append(row)
    return below
