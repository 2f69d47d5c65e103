"""The real firewalld and ufw, in the network and mount namespaces of a test. tests/setup-firewalls.sh unpacks them."""

from __future__ import annotations

import os
from contextlib import ExitStack
from pathlib import Path

import pytest
from builders.firewalls import NEEDED, Firewalled, allowing, cluster_with
from builders.namespaces import Network

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Connection
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from scenarios.story import plays_all

pytestmark = pytest.mark.skipif(not plays_all(), reason="only in make test-all")

UNPACKED = Path(os.environ.get("KUBEREVIVE_FIREWALLS", "/opt/kuberevive-firewalls"))
# The programs get a /usr and an /etc of their own, and can neither load nor unload a module of this machine.
OVERLAY = """set -e
mkdir -p /run/own/etc /run/own/work /run/own/usr/sbin /run/own/log /run/dbus
for name in modprobe rmmod; do ln -s ../bin/true /run/own/usr/sbin/$name; done
mount -t overlay none -o "lowerdir=/run/own/usr:$1/usr:/usr" /usr
mount -t overlay none -o "lowerdir=$1/etc:/etc,upperdir=/run/own/etc,workdir=/run/own/work" /etc
mount --bind /run/own/log /var/log
iptables-save >/run/proxy
"""
# Some versions empty iptables at each start and reload. kube-proxy would then write its rules again.
PROXY = "iptables -t nat -S KUBE-API >/dev/null 2>&1 || iptables-restore -n </run/proxy"
FIREWALLD = f"""set -e
echo '<busconfig><listen>unix:path=/run/dbus/system_bus_socket</listen><policy context="default"><allow own="*"/>
<allow send_destination="*"/><allow receive_sender="*"/></policy></busconfig>' >/run/bus.conf
sed -i "s/^FirewallBackend=.*/FirewallBackend=$1/; s/^DefaultZone=.*/DefaultZone=$2/" /etc/firewalld/firewalld.conf
cat >/etc/firewalld/zones/$2.xml <<END
<zone $3><rule family="ipv4"><source address="10.244.2.3"/><reject/></rule></zone>
END
dbus-daemon --config-file=/run/bus.conf --fork --print-pid >/run/pids
firewalld --nofork --nopid >/run/firewalld.log 2>&1 &
echo $! >>/run/pids
for try in $(seq 60); do ! firewall-cmd -q --state 2>/dev/null || break; sleep 1; done
{PROXY}
"""
UFW = """set -e
cp /usr/share/ufw/iptables/*.rules /usr/share/ufw/ufw.conf /etc/ufw
sed -i 's/^IPT_SYSCTL=.*/IPT_SYSCTL=/; s/^IPT_MODULES=.*/IPT_MODULES=/' /etc/default/ufw
ufw reject from 10.244.2.3
ufw default "$1" outgoing
ufw --force enable
"""
# The site's rule keeps this pod from its node, or from the API server.
SHUT_OUT = Connection("b", "pod", "apiserver", "10.0.0.1", 6443, source="10.244.2.3")
LISTING = (
    "for when in '' --permanent; do firewall-cmd $when --list-all; firewall-cmd $when --direct --get-all-rules; done"
)


@pytest.fixture
def nodes(tmp_path):
    with ExitStack() as stack:
        made = Firewalled(Network(stack), tmp_path)
        for host in "ab":
            stack.callback(made.network.sh, host, "[ ! -e /run/pids ] || kill -9 $(cat /run/pids)")
        yield made


def repaired(nodes, reload):
    """Repair both nodes, and check what they accept then, and after their managers have read the files again."""
    assert NEEDED - nodes.reached(awaited=set())
    broken = nodes.cluster()
    assert any("10.244.2.3" in each for each in allowing(broken, "m1").args["caveats"])
    for host in "ab":
        answer = nodes.allow(host, broken)
        assert (answer.done, answer.changed, "also after a reload" in answer.lines[-1]) == (True, True, True), answer
    assert (nodes.reached(SHUT_OUT), nodes.allow("b", broken).changed) == (NEEDED, False)
    for host in "ab":
        nodes.network.sh(host, f"{reload} && {PROXY}")
    assert nodes.reached(SHUT_OUT) == NEEDED
    with pytest.raises(Refuse, match="no default"):
        allowing(nodes.cluster(), "w1")


@pytest.mark.parametrize(
    ("release", "back_end", "zone", "target"),
    [
        ("bullseye", "nftables", "public", ""),
        ("bullseye", "nftables", "edge", 'target="DROP"'),
        ("bullseye", "iptables", "public", ""),
        ("bookworm", "nftables", "public", ""),
        ("trixie", "nftables", "edge", 'target="DROP"'),
    ],
)
def test_firewalld_allows_what_is_needed_until_the_rollback(nodes, release, back_end, zone, target):
    for host in "ab":
        nodes.network.sh(host, OVERLAY, str(UNPACKED / release))
        nodes.network.sh(host, FIREWALLD, back_end, zone, target)
    before, made = nodes.network.sh("b", LISTING), nodes.reached(awaited=set())
    repaired(nodes, "firewall-cmd --reload")
    assert [nodes.roll_back(host).changed for host in "ab"] == [True, True]
    assert (nodes.network.sh("b", LISTING), nodes.network.sh("b", "ls /etc/firewalld/policies/*.xml; true")) == (
        before,
        "",
    )
    assert nodes.reached(awaited=made) == made


def test_firewalld_is_not_reloaded_while_that_would_lose_a_rule(nodes):
    nodes.network.sh("b", OVERLAY, str(UNPACKED / "trixie"))
    nodes.network.sh("b", FIREWALLD, "nftables", "public", "")
    nodes.network.sh("b", "firewall-cmd --zone=work --add-interface=eth0; firewall-cmd --add-port=2222/tcp")
    broken = nodes.cluster()
    answer = nodes.allow("b", broken)
    assert (answer.changed, answer.refused[0], "2222/tcp" in answer.refused[1]) == (False, "firewall_unsaved", True)
    nodes.network.sh("b", "firewall-cmd --remove-port=2222/tcp")
    assert nodes.allow("b", broken).done
    assert nodes.network.sh("b", "firewall-cmd --get-zone-of-interface=eth0") == "work\n"
    assert nodes.reached() >= NEEDED


@pytest.mark.parametrize("outgoing", ["allow", "deny"])
def test_ufw_allows_what_is_needed_until_the_rollback(nodes, outgoing):
    for host in "ab":
        nodes.network.sh(host, OVERLAY, str(UNPACKED / "bookworm"))
        nodes.network.sh(host, UFW, outgoing)
    before = nodes.network.sh("b", "ufw status")
    repaired(nodes, "ufw reload")
    assert (nodes.roll_back("b").changed, nodes.network.sh("b", "ufw status")) == (True, before)
    assert not nodes.roll_back("b").changed


@pytest.mark.parametrize(
    ("start", "reload", "listing"),
    [
        ((FIREWALLD, "nftables", "public", ""), "firewall-cmd --reload", LISTING),
        ((UFW, "allow"), "ufw reload", "ufw status"),
    ],
    ids=["firewalld", "ufw"],
)
def test_the_ports_of_a_node_whose_rules_were_not_read_are_open_until_the_rollback(nodes, start, reload, listing):
    nodes.network.sh("b", OVERLAY, str(UNPACKED / "bookworm"))
    nodes.network.sh("b", *start)
    to_kubelet, unread = Connection("a", "kube-apiserver", "kubelet", "10.0.0.2", 10250), cluster_with({})
    before, made = nodes.network.sh("b", listing), nodes.reached(awaited=set())
    assert to_kubelet not in made
    assert (nodes.open_ports("b", unread).changed, nodes.open_ports("b", unread).changed) == (True, False)
    nodes.network.sh("b", f"{reload} && {PROXY}")
    assert nodes.reached(awaited={to_kubelet, *made}) == {to_kubelet, *made}
    assert (nodes.roll_back("b").changed, nodes.network.sh("b", listing)) == (True, before)
