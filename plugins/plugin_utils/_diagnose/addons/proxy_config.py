"""Read and change the section `conntrack` of kube-proxy's configuration, and keep all other text as it is. Pure."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

import yaml

from ..._inspect.addons.addon_facts import dig
from ..._inspect.text.yaml_text import first_nodes, load_yaml
from ..workloads.workloads import Addon, Mounted

__all__ = ["changed", "conntrack", "file_of", "line_of"]


def file_of(addon: Addon) -> Mounted | None:
    """Return the one mounted configuration, or None. Without --config, kube-proxy only reads its flags."""
    words = (
        word
        for container in addon.pod["containers"]
        for key in ("command", "args")
        for word in container.get(key) or ()
    )
    if not any("--config" in word.replace("=", " ").split() for word in words):
        return None
    files = [file for file in addon.files if dig(_parsed(file.text), "kind") == "KubeProxyConfiguration"]
    return files[0] if len(files) == 1 else None


def conntrack(text: str) -> dict[str, Any]:
    """Return the settings of the section."""
    section = dig(_parsed(text), "conntrack")
    return section if isinstance(section, dict) else {}


def line_of(text: str, key: str) -> int:
    """Return the number of the line with this setting, or 0 if there is none."""
    node = _child(_child(first_nodes(text), "conntrack"), key)
    return node.start_mark.line + 1 if node else 0


def changed(text: str, settings: Mapping[str, str]) -> str:
    """Return the text with these settings, or "" if it is JSON or would differ in anything else."""
    if text.lstrip().startswith("{"):
        return ""
    values = {key: load_yaml(value) for key, value in settings.items()}
    expected = {**_parsed(text), "conntrack": {**conntrack(text), **values}}
    for key, value in settings.items():
        text = _with_setting(text, key, value)
        if _parsed(text) is None:
            return ""
    return text if _parsed(text) == expected else ""


def _with_setting(text: str, key: str, value: str) -> str:
    section = _child(first_nodes(text), "conntrack")
    if section is None:
        return text.rstrip("\n") + f"\nconntrack:\n  {key}: {value}\n"
    if node := _child(section, key):
        return _replaced(text, node, value)
    if not isinstance(section, yaml.MappingNode) or not section.value:
        return _replaced(text, section, f"{{{key}: {value}}}")
    first = section.value[0][0].start_mark
    separator = ", " if section.flow_style else "\n" + " " * first.column
    return f"{text[: first.index]}{key}: {value}{separator}{text[first.index :]}"


def _replaced(text: str, node: yaml.Node, value: str) -> str:
    return f"{text[: node.start_mark.index].rstrip(' ')} {value}{text[node.end_mark.index :]}"


def _child(node: yaml.Node | None, key: str) -> yaml.Node | None:
    pairs = node.value if isinstance(node, yaml.MappingNode) else ()
    return next((value for name, value in pairs if name.value == key), None)


def _parsed(text: str) -> Any:
    try:
        return load_yaml(text)
    except (yaml.YAMLError, ValueError):
        return None
