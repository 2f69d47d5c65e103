"""The files that all control plane nodes have in common: the CAs with their keys, and the service account keys. Pure."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass, replace

from ..._inspect.pki.accounts import Token
from ...model import Cluster, Finding, Node, once
from ..file_problems import FILE_PROBLEMS
from ..unfinished import is_rekeyed
from .certificates import is_key_of_signer
from .identity import ACCOUNTS, CAS, account_files, dispute, has_other, keys_of

__all__ = [
    "SharedFile",
    "damaged",
    "files_of",
    "has_not_loaded",
    "rejected_tokens",
    "retired",
    "system_token_keys",
    "unknown_tokens",
    "with_loaded",
]


@dataclass(frozen=True)
class SharedFile:
    """One of them."""

    name: str  # of a CA, or ACCOUNTS
    role: str  # certificate | key | public
    path: str
    state: str  # ok, or see FILE_PROBLEMS; of a key also mismatch and unknown
    key: str  # public_sha256 of what is in it; empty: nothing, or several

    @property
    def problem(self) -> str:
        """What is wrong with it, as a sentence."""
        words = FILE_PROBLEMS[self.state]
        return f"{self.path} {words if self.role == 'certificate' else words.replace('readable certificate', 'readable key')}"


def files_of(node: Node, name: str) -> tuple[SharedFile, ...]:
    """Without a CA key that the node need not have: kubeadm works without it if certificates are signed elsewhere."""
    if node.pki is None:
        return ()
    if name == ACCOUNTS:
        roles = {"signs": "key", "takes": "public"}
        files = {k.path: k for role in ("takes", "signs") for k in account_files(node, role)}  # one file can be both
        return tuple(SharedFile(name, roles[k.role], k.path, k.state, k.public_sha256) for k in files.values())
    ca = node.pki.cert(name)
    if ca is None:
        return ()
    certificate = SharedFile(name, "certificate", ca.path, ca.state, ca.public_sha256)
    state = ca.key_state if ca.state == "ok" or not ca.key_sha256 else "ok"
    if (state == "missing" and ca.key_path != node.pki.signing_key) or is_key_of_signer(ca, node):
        return (certificate,)
    return certificate, SharedFile(name, "key", ca.key_path, state, ca.key_sha256)


def damaged(node: Node) -> tuple[SharedFile, ...]:
    """Those that cannot be used. A pod may see a file under another path, so it is only missing from a directory that is known."""
    certs = node.pki.certs if node.pki is not None else ()
    known = {c.path.rpartition("/")[0] for c in certs if c.state == "ok" or (c.name, c.state) == ("ca", "missing")}
    files = (
        file
        for name in (*CAS, ACCOUNTS)
        for file in files_of(node, name)
        if file.state not in ("ok", "unknown", "mismatch")
    )
    return tuple(
        f for f in files if f.state != "missing" or f.role == "certificate" or f.path.rpartition("/")[0] in known
    )


@once
def retired(cluster: Cluster) -> frozenset[str]:
    """The wrong service account keys (public_sha256), and the keys and CA certificates (sha256) that repairs have replaced."""
    found = {key for m in cluster.masters if m.pki is not None for key in m.pki.retired}
    if is_rekeyed(cluster):
        found |= system_token_keys(cluster)
    proof = dispute(cluster, ACCOUNTS)
    if proof is not None and proof.key:
        wrong = (m for m in cluster.masters if has_other(m, ACCOUNTS, proof.key))
        return frozenset(found.union(*(keys_of(m, ACCOUNTS) for m in wrong)) - {proof.key})
    in_use = {key for m in cluster.masters for key in keys_of(m, ACCOUNTS)}  # again, after an undo
    return frozenset(found - in_use - {c.sha256 for m in cluster.masters if m.pki is not None for c in m.pki.certs})


def system_token_keys(cluster: Cluster) -> set[str]:
    """The keys that have signed the tokens of pods in kube-system. Other pods may have tokens for another cluster."""
    tokens = (token for node in cluster.nodes if node.pki is not None for token in node.pki.tokens)
    return {token.key for token in tokens if token.pod.startswith("kube-system/")}


def rejected_tokens(node: Node, cluster: Cluster) -> tuple[Token, ...]:
    """Tokens of its pods that such a key has signed. Those of other unknown keys may be for another cluster."""
    return tuple(token for token in (node.pki.tokens if node.pki is not None else ()) if token.key in retired(cluster))


def unknown_tokens(node: Node, cluster: Cluster) -> tuple[Token, ...]:
    """Tokens of its pods in kube-system whose key is in no file of a control plane node. None unless all these files were read."""
    known = _account_keys(cluster)
    tokens = node.pki.tokens if node.pki is not None and known else ()
    return tuple(token for token in tokens if token.pod.startswith("kube-system/") and token.key not in known)


@once
def _account_keys(cluster: Cluster) -> frozenset[str]:
    keys = frozenset(k.public_sha256 for m in cluster.masters for k in account_files(m))
    is_complete = "" not in keys and all(account_files(m, "takes") for m in cluster.masters)
    return keys | retired(cluster) if keys and is_complete else frozenset()


def has_not_loaded(*components: str) -> Callable[[Finding, Node, Cluster], bool]:
    """Whether a finding pki.keys_not_loaded is about one of these components."""
    return lambda finding, node, cluster: finding.about in components


def with_loaded(node: Node, components: Collection[str]) -> Node:
    """The effect of their restart."""
    left = tuple(name for name in (node.pki.not_loaded if node.pki else ()) if name not in components)
    return replace(node, pki=replace(node.pki, not_loaded=left)) if node.pki is not None else node
