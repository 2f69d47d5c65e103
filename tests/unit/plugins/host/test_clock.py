"""Only the wrong clock is blamed, and it is set only with consent and a witness."""

from dataclasses import replace

import pytest
from builders.captured import captured
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import judged

MONTHS = 2e7


def with_skews(*skews, allow=()):
    cluster = captured("current", "healthy")
    nodes = tuple(replace(node, clock_skew=skew) for node, skew in zip(cluster.nodes, skews, strict=True))
    return judged(replace(cluster, nodes=nodes, allow=frozenset(allow)))


@pytest.mark.parametrize(
    ("skews", "blamed", "corrected"),
    [
        ((0, 1, -MONTHS, -MONTHS), "m3 w1", "m3 w1"),
        ((0, -MONTHS, -MONTHS, -MONTHS), "m2 m3 w1", "m2 m3 w1"),
        ((0, 0, 0, 90), "w1", "w1"),
        ((600, 600, 600, 600), "m1 m2 m3 w1", ""),
        ((600, -600, MONTHS, 90), "m1 m2 m3 w1", ""),
        ((25, 25, 25, -25), "w1", ""),
    ],
)
def test_which_clocks_are_blamed_and_set(skews, blamed, corrected):
    result = with_skews(*skews, allow=["host.clock_set"])
    assert [each.host for each in result.findings if each.code == "host.clock_wrong"] == blamed.split()
    assert [each.host for each in result.steps if each.kind == "clock_set"] == corrected.split()


def test_the_question_shows_both_times_and_the_witnesses():
    result, now = with_skews(0, 0, 0, -86400 * 365), captured("current", "healthy").now
    (question,) = result.refusals
    assert (result.steps, question.consent) == ((), "host.clock_set")
    assert f"from {now.year - 1}-" in question.reason
    assert f"to {now:%Y-%m-%d %H:%M:%S} UTC, the time of the controller and of m1, m2, m3" in question.reason


@pytest.mark.parametrize(
    ("shown", "in_container", "has_hardware", "afterwards", "words"),
    [
        (1000, False, True, "5000", "set the hardware clock"),
        (9000, False, False, "5000", "the hardware clock could not be set"),
        (4990, False, True, "4990", ""),
        (1000, True, True, "1000", "has the clock of its host"),
    ],
)
def test_the_script(shell, tmp_path, shown, in_container, has_hardware, afterwards, words):
    machine, clock = Machine(tmp_path, shell), tmp_path / "clock"
    clock.write_text(str(shown))
    machine.program("systemd-detect-virt", f"exit {int(not in_container)}")
    machine.program("hwclock", f"exit {int(not has_hardware)}")
    # A function, because BusyBox may prefer its own date to a program, and would set this machine's clock.
    date = f'date() {{ case $* in *" -s @"*) printf %s "${{3#@}}" >{clock} ;; *) cat {clock} ;; esac; }}'
    answer = machine.run("clock_set.sh", date, now=5000, tolerance=30)
    said = " ".join((*answer.lines, *(answer.refused or ())))
    assert clock.read_text() == afterwards
    assert words in said if words else not said
