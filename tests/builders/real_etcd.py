"""A real etcd on this machine, written to as kube-apiserver does it."""

from __future__ import annotations

import base64
import json
import random
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.client import HTTPConnection
from pathlib import Path

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.stream import Files, Stream
from builders.ports import reserved_port
from kr_lab.build import ensure_program

__all__ = ["RECIPES", "Etcd", "files_of", "restored", "running"]

RECIPES = {"3.4": "etcd-3.4.23", "3.5": "etcd-3.5.21", "3.6": "etcd-3.6.16"}


def _coded(data: bytes) -> str:
    return base64.b64encode(data).decode()


class Etcd:
    """history: every value that each key has had, with its revision."""

    def __init__(self, port: int) -> None:
        self._connection = HTTPConnection("127.0.0.1", port, timeout=60)
        self.history: dict[bytes, list[tuple[int, bytes | None]]] = {}
        self.revision = 0

    def ask(self, path: str, **body):
        try:
            self._connection.request("POST", f"/v3/{path}", json.dumps(body))
            return json.loads(self._connection.getresponse().read())
        except OSError:
            self._connection.close()
            raise

    def write(self, key: bytes, value: bytes | None, *, replaces: int | None = None, lease: int = 0) -> bool:
        """None deletes it. replaces: the revision that the request names; by default the right one."""
        last = self.history.get(key, [(0, None)])[-1]
        named = replaces if replaces is not None else last[0] * (last[1] is not None)
        put = {"request_put": {"key": _coded(key), "value": _coded(value or b""), "lease": lease}}
        answer = self.ask(
            "kv/txn",
            compare=[{"key": _coded(key), "target": "MOD", "mod_revision": named}],
            success=[{"request_delete_range": {"key": _coded(key)}} if value is None else put],
            failure=[{"request_range": {"key": _coded(key), "keys_only": True}}],
        )
        if answer.get("succeeded"):
            self.revision = int(answer["header"]["revision"])
            self.history.setdefault(key, []).append((self.revision, value))
        return bool(answer.get("succeeded"))

    def churn(self, chance: random.Random, changes: int, keys: int = 900) -> None:
        """Creations, updates and deletions of all sizes. One in ten requests names an earlier revision, and fails."""
        for _ in range(changes):
            key = b"/registry/%s/shop/n%d" % (chance.choice((b"configmaps", b"secrets")), chance.randrange(keys // 2))
            value = b"k8s:enc:" + chance.randbytes(chance.choice((60, 300, 300, 900, 2500, 9000)))
            known = self.history.get(key, [])
            if len(known) > 1 and known[-1][1] is not None and chance.random() < 0.1:
                assert not self.write(key, value, replaces=known[-2][0])
            else:
                assert self.write(key, None if known and known[-1][1] and chance.random() < 0.15 else value)

    @property
    def expected(self) -> dict[bytes, bytes]:
        return {key: own[-1][1] for key, own in self.history.items() if own[-1][1] is not None}

    def objects(self) -> dict[bytes, bytes]:
        found = self.ask("kv/range", key=_coded(b"/"), range_end=_coded(b"0")).get("kvs", ())
        return {base64.b64decode(each["key"]): base64.b64decode(each.get("value", "")) for each in found}


@contextmanager
def running(version: str, data: Path, *flags: str) -> Iterator[Etcd]:
    """Until it is stopped in an orderly way."""
    with reserved_port() as client, reserved_port() as peer:
        yield from _serve(version, data, client, peer, flags)


def _serve(version: str, data: Path, client: int, peer: int, flags: tuple[str, ...]) -> Iterator[Etcd]:
    url = f"http://127.0.0.1:{client}"
    argv = [
        ensure_program(RECIPES[version], "etcd"),
        "--data-dir",
        data,
        "--listen-client-urls",
        url,
        "--advertise-client-urls",
        url,
    ]
    argv += [
        "--listen-peer-urls",
        f"http://127.0.0.1:{peer}",
        "--heartbeat-interval=20",
        "--election-timeout=200",
        "--unsafe-no-fsync",
        *flags,
    ]
    log = data.with_suffix(".log")
    with log.open("a") as output, subprocess.Popen(argv, stdout=output, stderr=output, env={}) as process:
        try:
            etcd = Etcd(client)
            for _ in range(600):
                assert process.poll() is None, log.read_text()[-2000:]
                with suppress(OSError, ValueError):
                    if "header" in etcd.ask("kv/range", key="AA=="):
                        break
                time.sleep(0.1)
            yield etcd
        finally:
            process.terminate()


def restored(version: str, file: Path, data: Path) -> Path:
    """By etcd's own tool, which also verifies the checksum and all pages."""
    tool = ensure_program(RECIPES[version], "etcdctl" if version == "3.4" else "etcdutl")
    for words in (("status", file), ("restore", file, "--data-dir", data)):
        done = subprocess.run(
            [tool, "snapshot", *words], env={"ETCDCTL_API": "3"}, capture_output=True, text=True, check=False
        )
        assert done.returncode == 0, done.stderr
    return data


def files_of(database: bytes, *logs: bytes) -> Files:
    def chunks() -> Iterator[bytes]:
        return (data[at : at + 100_000] for data in (database, *logs) for at in range(0, len(data), 100_000))

    return Files(len(database), [len(each) for each in logs], lambda take: take(Stream(chunks())))
