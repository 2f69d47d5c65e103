"""Plans to replace a runtime's damaged database, which must be possible before its kubelet starts. Pure."""

from __future__ import annotations

from ..._diagnose.common.enumerations import briefly
from ..._diagnose.common.named import values_of
from ..._diagnose.runtime.runtime_data import corruption
from ..._diagnose.views.node_names import reported_names
from ..._diagnose.workloads.pod_needs import image_donors
from ..._inspect.pods.pod_needs import PodNeeds
from ..._inspect.records import FileFact
from ..._inspect.runtime.runtime import RuntimeFacts
from ...model import Choice, Cluster, Finding, Node, facts_of
from ..registry import Planned, Refuse
from ..transfer.image_args import DatabaseArgs

__all__ = ["plan_database"]

_DATABASE = "runtime.database_corrupted"  # a consent


def _discards_layers(config: FileFact | None) -> bool:
    """Return whether containerd cannot export the images that it has pulled."""
    return config is not None and "true" in values_of(config.content, "discard_unpacked_layers")


def _images_of_pods(node: Node, cluster: Cluster) -> list[str]:
    """Return the images of the node's pods, as far as the workloads that do not run show them."""
    workloads = cluster.applications.workloads if cluster.applications is not None else ()
    names = reported_names(node)
    pods = (pod for workload in workloads for pod in workload.pods if pod.node in names)
    return sorted({container.image for pod in pods for container in pod.containers if container.image})


def _ask_for_loss(node: Node, images: list[str]) -> Refuse:
    """Return the question whether the runtime may start without its images."""
    role = "control plane node" if node.is_master else "worker"
    reason = (
        f"no other {role} of this run can supply its images: make sure that this node reaches a registry, "
        "and allow this repair"
    )
    examples = f"; its pods need {briefly(images)}" if images else ""
    choice = Choice(
        "",  # the terms of the consent say what the repair does
        is_proposed=True,
        loses=(f"each image of {node.name} that no other node and no registry has{examples}",),
    )
    return Refuse(reason, _DATABASE, covers=(reason,), choices=(choice,))


def plan_database(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[DatabaseArgs]:
    """Plan runtime_database. Ask for consent if images would be lost that no other node can supply."""
    facts, found = facts_of(node, RuntimeFacts), corruption(node)
    if found is None:
        raise ValueError(f"no database of {node.name} is corrupted")
    peers = image_donors(node, cluster)
    configs = (facts_of(n, RuntimeFacts).config for n in map(cluster.node, peers) if n.is_master == node.is_master)
    supplied = any(not _discards_layers(config) for config in configs)
    # A containerd that answers can export its own images: their packed layers are in another directory.
    keeps = found.has_lost_layers and not _discards_layers(facts.config)
    loses_images = not (keeps or found.is_of_records) and (facts.kind == "containerd" or "image" in found.part)
    of_pods = _images_of_pods(node, cluster)
    if loses_images and not supplied and _DATABASE not in cluster.allow:
        raise _ask_for_loss(node, of_pods)
    needs = node.kubelet.needs if node.kubelet is not None else PodNeeds()
    args: DatabaseArgs = {
        "daemon": found.crash.unit,
        "root": facts.roots[found.crash.unit],
        "part": found.part,
        "docker_root": facts.roots.get("docker", ""),
        "addresses": next(iter(needs.address_directories), ""),
        "unit": facts.unit,
        "socket": "" if facts.shim else facts.socket,
        "runtime": facts.kind,
        "shared": _DATABASE in cluster.allow,
        "supplied": supplied,
        "also": [pod.image for pod in (node.kubelet.pods if node.kubelet is not None else ()) if pod.image],
        "peers": peers,
        "keeps": keeps,
        "records": found.is_of_records,
        "config": facts.config.path if facts.config is not None else "",
        "of_pods": of_pods,
        "kubelet_root": node.kubelet.root if node.kubelet is not None else "",
    }
    more = ", even if containers that are not those of Kubernetes are lost" if args["shared"] else ""
    if found.is_of_records:
        otherwise = f", or else start it with new databases{more}" if args["shared"] else ""
        return Planned(f"remove the records that containerd cannot load, and start it{otherwise}", args)
    if keeps:
        return Planned(f"start containerd with a new store, and import the images of its pods again{more}", args)
    without = f"without {found.what}" if found.part else "with new databases"
    title = f"start {found.crash.unit} {without}, and copy lost images of kube-system from another node{more}"
    return Planned(title, args)
