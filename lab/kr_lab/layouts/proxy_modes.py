"""kubeadm with another mode of kube-proxy: nftables, or IPVS with NodeLocal DNS, which are Kubespray's defaults."""

from __future__ import annotations

import copy
import json
from collections.abc import Sequence
from typing import Any

import yaml

from kr_lab.build import Profile, ensure_program
from kr_lab.cluster import kubectl
from kr_lab.layouts import node_cache, stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.node import node_sh
from kr_lab.state import Lab, Node

__all__ = ["IPVS", "NFTABLES"]

_TOOLS = "proxytools-1"
_MODULES = ("ip_vs", "ip_vs_rr", "ip_vs_wrr", "ip_vs_sh", "nf_conntrack")
# kube-proxy in IPVS mode leaves the rules of the iptables mode in place. The kubelet writes its own rules again.
_FLUSH = "for table in nat filter mangle; do iptables -t $table -F; iptables -t $table -X; done"


def _import_image(profile: Profile, lab: Lab) -> None:
    """Replace the image of kube-proxy by one with ipset, nft and modprobe, which no other lab has to load."""
    recipes = (f"kubernetes-{profile.kubernetes}", "xtables-1.8.9", _TOOLS)
    stored.import_image(lab, "kube-proxy", f"registry.k8s.io/kube-proxy:v{profile.kubernetes}", recipes)


def _reshape_ipvs(profile: Profile, lab: Lab) -> None:
    _import_image(profile, lab)
    node_cache.reshape(profile, lab)
    for node in lab.virtual_nodes:
        disk = Disk(lab, node)
        disk.write("/etc/modules-load.d/kube_proxy-ipvs.conf", "".join(f"{name}\n" for name in _MODULES))
        disk.programs("/usr/sbin", [ensure_program(_TOOLS, "ipset")])
        disk.programs("/usr/lib/x86_64-linux-gnu", [ensure_program(_TOOLS, "libipset.so.13")])


def _store_ipvs(lab: Lab) -> None:
    _change_mode(lab, "ipvs", lab.virtual_nodes)
    node_cache.store(lab)


def _store_nftables(lab: Lab) -> None:
    _change_mode(lab, "nftables", lab.nodes)


def _change_mode(lab: Lab, mode: str, nodes: Sequence[Node]) -> None:
    """Create kube-proxy anew in this mode. A second DaemonSet keeps the iptables mode on all other nodes."""
    names = ("configmap/kube-proxy", "daemonset/kube-proxy")
    objects = json.loads(kubectl(lab, "-n", "kube-system", "get", *names, "-o", "json"))["items"]
    for found in objects:
        found["metadata"] = {key: found["metadata"][key] for key in ("name", "namespace", "labels")}
    config_map, daemonset = objects
    if others := [node for node in lab.nodes if node not in nodes]:
        objects += _in_iptables_mode(copy.deepcopy(config_map), copy.deepcopy(daemonset), others)
        _restrict(daemonset, "NotIn", others)
    settings = yaml.safe_load(config_map["data"]["config.conf"]) | {"mode": mode, "clusterCIDR": "10.244.0.0/16"}
    config_map["data"]["config.conf"] = yaml.safe_dump(settings)
    kubectl(lab, "-n", "kube-system", "delete", *names, "--cascade=foreground", timeout=400)
    for node in nodes:
        node_sh(lab, node, _FLUSH)
    kubectl(lab, "create", "-f", "-", stdin=yaml.safe_dump_all(objects))
    stored.wait_for_daemonset(lab, "kube-proxy")


def _in_iptables_mode(
    config_map: dict[str, Any], daemonset: dict[str, Any], nodes: Sequence[Node]
) -> list[dict[str, Any]]:
    """Rename these copies of kube-proxy's objects, and confine them to the nodes."""
    name = config_map["metadata"]["name"] = daemonset["metadata"]["name"] = "kube-proxy-iptables"
    template = daemonset["spec"]["template"]
    template["metadata"]["labels"]["mode"] = daemonset["spec"]["selector"]["matchLabels"]["mode"] = "iptables"
    next(volume for volume in template["spec"]["volumes"] if "configMap" in volume)["configMap"]["name"] = name
    _restrict(daemonset, "In", nodes)
    return [config_map, daemonset]


def _restrict(daemonset: dict[str, Any], operator: str, nodes: Sequence[Node]) -> None:
    term = {"key": "kubernetes.io/hostname", "operator": operator, "values": [node.name for node in nodes]}
    required = {"requiredDuringSchedulingIgnoredDuringExecution": {"nodeSelectorTerms": [{"matchExpressions": [term]}]}}
    daemonset["spec"]["template"]["spec"]["affinity"] = {"nodeAffinity": required}


IPVS = Layout(_reshape_ipvs, _store_ipvs, profile="v1.31", virtual=True)
NFTABLES = Layout(_import_image, _store_nftables, profile="v1.31", virtual=True)
