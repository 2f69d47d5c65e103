"""Read what has changed on nodes with a problem: their configuration, its earlier versions, and that of a peer."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import datetime, timezone
from functools import partial

from ..._diagnose.edits.peers import candidates, host_candidate, peer_of, troubled_hosts, wants_stored
from ..._diagnose.kubelet.kubelet_config import has_lost_config
from ..._diagnose.nodes.lost_directory import has_lost_directory
from ..._diagnose.settings.node_address import advertised_addresses, reported_address
from ..._diagnose.views.leases import kubelet_version
from ..._inspect.edits import history as history_facts
from ..._inspect.edits import mirror_pods
from ..._inspect.edits.history import History, Peer
from ..._inspect.rbac.rbac_defaults import minor_of
from ..._inspect.records import Section
from ..._run.store import RunStore
from ...model import Cluster, Node
from .read import Known, NodeRead, Reader
from .sections import MOST_NODES, ask_sections, node_name

__all__ = ["history_of"]

_TRIES = 2  # peers that are read for one component
_PLAIN_NAME_SINCE = 24  # before that minor version, the kubelet's ConfigMap was called kubelet-config-1.MINOR

_Ask = Callable[[str, str], "Section | str"]  # host and section -> its answer, or why there is none


def history_of(work: Reader, store: RunStore, cluster: Cluster, host: str) -> History:
    """Read any host's own configuration history, without what other nodes know."""
    return _own(store, partial(_ask, work, cluster), host)


def _due(known: Known) -> Iterator[tuple[str, frozenset[str]]]:
    """Yield each host with a problem whose history is outdated, with all such hosts: they are no good peers."""
    problems = troubled_hosts(known.cluster, known.diagnosis.findings)
    for host in problems[:MOST_NODES]:
        node = known.cluster.node(host)
        if _is_outdated(known.store, host, node.history) or _awaits_config_map(known.cluster, node):
            yield host, frozenset(problems)


def _awaits_config_map(cluster: Cluster, node: Node) -> bool:
    """Tell whether the node's kubelet has lost its configuration, and a source of its ConfigMap is yet to answer.

    An API server that has come back since the first read can give a ConfigMap that is encrypted in etcd.
    """
    master = _master_for(cluster, node)
    if master is None or not has_lost_config(node, cluster):
        return False
    stored = node.history.stored if node.history is not None else None
    return stored is None or (_serves(master) and not stored.is_from_api)


def _master_for(cluster: Cluster, node: Node) -> Node | None:
    """Return the control plane node that tells what the cluster has stored for this node."""
    if node.is_master:
        return node
    masters = [master for master in cluster.masters if master.reachable and not master.distribution]
    return next(filter(_serves, masters), masters[0] if masters else None)


def _is_outdated(store: RunStore, host: str, history: History | None) -> bool:
    """Tell whether the history is unread, or a step has since overwritten (and so backed up) a file on the host."""
    return history is None or any(step.host == host and step.backup for step in store.steps(since=history.read_at))


def _ask(work: Reader, cluster: Cluster, host: str, section: str) -> Section | str:
    """Run one probe section on the host. Return the section, or why there is none."""
    minor = minor_of(kubelet_version(cluster.node(host), cluster)) if section == "stored" else None
    more = {"MINOR": str(minor)} if minor and minor < _PLAIN_NAME_SINCE else {}
    if section == "changes" and (reported := reported_address(cluster, cluster.node(host))):
        more = {"REPORTED": reported, "SERVERS": " ".join(advertised_addresses(cluster))}
    return ask_sections(work, cluster, host, [section], more)[section]


def _own(store: RunStore, ask: _Ask, host: str) -> History:
    """Return the host's history. It is read once per run, and again only after a step has changed its files."""
    with store.locked(f"history-{host}"):
        known: History | None = store.note(f"history-{host}")
        if known is not None and not _is_outdated(store, host, known):
            return known
        began, answer = datetime.now(timezone.utc), ask(host, "changes")
        try:
            found = History(why=answer) if isinstance(answer, str) else history_facts.parse(answer)
        except (ValueError, KeyError) as error:  # costs the history, not the run
            found = History(why=f"its answer was not understood: {error}")
        store.put_note(f"history-{host}", replace(found, read_at=began))
        return replace(found, read_at=began)


def _stored(store: RunStore, ask: _Ask, cluster: Cluster, host: str, *, needs_api: bool) -> mirror_pods.Stored:
    """Return what the host's etcd files hold, such as mirror pods. As that scans those files, it is read once.

    needs_api: read again unless the host's API server has given the kubelet's ConfigMap.
    """
    with store.locked(f"stored-{host}"):
        known: mirror_pods.Stored | None = store.note(f"stored-{host}")
        if known is None or (needs_api and not known.is_from_api):
            answer = ask(host, "stored")
            if isinstance(answer, str):
                known = mirror_pods.Stored(unread=answer)
            else:
                known = mirror_pods.parse(answer, node_name(cluster, host))
            store.put_note(f"stored-{host}", known)
        return known


def _serves(master: Node) -> bool:
    return master.apiserver is not None and master.apiserver.serves


def _read(work: Reader, known: Known, host: str, problems: frozenset[str]) -> History:
    """Return the host's history with what its peers and etcd know."""
    store, cluster, ask = known.store, known.cluster, partial(_ask, work, known.cluster)
    node, own = cluster.node(host), _own(store, ask, host)
    peers = {}
    for component, others in candidates(cluster, node, own, problems).items():
        tried = (peer_of(name, _own(store, ask, name), component, name in problems) for name in others[:_TRIES])
        if peer := next(filter(None, tried), None):
            peers[component] = peer
    own = replace(own, peers=peers)
    if (other := host_candidate(cluster, node, own, problems)) and (theirs := _own(store, ask, other).host_files):
        own = replace(own, host_peer=Peer(other, theirs))
    master, lacks_config = _master_for(cluster, node), has_lost_config(node, cluster)
    if master is not None and (wants_stored(own) or has_lost_directory(node) or lacks_config):
        stored = _stored(store, ask, cluster, master.name, needs_api=lacks_config and _serves(master))
        own = replace(own, stored=stored if master is node else replace(stored, pods={}))
    return own


NodeRead("history", 70, "the recent changes of the configuration", _due, _read).register()
