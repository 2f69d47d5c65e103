"""The manifests and credentials of kube-controller-manager and kube-scheduler. Pure."""

from __future__ import annotations

from datetime import timedelta

from ..._inspect.controllers.controllers import Controller
from ..._inspect.pki.pki import PkiFacts
from ...model import Node

__all__ = ["COMPONENTS", "is_rejected", "lost_manifests", "newer_than_process", "outdated"]

COMPONENTS = ("kube-controller-manager", "kube-scheduler")
_APART = 2  # seconds; a rejected controller logs the rejection every few seconds
_LIFE = timedelta(days=365)  # as kubeadm and this project make them
_BACKDATED = 3600  # seconds by which a certificate may be backdated
_RECENT = 90  # seconds; both try again every few seconds while they are refused


def is_rejected(each: Controller, now: int) -> bool:
    """Return whether the controller runs and has recently logged that the API server rejects its certificate."""
    if not each.started or each.unauthorized_at is None:
        return False
    last = each.unauthorized_at.timestamp()
    # A unit's journal spans processes, and one may start in the same second as its predecessor's last line.
    return now - last <= _RECENT and last >= each.started + _APART


def outdated(each: Controller, pki: PkiFacts | None) -> bool:
    """Return whether the controller runs with an older certificate than its kubeconfig, which it never rereads."""
    return each.renewed or newer_than_process(each, pki) is True


def newer_than_process(each: Controller, pki: PkiFacts | None) -> bool | None:
    """Return whether the kubeconfig's certificate was issued after the controller started, or None if unknown.

    The file's mtime proves nothing: configuration management, a restore or touch can leave the content unchanged.
    """
    if not each.started or each.kubeconfig_state != "ok" or each.kubeconfig_mtime <= each.started:
        return False
    cert = next((c for c in pki.certs if c.path == each.kubeconfig), None) if pki else None
    if pki is None or cert is None or cert.not_before is None or cert.not_after is None:
        return None
    made = int((cert.not_after - _LIFE).timestamp())
    if cert.not_before.timestamp() - _BACKDATED <= made <= each.kubeconfig_mtime + _BACKDATED:
        return made > each.started + _APART
    # With a lifetime other than a year, validity starts at about its creation, or (kubeadm) at the CA's.
    ca = pki.cert("ca")
    begins = int(cert.not_before.timestamp())
    if ca is None or ca.not_before is None or ca.not_before == cert.not_before:
        return None
    if begins <= each.started <= begins + _BACKDATED:
        return None
    return begins > each.started


def lost_manifests(node: Node) -> tuple[str, ...]:
    """Return the controllers that should be static pods of this node, but have no usable manifest."""
    facts, api = node.controllers, node.apiserver
    if facts is None or api is None or api.unit or not (api.present or api.manifest is not None):
        return ()
    torn = {pod.path for pod in node.kubelet.pods if pod.problem} if node.kubelet is not None else set()

    def is_lost(each: Controller | None) -> bool:
        if each is None or each.unit or each.held:
            return each is None
        return each.manifest is None or not each.manifest.usable or each.manifest.path in torn

    return tuple(name for name in COMPONENTS if is_lost(facts.controller(name)))
