"""kubeadm with IPv4 and IPv6 for nodes, pods and services. Uses unique local addresses on the lab's own bridge."""

from __future__ import annotations

import json

from kr_lab.build import Profile
from kr_lab.cluster import kubectl
from kr_lab.layouts import stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.state import Lab, Node

__all__ = ["LAYOUT"]

_SERVICES = "10.96.0.0/12,fd77:96::/112"
_NETWORK = "/etc/cni/net.d/10-lab.conflist"


def _address(lab: Lab, node: Node) -> str:
    return f"fd77:0:0:{lab.index}::{node.ip.rpartition('.')[2]}"


def _reshape(profile: Profile, lab: Lab) -> None:
    pods = {node: f"fd77:244:{number + 1}::/64" for number, node in enumerate(lab.nodes)}
    for node in lab.nodes:
        disk = Disk(lab, node)
        commands = [
            "/sbin/sysctl -w net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.all.forwarding=1",
            f"/sbin/ip address replace {_address(lab, node)}/64 dev eth0 nodad",
            *(
                f"/sbin/ip route replace {pods[other]} via {_address(lab, other)}"
                for other in lab.nodes
                if other != node
            ),
            # Without a route, a packet to a service does not reach its rule.
            "/sbin/ip -6 route replace default dev eth0",
        ]
        disk.unit("ipv6", *(f"ExecStartPre={each}" for each in commands), "ExecStart=/bin/sleep infinity")
        disk.write("/etc/systemd/system/kubelet.service.d/30-ipv6.conf", "[Unit]\nAfter=ipv6.service\n")
        disk.substitute("/var/lib/kubelet/kubeadm-flags.env", r"(--node-ip=[\d.]+)", rf"\1,{_address(lab, node)}")
        network = json.loads(disk.read(_NETWORK))
        network["plugins"][0]["ipam"]["ranges"].append([{"subnet": pods[node]}])
        network["plugins"][0]["ipam"]["routes"].append({"dst": "::/0"})
        disk.write(_NETWORK, json.dumps(network, indent=2) + "\n")
        if node.role == "master":
            disk.set_flags("kube-apiserver", {"service-cluster-ip-range": _SERVICES})


def _store(lab: Lab) -> None:
    stored.configure(lab, networking={"dnsDomain": "cluster.local", "serviceSubnet": _SERVICES})
    spec = {"selector": {"app": "web"}, "ports": [{"port": 80, "targetPort": 8080}], "ipFamilies": ["IPv6"]}
    service = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "web6", "namespace": "shop"}, "spec": spec}
    kubectl(lab, "apply", "-f", "-", stdin=json.dumps(service))
    stored.wait_for_pods(lab)


LAYOUT = Layout(_reshape, _store)
