"""Whether the kubelet and the container runtime have different cgroup drivers, and which one is right. Pure."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable

from ..._inspect.edits.history import ConfigFile
from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Node, facts_of, once
from ..common.failure_rules import matching
from ..common.setting_lines import Line

__all__ = ["CGROUPFS", "SYSTEMD", "no_slice_errors", "right_driver", "right_driver_lines"]

SYSTEMD, CGROUPFS = "systemd", "cgroupfs"
_IS_SYSTEMD = re.compile(r"^\s*SystemdCgroup\s*=\s*true", re.MULTILINE)
# The setting, and the lines that its table needs.
_OF_RUNC = re.compile(r"\.runtimes\.runc(\.options)?\]|^\s*(SystemdCgroup\b|runtime_type\W+io\.containerd\.runc\.v2\b)")


def no_slice_errors(kubelet: KubeletFacts) -> list[str]:
    """Return the errors with which a runtime with the driver systemd rejects the cgroups of a kubelet with cgroupfs."""
    return list(matching((*kubelet.needs.errors, *kubelet.needs.stuck), "cgroup_is_no_slice"))


def right_driver(node: Node, cluster: Cluster) -> str:
    """Return the driver that both the kubelet and the runtime of a node with a mismatch should have.

    That is the one of most working nodes with the same version of cgroups, because kubeadm gives all kubelets the same.
    Without such nodes it is systemd, unless the node has cgroup v1 and its kubelet has not used systemd since the boot.
    """
    kubelet = facts_of(node, KubeletFacts)
    votes = _votes(cluster, kubelet.has_cgroup_v2)
    if votes[SYSTEMD] != votes[CGROUPFS]:
        return votes.most_common(1)[0][0]
    return SYSTEMD if kubelet.has_cgroup_v2 or SYSTEMD in kubelet.cgroup_drivers else CGROUPFS


def right_driver_lines(node: Node, cluster: Cluster, file: ConfigFile, reference: str) -> Callable[[Line], bool]:
    """Return a test for the lines by which the file has the node's right driver, and the reference may have another.

    To take these back with some other edit would leave the kubelet and containerd with different drivers.
    """
    if node.kubelet is None or node.runtime is None or node.runtime.kind != "containerd":
        return lambda line: False
    driver = right_driver(node, cluster)
    if file.form == "toml":
        is_own = driver == SYSTEMD and bool(_IS_SYSTEMD.search(file.text)) and not _IS_SYSTEMD.search(reference)
        return lambda line: is_own and bool(_OF_RUNC.search(line.text))
    is_right = bool(re.search(rf"^cgroupDriver:\W+{driver}\b", file.text, re.MULTILINE))
    return lambda line: is_right and line.path == ("cgroupDriver",)


@once
def _votes(cluster: Cluster, has_cgroup_v2: bool) -> Counter[str]:
    """Count the drivers of the healthy kubelets that have no mismatch, and have had one driver since the boot."""
    kubelets = (node.kubelet for node in cluster.nodes if node.kubelet is not None and node.kubelet.healthy)
    alike = (own for own in kubelets if own.has_cgroup_v2 == has_cgroup_v2 and len(own.cgroup_drivers) == 1)
    return Counter(own.cgroup_drivers[0] for own in alike if not own.stray_pods and not no_slice_errors(own))
