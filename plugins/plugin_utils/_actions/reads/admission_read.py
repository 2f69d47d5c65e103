"""Before a step starts or restarts a kubelet, read what the gate of kubelets decides by."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace

from ..._diagnose.views.witnesses import witnesses
from ..._inspect.boot import boot
from ..._inspect.kubelet.admission import Admission, Objects, parse_node, parse_objects
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._repair.clients.api_access import asking_args
from ..._repair.guards.kubelet_gate.reach import kubelets_of
from ..._repair.phases import PHASES
from ..._repair.planner.plan import if_allowed
from ..._repair.registry import KINDS
from ...model import Cluster, Node, Step
from .read import Known, NodeRead, Reader
from .sections import ask_script, ask_sections, node_name

__all__ = ["read_admission"]

_LIMIT = 60  # seconds
_MOST_MASTERS = 3  # that are asked for the objects of one node


def read_admission(work: Reader, cluster: Cluster, host: str) -> Admission:
    """Read the node's pods, their objects in the API, and the files of a healthy kubelet."""
    node = cluster.node(host)
    admission = _local(work, node)
    if admission.running:
        admission = _with_objects(work, cluster, node, admission)
    if node.kubelet is None or not node.kubelet.healthy:
        return admission
    section = ask_sections(work, cluster, host, (boot.NEXT_KUBELET,), {})[boot.NEXT_KUBELET]
    if isinstance(section, str):
        return replace(admission, boot_unread=section)
    try:
        return replace(admission, boot=boot.parse(section))
    except ValueError as error:
        return replace(admission, boot_unread=str(error))


def _local(work: Reader, node: Node) -> Admission:
    socket = node.runtime.socket if node.runtime is not None else ""
    args = {"root": (node.kubelet or KubeletFacts()).root, "socket": socket, "precheck": True}
    answer = ask_script(work, node.name, "pods_running.sh admission_node.sh", args, _LIMIT)
    return Admission(pods_unread=answer.unfinished) if answer.unfinished else parse_node(answer.rest)


def _with_objects(work: Reader, cluster: Cluster, node: Node, admission: Admission) -> Admission:
    objects = _objects(work, cluster, node_name(cluster, node.name))
    if isinstance(objects, str):
        return replace(admission, objects_unread=objects)
    listed = {pod.uid for pod in objects.pods}
    if any(pod.uid not in listed for pod in admission.running):
        # Such a pod may have ended between the two reads.
        again = _local(work, node)
        ended = {pod.uid for pod in admission.running} - {pod.uid for pod in again.running}
        if not again.pods_unread:
            admission = replace(admission, pods=tuple(pod for pod in admission.pods if pod.uid not in ended))
    daemons = {pod.uid for pod in objects.pods if pod.owner == "DaemonSet"}
    pods = tuple(pod._replace(is_of_daemon_set=pod.uid in daemons) for pod in admission.pods)
    return replace(admission, pods=pods, objects=objects)


def _objects(work: Reader, cluster: Cluster, name: str) -> Objects | str:
    """Ask the masters in turn, because a kubelet's own credential may be what has failed."""
    masters = [master for master in witnesses(cluster) if master.apiserver and master.apiserver.listening]
    masters.sort(key=lambda master: not (master.controllers and master.controllers.api_answers))
    found: Objects | str = "no API server is running"
    for master in masters[:_MOST_MASTERS]:
        args = {**asking_args(master), "ca_key": "", "precheck": True, "node": name}
        answer = ask_script(work, master.name, "admission_objects.sh", args, _LIMIT)
        lines = (line for line in answer.rest if line.startswith(("row ", "@", "curl: ")))
        found = answer.unfinished or parse_objects(name, lines)
        if not isinstance(found, str):
            break
        found = f"the API server of {master.name} did not list them ({found})"
    return found


def _steps(known: Known) -> Iterator[Step]:
    """Yield the planned steps, and those that only lack a consent, so that the operator gets all questions at once."""
    diagnosis, phases = known.diagnosis, known.scope.phases
    is_all = known.scope.is_shown or not phases or not set(phases) <= set(PHASES)
    yield from (step for step in diagnosis.steps if is_all or step.phase in phases)
    for refusal in diagnosis.refusals:
        if refusal.consent and (step := if_allowed(refusal, known.cluster, diagnosis.findings)):
            yield step


def _may_reset(args: object) -> bool:
    """Tell whether any script of a step may restart the kubelet to save time."""
    if isinstance(args, Mapping):
        return bool(args.get("may_reset")) or any(map(_may_reset, args.values()))
    return isinstance(args, list | tuple) and any(map(_may_reset, args))


def _due(known: Known) -> Iterator[tuple[str, None]]:
    if known.scope.purpose == "wait":
        return
    cluster = known.cluster
    nodes: dict[str, Node] = {}
    for step in _steps(known):
        own = cluster.node(step.host)
        nodes |= {node.name: node for node in kubelets_of(KINDS[step.kind], own, cluster, step.args)}
        if _may_reset(step.args):
            nodes |= {node.name: node for node in (own, *cluster.masters)}
    yield from ((name, None) for name, node in nodes.items() if node.reachable and node.admission is None)


def _read(work: Reader, known: Known, host: str, __: None) -> Admission:
    return read_admission(work, known.observed, host)


NodeRead("admission", 108, "the pods that a starting kubelet admits anew", _due, _read).register()
