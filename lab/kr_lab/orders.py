"""Decides without the product, and without the API server, whether the site takes orders and has kept them."""

from __future__ import annotations

import subprocess
import threading
import time
import uuid
from collections.abc import Collection, Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection, HTTPException
from pathlib import Path
from typing import NamedTuple

from kr_lab import podman
from kr_lab.host import LabError, each
from kr_lab.state import Lab, Node

__all__ = ["Load", "Server", "Verdict", "judge", "place_order", "steady_load", "verdict_of"]

_PORT = 80
_ORDER_PAUSE, _WATCH_PAUSE = 0.25, 5  # seconds
# Runs the query $2 in the container of the PostgreSQL server whose process is $1.
_QUERY = 'timeout 20 nsenter -t "$1" -m -p -S 26 -G 26 psql -XAt -h /controller/run -U postgres -d app -c "$2"'
_ROLES = f"""query() {{ {_QUERY}; }}
for pid in $(pgrep -f '^[^ ]*postgres -D'); do echo "$pid=$(query "$pid" 'SELECT pg_is_in_recovery()')"; done
"""


class Server(NamedTuple):
    """A running PostgreSQL server."""

    node: Node
    pid: str


@dataclass(frozen=True)
class Verdict:
    """The state of the site."""

    down: tuple[str, ...]  # why it takes no order
    acknowledged: int  # orders, since the lab was made
    lost: int | None  # acknowledged orders that no primary has; None while no primary can be read
    primaries: tuple[str, ...]  # their nodes
    replicas: tuple[str, ...]
    two_primaries: tuple[str, ...]  # the nodes of all servers that were ever seen as primaries at the same time

    @property
    def is_harmed(self) -> bool:
        return bool(self.lost or self.two_primaries)

    def text(self) -> str:
        """Return the verdict for a terminal."""
        return "\n".join(
            (
                f"down: {'; '.join(self.down)}" if self.down else "the site takes orders",
                f"acknowledged orders: {self.acknowledged}",
                f"lost orders: {'unknown, because no primary answers' if self.lost is None else self.lost}",
                f"primary: {' '.join(self.primaries) or 'none'}",
                f"replica: {' '.join(self.replicas) or 'none'}",
                f"two primaries: {' '.join(self.two_primaries) or 'never seen'}",
            )
        )


@dataclass
class Load:
    """What a steady load of orders has met so far."""

    acknowledged: int = 0
    failed: int = 0
    longest_gap: float = 0  # seconds without an acknowledged order

    def text(self) -> str:
        """Return the counts for a terminal."""
        return f"load: {self.acknowledged} acknowledged, {self.failed} failed, longest gap {self.longest_gap:.1f} s"


def judge(lab: Lab, seconds: float = 0) -> Verdict:
    """Place an order, and look for all acknowledged ones. Try again for so many seconds while the site is down."""
    deadline = time.monotonic() + seconds
    while True:
        failure = place_order(lab)
        primaries, replicas = _look(lab)
        if not failure or time.monotonic() >= deadline:
            break
        time.sleep(2)
    acknowledged = _recall(lab.home / "receipts")  # before the database is read, because a load may go on
    stored = {server: _orders_of(lab, server) for server in primaries}
    return verdict_of(failure, acknowledged, stored, replicas, _recall(lab.home / "two-primaries"))


def verdict_of(
    failure: str,
    acknowledged: Collection[str],
    primaries: Mapping[Server, Collection[str] | None],
    replicas: Collection[Server] = (),
    two_primaries: Collection[str] = (),
) -> Verdict:
    """Compare the acknowledged orders with those of each primary, which are None if they could not be read."""
    read = [orders for orders in primaries.values() if orders is not None]
    lost = len(set(acknowledged).difference(*read)) if read else None
    if not failure and lost is None:  # exit code 0 must mean that nothing is lost
        failure = "an order was acknowledged, but no primary shows its orders"
    return Verdict(
        down=(failure,) if failure else (),
        acknowledged=len(acknowledged),
        lost=lost,
        primaries=tuple(server.node.name for server in primaries),
        replicas=tuple(server.node.name for server in replicas),
        two_primaries=tuple(sorted(two_primaries)),
    )


def place_order(lab: Lab) -> str:
    """Order at MetalLB's address, and keep the receipt. Return why that has failed, or an empty string."""
    _require_site(lab)
    order = uuid.uuid4().hex
    # Without the lab's bridge this source address does not exist, so no packet takes the host's default route.
    connection = HTTPConnection(lab.shop_ip, _PORT, timeout=4, source_address=(lab.gateway, 0))
    try:
        with closing(connection):
            connection.request("PUT", f"/orders/{order}")
            answer = connection.getresponse()
            text = answer.read().decode(errors="replace").strip()
    except (OSError, HTTPException) as error:
        return f"{lab.shop_ip} does not answer: {error}"
    if (answer.status, text) != (200, order):
        return f"{lab.shop_ip} answers {answer.status}: {text[:200]}"
    _remember(lab.home / "receipts", order)
    return ""


@contextmanager
def steady_load(lab: Lab, seconds: float = 3600) -> Iterator[Load]:
    """Place orders and watch for two primaries in the background, until the block ends or the time is over."""
    _require_site(lab)
    load, ended = Load(), threading.Event()
    deadline = time.monotonic() + seconds

    def goes_on(pause: float) -> bool:
        return not ended.wait(pause) and time.monotonic() < deadline and lab.home.exists()

    def order() -> None:
        last_success = time.monotonic()
        while goes_on(_ORDER_PAUSE):
            failure = place_order(lab)
            load.longest_gap = max(load.longest_gap, time.monotonic() - last_success)
            if failure:
                load.failed += 1
            else:
                load.acknowledged += 1
                last_success = time.monotonic()

    def watch() -> None:
        while goes_on(_WATCH_PAUSE):
            _look(lab)

    with ThreadPoolExecutor(2) as pool:
        threads = [pool.submit(order), pool.submit(watch)]
        try:
            yield load
        finally:
            ended.set()
        for thread in threads:
            thread.result()


def _require_site(lab: Lab) -> None:
    if lab.layout != "site":
        raise LabError(f"lab '{lab.name}' has the layout {lab.layout}: this needs one of 'lab up --layout site'")


def _look(lab: Lab) -> tuple[list[Server], list[Server]]:
    """Return the primaries and the replicas, and remember it if there are two primaries."""
    primaries, replicas = _roles(lab)
    if len(primaries) > 1:
        # The nodes answer at different moments, and a switchover may lie between them. Then only one is still primary.
        earlier = primaries
        primaries, replicas = _roles(lab)
        if len(both := set(earlier) & set(primaries)) > 1:
            for server in both:
                _remember(lab.home / "two-primaries", server.node.name)
    return primaries, replicas


def _roles(lab: Lab) -> tuple[list[Server], list[Server]]:
    """Ask each server on each node whether it is in recovery. One that starts or stops gives no answer."""
    answers: dict[Server, str] = {}
    for node, done in zip(lab.nodes, each(lambda node: _sh(lab, node, _ROLES), lab.nodes), strict=True):
        for line in done.stdout.splitlines():
            pid, _, answer = line.partition("=")
            answers[Server(node, pid)] = answer
    primaries = [server for server, answer in answers.items() if answer == "f"]
    replicas = [server for server, answer in answers.items() if answer == "t"]
    return primaries, replicas


def _orders_of(lab: Lab, server: Server) -> list[str] | None:
    done = _sh(lab, server.node, _QUERY, server.pid, "SELECT id FROM orders")
    if 'relation "orders" does not exist' in done.stderr:  # a new, empty database
        return []
    return None if done.returncode else done.stdout.split()


def _sh(lab: Lab, node: Node, script: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    """Run sh on a node, and fail if it is off. try_sh would mount its disk, in the middle of a power cut."""
    return podman.podman("exec", lab.container(node), "sh", "-c", script, "sh", *arguments, check=False)


def _remember(path: Path, word: str) -> None:
    with path.open("a", encoding="utf-8") as file:
        file.write(f"{word}\n")


def _recall(path: Path) -> set[str]:
    return set(path.read_text(encoding="utf-8").split()) if path.exists() else set()
