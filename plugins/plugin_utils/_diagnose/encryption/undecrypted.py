"""Which API servers log that they cannot decrypt a record, and where the proof of keys has to look for it. Pure."""

from __future__ import annotations

from collections.abc import Mapping

from ...model import Cluster, Node
from ..logs.errors import Undecryptable
from ..logs.logged_errors import API, logged
from .encryption import encryption_of

__all__ = ["needs_proof", "undecrypted", "with_undecrypted"]


def needs_proof(cluster: Cluster) -> bool:
    """Tell whether etcd may have encrypted records: an API server has a configuration, or fails to decrypt one."""
    return any(m.reachable and (encryption_of(m) is not None or undecrypted(m, cluster)) for m in cluster.masters)


def undecrypted(node: Node, cluster: Cluster) -> list[str]:
    """Return the key in etcd of each record that the node's API server fails to decrypt; "" if the error lacks it."""
    errors = (each.error for each in logged(cluster, node.name) if each.component == API)
    return [each.record for each in errors if isinstance(each, Undecryptable) and not each.is_of_plugin]


def with_undecrypted(
    places: Mapping[str, tuple[str, ...]], cluster: Cluster, prefix: str
) -> dict[str, tuple[str, ...]]:
    """Add the resources of those records to the places in etcd that the known configurations name."""
    root, found = f"/{prefix.strip('/')}/", dict(places)
    for record in (each or f"{root}secrets/" for master in cluster.masters for each in undecrypted(master, cluster)):
        first, second, *__ = (*record.removeprefix(root).split("/"), "")
        if record.startswith(root) and not any(record.startswith(known) for known in found.values()):
            name, place = (f"{second}.{first}", f"{first}/{second}") if "." in first else (first, first)
            found[name] = (f"{root}{place}/",)
    return found
