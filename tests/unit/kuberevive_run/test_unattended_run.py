"""What nobody is there to see: another job's lock, options of an inventory, and errors that nobody thought of."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from builders.job_place import Place

from kuberevive_run import cluster, inputs, main
from kuberevive_run.outcome import Result, State


@pytest.mark.parametrize(
    ("before", "attempts", "after"),
    [
        (["locked", "broken"], 2, ["broken", "healthy"]),  # systemd would not start a job again that ended with 2
        (["locked", "healthy"], 0, ["locked", "healthy"]),  # it does for this one
        (["broken"], 0, ["broken"]),
    ],
)
def test_a_cluster_that_another_job_has_is_tried_again_beside_a_broken_one(
    monkeypatch: pytest.MonkeyPatch, before: list[State], attempts: int, after: list[str]
) -> None:
    def result(number: int, state: State) -> Result:
        return Result("renew", f"c{number}", state, "", 0, 0)

    run = main._Run("renew", 0)
    run.results = [result(number, state) for number, state in enumerate(before)]
    answers: list[State] = ["healthy", "locked"]
    tasks: list[Any] = [SimpleNamespace(cluster=f"c{number}") for number in range(len(before))]

    def again(given: Iterable[Any], reported: Callable[[Result], None]) -> None:
        assert [task.cluster for task in given] == ["c0"]
        run.results.append(result(0, answers.pop()))

    monkeypatch.setattr(main, "_PAUSE", 0)
    main._again(run, SimpleNamespace(stopped_by="", run=again), tasks)  # type: ignore[arg-type]  # a fake Fleet
    assert 2 - len(answers) == attempts
    assert [r.state for r in run.results] == after


@pytest.mark.parametrize(
    ("ends", "signal", "state", "why"),
    [
        ([("healthy", 0)], "", "healthy", "verdict"),
        ([("broken", 0), ("healthy", 0)], "", "healthy", "attempt 2 of 3: verdict"),
        ([("broken", 2), ("healthy", 0)], "", "changed", "attempt 2 of 3: verdict"),  # somebody must hear of the repair
        ([("timeout", 1), ("failed", 0), ("broken", 1)], "", "broken", "attempt 3 of 3: verdict"),
        ([("workload_down", 9)], "", "workload_down", "verdict"),
        ([("failed", 0), ("workload_down", 9)], "", "workload_down", "attempt 2 of 3: verdict"),
        ([("broken", 9), ("workload_down", 0)], "", "broken", "attempt 2 of 3: verdict"),  # the first has broken it
        ([("cancelled", 0)], "ended by SIGTERM", "cancelled", "verdict"),
    ],
)
def test_a_cluster_is_tried_until_it_is_healthy_or_no_attempt_is_left(monkeypatch, ends, signal, state, why):
    left = [Result("recover", "prod", end, "verdict", 0, 0, changed=changed) for end, changed in ends]
    monkeypatch.setattr(cluster, "_run", lambda *__: left.pop(0))
    monkeypatch.setattr(cluster, "_PAUSE", 0)
    result = cluster._attempts(SimpleNamespace(job=SimpleNamespace(attempts=3)), 0, lambda: signal)
    assert (result.state, result.why, result.changed) == (state, why, sum(changed for __, changed in ends))
    assert not left


def test_options_of_the_job_come_first_so_that_no_inventory_changes_them(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("ANSIBLE_SSH_ARGS", raising=False)
    (tmp_path / "ansible.cfg").write_text("[ssh_connection]\nssh_args = -o ProxyJump=jump\n", encoding="utf-8")
    job: Any = SimpleNamespace(known_hosts=Path("/k"), ssh_key=None)
    monkeypatch.setenv("ANSIBLE_CONFIG", str(tmp_path / "ansible.cfg"))  # as Ansible itself finds it
    (tmp_path / "own.cfg").write_text("[defaults]\n", encoding="utf-8")
    for config, others in ((None, "-o ProxyJump=jump"), (tmp_path / "own.cfg", "-C -o ControlMaster=auto")):
        task: Any = SimpleNamespace(job=job, settings=SimpleNamespace(ansible_config=config))
        given = cluster._ansible(task)
        start = "-o StrictHostKeyChecking=yes -o UserKnownHostsFile=/k "
        assert given["ANSIBLE_SSH_ARGS"].startswith(start + others)


def test_an_error_that_nobody_thought_of_is_in_the_metrics(place: Place, monkeypatch: pytest.MonkeyPatch) -> None:
    place.cluster("prod")
    place.jobs()

    def refuse(job: object) -> None:
        raise PermissionError("Permission denied: clusters/prod/hosts.yml")

    monkeypatch.setattr(inputs, "clusters", refuse)
    assert main.main(["renew", "--jobs-file", str(place.path / "jobs.yml")]) == 3
    assert "kuberevive_run_exit_code" in (place.path / "metrics" / "kuberevive-renew.prom").read_text()
