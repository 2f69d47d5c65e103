"""The calendar of a fleet's certificates: a row for each, next expiry first, and who renews it. Pure."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Literal

from ..._diagnose.common.node_gates import expected_down
from ..._diagnose.pki.certificates import is_not_yet_valid, renew_within, renewal_threshold, rotation_is_late
from ..._inspect.pki.certificates import Cert
from ..._inspect.pki.pki import PkiFacts
from ...model import Cluster, Node
from .owner import KUBELET, Owner, of_ca, of_client, of_copy, of_managed, of_other, of_serving, of_shown, unusable

__all__ = ["LAYERS_READ", "Calendar", "Row", "Unknown", "calendar", "days_left"]

Kind = Literal["serving", "client", "ca", "kubeconfig", "user_copy"]
State = Literal["ok", "near", "expired", "not_yet_valid", "unreadable"]

LAYERS_READ = ("pki", "kubelet")
_Place = tuple[Cert, Owner, bool]  # a certificate, who renews it, and whether the cluster relies on it
_WHAT = {"pki": "control plane certificates and kubeconfigs", "kubelet": "kubelet certificates"}
_SERVING = ("apiserver", "etcd-server", "etcd-peer", "kubelet-serving")


@dataclass(frozen=True)
class Row:
    """One certificate in one place."""

    node: str
    # The certificate's file, or ip:port if it was seen only in a handshake.
    path: str
    # kubeadm's name, kubelet-client, kubelet-serving, "<component> <flag>", or the path.
    name: str
    # RFC 4514; empty if nothing could be read.
    subject: str
    kind: Kind
    # RFC 4514.
    issuer: str
    # The name of the node's CA that signed the certificate, or empty.
    signed_by: str
    not_before: datetime | None
    not_after: datetime | None
    days_left: int | None
    state: State
    # Why the certificate cannot be used or read, or empty.
    reason: str
    # renew-certificates.yml | repair-kubelet.yml | kubelet | operator.
    renewed_by: str
    # Why the renewal falls to renewed_by.
    because: str
    # The cluster relies on the certificate, and it is expired, not valid yet, unusable or unreadable.
    critical: bool
    # The hash of the DER certificate, in hex.
    sha256: str
    # Whether anything in the cluster fails when the certificate expires.
    relied_on: bool


@dataclass(frozen=True)
class Unknown:
    """What could not be inspected."""

    node: str
    what: str
    why: str
    # False if the gap does not fail the run, as for a node that --limit excludes.
    critical: bool


@dataclass(frozen=True)
class Calendar:
    """All certificates of a cluster at one moment, and what could not be inspected."""

    now: datetime
    within: timedelta
    nodes: tuple[Node, ...]
    rows: tuple[Row, ...]
    unknown: tuple[Unknown, ...]


def calendar(cluster: Cluster, inventory: Iterable[str]) -> Calendar:
    """Build the certificate calendar. Hosts of `inventory` that were not inspected are listed as unknown."""
    within = renew_within(cluster)
    rows: dict[tuple[str, str, str], Row] = {}
    for node in cluster.hosts:
        for row in _rows(node, cluster, within):
            rows.setdefault((row.node, row.path, row.sha256), row)  # the kubelet's CA is often the control plane's
    unknown = [each for node in cluster.hosts for each in _unknown(node)]
    seen = {node.name for node in cluster.hosts}
    down = expected_down(cluster.settings)
    unknown += [
        Unknown(name, "all certificates", "expected down" if name in down else "excluded by --limit", False)
        for name in inventory
        if name not in seen
    ]
    return Calendar(cluster.now, within, cluster.hosts, tuple(sorted(rows.values(), key=_expiry_order)), tuple(unknown))


def days_left(ends: datetime, now: datetime) -> int:
    """Return the whole days until `ends`, rounded down: -1 means expired less than a day ago."""
    return math.floor((ends - now) / timedelta(days=1))


def _expiry_order(row: Row) -> tuple[str, str, str]:
    """Return the key that sorts rows by expiry. Unknown dates come first: they may have passed."""
    return (row.not_after.isoformat() if row.not_after else "", row.node, row.path)


def _unknown(node: Node) -> Iterator[Unknown]:
    """Yield what could not be inspected on the node, with the reason."""
    if not node.reachable:
        yield Unknown(node.name, "all certificates", node.why, True)
        return
    for layer in LAYERS_READ:
        state = node.sections.get(layer, "not inspected")
        # A host of an external etcd may have no kubelet.
        if state != "ok" or (getattr(node, layer) is None and node.groups != ("etcd",)):
            why = "the inspection took too long" if state == "timeout" else state
            yield Unknown(node.name, _WHAT[layer], why, True)
    if (node.is_master or "etcd" in node.groups) and node.pki is not None and not node.pki.openssl:
        yield Unknown(
            node.name, "whether keys match, and which certificates are served", "there is no openssl on the node", False
        )


def _rows(node: Node, cluster: Cluster, within: timedelta) -> Iterator[Row]:
    places = (*_control_plane(node, cluster), *_kubelet(node, cluster))
    for cert, owner, relied_on in places:
        state, reason = _state(cert, cluster.now, within, owner)
        ends = cert.not_after
        yield Row(
            node=node.name,
            path=cert.path,
            name=cert.name,
            subject=cert.subject,
            kind=_kind(cert),
            issuer=cert.issuer,
            signed_by=cert.signed_by,
            not_before=cert.not_before,
            not_after=ends,
            days_left=days_left(ends, cluster.now) if ends else None,
            state=state,
            reason=reason,
            renewed_by=owner.who,
            because=owner.why,
            critical=relied_on and state in ("expired", "not_yet_valid", "unreadable"),
            sha256=cert.sha256,
            relied_on=relied_on,
        )


def _control_plane(node: Node, cluster: Cluster) -> Iterator[_Place]:
    """Yield the certificates of the node's pki layer, including kubeconfigs in home directories, even on workers."""
    if node.pki is None:
        return
    for cert in filter(_is_certificate, node.pki.certs):
        if cert.kind == "ca":
            yield cert, of_ca(first=True), True
        elif cert.kind == "user_kubeconfig":
            yield cert, of_copy(cert, node, cluster), False
        else:
            yield cert, of_managed(cert, node, cluster), True
    yield from ((cert, of_other(cert), cert.state != "in_image") for cert in filter(_is_certificate, node.pki.others))
    yield from ((cert, of_ca(first=False), False) for cert in node.pki.bundled)
    yield from _shown(node.pki)


def _kubelet(node: Node, cluster: Cluster) -> Iterator[_Place]:
    """Yield the kubelet's client, serving and CA certificates."""
    kubelet = node.kubelet
    if kubelet is None or kubelet.load == "not-found":
        return
    # A kubelet without a client certificate logs in by token or plugin.
    if kubelet.client is not None and (kubelet.kubeconfig_problem or kubelet.kubeconfig_cert):
        yield replace(kubelet.client, name="kubelet-client"), of_client(kubelet.client, kubelet, cluster), True
    if kubelet.serving is not None:
        # No client verifies a kubelet's self-signed certificate.
        yield kubelet.serving, of_serving(kubelet, cluster), kubelet.serving_by != "itself"
    if kubelet.ca is not None:
        yield kubelet.ca, of_ca(first=True), True
    yield from ((cert, of_ca(first=False), False) for cert in kubelet.ca_others)


def _is_certificate(cert: Cert) -> bool:
    """Tell whether the entry is, or should be, a certificate. A kubeconfig with a token or plugin has none."""
    return cert.state != "ok" or bool(cert.sha256)


def _shown(facts: PkiFacts) -> Iterator[_Place]:
    """Yield the certificates that processes still serve although their files have changed."""
    for served in facts.served:
        file = facts.cert(served.file)
        if file is None or not served.sha256 or not file.sha256 or served.sha256 == file.sha256:
            continue
        name, usages = f"shown by {served.component}", ("serverAuth",)
        yield (
            Cert(name, served.address, "pair", "ok", not_after=served.not_after, sha256=served.sha256, usages=usages),
            of_shown(served),
            True,
        )


def _state(cert: Cert, now: datetime, within: timedelta, owner: Owner) -> tuple[State, str]:
    """Return the certificate's state, and the reason if it is unusable or not yet valid."""
    reason = unusable(cert)
    if cert.expired(now):
        return "expired", reason
    if reason:
        return "unreadable", reason
    if is_not_yet_valid(cert, now):
        return "not_yet_valid", f"it is not valid before {cert.not_before:%Y-%m-%d %H:%M} UTC"
    if cert.not_after is None or cert.not_after - now > renewal_threshold(cert, within):
        return "ok", ""
    on_time = owner.who == KUBELET and not rotation_is_late(cert, now)
    return ("ok" if on_time else "near"), ""


def _kind(cert: Cert) -> Kind:
    if cert.kind == "ca":
        return "ca"
    if cert.kind == "kubeconfig":
        return "kubeconfig"
    if cert.kind == "user_kubeconfig":
        return "user_copy"
    if cert.usages:
        return "serving" if "serverAuth" in cert.usages else "client"
    serving = cert.name in _SERVING or " --tls-" in cert.name
    return "serving" if serving else "client"
