"""Fetches certificates and keys from a control plane node into memory, and writes them to another node."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from ...._inspect.backup import BACKUP
from ...._inspect.etcd.etcd_gateway import coded
from ...step_report import StepResult
from ...transfer.archived import archived
from ...transfer.keyring import Keyring, KeyringError
from ...work import StepRefused, Work

__all__ = ["NewFile", "fetched", "put"]


@dataclass(frozen=True)
class NewFile:
    """A certificate or key to write: one row of keys_put.sh."""

    path: str
    content: bytes = field(repr=False)
    readers: Sequence[str]
    is_public: bool = True
    # in a kubeconfig, the base64 CA data to replace
    embedded: str = ""
    retired: str = ""


def fetched(work: Work, host: str, paths: Iterable[str]) -> dict[str, bytes]:
    """Read files from a host or from the backup, and return their content by path. Refuses if that fails."""
    keyring, wanted = Keyring(), list(dict.fromkeys(paths))
    if host == BACKUP:
        return {path: archived(work, work.host, path) for path in wanted}
    try:
        keyring.fetch(host, lambda cert: work.pipe("keys_send.sh", {"files": wanted, "cert": cert}, at=host))
        return {path: keyring.content(host, path) for path in wanted}
    except KeyringError as error:
        raise StepRefused("not_fetched", f"the keys of {host} could not be read: {error}") from None


def put(work: Work, files: Iterable[NewFile], what: str, title: str, always: bool = False, at: str = "") -> StepResult:
    """Write the files on a node with keys_put.sh, which notes the components that need a restart.

    `what` precedes each path in the report. With `always`, components older than the old file are noted, too.
    """
    rows = [
        "|".join(
            (f.path, "644" if f.is_public else "600", f.embedded, coded(f.content), ",".join(f.readers), f.retired)
        )
        for f in files
    ]
    return work.outcome(work.pipe("keys_put.sh", {"rows": rows, "what": what, "always": always}, at=at), title)
