"""The components that a node runs, what was seen of each, and which of them do not work. Pure."""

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
from ..apiserver.working_apiservers import is_serving
from ..etcd.etcd_log import obstacle
from .failure_rules import match

__all__ = [
    "COMPONENTS",
    "RUNTIME",
    "Seen",
    "broken",
    "control_plane_facts",
    "seen_of",
    "server_has_run_since",
    "unit_of",
]

RUNTIME = "runtime"  # containerd or Docker, whichever the kubelet uses
_UNIT_AGAIN = 60  # seconds in which systemd has started a failing unit again
_LATELY = 30  # seconds; a component that reaches no API server says so every few


@dataclass(frozen=True)
class Seen:
    """A component that does not work."""

    name: str  # for the operator
    is_pod: bool
    runs: bool  # it has a process
    ending: Ending
    log: tuple[str, ...] = ()  # what its layer has read of its current log anyway, the newest line last
    file: ConfigFile | None = None  # its manifest or configuration, if the first look has the text
    is_stopped: bool = False  # nothing tries to start it, so its last words may be of any age
    since: int = 0  # of a pod: when the kubelet started, which has not tried anything that ended before
    cut_off: str = ""  # the line in which it says that it reaches no API server
    cut_off_at: int = 0  # epoch seconds of that line; 0: unknown


def control_plane_facts(node: Node, component: str) -> EtcdFacts | ApiserverFacts | Controller | None:
    """Of etcd or one of the three control plane components. None: it was not inspected."""
    controller = node.controllers.controller(component) if node.controllers is not None else None
    return {"etcd": node.etcd, "kube-apiserver": node.apiserver}.get(component, controller)


def unit_of(node: Node, component: str) -> str:
    """The systemd unit that runs it. Empty for a static pod, and if it was not inspected."""
    facts = node.runtime if component == RUNTIME else control_plane_facts(node, component)
    return "kubelet" if component == "kubelet" else facts.unit if facts is not None else ""


def broken(cluster: Cluster, node: Node) -> tuple[str, ...]:
    """The components that the node should run, and that do not work there. One that was not inspected is not among them."""
    return tuple(name for name in COMPONENTS if seen_of(cluster, node, name) is not None)


def seen_of(cluster: Cluster, node: Node, component: str) -> Seen | None:
    """None: it works, or was not inspected."""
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
    """Whether what it connects to works, and has not been started since then: so that is not why it failed."""
    if component == "kube-apiserver":
        etcd = node.runtime.container("etcd") if node.runtime is not None else None
        fsyncs = node.etcd.fsyncs if node.etcd is not None else None
        started = etcd.created if etcd is not None and etcd.running else fsyncs.started if fsyncs else 0
        members = [m.etcd for m in cluster.etcd_hosts if m.etcd is not None and m.etcd.here]
        return 0 < started < moment - _LATELY and all(each.linearizable for each in members)
    api = node.apiserver
    return api is not None and 0 < api.started < moment - _LATELY and _all_serve(cluster)


@once
def _all_serve(cluster: Cluster) -> bool:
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


def _is_stopped(held: str, service: Unit | None) -> bool:
    return bool(held) or (service is not None and service.active == "inactive")


def _runtime(node: Node) -> Seen | None:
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
    runs, is_stopped = facts.active == "active", facts.active == "inactive"
    return Seen(facts.unit, False, runs, facts.ending, log, _config(facts.config), is_stopped)


def _kubelet(cluster: Cluster, facts: KubeletFacts) -> Seen | None:
    file = _config(facts.config)
    if not facts.healthy:
        is_stopped = facts.active == "inactive" and facts.load != "bad-setting"
        return Seen("the kubelet", False, facts.running, facts.ending, facts.log_tail, file, is_stopped)
    said = [f"dial tcp {to.at}: {_GO_WORDS.get(to.how, to.how)}" for to in facts.unreached if to.how]
    line = next(iter(said), facts.needs.api_error and f"{facts.kubeconfig_server}: {facts.needs.api_error}")
    return Seen("the kubelet", False, True, Ending(), file=file, cut_off=line) if line and _all_serve(cluster) else None


_GO_WORDS = {
    "refused": "connection refused",
    "timed out": "i/o timeout",
}  # the rules know errors as Go programs say them


def _etcd(node: Node) -> Seen | None:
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
    is_stopped = _is_stopped(facts.manifest_held, facts.service)
    file = _config(facts.manifest, is_manifest=True)
    since = node.apiserver.kubelet_started if node.apiserver is not None else 0
    return Seen("etcd", not facts.unit, runs, facts.ending, (line,) if line else (), file, is_stopped, since)


def _apiserver(node: Node) -> Seen | None:
    facts = node.apiserver
    if facts is None or not facts.present or (facts.listening and (facts.serves or not facts.asked or facts.tls_error)):
        return None
    is_stopped = _is_stopped(facts.manifest_held, facts.service)
    file = _config(facts.manifest, is_manifest=True)
    since = facts.now - _UNIT_AGAIN if facts.unit else facts.kubelet_started
    log = facts.log_tail if facts.started or 0 < since < facts.log_written else ()
    return Seen("kube-apiserver", not facts.unit, bool(facts.started), facts.ending, log, file, is_stopped, since)


def _controller(cluster: Cluster, node: Node, each: Controller) -> Seen | None:
    is_stopped = _is_stopped(each.held, each.service)
    since = 0 if each.unit or node.controllers is None else node.controllers.kubelet_started
    log = each.log_tail if since < each.log_written else ()
    seen = Seen(each.name, not each.unit, bool(each.started), each.ending, log, None, is_stopped, since)
    if not each.started:
        return seen
    at = int(each.refusal_at.timestamp()) if each.refusal_at else 0
    found = match(each.refusal_line) if node.controllers and node.controllers.now - at <= _LATELY else None
    if found is not None and found.rule.check == "server" and server_has_run_since(cluster, node, each.name, at):
        return Seen(each.name, not each.unit, True, each.ending, cut_off=each.refusal_line, cut_off_at=at)
    before = each.ending.runs[1] if len(each.ending.runs) > 1 else None
    found = match(before.words[-1]) if before is not None and before.words and before.code else None
    # With the same manifest, it fails on the same setting again.
    return seen if found is not None and found.rule.check in ("flag", "setting", "file") else None
