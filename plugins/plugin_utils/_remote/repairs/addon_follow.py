"""Lets ConfigMaps, tokens and pods follow a new CA or address of the control plane."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.etcd_client import did
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._views.node_gates import briefly
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]

_SCRIPTS = "api.sh x509.sh admin.sh addon_lib.sh address_text.sh addon_follow.sh"


class _Pod(NamedTuple):
    """As addon_follow.sh lists it."""

    namespace: str
    name: str
    owner: str  # the kind of its controller
    account: str
    host_network: str
    empty_dirs: str
    application: str


def apply(work: StepBase, step: Step) -> Iterator[Part]:
    """The marks are removed last, so an interrupted run is repeated."""
    args = {key: value for key, value in step.args.items() if key not in ("marks", "root_copies")}
    answer = work.pipe(_SCRIPTS, {**args, "do": "objects"})
    yield work.outcome(answer, step.title)
    pods = [_Pod(*line.split("|")[1:]) for line in answer.rest if line.startswith("pod|") and line.count("|") == 7]
    # The default account has no rights, so a pod with it hardly uses the API.
    users = [pod for pod in pods if pod.account not in ("", "default") and pod.owner != "Node"]
    due = [pod for pod in users if _is_replaced(pod, args)]
    if due:
        listed = [f"{pod.namespace} {pod.name}" for pod in due]
        proxy = any(pod.application == "kube-proxy" for pod in due)
        yield work.outcome(work.pipe(_SCRIPTS, {**args, "do": "pods", "pods": listed, "proxy": proxy}), step.title)
    if args["new_ca"]:
        if left := [f"{pod.namespace}/{pod.name}" for pod in users if pod not in due]:
            yield did(
                False,
                f"these pods may still have the earlier CA in memory; restart those that use the API: {briefly(left)}",
            )
        yield did(False, "other copies of admin.conf may have the earlier CA: fetch-kubeconfig.yml gets a current one")
    for host, files in step.args["root_copies"].items():
        yield work.outcome(work.pipe("admin_copy.sh", files, at=host), step.title)
    for host, paths in step.args["marks"].items():
        yield work.outcome(work.pipe("mark.sh", {"finished": paths}, at=host), step.title)


def _is_replaced(pod: _Pod, args: Mapping[str, Any]) -> bool:
    if pod.owner not in ("DaemonSet", "ReplicaSet", "StatefulSet"):
        return False
    if not args["new_ca"]:
        return (pod.namespace, pod.application) == ("kube-system", "kube-proxy")
    is_system = pod.namespace == "kube-system" or (pod.owner == "DaemonSet" and pod.host_network == "true")
    return is_system or (args["new_keys"] and not pod.empty_dirs)
