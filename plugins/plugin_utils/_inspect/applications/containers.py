"""The pods of one node and their containers, as containers.sh reports them. Times are epoch seconds on that node."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Literal

from ..text.logs import moment

__all__ = ["LABELS", "LocalContainer", "LocalPod", "NodeContainers", "parse"]

Purpose = Literal["", "task", "server", "other"]
# The labels that controllers give their pods: Jobs, Argo Workflows, Tekton and GitHub's runners; and then Deployments,
# StatefulSets and DaemonSets.
_OF_TASKS = ("job-name", "workflows.argoproj.io/workflow", "tekton.dev/taskRun", "actions-ephemeral-runner")
_OF_SERVERS = ("pod-template-hash", "controller-revision-hash")
LABELS = (*_OF_TASKS, *_OF_SERVERS)


@dataclass(frozen=True)
class LocalContainer:
    """The last start of a container."""

    name: str
    # None if the runtime was not asked, or if no start of this container is on record.
    is_running: bool | None = None
    # 0 if not known, as all times.
    started: int = 0
    # The start before that one.
    started_before: int = 0
    restarts: int = 0
    # None unless the runtime knows how the container has ended.
    exit_code: int | None = None
    ended: int = 0


@dataclass(frozen=True)
class LocalPod:
    """A pod of the API that has got a sandbox on this node."""

    # NAMESPACE/NAME, or the UID if its logs were deleted.
    name: str
    # The pod has a process besides its sandbox.
    has_process: bool = False
    # The kubelet has taken its volumes away, so it will never start the pod again.
    is_released: bool = False
    # What its labels show. They are only read if a container has stopped.
    purpose: Purpose = ""
    containers: tuple[LocalContainer, ...] = ()


@dataclass(frozen=True)
class NodeContainers:
    """The value of Node.containers."""

    # Why the node could not be read; all else is empty then.
    unread: str = ""
    now: int = 0
    pods: tuple[LocalPod, ...] = ()


def parse(lines: Iterable[str]) -> NodeContainers:
    """Parse the script's output."""
    rows: dict[str, list[list[str]]] = {}
    for kind, *words in (line.split() for line in lines if line.strip()):
        rows.setdefault(kind, []).append(words)

    def of(kind: str, count: int) -> list[list[str]]:
        return [words for words in rows.get(kind, ()) if len(words) == count]

    def keys_of(kind: str) -> set[str]:
        return {key for (key,) in of(kind, 1)}

    now = max((int(time) for time in keys_of("now") if time.isdecimal()), default=0)
    if not now:
        return NodeContainers("its answer is incomplete")
    directories = (directory.split("_") for directory in keys_of("log"))
    names = {parts[2]: f"{parts[0]}/{parts[1]}" for parts in directories if len(parts) == 3}
    purposes = {words[0]: _purpose(words[1:]) for words in rows.get("labels", ()) if words}
    containers: dict[str, dict[str, LocalContainer]] = {}
    for uid, name in of("container", 2):
        containers.setdefault(uid, {})[name] = LocalContainer(name)
    running = keys_of("runs") if "runtime" in rows else None
    for (uid, name), last in _last_starts(of("start", 5), running, _endings(of("ended", 3))).items():
        containers.setdefault(uid, {})[name] = last
    with_process, released = keys_of("process"), keys_of("released")
    # A directory without logs is that of an evicted pod, or an orphan.
    pods = (
        LocalPod(
            names.get(uid, uid),
            uid in with_process,
            uid in released,
            purposes.get(uid, ""),
            tuple(containers.get(uid, {}).values()),
        )
        for uid in sorted((keys_of("pod") & names.keys()) | with_process)
    )
    return NodeContainers(now=now, pods=tuple(pods))


def _purpose(labels: Sequence[str]) -> Purpose:
    if any(label in _OF_TASKS for label in labels):
        return "task"
    return "server" if labels else "other"


def _endings(rows: Iterable[Sequence[str]]) -> dict[str, tuple[int, int]]:
    """Map the ID of each container that has ended to its exit code, and to the time of its end."""
    endings = {}
    for container_id, code, time in rows:
        ended = _seconds(time)
        if ended > 0 and code.removeprefix("-").isdecimal():
            endings[container_id] = int(code), ended
    return endings


def _seconds(time: str) -> int:
    """Return a time in epoch seconds or RFC 3339 as epoch seconds, or 0."""
    if time.isdecimal():
        return int(time)
    try:
        written = moment(time)
    except (ValueError, OverflowError):  # Go writes the year 1 for a container that has not ended
        return 0
    return int(written.timestamp()) if written else 0


def _last_starts(
    rows: Iterable[Sequence[str]], running: set[str] | None, endings: Mapping[str, tuple[int, int]]
) -> dict[tuple[str, str], LocalContainer]:
    """Map the pod's UID and the name of each container to its last start. `running` is None without a runtime."""
    last: dict[tuple[str, str], LocalContainer] = {}
    valid = (row for row in rows if row[0].isdecimal() and row[4].isdecimal())
    for time, container_id, uid, name, restarts in sorted(valid, key=lambda row: int(row[4])):
        before = last[uid, name].started if (uid, name) in last else 0
        is_running = None if running is None else container_id in running
        last[uid, name] = LocalContainer(name, is_running, int(time), before, int(restarts))
        if container_id in endings:
            exit_code, ended = endings[container_id]
            last[uid, name] = replace(last[uid, name], exit_code=exit_code, ended=ended)
    return last
