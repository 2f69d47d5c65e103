"""Finds the components of a node whose bad edit can be taken back. Pure."""

from __future__ import annotations

from dataclasses import replace

from ..._diagnose.edits.changes import changes_of
from ..._diagnose.edits.components import failed_component, unit_of
from ..._diagnose.edits.failure import COMPONENTS, RUNTIME, failure_of
from ..._diagnose.kubelet.kubelet_exit import needed_to_start
from ..._diagnose.kubelet.removed_flags import is_obsolete
from ..._diagnose.network.lost_addresses import former_addresses, lost, moves_to, unfinished_move
from ..._diagnose.starting import exits
from ..._diagnose.upgrade.fitting import image_in, is_etcd_too_old, oldest_versions, why_image_too_old
from ..._diagnose.upgrade.going_back import is_replaced
from ..._diagnose.upgrade.progress import upgrade_of
from ..._diagnose.views.static_pods import own_manifests
from ...model import Cluster, Node, once
from ..primitives.change_lines.hand_written import CONSENT, is_torn
from .config_syntax import parses
from .config_ways import ConfigProblem, RevertCandidate, revert_candidates

__all__ = ["NODE", "reverts", "trouble_of", "units_to_revert"]

NODE = (RUNTIME, "kubelet")
# While these repairs are needed, the kubelet starts with no configuration, so no revert could be verified.
_OF_ITS_OWN = frozenset(("kubelet_credential", "kubelet_checkpoint", "kubelet_cgroup"))


@once
def trouble_of(cluster: Cluster, host: str, component: str) -> ConfigProblem:
    """Collect the component's configuration changes and its failure."""
    node = cluster.node(host)
    return ConfigProblem(changes_of(cluster, node, component), failure_of(cluster, node, component))


@once
def reverts(cluster: Cluster, host: str, component: str, *, with_worked: bool = False) -> tuple[RevertCandidate, ...]:
    """Return the reverts to try, or nothing if the component has another repair, which needs no consent."""
    node = cluster.node(host)
    if node.history is None or is_torn(cluster, node, component):
        return ()
    if unfinished_move(node) or (former_addresses(node, cluster) and (moves_to(node, cluster) or not lost(node))):
        return ()  # the edits are part of a move to a new address
    kubelet = node.kubelet if component == "kubelet" else None
    if kubelet is not None and (is_obsolete(kubelet) or _OF_ITS_OWN & set(needed_to_start(node, cluster))):
        return ()
    trouble = trouble_of(cluster, host, component)
    if with_worked:
        if not trouble.changes.worked:
            return ()
        trouble = replace(trouble, changes=trouble.changes.with_worked)
    is_saved_by_kubeadm = any("/kubeadm-backup" in each.where for each in trouble.changes.references)
    is_saved_by_kubeadm |= (upgrade := upgrade_of(cluster)) is not None and upgrade.idle is not None
    if (is_saved_by_kubeadm and is_replaced(node, cluster, component)) or (
        component == "etcd" and is_etcd_too_old(node)
    ):
        return ()  # the repairs of an upgrade know which version may start
    if component in NODE and _may_start(cluster, node, trouble):
        return ()
    return tuple(way for way in revert_candidates(trouble) if not _starts_older_version(way, node, cluster))


def _starts_older_version(way: RevertCandidate, node: Node, cluster: Cluster) -> bool:
    """Return whether the revert gives etcd or the API server another image, which is older than the data."""
    present, oldest = {pod.image for pod in own_manifests(node).values()}, oldest_versions(node, cluster)
    images = (image_in(path, text or "") for path, text in way.texts.items())
    return any(why_image_too_old(component, image, oldest) for component, image in images if image not in present)


def _may_start(cluster: Cluster, node: Node, trouble: ConfigProblem) -> bool:
    """Return whether a unit is only stopped, or fails for a known reason that is not in its files."""
    failure = trouble.failure
    if failure is None or failure.is_own or not all(parses(each.form, each.text) for each in trouble.files.values()):
        return False
    seen = failed_component(cluster, node, failure.component)
    return failure.rule is not None or (seen is not None and seen.is_stopped)


def units_to_revert(node: Node, cluster: Cluster) -> dict[str, str]:
    """Map each unit that must fail until config_revert has changed its files to its component.

    A failure of long ago may have passed. So without the consent, a start is what shows whether it is needed.
    """
    found = {}
    for component in (each for each in COMPONENTS if unit_of(node, each) and exits(cluster, node, each)):
        seen = failed_component(cluster, node, component)
        is_certain = CONSENT in cluster.allow or (seen is not None and seen.ending.is_fresh)
        if is_certain and reverts(cluster, node.name, component):
            found[unit_of(node, component)] = component
    return found
