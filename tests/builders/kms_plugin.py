"""A KMS plugin for tests: as much of gRPC over HTTP/2 as kube-apiserver and curl need. Its cipher is a prefix."""

from __future__ import annotations

import socketserver
import threading
from contextlib import contextmanager, suppress

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded, fields

__all__ = ["WRAPPED", "kms_plugin"]

WRAPPED = b"wrapped:"
_NOTE = coded(1, b"a.example.com") + coded(2, b"1")
_DATA, _HEADERS, _SETTINGS, _PING, _WINDOW = 0, 1, 4, 6, 8


def _answer(request: bytes) -> bytes:
    """The fields of a request show its method, so no header is decoded."""
    said = {number: request[slice(*span)] for number, span, _ in fields(request, (5, len(request)))}
    if not said:
        return coded(1, b"v2") + coded(2, b"ok") + coded(3, b"k1")
    if said[1] == b"v1beta1":
        data = said.get(2)
        return coded(1, said[1] if not data else data[len(WRAPPED) :] if data.startswith(WRAPPED) else WRAPPED + data)
    if 3 in said:
        return coded(1, said[1][len(WRAPPED) :]) if (said[3], said.get(4)) == (b"k1", _NOTE) else b""
    return coded(1, WRAPPED + said[1]) + coded(2, b"k1") + coded(3, _NOTE)


class _Connection(socketserver.StreamRequestHandler):
    def send(self, kind, flags, stream=bytes(4), body=b""):
        self.wfile.write(len(body).to_bytes(3, "big") + bytes((kind, flags)) + stream + body)

    def handle(self):
        with suppress(ConnectionError):
            self.rfile.read(24)
            self.send(_SETTINGS, 0)
            self.send(_WINDOW, 0, body=(1 << 30).to_bytes(4, "big"))
            while head := self.rfile.read(9):
                kind, flags, stream = head[3], head[4], head[5:]
                body = self.rfile.read(int.from_bytes(head[:3], "big"))
                if kind in (_SETTINGS, _PING) and not flags:
                    self.send(kind, 1, body=body * (kind == _PING))
                elif kind == _DATA and body:
                    answer = _answer(body)
                    self.send(_HEADERS, 4, stream, b"\x88\0\x0ccontent-type\x10application/grpc")
                    self.send(_DATA, 0, stream, len(answer).to_bytes(5, "big") + answer)
                    self.send(_HEADERS, 5, stream, b"\0\x0bgrpc-status\x010")


@contextmanager
def kms_plugin(path):
    with socketserver.ThreadingUnixStreamServer(str(path), _Connection) as server:
        server.daemon_threads = True
        threading.Thread(target=server.serve_forever, args=(0.05,), daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()
