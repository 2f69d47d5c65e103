"""Repair kubelet_start, and the repairs of a stopped kubelet that are only applied if it can start afterwards."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from ..._diagnose.host.file_systems import FSCK, stopped_by_corruption
from ..._diagnose.kubelet.kubelet_exit import needed_to_start, rejected_setting
from ..._diagnose.node_gates import clock_problem
from ..._diagnose.nodes.node_names import may_be_taken, reported_names
from ..._diagnose.pods.pod_needs import damaged_units, is_local_unit
from ..._diagnose.runtime.runtime_data import corruption
from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Finding, Node, facts_of
from ..apiserver.apiserver_plan import loopback
from ..etcd.etcd_start import start_args, start_problem, unheld
from ..registry import Plan, Planned, Refuse, guarded
from ..runtime.runtime_plan import plan_database
from .certificates.kubelet_credential import plan_credential
from .host_name import plan_host_name
from .kubelet import plan_config, plan_kubeconfig
from .kubelet_checkpoint import plan_checkpoint
from .kubelet_flags import plan_cgroup, plan_flags
from .kubelet_flags_file import plan_flags_file

__all__ = ["NO_RESTART", "by_credential", "moved", "plan_own_start", "plan_start", "together"]

NO_RESTART = "the kubelet is running, but could not start again after this repair"


def plan_start(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    """Plan to start the kubelet. Refuse if that is unsafe or futile, or if a repair that it needs is refused."""
    kubelet = facts_of(node, KubeletFacts)
    damaged = (f for f in damaged_units(node, cluster) if f.state != "empty" or not is_local_unit(f.path))
    if units := [file.path for file in damaged if "/kubelet.service" in file.path]:
        raise Refuse(f"{units[0]} is damaged, so the kubelet would start with the wrong flags", later=True)
    if stopped := sorted({"kubelet", "runtime"} & set(stopped_by_corruption(node))):
        raise Refuse(f"the {stopped[0]} exits because a file system is corrupted: {FSCK}")
    if kubelet.load == "masked":
        raise Refuse("kubelet.service is masked, so it is not started: run systemctl unmask kubelet to allow it")
    if kubelet.standalone:
        raise Refuse(
            "the kubelet would start without the cluster, and stop all pods: restore its drop-in 10-kubeadm.conf first"
        )
    if node.is_master and node.etcd is None:
        why = node.sections.get("etcd", "not requested")
        raise Refuse(f"the kubelet would start etcd, whose data could not be inspected ({why})", later=True)
    if problem := start_problem(node, cluster):
        raise Refuse(problem)
    if setting := rejected_setting(kubelet):
        raise Refuse(f"the kubelet exits immediately with its configuration: {setting}. Correct it first")
    for kind in (*(["runtime_database"] if corruption(node) else []), *needed_to_start(node, cluster)):
        if kind == "kubelet_flags" and kubelet.active == "inactive":
            continue  # a run that was interrupted may have repaired its flags since it logged that
        try:
            if kind == "kubelet_credential" and (why := clock_problem(node, cluster)):
                raise Refuse(why)
            _STOPPED[kind](node, cluster, ())
        except Refuse as no:
            raise no.after(f"the kubelet cannot start before {kind} is applied, which is refused") from None
    disabled = kubelet.enabled == "disabled"
    args = {"manifests": kubelet.manifests, "healthz": kubelet.healthz_at, "dead_etcd": _dead_etcd(node)}
    args |= start_args(node, cluster)
    title = "enable and start the kubelet" if disabled else "start the kubelet"
    if args["etcd_overdue"]:
        title = "stop the kube-apiserver that keeps the kubelet from starting etcd, and restart the kubelet"
    return Planned(title, args)


def _dead_etcd(node: Node) -> str:
    """Return the client port of the node's etcd if it is known to be down while its API server still runs, else "".

    Only an API server without other etcd endpoints counts. It would block the kubelet.
    """
    etcd, api = node.etcd, node.apiserver
    if etcd is None or etcd.manifest is None or etcd.listening is not False or api is None or not api.started:
        return ""
    port = etcd.endpoint.rstrip("/").rpartition(":")[2]
    own = {*etcd.client_urls, etcd.endpoint}
    alone = all(server.rstrip("/") in own or loopback(server) for server in api.etcd_servers)
    return port if alone and len(api.etcd_servers) == 1 and port.isdigit() else ""


def plan_own_start(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    """Plan the kubelet's start, but refuse under another host's name: both would overwrite the same pods and status."""
    for name in reported_names(node):
        if why := may_be_taken(node, name, cluster):
            raise Refuse(f"the kubelet would register as {name}, but {why}")
    return plan_start(node, cluster, findings)


def moved(key: str) -> Callable[[Node, Mapping[str, Any]], list[str]]:
    """Return a function that lists the files that a step moves or overwrites: the paths in its argument `key`."""
    return lambda node, args: [str(p) for p in (args[key] if isinstance(args[key], list) else [args[key]])]


def by_credential(node: Node, args: Mapping[str, Any]) -> list[str]:
    """List the files that kubelet_credential replaces: leaked credentials, the link, and a kubeconfig without it."""
    kubelet = facts_of(node, KubeletFacts)
    renamed = [str(args["kubeconfig"])] if kubelet.kubeconfig_cert not in ("", kubelet.current_pem) else []
    return [*moved("admin_paths")(node, args), kubelet.current_pem, *renamed]


_CONFIG, _CHECKPOINT = moved("path"), moved("paths")
# Repairs that are applied while the kubelet is stopped.
_STOPPED: dict[str, Plan] = {
    "runtime_database": plan_database,
    "kubelet_flags": plan_flags,
    "kubelet_cgroup": plan_cgroup,
    "host_name": plan_host_name,
    "kubelet_config": guarded(plan_config, _CONFIG),
    "kubelet_flags_file": guarded(plan_flags_file, _CONFIG),
    "kubelet_kubeconfig": guarded(plan_kubeconfig, _CONFIG),
    "kubelet_credential": guarded(plan_credential, by_credential),
    "kubelet_checkpoint": guarded(plan_checkpoint, _CHECKPOINT),
}


def together(own: str) -> Plan:
    """Return the plan function of the kind `own`, made to refuse if the kubelet could not start afterwards.

    So a running kubelet is not stopped in vain, and a stopped one is not partially repaired.
    """

    def decide(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
        decided = _STOPPED[own](node, cluster, findings)
        if start := _refused_start(node, cluster):
            raise start
        return replace(decided, args={**decided.args, "unheld": unheld(node, cluster)})

    return decide


def _refused_start(node: Node, cluster: Cluster) -> Refuse | None:
    try:
        plan_own_start(node, cluster, ())
    except Refuse as no:
        why = NO_RESTART if facts_of(node, KubeletFacts).healthy else "the kubelet could not start after this repair"
        return no.after(why)
    return None
