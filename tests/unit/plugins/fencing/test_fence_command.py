"""The site's fence command only proves "off" with one clear answer about the right machine."""

from __future__ import annotations

from types import SimpleNamespace

import pytest
from builders.silent import UUID

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import fence_command
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.power import (
    FENCE_COMMAND,
    Power,
    power_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import settings_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.rerun import repair_command


@pytest.mark.parametrize(
    ("code", "output", "state"),
    [
        *((0, text, "off") for text in ("off\n", "Chassis Power is off\r\n", "shut off\n\n", '"Off"', "poweredOff")),
        *((0, text, "off") for text in ("status: stopped", '  "PowerState": "Off",', "A warning\nOFF")),
        (2, "Status: OFF\n", "off"),
        (0, "System GUID : 44454c4c-4200-1035-8052-b4c04f384d32\nChassis Power is off", "off"),
        *((0, text, "on") for text in ("on", "Chassis Power is on", "Status: ON", "paused", "on\noff")),
        *(
            (0, text, "unknown")
            for text in ("", "offline", "not off", "PoweringOff", "Chassis Power Control: Down/Off")
        ),
        (1, "off", "unknown"),
        (2, "off", "unknown"),
        (0, "44454c4c-4200-1035-8052-b4c04f384d33\noff", "unknown"),
    ],
)
def test_answers(code, output, state):
    assert power_of(code, output, UUID.upper()).state == state


def ask(**commands):
    hosts = {host: {FENCE_COMMAND: command} for host, command in commands.items()}
    return fence_command.ask_power({"hostvars": hosts, "groups": {"masters": ["m1"], "workers": ["w1"]}}, "w1", UUID)


def test_the_command_of_the_host_is_run():
    assert ask(w1="cat; echo off # w1", m1="echo on") == Power("off")
    assert ask(m1="echo off") == Power()


@pytest.mark.parametrize(
    ("commands", "words"),
    [
        ({"w1": "echo off", "m1": "echo off"}, "m1 has the same command"),
        ({"w1": "echo off {{ bmc }}"}, "variable"),
        ({"w1": ["echo", "off"]}, "not a text"),
        ({"w1": "echo hunter2; echo hunter2 >&2; false"}, "exit code 1"),
        ({"w1": "echo 'hunter2"}, "exit code 2"),
        ({"w1": "echo off; sleep 30"}, "has not answered"),
    ],
)
def test_a_doubtful_command_proves_nothing_and_is_not_quoted(monkeypatch, commands, words):
    if "answered" in words:
        monkeypatch.setattr(fence_command, "_SECONDS", 0.2)
    power = ask(**commands)
    assert (power.state, words in power.why, "hunter2" in power.why) == ("unknown", True, False)


def test_the_command_is_not_among_the_settings_that_an_archive_keeps():
    variables = {FENCE_COMMAND: "ipmitool -P hunter2", "kuberevive_run": "a"}
    assert settings_of(SimpleNamespace(template=str), variables) == {"kuberevive_run": "a"}


def test_a_suggested_command_does_not_repeat_it():
    again = " ".join(repair_command({"extra_vars": [f"kuberevive_run=a {FENCE_COMMAND}='ipmitool -P hunter2'"]}))
    assert ("kuberevive_run=a" in again, "hunter2" in again) == (True, False)
