"""The command: read, check, run, and say how it ended: on the terminal, in metrics, to the notify command."""

from __future__ import annotations

import argparse
import json
import os
import re
import signal
import sys
import time
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from ansible_runner import AnsibleRunnerException

from kuberevive_run import inputs, jobs, metrics, notify, reports
from kuberevive_run.cluster import Task, why_not
from kuberevive_run.fleet import Fleet
from kuberevive_run.jobs import Job, Settings
from kuberevive_run.outcome import BAD_INPUT, BUSY, STATES, BadInput, Result, WrongUser, exit_code, to_plain, worst

__all__ = ["main"]

_PATIENCE = 7200  # seconds to keep retrying locked clusters
_PAUSE = 60.0  # seconds between two attempts
JOBS_FILE = "/etc/kuberevive/jobs.yml"
_CODES = (
    "exit codes: 0 the job has succeeded on every cluster; 2 a cluster is left broken, or could not be determined; "
    "3 the job, or a cluster\n"
    "of it, could not run: the sentence says what to put right; 75 another job has a cluster, which was left alone"
)


@dataclass
class _Run:
    """The state of one invocation: the job's settings, clusters and results so far."""

    job: str
    now: float
    metrics_dir: Path | None = None
    settings: Settings | None = None
    wanted: Job | None = None
    clusters: tuple[inputs.Cluster, ...] = ()
    results: list[Result] = field(default_factory=list)
    # why the job could not run at all
    problem: str = ""

    @property
    def rc(self) -> int:
        return BAD_INPUT if self.problem else exit_code(r.state for r in self.results)

    def read(self, path: Path) -> None:
        """Read the jobs file and check all inputs before any cluster is touched; raise BadInput on a problem."""
        data = jobs.read(path)
        self.metrics_dir = jobs.metrics_dir(data, path)
        self.settings, self.wanted = jobs.parse(data, path, self.job)
        self.clusters = inputs.clusters(self.wanted)
        inputs.check(self.settings, self.wanted, self.now)

    def finished(self, result: Result) -> None:
        """Print and save one cluster's result, and write its metrics."""
        result = self._with_memory(result)
        self.results.append(result)
        print(notify.line(result), flush=True)
        for sentence in result.report.unreadable if result.ran and result.report else ():
            _complain(f"{result.cluster}: {sentence}")
        self._metrics(result.cluster, metrics.of_cluster(result))
        self._save(result.cluster, to_plain(result))

    def end(self) -> None:
        """Write the whole job's metrics and result, and send the notification if one is due."""
        self.results.sort(key=lambda r: (-STATES.index(r.state), r.cluster))
        self._metrics("", metrics.of_job(self.job, self.rc, time.time()))
        clusters = [to_plain(result) for result in self.results]
        path = self._save("", {"job": self.job, "exit_code": self.rc, "problem": self.problem, "clusters": clusters})
        reported = self.wanted.notify if self.wanted else None
        states = {r.state for r in self.results} or {worst(())}
        if reported and states & set(reported.outcomes):
            wrong = notify.send(reported, self.job, self.results, self.problem, path)
            if wrong:
                _complain(wrong)

    def _with_memory(self, result: Result) -> Result:
        """Return the result with its gaps filled from earlier runs, so that a locked-out job loses no metrics."""
        before: dict[str, Any] = _load(self._file(result.cluster)) if self.settings else {}
        older = reports.from_plain(before.get("report"))
        return replace(
            result,
            report=result.report.remembering(older) if result.report else older,
            last_success=result.ended if result.success else _number(before.get("last_success")),
            last_run=result.ended if result.ran else _number(before.get("last_run")),
        )

    def _metrics(self, cluster: str, text: bytes) -> None:
        """Write a cluster's metrics. If `cluster` is empty, write the job's and remove former clusters' files."""
        if not self.metrics_dir:
            return
        try:
            metrics.write(self.metrics_dir, re.sub(r"[^A-Za-z0-9._-]", "_", self.job), cluster, text)
            if not cluster and not self.problem:
                metrics.forget(self.metrics_dir, self.job, [c.name for c in self.clusters])
        except OSError as error:
            _complain(f"metrics cannot be written to {self.metrics_dir}: {error.strerror}; correct its owner or mode")

    def _save(self, cluster: str, data: dict[str, Any]) -> Path | None:
        """Save a result as JSON atomically; return its path, or None if it could not be saved."""
        if not self.settings:
            return None
        path = self._file(cluster)
        temporary = path.with_name(f".{path.name}.{os.getpid()}")
        try:
            path.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
            temporary.write_text(json.dumps(data, indent=2) + "\n", encoding="utf-8")
            temporary.replace(path)
        except OSError as error:
            with suppress(OSError):
                temporary.unlink()
            _complain(f"the result cannot be kept in {path}: {error.strerror}")
            return None
        return path

    def _file(self, cluster: str) -> Path:
        """Return the path of a cluster's result file, or of the job's if `cluster` is empty."""
        assert self.settings
        return self.settings.state_dir / "results" / (f"{self.job}@{cluster}.json" if cluster else f"{self.job}.json")


def main(argv: list[str] | None = None) -> int:
    """Run one job and return the exit code."""
    parser = argparse.ArgumentParser(prog="kuberevive-run", description=__doc__, epilog=_CODES)
    parser.add_argument("job", help="a job of the jobs file")
    parser.add_argument("--jobs-file", type=Path, default=Path(JOBS_FILE), metavar="FILE", help=f"default: {JOBS_FILE}")
    parser.add_argument("--validate", action="store_true", help="only say whether the job could run")
    args = parser.parse_args(argv)
    os.umask(0o077)
    run = _Run(args.job, time.time())
    try:
        run.read(args.jobs_file)
    except WrongUser as wrong:
        _complain(str(wrong))
        return BAD_INPUT
    except BadInput as bad:
        run.problem = str(bad)
    except Exception as error:  # every error must reach the metrics and the notification
        run.problem = f"the job could not be prepared: {type(error).__name__}: {error}"
    if args.validate:
        return _validate(run)
    if run.problem:
        _complain(run.problem)
    _clusters(run)
    run.end()
    return run.rc


def _clusters(run: _Run) -> None:
    """Report the clusters on which the job cannot run as refused, then run the job on the others."""
    tasks = []
    for cluster in run.clusters:
        assert run.settings
        assert run.wanted
        task = Task(run.settings, run.wanted, cluster.name, cluster.inventory)
        if run.problem or cluster.wrong:
            run.finished(task.ended("refused", run.problem or cluster.wrong, run.now))
        else:
            tasks.append(task)
    if not run.wanted:
        return
    fleet = Fleet(run.wanted.parallel)
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, fleet.stop)
    fleet.run(tasks, run.finished)
    _again(run, fleet, tasks)


def _again(run: _Run, fleet: Fleet, tasks: list[Task]) -> None:
    """Retry the clusters that another job had locked, if a different cluster failed.

    Without such a failure the exit code is BUSY, and systemd restarts the job instead.
    """
    until = time.monotonic() + _PATIENCE
    while not fleet.stopped_by and time.monotonic() < until:
        locked = {result.cluster for result in run.results if result.state == "locked"}
        if not locked or run.rc == BUSY:
            return
        time.sleep(_PAUSE)
        run.results = [result for result in run.results if result.cluster not in locked]
        fleet.run([task for task in tasks if task.cluster in locked], run.finished)


def _validate(run: _Run) -> int:
    """Print whether the job could run, and return the exit code for --validate."""
    problems = [run.problem] if run.problem else [why for cluster in run.clusters if (why := _why_not(run, cluster))]
    for problem in problems:
        _complain(problem)
    if not problems:
        print(f"job {run.job} can run on {', '.join(cluster.name for cluster in run.clusters)}")
    return BAD_INPUT if problems else 0


def _why_not(run: _Run, cluster: inputs.Cluster) -> str:
    """Return why the job could not run on this cluster, or an empty string."""
    assert run.settings
    assert run.wanted
    if cluster.wrong:
        return cluster.wrong
    try:
        why = why_not(Task(run.settings, run.wanted, cluster.name, cluster.inventory))
    except (OSError, AnsibleRunnerException) as error:
        why = f"Ansible could not be started: {error}"
    return why and f"{cluster.name}: {why}"


def _complain(sentence: str) -> None:
    print(f"kuberevive-run: {sentence}", file=sys.stderr, flush=True)


def _load(path: Path) -> dict[str, Any]:
    """Return the JSON object in a file, or an empty dictionary if it cannot be read."""
    try:
        data = json.loads(path.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return {}
    return data if isinstance(data, dict) else {}


def _number(value: Any) -> float:
    return float(value) if isinstance(value, int | float) else 0.0
