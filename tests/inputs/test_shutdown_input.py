"""What `kuberevive shutdown` answers before it reaches a node. Its only hosts are a closed port of loopback."""

from __future__ import annotations

import pytest
from builders.ansible_playbook import ansible_playbook
from builders.ports import reserved_port

_YES = ("-e", "kuberevive_shutdown_confirm=true")


@pytest.fixture
def play(tmp_path):
    def played(*words, variables="", group="masters"):
        login = f"ansible_connection=ssh ansible_host=127.0.0.1 ansible_port={port}"
        (tmp_path / "hosts.ini").write_text(
            f"[{group}]\nm1\n[workers]\nw1\n[all:vars]\n" + "\n".join([*login.split(), variables])
        )
        run = ansible_playbook("-i", str(tmp_path / "hosts.ini"), "playbooks/shutdown.yml", *words)
        return run.returncode, " ".join((run.stdout + run.stderr).split())

    with reserved_port() as port:
        yield played


def given(name, value):
    return "-e", f"kuberevive_shutdown_{name}={value}"


@pytest.mark.parametrize(
    ("words", "answer"),
    [
        (given("within", "20s"), "a deadline of 20 s cannot be met"),
        (("-e", '{"kuberevive_shutdown_within": 0}'), "a deadline of 0 s cannot be met"),
        (given("within", "1:30"), "must be a time such as 120s"),
        (given("back_on", "2020-01-31"), "has passed"),
        (given("back_on", "31.01.2099"), "must be a date such as"),
        ((*given("within", "2m"), *given("back_on", "2w")), "leave out the day of return"),
        (("-e", '{"kuberevive_storage_namespaces": ["store-a, store-b"]}'), "has 'store-a, store-b', which cannot be"),
        (("-e", '{"kuberevive_storage_namespaces": "store-a; store-b"}'), "has 'store-a;', which cannot be"),
        (("-e", "kuberevive_storage_namespaces=Store-A"), "has 'Store-A', which cannot be"),
        (("-e", "kuberevive_storage_namespaces=store-*"), "has 'store-*', which cannot be"),
        (("--limit", "w1"), "leave out --limit w1"),
    ],
)
def test_bad_input_is_answered_before_anything_else(play, words, answer):
    code, said = play(*_YES, *words)
    assert (code, answer in said, "Nothing was stopped" in said, "The order" in said) == (2, True, True, False), said


def test_an_inventory_without_masters_is_refused(play):
    code, said = play(*_YES, *given("within", "2m"), group="others")
    assert (code, "no control plane node" in said) == (2, True), said


def test_a_yes_in_the_inventory_does_not_count(play):
    code, said = play(*given("within", "2m"), variables="kuberevive_shutdown_confirm=true")
    assert (code, "add -e kuberevive_shutdown_confirm=true" in said) == (2, True), said


def test_force_is_no_yes(play):
    code, said = play(*given("force", "true"))
    assert (code, "run again with -e kuberevive_shutdown_confirm=true." in said) == (2, True), said


def test_a_check_of_the_deadline_fails_if_a_host_does_not_answer(play):
    code, said = play("--check", *given("within", "10m"))
    assert (code, "m1, w1 cannot be switched off" in said) == (2, True), said
