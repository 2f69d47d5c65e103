"""The kernel after the next boot: its modules, its sysctls and its clock. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import partial
from typing import Any, NamedTuple

from ..._inspect.boot.boot import Row
from ..._inspect.host.host import HostFacts
from ...model import Node, facts_of
from ..common.enumerations import briefly
from ..host.limits import unmet_demands
from ..host.units import TIME_UNITS
from .differences import Difference, Effect, SetHardwareClock, comment_out
from .kubelet_settings import KubeletSettings
from .machine import Machine

__all__ = ["kernel"]

_MODULE, _VALUE = "boot.module_missing", "boot.sysctl_harmful"
_FILTER = "net.bridge.bridge-nf-call-iptables"
_FORWARD = ("net.ipv4.ip_forward", "net.ipv4.conf.all.forwarding")
# If one of these is loaded, the runtime, kube-proxy or the network plugin uses it.
_NEEDED = re.compile(
    r"overlay|bridge|veth|vxlan|ipip|wireguard|ip_vs(_rr)?|ip_set|nf_(conntrack|nat|tables)|nft_(compat|chain_nat)"
    r"|x_tables|iptable_(nat|filter)|xt_(conntrack|comment|mark|nat|MASQUERADE|tcpudp|addrtype|statistic)|virtio_net"
)
# These turn forwarding on when a pod starts.
_FORWARDING_PLUGINS = frozenset(("bridge", "ptp", "flannel", "calico", "cilium-cni"))
# A sysctl -> the least and the highest value with which a node works.
_RANGES = {
    "fs.file-max": (2048, None),
    "fs.nr_open": (1024, None),
    "fs.inotify.max_user_instances": (8, None),
    "fs.inotify.max_user_watches": (64, None),
    "kernel.pid_max": (600, None),
    "kernel.threads-max": (300, None),
    "vm.max_map_count": (300, None),
    "net.ipv4.ip_default_ttl": (3, None),
    "net.ipv4.conf.all.arp_ignore": (0, 7),
    **dict.fromkeys((f"user.max_{kind}_namespaces" for kind in ("net", "pid", "mnt", "ipc", "uts")), (8, None)),
}
# What the kernel has before a kubelet without protectKernelDefaults changes it.
_DEFAULTS = {"vm.overcommit_memory": 0, "vm.panic_on_oom": 0, "kernel.panic": 0, "kernel.panic_on_oops": 0}
_LEAST_SKEW = 300  # seconds; a hardware clock drifts, and Kubernetes bears that much


class _Value(NamedTuple):
    """What a line gives a sysctl, and what the kernel has now."""

    key: str
    value: str
    now: str
    row: Row


def kernel(machine: Machine, kubelet: KubeletSettings) -> Iterator[Difference]:
    """Yield the differences that the files of modules and sysctls, the next kernel and the hardware clock make."""
    values = _values(machine)
    if machine.node.kubelet is not None:
        yield from _forwarding(machine, values)
        yield from _bridge(machine, values)
        yield from _harmful(machine, values)
    if machine.boot.kernels:
        yield from _demanded(machine, values, kubelet)
        yield from _modules(machine)
    yield from _clock(machine)


def _values(machine: Machine) -> list[_Value]:
    """Return what the boot sets, in its order."""
    rows = [row for row in machine.in_order("sysctl") if not row.path.startswith("/etc/ufw/")]
    rows = rows if machine.runs("systemd-sysctl.service") or not machine.systemd.file("systemd-sysctl.service") else []
    if machine.boot.all("saved.ufw"):
        rows += [row for row in machine.boot.rows("sysctl") if row.path.startswith("/etc/ufw/")]
    settings = [(row.text, row._replace(text=row.text.rpartition("=")[0].strip())) for row in rows]
    for command in machine.systemd.run_at_boot("sysctl"):
        settings += [(f"{word}=", command.row) for word in command.words if word.count("=") == 1]
    split = (([part.strip() for part in text.split("=")], row) for text, row in settings)
    return [_Value(key.replace("/", "."), value, now, row) for (key, value, now), row in split]


def _last(values: list[_Value], *keys: str) -> _Value | None:
    """Return the line that decides about a sysctl, which may have several names."""
    return next((line for line in reversed(values) if any(fnmatchcase(key, line.key) for key in keys)), None)


def _with_host(node: Node, **facts: Any) -> Node:
    return replace(node, host=replace(facts_of(node, HostFacts), **facts))


def _forwarding(machine: Machine, values: list[_Value]) -> Iterator[Difference]:
    plugins = set(machine.node.kubelet.needs.plugins if machine.node.kubelet else ())
    is_corrected = bool(plugins & _FORWARDING_PLUGINS) or machine.host.runtime_unit == "docker"

    def effect(line: _Value) -> Effect:
        return "fails" if not is_corrected else "risk" if machine.boot.is_newer(line.row.path) else "survived"

    until = ", until the network plugin turns it on" * is_corrected
    line = _last(values, *_FORWARD)
    if line and line.value == "0":
        summary = f"{line.row.place} turns IPv4 forwarding off{until}"
        corrections = (comment_out(line.row),) if not line.row.path.endswith(".conf") or line.key != _FORWARD[0] else ()
        yield Difference(
            "host.ip_forward_off", summary, effect(line), corrections, derive=partial(_with_host, ip_forward=False)
        )
    elif line or (is_corrected and machine.host.ip_forward is not None):
        yield Difference("host.ip_forward_off", derive=partial(_with_host, ip_forward=True))
    elif machine.host.ip_forward and not machine.boot.is_container:
        summary = "IPv4 forwarding is on, but in no file"
        yield Difference("host.ip_forward_off", summary, derive=partial(_with_host, ip_forward=False))
    line = _last(values, "net.ipv6.conf.all.forwarding")
    if line and line.value == "0":
        summary, derive = f"{line.row.place} turns IPv6 forwarding off{until}", partial(_with_host, ipv6_forward=False)
        yield Difference("host.ipv6_forward_off", summary, effect(line), (comment_out(line.row),), derive=derive)


def _bans(machine: Machine, module: str) -> list[Row]:
    return [row for row in machine.in_order("modprobe") if row.text.split()[1].replace("-", "_") == module]


def _is_loaded_by_name(machine: Machine, module: str) -> bool:
    """Tell whether a command loads the module, which a blacklist does not prevent."""
    words = (word for command in machine.systemd.run_at_boot("modprobe") for word in command.words)
    return module in (word.replace("-", "_") for word in words)


def _bridge(machine: Machine, values: list[_Value]) -> Iterator[Difference]:
    """Yield the loss of br_netfilter, which nothing loads on demand, or of its sysctl."""
    boot, module = machine.boot, "br_netfilter"
    if not (machine.node.kubelet and "bridge" in machine.node.kubelet.needs.plugins):
        return
    derive, code = partial(_with_host, unfiltered_bridge="cni0"), "host.bridge_unfiltered"
    harm = "so Services fail between the pods of this node"
    if (line := _last(values, _FILTER)) and line.value == "0":
        yield Difference(code, f"{line.row.place} sets {_FILTER} to 0, {harm}", derive=derive)
    if module not in boot.modules or boot.next_modules.get(module) != "file":
        return
    bans = _bans(machine, module)
    is_listed = any(row.text.split()[0].replace("-", "_") == module for row in machine.in_order("modules"))
    faults = machine.faults("systemd-modules-load.service")
    if _is_loaded_by_name(machine, module) or machine.host.runtime_unit == "docker":
        bans, is_listed, faults = [row for row in bans if row.text.startswith("install")], True, []
    if bans:
        summary = f"{bans[0].place} keeps the module {module} from being loaded, {harm}"
        yield Difference(code, summary, corrections=tuple(map(comment_out, bans)), derive=derive)
    elif not is_listed:
        yield Difference(code, f"the module {module} is loaded, but is in no file, {harm}", derive=derive)
    elif faults:
        summary = f"systemd-modules-load does not load {module}, {harm}: {faults[0].why}"
        yield Difference(code, summary, corrections=faults[0].corrections, derive=derive)


def _harmful(machine: Machine, values: list[_Value]) -> Iterator[Difference]:
    memory = machine.host.kernel.memory // 1024  # KiB
    ranges: dict[str, tuple[int, int | None]] = {**_RANGES}
    if memory:
        ranges |= {"vm.min_free_kbytes": (0, memory // 2), "vm.nr_hugepages": (0, memory * 8 // 10 // 2048)}
    if machine.boot.modules:
        ranges["kernel.modules_disabled"] = (0, 0)
    if machine.node.kubelet and any(":" in listener.address for listener in machine.node.kubelet.needs.listens_at):
        ranges["net.ipv6.conf.all.disable_ipv6"] = (0, 0)
    for key, (least, most) in ranges.items():
        line = _last(values, key)
        if line is None or line.value == line.now or not line.value.isdecimal():
            continue
        if int(line.value) < least or (most is not None and int(line.value) > most):
            summary = f"{line.row.place} sets {key} to {line.value}, with which the node cannot work"
            yield Difference(_VALUE, summary, corrections=(comment_out(line.row),))


def _demanded(machine: Machine, values: list[_Value], kubelet: KubeletSettings) -> Iterator[Difference]:
    """Yield the values that a kubelet with protectKernelDefaults demands, and that only an earlier one has set."""
    is_set = "protect-kernel-defaults" in kubelet.flags and not kubelet.flags["protect-kernel-defaults"]
    protects = is_set or kubelet.value("protectKernelDefaults").lower() == "true"
    now = replace(machine.host.kernel, protects_defaults=protects)
    lines = {key: line for key in now.values if (line := _last(values, key)) and line.value.lstrip("-").isdecimal()}
    # A kubelet that has started with these demands has found its values, for example those of the kernel's build.
    known = _DEFAULTS if kubelet.is_new("protectKernelDefaults") else {"vm.overcommit_memory": 0}
    after = replace(now, values={**now.values, **known, **{key: int(line.value) for key, line in lines.items()}})
    if wrong := unmet_demands(after):
        which = ", ".join(f"{key} = {value}" for key, value in wrong.items())
        summary = (
            f"the kubelet does not start: with protectKernelDefaults it demands {which}, which the boot does not set"
        )
        after = replace(now, values={**now.values, **{key: after.values[key] for key in wrong}})
        yield Difference("host.kernel_value", summary, derive=partial(_with_host, kernel=after))


def _modules(machine: Machine) -> Iterator[Difference]:
    boot = machine.boot
    running, coming = boot.kernels[0], boot.kernels[-1]
    needed = [name for name in boot.modules if _NEEDED.fullmatch(name)] if machine.node.kubelet else []
    needed += ["br_netfilter"] * ("br_netfilter" in boot.modules and "bridge" in needed)
    if lacking := [name for name in needed if name not in boot.next_modules]:
        yield Difference(_MODULE, f"the next kernel lacks the module {briefly(lacking)}: /lib/modules/{coming}")
    initrds = boot.all("initrd")
    if any(running in path for path in initrds) and not any(coming in path for path in initrds):
        yield Difference(_MODULE, f"the next kernel, {coming}, has no initramfs in /boot")
    for name in (name for name in needed if name != "br_netfilter" and boot.next_modules.get(name) == "file"):
        bans = _bans(machine, name)
        # A blacklist only stops the aliases by which the kernel asks for a module.
        if boot.modules[name] or _is_loaded_by_name(machine, name):
            bans = [row for row in bans if row.text.startswith("install")]
        if bans:
            summary = f"{bans[0].place} keeps the module {name} from being loaded, which this node uses"
            yield Difference(_MODULE, summary, corrections=tuple(map(comment_out, bans)))


def _clock(machine: Machine) -> Iterator[Difference]:
    skew = machine.boot.hardware_skew
    if skew is None or abs(skew) < _LEAST_SKEW:
        return
    after = (machine.node.clock_skew or 0) + skew
    # A service that has not set the hardware clock so far may have no server.
    is_served = any(machine.systemd.is_started(f"{name}.service") for name in TIME_UNITS)
    amount = f"{abs(skew) / 86400:.0f} days" if abs(skew) > 2 * 86400 else f"{abs(skew) / 3600:.1f} h"
    summary = f"the hardware clock is {amount} {'ahead' if skew > 0 else 'behind'}"
    summary += (
        ", and the node has that time until a time server answers" if is_served else ", and no time service starts"
    )
    yield Difference(
        "host.clock_wrong",
        summary,
        "fails" if not is_served else "risk" if abs(skew) < 86400 else "unknown",
        (SetHardwareClock(),),
        derive=lambda node: replace(node, clock_skew=after),
    )
