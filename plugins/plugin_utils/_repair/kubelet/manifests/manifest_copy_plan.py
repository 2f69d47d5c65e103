"""Repair manifest_copy_remove: the control plane is to run from the right files."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, NotRequired, TypedDict

from ...._diagnose.upgrade.fitting import oldest_versions, why_image_too_old
from ...._diagnose.views.static_pods import Shadow, running, shadows
from ...._diagnose.views.working_apiservers import is_serving
from ...._inspect.kubelet.kubelet import KubeletFacts
from ....model import Cluster, Finding, Node, facts_of
from ...clients.api_access import asking_args
from ...clients.etcd_args import member_of, voter_args
from ...file_change import moved_away
from ...guards.last_keys import refuse_if_last_keys
from ...guards.quorum_args import Quorum, quorum_args
from ...primitives.restart_component.restart_args import kubelet_reset_args
from ...registry import Conditions, Planned, Refuse, Restarts, StepKind, Undoing, with_sh

__all__ = ["ShadowArgs"]

_SHADOWED = "kubelet.manifest_shadowed"  # the finding, and its consent


class _ShadowedPod(TypedDict):
    component: str
    manifest: str
    copies: list[str]
    quorum: NotRequired[Quorum]


class ShadowArgs(Conditions):
    pods: list[_ShadowedPod]


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ShadowArgs]:
    found, oldest = shadows(node), oldest_versions(node, cluster)
    for shadow in found:
        own = shadow.manifest
        if own.image != shadow.copies[-1].image and (why := why_image_too_old(shadow.component, own.image, oldest)):
            raise Refuse(f"in {own.path}, {why}: move the wrong file away yourself")
    pods = [
        with_sh(
            _ShadowedPod(component=each.component, manifest=each.manifest.path, copies=[c.path for c in each.copies]),
            _etcd_args(each, node, cluster) if each.component == "etcd" else {},
        )
        for each in found
    ]
    names = {each.component for each in found}
    if "etcd" not in names and (node.etcd is None or (node.etcd.here and not node.etcd.linearizable)):
        raise Refuse(
            f"etcd on {node.name} is not known to answer, so a component may exit with any manifest", later=True
        )
    if (working := sorted(names & running(node))) and _SHADOWED not in cluster.allow:
        why = (
            f"{' and '.join(working)} would be restarted with a manifest that has never been in effect:"
            " compare the files first"
        )
        raise Refuse(why, _SHADOWED, covers=working)
    if "kube-apiserver" in names:
        refuse_if_last_keys(node, cluster)
    title = f"move {', '.join(copy.path for each in found for copy in each.copies)} out of the manifests directory"
    is_working = is_serving(node, cluster)
    return Planned(
        title, {"pods": pods, "working": is_working}, sh={**asking_args(node), **kubelet_reset_args(node, cluster)}
    )


def _etcd_args(shadow: Shadow, node: Node, cluster: Cluster) -> dict[str, Any]:
    """Return the arguments for restarting etcd. Refuse if the manifest would change its data, version or cluster.

    After a restore by hand, the manifest often names another data directory than its backup.
    """
    own, running = shadow.manifest, shadow.copies[-1]
    if (own.image, own.mounts, own.paths) != (running.image, running.mounts, running.paths):
        raise Refuse(
            f"etcd would get other data or another version than with {running.path}: move the wrong file away yourself"
        )
    facts = member_of(node)
    if facts.manifest is not None and "force-new-cluster" in facts.manifest.content:
        raise Refuse(f"with --force-new-cluster in {own.path}, etcd would start a cluster of its own: remove that flag")
    return {"voter": facts.endpoint, **voter_args(node), **quorum_args(node, cluster)}


def _effect(node: Node, args: ShadowArgs) -> Node:
    kubelet, gone = facts_of(node, KubeletFacts), {path for each in args["pods"] for path in each["copies"]}
    return replace(node, kubelet=replace(kubelet, pods=tuple(pod for pod in kubelet.pods if pod.path not in gone)))


StepKind[ShadowArgs](
    "manifest_copy_remove",
    "apiserver",
    4,
    _plan,
    _effect,
    answers=("kubelet.manifest_shadowed",),
    apply="manifest_copy_remove_apply.py",
    limit=900,
    alone=True,
    restarts=Restarts(lambda args: [each["component"] for each in args["pods"]]),
    free="moves a copy of kubeadm's manifest away that no component runs from",
    files=lambda args: moved_away(path for pod in args["pods"] for path in pod["copies"]),
    undo=Undoing("never", "the kubelet would run the copy again; it is in the run directory"),
    doc="""Move copies of the manifests of the control plane out of the manifests directory.

The kubelet reads every file in that directory whose name does not start with a dot. Of two files for one pod, it runs
the last one in alphabetical order, which is usually the backup.

The copies are moved to the run directory, one component and one node at a time, and moved back if the component does
not work with its manifest. For etcd, the others must have a quorum without this member, and both files must name the
same data and image.

If the component runs from the copy, this needs the consent C(kubelet.manifest_shadowed): changes that were made long
ago take effect.
""",
).register()
