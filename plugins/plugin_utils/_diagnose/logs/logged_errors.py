"""Collect the errors that running components and add-ons log again and again. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from ..._inspect.addons.addon_facts import LastWords
from ..._inspect.apiserver.apiserver import ApiserverFacts
from ..._inspect.controllers.controllers import Controller
from ...model import Cluster, Finding, Node, once
from ..common.failure_rules import cleaned, search
from ..views.working_apiservers import has_new_certificate
from ..workloads.addons import STARTING, system_workloads
from ..workloads.roles import CODES, DNS, NETWORK, PROXY, role_of, workload_of
from .denials import is_lifted
from .errors import Error, Forbidden, Refused, Undecryptable, Unknown, Unreachable, read_error, webhook_in

__all__ = ["API", "LoggedError", "error_behind", "errors_of", "logged", "logged_errors"]

API = "kube-apiserver"
_MANAGER, _SCHEDULER = "kube-controller-manager", "kube-scheduler"
_LATELY = 90  # seconds; client-go tries again within a minute
_YOUNG = 120  # seconds after its start in which a program may log errors that pass
_KLOG = re.compile(r"[IWEF]\d{4} (\d\d):(\d\d):(\d\d)\.")
_DAY = 86400


@dataclass(frozen=True)
class LoggedError:
    """One error of one program on one node."""

    host: str
    # The name of a component, or NAMESPACE/NAME of an add-on.
    component: str
    error: Error
    # The newest line with this error, as it was logged.
    line: str
    # In how many different seconds the error was logged.
    count: int
    # Seconds since the newest line.
    age: int
    # For an add-on: NAMESPACE/NAME of the pod, and its container.
    pod: str = ""
    container: str = ""
    # The program, or an API server, has just started.
    is_young: bool = False

    @property
    def said(self) -> str:
        """Return the error without its time and its place in the source."""
        return cleaned(self.line)

    @property
    def name(self) -> str:
        """Return the program's name for a sentence."""
        return "the kubelet" if self.component == "kubelet" else self.component.rpartition("/")[2]

    @property
    def webhook(self) -> str:
        """Return the admission webhook whose call has failed, or ""."""
        return webhook_in(self.line)

    @property
    def may_pass(self) -> bool:
        """Tell whether a starting cluster has such an error for a while, and loses it by itself."""
        is_lasting = isinstance(self.error, Undecryptable) and not self.error.is_of_plugin
        return isinstance(self.error, Unreachable) or (self.is_young and not is_lasting)


@once
def logged(cluster: Cluster, host: str) -> tuple[LoggedError, ...]:
    """Return the recent errors of the host's programs, also those that were logged only once."""
    node = cluster.node(host)
    found = (*_of_control_plane(node), *_of_kubelet(node), *_of_addons(node, cluster)) if node.reachable else ()
    is_early = _has_young_apiserver(cluster)
    return tuple(replace(each, is_young=each.is_young or is_early) for each in found if not _is_over(each, cluster))


@once
def logged_errors(cluster: Cluster) -> tuple[LoggedError, ...]:
    """Return the errors that repeat: those of a known kind first, and among them the most frequent."""
    found = (each for node in cluster.nodes for each in logged(cluster, node.name) if each.count > 1)
    return tuple(sorted(found, key=lambda each: (isinstance(each.error, Unknown), -each.count)))


def errors_of(cluster: Cluster, component: str, host: str = "") -> list[LoggedError]:
    """Return the repeated errors of a component or an add-on, on one host or on all."""
    return [each for each in _by_component(cluster).get(component, ()) if host in ("", each.host)]


def error_behind(finding: Finding, cluster: Cluster) -> LoggedError | None:
    """Return the error that the program keeps logging whose failure the finding reports, or None."""
    # A webhook or an aggregated API that fails keeps no component from being ready.
    has_called = finding.code == "apiserver.canary_failed"
    found = (each for name, host in _programs(finding, cluster) for each in errors_of(cluster, name, host))
    own = [each for each in found if has_called or not getattr(each.error, "is_relayed", False)]
    return min(own, key=lambda each: isinstance(each.error, Unknown), default=None)


def _programs(finding: Finding, cluster: Cluster) -> list[tuple[str, str]]:
    """Return the programs whose failure the finding reports, each with its host, or "" for any host."""
    code, host = finding.code, finding.host
    if code in (*CODES, "node.daemon_pod_down"):
        return [(finding.about, "" if code in CODES else host)]
    if code in ("node.pod_network_broken", "node.essential_pod_down"):
        roles = (
            (NETWORK, PROXY, DNS) if code == "node.essential_pod_down" or finding.about == "dns" else (NETWORK, PROXY)
        )
        anywhere = (DNS,) if code == "node.pod_network_broken" else ()
        names = ((name, role_of(name)) for name in _by_component(cluster) if "/" in name)
        return [(name, "" if role in anywhere else host) for name, role in names if role in roles]
    # The kubelet has each request for logs authorized by the API server.
    if (
        code == "node.logs_unavailable"
        and host in cluster.asked
        and search(cluster.asked[host].log, "logs_not_authorized")
    ):
        return [("kubelet", host)]
    return {
        "apiserver.down": [(API, host)],
        "apiserver.not_ready": [(API, host)],
        "apiserver.canary_failed": [(API, host), (_MANAGER, "")],
        "controllers.lease_stale": [(name, "") for name in (_MANAGER, _SCHEDULER) if name in finding.quoted],
        "controllers.garbage_not_collected": [(_MANAGER, "")],
        "node.not_ready": [("kubelet", host)],
        "addon.not_ready": [(f"kube-system/{finding.about}", "")],
    }.get(code, [])


@once
def _by_component(cluster: Cluster) -> dict[str, list[LoggedError]]:
    found: dict[str, list[LoggedError]] = {}
    for each in logged_errors(cluster):
        found.setdefault(each.component, []).append(each)
    return found


@once
def _has_young_apiserver(cluster: Cluster) -> bool:
    return any(m.apiserver and m.apiserver.now - m.apiserver.started < _YOUNG for m in cluster.masters)


def _is_over(logged_error: LoggedError, cluster: Cluster) -> bool:
    """Tell whether the cause of the error is gone, or would be after the steps that --check has predicted."""
    if isinstance(logged_error.error, Forbidden):
        return is_lifted(logged_error.error, cluster)
    if isinstance(logged_error.error, Refused) and logged_error.component in (_MANAGER, _SCHEDULER):
        master = cluster.node(logged_error.host)
        return master.apiserver is not None and has_new_certificate(master, master.apiserver.now - logged_error.age)
    repairs = ("encryption_flag", "encryption_config_sync", "encryption_rewrite")
    return isinstance(logged_error.error, Undecryptable) and any(map(cluster.would, repairs))


def _grouped(host: str, component: str, lines: Iterable[tuple[int, str]], within: int) -> Iterator[LoggedError]:
    """Yield each error whose newest line is at most `within` seconds old. Each line comes with its age."""
    found: dict[Error, list[tuple[int, str]]] = {}
    for age, line in lines:
        if (error := read_error(line)) is not None:
            found.setdefault(error, []).append((age, line))
    for alike in found.values():
        age, line = min(reversed(alike), key=lambda each: each[0])
        if age <= within and (error := read_error(line)) is not None:
            yield LoggedError(host, component, error, line, len({at for at, __ in alike}), age)


def _aged(tail: Sequence[str], silent_for: int) -> list[tuple[int, str]]:
    """Give each line its age. The header of klog has no year and no zone, so it is compared with the last one."""
    headers = [_KLOG.match(line) for line in tail]
    seconds = [found and int(found[1]) * 3600 + int(found[2]) * 60 + int(found[3]) for found in headers]
    last = next((each for each in reversed(seconds) if each is not None), 0)
    # The threads of a program write their lines slightly out of order.
    ages = (silent_for + (0 if each is None else max(0, (last - each + 60) % _DAY - 60)) for each in seconds)
    return list(zip(ages, tail, strict=True))


def _of_control_plane(node: Node) -> Iterator[LoggedError]:
    """Yield the errors of each component's process, or of its last one while the kubelet waits to start the next."""
    api, facts = node.apiserver, node.controllers
    now = api.now if api is not None else facts.now if facts is not None else 0
    components: dict[str, ApiserverFacts | Controller] = {e.name: e for e in (facts.controllers if facts else ())}
    components |= {API: api} if api is not None else {}
    for name, each in components.items():
        lines = _aged(each.log_tail, max(0, now - each.log_written))
        within = min(_LATELY, now - each.started + 2) if each.started else _LATELY + STARTING
        is_young = now - each.started < _YOUNG
        yield from (replace(one, is_young=is_young) for one in _grouped(node.name, name, lines, within))
    if api is not None:
        yield from _of_readiness(node.name, api)


def _of_readiness(host: str, api: ApiserverFacts) -> Iterator[LoggedError]:
    """Yield the errors that the failing checks of /readyz stand for. Such a check repeats by itself."""
    for check in api.readyz_failed:
        line = f"the readiness check {check} failed"
        if (error := read_error(f"{check} failed")) is not None:
            yield LoggedError(host, API, error, line, 2, 0, is_young=api.now - api.started < _YOUNG)


def _of_kubelet(node: Node) -> Iterator[LoggedError]:
    """Yield why the kubelet cannot report. The node only sends that phrase, and the kubelet tries every ten seconds."""
    kubelet = node.kubelet
    if kubelet is None or not kubelet.running:
        return
    phrase = kubelet.needs.api_error or (node.controllers.kubelet_error if node.controllers is not None else "")
    if not phrase and isinstance(read_error(kubelet.needs.pods.unread), Refused):
        phrase = kubelet.needs.pods.unread  # the kubelet has not logged it yet
    if phrase and (error := read_error(f"{kubelet.kubeconfig_server}: {phrase}")) is not None:
        yield LoggedError(node.name, "kubelet", error, phrase, 2, 0, is_young=(kubelet.active_for or 0) < _YOUNG)


def _of_addons(node: Node, cluster: Cluster) -> Iterator[LoggedError]:
    """Yield the errors in the logs of the follow-up read.

    The last two runs of a container count as one. But an error of no known kind that a running container has only
    logged once belongs to each of its starts.
    """
    runs: dict[tuple[str, str], list[LastWords]] = {}
    for words in node.addons.words if node.addons is not None else ():
        runs.setdefault((words.pod, words.container), []).append(words)
    waiting = {pod.name: pod for pod in node.kubelet.needs.pods.waiting} if node.kubelet is not None else {}
    now = cluster.now.timestamp() + (node.clock_skew or 0)
    for (name, container), own in runs.items():
        pod = waiting.get(name)
        if workload := workload_of(pod) if pod else _workload_by_name(name, cluster):
            lines = [(max(0, int(now - e.at.timestamp())), e.text) for run in own[::-1] for e in run.lines if e.at]
            is_running, is_young = pod is None or pod.status == "Running", pod is not None and pod.age < _YOUNG
            newest = [read_error(line.text) for line in own[0].lines]
            for each in _grouped(node.name, workload, lines, _LATELY + STARTING * (not is_running)):
                is_single = is_running and isinstance(each.error, Unknown) and newest.count(each.error) < 2
                yield replace(
                    each, count=1 if is_single else each.count, pod=name, container=container, is_young=is_young
                )


def _workload_by_name(pod: str, cluster: Cluster) -> str:
    """Return NAMESPACE/NAME of the add-on in kube-system that names its pods like this ready one, or ""."""
    for each in system_workloads(cluster):
        name, parts = f"kube-system/{each.name}", 2 if each.kind == "Deployment" else 1
        if pod.rsplit("-", parts)[0] == name and role_of(name):
            return name
    return ""
