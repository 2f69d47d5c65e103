"""Confirm a matched failure rule against the node's facts, because a log may be older than a repair. Pure.

The column "check" of failure_rules.yml names one of EXAMINATIONS.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field

from ..._inspect.edits.ending import Run
from ..._inspect.edits.history import ConfigFile
from ...model import Cluster, Node
from .components import FailedComponent, server_has_run_since
from .config_lines import Place, places_in, syntax_error

__all__ = ["EXAMINATIONS", "Case", "Result"]


@dataclass(frozen=True)
class Case:
    """A message of a component, and all that is known around it."""

    cluster: Cluster
    node: Node
    component: str
    seen: FailedComponent
    run: Run
    files: tuple[ConfigFile, ...]
    message: str
    subject: str
    # the lines that the message names
    places: tuple[Place, ...]
    # one of these lines has changed recently
    is_edited: bool


@dataclass(frozen=True)
class Result:
    """Whether the component will fail like this again however healthy the others are, and at which lines."""

    is_own: bool
    places: tuple[Place, ...] = ()
    # for the rule's cause
    words: Mapping[str, str] = field(default_factory=dict)


def _nothing(case: Case) -> Result:
    """Blame no line: the failure is not about the configuration."""
    return Result(False)


def _setting(case: Case) -> Result:
    """Confirm the rule without a further condition."""
    return Result(True, case.places)


def _syntax(case: Case) -> Result:
    """Locate a syntax error, preferably with our parser: containerd names no line, and Go often the line before."""
    named = [file for file in case.files if file.path in case.message]
    for file in named or case.files:
        if error := syntax_error(file):
            return Result(True, (error[0],), {"why": error[1]})
    at = re.search(r"\b(?:line|row) (\d+)", case.message)
    read = [file for file in named if file.text]
    places = (Place(read[0].path, int(at[1]), ""),) if read and at else case.places
    return Result(bool(places), places)


def _absent_path(case: Case) -> Result:
    """Blame the required EnvironmentFile lines whose files do not exist."""
    paths = case.seen.ending.paths
    named = (place for file in case.files for place in places_in(file) if place.key == "EnvironmentFile")
    absent = [p for p in named if p.value not in paths and not _line(case, p).partition("=")[2].startswith("-")]
    return Result(True, tuple(reversed(absent)) if paths else case.places)


def _command(case: Case) -> Result:
    """Blame the unit's command that systemd says has failed, or else those that fit the message best."""
    commands: dict[str, list[Place]] = {"ExecCondition": [], "ExecStartPre": [], "ExecStartPost": []}
    for place in (p for file in case.files if file.form == "unit" for p in places_in(file) if p.key in commands):
        commands[place.key] = [*commands[place.key], place] if place.value else []  # an empty value resets the list
    for key, places in commands.items():
        for number, place in enumerate(places, 1):
            if re.fullmatch(rf"{key} {number} (\S*/)?{re.escape(place.value)}", case.seen.ending.failed_command):
                return Result(True, (place,))
    keys = ("ExecCondition",) if case.run.reason == "exec-condition" else tuple(commands)
    required = [p for key in keys for p in commands[key] if not re.match(r"[^=]*=\s*[@:+!]*-", _line(case, p))]
    said = set(re.findall(r"\w{3,}", case.message))
    fit = {p: len(said.intersection(re.findall(r"\w{3,}", _line(case, p)))) for p in required}
    return Result(True, tuple(p for p in required if fit[p] == max(fit.values())))


def _line(case: Case, place: Place) -> str:
    return next(file.text for file in case.files if file.path == place.file).split("\n")[place.line - 1]


def _mounts(case: Case) -> list[tuple[Place, Place]]:
    """Return the mountPath and the hostPath of each volume that the pod mounts."""
    places = {p.key: p for file in case.files if file.form == "manifest" for p in places_in(file)}
    every = (p for file in case.files if file.form == "manifest" for p in places_in(file))
    inner = ((p, re.fullmatch(r"volumeMounts\.([^.]+)\.mountPath", p.key)) for p in every)
    return [(p, outer) for p, name in inner if name and (outer := places.get(f"volumes.{name[1]}.hostPath.path"))]


def _holds(directory: Place, path: str) -> bool:
    """Return whether `path` is the directory that the setting names, or lies below it."""
    return f"{path}/".startswith(directory.value.rstrip("/") + "/")


def _file(case: Case) -> Result:
    """Check whether the file that the message names is missing, or is not mounted where the pod looks for it."""
    path, paths, mounts = case.subject, case.seen.ending.paths, _mounts(case)
    if not case.places or not paths:
        return Result(False)
    if case.component == "kubelet" and path == "/var/lib/kubelet/config.yaml":
        return Result(False)  # kubeadm's own path: the line is right, and the lost file has a finding
    missing = {"what": f"{path}, which does not exist"}
    if not case.seen.is_pod:
        return Result(path not in paths, case.places, missing)
    inner, outer = max((m for m in mounts if _holds(m[0], path)), key=lambda m: len(m[0].value), default=(None, None))
    if inner is not None and outer is not None:
        on_host = outer.value.rstrip("/") + path[len(inner.value.rstrip("/")) :]
        if on_host == path:
            return Result(path not in paths, case.places, missing)
        what = f"{path}, which its volume (line {outer.line}) looks for at {on_host} on the host"
        return Result(on_host not in paths, (outer, *case.places) if path in paths else case.places, {"what": what})
    if path not in paths:
        return Result(True, case.places, missing)
    if elsewhere := [at for at, source in mounts if _holds(source, path)]:
        what = f"{elsewhere[0].value} as the place of the volume that contains {path}"
        return Result(True, (elsewhere[0], *case.places), {"what": what})
    return Result(True, case.places, {"what": "a file that is on the host, but in none of the pod's volumes"})


def _access(case: Case) -> Result:
    """Blame the settings that run the component as another user than root."""
    every = (place for file in case.files for place in places_in(file))
    users = tuple(p for p in every if re.search(r"(?:runAsUser|^User)$", p.key) and p.value not in ("0", "root"))
    # The owner of etcd's data has a check and a repair of its own.
    is_data = case.component == "etcd" and case.node.etcd is not None and bool(case.node.etcd.blocked.data)
    return Result(bool(users) and not is_data, users)


def _kernel(case: Case) -> Result:
    """Confirm that the kernel refuses a write, which no other component can cause. Blame a user other than root."""
    return Result(True, _access(case).places)


def _port(case: Case) -> Result:
    """Check whether another process listens on the component's port."""
    etcd = case.node.etcd if case.component == "etcd" else None
    holder = etcd.blocked.port if etcd is not None else case.seen.ending.port_holder
    is_itself = case.seen.has_process and holder.startswith(f"{case.component[:15]} ")  # the kernel cuts the names
    return Result(True, case.places, {"holder": holder}) if holder and not is_itself else Result(False)


def _lock(case: Case) -> Result:
    """Check whether a process holds the lock on etcd's data."""
    holder = case.node.etcd.blocked.lock if case.node.etcd is not None else ""
    return Result(bool(holder), (), {"holder": holder})


def _address(case: Case) -> Result:
    """Check whether the node lacks the address that the message names."""
    own = {address for __, address in case.node.kubelet.addresses} if case.node.kubelet is not None else set()
    return Result(bool(own) and case.subject not in own, case.places)


def _socket(case: Case) -> Result:
    """Check whether the configured runtime socket is wrong, and not just absent because the runtime is down."""
    runtime, others = case.node.runtime, case.cluster.nodes
    if runtime is None or not case.places or case.subject in case.seen.ending.paths:
        return Result(False)
    is_usual = any(n.runtime and n.runtime.socket_there and n.runtime.socket.endswith(case.subject) for n in others)
    return Result(not is_usual and not runtime.shim and runtime.active in ("active", ""), case.places)


def _server(case: Case) -> Result:
    """Check whether the component misses its server because of its own settings, and not because of an outage."""
    words = {"server": "etcd" if case.component == "kube-apiserver" else "the API server"}
    if case.component == "etcd":
        return Result(False, (), {"server": "its peer"})
    if case.component == "kubelet":
        # Workers share one address, so a different address is a mistake. The kubelet of a control plane node may use
        # its own API server.
        servers = {n.name: n.kubelet.kubeconfig_server for n in case.cluster.workers if n.kubelet is not None}
        own = servers.pop(case.node.name, "")
        is_odd = bool(own and servers) and own not in servers.values()
        return Result(is_odd or case.is_edited, case.places, words)
    moment = case.seen.cut_off_at or case.run.ended
    return Result(server_has_run_since(case.cluster, case.node, case.component, moment), case.places, words)


def _memory(case: Case) -> Result:
    """Confirm a rule about memory only if a configuration line was found for it."""
    return Result(bool(case.places), case.places)


def _probe(case: Case) -> Result:
    """Blame a pod's probe only if it was edited: other faults fail probes, too, and repairs stop containers."""
    return Result(case.is_edited, case.places)


EXAMINATIONS: dict[str, Callable[[Case], Result]] = {
    "nothing": _nothing,  # the failure is not about the configuration
    "flag": _setting,  # the program rejects its command line
    "setting": _setting,
    "syntax": _syntax,
    "absent_path": _absent_path,
    "command": _command,
    "file": _file,
    "access": _access,
    "kernel": _kernel,
    "port": _port,
    "lock": _lock,
    "address": _address,
    "socket": _socket,
    "server": _server,
    "memory": _memory,
    "probe": _probe,
}
