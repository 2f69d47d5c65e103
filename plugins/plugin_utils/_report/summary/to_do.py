"""What a report asks the operator to do: the next step for its first lines, and the rest for its end. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

from ..entries import Entry, Section
from ..numbering import numbered
from ..report import REFUSED
from .next_steps import NextStep

__all__ = ["LEFT", "NEXT", "ToDo", "to_do"]

NEXT = "Next step"
LEFT = "Left for you to do"
_PROMPT = NextStep("Read this preview, and answer the prompt that follows it.", ())


class ToDo(NamedTuple):
    """All that the operator has to do."""

    # None if nothing is to be done.
    first: Entry | None
    rest: list[Entry]
    # The first step in a few words, for the list at the end. Empty unless it has a command.
    first_task: str = ""


def to_do(
    steps: Sequence[NextStep],
    chores: Sequence[NextStep],
    sections: Iterable[Section | None],
    prompted: Collection[str] = (),
) -> ToDo:
    """Arrange the next steps and the chores. A command that the report has elsewhere is referred to, not repeated.

    sections: the rest of the report. prompted: the kinds of repair about which a prompt follows this report.
    """
    if any(step.kinds.intersection(prompted) for step in steps):
        steps = [_PROMPT, *(step for step in steps if not step.kinds.intersection(prompted))]
    if not steps and not chores:
        return ToDo(None, [])
    first = steps[0] if steps else NextStep(f'The repairs leave work for you: see "{LEFT}".', ())
    choices = (each for section in sections if section for entry in section.entries for each in entry.choices)
    places = {each.command: "the command is shown with that choice" for each in choices if each.consent}
    places[first.command] = "the same command as in the next step"
    decisions = [step for step in steps[1:] if step.decides and step.command in places]
    text = (
        f'Choose what to do about {numbered(each.decides for each in decisions)}: see "{REFUSED}".' if decisions else ""
    )
    rest = [Entry(text, " -")] if text else []
    for step in (*(each for each in steps[1:] if each not in decisions), *chores):
        if step.command and step.command in places:
            rest.append(Entry(step.text, " -", follows=f"({places[step.command]})"))
        else:
            rest.append(Entry(step.text, " -", command=step.command, host=step.host))
            places[step.command] = "the same command as earlier in this list"
    return ToDo(Entry(first.text, command=first.command, host=first.host), rest, first.task if first.command else "")
