"""What a run has read: the facts of each node, and of the cluster as a whole."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property, wraps
from typing import Any, Concatenate, ParamSpec, TypeVar, cast

from .._inspect.addons.addon_facts import AddonFacts
from .._inspect.apiserver.apiserver import ApiserverFacts
from .._inspect.apiserver.webhook_servers import ServerFault
from .._inspect.applications.applications import Applications
from .._inspect.applications.containers import NodeContainers
from .._inspect.backup import Backup
from .._inspect.boot.boot import BootFacts
from .._inspect.cold.cold_facts import ColdFacts
from .._inspect.comparisons.last_healthy import LastHealthy
from .._inspect.comparisons.views import Comparison, Subject
from .._inspect.controllers.controllers import ControllersFacts
from .._inspect.edits.history import History
from .._inspect.encryption.encryption import EncryptionProof
from .._inspect.etcd.etcd import EtcdFacts
from .._inspect.etcd.etcd_cluster_match import addresses, remote
from .._inspect.etcd.placed import Placed
from .._inspect.etcd.salvage import Salvage
from .._inspect.experiments.experiments import Experiment
from .._inspect.fencing.running import Running
from .._inspect.fencing.silent import SilentNode
from .._inspect.health_tests.canary import PodCanary
from .._inspect.health_tests.pod_requests import RequestResults, Services
from .._inspect.holders.holders import ResourceHolder
from .._inspect.host.host import HostFacts
from .._inspect.host.motion import Motion
from .._inspect.host.run_lock import Holder
from .._inspect.host.waits import Waits
from .._inspect.kubelet.admission import Admission
from .._inspect.kubelet.kubelet import KubeletFacts
from .._inspect.layout import Layout
from .._inspect.logs.messages import Messages
from .._inspect.network.traces import Traces
from .._inspect.pki.pki import PkiFacts
from .._inspect.pki.stored_tokens import StoredTokens
from .._inspect.precheck import Precheck
from .._inspect.rbac.rbac import RbacFacts
from .._inspect.runtime.layers import ImageDamage
from .._inspect.runtime.runtime import RuntimeFacts
from .._inspect.site_checks.site import SiteResult
from .._inspect.upgrade.ahead_programs import Programs
from .._inspect.upgrade.dropped_files import Accepted
from .._inspect.upgrade.upgrade import UpgradeFacts
from .._inspect.volumes.volume_state import VolumeState
from ..codec import OPTIONAL

__all__ = ["LAYERS", "Cluster", "Node", "facts_of", "once"]

# The order of inspection, root causes and repair. One exception: the phase etcd_hold runs before kubelets start.
LAYERS = ("host", "runtime", "pki", "kubelet", "etcd", "apiserver", "rbac", "controllers")


@dataclass(frozen=True)
class Node:
    """The result of inspecting one node. A layer is None if its section was not requested, cut off or unreadable."""

    # inventory_hostname.
    name: str
    # The node's roles: masters or workers, and etcd if the inventory says so.
    groups: tuple[str, ...]
    # The time of the inspection, by the controller's clock, in UTC.
    seen_at: datetime | None = None
    reachable: bool = True
    # Why the node is unreachable or its facts are incomplete: one sentence for the operator.
    why: str = ""
    # The probe's end mark arrived.
    complete: bool = True
    # Layer -> ok | timeout | missing | unparsable: <why>.
    sections: dict[str, str] = field(default_factory=dict)
    # ansible_host, if it is an address.
    login: str = ""
    # --limit excludes the node: it was inspected only to judge the others, and must not be changed.
    outside: bool = False
    # The node's clock minus the controller's, in seconds, less the round trip; None if not reported.
    clock_skew: float | None = None
    host: HostFacts | None = None
    runtime: RuntimeFacts | None = None
    pki: PkiFacts | None = None
    kubelet: KubeletFacts | None = None
    etcd: EtcdFacts | None = None
    apiserver: ApiserverFacts | None = None
    rbac: RbacFacts | None = None
    controllers: ControllersFacts | None = None
    # The distribution's name if this is not a kubeadm node; nothing else is known about the node then.
    distribution: str = ""
    # Layer -> when it was read, if that was before seen_at.
    kept_from: dict[str, datetime] = field(default_factory=dict)
    # Recent changes, from a follow-up read; None if the node has no problem or that read failed.
    history: History | None = None
    # What is set up on the machine: kubelet, kubernetes, control-plane, etcd, standalone.
    runs: tuple[str, ...] = ()
    # The machine answers but has no Kubernetes set up, so it counts as unreachable.
    is_bare: bool = False
    # The roles that the inventory gives the node, if they differ from the machine's real roles.
    listed_as: tuple[str, ...] = ()
    # Missing tools without which no layer could be inspected.
    lacks: tuple[str, ...] = ()
    # What the follow-up read has found about failed connections; None if none concerns this node.
    traces: Traces | None = None
    # What the follow-up read has found about add-ons since the last inspection; None if nothing called for that.
    addons: AddonFacts | None = None
    # What the next boot will use; only check-reboot reads it.
    boot: BootFacts | None = None
    # What a cold start of the cluster needs; check-reboot reads it on one control plane node.
    cold: ColdFacts | None = None
    # What the node shows of the volumes for which pods wait; None if no pod waits for one of its volumes.
    volume_state: VolumeState | None = None
    # What its programs have logged; only read for a symptom without a cause, and on its peer.
    messages: Messages | None = None
    # What this master has read about silent nodes since its inspection, by the name of their Node.
    silent: dict[str, SilentNode] | None = None
    # The pods that the node really runs; only read before a restore of etcd.
    running: Running | None = None
    # Each port, lock or path that an error names as taken -> what holds it.
    holders: dict[str, ResourceHolder] | None = field(default=None, metadata=OPTIONAL)
    # Each program that has not answered in time -> what pace.sh says of it.
    paces: dict[str, str] | None = None
    # What decides whether a start of its kubelet does harm; only read for a step that may set one off.
    admission: Admission | None = None
    # The versions and packages of its kubelet and containerd; only read if a fact hints that they do not fit.
    programs: Programs | None = field(default=None, metadata=OPTIONAL)
    # What its components wait for; only measured if their slowness would explain a failure.
    waits: Waits | None = field(default=None, metadata=OPTIONAL)
    # What its programs accept of the edits that an upgrade has dropped; only read if there are any.
    dropped: Accepted | None = field(default=None, metadata=OPTIONAL)
    # The containers of its applications; only read while the API cannot tell which workloads run.
    containers: NodeContainers | None = field(default=None, metadata=OPTIONAL)
    # The versions of its programs, and kubeadm's directories; only read if there are signs of an upgrade.
    upgrade: UpgradeFacts | None = field(default=None, metadata=OPTIONAL)
    # CONFIGURATION/WEBHOOK -> why this master cannot call it, or has not tried; only for webhooks that fail closed.
    webhook_faults: dict[str, ServerFault] | None = field(default=None, metadata=OPTIONAL)

    def seen(self, layer: str) -> datetime | None:
        """Return the time at which the layer was read."""
        return self.kept_from.get(layer, self.seen_at)

    @property
    def is_master(self) -> bool:
        """Tell whether the node is a control plane node."""
        return "masters" in self.groups

    @property
    def is_etcd_only(self) -> bool:
        """Tell whether the machine runs etcd without being a Kubernetes node."""
        return self.groups == ("etcd",)

    @property
    def layout(self) -> Layout:
        """Return the node's file locations, or the default ones if its PKI was not inspected."""
        pki = self.pki
        return Layout(pki.conf_dir, pki.other_admin_conf, pki.directory, pki.certs) if pki is not None else Layout()


@dataclass(frozen=True)
class Cluster:
    """All nodes of one inspection, with the time of judging and the operator's settings."""

    # The Kubernetes nodes; hosts that run only etcd are in etcd_only.
    nodes: tuple[Node, ...]
    now: datetime
    # The names of the consents that the operator gave for all hosts.
    allow: frozenset[str] = frozenset()
    # kuberevive_* variables that checks read.
    settings: dict[str, Any] = field(default_factory=dict)
    # Host -> the state of the test writes through its API server: ok | failed | unproven (denied, or not tried).
    canaries: dict[str, str] = field(default_factory=dict)
    # Host -> that result in words.
    canary_messages: dict[str, str] = field(default_factory=dict)
    # Which key decrypts which record; None if nothing is encrypted or encryption was not inspected.
    encryption: EncryptionProof | None = None
    # Hosts whose certificates the operator wants renewed however long they last.
    renew_all: frozenset[str] = frozenset()
    # The inventory's other hosts, outside --limit or expected down: only names are known.
    unseen: tuple[Node, ...] = ()
    # Under --check, the kind and host of the steps that would be done by now.
    predicted: frozenset[tuple[str, str]] = frozenset()
    # Kind and host of the steps that this run has begun -> done, failed or refused.
    attempts: dict[tuple[str, str], str] = field(default_factory=dict)
    # Another run that is repairing the cluster.
    locked_by: Holder | None = None
    # Host -> the result of its canary pod.
    pod_canaries: dict[str, PodCanary] = field(default_factory=dict)
    # Hosts that run only etcd. Kept apart from the nodes, so that they are not compared with nodes or given their
    # files.
    etcd_only: tuple[Node, ...] = ()
    # The backup that the operator gave this run, with its key.
    backup: Backup | None = None
    # The name of that archive, once the run has read it to its end and found it whole.
    verified_backup: str = field(default="", metadata=OPTIONAL)
    # (host, path) -> what can be salvaged from that etcd file. Read only if the cluster may have to continue from one.
    salvages: dict[tuple[str, str], Salvage] = field(default_factory=dict)
    # (host, path) -> the pods and volumes in that etcd file. Only read for the source of a restore.
    placed: dict[tuple[str, str], Placed] = field(default_factory=dict)
    # "api" or "etcd" -> the pods and volumes there. Only read if a mount is missing, and a volume's path is unknown.
    volume_paths: dict[str, Placed] = field(default_factory=dict)
    # Host -> public key -> path of a copy of the private key. Searched for only if the cluster has lost a key.
    # The entry UNSEARCHED names the places whose search has not ended.
    found_keys: dict[str, dict[str, str]] = field(default_factory=dict)
    # (host, image) -> what is damaged. Only the images with which pods fail are compared.
    image_damage: dict[tuple[str, str], ImageDamage] = field(default_factory=dict)
    # Whether the API server accepts the tokens in the Secrets of failing pods.
    stored_tokens: StoredTokens = field(default_factory=StoredTokens)
    # Host -> what its pods were asked. A large cluster has only a sample.
    asked: dict[str, RequestResults] = field(default_factory=dict)
    services: Services = field(default_factory=Services)
    # The parts of failing paths, each tried alone. Empty unless something fails.
    experiments: tuple[Experiment, ...] = ()
    # Host -> whether anything advances there. Only measured if that decides about a wait.
    motions: dict[str, Motion] = field(default_factory=dict)
    # (subject, host) -> how two views of the same things differ. Only compared if a fact calls for that.
    comparisons: dict[tuple[Subject, str], Comparison] = field(default_factory=dict)
    # What the last healthy runs have seen. Only read for a symptom without a cause, or for a volume that waits.
    last_healthy: LastHealthy | None = None
    # The consents that only cover what a question has shown (_repair/binding.py). Only the planner reads them.
    bound: dict[str, frozenset[str]] = field(default_factory=dict)
    # A time service keeps the controller's clock right. Only asked if a node differs from that clock.
    is_clock_synchronized: bool = False
    # The boot of the controller's kernel, as in HostFacts.machine. Only read in the same case.
    boot_id: str = ""
    # Host -> what the repairs of this run have said about changes that end with its next boot.
    passing: dict[str, list[str]] = field(default_factory=dict)
    # (host, consent) -> what the nodes say about a repair that lacks this consent. Only the report reads them.
    prechecks: dict[tuple[str, str], Precheck] = field(default_factory=dict)
    # Host -> the results of the site's own checks. Only the report reads them.
    site_results: dict[str, list[SiteResult]] = field(default_factory=dict)
    # The workloads, with the facts of those that do not run; None if they were not read, or are outdated.
    applications: Applications | None = None
    # Each URL that must work, without its query -> why it does not, or "".
    urls: dict[str, str] = field(default_factory=dict)
    # The facts come from an evidence archive, so `now` is the time at which that was saved.
    is_from_archive: bool = False
    # The run asks what the nodes will be after their next boot, not what they are now.
    asks_next_boot: bool = False
    # The cluster as it is now, if the nodes have the facts that are derived for their next boot.
    before_boot: Cluster | None = field(default=None, repr=False)

    def node(self, name: str) -> Node:
        """Return the node with this inventory name, or raise KeyError."""
        return self._by_name[name]

    def allowing(self, names: frozenset[str]) -> Cluster:
        """Return the cluster with these consents added."""
        if names <= self.allow:
            return self
        if (Cluster, names) not in self._known:
            self._known[Cluster, names] = replace(self, allow=self.allow | names)
        return cast(Cluster, self._known[Cluster, names])

    def would(self, kind: str, host: str = "") -> bool:
        """Tell whether --check has predicted a step of this kind on the host, or on any host if none is given."""
        return (kind, host) in self.predicted if host else kind in self._predicted_kinds

    @cached_property
    def _predicted_kinds(self) -> frozenset[str]:
        return frozenset(kind for kind, __ in self.predicted)

    @cached_property
    def _by_name(self) -> dict[str, Node]:
        return {node.name: node for node in self.hosts}

    @cached_property
    def _known(self) -> dict[tuple[Any, ...], Any]:
        """Return the cache that the decorator `once` fills."""
        return {}

    @cached_property
    def masters(self) -> tuple[Node, ...]:
        """Return the control plane nodes, in inventory order."""
        return tuple(n for n in self.nodes if n.is_master)

    @cached_property
    def workers(self) -> tuple[Node, ...]:
        """Return the nodes that are not masters, in inventory order."""
        return tuple(n for n in self.nodes if not n.is_master)

    @cached_property
    def hosts(self) -> tuple[Node, ...]:
        """Return the Kubernetes nodes and the hosts that run only etcd."""
        return (*self.nodes, *self.etcd_only)

    @cached_property
    def control_plane(self) -> tuple[Node, ...]:
        """Return the masters and the etcd hosts."""
        return tuple(n for n in self.hosts if n.is_master or self.is_etcd_host(n))

    @cached_property
    def etcd_hosts(self) -> tuple[Node, ...]:
        """Return the machines that have, or may have, a member of the cluster's etcd.

        Hosts in the group etcd count unless their etcd belongs to another application. All masters count unless that
        group contains a master or a proven member.
        """
        proven = {n.name for n in self.hosts if self._has_member(n)}
        group = [n for n in (*self.hosts, *self.unseen) if "etcd" in (n.listed_as or n.groups)]
        others = {n.name for n in group if n.name not in proven and n.etcd is not None and addresses(n.etcd)}
        is_ours = any(n.is_master or n.name in proven for n in group)
        listed = {n.name for n in group if is_ours or not others} - others
        return tuple(n for n in self.hosts if n.name in proven or n.name in listed or (n.is_master and not is_ours))

    def is_etcd_host(self, node: Node) -> bool:
        """Tell whether the node has, or may have, a member of the cluster's etcd."""
        return any(each.name == node.name for each in self.etcd_hosts)

    def _has_member(self, node: Node) -> bool:
        """Tell whether the node has a member of this cluster's etcd: on a master, or with a known address or CA."""
        if node.etcd is None or not node.etcd.here:
            return False
        if node.is_master or addresses(node.etcd) & self._etcd_addresses:
            return True
        cas = {n.name: ca.public_sha256 for n in (node, *self.masters) if n.pki and (ca := n.pki.cert("etcd-ca"))}
        return "etcd" in node.groups and cas.pop(node.name, "") in set(cas.values()) - {""}

    @cached_property
    def _etcd_addresses(self) -> set[str]:
        """Return the addresses of all etcd members that the masters use or know, and of those members' peers."""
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
    BootFacts: "boot",
}


def facts_of(node: Node, kind: type[T]) -> T:
    """Return the node's facts of the given type, or raise ValueError if that layer was not read.

    Meant for callers that know that the facts exist: a check that needs the layer, and its repair.
    """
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
