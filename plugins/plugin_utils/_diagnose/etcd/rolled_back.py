"""Signs that the disk of a control plane node was restored from a snapshot or backup, besides its etcd data. Pure."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from datetime import timedelta

from ..._inspect.records import FileFact
from ..._inspect.text.versions import numbers_of
from ...model import Cluster, Node

__all__ = ["older_than_others"]

_LATER = timedelta(days=7)  # nodes of one cluster are set up, upgraded and renewed within days
_IMAGE = re.compile(r"""^[\s-]*image: *["']?\S+:(v?\d+\.\d+\.\d+)""", re.MULTILINE)


def older_than_others(node: Node, cluster: Cluster) -> tuple[str, ...]:
    """Describe the versions, certificates and keys that are older here than on all other inspected etcd hosts."""
    others = [n for n in cluster.etcd_hosts if n is not node and n.reachable]
    return tuple(_older(node, others)) if others else ()


def _older(node: Node, others: list[Node]) -> Iterator[str]:
    """Describe which versions, certificates and encryption settings are older here than on all `others`."""
    for name, manifest in _MANIFESTS.items():
        own, theirs = _version(manifest(node)), [_version(manifest(n)) for n in others]
        if own and all(own < each for each in theirs):
            yield f"{name} has version {_text(own)} here, and {_text(min(theirs))} on the other control plane nodes"
    if names := _old_certificates(node, others):
        yield f"certificates are older than on the other control plane nodes: {', '.join(names)}"
    own_rules = _encryption(node)
    if own_rules and all(
        (rules := _encryption(n)) and own_rules[0] < rules[0] and own_rules[1] != rules[1] for n in others
    ):
        yield "the encryption configuration is older than on the other control plane nodes, and differs from theirs"


_MANIFESTS: dict[str, Callable[[Node], FileFact | None]] = {
    "etcd": lambda node: node.etcd.manifest if node.etcd is not None else None,
    "kube-apiserver": lambda node: node.apiserver.manifest if node.apiserver is not None else None,
}


def _version(manifest: FileFact | None) -> tuple[int, ...]:
    found = _IMAGE.search(manifest.content) if manifest is not None else None
    return numbers_of(found[1]) if found else ()


def _text(version: tuple[int, ...]) -> str:
    return ".".join(map(str, version))


def _old_certificates(node: Node, others: list[Node]) -> list[str]:
    names = []
    for cert in node.pki.certs if node.pki is not None else ():
        theirs = [found.not_before if n.pki and (found := n.pki.cert(cert.name)) else None for n in others]
        if cert.not_before and all(each and cert.not_before + _LATER < each for each in theirs):
            names.append(cert.name)
    return names


def _encryption(node: Node) -> tuple[int, object] | None:
    """Return the modification time and the rules of the node's encryption configuration, or None."""
    seen = node.apiserver.encryption if node.apiserver is not None else None
    return (seen.file.mtime, seen.rules) if seen is not None and seen.file is not None and seen.rules else None
