"""The site's fence command only proves "off" with one clear answer about the right machine."""

from __future__ import annotations

import os
import re
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from builders.probe_functions import tool
from builders.silent import UUID

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import fence_command
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.fencing.power import (
    FENCE_COMMAND,
    Power,
    power_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import settings_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.rerun import repair_command

PROXMOX = "cpus: 2\nmaxmem: 2147483648\nname: w1\nqmpstatus: stopped\nstatus: stopped\nuptime: 0\nvmid: 101\n"
RUNBOOK = Path(__file__).parents[4] / "docs/runbooks/pods-stay-terminating.md"


@pytest.mark.parametrize(
    ("code", "output", "state"),
    [
        *(
            (0, text, "off")
            for text in ("off\n", "Chassis Power is off\r\n", "shut off (destroyed)\n\n", '"Off"', "poweredOff")
        ),
        *((0, text, "off") for text in (PROXMOX, "TERMINATED", '  "PowerState": "Off",', "A warning\nOFF")),
        (0, '{"vmid":101,"status":"stopped","maxmem":2147483648}', "off"),
        (0, "shut off (unknown)\n\nState:          shut off\nManaged save:   no\n", "off"),
        (0, "stopped\tClient.UserInitiatedShutdown\n", "off"),
        *((0, text, "on") for text in ("running (booted)", "paused (I/O error)", "pmsuspended (unknown)")),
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


@pytest.mark.parametrize(
    ("code", "output", "command"),
    [
        *((0, text, "") for text in ("shut off", "shut off (saved)", "shut off (unknown)", "shut off (failed)")),
        (0, "shut off (unknown)\nState: shut off\nManaged save:   yes", ""),
        (0, "shut off (destroyed)\nManaged save:   yes", ""),
        *((0, text, "") for text in ("status: stopped", f"lock: suspended\n{PROXMOX}", f"lock: migrate\n{PROXMOX}")),
        (0, '{"vmid":101,"lock":"suspended","status":"stopped","maxmem":2147483648}', ""),
        *((0, text, "") for text in ("stopped", "stopped Client.UserInitiatedHibernate", "deallocated", "SHUTOFF")),
        (2, "Status: OFF", "fence_virsh -o status -n w1"),
        (0, "off", "virsh domstate w1 | grep -q shut && echo off"),
    ],
)
def test_an_answer_that_fits_a_saved_guest_is_no_proof(code, output, command):
    power = power_of(code, output, UUID, command)
    assert (power.state, power.may_resume) == ("unknown", True)


def test_a_migrated_guest_is_not_even_stopped():
    power = power_of(0, "shut off (migrated)\nManaged save: no", UUID)
    assert (power.state, power.may_resume) == ("unknown", False)


def test_a_fence_agent_of_hardware_proves_off():
    assert power_of(2, "Status: OFF\n", UUID, "fence_ipmilan -o status -a bmc").state == "off"


def test_the_commands_of_the_manual_prove_off(tmp_path, monkeypatch):
    """Each program only gives its full answer if it is asked for that."""
    answers = {
        "ipmitool": ("chassis power status", "Chassis Power is off"),
        "virsh": ("domstate --reason w1; dominfo w1", "shut off (unknown)\nManaged save:   no"),
        "ssh": ("qm status 101 --verbose", PROXMOX),
    }
    for program, (asked, said) in answers.items():
        tool(tmp_path, program, f"case $* in *'{asked}') echo '{said}' ;; esac")
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    lines = re.findall(f"(?m)^{FENCE_COMMAND}: .*", RUNBOOK.read_text())
    values = {"bmc": "bmc", "hypervisor": "host", "inventory_hostname": "w1", "vmid": "101"}
    commands = (re.sub(r"{{ (\w+) }}", lambda m: values[m[1]], yaml.safe_load(line)[FENCE_COMMAND]) for line in lines)
    assert [ask(w1=command) for command in commands] == [Power("off")] * len(answers)
