"""Repair manifest_copy_remove: when it is possible."""

from __future__ import annotations

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.apiserver import ApiserverFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.apiserver import asking_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.registry import (
    LATER,
    Planned,
    Refuse,
    StepKind,
    Undoing,
    register,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Finding, Node, facts_of

__all__: list[str] = []


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned:
    manifest = facts_of(node, ApiserverFacts).manifest
    pods = {each.path: each.pod for each in facts_of(node, KubeletFacts).pods}
    if manifest is None or not manifest.path.endswith("/kube-apiserver.yaml"):
        raise Refuse("it is unknown which file is the manifest and which the copy: move the copy out of that directory")
    if node.etcd is None or (node.etcd.here and not node.etcd.linearizable):
        raise Refuse(
            f"etcd on {node.name} is not known to answer, so kube-apiserver may exit with any manifest; {LATER}"
        )
    copies = [path for path, pod in pods.items() if pod == pods[manifest.path] and path != manifest.path]
    title = f"move {', '.join(copies)} out of the manifests directory"
    return Planned(title, {"manifest": manifest.path, "copies": copies, **asking_args(node)})


register(
    StepKind(
        "manifest_copy_remove",
        "apiserver",
        4,
        _plan,
        answers=("apiserver.manifest_shadowed",),
        scripts="api.sh manifest_copy_remove.sh",
        alone=True,
        undo=Undoing("never", "kube-apiserver would exit again; the copy is in the backup directory"),
        doc="""Move copies of the manifest of kube-apiserver out of the manifests directory.

The kubelet reads every file in that directory whose name does not start with a dot. Of two files for one pod, it runs the last one in
alphabetical order, which is usually the backup.

Only done if kube-apiserver exits although etcd answers. The copies are moved to the backup directory, and moved back if kube-apiserver
does not become ready with its manifest either.
""",
    )
)
