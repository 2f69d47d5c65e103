"""Sends the requests of object_change, and takes them back unless they help."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace
from functools import partial

from ansible.errors import AnsibleError

from ...._diagnose.network.failed import connects
from ...._diagnose.pods.pod_choice import Scope, choose, is_of_workload
from ...._inspect.pods.listed_pods import ListedPod
from ...._transport.waiting import wait
from ....model import Cluster, Finding, Step
from ...step_report import StepResult
from ...trial import Act, on_trial
from ...trial_criteria import connections_work, health_tests_pass
from ...work import Criterion, StepRefused, Work
from ..replace_pods.pod_replacement import Replacer
from .object_change_plan import ChangeArgs, Request

__all__ = ["apply"]

_SCRIPTS = "object_change.sh"
# Seconds for a new pod to become ready.
_READY = 180


def apply(work: Work, step: Step[ChangeArgs]) -> Iterator[StepResult]:
    """Change the objects on trial."""
    change = _Change(work, step, Replacer(work, {**step.args, "requests": ""}, step.args["master"]))
    yield on_trial(work, step, change.acts(), change.criterion()).part


@dataclass
class _Change:
    work: Work
    step: Step[ChangeArgs]
    replacer: Replacer
    # A workload whose ready pods were replaced -> the UIDs of its pods before that.
    rolled: dict[str, set[str]] = field(default_factory=dict)
    # A workload that must be ready afterwards -> the number of its ready pods before the change.
    ready: dict[str, int] = field(default_factory=dict)

    def acts(self) -> Iterator[Act]:
        """Yield the acts that send the requests, and then those that replace pods."""
        requests, master = self.step.args["requests"], self.step.args["master"]
        self.ready = {name: sum(self._readiness(name)) for r in requests if (name := r["restarts"] or r["awaits"])}
        for each in requests:
            yield Act(
                partial(self._forth, each), partial(self._back, each), f"the change of {each['diff'][0]}", at=master
            )
        for host, bypass in self.step.args.get("bypasses", {}).items():
            yield Act(partial(self._await_proxy, host, bypass))
        for name in dict.fromkeys(each["restarts"] for each in requests if each["restarts"]):
            left = f"pods of {name} that have read the change"
            forth, back = partial(self._replace_pods, name), partial(self._replace_again, name)
            yield Act(forth, back, left, is_last=True, at=master)

    def criterion(self) -> Criterion:
        """Ask that the workloads get ready pods, and that the health tests pass. A pod may fail at a second mistake."""
        if connections := self.step.args.get("connections"):
            return connections_work(self.work, connections, connects)
        health_tests = health_tests_pass(self.work, self.step.args["functions"])
        # A pod that may not be replaced reads the change after the kubelet's longest back-off.
        patience = [_READY * (2 if any(each["restarts"] for each in self.step.args["requests"]) else 1)]

        def prepare() -> None:
            if not wait(patience.pop() if patience else 0, self._unready):  # a partner waits for its own pods
                health_tests.prepare()

        def blamed(cluster: Cluster, findings: Collection[Finding]) -> set[str]:
            own = {each.id for each in findings if each.about in self.ready}
            return own | (health_tests.blamed(cluster, findings) if health_tests.blamed else set())

        workloads = filter(None, (each["restarts"] or each["awaits"] for each in self.step.args["requests"]))
        goal = replace(health_tests.goal, absent=tuple(workloads))
        return Criterion(lambda: self._unready() or health_tests.problem(), blamed, prepare=prepare, goal=goal)

    def _forth(self, request: Request) -> Iterator[StepResult]:
        part = self._send(request, *request["forth"])
        yield part if part.failed else replace(part, diff=tuple(request["diff"]))
        if request["private"]:
            yield StepResult(lines=("the object may hold a secret, so rollback.yml has no record of it",))

    def _back(self, request: Request, is_certain: bool) -> Iterator[StepResult]:
        """Send the opposite of a request. The API server rejects that if the request has not arrived."""
        try:
            yield self._send(request, *request["back"])
        except StepRefused as refusal:
            if is_certain or refusal.code != "changed":
                raise

    def _await_proxy(self, host: str, bypass: dict[str, str]) -> Iterator[StepResult]:
        """Wait until kube-proxy on the host has followed the change of a Service."""
        part = self.work.outcome(self.work.pipe("service_bypass.sh", bypass, at=host), self.step.title)
        yield replace(part, lines=tuple(f"{host}: {line}" for line in part.lines))

    def _replace_pods(self, workload: str) -> Iterator[StepResult]:
        """Evict the workload's broken pods, or all its pods if none is broken."""
        pods = self._pods(workload)
        broken = [pod for pod in pods if not pod.is_ready and pod.node_reports]
        if not broken:
            self.rolled[workload] = {pod.uid for pod in pods}
        try:
            yield from self.replacer.replace(choose(broken or pods, Scope("given")))
        except AnsibleError as error:
            if not broken:
                raise
            yield StepResult(lines=(str(error),))  # no working pod was lost, so the criterion decides

    def _replace_again(self, workload: str, is_certain: bool) -> Iterator[StepResult]:
        """Evict the pods that took the place of ready ones. The successors of broken pods are left running."""
        if workload in self.rolled:
            new = [pod for pod in self._pods(workload) if pod.uid not in self.rolled[workload]]
            choice = choose(new, Scope("given"))
            yield from self.replacer.replace(choice)
            if choice.postponed:
                yield StepResult(failed=next(iter(choice.postponed.values())))
        else:
            yield StepResult(lines=(f"new pods of {workload} may keep the change until they start again",))

    def _unready(self) -> str:
        """Return "" if all pods of each workload are ready, or more than before; else the problem."""
        for workload, before in self.ready.items():
            states = self._readiness(workload)
            if sum(states) <= before and not (states and all(states)):
                return f"no pod of {workload} became ready"
        return ""

    def _readiness(self, workload: str) -> list[bool]:
        return [pod.is_ready for pod in self._pods(workload)]

    def _pods(self, workload: str) -> list[ListedPod]:
        pods = self.replacer.pods(workload.partition("/")[0])
        return [pod for pod in pods if is_of_workload(pod, workload) and not pod.is_ending]

    def _send(self, request: Request, method: str, body: str) -> StepResult:
        own = {"path": request["path"], "private": request["private"], "method": method, "body": body}
        answer = self.work.pipe(_SCRIPTS, {**self.replacer.args, **own}, 120, at=self.step.args["master"])
        return self.work.outcome(answer, self.step.title)
