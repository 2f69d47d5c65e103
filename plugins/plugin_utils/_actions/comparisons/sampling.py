"""Read both views of a subject on some hosts, once."""

from __future__ import annotations

import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace

from ..._diagnose.comparisons.occasions import members, node_object
from ..._diagnose.views.working_apiservers import serving
from ..._inspect.comparisons import api_views, held, member_views
from ..._inspect.comparisons.views import Subject, Views
from ..._inspect.etcd import etcd_gateway
from ..._inspect.lists import Listed, read_lists
from ..._inspect.packets import packets
from ..._inspect.records import Section
from ..._repair.clients.api_access import asking_args
from ..._repair.clients.etcd_args import member_of, peer_args
from ..._run.store import RunStore
from ...model import Cluster, Node
from ..inspection import in_parallel
from ..reads.read import Reader
from ..reads.sections import ask_script, ask_sections

__all__ = ["Sampler"]

_LIMIT = 60  # seconds
_BATCH = 20  # lists of one script

_Sections = Mapping[str, Section | str]


@dataclass(frozen=True)
class Sampler:
    """Reads views. What does not answer gives Views with the reason."""

    work: Reader
    store: RunStore
    cluster: Cluster

    def sample(self, due: Mapping[Subject, Sequence[str]]) -> dict[tuple[Subject, str], Views]:
        """Return the views of each subject on its hosts."""
        ways: dict[Subject, Callable[[Sequence[str]], dict[str, Views]]] = {
            "members": self._members,
            "cache": self._caches,
            "pods": self._pods,
            "services": self._services,
        }
        found = {
            (subject, host): views
            for subject, way in ways.items()
            if due.get(subject)
            for host, views in way(due[subject]).items()
        }
        # One section has both.
        hosts = list(dict.fromkeys((*due.get("files", ()), *due.get("limits", ()))))
        for host, sections in self._sections(hosts, ["held"]).items():
            section = sections["held"]
            found["files", host] = Views(unread=section) if isinstance(section, str) else held.of_files(section)
            found["limits", host] = Views(unread=section) if isinstance(section, str) else held.of_limits(section)
        return found

    def _members(self, due: Sequence[str]) -> dict[str, Views]:
        """Ask all members that serve, from the first one's host."""
        statuses = members(self.cluster)
        nodes = [self.cluster.node(host) for host in statuses]
        urls = member_views.in_turn([url for node in nodes for url in _client_urls(node)[:1]])
        args = {**peer_args(nodes[0]), "urls": urls}
        answer = ask_script(self.work, nodes[0].name, "view_members.sh", args, _LIMIT)
        if answer.unfinished:
            return dict.fromkeys(statuses, Views(unread=answer.unfinished))
        replies = [etcd_gateway.reply(text) for text in etcd_gateway.split("\n".join(answer.rest))]
        return member_views.of_members(replies, {status.member_id: host for host, status in statuses.items()})

    def _caches(self, hosts: Sequence[str]) -> dict[str, Views]:
        paths = {host: api_views.lease_paths(node_object(self.cluster, host)) for host in hosts}
        return {
            host: api_views.of_cache(*self._lists(paths[host], api_views.LEASE_FIELDS, self.cluster.node(host)))
            for host in hosts
        }

    def _pods(self, hosts: Sequence[str]) -> dict[str, Views]:
        paths = [path for host in hosts for path in api_views.pod_paths(node_object(self.cluster, host))]
        master, batches = serving(self.cluster)[0], (paths[at : at + _BATCH] for at in range(0, len(paths), _BATCH))
        lists = [listed for batch in batches for listed in self._lists(batch, api_views.POD_FIELDS, master)]
        return dict(zip(hosts, map(api_views.of_pods, lists[::2], lists[1::2]), strict=True))

    def _services(self, hosts: Sequence[str]) -> dict[str, Views]:
        services, slices = self._lists(api_views.SERVICE_PATHS, api_views.SERVICE_FIELDS, serving(self.cluster)[0])
        if why := services.why or slices.why:
            return dict.fromkeys(hosts, Views(unread=why))
        dumped = self._sections(hosts, ["packets", "proxy_age"])
        return {host: _of_proxy(services, slices, sections) for host, sections in dumped.items()}

    def _lists(self, paths: Sequence[str], fields: str, master: Node) -> list[Listed]:
        args = {**asking_args(master), "confs": master.layout.admin_confs, "paths": list(paths), "fields": fields}
        answer = ask_script(self.work, master.name, "view_api.sh", args, _LIMIT)
        if answer.unfinished:
            return [Listed(0, said=answer.unfinished)] * len(paths)
        return read_lists("\n".join(answer.rest), len(paths))[: len(paths)]

    def _sections(self, hosts: Sequence[str], names: Sequence[str]) -> dict[str, _Sections]:
        parent = os.getpid()

        def ask(host: str) -> None:
            if os.getpid() != parent:
                self.work.after_fork()
            self.store.put_note(f"views-{host}", ask_sections(self.work, self.cluster, host, names, {}))

        in_parallel(hosts, ask)
        return {host: self.store.note(f"views-{host}") for host in hosts}


def _client_urls(node: Node) -> list[str]:
    """Return the client URLs of a member, first those that other hosts can use."""
    return sorted(member_of(node).client_urls, key=lambda url: "//127." in url or "//[::1]" in url)


def _of_proxy(services: Listed, slices: Listed, sections: _Sections) -> Views:
    dumps, started = sections["packets"], sections["proxy_age"]
    if isinstance(dumps, str):
        return Views(unread=dumps)
    try:
        views = api_views.of_services(services, slices, packets.read_kernel(packets.parse(dumps)))
    except ValueError as error:
        return Views(unread=str(error))
    age = "" if isinstance(started, str) else started.value("age")
    return replace(views, age=int(age)) if age.isdecimal() else views
