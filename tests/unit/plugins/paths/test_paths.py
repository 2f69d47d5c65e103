"""A failed connection from its facts to its finding, its repair and the report."""

from __future__ import annotations

import base64
import hashlib
import json
from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import captured, changed
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network import failed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.proxies import proxy_variable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.paths.paths import paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.pod_requests import (
    PodRequest,
    RequestResults,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Endpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.clients import (
    Balancer,
    ClientFacts,
    PodResolver,
    RequestAttempt,
    Resolved,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.network.traces import Traces
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.network import connection_setting_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.connections import plain_paths
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

HEALTHY = captured("current", "healthy")
APIS = [f"{each.apiserver.address}:6443" for each in HEALTHY.masters]
GLOBAL = "[Manager]\nDefaultEnvironment=HTTPS_PROXY=http://me:hunter2@p:1 NO_PROXY=localhost\n"


def file(form, text):
    checksum = hashlib.sha256(text.encode()).hexdigest()
    return ConfigFile("/etc/x", form, "ok", checksum, 100, text.replace("me:hunter2", "blanked"))


def silent(server, **more):
    """The kubelet of w1 has this server, and has not reported for five minutes."""
    cluster = changed(HEALTHY, "w1", "kubelet", kubeconfig_server=f"https://{server}:6443", **more)
    for each in HEALTHY.masters:
        old = HEALTHY.now - timedelta(minutes=5)
        leases = tuple(replace(one, renewed=old) if one.name == "w1" else one for one in each.controllers.leases)
        cluster = changed(changed(cluster, each.name, "controllers", leases=leases), each.name, "apiserver", started=1)
    return cluster


def followed(cluster, **facts):
    asked = failed.to_ask(cluster)
    traces = {host: Traces(asked[host], clients=facts.get(host)) for host in asked}
    return replace(cluster, nodes=tuple(replace(each, traces=traces.get(each.name)) for each in cluster.nodes))


def behind_proxy(*files, through="refused", direct="answers", cluster=None):
    variables = {"kubelet": {"HTTPS_PROXY": "http://blanked@p:1"}}
    own = ClientFacts(
        {"kubelet": files}, variables, direct={0: RequestAttempt(direct)}, proxied={0: RequestAttempt(through)}
    )
    return followed(cluster or silent("10.9.9.9"), w1=own, m1=ClientFacts(environments={"kubelet": {}}))


def behind_balancer(program, text, result="closed", started=200):
    balancer = Balancer(program, program, "", started, (file("other", text),))
    own = ClientFacts(environments={"kubelet": {}}, balancers=(balancer,), direct={0: RequestAttempt(result)})
    return followed(silent("127.0.0.1"), w1=own)


def roots(cluster):
    return [each.id for each in diagnosed(cluster).findings if not each.cause]


def broken(cluster):
    return paths(cluster)[0].broken


def test_a_healthy_cluster_gets_no_follow_up_read():
    assert failed.to_ask(HEALTHY) == {}


@pytest.mark.parametrize(
    ("host", "exempting", "others"),
    [
        ("10.0.0.1", "* 10.0.0.1 10.0.0.1:6443 10.0.0.9/24 a,10.0.0.1", "10.0.0.* 10.0.0.1:443 .0.0.1 10.1.0.0/16 /"),
        ("fd00::1", "fd00::/64 fd00:0::1 [fd00::1]:6443", "10.0.0.0/8 [fd00::1]"),
        ("api.example.org", "API.example.org example.org .example.org *.org", "ample.org .api.example.org 0.0.0.0/0 ,"),
        ("localhost", "other", ""),
        ("127.0.0.2", "other", ""),
    ],
)
def test_no_proxy_is_read_as_go_reads_it(host, exempting, others):
    entries = [*exempting.split(), *others.split()]
    proxied = [each for each in entries if proxy_variable({"https_proxy": "p", "no_proxy": each}, host, 6443)]
    assert proxied == others.split()


def test_capital_names_win_and_http_proxy_is_not_for_tls():
    both = {"HTTPS_PROXY": "a", "https_proxy": "b", "NO_PROXY": "x", "no_proxy": "*"}
    assert proxy_variable(both, "api", 443) == "HTTPS_PROXY"
    assert proxy_variable({"HTTP_PROXY": "a", "HTTPS_PROXY": ""}, "api", 443) == ""


@pytest.mark.parametrize(
    ("form", "before", "added", "after"),
    [
        ("unit", 'Environment="HTTPS_PROXY=p" \\\n "no_proxy=a, b', ",10.9.9.9", '"\n'),
        ("unit", "Environment=HTTPS_PROXY=p NO_PROXY=", "10.9.9.9", " TZ=UTC\n"),
        ("unit", "[Service]\n", "Environment=NO_PROXY=10.9.9.9\n", "Environment=TZ=UTC \\\n HTTPS_PROXY=p\n"),
        ("env", "HTTPS_PROXY=p\nNO_PROXY='a", ",10.9.9.9", "'\n"),
        ("env", "HTTPS_PROXY=p\nNO_PROXY=a, b", ",10.9.9.9", "\n"),
        ("env", "", "NO_PROXY=10.9.9.9\n", "https_proxy=p\n"),
        ("manifest", "env:\n", '- name: NO_PROXY\n  value: "10.9.9.9"\n', "- name: HTTPS_PROXY\n  value: p\n"),
        ("manifest", "env:\n- {name: HTTPS_PROXY, value: p}\n- name: NO_PROXY\n  value: 'a", ",10.9.9.9", "'\n"),
    ],
)
def test_the_server_is_added_to_no_proxy_in_each_form(form, before, added, after):
    assert broken(behind_proxy(file(form, before + after))).remedy.text == before + added + after


def test_a_proxy_is_the_cause_with_its_line_a_peer_and_a_diff():
    cluster = behind_proxy(file("unit", GLOBAL))
    result = diagnosed(cluster)
    assert roots(cluster) == ["network.proxy_in_the_way@w1"]
    assert "HTTPS_PROXY in line 2 of /etc/x" in result.findings[0].summary
    assert "on m1, where it works, kubelet has no proxy" in result.findings[0].evidence
    (refusal,) = result.refusals
    assert (refusal.consent, refusal.diff[-1].split()[-1]) == ("config.connection", "NO_PROXY=localhost,10.9.9.9")


@pytest.mark.parametrize(
    ("log", "through", "root"),
    [
        ("Authorization error (user=x, verb=get, resource=nodes)", "refused", "network.proxy_in_the_way@w1"),
        ("Authorization error (user=x, verb=get, resource=nodes)", "answers", "node.logs_unavailable@w1"),
        ("Forbidden (user=x, verb=get, resource=nodes)", "refused", "node.logs_unavailable@w1"),  # the server answered
    ],
)
def test_a_kubelet_with_a_fresh_lease_is_followed_if_it_cannot_authorize_a_request(log, through, root):
    cluster = replace(HEALTHY, asked={"w1": RequestResults(log=log)})
    assert roots(behind_proxy(file("unit", GLOBAL), through=through, cluster=cluster)) == [root]


@pytest.mark.parametrize(("through", "direct"), [("answers", "answers"), ("unknown", "answers"), ("closed", "refused")])
def test_a_proxy_is_not_blamed_without_proof(through, direct):
    assert roots(behind_proxy(file("unit", GLOBAL), through=through, direct=direct)) == ["node.not_ready@w1"]


def test_the_direct_way_is_not_judged_behind_a_proxy_that_works():
    assert broken(behind_proxy(file("unit", GLOBAL), through="answers", direct="refused")) is None


def test_a_proxy_without_a_file_gets_the_command():
    cluster = behind_proxy()
    finding = diagnosed(cluster).findings[0]
    assert finding.repair == ""
    assert advice_for(finding, cluster).command.startswith("systemctl unset-environment HTTPS_PROXY && ")


def test_unread_is_never_a_pass():
    (path,) = paths(followed(silent("10.9.9.9")))
    assert {hop.state for hop in path.hops} == {"unread"}


@pytest.mark.parametrize("helps", [True, False])
def test_a_change_keeps_the_password_and_stays_only_if_the_kubelet_reports(monkeypatch, helps):
    cluster, texts = behind_proxy(file("unit", GLOBAL)), [GLOBAL]
    (step,) = diagnosed(replace(cluster, allow=frozenset(["config.connection"]))).steps
    monkeypatch.setattr(Work, "cluster_now", lambda work: HEALTHY if helps else cluster)
    monkeypatch.setattr(trial, "wait", lambda seconds, attempt: attempt())

    def node(script, args, host):
        if script == "file_copy":
            return f"@value piece {base64.b64encode(texts[-1].encode()).decode()}\n@done\n"
        texts.append(base64.b64decode(args["contents_1"][0][1:]).decode())
        return "@value way 1\n@changed\n@done\n"

    (part,) = connection_setting_apply.apply(Work(node, "w1"), step)
    assert texts[1:] == [GLOBAL.replace("localhost", "localhost,10.9.9.9"), *[GLOBAL] * (not helps)]
    assert (part.changed, "did not help" in part.failed) == (helps, not helps)
    assert "hunter2" not in repr((step, part))


HAPROXY = "frontend a\n bind *:6443\n default_backend b\nbackend b\n%sbackend web\n server x 10.8.8.8:80\n"
NGINX = (
    "stream {\nupstream b {\n%s}\nupstream web {\n server 10.8.8.8:80;\n}\n"
    "server {\n listen 80;\n proxy_pass web;\n}\nserver {\n listen 127.0.0.1:6443;\n proxy_pass b;\n}\n}\n"
)


@pytest.mark.parametrize(
    ("program", "text", "line"), [("haproxy", HAPROXY, " server m{0} {1} check\n"), ("nginx", NGINX, " server {1};\n")]
)
def test_a_balancer_gets_the_api_servers_and_keeps_the_rest(program, text, line):
    old = text % (line.format(8, "10.9.9.8:6443") + line.format(9, "[fd00::9]:6443"))
    right = text % "".join(line.format(*each) for each in enumerate(APIS, 1))
    assert roots(behind_balancer(program, old)) == ["network.balancer_outdated@w1"]
    assert broken(behind_balancer(program, old)).remedy.text == right
    assert broken(behind_balancer(program, old, "answers")) is None
    assert broken(behind_balancer(program, right)).kind == "TLS"
    assert broken(behind_balancer(program, right, started=50)).command.endswith(f"systemctl restart {program}")


def test_a_wrong_line_of_hosts_gets_the_address_of_the_peer():
    hosts = {"hosts": (file("other", "127.0.0.1 localhost\n10.9.9.9 api other\n"),)}
    own = ClientFacts(hosts, names={"api": Resolved("hosts", "10.9.9.9")}, direct={0: RequestAttempt("silent")})
    peer = ClientFacts(names={"api": Resolved("dns", "10.9.9.1")})
    cluster = followed(silent("api", endpoint=Endpoint("api", "hosts", "10.9.9.9")), w1=own, m1=peer)
    assert roots(cluster) == ["network.hosts_line_wrong@w1"]
    assert broken(cluster).remedy.text == "127.0.0.1 localhost\n10.9.9.1 api\n10.9.9.9 other\n"


def asking(text, *questions, form="yaml", by=("shop/a", "shop/c")):
    name = "kubernetes.default.svc.cluster.local"
    asked = [
        PodRequest("dns", "w1", pod, 7, "10.244.1.2", at, 53, "udp", outcome, name=name, resolver=whose)
        for at, outcome, whose in questions
        for pod in by
    ]
    services = replace(HEALTHY.services, dns=("10.96.0.10",))
    pods = (PodResolver("shop/a", "10.9.9.53", "cluster.local"), PodResolver("shop/b", "10.96.0.10", "cluster.local"))
    cluster = replace(HEALTHY, asked={"w1": RequestResults(tuple(asked))}, services=services)
    return followed(cluster, w1=ClientFacts({"pod": (file(form, text),)}, pods=pods))


@pytest.mark.parametrize(
    ("form", "text"),
    [("yaml", "clusterDNS:\n- %s\n"), ("yaml", 'clusterDNS: ["%s"]\n'), ("env", 'KUBELET_ARGS="--cluster-dns=%s"\n')],
)
def test_a_wrong_dns_address_is_set_back_and_its_pods_are_named(form, text):
    cluster = asking(text % "10.9.9.53", ("10.9.9.53", "timeout", "both"), form=form)
    assert roots(cluster) == ["kubelet.cluster_dns_wrong@w1"]
    assert broken(cluster).remedy.text == text % "10.96.0.10"
    assert broken(cluster).remedy.note.endswith("replaced: shop/a")


@pytest.mark.parametrize(("left", "is_named"), [("kube-system/nodelocaldns", True), ("kube-system/other", False)])
def test_a_deleted_dns_cache_is_named_if_its_configmap_is_left(left, is_named):
    cluster = asking("clusterDNS: [169.254.25.10]\n", ("169.254.25.10", "timeout", "both"))
    hop = broken(changed(cluster, "m1", "rbac", config_maps=(left,)))
    assert ("the DaemonSet nodelocaldns of that DNS cache was deleted" in hop.says) == is_named
    assert hop.remedy.text == "clusterDNS: [10.96.0.10]\n"


def test_a_wrong_domain_is_set_back():
    text = "clusterDNS: [10.96.0.10]\nclusterDomain: %s\n"
    assert broken(asking(text % "other", ("10.96.0.10", "error", "both"))).remedy.text == text % "cluster.local"


def test_the_kubelet_is_not_blamed_if_dns_itself_is_down():
    assert broken(asking("clusterDNS: [10.96.0.10]\n", ("10.96.0.10", "timeout", "both"))) is None


@pytest.mark.parametrize(("by", "severity"), [(["shop/a"], "warning"), (["shop/a", "shop/c"], "critical")])
def test_only_the_pods_with_the_old_address_are_replaced(by, severity):
    questions = ("10.9.9.53", "timeout", "own"), ("10.96.0.10", "answered", "new")
    cluster = asking("clusterDNS: [10.96.0.10]\n", *questions, by=by)
    assert diagnosed(cluster).findings[0].severity == severity
    assert diagnosed(cluster).steps == ()
    (step,) = diagnosed(replace(cluster, allow=frozenset(["network.pod_resolver_outdated"]))).steps
    assert step.args["replaces"] == {"what": "named", "node": "w1", "names": ["shop/a"]}


def test_the_control_plane_is_followed_by_its_logs():
    cluster, m1 = silent("10.9.9.9"), HEALTHY.node("m1")
    line = 'E1 Get "https://10.9.9.9:%s": proxyconnect tcp: dial tcp 10.8.8.8:3128: i/o timeout'
    now, etcd = m1.apiserver.now, f"{m1.apiserver.address}:2379"
    manager = replace(m1.controllers.controllers[0], log_tail=(line % "6443/apis/x",), log_written=now)
    cluster = changed(cluster, "m1", "controllers", controllers=(manager,))
    cluster = changed(cluster, "m1", "apiserver", log_tail=(line % "10250/blanked",), log_written=now)
    dialled = (f'Err: desc = "transport: Error while dialing: dial tcp {etcd}: i/o timeout"',)
    cluster = changed(cluster, "m2", "apiserver", readyz=0, etcd_servers=(f"https://{etcd}",), log_tail=dialled)
    assert [(each.client, each.server, each.at) for each in failed.failed_connections(cluster)[:-1]] == [
        ("kube-controller-manager", "apiserver", "10.9.9.9:6443"),
        ("kube-apiserver", "kubelet", "10.9.9.9:10250"),
        ("kube-apiserver", "etcd", etcd),
    ]


def test_the_report_has_the_path_and_the_page_draws_it():
    cluster = behind_proxy(replace(file("unit", GLOBAL), path="/etc/<b>"))
    (path,) = json.loads(json.dumps(plain_paths(cluster)))
    assert [hop["kind"] for hop in path["hops"] if hop["state"] == "passes"] == ["network", "listener", "TLS"]
    page = page_of(diagnosed(cluster), cluster, run_id="run")
    column = page.connections.targets.index("API server")
    assert [cells[column] for cells in page.connections.reach.values()] == [True, True, True, False]
    assert '<li class="fails first"><span><strong>environment' in as_html(page)
    assert "/etc/<b>" not in as_html(page)
