"""Copies images between the runtimes of nodes, and restores damaged ones."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..._diagnose.common.sizes import human
from ..._inspect.runtime.layers import DamagedFiles
from ..._transport.answer import Answer
from ...model import Step
from ..primitives.put_file.node_files import agreed, transfer
from ..step_report import StepResult
from ..transfer.image_args import DatabaseArgs, ImageArgs, NeededArgs
from ..work import StepRefused, Work
from .layer_comparison import Comparison

__all__ = [
    "BY_HAND",
    "copy_held",
    "copy_image",
    "copy_needed",
    "copy_of_pods",
    "listed",
    "load_own",
    "own_images",
    "restore",
    "try_pause_image",
]

_SCRIPT = "image.sh"
_FILES = "layer_files.sh"
_COMPARING = 1800  # seconds
# The refusal code if a peer is unreachable or has no room. A failed export does not count: with
# discard_unpacked_layers, it fails for good.
_NOT_NOW = "not_now"
_LOSS = "runtime.database_corrupted"  # a consent
BY_HAND = "import it, or let the node reach a registry"
# These images are only copied in the versions that the node's own manifests name.
_CONTROL_PLANE = re.compile(r"/(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)[:@]")


def copy_needed(work: Work, step: Step[NeededArgs]) -> Iterator[StepResult]:
    """Copy the images of the node's static pods (argument "also") and of a peer's kube-system, if a peer has them.

    End with the proof that the runtime can run a container.
    """
    system, is_finished = _of_kube_system(work, step)
    images = dict.fromkeys((*step.args["also"], *(name for name in system if not _CONTROL_PLANE.search(name))))
    images = dict.fromkeys(sorted(images, key=lambda name: "/pause" not in name))  # without that one, no pod starts
    lacked = list(step.args.get("images", ()))
    for image in [name for name in images if name not in lacked]:
        try:
            if (part := copy_image(work, step, image)).changed or part.failed:
                lacked.append(image)
                yield part
        except StepRefused as refusal:
            is_finished = is_finished and refusal.code != _NOT_NOW
            yield StepResult(lines=(f"{refusal}",))
    yield from _clear_interrupted_pulls(work, step, lacked)
    if is_finished:  # else the next run asks that peer again
        yield work.outcome(work.pipe(_SCRIPT, {**_store(step), "do": "finish"}, 30), step.title)
    trials = [try_pause_image(work, step, image) for image in listed(work, step, "pause")]
    if trials:  # one must run: old pause images may be left that the runtime does not use
        yield work.outcome(min(trials, key=lambda answer: (bool(answer.failure), not answer.changed)), step.title)
    else:
        yield StepResult(lines=("no container could be tried: the kubelet must pull the pause image first",))


def copy_of_pods(work: Work, step: Step[DatabaseArgs]) -> Iterator[StepResult]:
    """Copy the lost images of the node's applications. A failure is only noted: the kubelet may still pull them."""
    for image in step.args.get("of_pods", ()):
        try:
            part = copy_image(work, step, image, is_only=True, is_own=True)
        except (StepRefused, AnsibleError) as error:
            part = StepResult(lines=(f"{error}",))
        if part.failed:
            yield StepResult(lines=(part.failed,))
        else:
            yield part


@contextmanager
def own_images(work: Work, step: Step[DatabaseArgs]) -> Iterator[dict[str, str]]:
    """Export the images of the node's containers if the step keeps them, yield image -> file, then remove the files.

    Refuse if an image would be lost, unless another node may have it or the operator accepts the loss.
    """
    files: dict[str, str] = {}
    try:
        for image in listed(work, step, "used") if step.args.get("keeps") else ():
            args = {**_store(step), "image": image}
            own = work.pipe(_SCRIPT, {**args, "do": "there"}, 60).values
            answer = work.pipe(_SCRIPT, {**args, "do": "pack", "machine": own.get("machine", "")})
            if file := answer.values.get("file"):
                files[image] = file
            elif own.get("there") and not (step.args["supplied"] or step.args["shared"]):
                why = answer.failure or answer.late or (answer.refused[1] if answer.refused else image)
                raise StepRefused("no_images", f"{why}: make sure that this node reaches a registry", _LOSS)
        yield files
    finally:
        for file in files.values():
            with suppress(AnsibleConnectionFailure, AnsibleError):  # a later export removes the file
                work.pipe(_SCRIPT, {**_store(step), "do": "drop", "file": file}, 30)


def load_own(work: Work, step: Step[ImageArgs], files: dict[str, str]) -> Iterator[StepResult]:
    """Import the images that own_images has exported."""
    for image, file in files.items():
        args = {**_store(step), "do": "load", "image": image, "file": file, "peer": "its old store"}
        yield work.outcome(work.pipe(_SCRIPT, {**args, "own": "/pause" not in image}), step.title)


def copy_held(work: Work, step: Step[ImageArgs]) -> Iterator[StepResult]:
    """Copy the missing or damaged images of a held etcd member and its API server, for which no log shows a fault.

    A damaged image of etcd must be replaced. Other failures are only noted: the kubelet may still pull a missing image.
    """
    if not (step.args.get("peers") and step.args["runtime"]):
        return
    lacking = work.pipe(_SCRIPT, {**step.args, "do": "lacking"}, 240).values
    if image := lacking.get("damaged_etcd"):
        try:
            yield from restore(work, step, image, is_only=True)
        except StepRefused as refusal:
            raise StepRefused(refusal.code, f"{image} is damaged, and {refusal}") from refusal
    damaged = lacking.get("damaged_apiserver", "").split()
    for image in (*damaged, *lacking.get("images", "").split()):
        try:
            part = copy_image(work, step, image, is_damaged=image in damaged, is_only=True)
        except (StepRefused, AnsibleError) as error:
            part = StepResult(lines=(f"{error}",))
        yield StepResult(lines=(part.failed,)) if part.failed else part


def _of_kube_system(work: Work, step: Step[ImageArgs]) -> tuple[list[str], bool]:
    """Return the kube-system images of the first peer that has more than one, and whether no peer could know more."""
    system, is_certain = list[str](), True
    for peer in step.args["peers"]:
        try:
            system = listed(work, step, "system", peer)
        except AnsibleError:  # another peer may answer
            is_certain = False
        if len(system) > 1:
            return system, True
    return system, is_certain


def _clear_interrupted_pulls(work: Work, step: Step[NeededArgs], images: list[str]) -> Iterator[StepResult]:
    """Move away the kubelet's records of interrupted pulls of these images."""
    if images and (root := step.args.get("kubelet_root")):
        args = {**_store(step), "images": images, "kubelet_root": root}
        yield work.outcome(work.pipe("image_pulls.sh", args), step.title)


def try_pause_image(work: Work, step: Step[ImageArgs], image: str) -> Answer:
    """Test whether a container of this pause image runs on the node."""
    return work.pipe(_SCRIPT, {**_store(step), "do": "test", "image": image}, 240)


def _store(step: Step[ImageArgs]) -> dict[str, Any]:
    """Return the arguments of image.sh that select the runtime."""
    return {"runtime": step.args["runtime"], "socket": step.args["socket"]}


def listed(work: Work, step: Step[ImageArgs], which: str, host: str = "") -> list[str]:
    """Return the images that image.sh lists for `which`, on this node or on `host`."""
    return work.pipe(_SCRIPT, {**_store(step), "do": which}, 60, at=host).values.get("images", "").split()


def restore(
    work: Work,
    step: Step[ImageArgs],
    image: str,
    *,
    is_only: bool = False,
    is_own: bool = False,
    may_replace: bool = True,
) -> Iterator[StepResult]:
    """Restore a damaged image: write its damaged files again, or else replace all of it with that of a peer.

    Raises StepRefused if no whole copy is at hand. `is_only` and `is_own` are as in image.sh.
    """
    comparison = Comparison(work, work.host, image, step.args["peers"], _store(step), _COMPARING)
    if damaged := comparison.damage().parts:
        try:
            yield from _restore_files(work, step, comparison, damaged)
        except StepRefused:  # a node may lack GNU tar
            if not may_replace:
                raise
        else:
            return
    if may_replace:
        yield copy_image(work, step, image, is_damaged=True, is_only=is_only, is_own=is_own)


def _restore_files(
    work: Work, step: Step[ImageArgs], comparison: Comparison, left: tuple[DamagedFiles, ...]
) -> Iterator[StepResult]:
    """Write the files into their layers: all images that share one are whole afterwards, and containers go on."""
    for __ in range(2):  # only a whole blob shows what else its layer lacks
        if not (at_hand := [files for files in left if files.source]):
            break
        yield from (_write_again(work, step, comparison.image, files) for files in at_hand)
        left = comparison.damage().parts
    if left and left[0].source:
        raise AnsibleError(f"{left[0].directory}/{left[0].files[0]} is damaged again: check the disk with dmesg")
    if left:
        raise StepRefused("no_image", f"no other node has a whole copy of {comparison.image}: {BY_HAND}")


def _write_again(work: Work, step: Step[ImageArgs], image: str, damaged: DamagedFiles) -> StepResult:
    """Write these files from the node's own blob, or from an archive that their source host makes of them."""
    args = {**_store(step), "image": image, "files": list(damaged.files)}
    unpack = {**args, "do": "unpack", "directory": damaged.directory, "are_blobs": damaged.are_blobs}
    if not damaged.host:
        return work.outcome(work.pipe(_FILES, {**unpack, "archive": damaged.source, "source": "its blob"}), step.title)
    packed = work.pipe(_FILES, {**args, "do": "pack", "directory": damaged.source}, at=damaged.host)
    if not (file := packed.values.get("file")):
        raise StepRefused("no_image", f"{damaged.host} could not give its files of {image}: {packed.why}")
    with _fetched(work, step, image, damaged.host, file):
        return work.outcome(work.pipe(_FILES, {**unpack, "archive": file, "source": damaged.host}), step.title)


@contextmanager
def _fetched(work: Work, step: Step[ImageArgs], image: str, host: str, file: str) -> Iterator[None]:
    """Copy the host's archive to the same path on this node, and remove both at the end."""
    try:
        source = agreed(work, file, [host])
        work.say("runtime", f"copying {image} ({human(source.size)}) from {host}")
        transfer(work, source, file)
        yield
    finally:
        for where in (host, ""):
            with suppress(AnsibleConnectionFailure, AnsibleError):  # a later export removes the file
                work.pipe(_SCRIPT, {**_store(step), "do": "drop", "file": file}, 30, at=where)


def copy_image(
    work: Work,
    step: Step[ImageArgs],
    image: str,
    is_damaged: bool = False,
    *,
    is_only: bool = False,
    is_own: bool = False,
) -> StepResult:
    """Copy a missing or damaged image from the first peer that has the image and the same processor.

    A damaged image is only removed once its replacement is on the node. `is_only` means that the images of kube-system
    do not follow.
    """
    args = {**_store(step), "image": image}
    own = work.pipe(_SCRIPT, {**args, "do": "there"}, 60).values
    if own.get("there") and not is_damaged:
        return StepResult(lines=(f"{image} is there",))
    if own.get("there") and not own.get("id"):
        raise StepRefused(
            "no_id", f"the ID of {image} is unknown, so no other can replace it: remove it with crictl rmi"
        )
    args["id"] = own.get("id", "")
    host, file = _export_on_peer(work, step, {**args, "machine": own.get("machine", "")})
    with _fetched(work, step, image, host, file):
        how = {"do": "replace" if own.get("there") else "load", "file": file, "peer": host, "only": is_only}
        loaded = work.pipe(_SCRIPT, {**args, **how, "own": is_own})
    return work.outcome(loaded, step.title)


def _export_on_peer(work: Work, step: Step[ImageArgs], args: dict[str, Any]) -> tuple[str, str]:
    """Export the image on the first peer that has it, and return that peer and the file. Refuse if no peer can."""
    reasons, code = [], "no_image"
    for host in step.args["peers"]:
        try:
            answer = work.pipe(_SCRIPT, {**args, "do": "pack"}, at=host)
        except (AnsibleConnectionFailure, AnsibleError) as error:
            reasons.append(str(error))
            code = _NOT_NOW
            continue
        if file := answer.values.get("file"):
            return host, file
        if answer.refused and answer.refused[0] == "no_room":
            code = _NOT_NOW
        why = answer.failure or answer.late or (answer.refused[1] if answer.refused else "")
        reasons += [f"{host}: {why}"] if why else []
    also = f" ({'; '.join(reasons[:3])})" if reasons else ""
    raise StepRefused(code, f"no other node has {args['image']}{also}: {BY_HAND}")
