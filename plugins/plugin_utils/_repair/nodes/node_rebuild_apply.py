"""Gives a blank machine the files of a node: those of a peer, adapted, or its own from the backup."""

from __future__ import annotations

import base64
import re
import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import datetime, timezone
from functools import partial
from typing import Any
from urllib.parse import urlsplit

from ansible.errors import AnsibleError

from ..._backup.successor import Request, Successor, without_privileged_keys
from ..._diagnose.nodes.backup_lacks import may_start_empty
from ..._diagnose.nodes.services import BESIDE, EVENTS, NOT_FROM_PEERS, SETTINGS
from ..._diagnose.views.node_values import address_swaps
from ..._inspect.backup import BACKUP, Entry, Machine
from ..._inspect.etcd.etcd_gateway import coded
from ..._inspect.pki.certificates import load_pems, signer
from ..._inspect.text.flags import initial_members
from ..._inspect.text.manifests import ManifestUnreadable, image_of, pod_of
from ..._inspect.text.paths import is_inside
from ..._transport.answer import Answer
from ...model import Cluster, Node, Step
from ..guards.data_version import need_fitting_version
from ..primitives.put_file.put_args import PUT
from ..step_report import StepResult
from ..transfer.archived import stage, unpacked, workplace
from ..transfer.machines import read_machine
from ..work import StepRefused, Work
from .node_rebuild_plan import RebuildArgs

__all__ = ["apply"]

_Files = list[tuple[Entry, bytes]]
# The network plugin, device drivers and Docker write these files themselves, with the values of their node.
_OF_ONE_NODE = re.compile(r"/etc/(cni|cdi)/.*|.*/net\.d/.*|/etc/docker/key\.json")
_OF_SERVICES = tuple(f"{path}/" for paths in SETTINGS.values() for path in paths)
_JOINS = re.compile(rb"""(?i)(initial[-_]cluster[-_]state["']?[=: ]+["']?)existing""")
_ONCE = ("bootstrap-kubelet.conf", "super-admin.conf")  # files that kubeadm gives to one node, or for a short time


def apply(work: Work, step: Step[RebuildArgs]) -> Iterator[StepResult]:
    """Check the machine, then write its files and load images. A mark on it makes an interrupted rebuild start over."""
    is_saved = step.args["source"] == BACKUP
    machine, files = _saved(work, step.host) if is_saved else _read_peer(work, step)
    if step.args["keeps_etcd"]:
        files = [(entry, data) for entry, data in files if entry.part not in ("etcd", EVENTS)]
        units = tuple(name for name in machine.units if name not in (*machine.stateful, EVENTS))
        machine = replace(machine, stateful=(), units=units)
    programs = [f"{version or '-'} {path}" for path, version in machine.programs.items()]
    answer = work.pipe(
        PUT, {**step.args, "programs": programs, "owners": sorted({each.owner for each, __ in files})}, 120
    )
    yield work.outcome(answer, step.title)
    for entry, data in files:
        if entry.form == "manifest":
            text = data.decode(errors="replace")
            need_fitting_version(work, entry.path, text, step.args["source"], step.args["oldest"])
    if "masters" not in machine.roles:
        files = without_privileged_keys(files, machine, ("etcd-ca",) if is_saved else ())
    if not is_saved:
        files = _adapted(work, step, machine, files, answer)
    yield work.outcome(work.pipe(PUT, _put_args(machine, files, step.args["source"])), step.title)
    if is_saved and machine.runtime:
        yield from _images(work, step, machine, files)
    yield work.outcome(work.pipe(PUT, {"do": "finish"}, 120), step.title)


def _saved(work: Work, host: str) -> tuple[Machine, _Files]:
    """Return the host's record and files from the backup."""
    with unpacked(work) as unpacker:
        machine, contents = unpacker.index.machine(host), unpacker.files([host])
    if machine is None:
        raise StepRefused("no_source", f"the backup does not have {host}")
    files = [(entry, contents[host].get(entry.path, b"")) for entry in machine.entries]
    if not may_start_empty(unpacker.index.machines):
        return replace(machine, units=tuple(name for name in machine.units if name != EVENTS)), files
    # Without their data, the members for events have no cluster to join, and must found one.
    return machine, [(entry, _JOINS.sub(rb"\1new", data) if entry.part == EVENTS else data) for entry, data in files]


def _read_peer(work: Work, step: Step[RebuildArgs]) -> tuple[Machine, _Files]:
    """Read the peer's record and files, without those that belong to that node only."""
    peer = _inspected(work, step.args["source"])
    try:
        machine, contents = read_machine(work, peer, Cluster((peer,), datetime.now(timezone.utc)))
    except AnsibleError as error:
        raise StepRefused("no_source", f"the files of {peer.name} could not be read: {error}") from None
    units = tuple(name for name in machine.units if name not in NOT_FROM_PEERS)
    entries = [
        each
        for each in machine.entries
        if each.part not in NOT_FROM_PEERS
        and (
            not is_inside(each.path, machine.manifests_dir)
            or each.path in step.args["manifests"]
            or not machine.manifests_dir
        )
    ]
    manifests = b"".join(contents.get(path, b"") for path in step.args["manifests"])
    entries = [each for each in entries if not each.path.endswith(_ONCE) or each.path.encode() in manifests]
    # Root's kubeconfig may have the keys of other clusters.
    entries = [each for each in entries if not each.path.startswith("/root/") or each.path == peer.layout.admin_conf]
    entries = [each for each in entries if not _OF_ONE_NODE.fullmatch(each.path)]
    if step.args["only_kubelet"]:
        units = tuple(
            name for name in units if name in ("kubelet", machine.runtime_unit, "kube-proxy") or "cri" in name
        )
        entries = [each for each in entries if each.part in ("runtime", *units) or each.path == machine.manifests_dir]
        machine = replace(machine, roles=("workers",), stateful=())
    text = b"".join(contents.get(each.path, b"") for each in entries)
    programs = {path: version for path, version in machine.programs.items() if path.encode() in text}
    return replace(machine, units=units, programs=programs), [(each, contents.get(each.path, b"")) for each in entries]


def _inspected(work: Work, host: str) -> Node:
    """Return the host's facts from this run. Raises StepRefused if there are none."""
    node = work.store.node(host)
    if node is None:
        raise StepRefused("no_source", f"{host} was not inspected in this run")
    return node


def _adapted(work: Work, step: Step[RebuildArgs], model: Machine, files: _Files, answer: Answer) -> _Files:
    """Adapt the model's files and certificates to this machine, whose name and addresses are in `answer`."""
    hostname = answer.values["hostname"]
    addresses = [each.split() for each in answer.values["addresses"].split(",") if len(each.split()) == 2]
    if not addresses:
        raise StepRefused("address", "the addresses of this machine could not be read: install iproute2")
    # Kubespray names files after the inventory.
    swaps = {
        model.name: step.host,
        model.hostname: hostname,
        model.node_name: step.args["node_name"] or hostname.lower(),
    }
    swaps |= address_swaps(model.addresses, addresses, _inspected(work, model.name))
    if (member := _inspected(work, model.name).etcd) is not None and member.here and not step.args["only_kubelet"]:
        listed = {url: name for name, url in initial_members(member.initial_cluster)} | step.args["members"]
        names = (
            name for url, name in listed.items() if name and urlsplit(url).hostname in {each[1] for each in addresses}
        )
        parts = member.name.rpartition("-")
        by_address = f"{parts[0]}-{swaps[parts[2]]}" if parts[0] and parts[2] in swaps else ""
        swaps[member.name] = next(names, swaps.get(member.name) or by_address or hostname)
    different = {old: new for old, new in swaps.items() if old and old != new}
    # A registry may run on the model, so the runtime's mirrors and their certificates stay as they are.
    same = [each for each in files if each[0].part == "runtime" and not each[0].form]
    successor = Successor(different, partial(_signed, work, step), step.args["server"])
    return [*same, *successor.files([each for each in files if each not in same])]


def _signed(work: Work, step: Step[RebuildArgs], request: Request) -> bytes:
    """Sign the request on a host with its CA's key, and return the certificate; b"" if no known CA signed the model.

    The lifetime is that of the model certificate and at least a year, but ends with the CA's.
    """
    cas = {str(number): load_pems(each["pem"])[0] for number, each in enumerate(step.args["signers"])}
    if not (number := signer(request.like, cas.items())):
        return b""
    where, now = step.args["signers"][int(number)], datetime.now(timezone.utc)
    life = max(365, (request.like.not_valid_after_utc - request.like.not_valid_before_utc).days)
    args = {
        **where,
        "csr": coded(request.csr),
        "subject": request.subject,
        "extensions": request.extensions,
        "node_name": step.host,
        "days": max(1, min(life, (cas[number].not_valid_after_utc - now).days)),
        "now": int(time.time()),
    }
    answer = work.pipe("request_sign.sh", args, 120, at=where["host"])
    if not answer.values.get("cert"):
        raise StepRefused("not_signed", f"{where['host']} did not sign {request.subject}: {answer.why}")
    return base64.b64decode(answer.values["cert"])


def _put_args(machine: Machine, files: _Files, source: str) -> dict[str, Any]:
    """Return the arguments with which machine_put.sh writes the files.

    Directories and links come before their content, and manifests last: a kubelet could start at any time.
    """

    def row(entry: Entry, data: bytes) -> str:
        """Return the script's line for one entry: "kind|mode|owner|keep|content|path"."""
        # If the machine still has such a file, it is its own or its package's, and stays.
        is_packaged = entry.path.startswith(("/usr/", "/lib/", "/root/")) and not entry.path.startswith(_OF_SERVICES)
        is_kept = (
            entry.is_named
            or is_packaged
            or (
                source != BACKUP
                and (
                    entry.part in ("runtime", *BESIDE)
                    or (entry.part == "kubelet" and entry.path.startswith("/etc/") and entry.form in ("unit", "env"))
                )
            )
        )
        path = f"{machine.held_dir}/{entry.path.rpartition('/')[2]}" if entry.path in held else entry.path
        return "|".join(
            (entry.kind, entry.mode, entry.owner, "keep" if is_kept else "", coded(entry.target or data), path)
        )

    held = {machine.resolved(each) for each in machine.stateful if each.startswith("/")}
    place = [(Entry(machine.held_dir, "directory", "700"), b"")] if held else []
    ranks = {"directory": 0, "link": 1, "file": 2}
    ordered = sorted([*place, *files], key=lambda each: (ranks[each[0].kind], each[0].form == "manifest", each[0].path))
    return {
        "do": "put",
        "source": source,
        "unit_rows": [row(*each) for each in ordered if each[0].path.endswith(".service")],
        "rows": [row(*each) for each in ordered if not each[0].path.endswith(".service")],
        "held": [each for each in machine.stateful if not each.startswith("/")],
        "units": machine.units,
        "restarted": [name for name in machine.units if name in BESIDE and source == BACKUP],
        "runtime_unit": machine.runtime_unit,
    }


def _images(work: Work, step: Step[RebuildArgs], machine: Machine, files: _Files) -> Iterator[StepResult]:
    """Load missing images from the backup, and pull the image of the held etcd, whose tools the restore needs."""
    store = {"runtime": machine.runtime, "socket": machine.socket}
    backup = work.store.backup()
    saved = backup.index.images if backup is not None else ()
    if lacking := [
        each
        for each in saved
        if not work.pipe("image.sh", {**store, "do": "there", "image": each.image}, 60).values.get("there")
    ]:
        with unpacked(work) as unpacker, workplace(work, "", "images") as place:
            for blob in lacking:
                stage(work, unpacker, blob, f"{place}/image.tar")
                args = {
                    **store,
                    "do": "load",
                    "image": blob.image,
                    "file": f"{place}/image.tar",
                    "peer": BACKUP,
                    "only": True,
                }
                yield work.outcome(work.pipe("image.sh", args), step.title)
    for __, data in (each for each in files if each[0].part == "etcd" and each[0].form == "manifest"):
        with suppress(ManifestUnreadable):  # the next inspection reports it
            image = image_of(pod_of(data.decode(errors="replace")), "etcd")
            yield work.outcome(work.pipe("image.sh", {**store, "do": "pull", "image": image}, 700), step.title)
