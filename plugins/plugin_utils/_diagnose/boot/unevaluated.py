"""The changed settings of the components that nothing has evaluated. Each gives "could not tell". Pure.

That a program can parse a setting does not show that it starts with that setting.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ..common.setting_lines import Line, parse_lines
from ..common.sizes import grouped
from .differences import Difference, untested
from .kubelet_settings import KubeletSettings
from .kubelet_values import unevaluated_of_kubelet
from .machine import Machine
from .programs import REJECTED, changed_flags, flags
from .runtime import OF_CRI

__all__ = ["unevaluated"]

# The flags that only decide how much a program logs, with their values.
_OF_LOGGING = re.compile(r"v=\d?|log-level=(debug|info|warn|error)?")
# The settings of containerd that runtime.py and programs.py compare with the machine, and the level of its log.
_OF_CONTAINERD = re.compile(
    r"(version|root|(.*\.)?grpc\.address|sandbox_image|pinned_images\.sandbox|cni\.(bin|conf)_dir)=.*"
    r"|(.*\.)?snapshotter=\"(overlayfs|native)\"|containerd\.default_runtime_name=.*"
    r"|containerd\.runtimes\.[\w-]+\.(runtime_type=\"io\.containerd\.runc\.v2\"|options\.systemdcgroup=(true|false))"
    r"|containerd\.runtimes\.runc\.options\.binaryname=.*|registry\.config_path=\"/[\w./-]+\""
    r"|debug\.level=\"(debug|info|warn|error)\""
)
# Seconds in which a kubelet notices a changed manifest, and ends the pod of the old one.
_APPLIED_WITHIN = 60


def unevaluated(machine: Machine, kubelet: KubeletSettings, known: Sequence[Difference]) -> Iterator[Difference]:
    """Yield the changes that only a start can test. A setting that is known to be rejected is corrected first."""
    if any(found.code == REJECTED and found.effect == "fails" for found in known):
        return
    yield from unevaluated_of_kubelet(kubelet)
    yield from _flags(machine)
    yield from _containerd(machine)
    yield from _files(machine)
    yield from _manifests(machine)


def _flags(machine: Machine) -> Iterator[Difference]:
    """Yield the changed flags of the container runtime, and of a control plane that runs in units."""
    for unit in machine.boot.processes:
        if unit == "kubelet":
            continue
        coming = flags(machine, unit)
        changed = changed_flags(machine, unit)
        if names := [f"--{name}" for name in changed if not _OF_LOGGING.fullmatch(f"{name}={coming.get(name, '')}")]:
            yield untested(unit, "flags", names)


def _settings_of(text: str) -> Iterator[tuple[str, Line]]:
    """Yield each setting of containerd as KEY=VALUE with its line. The key is the same in all versions of the file."""
    key = ""
    for line in parse_lines(text, "toml"):
        if re.match(r"\s*\[+[A-Za-z]", line.text):
            continue
        value = line.value
        if value.startswith("="):  # otherwise the line continues a list
            key, value = OF_CRI.sub("", re.sub("[\"']", "", ".".join(line.path)).lower()), value[1:]
        yield f"{key}={value}", line


def _containerd(machine: Machine) -> Iterator[Difference]:
    """Yield the settings in containerd's changed files that are neither its defaults nor evaluated."""
    boot = machine.boot
    defaults = {setting for setting, __ in _settings_of(boot.runtime_defaults)}
    names: dict[str, str] = {}
    for path in boot.all("runtime_config"):
        if not boot.is_newer(path, "containerd") or not boot.runtime_settings:
            continue
        if path in boot.files and boot.files[path].state == "withheld":
            names[path] = path
        for setting, line in _settings_of(boot.text(path)):
            key, __, value = setting.partition("=")
            is_empty_option = ".options." in key and value in ('""', "0", "false")
            if setting not in defaults and not is_empty_option and not _OF_CONTAINERD.fullmatch(setting):
                names.setdefault(key, f"{key.rpartition('.')[2]} ({path}:{line.number})")
    if names:
        yield untested("containerd", "configuration", list(names.values()))


def _changed_after_start(machine: Machine, key: str) -> Iterator[tuple[str, str]]:
    """Yield (program, file) for those files of a list that have changed since their program started."""
    for program, started, path in (entry.split(" ", 2) for entry in machine.boot.all(key)):
        if machine.boot.has_changed_after(path, int(started)):
            yield program, path


def _files(machine: Machine) -> Iterator[Difference]:
    """Yield the changed files that are not read here at all, such as an audit policy or Docker's daemon.json."""
    for program, paths in grouped(_changed_after_start(machine, "read_once")).items():
        yield untested(program, "configuration", paths)


def _manifests(machine: Machine) -> Iterator[Difference]:
    """Yield the changed manifests that the kubelet may not have applied yet.

    If the process outlives that, the kubelet has found the pod unchanged, as after a new comment.
    """
    kubelet, boot = machine.node.kubelet, machine.boot
    is_applying = kubelet is not None and kubelet.healthy
    for program, path in _changed_after_start(machine, "manifest"):
        if not is_applying or boot.read_at - boot.stamps[path][0] < _APPLIED_WITHIN:
            summary = f"{path} has changed since {program} started, and the kubelet may not have applied it yet"
            yield Difference(REJECTED, summary, "unknown")
