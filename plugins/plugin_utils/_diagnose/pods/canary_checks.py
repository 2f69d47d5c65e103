"""Checks of what a canary pod showed of its node."""

from __future__ import annotations

from ...model import Cluster, Node, Severity, once
from ..addons.addons import is_settled, kubelet_has_run_long
from ..engine import CouldNotTell, Found, NotApplicable, Ok, Verdict, check

__all__: list[str] = []

_NO_START = (
    *("kubelet.network_plugin_missing", "kubelet.network_config_missing", "kubelet.resolver_missing"),
    *(
        "kubelet.pod_addresses_exhausted",
        "kubelet.cgroup_driver",
        "kubelet.pods_stuck",
        "host.disk_full",
        "node.cache_outdated",
    ),
    *("node.not_ready", "controllers.lease_stale@any"),
)
_NO_NETWORK = (
    *("host.ip_forward_off", "host.bridge_unfiltered", "kubelet.network_differs", "addon.missing@any"),
    *("addon.proxy_server_unreachable@any", "addon.not_ready@any", "node.not_ready@any", "runtime.image_missing@any"),
)


@check(
    "node.canary_failed",
    layer="controllers",
    needs=(),
    explained_by=_NO_START,
    also={"node.pod_network_broken": _NO_NETWORK},
)
def _canary(node: Node, cluster: Cluster) -> Verdict:
    """A canary pod did not start on a node that is Ready. It is tried on each repaired node at the end of a run, and on
    all nodes by `diagnose.yml --tags canary`. If a policy rejects it or the node is full, the result is unknown.

    Repair: repair its cause; the latest warning of the pod is reported.

    `node.pod_network_broken`: The canary pod runs, but cannot connect to the Service kubernetes, or resolve its name.
    Only a warning in the first five minutes of the control plane or the kubelet; unknown if a network policy may forbid
    it on all nodes.

    Repair: repair its cause; a FORWARD policy DROP is reported.
    """
    canary = cluster.pod_canaries.get(node.name)
    if canary is None:
        return NotApplicable("no canary pod was due on this node")
    if canary.untried:
        return CouldNotTell(f"the canary pod has no result: {canary.untried}")
    if canary.not_started:
        return Found("critical", f"a new pod does not start on {node.name}", (canary.not_started,))
    if not canary.unreached:
        return Ok()
    if canary.has_policies and not _works_elsewhere(cluster):
        return CouldNotTell(f"the canary pod ran and could not {canary.unreached}, which a network policy may forbid")
    # The pods of the network plugin and of kube-proxy may be in back-off after a repair.
    severity: Severity = "critical" if is_settled(cluster) and kubelet_has_run_long(node) else "warning"
    evidence = ["check kube-proxy, CoreDNS and the network plugin: kubectl get pods -A -o wide"]
    if canary.forward_policy == "DROP":
        evidence.insert(
            0, "iptables drops forwarded packets unless a rule accepts them; to test that: iptables -P FORWARD ACCEPT"
        )
    return Found(
        severity,
        f"a new pod on {node.name} cannot {canary.unreached}",
        tuple(evidence),
        code="node.pod_network_broken",
    )


@once
def _works_elsewhere(cluster: Cluster) -> bool:
    """Return whether any canary resolved a name. That rules out a network policy, which would hit all canaries."""
    return any(canary.resolved for canary in cluster.pod_canaries.values())
