"""Tell from the errors of the runtime and the kubelet which data of the runtime is corrupted. Pure."""

from __future__ import annotations

import re
from dataclasses import dataclass, replace

from ..._inspect.runtime.runtime import Crash
from ...model import Node
from ..kubelet.static_pods import own_manifests, running

__all__ = ["BOLT", "PAUSE", "Corruption", "corruption", "corruption_in", "damaged_images", "without_layer"]

# bbolt's errors, and that of the CRI plugin for records that contradict each other.
BOLT = re.compile(
    r"invalid freelist page|freepages: |Page expected to be|invalid page type|already freed|cursor|bbolt"
    r"|invalid database|file size too small|checksum error|boltdb"
    r"|failed to recover state.*(not found|failed to reserve)"
)
PAUSE = "the pause image"  # a placeholder: only the runtime knows the image's name

_NOT_ITS_CONTENT = re.compile(
    r"out of memory|cannot allocate|no space left|permission denied|input/output error|timeout"
)
_OF_CONTAINERD = {"snapshot": "its snapshotter's metadata.db", "metadata": "its meta.db"}  # by a word in the caller
# Docker has several independent files. Each row has a pattern of the error, a description, and the file's path.
_OF_DOCKER = (
    ("libnetwork|network controller|deleting object", "its database of networks", "network/files/local-kv.db"),
    ("/volume/|volume store", "its database of volumes", "volumes/metadata.db"),
    ("buildkit|builder-next|^invalid database$", "its build cache", "buildkit"),
    ("reference store", "its list of images", "image/*/repositories.json"),
    ("/containerd/|^containerd: ", "the database of its own containerd", "containerd"),
)
_DOCKER_RECORDS = re.compile(
    r"network controller.*(networks have same bridge name|failed to allocate gateway.*No available addresses)"
    r"|reference store repository: (EOF|unexpected EOF|invalid character)"
    r"|key modified\) deleting object"  # Docker retries forever
)
# A layer or blob is lost although the runtime has a record of it. An "exec format error" in the kubelet's log is about
# runc or a plugin.
_OF_IMAGE = re.compile(
    r"blob not found|content digest sha256:\w+: not found|failed to stat parent|layer does not exist"
    r"|/overlay2/(l|[0-9a-f]{64}(/diff|/link|/lower)?): (invalid argument|no such file|not a directory)"
    r"|stat \S*/pause: no such file"
)
_LOST_LAYER = re.compile(
    r"failed to stat parent: [^\"\\]+|missing parent .*? bucket: not found|parent snapshot \S+ does not exist"
)
# The error begins like this if the kubelet only asked for a container's status. An error in creating a container would
# name the pod or the image first.
_OF_CONTAINER = re.compile(r"Error response from daemon: \w+ \S+/overlay2/\S+: ")
_OF_SANDBOX = re.compile(r"CreatePodSandbox|RunPodSandbox|create sandbox")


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


def corruption(node: Node) -> Corruption | None:
    """Return the runtime's corrupted database, or None, also if the error does not show which file of Docker it is."""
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
    said = (*node.kubelet.needs.stuck, *filter(_OF_SANDBOX.search, node.kubelet.needs.errors))
    lost = next(filter(None, map(_LOST_LAYER.search, said)), None)
    return Corruption(Crash("containerd", lost[0]), "its store", has_lost_layers=True) if lost else None


def corruption_in(crash: Crash) -> Corruption | None:
    """Return the corrupted database that this crash points to, or None."""
    if _NOT_ITS_CONTENT.search(crash.said):
        return None
    if crash.unit == "containerd" and BOLT.search(crash.said):
        return Corruption(
            crash, next((name for word, name in _OF_CONTAINERD.items() if word in crash.said), "one of its databases")
        )
    if crash.unit == "docker" and (BOLT.search(crash.said) or _DOCKER_RECORDS.search(crash.said)):
        return next(
            (Corruption(crash, what, part) for words, what, part in _OF_DOCKER if re.search(words, crash.said)), None
        )
    return None


def without_layer(node: Node) -> tuple[str, ...]:
    """Return Docker's errors for containers whose own layer is lost.

    The kubelet cannot read their status. So it does not replace them, and the API may still show their pods as ready.
    """
    errors = node.kubelet.needs.pods.errors if node.kubelet is not None else ()
    return tuple(dict.fromkeys(each.said for each in errors if each.goes_on and _OF_CONTAINER.match(each.said)))


def damaged_images(node: Node) -> dict[str, str]:
    """Map each damaged image to its error: the pause image (PAUSE), and those of control plane pods that are down."""
    if node.kubelet is None or _lost_layers(node) or without_layer(node):
        return {}
    needs = node.kubelet.needs
    said = f"{needs.empty_pause} is empty" if needs.empty_pause else next(filter(_OF_IMAGE.search, needs.stuck), "")
    found = {PAUSE: said} if said else {}
    logs = {each.name: each.log_tail for each in (node.controllers.controllers if node.controllers else ())}
    logs |= {name: facts.log_tail for name, facts in (("etcd", node.etcd), ("kube-apiserver", node.apiserver)) if facts}
    reasons = replace(needs, errors=tuple(line for line in needs.errors if "CrashLoopBackOff" not in line))
    started = running(node)
    for name, pod in own_manifests(node).items():
        if name in started:
            continue
        if "exec format error" in (last := "".join(logs.get(name, ())[-1:])):
            found[pod.image] = last
        if _OF_IMAGE.search(error := reasons.error_of(name)):
            found[PAUSE if _OF_SANDBOX.search(error) else pod.image] = error
    return found
