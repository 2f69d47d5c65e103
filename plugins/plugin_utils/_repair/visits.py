"""Which hosts each phase of a run has to visit, and in which order. Pure."""

from __future__ import annotations

from collections.abc import Collection

from ..model import Judgement
from . import registry

__all__ = ["order"]

# Code prefixes of the findings that bring a host into a phase, if they differ from the phase's name.
_CODES_OF = {
    "etcd_hold": ("etcd.",),
    "host": ("host.", "network."),
    "pki_identity": ("pki.ca_", "pki.account_key_differs", "pki.shared_key_damaged"),
    "pki_trust": ("pki.ca_copy_",),
    "apiserver_encryption": ("apiserver.encryption_",),
    "kubelet_serving": ("kubelet.serving_csr_",),
    "rbac": ("rbac.", "apiserver.extension_auth_config", "apiserver.aggregated_api_down"),
    "controllers": ("controllers.", "node."),
}

_OF_MASTERS = ("pki", "etcd", "apiserver", "rbac")  # phases to which no step leads a worker

_NOT_VISITED = ("host.unreachable", "host.distribution")  # hosts that no repair ever visits


def order(judgement: Judgement, leaders: Collection[str] = (), workers: Collection[str] = ()) -> dict[str, list[str]]:
    """Map each phase to the hosts that its play must visit, in the plan's order.

    Hosts with a step come first, then those that a step leads there, then hosts with another finding of the layer or a
    check that could not tell: an earlier repair may uncover what is hidden now, and the role judges afresh when it gets
    there. The controllers of `leaders` are restarted last, so that they lead as long as they can. `workers` holds the
    workers' names.
    """
    visits: dict[str, list[str]] = {}
    steps = [(step, registry.KINDS[step.kind].visits) for step in judgement.steps]
    repairs = [(f.host, registry.KINDS[f.repair]) for f in judgement.findings if f.repair]
    for phase in registry.PHASES:
        codes = _CODES_OF.get(phase, (f"{phase}.",))
        hosts = [s.host for s in judgement.steps if s.phase == phase]
        led = [step.host for step, leads in steps if phase in leads.own]
        led += [host for s, leads in steps if s.phase == phase and leads.others for host in leads.others(s.args)]
        if any(phase in leads.everyone and leads.when(step.args) for step, leads in steps):
            led += [o.host for o in judgement.outcomes]
        hosts += [host for host in led if phase not in _OF_MASTERS or host not in workers]
        hosts += [host for host, kind in repairs if kind.phase == phase]
        hosts += [f.host for f in judgement.findings if f.code.startswith(codes) and f.code not in _NOT_VISITED]
        hosts += [o.host for o in judgement.unknown if o.code.startswith(codes)]
        places = {(host, kind.visits.place) for host, kind in repairs if kind.phase == phase}
        visits[phase] = sorted(dict.fromkeys(hosts), key=lambda h: ((h, "first") not in places, (h, "last") in places))
    visits["controllers"].sort(key=lambda host: host in leaders)
    return visits
