"""Which hosts each phase of a run has to visit, and in which order. Pure."""

from __future__ import annotations

from collections.abc import Collection

from .._inspect.backup import BACKUP
from ..model import Judgement, Step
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

# Kind of step -> the phases that then visit all their hosts: kubelets may wait for changes that are lost, or hold
# credentials that old keys signed.
_AFTER_KEYS = ("pki_trust", "pki", "kubelet", "etcd", "apiserver", "rbac", "controllers")
_ALL_AFTER = {
    "etcd_quorum_restore": ("controllers",),
    "directory_restore": registry.PHASES[1:],
    "keys_restore": _AFTER_KEYS,
    "keys_new": _AFTER_KEYS,
    "ca_renew": _AFTER_KEYS,
    "address_move": _AFTER_KEYS[1:],
    "address_members": ("apiserver", "controllers"),
    "etcd_volume": ("controllers",),
}
# The phases that visit all their hosts after a rebuild from a backup.
_AFTER_RESTORE = (
    "kubelet",
    "etcd",
    "apiserver",
    "rbac",
    "controllers",
    "kubelet_serving",
)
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
    for phase in registry.PHASES:
        codes = _CODES_OF.get(phase, (f"{phase}.",))
        hosts = [s.host for s in judgement.steps if s.phase == phase]
        led = [s.host for s in judgement.steps if phase in registry.KINDS[s.kind].leads_to]
        led += [host for s in judgement.steps if s.phase == phase for host in _left_behind(s)]
        if any(phase in _ALL_AFTER.get(s.kind, ()) for s in judgement.steps):
            led += [o.host for o in judgement.outcomes]
        if phase in _AFTER_RESTORE and any(
            s.kind == "node_rebuild" and s.args["source"] == BACKUP for s in judgement.steps
        ):
            led += [o.host for o in judgement.outcomes]
        hosts += [host for host in led if phase not in _OF_MASTERS or host not in workers]
        hosts += [f.host for f in judgement.findings if f.repair and registry.KINDS[f.repair].phase == phase]
        hosts += [f.host for f in judgement.findings if f.code.startswith(codes) and f.code not in _NOT_VISITED]
        hosts += [o.host for o in judgement.unknown if o.code.startswith(codes)]
        visits[phase] = list(dict.fromkeys(hosts))
    visits["controllers"].sort(key=lambda host: host in leaders)
    # A lost member is replaced through the others, whose own repair comes first. The source of a restore comes before
    # all.
    lost = {f.host for f in judgement.findings if f.repair == "etcd_member_replace"}
    sources = {f.host for f in judgement.findings if f.repair == "etcd_quorum_restore"}
    visits["etcd"].sort(key=lambda host: (host not in sources, host in lost))
    return visits


def _left_behind(step: Step) -> Collection[str]:
    """Return the hosts whose etcd members must be added again after this step."""
    return step.args["others"] if step.kind == "etcd_quorum_restore" else ()
