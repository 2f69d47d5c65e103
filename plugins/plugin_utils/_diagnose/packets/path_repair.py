"""Find the changes that let connections pass, by applying each to the dumps and walking again."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import dataclass, replace

from ..._inspect.network.traces import Connection
from ..._inspect.packets.packets import Kernel
from .routing import is_local, look_up
from .trip import Fork, Lost, Packet, Trip, World, as_typed
from .walk import walk

__all__ = ["PathRepair", "at_boot", "by_hand", "repair_paths"]

_MOST = 16  # broken hops of one connection


@dataclass(frozen=True)
class PathRepair:
    """The hops that can be changed, in their order, and those at which connections still end."""

    corrected: tuple[Lost, ...]
    left: tuple[Lost, ...]


def repair_paths(world: World, connections: Iterable[Connection], restarted: Iterable[str] = ()) -> PathRepair:
    """Mend each connection whole or not at all. The rest of a path may be left to an owner that is `restarted`."""
    corrected: list[Lost] = []
    left = []
    for connection in connections:
        tried, made = world, list[Lost]()
        while (lost := walk(tried, connection).lost) and lost.changes and len(made) < _MOST:
            kernel = tried.kernels[lost.host]
            for change in lost.changes:
                kernel = change.after(kernel)
            after = replace(tried, kernels={**tried.kernels, lost.host: kernel})
            if _may_cut_login(tried, after, lost):
                lost = replace(lost, says=f"{lost.says}, and the change might cut SSH")
                break
            tried = after
            made.append(lost)
        left += [lost] if lost else []
        if lost is None or lost.owner in restarted:
            world, corrected = tried, corrected + made
    return PathRepair(tuple(corrected), tuple(left))


def _may_cut_login(before: World, after: World, lost: Lost) -> bool:
    """Tell whether the change concerns this SSH session. An exception in a filter takes nothing away."""
    if lost.kind.endswith(("filter", "sysctl", "queue")):
        return False
    words = before.kernels[lost.host].login.replace("::ffff:", "").split()
    if len(words) != 4:  # no SSH, or a hidden session: allow only what leaves the addresses of the nodes alone
        named = " ".join(word for change in lost.changes for word in change.do)
        addresses = re.findall(r"(?<!via )(?<!src )\b\d[\d.]+|(?<!\S)[^\s:]*:\S*", named)
        return any(each in before.nodes for each in addresses)
    client, __, server, port = words
    if lost.kind == "NAT":
        return server in _tokens(lost.culprit.replace("/", " ")) and not re.search(
            rf"dport (?!{port}\b)\d+ ", lost.culprit
        )
    try:
        old, new = (
            look_up(Trip(w), lost.host, Packet("tcp", server, int(port), client, 0))[1] for w in (before, after)
        )
    except Fork:
        return True
    owned = {(is_local(w.kernels[lost.host], server), is_local(w.kernels[lost.host], client)) for w in (before, after)}
    return (old and (old.via, old.device)) != (new and (new.via, new.device)) or len(owned) > 1


def by_hand(lost: Lost) -> str:
    """Return what the operator would do about a hop."""
    return as_typed(lost.changes) or lost.command


def at_boot(kernel: Kernel, lost: Lost) -> str:
    """Return FILE:LINE of the line that sets the fault at boot, or ""."""
    wanted = _tokens(" ".join(lost.words))
    for line in kernel.boot if wanted else ():
        path, number, text = (*line.split(":", 2), "", "")[:3]
        found = _tokens(text.partition("#")[0])
        # A rule with more conditions is another rule.
        is_other = found - wanted & {"-s", "-d", "-p", "-i", "-o", "-j", "--ctstate", "saddr", "daddr", "dport", "ct"}
        is_policy = "-P " in lost.culprit and "-j" not in found
        is_unused = re.search(r"(\.(bak|old|orig|save|dpkg-\w+|rpm\w+)|~)$", path) or (
            bool(re.search("v6|ip6", path)) and lost.culprit.startswith("iptables")
        )
        if wanted <= found and (is_policy or not is_other) and not is_unused:
            return f"{path}:{number}"
    return ""


def _tokens(text: str) -> set[str]:
    return {word.lstrip(":").removesuffix("/32") for word in re.split(r"[\s=;,\"'{}]+", text.lower())} - {""}
