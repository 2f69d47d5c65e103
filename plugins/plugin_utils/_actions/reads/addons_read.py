"""The follow-up read of add-ons: their pods' last words and the CNI files on nodes, their objects on one master."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial

from ..._diagnose.addons.suspects import detail_paths, list_paths, nodes_to_ask, providers, reader
from ..._diagnose.workloads.roles import NAMES
from ..._inspect.addons.addon_facts import AddonFacts, parse, with_objects
from ..._inspect.records import Section
from ...model import Cluster
from .read import Known, NodeRead, Reader
from .sections import MOST_NODES, ask_sections

__all__ = ["is_known", "read_addons", "whole_objects"]

# The host, the names of sections, and their arguments -> each section, or why there is none.
_Ask = Callable[[str, Sequence[str], dict[str, str]], dict[str, Section | str]]


def _is_reader(cluster: Cluster, host: str) -> bool:
    master = reader(cluster)
    return master is not None and master.name == host


def is_known(cluster: Cluster, host: str) -> bool:
    """Tell whether the host was asked for all that is needed since it was last inspected."""
    facts = cluster.node(host).addons
    if facts is None or not _is_reader(cluster, host):
        return facts is not None
    return bool(facts.unread) or {*list_paths(cluster), *detail_paths(cluster, facts)} <= facts.objects.keys()


def read_addons(ask: _Ask, cluster: Cluster, host: str, pods: Sequence[str]) -> AddonFacts:
    """Ask the host about these pods. The reader also lists the workloads, and then reads what belongs to them."""
    given = {"PODS": _listed(pods), "WORKLOADS": _listed(providers(cluster).get(host, ())), "ADDONS": NAMES}
    if not _is_reader(cluster, host):
        return parse(ask(host, ["addon_node"], given)["addon_node"])
    lists = list_paths(cluster)
    first = ask(host, ["addon_node", "addon_objects"], {**given, "PATHS": whole_objects(lists), "BRIEF": "yes"})
    facts = with_objects(parse(first["addon_node"]), lists, first["addon_objects"])
    try:
        paths = detail_paths(cluster, facts)
    except (KeyError, TypeError) as error:  # costs the explanation, not the run
        return replace(facts, objects={}, unread=f"a workload was not understood: {error}")
    if not paths:
        return facts
    return with_objects(facts, paths, ask(host, ["addon_objects"], {"PATHS": whole_objects(paths)})["addon_objects"])


def _listed(names: Sequence[str]) -> str:
    return " ".join(name.replace("/", "_") for name in names)


def whole_objects(paths: Sequence[str]) -> str:
    """Return the paths as the argument of the section addon_objects."""
    return " ".join(f"{path}{'&' if '?' in path else '?'}includeObject=Object" for path in paths)


def _due(known: Known) -> Iterator[tuple[str, Sequence[str]]]:
    """Yield each host with a failing add-on, and its pods."""
    asked = nodes_to_ask(known.cluster, known.diagnosis.findings)
    return ((host, asked[host]) for host in list(asked)[:MOST_NODES] if not is_known(known.cluster, host))


def _read(work: Reader, known: Known, host: str, pods: Sequence[str]) -> AddonFacts:
    return read_addons(partial(ask_sections, work, known.cluster), known.cluster, host, pods)


NodeRead("addons", 80, "the logs and objects of the add-ons", _due, _read).register()
