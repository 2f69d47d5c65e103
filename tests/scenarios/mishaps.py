"""Ways to break the data plane, drawn from a seed and from what a cluster has. They know nothing of the product.

Each function reads what exists on a node or in the API, picks one thing, and removes, changes or overrides it.
"""

from __future__ import annotations

import json
import random
import re
from collections.abc import Callable
from dataclasses import dataclass
from ipaddress import ip_network
from shlex import quote
from typing import Any

__all__ = ["KINDS", "Mishap", "Scene"]

_K = "kubectl -n kube-system"


@dataclass(frozen=True)
class Mishap:
    """One change. A finding names it if its text matches all of `names`."""

    says: str
    node: str
    script: str
    names: tuple[str, ...]


@dataclass(frozen=True)
class Scene:
    """A healthy cluster of m1 and w1, the node to change, and the dice."""

    ask: Callable[[str, str], str]
    node: str
    chance: random.Random

    def read(self, command: str) -> Any:
        """Return the JSON that a command prints on the node."""
        return json.loads(self.ask(self.node, command))

    def get(self, what: str) -> Any:
        """Return an object of the API."""
        return json.loads(self.ask("m1", f"{_K} get -o json {what}"))

    def pods_of(self, node: str) -> str:
        """Return the range of a node's pod addresses."""
        return json.loads(self.ask(node, "ip -j -4 route show dev cni0"))[0]["dst"]

    def one_of(self, commands: dict[str, tuple[str, ...]]) -> Mishap:
        """Pick one of these commands for the node. The values are what a finding must name, besides the node."""
        command = self.chance.choice(list(commands))
        return Mishap(f"{self.node}: {command}", self.node, command, (*commands[command], rf"\b{self.node}\b"))

    def misspelt(self, word: str) -> str:
        """Return the word with one of its letters or digits doubled."""
        at = self.chance.choice([at for at, letter in enumerate(word) if letter.isalnum()])
        return word[: at + 1] + word[at:]


def _route(scene: Scene) -> Mishap:
    pods = {scene.pods_of(node) for node in ("m1", "w1")}
    routes = scene.read("ip -j route")
    net = scene.chance.choice([route["dst"] for route in routes if route["dst"] in pods])
    nobody = next(route["gateway"] for route in routes if "gateway" in route).rpartition(".")[0] + ".99"
    half = str(next(ip_network(net).subnets()))
    return scene.one_of(
        {
            f"ip route del {net}": ("route", net),
            f"ip route replace {net} via {nobody}": ("route", nobody),
            f"ip route add blackhole {half}": ("blackhole", half),
            f"ip rule add to {net} prohibit pref 100": ("rule", "prohibit"),
        }
    )


def _rule(scene: Scene) -> Mishap:
    net = scene.pods_of(scene.chance.choice(("m1", "w1")))
    dns = scene.get("service kube-dns")["spec"]["clusterIP"]
    target = scene.chance.choice(("DROP", "REJECT"))
    table = "table inet hardening { chain forward { type filter hook forward priority -5; policy drop; }; }"
    return scene.one_of(
        {
            f"iptables -I FORWARD -s {net} -j {target}": ("FORWARD", net, target),
            f"iptables -I FORWARD -p udp --dport 53 -j {target}": ("dport 53", target),
            f"iptables -t raw -I PREROUTING -d {dns} -j DROP": ("PREROUTING", dns, "DROP"),
            f"iptables -t mangle -I POSTROUTING -d {net} -j DROP": ("POSTROUTING", net, "DROP"),
            f"iptables -t nat -I PREROUTING -s {scene.pods_of(scene.node)} -j ACCEPT": ("PREROUTING", "ACCEPT"),
            "iptables -P FORWARD DROP": ("FORWARD", "policy|-P ", "DROP"),
            **({f"nft {quote(table)}": ("hardening", "drop")} if scene.ask(scene.node, "command -v nft || :") else {}),
        }
    )


def _sysctl(scene: Scene) -> Mishap:
    shown = scene.ask(scene.node, "cd /proc/sys && grep -H . net/ipv4/ip_forward net/ipv4/conf/[ace]*/forwarding")
    shown += scene.ask(scene.node, "cd /proc/sys && grep -H . net/bridge/bridge-nf-call-iptables")
    values = dict(line.split(":") for line in shown.split())
    # The kernel keeps conf/all/forwarding and ip_forward as one value.
    names = {key: "ip_forward|all.forwarding" if "/all/" in key else key.replace("/", ".") for key in values}
    return scene.one_of({f"echo {1 - int(value)} >/proc/sys/{key}": (names[key],) for key, value in values.items()})


def _interface(scene: Scene) -> Mishap:
    bridge = next(link for link in scene.read("ip -j addr show type bridge") if link.get("ifname"))
    name, address = bridge["ifname"], "{local}/{prefixlen}".format(**bridge["addr_info"][0])
    return scene.one_of(
        {
            f"ip link set {name} down": (name, "down"),
            f"ip link set {name} arp off": (name, "arp"),
            f"ip link del {name}": (f"{name}|bridge", "missing|exist|no bridge|attached|port of"),
            f"ip addr del {address} dev {name}": (name, "address"),
        }
    )


def _cni_file(scene: Scene) -> Mishap:
    path = scene.ask(scene.node, "ls /etc/cni/net.d/*").split()[0]
    folder, _, file = path.rpartition("/")
    plugin = scene.chance.choice(scene.read(f"cat {path}")["plugins"])["type"]
    elsewhere, wrong = f"s#{scene.pods_of(scene.node)}#10.88.0.0/16#", scene.misspelt(plugin)
    return scene.one_of(
        {
            f"rm {path}": (folder,),
            f"truncate -s 90 {path}": (file,),
            f"sed -i '{elsewhere}' {path}": (file, "10.88.0"),
            f"""sed -i 's/"type": "{plugin}"/"type": "{wrong}"/' {path}""": (file, wrong),
            f"sed '{elsewhere}; s/cni0/cni1/' {path} >{folder}/05-podman.conflist": ("05-podman",),
        }
    )


def _config_map(scene: Scene) -> Mishap:
    name, key, label = scene.chance.choice(
        (("coredns", "Corefile", "kube-dns"), ("kube-proxy", "kubeconfig.conf", "kube-proxy"))
    )
    text = scene.get(f"configmap {name}")["data"][key]
    word = scene.chance.choice(list(re.finditer(r"[a-z][a-z.]{3,}(?![a-zA-Z.:-])", text)))
    wrong = scene.misspelt(word[0])
    patch = json.dumps({"data": {key: text[: word.start()] + wrong + text[word.end() :]}})
    script = f"{_K} patch configmap {name} -p {quote(patch)} && {_K} delete pod -l k8s-app={label} --grace-period=1"
    return Mishap(f"ConfigMap {name}: {wrong} for {word[0]}", "m1", script, (f"{key}|ConfigMap", name, wrong))


def _service(scene: Scene) -> Mishap:
    label, value = scene.chance.choice(list(scene.get("service kube-dns")["spec"]["selector"].items()))
    edits = ((f"selector/{label}", scene.misspelt(value)), ("ports/0/targetPort", 5353), ("ports/0/port", 1053))
    field, wrong = scene.chance.choice(edits)
    patch = json.dumps([{"op": "replace", "path": f"/spec/{field}", "value": wrong}])
    script = f"{_K} patch service kube-dns --type json -p {quote(patch)}"
    return Mishap(f"Service kube-dns: {field} is {wrong}", "m1", script, ("Service", "kube-dns", str(wrong)))


def _taint(scene: Scene) -> Mishap:
    key = scene.chance.choice(("maintenance", "example.com/upgrade", "node.cloudprovider.kubernetes.io/uninitialized"))
    commands = [(f"taint node w1 {key}=true:{effect}", key) for effect in ("NoSchedule", "NoExecute")]
    command, name = scene.chance.choice([*commands, ("cordon w1", "cordon")])
    return Mishap(command, "m1", f"kubectl {command}", (name, "w1"))


KINDS = (_taint, _route, _rule, _sysctl, _interface, _cni_file, _config_map, _service)
