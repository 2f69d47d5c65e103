"""The command line ``lab``."""

from __future__ import annotations

import argparse
import json
import os
import select
import subprocess
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import asdict

from kr_lab import faults, guest_agent, orders, registry, shop
from kr_lab.ballast_etcd import fill_database
from kr_lab.ballast_objects import fill_objects
from kr_lab.base import import_images
from kr_lab.build import ensure_profile
from kr_lab.control import control
from kr_lab.cuts import ORIGIN, keep_cuts, kept_cuts, subnet_of_cuts
from kr_lab.encryption import PROVIDERS
from kr_lab.health import missing_for_health, readyz, wait_healthy
from kr_lab.host import LabError, say
from kr_lab.inventory import USERS, inventory, ssh_argv
from kr_lab.layouts import LAYOUTS
from kr_lab.lifecycle import down, down_all, down_by_name, up, up_from_cut
from kr_lab.node import is_on
from kr_lab.objects import default_objects, render
from kr_lab.power import cut, fsck, start
from kr_lab.state import Lab, Node, all_labs, load
from kr_lab.store import open_store
from kr_lab.units import CONTROL_PLANES
from kr_lab.upgrade import TARGET, Upgrade, held_at, play
from kr_lab.workload import snapshot_data

__all__ = ["main", "parser"]

_Options = argparse.Namespace


def _up(options: _Options) -> int:
    usual_masters, usual_workers = LAYOUTS[options.layout].topology
    masters = usual_masters if options.masters is None else options.masters
    workers = usual_workers if options.workers is None else options.workers
    what = (options.profile, masters, workers, options.encryption, options.control_plane)
    if options.cut is None:
        lab = up(options.name, *what, options.layout, options.vm)
    else:
        lab = up_from_cut(options.name, masters, options.cut)
    say(f"log in with 'lab ssh m1 --name {lab.name}', look with 'lab status', take it down with 'lab down'")
    return 0


def _control(options: _Options) -> int:
    control(load(options.name), [load(name) for name in options.reaches])
    return 0


def _list(options: _Options) -> int:
    labs = all_labs()
    for lab in labs:
        power = sum(is_on(lab, node) for node in lab.nodes)
        print(f"{lab.name}\t{lab.profile}\t{lab.kubernetes}\t10.77.{lab.index}.0/24\t{power}/{len(lab.nodes)} nodes on")
    if not labs:
        say("no lab is up: 'lab up' makes one")
    return 0


def _status(options: _Options) -> int:
    lab = load(options.name)
    print(f"lab {lab.name}: {lab.profile}, Kubernetes {lab.kubernetes}, {lab.runtime}")
    for node in lab.nodes:
        power = "on" if is_on(lab, node) else "off"
        state = f"apiserver {readyz(node.ip)}" if node.role == "master" and power == "on" else ""
        print(f"{node.name}\t{node.ip}\t{power}\t{state}".rstrip())
    # A node renews its lease every 10 s, a controller every 2 s.
    lacks = missing_for_health(lab, since=time.time() - 30)
    print("healthy" if not lacks else "not healthy: " + "; ".join(lacks)[:800])
    return 0 if not lacks else 2


def _shop(options: _Options) -> int:
    lab = load(options.name)
    fields, lines = {}, []
    if options.load:
        with orders.steady_load(lab, options.load) as placed:
            time.sleep(options.load)
        fields["load"] = asdict(placed)
        lines.append(placed.text())
    verdict = orders.judge(lab, options.wait) if lab.layout == "site" else shop.judge(lab, options.wait)
    print(json.dumps(asdict(verdict) | fields) if options.json else "\n".join([verdict.text(), *lines]))
    return 3 if verdict.is_harmed else 2 if verdict.down else 0


def _registry(options: _Options) -> int:
    switch = registry.start if options.state == "on" else registry.stop
    switch(load(options.name))
    return 0


def _power(options: _Options) -> int:
    lab = load(options.name)
    (node,) = lab.pick([options.node])
    print("on" if is_on(lab, node) else "off")
    return 0


def _inventory(options: _Options) -> int:
    print(inventory(load(options.name), options.user), end="")
    return 0


def _exec(options: _Options) -> int:
    lab = load(options.name)
    (node,) = lab.pick([options.node])
    if not is_on(lab, node):
        raise LabError(f"{node.name} of lab '{lab.name}' is switched off: 'lab start {node.name}'")
    if node in lab.virtual_nodes:
        return _exec_virtual(lab, node, options.command)
    tty = ["-t"] if sys.stdin.isatty() and sys.stdout.isatty() else []
    arguments = options.command or ["/bin/bash", "-l"]
    return _run_attached(["podman", "--runtime", "runc", "exec", "-i", *tty, lab.container(node), *arguments])


def _exec_virtual(lab: Lab, node: Node, command: list[str]) -> int:
    """Run a command through the guest agent, which takes all input first, and gives all output at the end."""
    if not command:
        raise LabError(f"{node.name} is a virtual machine: name a command, or log in with 'lab ssh {node.name}'")
    has_input = not sys.stdin.isatty() and select.select([sys.stdin], [], [], 1)[0]
    done = guest_agent.execute(lab, node, command, sys.stdin.buffer.read() if has_input else b"", timeout=3600)
    sys.stdout.buffer.write(done.stdout)
    sys.stderr.buffer.write(done.stderr)
    return done.returncode


def _ssh(options: _Options) -> int:
    lab = load(options.name)
    (node,) = lab.pick([options.node])
    return _run_attached([*ssh_argv(lab, node, options.user), *options.command])


def _kubectl(options: _Options) -> int:
    lab = load(options.name)
    return _run_attached([*lab.client, *options.command])


def _run_attached(argv: list[str]) -> int:
    return subprocess.run(argv, check=False).returncode


def _faults(options: _Options) -> int:
    for fault in faults.catalogue():
        print(f"{fault.name}  (default: {' '.join(fault.on)})")
        print("".join(f"    {line}\n" for line in fault.says.strip().splitlines()), end="")
    return 0


def _break(options: _Options) -> int:
    lab = load(options.name)
    faults.inject(lab, faults.find(options.fault), options.on)
    return 0


def _cut(options: _Options) -> int:
    lab = load(options.name)
    cut(lab, lab.pick(options.nodes), torn=options.torn)
    return 0


def _start(options: _Options) -> int:
    lab = load(options.name)
    since = time.time()
    start(lab, lab.pick(options.nodes))
    if options.wait:
        wait_healthy(lab, since)
    return 0


def _upgrade(options: _Options) -> int:
    lab = load(options.name)
    if bool(options.hold_at) != bool(options.command):
        raise LabError("--hold-at and a command behind '--' go together")
    upgrade = Upgrade(options.to, options.node, options.cut_at, options.kill_at, options.sync, options.late_kubeadm)
    if not options.hold_at:
        play(lab, upgrade)
        return 0
    with held_at(lab, upgrade, options.hold_at) as rest:
        rc = _run_attached(options.command)
        list(rest)
    return rc


def _cuts(options: _Options) -> int:
    open_store()
    if options.record:
        if any(lab.name == options.name for lab in all_labs()):
            raise LabError(f"lab '{options.name}' is up, and the cuts need a new one: choose another --name")
        lab = up(options.name, ORIGIN, options.masters, 0, subnet=subnet_of_cuts(options.masters))
        keep_cuts(lab, TARGET)
        down(lab)
    cuts = kept_cuts(options.masters)
    for kept in cuts.cuts:
        print(f"{kept.number}\t{cuts.title(kept)}")
        print(f"\tlines: at once {kept.at_once}, synced {kept.synced}")
        print("".join(f"\t{change}\n" for change in kept.changes), end="")
    return 0


def _snapshot(options: _Options) -> int:
    print(json.dumps(snapshot_data(load(options.name)), indent=1))
    return 0


def _fsck(options: _Options) -> int:
    lab = load(options.name)
    (node,) = lab.pick([options.node])
    fsck(lab, node)
    return 0


def _import_images(options: _Options) -> int:
    lab = load(options.name)
    (node,) = lab.pick([options.node])
    if node in lab.virtual_nodes:
        raise LabError(f"{node.name} is a virtual machine: images are only imported into containers")
    import_images(ensure_profile(lab.profile), lab.container(node), lab.root(node))
    return 0


def _ballast(options: _Options) -> int:
    if options.database:
        fill_database(load(options.name), options.database)
    if options.nodes or options.cluster_roles or options.csrs:
        fill_objects(load(options.name), options.nodes, options.cluster_roles, options.csrs)
    return 0


def _default_objects(options: _Options) -> int:
    print(render(default_objects(load(options.name))), end="")
    return 0


def _down(options: _Options) -> int:
    if options.all:
        down_all()
    else:
        down_by_name(options.name)
    return 0


def _add(
    commands: argparse._SubParsersAction[argparse.ArgumentParser],
    word: str,
    action: Callable[[_Options], int],
    text: str,
) -> argparse.ArgumentParser:
    command = commands.add_parser(word, help=text, description=text)
    command.add_argument("--name", default="lab", help="which lab (default: lab)")
    command.set_defaults(action=action)
    return command


def _add_power(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    one = _add(commands, "cut", _cut, "cut the power: what was not synced is lost")
    one.add_argument("--torn", action="store_true", help="on disks that lie about flushes: torn files")
    one.add_argument("nodes", nargs="*", metavar="NODE")
    one = _add(commands, "start", _start, "switch nodes on again")
    one.add_argument("--wait", action="store_true", help="wait until the cluster is healthy")
    one.add_argument("nodes", nargs="*", metavar="NODE")
    one = _add(commands, "fsck", _fsck, "reboot a node, and repair its file system meanwhile")
    one.add_argument("node", metavar="NODE")
    one = _add(commands, "power", _power, "print whether a node is on or off, as a site's fence command would")
    one.add_argument("node", metavar="NODE")


def _add_upgrades(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    one = _add(commands, "upgrade", _upgrade, "upgrade with kubeadm; LINE is words of a progress line, or WORDS#2")
    one.add_argument("--to", default=TARGET, metavar="PROFILE", help="default: %(default)s")
    one.add_argument("--node", default="m1", help="whose kubeadm prints LINE (default: %(default)s)")
    stop = one.add_mutually_exclusive_group()
    stop.add_argument("--cut-at", default="", metavar="LINE", help="cut the power of all nodes there")
    stop.add_argument("--kill-at", default="", metavar="LINE", help="kill kubeadm there")
    stop.add_argument("--hold-at", default="", metavar="LINE", help="run the command behind -- here, then go on")
    one.add_argument("--sync", action="store_true", help="before the cut, let kubeadm's files reach the disk")
    one.add_argument("--late-kubeadm", action="store_true", help="a node gets the new kubeadm only at its turn")
    one = _add(commands, "cuts", _cuts, "list the kept cuts of an upgrade, from which 'up --cut' starts")
    one.add_argument("--masters", type=int, default=3)
    one.add_argument("--record", action="store_true", help=f"first upgrade a new lab from {ORIGIN} to {TARGET}")


def _seconds(text: str) -> int:
    if not text.isdecimal():
        raise argparse.ArgumentTypeError(f"{text!r} is no number of seconds")
    return int(text)


def _add_applications(commands: argparse._SubParsersAction[argparse.ArgumentParser]) -> None:
    one = _add(commands, "shop", _shop, "order from the shop; rc 2 when it is down, 3 after a loss or a second writer")
    one.add_argument("--wait", type=_seconds, default=0, metavar="SECONDS", help="try again so long while it is down")
    one.add_argument("--load", type=_seconds, default=0, metavar="SECONDS", help="layout site: first order for so long")
    one.add_argument("--json", action="store_true")
    one = _add(commands, "registry", _registry, "put the image registry of the layout site out of reach, or back")
    one.add_argument("state", choices=("off", "on"))


def parser() -> argparse.ArgumentParser:
    """Return the parser for all commands and their options."""
    top = argparse.ArgumentParser(prog="lab", description="A real Kubernetes cluster on this machine, to be broken.")
    commands = top.add_subparsers(required=True, metavar="COMMAND")
    one = _add(commands, "up", _up, "bring a healthy cluster up")
    one.add_argument("--profile", default="v1.31", help="one of lab/recipes/profiles (default: %(default)s)")
    one.add_argument("--masters", type=int, help="default: 3, or 1 for the layout site")
    one.add_argument("--workers", type=int, help="default: 1, or 2 for the layout site")
    one.add_argument("--encryption", choices=PROVIDERS, default="", help="encrypt secrets at rest (default: not)")
    one.add_argument("--control-plane", choices=CONTROL_PLANES, default="pods", help="static pods, or systemd units")
    one.add_argument("--layout", choices=LAYOUTS, default="kubeadm", help="the installer that it looks like")
    one.add_argument("--vm", nargs="+", default=[], metavar="NODE", help="virtual machines, with their own kernel")
    one.add_argument("--cut", type=int, metavar="N", help="instead, start from that cut of 'lab cuts --masters …'")
    one = _add(commands, "control", _control, "switch on a machine beside the cluster that jobs can run on: c1")
    one.add_argument("--reaches", nargs="+", default=[], metavar="LAB", help="other labs that it reaches as well")
    _add(commands, "list", _list, "the labs of this machine")
    _add(commands, "status", _status, "nodes, power, apiservers, leases; rc 2 when it is not healthy")
    _add_applications(commands)
    one = _add(commands, "inventory", _inventory, "print an Ansible inventory of the lab")
    one.add_argument("--user", choices=USERS, default="root", help="ops has sudo, opspw has sudo with a password")
    one = _add(commands, "exec", _exec, "run a command on a node, without ssh (before it, --)")
    one.add_argument("node")
    one = _add(commands, "ssh", _ssh, "log in to a node, or run a command there (before it, --)")
    one.add_argument("--user", choices=USERS, default="root")
    one.add_argument("node")
    _add(commands, "kubectl", _kubectl, "kubectl as the cluster's first administrator (before its words, --)")
    _add(commands, "faults", _faults, "what can be broken, in words")
    one = _add(commands, "break", _break, "inject a fault")
    one.add_argument("fault")
    one.add_argument("--on", nargs="+", metavar="NODE", help="other nodes than the fault's own choice")
    _add_power(commands)
    _add_upgrades(commands)
    one = _add(commands, "import-images", _import_images, "give a node the images of its profile again")
    one.add_argument("node", metavar="NODE")
    _add(commands, "snapshot-data", _snapshot, "UIDs and content hashes of the workload, as JSON")
    _add(
        commands,
        "default-objects",
        _default_objects,
        "roles and bindings of a fresh cluster, as JSON (see docs/development/lab.md)",
    )
    one = _add(commands, "ballast", _ballast, "make the cluster as large as one in production")
    one.add_argument("--database", type=int, default=0, metavar="MIB", help="fill etcd up to that size")
    one.add_argument("--nodes", type=int, default=0, metavar="N", help="Node objects with leases, without machines")
    one.add_argument("--cluster-roles", type=int, default=0, metavar="N", help="ClusterRoles")
    one.add_argument("--csrs", type=int, default=0, metavar="N", help="pending requests for serving certificates")
    one = _add(commands, "down", _down, "take a lab away")
    one.add_argument("--all", action="store_true", help="all labs, and what a crash left")
    return top


def split_command(arguments: Sequence[str]) -> tuple[list[str], list[str]]:
    """Split the arguments into the lab's own and the command to run. ``--`` is optional for kubectl, exec and ssh."""
    parts = list(arguments)
    if "--" in parts:
        cut_at = parts.index("--")
        return parts[:cut_at], parts[cut_at + 1 :]
    if parts[:1] == ["kubectl"]:
        own = ["kubectl"]
        rest = parts[1:]
        while rest[:1] == ["--name"]:
            own, rest = [*own, *rest[:2]], rest[2:]
        if rest[:1] not in (["-h"], ["--help"]):
            return own, rest
    if parts[:1] in (["exec"], ["ssh"]):
        # lab exec m1 cat /etc/hosts: everything behind the node's name is the command.
        at = 1
        while at < len(parts) and parts[at].startswith("-"):
            at += 2 if parts[at] in ("--name", "--user") else 1
        return parts[: at + 1], parts[at + 1 :]
    return parts, []


def main(arguments: Sequence[str]) -> int:
    """Run one command; an error is one sentence and rc 1."""
    own, command = split_command(arguments)
    options = parser().parse_args(own)
    options.command = command
    if command and options.action not in (_exec, _ssh, _kubectl, _upgrade):
        parser().error(f"'{own[0]}' takes no command behind '--'")
    os.environ.setdefault("LC_ALL", "C.UTF-8")
    try:
        return int(options.action(options))
    except LabError as error:
        print(f"lab: {error}", file=sys.stderr)
        return 1
    except KeyboardInterrupt:
        print("lab: interrupted; 'lab down' takes away what was made so far", file=sys.stderr)
        return 130
