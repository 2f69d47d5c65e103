"""The notes of a run are read while other workers, and other runs, remove them."""

from __future__ import annotations

import platform
from collections.abc import Iterator
from pathlib import Path

import pytest
from ansible import constants

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.interrupted import ADDRESSES, left_behind
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

FIRST, SECOND, THIRD = (Step("swap_off", "host", host, "turn swap off", ()) for host in ("m1", "m2", "m3"))


def test_a_step_may_end_while_the_unfinished_ones_are_listed(tmp_path: Path) -> None:
    store = RunStore(tmp_path)
    with store.running(FIRST), store.running(THIRD):
        with store.running(SECOND):
            listed = store.unfinished()
            assert next(listed) == FIRST
        assert list(listed) == [THIRD]


def test_of_two_runs_that_start_together_one_reports_a_killed_run(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path / "ansible-local-2abcdefgh"))
    killed = RunStore(tmp_path / "ansible-local-1abcdefgh/kuberevive")
    run_id = killed.run_id
    (killed.directory / "machine").write_text(f"{platform.node()}/an earlier boot")
    steps, reports = RunStore.steps, []

    def overtaken(store: RunStore) -> Iterator[StepReport]:
        monkeypatch.setattr(RunStore, "steps", steps)
        reports.append(left_behind())
        return steps(store)

    monkeypatch.setattr(RunStore, "steps", overtaken)
    with killed.running(FIRST):
        reports.append(left_behind())
    assert sorted(run_id in str(each) for each in reports) == [False, True]
    assert not killed.directory.exists()


def test_a_killed_run_is_only_reported_to_its_own_cluster(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path / "ansible-local-2abcdefgh"))
    killed = RunStore(tmp_path / "ansible-local-1abcdefgh/kuberevive")
    run_id = killed.run_id
    killed.put_note(ADDRESSES, ["10.0.0.1:", "10.0.0.2:"])
    (killed.directory / "machine").write_text(f"{platform.node()}/an earlier boot")
    with killed.running(FIRST):
        assert left_behind(["10.9.0.1:"]) == []
        assert run_id in str(left_behind(["10.0.0.2:", "10.0.0.3:"]))
