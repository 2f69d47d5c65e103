"""Tell from the errors of the runtime and the kubelet which data of the runtime is corrupted. Pure."""

from __future__ import annotations

from dataclasses import dataclass, replace

from ..._inspect.runtime.runtime import Crash
from ...model import Node
from ..common.failure_rules import matching, search
from ..views.static_pods import own_manifests, running

__all__ = ["PAUSE", "Corruption", "corruption", "corruption_in", "damaged_images", "without_layer"]

PAUSE = "the pause image"  # a placeholder: only the runtime knows the image's name

_OF_CONTAINERD = {"snapshot": "its snapshotter's metadata.db", "metadata": "its meta.db"}  # by a word in the caller
# Docker has several independent files. Each has a row of failure_rules.yml, a description, and a path.
_OF_DOCKER = (
    ("docker_networks", "its database of networks", "network/files/local-kv.db"),
    ("docker_volumes", "its database of volumes", "volumes/metadata.db"),
    ("docker_build_cache", "its build cache", "buildkit"),
    ("docker_images", "its list of images", "image/*/repositories.json"),
    ("docker_containerd", "the database of its own containerd", "containerd"),
)


@dataclass(frozen=True)
class Corruption:
    """A database that keeps a daemon from working."""

    crash: Crash
    # the database, described for the operator
    what: str
    # a pattern of paths within the daemon's data directory; empty means all of it
    part: str = ""
    # containerd has only given up its CRI plugin
    is_running: bool = False
    # containerd works, and its databases list unpacked layers that are gone
    has_lost_layers: bool = False
    # containerd opens its databases, and its CRI plugin cannot load a sandbox or a container in them
    is_of_records: bool = False


def corruption(node: Node) -> Corruption | None:
    """Return the runtime's corrupted database or its lost layers, or None.

    A crash of Docker only counts if its error shows which file is damaged.
    """
    facts = node.runtime
    if facts is None:
        return None
    # Docker's containerd before Docker.
    found = next(filter(None, map(corruption_in, reversed(facts.crashes))), None)
    return replace(found, is_running=found.crash.said == facts.cri_error) if found else _lost_layers(node)


def _lost_layers(node: Node) -> Corruption | None:
    """Return the corruption if containerd has lost unpacked layers and no container runs, else None.

    While a container runs, the store has layers that work, and only one image needs to be replaced.
    """
    if node.runtime is None or not node.runtime.is_idle or node.kubelet is None:
        return None
    said = (*node.kubelet.needs.stuck, *matching(node.kubelet.needs.errors, "sandbox_not_created"))
    lost = next(filter(None, (search(line, "unpacked_layer_lost") for line in said)), None)
    return Corruption(Crash("containerd", lost[0]), "its store", has_lost_layers=True) if lost else None


def corruption_in(crash: Crash) -> Corruption | None:
    """Return the corrupted database that this crash points to, or None."""
    if crash.unit == "containerd" and search(crash.said, "runtime_record_damaged"):
        before_name = crash.said.partition(" name ")[0]  # a pod may be called "timeout" or "cursor"
        if search(before_name, "runtime_outer_cause"):
            return None
        return Corruption(crash, "its record of a sandbox or a container", is_of_records=True)
    if search(crash.said, "runtime_outer_cause"):
        return None
    if crash.unit == "containerd" and search(crash.said, "runtime_database_damaged"):
        return Corruption(
            crash, next((name for word, name in _OF_CONTAINERD.items() if word in crash.said), "one of its databases")
        )
    if crash.unit == "docker" and search(crash.said, "runtime_database_damaged", "docker_records_damaged"):
        return next((Corruption(crash, what, part) for row, what, part in _OF_DOCKER if search(crash.said, row)), None)
    return None


def without_layer(node: Node) -> tuple[str, ...]:
    """Return Docker's errors for containers whose own layer is lost.

    The kubelet cannot read their status. So it does not replace them, and the API may still show their pods as ready.
    """
    errors = node.kubelet.needs.pods.errors if node.kubelet is not None else ()
    return tuple(
        dict.fromkeys(each.said for each in errors if each.goes_on and search(each.said, "container_layer_lost"))
    )


def damaged_images(node: Node) -> dict[str, str]:
    """Map each damaged image to its error: the pause image (PAUSE), and those of control plane pods that are down."""
    if node.kubelet is None or _lost_layers(node) or without_layer(node):
        return {}
    needs = node.kubelet.needs
    said = [f"{needs.empty_pause} is empty"] if needs.empty_pause else matching(needs.stuck, "image_damaged")
    found = {PAUSE: said[0]} if said else {}
    logs = {each.name: each.log_tail for each in (node.controllers.controllers if node.controllers else ())}
    logs |= {name: facts.log_tail for name, facts in (("etcd", node.etcd), ("kube-apiserver", node.apiserver)) if facts}
    reasons = replace(needs, errors=tuple(line for line in needs.errors if not search(line, "backs_off")))
    started = running(node)
    for name, pod in own_manifests(node).items():
        if name in started:
            continue
        if search(last := "".join(logs.get(name, ())[-1:]), "program_damaged"):
            found[pod.image] = last
        if search(error := reasons.error_of(name), "image_damaged"):
            found[PAUSE if search(error, "sandbox_not_created") else pod.image] = error
    return found
