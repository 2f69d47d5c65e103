# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""See DOCUMENTATION."""

from __future__ import annotations

DOCUMENTATION = r"""
name: operator
type: stdout
short_description: One line for each repair and node, and the report as the last thing on the screen
version_added: 1.0.0
author: The Kuberevive engineers (@kuberevive)
description:
  - Prints what was done on which node as soon as it is done, and what failed, in one sentence each.
  - Tasks of this collection without a result for the operator are not printed. An unhealthy cluster is the verdict of
    the report, not a failed task.
  - In a play of your own, it also prints what a repair would do under C(--check), and the run ends with the recap.
  - Other tasks, and all tasks with C(-v), are printed as P(ansible.builtin.default#callback) does.
requirements:
  - Set C(stdout_callback = kuberevive.cluster.operator) in C(ansible.cfg).
extends_documentation_fragment:
  - default_callback
  - result_format_callback
"""

import atexit
import os
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.plugins.callback.default import CallbackModule as AnsiblesOwn

from ..plugin_utils._report.colours import colour_of
from ..plugin_utils._report.progress import event, layer_of
from ..plugin_utils._report.terminal import Tone
from ..plugin_utils._run.task_results import failure_of, parts

# The result of these actions is about the whole cluster, so it is printed without a host.
_OF_ALL_HOSTS = (".cluster_nodes", ".backup", ".shutdown")
_OURS = "kuberevive.cluster."


class CallbackModule(AnsiblesOwn):  # type: ignore[misc]  # Ansible has no type information
    """Prints short lines for this collection's tasks. Other tasks, and all with -v, get Ansible's default output."""

    CALLBACK_VERSION = 2.0
    CALLBACK_TYPE = "stdout"
    CALLBACK_NAME = "kuberevive.cluster.operator"

    def __init__(self) -> None:
        super().__init__()
        self._started: dict[tuple[str, str], float] = {}
        # The task names of unfinished repairs, by host and task id.
        self._running: dict[tuple[str, str], str] = {}
        self._process = os.getpid()
        atexit.register(self._interrupted)
        self._is_inspected = False
        self._has_others = False
        self._is_in_sites_play = False

    def is_ours(self, task: Any) -> bool:
        """Return True if the task gets the short output: it belongs to this collection, and -v is off."""
        role = getattr(task, "_role", None)
        action, of_role = str(task.action), str(role.get_name()) if role is not None else ""
        ours = action.startswith(_OURS) or of_role.startswith(_OURS) or action.endswith("meta")
        self._has_others |= not ours
        return ours and not self._display.verbosity

    def v2_playbook_on_play_start(self, play: Any) -> None:
        """Remember the play, which the default callback needs, and print its banner only with -v."""
        self._play = play
        self._is_in_sites_play = not _is_our_play(play)
        self._has_others |= self._is_in_sites_play
        if self._display.verbosity:
            super().v2_playbook_on_play_start(play)

    def v2_playbook_on_task_start(self, task: Any, is_conditional: bool) -> None:
        """Announce the first inspection, because it takes a while."""
        if not self.is_ours(task):
            super().v2_playbook_on_task_start(task, is_conditional)
        elif str(task.action) == f"{_OURS}node_info" and not self._is_inspected:
            self._is_inspected = True
            self._say("inspect", "", "inspecting the nodes")

    def v2_runner_on_start(self, host: Any, task: Any) -> None:
        """Record when the task began on the host, and whether the task is a repair."""
        place = str(host), str(task._uuid)
        self._started[place] = time.monotonic()
        if str(task.action) == f"{_OURS}step":
            self._running[place] = str(task.get_name()).removeprefix("kuberevive.cluster.survey : ")
        if not self.is_ours(task):
            super().v2_runner_on_start(host, task)

    def v2_runner_on_ok(self, result: Any) -> None:
        """Print one line for a finished repair or another change."""
        host, task, data = parts(result)
        seconds = self._end(host, task)
        if not self.is_ours(task):
            super().v2_runner_on_ok(result)
            return
        self._handle_warnings(data)
        done = data.get("kuberevive") or {}
        if done.get("state") == "done":
            text = f"done: {done['title']}" if data.get("changed") else done["msg"]
            self._say(layer_of(done["kind"]), host, text, seconds)
        elif done.get("state") == "would" and self._is_in_sites_play:  # our playbooks list these in their report
            self._say(layer_of(done["kind"]), host, done["msg"])
        elif str(task.action).endswith(_OF_ALL_HOSTS) and data.get("changed"):
            self._say("", "", data["msg"])
        elif str(task.action) == "ansible.builtin.debug":  # a role's message for the operator, as a list of lines
            for line in data["msg"]:
                self._say("", "", line)
        elif (data.get("changed") and not done) or (str(task.action).endswith(".evidence") and data.get("path")):
            self._say("", host, _sentence(task, data, "changed"))

    def v2_runner_on_failed(self, result: Any, ignore_errors: bool = False) -> None:
        """Print why the task failed, and where the backup is."""
        host, task, data = parts(result)
        seconds = self._end(host, task)
        if not self.is_ours(task):
            super().v2_runner_on_failed(result, ignore_errors)
            return
        self._handle_warnings(data)
        done = data.get("kuberevive") or {}
        if done:
            backup = f"; saved files: {done['backup']}" if done.get("backup") else ""
            text = f"{done['state']}: {done['msg']}{backup}"
            self._say(layer_of(done["kind"]), host, text, seconds, "critical")
        elif str(task.action) != "ansible.builtin.fail":  # `fail` only sets the exit code after the report
            where = "" if str(task.action).endswith((".backup", ".shutdown")) else host
            self._say("", where, _sentence(task, data, failure_of(data) or "failed"), tone="critical")

    def v2_runner_on_unreachable(self, result: Any) -> None:
        """Print why the host is unreachable."""
        host, task, data = parts(result)
        self._end(host, task)
        if not self.is_ours(task):
            super().v2_runner_on_unreachable(result)
            return
        self._say("", host, f"unreachable: {data.get('msg')}", tone="critical")

    def v2_runner_on_skipped(self, result: Any) -> None:
        """Hide the skipped tasks of this collection."""
        host, task, __ = parts(result)
        self._end(host, task)
        if not self.is_ours(task):
            super().v2_runner_on_skipped(result)

    def v2_playbook_on_stats(self, stats: Any) -> None:
        """Hide the recap, so that the report comes last, unless other plays or tasks ran, or -v is on."""
        self._running.clear()
        if self._has_others or self._display.verbosity:
            super().v2_playbook_on_stats(stats)

    def _interrupted(self) -> None:
        """Print at exit which repairs were interrupted, and how to continue."""
        if not self._running or os.getpid() != self._process:
            return
        repairs = ", ".join(f"{host} ({name})" for (host, __), name in self._running.items())
        self._say("", "", f"Interrupted during a repair of {repairs}.", tone="critical")
        self._say(
            "",
            "",
            "The nodes end the running script by themselves. Run the same command again to continue: it first "
            "inspects every node, and it tests a change that was to be taken back unless it helps.",
        )

    def _end(self, host: str, task: Any) -> float:
        """Mark the task as finished on the host, and return its duration in seconds."""
        self._running.pop((host, str(task._uuid)), None)
        now = time.monotonic()
        return now - self._started.get((host, str(task._uuid)), now)

    def _say(self, layer: str, host: str, text: str, seconds: float = 0, tone: Tone = "") -> None:
        for line in event(layer, host, str(text), seconds, tone):
            self._display.display(line.text, color=colour_of(line.tone))


def _is_our_play(play: Any) -> bool:
    """Tell whether the play is in a playbook of this collection, in any copy of it."""
    folder = Path(str(play.get_path()).rpartition(":")[0]).resolve().parent
    return folder.name == "playbooks" and (folder.parent / "roles" / "survey" / "tasks" / "steps.yml").is_file()


def _sentence(task: Any, data: dict[str, Any], result: str) -> str:
    """Return the message of one of our actions or of an assertion; for other tasks, "task name: result"."""
    action = str(task.action)
    has_own = data.get("msg") and (action.startswith(_OURS) or action == "ansible.builtin.assert")
    return str(data["msg"] if has_own else f"{task.name}: {result}")


def _of_others(name: str) -> Callable[..., None]:
    """Build a handler that passes the event to the default callback, unless the task gets the short output."""

    def on_event(self: CallbackModule, subject: Any, *args: Any) -> None:
        task = getattr(subject, "task", None) or getattr(subject, "_task", None) or subject
        if not self.is_ours(task):
            getattr(AnsiblesOwn, name)(self, subject, *args)

    return on_event


def _verbose(name: str) -> Callable[..., None]:
    def on_event(self: CallbackModule, *args: Any) -> None:
        if self._display.verbosity:
            getattr(AnsiblesOwn, name)(self, *args)

    return on_event


for _name in (
    "v2_playbook_on_cleanup_task_start",
    "v2_playbook_on_handler_task_start",
    "v2_playbook_on_include",
    "v2_playbook_on_notify",
    "v2_runner_item_on_failed",
    "v2_runner_item_on_ok",
    "v2_runner_item_on_skipped",
    "v2_runner_retry",
):
    setattr(CallbackModule, _name, _of_others(_name))
for _name in (
    "v2_playbook_on_no_hosts_matched",
    "v2_playbook_on_no_hosts_remaining",
    "v2_playbook_on_start",
):
    setattr(CallbackModule, _name, _verbose(_name))
