"""The CAs that aggregated API servers trust, compared with those on the control plane nodes. Pure."""

from __future__ import annotations

from ..._inspect.rbac.rbac import AuthConfig
from ...model import Cluster

__all__ = ["lost_authorities", "missing_authorities"]

_AUTH_KEYS = ("client-ca-file", "requestheader-client-ca-file")


def missing_authorities(cluster: Cluster, config: AuthConfig) -> tuple[str, ...]:
    """Return the CA entries that the ConfigMap lacks entirely. A running kube-apiserver adds them within a minute."""
    lost = lost_authorities(cluster, config)
    return tuple(key for key in _AUTH_KEYS if key not in config.keys and key in lost)


def lost_authorities(cluster: Cluster, config: AuthConfig) -> dict[str, str]:
    """Map each entry of the ConfigMap that lacks a master's CA to a line of evidence."""
    lost = {}
    places = ((_AUTH_KEYS[0], "ca", config.client_cas), (_AUTH_KEYS[1], "front-proxy-ca", config.front_proxy_cas))
    for key, name, held in places:
        for master in cluster.masters:
            cert = master.pki.cert(name) if master.pki else None
            if cert is not None and cert.sha256 and cert.sha256 not in held:
                lost[key] = f"{cert.path} of {master.name} is not in it"
    return lost
