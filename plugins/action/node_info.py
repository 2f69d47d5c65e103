# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Looks at a node and leaves its facts in the run's store."""

from __future__ import annotations

from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase

from ..plugin_utils._actions.inspection import inspect_hosts, inspect_outdated
from ..plugin_utils._diagnose.common.node_gates import EXPECTED_DOWN, expected_down
from ..plugin_utils._inspect.boot.boot import BOOT
from ..plugin_utils._run.groups import control_plane, groups_of
from ..plugin_utils._run.loaded_files import refuse_misread
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.preload import preload
from ..plugin_utils._run.store import RunStore
from ..plugin_utils._run.variables import setting
from ..plugin_utils.model import LAYERS

preload()


class ActionModule(ActionBase):
    """Read-only in every mode. An unreachable host is a fact of the result, never a failed task."""

    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Inspect the host or all of its batch and, with `control_plane`, the control plane outside that batch."""
        check_options("node_info", self._task.args)
        result: dict[str, Any] = super().run(tmp, task_vars)
        args, variables = self._task.args, task_vars or {}
        refuse_misread(self, variables)
        host = str(args.get("host") or variables.get("inventory_hostname", ""))
        asked = tuple(s for s in LAYERS if s in (args.get("sections") or LAYERS))
        if boolean(args.get("next_boot", False)):
            RunStore.of_this_run().put_note(BOOT, True)
        others = _other_masters(host, variables) if boolean(args.get("control_plane", False)) else []
        max_age = float(args.get("max_age") or 0)
        down = expected_down({EXPECTED_DOWN: setting(self._templar, variables, EXPECTED_DOWN)})
        if boolean(args.get("all_hosts", False)):
            hosts = [str(name) for name in variables.get("ansible_play_batch") or () if name not in down]
            inspected = inspect_outdated(self, [*hosts, *others], variables, asked, max_age)
            return {**result, "changed": False, "inspected": inspected}
        if host in down:
            if others:
                inspect_hosts(self, others, variables, asked, max_age)
            return {
                **result,
                "changed": False,
                "host": host,
                "reachable": False,
                "why": "it is expected down",
                "sections": {},
            }
        node, size = inspect_hosts(self, [host, *others], variables, asked, max_age)
        return {
            **result,
            "changed": False,
            "host": host,
            "reachable": node.reachable,
            "why": node.why,
            "complete": node.complete,
            "bytes": size,
            "sections": node.sections,
        }


def _other_masters(host: str, variables: dict[str, Any]) -> list[str]:
    """Return the masters and etcd hosts outside this batch if `host` is the batch's first host, else []."""
    batch = variables.get("ansible_play_batch") or [host]
    masters = control_plane(groups_of(variables))
    return [str(name) for name in masters if name not in batch] if host == batch[0] else []
