"""What Calico learns from other nodes: routes by BGP, and its pods and tunnel peers from Typha."""

from __future__ import annotations

from dataclasses import dataclass

from ..._inspect.network.traces import Connection
from ..._inspect.packets.ip_text import Route, version_of, word_after
from .owners import PLUGIN, restart
from .trip import Lost, World

__all__ = ["Session", "lacks_bgp_route", "session_behind"]

_BGP, _TYPHA = 179, 5473
_OF_BIRD = ("bird", "12")


@dataclass(frozen=True)
class Session:
    """What a node needs in order to learn something."""

    host: str
    port: int
    # Any one of these connections is enough.
    connections: tuple[Connection, ...]
    # What follows without the session, as a clause, and what the operator can do.
    effect: str
    command: str


def lacks_bgp_route(world: World, host: str, address: str, route: Route | None) -> bool:
    """Tell whether the node should have learnt a route to this pod by BGP. BIRD marks the node's own block of pods."""
    routes = world.kernels[host].own.routes
    has_bird = any(each.kind == "blackhole" and word_after(each.text, "proto") in _OF_BIRD for each in routes)
    if not has_bird or not world.is_pod(address) or world.home(address) in ("", host):
        return False
    is_learnt = route is not None and word_after(route.text, "proto") in (*_OF_BIRD, "80")
    return route is None or (route.kind == "unicast" and not is_learnt and not world.is_own(route.to))


def session_behind(world: World, lost: Lost | None, unlearnt: tuple[str, str] | None) -> Session | None:
    """Return the session whose failure would explain the end of a walk. `unlearnt`: two nodes without a BGP route."""
    if unlearnt and (lost is None or (lost.kind, lost.host) == ("route", unlearnt[0])):
        host, other = unlearnt
        return Session(
            *(host, _BGP),
            (*_to(world, host, other, _BGP), *_to(world, other, host, _BGP)),
            f"{host} learns no route to the pods of {other} by BGP",
            f"check that {host} and its BGP peers reach each other on TCP port {_BGP}: calicoctl node status",
        )
    if lost and lost.owner == PLUGIN and any(it.name.startswith("cali-") for it in world.kernels[lost.host].chains):
        servers = (name for name, kernel in world.kernels.items() if "calico-typha" in kernel.agents)
        return Session(
            *(lost.host, _TYPHA),
            tuple(each for name in servers for each in _to(world, lost.host, name, _TYPHA)),
            f"Calico on {lost.host} learns of no new pod or node from Typha",
            f"check that calico-node reaches the API server, or Typha on TCP port {_TYPHA}; then {restart(PLUGIN)}",
        )
    return None


def _to(world: World, host: str, other: str, port: int) -> list[Connection]:
    addresses = [address for address, name in world.nodes.items() if name == other]
    addresses = [address for address in addresses if version_of(address) == 4] or addresses
    return [Connection(host, "calico-node", "node", address, port, to_host=other) for address in addresses]
