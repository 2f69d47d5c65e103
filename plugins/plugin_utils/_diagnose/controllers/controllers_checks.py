"""Checks of layer controllers: leaders and rejected credentials. Judged by leases, never by the Ready column."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timezone

from ..._inspect.controllers.controllers import Controller, ControllersFacts
from ..._inspect.excerpt import excerpt
from ...model import Cluster, Node, facts_of
from ..common.advice import RESTORE_MANIFEST
from ..common.backoff import backing_off
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.shared_causes import CONTAINER_UNUSABLE, NO_STATIC_PODS, SHARED_KEYS_UNUSABLE
from ..edits.failure import broken
from ..edits.failures import with_reason
from ..views.leases import Pulse, heartbeats, names_of, unelected, unread
from ..workloads.pod_needs import kubelet_says
from .controllers import COMPONENTS, is_rejected, lost_manifests, newer_than_process, outdated

__all__: list[str] = []

# During these alarms etcd refuses writes, and a leader that cannot renew its lease exits.
_NO_WRITES = ("etcd.no_space@any", "etcd.data_corrupt@any", "apiserver.admission_blocks@any")


@check(
    "controllers.unauthorized",
    headline="the API server rejects the controller manager or the scheduler",
    on="masters",
    needs=("controllers",),
    at_boot="stays",
    explained_by=("pki.kubeconfig_expired", "pki.cert_untrusted", "pki.ca_differs", "pki.ca_expired"),
    runbooks=("pods-stay-pending",),
)
def unauthorized(node: Node, cluster: Cluster) -> Verdict:
    """The API server rejects the controller manager or scheduler (401), which has not read its renewed kubeconfig.

    Repair: `controller_restart`.
    """
    facts = facts_of(node, ControllersFacts)
    out = [c for c in facts.controllers if is_rejected(c, facts.now)]
    old = [c for c in facts.controllers if outdated(c, node.pki) and c not in out]
    if not out and not old:
        return Ok() if facts.api_answers else _why_no_leases(facts, cluster)
    evidence = [f"{c.name}: {excerpt(c.unauthorized_line)}" for c in out]
    evidence += [
        f"{c.name}: running since {_clock(c.started)}, {c.kubeconfig} was modified {_clock(c.kubeconfig_mtime)}"
        for c in (*out, *old)
        if outdated(c, node.pki)
    ]
    names = " and ".join(c.name for c in (*out, *old))
    if out:
        summary = (
            f"the API server rejects the certificate of {names}; they read their renewed kubeconfig only at a restart"
        )
    else:
        summary = f"{names} still use their old certificate, although their kubeconfig was renewed; it will expire"
    return Found(
        "critical" if out else "warning",
        summary,
        tuple(evidence),
    )


def _why_no_leases(facts: ControllersFacts, cluster: Cluster) -> CouldNotTell:
    """Return why the leases could not be read here. A rejection only shows once the API server is back."""
    if heartbeats(cluster) is None:
        return CouldNotTell.from_masters(unread(cluster), cluster, "controllers")
    why = f"the leases could not be read through kube-apiserver on this node: {facts.api_error or 'no answer'}"
    return CouldNotTell(why, lacks=facts.lacks)


@check(
    "controllers.kubeconfig_rewritten",
    headline="a component is older than its kubeconfig",
    on="masters",
    needs=("controllers",),
    at_boot="stays",
)
def kubeconfig_rewritten(node: Node, cluster: Cluster) -> Verdict:
    """A kubeconfig is newer than its running component, and its certificate may have changed.

    Repair: reported only.
    """
    unsure = [
        c
        for c in facts_of(node, ControllersFacts).controllers
        if not c.renewed and newer_than_process(c, node.pki) is None
    ]
    if not unsure:
        return Ok()
    names = " and ".join(c.name for c in unsure)
    return Found(
        "info",
        f"the kubeconfig of {names} was modified after the process started; "
        "it is unknown whether its certificate changed",
        tuple(
            f"{c.kubeconfig}: modified {_clock(c.kubeconfig_mtime)}, running since {_clock(c.started)}" for c in unsure
        ),
    )


@check(
    "controllers.manifest_broken",
    headline="the manifest of the controller manager or the scheduler is unusable",
    on="masters",
    needs=("controllers", "apiserver"),
    at_boot="fails",
    explained_by=("kubelet.node_reset",),
    runbooks=("static-pod-manifest-is-empty",),
    advice=RESTORE_MANIFEST,
)
def manifest_broken(node: Node, cluster: Cluster) -> Verdict:
    """The manifest of kube-controller-manager or kube-scheduler is missing, empty or damaged.

    Repair: `manifest_restore`: recreates it from another control plane node; on the only one with kubeadm, with the
    consent `kubelet.manifest_generated`.
    """
    lost = lost_manifests(node)
    if not lost:
        return Ok()
    found = Found(
        "warning" if len(cluster.masters) > 1 else "critical",
        f"the static pod manifest of {' and '.join(lost)} cannot be used, so the kubelet does not start it",
        tuple(f"{name}: {_state(node, name)}" for name in lost),
    )
    return with_reason(found, node, cluster, *lost, only_own=True)


def _state(node: Node, name: str) -> str:
    """Describe what is wrong with the controller's manifest."""
    each = facts_of(node, ControllersFacts).controller(name)
    if each is None or each.manifest is None:
        return "no manifest"
    return f"{each.manifest.path} is {'damaged' if each.manifest.usable else each.manifest.state}"


@check(
    "controllers.down",
    headline="the controller manager or the scheduler is down",
    on="masters",
    needs=("controllers",),
    at_boot="may_pass",
    explained_by=(
        "kubelet.node_reset",
        *SHARED_KEYS_UNUSABLE,
        "controllers.manifest_broken",
        *NO_STATIC_PODS,
        "kubelet.upgrade_unfinished@critical",
        *CONTAINER_UNUSABLE,
        "kubelet.named_file_missing",
        "pki.other_cert_damaged",
        "pki.cert_unreadable",
        "pki.kubeconfig_expired",
        "pki.ca_copy_differs",
        "pki.certs_copied",
        "kubelet.endpoint_unresolved",
        "kubelet.endpoint_unreachable",
        "apiserver.down",
        "apiserver.not_ready",
        "kubelet.manifest_shadowed",
        "controllers.crash_loop_backoff",
        "rbac.bootstrap_object_missing@any",
        "host.service_disabled",
        "network.blocked@any",
        *_NO_WRITES,
    ),
    runbooks=("a-component-fails",),
)
def down(node: Node, cluster: Cluster) -> Verdict | Iterator[Verdict]:
    """kube-controller-manager or kube-scheduler does not run, or reaches no working API server. The summary says
    [why](report.md#why-a-component-does-not-run), or another finding does.

    Repair: repair its cause.
    """
    facts = facts_of(node, ControllersFacts)
    if node.apiserver is not None and not node.apiserver.present and not facts.controllers:
        return NotApplicable("this node has no control plane components")
    gone = []
    for name in COMPONENTS:
        each = facts.controller(name)
        if each is None:
            gone.append(f"{name}: no manifest, no unit, no process")
        elif not each.started:
            gone.append(f"{name}: no process{_why(each, facts)}")
    names = [line.partition(":")[0] for line in gone]
    failing = [name for name in broken(cluster, node) if name in COMPONENTS]
    found = Found(
        "warning" if len(cluster.masters) > 1 else "critical",
        f"not running on this node: {' and '.join(names)}",
        (*gone, *(line for name in names for line in kubelet_says(node, name))),
        settling=True,
    )
    explained = with_reason(found, node, cluster, *failing, only_own=not gone)
    return explained if gone or explained is not found else Ok()


def _why(each: Controller, facts: ControllersFacts) -> str:
    """Return a clause that says why the controller has no process, or ""."""
    if each.held:
        return f"; an earlier run moved its manifest to {each.held}"
    if each.service is not None and each.kubeconfig_state == "ok":
        return f"; {each.service.status}"
    if each.manifest is not None and not each.manifest.usable:
        return f"; {each.manifest.path} is {each.manifest.state}"
    if each.kubeconfig_state != "ok":
        return f"; {each.kubeconfig} is {each.kubeconfig_state}"
    if not facts.kubelet_started:
        return "; the kubelet is not running either"
    if not each.log_tail or each.log_written <= facts.kubelet_started:
        return "; the kubelet has not started it yet"
    return ""


@check(
    "controllers.crash_loop_backoff",
    headline="the controller manager or the scheduler keeps crashing",
    on="masters",
    needs=("controllers",),
    at_boot="stays",
    explained_by=(
        *CONTAINER_UNUSABLE,
        *SHARED_KEYS_UNUSABLE,
        "rbac.bootstrap_object_missing@any",
        "pki.cert_unreadable",
        "pki.kubeconfig_expired",
        "apiserver.down",
        "apiserver.not_ready",
        "kubelet.manifest_shadowed",
        *_NO_WRITES,
        "controllers.down@own",
    ),
)
def crash_loop_backoff(node: Node, cluster: Cluster) -> Verdict:
    """kube-controller-manager or kube-scheduler is in CrashLoopBackOff.

    Repair: `controller_backoff_reset`.
    """
    facts = facts_of(node, ControllersFacts)
    waiting = []
    if facts.controllers and all(c.unit for c in facts.controllers):
        return NotApplicable("they are started by systemd, not by the kubelet")
    for each in facts.controllers:
        if each.unit:
            continue
        since = backing_off(facts.now, each.started, facts.kubelet_started, each.log_written, each.restarts)
        if since is not None and not each.held:
            waiting.append(f"{each.name}: exited {since} s ago, restarts: {each.restarts}, {each.log_path}")
    if not waiting:
        return Ok()
    return Found(
        "warning",
        f"in CrashLoopBackOff: {' and '.join(w.partition(':')[0] for w in waiting)}",
        tuple(waiting),
        settling=True,
    )


def _lease_holder(cluster: Cluster) -> Node | None:
    """Return the master that holds a stale leader lease, else the first master."""
    beats = heartbeats(cluster)
    masters = [m for m in cluster.masters if m.reachable and m.controllers is not None]
    pulses = (
        [beats.component(name) for name in COMPONENTS if name not in unelected(cluster)] if beats is not None else []
    )
    holders = [pulse.lease.holder.partition("_")[0] for pulse in pulses if pulse is not None and not pulse.fresh]
    return next((m for holder in holders for m in masters if holder in names_of(m)), next(iter(masters), None))


@check(
    "controllers.lease_stale",
    headline="the controller manager or the scheduler has no leader",
    on="masters",
    needs=("controllers",),
    at_boot="may_pass",
    reported_by=_lease_holder,
    vital=(
        "it is unknown whether kube-controller-manager and kube-scheduler have a leader; without one, "
        "pods are not scheduled"
    ),
    explained_by=(
        *_NO_WRITES,
        "controllers.unauthorized@master",
        "pki.kubeconfig_expired@master",
        "controllers.crash_loop_backoff@master",
        "controllers.down@master",
        "rbac.bootstrap_object_missing@any",
        "rbac.bootstrap_rules_missing@any",
        "rbac.autoupdate_off@any",
        "network.blocked@any",
        "apiserver.down@any",
        "apiserver.not_ready@any",
    ),
    runbooks=("pods-stay-pending",),
)
def lease_stale(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """No kube-controller-manager or kube-scheduler renews the leader's lease.

    Repair: repair its cause.
    """
    beats = heartbeats(cluster)
    if beats is None:
        yield CouldNotTell.from_masters(unread(cluster), cluster, "controllers")
        return
    for name in COMPONENTS:
        pulse = beats.component(name)
        if name in unelected(cluster):
            yield NotApplicable(f"{name} runs without leader election (--leader-elect=false)")
        elif pulse is None:
            yield CouldNotTell(f"Lease kube-system/{name} does not exist; leader election may be disabled")
        elif pulse.fresh:
            yield Ok()
        else:
            yield Found(
                "critical",
                f"{name} has no leader: its lease has not been renewed for {_age(pulse)}",
                (
                    f"Lease kube-system/{name}: holder {pulse.lease.holder or 'none'}, renewTime {pulse.lease.renewed}",
                    f"read through {pulse.reported_by}",
                    *_reasons(name, cluster),
                ),
                quoted=(name,),
                settling=True,
            )


def _reasons(name: str, cluster: Cluster) -> Iterator[str]:
    """Yield, for each master, the log line that best shows why its instance of the controller is not the leader."""
    for master in cluster.masters:
        each = master.controllers.controller(name) if master.controllers is not None else None
        if each is None:
            continue
        is_of_earlier_process = each.refusal_at is not None and each.refusal_at.timestamp() < each.started
        refusal = "" if is_of_earlier_process else each.refusal_line
        last = refusal or (each.log_tail[-1] if each.log_tail else "no log lines")
        yield f"{master.name}: {'running' if each.started else 'no process'}; {excerpt(last)}"


def _age(pulse: Pulse) -> str:
    return "ever" if pulse.age is None else f"{max(0, round(pulse.age))} s"


def _clock(epoch: int) -> str:
    """Format seconds since the epoch as a date and time in UTC."""
    return datetime.fromtimestamp(epoch, timezone.utc).strftime("%Y-%m-%d %H:%M:%SZ")
