"""Find the components of a node that do not work, and collect the facts about each failure. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ..._inspect.apiserver.apiserver import ApiserverFacts
from ..._inspect.controllers.controllers import Controller
from ..._inspect.edits.ending import Ending
from ..._inspect.edits.history import COMPONENTS, ConfigFile
from ..._inspect.etcd.etcd import EtcdFacts
from ..._inspect.host.units import Unit
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.records import FileFact
from ...model import Cluster, Node, once
from ..common.failure_rules import match
from ..views.etcd_log import obstacle
from ..views.static_pods import running
from ..views.working_apiservers import has_new_certificate, is_serving

__all__ = [
    "COMPONENTS",
    "COMPONENTS_OF",
    "RUNTIME",
    "FailedComponent",
    "broken",
    "control_plane_facts",
    "failed_component",
    "is_running",
    "server_has_run_since",
    "unit_of",
]

RUNTIME = "runtime"  # containerd or Docker, whichever the kubelet uses
_UNIT_AGAIN = 60  # seconds in which systemd has started a failing unit again
_LATELY = 30  # seconds; a component that reaches no API server logs that every few seconds
# Findings that say that a component does not work.
COMPONENTS_OF = {
    "runtime.down": (RUNTIME,),
    "kubelet.down": ("kubelet",),
    "kubelet.endpoint_unreachable": ("kubelet",),
    "etcd.member_unreachable": ("etcd",),
    "apiserver.down": ("kube-apiserver",),
    "apiserver.not_ready": ("kube-apiserver",),
    "controllers.down": ("kube-controller-manager", "kube-scheduler"),
}
# Seconds after which a kubelet that is not healthy is at least not in a crash loop.
_STEADY = 60


@dataclass(frozen=True)
class FailedComponent:
    """A component that does not work."""

    # as shown to the operator
    name: str
    is_pod: bool
    has_process: bool
    ending: Ending
    # the log lines that the component's own section has read anyway, the newest last
    log: tuple[str, ...] = ()
    # the manifest or configuration, if the inspection has the text
    file: ConfigFile | None = None
    # nothing tries to start the component, so its last log lines may be of any age
    is_stopped: bool = False
    # for a pod, when the kubelet started: a run that ended earlier was not started by this kubelet
    since: int = 0
    # the log line which says that the component reaches no API server
    cut_off: str = ""
    # epoch seconds of that line; 0: unknown
    cut_off_at: int = 0


def control_plane_facts(node: Node, component: str) -> EtcdFacts | ApiserverFacts | Controller | None:
    """Return the facts of etcd or of a control plane component, or None if the component was not inspected."""
    controller = node.controllers.controller(component) if node.controllers is not None else None
    return {"etcd": node.etcd, "kube-apiserver": node.apiserver}.get(component, controller)


def unit_of(node: Node, component: str) -> str:
    """Return the component's systemd unit, or "" for a static pod and for a component that was not inspected."""
    facts = node.runtime if component == RUNTIME else control_plane_facts(node, component)
    return "kubelet" if component == "kubelet" else facts.unit if facts is not None else ""


def broken(cluster: Cluster, node: Node) -> tuple[str, ...]:
    """Return the names of the inspected components that the node should run, and that do not work."""
    return tuple(name for name in COMPONENTS if failed_component(cluster, node, name) is not None)


def failed_component(cluster: Cluster, node: Node, component: str) -> FailedComponent | None:
    """Return the facts about a failed component, or None if the component works or was not inspected."""
    if component == RUNTIME:
        return _runtime(node)
    if component == "kubelet":
        return _kubelet(cluster, node.kubelet) if node.kubelet is not None else None
    if component == "etcd":
        return _etcd(node)
    if component == "kube-apiserver":
        return _apiserver(node)
    each = node.controllers.controller(component) if node.controllers is not None else None
    return _controller(cluster, node, each) if each is not None else None


def server_has_run_since(cluster: Cluster, node: Node, component: str, moment: int) -> bool:
    """Return whether the component's server (etcd or the API server) works, and was started well before `moment`.

    If so, an outage of that server does not explain the component's failure.
    """
    if component == "kube-apiserver":
        etcd = node.runtime.container("etcd") if node.runtime is not None else None
        fsyncs = node.etcd.fsyncs if node.etcd is not None else None
        started = etcd.created if etcd is not None and etcd.running else fsyncs.started if fsyncs else 0
        members = [m.etcd for m in cluster.etcd_hosts if m.etcd is not None and m.etcd.here]
        return 0 < started < moment - _LATELY and all(each.linearizable for each in members)
    api = node.apiserver
    if api is None or has_new_certificate(node, moment - _LATELY):
        return False
    return 0 < api.started < moment - _LATELY and _all_serve(cluster)


@once
def _all_serve(cluster: Cluster) -> bool:
    """Return whether the API servers of all masters serve."""
    return all(is_serving(m, cluster) for m in cluster.masters)


def _config(file: FileFact | None, is_manifest: bool = False) -> ConfigFile | None:
    if file is None or not file.content:
        return None
    if is_manifest:
        return ConfigFile(file.path, "manifest", text=file.content)
    suffix = file.path.rpartition(".")[2]
    return ConfigFile(
        file.path, "toml" if suffix == "toml" else "json" if suffix == "json" else "yaml", text=file.content
    )


def _is_stopped(held: str, service: Unit | None, ending: Ending) -> bool:
    return bool(held) or (service is not None and service.active == "inactive" and not ending.is_skipped)


def _runtime(node: Node) -> FailedComponent | None:
    """Return the runtime's failure if it is not active, does not answer or refuses CRI calls, else None."""
    facts = node.runtime
    if facts is None:
        return None
    refusal = facts.cri_error or facts.cri_refusal
    if facts.active in ("active", "") and facts.answers is not False and not refusal:
        return None
    log = (
        *facts.log_tail,
        *(crash.said for crash in facts.crashes if crash.unit == facts.unit),
        *filter(None, [refusal]),
    )
    runs, is_stopped = facts.active == "active", facts.active == "inactive" and not facts.ending.is_skipped
    return FailedComponent(facts.unit, False, runs, facts.ending, log, _config(facts.config), is_stopped)


def _kubelet(cluster: Cluster, facts: KubeletFacts) -> FailedComponent | None:
    """Return the kubelet's failure if it is unhealthy or cut off from working API servers, else None."""
    file = _config(facts.config)
    if not facts.healthy:
        is_stopped = facts.active == "inactive" and facts.load != "bad-setting" and not facts.ending.is_skipped
        return FailedComponent("the kubelet", False, facts.running, facts.ending, facts.log_tail, file, is_stopped)
    said = [f"dial tcp {to.at}: {_GO_WORDS.get(to.how, to.how)}" for to in facts.unreached if to.how]
    line = next(iter(said), facts.needs.api_error and f"{facts.kubeconfig_server}: {facts.needs.api_error}")
    return (
        FailedComponent("the kubelet", False, True, Ending(), file=file, cut_off=line)
        if line and _all_serve(cluster)
        else None
    )


# The rules match errors in the words of Go programs.
_GO_WORDS = {"refused": "connection refused", "timed out": "i/o timeout"}


def _etcd(node: Node) -> FailedComponent | None:
    """Return etcd's failure if the member is silent or its data is not mounted, else None."""
    facts = node.etcd
    if facts is None or not facts.here:
        return None
    line = obstacle(facts)
    is_silent = facts.listening is False or (
        facts.status is None and bool(line or (facts.ending.runs and not facts.closed))
    )
    if not is_silent and not facts.data_unmounted:
        return None
    container = node.runtime.container("etcd") if node.runtime is not None else None
    runs = facts.status is not None or (container is not None and container.running)
    is_stopped = _is_stopped(facts.manifest_held, facts.service, facts.ending)
    file = _config(facts.manifest, is_manifest=True)
    since = node.apiserver.kubelet_started if node.apiserver is not None else 0
    return FailedComponent("etcd", not facts.unit, runs, facts.ending, (line,) if line else (), file, is_stopped, since)


def _apiserver(node: Node) -> FailedComponent | None:
    """Return the API server's failure if it does not listen or serve (a TLS error aside), else None."""
    facts = node.apiserver
    if facts is None or not facts.present or (facts.listening and (facts.serves or not facts.asked or facts.tls_error)):
        return None
    is_stopped = _is_stopped(facts.manifest_held, facts.service, facts.ending)
    file = _config(facts.manifest, is_manifest=True)
    since = facts.now - _UNIT_AGAIN if facts.unit else facts.kubelet_started
    log = facts.log_tail if facts.started or 0 < since < facts.log_written else ()
    return FailedComponent(
        "kube-apiserver", not facts.unit, bool(facts.started), facts.ending, log, file, is_stopped, since
    )


def _controller(cluster: Cluster, node: Node, each: Controller) -> FailedComponent | None:
    """Return the controller's failure if it is down, cut off from the API or bound to exit again, else None."""
    is_stopped = _is_stopped(each.held, each.service, each.ending)
    since = 0 if each.unit or node.controllers is None else node.controllers.kubelet_started
    log = each.log_tail if since < each.log_written else ()
    seen = FailedComponent(each.name, not each.unit, bool(each.started), each.ending, log, None, is_stopped, since)
    if not each.started:
        return seen
    at = int(each.refusal_at.timestamp()) if each.refusal_at else 0
    found = match(each.refusal_line) if node.controllers and node.controllers.now - at <= _LATELY else None
    if found is not None and found.rule.check == "server" and server_has_run_since(cluster, node, each.name, at):
        return FailedComponent(each.name, not each.unit, True, each.ending, cut_off=each.refusal_line, cut_off_at=at)
    before = each.ending.runs[1] if len(each.ending.runs) > 1 else None
    found = match(before.words[-1]) if before is not None and before.words and before.code else None
    # With the same manifest, the new container will fail on the same setting again.
    return seen if found is not None and found.rule.check in ("flag", "setting", "file") else None


def is_running(node: Node, component: str) -> bool:
    """Return whether the component has a process that a restart would end."""
    if component == RUNTIME:
        return node.runtime is not None and node.runtime.active == "active"
    if component == "kubelet" and (kubelet := node.kubelet) is not None:
        return kubelet.healthy or (kubelet.running and (kubelet.active_for is None or kubelet.active_for >= _STEADY))
    return component in running(node)
