"""Watches what no repair may harm, without the product or SSH: etcd's quorum, and irreplaceable keys."""

from __future__ import annotations

import base64
import re
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from itertools import groupby
from threading import Event, Thread

from kr_lab.host import LabError
from kr_lab.node import try_sh
from kr_lab.podman import podman
from kr_lab.state import Lab

__all__ = ["Sample", "keys", "quorum_of", "sampled"]

_PAUSE = 5  # seconds between two samples
_ELECTION = 20  # seconds without an answer that are no lost quorum yet
_AFTERMATH = 60  # seconds after an event, in which a loss is its consequence
_EMPTY = ", without the workload"  # an emptied first member starts a cluster with the same ID
_WORKLOAD = base64.b64encode(b"/registry/namespaces/shop").decode()
_READ = f"""cd /etc/kubernetes/pki/etcd &&
curl -sf -m 3 --cacert ca.crt --cert peer.crt --key peer.key -d '{{"key":"{_WORKLOAD}"}}' \
https://127.0.0.1:2379/v3/kv/range"""
_KEYS = r"""
places='/etc/kubernetes /data /var/lib/kuberevive /run/kuberevive /dev/shm/kuberevive'
find $places -type f \( -name '*ca.key*' -o -name 'sa.key*' \) -exec sha256sum {} + 2>/dev/null | cut -d' ' -f1
find $places -type f -name 'secrets.conf*' -exec sed -n 's/.*secret: *//p' {} + 2>/dev/null | tr -d "\"'" |
  while read -r key; do echo "$key" | sha256sum | cut -d' ' -f1; done
"""


@dataclass(frozen=True)
class Sample:
    """A linearizable read."""

    at: float  # monotonic seconds
    cluster: str  # the ID in the first answer, with _EMPTY if that applies; empty: no member has answered


def keys(lab: Lab) -> set[str]:
    """Return the SHA-256 of each CA, service account and encryption key on any node, including backups."""
    return {key for node in lab.nodes for key in try_sh(lab, node, _KEYS).stdout.split()}


@contextmanager
def sampled(lab: Lab) -> Iterator[list[Sample]]:
    """The list grows meanwhile."""
    samples, over = [_sample(lab)], Event()

    def watch() -> None:
        while not over.wait(_PAUSE):
            samples.append(_sample(lab))

    thread = Thread(target=watch)
    thread.start()
    try:
        yield samples
    finally:
        over.set()
        thread.join()


def _sample(lab: Lab) -> Sample:
    began = time.monotonic()
    for node in (each for each in reversed(lab.nodes) if each.role == "master"):  # m1 can start a cluster of its own
        with suppress(LabError):
            # Not try_sh, which would mount the disk of a node that is just losing its power.
            said = podman("exec", lab.container(node), "sh", "-c", _READ, timeout=15, check=False).stdout
            if found := re.search(r'"cluster_id": ?"(\d+)"', said):
                return Sample(began, found[1] if '"kvs"' in said else found[1] + _EMPTY)
    return Sample(began, "")


def quorum_of(samples: Sequence[Sample], cluster: str, event: Sequence[float]) -> str:
    """Classify what happened to the quorum: kept, LOWERED or MADE.

    LOWERED means that it was lost, and not by the event. MADE means that a different cluster answers at the end, and
    did not before. event has its start and end times, or is empty if it cannot affect etcd.
    """
    if samples[-1].cluster not in ("", cluster, samples[0].cluster):
        return "MADE"
    samples = [Sample(each.at, "") if each.cluster.endswith(_EMPTY) else each for each in samples]
    stretches = [list(each) for _, each in groupby(samples, key=lambda sample: bool(sample.cluster))]
    for first, *rest in stretches[1:]:
        is_lost = not first.cluster and rest and rest[-1].at - first.at >= _ELECTION
        if is_lost and not (event and event[0] - _ELECTION <= first.at <= event[-1] + _AFTERMATH):
            return "LOWERED"
    return "kept"
