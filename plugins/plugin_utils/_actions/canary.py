"""Run a canary pod on a node: it is scheduled, gets an address, starts, reaches a Service and DNS, and is deleted."""

from __future__ import annotations

import json
import re
import secrets
from typing import Any

from ansible.errors import AnsibleError

from .._diagnose.controllers.leases import names_of
from .._inspect.excerpt import excerpt
from .._inspect.pods.canary import PodCanary
from .._repair.apiserver.apiserver_plan import asking_args
from .._repair.work import StepRefused
from .._transport.answer import Answer
from ..model import Node
from .step_base import StepBase

__all__ = ["run_canary"]

_API = "api.sh x509.sh admin.sh list.sh canary_pod.sh"
_START = 150  # seconds; after an outage, a kubelet waits for up to a minute before it watches pods again
_REACH = 45  # seconds, for the Service and for DNS
# Pod statuses caused by the node or its runtime. Any other status is a decision, for example that the node is full.
_FAILURES = re.compile("Pending|ContainerCreating|(Create|Run)ContainerError|StartError|ContainerCannotRun")
_OWN_POLICIES = re.compile("calico|canal|cilium|antrea|ovn|multus")  # network plugins that have more than NetworkPolicy


def run_canary(work: StepBase, node: Node, master: Node) -> PodCanary:
    """Run a canary pod on the task's node through the master's API server. Errors go into PodCanary.untried."""
    if node.runtime is None:
        return PodCanary("the container runtime could not be inspected")
    name = f"kuberevive-canary-{secrets.token_hex(4)}"
    api = {**asking_args(master), "ca_key": "", "name": name}
    try:
        store = {"do": "pause", "runtime": node.runtime.kind, "socket": node.runtime.socket}
        if not (image := _values(work, work.pipe("image.sh", store, 60)).get("image")):
            return PodCanary("no pause image was found on the node")
        pod = {"node": names_of(node)[0], "pod": json.dumps(_pod(name, names_of(node)[0], image)), "seconds": _START}
        try:
            seen = _values(work, work.pipe(_API, {**api, **pod, "do": "create"}, at=master.name))
            return _not_running(seen) or _network(work, node, name, seen)
        finally:
            _delete(work, api, master)
    except (AnsibleError, StepRefused) as error:
        return PodCanary(str(error))


def _delete(work: StepBase, api: dict[str, Any], master: Node) -> None:
    try:
        _values(work, work.pipe(_API, {**api, "do": "delete"}, at=master.name))
    except (AnsibleError, StepRefused) as error:  # the result stays valid
        work.say("wait", f"the pod kube-system/{api['name']} may be left: {error}")


def _values(work: StepBase, answer: Answer) -> dict[str, str]:
    """Return the values that a script reported, or raise if it failed."""
    if failed := work.outcome(answer, "the canary").failed:
        raise AnsibleError(failed)
    return answer.values


def _pod(name: str, node: str, image: str) -> dict[str, Any]:
    """Return the canary pod's manifest.

    The pod meets the Pod Security Standard "restricted", pulls nothing, and ends by itself if the run is killed.
    """
    here = {"matchFields": [{"key": "metadata.name", "operator": "In", "values": [node]}]}
    container = {
        "name": "canary",
        "image": image,
        "imagePullPolicy": "Never",
        "env": [{"name": "KUBEREVIVE_CANARY", "value": name}],
        "securityContext": {"allowPrivilegeEscalation": False, "capabilities": {"drop": ["ALL"]}},
    }
    spec = {
        "affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [here]}}},
        "tolerations": [{"operator": "Exists"}],
        "containers": [container],
        "securityContext": {"runAsNonRoot": True, "runAsUser": 65535, "seccompProfile": {"type": "RuntimeDefault"}},
        "automountServiceAccountToken": False,
        "restartPolicy": "Never",
        "activeDeadlineSeconds": 600,
        "terminationGracePeriodSeconds": 1,
    }
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": name, "labels": {"app": "kuberevive-canary"}},
        "spec": spec,
    }


def _not_running(seen: dict[str, str]) -> PodCanary | None:
    """Return the result for a canary pod that did not start, or None if it runs.

    The rows have the columns of `kubectl get pods -o wide` and `kubectl get events -o wide`.
    """
    pod, event = _cells(seen.get("pod", "")), _cells(seen.get("warning", ""))
    status, node, reason, message = pod.get(2, ""), pod.get(6), event.get(2, ""), event.get(6, "")
    if status == "Running":
        return None
    warning = f"; {reason}: {excerpt(message)}" if reason else ""
    if not _FAILURES.fullmatch(status) or reason == "FailedScheduling":
        return PodCanary(f"the status of the pod is {status or 'unknown'}{warning}")
    return PodCanary(not_started="it was not scheduled" if node == "<none>" else f"its status is {status}{warning}")


def _cells(row: str) -> dict[int, str]:
    """Return the cells of a JSON table row by column number, or nothing if the row does not parse."""
    try:
        return dict(enumerate(map(str, json.loads(row))))
    except ValueError:
        return {}


def _network(work: StepBase, node: Node, name: str, seen: dict[str, str]) -> PodCanary:
    """Test whether the running canary pod reaches a Service and DNS."""
    if "proxy" not in seen and "dns" not in seen:  # nothing tells that this cluster has Services
        return PodCanary()
    said = _values(work, work.pipe("canary_network.sh", {"name": name, "dns": "dns" in seen, "seconds": _REACH}))
    unreached = said.get("unreached", "")
    plugin = node.kubelet.needs.network_config if node.kubelet is not None else ""
    return PodCanary(
        unreached=unreached,
        forward_policy=said.get("forward_policy", ""),
        has_policies="policies" in seen or not plugin or bool(_OWN_POLICIES.search(plugin)),
        resolved="dns" in seen and not unreached,
    )
