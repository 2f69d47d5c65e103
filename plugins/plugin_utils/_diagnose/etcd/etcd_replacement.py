"""Decisions about the replacement of an etcd member, from current data. Pure."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass

from ..._inspect.etcd.etcd_gateway import Member, Reply, hex_id
from ..common.failure_rules import search

__all__ = ["Change", "foreign", "gate", "heard", "initial_cluster", "next_change", "silent"]


@dataclass(frozen=True)
class Change:
    """The change of the member list that is needed before the new member can start."""

    # ID of the member to remove, or empty
    remove: str = ""
    add: bool = False


def gate(members: Sequence[Member], lost_urls: Collection[str], healthy: Collection[str]) -> str:
    """Return why the lost member must not be removed now, or "".

    healthy has the IDs that answered a linearizable read through their own URL.
    """
    voters = [m for m in members if not m.learner]
    lost = {m.id for m in members if set(m.peer_urls) & set(lost_urls)}
    remaining = [m for m in voters if m.id in healthy and m.id not in lost]
    needed = len(voters) // 2 + 1
    if len(remaining) < needed:
        named = ", ".join(m.name for m in remaining) or "none"
        return f"without it, {len(remaining)} of {len(voters)} voters are healthy ({named}), needed: {needed}"
    others = [m for m in members if m.id not in lost and (m.learner or not m.name)]
    if others:
        named = ", ".join(f"{m.name or '(no name)'} {hex_id(m.id)}" for m in others)
        return f"another etcd member is being added: {named}"
    if len(lost) > 1:
        return f"{len(lost)} entries of the etcd member list have its peer URL: {', '.join(sorted(lost))}"
    return ""


def next_change(entry: Member | None, readd: str) -> Change:
    """Decide whether to keep, add or replace the member's entry. readd is the new ID that an earlier run noted."""
    if entry is None:
        return Change(add=True)
    if entry.id == readd or (entry.learner and not entry.name):
        return Change()  # an earlier run has already added it
    return Change(remove=entry.id, add=True)


def foreign(entry: Member | None, change: Change, judged: str, readd: str) -> str:
    """Return why the entry may be another run's and must stay, or "". judged is its ID at the inspection."""
    if entry is None or not change.remove or entry.id in (judged, readd) or not (judged or entry.learner):
        return ""
    was = f"was that of member {hex_id(judged)}" if judged else "was not in the list"
    return (
        f"another run may have added member {hex_id(entry.id)}: its peer URL {was} "
        "when the etcd members were inspected; run again"
    )


def initial_cluster(members: Sequence[Member], name: str, peer_urls: Collection[str]) -> str:
    """Return the exact --initial-cluster of the new member: all entries of the list, with its own name added."""
    pairs: list[str] = []
    for member in members:
        own = bool(set(member.peer_urls) & set(peer_urls))
        pairs += [f"{name if own else member.name}={url}" for url in member.peer_urls]
    return ",".join(pairs)


def silent(answer: Reply) -> bool:
    """Return whether no process answers: no route or name, connection refused, or timeout."""
    return answer.http == 0 and bool(search(answer.error, "nobody_answers"))


def heard(answer: Reply) -> bool:
    """Return whether a process answers, also if TLS fails. A missing file or program on the node that asks is no
    answer.
    """
    return answer.http > 0 or bool(search(answer.error, "somebody_answers"))
