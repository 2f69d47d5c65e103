"""The repairs that put a file back. A row turns a step into its files, each with its sources, guard and reader."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial
from typing import Any

from ..._diagnose.common.named import named_in
from ..._diagnose.views.node_values import swapped
from ..._inspect.etcd.etcd import wal_of
from ..._inspect.records import FileFact
from ...model import Step
from ..host.unit_restore_plan import UnitArgs
from ..kubelet.kubelet_flags_file_plan import FlagsFileArgs, adapted
from ..kubelet.manifests.lost_manifest import LostManifest
from ..kubelet.manifests.manifest_alone import recovered
from ..kubelet.manifests.manifests_plan import ManifestsArgs
from ..kubelet.manifests.peer_manifest import agreed_manifest
from ..kubelet.peer_files import KubeconfigArgs, KubeletConfigArgs
from ..nodes.directory_restore_plan import DirectoryArgs
from ..pods.pod_needs_plan import NamedFileArgs
from ..pods.pod_network_plan import NetworkConfigArgs
from ..pods.pod_range import own_range, with_range
from ..primitives.change_lines.hand_written import CONSENT, is_hand_written
from ..primitives.put_file.default_texts import DEFAULTS
from ..primitives.put_file.named import need_present
from ..primitives.put_file.node_files import read
from ..primitives.put_file.put_args import PUT, CopyArgs
from ..primitives.put_file.put_back import Find, LostFile, PutBack, Text, put_back
from ..primitives.put_file.remade import is_recreating
from ..primitives.put_file.sources import adapted_copies, backup, copies, planned_text
from ..registry import Refuse
from ..runtime.runtime_plan import ConfigArgs
from ..step_report import StepResult
from ..transfer.archived import archived_manifest
from ..work import StepRefused, Work
from .file_trial import put_on_trial

__all__ = ["ROWS", "apply"]


def apply(work: Work, step: Step) -> Iterator[StepResult]:
    """Put back the files that the row of the step's kind lists.

    Files that no node had are put on trial, unless they are for the next boot: nothing starts with those now.
    """
    is_trial = is_recreating(step) and not work.cluster_known().asks_next_boot
    return put_back(work, step, ROWS[step.kind](step), put_on_trial if is_trial else None)


def _units(step: Step[UnitArgs]) -> PutBack:
    """The files are secret, because a drop-in may hold the password of a proxy."""
    args, texts = step.args, step.args.get("texts", {})

    def file(path: str) -> LostFile:
        if path in texts:
            return LostFile(path, (planned_text(texts[path], DEFAULTS),))
        of_peers = copies(args["peers"])
        if path in args.get("local", ()):
            of_peers = adapted_copies(args["peers"], lambda peer, text: swapped(text, args["swaps"][peer]))
        return LostFile(path, (of_peers, backup), "cut" if path in args["cut"] else "", is_secret=True)

    def before(work: Work) -> Iterator[StepResult]:
        for path, text in texts.items():
            need_present(work, path, named_in(text), DEFAULTS)
        if args.get("held"):  # with its settings back, etcd would start on a directory that may be empty
            yield work.outcome(work.pipe(PUT, {"do": "hold", "held": args["held"]}), step.title)
        # Stop the kubelet first: once the files are whole, the next run could not tell that it runs without its flags.
        if args["useless"]:
            yield work.outcome(work.pipe("kubelet_stop.sh", {}), step.title)

    return PutBack([file(path) for path in args["paths"]], before)


def _runtime_config(step: Step[ConfigArgs]) -> PutBack:
    args = step.args
    source = planned_text(args["content"], args["origin"], args["mode"], args["peer"])
    sh = {"unit": args["unit"], "runtime": args["runtime"]}
    return PutBack([LostFile(args["path"], (source, backup), "differs", "runtime", sh)])


def _kubelet_config(step: Step[KubeletConfigArgs]) -> PutBack:
    args = step.args

    def before(work: Work) -> Iterator[StepResult]:
        need_present(work, args["path"], args["named"], args["origin"])
        return iter(())

    text = args["content"].rstrip("\n")
    source = planned_text(f"{text}\n", args["origin"]) if text else backup
    sh = {"last": args["last"], "rejected": args["rejected"]}
    return PutBack([LostFile(args["path"], (source,), "kubelet_config", "kubelet", sh)], before)


def _kubelet_flags(step: Step[FlagsFileArgs]) -> PutBack:
    args = step.args

    def adapt(peer: str, text: str) -> str:
        try:
            return adapted(text, args["name"], args["addresses"], args["override"])
        except Refuse as no:
            raise Refuse(f"{args['path']} of {peer} cannot be used, because {no.reason}") from None

    sources: tuple[Find, ...] = (adapted_copies(args["peers"], adapt),)
    if not args["peers"]:
        sources = (planned_text(args["content"], args["origin"]), backup)
    return PutBack([LostFile(args["path"], sources, "kubelet_flags", "kubelet")])


def _kubeconfig(step: Step[KubeconfigArgs]) -> PutBack:
    args = step.args
    source = planned_text(args["content"], args["origin"], "600")
    sh = {"ca_data": args["ca_data"], "ca_file": args["ca_file"], "may_replace": args["may_replace"]}
    return PutBack([LostFile(args["path"], (source,), "kubeconfig", "kubelet", sh)])


def _manifests(step: Step[ManifestsArgs]) -> PutBack:
    def find(of: LostManifest, work: Work, file: LostFile) -> Text:
        if of["peer"]:
            texts = {peer["peer"]: read(work, peer["source"], peer["peer"], True) for peer in (of, *of["others"])}
            text, origin = agreed_manifest(texts, of), f"that of {of['peer']}"
        else:
            text, origin = recovered(work, of)
        wal = wal_of(text) if of["component"] == "etcd" else ""
        # The search for later data would find the copy that kubeadm has made for its upgrade.
        return Text(text, origin, "600", of["peer"], {"wal": wal, "guessed": not of["peer"] and "image" not in of})

    manifests = sorted(step.args["manifests"], key=lambda of: of["component"] == "etcd")
    files = [_manifest(of["path"], partial(find, of), of["size"], step.args["oldest"]) for of in manifests]
    return PutBack(files, is_partial=True)


def _manifest(path: str, source: Find, size: int, oldest: Mapping[str, str]) -> LostFile:
    return LostFile(path, (source,), "manifest", "static_pod", {"size": size}, is_secret=True, oldest=oldest)


def _directory(step: Step[DirectoryArgs]) -> PutBack:
    """A manifest without a text comes from the backup. If etcd's is refused, none of the later ones is written."""

    def find(known: str, work: Work, file: LostFile) -> Text:
        text = known or archived_manifest(work, file.path).decode(errors="surrogateescape")
        wal = wal_of(text) if "--initial-advertise-peer-urls" in text else ""
        return Text(text, step.args["source"], "600", sh={"wal": wal, "guessed": True})

    def file(path: str, known: str) -> LostFile:
        return _manifest(path, partial(find, known), 0, step.args["oldest"])

    return PutBack([file(manifest["path"], manifest["text"]) for manifest in step.args["manifests"]])


def _named_files(step: Step[NamedFileArgs]) -> PutBack:
    args = step.args

    def file(path: str) -> LostFile:
        sources = (copies(args["peers"]), backup)
        return LostFile(path, sources, "cut" if path in args["cut"] else "", is_secret=path in args["secret"])

    def after(work: Work) -> Iterator[StepResult]:
        if args["restart"]:  # the kubelet would only try again after minutes
            yield work.outcome(work.pipe("kubelet_again.sh", {"healthz": args["healthz"]}), step.title)

    return PutBack([file(path) for path in args["paths"]], after=after)


def _network_config(step: Step[NetworkConfigArgs]) -> PutBack:
    """The node's range follows from the last address that host-local gave to a pod, which survives a reboot."""
    args = step.args

    def find(work: Work, file: LostFile) -> Text:
        texts = {peer: read(work, file.path, peer) for peer in args["peers"]}
        record = f"/var/lib/cni/networks/{args['network']}/last_reserved_ip.0"
        last, *others = (read(work, record, host).strip() for host in (step.host, *args["others"]))
        try:
            own = own_range(file.path, texts, last, others)
        except ValueError as error:
            raise Refuse(f"{error}: write {file.path} manually") from None
        peer = args["peers"][0]
        there = FileFact(file.path, "ok", content=read(work, file.path, "", secret=True))
        if not args.get("may_replace") and is_hand_written(there, texts.values()):
            reason = f"{file.path} was edited by hand, and this would replace it with that of {peer}"
            raise StepRefused("edited", reason, CONSENT)
        origin = f"{peer}, with the address range {own}, from which the last pod got {last}"
        return Text(with_range(texts[peer], str(own)), origin)

    return PutBack([LostFile(args["path"], (find,))])


def _network_plugins(step: Step[CopyArgs]) -> PutBack:
    sources = (copies(step.args["peers"], may_be_program=True), backup)
    return PutBack([LostFile(path, sources) for path in step.args["paths"]])


# boot_restore also changes lines and units, so boot_edit_apply.py calls put_back itself.
ROWS: dict[str, Callable[[Step[Any]], PutBack]] = {
    "unit_restore": _units,
    "runtime_config": _runtime_config,
    "kubelet_config": _kubelet_config,
    "kubelet_flags_file": _kubelet_flags,
    "kubelet_kubeconfig": _kubeconfig,
    "manifest_restore": _manifests,
    "directory_restore": _directory,
    "named_file": _named_files,
    "network_config": _network_config,
    "network_plugin": _network_plugins,
}
