"""Repair etcd_stale_remove: when it is possible and what it would change."""

from __future__ import annotations

from dataclasses import replace

from ...._diagnose.common.node_gates import gone_consents
from ...._diagnose.etcd.etcd_stale_members import gone_hosts, nodes_at, stale_entries
from ...._diagnose.views import etcd_membership as view
from ...._inspect.etcd.etcd import EtcdFacts
from ....model import Cluster, Finding, Node, facts_of
from ...clients.etcd_args import MemberArgs, member_args
from ...guards.lists import need_lists
from ...registry import Case, Option, Planned, Refuse, StepKind, Undoing
from .wanted_members import MEMBERS, wanted_entries, why_no_removal

__all__: list[str] = []


def _plan_stale(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[MemberArgs]:
    entries = wanted_entries(cluster)
    count = view.quorum(cluster)
    if not entries and stale_entries(cluster):
        raise Refuse(f"{MEMBERS} does not name this entry")
    if not entries:
        raise Refuse("the etcd member list no longer has such an entry")
    need_lists(cluster, "nodes")
    gone = _gone(cluster)
    if homes := {each.name for m in entries if m.id not in gone for each in nodes_at(m, cluster)}:
        raise Refuse(
            f"Node {', '.join(sorted(homes))} has this address: add the host to the inventory, "
            "or delete the Node if it no longer exists"
        )
    if len(count.good) < count.needed:
        raise Refuse(
            f"only {len(count.good)} of {count.voters} etcd members are usable ({', '.join(count.good)}), "
            "which is no quorum"
        )
    urls = [url for m in entries for url in (*m.client_urls, *m.peer_urls)]
    args: MemberArgs = {**member_args(node, node), "ids": [m.id for m in entries]}
    title = f"remove {', '.join(m.title for m in entries)} from the etcd member list"
    return Planned(title, args, gone_consents(cluster) if gone else "", sh={"urls": urls}, covers=args["ids"])


def _is_unexpected(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether a stale entry belongs to a machine that the operator has not declared gone."""
    return bool({m.id for m in stale_entries(cluster)} - {*_gone(cluster)})


def _gone(cluster: Cluster) -> dict[str, str]:
    """Map the IDs in the reference's member list to the hosts that the operator has declared gone."""
    peer = view.reference(cluster)
    return gone_hosts(peer.etcd.members, cluster) if peer is not None and peer.etcd is not None else {}


def _removed(node: Node, args: MemberArgs) -> Node:
    """Predict the node's facts after the stale entries have left the member list."""
    facts = facts_of(node, EtcdFacts)
    return replace(node, etcd=replace(facts, members=tuple(m for m in facts.members if m.id not in args["ids"])))


# Before a replacement: etcd accepts no new member while its list has an unhealthy voter.
StepKind[MemberArgs](
    "etcd_stale_remove",
    "etcd",
    15,
    _plan_stale,
    _removed,
    answers=(Case("etcd.member_stale_entry", consent="etcd.member_stale_entry", asks=_is_unexpected),),
    apply="etcd_stale_remove_apply.py",
    undo=Undoing("never", "the entry that it removed had no host"),
    options={
        "members": Option(
            MEMBERS,
            "list",
            "Removes only these members. Write the name or the ID that C(etcdctl member list) shows, or a host of the "
            "inventory. A member that is not known to be dead is refused. One that is not listed counts as "
            "removed, unless the list has another dead member, which may be the one that you mean.",
            why_no_removal,
            is_of_cluster=True,
        )
    },
    doc="""Remove entries without a host from the etcd member list.

Also of a control plane node that the consent C(host.gone=HOST) names: it is unreachable, and will not come back.

Only if nothing answers at their URLs and the other members have a quorum without them. Saves a verified snapshot
first. Refused if the play works on several hosts at once (C(serial)).
""",
).register()
