"""Says how to make dropped edits outlast the next upgrade: in kubeadm's ConfigMaps, or else as a patch. Pure."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator, Sequence
from typing import Any

from ..._inspect.edits.history import BLANKED
from ..._inspect.text.flags import flag_values, flags_of
from ..._inspect.text.manifests import address_pattern, command_line, component_of, pod_of
from ..._inspect.text.yaml_text import load_yaml
from ...model import Cluster, Node
from ..views.static_pods import versions
from .dropped_edits import KUBELET, Dropped, text_with
from .dropped_settings import nested
from .hand_edits import Edit, as_patch

__all__ = ["how_to_keep"]

_SECTIONS = {
    "kube-apiserver": "apiServer",
    "kube-controller-manager": "controllerManager",
    "kube-scheduler": "scheduler",
    "etcd": "etcd.local",
}
# An upgrade stores kubeadm-config in the newest version that its kubeadm has.
_V1BETA4_SINCE = (1, 31)
_EDIT = "kubectl -n kube-system edit configmap"


def how_to_keep(lost: Dropped, edits: Sequence[Edit], node: Node, cluster: Cluster) -> list[str]:
    """Return the instructions for these edits of the file. Values are JSON, which is valid in YAML."""
    if lost.component != KUBELET:
        lines = list(_of_manifest(lost, edits, node, cluster))
    elif lost.file.path.endswith(".env"):
        lines = [f"in {lost.file.path}, give each flag its value with '=', as in --fail-swap-on=false"] if edits else []
    else:
        lines = list(_of_kubelet(edits, node, cluster))
    secret = f' (take each "{BLANKED}" value from {lost.copy.path})'
    return [f"to make it last, {line}{secret if BLANKED in line else ''}" for line in lines]


def _patch_file(node: Node, name: str, patch: Any) -> str:
    directory = f"{node.layout.conf_dir}/patches"
    return f"give each kubeadm upgrade of {node.name} --patches {directory}, with this in {name}: {json.dumps(patch)}"


def _of_kubelet(edits: Sequence[Edit], node: Node, cluster: Cluster) -> Iterator[str]:
    if not edits:
        return
    settings = nested(edits, {})
    patch = _patch_file(node, "kubeletconfiguration+merge.json", settings)
    if len(cluster.nodes) + len(cluster.unseen) > 1 and any(_names_the_node(edit, node) for edit in edits):
        yield patch
    else:
        yield f"for all nodes, add {json.dumps(settings)} with {_EDIT} kubelet-config; for this node alone, {patch}"


def _names_the_node(edit: Edit, node: Node) -> bool:
    """Tell whether the value would be wrong on another node."""
    text = str(edit.value)
    addresses = [address for __, address in (node.kubelet.addresses if node.kubelet else ())]
    if node.apiserver is not None and node.apiserver.address:
        addresses.append(node.apiserver.address)
    has_address = any(address_pattern(address).search(text.replace("://", " ")) for address in addresses)
    return has_address or node.name in re.split(r"[^\w.-]", text) or edit.path == ("providerID",)


def _of_manifest(lost: Dropped, edits: Sequence[Edit], node: Node, cluster: Cluster) -> Iterator[str]:
    component, text = lost.component, lost.file.text
    has_lists = max(versions(node).values(), default=_V1BETA4_SINCE) >= _V1BETA4_SINCE
    has_peers = len(cluster.masters) > 1 or any(other.is_master for other in cluster.unseen)
    words = flags_of(command_line(component_of(pod_of(text_with(lost.file.path, text, edits)), component)))
    words = tuple(word if "=" in word else f"{word}=true" for word in words)
    flags = {edit.path[0]: edit for edit in edits if edit.kind in ("flag", "item") and edit.value is not None}
    own = [name for name, edit in flags.items() if has_peers and _names_the_node(edit, node)]
    pairs = [word.removeprefix("--").partition("=")[::2] for word in words]
    shared = [(name, value) for name, value in pairs if name.replace("_", "-") in flags.keys() - own]
    volumes = {edit.name: volume for edit in edits if component != "etcd" and (volume := _extra_volume(edit))}
    variables = {edit.name: edit.value for edit in edits if edit.kind == "variable" and has_lists}
    section = {
        "extraArgs": (
            [{"name": name, "value": value} for name, value in shared]
            if has_lists
            else flag_values(f"--{name}={value}" for name, value in shared)
        ),
        "extraVolumes": list(volumes.values()),
        "extraEnvs": list(variables.values()),
    }
    if entries := " and ".join(f"{key}: {json.dumps(value)}" for key, value in section.items() if value):
        yield f"add {entries} to {_SECTIONS[component]} with {_EDIT} kubeadm-config"
    if own:
        values = (f"--{name}={value}" for name, value in pairs if name in own)
        steps = [{"op": "add", "path": "/spec/containers/0/command/-", "value": value} for value in values]
        yield _patch_file(node, f"{component}+json.json", steps)
    rest = [edit for edit in edits if edit.kind not in ("flag", "item") and edit.name not in {*volumes, *variables}]
    if patch := as_patch(text, component, rest):
        yield _patch_file(node, f"{component}+strategic.json", load_yaml(patch))


def _extra_volume(edit: Edit) -> dict[str, Any]:
    """Return a mount as an entry of extraVolumes, or nothing if that cannot express the edit."""
    if edit.kind != "mount":
        return {}
    mount, source = edit.value["entry"], edit.value["volumes"][0].get("hostPath")
    if not source or not set(mount) <= {"name", "mountPath", "readOnly"}:
        return {}
    entry = {"name": mount["name"], "hostPath": source.get("path"), "mountPath": mount["mountPath"]}
    optional = {"readOnly": mount.get("readOnly"), "pathType": source.get("type")}
    return entry | {key: value for key, value in optional.items() if value}
