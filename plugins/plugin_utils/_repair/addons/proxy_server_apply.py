"""Changes the API server in the ConfigMap of kube-proxy, and replaces its pods."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Step
from ..primitives.replace_pods.pod_replacement import Replacer
from ..primitives.replace_pods.replace_args import ReplaceArgs
from ..step_report import StepResult
from ..work import Work

__all__ = ["apply"]


def apply(work: Work, step: Step[ReplaceArgs]) -> Iterator[StepResult]:
    """Change kube-proxy's server and replace its pods. The mark is removed last, so that addon_finish can resume."""
    answer = work.pipe("proxy_server.sh", step.args)
    yield work.outcome(answer, step.title)
    yield from Replacer(work, step.args).replace_all(step.args["replaces"])
    yield work.outcome(work.pipe("mark.sh", {"finished": [answer.values["mark"]]}), step.title)
