"""Checks of an upgrade that has stopped."""

from __future__ import annotations

from ...model import Cluster, Node
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..etcd.etcd_sources import is_restore_asked
from ..views.static_pods import own_manifests, tag_of, versions
from .fitting import is_etcd_too_old
from .going_back import earlier_tags, not_started
from .progress import FINISH, GO_BACK, facts_about, image_tag, next_command, upgrade_of
from .signs import at_work_on_masters, has_signs

__all__: list[str] = []

_RUNBOOKS = ("an-upgrade-stopped",)
_ADVICE = Advice("finish the upgrade with the command that the problem gives", "kubeadm version")


@check(
    "kubelet.upgrade_unfinished",
    headline="an upgrade has stopped halfway",
    on="masters",
    needs=("kubelet",),
    at_boot="risk",
    runbooks=_RUNBOOKS,
    advice=_ADVICE,
)
def upgrade_unfinished(node: Node, cluster: Cluster) -> Verdict:
    """`kubeadm upgrade` has begun on this node, does not run any more, and has left a manifest, `kubeadm-config`, the
    kubelet's configuration or kube-proxy in the old version. Critical if the new image is missing.

    Repair: `upgrade_finish` or `upgrade_undo`, each with consent. Reported only if an installer runs kubeadm.
    """
    if at_work_on_masters(cluster):
        return NotApplicable("an upgrade is running")
    upgrade, unstarted, own = upgrade_of(cluster), not_started(node, cluster), own_manifests(node)
    manifests = tuple(f"{pod.path}: {pod.image}" for pod in own.values())
    if upgrade is not None and node.name in upgrade.stopped:
        step = f"at {unstarted[0]}, whose new image is missing" if unstarted else upgrade.stopped[node.name]
        summary = f"an upgrade of {node.name} {upgrade.span} has stopped {step}"
        evidence = (*manifests, f"to finish it: {_way_on(node, next_command(node, cluster, upgrade))}")
        return Found("critical" if unstarted else "warning", summary, evidence)
    if unstarted == ("etcd",):
        span = f"from {earlier_tags(node, cluster)['etcd']} to {image_tag(own['etcd'].image)}"
        way_on = _way_on(node, "kubeadm upgrade apply VERSION, or kubeadm upgrade node if another node has finished")
        summary = f"an upgrade of etcd on {node.name} {span} has stopped"
        return Found("critical", summary, (*manifests, f"to finish it: {way_on}"))
    is_all_going_back = upgrade is not None and upgrade.due and GO_BACK in cluster.allow and is_restore_asked(cluster)
    if upgrade is not None and is_all_going_back and earlier_tags(node, cluster):
        return Found("warning", f"an upgrade {upgrade.span} has stopped after {node.name}", manifests)
    facts = facts_about(node)
    if facts.unread:
        return CouldNotTell(f"the versions of its programs could not be read: {facts.unread}")
    is_api_down = not any(master.apiserver is not None and master.apiserver.serves for master in cluster.masters)
    if upgrade is not None and not upgrade.configured and is_api_down and has_signs(cluster):
        return CouldNotTell("no API server tells the versions of kubeadm-config and of the add-ons")
    return Ok()


@check(
    "kubelet.manifests_outdated",
    headline="the control plane is older than on another node",
    on="masters",
    needs=("kubelet",),
    at_boot="stays",
    explained_by=("kubelet.upgrade_unfinished@any",),
    runbooks=_RUNBOOKS,
    advice=_ADVICE,
)
def manifests_outdated(node: Node, cluster: Cluster) -> Verdict:
    """An upgrade has not reached this control plane node, and nobody seems to go on with it: it has stopped on another
    node, a node has booted in the middle of it, a day has passed, or the run has the consent `upgrade.finish`.

    Repair: `upgrade_finish`, with consent, if kubeadm has begun the upgrade; otherwise reported with the command.
    """
    upgrade = upgrade_of(cluster)
    if upgrade is None or node.name not in upgrade.waiting or not upgrade.why_left:
        return Ok()
    if upgrade.stopped and upgrade.idle is None:
        return NotApplicable("nothing shows that kubeadm has set the newer image")
    if FINISH not in cluster.allow and any(not_started(cluster.node(host), cluster) for host in upgrade.stopped):
        return NotApplicable("the new version has not started where the upgrade has stopped")
    own = tag_of(min(versions(node).values(), default=upgrade.old))
    summary = f"the upgrade to {tag_of(upgrade.target)} has not reached the control plane of {node.name} ({own})"
    way_on = _way_on(node, next_command(node, cluster, upgrade))
    return Found("warning", summary, (upgrade.why_left, f"to upgrade it: {way_on}"))


@check(
    "etcd.older_than_data",
    headline="etcd is older than its data",
    layer="kubelet",
    on="masters",
    needs=("kubelet", "etcd"),
    at_boot="stays",
    runbooks=_RUNBOOKS,
    advice=Advice("give etcd the image that has written its data, in {manifests}", "ls -la {manifests}"),
)
def older_than_data(node: Node, cluster: Cluster) -> Verdict:
    """The manifest of etcd has an older version than its database, so etcd refuses to start. kubeadm leaves it so if it
    takes back an upgrade of etcd, because it does not restore the data.

    Repair: `manifest_restore` gives the manifest the newer image.
    """
    if not is_etcd_too_old(node):
        return Ok()
    manifest = own_manifests(node)["etcd"]
    summary = f"etcd {image_tag(manifest.image)} cannot start on data of etcd {facts_about(node).etcd_data}"
    return Found("critical", summary, (f"{manifest.path}: {manifest.image}",))


def _way_on(node: Node, command: str) -> str:
    installer = facts_about(node).installer
    return f"run the upgrade of {installer} again" if installer else command
