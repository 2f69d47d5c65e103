"""Add the API server's name to /etc/hosts, with the address that other nodes have there."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from ansible.errors import AnsibleConnectionFailure, AnsibleError

from ...model import Step
from ..step_report import StepResult
from ..work import StepRefused, Work
from .endpoint_plan import HostsEntryArgs

__all__ = ["apply"]

_SCRIPT = "hosts_entry.sh"


def apply(work: Work, step: Step[HostsEntryArgs]) -> Iterator[StepResult]:
    """Add the name to /etc/hosts. If the plan has no address, read the address from other nodes' /etc/hosts.

    Kubelets of control plane nodes may not use the name, so that the inspection has not resolved it there.
    """
    name = step.args["name"]
    address = step.args["address"] or _of_others(work, name, step.args["others"], step.args.get("single", ()))
    yield work.outcome(work.pipe(_SCRIPT, {"name": name, "address": address}), step.title)


def _of_others(work: Work, name: str, hosts: list[str], single: Collection[str]) -> str:
    """Return the one address that these hosts have for the name in /etc/hosts. Refuse if they have none or several."""
    found: dict[str, str] = {}
    for host in hosts:
        try:
            answer = work.pipe(_SCRIPT, {"name": name, "address": ""}, 30, at=host)
        except (AnsibleConnectionFailure, AnsibleError):
            continue  # the next one may have it
        address = answer.values.get("address", "")
        if address and address not in single and not address.startswith(("127.", "::1")):
            found[address] = host
    if len(found) != 1:
        known = ", ".join(f"{address} on {host}" for address, host in found.items()) or "none"
        raise StepRefused("no_address", f"the other nodes have no common address for {name} in /etc/hosts ({known})")
    return next(iter(found))
