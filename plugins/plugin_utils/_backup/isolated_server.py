"""The flags and files of the API server that proves a backup. They are the saved ones, except for those named here."""

from __future__ import annotations

import base64
import posixpath
import secrets
from contextlib import suppress
from dataclasses import dataclass, field
from datetime import datetime, timezone

from .._diagnose.common.named import values_of
from .._inspect.text.flags import flag_value
from .commands import Command
from .index import is_plain_path

with suppress(ImportError):  # ansible-core depends on it; only ansible-test imports this file without
    from cryptography import x509
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import rsa

__all__ = ["Login", "encryption_of", "new_login", "server_args"]

_NAME = "trial.invalid"  # backup_test_restore.sh has this name, and the ports below
_OWN = "/.trial"
_REPLACED = {
    # Only the test restore's etcd, and no address of the node.
    "etcd-servers": "http://127.0.0.1:23800",
    "bind-address": "127.0.0.1",
    "advertise-address": "127.0.0.1",
    "secure-port": "26443",
    "endpoint-reconciler-type": "none",
    # The cache would hold all objects in memory, and a compaction would end a long list.
    "watch-cache": "false",
    "etcd-compaction-interval": "0",
    # The policy is still read, but no request is logged.
    "audit-log-path": "",
    "token-auth-file": f"{_OWN}/tokens",
}
_DROPPED = (
    *("etcd-servers-overrides", "insecure-bind-address", "address", "peer-advertise-ip"),
    *("audit-webhook-mode", "goaway-chance", "livez-grace-period"),
    *("alsologtostderr", "log-dir", "log-file", "logging-format", "logtostderr", "v", "vmodule"),
)


@dataclass(frozen=True)
class Login:
    """A token and a serving certificate for one test restore. A saved one may have expired, or lack its name."""

    token: str = field(repr=False)
    certificate: bytes
    key: bytes = field(repr=False)


def new_login() -> Login:
    """Make a login that is valid whatever the node's clock shows."""
    key = rsa.generate_private_key(65537, 2048)
    name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, _NAME)])
    since, until = (datetime(year, 1, 1, tzinfo=timezone.utc) for year in (1970, 2100))
    builder = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(), since, until)
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(_NAME)]), critical=False)
    builder = builder.add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
    pem = serialization.Encoding.PEM
    private = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())
    return Login(secrets.token_hex(16), builder.sign(key, hashes.SHA256()).public_bytes(pem), private)


def encryption_of(command: Command) -> bytes:
    """Return the API server's saved encryption configuration, or no bytes."""
    path = flag_value(command.flags, "encryption-provider-config")
    return (command.read(path) if path else None) or b""


def server_args(command: Command, login: Login) -> dict[str, object]:
    """Return the arguments with which backup_test_restore.sh starts this API server."""
    kept = (flag for flag in command.flags if flag.partition("=")[0][2:] not in (*_REPLACED, *_DROPPED))
    own = {**_REPLACED, "tls-sni-cert-key": f"{_OWN}/certificate,{_OWN}/key:{_NAME}"}
    tokens = command.read(flag_value(command.flags, "token-auth-file")) or b""
    files = {
        **command.files(),
        f"{_OWN}/tokens": tokens + f"\n{login.token},trial,trial,system:masters\n".encode(),
        f"{_OWN}/certificate": login.certificate,
        f"{_OWN}/key": login.key,
    }
    return {
        "flags": [flag.replace("\n", " ") for flag in (*kept, *(f"--{name}={value}" for name, value in own.items()))],
        "files": [f"={base64.b64encode(data).decode()} {path}" for path, data in files.items() if is_plain_path(path)],
        "sockets": _sockets(command),
        "token": login.token,
        "certificate": login.certificate.decode(),
    }


def _sockets(command: Command) -> list[str]:
    """Return the sockets of the KMS plugins and of an external signer of tokens, as the API server sees them."""
    named = values_of(encryption_of(command).decode(errors="replace"), "endpoint")
    named.append(flag_value(command.flags, "service-account-signing-endpoint"))
    paths = [posixpath.normpath(path.removeprefix("unix://")) for path in named]
    # /var/run may be a link to /run, which the kernel would follow within the test restore's root.
    paths += [path.removeprefix("/var") for path in paths if path.startswith("/var/run/")]
    return [path for path in dict.fromkeys(paths) if is_plain_path(path)]
