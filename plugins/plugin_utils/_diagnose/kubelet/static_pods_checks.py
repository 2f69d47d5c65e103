"""Checks of layer kubelet: whether the control plane runs from the manifests that it is meant to run from."""

from __future__ import annotations

from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Cluster, Node, facts_of
from ..common.advice import Advice
from ..common.checklist import Found, NotApplicable, Ok, Verdict, check
from ..views.static_pods import shadows

__all__: list[str] = []


@check(
    "kubelet.manifest_shadowed",
    headline="a component runs from a stray copy of its manifest",
    on="masters",
    needs=("kubelet",),
    at_boot="stays",
    runbooks=("static-pod-manifest-is-empty",),
    advice=Advice("compare the two manifests, and move the wrong one out of {manifests}", "ls -la {manifests}"),
)
def manifest_shadowed(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet runs a component from a copy of its manifest, such as `kube-apiserver.yaml.bak`.

    Repair: `manifest_copy_remove`: moves the copy to the run directory; with consent if the component runs.
    """
    if not facts_of(node, KubeletFacts).healthy:
        return NotApplicable("the kubelet does not run static pods")
    found = shadows(node)
    if not found:
        return Ok()
    names = " and ".join(f"{each.component} from {each.copies[-1].path.rpartition('/')[2]}" for each in found)
    evidence = tuple(
        f"{each.copies[-1].path} and {each.manifest.path} both define the pod {each.manifest.pod}" for each in found
    )
    return Found("critical", f"the kubelet runs {names}, and ignores the manifest", evidence)
