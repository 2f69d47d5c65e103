"""A host with a lab's rules, and a router behind it, as network namespaces of a test."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Sequence

from kr_lab.network import isolation_rules

# Prints how a connection to the router fails. Nothing listens there.
CONNECT = "import errno, socket; print(errno.errorcode[socket.socket().connect_ex(('10.77.200.2', 443))])"
# The bridge that the rules name, and the error then. Without a rule, the router itself refuses.
OUTCOMES = (("node", "ENETUNREACH"), ("another", "ECONNREFUSED"))

_HOST = """
mkdir -p /run/netns; mount -t tmpfs none /run/netns
link() {
  ip netns add $1; ip link add $1 up type veth peer name eth0 netns $1; ip address add $2.1/24 dev $1
  ip -n $1 address add $2.2/24 dev eth0; ip -n $1 link set eth0 up; ip -n $1 route add default via $2.1
}
link router 10.77.200
echo 1 >/proc/sys/net/ipv4/ip_forward
nft -f -
"""


def on_a_host(bridge: str, script: str, arguments: Sequence[str]) -> str:
    """Run sh on a new host whose rules isolate that bridge, and return its output.

    The script makes the link `node`. $outside is the network namespace of the test itself.
    """
    command = ["unshare", "--net", "--mount", "sh", "-ec", _HOST + script, "sh", *arguments]
    env = {**os.environ, "outside": f"/proc/{os.getpid()}/ns/net"}
    return subprocess.check_output(command, input=isolation_rules("kr-net0", bridge), env=env, text=True, timeout=300)
