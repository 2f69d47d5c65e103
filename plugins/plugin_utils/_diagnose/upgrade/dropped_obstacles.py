"""Which of the dropped edits must not be put back, and what the node is asked to decide that. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any, NamedTuple

from ..._inspect.edits.history import BLANKED
from ..._inspect.text.flags import flag_values, flags_of
from ..._inspect.text.manifests import command_line, component_of, pod_of
from ..._inspect.text.mounts import path_on_node
from ..._inspect.text.versions import numbers_of
from ..._inspect.upgrade.dropped_files import Accepted
from ...model import Cluster, Node, once
from ..encryption.encryption import covers
from ..views.leases import kubelet_version
from ..views.static_pods import versions
from .dropped_edits import KUBELET, Dropped, dropped, text_with
from .hand_edits import Edit, version_of

__all__ = ["Obstacle", "named_paths", "obstacles", "questions", "questions_about", "restorable"]

_PATH = re.compile(r"(?:^|[=,:])(/(?!/)[^=,:\s]+)")  # but no URL
# The flags and settings whose files the program creates, or does without.
_NEEDS_NO_FILE = re.compile(r"log|dir|path|socket|prefix|endpoint|cgroup", re.IGNORECASE)
_WITHOUT_INSECURE_PORT = (1, 20)  # until 1.23, the flag is still parsed


class Obstacle(NamedTuple):
    """Why an edit is not put back."""

    why: str
    # The new program has no use for the edit, so nothing is left to decide.
    is_obsolete: bool = False


def questions(lost: Dropped) -> list[str]:
    """Return what the program must accept of the edits, each as "COMPONENT WORD"."""
    return [question for edit in lost.edits for question in questions_about(lost.component, edit)]


def named_paths(lost: Dropped) -> list[str]:
    """Return the paths on the node that the edits need."""
    return [path for edit in lost.edits for path in _needed(lost, edit)]


def restorable(cluster: Cluster, node: Node, lost: Dropped) -> tuple[Edit, ...]:
    """Return the edits of the file that may be put back."""
    hindered = obstacles(cluster, node.name, lost.file.path)
    return tuple(edit for edit in lost.edits if edit.name not in hindered)


@once
def obstacles(cluster: Cluster, host: str, path: str) -> dict[str, Obstacle]:
    """Map the name of each edit of this file that must not be put back to the reason."""
    node = cluster.node(host)
    lost = next(lost for lost in dropped(cluster, host) if lost.file.path == path)
    found = {edit.name: no for edit in lost.edits if (no := _of_its_own(lost, edit, node, cluster))}
    while lost.component != KUBELET:
        left = [edit for edit in lost.edits if edit.name not in found]
        pod = pod_of(text_with(path, lost.file.text, left))
        more = {edit.name: Obstacle(why) for edit in left if (why := _without_others(lost, edit, pod, found))}
        if not more:
            break
        found |= more
    return found


def questions_about(component: str, edit: Edit) -> Iterator[str]:
    """Yield what the component must accept of this edit, each as "COMPONENT WORD"."""
    words: tuple[str, ...] = ()
    if edit.kind == "flag":
        words = edit.value or ()
    elif edit.kind == "item":
        words = (f"--feature-gates={edit.value}" if edit.path[0] == "feature-gates" else edit.value,)
    elif _is_gate_of_kubelet(component, edit):
        words = (f"--feature-gates={edit.path[-1]}={str(edit.value).lower()}",)
    return (f"{component} {word}" for word in words if word.isprintable())


def _is_gate_of_kubelet(component: str, edit: Edit) -> bool:
    return component == KUBELET and edit.path[0] in ("featureGates", "feature-gates")


def _inner_paths(edit: Edit) -> list[str]:
    """Return the paths that a flag or a setting names, as the program sees them."""
    if edit.kind == "flag":
        return [path for word in edit.value or () for path in _PATH.findall(word)]
    return _PATH.findall(edit.value)[:1] if edit.kind == "setting" and isinstance(edit.value, str) else []


def _needed(lost: Dropped, edit: Edit) -> list[str]:
    if edit.kind in ("mount", "sidecar", "pod"):
        sources = (volume.get("hostPath") or {} for volume in edit.value["volumes"])
        # An empty file in the place of a lost one would not help.
        paths = [str(source.get("path", "")) for source in sources if source.get("type") != "DirectoryOrCreate"]
    elif _NEEDS_NO_FILE.search(edit.path[-1]):
        paths = []
    elif lost.component == KUBELET:
        paths = _inner_paths(edit)
    else:
        paths = [path_on_node(pod_of(lost.copy.text), path) for path in _inner_paths(edit)]
    return [path for path in paths if path and path.isprintable() and BLANKED not in path]


def _of_its_own(lost: Dropped, edit: Edit, node: Node, cluster: Cluster) -> Obstacle | None:
    accepted = node.dropped or Accepted()
    program = "the kubelet" if lost.component == KUBELET else lost.component
    for question in questions_about(lost.component, edit):
        verdict = accepted.rejected.get(question)
        if verdict == "unknown":
            return Obstacle(f"{program} does not have it any more", is_obsolete=True)
        if verdict and BLANKED not in question:
            return Obstacle(f"{program} does not accept that value any more", is_obsolete=True)
    if edit.name == "--insecure-port" and version_of(lost.file.text, lost.component) >= _WITHOUT_INSECURE_PORT:
        return Obstacle(f"{program} has no insecure port any more", is_obsolete=True)
    if edit.is_of_etcd_member:
        return Obstacle("etcd has been started without it, so a change could lose data or split the cluster")
    if missing := [path for path in _needed(lost, edit) if path in accepted.missing]:
        return Obstacle(f"the node does not have {missing[0]}")
    if _is_gate_of_kubelet(lost.component, edit) and _awaits_package(node, cluster):
        return Obstacle("the new kubelet is not installed yet, and may reject the gate")
    if edit.name == "--encryption-provider-config" and not _decrypts_all(lost, edit, node, cluster):
        return Obstacle("its file is not proven to read all records that etcd has now")
    return None


def _awaits_package(node: Node, cluster: Cluster) -> bool:
    newest = max((version for master in cluster.masters for version in versions(master).values()), default=())
    return numbers_of(kubelet_version(node, cluster))[:2] < newest[:2]


def _decrypts_all(lost: Dropped, edit: Edit, node: Node, cluster: Cluster) -> bool:
    """Tell whether the file reads all records. Those that were written since the upgrade are in plain text."""
    proof = cluster.encryption
    if proof is None or proof.why or proof.closed_count:
        return False
    paths = _needed(lost, edit)
    own = (candidate for candidate in proof.candidates if candidate.host == node.name and candidate.path in paths)
    return any(candidate.rules and covers(candidate.rules, (*proof.opened, *proof.others)) for candidate in own)


def _without_others(lost: Dropped, edit: Edit, pod: dict[str, Any], left_out: dict[str, Obstacle]) -> str:
    """Return why the edit cannot work in this pod, which lacks the edits that are left out; or ""."""
    old_pod, container = pod_of(lost.copy.text), component_of(pod, lost.component)
    for path in _inner_paths(edit):
        if path_on_node(pod, path) != path_on_node(old_pod, path):
            return f"{path} would not be mounted as before"
    flags = flag_values(flags_of(command_line(container)))
    if edit.kind == "flag" and edit.value is None and not {"authorization-config", "authentication-config"} & {*flags}:
        return "the configuration that replaces it is not put back"
    if edit.kind == "probe" and isinstance(edit.value, dict):
        ports = {str(target.get("port")) for target in edit.value.values() if isinstance(target, dict)}
        for flag in lost.edits:
            if flag.kind == "flag" and flag.name in left_out and ports & set(re.findall(r"\d+", str(flag.value))):
                return f"its port is that of {flag.name}"
    if (
        lost.component == "kube-apiserver"
        and edit.name == "--anonymous-auth"
        and flags.get("anonymous-auth") == "false"
    ):
        requests = (probe.get("httpGet") for key, probe in container.items() if key.endswith("Probe") and probe)
        if any(request and not request.get("httpHeaders") and request.get("scheme") == "HTTPS" for request in requests):
            return "the kubelet's probes would be rejected"
    return ""
