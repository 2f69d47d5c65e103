"""What firewall_allow plans for the rules that the real firewalld and ufw had on a lab node."""

from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.firewalls import opened
from builders.recorded_kernels import FIXTURES

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.failed import failed_connections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.packets.needs import caveats, needs_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import Workload
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    RequestResults,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.connections import Unreached
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Traces
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.packets.packets import parse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.binding import parsed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan

M1, W1, PODS = "10.77.0.11", "10.77.0.21", "10.244.0.0/16"
FIREWALL, PORTS, PATH = "network.open_firewall", "network.open_ports", "network.open_path"
TO_POD = PodRequest("pod_to_pod", "w1", "shop/web", 7, "10.244.1.6", "10.244.0.4", 80, "tcp", "timeout", "m1")
IPVS = ("links", "\n2: ", "\n9: kube-ipvs0: <NOARP> mtu 1500 qdisc noop state DOWN\n2: ")


def firewalled(manager, *edits, networks=(PODS,)):
    """Return a cluster in which neither the kubelet of w1 nor its pods are reached. Each edit changes a dump of w1."""
    cluster = captured("current", "healthy")
    cluster = replace(cluster, nodes=tuple(each for each in cluster.nodes if each.name in ("m1", "w1")))
    for host, address in (("m1", M1), ("w1", W1)):
        cluster = changed(cluster, host, "kubelet", addresses=(("eth0", address),))
    cluster = changed(
        cluster, "m1", "controllers", kubelets=(W1,), kubelets_unreached=(Unreached(W1, 10250, "timeout"),)
    )
    cluster = replace(cluster, asked={"w1": RequestResults((TO_POD,))})
    dumps = parse(read_probe((FIXTURES / f"w1-{manager}.txt").read_text()).sections["packets"])
    for name, old, new in edits:
        assert old in dumps.texts[name]
        dumps.texts[name] = dumps.texts[name].replace(old, new, 1)
    traces = Traces(failed_connections(cluster), packets=replace(dumps, pod_networks=networks))
    return replace(cluster, nodes=tuple(replace(n, traces=traces) if n.name == "w1" else n for n in cluster.nodes))


def planned(cluster, *allow):
    """Return the steps and the refusals that concern the firewall."""
    cluster = replace(cluster, allow=frozenset(allow))
    return (
        [each for each in some if each.kind.startswith(("firewall", "packet"))]
        for some in plan(cluster, diagnose(cluster)[0])
    )


def of_ufw(rule):
    return "nft.iptables", "-A ufw-user-input", f"{rule}\n-A ufw-user-input"


@pytest.mark.parametrize("manager", ["firewalld", "ufw"])
def test_one_question_covers_ports_and_pods_and_shows_each_command(manager):
    steps, (question,) = planned(firewalled(manager))
    assert (steps, question.consent) == ([], FIREWALL)
    assert set(question.codes) == {"network.kubelet_blocked", "network.packets_lost"}
    (step,), refusals = planned(firewalled(manager), FIREWALL)
    shown = " ".join(line.strip("+ \\") for line in question.diff if line.startswith("+")).replace("'", "")
    assert (refusals, shown) == ([], " ".join(step.args["commands"]).replace("\x1f", " "))
    assert "reload" not in shown, "that would empty iptables"


def test_ufw_gets_what_the_cluster_needs_and_no_more():
    (step,), __ = planned(firewalled("ufw"), FIREWALL)
    assert [each.replace("\x1f", " ").partition(" comment")[0] for each in step.args["commands"]] == [
        f"ufw allow proto tcp from {M1} to 0.0.0.0/0 port 10250",
        f"ufw route allow from {M1} to {PODS}",
        f"ufw route allow from {W1} to {PODS}",
        f"ufw route allow from {PODS} to {PODS}",
        f"ufw route allow proto tcp from {PODS} to 0.0.0.0/0 port 53",
        f"ufw route allow proto udp from {PODS} to 0.0.0.0/0 port 53",
        f"ufw route allow proto tcp from {PODS} to {M1} port 6443",
    ]


@pytest.mark.parametrize("manager", ["firewalld", "ufw"])
def test_with_ipvs_pods_get_the_whole_network_of_the_services(manager):
    """ufw drops packets for addresses that the node does not have, as most of that network."""
    held = ("addresses", "\n2: ", "\n9: kube-ipvs0    inet 10.96.0.1/32 scope global kube-ipvs0\n2: ")
    (step,), __ = planned(firewalled(manager, IPVS, held), FIREWALL)
    rules = (f"allow from {PODS} to 10.96.0.0/12 comment", f"address={PODS} destination address=10.96.0.0/12 accept")
    assert rules[manager == "firewalld"] in " ".join(step.args["commands"]).replace("\x1f", " ")


@pytest.mark.parametrize("manager", ["firewalld", "ufw"])
def test_the_older_consents_open_only_the_ports_of_the_node(manager):
    cluster = firewalled(manager)
    (step,), __ = planned(cluster, PORTS, PATH)
    assert (step.consent, step.codes) == (PORTS, ("network.kubelet_blocked",))
    assert (opened(step.args), step.args["commands"]) == ({M1: ["tcp:10250"]}, [])
    steps, (question,) = planned(changed(cluster, "m1", "controllers", kubelets_unreached=()), PORTS, PATH)
    assert (steps, question.kind, question.consent) == ([], "firewall_allow", FIREWALL)
    (step,), __ = planned(cluster, PORTS, PATH, FIREWALL)
    assert (step.consent, step.args["first"]) == (FIREWALL, [])


def test_no_rule_of_ufw_takes_the_place_of_the_same_rule_of_the_site():
    """ufw would turn the site's "deny" into an "allow"."""
    rule = f"-A ufw-user-input -s {M1}/32 -p tcp -m tcp --dport 10250 -j DROP"
    (step,), __ = planned(firewalled("ufw", of_ufw(rule)), FIREWALL)
    assert not any("10250" in each for each in step.args["commands"])
    assert f"stays in force, as a rule of the site: iptables -t filter {rule}" in step.args["caveats"]
    assert (step.args["first"], step.codes) == ([], ("network.packets_lost",))


def test_a_default_and_a_rule_of_the_site_are_one_question_and_one_step():
    cluster = firewalled("ufw", of_ufw(f"-A ufw-user-input -s {M1}/32 -p tcp -m tcp --dport 10250 -j DROP"))
    __, (question,) = planned(cluster)
    assert question.consent == f"{FIREWALL} {PORTS}"
    (step,), refusals = planned(replace(cluster, bound=parsed(question.bound_consent.split())))
    assert (refusals, opened(step.args), bool(step.args["commands"])) == ([], {M1: ["tcp:10250"]}, True)
    __, (question,) = planned(replace(cluster, attempts={("firewall_allow", "w1"): "failed"}), FIREWALL)
    assert question.consent == PORTS, "the allowed rules have not helped"


def test_a_quarantined_port_does_not_keep_the_pods_from_their_rules():
    cluster = firewalled("ufw", of_ufw(f"-A ufw-user-input -s {M1}/32 -p tcp -m comment --comment SEC-4711 -j DROP"))
    (step,), __ = planned(cluster, FIREWALL, PORTS)
    assert (step.args["first"], step.codes) == ([], ("network.packets_lost",))


def test_a_rule_in_front_of_ufw_is_not_its_default():
    cluster = firewalled("ufw", ("nft.iptables", "-A FORWARD", "-A FORWARD -j DROP\n-A FORWARD"))
    (step,), __ = planned(cluster, FIREWALL)
    assert not any("route" in each for each in step.args["commands"])


def test_a_network_that_has_nodes_is_not_opened_as_that_of_the_pods():
    cluster = firewalled("ufw", networks=("10.0.0.0/8",))
    assert not any("/" in each.source + each.destination for each in needs_of(cluster, "w1"))
    assert "nothing is opened for pods" in next(caveats(cluster, "w1"))


def test_without_a_cluster_cidr_the_routes_name_the_subnets_of_unread_nodes():
    needs = needs_of(firewalled("ufw", networks=()), "w1")
    assert {each.destination for each in needs if each.hook == "output" and not each.port} == {"10.244.0.0/23"}


@pytest.mark.parametrize(
    ("ports", "opened"), [("", {"30000-32767"}), ("20000-22767", {"20000-22767"}), ("1-65535", set())]
)
def test_with_ipvs_the_node_ports_are_opened_unless_their_range_has_ports_of_the_node(ports, opened):
    cluster = firewalled("ufw", IPVS)
    flags = (*cluster.node("m1").apiserver.flags, *[f"--service-node-port-range={ports}"] * bool(ports))
    needs = needs_of(changed(cluster, "m1", "apiserver", flags=flags), "w1")
    assert {each.port for each in needs if each.hook == "input" and not each.source} == opened


@pytest.mark.parametrize(
    ("workload", "source", "port"), [("metrics-server", PODS, "10250"), ("calico-typha", M1, "5473")]
)
def test_a_port_of_an_add_on_is_only_opened_if_the_cluster_has_that_add_on(workload, source, port):
    def is_opened(cluster):
        return any((each.hook, each.source, each.port) == ("input", source, port) for each in needs_of(cluster, "w1"))

    cluster = firewalled("firewalld")
    assert not is_opened(cluster)
    assert is_opened(changed(cluster, "m1", "controllers", workloads=(Workload("Deployment", workload, 1, 1),)))


def test_the_rules_for_pods_do_not_wait_for_a_port_that_is_accepted_as_closed():
    accept = [{"code": "network.kubelet_blocked", "hosts": ["w1"], "reason": "no exec", "until": ""}]
    cluster = firewalled("ufw")
    steps, (question,) = planned(replace(cluster, settings={**cluster.settings, "kuberevive_accept": accept}), PORTS)
    assert (steps, question.consent) == ([], FIREWALL)
