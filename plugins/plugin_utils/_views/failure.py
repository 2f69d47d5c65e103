"""Why a component of a node does not run: its last fatal message, how it ended, and which lines of its files that is about. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.manifests import CONTROL_PLANE
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node

__all__ = ["COMPONENTS", "RUNTIME", "Failure", "Place", "Rule", "broken", "failure_of"]

RUNTIME = "runtime"  # containerd or Docker, whichever the kubelet uses
COMPONENTS = (RUNTIME, "kubelet", *CONTROL_PLANE)  # each needs some of those before it


@dataclass(frozen=True)
class Rule:
    """One known way to fail."""

    name: str
    cause: str
    advice: str


@dataclass(frozen=True)
class Place:
    """A line of a component's configuration."""

    file: str  # path on the node
    line: int  # from 1; 0: the file as a whole
    key: str  # a flag with its dashes, a setting with dots between its levels, or a variable; empty: only the line is known


@dataclass(frozen=True)
class Failure:
    """Why one component does not work."""

    component: str
    message: str  # its last fatal message, without time and source location; empty: it left none
    ended: str = ""  # "exit code 1", "killed for lack of memory"; empty: unknown
    rule: Rule | None = None
    places: tuple[Place, ...] = ()  # the most likely first


def broken(cluster: Cluster, node: Node) -> tuple[str, ...]:
    """The components that the node should run, and that do not work there. One that was not inspected is not among them."""
    runtime, kubelet, etcd, api = node.runtime, node.kubelet, node.etcd, node.apiserver
    controllers = node.controllers.controllers if node.controllers is not None else ()
    is_down = {
        RUNTIME: runtime is not None and (runtime.active not in ("active", "") or runtime.answers is False),
        "kubelet": kubelet is not None and not kubelet.healthy,
        "etcd": etcd is not None and etcd.here and etcd.listening is False,
        "kube-apiserver": api is not None and api.present and not api.listening,
        **{each.name: not each.started for each in controllers},
    }
    return tuple(name for name in COMPONENTS if is_down.get(name))


def failure_of(cluster: Cluster, node: Node, component: str) -> Failure | None:
    """None: it works, or was not inspected."""
    if component not in broken(cluster, node):
        return None
    return Failure(component, "".join(_log(node, component)[-1:]))


def _log(node: Node, component: str) -> tuple[str, ...]:
    controller = node.controllers.controller(component) if node.controllers is not None else None
    layers = {RUNTIME: node.runtime, "kubelet": node.kubelet, "etcd": node.etcd, "kube-apiserver": node.apiserver}
    facts = layers.get(component, controller)
    return facts.log_tail if facts is not None else ()
