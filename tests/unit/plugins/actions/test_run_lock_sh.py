"""The lock of the cluster on a node: who gets it, and who is told that another run has it."""

from __future__ import annotations

from pathlib import Path

import pytest
from builders.confined import step

OTHER = "night ops jump/1 7:8"


def ask(shell: list[str], home: Path, **args: str) -> tuple[str, str]:
    """The lock's file afterwards (without the time), and who has the lock instead."""
    given = {"owner": "me here/1 5:6", "seconds": "60", "unlock": "", "over": "", **args}
    answer = step(shell, home, "run_lock.sh", **given)
    assert not answer.failure
    path = home / "run" / "run"
    return path.read_text().rpartition(" ")[0] if path.exists() else "", answer.values.get("held", "")


def now() -> int:
    return int(float(Path("/proc/uptime").read_text().split()[0]))


@pytest.mark.parametrize(
    ("before", "args", "after"),
    [
        ("", {}, "run2 me here/1 5:6"),
        (f"{OTHER} 0", {}, "run2 me here/1 5:6"),  # expired
        ("run2 me here/1 5:6 0", {}, "run2 me here/1 5:6"),  # its own is renewed
        (f"{OTHER} later", {"over": "night"}, "run2 me here/1 5:6"),  # killed, as the controller knows
        ("run2 me here/1 5:6 later", {"unlock": "yes"}, ""),
        ("torn", {}, "run2 me here/1 5:6"),
    ],
    ids=["free", "expired", "own", "killed", "unlocked", "torn"],
)
def test_a_run_gets_the_lock(shell: list[str], tmp_path: Path, before: str, args: dict[str, str], after: str) -> None:
    (tmp_path / "run").mkdir()
    if before:
        (tmp_path / "run" / "run").write_text(before.replace("later", str(now() + 600)) + "\n")
    assert ask(shell, tmp_path, **args) == (after, "")


@pytest.mark.parametrize("unlock", ["", "yes"])
def test_another_run_keeps_its_lock(shell: list[str], tmp_path: Path, unlock: str) -> None:
    (tmp_path / "run").mkdir()
    held = f"{OTHER} {now() + 600}"
    (tmp_path / "run" / "run").write_text(f"{held}\n")
    after, said = ask(shell, tmp_path, unlock=unlock)
    assert after == OTHER
    assert said.rpartition(" ")[0] == held
