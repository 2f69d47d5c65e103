"""The scenarios of make test-release: a few that together cover everything once (docs/development/testing.md)."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import cache

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from scenarios.story import Story, all_stories

__all__ = ["Tier", "covered_by", "release_tier", "undone_by"]

Subject = tuple[str, str]  # such as ("finding", "host.swap_on")


@dataclass(frozen=True)
class Tier:
    """The names of the scenarios to play, and of those among them that also undo their repair."""

    played: frozenset[str]
    undone: frozenset[str]


def covered_by(story: Story) -> frozenset[Subject]:
    """Return what the scenario asserts or runs on. A finding or a step that it only allows does not count."""
    return frozenset(_subjects(story))


def _subjects(story: Story) -> Iterator[Subject]:
    boots = story.next_boot
    found = (*(code for code, __ in story.finds | story.leaves), *(c for run in boots for c in run.get("finds", ())))
    consents = (*story.allow, *story.asks, *(name for run in boots for name in run.get("repair", ())))
    yield from (("finding", code) for code in found)
    yield from (("repair", kind) for kind, __ in story.steps)
    yield from (("consent", name.partition("=")[0]) for name in consents)
    yield from (("undo", kind) for kind in undone_by(story))
    yield from (("profile", story.profile), ("layout", story.layout), ("layout", story.control_plane))
    yield from (("machine", "virtual" if story.vm else "container"), ("playbook", story.playbook))
    if story.unattended:
        yield "playbook", "as a scheduled job"


def undone_by(story: Story) -> frozenset[str]:
    """Return the kinds of repair that the scenario can undo."""
    registry.load()
    named = story.settings.get("kuberevive_undo", ())
    kinds = (kind for kind, __ in story.steps if story.undo)
    return frozenset(k for k in kinds if k in named or registry.KINDS[k].undo.when in ("always", "if_named"))


def _cost(story: Story) -> float:
    """Estimate the lab time from the scenario alone. Recorded times would change the tier while it is played."""
    runs = 3 + len(story.steps) / 2 + len(story.interrupt) + story.kills + len(story.next_boot)
    return (4 + story.load) * (runs + 3 * story.renews + 2 * story.starts_healthy)


def _cover(stories: Sequence[Story], subjects: Callable[[Story], frozenset[object]]) -> frozenset[str]:
    """Choose scenarios that together have all subjects: the best for its cost first. Then drop the needless ones."""
    has = {story.name: subjects(story) for story in stories}
    left, chosen = frozenset().union(*has.values()), list[Story]()
    while left:
        chosen.append(max(stories, key=lambda story: len(has[story.name] & left) / _cost(story)))
        left -= has[chosen[-1].name]
    for story in sorted(chosen, key=_cost, reverse=True):
        if has[story.name] <= frozenset().union(*(has[other.name] for other in chosen if other is not story)):
            chosen.remove(story)
    return frozenset(story.name for story in chosen)


@cache
def release_tier() -> Tier:
    """Choose the tier. It only changes when a scenario does."""
    stories = [story for story in all_stories() if not story.must_fail]
    played = _cover(stories, covered_by) | {story.name for story in stories if story.each_release}
    return Tier(played, _cover([story for story in stories if story.name in played], undone_by))
