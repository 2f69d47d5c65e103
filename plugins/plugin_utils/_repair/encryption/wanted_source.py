"""The node whose encryption configuration the operator wants the others to get. Pure."""

from __future__ import annotations

from ..._diagnose.encryption.encryption import covers, meaning, proven_config
from ..._inspect.encryption.encryption import Candidate
from ...model import Cluster, Node
from ..registry import Refuse

__all__ = ["SOURCE", "check_source", "wanted_source"]

SOURCE = "kuberevive_encryption_source"
_WHERE = f"source ({SOURCE})"


def wanted_source(proven: Candidate, cluster: Cluster) -> Candidate:
    """Return the named node's file in the place of the proven one. Refuse unless both mean the same."""
    if not cluster.settings.get(SOURCE) or cluster.encryption is None:
        return proven
    host, proof = _host(cluster), cluster.encryption
    if proven.host == host:
        return proven
    own = next((each for each in proof.candidates if each.host == host and each.current and each.rules), None)
    if own is not None and meaning(own.rules) == meaning(proven.rules):
        return own
    if own is None:
        problem = "which has no configuration that could be read"
    elif lost := sum(records.count for records in proof.opened if not covers(own.rules, [records])):
        problem = f"whose configuration lacks the key of {lost} records in etcd"
    else:
        problem = "whose configuration is not the one that the records in etcd prove"
    raise Refuse(f"{_WHERE} names {host}, {problem}: leave the option out, to use {proven.path} of {proven.host}")


def check_source(node: Node, cluster: Cluster) -> str:
    """Refuse a wrong source, even on a node that needs no repair. A right one never leaves a repair out."""
    _host(cluster)
    if (proven := proven_config(cluster).candidate) is not None:
        wanted_source(proven, cluster)
    return ""


def _host(cluster: Cluster) -> str:
    word = str(cluster.settings[SOURCE]).strip()
    names = [node.name for node in (*cluster.nodes, *cluster.unseen) if node.is_master]
    found = [name for name in names if name == word] or [name for name in names if name.lower() == word.lower()]
    if len(found) != 1:
        raise Refuse(f"{_WHERE} is {word!r}, which is no control plane node: write one of {', '.join(names)}")
    return found[0]
