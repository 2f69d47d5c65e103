"""Queries a member's JSON gateway from that member's node, and parses the answers on the controller."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import replace

from ansible.errors import AnsibleError

from ..._diagnose.etcd.etcd_replacement import silent
from ..._inspect.etcd import etcd_gateway as gateway
from ..._inspect.etcd.etcd_content import SMALL
from ..._inspect.etcd.etcd_gateway import Member, Reply
from ..._transport.answer import Answer
from ..._transport.waiting import for_size, scaled, wait
from ..step_report import StepResult
from ..transfer.keyring import KeyringError, unsealed
from ..work import StepRefused, Work
from .etcd_args import PeerArgs
from .etcd_progress import EtcdProgress

__all__ = ["CANARY", "EtcdClient", "ScriptFailed", "connection", "did", "snapshot", "snapshot_into"]

CANARY = "/kuberevive/canary"
_LOCK = "/kuberevive/members"
# A timeout, or the closed connection with which etcd 3.4 rejects a revision. Other errors: its peer URL does not let us
# in.
_NOT_NOW = re.compile(r"curl: \((28|52)\)")
_FRESH = "kuberevive_fresh_snapshot"
_TTL = 180  # seconds after which the lock of an interrupted run expires


class ScriptFailed(AnsibleError):
    """A script of the step failed; the message says why."""


class EtcdClient:
    """Sends requests to etcd from the step's peer, with that member's certificates."""

    def __init__(self, work: Work, args: PeerArgs) -> None:
        self.work = work
        self.args = args
        self.peer = args["peer"]

    def ask(self, urls: Sequence[str], path: str, body: str = "{}", limit: int = 6) -> list[Reply]:
        """Send the same request to each URL, and return the replies in that order."""
        values = {**connection(self.args), "urls": list(urls), "path": path, "body": body, "limit": str(limit)}
        answer = self.work.pipe("etcd_call.sh", values, 60 + limit * len(urls), at=self.peer)
        if answer.refused:
            raise StepRefused(*answer.refused)
        return [_reply(answer, number) for number in range(len(urls))]

    def read_sealed(self, key: str) -> Reply:
        """Read a key whose value may hold secrets from the peer's own member. Raises StepRefused."""
        values = {**connection(self.args), "urls": [self.args["peer_endpoint"]], "path": "/v3/kv/range", "limit": "6"}
        values["body"] = json.dumps({"key": gateway.coded(key)})
        try:
            answer = unsealed(lambda cert: self.work.pipe("etcd_call.sh", {**values, "cert": cert}, 90, at=self.peer))
        except KeyringError as error:
            raise StepRefused("no_etcd", f"etcd could not be read: {error}") from None
        return _reply(answer, 0)

    def ask_peer(self, path: str, body: str = "{}", limit: int = 6) -> Reply:
        """Send one request to the peer's own member."""
        return self.ask([self.args["peer_endpoint"]], path, body, limit)[0]

    def hashes(self, urls: Sequence[str], revision: int, size: int) -> list[Reply]:
        """Ask the members for the hash of their data up to that revision (0 for all). size is the database's, in bytes.

        A reply of 404 comes from an etcd 3.4 that has no hash at its peer URL either.
        """
        body, limit = json.dumps({"revision": revision}), for_size(30, size)
        if size >= SMALL:
            self.ask(urls, "/v3/maintenance/hash", "{}", limit)  # see kr_etcd_warm_up in etcd_content.sh
        answers = self.ask(urls, "/v3/maintenance/hashkv", body, limit)
        if all(answer.http != 404 for answer in answers):
            return answers
        listed = gateway.members(self.ask_peer("/v3/cluster/member/list"))
        peers = {url: each.peer_urls[0] for each in listed for url in each.client_urls if urls.count(url) == 1}
        again = zip(peers, self.ask(list(peers.values()), "/members/hashkv", body, limit), strict=True)
        told = {url: answer for url, answer in again if answer.ok or _NOT_NOW.match(answer.error)}
        return [told.get(url, answer) for url, answer in zip(urls, answers, strict=True)]

    def answering(self, urls: Sequence[str]) -> list[str]:
        """Return the URLs at which a process answers, even if the TLS handshake fails."""
        answers = self.ask(urls, "/health", limit=4) if urls else []
        return [url for url, answer in zip(urls, answers, strict=True) if not silent(answer)]

    def db_size(self) -> int:
        """Return the size of the peer's database in bytes, or 0 if unknown."""
        status = gateway.status(self.ask_peer("/v3/maintenance/status"))
        return status.db_size if status else 0

    def progress(self) -> EtcdProgress:
        """Return a progress watcher for the start of the peer's member."""
        return EtcdProgress(self.work, self.peer, self.args.get("peer_data_dir", ""))

    def members(self) -> tuple[Member, ...]:
        """Return the peer's member list. Refuse if it cannot be read."""
        answer = self.ask_peer("/v3/cluster/member/list")
        listed = gateway.members(answer)
        if not listed:
            raise StepRefused("no_list", f"the etcd member list could not be read on {self.peer}: {answer.why}")
        return listed

    def reads(self, urls: Sequence[str], limit: int = 5) -> list[Reply]:
        """Do a linearizable read through each URL: only a member that reaches a quorum answers."""
        return self.ask(urls, "/v3/kv/range", f'{{"key":"{gateway.coded(CANARY)}"}}', limit)

    def why_unread(self, urls: list[str]) -> str:
        """Return why a linearizable read through the first URL fails, or ""."""
        answer = self.reads(urls)[0]
        return "" if answer.ok else answer.why

    def writes(self) -> str:
        """Write, read and delete the canary through the peer's member. Return the problem, or ""."""
        key, value = gateway.coded(CANARY), gateway.coded(self.work.store.run_id)
        put = self.ask_peer("/v3/kv/put", json.dumps({"key": key, "value": value}))
        got = self.reads([self.args["peer_endpoint"]])[0]
        self.ask_peer("/v3/kv/deleterange", json.dumps({"key": key}))
        if not put.ok:
            return put.why
        read = [str(kv.get("value")) for kv in got.data.get("kvs") or ()]
        return "" if read == [value] else "the value that was read differs"

    def disarm(self, alarm: str) -> bool:
        """Disarm that alarm (NOSPACE, CORRUPT) of all members. Return whether it was raised."""
        alarms = self.ask_peer("/v3/maintenance/alarm", '{"action":"GET"}').data.get("alarms") or ()
        found = [each for each in alarms if each.get("alarm") == alarm]
        for each in found:
            self.ask_peer("/v3/maintenance/alarm", json.dumps({**each, "action": "DEACTIVATE"}))
        return bool(found)

    def healthy(self, members: Iterable[Member], skip: Iterable[str]) -> set[str]:
        """Return the IDs of the voters that answer a linearizable read, except those with a peer URL in skip.

        The answer's header has the ID of the member, because all members may have the client URL of the same load
        balancer.
        """
        skipped = set(skip)
        asked = [m for m in members if m.client_urls and not m.learner and not set(m.peer_urls) & skipped]
        replies = self.reads([m.client_urls[0] for m in asked])
        return {m.id for m in asked} & {gateway.answered_by(answer) for answer in replies if answer.ok}

    @contextmanager
    def list_locked(self, size: int = 0) -> Iterator[None]:
        """Lock the member list, for all peers, so that it cannot change between the check and the change.

        size: bytes of the database, if the check compares the members.
        """
        held: list[str] = []
        seconds = for_size(_TTL, size)
        why = wait(seconds + 20, lambda: self._lock(held, scaled(seconds)))
        if why:
            raise StepRefused("busy", why)
        try:
            yield
        finally:
            self._unlock(held)

    def _lock(self, held: list[str], seconds: int) -> str:
        """Try once to take the lock, and put the ID of its lease into held. Return the reason of a failure, or ""."""
        granted = self.ask_peer("/v3/lease/grant", json.dumps({"TTL": str(seconds)}))
        lease = str(granted.data.get("ID") or "")
        if not granted.ok or not lease:
            return f"the etcd member list could not be locked, because etcd granted no lease: {granted.why}"
        key, owner = gateway.coded(_LOCK), gateway.coded(f"{self.work.store.run_id} for {self.work.host}")
        body = {
            "compare": [{"key": key, "target": "CREATE", "result": "EQUAL", "create_revision": "0"}],
            "success": [{"request_put": {"key": key, "value": owner, "lease": lease}}],
            "failure": [{"request_range": {"key": key}}],
        }
        answer = self.ask_peer("/v3/kv/txn", json.dumps(body))
        held[:] = [lease]
        if answer.ok and answer.data.get("succeeded"):
            return ""
        self._unlock(held)
        return f"another run is changing the etcd members: {_holder(answer)}" if answer.ok else answer.error

    def _unlock(self, held: list[str]) -> None:
        """Release the lock by revoking its lease."""
        with suppress(AnsibleError, StepRefused):  # the lease expires anyway
            self.ask_peer("/v3/lease/revoke", json.dumps({"ID": held[0]}))


def _reply(answer: Answer, number: int) -> Reply:
    return gateway.reply(base64.b64decode(answer.values.get(f"reply_{number}", "")).decode("utf-8", errors="replace"))


def _holder(answer: Reply) -> str:
    """Return the run that holds the lock, from the reply to a failed attempt to take the lock."""
    ranges = [r.get("response_range") or {} for r in answer.data.get("responses") or ()]
    return (
        ", ".join(base64.b64decode(kv["value"]).decode() for r in ranges for kv in r.get("kvs") or ()) or "unknown run"
    )


def connection(args: PeerArgs) -> dict[str, object]:
    """Return only the arguments with which a script connects to the peer's etcd."""
    return {k: v for k, v in args.items() if k in ("peer_endpoint", "peer_ca", "peer_cert", "peer_key")}


def did(changed: bool, *lines: str) -> StepResult:
    """Build the result of a successful part, with lines for the report."""
    return StepResult(changed, lines)


def snapshot(work: Work, args: PeerArgs) -> StepResult:
    """Save a verified etcd snapshot on the peer, or reuse one of the last ten minutes."""
    saved = work.outcome(_saved(work, args, own=work.variable(_FRESH)), f"save an etcd snapshot on {args['peer']}")
    return replace(saved, changed=False)  # a backup is no change


def snapshot_into(work: Work, args: PeerArgs, directory: str) -> str:
    """Save a new snapshot in that directory of the peer, and return its path. Raises ScriptFailed."""
    answer = _saved(work, args, into=directory)
    if "snapshot" not in answer.values:
        raise ScriptFailed(f"{args['peer']}: {answer.late or answer.why}")
    return answer.values["snapshot"]


def _saved(work: Work, args: PeerArgs, **more: str) -> Answer:
    """Run the snapshot script on the peer and return its answer."""
    values = {**connection(args), "db_size": str(EtcdClient(work, args).db_size())}
    return work.pipe("etcd_snapshot.sh", {**values, **more}, at=args["peer"])
