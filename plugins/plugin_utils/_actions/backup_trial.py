"""Prove a backup: start an etcd from its snapshot, and decrypt the records with its keys."""

from __future__ import annotations

import base64
import json
import re
from collections.abc import Sequence
from dataclasses import replace
from typing import Any
from urllib.parse import urlsplit

from ansible.errors import AnsibleError

from .._backup.archive import Contents
from .._backup.pems import pair_problems
from .._diagnose.encryption.encryption import covers, ranges
from .._diagnose.encryption.encryption_records import RecordCount
from .._diagnose.nodes.backup_lacks import lacks_of
from .._inspect.backup import Machine, Proof
from .._inspect.etcd.etcd_gateway import coded
from .._repair.encryption.encryption_client import EncryptionClient, NotRead
from .._repair.etcd.etcd_args import PeerArgs
from .._repair.etcd.etcd_client import EtcdClient
from .._repair.transfer.archived import WORK
from .._repair.work import StepRefused
from .step_base import StepBase

__all__ = ["proof_of"]

# Resource -> its place in etcd. Pods and events are left out of "own": they come and go.
_OWN = {
    **{name: name for name in ("deployments", "statefulsets", "daemonsets", "cronjobs", "configmaps", "secrets")},
    "persistentvolumeclaims": "persistentvolumeclaims",
    "services": "services/specs",
}
_COUNTED = {
    **_OWN,
    "namespaces": "namespaces",
    "nodes": "minions",
    "persistentvolumes": "persistentvolumes",
    "pods": "pods",
}
_UID = re.compile(rb"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")


def proof_of(
    work: StepBase, peer: PeerArgs, file: str, machines: Sequence[Machine], contents: Contents, prefix: str
) -> Proof:
    """Try out a backup: check its key pairs, start etcd from the snapshot, count the objects and decrypt them.

    `peer` comes from peer_args, `file` is the snapshot in a workplace on that host, and `prefix` is etcd's key prefix.
    """
    problems, limits = pair_problems(machines, contents)
    proof = Proof(tuple(problems), (*limits, *lacks_of(machines)))
    try:
        trial = _started(work, peer, file)
        proof = _counted(proof, EtcdClient(work, trial), f"/{prefix.strip('/')}/")
        return _decrypted(proof, EncryptionClient(work), trial, machines, contents, prefix)
    except (AnsibleError, NotRead, RuntimeError, StepRefused) as error:
        return replace(proof, problems=(*proof.problems, f"the trial on {peer['peer']} has failed: {error}"))


def _started(work: StepBase, peer: PeerArgs, file: str) -> PeerArgs:
    """Start a trial etcd from the snapshot, and return the arguments that address it."""
    host = urlsplit(peer["peer_endpoint"]).netloc.rpartition(":")[0]
    args = {**peer, "do": "try", "place": file.rpartition("/")[0], "file": file, "address": host}
    answer = work.pipe(WORK, args, 1800, at=peer["peer"])
    if "endpoint" not in answer.values:
        raise NotRead(answer.late or answer.why)
    return {**peer, "peer_endpoint": answer.values["endpoint"]}


def _count_request(start: str) -> dict[str, Any]:
    """Return an etcd range request that counts the keys with this prefix."""
    return {"key": coded(start), "range_end": coded(start[:-1] + chr(ord(start[-1]) + 1)), "count_only": True}


def _counted(proof: Proof, etcd: EtcdClient, root: str) -> Proof:
    """Add the trial etcd's revision, cluster UID and object counts to the proof."""
    asked = {
        "system": {"key": coded(f"{root}namespaces/kube-system")},
        "all": _count_request(root),
        **{name: _count_request(f"{root}{place}/") for name, place in _COUNTED.items()},
        **{f"system {name}": _count_request(f"{root}{place}/kube-") for name, place in _OWN.items()},
    }
    reply = etcd.ask_peer(
        "/v3/kv/txn", json.dumps({"success": [{"request_range": each} for each in asked.values()]}), 120
    )
    answers = [each.get("response_range") or {} for each in reply.data.get("responses") or ()]
    if not reply.ok or len(answers) != len(asked):
        raise NotRead(f"its objects could not be counted: {reply.error or reply.http}")
    counts = {name: int(each.get("count") or 0) for name, each in zip(asked, answers, strict=True)}
    if not counts["system"]:
        raise NotRead("the snapshot has no namespace kube-system")
    uid = _UID.search(base64.b64decode(answers[0]["kvs"][0].get("value") or ""))  # none if all is encrypted
    return replace(
        proof,
        revision=int(reply.data["header"]["revision"]),
        uid=uid[0].decode() if uid else "",
        keys=counts["all"],
        objects={name: counts[name] for name in _COUNTED},
        own=sum(counts[name] - counts[f"system {name}"] for name in _OWN),
    )


def _decrypted(
    proof: Proof,
    client: EncryptionClient,
    trial: PeerArgs,
    machines: Sequence[Machine],
    contents: Contents,
    prefix: str,
) -> Proof:
    """Decrypt the trial's records with the backup's encryption configurations, and add the result to the proof.

    Secrets are read even without a configuration, because the backup may wrongly lack one.
    """
    problems = []
    for machine in (each for each in machines if each.encryption):
        entry = machine.file(machine.encryption)
        client.keyring.put(
            machine.name, machine.encryption, contents[machine.name][entry.path] if entry else b"", is_current=True
        )
    candidates = client.keyring.candidates()
    places = ranges([rule for each in candidates for rule in each.rules], prefix)
    if not any(name.startswith("*") for name in places):
        places.setdefault("secrets", (f"/{prefix.strip('/')}/secrets/",))
    count = RecordCount(client.keyring.keys())
    for resource, records, __ in client.records(trial, places):
        count.add(resource, records)
    if lost := count.closed_count + count.unparsable_count:
        problems.append(f"no saved key decrypts {lost} records, such as {(count.closed or count.unparsable)[0]}")
    wrong = [each for each in candidates if each.problem or not covers(each.rules, count.opened)]
    problems += [f"{each.path} of {each.host} is damaged, or lacks a key" for each in wrong]
    return replace(
        proof,
        problems=(*proof.problems, *problems),
        limits=(*proof.limits, *(f"only the KMS plugin decrypts {each}" for each in count.kms)),
        decrypted=sum(each.count for each in count.opened),
    )
