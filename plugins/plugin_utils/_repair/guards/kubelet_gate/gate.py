"""Let a kubelet start or restart only if that harms nothing, or with a consent that names the harm. Pure.

The facts are in Node.admission. A step is planned without them only to learn which nodes must be read: that read is
due for each such step (admission_read.py), and the step is then planned again.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from typing import Any, NamedTuple

from ...._diagnose.edits.components import is_running
from ...._diagnose.readmission import Doubts, configuration_doubts, with_next_files
from ...._diagnose.upgrade.ahead_misfits import waiting_kubelet
from ...._diagnose.views.leases import heartbeats, names_of
from ...._inspect.kubelet.admission import Admission
from ....model import Cluster, Node
from ...binding import bind
from ...registry import Refuse, StepKind
from .losses import Loss, awaits_renewal, certain_losses, possible_losses, summary_of
from .maintenance import GATE, maintenance_questions
from .reach import is_left_running, kubelets_of

__all__ = ["CONSENT", "Passed", "check_kubelet", "check_kubelets", "is_harmless"]

CONSENT = "node.restart_kubelet"
# These replace the configuration or the flags that are on the disk now.
_REWRITING = ("kubelet_config", "kubelet_flags", "kubelet_flags_file", "kubelet_cgroup", "config_revert")
# These bring back, or stop using, a file that the configuration names.
_RESTORING = ("named_file", "kubelet_resolver")
# After these, the kubelet admits its pods as soon as an API server answers, whether it is restarted again or not.
_STARTING = ("kubelet_start", "etcd_hold")
# The phases whose steps can wait for an API server (put_off.py). Other steps ask all their questions at once.
_WAITING = ("kubelet", "apiserver", "controllers", "kubelet_serving", "upgrade")


class Passed(NamedTuple):
    """What follows for a step that may set off its kubelets."""

    # The consents that the step relies on.
    consents: tuple[str, ...] = ()
    # The pods that could not be tested, for the operator.
    warnings: tuple[str, ...] = ()
    # The step restarts a kubelet whose node is Ready, so it runs on one node at a time.
    is_alone: bool = False


class _Start(NamedTuple):
    """A start of one node's kubelet."""

    node: Node
    # The kubelet runs, and the step stops it first.
    is_restart: bool
    doubts: Doubts
    # The step goes ahead if the pods cannot be tested, because to wait would do more harm.
    is_urgent: bool = False
    # The run may bring an API server back without this step, and test the pods then.
    can_wait: bool = False


def check_kubelets(kind: StepKind, node: Node, cluster: Cluster, args: Mapping[str, Any]) -> Passed:
    """Raise Refuse if a step on this node must not set off the kubelets that it does, or lacks a consent for that."""
    nodes = kubelets_of(kind, node, cluster, args)
    questions: list[Refuse] = []
    if not kind.holds and any(reached.name == node.name for reached in nodes):
        questions += maintenance_questions(node, cluster)
    starts = [_start_by(kind, reached, cluster, args) for reached in nodes if not is_left_running(kind, reached, args)]
    return _decide(node.name, cluster, starts if not cluster.asks_next_boot else [], questions)


def check_kubelet(node: Node, cluster: Cluster, *, keeps_settings: bool = True) -> Passed:
    """Do the same for a restart that no kind of step declares. keeps_settings: no file of the kubelet changes first."""
    doubts = _doubts(node, cluster) if keeps_settings else Doubts()
    start = _Start(node, is_running(node, "kubelet"), doubts)
    return _decide(node.name, cluster, [start], list(maintenance_questions(node, cluster)))


def is_harmless(node: Node, cluster: Cluster) -> bool:
    """Tell whether a step may restart the kubelet only to save time. Such a restart asks no question."""
    try:
        check_kubelet(node, cluster)
    except Refuse:
        return False
    return True


def _start_by(kind: StepKind, node: Node, cluster: Cluster, args: Mapping[str, Any]) -> _Start:
    # kubelet_start only stops a healthy kubelet for an overdue etcd. Otherwise an earlier step has stopped it.
    only_starts = kind.starts == "kubelet" and not args.get("etcd_overdue")
    is_rewritten = kind.kind in _REWRITING or any(cluster.would(name, node.name) for name in _REWRITING)
    is_restored = kind.kind in _RESTORING or any(cluster.would(name, node.name) for name in _RESTORING)
    if (texts := args.get("kubelet_files")) and node.admission is not None:
        # The step watches the kubelet start with these texts, so only what is known to fail counts.
        node = replace(node, admission=with_next_files(node, cluster, node.admission, texts))
        is_rewritten = not _doubts(node, cluster).is_rejected
    doubts = Doubts() if only_starts or is_rewritten else _doubts(node, cluster, restores_files=is_restored)
    return _Start(node, is_running(node, "kubelet"), doubts, is_urgent=kind.holds, can_wait=kind.phase in _WAITING)


def _doubts(node: Node, cluster: Cluster, *, restores_files: bool = False) -> Doubts:
    if node.admission is None:
        return Doubts()
    return configuration_doubts(node, cluster, node.admission, restores_files=restores_files)


def _decide(host: str, cluster: Cluster, starts: Iterable[_Start], questions: list[Refuse]) -> Passed:
    """Raise the first question that the operator has not answered. host: where the step runs."""
    reasons: list[str] = []
    losses: list[Loss] = []
    warnings: list[str] = []
    is_alone = is_provisional = False
    for start in starts:
        node, admission = start.node, start.node.admission
        if admission is None:
            continue
        if start.doubts.is_rejected:
            reason = f"the kubelet of {node.name} keeps running, because it could not start again"
            raise Refuse(f"{reason}: {'; '.join(start.doubts.reasons)}", later=True)
        is_alone |= start.is_restart and _is_ready(node, cluster)
        untested = possible_losses(node, cluster, admission)
        if untested and not _asks_for_untested(start, cluster):
            warnings.append(_warning(node, untested))
            untested = []
        if untested and CONSENT not in cluster.allow and awaits_renewal(cluster):
            reason = f"the running pods of {node.name} cannot be tested before the control plane has new certificates"
            raise Refuse(f"{reason}: renew these first, or allow {CONSENT}", later=True)
        is_provisional |= bool(untested) and start.can_wait
        for reason, lost in _harms(start, cluster, admission, untested):
            reasons.append(reason)
            losses += lost
    if losses:
        covers = [loss.key for loss in losses]
        diff = tuple(f"- {loss.line}" for loss in losses)
        bound = bind(CONSENT, GATE, host, covers)
        questions.append(Refuse("; ".join(reasons), CONSENT, is_provisional, diff, bound_consent=bound, covers=covers))
    for question in questions:
        if question.consent not in cluster.allow:
            raise question
    return Passed(tuple(question.consent for question in questions), tuple(warnings), is_alone)


def _harms(
    start: _Start, cluster: Cluster, admission: Admission, untested: list[Loss]
) -> Iterator[tuple[str, list[Loss]]]:
    """Yield each reason to ask, with what a yes covers."""
    name = start.node.name
    if ended := certain_losses(start.node, cluster, admission, is_working=start.is_restart):
        yield f"a starting kubelet admits its pods anew, and that of {name} would end {summary_of(ended)}", ended
    if untested:
        why = admission.pods_unread or admission.objects_unread or "the API server does not have this cluster's data"
        reason = f"a starting kubelet admits its pods anew, and that of {name} may end {summary_of(untested)}"
        yield f"{reason}, which could not be tested: {why}", untested
    if start.doubts.reasons and not start.is_urgent:
        lines = [f"the kubelet of {name} may stay down: {reason}" for reason in start.doubts.reasons]
        yield f"the kubelet of {name} may not start again", [Loss("", line, line) for line in lines]
    if start.is_restart and (newer := waiting_kubelet(start.node, cluster)):
        line = f"the kubelet of {name} would start as {newer}"
        yield line, [Loss("", line, line)]


def _asks_for_untested(start: _Start, cluster: Cluster) -> bool:
    """Tell whether the step decides that the pods are admitted anew. For a stopped kubelet, that is decided already."""
    name = start.node.name
    has_started = any(cluster.attempts.get((kind, name)) == "done" or cluster.would(kind, name) for kind in _STARTING)
    # A preview renews nothing, so it cannot ask the API server that the real run will have.
    return start.is_restart and not start.is_urgent and not has_started and not cluster.would("certs_renew")


def _warning(node: Node, untested: list[Loss]) -> str:
    pods = ", ".join(loss.pod for loss in untested if loss.pod) or "all pods of the node"
    return f"the kubelet of {node.name} admits its pods anew, and these could not be tested: check {pods}"


def _is_ready(node: Node, cluster: Cluster) -> bool:
    beats = heartbeats(cluster)
    return beats is not None and any(map(beats.is_healthy, names_of(node)))
