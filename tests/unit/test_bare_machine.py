"""In make test, a unit test only finds the programs that it has declared."""

import os
import subprocess

import pytest

pytestmark = pytest.mark.skipif(
    os.environ.get("KUBEREVIVE_PROGRAMS") != "all", reason="only make test hides programs, which needs root"
)


def is_found(program):
    """Look as the scripts of a node do, which set their own PATH."""
    script = f"PATH=/usr/sbin:/usr/bin:/sbin:/bin; command -v {program}"
    return subprocess.run(["sh", "-c", script], check=False).returncode == 0


@pytest.mark.needs("age")
def test_a_declared_program_runs():
    assert subprocess.run(["age", "--version"], check=False).returncode == 0


@pytest.mark.parametrize("program", ["age", "openssl", "curl"])
def test_an_installed_program_is_hidden_unless_it_is_declared(program):
    assert not is_found(program)


def test_the_programs_of_every_debian_system_need_no_declaration():
    assert [program for program in ("sed", "awk", "tar", "dash", "timeout") if not is_found(program)] == []
