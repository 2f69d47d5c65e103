"""Delete single keys of etcd, after a snapshot."""

from __future__ import annotations

from collections.abc import Iterator

from ...._inspect.etcd.etcd_gateway import coded
from ....model import Step
from ...clients.etcd_client import connection, snapshot
from ...step_report import StepResult
from ...work import Work
from .etcd_key_plan import KeyArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[KeyArgs]) -> Iterator[StepResult]:
    """Make sure that no volume can be lost, save a snapshot, and save and delete each key."""
    etcd = step.args["etcd"]
    of_the_api = {name: value for name, value in step.args.items() if name not in ("keys", "etcd")}
    yield work.outcome(work.pipe("volumes_retained.sh", of_the_api), "list the volumes")
    yield snapshot(work, etcd)
    for record in step.args["keys"]:
        key, revision = record["key"], record["revision"]
        args = {"etcd_key": coded(key), "title": key, "revision": revision}
        args["saved_as"] = f"etcd-record-{revision}-{coded(key)[-12:].replace('/', '_')}.json"
        yield work.outcome(
            work.pipe("etcd_key_delete.sh", {**connection(etcd), **args}, at=etcd["peer"]), f"delete {key}"
        )
