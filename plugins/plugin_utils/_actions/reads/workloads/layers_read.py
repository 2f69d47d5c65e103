"""Compare the images with which pods fail: once in a run, and again after a step has changed the node's images."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator, Sequence
from dataclasses import replace

from ansible.errors import AnsibleError

from ...._diagnose.common.grouping import grouped
from ...._diagnose.runtime.layers import layer_donors, steps_on, suspects
from ...._inspect.runtime.layers import ImageDamage
from ...._inspect.runtime.runtime import RuntimeFacts
from ...._repair.runtime.layer_comparison import Comparison
from ...._transport.waiting import scaled
from ....model import Cluster, facts_of
from ...inspection import in_parallel
from ..read import ClusterRead, Known, Reader
from ..sections import MOST_NODES

__all__: list[str] = []

_SECONDS = 120  # for one script, and after which a node begins with no further image
_Image = tuple[str, str]  # host and name


def _due(known: Known) -> Iterator[_Image]:
    cluster = known.observed
    for host, images in list(suspects(cluster).items())[:MOST_NODES] if known.scope.purpose != "wait" else ():
        for image in images:
            found = cluster.image_damage.get((host, image))
            if found is None or found.after_steps != steps_on(host, cluster):
                yield host, image


def _compared(work: Reader, cluster: Cluster, host: str, image: str) -> ImageDamage:
    node = cluster.node(host)
    runtime, peers = facts_of(node, RuntimeFacts), layer_donors(node, cluster, image)
    store = {"runtime": runtime.kind, "socket": runtime.socket}
    try:
        return Comparison(work, host, image, peers, store, _SECONDS).damage()
    except AnsibleError as error:
        return ImageDamage(unread=str(error))


def _read(work: Reader, known: Known, due: Sequence[_Image]) -> dict[_Image, ImageDamage]:
    cluster, images, parent = known.observed, grouped(due), os.getpid()

    def compare(host: str) -> None:
        if os.getpid() != parent:
            work.after_fork()
        end, late = time.monotonic() + scaled(_SECONDS), ImageDamage(unread="other images took all the time")
        found = [_compared(work, cluster, host, image) if time.monotonic() < end else late for image in images[host]]
        known.store.put_note(f"layers-{host}", found)

    in_parallel(list(images), compare)
    return cluster.image_damage | {
        (host, image): replace(found, after_steps=steps_on(host, cluster))
        for host in images
        for image, found in zip(images[host], known.store.note(f"layers-{host}"), strict=True)
    }


ClusterRead("image_damage", 36, "the layers of the images with which pods fail", _due, _read).register()
