"""Facts of layer runtime: the container runtime, its configuration and its containers."""

from __future__ import annotations

import json
import re
import sys
from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Literal

import yaml

from ..edits.ending import Ending, ending_of
from ..excerpt import excerpt
from ..host.units import Unit, read_units
from ..records import FileFact, Output, Section, to_int
from ..text.logs import lines
from ..text.yaml_text import load_yaml
from .runtimes import abilities

if sys.version_info >= (3, 11):
    import tomllib

__all__ = [
    "CRICTL",
    "Container",
    "Crash",
    "RuntimeFacts",
    "parse",
]

CRICTL = "/etc/crictl.yaml"
_Fault = Literal["", "lost", "syntax", "cri_off", "cri_refused"]
_CRI = ("cri", "io.containerd.grpc.v1.cri")

# The CRI plugin's errors for a configuration that it rejects. Any other failure to load has another cause.
_OF_CONFIG = re.compile(r"invalid .*config|unmarshal|unknown field|mutually exclusive|deprecated")
_NAMES = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-vip", "haproxy", "keepalived")
_STATES = {"nul": "full of NUL bytes", "dangling": "a dangling link", "not_a_file": "not a file"}
_DOCKER = re.compile(r"(?P<id>[0-9a-f]{64}) k8s_(?P<name>[^_]+)_[^_]+_kube-system_(?P<uid>[^_]+)_\d+ ")
_DEADLINE = re.compile(r"deadline ?exceeded", re.IGNORECASE)  # the client's own time limit
_QUOTED_ERROR = re.compile(r'error="((?:[^"\\]|\\.)*)"')
_LINK = re.compile(r"[^_ ]+_kube-system_(?P<name>.+)-(?P<id>[0-9a-f]{64}) (?:.*_(?P<uid>[^_/]+)/[^/]+|.*)/\d+\.log$")


@dataclass(frozen=True)
class Container:
    """A container of a kube-system static pod, the newest attempt of its name."""

    # container name: etcd, kube-apiserver, …
    name: str
    id: str
    running: bool
    # epoch seconds
    created: int = 0


@dataclass(frozen=True)
class Crash:
    """Why a daemon last exited, if it is not running or was recently restarted; or why containerd has no CRI plugin."""

    # containerd | docker
    unit: str
    # the last error, and the database function in which it happened
    said: str


@dataclass(frozen=True)
class RuntimeFacts:
    """Facts about the node's container runtime."""

    # containerd | docker | crio | none | unknown (no endpoint is named, or no unit is configured to serve it)
    kind: str
    socket: str
    socket_there: bool
    # systemd unit name without .service
    unit: str
    # /etc/containerd/config.toml or /etc/docker/daemon.json
    config: FileFact | None = None
    config_sha256: str = ""
    # None if the runtime could not be asked: the node has no client, or only its list of containers timed out
    answers: bool | None = None
    containers: tuple[Container, ...] = ()
    # last lines of the unit's journal, only if it is not active
    log_tail: tuple[str, ...] = ()
    # the unit's ActiveState; empty if systemctl did not report one
    active: str = ""
    # why the configuration does not parse, or empty
    config_problem: str = ""
    # the kind of config_problem
    config_fault: _Fault = ""
    # a file that the configuration imports says where network plugins are
    imports_network: bool = False
    # why containerd did not load its CRI plugin, if that is not the configuration's fault
    cri_error: str = ""
    # why containerd did not load its CRI plugin, if that is the configuration's fault
    cri_refusal: str = ""
    # why the journal that has both errors could not be read
    cri_unread: str = ""
    # the configuration holds credentials, so its content was not read
    config_secret: bool = False
    # Docker is configured to let its containers outlive its own restart
    live_restore: bool = False
    # cri-dockerd's unit, if the kubelet talks to Docker through it: a name, "none", or "?" if several units fit
    shim: str = ""
    # the state of cri-dockerd's unit; None if systemd did not report it
    shim_unit: Unit | None = None
    # a process of cri-dockerd was seen
    shim_runs: bool = False
    # the last lines of cri-dockerd's journal, if it does not run
    shim_log: tuple[str, ...] = ()
    # containerd was asked, and has no image at all
    lost_images: bool = False
    # COMPONENT:TAG of each control plane image on the node; None if the runtime was not asked
    plane_images: tuple[str, ...] | None = None
    # containerd runs, and no container of Kubernetes does
    is_idle: bool = False
    # the runtime's own crash, and that of the containerd that Docker waits for
    crashes: tuple[Crash, ...] = ()
    # unit -> its data directory; reported along with crashes and is_idle
    roots: dict[str, str] = field(default_factory=dict)
    # why crictl cannot read CRICTL, or empty
    crictl_problem: str = ""
    # what the client said if the daemon did not answer
    ask_error: str = ""
    # it has not even told its version in time; Node.paces says whether it is only slow
    hangs: bool = False
    ending: Ending = field(default_factory=Ending)

    @property
    def keeps_containers(self) -> bool:
        """Return whether containers outlive a restart of the runtime."""
        return self.live_restore or abilities(self.kind).keeps_containers

    def container(self, name: str) -> Container | None:
        """Return the newest container of that name, or None."""
        return next((c for c in self.containers if c.name == name), None)


def parse(section: Section) -> RuntimeFacts:
    """Parse section runtime."""
    kind = section.value("kind", "none")
    refusals = section.outputs.get("refusals")
    path = section.value("config")
    config = section.files.get(path)
    asked = section.outputs.get("ask")
    last = section.outputs.get("ask_again") or asked
    hangs = last is not None and last.rc != 0 and (last is not asked or bool(_DEADLINE.search(last.text)))
    there = section.value("socket_there") == "yes"
    shim = section.value("shim")
    cri_error = "" if _refused(refusals) else _not_loaded(refusals)
    fault, problem = _fault_of(config, section.value("active") == "active") if config else ("", "")
    if config and not fault and (problem := _refused(refusals)):
        fault = "cri_refused"
    return RuntimeFacts(
        kind=kind,
        socket=section.value("socket"),
        socket_there=there,
        unit="" if kind in ("none", "unknown") else kind,
        config=config,
        config_sha256=section.value("config_sha256"),
        answers=(False if hangs else _answers(asked)) if there or shim else None,
        hangs=hangs,
        containers=_containers(section, kind, asked),
        log_tail=_lines(section.outputs.get("log")),
        ending=ending_of(section, "log", is_unit=True),
        active=section.value("active"),
        config_problem=problem,
        config_fault=fault,
        imports_network=bool(section.value("imports_network")),
        cri_error=cri_error,
        cri_unread="the time was too short" if section.value("refusals_late") else "",
        cri_refusal="" if cri_error else _not_loaded(refusals),
        config_secret=section.value("config_secret") == "yes",
        live_restore=section.value("live_restore") == "yes",
        shim=shim,
        shim_unit=next(iter(read_units(section.outputs.get("shim_unit"))), None),
        shim_runs=section.value("shim_runs") == "yes",
        shim_log=_lines(section.outputs.get("shim_log")),
        crictl_problem=_crictl_problem(section.files.get(CRICTL)),
        lost_images=section.value("images") == "none",
        plane_images=tuple(listed.text.split()) if (listed := section.outputs.get("plane_images")) else None,
        is_idle=section.value("idle") == "yes",
        crashes=_crashes(section, cri_error),
        roots={unit: root for unit in ("docker", "containerd") if (root := section.value(f"root_{unit}"))},
        ask_error=excerpt(" ".join(asked.text.split())) if asked and asked.rc != 0 else "",
    )


def _fault_of(config: FileFact, is_active: bool = False) -> tuple[_Fault, str]:
    """Return the kind and description of the configuration file's fault, or two empty strings."""
    if config.state == "missing" or (config.state == "ok" and not config.content):
        return "", ""
    if config.state != "ok":
        return "lost", f"it is {_STATES.get(config.state, config.state)}"
    if not config.content.strip():
        return "lost", "it contains only whitespace"
    # Some releases accept a byte order mark, and others do not start with it.
    text = config.content.removeprefix("\ufeff") if is_active else config.content
    try:
        if config.path.endswith(".json") or (text.lstrip().startswith("{") and not config.path.endswith(".toml")):
            json.loads(text)
        elif sys.version_info >= (3, 11):  # an older controller cannot tell
            disabled = tomllib.loads(text).get("disabled_plugins") or ()
            if any(str(name) in _CRI for name in disabled):
                return "cri_off", "it turns off the CRI plugin (disabled_plugins)"
    except ValueError as error:
        return "syntax", f"it cannot be parsed: {error}"
    return "", ""


def _crictl_problem(config: FileFact | None) -> str:
    if config is None or config.state != "ok":
        return "is full of NUL bytes" if config is not None and config.state == "nul" else ""
    try:
        settings = load_yaml(config.content) or {}
    except (yaml.YAMLError, ValueError):
        return "cannot be parsed"
    return "" if isinstance(settings, dict) else "is cut off"


def _crashes(section: Section, cri_error: str) -> tuple[Crash, ...]:
    said = [(unit, ", ".join(_lines(section.outputs.get(f"crash_{unit}")))) for unit in ("docker", "containerd")]
    return tuple(Crash(unit, words) for unit, words in (("containerd", cri_error), *said) if words)


def _refused(output: Output | None) -> str:
    """Return why containerd's CRI plugin rejects the configuration, or "" if it does not."""
    error = _not_loaded(output)
    return f"the CRI plugin does not load with it: {error}" if _OF_CONFIG.search(error) else ""


def _not_loaded(output: Output | None) -> str:
    """Return the error with which containerd failed to load a CRI plugin, or ""."""
    found = _QUOTED_ERROR.search(output.text if output else "")
    return found[1] if found else ""


def _answers(asked: Output | None) -> bool | None:
    """Return whether the runtime answered its client, or None if there is no client or it timed out."""
    if asked is None or asked.rc in (-1, 124, 137, 143):  # no client on the node, or timeout(1) ended it
        return None
    return asked.rc == 0


def _containers(section: Section, kind: str, asked: Output | None) -> tuple[Container, ...]:
    started = {
        fields[1]: to_int(fields[2])
        for fields in (line.split(" ") for line in section.all("process"))
        if len(fields) == 3
    }
    running = set(started)
    if asked is not None and asked.rc == 0:
        running |= _running(kind, asked.text)
    found: dict[str, Container] = {}
    for name, key in [*_from_docker(kind, asked), *_from_logs(section)]:
        seen = Container(name, key, key in running, started.get(key, 0))
        if name not in found or (seen.running and not found[name].running):
            found[name] = seen
    for line in section.all("process"):  # a container's log link may be missing if the disk was full
        name, __, rest = line.partition(" ")
        key = rest.partition(" ")[0]
        if name not in found or not found[name].running:
            found[name] = Container(name, key, True, started.get(key, 0))
    return tuple(found.values())


def _running(kind: str, text: str) -> set[str]:
    """Return the IDs of the running containers in the runtime's listing."""
    if kind == "docker":
        rows = (line.split(" ", 2) for line in text.splitlines())
        return {row[0] for row in rows if len(row) == 3 and row[2].startswith("Up")}
    cells = (line.split() for line in text.splitlines())  # TASK PID STATUS
    return {row[0] for row in cells if len(row) == 3 and row[2] == "RUNNING"}


def _from_docker(kind: str, asked: Output | None) -> list[tuple[str, str]]:
    """Return the name and ID of each static pod's container that Docker lists."""
    if kind != "docker" or asked is None or asked.rc != 0:
        return []
    return _of_static_pods(_DOCKER.match(line) for line in asked.text.splitlines())


def _from_logs(section: Section) -> list[tuple[str, str]]:
    """Return the name and ID of each static pod's container that has a log link."""
    return _of_static_pods(_LINK.match(line) for line in section.all("log"))


def _of_static_pods(rows: Iterable[re.Match[str] | None]) -> list[tuple[str, str]]:
    """Return (name, ID) of the static pods' containers. A static pod's UID is a hash; the API's UIDs have dashes."""
    return [(m["name"], m["id"]) for m in rows if m and m["name"] in _NAMES and "-" not in (m["uid"] or "")]


def _lines(output: Output | None) -> tuple[str, ...]:
    return tuple(line.text.strip() for line in lines(output.text)) if output else ()
