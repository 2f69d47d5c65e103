"""Repairs kubelet_flags and kubelet_cgroup: when they are possible and what they would change."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import Any

from ..._diagnose.kubelet.kubelet_exit import rejected_driver, rejected_flag
from ..._diagnose.kubelet.removed_flags import REMOVED_FLAGS
from ..._diagnose.upgrade.ahead_misfits import control_plane_version
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.rbac.rbac_defaults import minor_of
from ...model import LAYERS, Cluster, Finding, Node, facts_of
from ..file_change import FileChange
from ..files.kubelet_files import setting_files
from ..registry import Case, Planned, Refuse, Undoing
from .while_stopped import WhileStopped

__all__ = ["effect_flags", "flags_files", "plan_cgroup", "plan_flags"]

_CONSENT = "kubelet.cgroup_outdated"


def plan_flags(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    """Plan to remove all obsolete flags of this version at once, because the kubelet only logs the first."""
    kubelet = facts_of(node, KubeletFacts)
    flag = rejected_flag(kubelet)
    if flag not in REMOVED_FLAGS:
        raise Refuse(
            f"it is unknown what --{flag} was for: remove it, or set the same in the kubelet's configuration file"
        )
    minor, plane = minor_of(kubelet.version) or 0, control_plane_version(cluster)
    if plane and REMOVED_FLAGS[flag] <= plane[1]:
        minor = min(minor, plane[1])  # a kubelet that is ahead goes back to this version, which may need the others
    gone = [name for name, since in REMOVED_FLAGS.items() if name == flag or since <= minor]
    return Planned(f"remove --{flag}, which has no effect any more, from the kubelet's flags", {"flags": gone})


def plan_cgroup(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    """Plan to adopt Docker's cgroup driver, or to allow cgroup v1.

    The latter needs consent: only the operator knows whether the machine can boot with cgroup v2.
    """
    kubelet = facts_of(node, KubeletFacts)
    if driver := rejected_driver(kubelet)[1]:
        return _plan_driver(node, kubelet, driver)
    if kubelet.config is None or not kubelet.config_kind_ok:
        raise Refuse(
            "boot the machine with cgroup v2: the kubelet has no configuration file in which failCgroupV1 could be set"
        )
    if _CONSENT not in cluster.allow:
        raise Refuse("the machine has cgroup v1, which this kubelet rejects by default", _CONSENT)
    args = {"path": kubelet.config.path, "key": "failCgroupV1", "value": "false", "healthz": ""}
    return Planned(f"set failCgroupV1 to false in {kubelet.config.path}", args)


def _plan_driver(node: Node, kubelet: KubeletFacts, driver: str) -> Planned:
    """Plan to give the kubelet Docker's cgroup driver.

    Refuse with live-restore: the kubelet would kill containers that still have the old driver, including etcd.
    """
    if node.runtime is None or node.runtime.live_restore:
        raise Refuse(
            "Docker's containers may have outlived a change of its driver (live-restore):"
            f" set cgroupDriver to {driver} manually, one"
            " node at a time"
        )
    if kubelet.config is None or not kubelet.config_kind_ok:
        raise Refuse(f"the kubelet has no configuration file in which cgroupDriver could be set to {driver}")
    args = {"path": kubelet.config.path, "key": "cgroupDriver", "value": driver, "healthz": ""}
    return Planned(f"let the kubelet use the cgroup driver of Docker ({driver})", args)


def effect_flags(node: Node, args: object) -> Node:
    """Predict the node without the logged error that kept the kubelet from starting."""
    return replace(node, kubelet=replace(facts_of(node, KubeletFacts), log_tail=()))


def flags_files(args: Mapping[str, Any]) -> Iterator[FileChange]:
    """Declare the environment files that lose the obsolete flags."""
    yield FileChange("", finder=("kr_kubelet_env_files",), edit=("kr_new_flags", " ".join(args["flags"])))


def _exits(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether the kubelet is unhealthy."""
    return not facts_of(node, KubeletFacts).healthy


WhileStopped(
    "kubelet_flags",
    "kubelet",
    6,
    plan_flags,
    effect_flags,
    answers=("kubelet.flag_rejected",),
    scripts="kubelet_flags.sh",
    touches=LAYERS,
    free="removes flags of the kubelet that had no effect any more",
    files=flags_files,
    undo=Undoing("if_named", "the kubelet would not start"),
    doc="""Remove flags that a kubelet does not have any more.

After an upgrade, a kubelet does not start with a flag that was removed. Those that had no effect any more, for example
C(--network-plugin) or C(--pod-infra-container-image), are removed from the environment files of its unit. Others are
only reported.

M(kuberevive.cluster.kubelet_start) starts the kubelet afterwards.
""",
).register()
WhileStopped(
    "kubelet_cgroup",
    "kubelet",
    7,
    plan_cgroup,
    effect_flags,
    answers=("kubelet.cgroup_outdated", Case("kubelet.cgroup_driver", when=_exits)),
    scripts="kubelet_driver.sh kubelet_setting.sh",
    touches=LAYERS,
    free="gives the kubelet the cgroup driver that Docker uses",
    files=setting_files,
    undo=Undoing("if_named", "the kubelet would not start"),
    doc="""Let the kubelet run with the cgroups of the machine.

On a machine with cgroup v1, sets C(failCgroupV1) to C(false) in its configuration file. Needs the consent
C(kubelet.cgroup_outdated), because a future version will not support cgroup v1 at all.

With Docker, sets its cgroup driver to that of Docker, if it does not start because they differ.
""",
).register()
