"""Sends the requests of object_change, and takes them back unless they help."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace

from ansible.errors import AnsibleError

from ..._diagnose.pods.pod_choice import Scope, choose, is_of_workload
from ..._inspect.pods.listed_pods import ListedPod
from ..._transport.waiting import wait
from ...model import Step
from ..pods.pod_replacement import Replacer
from ..step_report import Part
from ..trial import on_trial
from ..work import StepRefused, Work
from .object_change_plan import ChangeArgs, Request

__all__ = ["apply"]

_SCRIPTS = "api.sh x509.sh admin.sh object_lib.sh object_change.sh"
# Seconds for a new pod to become ready.
_READY = 180


def apply(work: Work, step: Step[ChangeArgs]) -> Iterator[Part]:
    """Change the objects on trial."""
    change = _Change(work, step, Replacer(work, {**step.args, "requests": ""}, step.args["master"]))
    yield from on_trial(work, step.args["functions"], change.make, change.take_back)


@dataclass
class _Change:
    work: Work
    step: Step[ChangeArgs]
    replacer: Replacer
    sent: list[Request] = field(default_factory=list)
    # A workload whose ready pods were replaced -> the UIDs of its pods before that.
    rolled: dict[str, set[str]] = field(default_factory=dict)

    def make(self) -> Iterator[Part]:
        """Send all requests, and then let the pods follow. Take all back if one of these parts fails."""
        requests = self.step.args["requests"]
        ready = {name: sum(self._readiness(name)) for each in requests if (name := each["restarts"] or each["awaits"])}
        try:
            for each in requests:
                part = self._send(each, *each["forth"])
                if part.failed:
                    raise AnsibleError(part.failed.removeprefix(f"{self.step.title}: "))
                self.sent.append(each)
                yield replace(part, diff=tuple(each["diff"]))
                if each["private"]:
                    yield Part(lines=("the object may hold a secret, so rollback.yml has no record of it",))
            for name, before in ready.items():
                yield from self._follow(name, before, restarts=any(each["restarts"] == name for each in requests))
        except (AnsibleError, StepRefused) as error:
            if not self.sent:
                raise
            yield from self.take_back()
            yield Part(failed=f"the change was taken back: {error}")

    def take_back(self) -> Iterator[Part]:
        """Send the opposite of each request that was accepted, the last one first."""
        for each in reversed(self.sent):
            yield self._send(each, *each["back"])
            if each["restarts"] and each["restarts"] not in self.rolled:
                yield Part(lines=(f"new pods of {each['restarts']} may keep the change until they start again",))
        for workload, earlier in self.rolled.items():
            new = [pod for pod in self._pods(workload) if pod.uid not in earlier]
            yield from self.replacer.replace(choose(new, Scope("given")))

    def _follow(self, workload: str, before: int, *, restarts: bool) -> Iterator[Part]:
        """Wait until all pods of the workload are ready, or more than before. Raise AnsibleError otherwise."""
        if restarts:
            pods = self._pods(workload)
            broken = [pod for pod in pods if not pod.is_ready and pod.node_reports]
            if not broken:
                self.rolled[workload] = {pod.uid for pod in pods}
            yield from self.replacer.replace(choose(broken or pods, Scope("given")))

        def attempt() -> str:
            states = self._readiness(workload)
            return "" if sum(states) > before or (states and all(states)) else f"no pod of {workload} became ready"

        # A pod that may not be replaced reads the change after the kubelet's longest back-off.
        if problem := wait(_READY * (2 if restarts else 1), attempt):
            raise AnsibleError(problem)

    def _readiness(self, workload: str) -> list[bool]:
        return [pod.is_ready for pod in self._pods(workload)]

    def _pods(self, workload: str) -> list[ListedPod]:
        pods = self.replacer.pods(workload.partition("/")[0])
        return [pod for pod in pods if is_of_workload(pod, workload) and not pod.is_ending]

    def _send(self, request: Request, method: str, body: str) -> Part:
        own = {"path": request["path"], "private": request["private"], "method": method, "body": body}
        answer = self.work.pipe(_SCRIPTS, {**self.replacer.args, **own}, 120, at=self.step.args["master"])
        return self.work.outcome(answer, self.step.title)
