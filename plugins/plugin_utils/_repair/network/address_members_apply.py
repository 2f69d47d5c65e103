"""Put the nodes' new addresses into etcd's member list, even if the old addresses have cost the quorum."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from urllib.parse import urlsplit

from ansible.errors import AnsibleError

from ..._diagnose.network.lost_addresses import moved_url
from ..._diagnose.views.etcd_servers import hosts_of
from ..._transport.waiting import wait
from ...model import Step
from ..clients.etcd_client import ScriptFailed, did, snapshot
from ..etcd.members.etcd_members import EtcdMembers
from ..step_report import StepResult
from ..work import Work
from .address_move_plan import MembersArgs

__all__ = ["apply"]


def apply(work: Work, step: Step[MembersArgs]) -> Iterator[StepResult]:
    """Update the peer URLs of the moved members. Each member keeps its ID, so the size of the quorum stays."""
    etcd, moves = EtcdMembers(work, step.args), step.args["moves"]
    own = [step.args["peer_endpoint"]]
    unanswered = partial(etcd.why_unread, own)
    with _redirected(work, step, is_needed=len(step.args["hosts"]) > 1 and bool(unanswered())):
        if why := wait(240, unanswered, etcd.progress()):
            raise ScriptFailed(f"etcd on {etcd.peer} does not reach a quorum at the new addresses: {why}")
        stale = [each for each in etcd.members() if hosts_of(each.peer_urls) & moves.keys()]
        if stale:
            yield snapshot(work, step.args)
        for entry in stale:
            wanted = [moved_url(url, moves) for url in entry.peer_urls]
            # A member drops its connections to one that has moved, so the leader may change in between.
            if why := wait(60, partial(_set_peer_urls, etcd, entry.id, wanted)):
                raise ScriptFailed(f"the peer URL of etcd member {entry.name} could not be changed: {why}")
            yield did(True, f"changed the peer URL of etcd member {entry.name} to {', '.join(wanted)}")
    yield etcd.prove()


def _set_peer_urls(etcd: EtcdMembers, member: str, urls: list[str]) -> str:
    """Set the member's peer URLs. Return "" on success, else the error."""
    with etcd.list_locked():
        return etcd.set_peer_urls(member, urls)


@contextmanager
def _redirected(work: Work, step: Step[MembersArgs], is_needed: bool) -> Iterator[None]:
    """Redirect etcd's peer traffic from the old addresses to the new ones for the duration of the block, if needed.

    The rules of an interrupted run are removed at the end, too. A reboot removes them anyway.
    """
    moves, hosts = step.args["moves"], step.args["hosts"]
    args = {"old": list(moves), "new": list(moves.values()), "port": urlsplit(step.args["peer_urls"][0]).port or 2380}
    try:
        for host in hosts if is_needed else ():
            if failed := work.outcome(work.pipe("peer_redirect.sh", {**args, "do": "add"}, 60, at=host), host).failed:
                raise ScriptFailed(failed)
        yield
    finally:
        for host in hosts if len(hosts) > 1 else ():
            with suppress(AnsibleError):
                work.pipe("peer_redirect.sh", {**args, "do": "remove"}, 60, at=host)
