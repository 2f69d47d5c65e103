"""Lets kubeadm go on with an upgrade: once the cluster works, after a snapshot, and with the edits by hand."""

from __future__ import annotations

import base64
import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from ..._diagnose.upgrade.dropped_obstacles import questions_about
from ..._diagnose.upgrade.hand_edits import Edit, as_patch, hand_edits
from ..._diagnose.upgrade.progress import KUBERNETES, facts_about, next_command, upgrade_of
from ..._diagnose.upgrade.signs import at_work_on_masters
from ..._diagnose.views.leases import heartbeats, names_of, unelected
from ..._diagnose.views.static_pods import own_manifests, running, tag_of
from ..._diagnose.views.working_apiservers import is_serving
from ..._inspect.apiserver.apiserver import ApiserverFacts
from ..._inspect.etcd.etcd_gateway import coded
from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.runtime.runtime import RuntimeFacts
from ..._inspect.text.manifests import ManifestUnreadable, pod_of
from ..._inspect.text.yaml_text import load_yaml
from ..._inspect.upgrade.dropped_files import parse_accepted
from ..._transport.answer import Answer
from ..._transport.waiting import wait
from ...model import Cluster, Node, Step, facts_of
from ..clients.api_access import admin_args
from ..clients.etcd_args import peer_args
from ..clients.etcd_client import snapshot
from ..primitives.put_file.node_files import read
from ..rbac.kubeadm_config import kubeadm_input
from ..step_report import StepResult
from ..transfer.keyring import KeyringError, unsealed
from ..work import StepRefused, Work
from .upgrade_plan import FinishArgs

__all__ = ["apply"]

_SETTLING = 360  # seconds; a static pod stays in CrashLoopBackOff for up to five minutes
_ENDPOINT = "kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint"


def apply(work: Work, step: Step[FinishArgs]) -> Iterator[StepResult]:
    """Run the command that fits what the cluster shows now: an API server may only just have come back."""
    cluster = _working_cluster(work, step.host)
    node, upgrade = cluster.node(step.host), upgrade_of(cluster)
    if upgrade is None or step.host not in upgrade.due:
        return
    if tag_of(upgrade.target) != step.args["version"] or upgrade.configured > upgrade.target:
        raise StepRefused("changed", "the versions have changed since the node was inspected: run again")
    command = next_command(node, cluster, upgrade)
    if command.endswith("node") and upgrade.configured != upgrade.target:
        raise StepRefused("not_applied", f"kubeadm-config has {tag_of(upgrade.configured)}: finish the first node")
    patches, kept = _patches(work, cluster, node, step.args["version"])
    members = [host for host in cluster.etcd_hosts if host.etcd is not None and host.etcd.here]
    if not members:
        raise StepRefused("no_snapshot", f"no host of the inventory runs etcd: save a snapshot, and run {command}")
    yield snapshot(work, peer_args(node if node in members else members[0]))
    kubelet, runtime, own = facts_of(node, KubeletFacts), facts_of(node, RuntimeFacts), own_manifests(node)
    args = {
        **admin_args(node),
        "version": step.args["version"],
        "applies": not command.endswith("node"),
        "patches": [f"{component} {coded(patch)}" for component, patch in patches.items()],
        "kept": "; ".join(kept),
        "pods": list(own),
        "node": kubelet.node_name,
        "data_dir": node.etcd.data_dir if node.etcd is not None and "etcd" in own else "",
        "cri_socket": "" if runtime.kind == "docker" else runtime.socket,  # that of Docker has no CRI
    }
    work.say("upgrade", f"running {command}, which takes some minutes")
    yield work.outcome(work.pipe("upgrade_finish.sh", args), step.title)


def _working_cluster(work: Work, host: str) -> Cluster:
    """Return the cluster once kubeadm can work on it, or refuse."""
    seen: list[Cluster] = []

    def attempt() -> str:
        seen[:] = [work.cluster_now() if seen else work.cluster_known()]
        return _obstacle(seen[0], host)

    if why := attempt():
        work.say("upgrade", f"waiting, because {why}")
        why = wait(_SETTLING, attempt)
    if why:
        raise StepRefused("not_ready", f"kubeadm needs a control plane that works, but {why}: repair that first")
    return seen[0]


def _obstacle(cluster: Cluster, host: str) -> str:
    """Return why kubeadm would fail, or would take a master for a worker; or ""."""
    if working := at_work_on_masters(cluster):
        return f"an upgrade is running on {working[0].name}"
    for member in cluster.etcd_hosts:
        if member.etcd is None or (member.etcd.here and not member.etcd.linearizable):
            return f"etcd on {member.name} does not answer with a quorum"
    beats = heartbeats(cluster)
    for master in cluster.masters:
        if lacking := [name for name in KUBERNETES if name not in running(master) & own_manifests(master).keys()]:
            return f"{lacking[0]} does not run from its manifest on {master.name}"
        if not is_serving(master, cluster):
            return f"the API server of {master.name} is not ready"
        if beats is None or not any(map(beats.is_healthy, names_of(master))):
            return f"{master.name} is not Ready"
    for controller in set(KUBERNETES[1:]) - unelected(cluster):
        if beats is None or not (pulse := beats.component(controller)) or not pulse.fresh:
            return f"{controller} has no leader"
    facts = cluster.node(host).upgrade
    return "" if facts is not None and facts.configured else f"kubeadm-config cannot be read on {host}"


def _patches(work: Work, cluster: Cluster, node: Node, version: str) -> tuple[dict[str, str], list[str]]:
    """Return the patch for each manifest from which kubeadm would drop something, and the names of what they keep.

    Without them, an API server could lose the keys of the Secrets, or the probes that it passes.
    """
    texts = {name: read(work, pod.path, "", secret=True) for name, pod in own_manifests(node).items()}
    patches, kept = {}, []
    try:
        generated = _generated(work, node, version, texts)
        for component, text in texts.items():
            new = base64.b64decode(generated[component]).decode()
            if edits := hand_edits(text, new, component):
                _need_accepted(work, cluster, version, component, edits)
                patches[component] = as_patch(new, component, edits)
                kept.append(f"{component}: {', '.join(edit.name for edit in edits)}")
    except ManifestUnreadable as error:
        raise StepRefused("edited", f"it is unknown what kubeadm would drop from a manifest: {error}") from None
    return {component: patch for component, patch in patches.items() if patch}, kept


def _need_accepted(work: Work, cluster: Cluster, version: str, component: str, edits: Iterable[Edit]) -> None:
    """Refuse if the new program rejects an edit. Only a master that is upgraded already has that program to ask."""
    number = version.removeprefix("v")
    upgraded = (m for m in cluster.masters if all(facts_about(m).running.get(name) == number for name in KUBERNETES))
    peer = next(upgraded, None)
    names = {question: edit.name for edit in edits for question in questions_about(component, edit)}
    if peer is None or not names:
        return
    answer = work.pipe("dropped_accepted.sh", {"questions": list(names), "named": []}, 120, at=peer.name)
    if rejected := ", ".join(names[question] for question in parse_accepted(list(names), (), answer.values).rejected):
        reason = f"the new {component} rejects {rejected}: remove or replace that in its manifest, then run again"
        raise StepRefused("rejected", reason)


def _generated(work: Work, node: Node, version: str, texts: Mapping[str, str]) -> dict[str, str]:
    """Return, in base64, the manifests that kubeadm writes for this node and version."""
    stored = _sealed(lambda cert: work.pipe("kubeadm_config_get.sh", {**admin_args(node), "recipient": cert}))
    if "config" not in stored:
        raise StepRefused("no_config", "kubeadm-config could not be read")
    config: dict[str, Any] = load_yaml(json.loads(base64.b64decode(stored["config"]))["data"]["ClusterConfiguration"])
    annotations = pod_of(texts["kube-apiserver"])["metadata"].get("annotations") or {}
    address, __, port = str(annotations.get(_ENDPOINT) or facts_of(node, ApiserverFacts).endpoint).rpartition(":")
    name = facts_of(node, KubeletFacts).node_name
    text = kubeadm_input({**config, "kubernetesVersion": version}, name, address.strip("[]"), int(port))
    args = {"config": coded(text), "etcd": "yes" if "etcd" in texts else "", "as_unit": "yes"}
    made = _sealed(lambda cert: work.pipe("kubeadm_config_try.sh", {**args, "cert": cert}))
    if lacking := sorted(texts.keys() - made.keys()):
        raise StepRefused("not_generated", f"kubeadm has generated no manifest of {lacking[0]} from kubeadm-config")
    return made


def _sealed(ask: Callable[[str], Answer]) -> dict[str, str]:
    try:
        return unsealed(ask).values
    except KeyringError as error:
        raise StepRefused("not_generated", str(error)) from None
