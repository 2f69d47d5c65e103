"""Read what silent nodes hold, and look for a proof that they write no more, or for a sign that they do."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from ...._diagnose.fencing.stranded import Stranded, may_hold, silent_nodes, stranded_of
from ...._diagnose.starting import is_starting
from ...._diagnose.views.leases import STALE, heartbeats, lease_reporter
from ...._inspect.fencing import silent
from ...._inspect.fencing.silent import Sign, SilentNode
from ...._repair.clients.api_access import asking_args
from ...._repair.fencing.running import read_running
from ....model import Cluster, Node
from ...fence_command import ask_power
from ..read import Known, NodeRead, Reader
from ..sections import ask_script

__all__: list[str] = []

_MOST = 20  # nodes; the others get their turn once these are back or deleted
_WITNESSES = 3  # nodes that look for the machine, because a partition may hide it from one


def _due(known: Known) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the reporting master with the silent nodes, except those that this run may still bring back."""
    cluster = known.cluster
    reporter = lease_reporter(cluster)
    if reporter is None or known.scope.purpose in ("wait", "trial") or cluster.asks_next_boot:
        return
    local = {name for volume in (reporter.controllers.volumes if reporter.controllers else ()) for name in volume.nodes}
    names = [
        name
        for name, (there, host) in silent_nodes(cluster).items()
        if (may_hold(there) or name in local) and not (host is not None and _may_return(host, known))
    ][:_MOST]
    if names and not set(names) <= set(reporter.silent or ()):
        yield reporter.name, tuple(names)


def _may_return(host: Node, known: Known) -> bool:
    """Tell whether the host answers, and is starting or has a repair that this run has not tried yet."""
    cluster = known.cluster
    if host.kubelet is None:
        return False
    is_new = host.kubelet.running and (host.kubelet.active_for or 0) < 2 * STALE
    untried = (step.host for step in known.diagnosis.steps if (step.kind, step.host) not in cluster.attempts)
    return is_new or is_starting(cluster, host) or host.name in (*untried, *(name for __, name in cluster.predicted))


def _read(work: Reader, known: Known, host: str, names: tuple[str, ...]) -> dict[str, SilentNode]:
    cluster = known.cluster
    args = {**asking_args(cluster.node(host)), "ca_key": "", "precheck": True, "nodes": list(names)}
    answer = ask_script(work, host, "nodes_held.sh", args, 120)
    if answer.unfinished:
        return dict.fromkeys(names, SilentNode(answer.unfinished))
    beats = heartbeats(cluster)
    lines = (line for line in answer.rest if line.startswith(("row ", "@", "curl: ")))
    found = silent.parse("\n".join(lines), names, frozenset(beats.nodes if beats else ()))
    return {name: _with_machine(work, cluster, host, stranded_of(cluster, name, found[name])) for name in names}


def _with_machine(work: Reader, cluster: Cluster, reporter: str, held: Stranded) -> SilentNode:
    """Add what SSH, the fence command and other nodes say of the machine, if anything depends on that."""
    host = held.host
    if host is None or not (held.can_be_freed or held.writers):
        return held.facts
    running = read_running(work, host) if host.reachable else None
    held = replace(held, facts=replace(held.facts, running=running))
    if held.is_seen:
        return held.facts
    addresses = _addresses(held, host)
    return replace(
        held.facts,
        addresses=addresses,
        signs=_signs(work, _witnesses(cluster, reporter, host), addresses),
        power=ask_power(work.variables, host.name, held.facts.system_uuid),
    )


def _addresses(held: Stranded, host: Node) -> tuple[str, ...]:
    """Return the Node's addresses, except one at which SSH has shown a new installation or another machine."""
    is_replaced = host.is_bare or (held.facts.running is not None and not held.facts.running.unread)
    found = []
    for address in held.there.addresses:
        with suppress(ValueError):
            if not (ipaddress.ip_address(address).is_loopback or (is_replaced and address == host.login)):
                found.append(address)
    return tuple(found)


def _witnesses(cluster: Cluster, reporter: str, host: Node) -> list[str]:
    others = (n.name for n in (*cluster.workers, *cluster.masters) if n.kubelet is not None and n.name != host.name)
    return list(dict.fromkeys((reporter, *others)))[:_WITNESSES]


def _signs(work: Reader, witnesses: list[str], addresses: tuple[str, ...]) -> tuple[Sign, ...] | None:
    """Return the signs of life that these nodes find, or None if none of them could look."""
    found: list[Sign] = []
    has_looked = False
    for witness in witnesses:
        answer = ask_script(work, witness, "life_signs.sh", {"addresses": list(addresses), "precheck": True}, 60)
        rows = (line.partition(" ") for line in answer.rest if line.startswith(("ip ", "arp ")))
        found += [Sign(f"{text} from {witness}", kind == "arp") for kind, __, text in rows]
        if any(not sign.is_arp for sign in found):  # even in an unfinished answer
            return tuple(found)
        if not answer.unfinished:
            has_looked = True
    return tuple(found) if has_looked else None


NodeRead("silent", 95, "what silent nodes hold", _due, _read).register()
