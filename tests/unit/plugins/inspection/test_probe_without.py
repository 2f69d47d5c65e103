"""With one tool missing from PATH, the real probe on a built master prints what tests/builders/without.py predicts."""

from __future__ import annotations

import base64
import os
import re
import ssl
import subprocess
import threading
from collections.abc import Iterator
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
from builders.captured import FIXTURES
from builders.confined import without_processes
from builders.probe_functions import tool
from builders.wire import notation, read_probe
from builders.without import TOOLS, altered
from unit.plugins.actions.test_settle_sh import signed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import probe_script

_PATH = re.compile(r"^PATH=\$PATH:.*$", re.MULTILINE)
_SENT = read_probe((FIXTURES / "current" / "healthy" / "m1.txt").read_text(encoding="utf-8")).sections
# What moves by itself on this machine, and etcd's log, of which there is none here.
_MOVES = re.compile(
    r"host\|val\t(node_time|swap|eater|freeable|crowd)|runtime\|val\t(process|log)|etcd\|(val|out)\tlog_"
    r"|kubelet\|val\treserved"
    r"|host\|out\tkernel"  # only while a disk of this machine takes no writes, such as that of a lab in a power cut
)
_REPORTED = ("tool", "tools", "api", "openssl")  # whose value counts, and not only that it is said


class Handler(BaseHTTPRequestHandler):
    """Says yes to everything."""

    protocol_version = "HTTP/1.1"  # as an API server, it keeps the connection

    def log_message(self, format: str, *args: Any) -> None:
        """Quiet."""

    def do_GET(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length") or 0))
        self.send_response(200)
        body = b'{"count":"1"}' if self.path.endswith("/kv/range") else b"{}"  # etcd has what kubeadm stores
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET


@dataclass
class Built:
    """A master below a directory, and all programs of this machine in another."""

    folder: Path

    def script(self, *sections: str) -> str:
        """Return the probe for this master's files. None of its components has a process."""
        names = {"MANIFESTS": "manifests", "KUBELET_CONFIG": "config.yaml", "KUBELET_KUBECONFIG": "kubelet.conf"}
        overrides = {name: f"{self.folder}/{place}" for name, place in names.items()}
        return without_processes(probe_script.assemble(sections, overrides))

    def probe(self, tool: str = "") -> str:
        """What the probe says of it; tool: what is missing."""
        text, count = _PATH.subn(f"PATH={self.folder}/bin", self.script(*probe_script.LIMITS))
        assert count == 1
        hidden = self.folder / "bin" / tool
        away = self.folder / "away"
        if tool:
            hidden.rename(away)
        try:
            done = subprocess.run(["dash", "-s"], input=text.encode(), capture_output=True, check=False, timeout=120)
        finally:
            if tool:
                away.rename(hidden)
        return notation(done.stdout.decode("utf-8", "surrogateescape"))


@pytest.fixture(scope="module")
def built(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Built]:
    """Yield a master with kubeadm's manifests, certificates, kubeconfigs, and one port that serves all components."""
    folder = tmp_path_factory.mktemp("node")
    for name in ("manifests", "pki", "pki/etcd", "bin"):
        (folder / name).mkdir()
    for place in (*os.environ["PATH"].split(":"), "/usr/sbin", "/sbin"):
        for program in Path(place).glob("*") if Path(place).is_dir() else ():
            link = folder / "bin" / program.name
            if not link.is_symlink():
                link.symlink_to(program)
    # On a disk that is nearly full, the probe also looks for what fills it.
    (folder / "bin/df").unlink()
    tool(
        folder / "bin",
        "df",
        'echo head; for path; do case $path in /*) echo "disk 1000000 1 900000 9% /" ;; esac; done',
    )
    ca_pem, ca_key, ca = signed("kubernetes", None)
    for name in ("ca", "etcd/ca", "front-proxy-ca"):
        (folder / "pki" / f"{name}.crt").write_bytes(ca_pem)
        (folder / "pki" / f"{name}.key").write_bytes(ca_key)
    for name in ("apiserver", "apiserver-kubelet-client", "etcd/server"):
        pem, key, _ = signed(name, ca)
        (folder / "pki" / f"{name}.crt").write_bytes(pem)
        (folder / "pki" / f"{name}.key").write_bytes(key)
    (folder / "pki/sa.key").write_bytes(ca_key)
    subprocess.run(["openssl", "pkey", "-in", "sa.key", "-pubout", "-out", "sa.pub"], cwd=folder / "pki", check=True)
    pem, key, _ = signed("kubernetes-admin", ca)
    conf = (
        "apiVersion: v1\nkind: Config\nusers:\n- name: a\n  user:\n"
        f"    client-certificate-data: {base64.b64encode(pem).decode()}\n    client-key-data: "
        f"{base64.b64encode(key).decode()}\n"
    )
    for name in ("admin.conf", "controller-manager.conf", "scheduler.conf", "kubelet.conf"):
        (folder / name).write_text(conf)
    for secret in (*(folder / "pki").rglob("*.key"), *folder.glob("*.conf")):
        secret.chmod(0o600)
    (folder / "config.yaml").write_text("kind: KubeletConfiguration\n")
    (folder / "server.pem").write_bytes((folder / "pki/apiserver.crt").read_bytes())
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    context.load_cert_chain(folder / "pki/apiserver.crt", folder / "pki/apiserver.key")
    server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
    server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    _manifests(folder, server.server_address[1])
    yield Built(folder)
    server.shutdown()
    server.server_close()


def _manifests(folder: Path, port: int) -> None:
    for name in ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"):
        text = _SENT["kubelet"].file(f"/etc/kubernetes/manifests/{name}.yaml").content
        text = (
            text.replace("/etc/kubernetes", str(folder)).replace("10.77.1.11", "127.0.0.1").replace(":2379", f":{port}")
        )
        text = text.replace("--secure-port=6443", f"--secure-port={port}")
        text = text.replace("--leader-elect=true", f"--leader-elect=true\n    - --secure-port={port}")
        (folder / "manifests" / f"{name}.yaml").write_text(text)


def records(text: str) -> set[str]:
    """Return the records without their values, except for key forms, text encodings and words that name a tool."""
    found: set[str] = set()
    for line in text.split("\n"):
        head = line.partition("\t")[0]
        fields = line.split("\t")
        if _MOVES.match(line) or "|" not in head:
            continue
        kept = 3 if head.endswith(("|key", "|blob")) or (head.endswith("|val") and fields[1] in _REPORTED) else 2
        found.add("\t".join(fields[:kept]))
    return found


@pytest.fixture(scope="module")
def whole(built: Built) -> str:
    """What it says where nothing is missing."""
    text = built.probe()
    output = records(text)
    for one in (
        "etcd|out\tlinearizable",
        "apiserver|out\thealth",
        "rbac|out\tobjects",
        "controllers|out\tleases",
    ):
        assert one in output
    assert f"pki|key\t{built.folder}/pki/ca.key\tno_openssl" not in output
    return text


@pytest.mark.release
@pytest.mark.needs("curl", "openssl", "ip", "systemctl", "journalctl")
@pytest.mark.parametrize("tool", TOOLS)
def test_without_a_tool_the_probe_says_what_the_altered_answers_say(tool: str, built: Built, whole: str) -> None:
    output = built.probe(tool)
    probe = read_probe(output)
    assert probe.complete
    expected = altered(tool, whole)
    assert records(output) ^ records(expected) == set()
    assert list(probe.lacks) == list(read_probe(expected).lacks)
