"""Keep every repair from letting a pod start whose volume is not on its mount. Pure.

A step is judged by what it may set off. It is taken to start pods unless its kind or the state of the node rules that
out, so a new kind needs no declaration.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from ..._diagnose.boot.derivation import machine_of, reported_by
from ..._diagnose.boot.volumes import LOST, lost_volumes
from ..._diagnose.common.node_gates import expected_down
from ..._diagnose.edits.failure import RUNTIME
from ..._diagnose.host.volumes import (
    Misplaced,
    Volume,
    consent_for,
    is_kubelet_on,
    is_reporting,
    misplaced,
    mounted_by_hand,
    must_be_held,
)
from ..._diagnose.views.leases import heartbeats, unelected
from ...model import Cluster, Finding, Node, once
from ..registry import Refuse, StepKind

__all__ = ["check_restart", "check_volumes", "unseen_workers"]

_HOLD = "kubelet_hold"
_OF_OBJECTS = ("rbac", "controllers")  # the phases whose steps act through the API, on any node
_CONTROLLERS = ("kube-controller-manager", "kube-scheduler")


class _Step(NamedTuple):
    """A step that is being planned."""

    kind: StepKind
    node: Node
    findings: tuple[Finding, ...]
    args: Mapping[str, Any]

    @property
    def starts_node(self) -> bool:
        """Tell whether the step is declared to start or restart the kubelet or the runtime."""
        kind, restarts = self.kind, self.kind.restarts
        if restarts is None or not restarts.when(self.args):
            return bool(kind.starts or kind.then)
        named = restarts.components(self.args) if callable(restarts.components) else (restarts.components,)
        return bool(kind.starts or kind.then or {"kubelet", RUNTIME} & set(named))

    @property
    def enables(self) -> bool:
        """Tell whether the step may enable the kubelet or the runtime for the next boot."""
        host = self.node.host
        units = [host.unit(name) for name in ("kubelet", host.runtime_unit)] if host else []
        may_enable = self.kind.starts or self.kind.then or any(f.code == "host.service_disabled" for f in self.findings)
        return bool(may_enable) and any(unit is not None and unit.enabled == "disabled" for unit in units)


class _Danger(NamedTuple):
    node: Node
    volume: Volume
    why: str
    # Only the volume's path is unknown. That delays a step, but never needs a consent.
    is_guess: bool = False


def _danger(node: Node, wrong: Misplaced) -> _Danger:
    return _Danger(node, wrong.volume, wrong.sentence, wrong.is_guess)


def check_volumes(
    kind: StepKind, node: Node, cluster: Cluster, findings: tuple[Finding, ...], args: Mapping[str, Any]
) -> str:
    """Raise Refuse if the step may let a pod start without its data. Return the consents that it relies on, if any."""
    if kind.holds:
        return ""
    step = _Step(kind, node, findings, args)
    return _ask(cluster, _at_next_boot(step, cluster) if cluster.asks_next_boot else _today(step, cluster))


def check_restart(node: Node, cluster: Cluster) -> None:
    """Raise Refuse if a start of the node's kubelet, which no plan has, may let a pod start without its data."""
    _ask(cluster, (_danger(node, wrong) for wrong in misplaced(cluster, node.name)))


def unseen_workers(kind: StepKind, node: Node, cluster: Cluster) -> list[str]:
    """Return the workers that were not inspected, and on which a step of this kind may let waiting pods start."""
    if cluster.asks_next_boot or kind.holds or not (node in cluster.control_plane or kind.phase in _OF_OBJECTS):
        return []
    beats, down = heartbeats(cluster), expected_down(cluster.settings)
    workers = [worker for worker in cluster.unseen if not worker.is_etcd_only and worker.name not in down]
    if beats is None or kind.edits or kind.visits.everyone or not _controllers_work(cluster):
        return [worker.name for worker in workers]
    return [worker.name for worker in workers if not beats.is_healthy(worker.name)]


def _ask(cluster: Cluster, dangers: Iterable[_Danger]) -> str:
    heeded = (danger for danger in dangers if not danger.is_guess or _is_or_will_be_held(danger.node, cluster))
    named = {consent_for(danger.node.name, danger.volume): danger for danger in heeded}
    asked = {consent: danger for consent, danger in named.items() if consent not in cluster.allow}
    if not asked:
        return " ".join(named)
    nodes = {danger.node.name: danger.node for danger in asked.values()}
    whys = _whys(asked.values())
    if all(_awaits_hold(node, cluster) for node in nodes.values()):
        raise Refuse(f"the kubelet of {', '.join(nodes)} must be stopped first ({_HOLD}): {whys}", later=True)
    certain = {consent: danger for consent, danger in asked.items() if not danger.is_guess}
    if not certain:
        raise Refuse(f"this waits until an API server tells the path of a volume: {whys}", later=True)
    raise Refuse(f"this may start a pod without its data: {_whys(certain.values())}", " ".join(certain))


def _whys(dangers: Iterable[_Danger]) -> str:
    return "; ".join(f"on {danger.node.name}, {danger.why}" for danger in dangers)


def _is_or_will_be_held(node: Node, cluster: Cluster) -> bool:
    return not is_kubelet_on(node) or cluster.attempts.get((_HOLD, node.name)) == "done" or _awaits_hold(node, cluster)


def _awaits_hold(node: Node, cluster: Cluster) -> bool:
    return bool(must_be_held(node, cluster)) and not node.outside and (_HOLD, node.name) not in cluster.attempts


def _today(step: _Step, cluster: Cluster) -> Iterator[_Danger]:
    for node, wrong in _misplaced(cluster):
        if _sets_off(step, node, wrong, cluster):
            yield _danger(node, wrong)
    for volume, point in mounted_by_hand(cluster, step.node.name) if step.enables else ():
        yield _Danger(step.node, volume, f"{volume.title} is on {point}, which the next boot does not mount")


def _at_next_boot(step: _Step, cluster: Cluster) -> Iterator[_Danger]:
    """Yield the volumes that the boot leaves without their mount: any repair helps the node to start their pods.

    The exception is the step that makes the boot mount them.
    """
    node, machine = step.node, machine_of(cluster, step.node.name)
    corrected = [own for finding in step.findings if finding.code == LOST for own in reported_by(finding, cluster)]
    for volume, difference in lost_volumes(machine) if machine else ():
        if not (difference.corrections and difference in corrected):
            yield _Danger(node, volume, difference.summary)
    yield from (_danger(node, wrong) for wrong in misplaced(cluster, node.name))


@once
def _misplaced(cluster: Cluster) -> tuple[tuple[Node, Misplaced], ...]:
    return tuple((node, wrong) for node in cluster.nodes for wrong in misplaced(cluster, node.name))


def _sets_off(step: _Step, node: Node, wrong: Misplaced, cluster: Cluster) -> bool:
    """Tell whether the step may start, on this node, a pod of the volume."""
    kind, is_here = step.kind, step.node.name == node.name
    if is_here and (step.starts_node or step.enables):
        return True
    # The facts of a node are as old as its last visit, which may be before its hold.
    if not is_kubelet_on(node) or cluster.attempts.get((_HOLD, node.name)) == "done":
        return is_here and not kind.touches
    if not wrong.volume.is_waiting:
        return False
    # The kubelet runs, so the pod starts as soon as anything gives it what it lacks.
    if kind.edits or (kind.visits.everyone and kind.visits.when(step.args)):
        return True
    is_central = step.node in cluster.control_plane
    if not is_reporting(node, cluster):
        return is_here or is_central or kind.phase in _OF_OBJECTS
    reaches = is_here or kind.phase in _OF_OBJECTS or (is_central and not _controllers_work(cluster))
    return reaches and any(finding.severity == "critical" for finding in step.findings)


def _controllers_work(cluster: Cluster) -> bool:
    beats = heartbeats(cluster)
    pulses = [beats and beats.component(name) for name in _CONTROLLERS if name not in unelected(cluster)]
    return all(pulse and pulse.fresh for pulse in pulses)
