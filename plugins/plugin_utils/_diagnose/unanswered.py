"""Link a check that could not tell to the finding that says that the component it needs is down."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace

from ..model import Cluster, Finding, Outcome

__all__ = ["explained"]

_API_DOWN = ("apiserver.down", "apiserver.not_ready")
_ETCD_DOWN = ("etcd.member_unreachable", "etcd.member_data_lost", "etcd.data_dir_empty", "etcd.member_removed")
# A check's layer or code -> the findings on the same node that leave the check without an answer.
_SILENCED_BY = {
    "runtime": ("runtime.down",),
    "pki.served_cert_stale": (*_API_DOWN, *_ETCD_DOWN),
    "kubelet": ("kubelet.down",),
    "etcd": _ETCD_DOWN,
    "apiserver": _API_DOWN,
    "rbac": _API_DOWN,
    "controllers": _API_DOWN,
}
_THROUGH_ANY_API = ("rbac", "controllers")  # these layers ask whichever API server answers, also about workers


def explained(
    outcomes: Iterable[Outcome], findings: Iterable[Finding], cluster: Cluster, layers: Mapping[str, str]
) -> tuple[Outcome, ...]:
    """Return the outcomes, with `cause` set on each "could not tell" that a critical finding explains.

    `layers` maps each check's code to its layer. A missing tool is a problem of its own, whatever else is down.
    """
    found = {(each.code, each.host): each.id for each in findings if each.severity == "critical"}

    def on(host: str, codes: Iterable[str]) -> str:
        """Look up the first of `codes` that was found on the host, or return ""."""
        return next((found[code, host] for code in codes if (code, host) in found), "")

    silent = [on(master.name, (*_API_DOWN, "host.unreachable")) for master in cluster.masters]
    no_api = silent[0] if silent and all(silent) else ""
    split = next((each for (code, __), each in found.items() if code == "etcd.members_disagree"), "")

    def cause(outcome: Outcome) -> str:
        layer = layers[outcome.code]
        own = on(outcome.host, _SILENCED_BY.get(outcome.code) or _SILENCED_BY.get(layer, ()))
        own = own or (no_api if layer in _THROUGH_ANY_API else "")
        return own or (split if layer in ("etcd", *_THROUGH_ANY_API) else "")

    return tuple(
        replace(each, cause=cause(each)) if each.state == "could_not_tell" and each.has_run and not each.lacks else each
        for each in outcomes
    )
