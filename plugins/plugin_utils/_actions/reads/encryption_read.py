"""Determine which key decrypts which record in etcd, by trying the keys of all masters."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import datetime, timezone

from ansible.errors import AnsibleError

from ..._diagnose.encryption.encryption import encryption_of, prefix_of, ranges
from ..._diagnose.encryption.encryption_records import RecordCount
from ..._diagnose.encryption.undecrypted import needs_proof, undecrypted, with_undecrypted
from ..._diagnose.views import etcd_membership
from ..._inspect.backup import BACKUP
from ..._inspect.encryption.encryption import Candidate, EncryptionProof
from ..._inspect.excerpt import excerpt
from ..._repair.clients.etcd_args import peer_args
from ..._repair.clients.etcd_client import EtcdClient
from ..._repair.encryption.encryption_client import EncryptionClient, NotRead
from ..._repair.transfer.keyring import KeyringError
from ..._repair.work import StepRefused
from ..._run.proving import LAST_PHASE
from ..._run.store import RunStore
from ..._transport.waiting import wait
from ...model import Cluster, Node
from ..inspection import inspect_hosts
from .read import ClusterRead, Known, Reader

__all__ = ["prove"]

_PHASE = "apiserver_encryption"
_START = 90  # seconds for the kubelet to notice a manifest, and for etcd to start


def prove(work: Reader, known: Known, *, waits: bool) -> EncryptionProof:
    """Fetch the keys of all masters, and try them on the records of the first etcd member that answers.

    With `waits`, first wait for the members that this run's repairs let start.
    """
    cluster = _as_it_is(known)
    if waits and not known.scope.check_mode and _has_started(work, known.store, cluster):
        inspect_hosts(work, [node.name for node in cluster.control_plane], work.variables)
        cluster = _as_it_is(Known(known.store, known.scope, known.own))
    client = EncryptionClient(work)
    for node in cluster.masters:
        _keys(client, node, cluster)
    try:
        client.fetch(BACKUP, "")
    except KeyringError as error:
        client.keyring.unread[BACKUP] = str(error)
    proof = EncryptionProof(datetime.now(timezone.utc), "no host of etcd is reachable")
    for node in (host for host in cluster.etcd_hosts if host.reachable):
        if not (proof := _records(client, node, cluster)).why:
            break
    return proof


def _as_it_is(known: Known) -> Cluster:
    return known.observed.before_boot or known.observed


def _due(known: Known) -> Iterator[bool]:
    """Yield whether to wait for etcd, if a proof is due.

    It reads all encrypted records, so it is only repeated for its own phase and for the whole cluster. The wait for
    the functions inspects every few seconds, and only repeats a proof that has failed.
    """
    cluster, phases = _as_it_is(known), set(known.scope.phases)
    if not needs_proof(cluster):
        return
    if (proof := cluster.encryption) is not None:
        if known.scope.purpose in ("trial", "wait") or (phases and phases.isdisjoint((_PHASE, LAST_PHASE))):
            return
        is_changed = not known.scope.check_mode and any(known.store.steps(since=proof.at))
        is_old = LAST_PHASE not in phases and any(m.seen_at and m.seen_at > proof.at for m in cluster.masters)
        if not (proof.why or is_changed or is_old):
            return
    yield _PHASE in phases


def _read(work: Reader, known: Known, waits: Sequence[bool]) -> EncryptionProof:
    return prove(work, known, waits=waits[0])


def _has_started(work: Reader, store: RunStore, cluster: Cluster) -> bool:
    """Wait for the etcd members that this run's repairs let start. Return True if a member has begun to answer."""
    is_due = any(step.state == "done" for step in store.steps())
    count = etcd_membership.quorum(cluster)
    if not is_due or not count.possible or etcd_membership.reference(cluster) is not None:
        return False
    members = (cluster.node(name) for name in count.good)
    asked = [
        EtcdClient(work, peer_args(n)) for n in members if n.etcd and not n.etcd.manifest_held and not n.etcd.closed
    ]

    def silent() -> str:
        """Return "" if one of the etcd members answers a read, else the reason to keep waiting."""
        with suppress(AnsibleError, StepRefused):
            if any(each.reads([each.args["peer_endpoint"]], 3)[0].ok for each in asked):
                return ""
        return "no etcd member answers"

    return bool(asked) and not wait(_START, silent)


def _keys(client: EncryptionClient, node: Node, cluster: Cluster) -> None:
    """Fetch the node's encryption keys into the keyring, or note why they could not be read.

    More files are searched if the node's API server has no configuration, or one that fails to decrypt a record.
    """
    facts = encryption_of(node)
    paths = (each.file.path for n in (node, *cluster.masters) if (each := encryption_of(n)) and each.file)
    is_lost = facts is None and node.apiserver is not None and node.apiserver.present
    search = node.layout.conf_dir if is_lost or undecrypted(node, cluster) else ""
    if not node.reachable:
        client.keyring.unread[node.name] = "the node is unreachable"
    elif search or (facts is not None and facts.file is not None):
        try:
            client.fetch(node.name, next(paths, ""), search, is_read=facts is not None and facts.file is not None)
        except (AnsibleError, KeyringError) as error:
            client.keyring.unread[node.name] = excerpt(" ".join(str(error).split()), 300)


def _records(client: EncryptionClient, node: Node, cluster: Cluster) -> EncryptionProof:
    """Read the encrypted resources from the node's etcd, and return the proof of which keys decrypt them."""
    now = datetime.now(timezone.utc)
    unread = tuple(f"{host}: {why}" for host, why in client.keyring.unread.items())
    candidates: tuple[Candidate, ...] = ()
    try:
        candidates = client.keyring.candidates()
        prefix = prefix_of(cluster)
        places = with_undecrypted(ranges([rule for c in candidates for rule in c.rules], prefix), cluster, prefix)
        count = RecordCount(client.keyring.keys())
        if not places:
            reasons = f" ({'; '.join(unread)})" if unread else ""
            raise NotRead(f"no encryption configuration could be read{reasons}")
        why = etcd_membership.not_of_cluster(node, cluster)
        if why:
            raise NotRead(why)
        for resource, records, __ in client.records(peer_args(node), places):
            count.add(resource, records)
    except (AnsibleError, NotRead, RuntimeError) as error:
        why = f"{node.name}: {excerpt(' '.join(str(error).split()), 400)}"
        return EncryptionProof(now, why, candidates=candidates, unread=unread)
    return EncryptionProof(
        at=now,
        read_at=node.name,
        opened=count.opened,
        others=count.others,
        seen=tuple(count.seen),
        kms=count.kms,
        closed=tuple(count.closed),
        closed_count=count.closed_count,
        unparsable=tuple(count.unparsable),
        unparsable_count=count.unparsable_count,
        candidates=candidates,
        unread=unread,
    )


ClusterRead("encryption", 20, "the encrypted records in etcd", _due, _read).register()
