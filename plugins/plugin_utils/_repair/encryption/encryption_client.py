"""Fetches encryption configurations with their keys, reads etcd's records page by page, and writes configurations."""

from __future__ import annotations

import base64
from collections.abc import Iterator, Mapping, Sequence

from ..._diagnose.encryption.encryption_records import Record, read
from ..._inspect.backup import BACKUP
from ..._inspect.encryption.encryption import Candidate
from ..._inspect.etcd.etcd_gateway import coded
from ..clients.etcd_args import PeerArgs
from ..clients.etcd_client import connection
from ..step_report import StepResult
from ..transfer.archived import archived
from ..transfer.keyring import Keyring, KeyringError, NoFile
from ..work import StepRefused, Work
from .config_args import PutArgs

__all__ = ["EncryptionClient", "NotRead", "record_of"]

_RESTART = 900  # seconds until kube-apiserver is stopped and ready again
_AT_ONCE = 5000  # records per answer, which the controller keeps in memory


class NotRead(Exception):
    """The records could not be read; the message says why."""


class EncryptionClient:
    """One step's access to the masters' configurations and to etcd's records. Keys are only in its keyring."""

    def __init__(self, work: Work) -> None:
        self.work = work
        self.keyring = Keyring()

    def fetch(self, host: str, path: str, search: str = "", *, is_read: bool = True) -> None:
        """Add the configurations of that master to the keyring: the file, and its copies. Raises KeyringError.

        search: the directory of kubeadm, if its files and those that earlier manifests name are wanted, too.
        is_read: False if the master's API server reads no configuration, so that the file need not exist.
        """
        if host == BACKUP:
            self._fetch_saved()
            return
        args = {"file": path, "search": search}
        try:
            answer = self.keyring.fetch(
                host,
                lambda cert: self.work.pipe("encryption_keys.sh", {**args, "cert": cert}, at=host),
                path if is_read else "",
            )
        except NoFile:
            if is_read:
                raise
            return
        if "cut" in answer.values:
            self.keyring.unread[host] = f"only 40 of its {answer.values['cut']} configurations were read"

    def content_of(self, proven: Candidate) -> bytes:
        """Fetch the proven configuration, and return its content. Refuse if it has changed since it was verified."""
        try:
            self.fetch(proven.host, proven.path)
            now = next((c for c in self.keyring.candidates() if (c.host, c.path) == (proven.host, proven.path)), None)
            if now is None or now.rules != proven.rules:
                raise StepRefused("changed", f"{proven.path} on {proven.host} changed after it was verified: run again")
            return self.keyring.content(proven.host, proven.path)
        except KeyringError as error:
            why = f"the encryption configuration of {proven.host} could not be copied: {error}"
            raise StepRefused("not_fetched", why) from None

    def _fetch_saved(self) -> None:
        """Add the first configuration in the backup to the keyring: its trial showed that each has all keys."""
        backup = self.work.store.backup()
        for machine in [each for each in (backup.index.machines if backup else ()) if each.encryption][:1]:
            try:
                self.keyring.put(BACKUP, machine.encryption, archived(self.work, machine.name, machine.encryption))
            except StepRefused as error:
                raise KeyringError(str(error)) from None

    def write(self, args: PutArgs, what: str, content: bytes, title: str) -> StepResult:
        """Write the configuration on a master. what: its description for the operator; title: of the step."""
        at, sent = str(args.get("host") or ""), {**args, "what": what, "content": coded(content)}
        return self.work.outcome(self.work.pipe("encryption_config.sh", sent, at=at), title)

    def put(self, args: PutArgs, what: str, content: bytes, title: str) -> StepResult:
        """Write the configuration on a master and restart its kube-apiserver."""
        written = self.write(args, what, content, title)
        if written.failed:
            return written
        answer = self.work.pipe("component_restart.sh", args, _RESTART, str(args.get("host") or ""))
        return written.then(self.work.outcome(answer, title))

    def records(self, peer: PeerArgs, places: Mapping[str, Sequence[str]]) -> Iterator[tuple[str, list[Record], str]]:
        """Yield (resource, up to 5000 records, revision) from etcd, all at the same revision. Raises NotRead."""
        revision = ""
        for resource, prefixes in places.items():
            for prefix in prefixes:
                end = prefix[:-1] + chr(ord(prefix[-1]) + 1)
                args = {**connection(peer), "count": _AT_ONCE, "end": coded(end)}
                start = coded(prefix)
                while start:
                    sent = {**args, "start": start, "revision": revision or "0"}
                    answer = self.work.pipe("encryption_scan.sh", sent, at=peer["peer"])
                    if not answer.done or "revision" not in answer.values:
                        raise NotRead(answer.why)
                    revision, start = answer.values["revision"], answer.values["next"]
                    yield resource, [record_of(line) for line in answer.rest if line.startswith("r ")], revision


def record_of(line: str) -> Record:
    """Parse a line of encryption_scan.sh."""
    __, name, head, tail = (*line.split(" "), "", "", "")[:4]
    text = base64.b64decode(name).decode("utf-8", errors="replace")
    return read(text, _bytes(head), b"" if tail in ("", "-") else _bytes(tail))


def _bytes(text: str) -> bytes:
    """Decode base64 that may be cut off."""
    return base64.b64decode(text[: len(text) // 4 * 4])
