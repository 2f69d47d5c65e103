"""The lab can run each confirm command of the runbooks, runs nothing else, and notices a command without an answer."""

from __future__ import annotations

import subprocess

import pytest

from scenarios.confirming import confirmations, confirmations_in, failure_of, filled, objection_to, script_for

NAMES = ("NAMESPACE", "POD", "NAME", "VOLUME", "PATH", "FILE", "REVISION", "ADDRESS")
VALUES = dict.fromkeys((*NAMES, "192.0.2.11", "10.244.1.5", "api.example.org"), "m1")


def test_each_command_names_its_machine_and_only_reads():
    found = confirmations()
    assert len(found) > 120
    assert [(one.page, one.command) for one in found if one.machine == "unnamed"] == []
    objections = {(one.page, one.command): objection_to(filled(one.command, VALUES), ["m1"]) for one in found}
    assert {place: why for place, why in objections.items() if why} == {}, "see tests/scenarios/confirming.py"


def test_a_comment_names_another_machine_than_the_sentence_before_the_block():
    block = "cd /etc\nls a    # on a control plane node: its files\nls b    # as on a control plane node\n"
    found = confirmations_in(
        "page", f"## How to confirm it\nOn the node:\n```sh\n{block}```\n## Next\n```sh\nls c\n```"
    )
    assert [(one.command, one.machine, one.before) for one in found] == [
        ("cd /etc", "any node", ()),
        ("ls a", "control plane", ("cd /etc",)),
        ("ls b", "any node", ("cd /etc",)),
    ]


@pytest.mark.parametrize(
    "command",
    [
        "ls; systemctl restart kubelet",
        "ls $(touch a)",
        "cat a >b",
        "find /var -delete",
        "sysctl net.ipv4.ip_forward=1",
        "kubectl -n shop delete pod db",
        "curl -s https://other.example.org/",
        "ip route get 192.0.2.99",
        "ls DIRECTORY",
    ],
)
def test_a_command_that_may_write_or_leave_the_lab_is_not_run(command):
    assert objection_to(command, ["m1"])


@pytest.mark.slow
@pytest.mark.needs("bash")
@pytest.mark.parametrize(
    ("command", "seconds", "failure"),
    [
        ("echo a | grep b", 30, ""),
        ("yes | head -n 1", 30, ""),
        ("no-such-program | grep pause", 30, "exit code 127"),
        ("ls --no-such-option | tail -n 3", 30, "exit code 2"),
        ("false; true", 30, "exit code 1"),
        ("grep pause", 1, "it hangs"),
    ],
)
def test_a_command_without_an_answer_is_noticed(command, seconds, failure):
    done = subprocess.run(["sh", "-c", script_for([command], seconds)], capture_output=True, text=True, check=False)
    assert failure_of(done.returncode, done.stderr).partition(":")[0] == failure
