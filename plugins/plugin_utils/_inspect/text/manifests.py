"""Parse a static pod's manifest as the kubelet does, and find the container that runs the component."""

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
    """The kubelet would reject the manifest, or the component's container cannot be told. The message says why."""


def first_document(text: str) -> Any:
    """Parse JSON or the first YAML document, which is all that the kubelet reads. Raise ManifestUnreadable."""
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
    """Parse a manifest. Raise ManifestUnreadable unless it is a complete Pod with containers."""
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
    """Return why a Pod that parses cannot run because it was cut off, or "" if the Pod is complete."""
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
    """Return whether a control plane manifest ends within spec.containers.

    kubeadm sorts the keys, so such a manifest is still a Pod, but has no volumes with the component's files.
    """
    labels = pod["metadata"].get("labels") if isinstance(pod["metadata"], dict) else None
    return isinstance(labels, dict) and labels.get("component") in CONTROL_PLANE and set(pod["spec"]) == {"containers"}


def component_of(pod: Mapping[str, Any], component: str) -> Any:
    """Return the container that runs the component, by command, name or image, or raise ManifestUnreadable."""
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
    """Return the component's image, or the first container's if the component's container is unknown."""
    try:
        return str(component_of(pod, component)["image"])
    except ManifestUnreadable:
        return str(pod["spec"]["containers"][0]["image"])


def command_line(container: Mapping[str, Any]) -> list[str]:
    """Return command and args, with a shell script split into words. Raise ManifestUnreadable if they are no lists."""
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
    """Return a pattern that matches the IP address, but not as a part of a longer address."""
    return re.compile(rf"(?<![\d.:a-f]){re.escape(address)}(?![\d.a-f])")
