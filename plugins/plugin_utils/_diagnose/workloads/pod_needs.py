"""What a healthy kubelet lacks to start its pods. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable
from dataclasses import replace

from ..._inspect.kubelet.kubelet import KubeletFacts
from ..._inspect.pods.pod_needs import NamedFile
from ..._inspect.records import FileFact
from ..._inspect.runtime.runtimes import abilities
from ...model import Cluster, Node, facts_of, once
from ..common.failure_rules import cleaned, search, table
from ..common.file_problems import FILE_PROBLEMS
from ..common.named import values_of
from .addons import system_workloads
from .pods import essential_errors, pods_of
from .roles import role_of, workload_of

__all__ = [
    "REFERENCE_PLUGINS",
    "RESOLVER_UNIT",
    "damaged_units",
    "donors",
    "has_network_pods",
    "has_usual_places",
    "image_donors",
    "is_local_unit",
    "kubelet_says",
    "misplaced_plugins",
    "missing_files",
    "missing_images",
    "pull_errors",
    "resolver_stopped",
]

RESOLVER_UNIT = "systemd-resolved"
_DROP_INS = "/etc/containerd/conf.d/*.toml"  # which a new containerd names by default
_ASKED = 5  # nodes that are asked for a file
_EMPTY = ("--token-auth-file", "--authorization-policy-file", "--cloud-config")  # flags whose files may be empty
# The programs of github.com/containernetworking/plugins, which are the same on all nodes of one architecture.
REFERENCE_PLUGINS = frozenset(
    (
        *("bandwidth", "bridge", "dhcp", "dummy", "firewall", "host-device", "host-local", "ipvlan", "loopback"),
        *("macvlan", "portmap", "ptp", "sbr", "static", "tap", "tuning", "vlan", "vrf"),
    )
)
_WRITTEN_BY_PODS = re.compile("calico|canal|cilium|flannel|antrea|kuberouter|kindnet")  # by the name of the file


def donors(node: Node, nodes: Iterable[Node]) -> list[str]:
    """Return the names of the nodes to copy a file of the kubelet from, without those of another cluster."""
    own = set(node.kubelet.ca_public if node.kubelet is not None else ())

    def is_foreign(other: KubeletFacts) -> bool:
        return bool(own and other.ca_public) and own.isdisjoint(other.ca_public)

    return _nearest(node, (n for n in nodes if n.kubelet is not None and not is_foreign(n.kubelet)))


def _nearest(node: Node, nodes: Iterable[Node]) -> list[str]:
    """Return the names of a few reachable peers within --limit, those with the node's role first."""
    found = [n for n in nodes if n.reachable and n.name != node.name and not n.outside]
    return [n.name for n in sorted(found, key=lambda n: n.is_master != node.is_master)][:_ASKED]


def image_donors(node: Node, cluster: Cluster) -> list[str]:
    """Return the peers to copy an image from: those with the same container runtime, if it can export images."""
    kind = node.runtime.kind if node.runtime is not None else ""
    same = (n for n in cluster.nodes if n.runtime is not None and n.runtime.kind == kind and n.runtime.answers)
    return _nearest(node, same) if abilities(kind).handles_images else []


def kubelet_says(node: Node, component: str) -> tuple[str, ...]:
    """Return as evidence the kubelet's last error about the component's static pod, if any."""
    said = node.kubelet.needs.error_of(component) if node.kubelet is not None else ""
    return (f"the kubelet: {cleaned(said)}",) if said else ()


def pull_errors(node: Node, cluster: Cluster, *, only_vital: bool = False) -> tuple[str, ...]:
    """Return why a canary or an add-on of kube-system does not start on the node. An image may be the reason."""
    canary = cluster.pod_canaries.get(node.name)
    vital = (*essential_errors(node, cluster), *([canary.not_started] if canary and canary.not_started else []))
    idle = {f"kube-system/{w.name}" for w in system_workloads(cluster) if not w.ready or w.kind == "DaemonSet"}
    pods = pods_of(node)
    down = {pod.name for pod in pods.waiting if workload_of(pod) in idle and role_of(workload_of(pod))}
    others = (each.said for each in pods.failing if each.step == "image" and each.pod in down and not only_vital)
    return tuple(dict.fromkeys((*vital, *others)))


def missing_images(node: Node, cluster: Cluster, *, only_vital: bool = False) -> tuple[str, ...]:
    """Return the images that cannot be pulled. Ignore log lines about a version that the manifest no longer names.

    only_vital: leave out the add-ons without which pods still work.
    """
    kubelet = facts_of(node, KubeletFacts)
    named = [pod.image.rpartition("/")[2] for pod in kubelet.pods]

    def is_obsolete(line: str) -> bool:
        failed = re.findall(table()["container_named"].pattern, line)
        versions = [each.rpartition(":")[2] for each in named if failed == [re.split("[:@]", each)[0]] and ":" in each]
        return bool(versions) and not any(re.search(rf":{re.escape(each)}(?![\w.-])", line) for each in versions)

    errors = tuple(line for line in kubelet.needs.errors if not is_obsolete(line))
    return replace(kubelet.needs, errors=(*errors, *pull_errors(node, cluster, only_vital=only_vital))).missing_images


def resolver_stopped(node: Node) -> bool:
    """Return whether the kubelet's resolvConf is missing because systemd-resolved is stopped and should run.

    Whoever disabled it and wrote name servers into /etc/resolv.conf wants it to stay off.
    """
    needs = node.kubelet.needs if node.kubelet is not None else None
    unit = node.host.unit(RESOLVER_UNIT) if node.host is not None else None
    if needs is None or unit is None or unit.load != "loaded" or unit.active not in ("inactive", "failed"):
        return False
    if unit.enabled == "disabled" and needs.resolver_instead:
        return False
    return needs.resolver_state in ("missing", "dangling") and any(
        "/run/systemd/resolve/" in path for path in (needs.resolver, needs.resolver_link)
    )


def missing_files(node: Node, cluster: Cluster) -> tuple[NamedFile, ...]:
    """Return the missing or damaged files that the node's components must read. Layer pki checks a master's CAs."""
    of_pki = {c.path for c in node.pki.certs if c.kind == "ca"} if node.is_master and node.pki is not None else set()
    named = (each for each in (node.kubelet.needs.files if node.kubelet else ()) if each.file.path not in of_pki)
    files = (replace(each, file=_judged(each.file, node, cluster)) for each in named)
    return tuple(
        f for f in files if f.file.state in FILE_PROBLEMS and (f.file.state != "empty" or f.flag not in _EMPTY)
    )


def damaged_units(node: Node, cluster: Cluster) -> tuple[FileFact, ...]:
    """Return the damaged unit files of the kubelet and the runtime. An empty one in /etc may turn a unit off."""
    files = (_judged(file, node, cluster) for file in (node.kubelet.needs.unit_files if node.kubelet else ()))
    return tuple(
        file
        for file in files
        if file.state in ("nul", "torn") or (file.state == "empty" and not _is_turned_off(file.path, cluster))
    )


def _is_turned_off(path: str, cluster: Cluster) -> bool:
    """Return whether the unit file may be empty on purpose: it is an administrator's, and whole on no node."""
    return is_local_unit(path) and not path.endswith(".env") and path not in _whole_files(cluster)


def is_local_unit(path: str) -> bool:
    """Return whether the unit file is an administrator's, perhaps for this node only, rather than a package's."""
    return path.startswith(("/etc/", "/run/")) and not path.endswith("/10-kubeadm.conf")


def _judged(file: FileFact, node: Node, cluster: Cluster) -> FileFact:
    """Return the file with the state "unparsable" or "torn" if its content shows such damage.

    A file is torn if it ends in the middle of a line after which the files of all peers go on. A last line that is only
    shorter may have the node's own name or address.
    """
    kubelet = facts_of(node, KubeletFacts)
    if kubelet.ca is not None and (kubelet.ca.path, kubelet.ca.state) == (file.path, "unparsable"):
        return replace(file, state="unparsable")
    *whole, last = kubelet.needs.lines.get(file.path, (0,))
    others = _whole_files(cluster).get(file.path, ()) if whole and last and file.state == "ok" else ()
    is_cut = all(
        len(each) > len(whole) + 2 and list(each[: len(whole)]) == whole and each[len(whole)] > last for each in others
    )
    return replace(file, state="torn") if others and is_cut else file


@once
def _whole_files(cluster: Cluster) -> dict[str, set[tuple[int, ...]]]:
    """Map each path to its line lengths on the nodes where the file ends with a newline."""
    found: dict[str, set[tuple[int, ...]]] = {}
    for kubelet in (n.kubelet for n in cluster.nodes if n.kubelet is not None):
        for path, lengths in kubelet.needs.lines.items():
            if len(lengths) > 1 and not lengths[-1]:
                found.setdefault(path, set()).add(lengths)
    return found


@once
def has_network_pods(cluster: Cluster) -> bool:
    """Return whether pods install the network plugin, according to the CNI configuration of any node."""
    needs = (n.kubelet.needs for n in cluster.nodes if n.kubelet is not None)
    return any(_WRITTEN_BY_PODS.search(each.network_config) or set(each.plugins) - REFERENCE_PLUGINS for each in needs)


def has_usual_places(node: Node, settings: str = "conf_dir") -> bool:
    """Return whether these CNI settings of the runtime have their default paths."""
    runtime = node.runtime
    if runtime is None or not abilities(runtime.kind).tells_cni_paths or runtime.shim or runtime.config_secret:
        return False
    content = runtime.config.content if runtime.config is not None else ""
    paths = {each.rstrip("/") for each in values_of(content, settings)}
    imports_others = runtime.imports_network or not set(values_of(content, "imports")) <= {_DROP_INS}
    return not imports_others and paths <= {"/etc/cni/net.d", "/opt/cni/bin"}


def misplaced_plugins(node: Node) -> tuple[list[str], str]:
    """Return the paths of needed CNI programs that are not where the runtime looks, and the runtime's directory.

    Debian's containerd looks in /usr/lib/cni even without a setting, so its error counts first.
    """
    needs = facts_of(node, KubeletFacts).needs
    errors = filter(None, (search(each, "pod_node_plugin") for each in needs.stuck))
    places = next((each["places"].split() for each in errors if each["places"]), [])
    if not places and has_usual_places(node) and node.runtime and node.runtime.config:
        configured = [each.rstrip("/") for each in values_of(node.runtime.config.content, "bin_dir bin_dirs")]
        places = configured if set(configured) <= dict(needs.programs).keys() else []
    seen = {name for place, names in needs.programs if place in places for name in names}
    paths = {name: f"{place}/{name}" for place, names in reversed(needs.programs) for name in names if name not in seen}
    return ([paths[name] for name in needs.plugins if name in paths], places[0]) if places else ([], "")
