"""The edits that an upgrade has dropped from the files of a node, and the findings that they explain. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass

from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.text.manifests import CONTROL_PLANE
from ..._inspect.upgrade.dropped_files import Copy, ReplacedFile
from ...model import Cluster, Finding, Node, once
from ..edits.components import COMPONENTS_OF
from ..edits.failure import failure_of
from ..kubelet.kubelet_exit import rejected_driver
from .dropped_settings import env_edits, setting_edits, with_env_edits, with_settings
from .hand_edits import Edit, hand_edits, has_sorted_flags, version_of, with_edits
from .signs import at_work

__all__ = [
    "BREAKS",
    "KUBELET",
    "OF_KUBELET",
    "OF_MANIFESTS",
    "Dropped",
    "dropped",
    "edits_behind",
    "edits_between",
    "text_with",
]

KUBELET = "kubelet"
OF_MANIFESTS, OF_KUBELET = "kubelet.manifest_edits_dropped", "kubelet.settings_dropped"
_PROBES = ("startupProbe", "livenessProbe", "readinessProbe")
# Finding -> the component, and the flags, probes or settings whose loss causes the finding.
BREAKS: dict[str, tuple[str, tuple[str, ...]]] = {
    "apiserver.encryption_key_differs": ("kube-apiserver", ("encryption-provider-config",)),
    "apiserver.probe_unauthorized": ("kube-apiserver", (*_PROBES, "anonymous-auth", "authentication-config")),
    "apiserver.probe_misdirected": ("kube-apiserver", (*_PROBES, "secure-port", "bind-address")),
    "apiserver.etcd_server_gone": ("kube-apiserver", ("etcd-servers",)),
    "etcd.no_space": ("etcd", ("quota-backend-bytes",)),
    "host.swap_on": (KUBELET, ("failSwapOn",)),
    "kubelet.cgroup_driver": (KUBELET, ("cgroupDriver",)),
    "kubelet.cgroup_outdated": (KUBELET, ("failCgroupV1",)),
    "kubelet.checkpoint_broken": (KUBELET, ("cpuManagerPolicy", "memoryManagerPolicy")),
    "kubelet.cluster_dns_wrong": (KUBELET, ("clusterDNS",)),
    "kubelet.resolver_missing": (KUBELET, ("resolvConf",)),
}
_OF_ETCD_DATA = ("etcd.data_dir_empty", "etcd.cluster_empty", "etcd.member_data_lost")
_AT_ONCE = 10  # seconds within which kubeadm writes the files of one phase
_BESIDE_ETCD = 600  # seconds between those and etcd's manifest, in which an upgrade copies etcd's data
_LONGEST_UPGRADE = 3600  # seconds


@dataclass(frozen=True)
class Dropped:
    """The edits that one file has lost."""

    # One of CONTROL_PLANE, or KUBELET.
    component: str
    file: ReplacedFile
    # The copy that has the edits.
    copy: Copy
    edits: tuple[Edit, ...]

    @property
    def code(self) -> str:
        """Return the code of the finding about the file."""
        return OF_KUBELET if self.component == KUBELET else OF_MANIFESTS


@once
def dropped(cluster: Cluster, host: str) -> tuple[Dropped, ...]:
    """Return the files that have lost edits: the manifests in the order of an upgrade, then the kubelet's files."""
    kubelet = cluster.node(host).kubelet
    if kubelet is None or at_work(cluster):
        return ()
    found = filter(None, (_of_file(file, kubelet) for file in kubelet.replaced))
    order = (*CONTROL_PLANE, KUBELET)
    # The kubelet may not start at all before it has its flags back.
    return tuple(sorted(found, key=lambda lost: (order.index(lost.component), not lost.file.path.endswith(".env"))))


def edits_between(path: str, old_text: str, new_text: str, *, is_untouched: bool = False) -> tuple[Edit, ...]:
    """Return the edits in the old text of this file that the new text lacks. Raise ValueError if one is unreadable."""
    component = _component(path)
    if component != KUBELET:
        return hand_edits(old_text, new_text, component, is_untouched=is_untouched)
    return env_edits(old_text, new_text) if path.endswith(".env") else setting_edits(old_text, new_text)


def text_with(path: str, new_text: str, edits: Iterable[Edit]) -> str:
    """Return the new text of this file with these edits."""
    component = _component(path)
    if component != KUBELET:
        return with_edits(new_text, component, edits)
    return with_env_edits(new_text, edits) if path.endswith(".env") else with_settings(new_text, edits)


def edits_behind(finding: Finding, node: Node, cluster: Cluster) -> Iterator[tuple[Dropped, Edit]]:
    """Yield the dropped edits whose loss causes the finding: it is known to, or the component's error names them."""
    component, names = BREAKS.get(finding.code, ("", ()))
    for lost in dropped(cluster, node.name):
        is_about_it = lost.component in COMPONENTS_OF.get(finding.code, ())
        failure = failure_of(cluster, node, lost.component) if is_about_it else None
        error = failure.message if failure is not None and failure.is_own else ""
        for edit in lost.edits:
            is_known = lost.component == component and edit.path[0] in names
            is_of_data = edit.is_of_etcd_member and finding.code in _OF_ETCD_DATA
            if is_known or is_of_data or _is_named(edit, error):
                yield lost, edit


def _is_named(edit: Edit, error: str) -> bool:
    if edit.kind == "mount":
        return any(f"{edit.path[0]}{end}" in error for end in '/:"')
    if edit.kind in ("flag", "setting"):
        name = edit.name
        return any(f"{name}{end}" in f"{error} " for end in ' =":,') and len(name) > len("--v")
    return False


def _component(path: str) -> str:
    name = path.rpartition("/")[2].removesuffix(".yaml")
    return name if name in CONTROL_PLANE else KUBELET


def _of_file(file: ReplacedFile, kubelet: KubeletFacts) -> Dropped | None:
    """Follow the file back through kubeadm's copies, as long as nobody has changed it in between.

    A retry or a second upgrade leaves a copy that has lost the edits already. Who has changed the file since an
    upgrade has seen what it lacks; a repair does not count.
    """
    component = _component(file.path)
    copies = _earlier_copies(file, component)
    upgraded = _as_upgraded(file, copies[0]) if copies else ""
    if not upgraded:
        return None
    for copy, before in zip(copies, (*copies[1:], None), strict=True):
        try:
            is_untouched = component != KUBELET and _is_untouched(copy, component, kubelet.replaced)
            edits = _still_lacking(
                file, upgraded, edits_between(file.path, copy.text, upgraded, is_untouched=is_untouched)
            )
        except ValueError:  # a power cut may have damaged the copy; other checks report a damaged file
            continue
        edits = tuple(edit for edit in edits if edit.path != ("cgroupDriver",) or _needs_driver(kubelet, edit.value))
        if edits:
            return Dropped(component, file, copy, edits)
        if component == KUBELET:  # a copy of these files has not kept their time
            was_edited = copy.text != upgraded
        else:
            was_edited = before is not None and copy.modified > before.replaced + _AT_ONCE
        if was_edited:
            break
    return None


def _as_upgraded(file: ReplacedFile, copy: Copy) -> str:
    """Return the text that the upgrade with this copy has written, or "" if a person has changed the file since."""
    end = copy.replaced + _AT_ONCE
    if file.modified <= end:
        return file.text
    return next((saved.content for saved in file.before_repairs if end - _LONGEST_UPGRADE <= saved.mtime <= end), "")


def _still_lacking(file: ReplacedFile, upgraded: str, edits: tuple[Edit, ...]) -> tuple[Edit, ...]:
    """Leave out the edits about which a repair has decided since, such as an address that has moved."""
    if upgraded == file.text:
        return edits
    changed = (*edits_between(file.path, file.text, upgraded), *edits_between(file.path, upgraded, file.text))
    decided = {(edit.kind, edit.path[0]) for edit in changed}
    return tuple(edit for edit in edits if (edit.kind, edit.path[0]) not in decided)


def _earlier_copies(file: ReplacedFile, component: str) -> list[Copy]:
    """Return the copies, the last predecessor first. A manifest of a later version than the file's is none."""
    if component == KUBELET:
        return sorted(file.copies, key=lambda copy: copy.replaced, reverse=True)
    ranked = []
    for copy in file.copies:
        with suppress(ValueError):  # a power cut may have damaged either file
            version = version_of(copy.text, component)
            if version <= version_of(file.text, component):
                ranked.append(((version, copy.replaced), copy))
    return [copy for __, copy in sorted(ranked, key=lambda entry: entry[0], reverse=True)]


def _is_untouched(copy: Copy, component: str, files: Iterable[ReplacedFile]) -> bool:
    """Tell whether the old manifest is as kubeadm wrote it: in its order of flags, and together with the others."""
    times = [
        [other.modified for other in file.copies]
        for file in files
        if _component(file.path) not in (KUBELET, "etcd", component)
    ]
    margin = _BESIDE_ETCD if component == "etcd" else _AT_ONCE
    is_together = all(any(abs(time - copy.modified) <= margin for time in own) for own in times)
    return len(times) >= 2 and is_together and has_sorted_flags(copy.text, component)


def _needs_driver(kubelet: KubeletFacts, driver: str) -> bool:
    """Tell whether the node still depends on its earlier cgroup driver. Many sites have left that one on purpose."""
    return kubelet.cgroup_drivers == (driver,) or rejected_driver(kubelet)[1] == driver or bool(kubelet.stray_pods)
