"""Find which component besides the kubelet uses a file, through a flag, unit, mount or kubeconfig. Pure.

A file that another component uses must not be moved, emptied or overwritten, in any directory.
"""

from __future__ import annotations

from collections.abc import Iterator

from ..._inspect.kubelet.kubelet import AdminCredential, KubeletFacts, StaticPod
from ..._inspect.text.paths import is_inside
from ...model import Node, facts_of

__all__ = ["leaked", "logs_in_as_admin", "mount_of", "mounted_by", "named_below", "named_by"]


# Mounting one of these large trees does not show that a pod uses any particular file in it.
_WHOLE = frozenset(("/var/lib", "/var/lib/kubelet", "/var/run"))
_KUBELETS = ("kubelet-client-", "kubelet-server-")


def named_by(node: Node, path: str) -> str:
    """Describe the component that uses this file, or return "" if none but the kubelet is known to."""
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
    """Return the pod's mount that is the file or, unless `exactly`, contains it; else "". Large trees do not count."""
    return next((m for m in pod.mounts if _plain(m) == path or (not exactly and _inside(path, _plain(m)))), "")


def mounted_by(node: Node, path: str) -> list[str]:
    """Return a sentence for each static pod that mounts exactly that path."""
    pods = node.kubelet.pods if node.kubelet is not None else ()
    return [f"the static pod {pod.pod} mounts it in {pod.path}" for pod in pods if mount_of(pod, path, exactly=True)]


def named_below(node: Node, directory: str) -> tuple[str, ...]:
    """Return the files below this directory that a component other than the kubelet uses."""
    return tuple(sorted({n for __, n in _named(node) if is_inside(n, directory)}))


def leaked(node: Node) -> tuple[AdminCredential, ...]:
    """Return the administrator credentials that lie among the kubelet's own files.

    Unless the kubelet logs in with it, a file does not count if another component names it or may own it.
    """
    kubelet = node.kubelet
    if kubelet is None:
        return ()
    shared = _plain(kubelet.cert_dir) == _plain(node.pki.directory if node.pki is not None else "")
    # If a master's flags and certificates were not read, its control plane may use the same directory.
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
    """Return the paths of the kubelet's configuration files. A pod that also mounts one needs it repaired, too."""
    kubelet = node.kubelet
    files = (kubelet.kubeconfig, kubelet.config, kubelet.flags_env) if kubelet is not None else ()
    return frozenset(_plain(f.path) for f in files if f is not None)


def _named(node: Node) -> Iterator[tuple[str, str]]:
    """Yield (user, path) for each file that another component's flag, unit or kubeconfig names."""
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
    """Strip trailing slashes from any path but the root."""
    return path.rstrip("/") or "/"


def _inside(path: str, mount: str) -> bool:
    """Tell whether the path is below the mount, unless the mount is a top-level directory or a large tree."""
    return mount.count("/") > 1 and mount not in _WHOLE and is_inside(path, mount)


def logs_in_as_admin(node: Node) -> bool:
    """Tell whether the kubelet logs in with a cluster-admin's credential, and so needs another one first."""
    client = facts_of(node, KubeletFacts).client
    return client is not None and client.subject in {a.subject for a in leaked(node)}
