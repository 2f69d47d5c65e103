"""What a seed chooses. Pure but for the catalogue of faults."""

from __future__ import annotations

import random
from dataclasses import dataclass

from kr_lab.faults import Fault, catalogue

__all__ = ["EVENTS", "LEFT_OUT", "Draw", "draw"]

EVENTS = (
    "run killed",
    "ssh killed",
    "power cut",
    "torn cut",
    "reboot",
    "cut from nodes",
    "cut from controller",
    "disk full",
)
LEFT_OUT = {
    "etcd.default_quota_reached": "it takes 2 GiB on each member; etcd.no_space is the same fault",
    "etcd.no_space_slow_disk": "it needs ballast; etcd.no_space is the same fault",
    "host.address_changed": "the operator would have to edit the inventory",
    "host.forward_dropped": "only a canary pod finds it, and a run without a repair starts none",
    "host.virtual_ip_pod": "it holds no election, and would take the address of host.virtual_ip",
    "incident.namespace_deleted": "it deletes the objects that must be kept",
    "kubelet.network_plugin_broken": "it changes a Deployment that must be kept",
    "kubelet.only_etcd_manifest_emptied": "it needs a single control plane node",
    "kubelet.only_manifests_emptied": "it needs a single control plane node",
    "etcd.restored_by_hand": "it needs a single control plane node",
    "workload.broker_deadlock": "only the application's team can end it",
    "workload.database_applied_again": "only the application's team can end it",
    "host.route_missing": "it only breaks flannel",
    **dict.fromkeys(("node.cut_off", "node.cut_from_cluster", "node.reconnected"), "it needs a second worker"),
    **dict.fromkeys(
        (
            *("kubelet.volume_mount_dead", "kubelet.volume_record_empty", "node.attachment_stale"),
            *("node.driver_unregistered", "pki.stored_token_stale", "runtime.layer_empty", "shop.local_volume"),
            *("shop.moved_since_snapshot", "workload.broken_by_teams", "workload.key_in_memory"),
            "workload.pods_turned_away",
        ),
        "it needs the layout shop",
    ),
}
_IMPOSSIBLE = {  # by profile, which lacks that runtime, add-on or feature of the kubelet
    "current": {
        *("incident.unusual_legacy", "runtime.container_layer_lost"),
        *("runtime.docker_database_corrupted", "runtime.sandbox_lost"),
    },
    "legacy": {
        *("addon.coredns_deleted", "addon.coredns_uninstalled", "addon.proxy_deleted"),
        *("addon.coredns_image_missing", "addon.coredns_pull_interrupted"),
        *("addon.proxy_server_unreachable", "network.without_kube_proxy"),
        *("kubelet.cgroup_outdated", "kubelet.dra_state_zeroed"),
        *("runtime.cri_disabled", "runtime.database_corrupted", "runtime.snapshots_orphaned"),
    },
}
_NODES = ("m1", "m2", "m3", "w1")
_LATEST = 50  # seconds after the start of the first repair


@dataclass(frozen=True)
class Draw:
    """One experiment, on three control plane nodes and a worker."""

    seed: int
    profile: str
    faults: tuple[str, ...]  # in the order of their injection, each on its default nodes
    event: str
    node: str  # where the event happens, if on a node
    moment: float  # seconds after the start of the first repair; earlier if the last one has ended by then

    @property
    def encryption(self) -> str:
        """The provider of the lab."""
        return "aescbc" if any(".encryption_" in fault for fault in self.faults) else ""


def draw(seed: int) -> Draw:
    """A fault that is added to the catalogue changes only the draws that it wins."""
    chance = random.Random(seed)
    known = {fault.name: fault for fault in catalogue()}
    profile = "current" if seed % 2 else "legacy"
    possible = set(known) - set(LEFT_OUT) - _IMPOSSIBLE[profile]
    names = sorted(possible, key=lambda name: random.Random(f"{seed} {name}").random())
    first = next(name for name in names if not _is_harmless(known[name]))  # else there is no repair to disturb
    faults = [first, *(name for name in names if name != first)][: chance.randint(1, 4)]
    faults.sort(key=lambda name: (not _needs_api(known[name], known), not _is_harmless(known[name])))
    event, node = chance.choice(EVENTS), chance.choice(_NODES)
    moment = round(_LATEST * chance.random() ** 3, 1)  # mostly early: many runs end soon after their only repair
    return Draw(seed, profile, tuple(faults), event, node, moment)


def _is_harmless(fault: Fault) -> bool:
    return fault.says.startswith(("Nothing is broken", "No fault"))


def _needs_api(fault: Fault, known: dict[str, Fault]) -> bool:
    """Whether it cannot be injected after another one has stopped the API servers."""
    return any(
        _needs_api(known[step.what], known) if step.verb == "fault" else "kubectl" in str(step.what)
        for step in fault.steps
    )
