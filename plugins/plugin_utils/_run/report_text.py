"""The report for a terminal, on one screen: what many nodes have in common is reported once. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from typing import NamedTuple

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import rerun
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.entries import Section, Writer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.report import tone, verdict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.report_full import in_full
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.terminal import (
    Line,
    Paint,
    command,
    printed,
    wrapped,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Cluster,
    Judgement,
)

__all__ = ["SCREEN", "as_text"]

SCREEN = 40  # lines


class _View(NamedTuple):
    """How much of the report is shown."""

    wide: int | None  # lines for a problem with its evidence, or for a refusal
    other: int | None  # lines for anything else
    apart: bool = True  # an empty line between sections


# The first one with which the report fits on the screen is taken, else the last.
_VIEWS = (
    _View(None, None),
    _View(8, 3),
    _View(5, 2),
    _View(3, 1),
    _View(2, 1),
    _View(2, 1, apart=False),
    _View(1, 1),
    _View(1, 1, apart=False),
)


def as_text(
    judgement: Judgement,
    cluster: Cluster,
    *,
    show: str,
    inside: Collection[str] = (),
    done: Collection[StepReport] = (),
    again: Collection[str] = rerun.DEFAULT,
    full: bool = False,
    paint: Paint | None = None,
) -> str:
    """show: plan (findings and steps) | diagnosis (the same, and the command that repairs it) | end (what was done and what is left).

    inside: the hosts of --limit.

    again: the command that repairs this cluster (see rerun), shown with the consent that a refused repair needs.
    full: everything, on however many screens.
    """
    planned = [step for step in judgement.steps if not inside or step.host in inside]
    last = [Line("To repair it:"), *command(again)] if planned and show == "diagnosis" else []
    shown = done if show == "end" else None
    lines = (
        [*in_full(judgement, cluster, shown, inside, again), *last]
        if full
        else _one_screen(judgement, cluster, shown, inside, again, last)
    )
    return printed([*lines, *([] if last else [Line("")])], paint)


def _one_screen(
    judgement: Judgement,
    cluster: Cluster,
    done: Collection[StepReport] | None,
    inside: Collection[str],
    again: Collection[str],
    last: list[Line],
) -> list[Line]:
    """At most 40 lines, unless there are too many different problems.

    done: None before the end, when the plan is shown. last: lines after the verdict.
    """
    writer = Writer(cluster)
    sections = [
        writer.problems(judgement),
        writer.could_not_tell(judgement),
        writer.plan(judgement, inside, done),
        writer.refused(judgement.refusals, again),
    ]
    if done is not None:
        sections.insert(0, writer.done(done, again))
    end = [Line(verdict(judgement, cluster), tone(judgement)), *last]
    lines: list[Line] = []
    for view in _VIEWS:
        blocks = [*(list(_lines(each, view)) for each in sections if each), end]
        lines = [line for each in blocks for line in ([Line("")] * view.apart + each)]
        if not view.apart:
            lines = _without_details(lines, len(lines) - SCREEN)
        if len(lines) <= SCREEN:
            break
    return lines


def _without_details(lines: list[Line], many: int) -> list[Line]:
    """Without so many lines of evidence, if there are, the last ones first: root causes keep theirs the longest."""
    details = [number for number, line in enumerate(lines) if line.tone == "detail"]
    left_out = set(details[-many:]) if 0 < many <= len(details) else set()
    return [line for number, line in enumerate(lines) if number not in left_out]


def _lines(section: Section, view: _View) -> Iterator[Line]:
    yield Line(section.title)
    most = view.wide if section.wide else view.other
    for entry in section.entries:
        text = wrapped(entry.text, entry.tone, first=entry.mark, most=most)
        for detail in entry.details:
            if most is None or len(text) < most:
                text += wrapped(detail, "detail", most=most and most - len(text))
        yield from text
        if entry.follows:
            yield from wrapped(entry.follows, most=view.other)
        if entry.command:
            yield from command(entry.command)
