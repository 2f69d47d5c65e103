"""Checks of what pods need of a node before their containers start: static pods of the control plane need the same."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.pods.pod_needs import NamedFile
from ...model import Cluster, Node, Severity, facts_of, once
from ..addons.faults import cause_of, faults
from ..common.advice import COMPARE_NETWORK_FILES, GET_IMAGE, Advice
from ..common.checklist import Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from ..common.failure_rules import search
from ..common.file_problems import FILE_PROBLEMS
from ..common.unfinished import OF_IMAGES, unfinished
from ..views.leases import STALE, heartbeats
from ..workloads.pod_needs import (
    damaged_units,
    has_network_pods,
    has_usual_places,
    misplaced_plugins,
    missing_files,
    missing_images,
    pull_errors,
)

__all__: list[str] = []


_OF_FILE = ("network.config_wrong", "network.plugin_removed")
_NOT_EXECUTABLE = "a file that cannot be executed counts as missing, also one on a mount with noexec"
_FEW = 3  # free addresses; a pod that is replaced needs a second one for a moment


@check(
    "runtime.image_missing",
    headline="an image that Kubernetes needs is missing",
    on="kubelets",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("kubelet.node_reset", "runtime.down", "kubelet.upgrade_unfinished@critical"),
    runbooks=("failed-to-create-pod-sandbox",),
    advice=GET_IMAGE,
)
def _images(node: Node, cluster: Cluster) -> Verdict:
    """A pod of kube-system lacks its image or the pause image, and no registry answers. Critical for the control plane,
    kube-proxy, the network plugin, a CoreDNS without a ready pod, and if containerd has lost all images.

    Repair: `image_copy`: copies those of the static pods and of kube-system from another node.
    """
    needs = facts_of(node, KubeletFacts).needs
    images = missing_images(node, cluster)
    if not images and node.runtime is not None and node.runtime.lost_images:
        summary = "containerd has no images any more, so no pod starts unless a registry answers"
        return Found("critical", summary, ("ctr -n k8s.io images ls: empty",), settling=True)
    if not images:
        return Ok()
    names = " and ".join(images)
    whose = "static pods of the control plane" if needs.errors else "pods"
    summary = f"{names} cannot be pulled, so that {whose} do not start"
    edited = (
        each for each in faults(cluster) if each.cause and all(one in each.cause.edit.request[1] for one in images)
    )
    cause = next((cause_of(cluster, each.workload) for each in edited), "")
    severity: Severity = "critical" if missing_images(node, cluster, only_vital=True) else "warning"
    evidence = needs.errors[-2:] or needs.stuck or pull_errors(node, cluster)
    return Found(severity, summary, evidence, cause=cause, quoted=tuple(images))


@check(
    "runtime.copy_unfinished",
    headline="the copying of images was interrupted",
    needs=("host",),
    at_boot="stays",
)
def _copy_unfinished(node: Node, cluster: Cluster) -> Verdict:
    """A run was interrupted while it copied images to this node.

    Repair: `image_copy`: copies those that are still missing.
    """
    found = unfinished(node, cluster, OF_IMAGES)
    if not found:
        return Ok()
    summary = f"images of kube-system may be missing, because run {found[0].run} did not finish copying them"
    return Found("warning", summary, tuple(f"if they are all there, remove {each.path}" for each in found))


@check(
    "kubelet.network_differs",
    headline="the pod network is configured differently than on other nodes",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=_OF_FILE,
    runbooks=("failed-to-create-pod-sandbox",),
    advice=COMPARE_NETWORK_FILES,
)
def _network_differs(node: Node, cluster: Cluster) -> Verdict:
    """The first CNI file differs from that of the other nodes: new pods cannot reach them.

    Repair: `network_pod`, with consent, if a DaemonSet writes the configuration; a foreign file that would still come
    first is reported.
    """
    needs = facts_of(node, KubeletFacts).needs
    others = _pod_networks(cluster) - Counter([needs.network])
    if not needs.network or others.total() < 2 or needs.network in others or len(others) > 1:
        return Ok()
    (usual,) = others
    if "multus" in needs.plugins or not has_usual_places(node):
        return NotApplicable("another configuration is used than that file")
    summary = f"new pods on {node.name} join the network {needs.network}, and those of all other nodes {usual}"
    return Found("critical", summary, (f"{needs.network_config} is the first file of its directory",), settling=True)


@once
def _pod_networks(cluster: Cluster) -> Counter[str]:
    """Count the nodes whose new pods join each network."""
    networks = (node.kubelet.needs.network for node in cluster.nodes if node.kubelet is not None)
    return Counter(filter(None, networks))


@check(
    "kubelet.resolver_missing",
    headline="the kubelet's resolv.conf is missing",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("kubelet.node_reset",),
    runbooks=("failed-to-create-pod-sandbox",),
    advice=Advice(
        "create the file that resolvConf names, or start the service that writes it",
        "grep -n resolvConf {kubelet_config}; ls -l /etc/resolv.conf",
    ),
)
def _resolver(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet's `resolvConf` does not exist, usually because systemd-resolved is off: no pod starts.

    Repair: `kubelet_resolver`: starts systemd-resolved, or lets the kubelet use `/etc/resolv.conf`.
    """
    kubelet = facts_of(node, KubeletFacts)
    needs = kubelet.needs
    if not needs.resolver:
        return NotApplicable("the kubelet gives no name servers to pods")
    if needs.resolver_state in ("ok", "empty") or not kubelet.running:
        return Ok()
    summary = f"the kubelet cannot start pods: {needs.resolver}, its resolvConf, {FILE_PROBLEMS[needs.resolver_state]}"
    link = f" (a link to {needs.resolver_link})" if needs.resolver_link else ""
    evidence = (f"{needs.resolver}: {needs.resolver_state}{link}", *needs.errors[-1:])
    return Found("critical", summary, evidence)


@once
def _with_network(cluster: Cluster) -> Node | None:
    """Return the first node that has a CNI configuration, or None."""
    return next((n for n in cluster.nodes if n.kubelet is not None and n.kubelet.needs.network), None)


@check(
    "kubelet.network_config_missing",
    headline="the configuration of the pod network is missing or damaged",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("kubelet.node_reset", *_OF_FILE),
    runbooks=("failed-to-create-pod-sandbox",),
    advice=Advice(
        "start the pod of the network plugin on this node, or write its file like that of a working node",
        "ls -l {network_files}",
    ),
)
def _network_config(node: Node, cluster: Cluster) -> Verdict:
    """The CNI file is missing, empty or damaged, so the node is not Ready.

    Repair: `network_config`: reconstructs it from the other nodes if it only uses reference plugins; otherwise
    `network_pod`, with consent: replaces the pod of the network plugin, which writes it.
    """
    kubelet, beats = facts_of(node, KubeletFacts), heartbeats(cluster)
    needs = kubelet.needs
    if needs.network:
        return Ok()
    there = beats.object(node) if beats is not None else None
    others = _with_network(cluster)
    had_time = (kubelet.active_for or 0) > STALE and not 0 <= needs.network_lost_for <= STALE
    is_current = there is not None and there.ready == "True" and kubelet.healthy and had_time
    if there is not None and search(there.message, "network_not_ready"):
        evidence = there.message
    elif others is not None and needs.network_state in ("missing", "empty", "nul") and not is_current:
        evidence = f"{others.name} has {facts_of(others, KubeletFacts).needs.network_config}"
    else:
        return NotApplicable("the kubelet does not miss it")
    if not has_usual_places(node):
        return NotApplicable("the container runtime looks for it in a directory of its own")
    what = (
        f"{needs.network_config} is empty or damaged" if needs.network_config else "/etc/cni/net.d has no configuration"
    )
    may_come = others is None or has_network_pods(cluster)
    return Found(
        "critical",
        f"pods on {node.name} cannot get a network: {what}",
        (evidence,),
        settling=may_come,
        quoted=(needs.network_config or "/etc/cni/net.d",),
    )


@check(
    "kubelet.network_plugin_missing",
    headline="programs of the network plugin are missing",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=_OF_FILE,
    runbooks=("failed-to-create-pod-sandbox",),
    advice=Advice(
        "install the programs of the network plugin that the problem names", "ls -l {network_files} /opt/cni/bin"
    ),
)
def _network(node: Node, cluster: Cluster) -> Verdict:
    """Programs that the CNI file names are missing.

    Repair: `network_plugin`: copies the reference plugins from another node; for others `network_pod`, with consent.
    """
    needs = facts_of(node, KubeletFacts).needs
    if not needs.network_config:
        return NotApplicable("no network plugin is configured on this node")
    paths, place = misplaced_plugins(node)
    if paths and not needs.missing_plugins:
        summary = f"pods cannot get a network: the runtime looks in {place}, and does not find {briefly(paths)}"
        return Found("critical", summary, ("link these programs, or set bin_dir of containerd",), about=place)
    if not has_usual_places(node, "conf_dir bin_dir bin_dirs"):
        return NotApplicable("the container runtime looks for network plugins in directories of its own")
    if not needs.missing_plugins:
        return Ok()
    names = " and ".join(needs.missing_plugins)
    places = briefly([place for place, __ in needs.programs])
    return Found(
        "critical",
        f"pods cannot get a network: {names}, which {needs.network_config} names, is not in {places}",
        (*(f"{place}: {', '.join(there) or 'empty'}" for place, there in needs.programs), _NOT_EXECUTABLE),
    )


@check(
    "kubelet.pod_addresses_exhausted",
    headline="no address is left for new pods",
    needs=("kubelet",),
    at_boot="cured",
    runbooks=("failed-to-create-pod-sandbox",),
    advice=Advice(
        "compare the reserved addresses with the pods of this node, and release those that no pod has",
        "ls -lR /var/lib/cni/networks",
    ),
)
def _leases(node: Node, cluster: Cluster) -> Verdict:
    """All pod addresses of this node are reserved, often by pods that a power loss killed.

    Repair: `pod_addresses`: frees the addresses of containers that no longer exist.
    """
    needs = facts_of(node, KubeletFacts).needs
    for each in needs.reserved:
        if each.directory.rpartition("/")[2] == needs.network and each.free is not None and each.free < _FEW:
            summary = (
                f"new pods get no IP address: {each.count} addresses of {each.subnet} are reserved,"
                f" and {each.free} are free"
            )
            return Found("critical", summary, (f"{each.directory}: {each.count} files",))
    return Ok()


@check(
    "kubelet.named_file_missing",
    headline="a file that a component needs is missing or damaged",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("kubelet.node_reset", "host.mount_missing"),
    runbooks=("failed-to-create-pod-sandbox",),
    advice=Advice(
        "put the file that the problem names back, from a backup or from a node with the same role", "ls -lR {conf_dir}"
    ),
)
def _files(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A file that a component's settings name, such as the audit policy, is missing, empty or cut off.

    Repair: `named_file`: copies it from the other control plane nodes if theirs are equal; with consent if it may
    contain a secret.
    """
    lost: dict[str, list[NamedFile]] = {}
    for each in missing_files(node, cluster):
        lost.setdefault(each.file.path, []).append(each)
    if not lost:
        yield Ok()
    for path, users in lost.items():
        names = " and ".join(dict.fromkeys(each.component for each in users))
        verb = "does" if len({each.component for each in users}) == 1 else "do"
        state = users[0].file.state
        summary = f"{names} {verb} not start any more: {path} ({users[0].flag}) {FILE_PROBLEMS[state]}"
        evidence = (*(f"{each.component} {each.flag}" for each in users), f"{path}: {state}")
        yield Found("critical", summary, evidence)


@check(
    "host.unit_damaged",
    headline="a systemd unit file is damaged",
    layer="kubelet",
    needs=("kubelet",),
    at_boot="stays",
    runbooks=("after-a-power-loss",),
    advice=Advice(
        "install the package of that unit again, or copy its file from a node with the same version",
        "systemctl cat kubelet {runtime_unit}",
    ),
)
def _units(node: Node, cluster: Cluster) -> Verdict:
    """A unit file of the kubelet or the container runtime is empty, which systemd takes for masked, or cut off.

    Repair: `unit_restore`: copies it from the other nodes if theirs are equal.
    """
    files = damaged_units(node, cluster)
    if not files:
        return Ok()
    summary = (
        "systemd cannot start a service as before, because its unit is damaged:"
        f" {briefly([file.path for file in files])}"
    )
    return Found("critical", summary, tuple(f"{file.path} {FILE_PROBLEMS[file.state]}" for file in files))
