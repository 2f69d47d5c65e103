"""Find what changed before a component broke, and how its files differ from ones that are known to work. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from typing import Literal

from ..._inspect.edits.history import ConfigFile, History, Peer
from ..._inspect.host.units import HOLD
from ..._inspect.text.manifests import CONTROL_PLANE
from ...model import Cluster, Node, once
from ..common.recent import DAY, is_recent, last_good_start
from ..common.setting_lines import Line, is_yaml
from ..views.backups import saved
from ..views.cgroup_drivers import right_driver_lines
from ..views.node_values import as_own, is_own_value
from .components import failed_component
from .config_diff import Difference, differences, parsed
from .mirror_manifest import is_unknown_to_mirror, manifest_of, with_command
from .worked import has_worked_with

__all__ = ["Changes", "ConfigFile", "Difference", "Event", "Reference", "changes_of", "files_of"]

Source = Literal["mirror_pod", "container", "backup", "configmap", "peer", "archive"]
_OF_EACH_NODE = ("address", "containerRuntimeEndpoint", "resolvConf")  # installers add them to what the ConfigMap says
_STEP = 5  # seconds between our backup of a file and the writing of the new one
# A manifest that a repair has moved, or a drop-in that a repair has added, is no edit.
_OURS = re.compile(r"/kuberevive-held/|\.d/[^/]*kuberevive[^/]*$")
_LONG = 30  # seconds for which a container must have run to count as working


@dataclass(frozen=True)
class Event:
    """Something that happened on the node."""

    # epoch seconds on the node
    at: int
    kind: Literal["file", "package", "reboot", "worked", "stopped"]
    # the path, or the name of the package or of the component
    subject: str = ""
    # a package's old and new version, or a file's state unless that is ok
    detail: str = ""


@dataclass(frozen=True)
class Reference:
    """A configuration that is known to work. A backup only proves that the file once had this content."""

    source: Source
    # the path of the backup, the name of the peer or of the object, or the ID of the container
    where: str
    # paths of the component's files that were compared with this reference
    files: tuple[str, ...]
    # sorted by file and line; empty if the files equal the reference
    differences: tuple[Difference, ...]
    # files that the reference does not have: all their lines are differences
    added: tuple[str, ...] = ()


@dataclass(frozen=True)
class Changes:
    """All that is known about the past of one component on one node. Empty if the node had no follow-up read."""

    # the manifest or unit comes first
    files: tuple[ConfigFile, ...] = ()
    # the oldest first
    events: tuple[Event, ...] = ()
    # the most reliable first: the node's own past before a peer
    references: tuple[Reference, ...] = ()
    # paths of the files that changed shortly before the component broke, the newest first
    recent: tuple[str, ...] = ()
    # paths of the files that changed lately, too, but with which the component has worked since
    worked: tuple[str, ...] = ()

    @property
    def with_worked(self) -> Changes:
        """Return the changes as they count for a failure that the start of a pod does not rule out."""
        return replace(self, recent=(*self.recent, *self.worked), worked=())

    def best(self, path: str) -> Reference | None:
        """Return the most reliable reference that has this file, or None."""
        return next((each for each in self.references if path in each.files), None)

    @property
    def suspects(self) -> tuple[tuple[Reference, Difference], ...]:
        """Return the differences between each recently changed file and its best reference."""
        best = {path: self.best(path) for path in self.recent}
        return tuple((by, one) for path, by in best.items() if by for one in by.differences if one.file == path)


def files_of(node: Node, component: str) -> tuple[ConfigFile, ...]:
    """Return the component's configuration files, without the cost of comparing them."""
    return node.history.files.get(component, ()) if node.history else ()


def changes_of(cluster: Cluster, node: Node, component: str) -> Changes:
    """Return the files, recent events and references of one of COMPONENTS on this node."""
    return _changes_of(cluster, node.name, component) if files_of(node, component) else Changes()


@once
def _changes_of(cluster: Cluster, host: str, component: str) -> Changes:
    """Collect the component's files, its recent events, and the references to compare the files with."""
    node = cluster.node(host)
    history = node.history or History()
    # The drop-in with which a repair holds a unit is no edit, and no reference has it.
    files = tuple(f for f in (*files_of(node, component), *_lost_drop_ins(history, component)) if _name(f.path) != HOLD)
    # An empty or missing file can be compared, too: it is known to have no lines.
    texts = [f for f in files if f.form != "other" and f.state in ("ok", "empty", "missing", "nul")]
    texts = [f for f in texts if not (is_yaml(f.form) and f.text.lstrip().startswith("{"))]  # JSON comes as one line
    backups = [pair for file in texts for pair in _backups(history, file)]
    references = (
        *_own_past(history, component, texts),
        *(backup for backup, is_fresh in backups if is_fresh),
        *_of_peer(cluster, node, history.peers.get(component), texts),
        *_of_archive(cluster, node, component, texts),
        *(_of_configmap(cluster, node, history, texts) if component == "kubelet" else ()),
        *(backup for backup, is_fresh in backups if not is_fresh),
    )
    # The time of a missing file is that of its directory. It only counts if the file is known to belong there.
    lost = {one.file for each in references if each.source != "backup" for one in each.differences}
    dated = sorted((f for f in files if f.state != "missing" or f.path in lost), key=lambda f: -f.changed)
    lately = [file for file in dated if is_recent(history, component, file.changed) and not _OURS.search(file.path)]
    is_provable = not _may_have_been_replaced(cluster, node, component)
    worked = tuple(file.path for file in lately if is_provable and has_worked_with(history, component, file))
    recent = [file for file in lately if file.path not in worked]
    events = sorted(_events(history, component, recent), key=lambda event: event.at)
    return Changes(files, tuple(events), references, tuple(file.path for file in recent), worked)


def _may_have_been_replaced(cluster: Cluster, node: Node, component: str) -> bool:
    """Return whether the component fails, and another control plane node may have done its work for the pods."""
    is_shared = component in CONTROL_PLANE and len(cluster.control_plane) > 1
    return is_shared and failed_component(cluster, node, component) is not None


def _events(history: History, component: str, recent: list[ConfigFile]) -> Iterator[Event]:
    """Yield recent file changes, package changes and reboots, and when the component last worked and stopped."""
    yield from (Event(file.changed, "file", file.path, "" if file.state == "ok" else file.state) for file in recent)
    for each in history.packages:
        if is_recent(history, component, each.at):
            versions = f"{each.old} to {each.new}" if each.old and each.new else each.new or "removed"
            yield Event(each.at, "package", each.name, versions)
    yield from (Event(at, "reboot") for at in history.boots if is_recent(history, component, at))
    if began := last_good_start(history, component):
        yield Event(began, "worked", component)
    if run := history.last_ended_run(component):
        yield Event(run.ended, "stopped", component)


def _name(path: str) -> str:
    return path.rpartition("/")[2]


def _lost_drop_ins(history: History, component: str) -> Iterator[ConfigFile]:
    """Yield the peer's files that this node lacks, if their drop-in directory here has changed recently."""
    own = {_name(file.path) for file in history.files.get(component, ())}
    for file in history.peers[component].files if component in history.peers else ():
        changed = history.directories.get(file.path.rpartition("/")[0], 0)
        if _name(file.path) not in own and is_recent(history, component, changed):
            yield ConfigFile(file.path, file.form, "missing", changed=changed)


def _own_past(history: History, component: str, files: list[ConfigFile]) -> Iterator[Reference]:
    """Yield the references for a manifest from the node's own past: a mirror pod, and a container that still runs."""
    manifest = next((file for file in files if file.form == "manifest"), None)
    if manifest is None:
        return
    found = [
        Reference(
            "mirror_pod",
            pod.name,
            (manifest.path,),
            tuple(differences(manifest, manifest_of(pod, component, manifest.text), is_unknown_to_mirror)),
        )
        for pod in (history.stored.pods.get(component, ()) if history.stored else ())
    ]
    # A wrong edit may leave a pod ready, at least for a while: then the version before it counts.
    yield from ([each for each in found if each.differences and _is_last_edit(history, manifest)] or found)[:1]
    process = history.processes.get(component)
    if process and process.started + _LONG < manifest.changed:
        old = with_command(manifest.text, process.command)
        if changed := tuple(differences(manifest, old) if old else ()):  # the same flags say nothing about the rest
            yield Reference("container", process.container, (manifest.path,), changed)


def _is_last_edit(history: History, file: ConfigFile) -> bool:
    """Return whether the file is the node's last changed configuration, edited within a day and not by a repair."""
    others = (f for files in history.files.values() for f in files if f.form != "other" and f.state != "missing")
    ours = (copy for copy in history.copies.get(file.path, ()) if copy.path.endswith(file.path))
    is_repaired = any(0 <= file.changed - copy.changed <= _STEP for copy in ours)
    return (
        history.now - file.changed < DAY and file.changed >= max(f.changed for f in (file, *others)) and not is_repaired
    )


def _backups(history: History, file: ConfigFile) -> Iterator[tuple[Reference, bool]]:
    """Yield each differing backup of the file as a reference, with whether somebody made the backup for this edit.

    Our backups and kubeadm's were not made for it: they hold what a repair or an upgrade replaced.
    """
    for copy in history.copies.get(file.path, ()):
        is_whole = copy.state == "ok" and (not is_yaml(file.form) or isinstance(parsed(copy.text), dict))
        if is_whole and copy.sha256 != file.sha256:
            is_beside = copy.path.rpartition("/")[0] == file.path.rpartition("/")[0]
            is_fresh = is_beside and 0 <= file.changed - copy.changed < DAY
            changed = tuple(differences(file, copy.text))
            yield Reference("backup", copy.path, (file.path,), changed), is_fresh


def _own_lines(cluster: Cluster, node: Node, file: ConfigFile, reference: str) -> Callable[[Line], bool]:
    """Return a test for the lines in which the node's file is right to differ from a text that others use."""
    is_of_driver = right_driver_lines(node, cluster, file, reference)
    return lambda line: is_own_value(file, line) or is_of_driver(line)


def _of_peer(cluster: Cluster, node: Node, peer: Peer | None, files: list[ConfigFile]) -> Iterator[Reference]:
    """Yield the peer's files as a reference, with this node's names and addresses filled in."""
    if peer is None:
        return
    theirs = {key: file for file in peer.files for key in (_name(file.path), file.path)}
    unproven = set(map(_name, peer.unproven))
    compared, added, found = [], [], []
    for file in files:
        other = theirs.get(file.path) or theirs.get(_name(file.path))
        # A file that only a new flag names is no difference of its own.
        is_added = other is None and file.state != "missing" and _name(file.path) not in unproven
        if other is not None and other.form == file.form:
            old = as_own(other.text, file, cluster.node(peer.host), node)
            found += differences(file, old, _own_lines(cluster, node, file, old))
            compared.append(file.path)
        elif is_added and (
            file.form in ("unit", "env", "toml", "json") or (file.form == "yaml" and file.path.endswith(".conf"))
        ):
            found += differences(file, "")
            compared.append(file.path)
            added.append(file.path)
    yield Reference("peer", peer.host, tuple(compared), tuple(found), added=tuple(added))


def _of_archive(cluster: Cluster, node: Node, component: str, files: list[ConfigFile]) -> Iterator[Reference]:
    """Yield the backup archive given to this run as a reference.

    Yield nothing if a Kubernetes package was upgraded since: the changes of an upgrade are no mistake.
    """
    machine = saved(node, cluster)
    if cluster.backup is None or machine is None:
        return
    made = int(cluster.backup.index.made.timestamp())
    if any(
        each.at > made and each.old for each in (node.history.packages if node.history else ()) if "kube" in each.name
    ):
        return
    own = {
        each.path: each
        for each in machine.entries
        if each.part == component and each.form not in ("", "other") and each.text
    }
    known = {file.path: entry for file in files if (entry := own.get(machine.resolved(file.path)))}
    added = [
        f.path for f in files if not machine.file(f.path) and f.state == "ok" and f.form == "unit" and f.changed > made
    ]
    found = (
        each
        for f in files
        if f.path in known or f.path in added
        for each in differences(f, known[f.path].text if f.path in known else "")
    )
    if known:
        yield Reference("archive", cluster.backup.name, (*known, *added), tuple(found), tuple(added))


def _of_configmap(cluster: Cluster, node: Node, history: History, files: list[ConfigFile]) -> Iterator[Reference]:
    """Yield the ConfigMap kubelet-config as a reference for the config.yaml that kubeadm writes from it.

    Kubespray gives the kubelet another file, with settings that the ConfigMap never had.
    """
    file = next((each for each in files if each.form == "yaml" and _name(each.path) == "config.yaml"), None)
    if file is None or history.stored is None or not history.stored.kubelet_config:
        return
    is_own = _own_lines(cluster, node, file, history.stored.kubelet_config)

    def ignored(line: Line) -> bool:
        return line.path[0] in _OF_EACH_NODE or is_own(line)

    changed = tuple(differences(file, history.stored.kubelet_config, ignored))
    yield Reference("configmap", "kubelet-config", (file.path,), changed)
