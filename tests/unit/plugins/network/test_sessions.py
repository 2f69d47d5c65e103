"""Calico's sessions are tried between two nodes whose pods do not reach each other."""

from dataclasses import replace

import pytest
from builders.probe_functions import follow_up_script, probe_section, tool
from builders.recorded_kernels import broken

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.failed import to_ask
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.paths.paths import paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.clients import (
    ClientFacts,
    RequestAttempt,
)

WITHOUT_BGP = ("routes", "10.244.0.0/24 via 10.77.2.11 dev eth0", "blackhole 10.244.1.192/26 proto bird")


def test_only_the_two_ends_are_asked_for_both_directions():
    asked = to_ask(broken())
    sessions = {(host, each.host, each.port) for host, some in asked.items() for each in some if each.server == "node"}
    assert sessions == {
        (host, client, port) for host in ("m1", "w1") for client in ("m1", "w1") for port in (179, 5473)
    }


@pytest.mark.parametrize(
    ("has_calico", "route", "far", "tried"),
    [(True, "", "", ["179", "5473"]), (True, "10.244.0.0/26", "0100000A:1561 ", []), (False, "", "", [])],
)
def test_a_session_is_only_tried_by_a_node_with_calico_that_lacks_it(shell, tmp_path, has_calico, route, far, tried):
    if has_calico:
        (tmp_path / "run/calico").mkdir(parents=True)
    rows = "".join(f"kr_follow '0 from calico-node - - tcp 10.0.0.1 {port} -'\n" for port in (179, 5473))
    script = follow_up_script(tmp_path / "home").replace("/run/calico", f"{tmp_path}/run/calico")
    script += f"KR_ATTEMPTS='' KR_FAR=' {far}'\n{rows}"
    script += 'printf %s "$KR_ATTEMPTS" | while read -r _ _ _ p; do kr_val port $p; done'
    assert list(probe_section(shell, script, tool(tmp_path / "bin", "ip", f"printf %s '{route}'")).all("port")) == tried


@pytest.mark.parametrize(
    ("result", "ports", "is_named"), [("silent", (179,), True), ("closed", (179,), False), ("refused", (), False)]
)
def test_a_port_that_no_rule_closes_is_named_if_its_listener_does_not_answer(result, ports, is_named):
    cluster = broken(WITHOUT_BGP)
    asked = to_ask(cluster)

    def with_trials(node):
        attempts = {
            at: RequestAttempt(result)
            for at, each in enumerate(asked[node.name])
            if (each.host, each.port) == ("w1", 179)
        }
        clients = ClientFacts(ports=ports, direct=attempts)
        return replace(node, traces=replace(node.traces, asked=asked[node.name], clients=clients))

    (path,) = paths(replace(cluster, nodes=tuple(with_trials(each) if each.traces else each for each in cluster.nodes)))
    assert path.broken.says.endswith("w1 cannot connect to port 179 of m1") == is_named
    assert ("security groups" in path.broken.command) == is_named
