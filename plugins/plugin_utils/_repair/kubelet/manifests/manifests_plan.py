"""Repair manifest_restore: when it is possible and what it would change."""

from __future__ import annotations

import ipaddress
from dataclasses import replace
from typing import TypedDict, cast
from urllib.parse import urlsplit

from ...._diagnose.common.enumerations import briefly
from ...._diagnose.controllers.controllers import lost_manifests
from ...._diagnose.edits.mirror_manifest import manifest_of
from ...._diagnose.upgrade.fitting import fitting_manifest, is_etcd_too_old, oldest_versions, why_backup_too_old
from ...._diagnose.upgrade.progress import facts_about
from ...._diagnose.views import etcd_membership
from ...._diagnose.views.backups import describe_backup, restore_consent, saved, saved_file
from ...._diagnose.views.leases import kubelet_version
from ...._diagnose.views.node_names import owns_address
from ...._diagnose.views.static_pods import own_manifests, tag_of, versions
from ...._inspect.controllers.controllers import Controller
from ...._inspect.edits.history import BLANKED
from ...._inspect.records import FileFact
from ...._inspect.text.manifests import address_pattern
from ....model import Cluster, Finding, Node
from ...clients.etcd_args import PeerArgs, peer_args
from ...file_change import FileChange, Source
from ...predict import uninspected
from ...primitives.change_lines.hand_written import main_file, need_consent
from ...registry import Case, Planned, Refuse, StepKind, Undoing, critical
from .lost_manifest import LostManifest
from .peer_manifest import for_this_node

__all__ = ["ManifestsArgs"]

_CONSENT = "kubelet.manifest_missing"
_GENERATED = "kubelet.manifest_generated"  # a consent, too


class ManifestsArgs(TypedDict):
    manifests: list[LostManifest]
    # The result of oldest_versions.
    oldest: dict[str, str]


def _plan(node: Node, cluster: Cluster, findings: tuple[Finding, ...]) -> Planned[ManifestsArgs]:
    lost = _lost(node, {finding.code for finding in findings})
    if planned := _of_upgrade(node, cluster, lost):
        return planned
    moved = [path for path, there in lost.values() if not there]
    if _CONSENT not in cluster.allow:
        # To move it away is how a static pod is stopped, for example while etcd is restored from a backup.
        lost = {component: each for component, each in lost.items() if each[1]}
        if not lost:
            names = briefly([path.rpartition("/")[2] for path in moved])
            raise Refuse(
                f"{names} may have been moved away on purpose, to stop the component",
                _CONSENT,
                covers=moved,
            )
    address = _own_address(node)
    if not address:
        raise Refuse(
            f"the address of {node.name} in its own certificates could not be determined:"
            " restore the manifests manually"
        )
    if planned := _saved(node, cluster, lost, address):
        return planned
    if len(cluster.masters) == 1 and "etcd" in lost:
        lost = {"etcd": lost["etcd"]}  # the others need it running, and are planned then
    manifests, consent = list[LostManifest](), ""
    for component, (path, __) in lost.items():
        place = _place(node, component, path)
        if len(cluster.masters) == 1:
            manifests.append({**place, **_sole_master_args(node, cluster, component, address)})
            continue
        sources = _sources(node, cluster, component)
        first, *others = (
            LostManifest(peer=peer.name, source=file.path, peer_address=_own_address(peer)) for peer, file in sources
        )
        of: LostManifest = {**place, **first, "others": others, "address": address, "name": "", "members": []}
        of |= _member_args(node, address, cluster) if component == "etcd" else {}
        theirs = for_this_node((main_file(sources[0][0], component) or sources[0][1]).content, of)
        consent = need_consent(cluster, main_file(node, component), theirs, f"that of {first['peer']}") or consent
        manifests.append(of)
    names = briefly([path.rpartition("/")[2] for path, __ in lost.values()])
    how = (
        "from another control plane node"
        if len(cluster.masters) > 1
        else "from a backup or saved copy, or with kubeadm"
    )
    return Planned(f"recreate {names} {how}", _args(node, cluster, manifests), consent)


def _of_upgrade(node: Node, cluster: Cluster, lost: dict[str, tuple[str, bool]]) -> Planned[ManifestsArgs] | None:
    """Plan to restore the manifests that a stopped upgrade has lost from kubeadm's backups, or return None."""
    etcd = peer_args(node) if node.etcd is not None and node.etcd.linearizable else cast(PeerArgs, {})
    manifests: list[LostManifest] = []
    for component, (path, is_there) in lost.items():
        fitting = fitting_manifest(node, cluster, component)
        if fitting and (is_there or fitting.is_between_moves or _CONSENT in cluster.allow):
            source: LostManifest = {"peer": "", "source": fitting.path, "image": fitting.image, "etcd": etcd}
            manifests.append({**_place(node, component, path), **source})
        elif component == "etcd" and is_etcd_too_old(node):
            data = facts_about(node).etcd_data
            raise Refuse(f"this node's kubeadm installs no etcd for data of {data}: set the image in {path} yourself")
    images = briefly([of["image"].rpartition("/")[2] for of in manifests])
    title = f"restore the manifests that the upgrade has left unusable, with {images}"
    return Planned(title, _args(node, cluster, manifests)) if manifests else None


def _place(node: Node, component: str, path: str) -> LostManifest:
    return {"component": component, "path": path, "size": _size(node, path)}


def _args(node: Node, cluster: Cluster, manifests: list[LostManifest]) -> ManifestsArgs:
    return {"manifests": manifests, "oldest": oldest_versions(node, cluster)}


def _saved(
    node: Node, cluster: Cluster, lost: dict[str, tuple[str, bool]], address: str
) -> Planned[ManifestsArgs] | None:
    """Plan to restore the manifests from the backup, or return None.

    The backup is used if no peer has one of them, and the node has neither moved nor been upgraded since.
    """
    machine = saved(node, cluster)
    if machine is None or address not in (each[1] for each in machine.addresses):
        return None
    has_peer = [any(m is not node and _file(m, component) for m in cluster.masters) for component in lost]
    texts = "\n".join(each.text for each in machine.entries if each.form == "manifest")
    version = kubelet_version(node, cluster)
    is_same = machine.has_kubelet(version) and all(pod.image in texts for pod in own_manifests(node).values())
    if all(has_peer) or not is_same or not all(saved_file(node, cluster, path) for path, __ in lost.values()):
        return None
    if why_backup_too_old(machine, node, cluster):
        return None
    names = briefly([path.rpartition("/")[2] for path, __ in lost.values()])
    if _GENERATED not in cluster.allow:
        reason = f"{names} can only come from {describe_backup(cluster)}, without later changes"
        raise Refuse(reason, _GENERATED, covers=[f"{component} from {restore_consent(cluster)}" for component in lost])
    etcd = peer_args(node) if node.etcd is not None and node.etcd.linearizable else cast(PeerArgs, {})
    manifests: list[LostManifest] = [
        {**_place(node, component, path), "peer": "", "archived": True, "etcd": etcd}
        for component, (path, __) in lost.items()
    ]
    return Planned(f"restore {names} from {describe_backup(cluster)}", _args(node, cluster, manifests), _GENERATED)


def _sources(node: Node, cluster: Cluster, component: str) -> list[tuple[Node, FileFact]]:
    """Return the peers of the same version with their manifests, or refuse. Others would change the version."""
    peers = [(m, file) for m in cluster.masters if m.name != node.name and (file := _file(m, component)) is not None]
    phase = "etcd local" if component == "etcd" else f"control-plane {component.removeprefix('kube-')}"
    manually = f"create it again with kubeadm init phase {phase}"
    if not peers:
        raise Refuse(f"no other control plane node has a manifest of {component}: {manually}")
    own, of = set(versions(node).values()), {m.name: set(versions(m).values()) for m, __ in peers}
    if alike := [each for each in peers if of[each[0].name] and of[each[0].name] <= own]:
        return alike
    theirs = sorted(set().union(*of.values()))
    if not theirs or (not own and len(theirs) == 1):
        return peers
    here = f"runs {', '.join(map(tag_of, sorted(own)))}" if own else "has no manifest left that tells its version"
    raise Refuse(
        f"{node.name} {here}, and the nodes with a manifest of {component} run"
        f" {', '.join(map(tag_of, theirs))}: {manually}"
    )


def _sole_master_args(node: Node, cluster: Cluster, component: str, address: str) -> LostManifest:
    """Return the arguments for recovering a manifest on the only control plane node, or refuse.

    kubeadm-config is read from etcd, because the API server may be the component that is lost.
    """
    if node.pki is None or node.kubelet is None or node.runtime is None:
        raise Refuse(
            f"the certificates, the kubelet and the container runtime of {node.name} must be inspected first",
            later=True,
        )
    if component != "etcd" and (node.etcd is None or not node.etcd.linearizable):
        raise Refuse(
            f"kubeadm could generate the manifest of {component} from its configuration, but etcd does not answer",
            later=True,
        )
    if _GENERATED not in cluster.allow:
        raise Refuse(
            f"the manifest of {component} can only come from a backup, a saved copy or kubeadm, without its latest"
            " changes",
            _GENERATED,
            covers=[component],
        )
    found, cert = versions(node), node.pki.cert("etcd-server")
    version = tag_of(max(found.values())) if found else f"v{node.kubelet.version.removeprefix('v')}"
    if component == "etcd" and (version == "v" or cert is None or not cert.common_name):
        raise Refuse(
            "the version of Kubernetes or the name of the etcd member is unknown: restore its manifest manually"
        )
    servers = (urlsplit(c.server) for c in node.pki.certs if c.name in ("scheduler.conf", "controller-manager.conf"))
    of: LostManifest = {
        "peer": "",
        "address": address,
        "port": next((url.port for url in servers if url.hostname == address and url.port), 6443),
        "name": cert.common_name if component == "etcd" and cert else node.kubelet.node_name,
        "conf_dir": node.pki.conf_dir,
        "version": version,
        "repository": next((own_manifests(node)[name].image.rpartition("/")[0] for name in found), ""),
    }
    if component == "etcd":
        return {**of, "runtime": node.runtime.kind, "socket": node.runtime.socket}
    return {**of, "etcd": peer_args(node), "mirror": _mirror(node, component, version, address)}


def _mirror(node: Node, component: str, version: str, address: str) -> str:
    """Return the last ready mirror pod as a manifest, if it is known in full and has this version and address."""
    stored = node.history.stored if node.history is not None else None
    if stored is None or component not in stored.pods:
        return ""
    text = manifest_of(stored.pods[component][0], component, "")
    is_here = component != "kube-apiserver" or address_pattern(address).search(text)
    return text if is_here and f":{version}\n" in text and BLANKED not in text else ""


def _lost(node: Node, codes: set[str]) -> dict[str, tuple[str, bool]]:
    """Map each component with a lost manifest to the manifest's path, and whether a file is there."""
    found: dict[str, tuple[str, bool]] = {}
    api, etcd, controllers = node.apiserver, node.etcd, node.controllers
    directory = node.kubelet.manifests if node.kubelet is not None else node.layout.manifests_dir
    if api is not None and "apiserver.manifest_broken" in codes:
        found["kube-apiserver"] = (api.manifest.path, True) if api.manifest else (api.expected, False)
    if etcd is not None and codes & {"etcd.manifest_broken", "etcd.older_than_data"}:
        found["etcd"] = (etcd.manifest.path, True) if etcd.manifest else (f"{directory}/etcd.yaml", False)
    for name in lost_manifests(node):
        each = controllers.controller(name) if controllers is not None else None
        there = each.manifest if each is not None else None
        found[name] = (there.path, there.state != "missing") if there else (f"{directory}/{name}.yaml", False)
    return found


def _size(node: Node, path: str) -> int:
    """Return the size of the broken manifest, by which the script notices that it was replaced since."""
    pods = [x.manifest for x in (node.etcd, node.apiserver) if x is not None and x.manifest is not None]
    pods += [c.manifest for c in node.controllers.controllers if c.manifest is not None] if node.controllers else []
    return next((file.size for file in pods if file.path == path), 0)


def _file(peer: Node, component: str) -> FileFact | None:
    """Return the peer's manifest of the component if it can serve as a source, else None."""
    api, etcd, controllers = peer.apiserver, peer.etcd, peer.controllers
    file: FileFact | None = None
    if component == "kube-apiserver" and api is not None and api.parses and not api.manifest_held:
        file = api.manifest
    elif component == "etcd" and etcd is not None and etcd.parses and etcd.rejoinable and not etcd.manifest_held:
        file = etcd.manifest
    elif (
        component not in ("etcd", "kube-apiserver")
        and controllers is not None
        and component not in lost_manifests(peer)
    ):
        each = controllers.controller(component)
        file = each.manifest if each is not None and not each.held else None
    return file if peer.reachable and file is not None and file.usable and _own_address(peer) else None


def _own_address(node: Node) -> str:
    """Return the address of the node for which its own certificates were made, or ""."""
    certs = [node.pki.cert(name) for name in ("etcd-server", "apiserver")] if node.pki is not None else []
    names = [
        name.removeprefix("IP:") for cert in certs if cert is not None for name in cert.sans if name.startswith("IP:")
    ]
    return next((a for a in names if not ipaddress.ip_address(a).is_loopback and owns_address(node, a)), "")


def _member_args(node: Node, address: str, cluster: Cluster) -> LostManifest:
    """Return the member name and member list for etcd's manifest. Refuse if the member cannot safely rejoin.

    kubeadm gives the member the name in its certificate.
    """
    cert = node.pki.cert("etcd-server") if node.pki is not None else None
    if cert is None or not cert.common_name:
        raise Refuse(f"the etcd certificate of {node.name} could not be read, so the name of its member is unknown")
    url = f"https://{f'[{address}]' if ':' in address else address}:2380"
    known = etcd_membership.reference(cluster, without=node.name)
    if known is not None and known.etcd is not None and not etcd_membership.entry_of([url], known.etcd.members):
        raise Refuse(
            f"the etcd cluster of {known.name} has no member at {url}, so the data of {node.name} is not part of it:"
            " add the member again"
            " with kubeadm join phase control-plane-join etcd"
        )
    loose = [n.name for n in cluster.etcd_hosts if n is not node and etcd_membership.may_start_empty(cluster, n.name)]
    if loose:
        raise Refuse(f"etcd would fill the lost member of {briefly(loose)} and form a quorum with it", later=True)
    peers = [n.etcd for n in cluster.etcd_hosts if n.etcd is not None and n.etcd.parses and n.name != node.name]
    members = {cert.common_name: url} | {each.name: each.peer_urls[0] for each in peers if each.peer_urls}
    return {"name": cert.common_name, "members": [f"{name}={at}" for name, at in members.items()]}


def _effect(node: Node, args: ManifestsArgs) -> Node:
    """Predict the node with its manifests restored. Later phases inspect whether the components run."""
    for each in args["manifests"]:
        path = each["path"]
        file = FileFact(path, "ok")
        if each["component"] == "etcd" and node.etcd is not None:
            node = uninspected(node, "its manifest would be recreated", ["etcd"])
        elif "kube-apiserver" in path and node.apiserver is not None:
            node = replace(node, apiserver=replace(node.apiserver, present=True, manifest=file, parses=True))
        elif node.controllers is not None:
            names = [c for c in node.controllers.controllers if f"{c.name}.yaml" not in path]
            restored = Controller(path.rpartition("/")[2].removesuffix(".yaml"), file, kubeconfig_state="ok")
            node = replace(node, controllers=replace(node.controllers, controllers=(*names, restored)))
    return node


def _manifest_file(of: LostManifest) -> FileChange:
    if "image" in of:
        return FileChange(of["path"], f"gets the text of {of['source']}, with the image {of['image']}")
    if not of["peer"]:
        return FileChange(of["path"], "is restored from a backup or a saved copy, or generated by kubeadm")
    source = Source([of["peer"]], of["source"], lambda peer, text: for_this_node(text, of))
    return FileChange(of["path"], f"is recreated from {of['source']} of {of['peer']}", source=source)


StepKind[ManifestsArgs](
    "manifest_restore",
    "kubelet",
    0,
    _plan,
    _effect,
    answers=(
        "apiserver.manifest_broken",
        Case("etcd.manifest_broken", when=critical),
        "controllers.manifest_broken",
        "etcd.older_than_data",
    ),
    apply="put_back_apply.py",
    free="replaces an empty or damaged manifest of the control plane",
    files=lambda args: map(_manifest_file, args["manifests"]),
    undo=Undoing("never", "the kubelet would stop a component of the control plane"),
    doc="""Recreate static pod manifests of the control plane.

Copies a missing, empty or damaged manifest from another control plane node of the same version, with the address and
the name of this one. Refused if these nodes differ in its flags, or if it names other addresses of theirs. Refused for
etcd if its data directory has no write-ahead log or its member is not in the cluster any more, and for a manifest with
variables that may contain a secret. One that was edited by hand is corrected by M(kuberevive.cluster.config_revert), or
else replaced with the consent C(config.revert).

On the only control plane node, it is the newest copy with the same version and address: from the cluster's backup, the
saved files of an earlier run, or a backup of C(kubeadm upgrade). Without one, kubeadm generates it from
C(kubeadm-config); that of etcd from its defaults, if its image and data are the newest on the node. Later changes are
lost, and the saved copy of a run has the fault that the run repaired. So this needs the consent
C(kubelet.manifest_generated). If kubeadm cannot generate a manifest, or one that decrypts the Secrets, it is made of
the last mirror pod that was ready. Refused if Secrets are encrypted and no such manifest would decrypt them.

A manifest that a stopped upgrade has lost comes from kubeadm's backup of it, without a consent. It keeps the old image
if kubeadm had not installed the new manifest, and gets the new image otherwise. No source gives etcd or the API server
an older minor version than the one that has written the data.

Any other manifest that is missing may have been moved away on purpose, which is how a static pod is stopped. So this
needs the consent C(kubelet.manifest_missing).
""",
).register()
