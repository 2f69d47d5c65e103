"""End back-offs while a run waits, once the run has repaired what made the attempts fail. See backoffs.sh."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from .._inspect.text.manifests import CONTROL_PLANE
from .._repair.plan import without_finding
from .._report.progress import layer_of
from ..model import Node
from .step_base import StepBase

__all__ = ["Backoffs"]

_RESET = "kubelet_backoff_reset"


class Backoffs:
    """The back-offs that one wait on one node may end: that of each static pod at most once.

    The kubelet of a worker is never restarted for this, because its pods would be unready for a moment.
    """

    def __init__(self, work: StepBase, node: Node, *, is_stuck: bool) -> None:
        """Plan the restart of the kubelet. is_stuck: a cause is left that needs a repair."""
        is_due = not is_stuck and not work.has_tags and any(step.state == "done" for step in work.store.steps())
        is_central = is_due and (node.is_master or node.is_etcd_only)
        self.has_ended = False
        self._work = work
        self._service = _api_service(work) if is_due else ""
        self._step = without_finding(_RESET, node, work.cluster_known()) if is_central else None
        self._pods = list(CONTROL_PLANE) if self._step and not self._step.args["unheld"] else []

    @property
    def args(self) -> dict[str, Any]:
        """Return the arguments of backoffs.sh."""
        return {"resettable": self._pods, "api_service": self._service}

    def end(self, found: str) -> None:
        """Restart the kubelet as a step of the run, one node at a time. found: what kr_long_backoff has printed."""
        pod, __, kubelet_started = found.partition(" ")
        pods, self._pods = self._pods, []
        if self._step is None or pod not in pods or not kubelet_started.isdecimal():
            return
        title = f"restart the kubelet to end the back-off of {pod}"
        step = replace(self._step, title=title, args={**self._step.args, "kubelet_started": int(kubelet_started)})
        with self._work.store.locked(_RESET):
            result = self._work.apply_other(step)
        self._work.say(layer_of(_RESET), result["msg"] if result.get("failed") else f"done: {title}")
        self.has_ended |= bool(result["changed"])
        if not result.get("failed"):
            self._pods = [name for name in pods if name != pod]


def _api_service(work: StepBase) -> str:
    """Return the first address of the primary network of Services, or ""."""
    apis = (node.apiserver for node in map(work.store.node, work.masters) if node and node.apiserver)
    return next((str(net[1]) for api in apis for net in api.service_networks if net.num_addresses > 1), "")
