"""The node names in the kubelet's earlier files: certificates beside the one in use, and its kubeconfig."""

from __future__ import annotations

import re
from collections.abc import Iterable

from ..pki.certificates import Cert, cert_of_pem
from ..records import FileFact
from ..text.kubeconfig import read_kubeconfig

__all__ = ["NODE_PREFIX", "older_names"]

NODE_PREFIX = "system:node:"
_SELF_MADE = re.compile(r"(.+)@\d+")  # CN of the serving certificate that a kubelet signs itself


def older_names(
    files: Iterable[FileFact], cert_dir: str, clients: Iterable[Cert], kubeconfig: FileFact
) -> tuple[str, ...]:
    """Return "PATH=NAME" for each node name in the kubelet's spare and serving certificates and its kubeconfig."""
    found = [f"{c.path}={_name(c.common_name)}" for c in clients if c.common_name.startswith(NODE_PREFIX)]
    for file in files:
        place, __, base = file.path.rpartition("/")
        if place == cert_dir and file.state == "ok" and (base == "kubelet.crt" or base.startswith("kubelet-server-")):
            name = _name(cert_of_pem(base, "pair", file, "", ()).common_name)
            found += [f"{file.path}={name}"] if name else []
    login = read_kubeconfig(kubeconfig) if kubeconfig.state == "ok" else None
    users = [user.name for user in login.users] if login else []
    found += [f"{kubeconfig.path}={_name(user)}" for user in users if user.startswith(NODE_PREFIX)]
    return tuple(dict.fromkeys(found))


def _name(common: str) -> str:
    """Return the node name in a certificate's common name, or ""."""
    if common.startswith(NODE_PREFIX):
        return common.removeprefix(NODE_PREFIX)
    made = _SELF_MADE.fullmatch(common)
    return made[1].lower() if made else ""
