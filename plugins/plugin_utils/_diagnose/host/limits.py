"""Find the limits of the kernel and of units that are too low, and the values that the kubelet demands. Pure."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from ..._inspect.host.kernel import KernelFacts
from ..._inspect.host.units import Unit
from ..common.failure_rules import search
from ..common.node_gates import lacks_inodes
from ..common.sizes import human
from ..edits.components import COMPONENTS, RUNTIME, unit_of
from .symptoms import PODS, Symptoms, Testimony, logged, quoted

__all__ = ["CONNTRACK", "amount", "limits", "unmet_demands"]

CONNTRACK = "net.netfilter.nf_conntrack_max"
_RAISE = 4  # times the present limit
_MIB = 1024**2
_TOO_LITTLE = 128 * _MIB  # for any component: its program alone has about this size
_FEW_TASKS = 32  # what the start of one Go program, or of one pod, may need
_ENOUGH_TASKS = 8192
_RUN_RESERVE = 16 * _MIB  # with less, systemd loads no unit
_FEW_FILES = 1024
_RESERVED_PIDS = 300  # are only given out once after a boot
_MOST_PIDS = 4194304
# With protectKernelDefaults, the kubelet exits unless each has exactly this value.
_DEMANDED = {
    "vm.overcommit_memory": 1,
    "vm.panic_on_oom": 0,
    "kernel.panic": 10,
    "kernel.panic_on_oops": 1,
    "kernel.keys.root_maxkeys": 1000000,
    "kernel.keys.root_maxbytes": 25000000,
}


class _Quota(NamedTuple):
    """A limit whose use the kernel does not tell, so that only an error shows that it is reached."""

    what: str
    row: str
    # Each sysctl, with a value that is enough for a node.
    enough: dict[str, int]


_QUOTAS = (
    _Quota("inotify instances", "instances_exhausted", {"fs.inotify.max_user_instances": 8192}),
    _Quota("inotify watches", "watches_exhausted", {"fs.inotify.max_user_watches": 1048576}),
    _Quota("keys", "keys_exhausted", {key: value for key, value in _DEMANDED.items() if ".keys." in key}),
)


class _Table(NamedTuple):
    """A table of the network, which drops packets when it is full."""

    what: str
    used: str
    row: str
    # Each sysctl with the least value that it gets. The last one is the size of the table.
    least: dict[str, int]


_TABLES = (
    _Table("connections (conntrack)", "connections", "kernel_conntrack_full", {CONNTRACK: 262144}),
    *(
        _Table(
            f"IPv{version} neighbours",
            f"ipv{version}_neighbours",
            f"kernel_ipv{version}_neighbours_full",
            {f"net.ipv{version}.neigh.default.gc_thresh{n}": least for n, least in ((2, 4096), (3, 8192))},
        )
        for version in (4, 6)
    ),
)


def limits(seen: Symptoms) -> Iterator[Testimony]:
    """Yield each limit that is reached. After its settings were made, the same facts no longer yield it."""
    for find in (_demanded, _quotas, _tables, _tasks, _files, _run, _of_units):
        yield from find(seen)


def amount(key: str, value: int) -> str:
    """Format the value of a sysctl or of a unit's property."""
    return human(value) if key.startswith("Memory") else str(value)


def unmet_demands(kernel: KernelFacts) -> dict[str, int]:
    """Return the values without which the kubelet does not start, and which the kernel does not have."""
    demanded = _DEMANDED if kernel.protects_defaults else {}
    return {key: value for key, value in demanded.items() if kernel.values.get(key, value) != value}


def _demanded(seen: Symptoms) -> Iterator[Testimony]:
    values, said = seen.kernel.values, seen.saying("kernel_value_rejected")
    if wrong := unmet_demands(seen.kernel):
        is_down = "kubelet" in seen.down
        how = "does not start" if is_down else "would not start again"
        which = ", ".join(f"{key} = {value}, not {values[key]}" for key, value in wrong.items())
        yield Testimony(
            "host.kernel_value",
            "critical" if is_down else "warning",
            f"the kubelet {how}: with protectKernelDefaults it demands {which}",
            quoted((), said.items()) or ("its configuration has protectKernelDefaults: true",),
            frozenset(said),
            is_general=is_down,
            # An earlier kubelet may have set the others itself, which only lasts until the next boot.
            settings=tuple((key, value) for key, value in _DEMANDED.items() if key in values),
        )


def _quotas(seen: Symptoms) -> Iterator[Testimony]:
    values = seen.kernel.values
    # The same error comes if a unit may open hardly any file.
    cramped = {name for name, unit in _units(seen) if unit.amounts.get("LimitNOFILE", _FEW_FILES) < _FEW_FILES}
    for quota in _QUOTAS:
        low = {key: value for key, value in quota.enough.items() if values.get(key, value) < value}
        said = {who: text for who, text in seen.saying(quota.row).items() if who not in cramped}
        if quota.what in seen.kernel.exhausted:
            low = {key: max(value, _RAISE * values.get(key, 0)) for key, value in quota.enough.items()}
        elif not said:
            continue
        if low:
            yield Testimony(
                "host.kernel_limit",
                "critical" if said else "warning",
                f"root has no {quota.what} left: {', '.join(f'{key} is {values.get(key)}' for key in low)}",
                quoted((), said.items()) or ("the kubelet, the runtime and kube-proxy would not start again",),
                frozenset(said),
                settings=tuple(low.items()),
            )


def _tables(seen: Symptoms) -> Iterator[Testimony]:
    values = seen.kernel.values
    for table in _TABLES:
        key = list(table.least)[-1]
        size, used, lines = values.get(key, 0), seen.kernel.used.get(table.used, 0), logged(seen.kernel, table.row, 300)
        # Entries expire, so a table that has just overflowed may have room again.
        if size > 0 and lines and (used * 2 >= size or size * 64 < table.least[key]):
            yield Testimony(
                "host.table_full",
                "critical",
                f"the kernel drops packets, because its table of {table.what} is full: {key} is {size}",
                (f"{used} entries now", *quoted(lines)),
                is_general=True,
                settings=tuple((k, max(least, _RAISE * values.get(k, 0))) for k, least in table.least.items()),
            )


def _tasks(seen: Symptoms) -> Iterator[Testimony]:
    kernel, said = seen.kernel, seen.saying("threads_exhausted")
    tasks = kernel.used.get("tasks", 0)
    for key, unusable in (("kernel.pid_max", _RESERVED_PIDS), ("kernel.threads-max", 0)):
        limit = kernel.values.get(key, 0)
        left = limit - unusable - tasks
        if tasks and limit and left < (max(4 * _FEW_TASKS, limit // 10) if said else max(_FEW_TASKS, limit // 50)):
            raised = min(_MOST_PIDS, max(32768, _RAISE * limit))
            yield Testimony(
                "host.kernel_limit",
                "critical",
                f"hardly a process can start: the node has {tasks} processes and threads, and {key} is {limit}",
                (f"the most belong to {kernel.most_threads or 'an unknown program'}", *quoted((), said.items())),
                frozenset(said),
                is_general=True,
                settings=((key, raised),) if raised > limit else (),
                advice=("end the processes that the problem names", "ps -eo nlwp,pid,comm --sort=-nlwp | head"),
            )


def _files(seen: Symptoms) -> Iterator[Testimony]:
    limit, used = seen.kernel.values.get("fs.file-max", 0), seen.kernel.used.get("files", 0)
    lines, said = logged(seen.kernel, "kernel_files_full"), seen.saying("node_files_exhausted")
    if limit and (used >= limit or ((lines or said) and used * 2 >= limit)):
        yield Testimony(
            "host.kernel_limit",
            "critical",
            f"pods cannot open files: the node has {used} open, and fs.file-max is {limit}",
            quoted(lines, said.items()),
            frozenset((PODS, *said)),
            is_general=True,
            settings=(("fs.file-max", max(1048576, _RAISE * used, _RAISE * limit)),),
        )


def _run(seen: Symptoms) -> Iterator[Testimony]:
    """Yield a full /run, where systemd and the runtime keep the state of each container."""
    run, host = seen.host.run, seen.host
    if run is not None and (lacks_inodes(run) or run.free < min(_RUN_RESERVE, run.size / 10)):
        state = (
            f"{run.inodes_free} of {run.inodes} inodes"
            if lacks_inodes(run)
            else f"{human(run.free)} of {human(run.size)}"
        )
        evidence = (
            f"{state} are free",
            *[f"{human(file.size)} in {file.path}" for file in host.large_files if file.path.startswith("/run/")][:5],
            *(
                f"{place.files} files in {place.path}"
                for place in host.crowded_directories
                if place.path.startswith("/run")
            ),
        )
        victims = frozenset((PODS, *seen.saying("pod_node_space")))
        advice = "delete what does not belong into /run, or reboot", "du -xh -d 2 /run | sort -h | tail"
        yield Testimony(
            "host.run_full",
            "critical",
            "/run is full, so no container can start",
            evidence,
            victims,
            True,
            advice=advice,
        )


def _units(seen: Symptoms) -> Iterator[tuple[str, Unit]]:
    """Yield each component that runs as a unit, with that unit."""
    for name in COMPONENTS:
        if (unit := seen.host.unit(unit_of(seen.node, name).removesuffix(".service"))) is not None:
            yield name, unit


def _of_units(seen: Symptoms) -> Iterator[Testimony]:
    for name, unit in _units(seen):
        if unit.active != "inactive":
            yield from _unit_memory(seen, name, unit)
            yield from _unit_tasks(seen, name, unit)


def _unit_memory(seen: Symptoms, name: str, unit: Unit) -> Iterator[Testimony]:
    """Yield a limit at which the unit is killed. With a tiny one, it may also just read its program again and again."""
    caps = {key: value for key, value in unit.amounts.items() if key.startswith("Memory")}
    kills = [
        line
        for line in logged(seen.kernel, "kernel_killed")
        if (kill := search(line, "kernel_killed")) and (kill["limited"] or "").endswith(f"/{unit.name}.service")
        if any(abs(int(kill["kib"] or cap // 1024) * 1024 - cap) < _MIB for cap in caps.values())
    ]
    is_down, least = name in seen.down, min(caps.values(), default=0)
    if len(kills) > 1 or (is_down and (kills or 0 < least <= _TOO_LITTLE)):
        enough = max(_RAISE * least, min(1024 * _MIB, seen.kernel.memory // 2 or 1024 * _MIB))
        key = min(caps, key=caps.__getitem__)
        how = "is killed for lack of memory" if kills else "cannot work"
        low = tuple((key, enough) for key, value in caps.items() if value < enough)
        yield _unit_limit(name, unit, f"{unit.name} {how}: its unit has {key}={human(least)}", quoted(kills), low)


def _unit_tasks(seen: Symptoms, name: str, unit: Unit) -> Iterator[Testimony]:
    """Yield a limit at which the unit cannot start a thread. The kernel only logs the first refusal in a cgroup."""
    limit, used = unit.amounts.get("TasksMax", 0), unit.amounts.get("TasksCurrent", 0)
    hit = (name, PODS) if name == RUNTIME else (name,)
    said = {who: text for who, text in seen.saying("threads_exhausted").items() if who in hit}
    lines = [line for line in logged(seen.kernel, "kernel_fork_rejected") if line.endswith(f"/{unit.name}.service")]
    is_near = limit - used < _FEW_TASKS or (bool(lines) and limit < _ENOUGH_TASKS)
    if limit and (used >= limit or (is_near and (said or (lines and (name in seen.down or unit.restarts > 1))))):
        summary = f"{unit.name} cannot start threads or processes: its unit has TasksMax={limit}"
        raised = (("TasksMax", max(_ENOUGH_TASKS, _RAISE * limit)),)
        yield _unit_limit(name, unit, summary, quoted(lines, said.items()), raised)


def _unit_limit(
    name: str, unit: Unit, summary: str, evidence: tuple[str, ...], settings: tuple[tuple[str, int], ...]
) -> Testimony:
    files = (f"its drop-ins: {', '.join(unit.drop_ins)}",) if unit.drop_ins else ()
    victims = frozenset((name, PODS) if name == RUNTIME else (name,))
    is_general = name in (RUNTIME, "kubelet")
    return Testimony(
        "host.unit_limit", "critical", summary, (*evidence, *files), victims, is_general, settings, unit.name
    )
