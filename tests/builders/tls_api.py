"""Small API servers with real TLS: who signed what they show, and for which names, is the test's to say."""

from __future__ import annotations

import shutil
import ssl
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from datetime import datetime, timedelta, timezone
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from ipaddress import ip_address
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

__all__ = ["Authority", "nss_curl", "serving", "tls_server"]

_NSS = """\
case "$*" in -V) echo "curl 7.29.0 libcurl/7.29.0 BUILT zlib/1.2.7"; exit ;; esac
n=$#
while [ "$n" -gt 0 ]; do
  case $1 in
    --cert | --key) if [ -f "$2" ]; then set -- "$@" "$1" "$2"; fi; shift 2; n=$((n - 2)) ;;
    *) set -- "$@" "$1"; shift; n=$((n - 1)) ;;
  esac
done
exec CURL "$@"
"""


@dataclass
class Authority:
    """A CA, signed by itself or by another."""

    name: str
    by: Authority | None = None

    def __post_init__(self) -> None:
        self.key = ec.generate_private_key(ec.SECP256R1())
        self.cert = self._built(self.name, self.key.public_key(), (), self.by or self, ca=True)
        self.pem = self.cert.public_bytes(serialization.Encoding.PEM).decode()

    def sign(self, name: str, *sans: str, hours: float = 1) -> tuple[str, str]:
        """(certificate, key) in PEM for these names and addresses."""
        key = ec.generate_private_key(ec.SECP256R1())
        cert = self._built(name, key.public_key(), sans, self, hours=hours)
        plain = key.private_bytes(
            serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
        )
        return cert.public_bytes(serialization.Encoding.PEM).decode(), plain.decode()

    @staticmethod
    def _built(
        name: str, public: Any, sans: tuple[str, ...], by: Authority, ca: bool = False, hours: float = 1
    ) -> x509.Certificate:
        now = datetime.now(timezone.utc)
        issuer = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, by.name)])
        names = [x509.DNSName(s) if s[0].isalpha() or s[0] == "*" else x509.IPAddress(ip_address(s)) for s in sans]
        built = (
            x509.CertificateBuilder()
            .subject_name(x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, name)]))
            .issuer_name(issuer)
            .public_key(public)
            .serial_number(x509.random_serial_number())
            .not_valid_before(now - timedelta(hours=1))
            .not_valid_after(now + timedelta(hours=hours))
            .add_extension(x509.BasicConstraints(ca=ca, path_length=None), critical=True)
        )
        if names:
            built = built.add_extension(x509.SubjectAlternativeName(names), critical=False)
        return built.sign(by.key, hashes.SHA256())


@contextmanager
def serving(
    folder: Path,
    pair: tuple[str, str],
    answers: dict[str, tuple[int, str]],
    clients: str,
    at: str = "127.0.0.1",
    port: int = 0,
    closed: tuple[str, ...] = ("/api",),
) -> Iterator[int]:
    """Serve these paths, ignoring queries, and yield the port. Closed paths need a client certificate."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"  # what is read from a pipe is there for one connection

        def log_message(self, format: str, *args: Any) -> None:
            """Quiet."""

        def do_GET(self) -> None:
            path = self.path.partition("?")[0]
            code, text = answers.get(path, (404, "{}"))
            if path.startswith(closed) and not self.connection.getpeercert():
                code, text = 403, '{"kind":"Status","message":"User \\"system:anonymous\\" cannot list"}'
            self.send_response(code)
            self.send_header("Content-Length", str(len(text)))
            self.end_headers()
            self.wfile.write(text.encode())

    (folder / f"served-{at}.pem").write_text("".join(pair))
    (folder / "clients.pem").write_text(clients)
    with tls_server(Handler, (at, port), folder / f"served-{at}.pem", folder / "clients.pem") as bound:
        yield bound


@contextmanager
def tls_server(
    handler: type[BaseHTTPRequestHandler], address: tuple[str, int], pair: Path, clients: Path
) -> Iterator[int]:
    """Yields its port. pair: its certificate and key; clients: the CA of theirs, which are optional."""
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH, cafile=clients)
    context.verify_mode = ssl.CERT_OPTIONAL
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # Python 3.13 wants key identifiers; kube-apiserver does not
    context.load_cert_chain(pair)
    server = ThreadingHTTPServer(address, handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    try:
        yield server.server_address[1]
    finally:
        server.shutdown()
        server.server_close()


def nss_curl(folder: Path, built: str = "NSS/3.53.1") -> Path:
    """Return a directory with a curl that silently ignores a certificate or key that is not a regular file."""
    (folder / "bin").mkdir(exist_ok=True)
    curl = folder / "bin" / "curl"
    curl.write_text("#!/bin/sh\n" + _NSS.replace("BUILT", built).replace("CURL", str(shutil.which("curl"))))
    curl.chmod(0o755)
    return folder / "bin"
