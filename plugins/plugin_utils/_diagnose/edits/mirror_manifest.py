"""Rebuild a manifest from its mirror pod, or from the command of its container. Pure."""

from __future__ import annotations

from typing import Any

from ..._inspect.edits.mirror_pods import MirrorPod
from ..._inspect.text.yaml_text import dump_yaml, load_yaml
from ..common.setting_lines import Line, parse_lines
from .config_diff import parsed

__all__ = ["is_unknown_to_mirror", "manifest_of", "with_command"]

# What the API server fills in where a manifest says nothing.
_DEFAULTS: dict[str, tuple[object, ...]] = {
    "dnsPolicy": ("ClusterFirst",),
    "failureThreshold": (3,),
    "imagePullPolicy": ("IfNotPresent",),
    "periodSeconds": (10,),
    "priority": (2000000000, 2000001000),
    "protocol": ("TCP",),
    "restartPolicy": ("Always",),
    "scheme": ("HTTP",),
    "successThreshold": (1,),
    "terminationGracePeriodSeconds": (30,),
    "timeoutSeconds": (1,),
}
# Fields of a pod that stored.sh does not read.
_UNREAD = frozenset(
    (
        *("affinity", "appArmorProfile", "automountServiceAccountToken", "creationTimestamp", "dnsConfig", "emptyDir"),
        *("enableServiceLinks", "envFrom", "grpc", "hostAliases", "httpHeaders", "lifecycle", "preemptionPolicy"),
        *("schedulerName", "seLinuxOptions", "status", "sysctls", "terminationMessagePath", "terminationMessagePolicy"),
        *("tolerations", "valueFrom"),
    )
)
_Path = tuple[str, ...]


def is_unknown_to_mirror(line: Line) -> bool:
    """Return whether the mirror pod cannot show if the manifest had this line."""
    return not _UNREAD.isdisjoint(line.path) or line.value in ("{}", "[]", "null")


def manifest_of(pod: MirrorPod, component: str, text: str) -> str:
    """Return the mirror pod as a manifest in the style of `text`: its key order, and only the defaults that it has."""
    stored = load_yaml(pod.text)
    notes = {k: v for k, v in stored["metadata"]["annotations"].items() if not k.startswith("kubernetes.io/config.")}
    meta = {**stored["metadata"], "name": component, "annotations": notes, "creationTimestamp": None}
    written: dict[_Path, set[str]] = {}
    for line in parse_lines(text, "manifest"):
        written.setdefault(tuple(filter(None, line.path)), set()).add(line.value)
    whole = {"apiVersion": "v1", "kind": "Pod", "metadata": meta, "spec": stored["spec"]}
    return dump_yaml(_as_written(whole, parsed(text), (), written))


def _as_written(value: Any, own: Any, path: _Path, written: dict[_Path, set[str]]) -> Any:
    """Return a stored value as the manifest would write it, or None if the manifest could leave the value out.

    `own` is the same part of the present manifest, if known.
    """
    if isinstance(value, list):
        return [_as_written(item, _same_item(item, own, n), path, written) or item for n, item in enumerate(value)]
    if not isinstance(value, dict):
        if not value:  # protobuf has no way to leave these out
            return value if str(value).lower() in written.get(path, ()) and value is not None else None
        is_default = path[-1] == "hostPort" or value in _DEFAULTS.get(path[-1], ())
        return None if is_default and path not in written else value
    if value.keys() & {"quantity", "intVal"}:
        return value.get("quantity") or value.get("strVal") or value["intVal"]
    present = own if isinstance(own, dict) else {}
    in_its_order = (key for key in present if key in value)
    keys = [next(in_its_order) if key in present else key for key in sorted(value)]
    found = {key: _as_written(value[key], present.get(key), (*path, key), written) for key in keys}
    return {key: each for key, each in found.items() if each is not None} or None


def _same_item(item: Any, own: Any, number: int) -> Any:
    """Return the item of the list `own` that has the same name, or else the same index, or None."""
    items = own if isinstance(own, list) else []
    named = [
        each
        for each in items
        if isinstance(each, dict) and isinstance(item, dict) and each.get("name") == item.get("name")
    ]
    return next(iter(named or items[number : number + 1]), None)


def with_command(text: str, command: tuple[str, ...]) -> str:
    """Return the manifest with the command's flags in place of its own, or "" if either is not one list of flags."""
    flags = [line for line in parse_lines(text, "manifest") if line.flag]
    if not command[1:] or not all(word.startswith("--") for word in command[1:]) or len({f.path for f in flags}) != 1:
        return ""
    numbers = {line.number for line in flags}
    rows = [row for number, row in enumerate(text.split("\n"), 1) if number not in numbers]
    words = dump_yaml(list(command[1:])).splitlines()
    rows[flags[0].number - 1 : flags[0].number - 1] = [flags[0].lead + word.removeprefix("- ") for word in words]
    return "\n".join(rows)
