"""Read where NodeLocal DNS listens, and where that cache sends the questions about the cluster's names. Pure."""

from __future__ import annotations

from dataclasses import dataclass
from itertools import pairwise

from ..._inspect.addons.addon_facts import AddonFacts
from ..._inspect.packets.ip_text import network_of
from ..workloads.roles import DNS
from ..workloads.workloads import Addon, Mounted, addons_in, listing
from . import corefile

__all__ = ["NodeCache", "node_cache"]

# The cache puts the address of its upstream Service in the place of this word.
_PLACEHOLDER = "__PILLAR__CLUSTER__DNS__"


@dataclass(frozen=True)
class NodeCache:
    """A DaemonSet that answers the pods of its node, and asks the cluster's DNS itself."""

    addon: Addon
    file: Mounted
    forward: corefile.Forward
    # The addresses that the cache asks. Empty if they are unknown.
    upstreams: tuple[str, ...]
    # The Service that the cache asks, if its Corefile has no address.
    service: str = ""


def node_cache(facts: AddonFacts, domain: str) -> NodeCache | None:
    """Return the cache whose Corefile was read, or None."""
    for addon in (each for each in addons_in(facts) if each.role is DNS and each.resource == "daemonsets"):
        for file in (each for each in addon.files if each.key == "Corefile"):
            if forward := corefile.forwarding(file.text, domain):
                name = _upstream_service(addon) if _PLACEHOLDER in forward.targets else ""
                services = facts.objects.get(listing(addon.space, "services"), ())
                named = [each["spec"].get("clusterIP", "") for each in services if each["metadata"]["name"] == name]
                targets = (each.removesuffix(":53") if "." in each else each for each in (*forward.targets, *named))
                return NodeCache(addon, file, forward, tuple(filter(network_of, targets)), name)
    return None


def _upstream_service(addon: Addon) -> str:
    words = (part for word in addon.pod["containers"][0].get("args") or () for part in word.split("="))
    return next((value for flag, value in pairwise(words) if flag.lstrip("-") == "upstreamsvc"), "kube-dns")
