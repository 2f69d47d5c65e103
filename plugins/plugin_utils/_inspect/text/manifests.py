"""A static pod's manifest as kubelet reads it: the first document of YAML, or JSON; and which of its containers is the component."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Mapping
from typing import Any

import yaml

from .yaml_text import first_yaml

__all__ = [
    "CONTROL_PLANE",
    "ManifestUnreadable",
    "address_pattern",
    "command_line",
    "component_of",
    "first_document",
    "image_of",
    "incomplete",
    "pod_of",
]

_SHELLS = ("sh", "bash", "dash", "ash")
CONTROL_PLANE = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")


class ManifestUnreadable(ValueError):
    """kubelet would not take it either, or which container is meant cannot be determined; the message says why."""


def first_document(text: str) -> Any:
    """kubelet reads that one and never looks at what follows. Raises ManifestUnreadable."""
    if text.lstrip().startswith("{"):
        try:
            return json.loads(text)
        except ValueError:
            pass  # YAML in braces
    try:
        return first_yaml(text)
    except (yaml.YAMLError, ValueError) as error:
        raise ManifestUnreadable(" ".join(str(error).split())) from None


def pod_of(text: str) -> dict[str, Any]:
    """The pod. Raises ManifestUnreadable if it is not a Pod with containers."""
    pod = first_document(text)
    if not isinstance(pod, dict) or pod.get("kind") != "Pod":
        raise ManifestUnreadable("it is not a Pod")
    spec = pod.get("spec")
    containers = spec.get("containers") if isinstance(spec, dict) else None
    if not isinstance(containers, list) or not containers or not all(isinstance(c, dict) for c in containers):
        raise ManifestUnreadable("it has no spec.containers")
    if problem := incomplete(pod):
        raise ManifestUnreadable(problem)
    return pod


def incomplete(pod: Mapping[str, Any]) -> str:
    """Why a Pod that was cut off cannot run, although the rest can be read; empty: it can."""
    if not pod.get("metadata"):
        return ""  # only a part of a manifest, which the filters take as well
    volumes = {v.get("name") for v in pod["spec"].get("volumes") or () if isinstance(v, dict)}
    for container in pod["spec"]["containers"]:
        if not isinstance(container, dict) or not container.get("name") or not container.get("image"):
            return "a container has no name or image"
        for mount in container.get("volumeMounts") or ():
            if isinstance(mount, dict) and mount.get("name") not in volumes:
                return f"a container mounts {mount.get('name')}, which is not in spec.volumes"
    return "it is cut off before spec.hostNetwork and spec.volumes" if _lacks_its_end(pod) else ""


def _lacks_its_end(pod: Mapping[str, Any]) -> bool:
    """kubeadm sorts the keys. Cut off within its container, the manifest is still a Pod, but the component finds none of its files."""
    labels = pod["metadata"].get("labels") if isinstance(pod["metadata"], dict) else None
    return isinstance(labels, dict) and labels.get("component") in CONTROL_PLANE and set(pod["spec"]) == {"containers"}


def component_of(pod: Mapping[str, Any], component: str) -> Any:
    """The container that runs the component: by its command, its name or its image. Raises ManifestUnreadable."""
    containers = pod["spec"]["containers"]
    if len(containers) == 1:
        return containers[0]
    tests = (
        lambda c: any(_base(argument) == component for argument in command_line(c) if not argument.startswith("-")),
        lambda c: c.get("name") == component,
        lambda c: _base(str(c.get("image", ""))).partition("@")[0].partition(":")[0] == component,
    )
    for test in tests:
        found = [c for c in containers if test(c)]
        if len(found) == 1:
            return found[0]
    raise ManifestUnreadable(f"it is unknown which of its {len(containers)} containers runs {component}")


def image_of(pod: Mapping[str, Any], component: str) -> str:
    """The image of the component; if it is unknown which container runs it, that of the first."""
    try:
        return str(component_of(pod, component)["image"])
    except ManifestUnreadable:
        return str(pod["spec"]["containers"][0]["image"])


def command_line(container: Mapping[str, Any]) -> list[str]:
    """Command and arguments; of a shell's script its words. Raises ManifestUnreadable if they are no lists."""
    lists = [container.get(key) or [] for key in ("command", "args")]
    if not all(isinstance(each, list) for each in lists):
        raise ManifestUnreadable("its command is not a list of strings")
    arguments = [str(argument) for each in lists for argument in each]
    if len(arguments) > 1 and _base(arguments[0]) in _SHELLS:
        try:
            return [argument for text in arguments for argument in shlex.split(text, comments=True)]
        except ValueError:
            return arguments
    return arguments


def _base(argument: str) -> str:
    return argument.rpartition("/")[2]


def address_pattern(address: str) -> re.Pattern[str]:
    """Matches that IP address in a manifest, but not as a part of a longer one."""
    return re.compile(rf"(?<![\d.:a-f]){re.escape(address)}(?![\d.a-f])")
