"""The probes of kube-apiserver that cannot succeed. Pure."""

from __future__ import annotations

from ..._inspect.apiserver.apiserver import ApiserverFacts
from ..._inspect.apiserver.health_probes import Probe
from ..._inspect.text.flags import flag_value
from ..._inspect.text.scalars import integer

__all__ = ["aimed_elsewhere", "misdirected", "unauthorized"]

_PATIENCE = 120  # seconds in which kubelet takes up a manifest and gives up a container


def unauthorized(facts: ApiserverFacts) -> tuple[Probe, ...]:
    """Return the probes that send no credential although one is required."""
    if facts.open_paths is None:
        return ()
    return tuple(
        p
        for p in facts.probes
        if p.handler == "httpGet" and not p.authorized and p.port == facts.port and p.path not in facts.open_paths
    )


def misdirected(facts: ApiserverFacts) -> tuple[Probe, ...]:
    """Return the probes that use a closed port or the wrong scheme."""
    return tuple(p for p in aimed_elsewhere(facts) if not _may_target_sidecar(facts, p))


def aimed_elsewhere(facts: ApiserverFacts) -> tuple[Probe, ...]:
    """Return the probes that kube-apiserver itself does not answer, as far as is known."""
    insecure = flag_value(facts.flags, "insecure-port")
    return tuple(
        p
        for p in facts.probes
        if p.handler in ("httpGet", "tcpSocket")
        and (
            p.port != facts.port
            or _targets_closed_loopback(facts, p)
            or (p.handler == "httpGet" and p.scheme.upper() != "HTTPS")
        )
        and not (facts.listening and p.port == integer(insecure))  # up to 1.19 the insecure port answers
        and not _outlived(facts)
    )


def _targets_closed_loopback(facts: ApiserverFacts, probe: Probe) -> bool:
    """Return whether the probe uses loopback, but kube-apiserver is bound to another address (--bind-address)."""
    local = ("127.", "localhost", "::1")
    return probe.host.startswith(local) and bool(facts.listening and facts.at) and not facts.at.startswith(local)


def _may_target_sidecar(facts: ApiserverFacts, probe: Probe) -> bool:
    """Return whether the probe may target a sidecar, such as that of kops, which adds a credential."""
    return facts.beside is not None and probe.port != facts.port


def _outlived(facts: ApiserverFacts) -> bool:
    """Return whether kube-apiserver has run longer with this manifest and kubelet than failing probes would allow."""
    since = max(facts.started, facts.kubelet_started, facts.manifest.mtime if facts.manifest else 0)
    limit = sum(p.seconds for p in facts.probes if p.kills)
    return bool(facts.started and facts.kubelet_started and limit) and facts.now - since > limit + _PATIENCE
