"""Reads what a shutdown must know: what runs on each host, and, if an API server answers, the nodes and workloads."""

from __future__ import annotations

import json
import re
import time
from dataclasses import dataclass, field
from datetime import datetime, timezone
from urllib.parse import parse_qs

from ansible.errors import AnsibleError

from ..._inspect.applications.tables import named, rows_of
from ..._inspect.lists import read_lists, why_unread
from ..._inspect.probe_script import assemble
from ..._inspect.shutdown import Ran
from ..._repair.apiserver.apiserver_plan import asking_args
from ..._run.groups import groups_of, roles_of
from ..._run.observe import observe
from ..._transport.answer import Answer
from ..._transport.waiting import scaled
from ...model import Node
from ..look import overrides_of, run_probe
from ..step_base import StepBase

__all__ = ["SCRIPT", "Container", "Member", "Roll", "Survey", "roll_of", "survey_in", "survey_of"]

SCRIPT = "shutdown.sh"
_LIMIT = 30  # seconds
_KINDS = ("Deployment", "StatefulSet", "DaemonSet")


@dataclass(frozen=True)
class Container:
    """A running container of a pod."""

    namespace: str
    pod: str
    uid: str
    name: str
    # The pod's grace period in seconds.
    grace: int = 30
    ports: tuple[int, ...] = ()
    # It mounts volumes for the kubelet.
    is_driver: bool = False

    @property
    def is_static(self) -> bool:
        """Tell whether it belongs to a static pod, whose UID is a hash."""
        return "-" not in self.uid


@dataclass(frozen=True)
class Survey:
    """What runs on one host."""

    host: str
    # Set for k3s and its like; nothing else is known then.
    foreign: str = ""
    # Empty on a host without containers.
    runtime: str = ""
    socket: str = ""
    containers: tuple[Container, ...] = ()
    # False if the runtime did not answer.
    is_listed: bool = True
    # The UID of each pod with a persistent volume -> "remote" if one of them is not a local volume, else "local".
    volumes: dict[str, str] = field(default_factory=dict)
    host_name: str = ""
    addresses: tuple[str, ...] = ()
    machine_id: str = ""
    boot_id: str = ""
    # The host's uptime less the controller's time.monotonic(). The delay of the answer makes it too small, never large.
    clock: float = 0


@dataclass(frozen=True)
class Member:
    """A Node object that is Ready."""

    name: str
    address: str


@dataclass(frozen=True)
class Roll:
    """What an API server has said."""

    nodes: tuple[Member, ...]
    workloads: tuple[Ran, ...] | None


def survey_of(work: StepBase, host: str) -> Survey:
    """Read what runs on a host, or raise AnsibleError."""
    node = _inspected(work, host, ("runtime",))
    if node.distribution:
        return Survey(host, foreign=node.why)
    runtime, socket = (node.runtime.kind, node.runtime.socket) if node.runtime else ("unknown", "")
    runtime = runtime if "kubelet" in node.runs else ""
    answer = work.pipe(SCRIPT, {"do": "survey", "runtime": runtime, "socket": socket}, _LIMIT, host)
    if not answer.done:
        raise AnsibleError(answer.why)
    return survey_in(answer, host, runtime, socket)


def survey_in(answer: Answer, host: str, runtime: str, socket: str) -> Survey:
    """Parse the answer to a survey that has just arrived."""
    lines = [line.split(" ") for line in answer.rest]
    queries = (parse_qs(words[1]) for words in lines if words[0] == "container" and len(words) == 2)
    mounts = sorted(words[1:3] for words in lines if words[0] == "mount" and len(words) == 4)
    return Survey(
        host,
        runtime=runtime,
        socket=socket,
        containers=tuple(_container(query) for query in queries if "uid" in query),
        is_listed="unlisted" not in answer.values,
        volumes={uid: kind for kind, uid in mounts if kind != "other"},  # "remote" sorts last
        host_name=answer.values["name"],
        addresses=tuple(answer.values["addresses"].split()),
        machine_id=answer.values["machine"],
        boot_id=answer.values["boot"],
        clock=int(answer.values["uptime"]) - time.monotonic(),
    )


def _container(query: dict[str, list[str]]) -> Container:
    value = {name: values[0] for name, values in query.items()}
    return Container(
        value.get("namespace", ""),
        value.get("pod", ""),
        value["uid"],
        value.get("name", ""),
        int(value["grace"]) if value.get("grace", "").isdecimal() else 30,
        tuple(map(int, re.findall(r'"containerPort":(\d+)', value.get("ports", "")))),
        any(re.search(r"kubelet|/pods/?$", path) for path in query.get("shared", ())),
    )


def roll_of(work: StepBase, master: str) -> Roll:
    """Ask a master's own API server for the nodes and the workloads, or raise AnsibleError."""
    node = _inspected(work, master, ("pki", "apiserver"))
    if node.apiserver is None or not node.apiserver.serves:
        raise AnsibleError("its API server does not answer")
    paths = ["/api/v1/nodes", *(path for kind in _KINDS for path in named(kind, None))]
    args = {**asking_args(node), "do": "lists", "confs": node.layout.admin_confs, "paths": paths}
    nodes, *tables = read_lists("\n".join(work.pipe("pod_reads.sh", args, _LIMIT, master).rest), len(paths))
    if nodes.why:
        raise AnsibleError(nodes.why)
    cells = [json.loads(line)["cells"] for line in nodes.lines if line.startswith("{")]
    rows = (row for kind, table in zip(_KINDS, tables, strict=False) for row in rows_of(kind, table))
    ran = tuple(Ran(row.kind, f"{row.space}/{row.name}", row.ready, row.wanted) for row in rows if row.ready)
    members = tuple(Member(row[0], row[5]) for row in cells if row[1].startswith("Ready"))
    return Roll(members, None if why_unread(tables) else ran)


def _inspected(work: StepBase, host: str, sections: tuple[str, ...]) -> Node:
    """Run some sections of the probe. Unlike `look`, this does not wait for another inspection of the host."""
    script = assemble(sections, overrides_of(work, host, work.variables), scaled(1))
    answer = run_probe(work, host, work.variables, script, None, is_connected=False)
    if isinstance(answer, str):
        raise AnsibleError(answer)
    text, now = str(answer.get("stdout", "")), datetime.now(timezone.utc)
    if "@kuberevive" not in text:
        raise AnsibleError(" ".join(str(answer.get("stderr") or text or "no answer").split()))
    node = observe(host, roles_of(host, groups_of(work.variables)), text, sections, now, now)
    if not node.reachable:
        raise AnsibleError(node.why)
    return node
