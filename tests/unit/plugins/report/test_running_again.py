"""A run that has achieved nothing never ends with the advice to do the same again."""

from __future__ import annotations

from dataclasses import replace
from functools import cache

import pytest
from builders.captured import FIXTURES, captured
from builders.situations import crowd, refusing

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.consents import names_in
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text, items_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.told import Told
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

AGAIN = "Run the planned repairs"
RECORDED = sorted(f"{path.parent.name}/{path.name}" for path in FIXTURES.glob("*/*") if path.name != "healthy")
MADE = {"refusing": refusing, "crowd": lambda: crowd(12)}


@cache
def situation(name):
    """The cluster with every consent that its run asks for, and its plan."""
    cluster = MADE[name]() if name in MADE else captured(*name.split("/"))
    asked = {each for no in diagnosed(cluster).refusals for each in names_in(no.consent)}
    cluster = replace(cluster, allow=frozenset(asked))
    return cluster, diagnosed(cluster)


def report(step, state):
    return StepReport.of(
        step, state, StepResult(failed="" if state == "done" else f"{step.title}: the disk is on fire")
    )


def runs(steps, state):
    """Yield each step with the reports of two runs in which that step ends in the given state.

    Earlier steps change nothing. One run leaves out all later steps, and the other only those on the step's host.
    """
    for at, step in enumerate(steps):
        before = [report(each, "done") for each in steps[:at]]
        own = [report(step, state)] if state else []
        yield step, [*before, *own]
        yield step, [*before, *own, *(report(each, "done") for each in steps[at + 1 :] if each.host != step.host)]


@pytest.mark.parametrize("state", ["failed", "refused", "done", ""])
@pytest.mark.parametrize("name", [*RECORDED, *MADE])
def test_the_next_step_says_what_has_stopped_the_run(name, state):
    cluster, diagnosis = situation(name)
    for step, done in runs(diagnosis.steps, state):
        after = replace(cluster, attempts={(each.kind, each.host): each.state for each in done})
        texts = [each.text for each in next_steps(diagnosis, after, done, is_after_run=True)]
        assert texts, step.id
        assert not any(AGAIN in text for text in texts), step.id
        words = '"Repairs in this run" says why' if state else "This run has not tried"
        is_due = state in ("failed", "refused") or (not state and step.host not in {each.host for each in done})
        assert not is_due or any(words in text for text in texts), (step.id, texts)


def test_the_recorded_cases_have_steps_of_many_kinds():
    assert len({step.kind for name in (*RECORDED, *MADE) for step in situation(name)[1].steps}) > 6


@pytest.mark.parametrize("name", [name for name in RECORDED if "power-loss" in name])
def test_the_printed_report_follows_that_rule(name):
    cluster, diagnosis = situation(name)

    def ending(done):
        text = as_text(
            diagnosis, cluster, show="end", done=done, told=Told().with_items(items_of(diagnosis, "plan")), columns=9999
        )
        return text

    assert "This run has not tried" in ending([])
    first, __, repairs = ending([report(step, "failed") for step in diagnosis.steps]).partition("Repairs in this run:")
    assert ('"Repairs in this run" says why' in first, "is on fire" in repairs) == (True, True)
    idle = [report(step, "done") for step in diagnosis.steps]
    assert AGAIN not in ending(idle)
    assert any("has run, but the problem is left" in each.text for each in next_steps(diagnosis, cluster, idle))


def test_a_run_that_has_solved_something_is_worth_another():
    cluster, diagnosis = situation("current/power-loss")
    solved = StepReport("swap_off", "w1", "disable swap", ("host.gone_by_now",), "done")
    assert next_steps(diagnosis, cluster, [solved], is_after_run=True)[0].text == f"{AGAIN}:"
