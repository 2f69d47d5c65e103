"""Only the whole word yes, or --yes, switches a cluster off."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

from kuberevive.arguments import read
from kuberevive.commands import UsageError, named
from kuberevive.playbooks import Result
from kuberevive.shutdown import shut_down

_PENDING = Result(2, actions={"shutdown": {"m1": {"due": True, "lines": ["no backup"], "msg": "add --yes"}}})


def confirmed(result, *answers, may_ask=True):
    playbooks, terminal = Mock(run=Mock(return_value=result)), Mock(ask=Mock(side_effect=answers))
    shut_down(playbooks, terminal, may_ask=may_ask)
    assert terminal.ask.call_count == len(answers)
    return any("kuberevive_shutdown_confirm" in call.kwargs for call in playbooks.run.call_args_list)


@pytest.mark.parametrize("answers", [("no",), ("",), ("y", ""), ("sure", "n"), ("yes",), ("y", "yes")])
def test_the_answer_decides(answers):
    assert confirmed(_PENDING, *answers) == (answers[-1] == "yes")


def test_nothing_is_asked_after_a_refusal_or_without_a_terminal():
    assert not confirmed(Result(2, errors=["the inventory lacks w2"]))
    assert not confirmed(_PENDING, may_ask=False)


@pytest.mark.parametrize(
    ("words", "error"),
    [(["root@192.0.2.11", "--within", "2m"], "needs an inventory"), (["-i", "m1,", "--within", ""], "needs a time")],
)
def test_a_deadline_needs_a_time_and_an_inventory(words, error):
    with pytest.raises(UsageError, match=error):
        read(named("shutdown"), words)
