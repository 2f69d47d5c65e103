# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Makes the calendar of the fleet's certificates out of what was observed. Runs once, touches no node."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean
from ansible.plugins.action import ActionBase
from ansible.utils.display import Display

from ..plugin_utils._diagnose.pki.certificates import renew_within
from ..plugin_utils._report import report
from ..plugin_utils._report.calendar import calendar_text
from ..plugin_utils._report.calendar.calendar import Calendar, calendar
from ..plugin_utils._run.diagnosis import cluster_of, settings_of
from ..plugin_utils._run.groups import groups_of, hosts_of
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.store import RunStore


class ActionModule(ActionBase):
    """Read-only for the nodes in every mode; writes files on the control machine."""

    _supports_check_mode = True
    _supports_async = False

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Build the calendar from the run's store, print it and write its files."""
        check_options("expiry_calendar", self._task.args)
        result: dict[str, Any] = super().run(tmp, task_vars)
        variables = task_vars or {}
        quiet = boolean(self._task.args.get("quiet") or False)
        groups = groups_of(variables)
        settings = settings_of(self._templar, variables)
        store = RunStore.of_this_run()
        names = hosts_of(groups)
        # Ignore the predictions of --check: the calendar must list the certificates that really exist.
        cluster = cluster_of(store, groups, settings, False, variables.get("ansible_play_hosts_all") or ())
        try:
            renew_within(cluster)
        except (TypeError, ValueError, OverflowError):
            within = settings.get("kuberevive_renew_within")
            return _wrong(result, f"kuberevive_renew_within must be a number of days, not {within!r}", quiet)
        made = calendar(cluster, names)
        table = calendar_text.as_text(made)
        if not quiet:
            Display().display(table)
        folder = str(self._task.args.get("report_dir") or "")
        try:
            files = _write(Path(folder).expanduser(), made, store.run_id, quiet) if folder else []
        except OSError as error:
            what = "certificates.json" if quiet else "the calendar above"
            return _wrong(result, f"{what} could not be written into {folder}: {error}", quiet)
        if files and not quiet:
            Display().display(f"Report: {' and '.join(files)}")
        return {
            **result,
            "changed": False,
            "table": table,
            "counts": calendar_text.counts(made),
            "could_not_tell": [each.node for each in made.unknown],
            "files": files,
            "ending": calendar_text.ending(made),
        }


def _write(folder: Path, made: Calendar, run_id: str, quiet: bool) -> list[str]:
    files = [report.put(folder, "certificates.json", calendar_text.as_json(made, run_id))]
    return files if quiet else [*files, report.put(folder, "certificates.csv", calendar_text.as_csv(made))]


def _wrong(result: dict[str, Any], sentence: str, quiet: bool) -> dict[str, Any]:
    """Return a failed result, or only a warning with `quiet`, where the run's own report decides the outcome."""
    if not quiet:
        return {**result, "failed": True, "msg": sentence}
    warning = f"The certificate report was not written: {sentence}"
    return {**result, "changed": False, "files": [], "not_written": sentence, "warnings": [warning]}
