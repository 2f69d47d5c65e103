"""Read on one control plane node what a cold start of the cluster would wait for."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial

from ..._diagnose.addons.suspects import reader
from ..._diagnose.cold.waits import waits_in
from ..._inspect.cold.cold_facts import ColdFacts, with_addresses, with_lists
from ..._inspect.records import Section
from ...model import Cluster
from .addons_read import whole_objects
from .read import Known, NodeRead, Reader
from .sections import ask_sections

__all__ = ["read_cold_facts"]

# The names of sections, and their arguments -> each section, or why there is none.
_Ask = Callable[[Sequence[str], dict[str, str]], dict[str, Section | str]]
_ROUNDS = 6  # a pod names a registry, an Ingress or DNS its Service, and that Service its pods


def read_cold_facts(ask: _Ask, cluster: Cluster) -> ColdFacts:
    """Read what the search for waits lacks, until it lacks nothing. A usual cluster needs one round."""
    facts = ColdFacts()
    for __ in range(_ROUNDS):
        try:
            known = waits_in(cluster, facts)
        except (KeyError, TypeError, AttributeError) as error:  # costs this answer, not the run
            return ColdFacts(unread=f"an object was not understood: {error}")
        paths, names = known.lacking_paths, known.lacking_names
        if facts.unread or not (paths or names):
            break
        given = {"PATHS": whole_objects(paths), "BRIEF": "yes", "NAMES": " ".join(names)}
        answer = ask([*(["addon_objects"] if paths else []), *(["cold_names"] if names else [])], given)
        facts = with_lists(facts, paths, answer["addon_objects"]) if paths else facts
        facts = with_addresses(facts, names, answer["cold_names"]) if names else facts
    return facts


def _due(known: Known) -> Iterator[tuple[str, None]]:
    """Yield the reading master, once after each of its inspections for the next boot."""
    master = reader(known.observed) if known.observed.asks_next_boot else None
    if master is not None and master.cold is None:
        yield master.name, None


def _read(work: Reader, known: Known, host: str, __: None) -> ColdFacts:
    return read_cold_facts(partial(ask_sections, work, known.observed, host), known.observed)


NodeRead("cold", 40, "what a cold start waits for", _due, _read).register()
