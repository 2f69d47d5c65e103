"""Checks of what all pods need besides the control plane: name resolution, services and the pods' network."""

from __future__ import annotations

from collections.abc import Iterator

from ...model import Cluster, Node
from ..common.advice import READ_ERROR_AND_EVENTS, READ_POD_EVENTS, Advice
from ..common.checklist import CouldNotTell, FindingType, Found, NotApplicable, Ok, Verdict, check
from ..common.unfinished import OF_ADDONS, marks, outdated_pods, unfinished
from ..logs.errors import Refused, Unreachable
from ..logs.logged_errors import LoggedError, errors_of
from ..views.leases import heartbeats
from ..views.lists import why_unlisted
from ..views.rbac import reporting_master, started_empty
from ..views.witnesses import witnesses
from ..views.working_apiservers import serving
from ..workloads.addons import ESSENTIAL, deleted, doubt, is_settled, without_workload
from .faults import cause_of, fatal_error, last_words

__all__: list[str] = []


_NO_PODS = (
    *("runtime.image_missing@any", "kubelet.resolver_missing@any", "kubelet.network_plugin_missing@any"),
    *("kubelet.pods_stuck@any", "node.essential_pod_down@any"),
    *("network.config_wrong@any", "network.plugin_removed@any", "addon.proxy_broken@any", "addon.network_broken@any"),
)


def _reporter(cluster: Cluster) -> Node | None:
    """Return the first master that could list the workloads of kube-system."""
    return next(
        (n for n in witnesses(cluster) if n.controllers is not None and n.controllers.workloads is not None), None
    )


@check(
    "addon.not_ready",
    headline="an add-on has no ready pod",
    layer="controllers",
    on="masters",
    needs=("controllers",),
    at_boot="stays",
    reported_by=_reporter,
    explained_by=(
        "host.ip_forward_off@any",
        "network.packets_lost@any",
        "runtime.down@any",
        "node.not_ready@any",
        *("node.none_schedulable@any", "controllers.pods_denied@any"),
        "apiserver.admission_failing@any",
        *_NO_PODS,
    ),
    runbooks=("an-add-on-fails",),
    advice=(
        Advice(
            "remove the cause of the error that the problem quotes, or of the events of its pods",
            "kubectl -n kube-system describe {workload}; kubectl -n kube-system get pods -o wide",
        ),
        READ_ERROR_AND_EVENTS,
    ),
    why_manual="nothing shows a setting that has worked before",
    also=(
        FindingType(
            "addon.missing",
            headline="CoreDNS or kube-proxy was deleted",
            at_boot="stays",
            runbooks=("an-add-on-fails",),
            advice=(
                Advice(
                    "let your installer create {about} again, or create the missing objects as the problem says",
                    "kubectl -n kube-system get deployments,daemonsets,configmaps,services",
                ),
                READ_POD_EVENTS,
            ),
        ),
    ),
)
def _addons(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A workload of kube-system has no ready pod, five minutes after the control plane started. Critical for CoreDNS
    and kube-proxy.

    Repair: repair its cause; otherwise reported with the last words of a pod.

    `addon.missing`: CoreDNS or kube-proxy was deleted. A warning if its ConfigMap was deleted, too.

    Repair: `addon_restore`, with consent: kubeadm creates it again; its ConfigMap is kept.
    """
    workloads = node.controllers.workloads if node.controllers is not None else None
    if why := why_unlisted(cluster, "workloads") or why_unlisted(cluster, "nodes"):
        yield CouldNotTell(why)
        return
    if heartbeats(cluster) is None:
        yield NotApplicable("no API server can be asked")  # reported elsewhere
        return
    if workloads is None:
        yield CouldNotTell("Deployments and DaemonSets in kube-system could not be listed")
        return
    gone = [] if started_empty(cluster) else deleted(node, cluster)  # etcd.cluster_empty is about all objects
    names = without_workload(node) if reporting_master(cluster) is None and node.sections.get("rbac") else []
    if names:
        yield CouldNotTell(
            f"there is no {' or '.join(names)}, and the ConfigMaps and roles that tell whether there "
            "was could not be read"
        )
    idle = [each for each in workloads if each.wanted and not each.ready]
    silent = [each for each in idle if is_settled(cluster) or cause_of(cluster, f"kube-system/{each.name}")]
    if young := [each.name for each in idle if each not in silent and each.name in ESSENTIAL]:
        why = f"not proven yet: no pod of {' or '.join(young)} is ready"
        yield CouldNotTell(why, vital=f"until one is, {ESSENTIAL[young[0]]}")
    elif not gone and not silent and not names:
        yield Ok()
    for name in gone:
        unsure = doubt(name, cluster)
        again = (
            "by hand, only create the objects that are missing, because kubeadm would overwrite your settings. From "
            "1.25 on, this prints them on a control plane node: kubectl -n kube-system get configmap kubeadm-config "
            f"-o jsonpath={{.data.ClusterConfiguration}} | kubeadm init phase addon {name} --config /dev/stdin "
            "--print-manifest"
        )
        yield Found(
            "warning" if unsure else "critical",
            f"{name} was deleted, so {ESSENTIAL[name]}{f', unless {unsure}' if unsure else ''}",
            (again,),
            code="addon.missing",
            about=name,
        )
    for each in silent:
        effect = f", so {ESSENTIAL[each.name]}" if each.name in ESSENTIAL else ""
        yield Found(
            "critical" if effect else "warning",
            f"no pod of {each.name} is ready{effect}",
            (
                f"{each.kind} kube-system/{each.name}: "
                f"0 of {each.wanted} pods are ready (kubectl -n kube-system describe pods)",
                *last_words(cluster, f"kube-system/{each.name}"),
            ),
            cause=cause_of(cluster, f"kube-system/{each.name}"),
            about=each.name,
            object=f"{each.kind.lower()}/kube-system/{each.name}",
            reason=fatal_error(cluster, f"kube-system/{each.name}"),
            values={"workload": f"{each.kind.lower()}/{each.name}"},
        )


def _turned_away(master: Node, cluster: Cluster) -> list[LoggedError]:
    """Return kube-proxy's errors about the server in its ConfigMap, on nodes whose kubelets report through another one.

    That server may work from the master that has tried it, as 127.0.0.1 does, or lack this name in its certificate.
    """
    server, beats = master.controllers.proxy_server if master.controllers is not None else "", heartbeats(cluster)
    found = []
    for each in errors_of(cluster, "kube-system/kube-proxy") if server and beats else ():
        node = cluster.node(each.host)
        has_other = node.kubelet is not None and server not in node.kubelet.kubeconfig_server
        is_about_it = isinstance(each.error, Unreachable) or (isinstance(each.error, Refused) and each.error.name)
        if is_about_it and f"//{server}" in each.line and has_other and beats and (p := beats.node(node)) and p.fresh:
            found += [] if each.is_young and isinstance(each.error, Unreachable) else [each]
    return found


def _proxy_reporter(cluster: Cluster) -> Node | None:
    masters = (n for n in cluster.masters if n.controllers and (n.controllers.unreached or _turned_away(n, cluster)))
    return next(masters, None)


@check(
    "addon.proxy_server_unreachable",
    headline="kube-proxy cannot reach the API server",
    layer="controllers",
    on="masters",
    needs=("controllers",),
    at_boot="stays",
    reported_by=_proxy_reporter,
    explained_by=(
        "addon.change_unfinished@any",
        "host.address_changed@master",
        "kubelet.endpoint_unreachable@any",
        "network.blocked@any",
        "host.balancer_stopped@any",
    ),
    runbooks=("an-add-on-fails",),
    advice=Advice(
        "give kube-proxy the address of a working API server in its ConfigMap, and replace its pods",
        "kubectl -n kube-system get configmap kube-proxy -o yaml | grep server:",
    ),
)
def _proxy(node: Node, cluster: Cluster) -> Verdict:
    """kube-proxy cannot reach or verify the API server in its ConfigMap, so Services route to old pods.

    Repair: `proxy_server`, with consent: sets the server of the kubelets, and restarts its pods.
    """
    facts = node.controllers
    failed = [f"{node.name} to {to.at}: {to.how}" for to in (facts.unreached if facts is not None else ()) if to.how]
    logged = [f"{each.pod} on {each.host}: {each.said}" for each in _turned_away(node, cluster)]
    failed += logged
    if facts is not None and serving(cluster) and (why := facts.unread.get("workloads" if failed else "proxy")):
        return CouldNotTell(f"the {'DaemonSet' if failed else 'ConfigMap'} of kube-proxy could not be read: {why}")
    if facts is None or not failed or not serving(cluster):
        return Ok()
    if not any(each.name == "kube-proxy" and each.wanted for each in facts.workloads or ()):
        return NotApplicable("kube-proxy does not run in this cluster, although its ConfigMap is there")
    kubelets = dict.fromkeys(n.kubelet.kubeconfig_server for n in cluster.nodes if n.kubelet is not None)
    right = next((server for server in kubelets if server and facts.proxy_server not in server), "the API server")
    others = [n for n in cluster.masters if n.controllers is not None and n.controllers.proxy_server]
    return Found(
        "critical" if logged or all(n.controllers and n.controllers.unreached for n in others) else "warning",
        f"kube-proxy cannot reach the API server at {facts.proxy_server}, "
        "so services route to pods that no longer exist",
        (
            failed[0],
            f"correct the server in it: kubectl -n kube-system edit configmap kube-proxy ({right})",
            "then restart its pods: kubectl -n kube-system rollout restart daemonset kube-proxy",
        ),
    )


@check(
    "addon.repair_unfinished",
    headline="the repair of an add-on was interrupted",
    layer="controllers",
    on="masters",
    needs=("host",),
    at_boot="stays",
    advice=READ_ERROR_AND_EVENTS,
)
def _unfinished(node: Node, cluster: Cluster) -> list[Verdict]:
    """A repair of CoreDNS or kube-proxy was interrupted.

    Repair: `addon_finish`, with consent.
    """
    return [
        Found(
            "warning",
            f"{OF_ADDONS[each.name]}, because run {each.run} did not finish its repair",
            (f"if you have corrected that yourself, remove {each.path} on {node.name}",),
        )
        for each in unfinished(node, cluster, OF_ADDONS)
    ] or [Ok()]


def _follower(cluster: Cluster) -> Node | None:
    """Return the master that reports an unfinished change, preferring a working API server; None without marks."""
    marked = [master for master in cluster.masters if marks(master)]
    return next(iter((*serving(cluster), *marked)), None) if marked else None


@check(
    "addon.change_unfinished",
    headline="pods or ConfigMaps still have a replaced CA or address",
    layer="controllers",
    on="masters",
    needs=("host",),
    at_boot="stays",
    reported_by=_follower,
    advice=Advice("finish the change on all nodes", "ls /var/lib/kuberevive/*/unfinished-*"),
)
def _not_followed(node: Node, cluster: Cluster) -> Verdict:
    """ConfigMaps, tokens and running pods still have a CA or address that a run has replaced.

    Repair: `addon_follow`, with the consent of that change, and `addon.replace_pods` for the pods that it lists.
    """
    found = [(master.name, each) for master in cluster.masters for each in marks(master)]
    if not found or cluster.locked_by is not None or cluster.would("addon_follow"):
        return Ok()
    pods = [outdated_pods(each.name) for __, each in found]
    what = " and ".join(sorted({"address" if scope == "proxy" else "CA" for scope, __ in pods}))
    who = "pods" if all(before for __, before in pods) else "ConfigMaps and pods"
    evidence = tuple(
        f"if you have corrected that yourself, remove {each.path} on {host}" for host, each in found if each.path
    )
    return Found("warning", f"{who} may still have the earlier {what} of the API server", evidence)
