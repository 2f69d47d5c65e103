"""Facts of layer controllers: controller-manager, scheduler, leases, nodes as one master's apiserver tells them."""

from __future__ import annotations

import re
from collections.abc import Collection
from dataclasses import dataclass, field, replace
from datetime import datetime

from ...codec import OPTIONAL
from ..edits.ending import Ending, ending_of
from ..host.units import Unit, unit_of
from ..kubelet.csr import ServingRequest, read_requests
from ..lists import Listed, read_lists, why_unread
from ..network.connections import KUBELET_PORT, Unreached, unreached
from ..records import FileFact, Output, Section
from ..text.logs import Line, is_relayed, last_log_lines, lines, moment
from .node_volumes import NodeVolume, read_node_volumes

__all__ = ["Controller", "ControllersFacts", "Lease", "NodeObject", "Workload", "after_renewal", "parse", "rewritten"]

_REFUSAL = re.compile(r"[Ff]orbidden|Unauthorized|x509|tls: |certificate|connection refused|i/o timeout|no such host")
_COLLECTOR = re.compile(r"timed out waiting for dependency graph builder sync")
_WHY = {
    "not_listening": "not listening",
    "no_tool": "there is no curl on the node to query it with",
    "no_credential": "there is no admin.conf on the node to authenticate with",
    "asking": "no answer in time",
}
# the request could not be made, or no CA is trusted
_OWN_TOOL = re.compile(r"curl: (\((2|4|51|58|60|77|83)\)|option )")
_LISTS = {"nodes": 1, "workloads": 2, "pods": 1, "proxy": 1, "requests": 1, "hanging": 1}  # outputs; lists in each
_REFUSED = {401: "rejects", 403: "denies all requests with"}


@dataclass(frozen=True)
class Controller:
    """kube-controller-manager or kube-scheduler of one master."""

    name: str
    # without content
    manifest: FileFact | None = None
    kubeconfig: str = ""
    # newest log line with Unauthorized
    unauthorized_at: datetime | None = None
    log_tail: tuple[str, ...] = ()
    # where a run moved the manifest, or empty
    held: str = ""
    # epoch seconds the running process started; 0: none runs
    started: int = 0
    kubeconfig_state: str = ""
    kubeconfig_mtime: int = 0
    # a run is known to have put another certificate into its kubeconfig since it began
    renewed: bool = False
    unauthorized_line: str = ""
    # newest log line that says why it gets no lease: forbidden, Unauthorized, TLS, no connection
    refusal_line: str = ""
    log_path: str = ""
    # epoch seconds of the last line
    log_written: int = 0
    restarts: int = 0
    # epoch seconds at which the previous container started; 0 if not reported
    run_before: int = 0
    # the log line with which the previous container lost the leader election
    lost_line: str = ""
    # systemd unit, if it is not a static pod
    unit: str = ""
    # what systemd says of that unit
    service: Unit | None = None
    # False with --leader-elect=false: the controller works without a lease
    elects: bool = True
    # when it logged refusal_line
    refusal_at: datetime | None = None
    ending: Ending = field(default_factory=Ending)
    # what the garbage collector has logged twice in the last two minutes about caches that it cannot fill
    collector_line: str = ""


@dataclass(frozen=True)
class Lease:
    """coordination.k8s.io Lease."""

    # kube-system | kube-node-lease
    namespace: str
    name: str
    holder: str
    renewed: datetime | None
    # when the holder got the lease; this and the next fields are only set for leader election leases
    acquired: datetime | None = None
    # how often it changed hands since it was created
    transitions: int = 0
    created: datetime | None = None


@dataclass(frozen=True)
class NodeObject:
    """A Node object. Without a leader, its Ready column keeps the last value."""

    name: str
    # True | False | Unknown | "" — as claimed
    ready: str
    # reason of the Ready condition, if that is not True
    reason: str = ""
    message: str = ""
    # when the condition became what it is
    since: str = ""
    # internal and external address, as the kubelet or the cloud reported them
    addresses: tuple[str, ...] = ()
    # the kubelet's version
    version: str = ""
    # as kubectl lists them: control-plane,worker
    roles: str = ""
    # NAMESPACE/NAME, and persistent volumes; only asked for nodes that are not Ready. None: not reported.
    pods: tuple[str, ...] | None = None
    volumes: tuple[str, ...] | None = None
    # those of its pods that are being deleted
    terminating: tuple[str, ...] = ()
    is_cordoned: bool = False


@dataclass(frozen=True)
class Workload:
    """A Deployment or DaemonSet in kube-system."""

    kind: str
    name: str
    # pods
    ready: int
    wanted: int
    # of its image; only reported for kube-proxy
    tag: str = field(default="", metadata=OPTIONAL)


@dataclass(frozen=True)
class ControllersFacts:
    """The leaders and node heartbeats that this master's own apiserver reports."""

    controllers: tuple[Controller, ...] = ()
    # leases could be read through this master; None: no kubectl or credential
    api_answers: bool | None = None
    api_error: str = ""
    leases: tuple[Lease, ...] = ()
    nodes: tuple[NodeObject, ...] = ()
    # True if `nodes` is complete; None if they were not listed
    nodes_listed: bool | None = None
    # "own" if only this master's Node and node lease were read, because another master was to read all
    scope: str = "all"
    # Serving CSRs, the three newest of each kubelet; None: this master did not read them.
    requests: tuple[ServingRequest, ...] | None = None
    # workloads of kube-system; None if they could not be listed
    workloads: tuple[Workload, ...] | None = None
    # why its kubelet last failed to report; only read if this node is not Ready
    kubelet_error: str = ""
    # the node name by which this node asked for its own pods
    pods_of: str = ""
    # this node's pods in kube-system: name -> status as kubectl shows it; None if not listed
    pods: dict[str, str] | None = None
    # epoch seconds on the node when the section ran
    now: int = 0
    kubelet_started: int = 0
    # HOST:PORT of the API server in kube-proxy's ConfigMap; empty: there is none, or it was not read
    proxy_server: str = ""
    # proxy_server, if the node has no connection to it and could make none
    unreached: tuple[Unreached, ...] = ()
    # node addresses at which this master tried the kubelet port, as its API server would
    kubelets: tuple[str, ...] = ()
    # the kubelets to which this master could not connect
    kubelets_unreached: tuple[Unreached, ...] = ()
    # Why a list could not be read, by its name in _LISTS. "hanging" is the pods and volumes of unready nodes.
    unread: dict[str, str] = field(default_factory=dict)
    # seconds between the request for the leases and the end of the inspection
    leases_ago: int = 0
    # missing tools that kept the node from asking the API server
    lacks: tuple[str, ...] = ()
    # only read if a node is not Ready, or is cordoned
    volumes: tuple[NodeVolume, ...] = ()

    def controller(self, name: str) -> Controller | None:
        """Return the facts of kube-controller-manager or kube-scheduler, or None."""
        return next((c for c in self.controllers if c.name == name), None)


def parse(section: Section) -> ControllersFacts:
    """Build ControllersFacts from the probe's section. Raises ValueError if that was cut off before the leases."""
    if "api" not in section.values:
        raise ValueError(f"the inspection took too long ({section.state})")
    answers, error = _answered(section)
    lists = {name: read_lists(section.text(name), count) for name, count in _LISTS.items()}
    (nodes, *__), scope = lists["nodes"], section.value("scope", "all")
    has_all = answers and scope == "all"
    failed = unreached(section)
    return ControllersFacts(
        controllers=tuple(_controller(section, name) for name in section.all("controller")),
        api_answers=answers,
        api_error=error,
        lacks=("curl",) if section.value("api") == "no_tool" else (),
        leases=tuple(_leases(section.text("leases"))) if answers else (),
        nodes=_with_reasons(_nodes(nodes), section.outputs.get("conditions"), lists["hanging"]) if answers else (),
        scope=scope,
        nodes_listed=True if has_all and not nodes.why else None,
        requests=read_requests(section.text("requests")) if has_all else None,
        workloads=_workloads(lists["workloads"]) if answers else None,
        kubelet_error=section.text("api_errors").strip(),
        pods_of=section.value("pods_of"),
        pods=_pods(lists["pods"][0]),
        now=section.number("now"),
        kubelet_started=section.number("kubelet_started"),
        proxy_server=section.value("proxy_server"),
        unreached=tuple(to for to in failed if to.port != KUBELET_PORT),
        kubelets=tuple(section.value("kubelets").split()),
        kubelets_unreached=tuple(to for to in failed if to.port == KUBELET_PORT),
        unread=_unread(section, lists) if answers or _is_server_failure(section, answers) else {},
        leases_ago=section.number("leases_ago"),
        volumes=read_node_volumes(section.text("node_volumes")),
    )


def _is_server_failure(section: Section, answers: bool | None) -> bool:
    """Return whether reading the leases failed for a reason other than the credential or the node's tools."""
    return answers is False and not any(each.code in _REFUSED for each in read_lists(section.text("leases")))


def _unread(section: Section, lists: dict[str, list[Listed]]) -> dict[str, str]:
    """Map each list that could not be read from the API to the reason."""
    leases = why_unread(read_lists(section.text("leases")))  # without them nothing else is kept
    whys = {name: leases or why_unread(each) for name, each in lists.items() if name in section.outputs}
    if not leases and lists["proxy"][0].code == 404:
        del whys["proxy"]
    return {name: why for name, why in whys.items() if why}


def rewritten(facts: ControllersFacts, paths: Collection[str]) -> ControllersFacts:
    """Predict the facts after these kubeconfigs have been renewed just now."""
    changed = tuple(
        replace(c, kubeconfig_state="ok", kubeconfig_mtime=facts.now, renewed=True) if c.kubeconfig in paths else c
        for c in facts.controllers
    )
    return replace(facts, controllers=changed)


def after_renewal(facts: ControllersFacts) -> ControllersFacts:
    """Mark as renewed each controller whose kubeconfig is newer than its process.

    Only valid if this run has renewed the master's certificates.
    """
    known = tuple(
        replace(c, renewed=True) if c.started and c.kubeconfig_mtime > c.started else c for c in facts.controllers
    )
    return replace(facts, controllers=known)


def _answered(section: Section) -> tuple[bool | None, str]:
    """Return whether the leases could be read (None if the node's own tools are at fault), and the error."""
    state = section.value("api")
    if state != "asked" or "leases" not in section.outputs:
        return (False if state in ("not_listening", "asking") else None), _WHY.get(state, state)
    text = section.text("leases")
    failed = next((each for each in read_lists(text) if each.why), None)
    if failed is None:
        return True, ""
    code = failed.code
    if code in _REFUSED and ("@anonymous" in text.splitlines() or section.value("nss") == "yes"):
        return None, _why_anonymous(section, code)
    if code in _REFUSED:
        return False, f"it {_REFUSED[code]} {section.value('credential')} (HTTP {code})"
    return (None if _OWN_TOOL.match(failed.said) else False), failed.why


def _why_anonymous(section: Section, code: int) -> str:
    """Explain that the request was anonymous because curl did not present the client certificate."""
    what = (
        "(built with NSS) cannot use the key in" if section.value("nss") == "yes" else "did not send the certificate of"
    )
    return f"curl on the node {what} {section.value('credential')}, so the request was anonymous (HTTP {code})"


def _controller(section: Section, name: str) -> Controller:
    path = section.value(f"{name}.manifest")
    kubeconfig = section.value(f"{name}.kubeconfig")
    conf = section.file(kubeconfig)
    log = last_log_lines(section, name)
    before = lines(section.text(f"{name}.before"))
    own = [w for w in reversed(log.lines) if not is_relayed(w.text)]
    refused: Line | None = next((w for w in own if "Unauthorized" in w.text), None)
    refusal = next((w for w in own if _REFUSAL.search(w.text)), Line(None, ""))
    lately = (w for w in log.lines if w.at and section.number("now") - w.at.timestamp() < 120)
    logged_errors = [w.text for w in lately if _COLLECTOR.search(w.text)]
    return Controller(
        name=name,
        manifest=section.file(path) if path else None,
        kubeconfig=kubeconfig,
        unauthorized_at=refused.at if refused else None,
        log_tail=tuple(line.text for line in log.lines[-20:]),
        held=section.value(f"{name}.held"),
        started=section.number(f"{name}.started"),
        kubeconfig_state=conf.state,
        kubeconfig_mtime=conf.mtime,
        unauthorized_line=refused.text if refused else "",
        refusal_line=refusal.text,
        refusal_at=refusal.at,
        collector_line=logged_errors[-1] if logged_errors[1:] else "",
        log_path=log.path,
        log_written=log.written,
        restarts=log.restarts,
        run_before=int(before[0].at.timestamp()) if before and before[0].at else 0,
        lost_line=next((w.text for w in before if "leaderelection lost" in w.text.lower()), ""),
        unit=section.value(f"{name}.unit"),
        ending=ending_of(section, f"{name}.words", bool(section.value(f"{name}.unit"))),
        service=unit_of(section, name),
        elects=section.value(f"{name}.elects") != "false",
    )


def _leases(text: str) -> list[Lease]:
    found = []
    for line in text.splitlines():
        parts = line.split()
        if len(parts) in (4, 7) and not line.startswith(("@", "curl: ")):
            space, name, holder, renewed, *more = parts
            lease = Lease(space, name, "" if holder == "-" else holder, moment(renewed))
            if more:
                lease = replace(lease, acquired=moment(more[0]), transitions=int(more[1]), created=moment(more[2]))
            found.append(lease)
    return found


def _nodes(listed: Listed) -> list[NodeObject]:
    found = []
    for line in listed.lines:
        parts = line.split()
        if len(parts) >= 3:
            name, status, roles, *places = parts
            addresses = tuple(p for p in places if re.fullmatch(r"[0-9a-fA-F.:]+", p))
            version = next((p for p in places if re.match(r"v\d+\.\d+", p)), "")
            node = NodeObject(name, _ready(status), addresses=addresses, roles=roles, version=version)
            found.append(replace(node, is_cordoned="SchedulingDisabled" in status))
    return found


def _workloads(lists: list[Listed]) -> tuple[Workload, ...] | None:
    if why_unread(lists):
        return None
    rows = [line.split() for each in lists for line in each.lines]
    return tuple(
        Workload(row[0], row[1], int(row[2]), int(row[3]), "".join(row[4:]))
        for row in rows
        if len(row) in (4, 5) and row[2].isdigit() and row[3].isdigit()
    )


def _pods(listed: Listed) -> dict[str, str] | None:
    return None if listed.why else {row[0]: row[1] for line in listed.lines if len(row := line.split()) == 2}


def _with_reasons(nodes: list[NodeObject], output: Output | None, hanging: list[Listed]) -> tuple[NodeObject, ...]:
    """Add the Ready condition, pods and volumes to the Nodes for which the probe read them."""
    rows = [line.split("\t") for line in (output.text if output else "").splitlines() if line.startswith("@ready\t")]
    reasons = {row[1]: row for row in rows if len(row) == 6}
    if not why_unread(hanging):
        found = [line.split() for each in hanging for line in each.lines]
        pods, volumes, ending = (
            [row[1:] for row in found if len(row) == 3 and row[0] == what] for what in ("pod", "volume", "terminating")
        )
        nodes = [
            replace(
                n,
                pods=tuple(name for node, name in pods if node == n.name),
                volumes=tuple(name for node, name in volumes if node == n.name),
                terminating=tuple(name for node, name in ending if node == n.name),
            )
            if n.name in reasons
            else n
            for n in nodes
        ]
    return tuple(
        replace(n, ready=row[2], reason=row[3].strip("-"), since=row[4].strip("-"), message=row[5].strip("-"))
        if (row := reasons.get(n.name))
        else n
        for n in nodes
    )


def _ready(status: str) -> str:
    """Convert a node's STATUS column to the status of its Ready condition, or ""."""
    word = status.split(",", maxsplit=1)[0]
    return {"Ready": "True", "NotReady": "False", "Unknown": "Unknown"}.get(word, "")
