"""Captured clusters whose static pods or kubeconfigs are written down in another way, by whoever looks after them."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Callable
from datetime import datetime

import yaml

from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Node
from builders.captured import answers
from builders.wire import observe

__all__ = ["FORMS", "KUBECONFIGS", "MANIFESTS", "rewritten", "with_files"]

MANIFESTS = r"/etc/kubernetes/manifests/(?P<name>[\w-]+)\.yaml"
KUBECONFIGS = r"(?P<name>/etc/kubernetes/[\w-]+\.conf|/root/\.kube/config)"

FORMS: dict[str, Callable[[str], str]] = {
    "json": lambda text: json.dumps(yaml.safe_load(text), indent="\t"),
    "flow style": lambda text: yaml.safe_dump(yaml.safe_load(text), default_flow_style=True),
    "a mark at the end": lambda text: text + "---\n# nothing more\n",
    "a second document": lambda text: f"# ours\n---\n{text}---\nkind: ConfigMap\nmetadata: [torn\n",
}


def rewritten(
    profile: str,
    change: Callable[[str, str], str],
    more: str = "",
    section: str = "kubelet",
    files: str = MANIFESTS,
) -> Cluster:
    """The healthy cluster of that profile, each of these files as change makes it of its name and text.

    more: records of each node's section.
    """
    record = re.compile(rf"^(?P<head>\w+\|file\t{files}\tok\t.*\t)(?P<text>[\w+/=]+)$", re.MULTILINE)
    nodes: list[Node] = []
    now = datetime.min
    for name, groups, moment, text in answers(profile, "healthy"):
        now = moment
        answer, count = record.subn(lambda found: _encoded(found, change), text)
        assert count or "masters" not in groups
        answer = answer.replace(f"{section}|end=0", f"{more}{section}|end=0")
        nodes.append(observe(name, groups, answer, LAYERS, now, now))
    return Cluster(tuple(nodes), now)


def _encoded(record: re.Match[str], change: Callable[[str, str], str]) -> str:
    text = change(record["name"], base64.b64decode(record["text"]).decode())
    return record["head"] + base64.b64encode(text.encode()).decode()


def with_files(**files: str) -> str:
    """Records of more files among the manifests."""
    lines = []
    for name, text in files.items():
        path = f"/etc/kubernetes/manifests/{name}"
        body = base64.b64encode(text.encode()).decode()
        lines.append(f"kubelet|val\tstatic_pod\t{path}\n")
        lines.append(f"kubelet|file\t{path}\tok\t{len(text)}\t600\troot:root\t1\t\t{body}\n")
    return "".join(lines)
