"""Repair node_rebuild: from where a blank machine gets the files of a node, and with which consent."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import Any, NotRequired, TypedDict

from ..._diagnose.common.node_gates import clock_problem, is_blank
from ..._diagnose.network.lost_addresses import MOVE_ALL, moves_to
from ..._diagnose.nodes.backup_lacks import lacks_of
from ..._diagnose.nodes.machines import unfit
from ..._diagnose.pki.identity import CAS, ca_of, dispute
from ..._diagnose.upgrade.fitting import oldest_versions, why_backup_too_old
from ..._diagnose.views.backups import describe_backup, restore_consent, saved
from ..._diagnose.views.etcd_membership import reference
from ..._diagnose.views.leases import heartbeats, kubelet_version
from ..._diagnose.views.node_names import owns_address
from ..._diagnose.views.working_apiservers import is_serving
from ..._inspect.backup import BACKUP, Machine
from ...model import Cluster, Finding, Node
from ..file_change import FileChange
from ..pki.certificate_rows import own_name_problem
from ..predict import uninspected
from ..prompts.alternatives import of_consent
from ..prompts.backup_choices import other_archives, return_to_backup
from ..registry import Case, Planned, Refuse, StepKind, Undoing, Visits, with_sh

__all__ = ["RebuildArgs"]

_CONSENT = "node.rebuild=HOST"
_LATER = (
    "etcd_hold",
    "host",
    "runtime",
    "pki_trust",
    "pki",
    "kubelet",
    "etcd",
    "apiserver_encryption",
    "apiserver",
    "controllers",
)


class _Signer(TypedDict):
    host: str
    signer_ca: str
    signer_key: str
    pem: str
    key: str


class RebuildArgs(TypedDict):
    source: str
    keeps_etcd: bool
    # The result of oldest_versions.
    oldest: dict[str, str]
    # The rest is only set if the source is a peer.
    node_name: NotRequired[str]
    members: NotRequired[dict[str, str]]
    signers: NotRequired[list[_Signer]]
    only_kubelet: NotRequired[bool]
    server: NotRequired[str]
    manifests: NotRequired[list[str]]


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[RebuildArgs]:
    """Plan to rebuild the node from a working peer of its role, else from the backup, else from any usable peer.

    A working peer is newer than any backup. A broken one may have a fault that the backup lacks.
    """
    peer, machine = _peer(node, cluster), saved(node, cluster)
    if machine is not None and (why := why_backup_too_old(machine, node, cluster)):
        if peer is None or not _is_alike(peer, node, cluster):
            raise Refuse(f"{describe_backup(cluster)} is from before an upgrade: {why}. Use a later backup")
        machine = None
    # Its etcd may have survived, as a unit with its settings elsewhere.
    keeps_etcd = node.etcd is not None and node.etcd.parses and node.etcd.data_there
    sh = {"do": "check", "stopped": ["kube-apiserver", *([] if keeps_etcd else ["etcd"])]}
    if machine is not None and (peer is None or not _works(peer, cluster) or not _is_alike(peer, node, cluster)):
        sh |= _backup_args(machine)
        if MOVE_ALL in cluster.allow or moves_to(node, cluster):  # address_move follows
            sh["addresses"] = []
        args: RebuildArgs = {"source": BACKUP, "keeps_etcd": keeps_etcd, "oldest": oldest_versions(node, cluster)}
        title = f"rebuild {node.name} from {describe_backup(cluster)}"
        return Planned(title, args, _consent(node, cluster, is_saved=True), sh=sh)
    if peer is None:
        lacks = ", and the backup does not have it" if cluster.backup is not None else ""
        raise Refuse(
            f"no node of the same role is left to rebuild {node.name} from, or none has the keys of the CAs{lacks}",
            wants_backup=True,
        )
    args = with_sh(_peer_args(node, peer, cluster, keeps_etcd), sh)
    return Planned(f"rebuild {node.name} like {peer.name}, with certificates of its own", args, _consent(node, cluster))


def _consent(node: Node, cluster: Cluster, is_saved: bool = False) -> str:
    """Return the given consent that covers the rebuild, or refuse and ask for one.

    If the whole control plane is lost, one consent covers its machines and etcd.
    """
    own, whole = _CONSENT.replace("HOST", node.name), restore_consent(cluster)
    is_covered = is_saved and node in cluster.control_plane
    if given := next((name for name in (own, *([whole] if is_covered else [])) if name in cluster.allow), ""):
        return given
    is_all_lost = all(is_blank(each) or not each.reachable for each in cluster.etcd_hosts)
    if is_covered and is_all_lost and (backup := return_to_backup(cluster, "the cluster")):
        lacks = lacks_of(cluster.backup.index.machines) if cluster.backup is not None else []
        stays = "the cluster stays without its control plane"
        choices = (replace(backup, risks=tuple(lacks[:5]), stays=stays, is_proposed=True), *other_archives(cluster))
        raise Refuse("no machine of the control plane has its data", whole, choices=choices)
    member = "; its etcd member is replaced" if cluster.is_etcd_host(node) else ""
    # The general risks are those of the control plane.
    joins = () if node in cluster.control_plane else (replace(of_consent(own), risks=(), is_proposed=True),)
    reason = f"{node.name} may have been taken out of the cluster on purpose. It can join again{member}"
    raise Refuse(reason, own, choices=joins)


def _backup_args(machine: Machine) -> dict[str, Any]:
    """Return the step's arguments for a rebuild from the backup."""
    is_named_by_host = machine.node_name == machine.hostname.lower()
    return {
        "programs": [f"{version or '-'} {path}" for path, version in machine.programs.items()],
        "owners": sorted({each.owner for each in machine.entries}),
        "hostname": machine.node_name if is_named_by_host else "",
        "addresses": [each[1] for each in machine.addresses],
    }


def _peer_args(node: Node, peer: Node, cluster: Cluster, keeps_etcd: bool) -> RebuildArgs:
    """Return the step's arguments for a rebuild from the peer. Raises Refuse for a clock or name problem."""
    if node.reachable and (why := clock_problem(node, cluster)):
        raise Refuse(f"{why}: new certificates would not be valid on all nodes; correct the clock first")
    name = _node_name(node, cluster)
    is_named_by_host = peer.kubelet is not None and peer.kubelet.node_name == peer.kubelet.hostname.lower()
    if not name and node.kubelet is not None and (why := own_name_problem(node, cluster)):
        raise Refuse(why)
    version = kubelet_version(peer, cluster).removeprefix("v").partition("-")[0].partition("+")[0]
    members = known.etcd.members if (known := reference(cluster)) is not None and known.etcd is not None else ()
    admin = peer.pki.cert("admin.conf") if peer.pki is not None else None
    is_alike = _is_alike(peer, node, cluster)
    args: RebuildArgs = {
        "source": peer.name,
        "keeps_etcd": keeps_etcd,
        "oldest": oldest_versions(node, cluster),
        "node_name": name,
        "members": {url: each.name for each in members for url in each.peer_urls},
        "signers": _signers(cluster),
        "only_kubelet": not is_alike,
        "server": ""
        if node.is_master or peer.kubelet is None
        else peer.kubelet.kubeconfig_server
        if is_alike or not admin
        else admin.server,
        "manifests": _shared_manifests(peer, cluster) if is_alike else [],
    }
    programs = (["- etcd"] if peer.kubelet is None else []) or [f"{version or '-'} kubelet"]
    return with_sh(args, {"programs": programs, "hostname": name if is_named_by_host else ""})


def _node_name(node: Node, cluster: Cluster) -> str:
    """Return the name of the Node object at the host's address, which has its labels and taints, or ""."""
    beats = heartbeats(cluster)
    objects = (each for master in cluster.masters if beats and master.controllers for each in master.controllers.nodes)
    return next(
        (each.name for each in objects if node.login in each.addresses or owns_address(node, *each.addresses)), ""
    )


def _shared_manifests(peer: Node, cluster: Cluster) -> list[str]:
    """Return the peer's manifests of the control plane, and those that all healthy nodes of its role have."""
    others = [
        each.kubelet
        for each in cluster.hosts
        if each.kubelet and each.kubelet.healthy and _is_alike(each, peer, cluster)
    ]
    own = peer.kubelet.pods if peer.kubelet is not None else ()
    return [pod.path for pod in own if pod.content or all(any(pod.pod == p.pod for p in each.pods) for each in others)]


def _signers(cluster: Cluster) -> list[_Signer]:
    """Return for each CA a host that has its key. Skip a CA that the nodes disagree about."""
    found: dict[str, _Signer] = {}
    for host in (each for each in cluster.control_plane if each.reachable and not is_blank(each)):
        for name in CAS:
            if (ca := ca_of(host, name)) and ca.key_state == "ok" and not dispute(cluster, name):
                key = ca.public_sha256
                signer = _Signer(host=host.name, signer_ca=ca.path, signer_key=ca.key_path, pem=ca.pem, key=key)
                found.setdefault(key, signer)
    return list(found.values())


def _peer(node: Node, cluster: Cluster) -> Node | None:
    """Return the best peer to rebuild the node from, or None. A worker can use the kubelet files of any role."""
    signed = {each["key"] for each in _signers(cluster)}
    is_worker = node not in cluster.control_plane

    def is_usable(peer: Node) -> bool:
        needed = (("ca",) if not node.is_etcd_only else ()) + (("etcd-ca",) if cluster.is_etcd_host(node) else ())
        cas = [ca_of(peer, name) or (peer.kubelet.ca if peer.kubelet and name == "ca" else None) for name in needed]
        has_all = not cluster.is_etcd_host(node) or (peer.etcd is not None and peer.etcd.parses)
        has_all = has_all and (not node.is_master or (peer.apiserver is not None and peer.apiserver.parses))
        return has_all and not unfit(peer) and all(ca is not None and ca.public_sha256 in signed for ca in cas)

    peers = [
        each for each in cluster.hosts if _is_alike(each, node, cluster) or (is_worker and each.kubelet is not None)
    ]
    ranked = sorted(peers, key=lambda each: (not _works(each, cluster), not _is_alike(each, node, cluster)))
    return next(filter(is_usable, ranked), None)


def _is_alike(peer: Node, node: Node, cluster: Cluster) -> bool:
    """Return whether the peer and the node have the same roles."""
    one, other = ((each.is_master, each.is_etcd_only, cluster.is_etcd_host(each)) for each in (peer, node))
    return one == other


def _works(peer: Node, cluster: Cluster) -> bool:
    """Return whether the peer's kubelet works, and a master's API server too; an etcd-only host needs a quorum."""
    if peer.is_etcd_only:
        return peer.etcd is not None and bool(peer.etcd.linearizable)
    serves = not peer.is_master or is_serving(peer, cluster)
    return serves and peer.kubelet is not None and peer.kubelet.healthy


def _can_be_rebuilt(finding: Finding, node: Node, cluster: Cluster) -> bool:
    """Return whether the host is a bare machine that the backup or a peer can make a node."""
    return node.is_bare and (saved(node, cluster) is not None or _peer(node, cluster) is not None)


def _files(args: RebuildArgs) -> Iterator[FileChange]:
    says = f"gets the units, settings and manifests of {args['source']}, and certificates; only the step lists them"
    yield FileChange("/", says)


StepKind[RebuildArgs](
    "node_rebuild",
    "rebuild",
    10,
    _plan,
    lambda node, args: uninspected(node, "the node would be rebuilt"),
    answers=(
        "kubelet.node_reset",
        "etcd.host_reset",
        "host.rebuild_unfinished",
        Case("host.unreachable", when=_can_be_rebuilt),
    ),
    apply="node_rebuild_apply.py",
    precheck="machine_put.sh",
    visits=Visits(
        own=_LATER,
        everyone=("kubelet", "etcd", "apiserver", "rbac", "controllers", "kubelet_serving"),
        when=lambda args: args["source"] == BACKUP,
    ),
    files=_files,
    undo=Undoing("never", "the node is a part of the cluster again: drain and reset it to take it out"),
    doc="""Give a machine that was reset or installed again the files of a node.

The files come from a working node of the same role, with the names and addresses of this one: units, manifests, and the
files that they name, such as the encryption configuration and the audit policy. Each certificate that names that node
is issued again, with a new key. A worker gets no key of a CA or of an administrator. Without such a node, the machine
gets its own files from the backup, and must have the same host name as then, and the same address unless the run has
the consent to move it.

Refused before anything is written if a program is missing or of another minor version, if etcd or kube-apiserver still
runs there, or if one of these two would be older than the data. Its etcd member and the API server beside it are kept
from starting. Later phases renew expired certificates, start the kubelet, and replace the member or restore etcd. The
Node object stays, with its labels and taints.

Needs the consent C(node.rebuild=HOST), or C(backup.restore=TIME) for the machines of the control plane.
""",
).register()
