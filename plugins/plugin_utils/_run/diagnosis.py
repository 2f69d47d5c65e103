"""Diagnose the cluster: load facts from the run store, apply the effects of --check, run the checks, and plan."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from .._diagnose.accepted import marked, set_aside
from .._diagnose.boot.derivation import after_boot
from .._diagnose.causes import with_worst_severity, without
from .._diagnose.common.grouping import grouped
from .._diagnose.common.node_gates import expected_down, max_skew
from .._diagnose.engine import causes, diagnose
from .._diagnose.next_boot import diagnose_next_boot
from .._inspect.boot.boot import BOOT
from .._inspect.controllers.controllers import after_renewal
from .._inspect.fencing.power import FENCE_COMMAND
from .._inspect.site_checks.definitions import is_checks_variable
from .._repair import registry
from .._repair.binding import is_bound, parsed
from .._repair.planner.plan import plan
from .._repair.predict import predict, would_be_repaired
from ..codec import to_plain
from ..model import LAYERS, Cluster, Diagnosis, Finding, Node, Outcome
from .groups import hosts_of, roles_of
from .own_clock import boot_id, is_synchronized
from .run_lock import locked_by
from .store import RunStore
from .variables import setting

__all__ = [
    "cluster_of",
    "diagnose_and_plan",
    "diagnosed",
    "findings_of",
    "settings_of",
    "with_consents",
]


def diagnose_and_plan(
    store: RunStore,
    groups: Mapping[str, list[str]],
    settings: dict[str, Any],
    check_mode: bool,
    inside: Collection[str] = (),
    own: Mapping[str, Any] | None = None,
) -> tuple[Diagnosis, Cluster]:
    """Diagnose the latest inspection of every node, and return the diagnosis and the cluster.

    In check mode the recorded steps count as done. `inside` holds the play's hosts, which should have been inspected.
    `own` replaces fields of the cluster.
    """
    cluster = cluster_of(store, groups, settings, check_mode, inside, own)
    return diagnosed(cluster), cluster


def diagnosed(cluster: Cluster) -> Diagnosis:
    """Run all checks on the cluster and plan the repairs for the findings."""
    findings, outcomes = findings_of(cluster)
    steps, refusals = plan(cluster, findings)
    unknown = tuple(o for o in outcomes if o.state == "could_not_tell")
    diagnosis = Diagnosis(findings, steps, refusals, unknown, outcomes)
    # A node comes back from a reboot or not, whatever the operator has accepted.
    diagnosis = diagnosis if cluster.asks_next_boot else set_aside(diagnosis)
    return replace(diagnosis, findings=with_worst_severity(diagnosis.findings))


def findings_of(cluster: Cluster, layers: Iterable[str] = LAYERS) -> tuple[tuple[Finding, ...], tuple[Outcome, ...]]:
    """Return the findings with their repairs, except those that predicted steps repair, and all outcomes."""
    findings, outcomes = diagnose_next_boot(cluster) if cluster.asks_next_boot else diagnose(cluster, layers)
    findings = marked(registry.with_repairs(cluster, findings), cluster)
    gone = {f for f in findings if would_be_repaired(f, cluster)}
    return without(gone, findings, cluster, causes()) if gone else findings, outcomes


def settings_of(templar: Any, variables: Mapping[str, Any]) -> dict[str, Any]:
    """Return the operator's kuberevive_* variables as plain values."""
    # Commands belong to their hosts, and may have passwords.
    names = [n for n in variables if n.startswith("kuberevive_") and not is_checks_variable(n) and n != FENCE_COMMAND]
    return {name: to_plain(setting(templar, variables, name)) for name in names}


def cluster_of(
    store: RunStore,
    groups: Mapping[str, list[str]],
    settings: dict[str, Any],
    check_mode: bool,
    inside: Collection[str] = (),
    own: Mapping[str, Any] | None = None,
) -> Cluster:
    """Build the Cluster from the run store, with the fields in `own` replaced.

    In check mode the recorded steps count as done. A host in `inside` that was not inspected is unreachable.
    """
    names = hosts_of(groups)
    due = set(inside) - (expected_down(settings) - set(groups.get("masters", ())))
    nodes = {name: store.node(name) or (_failed(name, groups) if name in due else None) for name in names}
    seen: dict[str, Node] = {name: node for name, node in nodes.items() if node is not None}
    renewed = _renewed(store)
    for name in renewed & set(seen):
        node = seen[name]
        if node.controllers is not None:
            seen[name] = replace(node, controllers=after_renewal(node.controllers))
    wanted = boolean(settings.get("kuberevive_renew_all") or False, strict=False)
    observed = Cluster(
        nodes=tuple(node for node in seen.values() if not node.is_etcd_only),
        etcd_only=tuple(node for node in seen.values() if node.is_etcd_only),
        unseen=tuple(Node(n, roles_of(n, groups)) for n in names if n not in seen),
        now=datetime.now(timezone.utc),
        asks_next_boot=bool(store.note(BOOT)),
        settings=settings,
        canaries=store.proofs(),
        canary_messages=store.proof_messages(),
        pod_canaries=store.pods(),
        renew_all=frozenset(names) - renewed if wanted else frozenset(),
        attempts={(s.kind, s.host): s.state for s in store.steps() if s.state != "would"},
        passing=grouped((s.host, line) for s in store.steps() for line in s.passing),
        locked_by=locked_by(seen.values(), store, str(settings.get("kuberevive_break_lock") or "")),
        **store.facts(),
    )
    if any(abs(node.clock_skew or 0) > max_skew(observed) for node in observed.hosts):
        observed = replace(observed, is_clock_synchronized=is_synchronized(), boot_id=boot_id())
    observed = replace(with_consents(observed, settings.get("kuberevive_allow") or []), **own or {})
    observed = after_boot(observed) if observed.asks_next_boot else observed
    return predict(observed, store.effects()) if check_mode else observed


def with_consents(cluster: Cluster, given: Iterable[object]) -> Cluster:
    """Return the cluster with these consents of the operator, plain and bound."""
    names = {"?".join(str(name).split()) for name in given}  # as a report writes the spaces in a path
    return replace(cluster, allow=frozenset(name for name in names if not is_bound(name)), bound=parsed(names))


def _failed(name: str, groups: Mapping[str, list[str]]) -> Node:
    """Return an unreachable Node for a host that Ansible never contacted, because its variables did not evaluate."""
    why = "its inspection failed before a connection was made: see the error of its task"
    return Node(name, roles_of(name, groups), reachable=False, why=why)


def _renewed(store: RunStore) -> frozenset[str]:
    """Return the hosts whose certificates this run has renewed, or would have under --check."""
    renewals = [step for step in store.steps() if step.kind == "certs_renew"]
    return frozenset(s.host for s in renewals) - {s.host for s in renewals if s.undone}
