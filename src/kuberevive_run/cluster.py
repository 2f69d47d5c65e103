"""Run a job on one cluster with ansible-runner, in a child process, under the cluster's lock and a time limit."""

from __future__ import annotations

import os
import re
import shutil
import signal
import sys
import time
from collections.abc import Callable
from configparser import ConfigParser
from configparser import Error as ConfigError
from contextlib import suppress
from dataclasses import dataclass, replace
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

import ansible_runner
from ansible.config.manager import find_ini_config_file

from kuberevive_run import inputs, reports
from kuberevive_run.artifacts import create, prune, scratch
from kuberevive_run.jobs import Job, Settings
from kuberevive_run.lock import Held, hold
from kuberevive_run.outcome import Result, State

__all__ = ["Task", "in_child", "run", "why_not"]

_POLL = 0.5  # seconds between polls for cancellation
_PAUSE = 30.0  # seconds between two attempts
_GRACE = 20.0  # seconds that Ansible gets to exit after SIGINT
_MARK = "KUBEREVIVE_ARTIFACTS"  # in the environment of every process of a run
_STRICT = "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED"
_CONTROL = re.compile(r"\x1b\[[0-9;]*m")
# What Ansible and ssh need of the environment; everything else stays out of the artifacts.
_ENVIRONMENT = ("HOME", "LANG", "LOGNAME", "PATH", "SSH_AUTH_SOCK", "TMPDIR", "TZ", "USER", "VIRTUAL_ENV")


@dataclass(frozen=True)
class Task:
    """One job to run on one cluster."""

    settings: Settings
    job: Job
    cluster: str
    inventory: Path

    @property
    def directory(self) -> Path:
        """Return ansible-runner's private data directory."""
        return self.settings.state_dir / "runs" / self.job.name / self.cluster

    @property
    def lock(self) -> Path:
        """Return the path of the cluster's lock file, which all jobs share."""
        return self.settings.state_dir / "locks" / f"{self.cluster}.lock"

    def ended(self, state: State, why: str, started: float) -> Result:
        """Build the result of a run that ended without an outcome from Ansible."""
        return Result(self.job.name, self.cluster, state, why, started, time.time())


@dataclass
class _Watch:
    """Follows a run's events, and stops the run on request or at its deadline."""

    deadline: float
    # returns why the run must stop, or an empty string
    asked: Callable[[], str]
    limit: int = 0
    # ansible-playbook's pid, known after its first event
    pid: int = 0
    changed: int = 0
    # the message of the last failed task
    failed: str = ""
    state: State | None = None
    why: str = ""
    kill_at: float = 0.0

    def event(self, event: dict[str, Any]) -> bool:
        """Record an ansible-runner event's pid, failure and changes. Return True to keep the event as an artifact."""
        self.pid = int(event.get("pid") or self.pid)
        data = event.get("event_data") or {}
        name = event.get("event")
        if name in ("runner_on_failed", "runner_on_unreachable") and not data.get("ignore_errors"):
            result = data.get("res")
            message = result.get("msg") if isinstance(result, dict) else None
            self.failed = f"{data.get('host')}: {message or data.get('task')}"
        elif name == "playbook_on_stats":
            self.changed = sum((data.get("changed") or {}).values())
        return True

    def over(self) -> bool:
        """Interrupt a cancelled or overdue run, and return True once ansible-runner should kill it.

        This is the cancel callback. SIGINT comes first, so that ansible-playbook stops its workers and their ssh: they
        have their own sessions and would outlive a kill of its process group.
        """
        now = time.monotonic()
        if self.state is None:
            asked = self.asked()
            if asked:
                self._end("cancelled", asked, now)
            elif now > self.deadline:
                self._end("timeout", f"not ready within the time limit of {self.limit} seconds", now)
        return self.state is not None and now >= self.kill_at

    def _end(self, state: State, why: str, now: float) -> None:
        """Record why the run stops, send SIGINT to ansible-playbook, and start the grace period."""
        self.state, self.why = state, why
        self.kill_at = now + (_GRACE if self.pid else 0)
        if self.pid:
            with suppress(OSError):
                os.killpg(self.pid, signal.SIGINT)


def in_child(task: Task, results: Connection) -> None:
    """Run the task as the child process, in a reduced environment, and send the result to the parent."""
    parent, signals = os.getppid(), list[int]()
    for number in (signal.SIGTERM, signal.SIGINT):
        signal.signal(number, lambda number, __: signals.append(number))

    def asked() -> str:
        """Return why the run must stop (a signal, or the parent's death), or an empty string."""
        if signals:
            return f"ended by {signal.Signals(signals[0]).name}"
        return "" if os.getppid() == parent else "kuberevive-run itself was killed"

    _reduce_environment()
    results.send(run(task, parent, asked))
    results.close()


def why_not(task: Task) -> str:
    """Start Ansible as a run does, but for no node. Return why the run would fail at its start, or an empty string."""
    _reduce_environment()
    why = _preflight(task)
    return why if why or task.job.is_ours else _dry(task, cmdline="--syntax-check")


def _preflight(task: Task) -> str:
    """Return what the collection finds wrong with the inventory and the variables, or an empty string."""
    if not inputs.has_collection(task.settings):
        return ""
    options = {"allow": "{{ kuberevive_allow | default([]) }}", "variables_only": not task.job.is_ours}
    play = {"hosts": "localhost", "gather_facts": False, "tasks": [{"kuberevive.cluster.preflight": options}]}
    # Ansible would stop at a bad inventory before the task can name the line.
    return _dry(task, playbook=[play], envvars={**_ansible(task), _STRICT: "False"})


def _dry(task: Task, **changes: Any) -> str:
    """Start Ansible with these changes to a run's arguments, and keep no artifacts. Return why it failed, if it did."""
    watch = _Watch(time.monotonic() + task.job.time_limit, str, task.job.time_limit)
    with scratch(task.settings.state_dir) as directory:
        artifacts = Path(directory, "artifacts", "check")
        runner = ansible_runner.run(**{**_arguments(task, artifacts, watch), **changes})
        why = watch.why or watch.failed.removeprefix("localhost: ").removeprefix("Nothing was done: ")
        return (why or _last_lines(artifacts / "stdout")) if runner.rc else ""


def _arguments(task: Task, artifacts: Path, watch: _Watch) -> dict[str, Any]:
    """Return the arguments of ansible-runner for a run that keeps its artifacts in that directory."""
    return {
        "private_data_dir": str(artifacts.parents[1]),
        "ident": artifacts.name,
        "playbook": task.job.playbook,
        "inventory": str(task.inventory),
        "extravars": {**task.job.extra_vars, "kuberevive_report_dir": str(artifacts / "report")},
        "envvars": {**_ansible(task), _MARK: str(artifacts)},
        "settings": {"pexpect_timeout": _POLL},
        "quiet": True,
        "event_handler": watch.event,
        "cancel_callback": watch.over,
    }


def run(task: Task, pid: int, asked: Callable[[], str]) -> Result:
    """Lock the cluster and run the job's playbook. Jobs that find the lock taken name `pid` as its holder."""
    started = time.time()
    try:
        with hold(task.lock, task.cluster, task.job.name, pid, started):
            return _attempts(task, started, asked)
    except Held as held:
        return task.ended("locked", str(held), started)
    except (OSError, ansible_runner.AnsibleRunnerException) as error:
        return task.ended("failed", f"the run could not be made: {error}", started)


def _attempts(task: Task, started: float, asked: Callable[[], str]) -> Result:
    """Run the playbook until it succeeds or no attempt is left. The result counts the changes of all attempts."""
    results = [_run(task, started, asked)]
    while len(results) < task.job.attempts and not results[-1].success:
        until = time.monotonic() + _PAUSE
        while time.monotonic() < until and not asked():
            time.sleep(_POLL)
        if asked():
            break
        results.append(_run(task, time.time(), asked))
    last, changed = results[-1], sum(result.changed for result in results)
    if len(results) == 1:
        return last
    state = "changed" if last.state == "healthy" and changed else last.state
    if state == "workload_down" and any(result.changed for result in results[:-1]):
        state = "broken"  # the last attempt cannot know what an earlier one has done to the workload
    why = f"attempt {len(results)} of {task.job.attempts}: {last.why}".removesuffix(": ")
    return replace(last, state=state, why=why, started=started, changed=changed)


def _run(task: Task, started: float, asked: Callable[[], str]) -> Result:
    """Run the playbook with ansible-runner, and build the result from its events and reports."""
    artifacts = create(task.directory / "artifacts", started)
    prune(artifacts, task.job.keep)
    # ansible-runner would merge the files that it left in env/ into every later run.
    if (task.directory / "env").exists():
        shutil.rmtree(task.directory / "env")
    watch = _Watch(time.monotonic() + task.job.time_limit, asked, task.job.time_limit)
    runner = ansible_runner.run(**_arguments(task, artifacts, watch))
    if watch.state:
        _kill_leftovers(artifacts)
    report = reports.read(artifacts / "report", started)
    result = Result(
        *(task.job.name, task.cluster, "healthy", "", started, time.time()),
        rc=runner.rc,
        changed=watch.changed,
        artifacts=str(artifacts),
        report=report,
    )
    return replace(result, **_end(task, watch, result, artifacts / "stdout"))


def _kill_leftovers(artifacts: Path) -> None:
    """Kill the run's remaining processes, except shared SSH connections, which other runs may use.

    A worker outlives an ansible-playbook that was killed, or interrupted while starting the worker, and would go on
    with its repair.
    """
    mark, killed = os.fsencode(f"{_MARK}={artifacts}"), set[int]()
    while left := {int(path.name) for path in Path("/proc").glob("[0-9]*") if _is_marked(path, mark)} - killed:
        killed |= left
        for pid in left:
            with suppress(OSError):
                os.kill(pid, signal.SIGKILL)


def _is_marked(process: Path, mark: bytes) -> bool:
    """Return whether the process has the run's mark in its environment and is not a shared SSH connection."""
    try:
        is_of_the_run = mark in (process / "environ").read_bytes().split(b"\0")
        return is_of_the_run and not (process / "cmdline").read_bytes().startswith(b"ssh: ")
    except OSError:
        return False


def _end(task: Task, watch: _Watch, result: Result, stdout: Path) -> dict[str, Any]:
    """Decide how the run ended, and return the Result fields `state` and `why`."""
    if watch.state and result.rc != 0:
        return {"state": watch.state, "why": watch.why}
    if result.rc == 0 and result.report and result.report.state == "workload_down":
        return {"state": "workload_down", "why": result.report.summary}
    if result.rc == 0:  # includes a run that finished before it could be stopped
        why = result.report.verdict if result.report else ""
        return {"state": "changed" if result.changed else "healthy", "why": why}
    if result.report and result.report.is_broken:
        return {"state": "broken", "why": result.report.summary}
    if result.report and result.report.state == "not_proven" and result.report.ending in watch.failed:
        return {"state": "unproven", "why": result.report.ending}  # the last failure was only this verdict
    why = watch.failed or _preflight(task) or _last_lines(stdout)
    return {"state": "failed", "why": f"ansible-playbook ended with rc {result.rc}: {why}"}


def _last_lines(stdout: Path) -> str:
    """Return Ansible's first error with its place, or else its last line, to explain a failure outside any task."""
    try:
        text = _CONTROL.sub("", stdout.read_text(encoding="utf-8", errors="replace"))
    except OSError:
        return "it left no output"
    lines = [line.strip() for line in text.splitlines() if line.strip()]
    errors = [line for line in lines if line.startswith(("[ERROR]", "ERROR!"))]
    if not errors:
        return lines[-1] if lines else "it said nothing"
    origins = [line for line in lines[lines.index(errors[0]) :] if line.startswith("Origin: ")]
    return " ".join([errors[0], *origins[:1]])


def _reduce_environment() -> None:
    """Keep only the environment variables that Ansible and ssh need, with this Python's directory first on PATH."""
    kept = {k: v for k, v in os.environ.items() if k in _ENVIRONMENT or k.startswith(("ANSIBLE_", "LC_"))}
    beside = os.path.dirname(sys.executable)
    os.environ.clear()
    os.environ.update(kept, PATH=f"{beside}:{kept.get('PATH', os.defpath)}")


def _ansible(task: Task) -> dict[str, str]:
    """Return the ANSIBLE_* variables for an unattended run."""
    # Never prompt for a host key. ssh takes an option's first value, so no inventory can override these options.
    ssh = ["-o StrictHostKeyChecking=yes"]
    if task.job.known_hosts:
        ssh.append(f"-o UserKnownHostsFile={task.job.known_hosts}")
    ssh.append(_ssh_args(task.settings.ansible_config))
    chosen = {
        "ANSIBLE_HOST_KEY_CHECKING": "True",  # ansible-runner would switch it off
        _STRICT: "True",
        "ANSIBLE_NOCOLOR": "True",
        "ANSIBLE_SSH_ARGS": " ".join(ssh),
    }
    if task.settings.ansible_config:
        chosen["ANSIBLE_CONFIG"] = str(task.settings.ansible_config)
    if task.job.ssh_key:
        chosen["ANSIBLE_PRIVATE_KEY_FILE"] = str(task.job.ssh_key)
    return chosen


def _ssh_args(config: Path | None) -> str:
    """Return the ssh arguments that Ansible would use: from the environment, ansible.cfg, or its default."""
    found = ConfigParser(interpolation=None, inline_comment_prefixes=(";",))
    with suppress(ConfigError, OSError):
        found.read(config or find_ini_config_file() or (), encoding="utf-8")
    usual = found.get("ssh_connection", "ssh_args", fallback="-C -o ControlMaster=auto -o ControlPersist=60s")
    return os.environ.get("ANSIBLE_SSH_ARGS", usual)
