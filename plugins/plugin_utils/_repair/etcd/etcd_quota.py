"""Verifies that etcd accepts writes again, and raises its quota if the current data fills it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial

from ..._diagnose.common.sizes import human
from ..._inspect.etcd import etcd_gateway as gateway
from ..._inspect.etcd.etcd_content import NEARLY_FULL
from ..._transport.waiting import wait
from ..clients.etcd_client import EtcdClient, ScriptFailed, did
from ..step_report import StepResult
from .space_args import MemberManifest, SpaceArgs

__all__ = ["ensure_room", "higher_quota"]

_RAISE = "etcd.quota_raise"  # a consent
_LONG = 120  # seconds: a member that was restarted with a large database
_QUOTAS = (2 << 30, 4 << 30, 8 << 30)  # bytes: etcd's default, and up to the largest that it recommends


def higher_quota(quota: int, size: int) -> int:
    """Return the next higher quota that has room for size bytes, or 0."""
    return next((each for each in _QUOTAS if each > quota and size < NEARLY_FULL * each), 0)


def ensure_room(etcd: EtcdClient, args: SpaceArgs) -> Iterator[StepResult]:
    """Verify after a compaction that etcd accepts writes and has room; if not, raise the quota or report that."""
    rejected = etcd.writes()
    status = gateway.status(etcd.ask_peer("/v3/maintenance/status", limit=_LONG))
    size = status.in_use or status.db_size if status is not None else 0
    if not rejected and size < NEARLY_FULL * args["quota"]:
        return
    quota = higher_quota(args["quota"], size)
    if quota and args["raise"]:
        yield from _raise(etcd, args["manifests"], quota, status.leader if status is not None else "")
        return
    most = f"; most of it is in {args['largest']}" if args["largest"] else ""
    full = f"the current data of {human(size)} fills the quota of {human(args['quota'])}{most}: delete objects"
    if quota:
        full += f", or allow {_RAISE} to raise the quota to {human(quota)}"
    if rejected:
        yield StepResult(failed=f"etcd still rejects writes ({rejected}): {full}", consent=_RAISE if quota else "")
    else:
        yield did(False, full)


def _raise(etcd: EtcdClient, manifests: list[MemberManifest], quota: int, leader: str) -> Iterator[StepResult]:
    """Raise the quota of one member at a time, the leader last, and only while all members answer."""
    places = {url: (path, EtcdClient(etcd.work, peer)) for path, urls, peer in manifests for url in urls}
    found: list[tuple[str, str, EtcdClient]] = []
    for member in sorted(etcd.members(), key=lambda m: m.id == leader):
        place = next((places[url] for url in member.peer_urls if url in places), None)
        if place is None:
            raise ScriptFailed(
                "the quota of etcd is full: raise --quota-backend-bytes manually, "
                f"because {member.title} has no static pod manifest here"
            )
        found.append((member.id, *place))
    if why := wait(30, partial(_silent, found)):
        raise ScriptFailed(
            "the quota of etcd is full, and is only raised while all members answer, "
            f"because each is restarted for it: {why}"
        )
    for __, path, own in found:
        answer = etcd.work.pipe("etcd_quota.sh", {**own.args, "manifest": path, "quota": str(quota)}, at=own.peer)
        yield etcd.work.outcome(answer, f"raise the quota of etcd on {own.peer}")
        if why := wait(_LONG, partial(_silent, found), own.progress()):
            raise ScriptFailed(
                f"not all etcd members answer after etcd on {own.peer} was restarted with its new quota; "
                f"the others were left alone: {why}"
            )
    etcd.disarm("NOSPACE")
    if why := etcd.writes():
        raise ScriptFailed(f"etcd still rejects writes: {why}")
    where = "the ClusterConfiguration of kubeadm-config"
    yield did(
        False,
        f"the quota of etcd is {human(quota)}: set quota-backend-bytes in {where} too, or the next upgrade resets it",
    )


def _silent(members: Sequence[tuple[str, str, EtcdClient]]) -> str:
    """Describe the first member that fails a linearizable read, or return "".

    Each is asked on its own node, because a client URL may be that of a load balancer.
    """
    for member, __, own in members:
        (answer,) = own.reads([own.args["peer_endpoint"]])
        if not answer.ok:
            return f"{own.peer}: {answer.why}"
        if (other := gateway.answered_by(answer)) != member:
            return f"{own.peer}: member {other} answers instead of {member}"
    return ""
