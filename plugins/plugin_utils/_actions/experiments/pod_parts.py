"""The parts that are pods, or belong to one: each endpoint of a Service, and each stage of a pod's start."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ..._diagnose.encryption.encryption import prefix_of
from ..._diagnose.experiments.subjects import lease_update
from ..._diagnose.views.leases import names_of
from ..._diagnose.views.node_names import owns_address
from ..._inspect.experiments.experiments import NO_ENDPOINT, Attempt, Split
from .bench import Bench, Fields, Untried, finished
from .services import ports_in, service_at

__all__ = ["endpoints", "stages"]

_MOST = 30  # endpoints of one Service
_OF_THE_API = "default/kubernetes"
_SLICE = (
    "address=endpoints.*.addresses ready=endpoints.*.conditions.ready pod=endpoints.*.targetRef.name"
    " condition=endpoints.*.conditions.@ node=endpoints.*.nodeName"
    " port_name=ports.*.name protocol=ports.*.protocol port=ports.*.port"
)
_POD = (
    "node=spec.nodeName taken=status.startTime stage=status.conditions.*.type status=status.conditions.*.status"
    " waits=status.initContainerStatuses.*.state.waiting.reason waits=status.containerStatuses.*.state.waiting.reason"
)
_TAKEN = "the kubelet's acceptance"
# The order of the conditions that Kubernetes itself sets, and their names. Readiness gates come after these.
_STAGES = {
    "PodScheduled": "the scheduling",
    _TAKEN: _TAKEN,
    "PodReadyToStartContainers": "the setup of volumes, sandbox and network",
    "Initialized": "the run of the init containers",
    "ContainersReady": "the start of the containers",
}


@dataclass
class _Endpoint:
    address: str
    port: str = ""
    # As for kube-proxy, an endpoint without this condition counts as ready.
    ready: str = "unknown"
    pod: str = ""
    node: str = ""


def endpoints(bench: Bench, split: Split) -> Iterator[Attempt]:
    """Ask each ready endpoint of the Service alone, from where its client is."""
    service, port_name = service_at(bench, split)
    namespace, __, name = service.partition("/")
    path = f"/apis/discovery.k8s.io/v1/namespaces/{namespace}/endpointslices"
    (slices,) = bench.fields([f"{path}?labelSelector=kubernetes.io/service-name%3D{name}"], _SLICE)
    ready = [endpoint for fields in slices for endpoint in _ready(fields, port_name)]
    # A Service with two families has each pod twice.
    ready = [endpoint for endpoint in ready if (":" in endpoint.address) == (split.subject.count(":") > 1)] or ready
    if not ready:
        yield Attempt(f"the Service {service}", "fails", NO_ENDPOINT)
        return
    args = {"requests": "", "pid": split.pid or "", "dns_name": split.dns_name}
    asked = [f"{endpoint.address} {endpoint.port}" for endpoint in ready[:_MOST]]
    answer = bench.work.pipe("endpoint_requests.sh", {**args, "endpoints": asked}, bench.limit, split.host)
    outcomes = {row[1]: row[2:] for row in map(str.split, finished(answer, split.host).rest) if row[0] == "endpoint"}
    for endpoint in ready[:_MOST]:
        yield _attempt(bench, split, service, endpoint, outcomes.get(endpoint.address) or ["unknown"])
    if len(ready) > _MOST:
        raise Untried(f"only {_MOST} of the {len(ready)} endpoints of {service} were asked")


def _attempt(bench: Bench, split: Split, service: str, endpoint: _Endpoint, outcome: list[str]) -> Attempt:
    pod = endpoint.pod and f"{service.partition('/')[0]}/{endpoint.pod}"
    hosts = (n for n in bench.cluster.nodes if endpoint.node in names_of(n) or owns_address(n, endpoint.address))
    host = next((node.name for node in hosts), "")
    place = " on ".join(filter(None, (endpoint.pod, host)))
    name = f"the endpoint {endpoint.address}{f' ({place})' if place else ''} of the Service {service}"
    client = f"a pod on {split.host}" if split.pid else split.host
    if outcome[0] == "answered":
        return Attempt(name, "works", f"answers {client}", endpoint.address)
    if outcome[0] == "unknown":
        return Attempt(name, "unknown", f"could not be asked by {client}")
    program, further = pod, tuple[Split, ...]()
    if service == _OF_THE_API:  # each API server announces itself with a key
        key = f"/{prefix_of(bench.cluster).strip('/')}/masterleases/{endpoint.address}"
        program, further = host and "kube-apiserver", (Split("copies", key),)
    result = f"fails for {client}: {' '.join(outcome[1:])}"
    return Attempt(name, "fails", result, endpoint.address, "", host, program, further=further)


def _ready(fields: Fields, port_name: str | None) -> list[_Endpoint]:
    """Return the ready endpoints of one EndpointSlice that has the port."""
    port = next((port.number for port in ports_in(fields) if port_name in (port.name, None)), "")
    found: list[_Endpoint] = []
    for field, value in fields:
        if field == "address":
            found.append(_Endpoint(value, port))
        elif (field, value) == ("condition", "ready"):
            found[-1].ready = ""  # its value follows, unless that is false
        elif field in ("ready", "pod", "node"):
            setattr(found[-1], field, value)
    return [endpoint for endpoint in found if endpoint.ready and port]


def stages(bench: Bench, split: Split) -> Iterator[Attempt]:
    """Follow the conditions of a pod that does not start, up to the first that it has not met."""
    namespace, __, name = split.subject.partition("/")
    ((fields,),) = bench.fields([f"/api/v1/namespaces/{namespace}/pods/{name}"], _POD)
    pod = dict(fields)
    conditions = [value for field, value in fields if field in ("stage", "status")]
    met = {stage: status == "True" for stage, status in zip(conditions[::2], conditions[1::2], strict=True)}
    met |= {"PodScheduled": "node" in pod, _TAKEN: "taken" in pod}
    met.pop("Ready", None)  # the sum of the others
    for stage in (*(stage for stage in _STAGES if stage in met), *(stage for stage in met if stage not in _STAGES)):
        title = f"{_STAGES.get(stage, f'the condition {stage}')} of the pod {split.subject}"
        if met[stage]:
            yield Attempt(title, "works", "has succeeded")
        elif stage == "PodScheduled":
            yield Attempt(title, "fails", "is not done", further=(lease_update("kube-system", "kube-scheduler"),))
            return
        else:
            waits = f": {pod['waits']}" if "waits" in pod else ""
            yield Attempt(title, "fails", f"is not done on {split.host}{waits}", host=split.host, program="kubelet")
            return
