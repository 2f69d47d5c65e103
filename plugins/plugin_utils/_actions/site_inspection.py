"""Read a site's checks from the inventory, and run the checks on the nodes."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleActionFail, AnsibleError

from .._diagnose.accepted import ACCEPT
from .._diagnose.common.enumerations import briefly
from .._diagnose.site_findings import applies
from .._inspect.site_checks.definitions import SiteCheck, is_checks_variable, read_checks, too_many
from .._inspect.site_checks.site import SiteResult, parse, site_probe
from .._run.groups import groups_of, hosts_of
from .._run.settings.host_variables import evaluated, of_the_play, raw_variables
from .._run.store import RunStore
from .._run.variables import setting
from .._transport.waiting import adopt_factor, scaled
from .._typed.values import nearest
from ..model import Cluster
from .inspection import in_parallel, overrides_of, run_probe

__all__ = ["has_site_checks", "load_site_checks", "run_site_checks", "undefined_acceptances"]

_NOTE = "site-checks"
_AT_ONCE = 20


def load_site_checks(templar: Any, task_vars: Mapping[str, Any], hosts: Mapping[str, Mapping[str, Any]]) -> list[str]:
    """Save the checks of the hosts in the run store, and return the errors. hosts: the result of raw_variables."""
    of_play = dict.fromkeys(of_the_play(task_vars, filter(is_checks_variable, map(str, task_vars))), task_vars)
    checks: dict[str, list[SiteCheck]] = {}
    errors: dict[str, list[str]] = {}
    for host, own in hosts.items():
        values = {}
        for name, source in (of_play | {name: own for name in own if is_checks_variable(str(name))}).items():
            try:
                values[name] = source[name]
                if not too_many(values):  # thousands of templates would take minutes
                    values[name] = evaluated(templar, source, [name])[name]
            except AnsibleError:  # its message may quote a command with a secret
                values.pop(name, None)
                hint = "define the variables that the template uses, or mark text with literal braces as !unsafe"
                errors.setdefault(f"{name} has a template that cannot be evaluated: {hint}", []).append(host)
        checks[host], invalid = read_checks(values)
        for error in invalid:
            errors.setdefault(error, []).append(host)
    RunStore.of_this_run().put_note(_NOTE, None if errors else checks)
    return [f"in the variables of {briefly(names)}: {error}" for error, names in errors.items()]


def undefined_acceptances(templar: Any, task_vars: Mapping[str, Any]) -> list[str]:
    """Return a warning for each accepted finding of a site's check that no host defines. Load the checks first."""
    if (defined := RunStore.of_this_run().note(_NOTE)) is None:
        return []
    codes = sorted({check.code for checks in defined.values() for check in checks})
    accepted = dict.fromkeys(entry["code"] for entry in setting(templar, task_vars, ACCEPT) or ())
    return [
        f"{ACCEPT} contains {code}, which no check defines, so the entry has no effect. "
        + (f"Did you mean {meant}?" if (meant := nearest(code, codes)) else "Correct or remove it")
        for code in accepted
        if code.startswith("site.") and code not in codes
    ]


def has_site_checks(store: RunStore) -> bool:
    """Tell whether a host may have a check. In a playbook without preflight, they are not loaded yet."""
    defined = store.note(_NOTE)
    return defined is None or any(defined.values())


def run_site_checks(action: Any, task_vars: Mapping[str, Any], cluster: Cluster) -> dict[str, list[SiteResult]]:
    """Return the results by host. A node without a check is not contacted."""
    store, defined = RunStore.of_this_run(), _defined(action, task_vars)
    due = {n.name: [check for check in defined.get(n.name, ()) if applies(check, n, cluster)] for n in cluster.hosts}
    hosts = [host for host, checks in due.items() if checks]

    def inspect(host: str) -> None:
        store.put_note(f"site-results-{host}", _ask(action, task_vars, host, due[host]))

    in_parallel(hosts, inspect, _AT_ONCE)
    return {host: store.note(f"site-results-{host}") for host in hosts}


def _defined(action: Any, task_vars: Mapping[str, Any]) -> dict[str, list[SiteCheck]]:
    """Return the checks that preflight has loaded, or load them for a playbook without preflight."""
    store = RunStore.of_this_run()
    if store.note(_NOTE) is None:
        hosts = raw_variables(task_vars, hosts_of(groups_of(task_vars)))
        if errors := load_site_checks(action._templar, task_vars, hosts):
            raise AnsibleActionFail("; ".join(errors))
    return dict(store.note(_NOTE))


def _ask(action: Any, task_vars: Mapping[str, Any], host: str, checks: list[SiteCheck]) -> list[SiteResult]:
    """Run the site checks on the host and return their results."""
    adopt_factor(action, task_vars)
    script = site_probe(checks, overrides_of(action, host, task_vars), scaled(1))
    # The task's own connection is not used, because judge may be delegated to the controller.
    answer = run_probe(action, host, task_vars, script, None, is_connected=False)
    if isinstance(answer, str):
        return [SiteResult(check, answer) for check in checks]
    return parse(checks, str(answer.get("stdout", "")))
