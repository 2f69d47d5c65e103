"""Read the logs on the failing path of each symptom that has neither a cause nor a repair, and those of its peers."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ansible.module_utils.parsing.convert_bool import boolean

from ..._diagnose.inquiry import logs_to_read
from ..._diagnose.workloads.roles import NAMES
from ..._inspect.logs import messages
from ..._inspect.logs.messages import Messages
from .pod_logs import public_names
from .read import Known, NodeRead, Reader
from .sections import ask_sections

__all__: list[str] = []

_MOST_NODES = 12  # hundreds of nodes fail for the same reason


def _due(known: Known) -> Iterator[tuple[str, tuple[str, ...]]]:
    """Yield each host with the pods that it has to read by name. Only the verdict shows the lines."""
    if not known.scope.is_verdict:
        return
    wanted = logs_to_read(known.diagnosis, known.cluster)
    if boolean(known.scope.settings.get("kuberevive_save_evidence") or False, strict=False):  # it is judged elsewhere
        wanted |= {node.name: set() for node in known.cluster.hosts if node.host and node.name not in wanted}
    for host, pods in list(wanted.items())[:_MOST_NODES]:
        logs = known.cluster.node(host).messages
        if logs is None or not pods <= set(logs.pods):
            yield host, tuple(sorted(pods))


def _read(work: Reader, known: Known, host: str, pods: tuple[str, ...]) -> Messages:
    facts = known.cluster.node(host).host
    units = dict.fromkeys(("kubelet", *(unit.name for unit in (facts.units if facts else ()) if unit.load == "loaded")))
    names = (pod.replace("/", "_") for pod in pods if re.fullmatch(r"[a-z0-9-]+/[a-z0-9.-]+", pod))
    given = {"UNITS": " ".join(units), "PODS": " ".join(names), "ADDONS": NAMES, "PUBLIC": public_names(known.cluster)}
    return messages.parse(ask_sections(work, known.cluster, host, ["messages"], given)["messages"], pods)


NodeRead("messages", 125, "the new lines of the logs", _due, _read).register()
