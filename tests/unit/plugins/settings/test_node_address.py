"""The address that a Node reports: when it is the cause of failing logs, and the sites where --node-ip must stay."""

from __future__ import annotations

import hashlib
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.probe_functions import follow_up_script, probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.settings.kubelet_flag import (
    with_kubelet_flag,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.settings.wrong_settings import corrections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import history
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import (
    Available,
    ConfigFile,
    History,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    RequestResults,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

NAT, OTHER = "10.0.2.15", "172.30.0.21"
OWN = {"m1": "192.0.2.11", "m2": "192.0.2.12", "m3": "192.0.2.13", "w1": "192.0.2.21"}
FLAGS, UNIT = "/var/lib/kubelet/kubeadm-flags.env", "/etc/systemd/system/kubelet.service.d/10-kubeadm.conf"
COMMAND = "[Service]\nExecStart=\nExecStart=/usr/bin/kubelet $KUBELET_KUBEADM_ARGS $KUBELET_EXTRA_ARGS\n"
NOT_FOUND = "the server could not find the requested resource ( pods/log web-1)"
TIMEOUT = f"Get https://{OTHER}:10250/containerLogs/a/b/c: dial tcp {OTHER}:10250: i/o timeout"
DIRECT = "--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname"


def file(path, text):
    return ConfigFile(path, "unit" if path == UNIT else "env", "ok", hashlib.sha256(text.encode()).hexdigest(), 1, text)


def site(
    host="w1", *, reports=NAT, also=None, kind="", said=NOT_FOUND, flags="--v=2", api=(DIRECT,), source="", **kubelet
):
    """The host has `reports` on eth1. `also` has the address of eth1 on the others: by default, the same one."""
    cluster = captured("current", "healthy")
    also = dict.fromkeys(OWN, reports) if also is None else also
    for node in cluster.nodes:
        second = reports if node.name == host else also.get(node.name)
        addresses = (("eth0", OWN[node.name]), *([("eth1", second)] if second else []))
        cluster = changed(cluster, node.name, "kubelet", addresses=addresses)
        if node.is_master:
            objects = tuple(
                replace(n, addresses=(reports if n.name == host else OWN[n.name],)) for n in node.controllers.nodes
            )
            cluster = changed(cluster, node.name, "controllers", nodes=objects)
            cluster = changed(cluster, node.name, "apiserver", address=OWN[node.name], flags=api)
    cluster = changed(cluster, host, "kubelet", **kubelet)
    sources = {OWN[master.name]: source or OWN[host] for master in cluster.masters}
    files = (file(UNIT, COMMAND), file(FLAGS, f'KUBELET_KUBEADM_ARGS="{flags}"\n'))
    read = History(
        {"kubelet": files}, now=1_800_000_000, available=Available(interfaces={f"{reports}/24": kind}, sources=sources)
    )
    nodes = tuple(replace(node, history=read) if node.name == host else node for node in cluster.nodes)
    return replace(cluster, nodes=nodes, asked={host: RequestResults(log=said)})


def new_flags(cluster, host="w1"):
    (correction,) = corrections(cluster, host)
    return [text.split('"')[1] for text in correction.texts.values()]


@pytest.mark.parametrize(
    "unlike",
    [
        {"api": (DIRECT, "--egress-selector-config-file=/konnectivity.yaml")},
        {"api": ("--kubelet-preferred-address-types=Hostname,InternalIP",)},
        {"api": ()},
        {"reports": OTHER, "said": TIMEOUT, "also": {"m1": "172.30.0.11"}},
        {"reports": OTHER, "said": TIMEOUT, "also": {}},
        {"reports": OTHER, "said": TIMEOUT, "also": {"m1": "172.31.0.11"}, "kind": "vpn"},
        {"reports": OTHER, "said": TIMEOUT, "also": {}, "kind": "vpn", "source": OTHER},
        {"reports": OTHER, "said": "remote error: tls: internal error", "also": {}, "kind": "vpn"},
        {"floating": (NAT,)},
        {"said": "ok"},
        {"said": ""},
    ],
    ids=[
        *("Konnectivity", "host names first", "host names by default", "a firewall in a second network"),
        *("a firewall in a routed network", "the control plane is in the VPN", "the VPN leads to the API server"),
        *("the kubelet has answered", "a virtual IP", "logs are served", "logs were not tested"),
    ],
)
def test_the_address_is_not_blamed(unlike):
    assert corrections(site(**unlike), "w1") == ()


@pytest.mark.parametrize(
    ("unlike", "advice"),
    [
        ({"cloud_provider": "external"}, "at the cloud provider"),
        ({"floating": (OWN["w1"],)}, "of this node alone"),
        ({"source": NAT}, "of this node alone"),
        ({"source": "fd00::21"}, "of this node alone"),
        ({"serving_at": f"{NAT}:10250"}, "listens only at"),
        ({"flags": "--node-ip=$ADDRESS"}, f"--node-ip={OWN['w1']}"),
    ],
)
def test_the_cause_is_named_and_no_value_is_guessed(unlike, advice):
    (correction,) = corrections(site(**unlike), "w1")
    assert f"{NAT} of eth1" in correction.problem
    assert correction.texts == {}
    assert advice in correction.title


@pytest.mark.parametrize(
    ("flags", "wanted"),
    [
        ("--v=2", "--node-ip={} --v=2"),
        ("", "--node-ip={}"),
        ("--node-ip=0.0.0.0", "--node-ip={}"),
        (f"--node-ip={NAT},fd00::21", "--node-ip={},fd00::21"),
        (f"--hostname-override={NAT} --node-ip {NAT}", f"--hostname-override={NAT} --node-ip {{}}"),
    ],
)
@pytest.mark.parametrize("host", ["w1", "m1"])
def test_only_the_wrong_address_changes(host, flags, wanted):
    assert new_flags(site(host, flags=flags), host) == [wanted.format(OWN[host])]


@pytest.mark.parametrize(("kind", "words"), [("nat", "NAT"), ("vpn", "VPN"), ("bridge", "bridge")])
def test_an_interface_that_does_not_lead_to_the_control_plane_is_named(kind, words):
    cluster = site(reports=OTHER, said=TIMEOUT, also={}, kind=kind)
    assert f"{OTHER} of eth1, which is a {words}" in corrections(cluster, "w1")[0].problem
    assert new_flags(cluster) == [f"--node-ip={OWN['w1']} --v=2"]


@pytest.mark.parametrize(
    ("texts", "wanted"),
    [
        ({UNIT: COMMAND, FLAGS: "KUBELET_EXTRA_ARGS=\n"}, {FLAGS: "KUBELET_EXTRA_ARGS=--a=1\n"}),
        ({UNIT: COMMAND, FLAGS: "KUBELET_EXTRA_ARGS='--v=2'\n"}, {FLAGS: "KUBELET_EXTRA_ARGS='--a=1 --v=2'\n"}),
        (
            {UNIT: "ExecStart=/bin/kubelet \\\n --v=2\n", FLAGS: "KUBELET_ARGS=\n"},
            {UNIT: "ExecStart=/bin/kubelet --a=1 \\\n --v=2\n"},
        ),
        ({UNIT: "ExecStart=/bin/wrapper\n"}, {}),
    ],
)
def test_a_new_flag_goes_where_the_unit_reads_it(texts, wanted):
    found = with_kubelet_flag([file(*pair) for pair in texts.items()], "--a", (), "1")
    assert {changed_file.path: text for changed_file, text in found.items()} == wanted


def test_the_address_explains_the_logs_and_the_question_says_what_follows_it():
    cluster = site()
    findings, __ = diagnose(cluster)
    own = {finding.code: finding for finding in findings if finding.host == "w1"}
    assert own["node.logs_unavailable"].cause == "host.setting_wrong@w1"
    assert f"{NAT} of eth1, which m1" in own["host.setting_wrong"].summary
    (refusal,) = (no for no in plan(cluster, findings)[1] if no.kind == "config_correct")
    assert refusal.consent == "config.correct"
    assert "pods in the host's network" in refusal.reason
    assert "network plugin" in refusal.reason
    steps, __ = plan(replace(cluster, allow=frozenset(["config.correct"])), findings)
    assert [step.args["changes"][0]["health_test"] for step in steps if step.kind == "config_correct"] == ["logs"]


@pytest.mark.parametrize(
    ("gateway", "paths", "kind"),
    [
        ("10.0.2.2", (), "nat"),
        ("10.0.2.1", (), ""),
        ("10.0.2.1", ("tun_flags",), "vpn"),
        ("10.0.2.1", ("bridge", "brif/veth1"), "bridge"),
        ("10.0.2.1", ("bridge", "brif/veth1", "brif/eno1"), ""),
    ],
)
def test_the_node_tells_the_kind_of_interface_and_its_source_address(shell, tmp_path, gateway, paths, kind):
    for path in paths:
        (tmp_path / "net/eth1" / path).mkdir(parents=True)
    tool(
        tmp_path / "bin",
        "ip",
        f"""case $* in
          *addr*) echo '2: eth0 inet 110.0.2.15/8 scope global'; echo '3: eth1 inet {NAT}/24 scope global' ;;
          *get*) echo "$3 dev eth0 src 192.0.2.21 uid 0"; echo '    cache' ;;
          *) echo 'default via {gateway} proto dhcp' ;;
        esac""",
    )
    script = follow_up_script(tmp_path).replace("/sys/class/net", f"{tmp_path}/net")
    script += f"\nKR_SET_REPORTED={NAT} KR_SET_SERVERS=192.0.2.11 kr_available_addresses"
    available = history.parse(probe_section(shell, script, tmp_path / "bin")).available
    assert available.interfaces == {f"{NAT}/24": kind}
    assert available.sources == {"192.0.2.11": "192.0.2.21"}
