"""Plays one upgrade, and keeps what a power cut would leave at each progress line. A lab can start from each cut."""

from __future__ import annotations

import json
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, dataclass, field
from pathlib import Path

from kr_lab import podman
from kr_lab.cut_state import api_state, differences, digest, etcd_version, file_state, kubelet_files
from kr_lab.host import LabError, each, remove_tree, run
from kr_lab.state import Lab, Node
from kr_lab.store import STORE, attach, clone, detach
from kr_lab.upgrade import Line, Upgrade, progress
from kr_lab.workload import snapshot_data, snapshot_secrets

__all__ = ["ORIGIN", "Cut", "Cuts", "copy_cut", "keep_cuts", "kept_cuts", "subnet_of_cuts"]

ORIGIN = "v1.33"
# At these lines the API may be down, and kubeadm has written nothing to it since the line before.
_RESTARTS = ("[upgrade/staticpods]", "[upgrade/etcd]", "[apiclient]")


@dataclass
class Cut:
    """One distinct state of the disks."""

    number: int
    digest: str
    changes: list[str]  # against the files that kubeadm had written at the line before
    empty: list[str]  # files that kubeadm had written, and that the cut has left empty
    # The numbers of the lines at which a cut leaves this state: at once, or after kubeadm's files have been synced.
    at_once: list[int] = field(default_factory=list)
    synced: list[int] = field(default_factory=list)


@dataclass
class Cuts:
    """All cuts of one upgrade. Cuts and lines are numbered from 1."""

    profile: str
    to: str
    masters: int
    workers: int
    data: dict[str, dict[str, str]]  # the workload before the upgrade
    secrets: dict[str, dict[str, str]]
    lines: list[Line] = field(default_factory=list)
    cuts: list[Cut] = field(default_factory=list)

    def pick(self, number: int) -> Cut:
        """Return the cut of that number, or raise LabError."""
        if not 1 <= number <= len(self.cuts):
            raise LabError(f"no cut {number}: 'lab cuts --masters {self.masters}' lists 1 to {len(self.cuts)}")
        return self.cuts[number - 1]

    def title(self, cut: Cut) -> str:
        """Return the first line that the cut stands for."""
        line = self.lines[min(cut.at_once + cut.synced) - 1]
        return f"{line.node}, {'synced' if cut.synced else 'not synced'}: {line.text}"


def subnet_of_cuts(masters: int) -> int:
    """Return a subnet that no other lab takes: the certificates bind the cuts to it."""
    return 20 + masters


def _folder(masters: int) -> Path:
    return STORE / "cuts" / f"{masters}m"


def kept_cuts(masters: int) -> Cuts:
    """Return the cuts of an upgrade with so many control plane nodes. The store must be open."""
    index = _folder(masters) / "cuts.json"
    if not index.exists():
        raise LabError(f"no cuts with {masters} masters are kept: 'lab cuts --record --masters {masters}' makes them")
    raw = json.loads(index.read_text(encoding="utf-8"))
    raw["lines"] = [Line(**line) for line in raw["lines"]]
    raw["cuts"] = [Cut(**cut) for cut in raw["cuts"]]
    return Cuts(**raw)


def copy_cut(lab: Lab, cut: Cut) -> None:
    """Give the lab disks that are copies of those of the cut."""
    folder = _folder(lab.masters)
    for node in lab.nodes:
        clone(folder / str(cut.number) / lab.disk(node).name, lab.disk(node))
    shutil.copy2(folder / "kubeconfig", lab.home / "kubeconfig")


def keep_cuts(lab: Lab, to: str) -> None:
    """Upgrade a healthy lab, and keep each distinct state. They replace the earlier cuts if the upgrade succeeds."""
    work = lab.disks / "cuts"  # goes away with the lab if the upgrade fails
    work.mkdir()
    cuts = Cuts(lab.profile, to, lab.masters, lab.workers, snapshot_data(lab), snapshot_secrets(lab))
    api: dict[str, str] = {}
    before: dict[str, str] = {}
    for line in progress(lab, Upgrade(to)):
        cuts.lines.append(line)
        _copy_disks(lab, work / "now")
        if not line.text.startswith(_RESTARTS):
            api = api_state(lab)
        before = _keep_line(lab, cuts, work, api, before)
    shutil.copy2(lab.home / "kubeconfig", work / "kubeconfig")
    (work / "cuts.json").write_text(json.dumps(asdict(cuts), indent=1) + "\n", encoding="utf-8")
    folder = _folder(lab.masters)
    remove_tree(folder)
    folder.parent.mkdir(exist_ok=True)
    work.rename(folder)


def _copy_disks(lab: Lab, folder: Path) -> None:
    """Copy the disks of all nodes at one instant. What a node has not written to its disk yet is not in the copy."""
    containers = [lab.container(node) for node in lab.nodes]
    podman.podman("pause", *containers)
    try:
        each(lambda node: clone(lab.disk(node), folder / lab.disk(node).name), lab.nodes)
    finally:
        podman.podman("unpause", *containers)


@contextmanager
def _mounted(lab: Lab, node: Node, folder: Path) -> Iterator[Path]:
    """Mount a node's copy, which replays the journal of its file system as a boot would."""
    place = lab.home / "mnt" / f"{node.name}-copy"
    attach(folder / lab.disk(node).name, place)
    try:
        yield place
    finally:
        detach(place)


def _state_of_copy(lab: Lab, node: Node, folder: Path) -> tuple[dict[str, str], dict[str, str]]:
    with _mounted(lab, node, folder) as root:
        return file_state(root), etcd_version(root)


def _keep_line(lab: Lab, cuts: Cuts, work: Path, api: dict[str, str], before: dict[str, str]) -> dict[str, str]:
    """Keep the two states of the last line, unless they are known. Return the one with all of kubeadm's files."""
    now = work / "now"
    at_once, synced = dict(api), dict(api)
    behind = []
    copies = each(lambda node: _state_of_copy(lab, node, now), lab.nodes)
    for node, (on_disk, versions) in zip(lab.nodes, copies, strict=True):
        written = file_state(lab.root(node))
        at_once |= {f"{node.name}:{name}": word for name, word in (on_disk | versions).items()}
        synced |= {f"{node.name}:{name}": word for name, word in (written | versions).items()}
        if on_disk != written:
            behind.append(node)

    def cut_of(state: dict[str, str], to_complete: list[Node]) -> Cut:
        known = next((cut for cut in cuts.cuts if cut.digest == digest(state)), None)
        if known:
            return known
        empty = [change[1:] for change in differences(synced, state) if change.startswith("0")]
        cut = Cut(len(cuts.cuts) + 1, digest(state), differences(before or state, state), empty)
        run(["cp", "-r", "--reflink=always", now, work / str(cut.number)])
        for node in to_complete:
            with _mounted(lab, node, work / str(cut.number)) as root:
                _complete(lab.root(node), root)
        cuts.cuts.append(cut)
        return cut

    cut_of(at_once, []).at_once.append(len(cuts.lines))
    cut_of(synced, behind).synced.append(len(cuts.lines))
    shutil.rmtree(now)
    return synced


def _complete(live: Path, copy: Path) -> None:
    """Give a copy all that kubeadm has written. A sync of the node itself would spare the later cuts their losses."""
    shutil.rmtree(copy / "etc/kubernetes")
    run(["cp", "-a", "--sparse=always", live / "etc/kubernetes", copy / "etc"])
    run(["cp", "-a", *kubelet_files(live), copy / "var/lib/kubelet"])
