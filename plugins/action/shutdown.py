# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Stops the workloads and the control plane in order, and switches all machines off."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from datetime import date, datetime, timedelta, timezone
from typing import Any

from ansible import context
from ansible.errors import AnsibleError
from ansible.utils.vars import load_extra_vars

from ..plugin_utils._actions.screen import say
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._diagnose.common.enumerations import briefly
from ..plugin_utils._diagnose.common.node_gates import EXPECTED_DOWN
from ..plugin_utils._diagnose.common.sizes import counted
from ..plugin_utils._procedures.shutdown.conduct import Conductor, Wish
from ..plugin_utils._procedures.shutdown.crew import Crew
from ..plugin_utils._procedures.shutdown.order import LEAST
from ..plugin_utils._report.calendar.calendar import calendar
from ..plugin_utils._report.terminal import Tone, plain
from ..plugin_utils._run import call, run_lock
from ..plugin_utils._run.groups import control_plane, groups_of, hosts_of
from ..plugin_utils._run.options import check_options
from ..plugin_utils._run.rerun import mention
from ..plugin_utils._run.task_results import rejection
from ..plugin_utils._run.variables import setting
from ..plugin_utils._typed.values import DAYS, SECONDS, amount, calendar_day, listed, truth, whole

__all__ = ["ActionModule"]

_CONFIRM = "kuberevive_shutdown_confirm"
_FORCE = "kuberevive_shutdown_force"
_STORAGE = "kuberevive_storage_namespaces"
_CALLED = "shutdown called"  # the note with the time at which the deadline began
_ASKED = 3  # masters whose API servers are asked


class ActionModule(StepBase):
    """See plugins/modules/shutdown.py."""

    KIND = "shutdown"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Check the request, or carry it out."""
        check_options("shutdown", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        self.forget_own_connection()
        try:
            try:
                wish = self._wish()
            except AnsibleError as error:
                return rejection(plain(f"Nothing was stopped: {error}"))
            if self._task.args.get("do") == "check":
                return {"changed": False, "prepares": not wish.within and not self._is_given(_FORCE)}
            crew = Crew(self, wish.addresses, wish.masters)
            try:
                return self._stop(Conductor(crew, wish, _say), wish)
            finally:
                crew.dismiss()
        except AnsibleError as error:
            return {"changed": False, "failed": True, "msg": plain(f"Nothing was stopped: {error}")}
        finally:
            self.leave()

    def _is_given(self, name: str) -> bool:
        """Tell whether a switch is on in the command line. An inventory must not say yes for every later call."""
        try:
            return truth(load_extra_vars(self._loader).get(name, False))
        except ValueError as error:
            raise AnsibleError(f"{name} must be {error}") from None

    def _wish(self) -> Wish:
        """Read the options. Raise AnsibleError for a request that cannot be met."""
        groups, args = groups_of(self.variables), self._task.args
        within, hosts = _deadline(args.get("within")), hosts_of(groups)
        back_on = _day(args.get("back_on"), datetime.now(timezone.utc).date())
        if within and back_on:
            raise AnsibleError("with a deadline nothing is checked, so leave out the day of return")
        if limit := context.CLIARGS.get("subset"):
            raise AnsibleError(
                f"a shutdown is for the whole cluster, so leave out --limit {limit}. To switch off one node, "
                f"ask {mention('check-reboot')} with --limit, and drain that node"
            )
        if not groups.get("masters"):
            raise AnsibleError("the inventory has no control plane node: name their group 'masters'")
        if args.get("do") != "check" and (others := set(hosts) - set(self.batch)):
            raise AnsibleError(f"a shutdown is for the whole cluster, but the play lacks {briefly(sorted(others))}")
        if within and not self._task.check_mode and not self._is_given(_CONFIRM):
            raise AnsibleError(f"with a deadline nothing is asked, so add {_option(_CONFIRM, '--yes')}")
        if not self.store.note(_CALLED):
            called = call.current()
            self.store.put_note(_CALLED, called.began if called else self.store.directory.parent.stat().st_ctime)
        return Wish(
            self.store.run_id,
            time.monotonic() - (time.time() - self.store.note(_CALLED)),
            within,
            back_on.isoformat() if back_on else None,
            {host: str(self.variables["hostvars"][host].get("ansible_host", host)) for host in hosts},
            tuple(groups["masters"][:_ASKED]),
            tuple(control_plane(groups)),
            frozenset(setting(self._templar, self.variables, EXPECTED_DOWN) or ()),
            _namespaces(args.get("storage_namespaces")),
        )

    def _stop(self, conductor: Conductor, wish: Wish) -> dict[str, Any]:
        """Show the plan. Carry it out if the operator has said yes, and nothing speaks against it."""
        conductor.survey()
        if foreign := next((survey for survey in conductor.surveys if survey.foreign), None):
            raise AnsibleError(f"{foreign.host}: {foreign.foreign}")
        concerns = [*filter(None, self._task.args.get("concerns") or ()), *self._concerns(conductor, wish)]
        lacks = ""
        if names := conductor.unlisted():
            lacks = f"the inventory lacks {briefly(names)}, which would keep running without storage and control plane"
            if not wish.within:
                raise AnsibleError(f"{lacks}: add them, or let {mention('make-inventory')} write a new inventory")
            concerns.append(lacks)
        _say("", "The order, with the latest end of each step:", "")
        for line in conductor.plan():
            _say("", line, "")
        for concern in concerns:
            _say("", f"Warning: {concern}", "warning")
        if self._task.check_mode:
            ending = f"A shutdown would meet {counted(concerns, 'warning')}." if concerns else ""
            return {
                "changed": True,
                "ending": ending,
                "lines": concerns,
                "msg": "Nothing was stopped: this is a check.",
            }
        is_doubted = bool(concerns) and not wish.within and not self._is_given(_FORCE)
        if is_doubted or not self._is_given(_CONFIRM):
            return self._unconfirmed(concerns, is_doubted)
        if not wish.within:
            self._lock([survey.host for survey in conductor.surveys if survey.host in self.masters])
        conductor.stop()
        if problems := [*filter(None, [lacks]), *conductor.problems]:
            return {"changed": True, "failed": True, "msg": plain(f"Not all went well: {'; '.join(problems)}")}
        return {
            "changed": True,
            "ending": "",
            "msg": f"The cluster is stopped. With power back, run {mention('recover-power-loss')}.",
        }

    def _concerns(self, conductor: Conductor, wish: Wish) -> Iterator[str]:
        """Yield what speaks against the shutdown, apart from the inventory."""
        yield from conductor.unreached()
        if names := [survey.host for survey in conductor.surveys if not survey.is_listed]:
            yield f"the container runtime of {briefly(names)} does not answer, so only the power-off stops its pods"
        if names := conductor.unused_namespaces():
            yield f"{_STORAGE} has {briefly(names)}, where no pod runs: check the spelling"
        if conductor.roll is None:
            yield "no API server has answered in time, so it is unknown whether the inventory has all nodes"
        if wish.back_on and not self._is_given(_FORCE):
            yield from self._expiring(date.fromisoformat(wish.back_on))

    def _expiring(self, day: date) -> Iterator[str]:
        """Yield a concern if certificates end before that day is over. A kubelet only renews its own while it runs."""
        found = calendar(self.cluster_known(), ())
        rows = [row for row in found.rows if row.relied_on and row.not_after and row.not_after.date() <= day]
        if rows:
            first = f"{rows[0].path} of {rows[0].node} on {rows[0].not_after:%Y-%m-%d}"
            yield (
                f"the cluster would not come back by itself on {day}: {counted(rows, 'certificate')} will have "
                f"expired, first {first}. Run {mention('renew-certificates')} with "
                f"-e kuberevive_renew_within={(day - found.now.date()).days + 1} before, "
                f"or {mention('recover-power-loss')} afterwards"
            )
        elif unread := [gap.node for gap in found.unknown if gap.critical]:
            yield f"could not tell whether the certificates of {briefly(sorted(set(unread)))} last until {day}"
        else:
            _say("", f"All certificates last beyond {day}.", "healthy")

    def _unconfirmed(self, concerns: list[str], is_doubted: bool) -> dict[str, Any]:
        """Return the result of a run that lacks a yes. The command prints its message, or asks."""
        needed = [_option(_CONFIRM, "--yes"), *([_option(_FORCE, "--force")] if is_doubted else [])]
        msg = f"Nothing was stopped. To switch the cluster off{' all the same' if is_doubted else ''}, "
        msg += f"run again with {' '.join(needed)}."
        if not call.current():
            _say("", msg, "")
        return {"changed": False, "due": True, "lines": concerns, "ending": msg, "msg": msg}

    def _lock(self, masters: list[str]) -> None:
        """Take the lock of the cluster, or raise AnsibleError: planned work waits for a repair."""
        broken = self.variable("kuberevive_break_lock")
        if masters and (why := run_lock.lock(self.store, masters, 60, self._ask_lock, broken)):
            raise AnsibleError(f"{why}. Run again when it has ended")


def _option(variable: str, flag: str) -> str:
    return flag if call.current() else f"-e {variable}=true"


def _namespaces(value: object) -> frozenset[str]:
    """Read the namespaces with storage. A name that matches nothing would let that storage stop too early."""
    try:
        names = listed(value)
    except ValueError as error:
        raise AnsibleError(f"{_STORAGE} must be {error}") from None
    for name in names:
        if not re.fullmatch(r"[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?", name):
            raise AnsibleError(
                f"{_STORAGE} has {name!r}, which cannot be the name of a namespace: use only lower-case letters, "
                "digits and hyphens, and one entry for each name, as in [store-a, store-b]"
            )
    return frozenset(names)


def _deadline(value: object) -> int | None:
    """Read the deadline in seconds, or return None if there is none."""
    if value is None or value == "":
        return None
    try:
        seconds = int(amount(value, SECONDS, ""))
    except ValueError:
        raise AnsibleError(f"the deadline must be a time such as 120s or 5m, not {value!r}") from None
    if seconds < LEAST:
        raise AnsibleError(f"a deadline of {seconds} s cannot be met: an ordered stop needs at least {LEAST} s")
    return seconds


def _day(value: object, today: date) -> date | None:
    """Read the day of return: a date, or a number of days."""
    if value is None or value == "":
        return None
    try:
        text = str(value).strip()
        is_date = len(re.findall("[-/.]", text)) > 1
        day = calendar_day(text) if is_date else today + timedelta(days=whole(text, DAYS))
    except (ValueError, OverflowError):
        raise AnsibleError(f"the day of return must be a date such as {today}, or 14d, not {value!r}") from None
    if day < today - timedelta(days=1):  # the operator's time zone may be behind
        raise AnsibleError(f"the day of return, {day}, has passed: today is {today}")
    return day


def _say(host: str, text: str, tone: Tone) -> None:
    say(plain(text), host=host, tone=tone)
