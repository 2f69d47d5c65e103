"""Parse the jobs file, which says what runs where and within which limits. Unknown keys are refused."""

from __future__ import annotations

import json
import re
import shlex
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, TypeVar

import yaml

from kuberevive_run.outcome import STATES, BadInput, State
from kuberevive_run.values import MEBIBYTES, SECONDS, listed, whole
from kuberevive_run.yaml_text import MERGE, Document, Mistake, entries, line_of

__all__ = ["NAME", "Job", "Notify", "Settings", "metrics_dir", "parse", "read"]

NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
# Notified unless the jobs file says otherwise: what changed a cluster, and what failed.
NOTIFIED: tuple[State, ...] = tuple(state for state in STATES if state not in ("healthy", "locked"))
_TOP = ("state_dir", "metrics_dir", "min_free_mb", "ansible_config", "defaults", "jobs")
_JOB = (
    *("playbook", "clusters_dir", "inventories", "extra_vars", "parallel", "time_limit", "attempts", "keep"),
    *("ssh_key", "known_hosts", "notify"),
)
_NOTIFY = ("command", "outcomes", "time_limit")
_FORMER = {"side_by_side": "parallel"}  # stored jobs files have these keys, and must still open
_CLUSTERS = ("clusters_dir", "inventories")
_MERGED = ("extra_vars", "notify")  # a job adds to these mappings of the defaults
_OURS = "kuberevive.cluster."
_TEXT = "tag:yaml.org,2002:str"
T = TypeVar("T")


@dataclass(frozen=True)
class Notify:
    """A command that receives the outcome of a job."""

    command: tuple[str, ...]
    outcomes: tuple[State, ...] = NOTIFIED
    # seconds
    time_limit: int = 60


@dataclass(frozen=True)
class Job:
    """One job of the jobs file. Exactly one of clusters_dir and inventories is set."""

    name: str
    # a path, or a name like kuberevive.cluster.diagnose
    playbook: str
    # one inventory directory per cluster
    clusters_dir: Path | None
    inventories: tuple[Path, ...]
    extra_vars: dict[str, Any] = field(default_factory=dict)
    # clusters at once
    parallel: int = 4
    # seconds for one attempt on one cluster
    time_limit: int = 7200
    # runs of the playbook at most, until one leaves the cluster healthy
    attempts: int = 1
    # runs whose artifacts are kept, for each cluster
    keep: int = 20
    ssh_key: Path | None = None
    known_hosts: Path | None = None
    notify: Notify | None = None

    @property
    def is_ours(self) -> bool:
        """Tell whether the playbook is one of the collection."""
        return self.playbook.startswith(_OURS)


@dataclass(frozen=True)
class Settings:
    """The settings that all jobs of the file share."""

    state_dir: Path
    metrics_dir: Path | None
    min_free_mb: int
    ansible_config: Path | None


class _Mapping(dict[Any, Any]):
    """A mapping as it was read from the file."""

    # the line of each key
    lines: dict[str, int]
    # of the top mapping: what YAML would drop or change anywhere in the file
    mistakes: list[Mistake]


class _Loader(yaml.SafeLoader):
    """Builds mappings that know their lines."""

    def mapping(self, node: yaml.MappingNode) -> _Mapping:
        built = _Mapping(self.construct_mapping(node, deep=True))
        built.lines = {key.value: line_of(key) for key, __ in entries(node)}
        return built

    def text(self, node: yaml.ScalarNode) -> str:
        return str(node.value)


_Loader.add_constructor("tag:yaml.org,2002:map", _Loader.mapping)
# Ansible gets the variables as JSON, which has no dates.
_Loader.add_constructor("tag:yaml.org,2002:timestamp", _Loader.text)


class _Section:
    """A mapping in the jobs file, with getters that validate a value and name its place in errors."""

    def __init__(self, data: Any, where: str, known: Collection[str]) -> None:
        if not isinstance(data, Mapping):
            raise BadInput(f"{where} must be a mapping, not {_short(data)}: see docs/scheduled.md")
        self.data: dict[str, Any] = {}
        self.lines: dict[str, int] = dict(getattr(data, "lines", {}))
        self.where = where
        for written, value in data.items():
            key = _FORMER.get(str(written), str(written))
            if key not in known:
                advice = f"remove it, or use one of {', '.join(known)}"
                raise BadInput(f"{where} has the unknown key {written!r}: {advice}{self._line(key)}")
            if key != written and data.get(key, value) != value:
                raise self.wrong(written, f"is the former name of {key}, and their values differ: remove one")
            self.data[key] = value

    def _line(self, key: str) -> str:
        return f" (line {self.lines[key]})" if key in self.lines else ""

    def wrong(self, key: str, problem: str) -> BadInput:
        """Return the error for a key's value."""
        return BadInput(f"{self.where}: {key} {problem}{self._line(key)}")

    def inherit(self, defaults: _Section) -> None:
        """Take each key that this job lacks or leaves empty from the defaults, also inside of extra_vars and notify."""
        empty = {key for key, value in self.data.items() if value is None}
        self.data = _with_values(self.data)
        # A job that names its clusters in one way does not inherit the other.
        replaced = _CLUSTERS if self.data.keys() & _CLUSTERS else ()
        for key, value in defaults.data.items():
            own = self.data.get(key)
            if key in _MERGED and isinstance(own, dict) and value is not None:
                given = _with_values(own) if key == "notify" else own  # null is a value for a variable
                self.data[key] = merged = _Mapping({**defaults.take(key, dict, {}), **given})
                merged.lines = {**getattr(value, "lines", {}), **getattr(own, "lines", {})}
            elif key not in self.data and key not in replaced:
                self.data[key] = value
        self.lines = defaults.lines | {key: line for key, line in self.lines.items() if key not in empty}

    def take(self, key: str, kind: type[T], default: T) -> T:
        """Return the key's value, or the default if unset; raise BadInput if the value has the wrong type."""
        value = self.data.get(key)
        if value is None:
            return default
        if not isinstance(value, kind):
            raise self.wrong(key, f"must be {_KIND[kind]}, not {_short(value)}")
        return value

    def number(self, key: str, default: int, least: int, units: Mapping[str, int] | None = None) -> int:
        """Return the key's whole number, which may have a unit or be quoted (as by Ansible's templates and -e)."""
        written = self.data.get(key)
        try:
            value = default if written is None else whole(written, units)
        except ValueError as error:
            also = f"; one of these units may follow it: {', '.join(units)}" if units else ""
            raise self.wrong(key, f"must be {error}, not {_short(written)}{also}") from None
        if value < least:
            raise self.wrong(key, f"is {value}, and must be at least {least}")
        return value

    def path(self, key: str, base: Path) -> Path | None:
        """Return the key's path, resolved against `base`, or None if unset."""
        value = self.take(key, str, "")
        return base / Path(value).expanduser() if value else None

    def strings(self, key: str, split: Callable[[str], list[str]]) -> tuple[str, ...]:
        """Return the key's list of strings; a single string is divided by `split`."""
        written = self.data.get(key)
        try:
            value = split(written) if isinstance(written, str) else self.take(key, list, [])
        except ValueError as error:
            raise self.wrong(key, f"cannot be split into words ({error}): write it as a list") from None
        if not all(isinstance(item, str) and item for item in value):
            raise self.wrong(key, f"must be a list of words, not {_short(value)}; numbers need quotes")
        return tuple(value)


def _with_values(mapping: Mapping[str, Any]) -> dict[str, Any]:
    """Return the entries that have a value. YAML gives None to a key whose entries are commented out."""
    return {key: value for key, value in mapping.items() if value is not None}


def _by_commas(text: str) -> list[str]:
    """Split paths, in which a blank divides nothing."""
    return [item.strip() for item in text.split(",") if item.strip()]


def _command(text: str) -> list[str]:
    """Split a command into arguments. Refuse shell syntax: without a shell it would silently become an argument."""
    if found := re.search(r"[|&;<>$`]", text):
        raise ValueError(f"it is not run by a shell, which {found[0]} needs")
    return shlex.split(text)


_KIND: dict[type, str] = {str: "a text", list: "a list", dict: "a mapping"}


def read(path: Path) -> Any:
    """Load the jobs file as YAML; raise BadInput if that fails."""
    try:
        text = path.read_bytes()
        return _built(Document.of(text))  # PyYAML detects UTF-8 and UTF-16
    except FileNotFoundError:
        raise BadInput(
            f"there is no jobs file {path}: write one (docs/scheduled.md), or name it by --jobs-file"
        ) from None
    except OSError as error:
        raise BadInput(f"the jobs file {path} cannot be read: {error}") from None
    except yaml.reader.ReaderError as error:
        raise BadInput(f"the jobs file {path} cannot be read: {str(error).splitlines()[0]}; save it as UTF-8") from None
    except yaml.YAMLError as error:
        said = " ".join(str(error).replace('in "<byte string>",', "in").split())
        hint = "; replace its no-break spaces with blanks" if "\N{NO-BREAK SPACE}".encode() in text else ""
        raise BadInput(f"the jobs file {path} is no YAML: {said}{hint}") from None


def _built(document: Document) -> Any:
    """Build the file's data. Our own keys and numbers stay as they were typed, where YAML would make 8 of 010."""
    if document.root is None:
        return None
    nodes = list(document.nodes(document.root))
    mistakes = sorted({*document.lost_text(document.root), *document.misread_variables(("kuberevive_",))})
    tops = (value for node in nodes for key, value in entries(node) if key.value == "extra_vars")
    variables = {id(node) for top in tops for node in document.nodes(top)}
    for node in (node for node in nodes if id(node) not in variables):
        if node.tag.endswith(":float") or (node.tag.endswith(":int") and re.match("[+]?0[0-9]|.*:", node.value)):
            node.tag = _TEXT
        for key in (key for key, __ in entries(node) if key.value != MERGE):
            key.tag = _TEXT
    data = _Loader("").construct_document(document.root)
    if isinstance(data, _Mapping):
        data.mistakes = mistakes
    return data


def metrics_dir(data: Any, path: Path) -> Path | None:
    """Return the metrics directory, or None, even if the rest of the jobs file is invalid."""
    value = data.get("metrics_dir") if isinstance(data, Mapping) else None
    return path.parent / Path(value).expanduser() if isinstance(value, str) and value else None


def parse(data: Any, path: Path, name: str) -> tuple[Settings, Job]:
    """Return the settings and the named job, or raise BadInput. Paths are relative to the jobs file, `path`."""
    if mistakes := getattr(data, "mistakes", ()):
        raise BadInput("; ".join(f"{path}, line {line}: {problem}" for line, problem in mistakes))
    base = path.absolute().parent
    top = _Section(data, str(path), _TOP)
    jobs = {str(key): job for key, job in top.take("jobs", dict, {}).items()}
    if name not in jobs:
        known = ", ".join(sorted(jobs)) or "none"
        raise BadInput(f"{path} has no job {name!r}: its jobs are {known}")
    if not NAME.fullmatch(name):
        raise BadInput(f"{path}: the job name {name!r} may hold letters, digits, dots, hyphens and underscores only")
    beside = base / "ansible.cfg"
    settings = Settings(
        state_dir=top.path("state_dir", base) or Path("/var/lib/kuberevive-run"),
        metrics_dir=top.path("metrics_dir", base),
        min_free_mb=top.number("min_free_mb", 500, 0, MEBIBYTES),
        ansible_config=top.path("ansible_config", base) or (beside if beside.exists() else None),
    )
    own = _Section(jobs[name], f"{path}: job {name}", _JOB)
    own.inherit(_Section(top.take("defaults", dict, {}), f"{path}: defaults", _JOB))
    return settings, _job(name, own, base)


def _job(name: str, parts: _Section, base: Path) -> Job:
    """Validate a job's section and build the Job."""
    playbook = parts.take("playbook", str, "")
    if not playbook:
        raise BadInput(f"{parts.where} names no playbook: playbook: kuberevive.cluster.renew_certificates")
    clusters, inventories = parts.path("clusters_dir", base), parts.strings("inventories", _by_commas)
    if bool(clusters) == bool(inventories):
        raise BadInput(f"{parts.where} must have either clusters_dir or inventories, so that its clusters are known")
    if playbook.endswith((".yml", ".yaml")):
        playbook = str(base / Path(playbook).expanduser())
    return Job(
        name=name,
        playbook=playbook,
        clusters_dir=clusters,
        inventories=tuple(base / Path(item).expanduser() for item in inventories),
        extra_vars=_variables(parts),
        parallel=parts.number("parallel", 4, 1),
        time_limit=parts.number("time_limit", 7200, 1, SECONDS),
        attempts=parts.number("attempts", 1, 1),
        keep=parts.number("keep", 20, 1),
        ssh_key=parts.path("ssh_key", base),
        known_hosts=parts.path("known_hosts", base),
        notify=_notify(parts),
    )


def _variables(parts: _Section) -> dict[str, Any]:
    """Return a job's variables as Ansible will get them."""
    try:
        return dict(json.loads(json.dumps(parts.take("extra_vars", dict, {}))))
    except TypeError as error:
        raise parts.wrong("extra_vars", f"can only hold text, numbers, lists and mappings: {error}") from None


def _notify(parts: _Section) -> Notify | None:
    """Parse a job's notify section; return None if the job has none, or wants no outcome."""
    if parts.data.get("notify") is None:
        return None
    own = _Section(parts.data["notify"], f"{parts.where}: notify", _NOTIFY)
    command = own.strings("command", _command)
    wanted: tuple[str, ...] = NOTIFIED
    if own.data.get("outcomes") is not None:
        wanted = tuple(key.lower() for key in own.strings("outcomes", listed))
    if not wanted:
        return None
    if not command:
        raise BadInput(f"{own.where} names no command: command: [program, argument]")
    for key in wanted:
        if key not in STATES:
            raise own.wrong("outcomes", f"must be some of {', '.join(STATES)}: {key!r} is no outcome")
    outcomes = tuple(state for state in STATES if state in wanted)
    return Notify(command, outcomes, own.number("time_limit", 60, 1, SECONDS))


def _short(value: Any) -> str:
    """Return the value's repr, cut to 60 characters."""
    text = repr(value)
    return text if len(text) <= 60 else text[:57] + "..."
