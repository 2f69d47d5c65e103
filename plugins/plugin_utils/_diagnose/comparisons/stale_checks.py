"""Checks of what a comparison proves: a process has a stale view of the API, or of a file."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timezone

from ..._inspect.comparisons.views import Subject
from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..common.enumerations import briefly
from ..common.grouping import grouped
from ..common.shared_causes import KUBELET_CUT_OFF
from ..edits.components import RUNTIME
from ..views.comparisons import comparison_of, differences_of
from .files import held_files
from .hidden import STORE_HIDDEN, HiddenStore, hidden_stores, pods_without_container
from .occasions import may_have_gone_back
from .stale import break_for, described

__all__: list[str] = []

_UNCOMPARED = "nothing calls for a comparison"
_WENT_BACK = "etcd was restored from a snapshot, so its revision went back, and a watch waits for one of the future"
_OVERDUE = 60  # seconds in which a kubelet has long reported on a new pod


def _verdict(subject: Subject, name: str, harm: str, node: Node, cluster: Cluster, age: float | None) -> Verdict:
    """Judge the view of the process with this name, which has been running for `age` seconds."""
    made, since, now = (
        comparison_of(cluster, subject, node.name),
        break_for(cluster, node.name),
        cluster.now.timestamp(),
    )
    is_older = age is not None and since is not None and now - age <= since.at <= now  # unless a clock was wrong then
    has_reference = subject == "cache" or not any(differences_of(cluster, "cache", m.name) for m in cluster.masters)
    if made and made.differences and has_reference:
        evidence = (*described(subject, made), *([_WENT_BACK] if may_have_gone_back(cluster) else ()))
        summary = f"{name} of {node.name} does not see what the cluster has, so {harm}"
        pods = tuple(odd.thing.partition(" ")[0] for odd in made.differences if subject == "pods")
        return Found("critical", summary, evidence, settling=made.is_early and not is_older, explains=pods)
    if is_older and since:
        summary = f"{name} of {node.name} has not been restarted since etcd {since.event}, and may not see any change"
        at = datetime.fromtimestamp(since.at, timezone.utc)
        evidence = (f"etcd {since.event} at {at:%Y-%m-%d %H:%M} UTC, and clients from before do not follow it",)
        return Found("warning", summary, evidence)
    if made and made.unread:
        return CouldNotTell(f"the view of {name} could not be compared: {made.unread}")
    return Ok() if (made and made.compared) or (since and age is not None) else NotApplicable(_UNCOMPARED)


@check(
    "apiserver.cache_outdated",
    headline="the API server's cache does not follow etcd",
    on="masters",
    needs=("apiserver",),
    at_boot="cured",
    breaks=("start_pod", "service"),
    runbooks=("restore-a-snapshot-of-etcd",),
    advice=Advice("restart this API server while the others work"),
)
def _cache_outdated(node: Node, cluster: Cluster) -> Verdict:
    """The cache of kube-apiserver [does not follow](causes.md#comparisons) etcd, so its clients see no change.

    Repair: `component_restart`.
    """
    if cluster.would("component_restart", node.name):
        return Ok()
    return _verdict("cache", "kube-apiserver", "its clients do not either", node, cluster, None)


@check(
    "node.cache_outdated",
    headline="the kubelet's pods may differ from those in the API",
    layer="controllers",
    needs=("kubelet",),
    at_boot="may_pass",
    breaks=("start_pod@here",),
    explained_by=KUBELET_CUT_OFF,
    runbooks=("restore-a-snapshot-of-etcd",),
    advice=Advice(
        "compare the node's containers with its pods in the API, and restart its kubelet; that ends the pods "
        "which the API lacks",
        "{list_containers}",
    ),
)
def _kubelet_outdated(node: Node, cluster: Cluster) -> Verdict:
    """The pods of a kubelet [differ](causes.md#comparisons) from the API's. It is a warning if they do not differ yet,
    but the kubelet has been running since before a restore of etcd.

    Repair: `kubelet_relist`: restarts the kubelet; with consent if that ends a pod with data.
    """
    kubelet, seen = facts_of(node, KubeletFacts), node.seen("kubelet")
    if not kubelet.running:
        return NotApplicable("the kubelet is not running")
    age = (
        None
        if kubelet.active_for is None or seen is None
        else kubelet.active_for + (cluster.now - seen).total_seconds()
    )
    verdict = _verdict("pods", "the kubelet", "pods do not start or end there", node, cluster, age)
    if isinstance(verdict, NotApplicable | Ok) and age is None and break_for(cluster, node.name):
        return CouldNotTell("systemd does not report when the kubelet started")
    ignored = [pod.name for pod in kubelet.needs.pods.waiting if pod.status == "Pending" and pod.age > _OVERDUE]
    if isinstance(verdict, CouldNotTell) and ignored:
        return CouldNotTell(verdict.why, f"the kubelet has not reported on {briefly(ignored)}")
    return verdict


@check(
    "addon.proxy_outdated",
    headline="kube-proxy's rules may differ from the Services",
    layer="controllers",
    needs=("kubelet",),
    at_boot="cured",
    explained_by=(
        *("network.service_rules_missing", "addon.proxy_broken@any", "addon.proxy_server_unreachable@any"),
        *("pki.tokens_rejected@any", "rbac.kubeadm_object_missing@any", "rbac.bootstrap_object_missing@any"),
    ),
    breaks=("service@here", "dns@here"),
    runbooks=("restore-a-snapshot-of-etcd",),
    advice=Advice(
        "replace the pod of kube-proxy on this node",
        "kubectl -n kube-system get pods -o wide --field-selector spec.nodeName={node}",
    ),
)
def _proxy_outdated(node: Node, cluster: Cluster) -> Verdict:
    """The rules of kube-proxy [differ](causes.md#comparisons) from the API's Services and endpoints. It is a warning
    if they do not differ yet, but kube-proxy has been running since before a restore of etcd.

    Repair: `proxy_relist`: restarts kube-proxy; its rules stay meanwhile.
    """
    made = comparison_of(cluster, "services", node.name)
    age = made.age + (cluster.now - made.at).total_seconds() if made and made.age is not None else None
    return _verdict("services", "kube-proxy", "Services lead to earlier pods, or nowhere", node, cluster, age)


@check(
    "host.file_outdated",
    headline="a component still uses a file that was replaced or deleted",
    on="machines",
    needs=("host",),
    at_boot="cured",
    runbooks=("a-component-fails",),
    advice=Advice(
        "save what only the process still has open, put the files back, and restart it",
        "ls -l /proc/[0-9]*/fd 2>/dev/null | grep deleted",
    ),
)
def _file_outdated(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """A component fails because a file or directory that it has open was [replaced or deleted](causes.md#comparisons).

    Repair: `etcd_restart`, `component_restart`, `controller_restart` or `kubelet_relist`, if the paths of all that the
    component holds show a file.
    """
    made = comparison_of(cluster, "files", node.name)
    if made is None or made.unread:
        yield NotApplicable(made.unread if made else _UNCOMPARED)
        return
    blamed = grouped((file.component, file) for file in held_files(cluster, node.name) if file.error)
    for component, files in blamed.items():
        summary = f"{component} {'; it '.join(file.state for file in files)}"
        yield Found("critical", summary, tuple(dict.fromkeys(file.error for file in files)), about=component)
    if not blamed:
        yield Ok()


@check(
    "host.store_hidden",
    headline="a mount has changed below a running container runtime or kubelet",
    on="machines",
    needs=("host",),
    at_boot="may_pass",
    breaks=("start_pod@here",),
    runbooks=("a-file-system-is-not-mounted",),
    advice=(
        Advice("mount the same disk at {removed_mount} again", "lsblk -f; grep -F {removed_mount} /etc/fstab"),
        Advice(
            "unmount the empty disk from {empty_mount}; copy the store to that disk while the node is drained",
            "findmnt {empty_mount}; ls -la {empty_mount}",
        ),
        Advice(
            "make sure that {late_mount} has the right files, add RequiresMountsFor={late_mount} to {unit}.service, "
            "drain the node, and reboot it",
            "findmnt {late_mount}; ls -la {late_mount}; systemctl cat {unit}",
        ),
    ),
)
def _store_hidden(node: Node, cluster: Cluster) -> Iterator[Verdict]:
    """The directory of the container runtime or of the kubelet was
    [mounted or unmounted](causes.md#a-mount-hides-a-store) after that daemon had started.

    Repair: `runtime_reopen`, with consent: stops the node's pods and restarts the runtime. None for the kubelet.
    """
    made = comparison_of(cluster, "files", node.name)
    if made is None or made.unread:
        yield NotApplicable(made.unread if made else _UNCOMPARED)
        return
    stores = hidden_stores(cluster, node.name)
    for store in stores:
        placeholder = {"hidden": "late_mount", "empty": "empty_mount", "unmounted": "removed_mount"}[store.state]
        yield Found(
            "critical",
            _what_is_hidden(store),
            (f"{store.program} still has the earlier {store.path}",),
            cause=f"{STORE_HIDDEN}@{node.name}",
            about=store.component,
            explains=pods_without_container(node) if store.component == RUNTIME else (),
            values={placeholder: store.mount, "unit": store.program.replace("dockerd", "docker")},
        )
    if not stores:
        yield Ok()


def _what_is_hidden(store: HiddenStore) -> str:
    if store.component != RUNTIME:
        return f"{store.mount} was mounted after pods had started, and hides their volumes from the kubelet"
    if store.state == "unmounted":
        return f"{store.mount} was unmounted while {store.program} was running, so it sees only half of its store"
    disk = "a disk without a store" if store.state == "empty" else "a disk"
    return f"{disk} was mounted on {store.mount} after {store.program} had started, so it sees only half of its store"
