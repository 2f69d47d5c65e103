"""Compares the history of the running etcd with that of a file: a higher revision may have other changes."""

from __future__ import annotations

import base64
import heapq
import json
from collections.abc import Iterator
from itertools import islice

from ...._inspect.etcd import etcd_gateway as gateway
from ...._salvage.wire import coded
from ...clients.etcd_client import EtcdClient, did
from ...step_report import StepResult
from ...work import StepRefused
from .etcd_source import scanned

__all__ = ["later_changes", "same_history"]

_COMPARED = 20  # changes: a single one may be the renewal of the same lease in both histories
_TRANSIENT = ("/events/", "/leases/", "/masterleases/", "/peerserverleases/")
_SHOWN = 200
_PAGE = 500  # keys, as in a list of kubectl: etcd reads their values, too
_PROGRESS_EVERY = 100  # pages between two lines for the operator


class _Unlisted(Exception):
    """The keys were not listed to their end; the message says why."""


def later_changes(etcd: EtcdClient, revision: int) -> StepResult:
    """Report the keys that the running cluster has created or changed after that revision.

    The revision is 0 if it is unknown, or belongs to another cluster.
    """
    unlisted = "the changes that are lost could not be listed"
    if not revision:
        return did(False, unlisted)
    later = (each["key"] for each in _keys(etcd) if _changed(each) > revision)
    keys = (base64.b64decode(key).decode(errors="replace") for key in later)
    lost = (key for key in keys if not key.removeprefix("/registry").startswith(_TRANSIENT))
    try:
        shown, more = " ".join(islice(lost, _SHOWN)), sum(1 for __ in lost)
    except _Unlisted as error:
        return did(False, f"{unlisted}: {error}")
    listed = shown + (f", and {more} more" if more else "")
    return did(False, f"created or changed after the snapshot, apart from events and leases: {listed or 'nothing'}")


def same_history(etcd: EtcdClient, database: str, revision: int, consent: str) -> StepResult:
    """Refuse unless the last changes of the quorum up to that revision are in that database of the step's host, too.

    An outdated member and an empty one form a quorum by themselves, and soon pass the revision of the one that has the
    lost changes.
    """
    why = "its history could not be compared with that of the quorum"
    try:
        earlier = (each for each in _keys(etcd, revision) if _changed(each) <= revision)
        found = heapq.nlargest(_COMPARED, earlier, key=_changed)
        records = base64.b64encode(b"\0".join(map(_record, found))).decode()
        args = {"db": database, "records": records}
        values = scanned(database, etcd.work.pipe("etcd_history.sh", args)) if found else {}
    except (_Unlisted, StepRefused) as error:
        why += f" ({error})"
    else:
        if (missing := values.get("missing")) == "0":
            same = f"its history is that of the quorum up to revision {found[0]['mod_revision']}"
            return did(False, f"{same} of its {revision}, as far as the quorum still knows its own")
        if missing:
            why = (
                f"it lacks {missing} of the quorum's changes up to revision {revision}, "
                "so the others may have been rolled back"
            )
    raise StepRefused(
        "history",
        f"{database} may have changes that the quorum lacks: {why}. To replace it anyway, allow {consent}",
        consent,
    )


def _keys(etcd: EtcdClient, revision: int = 0) -> Iterator[dict[str, str]]:
    """Yield all keys with their revisions, page by page, as they were at that revision (0 for now).

    The controller selects the keys: to filter or sort them by revision, etcd would read the values of all into its
    memory at once.
    """
    page = {"key": gateway.coded("/"), "range_end": gateway.coded("0"), "keys_only": True, "limit": _PAGE}
    listed = 0
    while True:
        answer = etcd.ask_peer("/v3/kv/range", json.dumps({**page, "revision": revision} if revision else page), 60)
        if revision and "compacted" in answer.error:  # then only changes are left that nothing has overwritten since
            revision = 0
            continue
        keys = answer.data.get("kvs") or ()
        if not answer.ok or not answer.data:  # of an answer that was cut, there is only the status
            raise _Unlisted(answer.error or "the answer of etcd was incomplete")
        yield from keys
        if not keys or not answer.data.get("more"):
            return
        page["key"] = gateway.coded(base64.b64decode(keys[-1]["key"]) + b"\0")
        listed += len(keys)
        if listed % (_PAGE * _PROGRESS_EVERY) == 0:
            etcd.work.say("etcd", f"listed {listed} of {listed - len(keys) + (gateway.count(answer) or 0)} keys")


def _changed(key: dict[str, str]) -> int:
    """Return the revision at which the key was last modified."""
    return int(key["mod_revision"])


def _record(change: dict[str, str]) -> bytes:
    """Return the bytes by which a change is found in a database file: fields 1 to 4 of mvccpb.KeyValue."""
    numbers = (int(change[name]) for name in ("create_revision", "mod_revision", "version"))
    return base64.b64decode(change["key"]) + b"".join(coded(field, each) for field, each in enumerate(numbers, 2))
