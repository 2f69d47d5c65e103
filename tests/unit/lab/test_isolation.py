"""No packet leaves a lab. A host, its node and its router are three network namespaces of this test."""

from __future__ import annotations

import subprocess
import sys

import pytest

from kr_lab.network import isolation_rules

NETWORK = """
mount -t tmpfs none /run
link() {
  ip netns add $1; ip link add $1 up type veth peer name eth0 netns $1; ip address add $2.1/24 dev $1
  ip -n $1 address add $2.2/24 dev eth0; ip -n $1 link set eth0 up; ip -n $1 route add default via $2.1
}
link node 10.77.0; link router 10.77.1
echo 1 >/proc/sys/net/ipv4/ip_forward
nft -f -
ip netns exec node "$@"
"""
CONNECT = "import errno, socket; print(errno.errorcode[socket.socket().connect_ex(('10.77.1.2', 443))])"


@pytest.mark.needs("root", "nft", "ip")
@pytest.mark.parametrize(("bridge", "error"), [("node", "ENETUNREACH"), ("another", "ECONNREFUSED")])
def test_the_host_routes_nothing_out_of_the_bridge_of_a_lab(bridge, error):
    command = ["unshare", "--net", "--mount", "sh", "-ec", NETWORK, "sh", sys.executable, "-c", CONNECT]
    rules = isolation_rules("kr-net0", bridge)
    assert subprocess.check_output(command, input=rules, text=True, timeout=60).strip() == error
