"""The files that a component holds although their paths show others, and the errors that name them. Pure."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ..._inspect.text.paths import is_below
from ...model import Cluster, Finding, Node, once
from ..common.failure_rules import cleaned
from ..edits.components import RUNTIME
from ..host.symptoms import PODS, component_of
from ..views.comparisons import differences_of
from .hidden import REOPEN, hidden_stores
from .pointing import errors_on, names

__all__ = ["HeldFile", "held_files", "restart_helps", "to_restart"]

_RESTARTS = {
    RUNTIME: REOPEN,
    "kubelet": "kubelet_relist",
    "etcd": "etcd_restart",
    "kube-apiserver": "component_restart",
    **dict.fromkeys(("kube-controller-manager", "kube-scheduler"), "controller_restart"),
}


@dataclass(frozen=True)
class HeldFile:
    """A file or a directory that was replaced or deleted while a component had it open or mounted."""

    component: str
    # As the component sees it.
    path: str
    is_replaced: bool
    # The component's last error that names the path; empty if there is none.
    error: str

    @property
    def state(self) -> str:
        """Return the words that continue the name of the component."""
        return f"still has the earlier {self.path}, which was {'replaced' if self.is_replaced else 'deleted'}"


@once
def held_files(cluster: Cluster, host: str) -> tuple[HeldFile, ...]:
    """Return the files of the host's components that differ from their paths, except those of a hidden store."""
    found = []
    hidden = {store.component for store in hidden_stores(cluster, host)}
    for difference in differences_of(cluster, "files", host):
        program, __, path = difference.thing.partition(" ")
        component = component_of(program)
        if component in hidden or cluster.would(_RESTARTS.get(component, ""), host):
            continue
        parties = (component, PODS) if component in ("kubelet", RUNTIME) else (component,)
        own = [error.text for error in errors_on(cluster, host) if error.of in parties and names(error.text, path)]
        found.append(HeldFile(component, path, difference.other is not None, cleaned(own[-1]) if own else ""))
    return tuple(found)


def to_restart(cluster: Cluster, host: str) -> set[str]:
    """Return the components that fail at a file that they hold, and that lose nothing by a restart.

    A process may hold the only copy of what was deleted, of etcd's data, or of an encryption key.
    """
    node, files = cluster.node(host), held_files(cluster, host)
    keys = node.apiserver.encryption if node.apiserver else None
    precious = [path for path in (keys.path if keys else "", node.etcd.data_dir if node.etcd else "") if path]
    kept = {
        file.component
        for file in files
        if not file.is_replaced or any(is_below(path, file.path) or is_below(file.path, path) for path in precious)
    }
    return {file.component for file in files if file.error} - kept


def restart_helps(*components: str) -> Callable[[Finding, Node, Cluster], bool]:
    """Return the test of whether a finding about held files calls for a restart of one of these components."""
    return lambda finding, node, cluster: finding.about in to_restart(cluster, node.name).intersection(components)
