"""Asks a node over SSH which pods it really runs, and which volumes it has mounted."""

from __future__ import annotations

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ..._inspect.fencing.running import Running, parse
from ..._inspect.kubelet.kubelet import KubeletFacts
from ...model import Node
from ..work import Work

__all__ = ["read_running"]


def read_running(work: Work, host: Node) -> Running | None:
    """Return what the host runs, or None if a host that was not inspected does not answer."""
    args = {"root": (host.kubelet or KubeletFacts()).root, "precheck": True}
    try:
        answer = work.pipe("pods_running.sh", args, 60, at=host.name)
    except AnsibleError as error:
        return None if isinstance(error, AnsibleConnectionFailure) and host.seen_at is None else Running(str(error))
    return parse(answer.rest) if answer.done else Running(answer.why)
