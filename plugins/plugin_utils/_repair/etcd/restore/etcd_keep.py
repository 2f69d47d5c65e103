"""Copies the data of a stopped etcd member before a restore."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Any

from ansible.errors import AnsibleError

from ...primitives.put_file.node_files import Source, completed, transfer
from ...step_report import StepResult
from ...work import StepRefused, Work

__all__ = ["keep"]

_KEEP = "etcd_keep.sh"
_LIMIT = 1800  # seconds
_FILE = re.compile(r"([0-9a-f]{64}) (\d+) (\.(?:/[^./][^/]*)+)")  # only below member/: another node writes these paths


def keep(work: Work, host: str, data_dir: str, peers: Sequence[str]) -> Iterator[StepResult]:
    """Copy the member's data on its own node or, without room there, to a peer.

    Without room anywhere the restore continues, and says so: the data itself is moved away later, not deleted.
    """
    args = {"host": host, "data_dir": data_dir}
    answer = work.pipe(_KEEP, {**args, "do": "keep"}, _LIMIT, at=host)
    part = work.outcome(answer, f"the etcd data of {host} could not be copied, and is only kept on its own disk")
    yield StepResult(lines=(part.failed,)) if part.failed else part  # it may be lost because its disk hangs
    listed = map(_FILE.fullmatch, answer.values.get("files", "").split("\t"))
    files = {each[3]: Source(host, f"{data_dir}/member/{each[3]}", each[1], int(each[2])) for each in listed if each}
    if not files:
        return
    for peer in peers:
        with suppress(AnsibleError, StepRefused):  # the next one may take it
            yield _sent(work, {**args, "about": answer.values["about"]}, files, peer)
            return
    yield StepResult(lines=(f"no other node could take a copy: the etcd data of {host} is only kept on its own disk",))


def _sent(work: Work, args: dict[str, Any], files: dict[str, Source], peer: str) -> StepResult:
    """Copy the files to the peer, and verify their checksums there."""
    kib = sum(each.size for each in files.values()) >> 10
    place = work.pipe(_KEEP, {**args, "do": "offer", "kib": kib}, at=peer).values.get("place")
    if not place:
        raise StepRefused("no_room", f"{peer} has no room")
    work.say("etcd", f"copying the etcd data of {args['host']} to {peer} ({kib >> 10} MiB)")
    try:
        for name, source in files.items():
            transfer(work, source, f"{place}.part/{name}", to=peer, secret=True)
    finally:  # it also removes a partial copy
        sums = [f"{source.sha256}  {name}" for name, source in files.items()]
        checked = work.pipe(_KEEP, {**args, "do": "check", "place": place, "sums": sums}, _LIMIT, at=peer)
    return completed(work, checked)
