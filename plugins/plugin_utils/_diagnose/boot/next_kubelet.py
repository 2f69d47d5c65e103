"""Tell whether a running kubelet would start again with its present configuration and flags. Pure."""

from __future__ import annotations

from dataclasses import replace

from ..._inspect.boot.boot import BootFacts
from ...model import Cluster, Node
from ..upgrade.ahead_misfits import KUBELET_AHEAD
from .kubelet_settings import KubeletSettings, kubelet_settings
from .machine import Machine
from .programs import programs
from .unevaluated import unevaluated

__all__ = ["kubelet_doubts"]


def kubelet_doubts(node: Node, cluster: Cluster, facts: BootFacts) -> list[str]:
    """Return each changed setting or flag that the kubelet would reject, or that nothing has evaluated.

    `facts` are those of section next_kubelet. What else a start needs is in start_needs.py.
    """
    if node.host is None or node.kubelet is None:
        return ["the kubelet's configuration could not be evaluated, because the node was not inspected completely"]
    machine = Machine(replace(node, boot=facts), cluster)
    settings = KubeletSettings(machine)
    found = [*programs(machine), *kubelet_settings(machine, settings)]
    found += list(unevaluated(machine, settings, found))
    # A difference with another code repeats what a usual check finds.
    return [difference.summary for difference in found if difference.code.startswith(("boot.", KUBELET_AHEAD))]
