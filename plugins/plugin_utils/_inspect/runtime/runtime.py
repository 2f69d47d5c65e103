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
from ..records import FileFact, Output, Section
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
    "problem_of",
]

CRICTL = "/etc/crictl.yaml"
_Fault = Literal["", "lost", "syntax", "cri_off", "cri_refused"]
_CRI = ("cri", "io.containerd.grpc.v1.cri")

# Its errors for a configuration that it does not accept; whatever else keeps it from loading has another cause.
_OF_CONFIG = re.compile(r"invalid .*config|unmarshal|unknown field|mutually exclusive|deprecated")
_NAMES = ("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-vip", "haproxy", "keepalived")
_STATES = {"nul": "full of NUL bytes", "dangling": "a dangling link", "not_a_file": "not a file"}
_DOCKER = re.compile(r"(?P<id>[0-9a-f]{64}) k8s_(?P<name>[^_]+)_[^_]+_kube-system_(?P<uid>[^_]+)_\d+ ")
_LINK = re.compile(r"[^_ ]+_kube-system_(?P<name>.+)-(?P<id>[0-9a-f]{64}) (?:.*_(?P<uid>[^_/]+)/[^/]+|.*)/\d+\.log$")


@dataclass(frozen=True)
class Container:
    """A container of a kube-system static pod, the newest attempt of its name."""

    name: str  # container name: etcd, kube-apiserver, …
    id: str
    running: bool
    created: int = 0  # epoch seconds


@dataclass(frozen=True)
class Crash:
    """Why a daemon last exited, if it is not running or was recently restarted; or why containerd has no CRI plugin."""

    unit: str  # containerd | docker
    said: str  # its last error, and where in a database


@dataclass(frozen=True)
class RuntimeFacts:
    """What runs containers here."""

    kind: str  # containerd | docker | crio | none | unknown (no endpoint is named, or nobody's unit is configured to serve it)
    socket: str
    socket_there: bool
    unit: str  # systemd unit name without .service
    config: FileFact | None = None  # /etc/containerd/config.toml or /etc/docker/daemon.json
    config_sha256: str = ""
    answers: bool | None = None  # None: could not be asked (no client on the node, or it timed out)
    containers: tuple[Container, ...] = ()
    log_tail: tuple[str, ...] = ()  # last lines of the unit's journal, only if it is not active
    active: str = ""  # the unit's ActiveState; empty: systemctl did not report it
    config_problem: str = ""  # why the configuration does not parse, or empty
    config_fault: _Fault = ""  # of which kind that is
    imports_network: bool = False  # a file that it includes says where network plugins are
    cri_error: str = ""  # why containerd did not load its CRI plugin, if that is not the configuration's fault
    cri_refusal: str = ""  # the same if it is
    config_secret: bool = False  # it holds credentials, so its content was not read
    live_restore: bool = False  # Docker is configured to let its containers outlive its own restart
    shim: str = (
        ""  # cri-dockerd's unit, if kubelet talks to Docker through it: a name, none, or ? if several could be it
    )
    shim_unit: Unit | None = None  # what systemd says of that unit; None: it did not report it
    shim_runs: bool = False  # its process was seen
    shim_log: tuple[str, ...] = ()  # last lines of its journal, if it does not run
    lost_images: bool = False  # containerd was asked, and has no image at all
    plane_images: tuple[str, ...] | None = None  # COMPONENT:TAG of the control plane, on the node; None: not asked
    is_idle: bool = False  # containerd runs, and no container of Kubernetes does
    crashes: tuple[Crash, ...] = ()  # its own, and that of the containerd that Docker waits for
    roots: dict[str, str] = field(
        default_factory=dict
    )  # unit -> the directory of its data; reported along with crashes and is_idle
    crictl_problem: str = ""  # why crictl cannot read CRICTL, or empty
    ask_error: str = ""  # what the client said if the daemon did not answer
    ending: Ending = field(default_factory=Ending)

    @property
    def keeps_containers(self) -> bool:
        """Whether they outlive a restart of the runtime."""
        return self.live_restore or abilities(self.kind).keeps_containers

    def container(self, name: str) -> Container | None:
        """The newest container of that name."""
        return next((c for c in self.containers if c.name == name), None)


def parse(section: Section) -> RuntimeFacts:
    """Typed facts from the section's records."""
    kind = section.value("kind", "none")
    refusals = section.outputs.get("refusals")
    path = section.value("config")
    config = section.files.get(path)
    asked = section.outputs.get("ask")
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
        answers=_answers(asked) if there or shim else None,
        containers=_containers(section, kind, asked),
        log_tail=_lines(section.outputs.get("log")),
        ending=ending_of(section, "log", is_unit=True),
        active=section.value("active"),
        config_problem=problem,
        config_fault=fault,
        imports_network=bool(section.value("imports_network")),
        cri_error=cri_error,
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


def problem_of(config: FileFact) -> str:
    """Why Kubernetes cannot use that configuration, or empty. A file that is not there means the runtime's own defaults."""
    return _fault_of(config)[1]


def _fault_of(config: FileFact, is_active: bool = False) -> tuple[_Fault, str]:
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
    """What containerd said of its CRI plugin, which it did not load with that configuration."""
    error = _not_loaded(output)
    return f"the CRI plugin does not load with it: {error}" if _OF_CONFIG.search(error) else ""


def _not_loaded(output: Output | None) -> str:
    found = re.search(r'error="((?:[^"\\]|\\.)*)"', output.text if output else "")
    return found[1] if found else ""


def _answers(asked: Output | None) -> bool | None:
    if asked is None or asked.rc in (-1, 124, 137, 143):  # no client on the node, or timeout(1) ended it
        return None
    return asked.rc == 0


def _containers(section: Section, kind: str, asked: Output | None) -> tuple[Container, ...]:
    started = {
        fields[1]: _int(fields[2])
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
    for line in section.all("process"):  # its link may be missing if the disk was full
        name, __, rest = line.partition(" ")
        key = rest.partition(" ")[0]
        if name not in found or not found[name].running:
            found[name] = Container(name, key, True, started.get(key, 0))
    return tuple(found.values())


def _running(kind: str, text: str) -> set[str]:
    if kind == "docker":
        rows = (line.split(" ", 2) for line in text.splitlines())
        return {row[0] for row in rows if len(row) == 3 and row[2].startswith("Up")}
    cells = (line.split() for line in text.splitlines())  # TASK PID STATUS
    return {row[0] for row in cells if len(row) == 3 and row[2] == "RUNNING"}


def _from_docker(kind: str, asked: Output | None) -> list[tuple[str, str]]:
    if kind != "docker" or asked is None or asked.rc != 0:
        return []
    return _of_static_pods(_DOCKER.match(line) for line in asked.text.splitlines())


def _from_logs(section: Section) -> list[tuple[str, str]]:
    return _of_static_pods(_LINK.match(line) for line in section.all("log"))


def _of_static_pods(rows: Iterable[re.Match[str] | None]) -> list[tuple[str, str]]:
    """Newest first. A static pod's UID is a hash; one with dashes was made by the API, so it is not the node's own."""
    return [(m["name"], m["id"]) for m in rows if m and m["name"] in _NAMES and "-" not in (m["uid"] or "")]


def _lines(output: Output | None) -> tuple[str, ...]:
    return tuple(line.text.strip() for line in lines(output.text)) if output else ()


def _int(text: str) -> int:
    return int(text) if text.isdigit() else 0
