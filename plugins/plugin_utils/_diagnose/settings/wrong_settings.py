"""The wrong settings of a node, and the findings that they explain. Pure."""

from __future__ import annotations

from ...model import Cluster, Finding, once
from .changed_files import changed_files
from .correction import Correction
from .node_address import node_address
from .right_values import right_values

__all__ = ["CODE", "corrections", "is_explained"]

CODE = "host.setting_wrong"


@once
def corrections(cluster: Cluster, host: str) -> tuple[Correction, ...]:
    """Return the wrong settings at which the node's errors point. The way back from a change comes first."""
    node = cluster.node(host)
    return (*changed_files(cluster, node), *right_values(cluster, node), *node_address(cluster, node))


def is_explained(finding: Finding, cluster: Cluster) -> bool:
    """Tell whether the finding reports a failure that a wrong setting of its node causes."""
    errors = (correction.error for correction in corrections(cluster, finding.host))
    return any(finding.code in error.symptoms and error.addon in ("", finding.about) for error in errors)
