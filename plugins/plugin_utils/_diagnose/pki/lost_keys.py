"""CAs and service account keys that no control plane node has any more, and where copies of them were found. Pure."""

from __future__ import annotations

from ..._inspect.pki.certificates import Cert, embedded_cas
from ...model import Cluster, once
from .identity import ACCOUNTS, keys_of
from .shared_keys import files_of, retired, system_token_keys

__all__ = ["TO_NEW", "TO_OLD", "UNSEARCHED", "copy_of", "replaced_account_key", "trusted_cas", "wanted_key"]

TO_OLD, TO_NEW = "pki.old_keys", "pki.new_keys"  # consents
UNSEARCHED = "unsearched"  # in Cluster.found_keys, in place of a key: the places whose search has run out of time


@once
def trusted_cas(cluster: Cluster) -> dict[str, Cert]:
    """Return the CA certificates that kubelets trust, by public key."""
    kubelets = [node.kubelet for node in cluster.nodes if node.kubelet is not None]
    found = [ca for each in kubelets for ca in (each.ca, *embedded_cas(each.kubeconfig_authority))]
    return {ca.public_sha256: ca for ca in found if ca is not None and ca.state == "ok"}


def replaced_account_key(cluster: Cluster) -> str:
    """Return the key that signed tokens of system pods and that no master has; "" unless there is exactly one."""
    known = retired(cluster).union(*(keys_of(master, ACCOUNTS) for master in cluster.masters))
    return _only(system_token_keys(cluster) - known)


def wanted_key(cluster: Cluster, name: str) -> str:
    """Return the public key that a CA, or ACCOUNTS, should have, or "" if it is unknown.

    The remaining files decide, or else the kubelets and tokens that rely on the key.
    """
    left = {each.key for m in cluster.masters for each in files_of(m, name) if each.key and each.state == "ok"}
    if left:
        return _only(left)
    return _only(system_token_keys(cluster) if name == ACCOUNTS else set(trusted_cas(cluster) if name == "ca" else ()))


def _only(keys: set[str]) -> str:
    """Return the key if there is exactly one, else ""."""
    return next(iter(keys)) if len(keys) == 1 else ""


def copy_of(cluster: Cluster, key: str) -> tuple[str, str] | None:
    """Return the host and path where the private half of that key was found, or None."""
    return next(((host, found[key]) for host, found in cluster.found_keys.items() if key in found), None)
