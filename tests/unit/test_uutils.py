"""The variant uutils of the fixture `shell`."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.probe_functions import probe_output, tool

pytestmark = pytest.mark.parametrize("shell", ["uutils"], indirect=True)


def test_scripts_run_uutils(shell: list[str]) -> None:
    assert "uutils" in probe_output(shell, "readlink /proc/self/exe")
    assert "multi-call binary" in probe_output(shell, '"$(readlink /proc/self/exe)" --help')


def test_a_stub_comes_first(shell: list[str], tmp_path: Path) -> None:
    assert probe_output(shell, "stat /", tool(tmp_path, "stat", "echo stub")) == "stub\n"
