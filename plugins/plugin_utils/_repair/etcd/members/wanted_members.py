"""The members to which the operator has limited a removal from etcd's member list. Pure."""

from __future__ import annotations

import re

from ...._diagnose.common.node_gates import gone_consent, is_gone
from ...._diagnose.etcd.etcd_stale_members import gone_hosts, stale_entries
from ...._diagnose.views.etcd_access import no_reference
from ...._diagnose.views.etcd_membership import entry_of, reference
from ...._diagnose.views.etcd_servers import hosts_of
from ...._inspect.etcd.etcd_gateway import Member, hex_id
from ....model import Cluster, Node
from ...registry import Refuse

__all__ = ["MEMBERS", "wanted_entries", "why_no_removal"]

MEMBERS = "kuberevive_etcd_remove_members"
_WHERE = f"members ({MEMBERS})"
_KIND = "etcd_stale_remove"
_SHORTEST_PART = 6  # digits from which a word is taken for a shortened ID


def wanted_entries(cluster: Cluster) -> tuple[Member, ...]:
    """Return the stale entries that the operator has named, or all. Refuse if a named member is not stale."""
    stale, words = stale_entries(cluster), cluster.settings.get(MEMBERS)
    if not words:
        return stale
    listed = _listed(cluster)
    meant = {word: _member(word, listed, cluster) for word in map(str.strip, words)}
    named = {member.id: member for member in meant.values() if member is not None}
    for member in named.values():
        if member not in stale:
            raise Refuse(
                f"{_WHERE} names {_described(member)}, which is not known to be dead: it works, or may belong to a "
                f"host of the inventory or to a Ready Node. If its host is lost for good, allow {gone_consent('HOST')}"
            )
    others = [member for member in _maybe_dead(listed, cluster) if member.id not in named]
    _refuse_if_misspelt([word for word, member in meant.items() if member is None], others, cluster)
    return tuple(member for member in stale if member.id in named)


def why_no_removal(node: Node, cluster: Cluster) -> str:
    """Say that the named members are gone already, or return "" if one is still to be removed."""
    if wanted_entries(cluster):
        return ""
    return f"no such member is in the list, which has {', '.join(map(_described, _listed(cluster)))}"


def _maybe_dead(listed: tuple[Member, ...], cluster: Cluster) -> tuple[Member, ...]:
    """Return the stale members or, while a host is unreachable, all whose hosts were not seen."""
    if all(node.reachable for node in cluster.etcd_hosts):
        return stale_entries(cluster)
    seen = {entry_of(node.etcd.peer_urls, listed) for node in cluster.etcd_hosts if node.etcd is not None}
    return tuple(member for member in listed if member not in seen)


def _refuse_if_misspelt(unlisted: list[str], others: list[Member], cluster: Cluster) -> None:
    """Refuse a word that names no member while the list has dead members that it may mean."""
    # The other hosts of a task may be judged after one of them has removed the member.
    is_done = any(kind == _KIND and state == "done" for (kind, __), state in cluster.attempts.items())
    hosts = {node.name.lower() for node in cluster.etcd_hosts}
    unknown = [word for word in unlisted if word.lower() not in hosts]
    if unknown and others and not is_done and not cluster.would(_KIND):
        raise Refuse(
            f"{_WHERE} has {unknown[0]!r}, which is not in the list, and may be misspelt: the list still has "
            f"{', '.join(map(_described, others))}. If that member is removed already, leave it out"
        )


def _listed(cluster: Cluster) -> tuple[Member, ...]:
    peer = reference(cluster)
    if peer is None or peer.etcd is None:
        raise Refuse(f"{no_reference(cluster)}, so no member is removed: repair the quorum first")
    return peer.etcd.members


def _member(word: str, listed: tuple[Member, ...], cluster: Cluster) -> Member | None:
    """Return the member with this name, ID, address or inventory host, or None if the list has none."""
    lower = word.lower()
    digits = lower.removeprefix("0x").lstrip("0")
    found = {member for member in listed if lower in (member.name.lower(), member.id) or digits == hex_id(member.id)}
    found |= {member for member in listed if lower in {*member.peer_urls, *hosts_of(member.peer_urls)}}
    host = next((node for node in cluster.etcd_hosts if node.name.lower() == lower), None)
    if host is not None:
        found |= _of_host(host, listed, cluster)
    if not word or len(found) > 1 or not (found or re.fullmatch(r"[\w.:-]+", word)):
        raise Refuse(f"{_WHERE} has {word!r}, which does not name one member: write the ID that etcdctl shows")
    if found:
        return found.pop()
    # In these cases the member may still be there, so "nothing to do" could be wrong.
    if host is not None and not host.reachable and not is_gone(host, cluster):
        raise Refuse(f"{_WHERE} names {host.name}, which is unreachable: allow {gone_consent(host.name)} if it is lost")
    for member in listed:
        if len(digits) >= _SHORTEST_PART and hex_id(member.id).startswith(digits):
            raise Refuse(f"{_WHERE} has {word!r}, which is only a part of the ID of {_described(member)}: write it all")
    return None


def _of_host(host: Node, listed: tuple[Member, ...], cluster: Cluster) -> set[Member]:
    gone = gone_hosts(listed, cluster)
    own = entry_of(host.etcd.peer_urls, listed) if host.etcd is not None else None
    return {member for member in listed if member == own or gone.get(member.id) == host.name}


def _described(member: Member) -> str:
    return f"{member.name or 'a member without a name'} ({hex_id(member.id)})"
