"""Read the workloads on one control plane node, and the past of the pods that do not run on their own nodes."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace
from datetime import datetime, timezone
from functools import partial
from typing import Literal

from ...._diagnose.addons.suspects import reader
from ...._diagnose.applications.accounts import accounts
from ...._diagnose.applications.job_failures import failure_of
from ...._diagnose.applications.outages import DAY, api_lost_at, kubelet_started
from ...._diagnose.applications.query import query_about
from ...._diagnose.applications.required import required_workloads
from ...._diagnose.applications.silence import host_of, why_stale
from ...._diagnose.common.grouping import grouped
from ...._diagnose.views.last_shutdown import ran_before
from ...._diagnose.views.leases import heartbeats, lease_reporter, names_of
from ...._inspect.addons.addon_facts import AddonFacts, ApiObject, with_objects
from ...._inspect.applications import boot_clock, pod_runs
from ...._inspect.applications.applications import Applications, NodeRuns
from ...._inspect.applications.gathering import Api, gather
from ...._inspect.lists import Listed, read_lists
from ...._repair.clients.api_access import asking_args
from ...._run.diagnosis import diagnosed
from ...._run.proving import LAST_PHASE
from ...._run.store import RunStore
from ....model import Cluster, Node
from ...inspection import in_parallel
from ..addons_read import whole_objects
from ..pod_logs import started_pods, unread_pods, with_logs
from ..read import ClusterRead, Known, Reader
from ..sections import MOST_NODES, ask_script, ask_sections
from .service_addresses import with_answers, with_events

__all__ = ["READ_AT", "list_workloads"]

READ_AT = "applications-read"  # the note of when the newest read began; without it, the next evaluation reads again
_DOWN = "applications-down"  # the note of Applications.down_before
_AWAY = "applications-api-away"  # the note of Applications.api_away
_LIMIT = 90  # seconds
_AT_ONCE = 100  # whole objects that a node blanks within the time of one section
_OTHERS = 10  # nodes that are only asked for their boots
_Due = Literal["read", "logs", "forget"]


def list_workloads(work: Reader, cluster: Cluster, names: Collection[str] | None = ()) -> Applications:
    """Return what the API says of the workloads that do not run, and of those with these names; None stands for all.

    A name is that of the object alone, without its kind and namespace.
    """
    master = reader(cluster) or lease_reporter(cluster)
    if (why := why_stale(cluster)) or master is None:
        return Applications(unread=why)
    lists = partial(_lists, work, master)
    api = Api(partial(lists, "lists"), partial(_objects, work, cluster, master), partial(lists, "states"))
    return gather(api, query_about(cluster, names))


def _lists(work: Reader, master: Node, form: str, paths: Sequence[str]) -> list[Listed]:
    args = {**asking_args(master), "do": form, "confs": master.layout.admin_confs, "paths": paths}
    answer = ask_script(work, master.name, "pod_reads.sh", args, _LIMIT)
    if answer.unfinished:
        return [Listed(0, said=answer.unfinished)] * len(paths)
    return read_lists("\n".join(answer.rest), len(paths))


def _objects(work: Reader, cluster: Cluster, master: Node, paths: Sequence[str]) -> dict[str, tuple[ApiObject, ...]]:
    facts = AddonFacts()
    for some in (paths[first : first + _AT_ONCE] for first in range(0, len(paths), _AT_ONCE)):
        given = {"PATHS": whole_objects(some), "BRIEF": "yes"}
        answer = ask_sections(work, cluster, master.name, ["addon_objects"], given)
        facts = with_objects(facts, some, answer["addon_objects"])
    return facts.objects


def _to_ask(facts: Applications, cluster: Cluster) -> dict[str, list[str]]:
    """Map the nodes of the pods to their UIDs. Add the nodes that may have booted when one of the failures began."""
    pods = facts.pods
    uids = grouped((pod.node, pod.uid) for pod in sorted(pods, key=lambda pod: pod.phase != "Running") if pod.node)
    began = [*(pod.created for pod in pods), *(w.changed for w in facts.workloads if w.is_examined and not w.pods)]
    began += [job.succeeded or job.created for job in facts.jobs if failure_of(job, cluster)]
    latest = sorted(cluster.nodes, key=kubelet_started, reverse=True)[:_OTHERS]
    others = [names_of(host)[0] for host in latest if began and kubelet_started(host) > min(began) - DAY]
    return {node: uids.get(node, []) for node in (*list(uids)[:MOST_NODES], *others)}


def _runs(work: Reader, store: RunStore, cluster: Cluster, uids: dict[str, list[str]]) -> dict[str, NodeRuns]:
    """Ask each of these nodes that was inspected."""
    found = ((host_of(node, cluster), node) for node in uids)
    nodes = {host.name: node for host, node in found if host and host.host is not None}
    parent = os.getpid()

    def ask(host: str) -> None:
        if os.getpid() != parent:
            work.after_fork()
        answer = ask_sections(work, cluster, host, ["pod_runs", "boot_clock"], {"UIDS": " ".join(uids[nodes[host]])})
        runs = replace(pod_runs.parse(answer["pod_runs"]), clock_at_boot=boot_clock.parse(answer["boot_clock"]))
        store.put_note(f"pod-runs-{host}", runs)

    in_parallel(list(nodes), ask)
    return {node: store.note(f"pod-runs-{host}") for host, node in nodes.items()}


def _api_away(store: RunStore, cluster: Cluster) -> tuple[int, int]:
    """Remember when the API servers failed, which their repair hides, and when they were first seen to work (again)."""
    lost, back = store.note(_AWAY) or (0, 0)
    if heartbeats(cluster) is None:
        lost, back = lost or api_lost_at(cluster), 0
    else:
        back = back or int(cluster.now.timestamp())
    store.put_note(_AWAY, (lost, back))
    return lost, back


def _due(known: Known) -> Iterator[_Due]:
    """Read for the operator and for the last phase. Between other phases, only if a finding explains a workload."""
    scope, cluster, at = known.scope, known.observed, known.store.note(READ_AT)
    if scope.purpose in ("wait", "trial") or cluster.asks_next_boot:
        return
    is_changed = any(step.state in ("done", "failed") for step in known.store.steps(since=at))
    if at is not None and not is_changed and not any(node.seen_at and node.seen_at > at for node in cluster.nodes):
        if (
            cluster.applications
            and started_pods(cluster.applications)
            and unread_pods(cluster, known.diagnosis.findings)
        ):
            yield "logs"  # a later read has led to a finding about a pod
        return
    is_wanted = scope.asks_pods and not set(scope.phases) - {LAST_PHASE}
    if is_wanted or (cluster.applications and any(finding.explains for finding in known.diagnosis.findings)):
        yield "read"
    elif is_changed and cluster.applications:
        yield "forget"


def _read(work: Reader, known: Known, due: Sequence[_Due]) -> Applications | None:
    store, cluster = known.store, known.observed
    if "forget" in due:
        return None
    if "logs" in due:
        return with_logs(work, store, cluster, unread_pods(cluster, known.diagnosis.findings))
    store.put_note(READ_AT, datetime.now(timezone.utc))
    names = (*required_workloads(cluster.settings), *ran_before(cluster))
    facts = list_workloads(work, cluster, {name.rpartition("/")[2] for name in names})
    if facts.load_balancers and (master := reader(cluster) or lease_reporter(cluster)):
        facts = with_events(partial(_objects, work, cluster, master), with_answers(work, store, cluster, facts))
    down = store.note(_DOWN) or {}
    facts = replace(facts, nodes=_runs(work, store, cluster, _to_ask(facts, cluster)), down_before=down)
    facts = replace(facts, api_away=_api_away(store, cluster))
    down_now = accounts(replace(cluster, applications=facts, now=datetime.now(timezone.utc)))
    store.put_note(_DOWN, {name: account.since for name, account in down_now.items() if account.outage} | down)
    if not started_pods(facts):
        return facts
    cluster = replace(cluster, applications=facts)
    return with_logs(work, store, cluster, unread_pods(cluster, diagnosed(cluster).findings))


ClusterRead("applications", 35, "the workloads", _due, _read).register()
