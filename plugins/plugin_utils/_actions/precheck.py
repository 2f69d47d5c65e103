"""Check that a repair could run, and list its pods, before the operator is asked for consent. Only reads."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import cast

from ansible.errors import AnsibleError

from .._diagnose.pods.pod_choice import Scope
from .._inspect.pods.listed_pods import ListedPod
from .._inspect.precheck import Precheck
from .._repair.binding import bind_more, is_covered, parsed
from .._repair.consents import names_in
from .._repair.planner.plan import if_allowed
from .._repair.pod_counts import added, restarting
from .._repair.primitives.replace_pods.pod_replacement import Replacer, choice_of
from .._repair.primitives.replace_pods.replace_args import ReplaceArgs
from .._repair.registry import KINDS
from .._repair.work import StepRefused, Work
from .._run.diagnosis import diagnosed
from ..model import Cluster, Diagnosis, Refusal, Step

__all__ = ["Obstacles", "obstacles", "with_obstacles", "without_unshown_pods"]

_MOST = 10  # Nodes are asked one by one, so only this many repairs are checked; the rest ask for consent unchecked
_LIMIT = 30  # seconds

# By host and consent.
Obstacles = Mapping[tuple[str, str], Precheck]


def obstacles(work: Work, diagnosis: Diagnosis, cluster: Cluster) -> Obstacles:
    """Return what the nodes say about the repairs that only lack a consent."""
    asking = [each for each in diagnosis.refusals if each.consent and not cluster.node(each.host).outside]
    found = {}
    listed: dict[str, list[ListedPod] | str] = {}
    for refusal in asking:
        step = if_allowed(refusal, cluster, diagnosis.findings)
        if step is not None and "replaces" in step.args:
            found[refusal.host, refusal.consent] = _pods(work, step, listed)
    for refusal in [each for each in asking if KINDS[each.kind].precheck][:_MOST]:
        step = if_allowed(refusal, cluster, diagnosis.findings)
        if step is not None and (why := _refused(work, step)):
            found[refusal.host, refusal.consent] = Precheck(why)
    return found


def with_obstacles(diagnosis: Diagnosis, found: Obstacles) -> Diagnosis:
    """Add the pods to each question. A refusal with an obstacle names it and asks nothing, as do its dependants."""

    def told(refusal: Refusal) -> Refusal:
        """Return the refusal with the node's obstacle in place of the question, or with the affected pods added."""
        obstacle, pods, count, covered = found.get((refusal.host, refusal.consent), Precheck())
        if obstacle:
            return replace(refusal, reason=obstacle, consent="", bound_consent="", diff=(), repeats=(), choices=())
        bound = bind_more(refusal.bound_consent, refusal.kind, refusal.host, covered)
        return replace(refusal, reason=added(refusal.reason, [count]), diff=(*refusal.diff, *pods), bound_consent=bound)

    return replace(diagnosis, refusals=tuple(map(told, diagnosis.refusals)))


def without_unshown_pods(work: Work, diagnosis: Diagnosis, cluster: Cluster) -> tuple[Diagnosis, Cluster]:
    """Judge again without the bound consents of each step that would replace a pod which its question did not list."""
    listed: dict[str, list[ListedPod] | str] = {}
    void: set[str] = set()
    for step in (each for each in diagnosis.steps if each.bound_consent and "replaces" in each.args):
        found = _pods(work, step, listed)
        needed = names_in(bind_more(step.bound_consent, step.kind, step.host, found.covered))
        if found.obstacle or not all(is_covered(each, cluster.bound) for each in needed):
            void |= parsed(needed).keys()
    if not void:
        return diagnosis, cluster
    cluster = replace(cluster, bound={key: digests for key, digests in cluster.bound.items() if key not in void})
    return diagnosed(cluster), cluster


def _pods(work: Work, step: Step, listed: dict[str, list[ListedPod] | str]) -> Precheck:
    """List the step's pods; without a list there is no question. listed: the answers so far, by host."""
    host = _host(step)
    if host not in listed:
        try:
            listed[host] = Replacer(work, _reading(step), host).pods()
        except AnsibleError as error:
            listed[host] = str(error)
    if isinstance(pods := listed[host], str):
        return Precheck(pods)
    try:
        choice = choice_of(pods, Scope(**_reading(step)["replaces"]))
    except StepRefused as refusal:
        return Precheck(str(refusal))
    due = (*choice.due, *choice.postponed)
    # The successor of a DaemonSet's pod has another name, and is the same pod to the operator.
    covered = tuple(f"{pod.workload} {pod.node if pod.kind == 'DaemonSet' else pod.name}" for pod in due)
    count = restarting(len(choice.due)) + (f", and {len(choice.postponed)} in a later run" if choice.postponed else "")
    return Precheck("", choice.lines() or ("no pod is left to replace",), count, covered)


def _refused(work: Work, step: Step) -> str:
    """Run the step's precheck and return why it refuses, or "".

    A node that does not answer also gives "": that is no reason to withhold a repair from the operator.
    """
    try:
        answer = work.pipe(KINDS[step.kind].precheck, _reading(step), _LIMIT, at=_host(step))
    except AnsibleError:
        return ""
    return answer.refused[1] if answer.refused and not answer.late else ""


def _host(step: Step) -> str:
    """Return the host on which the step's precheck runs."""
    host_of = KINDS[step.kind].precheck_at
    return host_of(step.args) if host_of else step.host


def _reading(step: Step) -> ReplaceArgs:
    """Return the step's arguments without the CA's key, so that no administrator's certificate is signed."""
    return cast(ReplaceArgs, {**step.args, "precheck": True, "ca_key": ""})
