"""Reads what runs on a host of a shutdown, and what is mounted there. Needs no API server."""

from __future__ import annotations

import re
import time
from dataclasses import dataclass
from datetime import datetime, timezone
from urllib.parse import parse_qs

from ansible.errors import AnsibleError

from ..._actions.inspection import overrides_of, run_probe
from ..._actions.step_base import StepBase
from ..._inspect.probe_script import assemble
from ..._run.groups import groups_of, roles_of
from ..._run.observe import observe
from ..._transport.answer import Answer
from ..._transport.waiting import scaled
from ...model import Node

__all__ = ["SCRIPT", "Container", "Mount", "Survey", "inspected", "survey_in", "survey_of"]

SCRIPT = "shutdown.sh"
_LIMIT = 30  # seconds


@dataclass(frozen=True)
class Container:
    """A running container of a pod."""

    namespace: str
    pod: str
    uid: str
    name: str
    # The pod's grace period in seconds.
    grace: int = 30
    # The ports that it declares, and those on which its pod listens.
    ports: tuple[int, ...] = ()
    # It mounts volumes for the kubelet.
    is_driver: bool = False

    @property
    def is_static(self) -> bool:
        """Tell whether it belongs to a static pod, whose UID is a hash."""
        return "-" not in self.uid


@dataclass(frozen=True)
class Mount:
    """A persistent volume of a pod, or another mount that a server may provide."""

    # "local" or "remote" for a pod's volume, else "other".
    kind: str
    # "-" for a mount of the node or of a driver.
    uid: str
    # The device, or else the type of the file system.
    source: str
    # The server's address; "-" if the mount does not tell.
    server: str = "-"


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
    mounts: tuple[Mount, ...] = ()
    host_name: str = ""
    addresses: tuple[str, ...] = ()
    machine_id: str = ""
    boot_id: str = ""
    # The host's uptime less the controller's time.monotonic(). The delay of the answer makes it too small, never large.
    clock: float = 0


def survey_of(work: StepBase, host: str) -> Survey:
    """Read what runs on a host, or raise AnsibleError."""
    node = inspected(work, host, ("runtime",))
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
    mounts = (words[1:] for words in lines if words[0] == "mount" and len(words) == 6)
    return Survey(
        host,
        runtime=runtime,
        socket=socket,
        containers=tuple(_container(query) for query in queries if "uid" in query),
        is_listed="unlisted" not in answer.values,
        mounts=tuple(Mount(kind, uid, source, server) for kind, uid, __, source, server in mounts),
        host_name=answer.values["name"],
        addresses=tuple(answer.values["addresses"].split()),
        machine_id=answer.values["machine"],
        boot_id=answer.values["boot"],
        clock=int(answer.values["uptime"]) - time.monotonic(),
    )


def _container(query: dict[str, list[str]]) -> Container:
    value = {name: values[0] for name, values in query.items()}
    declared = map(int, re.findall(r'"containerPort":(\d+)', value.get("ports", "")))
    listening = (int(port, 16) for port in query.get("listens", ()))
    return Container(
        value.get("namespace", ""),
        value.get("pod", ""),
        value["uid"],
        value.get("name", ""),
        int(value["grace"]) if value.get("grace", "").isdecimal() else 30,
        tuple(sorted({*declared, *listening})),
        any(re.search(r"kubelet|/pods/?$", path) for path in query.get("shared", ())),
    )


def inspected(work: StepBase, host: str, sections: tuple[str, ...]) -> Node:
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
