"""A step stops if its node has rebooted since it was inspected, or a file that it would overwrite was changed since."""

from __future__ import annotations

import os
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any

import pytest
from builders.confined import step
from builders.sh_files import sh_file
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import step_base
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore


@pytest.mark.parametrize(
    ("uptime", "ago", "is_refused"),
    [(1040, 60, True), (1040, 40, False), (1040, 10, False), (500, 60, False)],  # the last: lxcfs has another uptime
)
def test_by_the_start_of_its_first_process(
    shell: list[str], tmp_path: Path, uptime: int, ago: int, is_refused: bool
) -> None:
    (tmp_path / "stat").write_text(f"1 (my) init) S {'0 ' * 18}100050 7 7\n")
    text = sh_file("as_seen.sh").read_text().replace("/proc/1/", f"{tmp_path}/")
    (tmp_path / "boot.sh").write_text(f"kr_tick() {{ KR_TICK={uptime}; }}\n{text}")
    answer = step(shell, tmp_path, f"{tmp_path}/boot.sh", seen_ago=str(ago), began_ago="0", is_first="true")
    assert ((answer.refused or ("",))[0], answer.rc) == (("rebooted", 3) if is_refused else ("", 0))


@pytest.mark.parametrize(
    ("seen", "began", "journal", "is_refused"),
    [
        (-10, 5, "", True),
        (5, 8, "", False),  # the inspection has seen it
        (-10, -5, "", False),  # by the step itself, or by what it has started
        (-10, 5, "put", False),  # by an earlier step
    ],
)
def test_a_file_that_was_changed_between_the_inspection_and_the_step(
    shell: list[str], tmp_path: Path, seen: int, began: int, journal: str, is_refused: bool
) -> None:
    """seen, began: seconds after the change."""
    file, link = tmp_path / "hosts", tmp_path / "link"
    file.write_text("edited")
    os.utime(file, (0, 0))  # as after cp -p
    link.symlink_to(file)
    own = f"kr_journal '{journal} {file}'" if journal else ""
    (tmp_path / "clock.sh").write_text(f"{own}\ndate() {{ echo {int(file.stat().st_ctime) + 60}; }}\n")
    (tmp_path / "write.sh").write_text(f"kr_backup {link}\necho repaired >{link}\n")
    ago = {"seen_ago": str(60 - seen), "began_ago": str(60 - began), "is_first": ""}
    answer = step(shell, tmp_path, f"{tmp_path}/clock.sh as_seen.sh {tmp_path}/write.sh", **ago)
    assert answer.refused == (
        ("changed", f"{link} was changed after it was inspected: run again") if is_refused else None
    )
    assert file.read_text() == ("edited" if is_refused else "repaired\n")


class Twice(StepBase):
    """Two scripts, of which only the values are read."""

    def apply(self, step: Any) -> Any:
        yield StepResult(lines=tuple(self.pipe("swap_off.sh", {}).values.get("a", "") for _ in range(2)))


@pytest.mark.parametrize(
    ("said", "state", "asked"), [("@done", "done", [True, False]), ("@refused rebooted so", "refused", [True])]
)
def test_the_first_script_of_a_step_asks(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path, said: str, state: str, asked: list[bool]
) -> None:
    texts: list[str] = []

    def ask(_: object, text: str, __: int, **streams: object) -> dict[str, Any]:
        texts.append(text)
        return {"rc": 0, "stdout": said}

    monkeypatch.setattr(RunStore, "of_this_run", lambda: RunStore(tmp_path))
    monkeypatch.setattr(step_base, "ask", ask)
    work = Twice.__new__(Twice)
    work._task = type("Task", (), {"check_mode": False})
    seen = datetime.now(timezone.utc) - timedelta(seconds=1000)
    result = work.do(replace(planned("swap_off", {}), seen_at=seen.isoformat()), {})
    assert result["kuberevive"]["state"] == state
    assert all("KR_ARG_SEEN_AGO=10" in text and "kr_same_boot" in text for text in texts)
    assert ["KR_ARG_IS_FIRST=true" in text for text in texts] == asked
