"""A client that sends five requests a second through the load balancer during a repair, on two kinds of connection.

Like client-go, it retries once if a request is cut off before its response begins, or gets 429 or 503 with Retry-After.
An API server that stops always cuts off the connections that wait to be accepted. Retries are reported.

During a certificate renewal, another client checks that every node stays Ready, and no etcd member may restart. Leader
elections are only reported, because two labs on two cores can cause them. In other scenarios, the fault itself may
affect the nodes.
"""

from __future__ import annotations

import base64
import http.client
import json
import ssl
import tempfile
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import yaml

from scenarios.nodes import ask, node_address
from scenarios.runs import lab
from scenarios.story import Story

__all__ = ["CLIENT", "RequestCount", "keep", "served"]

CLIENT = "client.txt"  # what it came to, in the scenario's output
_PATH = "/api/v1/namespaces/shop/configmaps/storefront"
_NODES = "/api/v1/nodes"
_STATUS = (
    """curl -sf -m 10 --cacert $ETCD_CA --cert $ETCD_CERT --key $ETCD_KEY -d '{{}}' """
    """https://{at}:2379/v3/maintenance/status"""
)
_PROCESSES = "for p in $(pgrep -x etcd); do cut -d' ' -f1,22 /proc/$p/stat; done"  # id and the tick it began at
_PAUSE = 0.2  # seconds between two requests
# A TLS handshake that is cut off raises SSLZeroReturnError in Python 3.11.2 (Debian 12), and SSLEOFError in 3.11.7.
_CUT_OFF = (ConnectionResetError, BrokenPipeError, ssl.SSLEOFError, ssl.SSLZeroReturnError)
# The share of new connections that may be cut off: a stopping API server drops only those of a split second.
_FEW = 0.01
_PATIENCE = 30  # seconds for one request: up to two labs share two cores; how long the slowest took is told


Wrong = Callable[[bytes], str]


class RequestCount:
    """What the requests of one connection came to."""

    def __init__(self, kind: str, path: str = _PATH, keep: bool = True, wrong: Wrong = lambda body: "") -> None:
        self.kind = kind
        self.path = path
        self.keep = keep
        self.wrong = wrong  # what of an answer's body counts as failed
        self.sent = 0
        self.repeated = 0  # of the requests sent: asked twice
        self.slowest = 0.0  # seconds
        self.failed: list[str] = []

    def __str__(self) -> str:
        return (
            f"{self.kind}: {self.sent} requests, {len(self.failed)} failed, {self.repeated} asked twice, "
            f"the slowest took {self.slowest:.1f} s"
        )


@contextmanager
def served(story: Story, wanted: bool) -> Iterator[list[RequestCount]]:
    """Ask all the while; what came of it, one for a connection that is kept and one for a new one each time."""
    if not wanted:
        yield []
        return
    counts = [RequestCount("kept connection"), RequestCount("new connections", keep=False)]
    if story.renews:
        counts.append(RequestCount("nodes Ready", _NODES, wrong=_not_ready))
    config = yaml.safe_load(lab("kubectl", "--name", story.lab, "config", "view", "--raw"))
    address = urlsplit(config["clusters"][0]["cluster"]["server"]).netloc
    done = threading.Event()
    with tempfile.TemporaryDirectory() as folder:
        context = _context(config, Path(folder))
        before = _members(story) if story.renews else {}
        term = _term(story) if story.renews else 0
        threads = [threading.Thread(target=_ask, args=(address, context, count, done)) for count in counts]
        for thread in threads:
            thread.start()
        try:
            yield counts
        finally:
            done.set()
            for thread in threads:
                thread.join()
        if story.renews:
            counts.append(_same_members(before, _members(story), _term(story) - term))


def keep(story: Story, name: str, counts: list[RequestCount]) -> None:
    """Write the counts to that file. End the phase if a request failed, none was sent, or many were cut off."""
    (story.out / name).write_text("".join(f"{count}\n" for count in counts), encoding="utf-8")
    few = 0 if story.renews else _FEW  # a renewal ends no API server: each takes its new certificates up by itself
    for count in counts:
        if count.failed or not count.sent:
            raise AssertionError(f"scenario {story.name}: requests failed: {count}\n" + "\n".join(count.failed[:20]))
        if not count.keep and count.repeated > few * count.sent:
            raise AssertionError(f"scenario {story.name}: too many requests were cut off: {count}")


def _not_ready(body: bytes) -> str:
    names = [
        item["metadata"]["name"]
        for item in json.loads(body)["items"]
        if {"type": "Ready", "status": "True"}
        not in [{k: c[k] for k in ("type", "status")} for c in item["status"]["conditions"]]
    ]
    return f"not Ready: {', '.join(names)}" if names else ""


def _term(story: Story) -> int:
    """Of etcd: one more for each election."""
    first = story.members[0]
    return int(json.loads(ask(story, first, _STATUS.format(at=node_address(story, first))))["raftTerm"])


def _members(story: Story) -> dict[str, str]:
    """Of each member of etcd: which process it is."""
    return {name: ask(story, name, _PROCESSES) for name in story.members}


def _same_members(before: dict[str, str], after: dict[str, str], elections: int) -> RequestCount:
    count = RequestCount(f"members of etcd that are the same process, with {elections} elections meanwhile")
    count.sent = len(before)
    count.failed += [
        f"{name}: {was!r} became {after[name]!r}" for name, was in before.items() if not was or was != after[name]
    ]
    return count


def _context(config: dict[str, Any], folder: Path) -> ssl.SSLContext:
    user = config["users"][0]["user"]
    pem = folder / "client.pem"
    pem.touch(mode=0o600)
    pem.write_bytes(
        base64.b64decode(user["client-certificate-data"]) + b"\n" + base64.b64decode(user["client-key-data"])
    )
    authority = base64.b64decode(config["clusters"][0]["cluster"]["certificate-authority-data"]).decode()
    context = ssl.create_default_context(cadata=authority)
    context.load_cert_chain(pem)
    return context


def _ask(address: str, context: ssl.SSLContext, count: RequestCount, done: threading.Event) -> None:
    connection = http.client.HTTPSConnection(address, timeout=_PATIENCE, context=context)
    while not done.is_set():
        count.sent += 1
        began = time.monotonic()
        try:
            code, body = _get(connection, count)
            wrong = f"HTTP {code}" if code != 200 else count.wrong(body)
            if wrong:
                count.failed.append(f"{time.strftime('%H:%M:%S')} {wrong}")
        except (OSError, http.client.HTTPException, ValueError) as error:  # what cannot be read is a ValueError
            count.failed.append(f"{time.strftime('%H:%M:%S')} {type(error).__name__}: {error}")
            connection.close()
        count.slowest = max(count.slowest, time.monotonic() - began)
        if not count.keep:
            connection.close()
        done.wait(_PAUSE)
    connection.close()


def _get(connection: http.client.HTTPConnection, count: RequestCount) -> tuple[int, bytes]:
    try:
        answer = _answer(connection, count.path)
        after = answer.getheader("Retry-After") if answer.status in (429, 503) else None
    except _CUT_OFF:
        after = "0"
    if after is not None:
        count.repeated += 1
        connection.close()
        time.sleep(int(after))
        answer = _answer(connection, count.path)
    return answer.status, answer.read()


def _answer(connection: http.client.HTTPConnection, path: str) -> http.client.HTTPResponse:
    """Its beginning; the body has not been read."""
    connection.request("GET", path)
    return connection.getresponse()
