"""Distinguish a component that is still starting from one that exits whenever it is started. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from datetime import datetime
from itertools import takewhile

from .._inspect.host.units import Unit
from .._inspect.text.manifests import CONTROL_PLANE
from ..model import Cluster, Finding, Node, once
from .apiserver.webhooks import unanswered
from .common.failure_rules import search
from .edits.components import COMPONENTS_OF, failed_component
from .edits.failure import COMPONENTS, RUNTIME, Failure, broken, failure_of
from .logs.logged_errors import error_behind
from .views.runtime_programs import broken_program
from .workloads.addons import STARTING, unserved
from .workloads.pods import obstacles, pods_of
from .workloads.roles import role_of, workload_of

__all__ = [
    "awaits_attempt",
    "crashing_pods",
    "exits",
    "has_failed",
    "has_just_started",
    "has_recurred_since",
    "has_stalled",
    "is_restarted_in_vain",
    "is_restarting",
    "is_starting",
    "makes_progress",
    "repeats",
    "sign_of_progress",
]

_API = "kube-apiserver"
_CRASHED = re.compile("CrashLoopBackOff|Error$")
_PAUSED = re.compile(f"{_CRASHED.pattern}|Unknown|Completed")  # the statuses of a pod between two containers
_BACK_OFF = re.compile(f"{_PAUSED.pattern}|ErrImagePull|ImagePullBackOff")
_WARM = 20  # seconds after its start by which a server answers
_BETWEEN = 60  # seconds for which a component that has stopped may be between two containers
_JUST = 60  # seconds for which a start or a sign of progress counts: clients try again within that time
_LATELY = 120  # the same for a start on a node that was not measured, and may be slow


def exits(cluster: Cluster, node: Node, component: str) -> Failure | None:
    """Return the component's failure if it would recur at the next start, else None."""
    failure = failure_of(cluster, node, component)
    return failure if failure is not None and failure.is_own else None


def has_failed(node: Node, component: str) -> bool:
    """Tell whether systemd has given up on the runtime or the kubelet, or keeps restarting it in vain."""
    unit = _unit(node, component)
    return unit is not None and (unit.active == "failed" or is_restarted_in_vain(node, component))


def is_restarting(cluster: Cluster, node: Node, component: str) -> bool:
    """Tell whether a component of the control plane has just worked, and nothing is known to keep it from returning."""
    seen, since = failed_component(cluster, node, component), _silent_for(node, component)
    if seen is None or seen.is_stopped or since is None or since >= _BETWEEN or _fails_again(cluster, node, component):
        return False
    return not set(broken(cluster, node)) & set(COMPONENTS[: COMPONENTS.index(component)])


def is_restarted_in_vain(node: Node, component: str) -> bool:
    """Tell whether the runtime or the kubelet keeps failing although systemd has restarted it more than once."""
    unit = _unit(node, component)
    if unit is None or unit.restarts <= 1:
        return False
    # At each start the kubelet's unit is active for a moment, even if its program cannot be run at all.
    is_gone = component == "kubelet" and node.kubelet is not None and not node.kubelet.running
    return (unit.active == "activating" and unit.result != "success") or (unit.active == "active" and is_gone)


def makes_progress(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the facts give a reason to expect that the finding goes away without a repair."""
    try:
        node = cluster.node(finding.host)
    except KeyError:  # outside --limit
        return _control_plane_has_started(cluster)
    return is_starting(cluster, node) and not repeats(finding, cluster) and not has_stalled(cluster)


@once
def has_stalled(cluster: Cluster) -> bool:
    """Tell whether the run has waited in vain since its last step, and no back-off explains that."""
    motions = cluster.motions.values()
    is_overdue = any(motion.is_overdue and motion.attempts == len(cluster.attempts) for motion in motions)
    return is_overdue and not awaits_attempt(cluster)


@once
def awaits_attempt(cluster: Cluster) -> bool:
    """Tell whether a component or an add-on is in back-off, and was not tried since the last start, repair or progress.

    What has failed after that moment has no reason to succeed the next time.
    """
    moments = [at for motion in cluster.motions.values() for at in (motion.repaired_at, motion.sign_at) if at]
    changes = [(cluster.now - at).total_seconds() for at in moments]
    for node in (node for node in cluster.hosts if node.reachable):
        servers = ("kubelet", "etcd", _API) if node.is_master or node.is_etcd_only else ("kubelet",)
        changes += [age - _WARM for name in servers if (age := _age(node, name)) is not None]
    since_change = min(changes, default=None)
    if since_change is None or since_change > STARTING + _WARM:
        return False
    return any(ago is None or ago > since_change for ago in _last_attempts(cluster))


def _last_attempts(cluster: Cluster) -> Iterator[float | None]:
    """Yield the seconds since the last attempt of each component and add-on that waits for its next. None: unknown."""
    for node in cluster.control_plane:
        down = (name for name in broken(cluster, node) if name in CONTROL_PLANE and _age(node, name) is None)
        yield from (_silent_for(node, name) for name in down)
    for node in (node for node in cluster.nodes if node.kubelet is not None):
        errors = {error.pod: error for error in pods_of(node).errors}
        now = cluster.now.timestamp() + (node.clock_skew or 0)
        for pod in pods_of(node).waiting:
            step = errors[pod.name].step if pod.name in errors else ""
            is_paused = _BACK_OFF.search(pod.status) or step not in ("", "sandbox")
            if is_paused and (role_of(workload_of(pod)) or unanswered(cluster)):
                runs = (run for run in (node.addons.words if node.addons else ()) if run.pod == pod.name)
                ages = [now - line.at.timestamp() for run in runs for line in run.lines if line.at]
                # Without its volumes or its sandbox, no container runs that could log the attempt.
                yield errors[pod.name].last if step in ("volume", "sandbox") else min(ages, default=None)


def crashing_pods(node: Node) -> list[str]:
    """Return the names of the node's pods whose container has exited with an error, without their namespaces."""
    waiting = pods_of(node).waiting if node.kubelet is not None else ()
    return [pod.name.rpartition("/")[2] for pod in waiting if _CRASHED.search(pod.status)]


def has_recurred_since(finding: Finding, cluster: Cluster, moment: datetime) -> bool:
    """Tell whether the finding's component has been started twice since then, and ended with the same fatal error."""
    for name in COMPONENTS_OF.get(finding.code, ()):
        node = cluster.node(finding.host)
        failure, seen = failure_of(cluster, node, name), failed_component(cluster, node, name)
        since = moment.timestamp() + (node.clock_skew or 0)
        if failure and failure.recurs and seen and sum(since < run.began <= run.ended for run in seen.ending.runs) > 1:
            return True
    return False


def repeats(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the error behind the finding has come again, although nothing that is starting can cause it."""
    node = cluster.node(finding.host)
    if (logged_error := error_behind(finding, cluster)) and not logged_error.may_pass:
        return True
    if search(finding.reason, "program_absent"):
        return True
    if finding.code == "kubelet.pods_stuck" and node.kubelet is not None:
        return any(broken_program(each.said) for each in obstacles(node, cluster))
    if finding.code in ("node.not_ready", "kubelet.endpoint_unreachable") and _stays_cut_off(cluster, node):
        return True
    return any(_fails_again(cluster, node, name) for name in COMPONENTS_OF.get(finding.code, ()))


def _stays_cut_off(cluster: Cluster, node: Node) -> bool:
    """Tell whether the kubelet has had time for several attempts, and reaches none of the long-running API servers."""
    seen = failed_component(cluster, node, "kubelet")
    is_served = all((_age(master, _API) or 0) > _LATELY for master in cluster.masters)
    return seen is not None and bool(seen.cut_off) and is_served and (_age(node, "kubelet") or 0) > _BETWEEN / 2


def _fails_again(cluster: Cluster, node: Node, component: str) -> bool:
    failure = failure_of(cluster, node, component)
    return failure is not None and (failure.is_own or failure.recurs or failure.program is not None)


def is_starting(cluster: Cluster, node: Node) -> bool:
    """Tell whether something makes progress on this node or on the control plane.

    That is so if a component has just started, or a measurement has shown progress. While something waits for the
    kubelet's next attempt, a start counts for as long as the longest back-off. A crash loop does not count.
    """
    if sign_of_progress(cluster, node.name):
        return True
    if node.name in cluster.motions:
        within = STARTING if _is_backing_off(cluster) else _JUST
    else:
        is_waiting = bool(pods_of(node).waiting if node.kubelet else ()) or unserved(cluster) or unanswered(cluster)
        within = STARTING if is_waiting or _is_backing_off(cluster) else _LATELY
    return _has_started(cluster, node, within) or _control_plane_has_started(cluster, within)


def has_just_started(cluster: Cluster, node: Node) -> bool:
    """Tell whether the facts alone show progress on this node or on the control plane."""
    return _has_started(cluster, node, _JUST) or _control_plane_has_started(cluster, _JUST)


def sign_of_progress(cluster: Cluster, host: str) -> str:
    """Say what was just seen to advance on this host or on the control plane, or return ""."""
    # The pod of an add-on serves other nodes, too.
    others = cluster.motions if unserved(cluster) else (each.name for each in cluster.control_plane)
    for name in (host, *others):
        motion = cluster.motions.get(name)
        if motion and motion.sign_at and (cluster.now - motion.sign_at).total_seconds() < _JUST:
            return f"{motion.sign} on {name}"
    return ""


@once
def _is_backing_off(cluster: Cluster) -> bool:
    """Tell whether a component, an add-on or a webhook does not run, and may work at the kubelet's next attempt."""
    down = ((node, name) for node in cluster.control_plane for name in broken(cluster, node))
    if any(_age(node, name) is None and not _fails_again(cluster, node, name) for node, name in down):
        return True
    for pods in (pods_of(node) for node in cluster.nodes if node.kubelet is not None):
        unmounted = {each.pod for each in pods.errors if each.step == "volume"}
        paused = (pod for pod in pods.waiting if _PAUSED.search(pod.status) or pod.name in unmounted)
        if any(unanswered(cluster) or role_of(workload_of(pod)) for pod in paused):
            return True
    return False


@once
def _control_plane_has_started(cluster: Cluster, within: int = _LATELY) -> bool:
    return any(_has_started(cluster, each, within) for each in cluster.control_plane)


def _has_started(cluster: Cluster, node: Node, within: int) -> bool:
    """Tell whether a component on the node is starting, has just started, or may be between two containers."""
    if not node.reachable:
        return False
    if node.kubelet is not None and node.kubelet.running and node.kubelet.active_for is None:
        return True  # the kubelet's age is unknown, so it may have just started
    # A component that waits for one in a crash loop is restarted in vain, too.
    hopeful = list(takewhile(lambda name: not _fails_again(cluster, node, name), COMPONENTS))
    units = (_unit(node, name) for name in (RUNTIME, "kubelet") if name in hopeful)
    if any(unit is not None and (unit.active, unit.result) == ("activating", "success") for unit in units):
        return True
    if any(age is not None and age < within for age in (_age(node, name) for name in hopeful)):
        return True
    stopped = (_silent_for(node, name) for name in broken(cluster, node) if name in hopeful)
    return any(since is not None and since < _BETWEEN for since in stopped)


def _unit(node: Node, component: str) -> Unit | None:
    if node.host is None:
        return None
    return node.host.unit(node.host.runtime_unit if component == RUNTIME else component)


def _age(node: Node, component: str) -> int | None:
    """Return the seconds for which the component has run, or None if it is stopped or its start is unknown."""
    if component == "kubelet":
        return node.kubelet.active_for if node.kubelet is not None and node.kubelet.running else None
    if component == "etcd":
        container = node.runtime.container("etcd") if node.runtime is not None else None
        return _ago(node, container.created if container is not None and container.running else 0)
    facts = node.apiserver if component == _API else node.controllers and node.controllers.controller(component)
    return _ago(node, facts.started if facts else 0)


def _silent_for(node: Node, component: str) -> int | None:
    """Return the seconds since a control plane component's last log line, or None if unknown."""
    if component == "etcd":
        return _ago(node, node.etcd.log_mtime if node.etcd is not None else 0)
    facts = node.apiserver if component == _API else node.controllers and node.controllers.controller(component)
    return _ago(node, facts.log_written if facts else 0)


def _ago(node: Node, moment: int) -> int | None:
    """Return the seconds since an epoch time by the node's own clock, or None if either is unknown."""
    return node.apiserver.now - moment if moment and node.apiserver is not None else None
