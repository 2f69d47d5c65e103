"""Show the operator's choices side by side, for the terminal, the prompt, the page and report.json. Pure."""

from __future__ import annotations

import textwrap
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, fields, replace
from itertools import count, product
from string import ascii_uppercase
from typing import Any

from .._repair.binding import written
from .._repair.consents import names_in
from .._repair.prompts.alternatives import choices_for
from .._repair.step_report import StepReport
from .._run import rerun
from ..codec import INTERNAL, from_plain
from ..model import EFFECT_LABELS, Choice, Cluster, Effects, Refusal, Step, effects_of
from .terminal import Line, command, filled

__all__ = ["Listed", "as_lines", "from_data", "in_one_line", "listed", "merged", "without_choice"]

_MARGIN = max(map(len, EFFECT_LABELS.values())) + len(": ")


@dataclass(frozen=True)
class Listed(Effects):
    """A choice as the operator sees it. See model.Choice for the fields."""

    letter: str
    does: str
    is_proposed: bool = False
    consent: str = ""
    # The words of the command that makes this choice. Empty for work by hand, and for a step that is planned anyway.
    command: tuple[str, ...] = ()
    # If the choice takes a consent: all that its command has to allow, with the consents of this run.
    allowed: tuple[str, ...] = field(default=(), compare=False, metadata=INTERNAL)

    @property
    def title(self) -> str:
        """Return the choice's first line, such as "A: Do nothing."."""
        return f"{self.letter}: {self.does[:1].upper()}{self.does[1:]}."


def listed(
    about: Sequence[Refusal] | Sequence[StepReport] | Sequence[Step], cluster: Cluster, again: Collection[str]
) -> tuple[Listed, ...]:
    """Return the choices about one entry of a report, or none if the operator has nothing to choose.

    about: refusals or step reports that share their consent, or planned steps of one kind. again: see rerun.
    """
    planned = next((each.choices for each in about if isinstance(each, Step) and each.choices), ())
    choices = planned or choices_for([_as_refusal(each) for each in about if not isinstance(each, Step)], cluster)
    return tuple(
        _listed(letter, each) if planned and each.is_proposed else _with_command(letter, each, cluster, again)
        for letter, each in zip(_letters(), choices, strict=False)
    )


def merged(lists: Collection[Sequence[Listed]]) -> tuple[Listed, ...]:
    """Return one list of choices for several repairs that one consent allows. Each list ends with doing nothing."""
    before: list[Listed] = []
    proposed: list[Listed] = []
    after: list[Listed] = []
    for choices in lists:
        at = next(number for number, each in enumerate(choices) if each.is_proposed)
        before += choices[:at]
        proposed.append(choices[at])
        after += choices[at + 1 : -1]
    if not proposed:
        return ()
    every = (*before, _united(proposed), *after, _united([choices[-1] for choices in lists]))
    distinct = dict.fromkeys(replace(each, letter="") for each in every)
    return tuple(replace(each, letter=letter) for letter, each in zip(_letters(), distinct, strict=False))


def without_choice(reason: str, choices: Iterable[Listed]) -> str:
    """Return the reason of a refusal with the letter of the proposed choice in place of what that choice says."""
    proposed = next((each for each in choices if each.is_proposed and each.does), None)
    return (
        reason.replace(f"{proposed.does}: this ", f"the repair (choice {proposed.letter} below) ", 1)
        if proposed
        else reason
    )


def _united(same: Sequence[Listed]) -> Listed:
    """Return a choice that says all that these say."""
    return replace(same[0], does="; and ".join(dict.fromkeys(each.does for each in same)), **effects_of(same))


def _letters() -> Iterator[str]:
    """Yield A to Z, then AA, AB and so on, so that no choice is ever left out."""
    for size in count(1):
        yield from map("".join, product(ascii_uppercase, repeat=size))


def _as_refusal(each: Refusal | StepReport) -> Refusal:
    if isinstance(each, Refusal):
        return each
    return Refusal(each.kind, each.host, each.codes, each.why, each.consent, bound_consent=each.bound_consent)


def _listed(letter: str, each: Choice) -> Listed:
    return Listed(letter, each.does, each.is_proposed, each.consent, **effects_of([each]))


def _with_command(letter: str, choice: Choice, cluster: Cluster, again: Collection[str]) -> Listed:
    """Return the choice with its command. It has none if the operator makes that choice by hand."""
    shown = _listed(letter, choice)
    if not (choice.consent or choice.playbook or choice.variables):
        return shown
    words = rerun.with_values(rerun.another(again, choice.playbook) if choice.playbook else again, choice.variables)
    if not choice.consent:
        return replace(shown, command=words)
    names = {*(() if choice.playbook else cluster.allow), *names_in(choice.consent)}
    bound = () if choice.playbook else written(cluster.bound)
    return replace(shown, command=rerun.allowing(words, names), allowed=(*names, *bound))


def as_lines(choices: Iterable[Listed], columns: int, indent: int = 3) -> Iterator[Line]:
    """Yield the choices for a terminal, each after an empty line."""
    left, inner = " " * indent, " " * (indent + len("A: "))
    hanging = inner + " " * _MARGIN
    for each in choices:
        yield Line("")
        yield from map(Line, filled(each.title, columns, left, inner))
        for label, texts in each.rows:
            bullet = "- " if len(texts) > 1 else ""
            for number, text in enumerate(texts):
                first = hanging if number else inner + f"{label}:".ljust(_MARGIN)
                yield from map(Line, filled(text, columns, first + bullet, hanging + " " * len(bullet)))
        # No label stands beside the command, so that its lines can be copied as they are.
        words = "\n".join(line.text for line in command(each.command, columns - indent))
        yield from (Line(inner + text, "command") for text in textwrap.dedent(words).split("\n") if words)


def in_one_line(refusal: Refusal, cluster: Cluster) -> str:
    """Return the reason and the choices for a task of a site's own playbook, whose command is not known."""
    said = [refusal.reason]
    for letter, each in zip(_letters(), choices_for([refusal], cluster), strict=False):
        shown = _listed(letter, each)
        said += (shown.title.removesuffix("."), *(f"{label}: {'; '.join(texts)}" for label, texts in shown.rows))
        how = [f"playbook: {each.playbook}"] if each.playbook else []
        how += [rerun.assignment(name, value) for name, value in each.variables.items()]
        how += [f"consent: {each.consent}"] if each.consent else []
        said[-1] += f" ({', '.join(how)})" if how else ""
    return ". ".join(said)


def from_data(data: Iterable[Mapping[str, Any]]) -> tuple[Listed, ...]:
    """Return the choices that report.json has, without what it adds for scripts."""
    names = {each.name for each in fields(Listed)}
    return tuple(from_plain(Listed, {name: choice[name] for name in names & choice.keys()}) for choice in data)
