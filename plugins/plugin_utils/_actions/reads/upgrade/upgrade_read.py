"""Read the versions of the programs, and kubeadm's directories, if an upgrade may be under way or may have stopped."""

from __future__ import annotations

from collections.abc import Iterator

from ...._diagnose.upgrade.signs import has_signs, needs_versions
from ...._inspect.upgrade.upgrade import UpgradeFacts, parse
from ...._repair.clients.api_access import asking_args
from ..read import Known, NodeRead, Reader
from ..sections import MOST_NODES, ask_script

__all__: list[str] = []

_LIMIT = 90  # seconds


def _due(known: Known) -> Iterator[tuple[str, None]]:
    cluster = known.observed
    if not needs_versions(cluster):
        return
    # Nothing is decided by the versions of a worker. They only stand in the report.
    workers = cluster.workers[:MOST_NODES] if known.scope.is_shown and has_signs(cluster) else ()
    for node in (*cluster.masters, *workers):
        if node.upgrade is None and node.kubelet is not None:
            yield node.name, None


def _read(work: Reader, known: Known, host: str, question: None) -> UpgradeFacts:
    node = known.observed.node(host)
    args = {
        **asking_args(node),
        "is_master": node.is_master,
        "asks_api": node.apiserver is not None and node.apiserver.listening,
        "data_dir": node.etcd.data_dir if node.etcd is not None else "",
    }
    answer = ask_script(work, host, "upgrade.sh", args, _LIMIT)
    return UpgradeFacts(answer.unfinished) if answer.unfinished else parse(answer.values, answer.rest)


NodeRead("upgrade", 4, "the versions of the programs", _due, _read).register()
