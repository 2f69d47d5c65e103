# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Checks the inventory and the run's own variables before any node is touched."""

from __future__ import annotations

from typing import Any

from ansible import constants as C
from ansible import context
from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible.release import __version__ as core_version
from ansible.utils.display import Display

from ..plugin_utils._actions.screen import show
from ..plugin_utils._actions.site_inspection import load_site_checks, undefined_acceptances
from ..plugin_utils._report.interrupted import ADDRESSES, left_behind
from ..plugin_utils._run.command_line import unknown_tags
from ..plugin_utils._run.groups import groups_of, hosts_of, misspelt_groups, unknown_groups
from ..plugin_utils._run.loaded_files import loaded_tags, misread
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.preflight import outside, problems, strategy_problems, unreadable
from ..plugin_utils._run.settings.host_variables import evaluated, of_the_play, raw_variables
from ..plugin_utils._run.settings.places import moved, unexpanded
from ..plugin_utils._run.store import RunStore
from ..plugin_utils._run.task_results import rejection
from ..plugin_utils._run.variables import VARIABLES, misspelt, misspelt_requirements, typed

# A path may be a template of what only its own host or a later task knows.
_CHECKED = tuple(name for name, kind in VARIABLES.items() if kind not in ("text", "checks"))


def _address(host: str, given: dict[str, Any]) -> str:
    """Return where the inventory has the host. A template is not evaluated: it may need what only the host knows."""
    return f"{given.get('ansible_host', host)}:{given.get('ansible_port', '')}"


class ActionModule(ActionBase):
    """Fails with one sentence for each problem."""

    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check the inventory and the variables, without contacting a node."""
        check_options("preflight", self._task.args)
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        groups = groups_of(variables)
        of_hosts = raw_variables(variables, hosts_of(groups))
        own = {host: evaluated(self._templar, given, _CHECKED) for host, given in of_hosts.items()}
        names = set(variables).union(*of_hosts.values())
        # A template of the inventory may need a node's variables, such as inventory_dir, which localhost lacks.
        of_play = evaluated(self._templar, variables, of_the_play(variables, _CHECKED) if own else _CHECKED)
        found = misread(self, variables) or unreadable([of_play, *own.values()]) or unknown_groups(variables)
        found += unexpanded([variables, *of_hosts.values()])
        found += misspelt_requirements([variables, *of_hosts.values()])
        warnings = [*misspelt(map(str, names)), *moved(variables)]
        tags = [*variables.get("ansible_run_tags", ()), *variables.get("ansible_skip_tags", ())]
        if set(tags) - {"all"}:
            warnings += unknown_tags(tags, loaded_tags(self._loader))
        allow = self._task.args.get("allow", [])
        if not allow and own and variables.get("inventory_hostname") not in own:  # localhost is not in their groups
            allow = next(iter(own.values())).get("kuberevive_allow") or []
        if not found and not boolean(self._task.args.get("variables_only", False)):
            inside = variables.get("ansible_play_hosts_all") or []
            limit = str(context.CLIARGS.get("subset") or "")
            found = problems(groups, allow, core_version, own)
            found += outside(groups, inside, limit) if not found else []
            found += strategy_problems(str(C.DEFAULT_STRATEGY))
            found += load_site_checks(self._templar, variables, of_hosts)
            warnings += [*misspelt_groups(variables), *undefined_acceptances(self._templar, variables)]
            addresses = [_address(host, given) for host, given in of_hosts.items()]
            RunStore.of_this_run().put_note(ADDRESSES, addresses)
            show(left_behind(addresses))
        for sentence in warnings:
            Display().warning(sentence)
        if found:
            return {**result, "problems": found, **rejection("Nothing was done: " + "; ".join(found))}
        return {**result, "changed": False, "problems": [], "allow": typed("kuberevive_allow", allow) or []}
