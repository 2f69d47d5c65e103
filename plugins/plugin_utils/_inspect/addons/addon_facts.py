"""Parse the sections addon_node and addon_objects."""

from __future__ import annotations

import json
import re
from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ...codec import OPTIONAL
from ..lists import read_lists
from ..records import FileFact, Section
from ..text.logs import Line, lines

__all__ = ["AddonFacts", "ApiObject", "LastWords", "dig", "parse", "with_objects"]

ApiObject = dict[str, Any]
_LOG = re.compile(r"/var/log/pods/([^_/]+)_([^_/]+)_[^/]+/([^/]+)/\d+\.log")


@dataclass(frozen=True)
class LastWords:
    """The end of one run of a container, without routine lines."""

    # NAMESPACE/NAME
    pod: str
    container: str
    lines: tuple[Line, ...]


@dataclass(frozen=True)
class AddonFacts:
    """What the follow-up read has found about add-ons on one node."""

    # Why something could not be read.
    unread: str = ""
    # The newest run of a container comes first.
    words: tuple[LastWords, ...] = ()
    # The kubelet's clusterDomain, and the controller manager's --cluster-cidr.
    domain: str = ""
    pod_network: str = ""
    # The container runtime uses the first one.
    cni_files: tuple[FileFact, ...] = ()
    # The CNI configuration of the newest pod that is older than the first file.
    cni_used: str = ""
    # NAMESPACE/NAME of the pods that have got their network since the first file was written.
    cni_pods: tuple[str, ...] = ()
    # The systemd units that run a network plugin.
    cni_units: tuple[str, ...] = ()
    # The name of a bridge -> its first IPv4 address, with the prefix length.
    bridges: dict[str, str] = field(default_factory=dict)
    # An API path -> its objects: none if the object does not exist. A path that could not be read is left out.
    objects: dict[str, tuple[ApiObject, ...]] = field(default_factory=dict)
    # The controller manager is known to have --allocate-node-cidrs=true.
    allocates_ranges: bool = field(default=False, metadata=OPTIONAL)
    # The values of its flags --node-cidr-mask-size, by their endings: "ipv4", "ipv6", or "" for the plain flag.
    node_prefixes: dict[str, str] = field(default_factory=dict, metadata=OPTIONAL)


def dig(value: Any, *keys: str) -> Any:
    """Return the nested field, or None."""
    for key in keys:
        value = value.get(key) if isinstance(value, dict) else None
    return value


def parse(section: Section | str) -> AddonFacts:
    """Parse the section addon_node. A text is the reason why there is none."""
    if isinstance(section, str):
        return AddonFacts(unread=section)
    logs = ((_LOG.fullmatch(name), output.text) for name, output in section.outputs.items())
    spaces, names = (
        dict(re.findall(rf'(.+):"K8S_POD_{key}","(.+)"', section.text("cni_pods"))) for key in ("NAMESPACE", "NAME")
    )
    return AddonFacts(
        words=tuple(LastWords(f"{log[1]}/{log[2]}", log[3], lines(text)) for log, text in logs if log),
        domain=section.value("domain"),
        pod_network=section.value("pod_network"),
        allocates_ranges=section.value("allocates_ranges") == "true",
        node_prefixes={end: size for end in ("", "ipv4", "ipv6") if (size := section.value(f"node_prefix{end}"))},
        cni_files=tuple(map(section.file, section.all("cni_file"))),
        cni_used=section.bodies.get("used", ("", 0))[0],
        cni_pods=tuple(sorted({f"{spaces[file]}/{name}" for file, name in names.items() if file in spaces})),
        cni_units=section.all("cni_unit"),
        bridges=dict(reversed(re.findall(r"(\S+)\s+inet ([\d.]+/\d+)", section.text("bridges")))),
    )


def with_objects(facts: AddonFacts, paths: Sequence[str], section: Section | str) -> AddonFacts:
    """Add the objects of the section addon_objects, which was asked for these paths."""
    if isinstance(section, str):
        return replace(facts, unread=section)
    objects, unread = dict(facts.objects), facts.unread
    for path, listed in zip(paths, read_lists(section.text("objects"), len(paths)), strict=False):
        if listed.code not in (200, 404):
            unread = f"{path}: {listed.why}"
            continue
        try:
            objects[path] = tuple(json.loads(line)["object"] for line in listed.lines)
        except (ValueError, KeyError):
            unread = f"{path}: the answer was not understood"
    return replace(facts, objects=objects, unread=unread)
