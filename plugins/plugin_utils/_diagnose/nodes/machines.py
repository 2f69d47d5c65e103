"""Which files make a host a part of its cluster, by its facts and its configuration. Pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass

from ..._inspect.backup import Machine, Pair
from ..._inspect.edits.history import History
from ..._inspect.text.flags import flag_values
from ..._inspect.text.paths import is_inside
from ...model import Node
from ..common.node_gates import is_blank
from ..pki.identity import CAS, account_files
from .services import BESIDE, SETTINGS, is_of_system, paths_in

__all__ = ["Wanted", "named_in", "outline", "unfit", "wanted"]

_NETWORK = "/etc/cni/net.d"
_BALANCER = re.compile(r"haproxy|keepalived|nginx|envoy|kube-vip")


@dataclass(frozen=True)
class Wanted:
    """The paths and units to read from a machine for a backup or a rebuild."""

    # Maps each path to the component that uses it.
    files: dict[str, str]
    trees: tuple[str, ...]
    # Directories without their content.
    places: tuple[str, ...]
    units: tuple[str, ...]
    # For the runtime and each of these units, the directories of its settings.
    services: dict[str, tuple[str, ...]]
    # What load balancers in static pods mount outside /etc.
    mounted: tuple[str, ...]


def unfit(node: Node) -> str:
    """Return why the host's files are no fit source for a backup or a rebuild, or ""."""
    if not node.reachable:
        return f"it is unreachable ({node.why})"
    if is_blank(node):
        return "it was reset"
    if unread := [layer for layer in ("host", "pki", "kubelet", "etcd") if node.sections.get(layer) != "ok"]:
        return f"its layer {unread[0]} could not be inspected ({node.sections.get(unread[0], node.why)})"
    is_held = (node.etcd and node.etcd.manifest_held) or (node.apiserver and node.apiserver.manifest_held)
    return "a repair of its etcd member is unfinished" if is_held else ""


def wanted(node: Node, history: History) -> Wanted:
    """Return the paths and units to read from the node. `history` lists the files that each component reads."""
    files: dict[str, str] = {}
    for part, path in _files(node, history):
        if path.startswith("/") and (
            not is_of_system(path) or part == "etcd" or path.endswith((".crt", ".key", ".pem"))
        ):
            files.setdefault(posixpath.normpath(path), part)
    pods = node.kubelet.pods if node.kubelet is not None else ()
    mounts = (path.rstrip("/") for pod in pods for path in pod.mounts if path.startswith("/etc/"))
    keys = (
        posixpath.dirname(cert.path) for cert in node.layout.certificates if cert.kind == "ca" and cert.state == "ok"
    )
    manifests = (node.kubelet.manifests, _NETWORK) if node.kubelet is not None else ()
    trees = {path for path in (node.layout.conf_dir, *keys, *manifests, *mounts) if not is_of_system(path)}
    data = (node.etcd.data_dir,) if node.etcd is not None and node.etcd.here and node.etcd.data_dir else ()
    tops = (path for path in sorted(trees) if not any(is_inside(path, other) for other in trees))
    units = tuple(name for name in _units(node) if name in BESIDE or name == _shim(node))
    services = {"runtime": SETTINGS.get(node.runtime.kind, ())} if node.runtime is not None else {}
    services |= {name: SETTINGS.get(name, ()) for name in units}
    mounted = (
        path
        for pod in pods
        if _BALANCER.search(f"{pod.pod} {pod.image}")
        for path in map(posixpath.normpath, pod.mounts)
        if path.count("/") > 1 and not is_of_system(path) and not path.startswith(("/etc/", "/lib", "/usr/lib"))
    )
    return Wanted(files, tuple(tops), data, units, services, tuple(mounted))


def _files(node: Node, history: History) -> Iterator[tuple[str, str]]:
    """Yield (component or "", path) for each file that the node's facts name."""
    if (kubelet := node.kubelet) is not None:
        for cert in filter(None, (kubelet.ca, kubelet.client, kubelet.serving)):
            yield from (("kubelet", cert.path), ("kubelet", cert.cert_path), ("kubelet", cert.key_path))
    for component, own in history.files.items():
        yield from ((component, each.path) for each in own)
    if node.pki is not None:
        is_roots = (each for each in node.pki.certs if each.kind != "user_kubeconfig" or each.path.startswith("/root/"))
        for cert in (*is_roots, *node.pki.others):
            yield from (("", cert.path), ("", cert.cert_path), ("", cert.key_path))
        yield from (("", each.path) for each in node.pki.accounts)
    for pod in node.kubelet.pods if node.kubelet is not None else ():
        yield from (("", path) for path in (*pod.paths, *(each for each in pod.mounts if each.startswith("/etc/"))))
    if node.apiserver is not None and node.apiserver.encryption and node.apiserver.encryption.file:
        yield "kube-apiserver", node.apiserver.encryption.file.path
    if node.is_master:
        yield "", node.layout.admin_conf


def named_in(unit: str) -> tuple[list[str], list[str], list[str]]:
    """Return the programs, the working directories and the other paths that the text of a unit names."""
    text = re.sub(r"(?m)^\s*[#;].*", "", unit)
    programs = re.findall(r"(?m)^\s*ExecStart *= *[-@+!]*(/\S+)", text)
    places = re.findall(r"(?m)^\s*WorkingDirectory *= *-?(/\S+)", text)
    others = (path for path in paths_in(text.encode()) if path.startswith(("/etc/", "/var/lib/")))
    return programs, places, [path for path in others if path not in programs and not is_of_system(path)]


def _shim(node: Node) -> str:
    """Return the name of the CRI shim's unit, or ""."""
    return node.runtime.shim_unit.name if node.runtime is not None and node.runtime.shim_unit is not None else ""


def _units(node: Node) -> tuple[str, ...]:
    """Return the names of the units that the host runs for its cluster, without .service."""
    host = node.host
    if host is None:
        return ()
    own = (host.runtime_unit, _shim(node), "kubelet") if node.kubelet is not None else ()
    used = (each.name for each in host.units if each.enabled == "enabled" or each.active == "active")
    beside = (name for name in used if name in BESIDE)
    return tuple(dict.fromkeys(name.removesuffix(".service") for name in (*own, *host.plane_units, *beside) if name))


def outline(node: Node) -> Machine:
    """Build the node's Machine record from its facts. Files, programs and addresses are read later."""
    etcd, api, runtime = node.etcd, node.apiserver, node.runtime
    has_member = etcd is not None and etcd.here
    own = (etcd.unit or etcd.source, etcd.apiserver_unit or etcd.apiserver_manifest) if etcd and has_member else ()
    return Machine(
        name=node.name,
        roles=tuple(dict.fromkeys((*node.groups, *(["etcd"] if has_member else [])))),
        node_name=node.kubelet.node_name if node.kubelet is not None else "",
        units=_units(node),
        runtime=runtime.kind if runtime is not None else "",
        runtime_unit=runtime.unit if runtime is not None else "",
        socket=runtime.socket if runtime is not None else "",
        manifests_dir=node.kubelet.manifests if node.kubelet is not None else "",
        held_dir=etcd.held_dir if etcd is not None else "",
        stateful=tuple(filter(None, own)),
        pairs=tuple(_pairs(node)),
        encryption=api.encryption.file.path if api is not None and api.encryption and api.encryption.file else "",
        overrides=_overrides(flag_values(api.flags if api is not None else ())),
    )


def _overrides(flags: dict[str, str]) -> dict[str, tuple[str, ...]]:
    """Return the resources that kube-apiserver keeps in another etcd, each with the hosts and ports of that etcd."""

    def servers(urls: str) -> tuple[str, ...]:
        return tuple(re.sub(r"^(\w+://)?(.*@)?|/.*", "", url) for url in re.findall(r"[^,;\s\"']+", urls))

    own = set(servers(flags.get("etcd-servers", "")))
    pairs = (each.partition("#") for each in flags.get("etcd-servers-overrides", "").split(","))
    return {name.strip("/ \"'"): servers(urls) for name, __, urls in pairs if urls and not own & set(servers(urls))}


def _pairs(node: Node) -> Iterator[Pair]:
    """Yield the key pairs of the node's CAs and service accounts."""
    if node.pki is None or not (node.is_master or (node.etcd is not None and node.etcd.here)):
        return
    for ca in (each for name in CAS if (each := node.pki.cert(name)) is not None):
        if ca.state != "missing" or (node.is_master and ca.name == "ca"):
            yield Pair(ca.name, ca.path, ca.key_path, bool(ca.key_path) and ca.key_path == node.pki.signing_key)
    takes = account_files(node, "takes")
    for key in account_files(node, "signs") if takes else ():
        public = next((each for each in takes if each.public_sha256 == key.public_sha256), takes[0])
        yield Pair("sa", public.path, key.path, True)
