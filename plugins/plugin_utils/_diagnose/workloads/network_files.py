"""Find what is wrong with the CNI file that the runtime of a node uses. Pure."""

from __future__ import annotations

import difflib
import json
import re
import shlex
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import IPv4Interface

from ..._inspect.addons.addon_facts import AddonFacts, ApiObject, dig
from ..._inspect.records import FileFact
from ...model import Cluster, Node, once
from ..common.object_edits import changed_lines
from ..common.recent import DAY
from .answers import failed_requests
from .pod_needs import REFERENCE_PLUGINS, has_usual_places
from .workloads import DAEMONSETS

__all__ = ["OF_ONE_MACHINE", "FileFault", "file_fault", "is_suspect", "removed_plugin"]

# The type in a CNI file -> a word in the name or the image of what the plugin needs on each node.
_AGENTS = {
    "flannel": "flannel",
    "calico": "calico",
    "cilium-cni": "cilium",
    "weave-net": "weave",
    "antrea": "antrea",
    "kube-ovn": "ovn",
    "multus": "multus",
    "multus-shim": "multus",
}
OF_ONE_MACHINE = re.compile("podman|crio|nerdctl|containerd|loopback")
_OF_ONE_NODE = ("gateway", "gw", "rangeStart", "rangeEnd", "nodename", "master", "device")


@dataclass(frozen=True)
class FileFault:
    """What is wrong with the first CNI file."""

    path: str
    what: str
    advice: str
    # The right content, or "" if the file has to go.
    content: str = ""
    diff: tuple[str, ...] = ()
    is_repairable: bool = True
    code: str = "network.config_wrong"

    @property
    def command(self) -> str:
        """Return the command with which an operator would begin."""
        return shlex.join(("vi", self.path) if self.content else ("mv", self.path, "/root/"))


def _values(text: str, key: str) -> list[str]:
    """Return the values of a key at any depth. The text need not be valid JSON."""
    return re.findall(rf'"{key}"\s*:\s*"([^"]*)"', text)


def _form(text: str) -> object:
    """Return what a runtime reads in the text, for comparison. A single plugin counts as a list of one."""
    try:
        data = json.loads(text)
    except ValueError:
        return text
    return dig(data, "name"), dig(data, "cniVersion"), dig(data, "plugins") or [data]


@once
def _cut_off(cluster: Cluster) -> set[str]:
    return {host for each in failed_requests(cluster) for host in (each.host, each.destination_host)}


def _fails(node: Node, cluster: Cluster) -> bool:
    """Tell whether a pod that was set up with the present file may have failed."""
    if node.kubelet is None:
        return False
    needs, canary = node.kubelet.needs, cluster.pod_canaries.get(node.name)
    is_unusable = bool(needs.network_config) and (not needs.network or bool(needs.missing_plugins))
    is_cut_off = node.name in _cut_off(cluster) and bool(
        node.addons.cni_pods if node.addons else not needs.pods.unused_network
    )
    return bool(needs.stuck or is_unusable or is_cut_off or (canary and canary.not_started))


@once
def _networks(cluster: Cluster) -> set[str]:
    return {n.kubelet.needs.network for n in cluster.nodes if n.kubelet is not None} - {""}


def is_suspect(node: Node, cluster: Cluster) -> bool:
    """Tell whether the node's CNI files are worth reading. Pods of plugins rewrite theirs at each start."""
    if node.kubelet is None or not node.kubelet.needs.network_config:
        return False
    needs = node.kubelet.needs
    is_new = bool(needs.pods.unused_network) or len(_networks(cluster)) > 1
    return (_fails(node, cluster) or (is_new and set(needs.plugins) <= REFERENCE_PLUGINS)) and has_usual_places(node)


def removed_plugin(node: Node, listed: AddonFacts | None) -> FileFault | None:
    """Return the fault if pods get no network from a plugin that has neither a DaemonSet nor a unit."""
    own, stuck = node.addons, node.kubelet.needs.stuck if node.kubelet else ()
    if own is None or not own.cni_files or listed is None or DAEMONSETS not in listed.objects:
        return None
    pods = [(each["metadata"]["name"], each["spec"]["template"]["spec"]) for each in listed.objects[DAEMONSETS]]
    running = str([own.cni_units, *((name, [each["image"] for each in pod["containers"]]) for name, pod in pods)])

    def absent(file: FileFact) -> str:
        agents = (_AGENTS[each] for each in _values(file.content, "type") if each in _AGENTS)
        return next((each for each in agents if each not in running), "")

    first, *later = own.cni_files
    if not (name := absent(first)) or not (said := [each for each in stuck if name in each.lower()]):
        return None
    heirs = [each.path for each in later[:1] if _is_usable(each) and not absent(each)]
    advice = f"install {name} again, or move this file away and install another network plugin"
    advice = f"move this file away, so that {heirs[0]} is used" if heirs else advice
    what = f"belongs to {name}, which is no longer installed"
    evidence = (f"no DaemonSet runs {name}", said[0])
    return FileFault(first.path, what, advice, "", evidence, bool(heirs), "network.plugin_removed")


def _is_usable(file: FileFact) -> bool:
    return not isinstance(_form(file.content), str) and not OF_ONE_MACHINE.search(file.path)


def file_fault(node: Node, cluster: Cluster) -> FileFault | None:
    """Return the fault of the node's first CNI file, or None."""
    own = node.addons
    if own is None or not own.cni_files or not is_suspect(node, cluster):
        return None
    first, *later = own.cni_files
    right = _with_own_subnet(first.content, own)
    has_failed = _fails(node, cluster) and cluster.now.timestamp() - first.mtime < DAY
    for source, text in _references(node, cluster):
        if _form(text) == _form(first.content):
            break
        is_foreign = _values(first.content, "name")[:1] != _values(text, "name")[:1]
        # Other nodes have routes to the subnets of the earlier pods. A second subnet, as for dual stack, is no fault.
        is_elsewhere = not set(_values(text, "subnet")) <= set(_values(first.content, "subnet"))
        is_wrong = has_failed or right != first.content or ((is_foreign or is_elsewhere) and text == own.cni_used)
        # The pod of a plugin puts its file first on purpose.
        is_stray = not _AGENTS.keys() & _values(first.content, "type") or (has_failed and len(_networks(cluster)) > 1)
        chained = [] if is_foreign else _chained(first.content, text)
        if (
            later
            and is_wrong
            and is_stray
            and not chained
            and _is_usable(later[0])
            and _form(later[0].content) == _form(text)
        ):
            return FileFault(first.path, f"shadows {later[0].path}, the network of {source}", "move this file away")
        is_alike = not is_foreign or _values(first.content, "type") == _values(text, "type")
        if (
            has_failed
            and is_alike
            and first.state == "ok"
            and right == first.content
            and first.path.endswith(".conflist")
        ):
            return _changed(first, source, text, node)
    if right == first.content:
        return None
    given, bridged = (", ".join(_values(each, "subnet")) for each in (first.content, right))
    return _corrected(first, f"hands out the subnet {given}, but the bridge of this node has {bridged}", right)


def _changed(file: FileFact, source: str, text: str, node: Node) -> FileFault | None:
    """Return the fault of a file that differs from a working text. A plugin that was added to its chain always stays.

    Without that plugin, pods would start outside the mesh, or without their policies or limits.
    """
    chained = _chained(file.content, text)
    if chained and not _plugins(file.content):
        advice = f"correct its syntax, and keep the plugin {chained[0]}"
        return FileFault(file.path, "is not valid JSON", advice, file.content, is_repairable=False)
    if chained:
        data, indent = json.loads(text), re.search(r"\n([ \t]+)", file.content)
        data["plugins"] = [*_plugins(text), *(each for each in _plugins(file.content) if each["type"] in chained)]
        text = json.dumps(data, indent=indent[1] if indent else None) + "\n"
    if _form(text) != _form(file.content):
        return _corrected(file, f"was changed, and differs from the configuration of {source}", text)
    errors = node.kubelet.needs.stuck if node.kubelet else ()
    for name, said in ((name, said) for name in chained for said in errors if name in said):
        advice = f"repair {name} on this node; if it is not wanted, take it out of this file yourself"
        return FileFault(file.path, f"chains the plugin {name}, which fails", advice, text, (said,), False)
    return None


def _chained(text: str, reference: str) -> list[str]:
    """Return the plugins after the first that the reference lacks, except for misspellings of the reference's own."""
    own = [each["type"] for each in _plugins(text)] or _values(text, "type")
    known = set(_values(reference, "type")) if _plugins(reference) else set(own)
    absent = known - set(_values(text, "type"))
    return [each for each in own[1:] if each not in known and not difflib.get_close_matches(each, absent, 1, 0.75)]


def _plugins(text: str) -> list[ApiObject]:
    """Return the plugins of a configuration; none if it cannot be read."""
    form = _form(text)
    listed = form[2] if isinstance(form, tuple) and isinstance(form[2], list) else ()
    return [each for each in listed if isinstance(each, dict) and isinstance(each.get("type"), str)]


def _corrected(file: FileFact, what: str, text: str) -> FileFault:
    return FileFault(file.path, what, "correct these lines", text, tuple(changed_lines(file.content, text)))


def _with_own_subnet(text: str, own: AddonFacts) -> str:
    """Return the configuration with the IPv4 subnet of its bridge, if the bridge has an address."""
    subnets = [each for each in _values(text, "subnet") if ":" not in each]
    address = own.bridges.get("".join(_values(text, "bridge")) or "cni0")
    if len(subnets) != 1 or not address or "bridge" not in _values(text, "type") or _values(text, "gateway"):
        return text
    network = IPv4Interface(address).network
    with suppress(ValueError):
        if IPv4Interface(subnets[0]).network == network:
            return text
    return text.replace(f'"{subnets[0]}"', f'"{network}"')


def _references(node: Node, cluster: Cluster) -> Iterator[tuple[str, str]]:
    """Yield the source and the text of configurations that have worked: that of earlier pods, then that of a peer."""
    own = node.addons or AddonFacts()
    if own.cni_used.strip():
        yield "earlier pods", own.cni_used
    for peer in (each for each in cluster.nodes if each.name != node.name):
        file = next(iter(peer.addons.cni_files), None) if peer.addons else None
        if file and _is_usable(file) and file.mtime < own.cni_files[0].mtime:
            text = _with_own_subnet(file.content, own)
            is_adapted = set(_values(text, "subnet")).isdisjoint(_values(file.content, "subnet"))
            if is_adapted and not any(_values(text, key) for key in _OF_ONE_NODE):
                yield peer.name, text
                return
