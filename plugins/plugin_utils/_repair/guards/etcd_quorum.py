"""Keeps etcd's quorum while one member restarts."""

from __future__ import annotations

from ..._inspect.etcd import etcd_gateway as gateway
from ..._transport.waiting import scaled, wait
from ..clients.etcd_args import PeerArgs
from ..clients.etcd_client import EtcdClient, ScriptFailed
from ..work import StepRefused, Work
from .quorum_args import Quorum

__all__ = ["await_member", "keeps_quorum"]


def await_member(work: Work, quorum: Quorum) -> None:
    """Wait until the restarted member serves again. Raises ScriptFailed."""
    progress = EtcdClient(work, quorum["own"]).progress()
    if wait(120, lambda: "" if _member(work, quorum["own"]) else "no answer", progress):
        stalled = f"has made no progress for {scaled(120)} s{progress.restarts}"
        raise ScriptFailed(f"etcd was restarted, but does not answer a linearizable read, and {stalled}")


def keeps_quorum(work: Work, quorum: Quorum) -> bool:
    """Refuse if stopping the member could lose the quorum; return whether etcd has a quorum now.

    A member that cannot be asked, for example with the wrong CA, may still vote.
    """
    serving = {_member(work, each) for each in quorum["others"]} - {""}
    has_quorum = bool(serving or _member(work, quorum["own"]))
    if has_quorum and len(serving) < quorum["needed"]:
        raise StepRefused(
            "no_quorum", "etcd may have no quorum without this member: restart it yourself, or repair the others first"
        )
    return has_quorum


def _member(work: Work, peer: PeerArgs) -> str:
    """Return the ID of the peer's etcd member if it answers a linearizable read, else ""."""
    (answer,) = EtcdClient(work, peer).reads([peer["peer_endpoint"]])
    return gateway.answered_by(answer) if answer.ok else ""
