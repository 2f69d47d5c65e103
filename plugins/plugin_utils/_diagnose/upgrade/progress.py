"""How far an upgrade has got on each control plane node, and whether it has stopped. Pure.

kubeadm keeps no record of its progress. It replaces etcd, the API server, the controller manager and the scheduler,
then uploads kubeadm-config, writes the kubelet's configuration, and on the last node upgrades the add-ons. Each of
these steps leaves a version or a directory, so a node is stopped if it has begun them and lacks a later one.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass

from ..._inspect.text.manifests import CONTROL_PLANE
from ..._inspect.text.versions import numbers_of
from ..._inspect.upgrade.upgrade import BACKUP, KUBELET_BACKUP, STAGED, Directory, UpgradeFacts
from ...model import Cluster, Node, once
from ..views.leases import kubelet_version
from ..views.static_pods import own_manifests, tag_of, versions
from .signs import at_work_on_masters

__all__ = [
    "FINISH",
    "GO_BACK",
    "KUBERNETES",
    "Upgrade",
    "Version",
    "facts_about",
    "has_kubeadm_for",
    "image_tag",
    "image_version",
    "made_by_this_kubeadm",
    "next_command",
    "upgrade_of",
]

FINISH = "upgrade.finish"  # a consent
GO_BACK = "upgrade.go_back"  # a consent
KUBERNETES = CONTROL_PLANE[1:]
Version = tuple[int, ...]
_DAY = 86400
_GIVEN_UP = 7 * _DAY  # a try that has left all manifests as they were is forgotten after this time
_ADDONS_LAST = (1, 28)  # from here on, the last node upgrades the add-ons; before, `upgrade apply` did
_BEFORE_ADDONS = "before the add-ons"


@dataclass(frozen=True)
class Upgrade:
    """The last upgrade of the control plane, which may be complete."""

    old: Version
    target: Version
    # The version in kubeadm-config; empty if no API server has told it.
    configured: Version
    # Host -> where kubeadm has stopped there, such as "before kube-scheduler".
    stopped: dict[str, str]
    # The masters that kubeadm has not begun to upgrade.
    waiting: tuple[str, ...]
    # Why nobody seems to go on with these masters; empty if the operator may just be between two nodes.
    why_left: str
    # The seconds since kubeadm last changed one of its directories; None if nothing shows that it has begun.
    idle: int | None

    @property
    def due(self) -> tuple[str, ...]:
        """Return the masters on which kubeadm has to go on, in that order. None is due while the upgrade goes well."""
        return (*sorted(self.stopped), *(sorted(self.waiting) if self.why_left else ()))

    @property
    def span(self) -> str:
        """Return "from OLD to TARGET"."""
        return f"from {tag_of(self.old)} to {tag_of(self.target)}"


def facts_about(node: Node) -> UpgradeFacts:
    """Return what the follow-up read has found on the node; nothing if it was not made."""
    return node.upgrade or UpgradeFacts()


def image_tag(image: str) -> str:
    """Return the tag of an image, or ""."""
    return image.rpartition("/")[2].partition("@")[0].partition(":")[2]


def image_version(image: str) -> Version:
    """Return the version in the tag of an image, or ()."""
    return numbers_of(image_tag(image))[:3]


def has_kubeadm_for(node: Node, target: Version) -> bool:
    """Tell whether the node's kubeadm can upgrade to that version."""
    own = numbers_of(facts_about(node).kubeadm)
    return own[:2] == target[:2] and own >= target


def made_by_this_kubeadm(node: Node, kind: str) -> tuple[Directory, ...]:
    """Return the directories of that kind which are younger than the node's kubeadm, the newest first."""
    facts = facts_about(node)
    return tuple(directory for directory in facts.named(kind) if directory.age <= facts.kubeadm_age)


@once
def upgrade_of(cluster: Cluster) -> Upgrade | None:
    """Return the last upgrade, or None if nothing shows two versions of the control plane."""
    masters = [master for master in cluster.masters if master.kubelet is not None]
    present = {version for master in masters for version in (*_wanted(master).values(), *_levels(master).values())}
    staged = {version for master in masters for version in _staged(master)}
    saved = {version for master in masters for version in _in(facts_about(master).named(BACKUP))}
    known = present | staged
    if len(known) < 2:
        known |= {version for master in masters if (version := _guessed(master, max(known or saved, default=())))}
    target = max(known, default=())
    old = min(present - {target}, default=()) or max((version for version in saved if version < target), default=())
    if not old:
        return None
    configured = max((numbers_of(facts_about(master).configured) for master in masters), default=())
    stopped = {master.name: step for master in masters if (step := _step(master, cluster, target, configured))}
    waiting = [m for m in masters if m.name not in stopped and min(_levels(m).values(), default=target) < target]
    ages = {master.name: facts.directories[0].age for master in masters if (facts := facts_about(master)).directories}
    if ages and not stopped and not waiting and _has_old_proxy(masters, old):
        stopped = {min(ages, key=ages.__getitem__): _BEFORE_ADDONS}
    idle = min(ages.values()) if any(_has_begun(master, old, target) for master in masters) else None
    if at_work_on_masters(cluster):
        return Upgrade(old, target, configured, {}, tuple(master.name for master in waiting), "", idle)
    why_left = f"kubeadm has stopped on {min(stopped)}" if stopped else _why_left(masters, cluster, target, idle)
    return Upgrade(old, target, configured, stopped, tuple(master.name for master in waiting), why_left, idle)


def next_command(node: Node, cluster: Cluster, upgrade: Upgrade) -> str:
    """Return the command with which kubeadm goes on at this node.

    `upgrade node` takes its version from kubeadm-config, and leaves out what `upgrade apply` does for the cluster.
    """
    is_first = upgrade.due[:1] == (node.name,)
    others = (master for master in cluster.masters if master.name != node.name)
    is_elsewhere_new = any(set(_levels(master).values()) == {upgrade.target} for master in others)
    is_applied = is_elsewhere_new and upgrade.configured in ((), upgrade.target)
    if upgrade.stopped.get(node.name) == _BEFORE_ADDONS and upgrade.target < _ADDONS_LAST:
        is_applied = False
    return f"kubeadm upgrade apply {tag_of(upgrade.target)}" if is_first and not is_applied else "kubeadm upgrade node"


def _wanted(node: Node) -> dict[str, Version]:
    """Map each component with a manifest to the version that is to run: that of its tag, or else of its process."""
    running, tags = facts_about(node).running, versions(node)
    found = {name: tags.get(name) or numbers_of(running.get(name, "")) for name in own_manifests(node)}
    return {name: version for name, version in found.items() if version and name in KUBERNETES}


def _levels(node: Node) -> dict[str, Version]:
    """Map each component to the version that it has reached: a process may be older than its manifest."""
    running = facts_about(node).running
    return {name: min(want, numbers_of(running.get(name, "")) or want) for name, want in _wanted(node).items()}


def _in(directories: Iterable[Directory]) -> set[Version]:
    """Return the versions of Kubernetes in the manifests of these directories."""
    images = (image for directory in directories for name, image in directory.images.items() if name in KUBERNETES)
    return set(map(image_version, images)) - {()}


def _has_begun(node: Node, old: Version, target: Version) -> bool:
    """Tell whether the node has a directory of this upgrade. An image that was set by hand leaves none."""
    facts = facts_about(node)
    is_of_new_kubeadm = has_kubeadm_for(node, target) and bool(made_by_this_kubeadm(node, STAGED))
    return is_of_new_kubeadm or old in _in(facts.named(BACKUP)) or target in _in(facts.named(STAGED))


def _lost(node: Node) -> list[str]:
    """Return the components without a usable manifest whose earlier one the installed kubeadm has saved."""
    saved = {name for directory in made_by_this_kubeadm(node, BACKUP) for name in directory.images}
    return [name for name in CONTROL_PLANE if name in saved and name not in own_manifests(node)]


def _has_replaced_etcd(node: Node) -> bool:
    return any("etcd" in directory.images for directory in made_by_this_kubeadm(node, BACKUP))


def _staged(node: Node) -> set[Version]:
    """Return the version that kubeadm has prepared and not installed everywhere, unless that try was given up."""
    levels = set(_levels(node).values())
    tries = facts_about(node).named(STAGED)[:1]
    if len(levels) == 1 and not _lost(node) and not _has_replaced_etcd(node):
        tries = tuple(directory for directory in tries if directory.age < _GIVEN_UP)
    return {version for version in _in(tries) if version > min(levels, default=())}


def _guessed(node: Node, present: Version) -> Version:
    """Return the target of an upgrade whose new manifests a power cut has all left empty, or ().

    kubeadm pulls the images before it writes a manifest, and only upgrades to its own minor version.
    """
    tries = [directory for directory in made_by_this_kubeadm(node, STAGED)[:1] if directory.age < _GIVEN_UP]
    is_blank = any(directory.images and not _in([directory]) for directory in tries)
    if not is_blank and (_levels(node) or not _lost(node)):
        return ()
    listed = node.runtime.plane_images if node.runtime is not None else None
    pulled = {image_version(image) for image in listed or () if image.startswith("kube-apiserver:")}
    found = pulled if listed is not None else {numbers_of(facts_about(node).kubeadm)}
    return max((version for version in found if version > present and has_kubeadm_for(node, version)), default=())


def _step(node: Node, cluster: Cluster, target: Version, configured: Version) -> str:
    """Return where kubeadm has stopped on the node, or "" if it has not begun there, or has done all of its part."""
    facts, levels = facts_about(node), _levels(node)
    behind = [name for name in KUBERNETES if levels.get(name, target) < target]
    is_tried = bool(_staged(node) or (has_kubeadm_for(node, target) and made_by_this_kubeadm(node, STAGED)))
    step = ""
    if behind and target in _wanted(node).values():
        step = f"{'at' if _wanted(node)[behind[0]] == target else 'before'} {behind[0]}"
    elif behind and is_tried:
        step = "after etcd, before kube-apiserver" if _has_replaced_etcd(node) else "before its first manifest"
    elif not behind and any(version < target for version in _in(facts.named(BACKUP))):
        step = _later_step(node, cluster, target, configured)
    is_recent = bool(facts.directories) and facts.directories[0].age < _DAY
    if (step or is_recent) and (lost := _lost(node)):
        return f"at {lost[0]}, whose manifest is missing or empty"
    return step


def _later_step(node: Node, cluster: Cluster, target: Version, configured: Version) -> str:
    """Return the step that a node with all new manifests lacks, or ""."""
    facts = facts_about(node)
    saved = facts.named(BACKUP)
    if max(version for version in _in(saved) if version < target) < configured < target:
        return ""  # the backups are of an earlier upgrade, and somebody has set the images since
    if () < configured < target:
        return "before it uploaded kubeadm-config"
    # An operator who has upgraded the kubelet has gone past this step, even if kubeadm was told to skip it.
    config = node.kubelet.config if node.kubelet is not None else None
    if config is None or node.host is None or numbers_of(kubelet_version(node, cluster)) >= target:
        return ""
    if not config.path.endswith("/kubelet/config.yaml"):  # kubeadm writes no other file
        return ""
    last_move = min(directory.age for directory in saved if min(_in([directory]), default=target) < target)
    is_written = node.host.node_time - config.mtime <= last_move + 2  # both ages are whole seconds
    # kubeadm writes the file right after it has saved it. An operator may then move the earlier file back.
    is_saved = any(directory.age <= last_move for directory in facts.named(KUBELET_BACKUP))
    is_over = last_move > _DAY or image_version(facts.addons.get("kube-proxy", "")) == target
    return "" if is_written or (is_saved and is_over) else "after the manifests, before the kubelet's configuration"


def _has_old_proxy(masters: Iterable[Node], old: Version) -> bool:
    """Tell whether kube-proxy, the last thing that kubeadm upgrades, still has the version from before the upgrade."""
    return any(image_version(facts_about(master).addons.get("kube-proxy", "")) == old for master in masters)


def _why_left(masters: list[Node], cluster: Cluster, target: Version, idle: int | None) -> str:
    """Return why the upgrade is not just between two nodes, or "".

    A kubeadm that ends in its first or last lines leaves no trace, so only these circumstances, or the operator, tell.
    """
    if idle is None:
        return "" if any(facts_about(master).unread for master in masters) else "no upgrade of kubeadm is under way"
    if any(target in map(numbers_of, facts_about(master).finishing) for master in masters):
        return "a recovery has begun to finish the upgrade"
    if idle > _DAY:
        return "kubeadm has done nothing for more than a day"
    for master in masters:
        # A planned reboot comes before the node's new kubeadm, or after its new kubelet.
        is_midway = has_kubeadm_for(master, target) and numbers_of(kubelet_version(master, cluster)) < target
        facts = facts_about(master)
        if is_midway and 0 < facts.boot_age < min(idle, facts.kubeadm_age):
            return f"{master.name} has booted in the middle of the upgrade"
    return "this run was asked to finish the upgrade" if FINISH in cluster.allow else ""
