"""The hop "balancer": whether haproxy or nginx on a node has an API server that works among its backends. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ..._inspect.edits.history import ConfigFile
from ..._inspect.network.clients import Balancer, ClientFacts
from ..._inspect.network.traces import Connection
from ...model import Cluster, Node
from ..common.enumerations import briefly
from ..views.etcd_servers import own_names
from ..views.node_names import owns_address
from ..views.working_apiservers import serving
from .client_side import Edit, attempt_of, facts_on, is_loopback, open_at, restart_of, with_lines
from .failed import working_peer
from .hops import Hop

__all__ = ["BALANCER", "Backend", "backends_of", "balancer_hop"]

BALANCER = "network.balancer_outdated"
_START = 2  # seconds by which the start of a process may be dated too early
_ADDRESS = r"(?P<at>(?P<host>\[[^]]+\]|[\w.:-]+?)(?::(?P<port>\d+))?)(?=[\s;]|$)"
_OF_HAPROXY = re.compile(rf"\s*server\s+(?P<name>\S+)\s+{_ADDRESS}")
_OF_NGINX = re.compile(rf"\b(?:server|proxy_pass)\s+{_ADDRESS}")


class Backend(NamedTuple):
    """A server in a balancer's configuration."""

    file: ConfigFile
    line: int
    # The match of its directive in that line.
    found: re.Match[str]


def backends_of(balancer: Balancer, port: int) -> list[Backend]:
    """Return the servers to which the balancer passes the connections to a port."""
    return list((_of_haproxy if balancer.program == "haproxy" else _of_nginx)(balancer.files, port))


def _numbered(files: Sequence[ConfigFile]) -> Iterator[tuple[ConfigFile, int, str]]:
    return ((file, number, line) for file in files for number, line in enumerate(file.text.split("\n"), 1))


def _of_haproxy(files: Sequence[ConfigFile], port: int) -> Iterator[Backend]:
    servers: dict[str, list[Backend]] = {}
    uses: dict[str, set[str]] = {}
    section, bound = "", set[str]()
    for file, number, line in _numbered(files):
        word, value, *__ = (*line.split(), "", "")
        if word in ("global", "defaults", "peers", "frontend", "backend", "listen"):
            section = value
        elif word == "bind" and re.search(rf":{port}(,|$)", value):
            bound.add(section)
        elif word.endswith("_backend"):
            uses.setdefault(section, set()).add(value)
        elif found := _OF_HAPROXY.match(line):
            servers.setdefault(section, []).append(Backend(file, number, found))
    names = {name for each in bound for name in uses.get(each, {each})}
    # With several backends, rules that were not read choose one, and the others may belong to anything.
    return iter(servers.get(names.pop(), ()) if len(names) == 1 else ())


def _of_nginx(files: Sequence[ConfigFile], port: int) -> Iterator[Backend]:
    blocks = (block for file in files for block in re.split(r"\bserver\s*\{", file.text))
    own = next((block for block in blocks if re.search(rf"\blisten\s+(\S*:)?{port}[\s;]", block)), "")
    target, upstream = "".join(re.findall(r"\bproxy_pass\s+([^\s;]+)", own)[:1]), ""
    for file, number, line in _numbered(files) if target else ():
        upstream = "".join(re.findall(r"\bupstream\s+([^\s{]+)", line)) or upstream
        for found in _OF_NGINX.finditer(line):
            if found["port"] and target in (upstream, found["at"]):
                yield Backend(file, number, found)
        upstream = "" if "}" in line else upstream


def balancer_hop(cluster: Cluster, connection: Connection) -> Hop | None:
    """Judge the balancer on the node that has the server's address. Return None if no known one has that port."""
    host, port = connection.to_host, connection.port
    balancer, backends = _at(facts_on(cluster, host), port)
    if balancer is None:
        return None
    node, first, result = cluster.node(host), backends[0], attempt_of(cluster, connection).result
    listed = briefly([each.found["at"] for each in backends])
    hop = Hop("balancer", host, "passes", f"{balancer.program} passes connections to {listed}")
    if result in ("answers", "untrusted"):
        return hop
    if result != "closed":
        return replace(hop, state="unread", says=f"no request got as far as {balancer.program}")
    masters = [_master_of(cluster, node, each, port) for each in backends]
    failing = replace(hop, state="fails", code=BALANCER, origin=f"{first.file.path}:{first.line}: {listed}")
    if {each.name for each in serving(cluster)} & set(masters):
        if not 0 < balancer.started < first.file.changed - _START:
            return hop
        says = f"{balancer.program} reaches no API server, and has not read {first.file.path} since its last change"
        return replace(failing, says=says, advice="restart the balancer", command=restart_of(node, balancer))
    absent = {m.name: m.apiserver.endpoint for m in cluster.masters if m.apiserver and m.apiserver.address}
    absent = {name: at.rpartition("/")[2] for name, at in absent.items() if name not in masters}
    title = f"give {balancer.program} the API servers {briefly(list(absent.values()))} in {first.file.path}"
    text = _rewritten(backends, masters, absent) if balancer.unit or balancer.pod else ""
    peer = working_peer(cluster, connection)
    theirs = [each.found["at"] for each in _at(facts_on(cluster, peer), port)[1] if peer != host]
    return replace(
        failing,
        says=f"the load balancer at {connection.at} has no backend that is a working API server:"
        f" line {first.line} of {first.file.path} has {first.found['at']}",
        compared=f"on {peer}, where it works, the backends are {briefly(theirs)}" if theirs else "",
        advice=title,
        command=open_at(first.file.path, first.line, restart_of(node, balancer)),
        remedy=Edit(title, first.file, text, balancer) if text else None,
    )


def _at(facts: ClientFacts | None, port: int) -> tuple[Balancer | None, list[Backend]]:
    """Return the balancer that has the port, with its backends."""
    found = ((each, backends_of(each, port)) for each in (facts.balancers if facts is not None else ()))
    return next((pair for pair in found if pair[1]), (None, []))


def _master_of(cluster: Cluster, node: Node, backend: Backend, port: int) -> str:
    """Return the control plane node whose API server the backend names, or ""."""
    host, port = backend.found["host"].strip("[]"), int(backend.found["port"] or port)
    for each in cluster.masters:
        is_named = {host, host.partition(".")[0]} & {each.login, *own_names(each)} or owns_address(each, host)
        if (is_named or (each is node and is_loopback(host))) and (not each.apiserver or each.apiserver.port == port):
            return each.name
    return ""


def _rewritten(backends: list[Backend], masters: list[str], absent: dict[str, str]) -> str:
    """Return the text without the strangers, and with the absent API servers; "" unless each server has its own line.

    The new lines have the options of the first backend.
    """
    file, model = backends[0].file, backends[0].found
    is_plain = all(each.file is file and re.fullmatch(r"\s*server [^;{}]*;?[^;{}]*", _line(each)) for each in backends)
    if not is_plain or not absent or file.path.startswith("/proc/"):
        return ""
    new = {each.line: [each.found.string] if master else [] for each, master in zip(backends, masters, strict=True)}
    has_names = "name" in model.groupdict()
    taken = {each.found["name"] for each in backends if has_names and new[each.line]}
    before, after = model.string[: model.start("name" if has_names else "at")], model.string[model.end("at") :]
    for name, at in absent.items():
        label = re.sub(r"[^\w.-]", "-", name) + ("-api" if name in taken else "") + " "
        new[backends[0].line].append(f"{before}{label if has_names else ''}{at}{after}")
    return with_lines(file, new)


def _line(backend: Backend) -> str:
    return backend.found.string.expandtabs()
