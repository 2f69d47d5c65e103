# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""See DOCUMENTATION."""

from __future__ import annotations

DOCUMENTATION = r"""
name: results
type: aggregate
short_description: Hand the report of a run to the command that started it
version_added: 1.1.0
author: The Kuberevive engineers (@kuberevive)
description:
  - The command C(kuberevive) enables it, to get the report of its own run wherever that was written. Without the
    command, it does nothing.
"""

import json
from contextlib import suppress
from pathlib import Path
from typing import Any

from ansible.plugins.callback import CallbackBase

from ..plugin_utils._repair import registry
from ..plugin_utils._run import call
from ..plugin_utils._run.store import RunStore
from ..plugin_utils._run.task_results import WRONG_INPUT, failure_of, parts

_OURS = "kuberevive.cluster."
# The keys of a task's result that the command gets.
_KEPT = ("allow", "backup", "backups", "due", "lines", "msg", "path", "public_key", "runs")


class CallbackModule(CallbackBase):  # type: ignore[misc]  # Ansible has no type information
    """Collects results, and writes them at the end of the run."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "aggregate"
    CALLBACK_NAME = "kuberevive.cluster.results"
    CALLBACK_NEEDS_ENABLED = True

    def __init__(self) -> None:
        super().__init__()
        self._report: dict[str, Any] = {}
        self._errors: list[str] = []
        self._actions: dict[str, dict[str, Any]] = {}
        self._phases: set[str] = set()
        self._has_wrong_input = False

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        """Create the results file. If it stays empty, the command knows that Ansible has ended in the middle."""
        if called := call.current():
            Path(called.results).touch()

    def v2_runner_on_ok(self, result: Any) -> None:
        """Keep the result, and read its report at once, before another run in the same directory replaces the file."""
        host, task, data = parts(result)
        if not str(task.action).startswith(_OURS):
            return
        action = str(task.action).removeprefix(_OURS)
        kept = self._actions.setdefault(action, {}).setdefault(host, {})
        kept.update({key: data[key] for key in _KEPT if key in data})
        if data.get("not_written"):
            self._errors.append(str(data["not_written"]))
        written = []
        if action == "judge":
            self._phases.update(data.get("phases", ()))
            if data.get("report"):
                written = [data["report"]]
            elif data.get("not_written"):
                self._report = {}  # an earlier report of this run is outdated
                written = [RunStore.of_this_run().spare_reports / "report.json"]
        elif action == "expiry_calendar" and "judge" not in self._actions:
            written = data.get("files", [])[:1]
        for path in written:
            with suppress(OSError, ValueError):
                self._report = json.loads(Path(path).read_text(encoding="utf-8"))

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Record the error, except that of the `fail` task, which only sets the exit code after the report."""
        host, task, data = parts(result)
        self._has_wrong_input |= bool(data.get(WRONG_INPUT))
        if "public_key" in data:
            self._actions.setdefault("backup", {})[host] = {"public_key": data["public_key"]}
        if str(task.action) != "ansible.builtin.fail":
            self._errors.append(failure_of(data) or f"{task.name} failed")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Record an unreachable host as an error."""
        self.v2_runner_on_failed(result)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Write the results file, with the fields of the command's class Result."""
        if called := call.current():
            registry.load()
            kinds = [name for name, kind in registry.KINDS.items() if kind.phase in self._phases]
            errors = list(dict.fromkeys(self._errors))
            found: dict[str, object] = {
                "report": self._report,
                "errors": errors,
                "actions": self._actions,
                "kinds": kinds,
            }
            found["has_wrong_input"] = self._has_wrong_input
            Path(called.results).write_text(json.dumps(found, default=str), encoding="utf-8")
