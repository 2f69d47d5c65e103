"""Before a restore of etcd from a file, read which pods and volumes that file has, and which the nodes have."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ansible.errors import AnsibleError

from ..._diagnose.etcd.etcd_sources import Source, file_to_restore
from ..._inspect.etcd.placed import Placed
from ..._inspect.fencing.running import Running
from ..._repair.etcd.restore.salvage import files_on
from ..._repair.etcd.restore.salvage_keys import keys_of
from ..._repair.etcd.restore.whole_backup import placed_in_backup
from ..._repair.fencing.running import read_running
from ..._repair.work import StepStopped
from ..._salvage.placement import placement
from ..._salvage.stream import ReadFailed, Unsalvageable
from ...model import Cluster
from .read import ClusterRead, Known, NodeRead, Reader

__all__ = ["read_placed"]

_File = tuple[str, str]  # host and path


def _source(known: Known) -> Source | None:
    if known.scope.purpose in ("wait", "trial"):
        return None
    return file_to_restore(known.cluster, known.diagnosis.findings)


def _due_file(known: Known) -> Iterator[_File]:
    if (source := _source(known)) and (source.node.name, source.path) not in known.cluster.placed:
        yield source.node.name, source.path


def _read_file(work: Reader, known: Known, files: Sequence[_File]) -> dict[_File, Placed]:
    return {**known.cluster.placed, files[0]: read_placed(work, known.cluster, *files[0])}


def read_placed(work: Reader, cluster: Cluster, host: str, path: str) -> Placed:
    """Return the pods and volumes in this file of etcd, which is on the host or in the operator's backup."""
    if cluster.backup is not None and path == cluster.backup.name:
        return placed_in_backup(work, cluster.backup)
    try:
        if work.streams(host):
            return placement(files_on(work, host, path), keys_of(work))
    except (AnsibleError, ReadFailed, StepStopped, Unsalvageable) as error:
        return Placed(str(error) or "the transfer failed")
    return Placed("the connection is neither ssh nor paramiko")


def _due_nodes(known: Known) -> Iterator[tuple[str, None]]:
    nodes = known.observed.nodes if _source(known) else ()
    return ((node.name, None) for node in nodes if node.reachable and node.running is None)


def _read_node(work: Reader, known: Known, host: str, __: None) -> Running | None:
    return read_running(work, known.observed.node(host))


ClusterRead("placed", 52, "the pods and volumes that a restore brings back", _due_file, _read_file).register()
NodeRead("running", 54, "the pods and volumes of the nodes", _due_nodes, _read_node).register()
