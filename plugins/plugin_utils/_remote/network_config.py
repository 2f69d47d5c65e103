"""Reconstructs the CNI configuration of a node from those of other nodes, with its own address range."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from ipaddress import IPv4Network

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.node_files import read, written
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.step_base import StepBase, StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.step_report import Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

__all__ = ["apply"]

_SUBNET = re.compile(r'("subnet"\s*:\s*")([^"]*)')
_OF_ONE_NODE = re.compile(r'"(gateway|gw|rangeStart|rangeEnd|addresses|master|device|mac|dataDir)"\s*:')


def apply(work: StepBase, step: Step) -> Iterator[Part]:
    """host-local remembers the last address that it gave to a pod, also after a reboot."""
    path = step.args["path"]
    files = {peer: read(work, path, peer) for peer in step.args["peers"]}
    last = read(work, f"/var/lib/cni/networks/{step.args['network']}/last_reserved_ip.0", step.host).strip()
    try:
        own = _own_range(files, last)
    except ValueError as error:
        raise StepRefused("no_source", f"{error}: write {path} manually") from None
    peer, text = next(iter(files.items()))
    yield written(work, _SUBNET.sub(rf"\g<1>{own}", text), path, peer, step.title)
    yield Part(lines=(f"kept the address range {own}, from which the last pod got {last}",))


def _own_range(files: Mapping[str, str], last: str) -> IPv4Network:
    """Raises ValueError unless the range is certain, and all that differs from node to node."""
    if not last:
        raise ValueError("the address range of this node is unknown")
    theirs = []
    for peer, text in files.items():
        subnets = [found[2] for found in _SUBNET.finditer(text)]
        if len(subnets) != 1 or ":" in subnets[0] or _OF_ONE_NODE.search(text):
            raise ValueError(
                f"the file of {peer} does not have exactly one IPv4 range, or has more that is specific to that node"
            )
        theirs.append(IPv4Network(subnets[0]))
    if len({_SUBNET.sub("", text) for text in files.values()}) > 1 or len({each.prefixlen for each in theirs}) > 1:
        raise ValueError(f"the files of {', '.join(files)} differ in more than their ranges")
    own = IPv4Network(f"{last}/{theirs[0].prefixlen}", strict=False)
    if own in theirs:
        raise ValueError(f"another node has the range {own}")
    return own
