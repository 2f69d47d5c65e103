"""The check that the units of Kubernetes are enabled and running."""

from __future__ import annotations

from ..._inspect.host.host import HostFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, Verdict, check
from .merging import merge_verdicts
from .units import unit_problems

__all__: list[str] = []


@check(
    "host.service_disabled",
    headline="a systemd unit that Kubernetes needs is disabled or stopped",
    on="machines",
    needs=("host",),
    at_boot="stays",
    explained_by=(
        *("kubelet.node_reset", "host.unit_damaged", "kubelet.down@own"),
        *("etcd.member_unreachable@own", "apiserver.down@own", "controllers.down@own"),
    ),
    runbooks=("kubelet-does-not-start-after-a-reboot",),
    advice=Advice(
        "unmask and enable the unit that the problem names, unless it was stopped on purpose",
        "systemctl status kubelet {runtime_unit} --no-pager",
    ),
)
def _services(node: Node, cluster: Cluster) -> Verdict:
    """A component's unit is disabled or stopped, or systemd no longer restarts it.

    Repair: `service_start`; a masked unit is not changed.
    """
    if not facts_of(node, HostFacts).units_known:
        return CouldNotTell("systemctl did not answer")
    return merge_verdicts(
        Found("critical" if p.is_outage else "warning", p.summary, (p.unit.status,)) for p in unit_problems(node)
    )
