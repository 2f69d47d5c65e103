"""Ballast for etcd: a database of production size, with disks and a quota to match."""

from __future__ import annotations

import base64
import http.client
import json
import os
import re
import ssl
import time
from typing import Any

from kr_lab.health import wait_healthy
from kr_lab.host import LabError, each, run, step
from kr_lab.node import disk_of, halt
from kr_lab.power import start
from kr_lab.state import Lab, Node

__all__ = ["fill_database", "with_quota"]

_MIB = 1024**2
_VALUE = 15 * 1024  # bytes, as a large ConfigMap or a custom resource
_AT_ONCE = 64  # values in one transaction, which may have 1.5 MiB
_WRITERS = 4
_SNAPSHOT_COUNT = 10000  # kubeadm's setting
_DISK_FACTOR = 8  # the database, its log, a snapshot, data that a repair moves away, and the room that must stay free
_STARTS_ETCD = ("etc/kubernetes/manifests/etcd.yaml", "etc/systemd/system/etcd.service")


def with_quota(text: str, quota: int) -> str:
    """Return etcd's manifest or unit with --quota-backend-bytes set, formatted like its --data-dir line."""
    text = re.sub(r"(?m)^.*--quota-backend-bytes=.*\n", "", text)
    return re.sub(r"(?m)^(.*)--data-dir=\S+(.*\n)", rf"\g<0>\1--quota-backend-bytes={quota}\2", text)


class _Member:
    """One connection to the etcd of a node."""

    def __init__(self, lab: Lab, node: Node) -> None:
        pki = lab.root(node) / "etc/kubernetes/pki/etcd"
        context = ssl.create_default_context(cafile=pki / "ca.crt")
        context.load_cert_chain(pki / "server.crt", pki / "server.key")
        self._connection = http.client.HTTPSConnection(node.ip, 2379, context=context, timeout=60)

    def ask(self, path: str, body: dict[str, Any]) -> dict[str, Any]:
        for _ in range(20):  # a busy machine makes etcd elect a new leader now and then
            self._connection.request("POST", f"/v3/{path}", json.dumps(body))
            response = self._connection.getresponse()
            answer: dict[str, Any] = json.load(response)
            if response.status == 200:
                return answer
            time.sleep(1)
        raise LabError(f"etcd does not take the ballast: {answer}")

    def size(self) -> int:
        return int(self.ask("maintenance/status", {})["dbSize"])


def _coded(data: bytes) -> str:
    return base64.b64encode(data).decode()


def _make_room(lab: Lab, node: Node, size: int) -> None:
    """Enlarge the node's disk and etcd's quota. Halts the node: the lab may lack the capability to resize online."""
    halt(lab, node)
    disk = lab.disk(node)
    os.truncate(disk, disk.stat().st_size + _DISK_FACTOR * size)
    run(["e2fsck", "-fp", disk], check=False)
    run(["resize2fs", disk])
    for name in _STARTS_ETCD:
        if (path := disk_of(lab, node) / name).exists():
            path.write_text(with_quota(path.read_text(encoding="utf-8"), max(2 * size, 2048 * _MIB)), encoding="utf-8")


def _write(lab: Lab, node: Node, size: int) -> None:
    member = _Member(lab, node)
    while member.size() < size:
        puts = [
            {"key": _coded(f"/ballast/{os.urandom(8).hex()}".encode()), "value": _coded(os.urandom(_VALUE))}
            for _ in range(_AT_ONCE)
        ]
        member.ask("kv/txn", {"success": [{"request_put": put} for put in puts]})


def _push_out_of_log(lab: Lab, node: Node, writes: int) -> None:
    """Push the ballast out of the raft log with empty writes. A new member then gets the file, as in an old cluster."""
    member = _Member(lab, node)
    for _ in range(writes):
        member.ask("kv/deleterange", {"key": _coded(b"/ballast")})


def fill_database(lab: Lab, mib: int) -> None:
    """Write random values below /ballast/ until etcd's database has that size."""
    masters = [node for node in lab.nodes if node.role == "master"]
    with step("larger disks and a larger quota for etcd"):
        each(lambda node: _make_room(lab, node, mib * _MIB), masters)
        since = time.time()
        start(lab, masters)
        wait_healthy(lab, since)
    with step(f"etcd filled to {mib} MiB"):
        each(lambda _: _write(lab, masters[0], mib * _MIB), range(_WRITERS))
        each(lambda _: _push_out_of_log(lab, masters[0], 2 * _SNAPSHOT_COUNT // 16), range(16))
        wait_healthy(lab, time.time())
