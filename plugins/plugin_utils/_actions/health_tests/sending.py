"""Send test requests from the running pods, read a log of each node, and leave the answers in the run store."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timezone

from ..._diagnose.common.grouping import grouped
from ..._diagnose.health_tests import node_ports, ring
from ..._diagnose.health_tests.further import Errand
from ..._diagnose.health_tests.large_packets import LARGE
from ..._diagnose.health_tests.log_requests import (
    HAS_ENDED,
    NO_ANSWER,
    NO_POD,
    LogResult,
    log_path,
    log_pod,
    log_results,
    still_runs,
)
from ..._diagnose.health_tests.other_pods import other_requests
from ..._diagnose.health_tests.policies.verdict import Policies
from ..._diagnose.views.leases import heartbeats
from ..._inspect.health_tests import listing, offered
from ..._inspect.health_tests.listing import Listing, Place, RunningPod
from ..._inspect.health_tests.offered import Offered
from ..._inspect.health_tests.pod_requests import RequestResults, Services
from ..._repair.clients.api_access import asking_args
from ..._repair.work import Work
from ..._run.store import RunStore
from ..._transport.answer import Answer
from ...model import Cluster, Node
from ..inspection import in_parallel
from ..reads.sections import ask_script

__all__ = ["BEGUN", "SAMPLE", "ask_pods"]

_READS = "pod_reads.sh"
_ASKS = "further_requests.sh"
_DNS_PODS = 4  # pods of DNS whose forwarders are asked
SAMPLE = 20  # nodes that ask, besides those with a finding or a canary
_LIMIT = 60  # seconds
_LOG_PODS = 2  # pods of a node whose logs are tried
BEGUN = "asking"  # the note of when the newest round began, and with which canaries
_NOT_ENTERED = "the network namespace of no pod could be entered"
_LOGS = ""  # among the hosts, this name stands for the job that reads the logs


def ask_pods(
    work: Work, store: RunStore, cluster: Cluster, wanted: Collection[str], more: int = SAMPLE
) -> dict[str, RequestResults]:
    """Ask on the wanted hosts, on those with a canary, and on a sample of the others."""
    beats = heartbeats(cluster)
    objects = {n.name: beats.object(n) for n in cluster.nodes if beats and n.reachable and not n.distribution}
    names = {host: each.name for host, each in objects.items() if each is not None}
    hosts = ring.sample(list(names), {*wanted, *(h for h, c in cluster.pod_canaries.items() if c.name)}, more)
    master = next((n for n in cluster.masters if n.controllers is not None and n.controllers.api_answers), None)
    with store.locked("asking"):
        store.put_note(BEGUN, (datetime.now(timezone.utc), cluster.pod_canaries))
        if master is None:
            services, answers = Services(unread="no API server lists the pods"), {}
        else:
            groups = ({host: names[host] for host in each} for each in ring.rings(hosts))
            every = {name: host for host, name in names.items()}
            rounds = [
                _Round(work, store, cluster, master, each).run({} if n else every) for n, each in enumerate(groups)
            ]
            services = min((each for each, __ in rounds), key=lambda each: bool(each.unread))
            answers = _joined(results for __, results in rounds)
        store.put_fact("services", services)
        store.put_fact("asked", answers)
        return answers


def _joined(rounds: Iterable[Mapping[str, RequestResults]]) -> dict[str, RequestResults]:
    """Join the answers of all rounds. The first has asked the forwarders, also on the nodes of later ones."""
    found: dict[str, RequestResults] = {}
    for host, each in (pair for results in rounds for pair in results.items()):
        forwarders = found.get(host, each).further.forwarders
        found[host] = replace(each, further=replace(each.further, forwarders=forwarders))
    return found


def _why_silent(first: RequestResults, second: RequestResults, due: list[ring.Due], place: Place | None) -> str:
    """Say why no request of a node is left. Return "" if none was due, or if its pods ended before they could ask."""
    if first.questions or second.questions:
        return "no question was answered, and a pod at one end of each has stopped since"
    has_ended = place is not None and {pod.uid for pod in place.all_pods}.isdisjoint(each.pod.uid for each in due)
    return second.untried or ("" if has_ended else first.untried)


def _without_result(
    errands: Mapping[str, Errand], results: Mapping[str, RequestResults], logs: Mapping[str, LogResult]
) -> dict[str, dict[str, str]]:
    """Map each host to the health tests that were due for it and have no result, each with the reason."""
    due: set[tuple[str, str]] = set()
    done: set[tuple[str, str]] = set()
    for host, errand in errands.items():
        due |= {(host, request.health_test) for request in errand.due}
        due |= {(attempt.to_host, node_ports.NODE_PORT) for attempt in errand.ports}
    for host, result in results.items():
        answered = (request for request in result.questions if not request.has_failed)
        due |= {(request.destination_host, LARGE) for request in answered if request.function == "pod_to_pod"}
        done |= {(host, request.function) for request in result.questions}
        done |= {(attempt.to_host, node_ports.NODE_PORT) for attempt in result.further.ports}
        done |= {(sizing.destination_host, LARGE) for sizing in result.further.sizes}
    found = {host: {"logs": result.untested} for host, result in logs.items() if result.untested}
    for host, health_test in sorted(due - done):
        found.setdefault(host, {})[health_test] = "the test was due, and has no result"
    return found


class _Round:
    """One round of requests. `nodes` maps the hosts to the names of their Node objects."""

    def __init__(self, work: Work, store: RunStore, cluster: Cluster, master: Node, nodes: Mapping[str, str]) -> None:
        self.work, self.store, self.cluster, self.master, self.nodes = work, store, cluster, master, nodes
        # The kubeconfig that each API server has accepted.
        self.confs: dict[str, str] = {}
        self.has_asked = False
        self.offered = Offered()

    def run(self, dns_hosts: Mapping[str, str] | None = None) -> tuple[Services, dict[str, RequestResults]]:
        """List the pods and ask them. Read more if a request has failed, or could not be sent.

        `dns_hosts` maps the names of Node objects to the hosts on which pods of DNS may ask their forwarders.
        """
        listed = self._list(with_policies=False, also=offered.PATHS)
        why = listed.services.unread or "the API server did not list the pods of this node"
        unread = {
            host: RequestResults(untried=why) for host in self.nodes if host not in listed.places and self.has_asked
        }
        if not (places := ring.serving(listed)):
            return listed.services, unread
        due = ring.requests_for(self.cluster, listed)
        errands = self._errands(due, places, dns_hosts or {})
        results = dict.fromkeys(places, RequestResults()) | self._ask_all(errands, places)
        if any(each.untried == _NOT_ENTERED or any(q.has_failed for q in each.questions) for each in results.values()):
            results = self._with_follow_up(results, due)
        if node_ports.are_in_doubt(results.values(), self.cluster):
            results = self._ports_confirmed(results, errands)
        logs, now = self.store.note(f"asked-{_LOGS}"), datetime.now(timezone.utc)
        untested = _without_result(errands, results, logs)
        return listed.services, unread | {
            host: replace(
                each,
                at=now,
                log=logs.get(host, LogResult()).log,
                untested=untested.get(host, {}),
                stray=ring.stray(places, host) if host in places else (),
                shared=ring.shared(places[host]) if host in places else {},
            )
            for host, each in results.items()
        }

    def _errands(
        self, due: Mapping[str, list[ring.Due]], places: Mapping[str, Place], dns_hosts: Mapping[str, str]
    ) -> dict[str, Errand]:
        """Add the NodePorts and the pods of DNS to the requests of each host."""
        ports = grouped((each.host, each) for each in node_ports.port_attempts(self.offered.ports, places))
        known = [pod for pod in self.offered.dns_pods if pod.node in dns_hosts]
        dns_pods = grouped((dns_hosts[pod.node], pod) for pod in known[:_DNS_PODS])
        return {h: Errand(due.get(h, ()), ports.get(h, ()), dns_pods.get(h, ())) for h in (*due, *ports, *dns_pods)}

    def _ports_confirmed(
        self, first: Mapping[str, RequestResults], errands: Mapping[str, Errand]
    ) -> dict[str, RequestResults]:
        """Try all NodePorts again with patience, and compare those that stay closed with what may want that."""
        again = self._ask_all({h: Errand(ports=each.ports, is_patient=True) for h, each in errands.items()}, {})
        tried = {host: each.further.ports for host, each in again.items()}
        if closed := node_ports.differing([each for some in tried.values() for each in some], self.cluster):
            later = self._with_referred(self._list(with_policies=True, also=[offered.PROXY_SETTINGS]))
            context = (later, self.offered.port_networks, Policies(later))
            for host, some in tried.items():
                tried[host] = tuple(node_ports.weighed(each, *context) if each in closed else each for each in some)
        return {h: replace(each, further=replace(each.further, ports=tried.get(h, ()))) for h, each in first.items()}

    def _ask_all(self, due: Mapping[str, Errand], logs_of: Mapping[str, Place]) -> dict[str, RequestResults]:
        """Ask on all hosts at once, and meanwhile leave the result of these logs in the store."""
        parent = os.getpid()

        def do(job: str) -> None:
            if os.getpid() != parent:
                self.work.after_fork()
            self.store.put_note(f"asked-{job}", self._logs(logs_of) if job == _LOGS else self._ask(job, due[job]))

        hosts = [host for host in due if due[host]]
        in_parallel([_LOGS, *hosts] if logs_of else hosts, do)
        return {host: self.store.note(f"asked-{host}") for host in hosts}

    def _with_follow_up(
        self, first: Mapping[str, RequestResults], due: Mapping[str, list[ring.Due]]
    ) -> dict[str, RequestResults]:
        """Compare the failures with the network policies, and ask other pods where the first ones prove nothing."""
        later = self._with_referred(self._list(with_policies=True))
        policies = Policies(later)
        kept = {host: tuple(ring.confirmed(each.questions, later, policies)) for host, each in first.items()}
        able = {host: each for host, each in due.items() if first[host].untried in ("", _NOT_ENTERED)}
        more = {h: other_requests(self.cluster.node(h), able[h], kept[h], later, policies) for h in able}
        second = self._ask_all({h: Errand(each) for h, each in more.items()}, {}) if any(more.values()) else {}
        if any(request.has_failed for each in second.values() for request in each.questions):
            pods = self._list(with_policies=False)  # one of these pods may have ended meanwhile, too
            later = replace(later, places=pods.places)
        found = {}
        for host, each in first.items():
            again = second.get(host, RequestResults())
            requests = (*kept[host], *ring.confirmed(again.questions, later, policies))
            why = "" if requests else _why_silent(each, again, due.get(host, []), later.places.get(host))
            further = replace(each.further, sizes=(*each.further.sizes, *again.further.sizes))
            policy = each.forward_policy or again.forward_policy
            found[host] = RequestResults(requests, why, forward_policy=policy, further=further)
        return found

    def _with_referred(self, listed: Listing) -> Listing:
        """Read what the policies refer to. Without it, they may deny more."""
        if not (paths := listing.referred(listed)):
            return listed
        try:
            return listing.with_referred(listed, paths, "\n".join(self._read("lists", paths).rest))
        except (ValueError, LookupError):
            return listed

    def _read(self, do: str, paths: list[str], also: Sequence[str] = (), at: Node | None = None) -> Answer:
        master = at or self.master
        confs = [self.confs[master.name]] if master.name in self.confs else master.layout.admin_confs
        args = {**asking_args(master), "do": do, "confs": confs, "paths": paths, "also": also}
        return ask_script(self.work, master.name, _READS, args, _LIMIT)

    def _list(self, *, with_policies: bool, also: Sequence[str] = ()) -> Listing:
        """List the nodes and their pods. What was listed of `also` replaces self.offered."""
        answer = self._read("lists", listing.paths(self.nodes.values(), with_policies=with_policies), also)
        if also:
            self.offered = offered.parse(answer.rest)
        self.has_asked = "conf" in answer.values or not answer.done
        if "conf" not in answer.values:
            return Listing(Services(unread=f"{self.master.name} did not list the pods: {answer.why}"))
        self.confs[self.master.name] = answer.values["conf"]
        canaries = {host: each.name for host, each in self.cluster.pod_canaries.items()}
        try:
            return listing.parse("\n".join(answer.rest), {host: canaries.get(host, "") for host in self.nodes})
        except (ValueError, LookupError) as error:
            return Listing(Services(unread=f"the list of pods was not understood: {error}"))

    def _ask(self, host: str, errand: Errand) -> RequestResults:
        answer = ask_script(self.work, host, _ASKS, errand.args, _LIMIT)
        if not answer.done:
            return RequestResults(untried=answer.why if errand.due else "")
        requests = ring.answered(host, errand.due, answer.rest)
        return RequestResults(
            requests,
            _NOT_ENTERED if errand.due and not requests else "",
            forward_policy=answer.values.get("forward_policy", ""),
            further=errand.answers(host, answer.rest),
        )

    def _logs(self, places: Mapping[str, Place]) -> dict[str, LogResult]:
        """Request a log of each host. After an error that may only concern the pod, try another pod."""
        results = dict.fromkeys(places, LogResult(untested=NO_POD))
        tried: list[RunningPod] = []
        for __ in range(_LOG_PODS):
            pods = {host: pod for host, place in places.items() if (pod := log_pod(place, tried))}
            answers = self._request_logs(pods, places)
            failed = [host for host, answer in answers.items() if answer.has_failed]
            later = self._list(with_policies=False).places if failed else {}
            for host in failed:
                if host in later and not still_runs(pods[host], later[host]):
                    answers[host] = LogResult(untested=HAS_ENDED, may_be_of_pod=True)
            for host, answer in answers.items():
                if answer.log == "ok" or not results[host].has_failed:
                    results[host] = answer
            places = {host: later.get(host, places[host]) for host in answers if answers[host].may_be_of_pod}
            tried += pods.values()
        return results

    def _request_logs(self, pods: Mapping[str, RunningPod], places: Mapping[str, Place]) -> dict[str, LogResult]:
        """Request the log of each host's pod."""
        results: dict[str, LogResult] = {}
        askers = {host: self._log_asker(host, places[host]) for host in pods}
        for name, hosts in grouped((asker.name, host) for host, asker in askers.items()).items():
            answer = self._read("logs", [log_path(pods[host]) for host in hosts], at=self.cluster.node(name))
            answered = log_results(answer.rest)
            missing = LogResult(untested=NO_ANSWER if answer.done else f"{NO_ANSWER}: {answer.why}")
            results |= {host: answered.get(log_path(pods[host]), missing) for host in hosts}
        return results

    def _log_asker(self, host: str, place: Place) -> Node:
        """Choose the API server. It reaches its own node at any address, so a peer tests an unadvertised one."""
        api = self.master.apiserver
        if host != self.master.name or api is None or place.address in ("", api.address):
            return self.master
        others = (n for n in self.cluster.masters if n.name != host and n.controllers and n.controllers.api_answers)
        return next(filter(self._logs_in, others), self.master)

    def _logs_in(self, peer: Node) -> bool:
        """Find the one kubeconfig with which the peer can request logs. Return False if it has none."""
        answer = self._read("lists", listing.paths((), with_policies=False), at=peer)
        if "conf" not in answer.values or "@code=200" not in answer.rest:
            return False
        self.confs[peer.name] = answer.values["conf"]
        return True
