"""Make a backup: read the files of all hosts, take a snapshot, prove both, and stream them into an archive."""

from __future__ import annotations

import time
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from datetime import datetime, timezone
from functools import partial
from typing import Any

from ansible.errors import AnsibleError

from ..._actions.inspection import inspect_hosts
from ..._actions.step_base import StepBase
from ..._backup.archive import Contents, packing
from ..._backup.errors import BackupError
from ..._backup.store import Store, put_backup
from ..._backup.streams import Writer
from ..._backup.unwinding import unwinding
from ..._diagnose.nodes.machines import unfit
from ..._diagnose.pki.identity import ca_of
from ..._diagnose.views.backups import traits_of
from ..._diagnose.views.coverage import coverage
from ..._diagnose.views.etcd_access import no_reference
from ..._diagnose.views.etcd_corruption import agreement, why_not_compared
from ..._diagnose.views.etcd_membership import quorum_members
from ..._diagnose.views.leases import kubelet_version
from ..._diagnose.views.rbac import started_empty
from ..._inspect.backup import SNAPSHOT, Blob, Index, Machine, Proof, Receipt
from ..._inspect.runtime.runtimes import abilities
from ..._inspect.text.flags import flag_values
from ..._repair.clients.etcd_args import peer_args
from ..._repair.clients.etcd_client import snapshot_into
from ..._repair.primitives.put_file.node_files import Source, agreed, streamed, transfer
from ..._repair.transfer.archived import WORK
from ..._repair.transfer.machines import Files, read_machines
from ..._repair.work import StepRefused
from ...model import Cluster, Node
from .backup_place import kept_place
from .backup_test_restore import Stage, proof_of, runs_apiserver, stage_for

__all__ = ["Made", "compare_members", "disagreement", "make", "note_on_nodes", "source_of"]

_COMPARISONS = 2  # a compaction can spoil one
_NAMED = 20  # nodes in a note


@dataclass(frozen=True)
class Made:
    """A backup that is stored."""

    receipt: Receipt
    trial_seconds: float


def compare_members(work: StepBase) -> Cluster:
    """Return the cluster, with the data of its etcd members compared at any size."""
    cluster = work.cluster_known()
    for __ in range(_COMPARISONS):
        if why_not_compared(cluster):
            hosts = [node.name for node in quorum_members(cluster)]
            inspect_hosts(work, hosts, {**work.variables, "kuberevive_etcd_compare": True}, ("etcd",))
            cluster = work.cluster_known()
    return cluster


def source_of(cluster: Cluster) -> Node:
    """Choose the etcd host to take the snapshot from, avoiding the busy leader. Raise BackupError if none will do."""
    if cluster.locked_by is not None:
        raise BackupError(f"no backup was made, because {cluster.locked_by.sentence}")
    if started_empty(cluster):
        raise BackupError("no backup was made, because etcd was started without its data: restore an earlier one")
    same = agreement(cluster).same
    members = [
        (
            (node.name not in same, bool(status.errors), not runs_apiserver(node), status.leader == status.member_id),
            node,
        )
        for node in quorum_members(cluster)
        if node.etcd and (status := node.etcd.status) and not node.outside
    ]
    if not members:
        raise BackupError(f"no backup was made, because {no_reference(cluster)}: repair etcd first")
    return min(members, key=lambda ranked: ranked[0])[1]


def disagreement(cluster: Cluster, source: Node) -> str:
    """Return why the member's data is not known to be that of a majority, or ""."""
    found = agreement(cluster)
    if len(found.voters) == 1 or (found.is_majority and source.name in found.same):
        return ""
    if found.is_majority and source.name in found.other:
        return f"the etcd data of {source.name} differs from that of {', '.join(found.same)}: run without --limit"
    if found.other:
        why = f"that of {', '.join(found.other)} differs from that of {', '.join(found.same) or 'the others'}"
    else:
        why = why_not_compared(cluster) or "too few members are in the inventory and answer"
    return f"no majority of the etcd members is known to have the data of {source.name}: {why}"


def make(work: StepBase, cluster: Cluster, store: Store, recipients: list[Any], with_images: bool) -> Made:
    """Make a backup, try it out and store it, even if the test restore fails.

    Raises BackupError, AnsibleError, StepRefused or Refuse, and then leaves no archive.
    """
    source = source_of(cluster)
    stage, doubt = stage_for(cluster, source), disagreement(cluster, source)
    files, left_out = _files(work, cluster)
    machines, contents = tuple(m for m, __ in files), {m.name: own for m, own in files}
    master = next(node for node in cluster.masters if node.name in contents)
    ca, peer = ca_of(master, "ca"), peer_args(source)
    if ca is None:
        raise BackupError(
            f"no backup was made, because the CA of {master.name} cannot be read: repair the cluster first"
        )
    prefix = flag_values(master.apiserver.flags if master.apiserver else ()).get("etcd-prefix") or "/registry"
    with kept_place(work, (source.name, stage.host, *([master.name] if with_images else ()))) as place:
        made = datetime.now(timezone.utc).replace(microsecond=0)
        snapshot = agreed(work, snapshot_into(work, peer, place), [source.name])
        began = time.monotonic()
        proof = _tried(work, stage, snapshot, machines, contents, prefix)
        trial_seconds = time.monotonic() - began
        problems, limits = tuple(filter(None, (doubt, *proof.problems))), (*left_out, *proof.limits)
        images = list(_images(work, master)) if with_images else []
        index = Index(
            made=made,
            cluster=ca.public_sha256,
            snapshot=Blob(SNAPSHOT, snapshot.size, snapshot.sha256),
            proof=replace(proof, problems=problems, limits=limits, disagreement=doubt),
            machines=machines,
            images=tuple(
                Blob(f"images/{n}.tar", file.size, file.sha256, name) for n, (name, file) in enumerate(images, 1)
            ),
            versions={
                "kubernetes": kubelet_version(master, cluster),
                "etcd": source.etcd.status.version if source.etcd and source.etcd.status else "",
            },
            prefix=prefix,
        )

        def write(sink: Writer, dated: Index) -> None:
            with packing(sink, recipients, dated, contents) as packer:
                sources = (snapshot, *(each for __, each in images))
                for blob, file in zip((dated.snapshot, *dated.images), sources, strict=True):
                    streamed(work, file, partial(packer.add, blob))

        with unwinding():
            return Made(put_backup(store, index, write, traits_of(cluster).fingerprints), trial_seconds)


def _tried(
    work: StepBase, stage: Stage, snapshot: Source, machines: Sequence[Machine], contents: Contents, prefix: str
) -> Proof:
    """Bring the snapshot to the host of the test restore, and try the backup there."""
    try:
        if stage.host != snapshot.host:
            transfer(work, snapshot, snapshot.path, stage.host)
    except (AnsibleError, StepRefused) as error:
        proof = proof_of(work, replace(stage, master=""), snapshot.path, machines, contents, prefix)
        return replace(proof, problems=(f"the snapshot could not be copied to {stage.host}: {error}", *proof.problems))
    return proof_of(work, stage, snapshot.path, machines, contents, prefix)


def _files(work: StepBase, cluster: Cluster) -> tuple[list[Files], list[str]]:
    """Read the files of all hosts. Return them, and a sentence for each host that is left out."""
    reasons = {node.name: unfit(node) for node in cluster.hosts}
    read = read_machines(work, [node for node in cluster.hosts if not reasons[node.name]], cluster)
    reasons |= {name: each for name, each in read.items() if isinstance(each, str)}
    for role in (cluster.masters, cluster.etcd_hosts):
        if all(reasons[node.name] for node in role):
            why = "; ".join(f"{node.name}: {reasons[node.name]}" for node in role[:3])
            raise BackupError(f"no backup was made, because the files of the control plane could not be read: {why}")
    reasons |= {node.name: "it was not inspected" for node in cluster.unseen}
    left_out = [f"it lacks the files of {name}: {why}" for name, why in reasons.items() if why]
    if unlisted := coverage(cluster).unlisted if coverage(cluster).more else ():
        names = ", ".join(unlisted[:_NAMED]) + (f" and {len(unlisted) - _NAMED} more" if len(unlisted) > _NAMED else "")
        left_out.insert(0, f"it lacks the files of nodes that are not in the inventory: {names}")
    return [each for each in read.values() if not isinstance(each, str)], left_out


def _images(work: StepBase, node: Node) -> Iterator[tuple[str, Source]]:
    """Export each kube-system image to a file on the node, and yield both. The kept place removes the files."""
    if node.runtime is None or not abilities(node.runtime.kind).handles_images:
        raise BackupError(f"the images of {node.name} cannot be exported: set kuberevive_backup_images to false")

    def ask(do: str, **more: str) -> dict[str, str]:
        answer = work.pipe("image.sh", {**store, "do": do, **more}, at=node.name)
        if why := work.outcome(answer, f"the images of {node.name}").failed:
            raise BackupError(why)
        return answer.values

    store = {"runtime": node.runtime.kind, "socket": node.runtime.socket}
    own = [pod.image for pod in node.kubelet.pods if pod.image] if node.kubelet is not None else []
    for image in dict.fromkeys((*own, *ask("system").get("images", "").split())):
        if file := ask("pack", image=image, machine=ask("there", image=image)["machine"]).get("file"):
            yield image, agreed(work, file, [node.name])


def note_on_nodes(work: StepBase, cluster: Cluster, receipt: Receipt, location: str) -> None:
    """Record the backup's time and location on some nodes, so that a diagnosis from any machine knows of it."""
    last = f"{int(receipt.made.timestamp())} {' '.join(location.splitlines())}"
    for node in (each for each in (*cluster.control_plane, *cluster.workers[:2]) if each.name in receipt.hosts):
        with suppress(AnsibleError):  # the other nodes keep the record
            work.pipe(WORK, {"do": "note", "last": last}, 30, at=node.name)
