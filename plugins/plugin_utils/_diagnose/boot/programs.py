"""The programs, files and flags with which the components start after the next boot. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from functools import partial
from posixpath import basename

from ..._inspect.boot.boot import NeededPath, Row
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.pki.pki import PkiFacts
from ..._inspect.text.flags import flag_values
from ..._inspect.text.paths import is_inside
from ...model import Node, facts_of
from ..common.enumerations import briefly
from ..common.grouping import grouped
from ..upgrade.ahead_misfits import KUBELET_AHEAD, control_plane_version, may_have_flag, newer_kubelet, program_of
from ..workloads.pod_needs import has_network_pods
from .differences import (
    STATES,
    UNTESTED,
    ChangeLines,
    CopyFromPeers,
    Correction,
    Difference,
    MakeExecutable,
    MoveAway,
    RestoreProgram,
    WriteCommand,
    comment_out,
    replace_in,
    unchanged,
)
from .machine import Machine
from .services import first_line

__all__ = ["REJECTED", "blamed_on_update", "changed_flags", "flag_back", "flags", "programs"]

REJECTED, _LOST = "boot.setting_rejected", "boot.path_lost"
_FLAG = re.compile(r"""(?:unknown (?:shorthand )?flag: |for "(?:-\w, )?|bad flag syntax: |argument: )(-[-\w.]+)""")
# The labels in Kubernetes' own namespaces that a kubelet may give itself.
_OWN_LABEL = re.compile(
    r"(.*\.)?(kubelet|node)\.kubernetes\.io/.*|(beta\.)?kubernetes\.io/(hostname|arch|os|instance-type)"
    r"|(topology|failure-domain\.beta)\.kubernetes\.io/(zone|region)"
)


def flags(machine: Machine, unit: str, when: str = "next") -> dict[str, str]:
    """Return the flags of the unit's next start, or with "now" those of its process."""
    is_same = unit in machine.boot.all("same_flags")
    return flag_values(machine.boot.all(f"{'next' if is_same else when}.{unit}"))


def changed_flags(machine: Machine, unit: str) -> list[str]:
    """Return the names of the flags that the unit's next start adds, removes or changes. None if it does not run."""
    if unit not in machine.boot.processes:
        return []
    now, coming = flags(machine, unit, "now"), flags(machine, unit)
    return sorted(name for name in {*now, *coming} if now.get(name) != coming.get(name))


def programs(machine: Machine) -> Iterator[Difference]:
    """Yield the programs that are lost or do not run, and the flags that they reject."""
    for need in (need for need in machine.boot.needs if need.what == "program"):
        yield from _program(machine, need)
    lost = (entry.rpartition(" ") for entry in dict.fromkeys(machine.boot.all("lost_library")))
    for library, users in grouped((library, program) for program, __, library in lost).items():
        summary = (
            f"{briefly(users)} cannot start without {library}, which is gone or damaged: install its package again"
        )
        yield Difference(_LOST, summary)
    if (
        machine.node.kubelet is not None
        and flags(machine, "kubelet", "now")
        and machine.systemd.file("kubelet.service")
    ):
        yield from _kubelet(machine, flags(machine, "kubelet", "now"), flags(machine, "kubelet"))
    if machine.node.kubelet is not None:
        yield from _serving(machine.node.kubelet)
        yield from _cni_version(machine, machine.node.kubelet)
    if machine.node.pki is not None:
        yield Difference("pki.cert_unreadable", derive=_without_health_client)


def _serving(kubelet: KubeletFacts) -> Iterator[Difference]:
    """Yield a damaged certificate that the kubelet has made itself. It makes a new one if both files are gone."""
    cert = kubelet.serving
    if cert and kubelet.serving_by == "itself" and (cert.state != "ok" or cert.key_state not in ("ok", "unknown")):
        summary = f"the kubelet does not start: {cert.path} or its key is damaged"
        corrections = (MoveAway(cert.path), MoveAway(cert.key_path))
        yield Difference("kubelet.serving_cert_unusable", summary, corrections=corrections, derive=unchanged)


def _program(machine: Machine, need: NeededPath) -> Iterator[Difference]:
    boot = machine.boot
    state, process = boot.paths.get(need.path, ""), boot.processes.get(need.user)
    is_main = need.path in (
        start.value.lstrip("-@:+!") for start in machine.systemd.settings(f"{need.user}.service", "ExecStart")
    )
    if need.user == "cni":
        yield from _plugin(machine, need, state)
        return
    test = boot.tests.get(need.user if is_main else need.path)
    correction = RestoreProgram(need.real, process.pid) if is_main and process else _copy(machine, need)
    if state in STATES:
        if not is_main:  # else the unit has this fault
            corrections = (
                (MakeExecutable(need.real),) if state == "file" else _named_anew(machine, need) or (correction,)
            )
            yield Difference(_LOST, f"no pod starts: the program {need.path} {STATES[state]}", corrections=corrections)
    elif test is not None and test.rc in UNTESTED:
        yield Difference(REJECTED, f"{need.path} could not be tested: {first_line(test.text)}", "unknown")
    elif test is not None and test.rc:
        yield _rejected(machine, need, test.text, correction)


def _copy(machine: Machine, need: NeededPath) -> Correction:
    """Return the copy of a program from the other nodes. If it is lost, they say where it belongs."""
    others = (
        theirs for node in machine.cluster.hosts if node.boot for theirs in node.boot.needs if theirs.path == need.path
    )
    found = (theirs.real for theirs in others if theirs.real != need.real)
    return CopyFromPeers(next(found, need.real) if machine.boot.paths.get(need.path) == "missing" else need.real)


def _named_anew(machine: Machine, need: NeededPath) -> tuple[Correction, ...]:
    """Return the changes that take back the new lines of the runtime's configuration which name the path."""
    names = (need.path, need.path.rpartition("/")[0]) if need.user == "cni" else (need.path,)
    files = (path for path in machine.boot.all("runtime_config") if machine.boot.is_newer(path, "containerd"))
    rows = (row for path in files for row in machine.lines(path))
    named = (row for row in rows if any(re.search(rf"=.*[\"']{re.escape(name)}/?[\"']", row.text) for name in names))
    return tuple(map(comment_out, named))


def _plugin(machine: Machine, need: NeededPath, state: str) -> Iterator[Difference]:
    """Yield a program of the pod network that is lost or does not run."""
    kubelet, name = machine.node.kubelet, basename(need.path)
    is_old = not any(key.startswith("plugins.io.containerd.cri.v1") for key in machine.boot.runtime_settings)
    if kubelet is None or name not in (*kubelet.needs.plugins, "loopback" * is_old):
        return
    test = machine.boot.tests.get(need.path)
    if state == "file":
        corrections: tuple[Correction, ...] = (MakeExecutable(need.real),)
    else:
        is_moved = not any(is_inside(need.path, place) and names for place, names in kubelet.needs.programs)
        corrections = (_named_anew(machine, need) if is_moved else ()) or (CopyFromPeers(need.real),)
    if state in STATES or (test is not None and test.rc > 1 and test.rc not in UNTESTED):
        is_installed = has_network_pods(machine.cluster) and name.startswith(("calico", "cilium", "flannel"))
        summary = f"pods get no network: {need.path} {STATES.get(state, 'does not run')}"
        summary += ", unless the network plugin installs it again" * is_installed
        if name in kubelet.needs.missing_plugins and isinstance(corrections[0], CopyFromPeers):
            yield Difference(
                "kubelet.network_plugin_missing", summary, "risk" if is_installed else "fails", derive=lambda node: node
            )
        else:
            yield Difference(_LOST, summary, "risk" if is_installed else "fails", corrections, "cni")


def _cni_version(machine: Machine, kubelet: KubeletFacts) -> Iterator[Difference]:
    """Yield a version in the CNI file that one of its plugins rejects."""
    path = kubelet.needs.network_config
    for wanted, known, name in (entry.split(" ", 2) for entry in machine.boot.all("cni_versions")):
        if name in kubelet.needs.plugins and wanted not in known.split(","):
            summary = f"pods get no network: {path} has the cniVersion {wanted}, but {name} only supports {known}"
            yield Difference(REJECTED, summary, about="cni")
            return


def _rejected(machine: Machine, need: NeededPath, said: str, restore: Correction) -> Difference:
    """Describe a program that has not printed its version: it rejects an argument, or is damaged."""
    unit, about = need.user, need.user if need.user.startswith("kube-") else ""
    found = _FLAG.search(said)
    stray = re.search(r"""unknown command:? \\?"?([^\s"\\]+)|does not take any arguments, got \["([^"]+)""", said)
    if found:
        name = found[1].lstrip("-")
        row, corrections = flag_back(machine, unit, name, is_rejected=True)
        why = "has no flag" if "unknown" in found[0] else "rejects the value of"
        summary = f"{unit} {why} --{name}{f' ({row.place})' if row else ''}"
        rejection = Difference(REJECTED, summary, corrections=corrections, about=about)
        plane = control_plane_version(machine.cluster)
        if unit != "kubelet" or not plane or not may_have_flag(plane, name):
            return rejection
        is_in_use = unit in machine.boot.processes and name not in changed_flags(machine, unit)
        return blamed_on_update(machine, rejection, is_in_use=is_in_use)
    if stray or "quote" in said:
        word = (stray[1] or stray[2]) if stray else ""
        rows = [
            row
            for row in _new_lines(machine, unit)
            if word and re.search(rf"""[ "=]{re.escape(word)}([ "]|$)""", row.text)
        ]
        corrections = tuple(ChangeLines(row.path, "word", row.number, word) for row in rows[-1:]) or _pinned(
            machine, unit
        )
        return Difference(
            REJECTED, f"{unit} rejects its arguments: {first_line(said)}", corrections=corrections, about=about
        )
    return Difference(_LOST, f"{need.real} does not run: {first_line(said)}", corrections=(restore,), about=about)


def blamed_on_update(machine: Machine, rejection: Difference, *, is_in_use: bool) -> Difference:
    """Blame a rejected setting on a kubelet that is too new, unless the setting was written after the update.

    The setting is then not corrected: the version that fits may need it. is_in_use: the running kubelet has it.
    """
    newer, program = newer_kubelet(machine.node, machine.cluster), program_of(machine.node, "kubelet")
    if not newer or rejection.effect != "fails":
        return rejection
    if not is_in_use and program is not None and program.changed:
        paths = (change.target for change in rejection.corrections if isinstance(change, ChangeLines))
        if any(machine.boot.has_changed_after(path, program.changed) for path in paths):
            return rejection
    return Difference(KUBELET_AHEAD, f"the kubelet would start as {newer}, and {rejection.summary}", derive=unchanged)


def _new_lines(machine: Machine, unit: str) -> list[Row]:
    paths = (path for path in machine.boot.all(f"files.{unit}") if machine.boot.is_newer(path, unit))
    return [row for path in paths for row in machine.lines(path)]


def _pinned(machine: Machine, unit: str) -> tuple[Correction, ...]:
    """Return the changes that give the unit the command of its running process again, the least one that is known."""
    boot, service = machine.boot, f"{unit}.service"
    if lost := [
        path
        for path in boot.loaded.get(service, ())
        if path.startswith(("/usr/", "/lib/"))
        and not any(boot.stamps.get(name, (0, 0))[1] for name in (path, f"/usr{path}"))  # /lib may be a link
    ]:
        return tuple(CopyFromPeers(path) for path in lost)
    starts = [row for row in _new_lines(machine, unit) if row.text.startswith("ExecStart=")]
    if starts and starts[-1].path.startswith("/etc/") and not starts[-1].path.endswith(("kubeadm.conf", ".service")):
        return tuple(comment_out(row) for row in starts if row.path == starts[-1].path)
    process = boot.processes.get(unit)
    path = f"/etc/systemd/system/{service}.d/zz-kuberevive.conf"
    return (WriteCommand(path, process.pid),) if process else ()


def flag_back(
    machine: Machine, unit: str, name: str, *, is_rejected: bool = False
) -> tuple[Row | None, tuple[Correction, ...]]:
    """Return the line that sets a flag, and the changes that give the flag the value of the running process."""
    was = flags(machine, unit, "now").get(name)
    pattern = re.compile(rf"""(?<![\w-])--?{re.escape(name)}(?![\w-])(=[^\s"']*| (?!-)[^\s"'\\$]+)?""")
    rows = (row for path in machine.boot.all(f"files.{unit}") for row in machine.lines(path))
    found = [(row, hit[0]) for row in rows for hit in pattern.finditer(row.text)]
    new = [(row, word) for row, word in found if word.partition("=")[2] != was] or found * is_rejected
    if not new or "blanked" in new[-1][1]:
        return None, _pinned(machine, unit)
    row, word = new[-1]
    is_kept = was and len(found) == 1 and word.partition("=")[2] != was
    return row, (replace_in(row, word, f"--{name}={was}" if is_kept else ""),)


def _kubelet(machine: Machine, now: dict[str, str], coming: dict[str, str]) -> Iterator[Difference]:
    """Yield the flags that the kubelet accepts, and with which it is not this node any more."""
    kubelet = facts_of(machine.node, KubeletFacts)
    if lost := [f"--{name}" for name in ("kubeconfig", "config") if name in now and name not in coming]:
        summary = f"the unit of the kubelet has lost {' and '.join(lost)}, so it does not join the cluster"
        yield Difference("kubelet.restart_unsafe", summary, corrections=_pinned(machine, "kubelet"), derive=_standalone)
        return
    yield Difference("kubelet.host_name_changed", derive=partial(_with_override, coming.get("hostname-override", "")))
    for name in changed_flags(machine, "kubelet"):
        if why := _harm(machine, kubelet, name, coming.get(name, "")):
            row, corrections = flag_back(machine, "kubelet", name)
            how = f"--{name}={coming[name]}" if name in coming else f"no --{name}"
            summary = f"the kubelet gets {how}{f' ({row.place})' if row else ''}: {why}"
            yield Difference(REJECTED, summary, "unknown" if why.startswith("it may") else "fails", corrections)


def _harm(machine: Machine, kubelet: KubeletFacts, name: str, value: str) -> str:
    """Say what the new value of a flag does to the kubelet; "" if nothing is known against it."""
    if name == "hostname-override" and (value.lower() or kubelet.hostname) != kubelet.node_name:
        return f"its certificate is that of {kubelet.node_name}"
    if name == "node-ip" and set(value.split(",")) - {
        "",
        "0.0.0.0",
        "::",
        *(address for __, address in kubelet.addresses),
    }:
        return "the node does not have that address"
    if name == "cloud-provider" and value not in ("", "external"):
        return "it may not have that cloud provider"
    if name in ("root-dir", "cert-dir") and value.rstrip("/") not in (kubelet.root, kubelet.cert_dir):
        return "it may not find its pods and certificates there" if value or kubelet.root != KubeletFacts.root else ""
    if name == "node-labels":
        labels = (entry.partition("=")[0] for entry in value.split(","))
        foreign = (x for x in labels if re.match(r"(.*\.)?(kubernetes|k8s)\.io/", x) and not _OWN_LABEL.fullmatch(x))
        return next((f"it must not give itself the label {label}" for label in foreign), "")
    if f"--{name}" in (need.what for need in machine.boot.needs) and machine.boot.paths.get(value) in (
        "missing",
        "empty",
    ):
        return f"that path {STATES[machine.boot.paths[value]]}"
    return ""


def _without_health_client(node: Node) -> Node:
    """Return the node without etcd's certificate for health checks. Since kubeadm 1.16, no start needs it."""
    pki = facts_of(node, PkiFacts)
    certs = tuple(cert for cert in pki.certs if cert.name != "etcd-healthcheck-client")
    return replace(node, pki=replace(pki, certs=certs))


def _standalone(node: Node) -> Node:
    return replace(node, kubelet=replace(facts_of(node, KubeletFacts), standalone="next"))


def _with_override(name: str, node: Node) -> Node:
    """Return the node with --hostname-override as the next kubelet has it."""
    kubelet = facts_of(node, KubeletFacts)
    sources = [source for source in kubelet.name_sources if source.startswith("client")]
    sources.append(f"--hostname-override={kubelet.node_name}" if name else f"hostname={kubelet.hostname}")
    return replace(node, kubelet=replace(kubelet, name_sources=tuple(sources)))
