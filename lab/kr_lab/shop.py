"""Decides without the product whether the shop serves, and whether its database has lost a line or had two writers."""

from __future__ import annotations

import json
import time
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any, NamedTuple

from kr_lab.cluster import kubectl
from kr_lab.host import LabError
from kr_lab.node import is_on, try_sh
from kr_lab.state import Lab

__all__ = ["Verdict", "judge", "unready", "verdict_of"]

_OVERDUE = 150  # seconds without a new report. The CronJob runs every minute.


class _Line(NamedTuple):
    time: str
    node: str
    process: str
    number: str
    what: str


@dataclass(frozen=True)
class Verdict:
    """The state of the shop."""

    down: tuple[str, ...]  # what does not serve
    lines: int  # in the ledger
    writer: str  # the node that wrote the last line
    lost: int  # acknowledged lines that the ledger lacks
    second_writers: tuple[str, ...]  # nodes on which a database wrote after the next one had started
    unclean_stops: int  # databases that were replaced without having written "stop"
    is_stopped: bool  # the last line is a clean stop

    @property
    def is_harmed(self) -> bool:
        return bool(self.lost or self.second_writers)

    def text(self) -> str:
        """Return the verdict for a terminal."""
        return "\n".join(
            (
                f"down: {'; '.join(self.down)}" if self.down else "the shop serves",
                f"ledger: {self.lines} lines, the last from {self.writer or 'no node'}",
                f"lost lines: {self.lost}",
                f"second writers: {' '.join(self.second_writers) or 'none'}",
                f"unclean stops: {self.unclean_stops}",
                f"stopped cleanly: {'yes' if self.is_stopped else 'no'}",
            )
        )


def judge(lab: Lab, seconds: float = 0) -> Verdict:
    """Place an order and read the ledger, as a customer. Try again for so many seconds while the shop is down."""
    if lab.layout != "shop":
        raise LabError(f"lab '{lab.name}' has no shop: make one with 'lab up --layout shop' or '--layout site'")
    deadline = time.monotonic() + seconds
    while True:
        # Read before the ledger is fetched, because the database keeps writing.
        ledgers = {path: path.read_text(encoding="utf-8").splitlines() for path in lab.san.glob("*/*/ledger")}
        down, served = _visit(lab)
        if not down or time.monotonic() >= deadline:
            break
        time.sleep(2)
    receipts = lab.home / "receipts"
    acknowledged = {line for lines in ledgers.values() for line in lines}
    acknowledged.update(receipts.read_text(encoding="utf-8").splitlines() if receipts.exists() else ())
    if served is not None:
        return verdict_of(down, served, acknowledged)
    # While no database answers, a line is not lost as long as any volume has it.
    kept = sorted(lab.san.glob("volumes/*/ledger"), key=lambda path: path.stat().st_mtime)
    lines = [line for path in kept for line in path.read_text(encoding="utf-8").splitlines()]
    return verdict_of(down, lines, acknowledged)


def verdict_of(down: Iterable[str], ledger: Sequence[str], acknowledged: Collection[str]) -> Verdict:
    """Compare a ledger with the lines that a database has acknowledged."""
    lines = [_Line(*words) for words in map(str.split, ledger) if len(words) == len(_Line._fields)]
    processes: list[str] = []
    late = set()
    for line in lines:
        if line.process not in processes:
            processes.append(line.process)
        elif line.process != processes[-1]:
            late.add(line.node)
    stopped = {line.process for line in lines if line.what == "stop"}
    return Verdict(
        down=tuple(down),
        lines=len(lines),
        writer=lines[-1].node if lines else "",
        lost=len(set(acknowledged) - set(ledger)),
        second_writers=tuple(sorted(late)),
        unclean_stops=len(set(processes[:-1]) - stopped),
        is_stopped=bool(lines) and lines[-1].what == "stop",
    )


def _visit(lab: Lab) -> tuple[list[str], list[str] | None]:
    """Return what does not serve, and the ledger if the database answers."""
    try:
        kinds = "services,deployments,daemonsets,cronjobs,pods"
        items = json.loads(kubectl(lab, "-n", "shop", "get", kinds, "-o", "json", timeout=20))["items"]
    except LabError as error:
        return [f"the API: {str(error).splitlines()[-1]}"], None
    objects = {f"{item['kind']}/{item['metadata']['name']}": item for item in items}
    down = unready(objects, [node.name for node in lab.nodes if is_on(lab, node)], time.time())
    down += [f"{name} does not answer" for name in ("web", "mailer") if _request(lab, objects, name, "GET /") is None]
    receipt = _request(lab, objects, "db", "POST /order")
    if receipt is None:
        return [*down, "db takes no order"], None
    with (lab.home / "receipts").open("a", encoding="utf-8") as receipts:
        receipts.write(receipt)
    ledger = _request(lab, objects, "db", "GET /ledger")
    return ([*down, "db shows no ledger"], None) if ledger is None else (down, ledger.splitlines())


def unready(objects: Mapping[str, Any], powered: Collection[str], now: float) -> list[str]:
    """Return which of web, agent and report do not run as they should. No agent is expected on a node that is off."""
    if missing := [name for name in ("Deployment/web", "DaemonSet/agent", "CronJob/report") if name not in objects]:
        return [f"{name} is missing" for name in missing]
    down = []
    web, report = objects["Deployment/web"], objects["CronJob/report"]
    if web["status"].get("readyReplicas", 0) < max(web["spec"]["replicas"], 1):
        down.append("web lacks a replica")
    agents = {
        pod["spec"].get("nodeName"): ("Ready", "True")
        in [(condition["type"], condition["status"]) for condition in pod["status"].get("conditions", ())]
        for name, pod in objects.items()
        if name.startswith("Pod/agent-")
    }
    expected = [node for node in powered if node in agents or node.startswith("w")]
    down += [f"agent is not ready on {node}" for node in expected if not agents.get(node)]
    # A Job that does not end keeps the next one from starting.
    last = report.get("status", {}).get("lastScheduleTime", report["metadata"]["creationTimestamp"])
    if now - datetime.fromisoformat(last).timestamp() > _OVERDUE:
        down.append("report is overdue")
    return down


def _request(lab: Lab, objects: Mapping[str, Any], service: str, request: str) -> str | None:
    """Return the answer of a Service, which is asked from the first node that is on."""
    node = next((node for node in lab.nodes if is_on(lab, node)), None)
    if node is None or f"Service/{service}" not in objects:
        return None
    method, path = request.split()
    url = f"http://{objects[f'Service/{service}']['spec']['clusterIP']}{path}"
    done = try_sh(lab, node, 'curl -fs --noproxy "*" -m 4 -X "$1" "$2"', method, url)
    return None if done.returncode else done.stdout
