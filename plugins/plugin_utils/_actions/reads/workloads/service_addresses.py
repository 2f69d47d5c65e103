"""Let nodes ask their neighbours for the addresses of the LoadBalancer Services."""

from __future__ import annotations

import os
from collections.abc import Callable, Sequence
from dataclasses import replace

from ...._diagnose.network.service_addresses import is_in_doubt, to_test
from ...._inspect.applications.applications import Applications, LoadBalancer
from ...._inspect.applications.asking import Objects
from ...._inspect.applications.objects import events_of, events_path
from ...._run.store import RunStore
from ....model import Cluster
from ...inspection import in_parallel
from ..read import Reader
from ..sections import MOST_NODES, ask_script

__all__ = ["with_answers", "with_events"]

_FIRST = 3  # nodes; the others are only asked about an address that these have not found
_MOST = 50  # addresses
_LIMIT = 60  # seconds


def with_answers(work: Reader, store: RunStore, cluster: Cluster, facts: Applications) -> Applications:
    """Add what the nodes say of each address."""
    hosts = [node.name for node in (*cluster.workers, *cluster.masters) if node.host is not None][:MOST_NODES]
    addresses = list(dict.fromkeys(address for one in facts.load_balancers for address in to_test(one)))[:_MOST]
    answers: dict[str, dict[str, str]] = {address: {} for address in addresses}
    peers: set[str] = set()
    for some in (hosts[:_FIRST], hosts[_FIRST:]):
        for host, lines in _ask(work, store, some, addresses).items():
            for words in map(str.split, lines):
                if len(words) == 3 and words[0] == "address" and words[1] in answers:
                    answers[words[1]][host] = words[2]
                elif len(words) == 2 and words[0] == "bgp":
                    peers.add(_without_port(words[1]))
        addresses = [address for address in addresses if is_in_doubt(answers[address])]
    balancers = (
        replace(one, answers={address: answers[address] for address in one.addresses if address in answers})
        for one in facts.load_balancers
    )
    return replace(facts, load_balancers=tuple(balancers), bgp_peers=tuple(sorted(peers)))


def _without_port(peer: str) -> str:
    return peer.rsplit(":", 1)[0].strip("[]").removeprefix("::ffff:")


def _ask(work: Reader, store: RunStore, hosts: Sequence[str], addresses: Sequence[str]) -> dict[str, list[str]]:
    """Map each host to the lines of its answer."""
    if not hosts or not addresses:
        return {}
    parent = os.getpid()

    def ask(host: str) -> None:
        if os.getpid() != parent:
            work.after_fork()
        answer = ask_script(work, host, "service_addresses.sh", {"addresses": " ".join(addresses)}, _LIMIT)
        # A node that has not answered may be the one that announces the addresses to a router.
        store.put_note(f"service-addresses-{host}", ["bgp unknown"] if answer.unfinished else answer.rest)

    in_parallel(list(hosts), ask)
    return {host: store.note(f"service-addresses-{host}") or [] for host in hosts}


def with_events(read: Callable[[Sequence[str]], Objects], facts: Applications) -> Applications:
    """Add the warnings about each Service that has no address, or a silent one. `read` is as Api.objects."""
    paths = {one.name: events_path(one.name, one.uid) for one in facts.load_balancers if _is_troubled(one)}
    if not paths:
        return facts
    found = read(list(paths.values())[:_MOST])
    balancers = (replace(one, events=events_of(found.get(paths.get(one.name, ""), ()))) for one in facts.load_balancers)
    return replace(facts, load_balancers=tuple(balancers))


def _is_troubled(balancer: LoadBalancer) -> bool:
    return not balancer.addresses or any(map(is_in_doubt, balancer.answers.values()))
