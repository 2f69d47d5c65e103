"""Which versions may start on the data, and which manifest replaces one that an upgrade has lost. Pure."""

from __future__ import annotations

import re
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass

from ..._inspect.backup import Machine
from ..._inspect.text.manifests import CONTROL_PLANE, ManifestUnreadable, image_of, pod_of
from ..._inspect.text.versions import numbers_of
from ..._inspect.text.yaml_text import load_yaml
from ..._inspect.upgrade.upgrade import BACKUP, KUBELET_BACKUP, STAGED, Directory
from ...model import Cluster, Node
from ..views.static_pods import own_manifests, tag_of, versions
from .progress import KUBERNETES, Version, facts_about, image_tag, image_version, made_by_this_kubeadm, upgrade_of

__all__ = [
    "Fitting",
    "fitting_manifest",
    "image_in",
    "is_etcd_too_old",
    "is_older_than_data",
    "oldest_versions",
    "why_backup_too_old",
    "why_image_too_old",
    "why_too_old",
    "with_image",
]

_API = "kube-apiserver"
_REJECTS_EXPERIMENTAL_FLAGS = (3, 7)  # the first such etcd


@dataclass(frozen=True)
class Fitting:
    """A manifest of the node, which has all its settings, and the image that the component must run."""

    path: str
    image: str
    # kubeadm has moved the old manifest away, and has stopped before it moved the new one in.
    is_between_moves: bool = False


def is_older_than_data(image: str, data_version: str) -> bool:
    """Tell whether this image is known to be too old for data of that version, which is MAJOR.MINOR."""
    return () < image_version(image)[:2] < numbers_of(data_version)


def oldest_versions(node: Node, cluster: Cluster) -> dict[str, str]:
    """Map etcd and the API server to the oldest MAJOR.MINOR that may start on the node, as far as that is known.

    Both convert what they store, and an earlier minor version cannot be trusted to read it.
    """
    etcd = [numbers_of(facts_about(master).etcd_data) for master in cluster.masters]
    found = {"etcd": max([_last_ready(node, "etcd"), *etcd]), _API: _oldest_apiserver(node, cluster)}
    return {component: f"{version[0]}.{version[1]}" for component, version in found.items() if version}


def image_in(path: str, text: str) -> tuple[str, str]:
    """Return the component and its image if this is a manifest of etcd or the API server, else two empty texts."""
    try:
        pod = pod_of(text)
    except ManifestUnreadable:
        return "", ""
    metadata = pod.get("metadata")
    names = (path.rpartition("/")[2].partition(".")[0], metadata.get("name") if isinstance(metadata, dict) else "")
    for component in ("etcd", _API):
        if component in names:
            with suppress(KeyError):  # a container without an image starts nothing
                return component, image_of(pod, component)
    return "", ""


def why_too_old(path: str, text: str, oldest: Mapping[str, str]) -> str:
    """Return why this manifest must not start, given the result of oldest_versions; or ""."""
    return why_image_too_old(*image_in(path, text), oldest)


def why_backup_too_old(machine: Machine, node: Node, cluster: Cluster) -> str:
    """Return why the manifests that a backup has of this node must not start, or ""."""
    oldest = oldest_versions(node, cluster)
    reasons = (why_too_old(entry.path, entry.text, oldest) for entry in machine.entries if entry.form == "manifest")
    return next(filter(None, reasons), "")


def why_image_too_old(component: str, image: str, oldest: Mapping[str, str]) -> str:
    """Return why the component must not start with this image, given the result of oldest_versions; or ""."""
    if not is_older_than_data(image, oldest.get(component, "")):
        return ""
    return f"{image} is older than {component} {oldest[component]}, which has written the data"


def _oldest_apiserver(node: Node, cluster: Cluster) -> Version:
    """Return the version that the node's API server had reached; if nothing on the node tells, that of all others.

    While an upgrade goes from node to node, an API server may be one minor version behind the others. Its present
    manifest proves nothing, because its image may be mistyped. But kubeadm upgrades the controllers after it.
    """
    controllers = [version for name, version in versions(node).items() if name != _API]
    own = max([_last_ready(node, _API), numbers_of(facts_about(node).running.get(_API, "")), *controllers])
    peers = [min(found.values()) for peer in cluster.masters if peer.name != node.name and (found := versions(peer))]
    if not peers:
        return own
    major, minor = max(peers)[:2]
    return max(own or min(peers), (major, minor - 1))


def _last_ready(node: Node, component: str) -> Version:
    """Return the version in the last mirror pod of the component that was ready, or () if none was read."""
    stored = node.history.stored if node.history is not None else None
    if stored is None or not stored.pods.get(component):
        return ()
    try:
        return image_version(image_of(load_yaml(stored.pods[component][0].text), component))
    except (KeyError, IndexError, TypeError):  # the files of etcd may have only a part of the pod
        return ()


def is_etcd_too_old(node: Node) -> bool:
    """Tell whether the member does not answer, and its manifest has an older version than its data."""
    manifest = own_manifests(node).get("etcd")
    if manifest is None or node.etcd is None or node.etcd.status is not None or node.etcd.listening:
        return False
    return is_older_than_data(manifest.image, facts_about(node).etcd_data)


def fitting_manifest(node: Node, cluster: Cluster, component: str) -> Fitting | None:
    """Return what replaces the component's lost manifest, or that of an etcd which is too old; None if nothing does.

    The old version only fits if kubeadm has not installed the new one, which may have written since. The new manifest
    is then lost, so the old one gets the new image until kubeadm goes on.
    """
    if component == "etcd" and is_etcd_too_old(node):
        own = own_manifests(node)["etcd"]
        image = _etcd_image(node, own.image, may_have_run=True)
        return Fitting(own.path, image) if image else None
    upgrade = upgrade_of(cluster)
    saved = [directory for directory in made_by_this_kubeadm(node, BACKUP) if directory.images.get(component)]
    if upgrade is None or node.name not in upgrade.stopped or not saved:
        return None
    best = max(saved, key=lambda directory: image_version(directory.images[component]))
    is_between_moves = _is_between_moves(node, component, best)
    image = best.images[component]
    if component == "etcd":
        image = _etcd_image(node, image, may_have_run=not is_between_moves)
    elif not is_between_moves and image_version(image) < upgrade.target:
        image = _retagged(image, _tag_for(node, upgrade.target))
    path = f"{node.layout.conf_dir}/tmp/{best.name}/{component}.yaml"
    return Fitting(path, image, is_between_moves) if image else None


def with_image(text: str, old: str, new: str, component: str) -> str:
    """Return the manifest with another image of its component."""
    text = text.replace(old, new)
    if component == "etcd" and image_version(new) >= _REJECTS_EXPERIMENTAL_FLAGS:
        return re.sub(r"(?m)^ *- --experimental-.*\n", "", text)
    return text


def _is_between_moves(node: Node, component: str, saved: Directory) -> bool:
    """Tell whether the try that has saved this manifest got no further, and has the new one still prepared.

    What an earlier try has prepared stays for ever, also after a later one has succeeded.
    """
    is_prepared = any(component in directory.images for directory in made_by_this_kubeadm(node, STAGED)[:1])
    has_saved_later = any(name in saved.images for name in CONTROL_PLANE[CONTROL_PLANE.index(component) + 1 :])
    has_ended = any(directory.age <= saved.age for directory in facts_about(node).named(KUBELET_BACKUP))
    return is_prepared and not has_saved_later and not has_ended


def _etcd_image(node: Node, old: str, *, may_have_run: bool) -> str:
    """Return the old image or the one that kubeadm installs, whichever can start on the data; "" if that is unknown."""
    facts = facts_about(node)
    new = _retagged(old, facts.kubeadm_etcd)
    is_newer = image_version(new) > image_version(old)
    if is_older_than_data(old, facts.etcd_data):
        return new if is_newer and not is_older_than_data(new, facts.etcd_data) else ""
    # The log may be ahead of the database. But a site that has chosen its own etcd has not pulled kubeadm's.
    listed = node.runtime.plane_images if node.runtime is not None else None
    if may_have_run and is_newer and f"etcd:{facts.kubeadm_etcd}" in (listed or ()):
        return new
    is_same_minor = image_version(new)[:2] == image_version(old)[:2]
    return old if facts.etcd_data or is_same_minor or not may_have_run else ""


def _tag_for(node: Node, target: Version) -> str:
    """Return the tag of the new images, which may have the suffix of a vendor."""
    images = [pod.image for name, pod in own_manifests(node).items() if name in KUBERNETES]
    images += [image for directory in facts_about(node).named(STAGED) for image in directory.images.values()]
    return next((image_tag(image) for image in images if image_version(image) == target), tag_of(target))


def _retagged(image: str, tag: str) -> str:
    repository, slash, name = image.partition("@")[0].rpartition("/")
    return f"{repository}{slash}{name.partition(':')[0]}:{tag}"
