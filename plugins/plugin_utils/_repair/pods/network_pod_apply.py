"""Replaces the pod of the network plugin on a node, through the API server of a control plane node."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..primitives.replace_pods.pod_replacement import Replacer
from ..primitives.replace_pods.replace_args import NetworkPodArgs
from ..step_report import StepResult
from ..work import Work

__all__ = ["apply"]


def apply(work: Work, step: Step[NetworkPodArgs]) -> Iterator[StepResult]:
    """Replace the network plugin's pod through a master."""
    yield from Replacer(work, step.args, step.args["master"]).replace_all(step.args["replaces"])
