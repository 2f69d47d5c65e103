"""The settings of the next kubelet, and those with which it would not work. Pure.

The kubelet has no way to test its configuration, and its validation is not imitated. This file only compares settings
with the machine and the other nodes. unevaluated.py names the changed settings that nothing has tested.
"""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import cached_property, partial
from typing import Any, NamedTuple

import yaml

from ..._inspect.boot.boot import Row
from ..._inspect.host.host import HostFacts
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.rbac.rbac_defaults import minor_of
from ..._inspect.text.scalars import NUMBER, YAML_BOOLEANS, number
from ..._inspect.text.yaml_text import first_nodes
from ...model import Node, facts_of
from ..common.sizes import bytes_of
from ..upgrade.ahead_misfits import control_plane_version
from .devices import changed_loader_files
from .differences import STATES, ChangeLines, Difference, comment_out
from .machine import Machine
from .programs import REJECTED, blamed_on_update, flag_back, flags

__all__ = ["LISTS", "KubeletSettings", "containerd_socket", "kubelet_settings", "setting_of"]

_GATE = re.compile(r"unrecognized feature gate: (\w+)|cannot set feature gate (\w+) to")
# The lists among the settings that are evaluated.
LISTS = ("clusterDNS", "enforceNodeAllocatable", "tlsCipherSuites")
# The flags whose names are not those of their settings with dashes.
_FLAGS = {
    **{"staticPodPath": "pod-manifest-path", "clusterDNS": "cluster-dns", "authorization.mode": "authorization-mode"},
    **{"authentication.x509.clientCAFile": "client-ca-file", "failCgroupV1": "fail-cgroupv1"},
}


class _Entry(NamedTuple):
    """A setting in a file."""

    # YAML's type: str, int, bool, null, seq, map, …
    kind: str
    # The items of a list are joined by commas.
    value: str
    # Its own line, and those below it that belong to it.
    rows: tuple[Row, ...]


def containerd_socket(machine: Machine) -> str:
    """Return where the next containerd listens, or "". Since 2.3, that is a setting of a plugin."""
    settings = machine.boot.runtime_settings
    return settings.get("plugins.io.containerd.server.v1.grpc.address") or settings.get("grpc.address", "")


def _text_of(node: yaml.Node) -> str:
    """Return a value as the kubelet reads it, in one spelling: n is false, and 1e2 is 100."""
    kind, text = node.tag.rpartition(":")[2], str(node.value)
    if kind == "bool":
        return str(YAML_BOOLEANS.get(text, text)).lower()
    return str(number(text)) if kind == "int" and NUMBER.match(text) else text


def _flag_of(key: str) -> str:
    return _FLAGS.get(key) or re.sub("(?<=[a-z])(?=[A-Z])", "-", key).lower()


def setting_of(flag: str) -> str:
    """Return the name of the setting that a flag overrides."""
    irregular = {name: key for key, name in _FLAGS.items()}
    return irregular.get(flag) or re.sub("-([a-z])", lambda found: found[1].upper(), flag)


class KubeletSettings:
    """The configuration file, its drop-ins and the flags of the next kubelet."""

    def __init__(self, machine: Machine) -> None:
        """Parse the files. `unparsable` has those that are no YAML."""
        self.machine, self.flags = machine, flags(machine, "kubelet")
        self.entries: dict[str, _Entry] = {}
        self.unparsable: list[str] = []
        for path in machine.boot.all("kubelet_config"):
            try:
                top = first_nodes(machine.boot.text(path))
            except (yaml.YAMLError, ValueError):
                self.unparsable.append(path)
                continue
            self._add(top, "", machine.lines(path))

    def _add(self, mapping: Any, above: str, rows: list[Row]) -> None:
        for key, value in mapping.value if isinstance(mapping, yaml.MappingNode) else ():
            name, kind = f"{above}{key.value}", value.tag.rpartition(":")[2]
            last = value
            while isinstance(last, yaml.CollectionNode) and last.value and not last.flow_style:
                last = last.value[-1][1] if isinstance(last, yaml.MappingNode) else last.value[-1]
            own = tuple(row for row in rows if key.start_mark.line < row.number <= last.end_mark.line + 1)
            items = [value] if isinstance(value, yaml.ScalarNode) else value.value if kind == "seq" else []
            if kind != "null" and own:
                self.entries[name] = _Entry(kind, ",".join(map(_text_of, items)), own)
            self._add(value, f"{name}.", rows)

    def value(self, key: str, default: str = "") -> str:
        """Return the effective value of a setting."""
        return self.flags.get(_flag_of(key)) or (self.entries[key].value if key in self.entries else "") or default

    def is_new(self, key: str) -> bool:
        """Tell whether the running kubelet may have started with another value."""
        name, boot = _flag_of(key), self.machine.boot
        if self.flags.get(name) != flags(self.machine, "kubelet", "now").get(name):
            return True
        paths = [self.entries[key].rows[0].path] if key in self.entries else boot.all("kubelet_config")[:1]
        return name not in self.flags and any(boot.is_newer(path, "kubelet") for path in paths)

    @cached_property
    def peers(self) -> list[KubeletSettings]:
        """Return the settings with which a few other kubelets are running, those of the same role first."""
        own = self.machine.node
        others = (
            node
            for node in sorted(self.machine.cluster.nodes, key=lambda node: node.is_master != own.is_master)
            if node is not own and node.boot and node.host and node.kubelet and node.kubelet.healthy
            if not any(node.boot.is_newer(path, "kubelet") for path in node.boot.all("kubelet_config"))
        )
        return [
            KubeletSettings(Machine(node, self.machine.cluster)) for __, node in zip(range(3), others, strict=False)
        ]

    def usual(self, key: str) -> str:
        """Return the value that all those kubelets have, or ""."""
        values = {peer.value(key) for peer in self.peers}
        return values.pop() if len(values) == 1 else ""

    def rejected(self, key: str, why: str, right: str = "") -> Difference:
        """Return the difference for a setting. Its change sets the right or the usual value, or else the default."""
        name, right = _flag_of(key), right or self.usual(key)
        if self.flags.get(name) != flags(self.machine, "kubelet", "now").get(name):
            row, corrections = flag_back(self.machine, "kubelet", name)
            return Difference(
                REJECTED, f"--{name} of the kubelet{f' ({row.place})' if row else ''} {why}", corrections=corrections
            )
        rows = self.entries[key].rows if key in self.entries else ()
        path = rows[0].path if rows else "".join(self.machine.boot.all("kubelet_config")[:1])
        corrections = tuple(map(comment_out, rows))
        if right and (rows or "." not in key):
            lead = rows[0].text.partition(":")[0] if rows else key
            line = f"{lead}: [{right}]" if key in LISTS else f"{lead}: {right}"
            corrections += (ChangeLines(path, "insert", rows[-1].number if rows else 0, new=line),)
        if rows and not rows[0].text.lstrip(" \"'").startswith(key.rpartition(".")[2]) and "{" in rows[0].text:
            corrections = ()  # the line has other settings, too
        return Difference(
            REJECTED, f"{key} of the kubelet ({rows[0].place if rows else path}) {why}", corrections=corrections
        )


def kubelet_settings(machine: Machine, settings: KubeletSettings) -> Iterator[Difference]:
    """Yield the new settings with which the kubelet would not start, or not do its work."""
    if machine.node.kubelet is None or not machine.boot.all("kubelet_config"):
        return
    for path in settings.unparsable:
        summary = f"the kubelet does not start: {path} is no valid YAML"
        is_main = machine.node.kubelet.config is not None and machine.node.kubelet.config.path == path
        derive = _unparsable if is_main else None
        yield Difference("kubelet.config_missing" if is_main else REJECTED, summary, derive=derive)
    if settings.unparsable or "kind" not in settings.entries:
        return
    yield Difference("kubelet.down", derive=partial(_with_settings, settings))
    found: dict[str, Difference] = {}
    readers = (_too_tight, _unfit, _paths)
    for key, why, right in (wrong for reader in readers for wrong in reader(settings)):
        if settings.is_new(key):
            found.setdefault(key, settings.rejected(key, why, right))
    yield from found.values()
    for rejection in _old_cgroups(settings):
        is_default = not settings.value("failCgroupV1") and control_plane_version(machine.cluster) < (1, 35)
        yield blamed_on_update(machine, rejection, is_in_use=True) if is_default else rejection
    test = machine.boot.tests.get("gates")
    if said := _GATE.search(test.text if test else ""):
        gate, why = (said[1], "does not have") if said[1] else (said[2], "has locked to the other value")
        key = f"featureGates.{gate}" if f"featureGates.{gate}" in settings.entries else "featureGates"
        rejection = settings.rejected(key, f"names the feature gate {gate}, which this kubelet {why}")
        is_in_use = "kubelet" in machine.boot.processes and not settings.is_new(key)
        yield blamed_on_update(machine, rejection, is_in_use=is_in_use)


def _old_cgroups(settings: KubeletSettings) -> Iterator[Difference]:
    """Yield a kubelet that refuses the node's cgroup v1, as it does by default since 1.35."""
    kubelet, key = facts_of(settings.machine.node, KubeletFacts), "failCgroupV1"
    is_refused = settings.value(key, str((minor_of(kubelet.version) or 0) >= 35)).lower() == "true"
    if is_refused and not kubelet.has_cgroup_v2:
        found = settings.rejected(key, f"is not false, so {kubelet.version} does not start with cgroup v1", "false")
        # A new command line of the kernel may bring cgroup v2.
        yield replace(found, effect="unknown", corrections=()) if changed_loader_files(settings.machine) else found


def _unparsable(node: Node) -> Node:
    return replace(node, kubelet=replace(facts_of(node, KubeletFacts), config_kind_ok=False))


def _with_settings(settings: KubeletSettings, node: Node) -> Node:
    """Return the node with the next kubelet's settings. The running one is not asked at its next address."""
    kubelet, host = facts_of(node, KubeletFacts), facts_of(node, HostFacts)
    has_moved = kubelet.healthz_at != KubeletFacts.healthz_at and settings.is_new("healthzPort")
    kubelet = replace(kubelet, healthz="ok") if has_moved and kubelet.running and not kubelet.healthz else kubelet
    refuses_swap = settings.value("failSwapOn", "true").lower() != "false"
    return replace(node, kubelet=kubelet, host=replace(host, fail_swap_on=refuses_swap))


def _too_tight(settings: KubeletSettings) -> Iterator[tuple[str, str, str]]:
    """Yield each setting that leaves pods no room on this machine, with the reason and the right value, if known."""
    machine = settings.machine
    kubelet, memory = facts_of(machine.node, KubeletFacts), machine.host.kernel.memory
    for key in ("kubeReserved.memory", "systemReserved.memory", "evictionHard.memory.available"):
        if memory and bytes_of(settings.value(key), memory) >= memory * 0.95:
            yield key, "leaves pods no memory", ""
    for disk in (disk for disk in machine.host.disks if kubelet.root in disk.holds):
        for key in ("evictionHard.nodefs.available", "evictionHard.imagefs.available"):
            if bytes_of(settings.value(key), disk.size) > disk.free and machine.host.images in disk.holds:
                yield key, f"is more than {disk.mount} has free, so all pods are evicted", ""


def _unfit(settings: KubeletSettings) -> Iterator[tuple[str, str, str]]:
    """Yield the valid settings that do not fit this machine or this cluster."""
    machine = settings.machine
    kubelet, key = facts_of(machine.node, KubeletFacts), "authentication.x509.clientCAFile"
    if settings.usual(key) and not settings.value(key) and settings.value("authorization.mode") != "AlwaysAllow":
        yield key, "is missing, so the API server cannot read logs", ""
    for key in ("clusterDNS", "clusterDomain"):
        if settings.is_new(key) and settings.usual(key) and settings.value(key) != settings.usual(key):
            yield key, f"is not {settings.usual(key)}, as on the other nodes, so pods resolve no names", ""
    if settings.value("address") not in ("", "0.0.0.0", "::", *(address for __, address in kubelet.addresses)):
        yield "address", "is no address at which the API server reaches this node", ""
    for key in ("enableServer", "enableDebuggingHandlers"):
        if settings.value(key).lower() == "false":
            yield key, "keeps the API server from reading logs", ""
    states = (re.search(r'"policyName": *"(\w+)"', row.text) for row in machine.boot.rows("cpu_policy"))
    for state in (state for state in states if state and state[1] != settings.value("cpuManagerPolicy", "none")):
        yield "cpuManagerPolicy", f"is not {state[1]}, as in its state file, so it does not start", state[1]
    serves = containerd_socket(machine)
    socket = settings.value("containerRuntimeEndpoint", "/run/containerd/containerd.sock").removeprefix("unix://")
    if serves and socket.removeprefix("/var") != serves.removeprefix("/var"):
        yield "containerRuntimeEndpoint", f"is not {serves}, where containerd listens", f"unix://{serves}"


def _paths(settings: KubeletSettings) -> Iterator[tuple[str, str, str]]:
    """Yield the settings that name a path which is not there."""
    machine = settings.machine
    for need in (need for need in machine.boot.needs if need.user == "kubelet" and re.search("File$|Conf$", need.what)):
        state = machine.boot.paths.get(need.path)
        if state == "missing" and need.path != settings.usual(need.what) and not need.path.startswith("/run/systemd/"):
            yield need.what, f"names {need.path}, which {STATES[state]}", ""
    place, pods = settings.value("staticPodPath"), facts_of(machine.node, KubeletFacts).pods
    right = settings.usual("staticPodPath") or KubeletFacts.manifests
    has_static_pods = machine.node.is_master and not machine.host.plane_units
    if (pods and not place) or (has_static_pods and not pods and place.rstrip("/") != right):
        yield "staticPodPath", "does not lead to the manifests, so no static pod starts", right
