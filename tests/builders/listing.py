"""A control plane node whose API server is a function of the test, asked by the real sh and the real curl over TLS."""

from __future__ import annotations

import base64
import socket
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import parse_qsl

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section
from builders.probe_functions import probe_output, probe_section
from builders.tls_api import Authority, tls_server

__all__ = ["Lister", "Reply", "Request", "listing"]


@dataclass(frozen=True)
class Request:
    """A GET."""

    path: str
    query: dict[str, str]
    accept: str = ""


@dataclass(frozen=True)
class Reply:
    """What is sent. lost: so many more bytes are promised, and the connection is closed instead."""

    code: int
    body: bytes
    headers: dict[str, str] = field(default_factory=dict)
    lost: int = 0


@dataclass
class Lister:
    """The node m1. It connects to nothing that an answer names."""

    folder: Path
    answer: Callable[[Request], Reply]
    port: int = 0
    asked: list[Request] = field(default_factory=list)
    connections: int = 0

    def _script(self, words: str) -> str:
        flags = f"--advertise-address=127.0.0.1 --secure-port={self.port} --client-ca-file={self.folder}/ca.crt"
        return (
            f"APISERVER_TEXT='{flags} --authorization-mode=Node,RBAC' KUBELET_TEXT=--hostname-override=m1 ETCD_TEXT=\n"
            f"KR_CONF_DIR='{self.folder}' KR_PKI='{self.folder}' KR_SILENT= CONF='{self.folder}/admin.conf'\n"
            "KR_ADMIN_CONF=$CONF\n"
            "kr_proxy_server() { :; }; kr_kubelets() { :; }; kr_kubelet_api_errors() { :; }\n"
            f"kr_own_api\n{words}"
        )

    def output(self, shell: list[str], words: str, *path: Path) -> list[str]:
        """The lines that these words of the probe print; $CONF is its kubeconfig."""
        return probe_output(shell, self._script(words), *path).splitlines()

    def section(self, shell: list[str], words: str) -> Section:
        """The same, as a section."""
        return probe_section(shell, self._script(words))


@contextmanager
def listing(folder: Path, answer: Callable[[Request], Reply]) -> Iterator[Lister]:
    """Its key is inside its kubeconfig, as kubeadm has it: curl can read that for one connection only."""
    lister, ca = Lister(folder, answer), Authority("kubernetes")

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"

        def log_message(self, format: str, *args: Any) -> None:
            """Quiet."""

        def handle(self) -> None:
            lister.connections += 1
            self.connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with suppress(OSError):  # what follows a list with more pages is not waited for
                super().handle()

        def do_GET(self) -> None:
            path, __, query = self.path.partition("?")
            request = Request(path, dict(parse_qsl(query)), self.headers["Accept"])
            lister.asked.append(request)
            reply = lister.answer(request)
            self.send_response(reply.code)
            for header in {**reply.headers, "Content-Length": str(len(reply.body) + reply.lost)}.items():
                self.send_header(*header)
            self.end_headers()
            self.wfile.write(reply.body)
            self.close_connection = bool(reply.lost)

    crt, key = (base64.b64encode(part.encode()).decode() for part in ca.sign("admin"))
    user = f"users:\n- user:\n    client-certificate-data: {crt}\n    client-key-data: {key}\n"
    (folder / "admin.conf").write_text(user)
    (folder / "ca.crt").write_text(ca.pem)
    (folder / "served.pem").write_text("".join(ca.sign("kube-apiserver", "127.0.0.1")))
    with tls_server(Handler, ("127.0.0.1", 0), folder / "served.pem", folder / "ca.crt") as lister.port:
        yield lister
