"""Re-encrypts records that masters wrote with different keys, so that one key decrypts all of them.

First, all masters get a configuration with all keys, then the records are rewritten, then all masters get the
configuration with only the final key. Each part checks the current state, so the next run continues after an
interrupted one.
"""

from __future__ import annotations

import base64
import json
import time
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ansible.errors import AnsibleError

from ..._diagnose.encryption import encryption_merge as making
from ..._diagnose.encryption.encryption_records import Record
from ..._inspect.encryption.encryption import Candidate, ConfigRefused, KeyRecords
from ..._inspect.etcd import etcd_gateway
from ...model import Step
from ..clients.etcd_client import EtcdClient, did, snapshot
from ..step_report import StepResult
from ..transfer.keyring import KeyringError
from ..work import StepRefused, Work
from .config_args import PutArgs
from .encryption_client import EncryptionClient, NotRead
from .encryption_plan import RewriteArgs

__all__ = ["apply"]

_BATCH = 200  # records that are rewritten between two lines of progress
_PATIENCE = 1800  # seconds that such a batch may take


def apply(work: Work, step: Step[RewriteArgs]) -> Iterator[StepResult]:
    """Save a snapshot and re-encrypt the records. Hide the text of unknown exceptions, which could contain a key."""
    yield snapshot(work, step.args)
    try:
        yield from _Rewrite(work, step).parts()
    except (KeyringError, ConfigRefused, NotRead, RuntimeError, ValueError) as error:
        raise StepRefused("not_read", f"{error}; run again to continue") from None
    except (AnsibleError, StepRefused):
        raise
    except Exception as error:
        raise AnsibleError(f"failed with {type(error).__name__}; run again to continue") from None


class _Rewrite(EncryptionClient):
    """The state that the parts share."""

    def __init__(self, work: Work, step: Step[RewriteArgs]) -> None:
        super().__init__(work)
        self.title = step.title
        self.args = step.args
        self.places = step.args["masters"]
        self.base: Candidate | None = None
        self.keep: making.WriteKey = ("", "", "")
        self.everywhere = False  # all masters already encrypt new records with it
        self.opened: tuple[KeyRecords, ...] = ()
        self.todo: list[tuple[str, str]] = []  # (resource, name in etcd) that are encrypted with another key

    def parts(self) -> Iterator[StepResult]:
        """Give all masters all keys, rewrite the records, then leave only the final key."""
        for place in self.places:
            self.fetch(place["host"], place["file"])
        yield self._read()
        if self.todo or not self.everywhere:
            document = self._document()
            content = making.transition_config(document, self.opened, self.keyring.keys())
            for place in self.places:
                yield self._put(place, "the encryption configuration with all keys", content)
        yield self._read()
        yield self._rewrite()
        yield self._read()
        if self.todo:
            raise StepRefused("not_one", f"{len(self.todo)} records are still encrypted with another key; run again")
        content = making.final_config(self._document(), self.keep)
        for place in self.places:
            yield self._put(place, "the encryption configuration with the final key", content)
        yield self._read()  # a master may have written with its old key until it was restarted
        if self.todo:
            yield StepResult(
                failed=f"{len(self.todo)} records were written with another key in the meantime; run again"
            )

    def _document(self) -> Any:
        """Return the parsed encryption configuration that was selected as the base."""
        if self.base is None:
            raise ValueError("the final key has not been selected")
        return self.keyring.document(self.base.host, self.base.path)

    def _read(self) -> StepResult:
        """Find the records that need the final key. Rewrite at once those that a wrong key decrypts by accident."""
        keys = self.keyring.keys()
        index = making.RecordIndex(keys)
        for resource, records, __ in self.records(self.args, self.args["places"]):
            index.add(resource, records)
        if self.base is None:
            self._choose(index.opened)
        self.todo = index.not_under(self.keep)
        provider, __, kept_print = self.keep
        keep = keys[provider, kept_print]
        lines = [self._settle_accident(record, keys[provider, own], keep) for record, own in index.accidents(self.keep)]
        return did(bool(lines), *lines)

    def _choose(self, opened: tuple[KeyRecords, ...]) -> None:
        """Select the final key, once for all parts."""
        candidates = self.keyring.candidates()
        self.base = making.base_of(candidates, opened)
        if self.base is None:
            raise StepRefused(
                "no_base", "no control plane node encrypts new records with a local key, so there is none to keep"
            )
        self.keep = making.write_key_of(self.base) or self.keep
        self.opened = opened
        self.everywhere = all(making.write_key_of(c) == self.keep for c in candidates if c.current and c.rules)

    def _settle_accident(self, record: Record, key: bytes, keep: bytes) -> str:
        """Re-encrypt one record directly in etcd, and return a line for the report.

        AES-CBC has no MAC: an API server with all keys would decrypt this record with a wrong one.
        """
        name = etcd_gateway.coded(record.name)
        for __ in range(5):
            found = self._ask("/v3/kv/range", {"key": name})
            if not found.get("kvs"):
                return f"{record.name} was deleted in the meantime"
            now = found["kvs"][0]
            value = making.rewritten(record.name, base64.b64decode(now["value"]), key, keep, self.keep[1])
            # A put without the lease would keep an Event for ever.
            put = {"key": name, "value": etcd_gateway.coded(value), "lease": now.get("lease", "0")}
            body = {
                "compare": [{"key": name, "target": "MOD", "result": "EQUAL", "mod_revision": now["mod_revision"]}],
                "success": [{"request_put": put}],
            }
            if self._ask("/v3/kv/txn", body).get("succeeded"):
                return f"rewrote {record.name} in etcd, because its padding is also valid with another key"
        raise NotRead(f"{record.name} was changed concurrently five times in a row")

    def _ask(self, path: str, body: dict[str, Any]) -> dict[str, Any]:
        """Send a request to the peer's etcd and return the data of the reply. Raises NotRead."""
        reply = EtcdClient(self.work, self.args).ask_peer(path, json.dumps(body), 10)
        if not reply.ok:
            raise NotRead(f"etcd on {self.args['peer']}: {reply.error}")
        return reply.data

    def _rewrite(self) -> StepResult:
        """Rewrite the pending records through the API, in batches, with progress lines."""
        place = next(p for p in self.places if p["host"] == self.args["peer"])
        began, done, failed = time.monotonic(), 0, []
        for batch in _batches(self.todo):
            lines = [_of_api(self.args["places"], resource, name) for resource, name in batch]
            answer = self.work.pipe("encryption_rewrite.sh", {**place, "records": lines}, _PATIENCE, place["host"])
            if answer.refused or "rewritten" not in answer.values:
                raise NotRead(answer.why)
            done += int(answer.values["rewritten"])
            failed += [line[2:] for line in answer.rest if line.startswith("f ")]
            rate = done / max(time.monotonic() - began, 0.001)
            self.work.say("apiserver", f"rewrote {done} of {len(self.todo)} records ({rate:.0f} per second)")
        if failed:
            return StepResult(failed=f"{len(failed)} records could not be rewritten: {'; '.join(failed[:5])}")
        return did(bool(done), *([f"rewrote {done} records through kube-apiserver"] if done else []))

    def _put(self, place: PutArgs, what: str, content: bytes) -> StepResult:
        """Write a configuration on one master and restart its API server. Prefix the report's lines with the host."""
        done = self.put(place, what, content, self.title)
        lines = [*done.lines, *([f"the old file is in {done.backup}"] if done.backup else [])]
        return replace(done, lines=tuple(f"{place['host']}: {line}" for line in lines), backup="")


def _batches(todo: list[tuple[str, str]]) -> Iterator[list[tuple[str, str]]]:
    for start in range(0, len(todo), _BATCH):
        yield todo[start : start + _BATCH]


def _of_api(places: Mapping[str, Sequence[str]], resource: str, name: str) -> str:
    """Convert a key in etcd to "RESOURCE NAMESPACE NAME"."""
    prefix = next(p for p in places[resource] if name.startswith(p))
    space, slash, own = name[len(prefix) :].rpartition("/")
    return f"{resource} {space if slash else '-'} {own}"
