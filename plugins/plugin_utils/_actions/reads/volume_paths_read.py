"""Read the paths of volumes that their node no longer knows: from an API server, or else from the files of etcd."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from ..._diagnose.addons.suspects import reader
from ..._diagnose.host.volumes import unlocated
from ..._diagnose.views.leases import names_of
from ..._inspect.etcd.placed import Placed
from ..._inspect.host import volume_paths
from ..._repair.clients.api_access import asking_args
from ...model import Cluster
from .read import ClusterRead, Known, Reader
from .restore_read import read_placed
from .sections import ask_script

__all__: list[str] = []

_LIMIT = 120  # seconds


def _due(known: Known) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield the source, and the names of the Nodes whose volumes have no path."""
    cluster = known.observed
    names = tuple(name for node in cluster.nodes if unlocated(cluster, node.name) for name in names_of(node))
    source = "etcd" if reader(cluster) is None else "api"
    earlier = cluster.volume_paths.get(source)
    is_wanted = earlier is None or (source == "api" and bool(earlier.unread))
    if names and is_wanted and known.scope.purpose not in ("wait", "trial"):
        yield source, names


def _read(work: Reader, known: Known, due: Sequence[tuple[str, tuple[str, ...]]]) -> dict[str, Placed]:
    cluster, (source, names) = known.observed, due[0]
    found = _from_api(work, cluster, names) if source == "api" else _from_etcd(work, cluster)
    return {**cluster.volume_paths, source: found}


def _from_api(work: Reader, cluster: Cluster, names: Sequence[str]) -> Placed:
    if (master := reader(cluster)) is None:
        return Placed("no API server answers")
    args = {**asking_args(master), "ca_key": "", "precheck": True, "nodes": list(names)}
    answer = ask_script(work, master.name, "volume_paths.sh", args, _LIMIT)
    return Placed(answer.unfinished) if answer.unfinished else volume_paths.parse(answer.rest, len(names))


def _from_etcd(work: Reader, cluster: Cluster) -> Placed:
    """Read the member that has written last. A volume's path never changes, so a member that is behind will do."""
    members = [(node.etcd, node.name) for node in cluster.etcd_hosts if node.etcd is not None and node.etcd.db_size]
    if not members:
        return Placed("no host has data of etcd")
    etcd, host = max(members, key=lambda member: member[0].data_mtime)
    return read_placed(work, cluster, host, f"{etcd.data_dir}/member/snap/db")


ClusterRead("volume_paths", 96, "the paths of the volumes", _due, _read).register()
