"""Find the network policy that may forbid a question. A selector that is not understood may select any pod."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import Any

from ..._inspect.functions.listing import RunningPod
from ..._inspect.functions.questions import Question

__all__ = ["forbidding"]

_Object = Mapping[str, Any]
_CALICO_TERM = re.compile(r"""\s*(?:(!?)has\(([\w./-]+)\)|([\w./-]+)\s*([=!])=\s*['"]([^'"]*)['"])\s*""")
# Labels that the plugins derive from the pod's account, its namespace and its cluster.
_DERIVED = ("io.cilium.", "projectcalico.org/", "pcns.", "pcsa.")


def forbidding(policies: Iterable[_Object], question: Question, source: RunningPod, target: RunningPod | None) -> str:
    """Return the kind and name of a policy that restricts what leaves the source or reaches the target, or ""."""
    if question.outcome == "error" and question.said != "REFUSED":  # Cilium's DNS proxy denies with REFUSED
        return ""
    for pod, way in ((source, "egress"), (target, "ingress")):
        applying = [each for each in policies if pod is not None and _applies(each, pod, way)]
        # The policies of Kubernetes add up, so one that admits the question overrules the others.
        other = target if way == "egress" else None  # NAT may hide the source from the target
        if any(_is_plain(each) and _admits(each["spec"].get(way) or (), question, other) for each in applying):
            applying = [each for each in applying if not _is_plain(each)]
        if applying:
            about = applying[0]["metadata"]
            return f"{applying[0]['kind']} {'/'.join(filter(None, (about.get('namespace'), about['name'])))}"
    return ""


def _is_plain(policy: _Object) -> bool:
    return str(policy["apiVersion"]).startswith("networking.k8s.io/")


def _applies(policy: _Object, pod: RunningPod, way: str) -> bool:
    """Tell whether the policy selects the pod and restricts this direction."""
    if policy["metadata"].get("namespace", pod.namespace) != pod.namespace:
        return False
    labels = pod.labels | dict.fromkeys(("io.kubernetes.pod.namespace", "projectcalico.org/namespace"), pod.namespace)
    return any(
        way in _ways(spec)
        and _matches(spec.get("podSelector") or spec.get("endpointSelector") or {}, labels)
        and _matches_calico(spec.get("selector") or "", labels)
        for spec in (policy.get("spec"), *policy.get("specs", ()))
        if spec is not None and "nodeSelector" not in spec
    )


def _ways(spec: _Object) -> list[str]:
    """Return the directions that a policy restricts."""
    named = [each.lower() for each in spec.get("policyTypes") or spec.get("types") or ()]
    return named or [way for way in ("ingress", "egress") if way in spec or f"{way}Deny" in spec] or ["ingress"]


def _matches(selector: _Object, labels: Mapping[str, str]) -> bool:
    """Evaluate a label selector. Cilium may put the source of a label before its key, as in k8s:app."""
    terms = [(key, "In", [value]) for key, value in (selector.get("matchLabels") or {}).items()]
    terms += [(t["key"], t["operator"], t.get("values") or []) for t in selector.get("matchExpressions") or ()]
    return all(_holds(key.rpartition(":")[2], operator, values, labels) for key, operator, values in terms)


def _matches_calico(selector: str, labels: Mapping[str, str]) -> bool:
    """Evaluate the simple terms that a selector of Calico joins with &&."""
    if "||" in selector or re.search(r"(?<![a-z])\(", selector):
        return True
    return all(
        _holds(term[2], "DoesNotExist" if term[1] else "Exists", [], labels)
        if term[2]
        else _holds(term[3], "In" if term[4] == "=" else "NotIn", [term[5]], labels)
        for term in filter(None, map(_CALICO_TERM.fullmatch, selector.split("&&")))
    )


def _holds(key: str, operator: str, values: list[str], labels: Mapping[str, str]) -> bool:
    if key not in labels and key.startswith(_DERIVED):
        return True
    is_met = labels.get(key) in values if operator in ("In", "NotIn") else key in labels
    return is_met == (operator in ("In", "Exists"))


def _admits(rules: Iterable[_Object], question: Question, other: RunningPod | None) -> bool:
    """Tell whether a rule of a NetworkPolicy certainly admits the question. `other` is the pod at the other end."""
    is_to_pod = question.function != "service"  # the API server is no pod, and has another port than its Service
    for rule in rules:
        peers = rule.get("from") or rule.get("to")
        ports = {(each.get("protocol", "TCP").lower(), each.get("port")) for each in rule.get("ports") or ()}
        has_port = not ports or ports & {(question.protocol, None), (question.protocol, is_to_pod and question.port)}
        if has_port and (not peers or (is_to_pod and any(_names(peer, other) for peer in peers))):
            return True
    return False


def _names(peer: _Object, pod: RunningPod | None) -> bool:
    """Tell whether a peer of a rule certainly selects the pod. Only some labels of pod and namespace are known."""
    known = (
        {"namespaceSelector": {"kubernetes.io/metadata.name": pod.namespace}, "podSelector": pod.labels} if pod else {}
    )
    return "namespaceSelector" in peer and all(
        "matchExpressions" not in selector and selector.get("matchLabels", {}).items() <= known.get(key, {}).items()
        for key, selector in peer.items()
    )
