"""Read a Corefile, and find the line because of which CoreDNS does not serve the cluster's domain. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from typing import NamedTuple

__all__ = [
    "Flaw",
    "Forward",
    "block_end",
    "forwarding",
    "interceptor",
    "probe_flaw",
    "replaced",
    "unserved",
    "usual",
    "words_of",
]


class Flaw(NamedTuple):
    """What is wrong with a file."""

    # From 1; 0 if a line is missing.
    number: int
    what: str
    # The whole corrected text, or "" if a correction would lose what the site has configured.
    corrected: str


class Forward(NamedTuple):
    """How a cache passes on the questions about Services."""

    # The line of the plugin forward, from 1.
    number: int
    targets: tuple[str, ...]
    protocol: str
    # The addresses on which the cache listens.
    binds: tuple[str, ...]


class _Server(NamedTuple):
    zone: str
    port: int
    # The indexes of its lines.
    lines: range


def usual(domain: str) -> str:
    """Return a Corefile with kubeadm's choice of plugins."""
    before = ("errors", "health {", "   lameduck 5s", "}", "ready")
    after = ("prometheus :9153", "forward . /etc/resolv.conf", "cache 30", "loop", "reload", "loadbalance")
    return "\n    ".join((".:53 {", *before, *_kubernetes(domain), *after)) + "\n}\n"


def _kubernetes(domain: str) -> tuple[str, ...]:
    reverse = "in-addr.arpa ip6.arpa"
    return f"kubernetes {domain} {reverse} {{", "   pods insecure", f"   fallthrough {reverse}", "   ttl 30", "}"


def replaced(text: str, start: int, end: int, *new: str) -> str:
    """Return the text with other lines in place of those from index `start` to before `end`."""
    lines = text.split("\n")
    return "\n".join((*lines[:start], *new, *lines[end:]))


def words_of(text: str) -> list[list[str]]:
    """Return the words of each line, without its comment. A line without words has the word ""."""
    return [line.partition("#")[0].split() or [""] for line in text.split("\n")]


def block_end(text: str, start: int) -> int:
    """Return the index after the line `start` and the block that it opens."""
    depth, lines = 0, words_of(text)
    for at in range(start, len(lines)):
        depth += lines[at].count("{") - lines[at].count("}")
        if depth <= 0:
            return at + 1
    return len(lines)


def _servers(text: str) -> Iterator[_Server]:
    at, lines = 0, words_of(text)
    while at < len(lines):
        end = block_end(text, at)
        for word in lines[at][:-1] if lines[at][-1] == "{" else ():
            if found := re.fullmatch(r"(?:dns://)?([\w.-]*)(?::(\d+))?,?", word):
                yield _Server(found[1].strip("."), int(found[2] or 53), range(at, end))
        at = end


def _covers(zone: str, name: str) -> bool:
    return not zone.strip(".") or f".{name}".lower().endswith(f".{zone.strip('.')}".lower())


def _serving(text: str, domain: str, ports: Sequence[int]) -> _Server | None:
    """Return the server block that gets the questions about Services."""
    able = (each for each in _servers(text) if each.port in ports and _covers(each.zone, f"svc.{domain}"))
    return max(able, key=lambda each: len(each.zone), default=None)


def forwarding(text: str, domain: str) -> Forward | None:
    """Return where the domain's questions are sent, or None if the Corefile does not pass them on."""
    server, words = _serving(text, domain, [53]), words_of(text)
    plugins = {words[at][0]: at for at in reversed(server.lines[1:])} if server else {}
    if "forward" not in plugins or "kubernetes" in plugins:
        return None
    at, binds = plugins["forward"], words[plugins["bind"]][1:] if "bind" in plugins else []
    targets = tuple(word for word in words[at][2:] if word != "{")
    return Forward(at + 1, targets, "tcp" if "force_tcp" in plugins else "udp", tuple(binds))


def unserved(text: str, domain: str, ports: Sequence[int]) -> Flaw | None:
    """Return why no plugin kubernetes gets the domain's questions on one of these ports, or None."""
    words, lines = words_of(text), text.split("\n")
    plugins = [at for at, each in enumerate(words) if each[0] == "kubernetes"]
    home = next((each for each in _servers(text) if any(at in each.lines for at in plugins)), None)
    if "{$" in text or (home is None and any(each[0] == "import" for each in words)):
        return None
    server = _serving(text, domain, ports)
    if server is None:
        what = f"does not serve {domain} on port {ports[0]}"
        if home is None:
            return Flaw(0, what, f"{text}\n{usual(domain)}".lstrip())
        first, (zone, *others) = home.lines[0], words[home.lines[0]]
        # Only the port is wrong, or the block gets a further zone: the zones that it has are still served.
        header = [f".:{ports[0]}", *([] if home.zone in ("", domain) else [zone]), *others]
        return Flaw(first + 1, what, replaced(text, first, first + 1, " ".join(header)))
    first, own = server.lines[0], next((at for at in plugins if at in server.lines), None)
    if own is None:
        added = replaced(text, first + 1, first + 1, *(f"    {line}" for line in _kubernetes(domain)))
        if home is not None and server.zone:
            return Flaw(first + 1, f"keeps the names of {domain} from the plugin kubernetes", added)
        return Flaw(0, f"has no plugin kubernetes for {domain}", added)
    zones = [word.strip(".").lower() for word in words[own][1:] if word != "{"] or [server.zone]
    if domain.lower() in zones:
        return None
    line = lines[own].replace("kubernetes", f"kubernetes {domain}", 1)
    return Flaw(own + 1, f"does not name the cluster's domain {domain}", replaced(text, own, own + 1, line))


def interceptor(text: str, domain: str, ports: Sequence[int]) -> Flaw | None:
    """Return a line that can keep the name of the API server's Service from being answered, or None."""
    server, words, name = _serving(text, domain, ports), words_of(text), f"kubernetes.default.svc.{domain}"
    for at in server.lines[1:] if server else ():
        (plugin, *given), end = (word for word in words[at] if word != "{" or len(words[at]) == 1), block_end(text, at)
        is_final = not any(each[0] == "fallthrough" for each in words[at:end])
        can = {
            "acl": any(_covers(zone, name) for zone in given or ["."]),
            "hosts": is_final and any(_covers(zone, name) for zone in given[1:] or ["."]),
            "template": is_final and "AAAA" not in given and any(_covers(zone, name) for zone in given[2:] or ["."]),
            "rewrite": any(_covers(word, name) or ".*" in word for word in given[:-1]),
            "bind": all(word.startswith(("127.", "lo", "::1")) for word in given),
            "namespaces": "default" not in given,
        }
        if can.get(plugin, plugin in ("labels", "namespace_labels")):
            return Flaw(at + 1, f"can keep names of {domain} from being answered", _passing_on(text, at, end))
    return None


def _passing_on(text: str, start: int, end: int) -> str:
    """Return the text in which the plugin in these lines lets other names pass, or "". Records and rules stay."""
    lines, words = text.split("\n"), words_of(text)
    plugin, margin = words[start][0], lines[start].partition(words[start][0])[0]
    if plugin == "bind":  # no pod can reach the loopback address
        return replaced(text, start, end)
    # A template without `match` answers every name, also with fallthrough.
    if plugin != "hosts" and (plugin != "template" or all(each[0] != "match" for each in words[start:end])):
        return ""
    if end - start > 1:
        return replaced(text, end - 1, end - 1, f"{margin}   fallthrough")
    block = (f"{margin}{' '.join(words[start])} {{", f"{margin}   fallthrough", f"{margin}}}")
    return "" if "{" in words[start] else replaced(text, start, end, *block)


def probe_flaw(text: str, path: object, port: object) -> Flaw | None:
    """Return why no plugin answers the kubelet's probe of this path and port, or None."""
    plugin, words = str(path).strip("/"), words_of(text)
    default, server = {"health": 8080, "ready": 8181}.get(plugin), next(_servers(text), None)
    if not default or server is None or not isinstance(port, int) or "{$" in text or re.search(r"\bimport\b", text):
        return None
    own = {at: re.findall(r":(\d+)", " ".join(each)) or [default] for at, each in enumerate(words) if each[0] == plugin}
    if any(int(ports[-1]) == port for ports in own.values()):
        return None
    what, line, at = f"does not answer the probe of {path} on port {port}", f"    {plugin} :{port}", min(own, default=0)
    if own:
        return Flaw(at + 1, what, replaced(text, at, at + 1, line + (" {" if "{" in words[at] else "")))
    return Flaw(0, what, replaced(text, server.lines[0] + 1, server.lines[0] + 1, line))
