"""The hop "environment": whether a Go program sends a connection to a proxy, and which line tells it to. Pure."""

from __future__ import annotations

import ipaddress
import re
import shlex
from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace
from typing import NamedTuple

from ..._inspect.edits.history import ConfigFile
from ..._inspect.network.clients import ClientFacts
from ..._inspect.network.traces import Connection
from ...model import Cluster, Node
from ..common.failure_rules import search
from ..edits.config_lines import places_in
from .client_side import Edit, address_in, attempt_of, facts_on, is_loopback, open_at, restart_of, with_lines
from .failed import failed_connections, working_peer
from .hops import Hop

__all__ = ["PROXY", "environment_hop", "proxy_variable"]

PROXY = "network.proxy_in_the_way"
_NAMES = "HTTPS_PROXY|https_proxy|NO_PROXY|no_proxy"
# The quote may be before the name or before the value.
_ASSIGNED = re.compile(rf"""(["']?)\b({_NAMES})=(["']?)""")
_HOW = {
    "refused": "refuses connections",
    "silent": "does not answer",
    "unresolved": "cannot be resolved",
    "closed": "does not pass them on",
    "untrusted": "answers with a certificate of its own",
}


class _Setting(NamedTuple):
    """An assignment in a file."""

    name: str
    value: str
    file: ConfigFile
    line: int
    # The column after the value, or -1 if that is unknown.
    end: int
    # The first line of the directive, and its beginning, such as "Environment=".
    begins: int = 0
    directive: str = ""


def proxy_variable(variables: Mapping[str, str], host: str, port: int) -> str:
    """Return the variable that has the proxy for https://HOST:PORT, or "". Follows Go's package httpproxy."""
    entries = variables.get(_first_set(variables, "NO_PROXY"), "").lower().split(",")
    is_direct = is_loopback(host) or any(_exempts(entry.strip(), host.lower(), port) for entry in entries)
    return "" if is_direct else _first_set(variables, "HTTPS_PROXY")


def _first_set(variables: Mapping[str, str], name: str) -> str:
    return next((each for each in (name, name.lower()) if variables.get(each)), "")


def _exempts(entry: str, host: str, port: int) -> bool:
    """Tell whether one entry of NO_PROXY covers the server. A name is never resolved for that."""
    address = address_in(host)
    if entry == "*":
        return True
    if "/" in entry:
        with suppress(ValueError):
            return address is not None and address in ipaddress.ip_network(entry, strict=False)
    if parts := re.fullmatch(r"(?:\[(.*)\]|([^:]*)):(\d+)", entry):
        entry = (parts[1] or parts[2] or "") if int(parts[3]) == port else ""
    if address is not None:
        return address == address_in(entry)
    domain = entry[1:] if entry.startswith("*.") else entry
    return bool(domain) and (host == domain or host.endswith("." + domain.removeprefix(".")))


def environment_hop(cluster: Cluster, connection: Connection, facts: ClientFacts) -> Hop:
    """Judge the client's proxy variables. A proxy only fails if a request through it does."""
    client, host = connection.client, connection.host
    hop = Hop("environment", host, "passes", "no proxy applies")
    settings = {each.name: each for file in facts.files.get(client, ()) for each in _settings(file)}
    written = {name: each.value for name, each in settings.items()}
    if client not in facts.environments and client not in facts.files:
        return replace(hop, state="unread", says=f"the environment of {client} was not read")
    variables = facts.environments.get(client, written)
    name = _proxy_for(variables, connection)
    if not name:
        return hop
    proxy = variables[name]
    through, direct = attempt_of(cluster, connection, is_proxied=True).result, attempt_of(cluster, connection).result
    if through == "answers" or through == direct == "untrusted":
        return replace(hop, kind="proxy", says=f"the proxy {proxy} passes the connection on")
    is_logged = search(connection.error, "proxy_fails") or re.sub(r"^.*(@|//)|/$", "", proxy) in connection.error
    if not is_logged and (through == "unknown" or (through == "closed" and direct not in ("answers", "untrusted"))):
        return replace(hop, state="unread", says=f"it is unknown whether the proxy {proxy} works")
    says = f"{client} sends its requests for {connection.at} to the proxy {proxy}, which {_HOW.get(through, 'fails')}"
    hop = replace(hop, state="fails", says=says, code=PROXY, compared=_compared(cluster, connection))
    node = cluster.node(host)
    if not _proxy_for(written, connection):
        return _without_file(hop, node, client, name, is_exempt=name in written)
    same = (c for c in failed_connections(cluster) if (c.host, c.client) == (host, client) and _proxy_for(written, c))
    servers = ",".join(dict.fromkeys(each.name or each.address for each in same))
    source, exempt = settings[_proxy_for(written, connection)], settings.get(_first_set(written, "NO_PROXY"))
    exempt = exempt or settings.get("NO_PROXY")
    place = exempt or source
    title = f"add {servers} to {exempt.name if exempt else 'NO_PROXY'} in {place.file.path}"
    text = _extended(exempt, servers) if exempt else _added(source, servers)
    return replace(
        hop,
        says=f"{says}: see {source.name} in line {source.line} of {source.file.path}",
        origin=f"{source.file.path}:{source.line}: {source.name}={source.value}",
        advice=title,
        command=open_at(place.file.path, place.line, restart_of(node, client)),
        remedy=Edit(title, place.file, text, client) if text else None,
    )


def _proxy_for(variables: Mapping[str, str], connection: Connection) -> str:
    return proxy_variable(variables, connection.name or connection.address, connection.port)


def _without_file(hop: Hop, node: Node, client: str, name: str, *, is_exempt: bool) -> Hop:
    """Complete the hop of a proxy that the files would not give to a new process."""
    restart = restart_of(node, client)
    if is_exempt:
        return replace(hop, origin="its files were corrected after its start", advice="restart it", command=restart)
    origin = f"no file that was read sets {name}: the line was removed, or a script or systemctl has set the variable"
    command = f"systemctl unset-environment {shlex.quote(name)} && {restart}" if restart else ""
    return replace(hop, origin=origin, advice=f"start {client} without {name}", command=command)


def _compared(cluster: Cluster, connection: Connection) -> str:
    """Say what the same client does on a node where it works."""
    peer = working_peer(cluster, connection)
    facts = facts_on(cluster, peer)
    if facts is None or (variables := facts.environments.get(connection.client)) is None:
        return ""
    has = " ".join(f"{name}={value}" for name, value in variables.items()) or "no proxy"
    return f"on {peer}, where it works, {connection.client} has {has}"


def _settings(file: ConfigFile) -> Iterator[_Setting]:
    """Yield the assignments of proxy variables in a manifest, a unit, systemd's own settings or an environment file."""
    lines = file.text.split("\n")
    if file.form == "manifest":
        for place in (each for each in places_in(file) if re.fullmatch(_NAMES, each.key)):
            found = re.search(rf"""value"?: *["']?{re.escape(place.value)}""", lines[place.line - 1])
            yield _Setting(place.key, place.value, file, place.line, found.end() if found else -1)
        return
    begins = 1
    for number, line in enumerate(lines, 1):
        start = r"\s*(?=\w+=)" if file.form == "env" else r"\s*(Default)?Environment\s*="
        if directive := re.match(start, lines[begins - 1]):
            for each in _ASSIGNED.finditer(line):
                ends = each[3] or each[1] or (r"\s*$" if file.form == "env" else r"[\s\\]")
                value = re.split(ends, line[each.end() :])[0]
                yield _Setting(each[2], value, file, number, each.end() + len(value), begins, directive[0])
        begins = begins if line.endswith("\\") else number + 1


def _extended(exempt: _Setting, servers: str) -> str:
    """Return the file's text with the servers at the end of the list, or "" if its form is unknown."""
    line, comma = exempt.file.text.split("\n")[exempt.line - 1], "," if exempt.value else ""
    new = f"{line[: exempt.end]}{comma}{servers}{line[exempt.end :]}"
    return with_lines(exempt.file, {exempt.line: [new]}) if exempt.end >= 0 else ""


def _added(proxy: _Setting, servers: str) -> str:
    """Return the file's text with NO_PROXY before the proxy, or "" if its form is unknown."""
    lines = proxy.file.text.split("\n")
    if proxy.file.form != "manifest":
        return with_lines(proxy.file, {proxy.begins: [f"{proxy.directive}NO_PROXY={servers}", lines[proxy.begins - 1]]})
    item = re.fullmatch(r"( *)- name: .*", lines[proxy.line - 2])
    if item is None:
        return ""
    new = [f"{item[1]}- name: NO_PROXY", f'{item[1]}  value: "{servers}"', item[0]]
    return with_lines(proxy.file, {proxy.line - 1: new})
