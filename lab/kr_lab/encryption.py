"""Secrets encrypted at rest: an EncryptionConfiguration on every master, before kubeadm makes the first apiserver."""

from __future__ import annotations

import base64
import secrets
from typing import Any

import yaml

from kr_lab.host import LabError, each
from kr_lab.node import node_sh
from kr_lab.state import Lab

__all__ = ["PROVIDERS", "api_server", "check_provider", "configuration", "write_configuration"]

PROVIDERS = ("aescbc", "aesgcm", "secretbox")
# The file has an unusual path on the node on purpose, and a different path in the container.
_HOST = "/data/kubernetes"
_MOUNT = "/etc/kubernetes/encryption"
_FILE = "secrets.conf"


def check_provider(name: str) -> str:
    """Return the name if it is a known provider or empty; else raise LabError."""
    if name and name not in PROVIDERS:
        raise LabError(f"no encryption provider '{name}': {', '.join(PROVIDERS)}")
    return name


def configuration(provider: str, key: bytes) -> str:
    """Return the text of an EncryptionConfiguration with this key."""
    keys = {"keys": [{"name": "key1", "secret": base64.b64encode(key).decode()}]}
    document = {
        "apiVersion": "apiserver.config.k8s.io/v1",
        "kind": "EncryptionConfiguration",
        "resources": [{"resources": ["secrets"], "providers": [{provider: keys}, {"identity": {}}]}],
    }
    return yaml.safe_dump(document, sort_keys=False)


def write_configuration(lab: Lab) -> None:
    """Write a configuration with one new key to every master, for root only. The key is in no command line."""
    text = configuration(lab.encryption, secrets.token_bytes(32))
    script = f"umask 077; mkdir -p {_HOST}; cat > {_HOST}/{_FILE}"
    each(lambda node: node_sh(lab, node, script, stdin=text), [n for n in lab.nodes if n.role == "master"])


def api_server(lab: Lab, listed: bool) -> dict[str, Any]:
    """Return the encryption settings for ClusterConfiguration.apiServer. listed selects v1beta4's argument list."""
    if not lab.encryption:
        return {}
    name, value = "encryption-provider-config", f"{_MOUNT}/{_FILE}"
    volume = {"name": "encryption", "hostPath": _HOST, "mountPath": _MOUNT, "readOnly": True, "pathType": "Directory"}
    return {"extraArgs": [{"name": name, "value": value}] if listed else {name: value}, "extraVolumes": [volume]}
