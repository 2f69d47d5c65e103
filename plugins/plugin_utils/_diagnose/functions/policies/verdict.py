"""Find the network policy that may deny a question. Whatever is unknown may deny, and never allows."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby

from ...._inspect.functions.further import NodePort
from ...._inspect.functions.listing import Listing, RunningPod
from ...._inspect.functions.questions import Question
from .calico import of_calico
from .cilium import of_cilium
from .kubernetes import of_admin, of_antrea, of_namespace
from .matching import ADMIN, BASELINE, DEFAULT, UNORDERED, End, Flow, Json, Labels, Maybe, Policy, Way

__all__ = ["Policies", "may_be_denial"]

_WAYS: tuple[Way, ...] = ("egress", "ingress")
# What a policy of an unexpected form raises: a custom resource need not have a schema.
_MALFORMED = (AttributeError, LookupError, TypeError, ValueError)
# The name of a tier -> its order, and whether it denies what none of its policies allows.
_TIERS = {UNORDERED: (-math.inf, False), ADMIN: (1e3, False), DEFAULT: (1e6, True), BASELINE: (math.inf, False)}

_Applying = list[tuple[Policy, Maybe]]


def may_be_denial(question: Question) -> bool:
    """Tell whether a policy can cause this outcome. Of the errors of DNS, only REFUSED comes from Cilium's proxy."""
    return question.has_failed and (question.outcome != "error" or question.said == "REFUSED")


class Policies:
    """The network policies of a listing."""

    def __init__(self, listing: Listing) -> None:
        self._listing, self._known = listing, listing.surroundings
        self._tiers = dict(_TIERS)
        for name, spec in self._known.tiers.items():
            order = spec.get("order")
            self._tiers[name] = (order if isinstance(order, int | float) else math.inf, not _passes(spec))
        self._by_namespace: dict[tuple[str, Way], list[Policy]] = {}
        for each in listing.policies:
            for way in _WAYS:
                namespace = each["metadata"].get("namespace") or ""
                self._by_namespace.setdefault((namespace, way), []).extend(self._translated(each, namespace, way))
        self._applying: dict[tuple[str, Way], _Applying] = {}

    def selects(self, pod: RunningPod, way: Way) -> bool:
        """Tell whether any policy may apply to the pod in this direction."""
        return bool(self._of(pod.name, self._end(pod), way))

    def has_proxy(self, pod: RunningPod) -> bool:
        """Tell whether a proxy on the pod's own node may take its connections to DNS."""
        return any(policy.filters_names for policy, __ in self._of(pod.name, self._end(pod), "egress"))

    def forbidding(self, question: Question, source: RunningPod, target: RunningPod | None) -> str:
        """Return the kind and name of a policy that may have caused the failure of the question, or ""."""
        if not may_be_denial(question) or (question.outcome == "error" and not self.has_proxy(source)):
            return ""
        sender = self._end(source)
        leaving = self._of(source.name, sender, "egress")
        for name, receiver, port in self._receivers(question, target):
            flow = Flow(sender, receiver, question.protocol, port, question.name)
            arriving = self._of(name, receiver, "ingress") if receiver.kind == "pod" else []
            if title := self._denying(leaving, flow) or self._denying(arriving, flow):
                return title
        return ""

    def forbidding_nodes(self, port: NodePort, pods: Iterable[RunningPod]) -> str:
        """Return a policy that may keep a node's connection from one of these pods of a Service, or "".

        Neither the source address nor the pod's port is known. Without pods, the Service's selector stands for them.
        """
        namespace = port.service.partition("/")[0]
        assumed = End("pod", "", namespace, Labels(dict(port.selector), ("",)), self._space(namespace))
        ends = [(pod.name, self._end(pod)) for pod in pods] or [(f"Service {port.service}", assumed)]
        titles = (
            self._denying(self._of(name, end, "ingress"), Flow(End("other"), end, "tcp", 0)) for name, end in ends
        )
        return next(filter(None, titles), "")

    def _translated(self, policy: Json, namespace: str, way: Way) -> list[Policy]:
        title = f"{policy['kind']} {'/'.join(filter(None, (namespace, policy['metadata']['name'])))}"
        group, spec = policy["apiVersion"].partition("/")[0], policy.get("spec") or {}
        try:
            if group == "cilium.io":
                specs = (spec, *(policy.get("specs") or ()))
                return [each for one in specs for each in of_cilium(title, namespace, one, way)]
            if group.endswith("projectcalico.org"):
                return list(of_calico(title, namespace, spec, way, self._known.network_sets))
            if group == "crd.antrea.io":
                return list(of_antrea(title, namespace, spec, way))
            if group == "policy.networking.k8s.io":
                return list(of_admin(title, spec, way))
            return list(of_namespace(title, namespace, spec, way, has_cilium=self._listing.has_cilium))
        except _MALFORMED:
            return [Policy(title, UNORDERED, -math.inf, lambda __: None, lambda __: [("deny", None)])]

    def _end(self, pod: RunningPod) -> End:
        account = self._known.accounts.get(pod.name, "")
        of_account = self._known.account_labels.get(f"{pod.namespace}/{account}")
        labels = Labels(unread=("",)) if of_account is None else Labels(of_account)
        return End("pod", pod.address, pod.namespace, Labels(pod.labels), self._space(pod.namespace), account, labels)

    def _space(self, name: str) -> Labels:
        labels = self._known.namespaces.get(name)
        return Labels({"kubernetes.io/metadata.name": name}, ("",)) if labels is None else Labels(labels)

    def _receivers(self, question: Question, target: RunningPod | None) -> list[tuple[str, End, int]]:
        """Return the name, the end and the port of each receiver that the question may have been sent to."""
        if target is not None:
            return [(target.name, self._end(target), question.port)]
        if question.function == "service" and question.destination not in self._listing.services.dns:
            return [("", End("apiserver", address), port) for address, port in self._known.apiservers or [("", 0)]]
        if question.destination not in self._listing.services.dns:
            return [("", End("other", question.destination), question.port)]
        assumed = End("pod", "", "kube-system", Labels({"k8s-app": "kube-dns"}, ("",)), self._space("kube-system"))
        servers = [(pod.name, self._end(pod), question.port) for pod in self._known.dns_pods]
        return servers or [("", assumed, question.port)]

    def _of(self, name: str, end: End, way: Way) -> _Applying:
        """Return the policies that may apply to a pod, in the order of evaluation, and whether each one does."""
        if (name, way) not in self._applying:
            near = (each for space in ("", end.namespace) for each in self._by_namespace.get((space, way), ()))
            found = [(each, applies) for each in near if (applies := _applies(each, end)) is not False]
            self._applying[name, way] = sorted(found, key=lambda pair: self._place(pair[0]))
        return self._applying[name, way]

    def _place(self, policy: Policy) -> tuple[float, bool, str, float]:
        return self._tiers.get(policy.tier, (-math.inf,))[0], policy.tier == BASELINE, policy.tier, policy.order

    def _denying(self, applying: _Applying, flow: Flow) -> str:
        """Take the packet through the tiers. A tier that was not read comes first, so it must not allow for others."""
        for tier, policies in groupby(applying, key=lambda pair: pair[0].tier):
            title, goes_on = _in_tier(policies, flow, denies_the_rest=self._tiers.get(tier, (0, True))[1])
            if title or (not goes_on and tier in self._tiers):
                return title
        return ""


def _passes(tier: Json) -> bool:
    return str(tier.get("defaultAction")).lower() == "pass"


def _applies(policy: Policy, end: End) -> Maybe:
    try:
        return policy.applies(end)
    except _MALFORMED:
        return None


def _in_tier(policies: Iterable[tuple[Policy, Maybe]], flow: Flow, *, denies_the_rest: bool) -> tuple[str, bool]:
    """Return a policy of one tier that may deny the packet, or "", and whether the packet may reach the next tier."""
    isolating, may_pass = "", False
    for __, equals in groupby(policies, key=lambda pair: pair[0].order):  # any of these may come first
        is_decided = False
        for policy, applies in equals:
            possible = set(_outcomes(policy, flow))
            if "deny" in possible:
                return policy.title, False
            may_pass = may_pass or "pass" in possible
            is_decided = is_decided or (applies is True and "" not in possible)
            isolating = isolating or (policy.title if policy.isolates and "" in possible else "")
        if is_decided:
            return "", may_pass
    return (isolating if denies_the_rest else ""), True


def _outcomes(policy: Policy, flow: Flow) -> Iterator[str]:
    """Yield each action that the policy may take, and "" if no rule may match."""
    try:
        rules: Sequence[tuple[str, Maybe]] = list(policy.rules(flow))
    except _MALFORMED:
        rules = [("deny", None)]
    for action, matches in (*rules, ("", True)):
        if matches is not False:
            yield action
        if matches:
            return
