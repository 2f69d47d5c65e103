"""The files that all control plane nodes share: the CAs with their keys, and the service account keys. Pure."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import dataclass, replace

from ..._inspect.pki.accounts import Token
from ...model import Cluster, Finding, Node, once
from ..common.file_problems import FILE_PROBLEMS
from ..common.unfinished import is_rekeyed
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
    """A CA certificate, CA key or service account key file on one node."""

    # the CA's name, or ACCOUNTS
    name: str
    # certificate | key | public
    role: str
    path: str
    # ok, or see FILE_PROBLEMS; of a key also mismatch and unknown
    state: str
    # public_sha256 of the content; empty if the file has no key, or several
    key: str

    @property
    def problem(self) -> str:
        """Return a sentence that says what is wrong with the file."""
        words = FILE_PROBLEMS[self.state]
        return (
            f"{self.path} "
            f"{words if self.role == 'certificate' else words.replace('readable certificate', 'readable key')}"
        )


def files_of(node: Node, name: str) -> tuple[SharedFile, ...]:
    """Return the node's files of the named CA, or of ACCOUNTS.

    A CA key that the node need not have is left out: kubeadm works without it if certificates are signed elsewhere.
    """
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
    """Return the node's shared files that are unusable.

    A pod may see a key under another path, so a key only counts as missing in a directory known to hold certificates.
    """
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
    """Return the hashes of wrong service account keys, and of the keys and CA certificates that repairs replaced.

    Keys are given by public_sha256, certificates by sha256.
    """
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
    """Return the keys that signed the tokens of pods in kube-system. Other pods' tokens may be for another cluster."""
    tokens = (token for node in cluster.nodes if node.pki is not None for token in node.pki.tokens)
    return {token.key for token in tokens if token.pod.startswith("kube-system/")}


def rejected_tokens(node: Node, cluster: Cluster) -> tuple[Token, ...]:
    """Return the node's pod tokens that a retired key signed. Tokens of unknown keys may be for another cluster."""
    return tuple(token for token in (node.pki.tokens if node.pki is not None else ()) if token.key in retired(cluster))


def unknown_tokens(node: Node, cluster: Cluster) -> tuple[Token, ...]:
    """Return the node's kube-system tokens whose key no master has; () unless all masters' keys were read."""
    known = _account_keys(cluster)
    tokens = node.pki.tokens if node.pki is not None and known else ()
    return tuple(token for token in tokens if token.pod.startswith("kube-system/") and token.key not in known)


@once
def _account_keys(cluster: Cluster) -> frozenset[str]:
    """Return all current and retired service account keys, or none unless all masters' keys were read."""
    keys = frozenset(k.public_sha256 for m in cluster.masters for k in account_files(m))
    is_complete = "" not in keys and all(account_files(m, "takes") for m in cluster.masters)
    return keys | retired(cluster) if keys and is_complete else frozenset()


def has_not_loaded(*components: str) -> Callable[[Finding, Node, Cluster], bool]:
    """Return a predicate that tests whether a pki.keys_not_loaded finding is about one of these components."""
    return lambda finding, node, cluster: finding.about in components


def with_loaded(node: Node, components: Collection[str]) -> Node:
    """Predict the node's facts after these components have restarted and loaded their keys."""
    left = tuple(name for name in (node.pki.not_loaded if node.pki else ()) if name not in components)
    return replace(node, pki=replace(node.pki, not_loaded=left)) if node.pki is not None else node
