"""What a worker's network files do at its next boot: read by the probe's functions and netplan's real generator."""

from __future__ import annotations

import re
from dataclasses import replace
from pathlib import Path

import pytest
from builders.next_boot import answer, changes, lab, with_boot, with_files

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.boot.machine import Machine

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
KEYFILE = (
    "# private\n[connection]\ntype=ethernet\ninterface-name=eth0\n[ipv4]\nmethod=manual\n"
    "address1=10.77.0.21/24,10.77.0.1"
)
AUTOMATIC = "# private\n[connection]\ninterface-name=eth0\nautoconnect-priority=-999\n[ipv4]\nmethod=auto"
IFCFG = 'DEVICE=eth0\nDEFROUTE=yes\nIPADDR="10.77.0.21" # ours\nPREFIX=24\nGATEWAY=10.77.0.1'
IFUPDOWN = "auto eth0\niface eth0 inet static\n  address 10.77.0.21\n  netmask 255.255.255.0\n  gateway 10.77.0.1\n"
DHCLIENT = "allow-hotplug eth0\niface eth0 inet dhcp"
MAC = Machine(lab().node("w1"), lab()).kernel.own.link("eth0").mac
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
BOND = ("links", r"(?m)^(\d+: eth0.*)$", r"\1 \\    bond mode active-backup")

# Each has no alarm, whether or not it has changed since the boot.
HARMLESS = {
    "a second address": networkd(f"{STATIC}\nAddress=10.77.0.99/24\nDNS=10.77.0.1"),
    "the gateway as a route": networkd("[Address]\nAddress = 10.77.0.21/24\n[Route]\nGateway=10.77.0.1"),
    "a file for another interface": {"/etc/systemd/network/05.network": "[Match]\nName=eth1\n[Network]\nBond=a"},
    "an unreadable file before the right one": {"/etc/systemd/network/05.network": f"# private\n{ETH0}DHCP=yes"},
    "a new name for another card": renamed('ATTR{address}=="02:00:00:00:00:99"'),
    "a new name with its file": {
        **renamed(f'ATTR{{address}}=="{MAC}"'),
        NETWORK: f"{ETH0}{STATIC}".replace("eth", "lan"),
    },
    "netplan": netplan(f"{NETPLAN}{VIA}      nameservers: {{addresses: [10.77.0.1], search: [lab]}}"),
    "netplan as cloud-init writes it": netplan(
        f"{NETPLAN}      gateway4: 10.77.0.1\n      match: {{macaddress: '{MAC}'}}\n      set-name: eth0"
    ),
    "netplan with two blocks": netplan(f"{NETPLAN}{VIA}network:\n  ethernets:\n    eth1: {{dhcp4: true}}"),
    "netplan with a spare gateway": netplan(
        f"{NETPLAN}{VIA}        metric: 10\n      - {{to: default, via: 10.77.0.2, metric: 200}}"
    ),
    "netplan for NetworkManager": {**keyfiles(), YAML: f"{NETPLAN}{VIA}  renderer: NetworkManager"},
    "a keyfile": keyfiles(a=KEYFILE),
    "a keyfile for any card": keyfiles(a=KEYFILE.replace("interface-name=eth0\n", "")),
    "a keyfile beside the automatic one": keyfiles(eth0=AUTOMATIC, static=KEYFILE),
    "a keyfile beside an unused one": keyfiles(a=KEYFILE.replace(".21", ".9"), b=KEYFILE),
    "ifcfg": ifcfg(IFCFG),
    "ifcfg with numbers": ifcfg("IPADDR0=10.77.0.21\nNETMASK0=255.255.255.0\nGATEWAY0=10.77.0.1"),
    "ifcfg beside an unused one": ifcfg("DEVICE=eth0\nONBOOT=no", ifcfg_static=IFCFG),
    "ifcfg with an alias": ifcfg(IFCFG.replace(".21", ".9"), **{"ifcfg_eth0:1": "DEVICE=eth0:1\nIPADDR=10.77.0.21"}),
    "ifupdown": ifupdown(f"{IFUPDOWN}  dns-nameservers 10.77.0.1"),
    "ifupdown with parts": {**ifupdown("source interfaces.d/*"), "/etc/network/interfaces.d/eth0": IFUPDOWN},
    "a network with a netmask": ifupdown(f"{IFUPDOWN}  up route add -net 10.50.0.0 netmask 255.255.0.0 gw 10.77.0.2"),
    "a route to a host": ifupdown(f"{IFUPDOWN}  post-up /sbin/ip route add 10.50.0.7 via 10.77.0.2 || true"),
    "another table": ifupdown(f"{IFUPDOWN}  post-up ip route add default via 10.77.0.2 table 100"),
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

# Changed files, and the answer.
HARMFUL = {
    "no file": ({NETWORK: None}, "critical boot.address_lost: .*no file"),
    "another interface": ({NETWORK: f"{ETH0}{STATIC}".replace("eth0", "ens3")}, "critical boot.address_lost"),
    "DHCP": (networkd("DHCP=yes"), "critical boot.address_lost: .*asks DHCP"),
    "a narrow network": (networkd(STATIC.replace("24", "30")), "critical .*10-lab.network:4 .*cuts it off"),
    "another gateway": (networkd(f"{STATIC}0"), "critical boot.route_lost: .*network:5 changes .* to 10.77.0.10"),
    "no gateway": (networkd("Address=10.77.0.21/24"), "critical boot.route_lost: .*10-lab.network does not have it"),
    "a second gateway": (networkd(f"{STATIC}\nGateway=10.77.0.2"), "unknown: .*network:6 adds a second route"),
    "a private file": ({NETWORK: f"# private\n{ETH0}{STATIC}"}, "critical .*cannot read a file with the mode 600"),
    "a member of a bond": (networkd(f"{STATIC}\nBond=bond0"), "unknown: .*network:6 has a setting that is not"),
    "a drop-in": ({f"{NETWORK}.d/a.conf": "[RoutingPolicyRule]\nTable=7"}, "unknown: .*a.conf:1 has a setting"),
    "udev renames the card": (renamed(f'ATTR{{address}}=="{MAC}"'), "critical .*70-net.rules:1: .*name lan0"),
    "udev renames by the kernel's name": (renamed('KERNEL=="eth*"'), "critical .*70-net.rules:1"),
    "netplan without a gateway": (netplan(NETPLAN), "critical boot.route_lost: .*50.yaml does not have it"),
    "netplan with another address": (netplan(NETPLAN.replace(".21", ".9") + VIA), "critical .*50.yaml:4: .*10.77.0.9"),
    "netplan with no YAML": (netplan(NETPLAN.replace("24]", "24")), r"critical .*50.yaml:\d: .*Invalid YAML"),
    "nameserver": (netplan(f"{NETPLAN}{VIA}      nameserver: {{}}"), r"critical .*50.yaml:8: .*it \(unknown key\)"),
    "a list of name servers": (netplan(f"{NETPLAN}{VIA}      nameservers: [10.77.0.1]"), "critical .*:8: .*mapping"),
    "gateway": (netplan(f"{NETPLAN}      gateway: 10.77.0.1"), "critical .*50.yaml:5: netplan rejects it"),
    "a level too little": (
        netplan(f"{NETPLAN}{VIA}    nameservers:\n      addresses: [10.77.0.1]"),
        "critical .*yaml:9",
    ),
    "no prefix": (netplan(NETPLAN.replace("/24", "") + VIA), "critical .*50.yaml:4: .*missing /prefixlength"),
    "an error beside networkd's file": ({YAML: "network: [a]"}, "unknown: /etc/netplan/50.yaml:1: netplan rejects"),
    "netplan's bond beside the address": (
        netplan(f"{NETPLAN}{VIA}  bonds:\n    bond0: {{interfaces: [eth0]}}"),
        "unknown: /etc/netplan/50.yaml has a setting",
    ),
    "netplan's bond with the address": (
        netplan(NETPLAN.replace("eth0:", "eth0: {}\n  bonds:\n    bond0:\n      interfaces: [eth0]") + VIA),
        "unknown: 10.77.0.21 moves from eth0",
    ),
    "another address in a keyfile": (keyfiles(a=KEYFILE.replace(".21", ".9")), "critical boot.address_lost: .*a:7"),
    "a public keyfile": (keyfiles(a=KEYFILE.replace("# private", "")), "critical .*ignores .* mode 644"),
    "a disabled method": (keyfiles(a=KEYFILE.replace("manual", "disabled")), "critical .*a:6: it has method=disabled"),
    "a profile that comes first": (
        keyfiles(a=KEYFILE, b=KEYFILE.replace(".21", ".9").replace("[ipv4]", "autoconnect-priority=5\n[ipv4]")),
        "critical .*b:8: it gives it 10.77.0.9",
    ),
    "a keyfile with 802.1X": (keyfiles(a=f"{KEYFILE}\n[802-1x]\neap=md5"), "unknown: .*a:8 has a setting"),
    "a prefix of 32": (ifcfg(IFCFG.replace("=24", "=32")), "critical .*ifcfg-eth0:3 .*cuts it off"),
    "another card": (ifcfg(f"{IFCFG}\nHWADDR=02:00:00:00:00:99"), "critical .*ifcfg-eth0:6: it has HWADDR"),
    "no default route from ifcfg": (ifcfg(IFCFG.replace("=yes", "=no")), "unknown: .*ifcfg-eth0:2 has a setting"),
    "a full netmask": (ifupdown(IFUPDOWN.replace("255.0", "255.255")), "critical .*interfaces:3 .*cuts it off"),
    "no line auto": (ifupdown(IFUPDOWN.replace("auto eth0", "")), "critical .*no line auto"),
    "a port of a bridge": (ifupdown(f"{IFUPDOWN}iface br0 inet manual\n bridge_ports eth0"), "unknown: .*interfaces:7"),
    "a method without addresses": (ifupdown(IFUPDOWN.replace("static", "manual")), "critical boot.address_lost"),
    "a file that the boot removes": (
        {NETWORK: None, "/run/netplan/a.yaml": NETPLAN + VIA},
        "unknown: /run/netplan/a.yaml was written after the boot",
    ),
    "a lost table of routes": ({"/etc/pod-routes": None}, "critical boot.route_lost: .*in no file"),
    "a black hole": ({"/etc/rc.local": "#!/bin/sh\nip route add blackhole 10.77.0.11/32"}, "critical .*:2 .*nowhere"),
}


def said(cluster):
    return "\n".join(answer(cluster))


@pytest.mark.parametrize("name", HARMLESS)
def test_a_file_that_works_raises_no_alarm(tmp_path, name):
    assert answer(site(tmp_path, HARMLESS[name], edits=[BY_HAND])) == []


@pytest.mark.parametrize("name", ROUTED)
def test_a_route_is_found_in_each_spelling(tmp_path, name):
    assert answer(site(tmp_path, ROUTED[name], route=NEEDED)) == []


@pytest.mark.parametrize("name", HARMFUL)
def test_a_harmful_change_is_named_and_no_file_is_edited(tmp_path, name):
    files, expected = HARMFUL[name]
    cluster = site(tmp_path, files)
    assert re.search(expected, said(cluster)), said(cluster)
    assert ("critical" in said(cluster)) == ("critical" in expected)
    assert changes(cluster) == ""


@pytest.mark.parametrize(
    "name",
    [
        "a member of a bond",
        "a second gateway",
        "a file that the boot removes",
        "an error beside networkd's file",
        "a profile that comes first",
    ],
)
def test_a_file_that_the_boot_has_used_has_proved_itself(tmp_path, name):
    assert answer(site(tmp_path, HARMFUL[name][0], old=True)) == []


@pytest.mark.parametrize(("waited", "is_proven"), [(1, False), (30, True)])
def test_so_has_one_that_cloud_init_wrote_before_the_network_came_up(tmp_path, waited, is_proven):
    times = f"ActiveEnterTimestampMonotonic=2000000\n\nActiveEnterTimestampMonotonic={2 + waited}000000"
    cluster = site(tmp_path, HARMFUL["a member of a bond"][0], texts={"network_up": times})
    cluster = with_boot(cluster, stamps={NETWORK: (cluster.node("w1").boot.booted + 20, 9)})
    assert (answer(cluster) == []) == is_proven


def test_what_was_set_by_hand_is_lost_although_no_file_has_changed(tmp_path):
    assert "critical boot.route_lost: the route to 10.77.0.11" in said(site(tmp_path, networkd(STATIC), True, NEEDED))
    other = site(tmp_path, networkd(STATIC.replace(".21", ".9")), old=True)
    assert re.search("critical .*network:4: it gives it 10.77.0.9/24; the address was set by hand", said(other))
    assert "critical boot.address_lost" in said(site(tmp_path / "off", ifcfg(f"{IFCFG}\nONBOOT=no"), old=True))


def test_a_route_of_the_manager_or_of_an_unread_command_was_not_set_by_hand(tmp_path):
    assert answer(site(tmp_path, networkd(STATIC), True, f"{NEEDED} proto static")) == []
    cluster = site(tmp_path / "other", ifupdown(f"{IFUPDOWN}  up /opt/routes"), True, NEEDED)
    assert re.search("unknown: .*unless /etc/network/interfaces:6 sets it", said(cluster))
    assert "critical" not in said(cluster)


@pytest.mark.parametrize(
    ("files", "route", "more"),
    [
        (leased("routers 10.77.0.1"), "", ""),
        (ifupdown(DHCLIENT), "", ""),
        (leased("rfc3442-classless-static-routes 32,10,77,0,11,10,77,0,2,0,10,77,0,1"), NEEDED, ""),
        (leased("routers 10.77.0.1"), NEEDED, "critical boot.route_lost: the route to 10.77.0.11"),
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


def test_the_gateway_of_a_lease_is_lost_with_dhcp(tmp_path):
    edits = [("routes", "proto static", "proto dhcp"), DYNAMIC]
    assert answer(site(tmp_path, networkd("DHCP=ipv4"), edits=edits)) == [LEASED]
    assert "critical boot.route_lost" in said(site(tmp_path, networkd("Address=10.77.0.21/24"), edits=edits))


def test_another_gateway_in_the_table_of_a_script():
    now = {"/etc/pod-routes": (int(lab().now.timestamp()), 9)}
    cluster = with_boot(lab(), texts={"tables": "/etc/pod-routes\t1\t10.244.0.0/24 10.77.0.9"}, stamps=now)
    assert re.search("critical .*/etc/pod-routes:1 leads the packets .* to 10.77.0.9", said(cluster))
    assert changes(cluster) == ""


def test_the_ports_of_a_bond_are_not_evaluated(tmp_path):
    port = {"/etc/systemd/network/20-port.network": "[Match]\nName=eno1\n[Network]\nBond=eth0"}
    assert re.search("unknown: .*20-port.network has changed", said(site(tmp_path, port, edits=[BOND])))
    assert answer(site(tmp_path, port, old=True, edits=[BOND])) == []


def test_a_file_that_its_manager_rejects_gives_no_address(tmp_path):
    rejected = {"rejected": f"{PROFILES}/a\t0\tNetworkManager rejects it"}
    assert re.search("critical .*/a: NetworkManager rejects", said(site(tmp_path, keyfiles(a=KEYFILE), texts=rejected)))


@pytest.mark.parametrize("old", [False, True])
def test_netplan_whose_generator_does_not_run(tmp_path, old):
    cluster = site(tmp_path, netplan(NETPLAN + VIA), old, texts={"netplan": ""})
    assert ("unknown: netplan's files have changed" in said(cluster)) != old
    assert "critical" not in said(cluster)


@pytest.mark.parametrize(
    ("address", "others", "is_enabled"),
    [(".21", {}, True), (".9", {}, False), (".21", {"wicked.service": "active"}, False)],
)
def test_a_manager_is_only_enabled_if_it_runs_the_network_with_this_address(tmp_path, address, others, is_enabled):
    files = keyfiles(a=KEYFILE.replace(".21", address))
    del files[f"{SYSTEM}/multi-user.target.wants/NetworkManager.service"]
    cluster = site(tmp_path, files, unit_states={"NetworkManager.service": "active", **others})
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


@pytest.mark.parametrize("name", FIREWALLS)
def test_saved_rules(tmp_path, name):
    files, expected = FIREWALLS[name]
    cluster = with_files(tmp_path, files)
    assert re.search(expected, said(cluster)) if expected else answer(cluster) == [], said(cluster)
    assert ("critical" in said(cluster)) == ("critical" in expected) == bool(changes(cluster))
