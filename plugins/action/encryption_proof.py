# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Determines which key decrypts which record in etcd, by trying the keys of all masters."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timezone
from typing import Any

from ansible.errors import AnsibleError

from ..plugin_utils._actions.look import look
from ..plugin_utils._actions.step_base import StepBase
from ..plugin_utils._diagnose.encryption.encryption import encryption_of, prefix_of, ranges
from ..plugin_utils._diagnose.encryption.encryption_records import RecordCount
from ..plugin_utils._diagnose.encryption.undecrypted import undecrypted, with_undecrypted
from ..plugin_utils._diagnose.etcd import etcd_membership
from ..plugin_utils._inspect.backup import BACKUP
from ..plugin_utils._inspect.encryption.encryption import Candidate, EncryptionProof
from ..plugin_utils._inspect.excerpt import excerpt
from ..plugin_utils._repair.encryption.encryption_client import EncryptionClient, NotRead
from ..plugin_utils._repair.etcd.etcd_args import peer_args
from ..plugin_utils._repair.etcd.etcd_client import EtcdClient
from ..plugin_utils._repair.transfer.keyring import KeyringError
from ..plugin_utils._repair.work import StepRefused
from ..plugin_utils._run.groups import control_plane, groups_of
from ..plugin_utils._run.options import check_options
from ..plugin_utils._transport.waiting import wait
from ..plugin_utils.model import Cluster, Node

__all__ = ["ActionModule"]

_START = 90  # seconds for the kubelet to notice a manifest, and for etcd to start


class ActionModule(StepBase):
    """See plugins/modules/encryption_proof.py."""

    KIND = "encryption_proof"

    def run(self, tmp: str | None = None, task_vars: dict[str, Any] | None = None) -> dict[str, Any]:
        """Fetch the keys of all masters, and try them on the records of the first etcd member that answers.

        This changes nothing on a node and never fails the task.
        """
        check_options("encryption_proof", self._task.args)
        variables = task_vars or {}
        self.begin(str(variables.get("inventory_hostname", "")), variables)
        if self._task.args.get("do") == "keys":
            return _unchanged("the keys are fetched along with the records")
        if self._task.delegate_to:  # the connection of the task does not lead to its own host
            self.forget_own_connection()
        hosts = [n for name in control_plane(groups_of(variables)) if (n := self.store.node(name))]
        cluster = Cluster(tuple(hosts), datetime.now(timezone.utc))
        masters = cluster.masters
        encrypted = [facts for n in masters if n.reachable and (facts := encryption_of(n)) is not None]
        if not encrypted and not any(undecrypted(node, cluster) for node in masters):
            return _unchanged("no API server has an encryption configuration")
        if self._fresh(self.store.encryption()):
            return _unchanged("the result of this run is still current")
        client = EncryptionClient(self)
        try:
            if self._task.args.get("wait") and self._has_started(cluster):
                look(self, [n.name for n in hosts], variables)
                cluster = replace(cluster, nodes=tuple(self.store.node(n.name) or n for n in hosts))
            for node in masters:
                self._keys(client, node, cluster)
            try:
                client.fetch(BACKUP, "")
            except KeyringError as error:
                client.keyring.unread[BACKUP] = str(error)
            message = ""
            for node in (n for n in cluster.etcd_hosts if n.reachable):
                proof = _records(client, node, cluster)
                self.store.put_encryption(proof)
                message = (
                    proof.why
                    or f"{proof.encrypted} encrypted records, {proof.closed_count} of them cannot be"
                    " decrypted with any key"
                )
                if not proof.why:
                    break
        finally:
            self.leave()
        return _unchanged(message)

    def _fresh(self, proof: EncryptionProof | None) -> bool:
        """Return whether the proof can be reused: it succeeded, is within max_age, and no step has run since."""
        if proof is None or proof.why:
            return False
        age = (datetime.now(timezone.utc) - proof.at).total_seconds()
        changed = not self._task.check_mode and any(self.store.steps(since=proof.at))
        return 0 <= age <= float(self._task.args.get("max_age") or 0) and not changed

    def _has_started(self, cluster: Cluster) -> bool:
        """Wait for the etcd members that this run's repairs let start. Return True if a member has begun to answer."""
        is_due = not self._task.check_mode and any(step.state == "done" for step in self.store.steps())
        count = etcd_membership.quorum(cluster)
        if not is_due or not count.possible or etcd_membership.reference(cluster) is not None:
            return False
        members = (cluster.node(name) for name in count.good)
        asked = [
            EtcdClient(self, peer_args(n)) for n in members if n.etcd and not n.etcd.manifest_held and not n.etcd.closed
        ]

        def silent() -> str:
            """Return "" if one of the etcd members answers a read, else the reason to keep waiting."""
            with suppress(AnsibleError, StepRefused):
                if any(each.reads([each.args["peer_endpoint"]], 3)[0].ok for each in asked):
                    return ""
            return "no etcd member answers"

        return bool(asked) and not wait(_START, silent)

    def _keys(self, client: EncryptionClient, node: Node, cluster: Cluster) -> None:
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


def _unchanged(text: str) -> dict[str, Any]:
    return {"changed": False, "msg": text}
