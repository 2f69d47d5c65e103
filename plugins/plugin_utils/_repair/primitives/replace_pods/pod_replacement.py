"""Replaces pods for all repairs: evicts one within its disruption budget, and waits until its successor is ready."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ansible.errors import AnsibleError

from ...._diagnose.pods.pod_choice import Choice, Scope, by_workload, choose, is_network_plugin, obstacle
from ...._inspect.pods.listed_pods import ListedPod, parse_pods
from ...._transport.answer import Answer
from ...._transport.waiting import wait
from ...step_report import StepResult
from ...work import StepRefused, Work
from .replace_args import ScopeArgs

__all__ = ["Replacer", "choice_of"]

_SCRIPTS = "pod_replace.sh"
# Seconds: for one script, for a budget or a node to allow an eviction, and for a new pod to become ready.
_LIMIT, _ALLOWED, _READY = 150, 60, 180
_LONGEST_GRACE = 600


class _Unread(AnsibleError):
    """The pods could not be listed."""


def choice_of(pods: Sequence[ListedPod], scope: Scope) -> Choice:
    """Return the choice for the scope. Raises StepRefused if a network plugin has no pod that may be replaced."""
    choice = choose(pods, scope)
    if scope.what == "network" and not choice.due:
        none = f"no pod of a DaemonSet on {scope.node} mounts /etc/cni/net.d: check the network plugin manually"
        reasons = (
            f"the pod {pod.name} is not replaced: {why}. If you accept that: "
            f"kubectl -n {pod.namespace} delete pod {pod.name}"
            for pod, why in choice.named.items()
        )
        raise StepRefused("no_pod", "; ".join(reasons) or none)
    return choice


@dataclass
class Replacer:
    """Lists and replaces pods through the API server of one control plane node."""

    work: Work
    # The arguments of a step, with those of admin.sh.
    args: Mapping[str, object]
    # The control plane node; empty: the host of the task.
    at: str = ""
    # The host whose pod of the network plugin is replaced; empty: the host of the task.
    plugin_host: str = ""
    _has_awaited_nodes: bool = field(default=False, init=False)

    def pods(self, namespace: str = "", node: str = "") -> list[ListedPod]:
        """Return the pods that have not finished. Raises AnsibleError unless the list is complete."""
        answer = self._ask(do="list", namespace=namespace, node=node)
        if not answer.done:
            raise _Unread(f"the pods could not be listed: {answer.why}")
        return parse_pods(answer.rest)

    def replace_all(self, replaces: ScopeArgs) -> Iterator[StepResult]:
        """Replace the pods of the step's scope. Raises StepRefused if one of them has to wait for a later run."""
        scope = Scope(**replaces)
        choice = choice_of(self.pods(node=scope.node), scope)
        if scope.what == "network":  # the new pod writes the CNI files again
            saved = self.work.pipe("network_keep.sh", {}, 60, at=self.plugin_host)
            yield self.work.outcome(saved, "save the CNI configuration")
        yield from self.replace(choice)
        if choice.postponed:
            raise StepRefused("pods_left", "; ".join(by_workload("not replaced", choice.postponed.items())))

    def replace(self, choice: Choice) -> Iterator[StepResult]:
        """Replace the due pods, and add those that are left to the choice. Raises AnsibleError if a new pod fails."""
        replaced: list[ListedPod] = []
        failure = None
        try:
            yield from self._roll(choice, replaced)
        except AnsibleError as error:
            failure = error
        yield StepResult(lines=(*choice.left(), *by_workload("evicted", ((pod, "") for pod in replaced))))
        if failure is not None:
            raise failure

    def _roll(self, choice: Choice, replaced: list[ListedPod]) -> Iterator[StepResult]:
        """Evict the due pods one by one, wait for each successor, and add the evicted pods to `replaced`."""
        stuck: dict[str, str] = {}
        no_network = ""
        for number, pod in enumerate(choice.due, 1):
            if why := stuck.get(pod.workload) or ("" if pod.has_host_network else no_network):
                choice.postponed[pod] = why
                continue
            if not pod.node_reports and not self._node_returns(pod):
                choice.named[pod] = "its node does not report; not needed if that node boots again"
                continue
            self.work.say("controllers", f"replacing pod {number} of {len(choice.due)}: {pod.namespace}/{pod.name}")
            why, earlier = self._evict(pod)
            if why:
                choice.postponed[pod] = stuck[pod.workload] = why
                if is_network_plugin(pod):
                    no_network = f"a new pod may get no network until {pod.workload} is restarted"
            elif earlier:
                replaced.append(pod)
                yield StepResult(changed=True)
                if why := self._await_successor(pod, earlier):
                    if pod.kind == "DaemonSet" or earlier[pod.uid].is_ready:
                        advice = f"kubectl -n {pod.namespace} describe pods"
                        raise AnsibleError(f"{why}, so no further pod was replaced: {advice}")
                    # An application that was broken before must not hold up all others.
                    stuck[pod.workload] = why
                    yield StepResult(lines=(f"{why}; the old pod was not ready either",))

    def _node_returns(self, pod: ListedPod) -> bool:
        """Return whether the pod's node reports now. Waits once in a step, for kubelets that were just repaired."""
        seconds, self._has_awaited_nodes = 0 if self._has_awaited_nodes else _ALLOWED, True

        def silent() -> str:
            """Return the name of the pod's node if that node does not report, else ""."""
            return next((each.node for each in self.pods(pod.namespace, pod.node) if not each.node_reports), "")

        return not wait(seconds, silent)

    def _evict(self, pod: ListedPod) -> tuple[str, dict[str, ListedPod]]:
        """Return why the pod stays, and its workload's pods by UID before the eviction: none if the pod had gone."""
        earlier: dict[str, ListedPod] = {}

        def attempt() -> str:
            siblings = {each.uid: each for each in self._siblings(pod)}
            # This also notices an eviction whose answer was lost.
            if pod.uid not in siblings or siblings[pod.uid].is_ending:
                return ""
            if why := obstacle(siblings[pod.uid], list(siblings.values())):
                return why
            earlier.update(siblings)
            answer = self._ask(do="evict", namespace=pod.namespace, name=pod.name, uid=pod.uid)
            if answer.values.get("code") in ("200", "201"):
                return ""
            said = answer.values.get("answer") or answer.why
            is_budget = "disruption budget" in said
            return "its disruption budget allows no eviction" if is_budget else f"the eviction failed: {said}"

        return wait(_ALLOWED, attempt), earlier

    def _await_successor(self, pod: ListedPod, earlier: Mapping[str, ListedPod]) -> str:
        """Return an empty string once a new pod of the workload is ready, or else the problem."""

        def attempt() -> str:
            try:
                siblings = self._siblings(pod)
            except _Unread as error:
                return str(error)
            # A node that is off counts as ready for the first minute of a new kube-controller-manager.
            is_off = pod.kind == "DaemonSet" and any(not each.node_reports for each in siblings)
            if is_off and not is_network_plugin(pod):
                return ""
            has_new = any(each.is_ready and each.uid not in earlier for each in siblings)
            return "" if has_new else f"no new pod of {pod.workload} became ready in place of {pod.name}"

        return wait(_READY + min(pod.grace, _LONGEST_GRACE), attempt)

    def _siblings(self, pod: ListedPod) -> list[ListedPod]:
        """Return the pods of the same workload; of a DaemonSet only those on the same node."""
        near = self.pods(pod.namespace, pod.node if pod.kind == "DaemonSet" else "")
        return [each for each in near if each.workload == pod.workload]

    def _ask(self, **request: str) -> Answer:
        return self.work.pipe(_SCRIPTS, {**self.args, **request}, _LIMIT, at=self.at)
