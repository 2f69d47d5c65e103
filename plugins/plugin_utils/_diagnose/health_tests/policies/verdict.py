"""Find the network policy that may deny a request. Whatever is unknown may deny, and never allows."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from functools import partial

from ...._inspect.health_tests.further import NodePort
from ...._inspect.health_tests.listing import Listing, RunningPod
from ...._inspect.health_tests.pod_requests import PodRequest
from .foreign import filters_names, is_selected
from .kubernetes import allows, isolates
from .matching import End, Flow, Json, Labels, Maybe, Way

__all__ = ["Policies", "may_be_denial"]

# What a policy of an unexpected form raises: a custom resource need not have a schema.
_MALFORMED = (AttributeError, LookupError, TypeError, ValueError)

_Applying = list[tuple[Json, Maybe]]


def may_be_denial(request: PodRequest) -> bool:
    """Tell whether a policy can cause this outcome. Of the errors of DNS, only REFUSED comes from Cilium's proxy."""
    return request.has_failed and (request.outcome != "error" or request.said == "REFUSED")


class Policies:
    """The network policies of a listing."""

    def __init__(self, listing: Listing) -> None:
        self._listing, self._known = listing, listing.surroundings
        self._by_namespace: dict[str, list[Json]] = {}
        for policy in listing.policies:
            self._by_namespace.setdefault(policy["metadata"].get("namespace") or "", []).append(policy)
        self._applying: dict[tuple[str, Way], _Applying] = {}

    def selects(self, pod: RunningPod, way: Way) -> bool:
        """Tell whether any policy may apply to the pod in this direction."""
        return bool(self._of(pod.name, self._end(pod), way))

    def has_proxy(self, pod: RunningPod) -> bool:
        """Tell whether a proxy on the pod's own node may take its connections to DNS."""
        return any(filters_names(policy) for policy, __ in self._of(pod.name, self._end(pod), "egress"))

    def forbidding(self, request: PodRequest, source: RunningPod, target: RunningPod | None) -> str:
        """Return the kind and name of a policy that may have caused the failure of the request, or ""."""
        if not may_be_denial(request) or (request.outcome == "error" and not self.has_proxy(source)):
            return ""
        sender = self._end(source)
        leaving = self._of(source.name, sender, "egress")
        for name, receiver, port in self._receivers(request, target):
            flow = Flow(sender, receiver, request.protocol, port)
            arriving = self._of(name, receiver, "ingress") if receiver.kind == "pod" else []
            if title := self._denying(leaving, flow, "egress") or self._denying(arriving, flow, "ingress"):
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
            self._denying(self._of(name, end, "ingress"), Flow(End("other"), end, "tcp", 0), "ingress")
            for name, end in ends
        )
        return next(filter(None, titles), "")

    def _end(self, pod: RunningPod) -> End:
        return End("pod", pod.address, pod.namespace, Labels(pod.labels), self._space(pod.namespace))

    def _space(self, name: str) -> Labels:
        labels = self._known.namespaces.get(name)
        return Labels({"kubernetes.io/metadata.name": name}, ("",)) if labels is None else Labels(labels)

    def _receivers(self, request: PodRequest, target: RunningPod | None) -> list[tuple[str, End, int]]:
        """Return the name, the end and the port of each receiver that the request may have been sent to."""
        if target is not None:
            return [(target.name, self._end(target), request.port)]
        if request.function == "service" and request.destination not in self._listing.services.dns:
            return [("", End("apiserver", address), port) for address, port in self._known.apiservers or [("", 0)]]
        if request.destination not in self._listing.services.dns:
            return [("", End("other", request.destination), request.port)]
        assumed = End("pod", "", "kube-system", Labels({"k8s-app": "kube-dns"}, ("",)), self._space("kube-system"))
        servers = [(pod.name, self._end(pod), request.port) for pod in self._known.dns_pods]
        return servers or [("", assumed, request.port)]

    def _of(self, name: str, end: End, way: Way) -> _Applying:
        """Return the policies that may apply to a pod, and whether each one does."""
        if (name, way) not in self._applying:
            near = (policy for space in ("", end.namespace) for policy in self._by_namespace.get(space, ()))
            found = ((policy, _or_unknown(partial(_applies, policy, end, way))) for policy in near)
            self._applying[name, way] = [(policy, applies) for policy, applies in found if applies is not False]
        return self._applying[name, way]

    def _denying(self, applying: _Applying, flow: Flow, way: Way) -> str:
        """Return a policy that may deny the packet, or "". A NetworkPolicy overrules no policy of another kind."""
        if foreign := [policy for policy, __ in applying if _is_foreign(policy)]:
            return _title(foreign[0])
        isolating = ""
        for policy, applies in applying:
            if not _or_unknown(partial(allows, policy, flow, way, has_cilium=self._listing.has_cilium)):
                isolating = isolating or _title(policy)
            elif applies:
                return ""
        return isolating


def _is_foreign(policy: Json) -> bool:
    return not policy["apiVersion"].startswith("networking.k8s.io/")


def _applies(policy: Json, end: End, way: Way) -> Maybe:
    return is_selected(policy, end) if _is_foreign(policy) else isolates(policy, end, way)


def _or_unknown(evaluate: Callable[[], Maybe]) -> Maybe:
    try:
        return evaluate()
    except _MALFORMED:
        return None


def _title(policy: Json) -> str:
    about = policy["metadata"]
    return f"{policy['kind']} {'/'.join(filter(None, (about.get('namespace'), about['name'])))}"
