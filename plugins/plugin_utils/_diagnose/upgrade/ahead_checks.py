"""Checks of the versions of the kubelet and containerd, which an unattended update may have moved ahead."""

from __future__ import annotations

from ...model import Cluster, Node, Severity
from ..common.advice import Advice
from ..common.checklist import CouldNotTell, Found, NotApplicable, Ok, Verdict, check
from ..views.leases import kubelet_version
from .ahead_install import installation, origins
from .ahead_misfits import KUBELET_AHEAD, RUNTIME_UNFIT, Misfit, control_plane_version, hosts_to_read, misfit_of

__all__: list[str] = []


def _found(severity: Severity, node: Node, misfit: Misfit) -> Found:
    advice = installation(node, misfit)
    remedy = (advice.text, f"on {node.name}: {advice.command}") if advice else ("install a version that fits",)
    evidence = (*misfit.errors, *origins(node, misfit), *remedy)
    # Nodes that need different commands are separate problems, so that the report shows each command.
    return Found(severity, misfit.summary, evidence, explains=misfit.pods, fault=advice.command if advice else "")


@check(
    "kubelet.version_too_new",
    headline="the kubelet is newer than the API server",
    needs=("kubelet",),
    at_boot="risk",
    runbooks=("kubelet-does-not-start-after-a-reboot",),
    advice=Advice("install the kubelet of the control plane's version, and hold its package", "kubelet --version"),
    why_manual="Kuberevive installs no packages",
)
def _kubelet_ahead(node: Node, cluster: Cluster) -> Verdict:
    """The kubelet, running or on the disk, has a higher minor version than every API server, which is unsupported.

    Repair: reported only, with the command that installs and holds the version that fits.
    """
    if misfit := misfit_of(cluster, node.name, KUBELET_AHEAD):
        return _found("warning", node, misfit)
    if not control_plane_version(cluster) or not kubelet_version(node, cluster):
        return NotApplicable("the versions of the kubelet and of the control plane are not both known")
    return Ok()


@check(
    "runtime.version_unfit",
    headline="the version of containerd does not fit the kubelet, its configuration or the images",
    layer="kubelet",
    needs=("runtime", "kubelet"),
    at_boot="stays",
    runbooks=("kubelet-does-not-start-after-a-reboot",),
    advice=Advice("install a containerd that fits the kubelet, and hold its package", "containerd --version"),
    why_manual="Kuberevive installs no packages",
)
def _runtime_unfit(node: Node, cluster: Cluster) -> Verdict:
    """containerd and the kubelet share no version of CRI, or an updated containerd rejects its old configuration or
    images of schema 1.

    Repair: reported only, with the command that installs and holds the version that fits.
    """
    if misfit := misfit_of(cluster, node.name, RUNTIME_UNFIT):
        # Today, what follows from the misfit decides how grave it is.
        return _found("critical" if misfit.stops_node and cluster.asks_next_boot else "warning", node, misfit)
    if node.programs is not None and node.programs.why and node.name in hosts_to_read(cluster):
        return CouldNotTell(f"the versions of its programs could not be read: {node.programs.why}")
    return Ok()
