"""The check for settings at which an error points."""

from __future__ import annotations

from ..._inspect.excerpt import excerpt
from ...model import Cluster, Node
from ..common.advice import Advice
from ..common.checklist import Found, Ok, Verdict, check
from .correction import Correction
from .wrong_settings import CODE, corrections

__all__: list[str] = []


@check(
    CODE,
    headline="a setting of the node is wrong",
    layer="kubelet",
    needs=("kubelet",),
    at_boot="stays",
    runbooks=("a-bad-edit", "coredns-crashloopbackoff", "kubectl-logs-fails"),
    advice=Advice("{correction}", "systemctl cat kubelet", is_exact=True),
)
def _settings(node: Node, cluster: Cluster) -> list[Verdict]:
    """An error points at a setting that [does not fit the node, or was changed recently](causes.md#general-remedies).

    Repair: `config_correct`, with consent, if the node shows the right value.
    """
    return [_found(node, correction) for correction in corrections(cluster, node.name)] or [Ok()]


def _found(node: Node, correction: Correction) -> Found:
    """Return a warning, which gets the severity of what it explains. An add-on's finding is on one node only."""
    error = correction.error
    return Found(
        "critical" if error.addon else "warning",
        f"on {node.name}, {correction.problem}",
        (excerpt(error.said), correction.title),
        values={"correction": correction.title},
    )
