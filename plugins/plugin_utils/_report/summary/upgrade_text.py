"""The table of versions during an upgrade, as every form of the report shows it. Pure."""

from __future__ import annotations

from dataclasses import dataclass

from ..._diagnose.common.grouping import grouped
from ..._diagnose.upgrade.version_table import NodeVersions, version_table
from ..._inspect.text.manifests import CONTROL_PLANE
from ..._inspect.text.versions import numbers_of
from ...model import Cluster
from ..node_ranges import NodeNames

__all__ = ["UpgradeText", "upgrade_text"]

_HEAD = ("node", "etcd", "API server", "controllers", "scheduler", "kubelet", "kubeadm")
_TAG = "*"


@dataclass(frozen=True)
class UpgradeText:
    """A sentence, the table with its head, and the sentences below it."""

    summary: str
    rows: tuple[tuple[str, ...], ...]
    notes: tuple[str, ...]


def upgrade_text(cluster: Cluster, names: NodeNames) -> UpgradeText | None:
    """Return the table, in which nodes with the same versions share a row, or None if no upgrade is open."""
    table = version_table(cluster)
    if table is None:
        return None
    alike = grouped((_cells(node), node.host) for node in table.nodes)
    rows = tuple((names.short(hosts), *cells) for cells, hosts in alike.items())
    of_cluster = [f"kubeadm-config {table.kubeadm_config or 'could not be read'}"]
    of_cluster += [f"{name} {tag}{_TAG}" for name, tag in table.addons.items()]
    notes = [f"{', '.join(of_cluster)}."]
    if table.addons or any(_TAG in cell for row in rows for cell in row):
        notes.append(f"A version with {_TAG} is only the tag of an image, not the answer of a running program.")
    return UpgradeText(table.summary, (_HEAD, *rows), (*notes, f"The upgrade's next step: {table.next_step}."))


def _cells(node: NodeVersions) -> tuple[str, ...]:
    etcd, *others = (_component(node, name) for name in CONTROL_PLANE)
    if node.etcd_data and numbers_of(node.running.get("etcd", ""))[:2] != numbers_of(node.etcd_data):
        etcd += f" (data {node.etcd_data})"
    running, installed = node.running.get("kubelet", ""), node.installed.get("kubelet", "")
    kubelet = f"{running} ({installed} installed)" if running and installed not in ("", running) else running
    return (etcd, *others, kubelet or installed or "-", node.installed.get("kubeadm", "-"))


def _component(node: NodeVersions, name: str) -> str:
    """Return what the program says, and the tag of its manifest if that is all, or is a version that is yet to run."""
    running, tag = node.running.get(name, ""), node.tags.get(name, "")
    if not running:
        return f"{tag}{_TAG}" if tag else "-"
    return f"{running} ({tag}{_TAG})" if numbers_of(tag) > numbers_of(running) else running
