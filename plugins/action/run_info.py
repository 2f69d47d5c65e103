# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Lists the runs that changed a node, from their journals on the node."""

from __future__ import annotations

import base64
from typing import Any

from ansible.errors import AnsibleError
from ansible.utils.display import Display

from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._repair.undo.run_undo import SCRIPTS, undo_in
from ..plugin_utils._repair.undo.undo import CERTIFICATES, changes_of, outlook, repairs_of, title_of
from ..plugin_utils._report.runs_table import runs_table
from ..plugin_utils._report.terminal import printed, width
from ..plugin_utils._run.options import check_options

__all__ = ["ActionModule"]


class ActionModule(StepBase):
    """See plugins/modules/run_info.py."""

    KIND = "run_info"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Return this node's runs or, with `show: all`, print the runs already read from all nodes."""
        check_options("run_info", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        show = self._task.args.get("show", "node")
        if show == "all":
            noted = {str(host): self.store.note(f"runs {host}") for host in variables.get("ansible_play_hosts_all", ())}
            _show({host: runs for host, runs in noted.items() if runs is not None})
            return {"changed": False}
        try:
            runs = [self._run(name, text) for name, text in sorted(self._ask({"do": "list"}).items())]
        except AnsibleError as error:
            return {"changed": False, "runs": [], "failed": True, "msg": f"the runs of this node are unknown: {error}"}
        self.store.put_note(f"runs {self.host}", runs)
        if show == "node":
            _show({self.host: runs})
        return {"changed": False, "runs": runs, "failed": False, "msg": f"{len(runs)} runs"}

    def _ask(self, args: dict[str, Any]) -> dict[str, str]:
        answer = self.pipe(SCRIPTS, args, 120)
        if not answer.done:
            raise AnsibleError(answer.why)
        return answer.values

    def _run(self, name: str, text: str) -> dict[str, Any]:
        """Return one run's size, its repairs and whether each can be undone, from the node's answer."""
        size, __, packed = text.partition(" ")
        kib = int(size) if size.isdigit() else 0
        if packed.startswith("! "):
            return {"run": name, "kib": kib, "repairs": [], "undo": {packed.removeprefix("! "): "unknown"}}
        changes = changes_of(base64.b64decode(packed).decode(errors="replace"))
        kinds = repairs_of(changes)
        # The journal does not say whether the earlier certificates have expired, or were replaced again since.
        kept = dict(undo_in(self._ask({"do": "tell", "id": name}), ()).kept) if CERTIFICATES in kinds else {}
        undo = {title_of(kind): outlook(kind, changes, kind == CERTIFICATES and kind in kept) for kind in kinds}
        return {"run": name, "kib": kib, "repairs": list(undo), "undo": undo}


def _show(by_host: dict[str, list[dict[str, Any]]]) -> None:
    if by_host:
        Display().display(printed(runs_table(by_host, width())))
