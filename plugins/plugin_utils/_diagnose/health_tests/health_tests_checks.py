"""Checks of what a canary pod, and the requests from pods, showed of a node."""

from __future__ import annotations

from collections.abc import Iterable

from ...model import Cluster, Node, once
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from ..common.health_tests import Proof
from ..common.shared_causes import CERT_UNUSABLE, NO_POD_STARTS, NODE_NOT_READY
from ..workloads.answers import answers_of, attempted, failed_requests
from .large_packets import losses, lost_above, size_proofs
from .log_requests import NO_ANSWER
from .node_ports import closed_ports, open_on, port_proofs, unreached
from .outside_names import zones_on

__all__: list[str] = []

_REPORTED = 60  # seconds after its start by which a kubelet has updated the status of its pods
_UNPROVEN = "the network of the pods may be broken"
_NO_LEADER = ("controllers.down@any", "controllers.lease_stale@any")
_NO_START = (
    *(*NO_POD_STARTS, "kubelet.network_differs", "kubelet.pods_stuck", "node.cache_outdated", "node.not_ready"),
    *("apiserver.webhook_unavailable@any", "apiserver.admission_failing@any", "etcd.no_space@any", *_NO_LEADER),
    *("etcd.cluster_empty@any", *NODE_NOT_READY),
)
_NO_NETWORK = (
    *("host.ip_forward_off", "host.bridge_unfiltered", "kubelet.network_differs", "addon.missing@any"),
    *("addon.proxy_server_unreachable@any", "addon.not_ready@any", "host.ip_forward_off@any"),
    *("kubelet.network_differs@any", "node.essential_pod_down@any", "node.not_ready@any", "runtime.image_missing@any"),
    *("kubelet.pods_stuck@any", "host.unreachable@any", "runtime.down@any", "kubelet.down@any"),
    # After a boot, kube-proxy and DNS only work once they can read the API.
    *("pki.tokens_rejected@any", "pki.account_key_differs@any", "rbac.bootstrap_object_missing@any"),
    *("rbac.kubeadm_object_missing@any", "apiserver.down@any", "apiserver.not_ready@any", *_NO_LEADER),
    # These keep DNS from getting a pod. In the first minutes after a boot, no addon.not_ready leads to them.
    *("apiserver.admission_failing@any", "controllers.pods_denied@any", "node.none_schedulable@any"),
)
_NO_LOGS = (
    *("network.kubelet_blocked", "kubelet.serving_csr_pending", "kubelet.serving_csr_unexpected"),
    *("kubelet.serving_cert_unusable", "kubelet.serving_cert_near_expiry", "node.not_ready"),
    "kubelet.client_cert_untrusted",
    *(f"{code}@master" for code in (*CERT_UNUSABLE, "pki.cert_untrusted")),
    *("rbac.kubeadm_object_missing@any", "rbac.bootstrap_object_missing@any", "rbac.bootstrap_rules_missing@any"),
    *("etcd.cluster_empty@any", "pki.ca_differs@any", *NODE_NOT_READY),
)


@check(
    "node.pod_address_shared",
    headline="several pods have the same address",
    layer="controllers",
    needs=(),
    at_boot="cured",
    breaks=("pod_address",),
    runbooks=("failed-to-create-pod-sandbox",),
    advice=Advice(
        "replace all pods of this node, so that the plugin records their addresses; a new pod has an empty emptyDir",
        "kubectl get pods -A -o wide --field-selector spec.nodeName={node}",
        is_exact=True,
    ),
    why_manual="only you know when these pods may be interrupted",
)
def _shared(node: Node, cluster: Cluster) -> Verdict:
    """Several ready pods of a node have the same address, so connections reach the wrong one. The network plugin has
    lost its records, as host-local does with `/var/lib/cni`.

    Repair: reported only. Replace all pods of the node, so that the plugin records their addresses again.
    """
    if node.name not in cluster.asked or cluster.asked[node.name].untried:
        return NotApplicable("the pods of this node were not asked")
    if not (shared := cluster.asked[node.name].shared):
        return Ok()
    if node.kubelet is not None and (node.kubelet.active_for or _REPORTED) < _REPORTED:
        return CouldNotTell("pods seem to share an address, but the kubelet may not have reported their new ones yet")
    summary = f"several pods on {node.name} have the same address: the network plugin has lost its records"
    evidence = tuple(f"{address}: {briefly(pods)}" for address, pods in shared.items())
    return Found("critical", summary, evidence, settling=True)


@check(
    "node.canary_failed",
    headline="a test pod did not start properly",
    layer="controllers",
    needs=(),
    at_boot="may_pass",
    explained_by=_NO_START,
    runbooks=("failed-to-create-pod-sandbox",),
    advice=Advice(
        "remove the cause of the warnings about the pods of this node",
        "kubectl get events -A --field-selector type=Warning; kubectl describe node {node}",
    ),
)
def _canary(node: Node, cluster: Cluster) -> Verdict:
    """A [test pod](consents.md#test-pods) did not start on a Ready node, or got an address outside the pod network.
    Unknown if the node is full.

    Repair: repair its cause; the latest warning of the pod is reported.
    """
    canary = cluster.pod_canaries.get(node.name)
    if canary is None:
        return NotApplicable("no test pod was due on this node")
    if canary.untried:
        vital = "" if _has_started_anywhere(cluster) else "it is unknown whether a new pod starts"
        return CouldNotTell(f"the test pod has no result: {canary.untried}", vital=vital)
    if canary.not_started:
        summary = f"a new pod does not start on {node.name}"
        return Found("critical", summary, (canary.not_started,), about=canary.lacks)
    stray = cluster.asked[node.name].stray if node.name in cluster.asked else ()
    if stray and any(stray[0] in (each.source, each.destination) for each in failed_requests(cluster)):
        summary = f"a new pod on {node.name} gets an address outside the pod network"
        return Found("critical", summary, (f"it got {stray[0]}, but the node has {stray[1]}",), about="pod_address")
    return Ok()


@once
def _has_started_anywhere(cluster: Cluster) -> bool:
    return any(not each.untried and not each.not_started for each in cluster.pod_canaries.values())


@check(
    "node.pod_network_broken",
    headline="a test request from a pod gets no answer",
    layer="controllers",
    needs=(),
    at_boot="may_pass",
    explained_by=_NO_NETWORK,
    runbooks=("pods-have-no-network",),
    advice=Advice(
        "repair the pod of kube-proxy, of DNS or of the network plugin that fails on this node",
        "kubectl get pods -A -o wide --field-selector spec.nodeName={node}",
    ),
    why_manual="nothing that could be read on the nodes loses the packets; a router or a security group may",
)
def _network(node: Node, cluster: Cluster) -> Verdict:
    """The pods of a node [do not reach](report.md#healthy) another node's pod, the Service kubernetes, or DNS.

    Repair: repair its cause; a FORWARD policy DROP is reported.
    """
    answers = answers_of(cluster, node.name)
    if failing := [each for each in answers if each.proof.state == "fails"]:
        examples = {attempted(each.requests[0]): each.requests[0] for each in failing}
        evidence = [f"{each.pod} cannot {what}: {each.said}" for what, each in examples.items()]
        if cluster.asked[node.name].forward_policy == "DROP":
            evidence.append("iptables drops forwarded packets unless a rule accepts them (-P FORWARD DROP)")
        first = failing[0].proof
        return Found("critical", first.why, tuple(evidence), settling=True, about=first.health_test)
    canary = cluster.pod_canaries.get(node.name)
    if canary is not None and canary.unreached and not canary.has_policies:  # that canary is deleted already
        return Found("critical", f"a new pod on {node.name} cannot {canary.unreached}")
    return _without_failure(node, cluster)


def _without_failure(node: Node, cluster: Cluster) -> Verdict:
    """Return Ok only if the node's pods got answers. A failure that a policy may explain proves nothing."""
    answers = answers_of(cluster, node.name)
    working = {each.proof.health_test for each in answers if each.proof.state == "works"}
    untested = [each for each in answers if each.proof.state == "not_tested"]
    for each in untested:
        if not working or each.proof.health_test not in _answered_anywhere(cluster) or not each.proof.may_be_forbidden:
            return CouldNotTell(each.proof.why, vital=_UNPROVEN)
    if node.name in cluster.asked and (why := cluster.asked[node.name].untried):
        return CouldNotTell(why, vital=_UNPROVEN)
    if (canary := cluster.pod_canaries.get(node.name)) and canary.unreached and not working:
        return CouldNotTell(f"a new pod cannot {canary.unreached}, which a network policy may forbid", vital=_UNPROVEN)
    if unproven := [each for each in untested if each.proof.health_test not in working]:
        return CouldNotTell(unproven[0].proof.why)
    return Ok() if working else NotApplicable("no pod could be asked")


@once
def _answered_anywhere(cluster: Cluster) -> frozenset[str]:
    return frozenset(q.function for each in cluster.asked.values() for q in each.questions if not q.has_failed)


@check(
    "node.logs_unavailable",
    headline="the logs of pods cannot be read",
    layer="controllers",
    needs=(),
    at_boot="may_pass",
    explained_by=_NO_LOGS,
    runbooks=("remote-error-tls-internal-error", "no-route-to-host"),
    advice=Advice(
        "let the API server reach this kubelet and log in to it; this request repeats the error",
        "kubectl get --raw /api/v1/nodes/{node}/proxy/healthz",
    ),
    why_manual="no certificate or firewall of the nodes was found to be at fault",
)
def _logs(node: Node, cluster: Cluster) -> Verdict:
    """The API server cannot read the log of a running pod on a Ready node.

    Repair: repair its cause; the error of the API server is reported.
    """
    log = cluster.asked[node.name].log if node.name in cluster.asked else ""
    why = cluster.asked[node.name].untested.get("logs", "") if node.name in cluster.asked else ""
    if why.startswith(NO_ANSWER):
        return CouldNotTell(why, vital="it is unknown whether logs are served")
    if not log:
        return NotApplicable(why or "no log of this node was requested")
    if log == "ok":
        return Ok()
    return Found("critical", f"the API server cannot read logs on {node.name}", (log,), settling=True, reason=log)


@check(
    "controllers.garbage_not_collected",
    headline="the garbage collector does not work",
    needs=(),
    at_boot="stays",
    explained_by=_NO_LEADER,
    runbooks=("a-component-fails",),
    advice=Advice(
        "repair the API service or conversion webhook that the garbage collector waits for; discovery names it",
        "kubectl get apiservices; kubectl api-resources -o name >/dev/null",
    ),
    why_manual="only you know whether that extension of the API is still needed",
)
def _garbage(node: Node, cluster: Cluster) -> Verdict:
    """A test ConfigMap was not deleted, although its owner does not exist.

    Repair: repair its cause.
    """
    garbage = cluster.pod_canaries[node.name].garbage if node.name in cluster.pod_canaries else ""
    if garbage == "left":
        evidence = ("a ConfigMap whose owner does not exist was not deleted",)
        return Found("critical", "kube-controller-manager collects no garbage", evidence)
    return Ok() if garbage == "collected" else NotApplicable("garbage collection was not tested with this node")


def _unless_failed(node: Node, proofs: Iterable[Proof], why: str) -> Verdict:
    return Ok() if any((each.host, each.state) == (node.name, "works") for each in proofs) else NotApplicable(why)


@check(
    "node.large_packets_lost",
    headline="large packets are lost",
    layer="controllers",
    needs=(),
    at_boot="may_pass",
    explained_by=("network.config_wrong@any",),
    runbooks=("packets-are-lost",),
    advice=(
        Advice("raise the MTU of the network between these nodes, or lower that of the pods to {mtu}", "ip link"),
        Advice("raise the MTU of the network between these nodes, or lower that of the pods", "ip link"),
    ),
    why_manual="the limit lies outside the nodes, and another MTU needs new pods everywhere",
)
def _large(node: Node, cluster: Cluster) -> Verdict:
    """Packets of the pods' full MTU are silently lost on their way to this node: large answers hang. The finding names
    the size that passes.

    Repair: repair its cause, if that is a rule or an interface of a node.
    """
    if not (lost := [each for each in losses(cluster) if each.destination_host == node.name]):
        return _unless_failed(node, size_proofs(cluster), "no large packet was sent to this node")
    first = min(lost, key=lambda each: each.passes)
    sent = f"{first.pod} sends packets of up to {first.sent:,} bytes to {first.destination_pod}"
    evidence = (f"{sent}; the MTU that passes is {first.passes}",)
    return Found("critical", lost_above(first), evidence, values={"mtu": str(first.passes)})


@check(
    "node.node_port_closed",
    headline="a NodePort does not answer",
    layer="controllers",
    needs=(),
    at_boot="may_pass",
    explained_by=("addon.proxy_broken@any", "node.not_ready"),
    advice=Advice("open that port in the firewall, unless it is closed on purpose", "iptables-save"),
)
def _node_port(node: Node, cluster: Cluster) -> Verdict:
    """A NodePort answers on other nodes, but not on this one.

    Repair: repair its cause, if that is a route, a rule that no firewall manages, or a missing rule of kube-proxy.
    """
    if not (closed := [each for each in closed_ports(cluster) if each.to_host == node.name]):
        return _unless_failed(node, port_proofs(cluster), "no NodePort was reached on this node")
    others = open_on(closed[0].to, (each for results in cluster.asked.values() for each in results.further.ports))
    evidence = (f"that port answers on {briefly(others)}", *map(unreached, closed[1:]))
    return Found("warning", unreached(closed[0]), evidence)


@check(
    "addon.dns_forwarders_failing",
    headline="pods cannot resolve names outside the cluster",
    layer="controllers",
    needs=(),
    at_boot="stays",
    explained_by=("host.ip_forward_off",),
    runbooks=("coredns-crashloopbackoff",),
    advice=Advice("start that server or correct the Corefile", "kubectl -n kube-system get configmap coredns -o yaml"),
)
def _forwarders(node: Node, cluster: Cluster) -> Verdict:
    """No forwarder of a zone answers CoreDNS on this node, so pods cannot resolve outside names.

    Repair: reported only, with what the node itself gets from these servers.
    """
    zones = zones_on(cluster, node.name)
    if not (failing := [each for each in zones if each.proof.state == "fails"]):
        return _unless_failed(node, [each.proof for each in zones], "no forwarder has answered on this node")
    return Found("warning", failing[0].proof.why, tuple(line for each in failing for line in each.evidence))
