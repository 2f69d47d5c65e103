"""Inspect hosts: run the probe over their connections, parse the answers, and save the facts in the run store."""

from __future__ import annotations

import ipaddress
import multiprocessing
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timezone
from functools import partial
from typing import Any, TypeVar

from ansible import context
from ansible.errors import AnsibleError

from .._diagnose.common.node_gates import gone_consent
from .._diagnose.views.etcd_corruption import is_asked_for
from .._inspect.boot.boot import BOOT
from .._inspect.etcd.etcd_earlier import known_already
from .._inspect.probe_script import assemble
from .._run.groups import control_plane, groups_of, roles_of
from .._run.observe import merge, observe, unreachable
from .._run.outdated import IDLE, changed_by, has_just_failed, is_recent
from .._run.store import RunStore
from .._run.variables import setting
from .._transport.channel import ask
from .._transport.reach import reach
from .._transport.waiting import adopt_factor, scaled
from ..model import LAYERS, Node

__all__ = ["in_parallel", "inspect_hosts", "inspect_outdated", "overrides_of", "run_probe"]

T = TypeVar("T")
_PATIENCE = 300  # seconds; the probe stops itself after half of that, if the node responds
# sudo-rs puts its own words before the prompt that Ansible waits for.
_SUDO_RS = "If sudo is sudo-rs there, as from Ubuntu 25.10 on, set ansible_become_exe: sudo.ws for this host"
# Scripts arrive on standard input, so SSH gives them no terminal.
_NO_TTY = ". Add the line `Defaults:USER !requiretty` for this login with visudo there, or log in as root"
# Kubespray's roles set ansible_ssh_common_args; its inventories do not.
_BASTION = (
    " If it is behind the host bastion, set ansible_ssh_common_args: -o ProxyJump=USER@ADDRESS for the cluster's hosts"
)
_OVERRIDES = {
    "KUBELET_CONFIG": "kuberevive_kubelet_config",
    "KUBELET_KUBECONFIG": "kuberevive_kubelet_kubeconfig",
    "MANIFESTS": "kuberevive_manifests_dir",
    "PKI": "kuberevive_pki_dir",
    "RUNTIME_SOCKET": "kuberevive_runtime_socket",
    "SNAPSHOT": "kuberevive_etcd_snapshot",
}


def inspect_hosts(
    action: Any,
    hosts: Sequence[str],
    task_vars: Mapping[str, Any],
    sections: tuple[str, ...] = LAYERS,
    max_age: float = 0,
) -> tuple[Node, int]:
    """Inspect the hosts in parallel. Return the first host's facts and the size of its answer in bytes.

    An unreachable node is a fact, not an error. Facts up to max_age seconds old are reused (the size is then 0), except
    for layers that a step may have changed.
    """
    sections = _with_boot(sections)
    first = _all_at_once(hosts, partial(_inspect, action, task_vars, sections, max_age))
    masters = _masters(task_vars)
    relying = [name for name in masters[1:] if "rbac" in sections and (name in hosts or masters[0] in hosts)]
    if others := [name for name in relying if _has_relied_in_vain(masters[0], name)]:
        _all_at_once(others, partial(_inspect, action, task_vars, sections, 0))
    return first


def inspect_outdated(
    action: Any, hosts: Sequence[str], task_vars: Mapping[str, Any], sections: tuple[str, ...], max_age: float
) -> list[str]:
    """Inspect those hosts whose facts cannot be reused, and return their names. The others cost no process."""
    store, sections = RunStore.of_this_run(), _with_boot(sections)
    inside = set(task_vars.get("ansible_play_hosts_all") or ())
    groups = groups_of(task_vars)
    central = control_plane(groups)
    outdated = []
    for host in hosts:
        known = store.node(host)
        if _due(action, task_vars, known, sections, max_age, central):
            outdated.append(host)
        elif known is not None and known.outside and host in inside:
            store.put_node(replace(known, outside=False))

    def inspect(host: str) -> None:
        try:
            inspect_hosts(action, [host], task_vars, sections, max_age)
        except AnsibleError as error:  # a wrong variable of one host must not cost the report of all
            why = f"its inspection failed before a connection was made: {_one_line(error)}"
            store.put_node(unreachable(host, roles_of(host, groups), why, datetime.now(timezone.utc)))

    in_parallel(outdated, inspect, int(context.CLIARGS.get("forks") or 1))
    return outdated


def _with_boot(sections: tuple[str, ...]) -> tuple[str, ...]:
    """Add the section of the next boot to that of the host, if the run asks about that boot."""
    is_wanted = "host" in sections and BOOT not in sections and RunStore.of_this_run().note(BOOT)
    return (*sections, BOOT) if is_wanted else sections


def in_parallel(hosts: Sequence[str], do: Callable[[str], object], at_once: int = 10) -> None:
    """Call `do` for each host, in parallel batches. It runs in other processes, so it must store its results."""
    for first in range(0, len(hosts), at_once):
        _all_at_once(hosts[first : first + at_once], do)


def _all_at_once(hosts: Sequence[str], inspect: Callable[[str], T]) -> T:
    """Call `inspect` for all hosts at once, and return the first host's result; the rest are in the run store.

    Uses processes, not threads, because a connection's time limit is a signal.
    """
    others = {name: multiprocessing.get_context("fork").Process(target=inspect, args=(name,)) for name in hosts[1:]}
    for process in others.values():
        process.start()
    try:
        first = inspect(hosts[0])
    finally:
        for process in others.values():
            process.join()
    for name, process in others.items():
        if process.exitcode:  # again in this process, so that Ansible shows the error
            inspect(name)
    return first


def _masters(task_vars: Mapping[str, Any]) -> list[str]:
    return groups_of(task_vars).get("masters", [])


def _speaks_for(first: Node, other: Node | None) -> bool:
    """Tell whether the first master read the cluster-wide objects, and seems to be in one cluster with `other`."""
    if first.rbac is None or first.rbac.source != "api":
        return False
    if first.controllers is None or not first.controllers.nodes_listed:
        return False
    if first.etcd and len(first.etcd.members) == 1 and other and other.etcd and other.etcd.here:
        return False
    lists = {frozenset(m.id for m in n.etcd.members) for n in (first, other) if n and n.etcd and n.etcd.members}
    return len(lists) < 2


def _has_relied_in_vain(first: str, host: str) -> bool:
    """Tell whether the host left the cluster-wide objects to the first master, which did not provide them.

    Called after either is inspected, so that the later one decides. Waits for a running inspection of the host.
    """
    store = RunStore.of_this_run()
    with store.locked(f"look-{host}"):
        node, reader = store.node(host), store.node(first)
    return bool(reader and node and node.rbac and node.rbac.skipped and not _speaks_for(reader, node))


def _leaves_cluster_to_first(host: str, known: Node | None, task_vars: Mapping[str, Any]) -> bool:
    """Tell whether this master may skip roles, nodes and leases, because the first master reads them.

    They are the same through every API server.
    """
    masters = _masters(task_vars)
    if host not in masters[1:]:
        return False
    first = RunStore.of_this_run().node(masters[0])
    return _speaks_for(first, known) if first else masters[0] in (task_vars.get("ansible_play_batch") or ())


def _inspect(
    action: Any, task_vars: Mapping[str, Any], sections: tuple[str, ...], max_age: float, host: str
) -> tuple[Node, int]:
    """Inspect one host's outdated layers and store the facts. Return them and the size of the answer."""
    store = RunStore.of_this_run()
    with store.locked(f"look-{host}"):  # two workers may need the same host at once
        known = store.node(host)
        due = _due(action, task_vars, known, sections, max_age, control_plane(groups_of(task_vars)))
        if known is not None and not due:
            node, newest, size = known, known, 0
        else:
            node, size = _ask(action, host, due, task_vars, known)
            newest = merge(known, node)
            node = node if due == sections else newest
        # A later play of the same run may have fewer hosts than --limit allows.
        inside = host in (task_vars.get("ansible_play_hosts_all") or ()) or (known is not None and not known.outside)
        store.put_node(replace(newest, outside=not inside))
    return node, size


def _is_gone(action: Any, host: str, task_vars: Mapping[str, Any]) -> bool:
    """Return whether kuberevive_allow declares that the host is gone."""
    return gone_consent(host) in (setting(action._templar, task_vars, "kuberevive_allow") or ())


def _due(
    action: Any,
    task_vars: Mapping[str, Any],
    known: Node | None,
    asked: tuple[str, ...],
    max_age: float,
    masters: list[str],
) -> tuple[str, ...]:
    """Return the requested layers that must be read again. Steps recorded by --check have changed no node."""
    if known is None or not max_age:
        return asked
    store, now, check_mode = RunStore.of_this_run(), datetime.now(timezone.utc), bool(action._task.check_mode)
    if not known.reachable:
        # Each attempt waits for the timeout of SSH. Yet the host may boot, or a site's own task may bring it back.
        is_idle = store.note(IDLE) and not any(store.steps()) and not any(store.waits())
        is_off = check_mode or _is_gone(action, known.name, task_vars)
        return () if is_off or (is_idle and has_just_failed(known, now, max_age)) else asked
    if not is_recent(known, asked, now, max_age):
        return asked
    if check_mode:
        return ()
    changed = {at: changed_by(store.steps(since=at), known.name, masters) for at in set(map(known.seen, asked))}
    return tuple(layer for layer in asked if layer in changed[known.seen(layer)])


def _ask(
    action: Any, host: str, asked: tuple[str, ...], task_vars: Mapping[str, Any], known: Node | None
) -> tuple[Node, int]:
    """Probe these layers on the host. Return its facts and the size of its answer."""
    groups = roles_of(host, groups_of(task_vars))
    own = task_vars.get("hostvars", {}).get(host, task_vars)
    given = overrides_of(action, host, task_vars)
    given["VERSION"] = known.kubelet.version if known and known.kubelet else ""
    if "etcd" in asked and {"masters", "etcd"} & set(groups):
        given |= _etcd_settings(action, known, task_vars)
    given["CLUSTER"] = "known" if "rbac" in asked and _leaves_cluster_to_first(host, known, task_vars) else ""
    adopt_factor(action, task_vars)
    script = assemble(asked, given, scaled(1))
    sent = datetime.now(timezone.utc)
    answer = run_probe(action, host, task_vars, script, known, is_connected=host == task_vars.get("inventory_hostname"))
    if isinstance(answer, str):
        has_bastion = "bastion" in task_vars.get("groups", {}).get("all", ()) and "ansible_ssh_common_args" not in own
        return unreachable(host, groups, answer + _BASTION if has_bastion else answer, datetime.now(timezone.utc)), 0
    received = datetime.now(timezone.utc)
    text = str(answer.get("stdout", ""))
    if answer.get("rc") and "@kuberevive" not in text:
        why = _one_line(answer.get("stderr") or text or f"the probe failed with exit code {answer.get('rc')}")
        return unreachable(host, groups, why, received), len(text)
    node = observe(host, groups, text, asked, sent, received)
    return replace(node, login=_address(_variable(action, own, "ansible_host"))), len(text)


def overrides_of(action: Any, host: str, task_vars: Mapping[str, Any]) -> dict[str, str]:
    """Return the paths that the operator set for this host, keyed by their names in the probe."""
    own = task_vars.get("hostvars", {}).get(host, task_vars)
    return {key: _variable(action, own, name) for key, name in _OVERRIDES.items()}


def run_probe(
    action: Any, host: str, task_vars: Mapping[str, Any], script: str, known: Node | None, *, is_connected: bool
) -> dict[str, Any] | str:
    """Run the script on the host and return its answer, or a string that says why it could not be run.

    Set is_connected if the action's own connection leads to that host.
    """
    there = action
    try:
        there = action if is_connected else reach(action, host, task_vars)
        return ask(there, script, scaled(_PATIENCE))
    except AnsibleError as error:  # connection and sudo failures alike
        return _reason(there, error, known)
    finally:
        if there is not action:
            there._connection.close()


def _etcd_settings(action: Any, known: Node | None, task_vars: Mapping[str, Any]) -> dict[str, str]:
    """Return the probe's etcd settings: what need not be asked again, and whether to compare members at any size."""
    groups = groups_of(task_vars)
    masters = map(RunStore.of_this_run().node, control_plane(groups))
    given = known_already(known.etcd if known else None, (node.etcd for node in masters if node and node.etcd))
    names = ("kuberevive_etcd_compare", "kuberevive_allow")
    settings = {name: setting(action._templar, task_vars, name) for name in names}
    given["PEERS"] = "yes" if len(groups.get("etcd") or groups.get("masters", [])) > 1 else ""
    return {**given, "COMPARE": "yes" if is_asked_for(settings) else ""}


def _reason(there: Any, error: AnsibleError, known: Node | None) -> str:
    """Explain why the node could not be probed.

    If SSH ended before it took the script, retry with a short one: only then does SSH give its reason.
    """
    if "waiting for privilege escalation" in str(error):
        return f"{_one_line(error).rstrip(': ')}. {_SUDO_RS}"
    if "could not be sent" in str(error):
        if known is not None and not known.reachable:
            return known.why
        try:
            ask(there, "exit 0", _PATIENCE)
        except AnsibleError as second:
            return _one_line(second)
    return _one_line(error)


def _variable(action: Any, own: Mapping[str, Any], name: str) -> str:
    return str(action._templar.template(own[name] or "")) if name in own else ""


def _address(text: str) -> str:
    """Return the text as a normalised IP address, or "" if it is a host name."""
    try:
        return str(ipaddress.ip_address(text))
    except ValueError:
        return ""


def _one_line(error: object) -> str:
    """Join the first three lines of an error into one, leaving out warnings. Add the remedy for sudo's requiretty."""
    lines = [line.strip() for line in str(error).splitlines() if line.strip() and not line.startswith("Warning:")]
    if said := next((line for line in lines if "must have a tty" in line), ""):  # a banner may come before it
        return said + _NO_TTY
    return " ".join(lines[:3]) or "unknown reason"
