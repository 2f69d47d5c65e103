"""Compacts and defragments etcd, and disarms its NOSPACE alarm."""

from __future__ import annotations

import base64
import json
from collections.abc import Iterator
from functools import partial

from ..._diagnose.common.sizes import human
from ..._inspect.etcd import etcd_gateway as gateway
from ..._inspect.etcd.etcd_content import NEARLY_FULL
from ..._transport.waiting import for_size, scaled, wait
from ...model import Step
from ..clients.etcd_args import PeerArgs
from ..clients.etcd_client import EtcdClient, ScriptFailed, did
from ..step_report import StepResult
from ..work import StepRefused, Work
from .etcd_quota import ensure_room, higher_quota
from .space_args import SpaceArgs

__all__ = ["apply"]

_LONG = 300  # seconds: a member does not answer while it is defragmented


def apply(work: Work, step: Step[SpaceArgs]) -> Iterator[StepResult]:
    """Compact etcd, defragment each member, disarm the alarm, and verify a write. All parts are idempotent.

    A member that is down is skipped: it can only be replaced when writes are accepted again.
    """
    etcd = EtcdClient(work, step.args)
    status = gateway.status(etcd.ask_peer("/v3/maintenance/status"))
    if status is None:
        raise ScriptFailed(f"the revision of etcd could not be read on {etcd.peer}")
    if status.has_alarm("CORRUPT"):  # etcd 3.4 stops enforcing both alarms when one is disarmed
        raise StepRefused("corrupt", "the CORRUPT alarm must be disarmed first")
    body = json.dumps({"revision": str(status.revision), "physical": True})
    limit = for_size(_LONG, status.db_size)
    work.say("etcd", f"compacting etcd ({status.db_size >> 20} MiB), for at most {scaled(limit)} s")
    compacted = etcd.ask_peer("/v3/kv/compaction", body, limit)
    if not compacted.ok and "has been compacted" not in compacted.error:
        raise ScriptFailed(f"etcd could not be compacted: {compacted.why}")
    yield did(compacted.ok, f"compacted etcd up to revision {status.revision}")
    for member in sorted(etcd.members(), key=lambda m: m.id == status.leader):
        name, url = member.title, list(member.client_urls[:1])
        if why := wait(10, partial(_useless, etcd, url, step.args)):
            yield did(False, f"etcd member {name} was not defragmented, because {why}")
            continue
        if member.id in step.args["room"] and (
            why := wait(20, partial(_lacks, etcd, url, step.args["room"][member.id]))
        ):
            raise ScriptFailed(f"not enough disk space to defragment etcd member {name}: {why}")
        yield _defragment(etcd, name, url, step.args.get("members", {}).get(member.id))
    yield did(etcd.disarm("NOSPACE"), "disarmed the NOSPACE alarm")
    yield from ensure_room(etcd, step.args)


def _useless(etcd: EtcdClient, url: list[str], args: SpaceArgs) -> str:
    """Return why defragmenting the member is not worth its downtime (only a higher quota helps), or ""."""
    status, quota = _status(etcd, url), args.get("quota")
    if status is None or not quota or status.in_use < NEARLY_FULL * max(status.db_size, quota):
        return ""
    if status.in_use < quota and not (args["raise"] and higher_quota(quota, status.in_use)):
        return ""
    etcd.disarm("NOSPACE")  # a write, as in _lacks
    return f"{human(status.in_use)} of its {human(status.db_size)} are in use"


def _lacks(etcd: EtcdClient, url: list[str], room: int) -> str:
    """Return how much disk space the new copy of the database lacks, or "" if it fits or the member is silent."""
    status = _status(etcd, url)
    missing = (status.in_use or status.db_size) - room if status else 0
    if missing <= 0:
        return ""
    # etcd 3.4 only counts compacted pages as free after a write. Disarming is a write; the next client raises the alarm
    # again.
    etcd.disarm("NOSPACE")
    return f"free {human(missing)} more for the new copy of its database"


def _defragment(etcd: EtcdClient, name: str, url: list[str], own: PeerArgs | None) -> StepResult:
    """Defragment one member. own is peer_args() of its node, or None if that is uninspected or outside --limit."""
    status = _status(etcd, url)
    if status is None:
        return did(False, f"etcd member {name} does not answer, and was not defragmented")
    before, size, lines = status.db_size >> 20, status.in_use or status.db_size, tuple[str, ...]()
    etcd.work.say("etcd", f"defragmenting etcd member {name} ({before} MiB)")
    if own is None:
        (answer,) = etcd.ask(url, "/v3/maintenance/defragment", limit=for_size(_LONG, size))
        why = "" if answer.ok else answer.why
    else:
        said = etcd.work.pipe("etcd_defragment.sh", {**own, "bytes": size}, at=own["peer"])
        part = etcd.work.outcome(said, f"on {own['peer']}")
        why, lines = part.failed or _why_not(said.values), part.lines
    if why:
        raise ScriptFailed(f"etcd member {name} could not be defragmented: {why}")
    after = _status(etcd, url)
    if after is None:
        raise ScriptFailed(f"etcd member {name} does not answer after it was defragmented: the others were left alone")
    return did(True, f"defragmented etcd member {name}: {before} MiB, now {after.db_size >> 20} MiB", *lines)


def _why_not(values: dict[str, str]) -> str:
    """Return why etcd_defragment.sh has failed, or ""."""
    answer = gateway.reply(base64.b64decode(values.get("reply", "")).decode(errors="replace"))
    if answer.ok:
        return ""
    if values.get("restarted"):
        return "its process has ended meanwhile: see its log, and whether it has run out of memory or was restarted"
    return values.get("stalled") or answer.why


def _status(etcd: EtcdClient, url: list[str]) -> gateway.Status | None:
    return next((gateway.status(answer) for answer in etcd.ask(url, "/v3/maintenance/status", limit=_LONG)), None)
