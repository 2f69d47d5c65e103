"""What a worker's network files do at its next boot: read by the probe's functions and netplan's real generator."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path

import pytest
from builders.next_boot import answer, changes, lab, with_boot, with_files

pytestmark = pytest.mark.needs("root", "netplan", "iptables-restore")

SYSTEM = "/etc/systemd/system"
NETWORK = "/etc/systemd/network/10-lab.network"
YAML = "/etc/netplan/50.yaml"
PROFILES = "/etc/NetworkManager/system-connections"
SCRIPTS = "/etc/sysconfig/network-scripts"
ETH0 = "[Match]\nName=eth0\n[Network]\n"
STATIC = "Address=10.77.0.21/24\nGateway=10.77.0.1"
NETPLAN = "network:\n  ethernets:\n    eth0:\n      addresses: [10.77.0.21/24]\n"
VIA = "      routes:\n      - to: default\n        via: 10.77.0.1\n"
OTHER = NETPLAN.replace(".21", ".9")
SERVERS = "      nameservers:\n        addresses:\n        - 10.77.0.{}\n"
KEYFILE = (
    "# private\n[connection]\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\n"
    "address1=10.77.0.21/24,10.77.0.1"
)
IFCFG = 'DEVICE=eth0\nDEFROUTE=yes\nIPADDR="10.77.0.21" # ours\nPREFIX=24\nGATEWAY=10.77.0.1'
IFUPDOWN = "auto eth0\niface eth0 inet static\n  address 10.77.0.21\n  netmask 255.255.255.0\n  gateway 10.77.0.1\n"
DHCLIENT = "allow-hotplug eth0\niface eth0 inet dhcp"
# The route by which the worker reaches the control plane node.
NEEDED = "10.77.0.11 via 10.77.0.2 dev eth0"
LEASED = "warning boot.address_lost: 10.77.0.21 is leased, and eth0 may get another address"
WG_KEY = "hunter2AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA="


def enabled(unit):
    path = f"{SYSTEM}/{unit}.service"
    return {path: "[Service]\nExecStart=/bin/true", f"{SYSTEM}/multi-user.target.wants/{unit}.service": f"-> {path}"}


def networkd(text):
    return {NETWORK: ETH0 + text}


def netplan(text):
    return {NETWORK: None, YAML: text}


def keyfiles(**texts):
    return {NETWORK: None, **enabled("NetworkManager"), **{f"{PROFILES}/{name}": text for name, text in texts.items()}}


def ifcfg(text, **others):
    files = {f"{SCRIPTS}/{name.replace('_', '-')}": own for name, own in {"ifcfg_eth0": text, **others}.items()}
    return {NETWORK: None, **enabled("NetworkManager"), **files}


def ifupdown(text):
    return {NETWORK: None, **enabled("networking"), "/etc/network/interfaces": text}


def renamed(test):
    return {"/etc/udev/rules.d/70-net.rules": f'SUBSYSTEM=="net", ACTION=="add", {test}, NAME="lan0"'}


def leased(*options):
    lease = "\n".join(("lease {", *(f"  option {option};" for option in options), "}"))
    return {**ifupdown(DHCLIENT), "/var/lib/dhcp/dhclient.eth0.leases": lease}


def site(home, files, old=False, route="", edits=(), **facts):
    """The lab with these files. `old` are those that the last boot has seen; True for all.

    The worker has the further route. Each edit replaces a text in what ip says.
    """
    cluster = with_files(home, files)
    boot = cluster.node("w1").boot
    aged = {
        path: (boot.booted - 60, size) for path, (_, size) in boot.stamps.items() if old is True or path in (old or ())
    }
    texts = {**boot.dumps.texts, "routes": f"{route}\n{boot.dumps.texts['routes']}"}
    for name, before, after in edits:
        texts[name], count = re.subn(before, after, texts[name])
        assert count
    return with_boot(cluster, stamps={**boot.stamps, **aged}, dumps=replace(boot.dumps, texts=texts), **facts)


BY_HAND = ("routes", " proto static", "")
DYNAMIC = ("addresses", "(10.77.0.21/24 .*global)", r"\1 dynamic")

# Each gives the worker its address and its gateway.
WORKING = {
    "networkd": networkd(f"{STATIC}\nAddress=10.77.0.99/24\nDNS=10.77.0.1"),
    "the gateway as a route": networkd("[Address]\nAddress = 10.77.0.21/24\n[Route]\nGateway=10.77.0.1"),
    "a drop-in": {f"{NETWORK}.d/a.conf": "[RoutingPolicyRule]\nTable=7"},
    "a port of a bond": {"/etc/systemd/network/20-port.network": "[Match]\nName=eno1\n[Network]\nBond=eth0"},
    "a name from udev": renamed('KERNEL=="eth*"'),
    "netplan": netplan(f"{NETPLAN}{VIA}      nameservers: {{addresses: [10.77.0.1], search: [lab]}}"),
    "netplan in one line": netplan("network: {ethernets: {eth0: {addresses: ['10.77.0.21/24'], gateway4: 10.77.0.1}}}"),
    "netplan for NetworkManager": {**keyfiles(), YAML: f"{NETPLAN}{VIA}  renderer: NetworkManager"},
    "netplan with a list": netplan(
        NETPLAN.replace("[10.77.0.21/24]", "\n      - 10.1.0.9/24\n      - 10.77.0.21/24") + VIA
    ),
    "a command of ifupdown": ifupdown(IFUPDOWN.replace(".21", ".9") + "  up ip addr add 10.77.0.21/24 dev eth0"),
    "a pattern": {NETWORK: f"[Match]\nName=en* eth*\n[Network]\n{STATIC}"},
    "netplan with a match": netplan(NETPLAN.replace("eth0", "lan") + VIA + "      match:\n        name: eth0"),
    "netplan with two interfaces": netplan(OTHER.replace("eth0", "eth1") + NETPLAN.split("\n", 2)[2] + VIA),
    "a label": ifupdown(IFUPDOWN.replace("eth0", "eth0:1")),
    "a command of another interface": ifupdown(
        IFUPDOWN.replace(".21", ".9") + "iface lo inet loopback\n  up ip addr add 10.77.0.21/24 dev eth0"
    ),
    "a keyfile": keyfiles(a=KEYFILE),
    "ifcfg": ifcfg(IFCFG),
    "ifcfg beside an unused one": ifcfg("DEVICE=eth0\nONBOOT=no", ifcfg_static=IFCFG),
    "ifupdown": ifupdown(f"{IFUPDOWN}  dns-nameservers 10.77.0.1"),
    "ifupdown with parts": {**ifupdown("source interfaces.d/*"), "/etc/network/interfaces.d/eth0": IFUPDOWN},
}

# Each has the route NEEDED.
ROUTED = {
    "networkd": networkd(f"{STATIC}\n[Route]\nDestination=10.77.0.11\nGateway=10.77.0.2"),
    "netplan": netplan(f"{NETPLAN}{VIA}      - {{to: 10.77.0.11/32, via: 10.77.0.2}}"),
    "a keyfile": keyfiles(a=f"{KEYFILE}\nroute1=10.77.0.11/32,10.77.0.2,5"),
    "numbered keys": ifcfg(IFCFG, route_eth0="ADDRESS0=10.77.0.11\nNETMASK0=255.255.255.255\nGATEWAY0=10.77.0.2"),
    "arguments of ip": ifcfg(IFCFG, route_eth0="10.77.0.11/32 via 10.77.0.2 dev eth0"),
    "route": ifupdown(f"{IFUPDOWN}  up route add -host 10.77.0.11 gw 10.77.0.2"),
    "two commands": ifupdown(f"{IFUPDOWN}  up ip r add 10.5.0.0/16 via 10.77.0.2; ip r add {NEEDED} 2>/dev/null"),
    "a script": {"/etc/rc.local": "#!/bin/sh\nip route add 10.77.0.11/32 via 10.77.0.2"},
}

# Changes beside those of a file's content, and the answer.
HARMFUL = {
    "no file": ({NETWORK: None}, "unknown: no file that the boot uses .* 10.77.0.21"),
    "another address": (networkd(STATIC.replace(".21", ".9")), "unknown: no file that the boot uses .* 10.77.0.21"),
    "no gateway": (networkd("Address=10.77.0.21/24"), "unknown: the default route via 10.77.0.1 is in no file"),
    "netplan with no YAML": (netplan(NETPLAN.replace("24]", "24")), r"critical .*50.yaml:\d: .*Invalid YAML"),
    "nameserver": (netplan(f"{NETPLAN}{VIA}      nameserver: {{}}"), r"critical .*50.yaml:8: .*it \(unknown key\)"),
    "no prefix": (netplan(NETPLAN.replace("/24", "") + VIA), "critical .*50.yaml:4: .*missing /prefixlength"),
    "an error beside networkd's file": ({YAML: "network: [a]"}, "unknown: /etc/netplan/50.yaml:1: netplan rejects"),
    "a file that the boot removes": ({NETWORK: None, "/run/netplan/a.yaml": NETPLAN + VIA}, "unknown: no file"),
    "a lost table of routes": ({"/etc/pod-routes": None}, "unknown: the route to 10.244.0.0/24"),
    "a black hole": ({"/etc/rc.local": "#!/bin/sh\nip route add blackhole 10.77.0.11/32"}, "critical .*:2 .*nowhere"),
}

# No file has changed since the boot, but somebody has set the address or a route.
SET_BY_HAND = {
    "an address": (networkd(STATIC.replace(".21", ".211")), "", "no file that the boot uses"),
    "an address in a comment": (networkd("# Address=10.77.0.21/24\nGateway=10.77.0.1"), "", "no file that the boot"),
    "a file that is off": (ifcfg(f"{IFCFG}\nONBOOT=no"), "", "no file that the boot uses"),
    "a file without its manager": ({NETWORK: None, f"{SCRIPTS}/ifcfg-eth0": IFCFG}, "", "no file that the boot uses"),
    "a gateway": (networkd("Address=10.77.0.21/24\nDNS=10.77.0.1"), "", "the default route via 10.77.0.1 is in no"),
    "a route": (networkd(STATIC), NEEDED, "the route to 10.77.0.11"),
    "an address of a rule": (networkd("[RoutingPolicyRule]\nFrom=10.77.0.21/24"), "", "no file that the boot uses"),
    "an address of a neighbour": (networkd("[Neighbor]\nAddress=10.77.0.21"), "", "no file that the boot uses"),
    "an address of a name server": (netplan(OTHER + SERVERS.format(21)), "", "no file that the boot uses"),
    "an address of a gateway": (keyfiles(a="[ipv4]\naddress1=10.77.0.9/24,10.77.0.21"), "", "no file that the boot"),
    "an address of a route": (ifcfg("IPADDR=10.77.0.9", route_eth0="ADDRESS0=10.77.0.21"), "", "no file that the boot"),
    "an address of a command": (ifupdown("up ip route add 10.77.0.21/32 dev eth0"), "", "no file that the boot uses"),
    "another interface of networkd": ({NETWORK: ETH0.replace("eth0", "eth1") + STATIC}, "", "no file that the boot"),
    "another interface of netplan": (
        netplan(NETPLAN.replace("eth0", "eth1") + OTHER.split("\n", 2)[2] + VIA),
        "",
        "no file that the boot",
    ),
    "another interface of a keyfile": (keyfiles(a=KEYFILE.replace("eth0", "eth1")), "", "no file that the boot"),
    "another interface of ifcfg": (ifcfg(IFCFG.replace("eth0", "eth1")), "", "no file that the boot"),
    "another interface of ifupdown": (
        ifupdown(IFUPDOWN.replace("eth0", "eth1") + "iface eth0 inet manual"),
        "",
        "no file that the boot",
    ),
    "a gateway that is the name server": (netplan(NETPLAN + SERVERS.format(1)), "", "the default route via 10.77.0.1"),
}


def said(cluster):
    return "\n".join(answer(cluster))


@pytest.mark.parametrize("name", WORKING)
def test_a_file_that_the_boot_has_used_raises_no_alarm(tmp_path, name):
    assert answer(site(tmp_path, WORKING[name], old=True, edits=[BY_HAND])) == []


@pytest.mark.parametrize("name", WORKING)
def test_a_changed_file_is_named_and_not_judged(tmp_path, name):
    cluster = site(tmp_path, WORKING[name])
    path = list(WORKING[name])[-1]
    assert re.search(f"unknown: .*{path}.* changed since the boot", said(cluster)), said(cluster)
    assert "critical" not in said(cluster)
    assert changes(cluster) == ""


def test_a_directory_that_has_lost_a_file_is_named():
    cluster = with_boot(lab(), stamps={"/etc/systemd/network": (int(lab().now.timestamp()), 9)})
    assert "unknown: /etc/systemd/network has changed since the boot" in said(cluster)


@pytest.mark.parametrize("name", ROUTED)
def test_a_route_is_found_in_each_spelling(tmp_path, name):
    assert answer(site(tmp_path, ROUTED[name], old=True, route=NEEDED)) == []


@pytest.mark.parametrize("name", HARMFUL)
def test_a_harmful_change_is_named_and_no_file_is_edited(tmp_path, name):
    files, expected = HARMFUL[name]
    cluster = site(tmp_path, files)
    assert re.search(expected, said(cluster)), said(cluster)
    assert ("critical" in said(cluster)) == ("critical" in expected)
    assert changes(cluster) == ""


@pytest.mark.parametrize("name", SET_BY_HAND)
def test_what_was_set_by_hand_is_named_although_no_file_has_changed(tmp_path, name):
    files, route, expected = SET_BY_HAND[name]
    assert f"unknown: {expected}" in said(site(tmp_path, files, True, route, [BY_HAND]))


def test_a_file_may_use_an_alternative_name_of_the_interface(tmp_path):
    files = {NETWORK: ETH0.replace("eth0", "enp0s3") + STATIC}
    assert answer(site(tmp_path, files, True, edits=[("links", r"(\d+: eth0[:@].*)", r"\1\\    altname enp0s3")])) == []


def test_a_route_that_the_manager_has_marked_was_not_set_by_hand(tmp_path):
    assert answer(site(tmp_path, networkd(STATIC), True, f"{NEEDED} proto static")) == []


@pytest.mark.parametrize(("waited", "is_proven"), [(1, False), (30, True)])
def test_a_file_that_cloud_init_wrote_before_the_network_came_up_has_proved_itself(tmp_path, waited, is_proven):
    times = f"ActiveEnterTimestampMonotonic=2000000\n\nActiveEnterTimestampMonotonic={2 + waited}000000"
    cluster = site(tmp_path, networkd(STATIC), old=True, texts={"network_up": times})
    cluster = with_boot(cluster, stamps={NETWORK: (cluster.node("w1").boot.booted + 20, 9)})
    assert (answer(cluster) == []) == is_proven


@pytest.mark.parametrize(
    ("files", "route", "more"),
    [
        (leased("routers 10.77.0.1"), "", ""),
        (ifupdown(DHCLIENT), "", ""),
        (leased("rfc3442-classless-static-routes 32,10,77,0,11,10,77,0,2,0,10,77,0,1"), NEEDED, ""),
        (leased("routers 10.77.0.1"), NEEDED, "unknown: the route to 10.77.0.11"),
        (leased("routers 10.77.0.10"), "", "unknown: the default route via 10.77.0.1 is in no file"),
        (networkd("DHCP=yes"), "", "unknown: the default route via 10.77.0.1 is in no file"),
    ],
)
def test_a_route_without_a_mark_is_looked_up_in_the_leases_of_dhclient(tmp_path, files, route, more):
    cluster = site(tmp_path, files, True, route, [BY_HAND, DYNAMIC])
    assert more in said(cluster) if more else answer(cluster) == [LEASED]


def test_an_unused_profile_says_nothing_about_the_automatic_one(tmp_path):
    files, states = ifcfg("DEVICE=eth0\nONBOOT=no"), {"NetworkManager.service": "active"}
    assert answer(site(tmp_path, files, True, edits=[DYNAMIC], unit_states=states)) == [LEASED]


def test_a_lease_that_the_boot_would_not_ask_for_is_named(tmp_path):
    cluster = site(tmp_path, ifcfg("DEVICE=eth0\nBOOTPROTO=dhcp\nONBOOT=no"), True, edits=[DYNAMIC])
    assert f"unknown: {SCRIPTS}/ifcfg-eth0 does not bring eth0 up" in said(cluster)


def test_another_gateway_in_the_table_of_a_script():
    now = {"/etc/pod-routes": (int(lab().now.timestamp()), 9)}
    cluster = with_boot(lab(), texts={"tables": "/etc/pod-routes\t1\t10.244.0.0/24 10.77.0.9"}, stamps=now)
    assert re.search("unknown: /etc/pod-routes:1 sets another route to 10.244.0.0/24, via 10.77.0.9", said(cluster))
    assert changes(cluster) == ""


def test_a_file_that_its_manager_rejects_gives_no_address(tmp_path):
    rejected = {"rejected": f"{PROFILES}/a\t0\tNetworkManager rejects it"}
    assert re.search("critical .*/a: NetworkManager rejects", said(site(tmp_path, keyfiles(a=KEYFILE), texts=rejected)))


@pytest.mark.parametrize(
    ("address", "others", "is_enabled"),
    [(".21", {}, True), (".9", {}, False), (".21", {"wicked.service": "active"}, False)],
)
def test_a_manager_is_only_enabled_if_it_runs_the_network_with_this_address(tmp_path, address, others, is_enabled):
    files = keyfiles(a=KEYFILE.replace(".21", address))
    del files[f"{SYSTEM}/multi-user.target.wants/NetworkManager.service"]
    states = {"NetworkManager.service": "active", "systemd-networkd.service": "inactive", **others}
    cluster = site(tmp_path, files, old=True, unit_states=states)
    assert "boot.address_lost" in said(cluster)
    assert ("enable NetworkManager" in changes(cluster)) == is_enabled


TUNNEL = f"{NETPLAN}{VIA}  tunnels:\n    wg0:\n      mode: wireguard\n"
SECRETS = {
    "a tunnel": {YAML: f"{TUNNEL}      key: {WG_KEY}\n      peers: [{{keys: {{public: {WG_KEY}, shared: {WG_KEY}}}}}]"},
    "a wrongly indented key": {YAML: f"{TUNNEL}       key: {WG_KEY}"},
    "a key without its name": {YAML: f"{TUNNEL}      {WG_KEY}: a"},
    "a key as a wrong value": {YAML: f"{NETPLAN}      dhcp4: hunter2"},
    "wifi in flow style": {YAML: "network: {wifis: {a: {access-points: {b: {password: hunter2hunter2}}}}}"},
    "802.1X for NetworkManager": {
        YAML: f"{NETPLAN}      auth: {{key-management: 802.1x, password: hunter2}}\n  renderer: NetworkManager"
    },
    "networkd": {"/etc/systemd/network/wg.netdev": f"[WireGuard]\nPrivateKey=\\\n{WG_KEY}"},
    "a keyfile": {f"{PROFILES}/a": f"{KEYFILE}\npsk=hunter2\n[vpn-secrets]\nmethod=hunter2\n[wireguard-peer.{WG_KEY}]"},
    "ifcfg": {f"{SCRIPTS}/ifcfg-a": "KEY1=hunter2\nDEVICE=a # hunter2\nIPADDR=10.0.0.1 WPA_PSK=hunter2"},
    "ifupdown": {
        "/etc/network/interfaces": "wpa-psk hunter2\naddress 10.0.0.1 wpa-psk hunter2\n"
        "up ip -4 xfrm state add hunter2\n"
        "up ip route add 10.0.0.0/8 dev wg0 && echo hunter2 | wg set wg0 private-key /dev/stdin"
    },
    "cloud-init": {"/var/lib/cloud/instance/cloud-config.txt": "db:\n  hostname: hunter2", "/etc/cloud/cloud.cfg": "a"},
}


@pytest.mark.parametrize("name", SECRETS)
def test_no_key_of_a_network_leaves_the_node_or_stays_in_a_copy(tmp_path, name):
    facts = with_files(tmp_path, SECRETS[name]).node("w1").boot
    assert facts.texts != lab().node("w1").boot.texts
    assert "hunter2" not in repr((facts.texts, facts.files, facts.lists, facts.tests))
    files = (path for path in tmp_path.rglob("*") if path.is_file())
    assert {f"/{path.relative_to(tmp_path)}" for path in files} == set(SECRETS[name])
    assert not Path("/run", YAML[1:]).exists()


@pytest.mark.parametrize(
    ("line", "secret"),
    [("wpa-psk born 11.3.87.42", "11.3.87.42"), ("wireless-key 2b7e:1516:28ae", "2b7e"), ("a 1234.5678.9.1", "1234")],
)
def test_a_password_that_looks_like_an_address_stays_on_the_node(tmp_path, line, secret):
    rows = with_files(tmp_path, ifupdown(IFUPDOWN + line)).node("w1").boot.rows("ifupdown")
    assert rows
    assert [row.text for row in rows if secret in row.text] == []


def cloud(**texts):
    files = {f"/var/lib/cloud/instance/{name.replace('_', '-')}-config.txt": text for name, text in texts.items()}
    return {"/etc/cloud/cloud.cfg": "manage_etc_hosts: false", **enabled("cloud-init"), **files}


@pytest.mark.parametrize(
    ("files", "place"),
    [
        (cloud(vendor_cloud="manage_etc_hosts: true"), "vendor-cloud-config.txt:1"),
        (cloud(vendor_cloud="manage_etc_hosts: false", vendor2_cloud="manage_etc_hosts: 'yes' # a"), "vendor2-"),
        (cloud(vendor_cloud="manage_etc_hosts: true", cloud="manage_etc_hosts: localhost"), ""),
        (cloud(cloud="write_files:\n- content: |\n    manage_etc_hosts: true"), ""),
    ],
)
def test_the_vendors_data_of_cloud_init_ranks_below_the_users(tmp_path, files, place):
    lines = answer(with_files(tmp_path, files))
    assert re.search(f"critical kubelet.endpoint_unresolved: .*{place}", lines[0]) if place else lines == []


SSH = '<port port="22" protocol="tcp"/><port port="10250" protocol="tcp"/>'
OF_SET = '<zone target="ACCEPT"><source ipset="cluster"/></zone>'
ENTRIES = '<ipset type="hash:net"><entry>10.77.0.0/24</entry><entry>10.244.0.0/16</entry></ipset>'


def firewalld(version="1.3.3", inside="", **others):
    return {
        "/etc/firewalld/firewalld.conf": "DefaultZone=public\nFirewallBackend=nftables",
        "/usr/lib/python3.6/site-packages/firewall/config/__init__.py": f"VERSION = '{version}'",
        "/etc/firewalld/zones/public.xml": f"<zone>{SSH}{inside}</zone>",
        "/etc/firewalld/policies/other.xml": '<policy target="CONTINUE"/>',
        **{f"/etc/firewalld/{name.replace('_', '/')}.xml": text for name, text in others.items()},
        **enabled("firewalld"),
    }


FIREWALLS = {
    "masquerading on 0.9": (firewalld("0.9.11", "<masquerade/>"), ""),
    "none on 0.9": (firewalld("0.9.11"), "critical .*network of the pods"),
    "masquerading on 1.3": (firewalld(inside="<masquerade/>"), "critical .*network of the pods"),
    "a trusted set": (firewalld(zones_trusted=OF_SET, ipsets_cluster=ENTRIES), ""),
    "a set of others": (firewalld(zones_trusted=OF_SET, ipsets_cluster=ENTRIES.replace("10.", "11.")), "critical"),
    "a set without a file": (firewalld(zones_trusted=OF_SET), "unknown: .*may close the network of the pods"),
    "a set that a program fills": (firewalld(zones_trusted=OF_SET, ipsets_cluster="<ipset/>"), "unknown: .*may close"),
    "a zone that is no XML": (firewalld("0.9.11", "<masquerade/>", zones_a="<zone>"), "unknown: .*a.xml: it is not"),
    "rules that do not load": (
        {
            "/etc/iptables/rules.v4": "*filter\n-A INPUT -p tcp --dprot 22 -j ACCEPT\nCOMMIT",
            **enabled("netfilter-persistent"),
        },
        "unknown: iptables-restore does not load /etc/iptables/rules.v4",
    ),
}


def test_a_connection_puts_its_interface_into_a_zone(tmp_path):
    no_ssh = '<rule><port port="22" protocol="tcp"/><reject/></rule>'
    files = firewalld(zones_trusted='<zone target="ACCEPT"/>', zones_public=f'<zone target="ACCEPT">{no_ssh}</zone>')
    assert "critical boot.firewall_closes" in said(site(tmp_path / "public", files, old=True))
    files[f"{PROFILES}/a"] = "[connection]\ninterface-name=eth0\nzone=trusted"
    assert answer(site(tmp_path / "trusted", files, old=True)) == []


@pytest.mark.parametrize("name", FIREWALLS)
def test_saved_rules(tmp_path, name):
    files, expected = FIREWALLS[name]
    cluster = with_files(tmp_path, files)
    assert re.search(expected, said(cluster)) if expected else answer(cluster) == [], said(cluster)
    assert ("critical" in said(cluster)) == ("critical" in expected) == bool(changes(cluster))
