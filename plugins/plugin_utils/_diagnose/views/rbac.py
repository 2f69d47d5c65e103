"""The cluster's roles and bindings compared with the defaults. Pure."""

from __future__ import annotations

import json
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any

from ..._inspect.rbac.rbac import RbacFacts, RbacObject
from ..._inspect.rbac.rbac_defaults import OLDEST, Defaults, Meaning, atoms, defaults_of, minor_of, opens, uncovered
from ...model import Cluster, Node, once
from .etcd_unused import runs_elsewhere, unused_data
from .etcd_volume import unmounted
from .leases import heartbeats, kubelet_version, names_of
from .rbac_evidence import doubt, expected, undecided
from .witnesses import disregarded, witnesses

__all__ = [
    "JOIN_ACCESS",
    "SHOWN",
    "START_EMPTY",
    "RbacView",
    "apiserver_version",
    "begins_anew",
    "forbids_probes",
    "is_by_kubeadm",
    "reporting_master",
    "restart_at",
    "short_list",
    "started_empty",
    "view",
]

SHOWN = 8  # names in a sentence, lines of evidence

_CONFIG = "ConfigMap kube-system/kubeadm-config"
START_EMPTY = "etcd.start_empty"  # a consent
_BY_KUBEADM = "kubeadm.kubernetes.io/"  # annotations of the manifests that it writes
_SET_UP = timedelta(hours=1)  # the longest that kubeadm init is assumed to take
_INFO = "kube-public/cluster-info"
_READS_INFO = "kube-public/kubeadm:bootstrap-signer-clusterinfo"  # the role that may read cluster-info, and its binding
JOIN_ACCESS = "rbac.join_access"  # the consent to open again what may have been closed on purpose


def short_list(names: tuple[str, ...]) -> str:
    """Join the first SHOWN names, and say how many more there are."""
    more = len(names) - SHOWN
    return ", ".join(names[:SHOWN]) + (f" and {more} more" if more > 0 else "")


@dataclass(frozen=True)
class RbacView:
    """How the cluster's roles and bindings differ from the defaults. Keys are "<Kind> [<namespace>/]<name>"."""

    # the defaults that this cluster is proven to have had
    defaults: Defaults
    facts: RbacFacts
    # missing bootstrap objects, which a starting kube-apiserver recreates
    missing: tuple[str, ...]
    # bootstrap objects with autoupdate on, and the rights that they lack
    reduced: dict[str, tuple[str, ...]]
    # bootstrap objects with autoupdate off, and the rights that they lack, if any
    protected: dict[str, tuple[str, ...]]
    # missing kubeadm objects that can be recreated; ConfigMaps as "ConfigMap <namespace>/<name>"
    kubeadm: tuple[str, ...]
    # missing kubeadm objects that admit anonymous requests or new nodes; not recreated without consent
    closed: tuple[str, ...]
    # missing bootstrap bindings that admit anonymous requests; any start of kube-apiserver recreates them
    opened: tuple[str, ...]
    # missing or reduced bootstrap objects that this cluster may never have had
    unsure: tuple[str, ...]
    why_unsure: str
    # missing kubeadm objects that this cluster may not need, each with the reason
    undecided: dict[str, str]
    # whether the ConfigMap kubeadm-config exists, or kubeadm was never used
    kubeadm_config: bool

    @property
    def by(self) -> str:
        """Return a line of evidence that says which defaults the cluster was compared with."""
        if self.defaults.exact:
            return f"compared with a new cluster of {self.defaults.basis}"
        return f"compared with what new clusters of {self.defaults.basis} have in common; {self.why_unsure}"


def reporting_master(cluster: Cluster) -> Node | None:
    """Return the master whose RBAC facts count: one that read the API, else one that read names from etcd."""
    for source in ("api", "etcd"):
        for node in witnesses(cluster):
            if node.rbac is not None and node.rbac.source == source:
                return node
    return None


@once
def view(cluster: Cluster) -> RbacView | str:
    """Compare the cluster's roles and bindings with the defaults, or return why that is impossible."""
    node = reporting_master(cluster)
    if node is None or node.rbac is None:
        whys = sorted({m.rbac.why for m in cluster.masters if m.reachable and m.rbac is not None and m.rbac.why})
        whys += [f"{name}: {why}" for name, why in disregarded(cluster).items()]
        return "roles could not be read from any control plane node: " + ("; ".join(whys) or "none could be inspected")
    minor = minor_of(apiserver_version(node, cluster))
    if minor is None:
        return f"the version of kube-apiserver on {node.name} is unknown"
    if minor < OLDEST:
        return f"the default roles of version 1.{minor} are unknown; the oldest known version is 1.{OLDEST}"
    defaults, facts = expected(minor, node.rbac, cluster), node.rbac
    gone_too = tuple(key for key in defaults.bootstrap if key not in facts.objects)
    opened = tuple(key for key in gone_too if opens(defaults.bootstrap[key]))
    missing = tuple(key for key in gone_too if key not in opened)
    lacking = {
        key: _lacks(defaults.bootstrap[key], facts.objects[key]) for key in defaults.bootstrap if key in facts.objects
    }
    is_kubeadms = _knows_kubeadm(defaults, facts) or begins_anew(cluster)
    gone = _kubeadm(defaults, facts) if is_kubeadms else ()
    closed = () if JOIN_ACCESS in cluster.allow else _closed(defaults, gone)
    restarted = cluster.would("rbac_bootstrap") or cluster.would("rbac_autoupdate")
    open_to = {key: lacks for key, lacks in lacking.items() if lacks and facts.objects[key].autoupdate}
    protected = {key: lacks for key, lacks in lacking.items() if not facts.objects[key].autoupdate}
    return RbacView(
        defaults,
        facts,
        () if restarted else missing,
        {} if restarted else open_to,
        {} if cluster.would("rbac_autoupdate") else protected,
        () if cluster.would("rbac_objects") else tuple(key for key in gone if key != _CONFIG and key not in closed),
        closed,
        opened,
        _unsure(defaults_of(minor), defaults, facts),
        doubt(minor, facts, cluster) or "the defaults of this exact version are unknown",
        undecided(minor, facts, cluster) if is_kubeadms else {},
        _CONFIG not in gone or cluster.would("kubeadm_config"),
    )


def _unsure(probable: Defaults, defaults: Defaults, facts: RbacFacts) -> tuple[str, ...]:
    """Return the objects that are missing or reduced by the probable defaults, beyond what the proven ones show."""
    found = []
    for key, meaning in probable.bootstrap.items():
        if key not in facts.objects:
            found += [] if key in defaults.bootstrap else [key]
        elif lacks := set(_lacks(meaning, facts.objects[key])):
            found += [key] if lacks - set(_lacks(defaults.bootstrap.get(key, {}), facts.objects[key])) else []
    return tuple(found)


def _closed(defaults: Defaults, gone: tuple[str, ...]) -> tuple[str, ...]:
    """Return the missing kubeadm objects that hardening may have deleted: a binding, its role, and cluster-info."""
    found = {key for key in gone if key in defaults.kubeadm and opens(defaults.kubeadm[key])}
    if f"RoleBinding {_READS_INFO}" in found:
        found |= {f"Role {_READS_INFO}", f"ConfigMap {_INFO}"}
    return tuple(key for key in gone if key in found)


def apiserver_version(node: Node, cluster: Cluster) -> str:
    """Return kube-apiserver's version, else that of its kubelet (never newer), else of its image or kubeadm."""
    versions = (node.rbac and node.rbac.version, kubelet_version(node, cluster), node.pki and node.pki.kubeadm)
    return next((version for version in versions if version), "")


def _lacks(wanted: Meaning, there: RbacObject) -> tuple[str, ...]:
    """Describe the wanted rights that an object lacks; () if it lacks none or only its name is known."""
    if not there.meaning or (there.untouched and there.autoupdate):  # kube-apiserver knows its defaults best
        return ()
    meaning: dict[str, Any] = json.loads(there.meaning)
    lacking = uncovered(atoms(wanted), atoms(meaning))
    return tuple(_described(a) for a in lacking if a[0] != "subject" or not opens({"subjects": [{"name": a[3]}]}))


def _described(atom: tuple[str, ...]) -> str:
    """Describe one right, subject, aggregation rule or role reference for a message."""
    if atom[0] == "url":
        return f"{atom[2]} {atom[1]}"
    if atom[0] == "res":
        __, group, resource, name, verb = atom
        return f"{verb} {resource}{f'.{group}' if group else ''}" + (f" {name}" if name != "*" else "")
    if atom[0] == "subject":
        return f"{atom[1]} {f'{atom[2]}/' if atom[2] else ''}{atom[3]}"
    return "its aggregation rule" if atom[0] == "aggregates" else f"{atom[1]} {atom[2]} as its role"


def _kubeadm(defaults: Defaults, facts: RbacFacts) -> tuple[str, ...]:
    """Return kubeadm's default roles, bindings and ConfigMaps that the cluster lacks."""
    missing = [key for key in defaults.kubeadm if key not in facts.objects]
    maps = [name for name in defaults.config_maps if name not in facts.config_maps]
    return (*missing, *(f"ConfigMap {name}" for name in maps))


def _knows_kubeadm(defaults: Defaults, facts: RbacFacts) -> bool:
    """Return whether any object or ConfigMap of kubeadm is left in the cluster."""
    return any(key in facts.objects for key in defaults.kubeadm) or any(
        name in facts.config_maps for name in defaults.config_maps
    )


def is_by_kubeadm(master: Node) -> bool:
    """Return whether kubeadm has written the manifest of this node's API server."""
    manifest = master.apiserver.manifest if master.apiserver is not None else None
    return manifest is not None and _BY_KUBEADM in manifest.content


def _is_set_up_by_kubeadm(cluster: Cluster) -> bool:
    return any(map(is_by_kubeadm, cluster.masters))


def begins_anew(cluster: Cluster) -> bool:
    """Return whether the operator gave up a kubeadm cluster's etcd data, so that all kubeadm objects are due."""
    return _is_given_up(cluster) and _is_set_up_by_kubeadm(cluster)


def _is_given_up(cluster: Cluster) -> bool:
    """Return whether the operator has given up the earlier data. That consent is only for data that is not found."""
    return START_EMPTY in cluster.allow and not unused_data(cluster)


@once
def started_empty(cluster: Cluster) -> tuple[datetime, datetime] | None:
    """Return the creation times of the oldest object and of the CA if etcd started without its data, else None.

    The sign: kubeadm set up the control plane, but none of its objects exists, and the cluster is much younger than its
    CA or shows otherwise that it had more.
    """
    seen = view(cluster)
    if _is_given_up(cluster):
        return None
    if isinstance(seen, str) or seen.facts.oldest is None or _knows_kubeadm(seen.defaults, seen.facts):
        return None
    authorities = [
        m.kubelet.ca.not_before for m in cluster.masters if m.kubelet is not None and m.kubelet.ca is not None
    ]
    oldest = min((each for each in authorities if each is not None), default=None)
    if oldest is None or not _is_set_up_by_kubeadm(cluster):
        return None
    saved = (each.mtime for m in cluster.etcd_hosts if m.etcd is not None for each in m.etcd.snapshots)
    had_data = any(oldest.timestamp() < at < seen.facts.oldest.timestamp() for at in saved)
    had_data = had_data or bool(seen.facts.refused) or any(map(_had_objects, cluster.masters))
    return (seen.facts.oldest, oldest) if had_data or seen.facts.oldest - oldest > _SET_UP else None


def _had_objects(master: Node) -> bool:
    """Return whether a master shows that etcd once had kubeadm's objects, or has an etcd outside its volume.

    Only after creating its objects does kubeadm make kubelet.conf name a certificate file.
    """
    is_finished = master.kubelet is not None and master.kubelet.kubeconfig_cert == master.kubelet.current_pem
    return is_finished or unmounted(master) is not None or bool(runs_elsewhere(master))


def forbids_probes(cluster: Cluster) -> bool:
    """Return whether the role or binding for anonymous health checks is missing, so probes kill kube-apiserver."""
    seen = view(cluster)
    gone = () if isinstance(seen, str) else (*seen.missing, *seen.opened)
    return any(key.endswith(" system:public-info-viewer") for key in gone)


def restart_at(cluster: Cluster) -> Node | None:
    """Choose the master whose kube-apiserver to restart: an unready one, else one without a leading controller.

    A server that is down cannot be restarted, so it is passed over if two others run.
    """
    there = [m for m in cluster.masters if m.reachable and m.apiserver is not None and m.apiserver.present]
    running = [m for m in there if m.apiserver is not None and m.apiserver.listening]
    there = running if len(running) > 1 else there
    beats = heartbeats(cluster)
    leaders = set()
    for name in ("kube-controller-manager", "kube-scheduler"):
        pulse = beats.component(name) if beats else None
        if pulse is not None:
            leaders.add(pulse.lease.holder.rpartition("_")[0])
    # If anonymous health requests are forbidden (403), the kubelet keeps killing it.
    sick = [m for m in running if m.apiserver is not None and m.apiserver.readyz not in (200, 401)]
    calm = [m for m in there if not leaders & set(names_of(m))]
    return next(iter([*sick, *reversed(calm), *there]), None)
