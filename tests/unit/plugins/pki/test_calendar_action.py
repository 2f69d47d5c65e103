"""The calendar beside a report: of what is there, also where --check has predicted something else."""

from __future__ import annotations

import json
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible.playbook.task import Task
from builders.replayed import of_today

from ansible_collections.kuberevive.cluster.plugins.action.expiry_calendar import ActionModule
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.calendar.calendar import calendar
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import cluster_of, diagnose_and_plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

GROUPS = {"masters": ["m1", "m2", "m3"], "workers": ["w1"]}
NAMES = ("m1", "m2", "m3", "w1")


@pytest.fixture
def store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> RunStore:
    """What --check has recorded on a cluster whose certificates are over."""
    made = RunStore(tmp_path / "spool")
    for answer in of_today("power-loss"):
        made.put_node(answer.node())
    diagnosis, _ = diagnose_and_plan(made, GROUPS, {}, check_mode=True)
    for step in diagnosis.steps:
        made.add_effect(step)
    monkeypatch.setattr(RunStore, "of_this_run", classmethod(lambda cls: made))
    return made


def act(**values: Any) -> dict[str, Any]:
    """The action in --check, with these words."""
    task = Task()
    task.args, task.check_mode = values, True
    templar = SimpleNamespace(template=lambda value: value)
    connection = SimpleNamespace(_shell=SimpleNamespace(tmpdir=None))
    return ActionModule(task, connection, SimpleNamespace(check_mode=True), None, templar, None).run(
        task_vars={"groups": GROUPS}
    )


def ends(rows: Any) -> set[tuple[str, str, str]]:
    return {(row["node"], row["path"], row["not_after"]) for row in rows}


def test_it_is_of_the_certificates_that_are_there(store: RunStore, tmp_path: Path) -> None:
    result = act(report_dir=str(tmp_path / "out"), quiet=True)
    assert [path.name for path in (tmp_path / "out").iterdir()] == ["certificates.json"]
    data = json.loads((tmp_path / "out" / "certificates.json").read_text(encoding="utf-8"))

    def rows(check_mode: bool) -> set[tuple[str, str, str]]:
        made = calendar(cluster_of(store, GROUPS, {}, check_mode), NAMES)
        return {(row.node, row.path, row.not_after.isoformat()) for row in made.rows if row.not_after}

    assert rows(True) != rows(False), "something was predicted"
    assert ends(data["certificates"]) == rows(False)
    assert result["changed"] is False


@pytest.mark.parametrize("quiet", [True, False])
def test_where_it_cannot_be_written_only_a_run_of_its_own_fails(store: RunStore, tmp_path: Path, quiet: bool) -> None:
    (tmp_path / "file").touch()
    result = act(report_dir=str(tmp_path / "file"), quiet=quiet)
    output = result["warnings"][0] if quiet else result["msg"]
    assert f"could not be written into {tmp_path / 'file'}" in output
    assert result.get("failed", False) is not quiet
