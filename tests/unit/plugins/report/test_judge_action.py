"""The report is printed in colour if Ansible uses colour, in full with -v, and without colour in the log."""

from __future__ import annotations

from datetime import datetime, timezone
from typing import Any

import pytest
from ansible import constants
from ansible.utils import color
from ansible.utils.display import Display

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Finding, Node

CLUSTER = Cluster((Node("m1", ("masters",)),), datetime(2026, 1, 2, tzinfo=timezone.utc))
DIAGNOSIS = Diagnosis((Finding("host.swap_on", "m1", "critical", "swap is on"),), (), (), ())


def displayed(monkeypatch: pytest.MonkeyPatch, verbosity: int = 0) -> dict[str, str]:
    """What goes to the terminal and into the log."""
    shown: dict[str, str] = {}

    def display(self: Display, text: str, screen_only: bool = False, log_only: bool = False) -> None:
        shown.update({"log": text} if log_only else {"screen": text})

    monkeypatch.setattr(Display, "display", display)
    monkeypatch.setattr(Display(), "verbosity", verbosity)
    monkeypatch.setattr(color, "ANSIBLE_COLOR", True)
    monkeypatch.setattr(constants, "DEFAULT_LOG_PATH", "/some/log")
    Report(DIAGNOSIS, CLUSTER, "plan").display()
    return shown


def test_colours_are_for_the_terminal_alone(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("NO_COLOR", raising=False)
    shown = displayed(monkeypatch)
    assert "\x1b[0;31m 1 host.swap_on on m1: swap is on\x1b[0m\n" in shown["screen"]
    assert "\n 1 host.swap_on on m1: swap is on\n" in shown["log"]


@pytest.mark.parametrize("value", ["1", "please"])
def test_no_color_is_respected_whatever_its_value(value: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("NO_COLOR", value)
    shown = displayed(monkeypatch)
    assert shown["screen"] == shown["log"]


def test_with_v_the_report_is_in_full(monkeypatch: pytest.MonkeyPatch) -> None:
    shown: dict[str, Any] = displayed(monkeypatch, verbosity=1)
    assert "CRITICAL m1  host.swap_on: swap is on" in shown["log"]
