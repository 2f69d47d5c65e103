"""Reads the faults in lab/faults, each modelled on a real failure, and injects them into a lab."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, fields
from datetime import timedelta
from pathlib import Path
from typing import Any

import yaml

from kr_lab.build import ensure_profile
from kr_lab.host import LAB_DIR, LabError, each, say
from kr_lab.node import halt, install_on, is_on, node_sh
from kr_lab.pki import expire
from kr_lab.power import cut, start
from kr_lab.qemu import dead_battery
from kr_lab.state import Lab, Node
from kr_lab.upgrade import Upgrade, install_package, play

__all__ = ["Fault", "Step", "catalogue", "find", "inject", "read_fault"]

_SH_SECONDS = 720  # a fault may write 2 GiB to etcd, on a machine that runs other labs
_FOLDER = LAB_DIR / "faults"
_PLACES = (LAB_DIR / "places.sh").read_text(encoding="utf-8")
_VERBS = ("sh", "expire", "copy", "install", "package", "upgrade", "power", "fault")
_POWER = ("cut", "off", "on", "reboot", "battery")


@dataclass(frozen=True)
class Step:
    """One action of a fault, on the fault's nodes or elsewhere."""

    verb: str
    what: Any
    at: str
    on: tuple[str, ...]
    # For expire: the days until the certificates expire. 0 means a minute ago.
    left: float = 0


@dataclass(frozen=True)
class Fault:
    """A fault of the catalogue."""

    name: str
    says: str
    on: tuple[str, ...]
    steps: tuple[Step, ...]


def _read_step(name: str, raw: dict[str, Any]) -> Step:
    verbs = [verb for verb in _VERBS if verb in raw]
    unknown = set(raw) - {*_VERBS, "at", "nodes", *(("left",) if "expire" in raw else ())}
    if len(verbs) != 1 or unknown:
        raise LabError(f"lab/faults/{name}.yml: a step has exactly one of {', '.join(_VERBS)}, and 'at' or 'nodes'")
    verb = verbs[0]
    if verb == "power" and raw["power"] not in _POWER:
        raise LabError(f"lab/faults/{name}.yml: power is one of {', '.join(_POWER)}, not '{raw['power']}'")
    if verb == "package" and not re.fullmatch(r"[\w-]+ of \S+", str(raw[verb])):
        raise LabError(f"lab/faults/{name}.yml: a package is 'PROGRAM of PROFILE', not '{raw[verb]}'")
    options = [option.name for option in fields(Upgrade)]
    if verb == "upgrade" and (not isinstance(raw[verb], dict) or set(raw[verb]) - set(options)):
        raise LabError(f"lab/faults/{name}.yml: an upgrade is a mapping with some of {', '.join(options)}")
    return Step(verb, raw[verb], str(raw.get("at", "nodes")), tuple(raw.get("nodes", ())), float(raw.get("left", 0)))


def read_fault(path: Path) -> Fault:
    """Parse and validate a fault file."""
    raw = yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader)
    for key in ("says", "nodes", "steps"):
        if key not in raw:
            raise LabError(f"lab/faults/{path.name}: '{key}' is missing")
    steps = tuple(_read_step(path.stem, step) for step in raw["steps"])
    return Fault(path.stem, str(raw["says"]), tuple(raw["nodes"]), steps)


def catalogue() -> list[Fault]:
    """Return all faults, sorted by name."""
    return [read_fault(path) for path in sorted(_FOLDER.glob("*.yml"))]


def find(name: str) -> Fault:
    """Return the fault of that name, or raise LabError."""
    path = _FOLDER / f"{name}.yml"
    if not path.exists():
        raise LabError(f"no fault '{name}': 'lab faults' lists them")
    return read_fault(path)


def inject(lab: Lab, fault: Fault, names: Sequence[str] | None = None) -> None:
    """Apply the fault's steps to the named nodes, or to its default nodes."""
    nodes = lab.pick(tuple(names) if names else _present(lab, fault.on))
    say(f"{fault.name} on {' '.join(node.name for node in nodes)}")
    # A node that is off at the beginning stays off: the fault is on its disk and shows when it is switched on.
    live = [node for node in lab.nodes if is_on(lab, node)]
    for step in fault.steps:
        there = lab.pick(_present(lab, step.on)) if step.on else nodes
        _apply_step(lab, step, there, [node for node in there if node in live])


def _present(lab: Lab, wanted: tuple[str, ...]) -> tuple[str, ...]:
    """Return the wanted nodes that the lab has, so that a fault for three masters also fits a smaller lab."""
    there = tuple(node.name for node in lab.cluster)
    if wanted in ((), ("all",)):
        return there
    found = tuple(name for name in wanted if name in there)
    if not found:
        raise LabError(f"lab '{lab.name}' has none of {', '.join(wanted)}: name other nodes with --on")
    return found


def _apply_step(lab: Lab, step: Step, nodes: tuple[Node, ...], live: list[Node]) -> None:
    if step.verb == "sh":
        _run_sh(lab, step, nodes)
    elif step.verb == "expire":
        expire(lab, nodes, step.what, timedelta(days=step.left) if step.left else timedelta(minutes=-1))
    elif step.verb == "copy":
        _copy(lab, step.what, nodes)
    elif step.verb == "install":
        for node in nodes:
            install_on(lab, node, str(step.what))
    elif step.verb == "package":
        program, _, profile = str(step.what).split()
        for node in nodes:
            install_package(lab, node, program, ensure_profile(profile))
    elif step.verb == "upgrade":
        play(lab, Upgrade(**step.what))
    elif step.verb == "power":
        _power(lab, str(step.what), live)
    else:
        inject(lab, find(str(step.what)), [node.name for node in nodes])


def _run_sh(lab: Lab, step: Step, nodes: tuple[Node, ...]) -> None:
    """Run a step's script on the nodes or on a peer, with the broken node's name and address as $1 and $2."""
    script = f"{_PLACES}set -eu\n{step.what}"
    if step.at == "nodes":
        each(lambda node: node_sh(lab, node, script, node.name, node.ip, timeout=_SH_SECONDS), nodes)
        return
    if step.at != "peer":
        raise LabError(f"a step's 'at' is 'nodes' or 'peer' (a master that is not broken), not '{step.at}'")
    peer = _peer(lab, nodes)
    for node in nodes:
        node_sh(lab, peer, script, node.name, node.ip, timeout=_SH_SECONDS)


def _peer(lab: Lab, nodes: Sequence[Node]) -> Node:
    for node in lab.nodes:
        if node.role == "master" and node not in nodes and is_on(lab, node):
            return node
    raise LabError("this fault needs a master that is left whole and switched on: name fewer nodes with --on")


def _copy(lab: Lab, paths: dict[str, str], nodes: Sequence[Node]) -> None:
    """Copy a file from an intact master over a file on each node."""
    text = node_sh(lab, _peer(lab, nodes), 'cat "$1"', paths["from"])
    for node in nodes:
        node_sh(lab, node, 'cat > "$1"', paths["to"], stdin=text)


def _power(lab: Lab, what: str, live: Sequence[Node]) -> None:
    for node in live if what == "battery" else ():
        if node not in lab.virtual_nodes:
            raise LabError(f"{node.name} is a container, and has no hardware clock: use 'lab up --vm {node.name}'")
        dead_battery(lab, node).touch()
    if what == "cut":
        cut(lab, live)
    if what in ("off", "reboot"):
        each(lambda node: halt(lab, node), live)
    if what in ("on", "reboot"):
        start(lab, live)
