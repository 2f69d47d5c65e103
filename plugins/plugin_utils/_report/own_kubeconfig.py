"""Whether the operator's own kubeconfig, on the machine that runs the playbooks, still gets into this cluster."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

from .._inspect.pki.certificates import fingerprints, load_pems
from .._inspect.records import FileFact
from .._inspect.text.kubeconfig import Kubeconfig, decoded, read_kubeconfig
from .._run.rerun import mention
from ..model import Cluster

__all__ = ["expired_kubeconfigs"]


def expired_kubeconfigs(cluster: Cluster, environment: Mapping[str, str]) -> list[str]:
    """Return a warning for each local kubeconfig context whose client certificate for this cluster has expired."""
    authorities = {ca.sha256 for node in cluster.masters if node.pki and (ca := node.pki.cert("ca"))}
    paths = (environment.get("KUBECONFIG") or "~/.kube/config").split(os.pathsep)
    return [
        f"{path} on this machine: the certificate of context {name} for this cluster "
        f"expired at {ended:%Y-%m-%d %H:%M} UTC. "
        f"{mention('fetch-kubeconfig')} writes a new kubeconfig."
        for path in paths
        if path
        for name, authority, ended in _contexts(Path(path).expanduser())
        if authority in authorities and ended <= cluster.now
    ]


def _contexts(path: Path) -> Iterator[tuple[str, str, Any]]:
    """Yield (name, CA's SHA-256, client certificate's expiry) for each context that embeds both certificates."""
    try:
        file = FileFact(str(path), "ok", content=path.read_text(encoding="utf-8"))
    except (OSError, ValueError):
        return
    for name in (read_kubeconfig(file) or Kubeconfig()).contexts:
        config = read_kubeconfig(file, name) or Kubeconfig()
        authority, client = fingerprints(decoded(config.authority)), load_pems(config.user.pem)
        if authority and client:
            yield name, authority[0], client[0].not_valid_after_utc
