"""Which API servers work. Pure."""

from __future__ import annotations

from ..._inspect.etcd.etcd import EtcdFacts
from ...model import Cluster, Node, once
from ..common.failure_rules import search
from .etcd_servers import asks_others_too

__all__ = ["has_new_certificate", "is_serving", "serving", "waits_for_etcd"]

_STARTING = 60  # seconds; without etcd, kube-apiserver exits after about 20


@once
def serving(cluster: Cluster) -> tuple[Node, ...]:
    """Return the masters whose API server works."""
    return tuple(master for master in cluster.masters if master.reachable and is_serving(master, cluster))


def is_serving(master: Node, cluster: Cluster) -> bool:
    """Return whether the master's API server is ready, or may be.

    A server that rejects anonymous health requests does so also while etcd is down. It counts as working unless every
    etcd member that it uses is known to have failed.
    """
    api = master.apiserver
    return api is not None and api.serves and (api.readyz == 200 or not _has_no_etcd(master, cluster))


def has_new_certificate(master: Node, since: int) -> bool:
    """Return whether the certificate of the master's API server was replaced after that time of the node.

    The server loads a new certificate without a restart. Its clients try again within seconds.
    """
    cert = master.pki.cert("apiserver") if master.pki is not None else None
    return cert is not None and master.apiserver is not None and since <= cert.mtime <= master.apiserver.now


def waits_for_etcd(master: Node, cluster: Cluster) -> bool:
    """Return whether the master's API server has just started and cannot answer because its etcd is down.

    An older server that is silent may only be overloaded, like its etcd.
    """
    api = master.apiserver
    if api is None or api.readyz or not api.started:
        return False
    return 0 <= api.now - api.started < _STARTING and _has_no_etcd(master, cluster)


def _has_no_etcd(master: Node, cluster: Cluster) -> bool:
    """Return whether all etcd members that this master's API server may use are known to have failed."""
    uses_own = master.etcd is not None and master.etcd.here and not asks_others_too(master)
    hosts = (master,) if uses_own else cluster.etcd_hosts
    members = [host.etcd for host in hosts if host.etcd is None or host.etcd.here]
    return bool(members) and all(map(_has_failed, members))


def _has_failed(member: EtcdFacts | None) -> bool:
    """Return whether the etcd member is known to be down or to fail linearizable reads."""
    if member is None:
        return False
    if member.listening is False:
        return True
    if member.status is not None or member.closed:
        return member.linearizable is False
    # A member that has started without a quorum listens, and leaves each question unanswered.
    return (
        bool(member.asked_with) and not member.linearizable and not search(member.ask_error, "may_be_our_certificate")
    )
