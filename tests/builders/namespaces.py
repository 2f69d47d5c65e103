"""Two nodes with two pods each, in network namespaces that have no way out. Needs root."""

from __future__ import annotations

import ctypes
import errno
import os
import select
import socket
import subprocess
from collections.abc import Collection, Iterable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.trip import World
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.packets import (
    Dumps,
    parse,
    read_kernel,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe

from .sh_files import sh_text

__all__ = ["CONNECTIONS", "Network"]

CONNECTIONS = (
    Connection("b", "pod", "pod", "10.244.1.2", 80, to_host="a", source="10.244.2.2"),
    Connection("a", "pod", "pod", "10.244.2.2", 80, to_host="b", source="10.244.1.2"),
    Connection("b", "pod", "service", "10.96.0.1", 443, source="10.244.2.2"),
    Connection("b", "pod", "service", "10.96.0.10", 53, source="10.244.2.2"),
    Connection("a", "pod", "service", "10.96.0.10", 53, source="10.244.1.3"),
    Connection("b", "kube-apiserver", "webhook", "10.96.0.10", 53),
    Connection("b", "kubelet", "apiserver", "10.0.0.1", 6443, to_host="a"),
)
# N is the number of the node, O that of the other one.
_NODE = """
mkdir -p /run/etc/cni/net.d
echo '"bridge": "cni0", "subnet": "10.244.'$N'.0/24"' >/run/etc/cni/net.d/a.conflist
echo 1 >/proc/sys/net/ipv4/ip_forward
printf '%s\\n' 'link set lo up' 'link set eth0 up' "addr add 10.0.0.$N/24 dev eth0" 'route add default via 10.0.0.254' \
  "link add cni0 address 02:00:00:00:01:0$N up type bridge" "addr add 10.244.$N.1/24 dev cni0" \
  "route add 10.244.$O.0/24 via 10.0.0.$O" | ip -batch -
for p in 2 3; do
  ip netns add 10.244.$N.$p
  ip link add veth$p up master cni0 type veth peer eth0 netns 10.244.$N.$p
  printf '%s\\n' 'link set eth0 up' "addr add 10.244.$N.$p/24 dev eth0" "route add default via 10.244.$N.1" |
    ip -n 10.244.$N.$p -batch -
done
echo '*filter
:KUBE-FORWARD -
-A FORWARD -j KUBE-FORWARD
-A KUBE-FORWARD -m conntrack --ctstate INVALID -j DROP
-A KUBE-FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
COMMIT
*nat
:KUBE-SERVICES -
:KUBE-API -
:KUBE-DNS -
:KUBE-POSTROUTING -
-A PREROUTING -j KUBE-SERVICES
-A OUTPUT -j KUBE-SERVICES
-A POSTROUTING -j KUBE-POSTROUTING
-A KUBE-SERVICES -d 10.96.0.1 -p tcp --dport 443 -j KUBE-API
-A KUBE-SERVICES -d 10.96.0.10 -p tcp --dport 53 -j KUBE-DNS
-A KUBE-API -p tcp -j DNAT --to-destination 10.0.0.1:6443
-A KUBE-DNS ! -s 10.244.0.0/16 -j MARK --or-mark 0x4000
-A KUBE-DNS -p tcp -j DNAT --to-destination 10.244.1.2:80
-A KUBE-POSTROUTING -m mark ! --mark 0x4000/0x4000 -j RETURN
-A KUBE-POSTROUTING -j MARK --xor-mark 0x4000
-A KUBE-POSTROUTING -j MASQUERADE
COMMIT' | iptables-restore
"""
_PROBE = """
KR_EDGE=edge KUBELET_TEXT= PATH=/run/bin:$PATH
kr_pick() { KR_PICK=${3:+/run$3}; }
kr_boot_lines() { :; }
kr_limit() { shift; "$@"; }
kr_have() { [ "$1" != gzip ] && [ ! -e "/run/without/$1" ] && command -v "$1" >/dev/null; }
kr_session() { echo 192.0.2.9 50000 10.0.0.$N 22; }
echo @kuberevive 2 edge; echo edge section packets; kr_section_packets; echo edge done
"""
_STEP = """
kr_limit() { shift; "$@"; }
kr_journal() { :; }
kr_did() { echo "$1"; }
kr_fail() { echo "$1" >&2; exit 1; }
kr_note() { kr_fail "$1"; }
KR_ARG_MAKE=$1 KR_ARG_TAKE_BACK=$2 NL='
'
"""


class Network:
    """The nodes a and b. Each lives as long as a process that waits for the end of its input."""

    def __init__(self, stack: ExitStack) -> None:
        self._pids, self._stack = {}, stack
        for host in "ab":
            command = ["unshare", "--net", "--mount", "sh", "-c", "mount -t tmpfs none /run && echo && exec cat"]
            holder = stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
            assert holder.stdout is not None
            assert holder.stdout.readline()
            self._pids[host] = holder.pid
        self.sh("a", f"ip link add eth0 type veth peer eth0 netns {self._pids['b']}")
        for host in "ab":
            self.sh(host, f"set -e; {_NODE}")
        for host, pod, port in (("a", "", 6443), ("a", "10.244.1.2", 80), ("b", "10.244.2.2", 80)):
            self.listen(host, pod, port)

    def listen(self, host: str, pod: str, port: int) -> None:
        """Accept connections of both IP versions on a node, or in its pod with that IPv4 address."""
        server = self._stack.enter_context(self._socket(host, pod, socket.AF_INET6))
        server.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
        server.bind(("", port))
        server.listen(1000)

    def sh(self, host: str, script: str, *args: str) -> str:
        """Run a script on a node, and return its output."""
        numbers = "N=1 O=2" if host == "a" else "N=2 O=1"
        command = ["nsenter", "-t", str(self._pids[host]), "-n", "-m", "sh", "-c", f"{numbers}\n{script}", "sh", *args]
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr
        return done.stdout

    def run_as(self, host: str, name: str, *wrapper: str) -> None:
        """Keep a process with this name on a node, as a pod in the node's network does."""
        self.sh(host, f"cp /bin/cat /run/{name}")
        command = ["nsenter", "-t", str(self._pids[host]), "-n", "-m", *wrapper, f"/run/{name}"]
        agent = self._stack.enter_context(subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        os.write(agent.stdin.fileno(), b"\n")
        assert agent.stdout.readline()

    def change(self, host: str, make: str = "", take_back: str = "") -> str:
        """Run the repair's script, and return what it did."""
        return self.sh(host, _STEP + sh_text("kernel_undo.sh") + sh_text("packet_path.sh"), make, take_back)

    def dumps(self, host: str) -> Dumps:
        """Dump a node. It has the programs in its /run/bin, and lacks those in its /run/without."""
        script = "".join(map(sh_text, ("probe_lib.sh", "settings.sh", "packets.sh"))) + _PROBE
        return parse(read_probe(self.sh(host, script)).sections["packets"])

    def world(self) -> World:
        """Dump both nodes."""
        kernels = {host: read_kernel(self.dumps(host)) for host in "ab"}
        pods = {each.source: each.host for each in CONNECTIONS if each.source}
        nodes = {"10.0.0.1": "a", "10.0.0.2": "b"}
        return World(kernels, nodes, pods, ("10.244.0.0/16",), ("10.96.0.0/12",), api_ports=("6443",))

    def connects(self, connection: Connection, seconds: float) -> bool:
        """Tell whether the kernel makes the connection in time."""
        with self._socket(connection.host, connection.source) as client:
            client.settimeout(seconds)
            return client.connect_ex((connection.address, connection.port)) == 0

    def reached(self, connections: Iterable[Connection], awaited: Collection[Connection] = ()) -> set[Connection]:
        """Try the connections at once, and return those that are made. Only the awaited ones get much time."""
        with ExitStack() as stack:
            waiting, made = {}, set()
            for each in connections:
                family = socket.AF_INET6 if ":" in each.address else socket.AF_INET
                client = stack.enter_context(self._socket(each.host, each.source, family))
                client.setblocking(False)
                if client.connect_ex((each.address, each.port)) in (0, errno.EINPROGRESS):
                    waiting[client] = each
            while ready := select.select([], [*waiting], [], 0.1 if made >= {*awaited} else 20)[1]:
                for client in ready:
                    each = waiting.pop(client)
                    made |= set() if client.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR) else {each}
            return made

    def _socket(self, host: str, pod: str, family: int = socket.AF_INET) -> socket.socket:
        def inside() -> socket.socket:
            with open(f"/proc/{self._pids[host]}/" + (f"root/run/netns/{pod}" if pod else "ns/net"), "rb") as space:
                assert ctypes.CDLL(None).setns(space.fileno(), 0) == 0
            return socket.socket(family)

        with ThreadPoolExecutor(1) as thread:
            return thread.submit(inside).result()
