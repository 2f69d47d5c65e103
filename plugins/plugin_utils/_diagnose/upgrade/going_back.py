"""Which manifests of a stopped upgrade can be taken back, and when that is safe. Pure."""

from __future__ import annotations

from ..._inspect.text.versions import numbers_of
from ..._inspect.upgrade.upgrade import BACKUP
from ...model import Cluster, Node
from ..edits.failure import failure_of
from ..views.static_pods import own_manifests, running, tag_of, versions
from .fitting import fitting_manifest, is_older_than_data
from .progress import KUBERNETES, Upgrade, facts_about, image_tag, image_version, made_by_this_kubeadm, upgrade_of

__all__ = ["earlier_tags", "is_replaced", "not_started", "why_too_late"]


def earlier_tags(node: Node, cluster: Cluster) -> dict[str, str]:
    """Map each component that would go back to the tag that it had before the upgrade.

    An etcd that works stays new, as after kubeadm's own rollback: the old API server can use it.
    """
    own, upgrade, tags = own_manifests(node), upgrade_of(cluster), versions(node)
    found: dict[str, str] = {}
    if upgrade is not None:
        images = [pod.image for name, pod in own.items() if name in KUBERNETES]
        images += [image for directory in facts_about(node).named(BACKUP) for image in directory.images.values()]
        if old := next((image_tag(image) for image in images if image_version(image) == upgrade.old), ""):
            found = {name: old for name, version in tags.items() if version == upgrade.target}
    if found or not (old_etcd := _earlier_etcd(node, cluster)):
        return found
    failure = failure_of(cluster, node, "etcd")
    has_failed = failure is not None and failure.is_own and bool(facts_about(node).etcd_data)
    return {"etcd": old_etcd} if has_failed or _has_never_run(node, {"etcd": old_etcd}) else {}


def not_started(node: Node, cluster: Cluster) -> tuple[str, ...]:
    """Return the upgraded components if their images are missing, so that none has run in its new version; else ()."""
    earlier = earlier_tags(node, cluster)
    return tuple(earlier) if len(earlier) < len(KUBERNETES) and _has_never_run(node, earlier) else ()


def is_replaced(node: Node, cluster: Cluster, component: str) -> bool:
    """Tell whether an upgrade that has stopped on this node has replaced the component's manifest."""
    upgrade = upgrade_of(cluster)
    if upgrade is None or node.name not in upgrade.stopped:
        return component in not_started(node, cluster)
    is_saved = any(component in directory.images for directory in made_by_this_kubeadm(node, BACKUP))
    return is_saved or component in earlier_tags(node, cluster)


def why_too_late(node: Node, cluster: Cluster, upgrade: Upgrade) -> str:
    """Return why the node can only go back together with the data of etcd, or ""."""
    if not_started(node, cluster):
        return ""
    if upgrade.old[:2] != upgrade.target[:2]:
        for master in cluster.masters:
            if master.kubelet is None:
                return f"it is unknown which API server has run on {master.name}"
            if _apiserver_version(master, cluster)[:2] > upgrade.old[:2] and not not_started(master, cluster):
                return f"the API server of {master.name} may have written in the formats of {tag_of(upgrade.target)}"
    is_any_complete = any(set(versions(master).values()) == {upgrade.target} for master in cluster.masters)
    if is_any_complete and not () < upgrade.configured < upgrade.target:
        return f"kubeadm-config may have {tag_of(upgrade.target)} already"
    return ""


def _apiserver_version(node: Node, cluster: Cluster) -> tuple[int, ...]:
    """Return the newest version that the node's API server runs, or that its manifest has or had."""
    manifest = own_manifests(node).get("kube-apiserver") or fitting_manifest(node, cluster, "kube-apiserver")
    process = numbers_of(facts_about(node).running.get("kube-apiserver", ""))
    return max(process, image_version(manifest.image) if manifest else ())


def _earlier_etcd(node: Node, cluster: Cluster) -> str:
    """Return the older tag that the node's etcd had, or that all other masters have, if its data allows that; or "".

    Without a backup, the masters must be alike otherwise: a node that a later kubeadm has joined has a newer etcd, too.
    """
    own, peers = own_manifests(node).get("etcd"), [master for master in cluster.masters if master is not node]
    if own is None:
        return ""
    saved = [directory.images["etcd"] for directory in made_by_this_kubeadm(node, BACKUP) if "etcd" in directory.images]
    alike = [own_manifests(peer).get("etcd") for peer in peers if versions(peer) == versions(node)]
    theirs = [pod.image for pod in alike if pod and () < image_version(pod.image) < image_version(own.image)]
    older = [image for image in saved if () < image_version(image) < image_version(own.image)]
    best = max(older or (theirs if len(theirs) == len(peers) else ()), key=image_version, default="")
    # All members share the version of the cluster, and the node's own database may be unreadable or behind.
    is_too_old = any(is_older_than_data(best, facts_about(master).etcd_data) for master in cluster.masters)
    return "" if is_too_old else image_tag(best)


def _has_never_run(node: Node, earlier: dict[str, str]) -> bool:
    """Return whether the node lacks the new images and no others. If it lost others too, the new ones may have run."""
    if {name for name in own_manifests(node) if _lacks_image(node, name)} != set(earlier):
        return False
    return not any(_is_unlisted(node, name, old) for name, old in earlier.items())


def _is_unlisted(node: Node, component: str, tag: str) -> bool:
    """Return whether the runtime's image list proves that tag missing. The list omits digests and other image names."""
    image, listed = own_manifests(node)[component].image, node.runtime.plane_images if node.runtime else None
    would_be_listed = image.rpartition("/")[2] == f"{component}:{image_tag(image)}"
    return listed is not None and would_be_listed and f"{component}:{tag}" not in listed


def _lacks_image(node: Node, component: str) -> bool:
    image = own_manifests(node)[component].image
    if node.kubelet is not None and image in node.kubelet.needs.missing_images:
        return True
    if {"etcd": node.etcd, "kube-apiserver": node.apiserver}.get(component, node.controllers) is None:
        return False
    is_ending = component == "kube-apiserver" and node.apiserver is not None and not node.apiserver.listening
    is_down = is_ending or component not in running(node)
    return is_down and _is_unlisted(node, component, image_tag(image))
