"""Who else names a file of a node: a flag, unit, mount or kubeconfig of another component than the kubelet. Pure.

A file that another component uses must not be moved, emptied or overwritten, in any directory.
"""

from __future__ import annotations

from collections.abc import Iterator

from .._inspect.kubelet.kubelet import AdminCredential, KubeletFacts, StaticPod
from ..model import Node, facts_of

__all__ = ["leaked", "logs_in_as_admin", "mount_of", "mounted_by", "named_below", "named_by"]


# A mount of one of these says nothing of the single file in it.
_WHOLE = frozenset(("/var/lib", "/var/lib/kubelet", "/var/run"))
_KUBELETS = ("kubelet-client-", "kubelet-server-")


def named_by(node: Node, path: str) -> str:
    """Who names that file, in a few words; empty: nobody but the kubelet, as far as could be seen."""
    path = _plain(path)
    owner = next((who for who, named in _named(node) if _plain(named) == path), "")
    if owner or path in _own(node):
        return owner
    mine = path.rpartition("/")[2].startswith(_KUBELETS)  # only the kubelet creates these
    for pod in node.kubelet.pods if node.kubelet is not None else ():
        if mount := mount_of(pod, path, exactly=mine):
            return f"the static pod {pod.pod}, which mounts {mount}"
    return ""


def mount_of(pod: StaticPod, path: str, exactly: bool = False) -> str:
    """The mount of that static pod in which the file is, or that is the file; empty: none, or of a whole tree."""
    return next((m for m in pod.mounts if _plain(m) == path or (not exactly and _inside(path, _plain(m)))), "")


def mounted_by(node: Node, path: str) -> list[str]:
    """Return a sentence for each static pod that mounts exactly that path."""
    pods = node.kubelet.pods if node.kubelet is not None else ()
    return [f"the static pod {pod.pod} mounts it in {pod.path}" for pod in pods if mount_of(pod, path, exactly=True)]


def named_below(node: Node, directory: str) -> tuple[str, ...]:
    """Every file in that directory that a component other than the kubelet uses."""
    return tuple(sorted({n for __, n in _named(node) if n.startswith(directory.rstrip("/") + "/")}))


def leaked(node: Node) -> tuple[AdminCredential, ...]:
    """Administrators' credentials that are among the kubelet's own files: neither named by others nor in a directory they share."""
    kubelet = node.kubelet
    if kubelet is None:
        return ()
    shared = _plain(kubelet.cert_dir) == _plain(node.pki.directory if node.pki is not None else "")
    # If a master's flags and certificates were not read, they may be there as well.
    unread = node.is_master and any(
        getattr(node, each) is None and node.sections.get(each) for each in ("pki", "apiserver")
    )
    shared = unread or (shared and node.is_master) or bool(named_below(node, kubelet.cert_dir))
    used = kubelet.client.path if kubelet.client is not None else ""

    def is_leaked(path: str) -> bool:
        if path in (used, kubelet.kubeconfig.path if kubelet.kubeconfig else ""):
            return True
        mine = path.rpartition("/")[2].startswith(_KUBELETS)
        return not named_by(node, path) and (mine or not shared)

    return tuple(a for a in kubelet.admin_credentials if is_leaked(a.path))


def _own(node: Node) -> frozenset[str]:
    """What the kubelet itself is configured to read: a pod that mounts it, too, wants it whole."""
    kubelet = node.kubelet
    files = (kubelet.kubeconfig, kubelet.config, kubelet.flags_env) if kubelet is not None else ()
    return frozenset(_plain(f.path) for f in files if f is not None)


def _named(node: Node) -> Iterator[tuple[str, str]]:
    """(who, file) as flags, units and kubeconfigs say."""
    for flag in node.apiserver.flags if node.apiserver is not None else ():
        name, __, value = flag.partition("=")
        yield from ((f"kube-apiserver {name}", word) for word in value.split(",") if word.startswith("/"))
    if node.etcd is not None:
        yield from (("etcd", p) for p in (node.etcd.cert_file, node.etcd.key_file, node.etcd.ca_file) if p)
    for each in node.controllers.controllers if node.controllers is not None else ():
        yield f"{each.name} --kubeconfig", each.kubeconfig
    for cert in (*node.pki.certs, *node.pki.others) if node.pki is not None else ():
        if cert.kind != "user_kubeconfig":
            yield f"the control plane ({cert.name})", cert.path
        who = f"{cert.path}" if "kubeconfig" in cert.kind else f"the control plane ({cert.name})"
        yield from ((who, p) for p in (cert.key_path, cert.cert_path) if p and p != cert.path)
    for pod in node.kubelet.pods if node.kubelet is not None else ():
        yield from ((f"a flag of the static pod {pod.pod}", p) for p in pod.paths)


def _plain(path: str) -> str:
    return path.rstrip("/") or "/"


def _inside(path: str, mount: str) -> bool:
    return mount.count("/") > 1 and mount not in _WHOLE and path.startswith(mount + "/")


def logs_in_as_admin(node: Node) -> bool:
    """Whether the kubelet itself uses a cluster-admin's credential, so that it needs another one first."""
    client = facts_of(node, KubeletFacts).client
    return client is not None and client.subject in {a.subject for a in leaked(node)}
