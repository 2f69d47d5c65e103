"""Parses answers of etcd's JSON gateway, which writes 64-bit numbers as strings and omits zero and false."""

from __future__ import annotations

import base64
import json
import re
from dataclasses import dataclass, replace
from typing import Any

from ..excerpt import excerpt
from ..records import to_int

__all__ = [
    "Member",
    "Reply",
    "Status",
    "answered_by",
    "coded",
    "count",
    "difference",
    "hash_of",
    "hex_id",
    "members",
    "peer_members",
    "reply",
    "split",
    "status",
    "unproven",
]

_ERROR = re.compile(r"(curl: \(\d+\)[^\r\n]*)\r?\n?")


def hex_id(member_id: str) -> str:
    """Return the decimal ID of a member as etcdctl prints and accepts it."""
    return f"{int(member_id):x}" if member_id.isdecimal() else member_id


@dataclass(frozen=True)
class Member:
    """A member as a peer lists it (the list proves nothing about its health)."""

    # decimal, as the JSON gateway writes it
    id: str
    # empty: added and never started
    name: str
    peer_urls: tuple[str, ...]
    client_urls: tuple[str, ...] = ()
    learner: bool = False

    @property
    def title(self) -> str:
        """Return the name for messages, or the ID of a member that has none."""
        return self.name or hex_id(self.id)


@dataclass(frozen=True)
class Status:
    """What the local member says of itself."""

    member_id: str
    cluster_id: str
    revision: int
    raft_index: int
    # member ID, empty: none
    leader: str
    version: str = ""
    db_size: int = 0
    learner: bool = False
    errors: tuple[str, ...] = ()
    # bytes of db_size; 0: not reported
    in_use: int = 0
    # bytes that db_size may not exceed; 0: not reported (before 3.6)
    quota: int = 0

    @property
    def accused(self) -> set[str]:
        """Return the IDs of the members for which the CORRUPT alarm is raised."""
        return {found for error in self.errors for found in re.findall(r"memberID:(\d+) alarm:CORRUPT", error)}

    def has_alarm(self, alarm: str) -> bool:
        """Return whether the member reports that alarm: CORRUPT or NOSPACE."""
        return any(alarm in error for error in self.errors)

    def disarmed(self, alarm: str) -> Status:
        """Return this status without that alarm."""
        return replace(self, errors=tuple(error for error in self.errors if alarm not in error))


@dataclass(frozen=True)
class Reply:
    """One answer over HTTP: http 0 is no answer at all, and error says why."""

    http: int
    data: dict[str, Any]
    error: str = ""

    @property
    def ok(self) -> bool:
        """Return whether the request succeeded."""
        return self.http == 200

    @property
    def why(self) -> str:
        """Return the error, or else the HTTP status."""
        return self.error or str(self.http)


def coded(data: str | bytes) -> str:
    """Encode a key or value in base64, as the gateway expects."""
    return base64.b64encode(data.encode() if isinstance(data, str) else data).decode()


def split(text: str) -> list[str]:
    """Split the output of one curl call with several requests into one text for each, as reply() expects.

    curl buffers the answers but not its errors, so an error may come within an earlier answer, even within a line.
    """
    errors = _ERROR.findall(text)
    found: list[str] = []
    body: list[str] = []
    for line in _ERROR.sub("", text).splitlines():
        if line.startswith("@http="):
            if line == "@http=000" and errors:
                body.append(errors.pop(0))
            found.append("\n".join([*body, line]))
            body = []
        else:
            body.append(line)
    return found


def reply(text: str) -> Reply:
    """Parse body, errors and HTTP code from what curl printed with -w '\\n@http=%{http_code}'."""
    body, mark, code = text.rpartition("@http=")
    if not mark:
        return Reply(0, {}, " ".join(text.split())[-300:])
    http = int(code[:3]) if code[:3].isdigit() else 0
    logged_error = " ".join(line for line in (body + code[3:]).splitlines() if line.startswith("curl:"))
    data = _object(body)
    if http == 200:
        return Reply(http, data)
    message = str(data.get("message") or data.get("error") or logged_error or excerpt(" ".join(body.split()), 300))
    return Reply(http, data, message)


def _object(body: str) -> dict[str, Any]:
    """Return the first line of the body that parses as a JSON object, or {}."""
    for line in body.splitlines():
        if line.startswith("{"):
            try:
                found = json.loads(line)
            except ValueError:
                continue
            if isinstance(found, dict):
                return found
    return {}


def members(answer: Reply) -> tuple[Member, ...]:
    """Parse the member list in an answer."""
    return tuple(_member(each) for each in answer.data.get("members") or ())


def peer_members(text: str) -> tuple[Member, ...]:
    """Parse the member list that a peer URL serves at /members."""
    listed = _object('{"members": ' + text.partition("\n")[0] + "}").get("members")
    return tuple(_member({**each, "ID": each["id"]}) for each in listed) if isinstance(listed, list) else ()


def _member(data: dict[str, Any]) -> Member:
    return Member(
        id=str(data.get("ID", "")),
        name=str(data.get("name", "")),
        peer_urls=tuple(data.get("peerURLs") or ()),
        client_urls=tuple(data.get("clientURLs") or ()),
        learner=bool(data.get("isLearner", False)),
    )


def status(answer: Reply) -> Status | None:
    """Parse a member's status; return None if the answer is not a status."""
    header = answer.data.get("header") or {}
    if not answer.ok or "cluster_id" not in header:
        return None
    data = answer.data
    return Status(
        member_id=str(header.get("member_id", "")),
        cluster_id=str(header["cluster_id"]),
        revision=to_int(header.get("revision")),
        raft_index=to_int(data.get("raftIndex")),
        leader=str(data.get("leader", "")),
        version=str(data.get("version", "")),
        db_size=to_int(data.get("dbSize")),
        learner=bool(data.get("isLearner", False)),
        errors=tuple(str(e) for e in data.get("errors") or ()),
        in_use=to_int(data.get("dbSizeInUse")),
        quota=to_int(data.get("dbSizeQuota")),
    )


def answered_by(answer: Reply) -> str:
    """Return the ID of the member that answered, or ""."""
    return str((answer.data.get("header") or {}).get("member_id") or "")


def hash_of(answer: Reply) -> str:
    """Return "HASH@COMPACTED_REVISION" from a hash reply, or ""."""
    return f"{answer.data['hash']}@{answer.data.get('compact_revision')}" if "hash" in answer.data else ""


def difference(answers: list[Reply]) -> str:
    """Return the hashes as text if two differ at the same compacted revision, which proves different data; else ""."""
    found = {hash_of(answer) for answer in answers} - {""}
    compacted = [each.partition("@")[2] for each in found]
    return str(sorted(found)) if len(set(compacted)) < len(compacted) else ""


def unproven(answers: list[Reply]) -> str:
    """Return why the hashes prove neither equal nor different data, or "" if they are conclusive."""
    silent = [answer.error or f"HTTP {answer.http}" for answer in answers if not hash_of(answer)]
    if difference(answers):
        return ""
    if silent or not answers:
        return f"a member sent no hash: {silent[0] if silent else 'none answers'}"
    return "they have compacted up to different revisions" if len(set(map(hash_of, answers))) > 1 else ""


def count(answer: Reply) -> int | None:
    """Return the number of keys in a range reply, or None if the request failed."""
    return to_int(answer.data.get("count")) if answer.ok else None
