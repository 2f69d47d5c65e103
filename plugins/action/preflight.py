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

from ..plugin_utils._actions.site_look import load_site_checks, undefined_acceptances
from ..plugin_utils._report.colours import colour_of
from ..plugin_utils._report.interrupted import left_behind
from ..plugin_utils._run.command_line import unknown_tags
from ..plugin_utils._run.groups import groups_of, hosts_of, misspelt_groups, unknown_groups
from ..plugin_utils._run.loaded_files import loaded_tags, misread
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.preflight import OF_THE_RUN, outside, problems, strategy_problems, unreadable
from ..plugin_utils._run.variables import VARIABLES, misspelt, setting, typed

# A path may be a template of what only its own host or a later task knows.
_CHECKED = tuple(name for name, kind in VARIABLES.items() if kind not in ("text", "checks"))


class ActionModule(ActionBase):
    """Fails with one sentence for each problem."""

    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check the inventory and the variables, without contacting a node."""
        check_options("preflight", self._task.args)
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        groups, hosts = groups_of(variables), variables.get("hostvars", {})
        own: dict[str, dict[str, Any]] = {}
        names = set(variables)
        of_hosts = {host: hosts[host] for host in hosts_of(groups)}
        for host, given in of_hosts.items():
            own[host] = self._values_of(host, hosts)
            names.update(given)
        # Play variables are not in hostvars.
        of_play = {name: setting(self._templar, variables, name) for name in _CHECKED if name in variables}
        found = misread(self) or unreadable([of_play, *own.values()]) or unknown_groups(variables)
        warnings = misspelt(map(str, names))
        tags = [*variables.get("ansible_run_tags", ()), *variables.get("ansible_skip_tags", ())]
        if set(tags) - {"all"}:
            warnings += unknown_tags(tags, loaded_tags(self._loader))
        allow = self._task.args.get("allow", [])
        if not found and not boolean(self._task.args.get("variables_only", False)):
            inside = variables.get("ansible_play_hosts_all") or []
            limit = str(context.CLIARGS.get("subset") or "")
            found = problems(groups, allow, core_version, own)
            found += outside(groups, inside, limit) if not found else []
            found += strategy_problems(str(C.DEFAULT_STRATEGY))
            found += load_site_checks(self._templar, variables, of_hosts)
            warnings += [*misspelt_groups(variables), *undefined_acceptances(self._templar, variables)]
            for line in left_behind():
                Display().display(line.text, color=colour_of(line.tone))
        for sentence in warnings:
            Display().warning(sentence)
        if found:
            return {**result, "failed": True, "problems": found, "msg": "Nothing was done: " + "; ".join(found)}
        return {**result, "changed": False, "problems": [], "allow": typed("kuberevive_allow", allow) or []}

    def _values_of(self, host: str, hosts: Any) -> dict[str, Any]:
        """Return the checked variables of a host. Read through hostvars, a template could not use hostvars itself."""
        raw = hosts.raw_get(host)
        templar = self._templar.copy_with_new_env(available_variables={**raw, "hostvars": hosts})
        return {name: templar.template(raw[name]) for name in (*OF_THE_RUN, *_CHECKED) if name in raw}
