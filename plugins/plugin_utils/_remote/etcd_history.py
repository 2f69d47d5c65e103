"""Compares the history of the running etcd with that of a file. A higher revision does not prove that it has the same changes."""

from __future__ import annotations

import base64
import json
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts import etcd_gateway as gateway
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd_content import COMPARABLE
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_client import EtcdClient, did
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part

__all__ = ["later_changes", "same_history"]

_COMPARED = 20  # changes: a single one may be the renewal of the same lease in both histories
_PASSING = ("/events/", "/leases/", "/masterleases/", "/peerserverleases/")
_SHOWN = 200


def later_changes(etcd: EtcdClient, revision: int) -> Part:
    """The keys that the running cluster has created or changed after that revision; 0: it is none of this cluster, or unknown."""
    found = _keys(etcd, min_mod_revision=revision + 1) if revision else None
    if found is None:
        return did(False, "the changes that are lost could not be listed")
    keys = (base64.b64decode(each["key"]).decode(errors="replace") for each in found)
    lost = [key for key in keys if not key.removeprefix("/registry").startswith(_PASSING)]
    listed = " ".join(lost[:_SHOWN]) + (f", and {len(lost) - _SHOWN} more" if len(lost) > _SHOWN else "")
    return did(False, f"created or changed after the snapshot, apart from events and leases: {listed or 'nothing'}")


def same_history(etcd: EtcdClient, database: str, revision: int, consent: str) -> Part:
    """Refuses unless the last changes of the quorum up to that revision are in that database of the step's host, too.

    An outdated member and an empty one form a quorum by themselves, and soon pass the revision of the one that has the lost changes.
    """
    last = {"max_mod_revision": revision, "sort_target": "MOD", "sort_order": "DESCEND", "limit": _COMPARED}
    # Once that revision is compacted, only changes are left that nothing has overwritten since.
    found = _keys(etcd, revision=revision, **last) or _keys(etcd, **last)
    why = "its history could not be compared with that of the quorum"
    if found:
        records = base64.b64encode(b"\0".join(map(_record, found))).decode()
        missing = etcd.work.pipe("etcd_history.sh", {"db": database, "records": records}).values.get("missing")
        if missing == "0":
            same = f"its history is that of the quorum up to revision {found[0]['mod_revision']}"
            return did(False, f"{same} of its {revision}, as far as the quorum still knows its own")
        if missing:
            why = f"it lacks {missing} of the quorum's changes up to revision {revision}, so the others may have been rolled back"
    raise StepRefused(
        "history",
        f"{database} may have changes that the quorum lacks: {why}. To replace it anyway, allow {consent}",
        consent,
    )


def _keys(etcd: EtcdClient, **wanted: Any) -> list[dict[str, str]] | None:
    """Keys with their revisions; None: the database is too large for that, or etcd did not answer."""
    status = gateway.status(etcd.ask_peer("/v3/maintenance/status"))
    if status is not None and (status.in_use or status.db_size) > COMPARABLE:
        return None
    everything = {"key": gateway.coded("/"), "range_end": gateway.coded("0"), "keys_only": True}
    answer = etcd.ask_peer("/v3/kv/range", json.dumps({**everything, **wanted}), 60)
    return list(answer.data.get("kvs") or ()) if answer.ok else None


def _record(change: dict[str, str]) -> bytes:
    """How a database stores it: fields 1 to 4 of etcd's protobuf message mvccpb.KeyValue."""
    stored = bytearray(base64.b64decode(change["key"]))
    for tag, field in ((0x10, "create_revision"), (0x18, "mod_revision"), (0x20, "version")):
        stored.append(tag)
        number = int(change[field])
        while number > 0x7F:
            stored.append(number & 0x7F | 0x80)
            number >>= 7
        stored.append(number)
    return bytes(stored)
