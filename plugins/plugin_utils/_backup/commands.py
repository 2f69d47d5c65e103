"""How a saved machine starts the components of the control plane, read from the archive alone. Pure."""

from __future__ import annotations

import posixpath
import re
import shlex
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from .._diagnose.common.named import values_of
from .._inspect.backup import Machine
from .._inspect.text.flags import flags_of
from .._inspect.text.manifests import CONTROL_PLANE, command_line, component_of, pod_of
from .._inspect.text.mounts import mount_points, path_on_node
from .._inspect.text.paths import is_below
from .archive import Contents

__all__ = ["Command", "command_of", "start_problems"]

# The flags whose files a component reads at its start.
_READS = re.compile(r"--(?!log-|audit-log-)[\w-]*(file|config|-certificate|-authority|-key)")
_OF_ETCD_CONFIG = "cert-file key-file trusted-ca-file client-cert-file client-key-file"
_ASSIGNMENT = re.compile(r"""(?m)^[ \t]*(\w+)[ \t]*=[ \t]*((?:"(?:[^"\\]|\\.)*"|'[^']*'|.)*)""")


@dataclass(frozen=True)
class Command:
    """The command line of one component on one saved machine."""

    machine: Machine
    # The machine's files, by their path on the node.
    contents: Mapping[str, bytes] = field(repr=False)
    flags: tuple[str, ...] = field(repr=False)
    variables: Mapping[str, str] = field(repr=False)
    # None for a unit, which sees the paths of the node.
    pod: dict[str, Any] | None = field(default=None, repr=False)
    # The environment files without which the unit does not start.
    needed: tuple[str, ...] = ()

    def on_node(self, path: str) -> str:
        """Return where a path that the component sees is on the node, or "" if it is in no mount."""
        path = posixpath.normpath(path)
        return path if self.pod is None else path_on_node(self.pod, path)

    def read(self, path: str) -> bytes | None:
        """Return the saved content of a file that the component sees at this path, or None."""
        entry = self.machine.file(self.on_node(path))
        return self.contents[entry.path] if entry else None

    def files(self) -> dict[str, bytes]:
        """Return all saved files that the component sees, by its own paths. Links are replaced by their content."""
        paths = list(self.contents)
        links = (entry.path for entry in self.machine.entries if entry.kind == "link")
        for inner, outer in (*((link, link) for link in links), *mount_points(self.pod or {})):
            real = self.machine.resolved(outer)
            paths += [inner + path.removeprefix(real) for path in paths if is_below(path, real)]
        return {posixpath.normpath(path): content for path in paths if (content := self.read(path)) is not None}


def command_of(machine: Machine, contents: Mapping[str, bytes], component: str) -> Command | None:
    """Return the component's command, or None if the machine does not run the component. Raise ValueError."""
    own = [entry for entry in machine.entries if entry.part == component and entry.kind == "file"]
    if manifest := next((entry for entry in own if entry.form == "manifest"), None):
        pod = pod_of(contents[manifest.path].decode(errors="replace"))
        container = component_of(pod, component)
        given = (item for item in container.get("env") or () if isinstance(item, dict) and "value" in item)
        variables = {str(item.get("name")): str(item["value"]) for item in given}
        words = [
            re.sub(r"\$\((\w+)\)", lambda found: variables.get(found[1], found[0]), word)
            for word in command_line(container)
        ]
        return Command(machine, contents, _flags(words, component), variables, pod)
    paths = [entry.path for entry in own if entry.form == "unit"]
    paths.sort(key=lambda path: (not path.endswith(".service"), posixpath.basename(path)))  # as systemd reads them
    return _of_unit(machine, contents, paths, component) if paths else None


def _of_unit(machine: Machine, contents: Mapping[str, bytes], paths: Sequence[str], component: str) -> Command:
    """Expand ExecStart of a unit and its drop-ins, as systemd does."""
    settings: dict[str, list[str]] = {"Environment": [], "EnvironmentFile": [], "ExecStart": []}
    for key, value in re.findall(r"(?m)^[ \t]*(\w+)[ \t]*=(.*)", "\n".join(_joined(contents[path]) for path in paths)):
        settings[key] = [*settings.get(key, ()), value.strip()] if value.strip() else []
    pairs = (word.partition("=") for line in settings["Environment"] for word in shlex.split(line))
    variables = {name: value for name, __, value in pairs}
    for entry in filter(None, (machine.file(path.removeprefix("-")) for path in settings["EnvironmentFile"])):
        for name, value in _ASSIGNMENT.findall(_joined(contents[entry.path])):
            variables[name] = re.sub(r"""(?s)^(["'])(.*)\1$""", r"\2", value.strip()).replace('\\"', '"')
    words: list[str] = []
    for word in shlex.split("".join(settings["ExecStart"][-1:])):
        if re.fullmatch(r"\$\w+", word):
            words += shlex.split(variables.get(word[1:], ""))
        else:  # $NAME within a word is for a shell
            words.append(re.sub(r"\$\{(\w+)\}|\$(\w+)", lambda found: variables.get(found[1] or found[2], ""), word))
    needed = tuple(path for path in settings["EnvironmentFile"] if re.fullmatch(r"/[^*?%]*", path))
    return Command(machine, contents, _flags(command_line({"command": words}), component), variables, None, needed)


def _joined(content: bytes) -> str:
    """Return the text of a unit or an environment file without comments, and with continued lines joined."""
    text = re.sub(r"(?m)^[ \t]*[#;].*\n?", "", content.decode(errors="replace").replace("\r", ""))
    return re.sub(r"\\+[ \t]*\n", " ", text)


def _flags(words: Sequence[str], component: str) -> tuple[str, ...]:
    """Return the flags after the component's name. Those before it belong to a program that starts the component."""
    first = next((number for number, word in enumerate(words) if posixpath.basename(word) == component), 0)
    named = (flag.partition("=") for flag in flags_of(words[first:]))
    return tuple(name.replace("_", "-") + sign + value for name, sign, value in named)


def start_problems(machines: Sequence[Machine], contents: Contents) -> dict[tuple[str, str], list[str]]:
    """Map (host, component) to the reasons why that component cannot start from the archive."""
    found = {}
    for machine in machines:
        for component in CONTROL_PLANE:
            who = f"{component} of {machine.name}"
            try:
                command = command_of(machine, contents[machine.name], component)
            except ValueError:  # its message could quote a secret
                found[machine.name, component] = [f"the manifest or unit of {who} cannot be parsed"]
                continue
            named = dict.fromkeys(map(command.on_node, _named(command))) if command else {}
            if missing := [path for path in named if path and not machine.file(path)]:
                found[machine.name, component] = [f"the backup lacks {path}, which {who} needs" for path in missing]
    return found


def _named(command: Command) -> Iterator[str]:
    """Yield the files that the command names for reading."""
    yield from command.needed
    of_etcd = (
        f"--{name.removeprefix('ETCD_').lower().replace('_', '-')}={value}"
        for name, value in command.variables.items()
        if name.startswith("ETCD_")
    )
    for name, __, value in (flag.partition("=") for flag in (*command.flags, *of_etcd)):
        if _READS.fullmatch(name) and value.startswith("/"):
            yield from re.findall(r"(?:^|,)(/[^,:]+)", value)
        if name == "--config-file":
            named = values_of((command.read(value) or b"").decode(errors="replace"), _OF_ETCD_CONFIG)
            yield from (path for path in named if path.startswith("/"))
