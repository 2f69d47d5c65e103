"""Decide whether large packets get from the pods of one node to those of another. Pure."""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.health_tests.further import Sizing
from ...model import Cluster, once
from ..common.health_tests import Proof

__all__ = ["LARGE", "losses", "lost_above", "size_proofs"]

LARGE = "large_packets"


def lost_above(sizing: Sizing) -> str:
    """Say which packets are lost."""
    way = f"from {sizing.host} to {sizing.destination_host}"
    return f"packets of pods above {sizing.passes:,} bytes are lost on the way {way}"


@once
def losses(cluster: Cluster) -> tuple[Sizing, ...]:
    """Return the measurements in which a size was lost that both pods use."""
    return tuple(each for each in _sizings(cluster) if 0 < each.passes < _needed(cluster, each))


@once
def size_proofs(cluster: Cluster) -> tuple[Proof, ...]:
    """Return what each measurement proves of its receiving node."""
    return tuple(_proofs(cluster))


def _proofs(cluster: Cluster) -> Iterator[Proof]:
    for each in _sizings(cluster):
        host, needed = each.destination_host, _needed(cluster, each)
        if each in losses(cluster):
            yield Proof(LARGE, host, "fails", lost_above(each))
        elif each.passes >= (needed or each.sent):
            yield Proof(LARGE, host, "works", f"packets of {each.passes:,} bytes arrived")
        elif each.passes:
            yield Proof(LARGE, host, "not_tested", f"{lost_above(each)}, but {each.destination_pod} may not use more")
        else:
            yield Proof(LARGE, host, "not_tested", f"{each.destination_pod} answers no datagram of any size")


def _sizings(cluster: Cluster) -> Iterator[Sizing]:
    return (each for results in cluster.asked.values() for each in results.further.sizes)


def _needed(cluster: Cluster, sizing: Sizing) -> int:
    """Return the size that TCP would agree on, or 0 if the MTU of the receiving pod is unknown."""
    there = cluster.asked.get(sizing.destination_host)
    mtus = (each.mtu for each in (there.further.sizes if there else ()) if each.pod == sizing.destination_pod)
    return min(sizing.sent, next(mtus, 0))
