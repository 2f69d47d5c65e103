"""A mock of S3 on the loopback interface, which demands checksums as Object Lock does, and equal parts."""

from __future__ import annotations

import base64
import hashlib
import uuid
from http.server import BaseHTTPRequestHandler, HTTPServer
from urllib.parse import parse_qsl, urlsplit

__all__ = ["StrictBucket"]


class StrictBucket(HTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.objects, self.uploads = {}, {}
        # Pairs of a method and a key that are answered with 403.
        self.denied = set()
        # What becomes of If-None-Match: honoured, ignored or rejected.
        self.condition = "honoured"


def _error(status, code):
    return status, f"<Error><Code>{code}</Code></Error>".encode()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def answer(self):
        url = urlsplit(self.path)
        self.key, self.query = "".join(url.path.split("/")[2:]), dict(parse_qsl(url.query, keep_blank_values=True))
        self.body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        is_denied = (self.command, self.key) in self.server.denied
        status, data = _error(403, "AccessDenied") if is_denied else getattr(self, self.command.lower())()
        self.send_response_only(status)
        headers = {"Content-Length": len(data), "ETag": "e", "Connection": "close"}
        for name, value in {**headers, "x-amz-delete-marker": str(self.command == "DELETE").lower()}.items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_PUT = do_POST = do_DELETE = answer

    def get(self):
        objects = self.server.objects
        rows = "".join(f"<Contents><Key>{k}</Key><Size>{len(v)}</Size></Contents>" for k, v in objects.items())
        return 200, objects[self.key] if self.key else f"<Result>{rows}</Result>".encode()

    def put(self):
        if base64.b64decode(self.headers.get("Content-MD5", "")) != hashlib.md5(self.body).digest():
            return _error(400, "InvalidRequest")
        self.server.uploads[self.query["uploadId"]].append(self.body)
        return 200, b""

    def post(self):
        if "uploads" in self.query:
            name = uuid.uuid4().hex
            self.server.uploads[name] = []
            return 200, f"<Result><UploadId>{name}</UploadId></Result>".encode()
        condition = self.headers.get("If-None-Match") and self.server.condition
        if condition == "rejected":
            return _error(501, "NotImplemented")
        if condition == "honoured" and self.key in self.server.objects:
            return _error(412, "PreconditionFailed")
        sizes = [len(part) for part in self.server.uploads[self.query["uploadId"]]]
        if len(set(sizes[:-1])) > 1 or sizes[-1] > sizes[0]:
            return _error(400, "InvalidPart")
        self.server.objects[self.key] = b"".join(self.server.uploads.pop(self.query["uploadId"]))
        return 200, b"<Result><ETag>e</ETag></Result>"

    def delete(self):
        if "uploadId" in self.query:
            del self.server.uploads[self.query["uploadId"]]
        else:
            del self.server.objects[self.key]
        return 204, b""
