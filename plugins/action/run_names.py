# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks that the nodes have the earlier runs which the operator has named."""

from __future__ import annotations

import base64
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ..plugin_utils._actions.inspection import in_parallel
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._repair.consents import removals
from ..plugin_utils._repair.undo.run_undo import SCRIPTS
from ..plugin_utils._repair.undo.undo import changes_of, repairs_of
from ..plugin_utils._report.terminal import plain
from ..plugin_utils._run.named_runs import unknown_runs, unmade_repairs
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.task_results import rejection
from ..plugin_utils._run.variables import setting

__all__ = ["ActionModule"]

_AT_ONCE = 20


class ActionModule(StepBase):
    """See plugins/modules/run_names.py."""

    KIND = "run_names"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Fail if the run to undo or one of its repairs does not exist, and warn of names without effect."""
        check_options("run_names", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        run = str(self._task.args.get("run") or "")
        removed = removals(setting(self._templar, variables, "kuberevive_allow") or [])
        hosts = [str(host) for host in variables.get("ansible_play_hosts_all", ())] if run or removed else []
        in_parallel(hosts, self._read_journals, _AT_ONCE)
        journals = {host: self.store.note(f"journals {host}") for host in hosts}
        error, warning = unmade_repairs(run, self._task.args.get("also") or (), journals)
        if error := (unknown_runs([run], journals) or error) if run else "":
            return rejection(plain(f"Nothing was done: {error}"))
        # Only a warning: the same command must work again after the removal.
        unknown = unknown_runs(removed, journals)
        for sentence in filter(None, (warning, unknown and f"backup.remove has no effect, because {unknown}")):
            Display().warning(plain(sentence))
        return {"changed": False, "runs": sorted({name for own in journals.values() for name in own or ()})}

    def _read_journals(self, host: str) -> None:
        """Note the runs of a reachable host, each with its kinds of repair."""
        node = self.store.node(host)
        if node is None or not node.reachable:
            return
        self.after_fork()
        with suppress(AnsibleError):
            if (answer := self.pipe(SCRIPTS, {"do": "list"}, 120, host)).done:
                self.store.put_note(f"journals {host}", {run: _kinds(text) for run, text in answer.values.items()})
        self.leave()


def _kinds(text: str) -> tuple[str, ...]:
    packed = text.partition(" ")[2]
    return () if packed.startswith("! ") else repairs_of(changes_of(base64.b64decode(packed).decode(errors="replace")))
