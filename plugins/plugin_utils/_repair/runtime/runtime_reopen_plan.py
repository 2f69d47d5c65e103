"""Plans the restart of a container runtime whose store a later mount has hidden."""

from __future__ import annotations

from dataclasses import replace

from ..._diagnose.common.enumerations import briefly
from ..._diagnose.comparisons.hidden import REOPEN, STORE_HIDDEN, HiddenStore, hidden_stores
from ..._diagnose.edits.components import RUNTIME, is_running
from ..._diagnose.host.volumes import is_reporting
from ..._diagnose.views.static_pods import own_manifests, running
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.runtime.runtime import RuntimeFacts
from ...model import Choice, Cluster, Finding, Node, facts_of
from ..consents import to_apply
from ..effects import with_needs, with_running_runtime
from ..guards.etcd_start import unheld
from ..registry import Case, Conditions, Planned, Refuse, Restarts, StepKind, Undoing, Visits

__all__ = ["ReopenArgs"]


class ReopenArgs(Conditions):
    unit: str
    mount: str


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ReopenArgs]:
    runtime, stores = facts_of(node, RuntimeFacts), hidden_stores(cluster, node.name)
    store = next(store for store in stores if store.component == RUNTIME)
    _check(node, runtime.unit, stores)
    if store.pods:
        _check_return(node, cluster, store)
    title = f"restart {runtime.unit}, so that it opens the store on the mount at {store.mount}"
    if store.pods:
        title = f"stop all pods of the node ({briefly(store.pods)}), and {title}"
    args = ReopenArgs(unit=runtime.unit, mount=store.mount, unheld=unheld(node, cluster), working=bool(store.pods))
    sh = {
        "runtime": runtime.kind,
        "socket": "" if runtime.shim else runtime.socket,
        "healthz": facts_of(node, KubeletFacts).healthz_at,
        "pods": list(store.pods),
    }
    return Planned(
        title, args, to_apply(REOPEN), sh=sh, covers=(store.mount, *store.pods), choices=(_choice(title, store),)
    )


def _check(node: Node, unit: str, stores: tuple[HiddenStore, ...]) -> None:
    """Raise Refuse if the restart would leave the node worse."""
    for store in stores:
        reboot = f"add RequiresMountsFor={store.mount} to {unit}.service, drain the node, and reboot it"
        if store.component != RUNTIME:
            raise Refuse(f"the kubelet's directory is hidden, too, so restarted pods would get other volumes: {reboot}")
        if store.state == "empty":
            raise Refuse(
                f"the mount at {store.mount} has no store, so {unit} would lose all images and containers by a "
                "restart: unmount that disk, and copy the store to it while the node is drained"
            )
        if store.state == "unmounted":
            raise Refuse(f"{unit} would lose its store by a restart: mount the same disk at {store.mount} again")
        if vital := sorted({"etcd", "kube-apiserver"} & running(node) & own_manifests(node).keys()):
            raise Refuse(f"{' and '.join(vital)} would be stopped, and the mounted store may lack the image: {reboot}")


def _check_return(node: Node, cluster: Cluster, store: HiddenStore) -> None:
    """Raise Refuse if the stopped pods would stay down. A restarted kubelet only knows them from an API server."""
    # No API server may come back until this node can start its etcd or kube-apiserver.
    has_control_plane = bool({"etcd", "kube-apiserver"} & own_manifests(node).keys())
    if not is_running(node, "kubelet"):
        why = "the kubelet does not run"
    elif not has_control_plane and not is_reporting(node, cluster):
        why = "no API server shows this node as Ready"
    else:
        return
    raise Refuse(
        f"nothing would start {briefly(store.pods)} again, because {why}. Repair that first; or, if these pods may "
        f"stay down, add RequiresMountsFor={store.mount} to the runtime's unit, and reboot the node",
        later=True,
    )


def _choice(title: str, store: HiddenStore) -> Choice:
    loses = ["the use of the images that only the hidden store has"]
    risks = ["the mounted store may lack images, or layers that the runtime has deleted from it"]
    if store.pods:
        loses.insert(0, f"the containers of {', '.join(store.pods)}, and what they have written outside of volumes")
        risks.insert(0, "these pods are down until the kubelet has started them again; they get 30 seconds to end")
    return Choice(
        title,
        is_proposed=True,
        consent=to_apply(REOPEN),
        loses=tuple(loses),
        keeps=(
            f"the hidden files below {store.mount}",
            "all volumes" if store.pods else "all pods, because none of them runs now",
        ),
        risks=tuple(risks),
        leaves=(f"add RequiresMountsFor={store.mount} to the runtime's unit, or the next boot may repeat this",),
    )


def _effect(node: Node, args: ReopenArgs) -> Node:
    runtime = replace(facts_of(node, RuntimeFacts), crashes=(), lost_images=False, plane_images=None)
    return with_running_runtime(with_needs(replace(node, runtime=runtime), absent_images=()))


StepKind[ReopenArgs](
    "runtime_reopen",
    "runtime",
    1,
    _plan,
    _effect,
    answers=(Case(STORE_HIDDEN, when=lambda finding, node, cluster: finding.about == RUNTIME),),
    apply="runtime_reopen_apply.py",
    precheck="runtime_reopen.sh",
    alone=True,
    restarts=Restarts(lambda args: (RUNTIME, "kubelet")),
    visits=Visits(own=("kubelet", "etcd", "apiserver", "controllers")),
    undo=Undoing("never", "the containers of today are in the mounted store"),
    doc="""Restart a container runtime whose store was mounted after its start.

Stops the kubelet and all containers of its pods, because the database on the mount does not know them. Then restarts
containerd, Docker or CRI-O, starts the kubelet, and waits until the pods no longer fail. The hidden files stay.

Refused if the mount has no store or was removed, if the kubelet's directory is hidden, too, or if the runtime runs
etcd, kube-apiserver, or containers that are not those of Kubernetes.

Running pods are not stopped if the kubelet is down, if a worker is not Ready, if a pod has a grace period of over 30
seconds, or if the node has a CSI or network volume.

Needs the consent C(repair.apply=runtime_reopen).
""",
).register()
