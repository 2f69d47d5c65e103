"""Say in a question how many pods a repair restarts. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterable

from .._diagnose.common.sizes import counted
from .._diagnose.edits.components import unit_of
from ..model import Cluster, Node, Step
from . import registry
from .consents import names_in

__all__ = ["added", "followers", "of_addons", "of_step", "restarting"]

_STATIC = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
_OF_KEYS = {"pki.ca_renew_same_key", "pki.new_keys", "pki.old_keys"}
# A consent to a change that add-ons follow in a later step -> those add-ons.
_FOLLOWED = {
    **dict.fromkeys(("host.address_move", "host.addresses_move"), ("kube-proxy",)),
    **dict.fromkeys(("pki.new_keys", "pki.old_keys"), ("kube-proxy", "coredns")),
}


def added(reason: str, sentences: Iterable[str]) -> str:
    """Return the reason of a question, followed by the sentences."""
    for each in filter(None, sentences):
        reason += f"{'' if reason.endswith(('?', '.')) else '.'} {each}"
    return reason


def restarting(count: int, what: str = "") -> str:
    """Return a sentence such as "2 pods will restart". `what` follows the noun."""
    return f"{counted(range(count), 'pod') if count else 'No pod'}{f' {what}' if what else ''} will restart"


def of_step(cluster: Cluster, step: Step) -> list[str]:
    """Return the sentences on the pods that the step restarts, except those that the precheck lists."""
    kind, found = registry.KINDS[step.kind], list[str]()
    if kind.restarts and kind.restarts.when(step.args):
        components = kind.restarts.components
        names = [each for each in (components(step.args) if callable(components) else [components]) if each in _STATIC]
        nodes = cluster.control_plane if kind.restarts.everywhere else (cluster.node(step.host),)
        found = _of_control_plane(nodes, names)
    return [*found, *(kind.counts(cluster, step.args) if kind.counts else ())]


def followers(cluster: Cluster, consent: str) -> list[str]:
    """Return the sentences on the pods that later steps restart, after the change that needs this consent."""
    names = {each.partition("=")[0] for each in names_in(consent)}
    static = _of_control_plane(cluster.masters, _STATIC) if names & _OF_KEYS else []
    addons = max((_FOLLOWED.get(each, ()) for each in names), key=len, default=())
    return [*static, of_addons(cluster, addons)] if addons else static


def _of_control_plane(nodes: Iterable[Node], names: Collection[str]) -> list[str]:
    """Return the sentence on those of the components that run as pods, if any do."""
    pods = [name for node in nodes for name in names if not unit_of(node, name) and (name != "etcd" or _has_etcd(node))]
    return [restarting(len(pods), f"of the control plane ({', '.join(dict.fromkeys(pods))})")] if pods else []


def _has_etcd(node: Node) -> bool:
    return node.etcd is None or node.etcd.here


def of_addons(cluster: Cluster, names: Collection[str]) -> str:
    """Say how many pods these add-ons have. While no API server answers, that is kubeadm's usual number."""
    what = f"of {' and '.join(names).replace('coredns', 'CoreDNS')}"
    for node in cluster.masters:
        if node.controllers is not None and node.controllers.workloads is not None:
            return restarting(sum(each.wanted for each in node.controllers.workloads if each.name in names), what)
    usual = len(cluster.nodes) + len(cluster.unseen) + 2 * ("coredns" in names)
    return f"About {restarting(usual, what)}; no API server can tell their number yet"
