"""The values that flow through one run: observed nodes in, findings and steps out.

Everything here is frozen and free of Ansible, files and clocks, so that judge and plan can be tried on any machine.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, fields
from datetime import datetime
from functools import cached_property, wraps
from typing import Any, Concatenate, Literal, ParamSpec, TypeVar

from ._inspect.apiserver.apiserver import ApiserverFacts
from ._inspect.backup import Backup
from ._inspect.controllers.controllers import ControllersFacts
from ._inspect.edits.history import History
from ._inspect.encryption.encryption import EncryptionProof
from ._inspect.etcd.etcd import EtcdFacts
from ._inspect.etcd.etcd_cluster_match import addresses, remote
from ._inspect.etcd.salvage import Salvage
from ._inspect.host.host import HostFacts
from ._inspect.host.run_lock import Holder
from ._inspect.kubelet.kubelet import KubeletFacts
from ._inspect.layout import Layout
from ._inspect.pki.pki import PkiFacts
from ._inspect.pods.canary import PodCanary
from ._inspect.rbac.rbac import RbacFacts
from ._inspect.runtime.runtime import RuntimeFacts
from .codec import from_plain

__all__ = [
    "LAYERS",
    "Cluster",
    "Finding",
    "Forecast",
    "Judgement",
    "Node",
    "Outcome",
    "Refusal",
    "Severity",
    "Step",
    "facts_of",
    "once",
]

Severity = Literal["critical", "warning", "info"]
State = Literal["ok", "found", "not_applicable", "could_not_tell"]

# The order of observation, of root causes and of repair (etcd_hold is a phase of etcd that comes before kubelets start).
LAYERS = ("host", "runtime", "pki", "kubelet", "etcd", "apiserver", "rbac", "controllers")


@dataclass(frozen=True)
class Node:
    """The result of inspecting one node. A layer is None if its section was not requested, cut off or unreadable."""

    name: str  # inventory_hostname
    groups: tuple[str, ...]  # its roles: masters or workers, and etcd if the inventory says so
    seen_at: datetime | None = None  # controller's clock, UTC
    reachable: bool = True
    why: str = ""  # why not reachable, or why incomplete: one sentence for the operator
    complete: bool = True  # the probe's end mark arrived
    sections: dict[str, str] = field(default_factory=dict)  # layer -> ok | timeout | missing | unparsable: <why>
    login: str = ""  # ansible_host, if it is an address
    outside: bool = False  # --limit leaves it out: it was inspected for the others' sake, and nothing may be done there
    clock_skew: float | None = None  # seconds, node minus controller, round trip subtracted; None: not reported
    host: HostFacts | None = None
    runtime: RuntimeFacts | None = None
    pki: PkiFacts | None = None
    kubelet: KubeletFacts | None = None
    etcd: EtcdFacts | None = None
    apiserver: ApiserverFacts | None = None
    rbac: RbacFacts | None = None
    controllers: ControllersFacts | None = None
    distribution: str = ""  # set if it is not a kubeadm node; nothing else is known about it then
    kept_from: dict[str, datetime] = field(
        default_factory=dict
    )  # layer -> when it was read, if that was before seen_at
    history: History | None = None  # of the second look; None: the node has no problem, or that look has failed
    runs: tuple[str, ...] = ()  # what is set up on the machine: kubelet, kubernetes, control-plane, etcd, standalone
    is_bare: bool = False  # it answers, but nothing of Kubernetes is set up on it, so it counts as unreachable
    listed_as: tuple[str, ...] = ()  # the roles that the inventory gives it, if the machine has others

    def seen(self, layer: str) -> datetime | None:
        """When that layer was read."""
        return self.kept_from.get(layer, self.seen_at)

    @property
    def is_master(self) -> bool:
        """Whether the inventory has it in masters."""
        return "masters" in self.groups

    @property
    def is_etcd_only(self) -> bool:
        """Whether it runs etcd, and is no node of Kubernetes."""
        return self.groups == ("etcd",)

    @property
    def layout(self) -> Layout:
        """The usual one, if it was not inspected."""
        pki = self.pki
        return Layout(pki.conf_dir, pki.other_admin_conf, pki.directory, pki.certs) if pki is not None else Layout()


@dataclass(frozen=True)
class Cluster:
    """All nodes of one inspection, with the moment of judging and the operator's settings as arguments."""

    nodes: tuple[Node, ...]  # of Kubernetes
    now: datetime
    allow: frozenset[str] = frozenset()  # consent, by name
    settings: dict[str, Any] = field(default_factory=dict)  # kuberevive_* variables that checks read
    canaries: dict[str, str] = field(
        default_factory=dict
    )  # host -> ok, or why a test write through its apiserver failed
    encryption: EncryptionProof | None = (
        None  # which key decrypts which record; None: nothing is encrypted, or it was not inspected
    )
    renew_all: frozenset[str] = (
        frozenset()
    )  # hosts whose certificates the operator wants renewed however long they last
    unseen: tuple[Node, ...] = ()  # the inventory's other hosts, outside --limit or expected down: only names are known
    predicted: frozenset[tuple[str, str]] = frozenset()  # --check: kind and host of the steps that would be done by now
    # Kind and host of the steps that this run has begun -> done, failed or refused.
    attempts: dict[tuple[str, str], str] = field(default_factory=dict)
    locked_by: Holder | None = None  # another run that is repairing it
    pod_canaries: dict[str, PodCanary] = field(default_factory=dict)  # by host
    etcd_only: tuple[Node, ...] = ()  # apart from the nodes, so that none is compared with them or gets their files
    backup: Backup | None = None  # the one that the operator has given this run, with its key
    # By host and path: what the files of etcd have. They are only read if the cluster may have to continue with one.
    salvages: dict[tuple[str, str], Salvage] = field(default_factory=dict)
    # By host and public key: the path of a copy of a private key. They are only searched if the cluster has lost one.
    found_keys: dict[str, dict[str, str]] = field(default_factory=dict)

    def node(self, name: str) -> Node:
        """The node of that inventory name (KeyError when there is none)."""
        return self._by_name[name]

    def would(self, kind: str, host: str = "") -> bool:
        """Whether --check has predicted a step of that kind, on that host or on any."""
        return (kind, host) in self.predicted if host else kind in self._predicted_kinds

    @cached_property
    def _predicted_kinds(self) -> frozenset[str]:
        return frozenset(kind for kind, __ in self.predicted)

    @cached_property
    def _by_name(self) -> dict[str, Node]:
        return {node.name: node for node in self.hosts}

    @cached_property
    def _known(self) -> dict[tuple[Any, ...], Any]:
        """Cached derived values (see once)."""
        return {}

    @cached_property
    def masters(self) -> tuple[Node, ...]:
        """The nodes of group masters, in inventory order."""
        return tuple(n for n in self.nodes if n.is_master)

    @cached_property
    def workers(self) -> tuple[Node, ...]:
        """All other nodes, in inventory order."""
        return tuple(n for n in self.nodes if not n.is_master)

    @cached_property
    def hosts(self) -> tuple[Node, ...]:
        """All machines."""
        return (*self.nodes, *self.etcd_only)

    @cached_property
    def control_plane(self) -> tuple[Node, ...]:
        """The masters and the hosts of etcd."""
        return tuple(n for n in self.hosts if n.is_master or self.is_etcd_host(n))

    @cached_property
    def etcd_hosts(self) -> tuple[Node, ...]:
        """The machines that have a member of the cluster's etcd, or may have one.

        Those of the group etcd may, unless that turns out to be of another application. Otherwise all masters may.
        """
        proven = {n.name for n in self.hosts if self._has_member(n)}
        group = [n for n in (*self.hosts, *self.unseen) if "etcd" in (n.listed_as or n.groups)]
        others = {n.name for n in group if n.name not in proven and n.etcd is not None and addresses(n.etcd)}
        is_ours = any(n.is_master or n.name in proven for n in group)
        listed = {n.name for n in group if is_ours or not others} - others
        return tuple(n for n in self.hosts if n.name in proven or n.name in listed or (n.is_master and not is_ours))

    def is_etcd_host(self, node: Node) -> bool:
        """Whether it is among the etcd_hosts."""
        return any(each.name == node.name for each in self.etcd_hosts)

    def _has_member(self, node: Node) -> bool:
        """Whether it has one with an address or a CA that the control plane knows."""
        if node.etcd is None or not node.etcd.here:
            return False
        if node.is_master or addresses(node.etcd) & self._etcd_addresses:
            return True
        cas = {n.name: ca.public_sha256 for n in (node, *self.masters) if n.pki and (ca := n.pki.cert("etcd-ca"))}
        return "etcd" in node.groups and cas.pop(node.name, "") in set(cas.values()) - {""}

    @cached_property
    def _etcd_addresses(self) -> set[str]:
        """Of all members that the control plane nodes use or know."""
        used = remote(url for n in self.masters if n.apiserver is not None for url in n.apiserver.etcd_servers)
        known = used.union(*(addresses(n.etcd) for n in self.masters if n.etcd is not None))
        others = (addresses(n.etcd) for n in self.hosts if n.etcd is not None and n.etcd.here)
        return known.union(*(each for each in others if each & known))


P = ParamSpec("P")
T = TypeVar("T")
_LAYER_OF: dict[type, str] = {
    HostFacts: "host",
    RuntimeFacts: "runtime",
    PkiFacts: "pki",
    KubeletFacts: "kubelet",
    EtcdFacts: "etcd",
    ApiserverFacts: "apiserver",
    RbacFacts: "rbac",
    ControllersFacts: "controllers",
}


def facts_of(node: Node, kind: type[T]) -> T:
    """A layer's facts, for callers that know the node has them: a check that needs that layer, and its repair."""
    layer = _LAYER_OF[kind]
    facts: T | None = getattr(node, layer)
    if facts is None:
        raise ValueError(f"{layer} of {node.name} was not read")
    return facts


def once(function: Callable[Concatenate[Cluster, P], T]) -> Callable[Concatenate[Cluster, P], T]:
    """Cache a value derived from the whole cluster: computed on first use, kept as long as that Cluster."""

    @wraps(function)
    def kept(cluster: Cluster, /, *args: P.args, **more: P.kwargs) -> T:
        asked = (function, args, *more.items())
        if asked not in cluster._known:
            cluster._known[asked] = function(cluster, *args, **more)
        result: T = cluster._known[asked]
        return result

    return kept


@dataclass(frozen=True)
class Finding:
    """One thing that is wrong on one node."""

    code: str  # stable: <layer>.<what>
    host: str
    severity: Severity
    summary: str  # one sentence: what is wrong
    evidence: tuple[str, ...] = ()  # numbers, files, exact lines
    cause: str = ""  # "<code>@<host>" of the finding that explains it, or empty: a root cause
    repair: str = ""  # kind of the step that repairs it, or empty: _repair fills it in
    consent: str = ""  # name that must be in kuberevive_allow, or empty: as above
    refs: tuple[str, ...] = ()  # the pages of the manual that explain it
    settling: bool = False  # may resolve by itself within minutes (a probe not green yet, a lease not renewed yet)
    about: str = ""  # the name of the add-on or the component, where one code stands for several

    @property
    def id(self) -> str:
        """What other findings name as their cause."""
        return f"{self.code}@{self.host}"


@dataclass(frozen=True)
class Outcome:
    """One check's result for one node."""

    code: str
    host: str
    state: State
    why: str = ""  # for not_applicable and could_not_tell
    vital: str = ""  # for could_not_tell: why the cluster cannot be called healthy without it; empty: not vital
    lacks: str = ""  # of could_not_tell: the tool that is missing, or empty
    on: tuple[str, ...] = ()  # hosts on which that tool is missing
    has_run: bool = True  # of could_not_tell: false if its layer was not inspected, or the check itself failed
    cause: str = ""  # of could_not_tell: "<code>@<host>" of the finding because of which it got no answer, or empty


@dataclass(frozen=True)
class Step:
    """One repair on one node. args are plain JSON values, none of them secret."""

    kind: str
    phase: str  # one of _repair.registry.PHASES: the play that runs it
    host: str
    title: str  # imperative, for the operator: "renew 9 certificates"
    codes: tuple[str, ...]  # the findings it repairs
    args: dict[str, Any] = field(default_factory=dict)
    consent: str = ""
    seen_at: str = ""  # ISO 8601 time of the inspection behind it

    @classmethod
    def from_plain(cls, data: Mapping[str, Any]) -> Step:
        """From what judge returned, which has extra fields. Raises TypeError if something is missing."""
        return from_plain(cls, {f.name: data[f.name] for f in fields(cls) if f.name in data})

    @property
    def id(self) -> str:
        """Unique within one plan."""
        return f"{self.kind}@{self.host}"


@dataclass(frozen=True)
class Refusal:
    """A known repair that is not run: no consent, no proof, no CA."""

    kind: str
    host: str
    codes: tuple[str, ...]
    reason: str  # one sentence, with what would be needed
    consent: str = ""  # the name that would allow it, or empty: nothing allows it
    later: bool = False  # an earlier repair of the same run may remove the reason
    diff: tuple[str, ...] = ()  # what it would change in somebody's files, without secrets
    is_final: bool = False  # nothing that the operator does by hand makes it possible


@dataclass(frozen=True)
class Forecast:
    """What --check expects of a run, besides the findings that would be left."""

    cleared: tuple[Finding, ...]  # the steps repair them, or remove what was observed of them
    awaited: tuple[Finding, ...]  # their causes are repaired; only running components can show that they are gone
    unknown: tuple[Outcome, ...]  # checks that can only have a result after the steps


@dataclass(frozen=True)
class Judgement:
    """What is wrong, what will be done, what is refused, what is unknown."""

    findings: tuple[Finding, ...]
    steps: tuple[Step, ...]
    refusals: tuple[Refusal, ...]
    unknown: tuple[Outcome, ...]  # could_not_tell only
    outcomes: tuple[Outcome, ...] = ()  # everything, for tests and the report
    undecided: tuple[Refusal, ...] = ()  # not possible yet; the run decides after its earlier steps
    forecast: Forecast | None = None  # at the end of --check

    @property
    def unproven(self) -> tuple[Outcome, ...]:
        """What must be known before the cluster can be called healthy, and could not be determined."""
        return tuple(o for o in self.unknown if o.vital)

    @property
    def critical(self) -> tuple[Finding, ...]:
        """The findings with which the cluster is broken."""
        return tuple(f for f in self.findings if f.severity == "critical")
