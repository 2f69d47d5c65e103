# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Runs a canary pod on the node, and leaves the result in the run's store."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils._actions.health_tests.canary import delete_canaries, renew_canary
from ..plugin_utils._actions.health_tests.sending import ask_pods
from ..plugin_utils._actions.motion import canary_seconds, was_still
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._diagnose.workloads.answers import answers_of, attempted
from ..plugin_utils._inspect.health_tests.canary import PodCanary
from ..plugin_utils._run.options import check_options
from ..plugin_utils._transport.waiting import wait
from ..plugin_utils.model import Node

__all__ = ["ActionModule"]

_REACH = 45  # seconds in which the network of the pod must work
_RESULTS = ("untried", "not_started", "unreached", "forward_policy", "has_policies", "resolved")


class ActionModule(StepBase):
    """See plugins/modules/pod_canary.py."""

    KIND = "pod_canary"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Run the canary pod if one is due. A pod that does not run is no failure: the final checks decide."""
        check_options("pod_canary", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        node = self.store.node(self.host)
        try:
            if self._task.args.get("state") == "absent":
                delete_canaries(self, self.store, self.store.pods())
                return {"changed": False}
            if self._task.check_mode or node is None or not node.reachable or not self._is_wanted():
                return {"changed": False, "skipped": True, "msg": "no test pod is due on this node"}
            canary = self._canary(node)
        finally:
            self.leave()
        return {"changed": False, **{name: getattr(canary, name) for name in _RESULTS}}

    def _canary(self, node: Node) -> PodCanary:
        """Start the canary. Unless it is to stay, ask from it and delete it."""
        args = self._task.args
        seconds, garbage = int(args.get("seconds") or 150), bool(args.get("garbage"))
        if args.get("state") == "started":  # the verdict follows
            seconds = canary_seconds(self.cluster_known(), seconds)
        canary = renew_canary(self, self.store, node, seconds, garbage=garbage, is_still=was_still(self.store))
        if canary.not_started:
            self.inspect_again(())  # the kubelet has logged the reason since the last inspection
        if args.get("state") == "started":
            return canary
        try:
            if not canary.untried and not canary.not_started:
                wait(_REACH, lambda: self._ask(canary))
        finally:
            delete_canaries(self, self.store, [self.host])
        return self.store.pods()[self.host]

    def _ask(self, canary: PodCanary) -> str:
        """Ask from the running canary, and store its answers with it. Return what it cannot do, or ""."""
        cluster = replace(self.cluster_known(), pod_canaries={self.host: canary})
        cluster = replace(cluster, asked=ask_pods(self, self.store, cluster, (), more=1))
        answers = [each for each in answers_of(cluster, self.host) if each.proof.part == "new"]
        canary = replace(canary, resolved=any(each.proof.health_test == "dns" for each in answers))
        if failed := [each for each in answers if each.proof.state != "works"]:
            first = min(failed, key=lambda each: each.proof.state != "fails")
            canary = replace(
                canary,
                unreached=attempted(first.requests[0]),
                forward_policy=cluster.asked[self.host].forward_policy,
                has_policies=first.proof.state != "fails",
                resolved=False,
            )
        elif not answers and self.host in cluster.asked:
            canary = replace(canary, untried=cluster.asked[self.host].untried)
        self.store.put_pod(self.host, canary)
        return canary.unreached

    def _is_wanted(self) -> bool:
        """Return whether to start the canary pod; with if_repaired, only after a completed step on this host."""
        if not boolean(self._task.args.get("if_repaired", False)):
            return True
        return any(step.host == self.host and step.state == "done" for step in self.store.steps())
