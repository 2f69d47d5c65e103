"""The kind and the fields of logged errors, and what a finding makes of an error that nothing explains."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from builders.captured import changed
from builders.logging_errors import addon_logs, dns_logs, logs, outcome, settled

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.logs.errors import (
    Forbidden,
    Refused,
    Undecryptable,
    Unreachable,
    read_error,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.logs.following import with_error_causes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.logs.logged_errors import (
    error_behind,
    errors_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.network.failed import failed_connections
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import Webhook
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.health_tests.canary import PodCanary
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import Endpoint
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

NOT_READY = {"readyz": 500, "readyz_failed": ("poststarthook/any",)}
CALL = (
    'failed calling webhook "pods.example.org": failed to call webhook: Post "https://injector.team.svc:443/pods?timeout'
    '=5s": dial tcp 10.96.7.7:443: connect: connection refused'
)
LISTING = 'Failed to watch *v1.Service: Get "https://{}/api/v1/services?limit=500": {}'.format


@pytest.mark.parametrize(
    ("line", "error"),
    [
        (LISTING("10.96.0.1:443", "dial tcp 10.96.0.1:443: i/o timeout"), Unreachable("10.96.0.1", 443)),
        (LISTING("[fd00::1]:6443", "net/http: TLS handshake timeout"), Unreachable("fd00::1", 6443)),
        (LISTING("api.example.org", "EOF"), Unreachable("api.example.org", 443)),
        ('to {Addr: "10.0.0.2:2379", }. Err: "dial tcp 10.0.0.2:2379: i/o timeout"', Unreachable("10.0.0.2", 2379)),
        (CALL, Unreachable("injector.team.svc", 443, is_relayed=True)),
        (
            r'err="leases.coordination.k8s.io \"a\" is forbidden: User \"u\" cannot get resource \"leases\" in API '
            r'group \"coordination.k8s.io\" in the namespace \"kube-system\""',
            Forbidden("u", "get", "coordination.k8s.io", "leases", "kube-system", "a"),
        ),
        ('unable to transform key "/registry/secrets/a/b": invalid padding on input', Undecryptable()),
        ('failed to decrypt DEK: desc = "dial unix /run/kms.sock: connect"', Undecryptable(is_of_plugin=True)),
        (LISTING("a", "x509: certificate is valid for 10.0.0.1, ::1, not 10.96.0.1"), Refused("names", "10.96.0.1")),
        (LISTING("a", "x509: certificate has expired or is not yet valid: current time"), Refused("dates")),
        (LISTING("a", "x509: certificate signed by unknown authority"), Refused("authority")),
        ("curl: (60) SSL certificate problem: certificate has expired", Refused("dates")),
        ("curl: (60) SSL certificate problem: unable to get local issuer certificate", Refused("authority")),
        (
            "no alternative certificate subject name matches target ipv4 address '10.0.0.9'",
            Refused("names", "10.0.0.9"),
        ),
        ("[INFO] plugin/kubernetes: failed to list *v1.Service: Unauthorized", Refused("credential")),
        ('E0104 1 "Unable to authenticate the request" err="x509: certificate has expired"', None),
        ("[ERROR] plugin/errors: 2 example.org. A: dial tcp 10.0.0.53:53: i/o timeout", None),
        ('E0104 19:24:00.1 1 proxier.go:734] "Error cleaning up nftables rules" err="could not run nftables"', None),
        ('E0104 19:24:00.1 1 server.go:256] "Kube-proxy configuration may be incomplete or incorrect" err="x"', None),
        ("I0104 19:24:00.1 1 any.go:1] Caches are synced", None),
    ],
)
def test_an_error_is_read_into_its_kind(line, error):
    assert read_error(line) == error


def test_an_error_of_no_known_kind_is_the_headline_and_the_next_step_shows_the_log():
    cluster = logs(settled(), "the frobnicator has no pool 7", **NOT_READY)
    found = outcome(cluster)[0]["apiserver.not_ready@m1"]
    assert found.summary.endswith("kube-apiserver keeps failing with: the frobnicator has no pool 7")
    advice = advice_for(found, cluster)
    assert (advice.command, advice.is_exact) == ("tail -n 20 /var/log/containers/kube-apiserver-*", True)


def test_the_same_holds_for_an_add_on():
    cluster = dns_logs("[ERROR] plugin/own: no pool")
    found = outcome(cluster)[0]["addon.not_ready@m1"]
    assert found.summary.endswith("coredns on w1 keeps failing with: [ERROR] plugin/own: no pool")
    assert advice_for(found, cluster).command == "kubectl -n kube-system logs coredns-5d-abcde -c c --tail 40"


def test_a_running_add_on_does_not_keep_failing_with_what_it_logs_once_at_each_start():
    cluster = dns_logs("[ERROR] plugin/own: no pool")
    facts = cluster.node("w1").addons
    runs = tuple(replace(facts.words[0], lines=(line,)) for line in facts.words[0].lines[::-1])
    assert errors_of(cluster, "kube-system/coredns")
    assert not errors_of(changed(cluster, "w1", "addons", words=runs), "kube-system/coredns")


@pytest.mark.parametrize(("message", "when"), [("no pool", {"times": 1}), ("no pool", {"silent_for": 600}), (CALL, {})])
def test_a_single_an_old_or_a_relayed_error_explains_no_readiness(message, when):
    cluster = logs(settled(), message, **when, **NOT_READY)
    assert error_behind(outcome(cluster)[0]["apiserver.not_ready@m1"], cluster) is None


def test_a_failing_readiness_check_names_the_kms_plugin():
    cluster = changed(settled(), "m1", "apiserver", readyz=500, readyz_failed=("kms-providers",))
    assert "start its KMS plugin" in advice_for(outcome(cluster)[0]["apiserver.not_ready@m1"], cluster).text


@pytest.mark.parametrize(("name", "is_missed"), [("10.96.0.1", True), ("elsewhere.example.org", False)])
def test_a_refused_name_of_the_service_leads_to_the_certificate(name, is_missed):
    cluster = dns_logs(LISTING(name, f"x509: certificate is valid for m1, not {name}"))
    for master in cluster.masters:
        certs = (replace(c, sans=tuple(san for san in c.sans if san != "IP:10.96.0.1")) for c in master.pki.certs)
        cluster = changed(cluster, master.name, "pki", certs=tuple(certs))
    assert outcome(cluster)[0]["addon.not_ready@m1"].cause == "pki.names_missing@m1" * is_missed


@pytest.mark.parametrize(("host", "is_missed"), [("m1", True), ("w1", False)])
def test_the_name_of_the_load_balancer_is_missed_if_the_kubelet_of_a_master_is_refused(host, is_missed):
    cluster, name = settled(), "api.lab.internal"
    for master in cluster.masters:
        certs = (replace(c, sans=tuple(san for san in c.sans if san != f"DNS:{name}")) for c in master.pki.certs)
        cluster = changed(cluster, master.name, "pki", certs=tuple(certs))
    needs = cluster.node(host).kubelet.needs
    said = f"curl: (60) SSL: no alternative certificate subject name matches target host name '{name}'"
    needs = replace(needs, pods=replace(needs.pods, unread=said))
    server = {"kubeconfig_server": f"https://{name}:6443", "endpoint": Endpoint(name, "hosts", "10.77.0.10")}
    cluster = changed(cluster, host, "kubelet", needs=needs, **server)
    assert ("pki.names_missing@m1" in outcome(cluster)[0]) == is_missed


@pytest.mark.parametrize(("server", "followed"), [("10.9.9.9:6443", [("10.244.3.2", "dns")]), ("10.9.9.9:22", [])])
def test_an_add_on_is_followed_from_its_own_address_to_servers_of_the_cluster(server, followed):
    cluster = dns_logs(LISTING(server, f"dial tcp {server}: i/o timeout"))
    assert [(each.source, each.function) for each in failed_connections(cluster)] == followed


@pytest.mark.parametrize(
    "error",
    ["dial tcp 127.0.0.1:6443: connect: connection refused", "x509: certificate is valid for m1, not 127.0.0.1"],
)
def test_a_ready_kube_proxy_that_only_a_master_could_serve_gets_the_server_of_the_kubelets(error):
    workloads = dns_logs().node("m1").controllers.workloads[1:]
    cluster = changed(settled(), "m1", "controllers", proxy_server="127.0.0.1:6443", workloads=workloads)
    refusals = outcome(addon_logs(cluster, "kube-system/kube-proxy-abcde", LISTING("127.0.0.1:6443", error)))[2]
    assert "addon.proxy_server_unreachable" in [each.consent for each in refusals]


def with_webhook(ready_for):
    since = settled().now - timedelta(seconds=ready_for)
    hook = Webhook(
        "mutatingwebhookconfigurations/a", 0, "pods.example.org", True, "team/injector", ("pods",), False, True
    )
    return changed(settled(), "m1", "rbac", webhooks=(replace(hook, since=since),))


def test_a_ready_webhook_whose_calls_fail_may_be_ignored_and_is_no_api_server():
    cluster = logs(with_webhook(600), CALL)
    found, __, (refusal,) = outcome(cluster)
    assert (
        "calls fail although a pod of team/injector is ready" in found["apiserver.webhook_unavailable@m1"].evidence[0]
    )
    assert (found["apiserver.webhook_unavailable@m1"].severity, refusal.consent) == (
        "warning",
        "apiserver.webhook_ignore",
    )
    assert [(each.client, each.server) for each in failed_connections(cluster)] == [("kube-apiserver", "webhook")]


def test_calls_that_failed_before_its_pod_was_ready_do_not_count():
    assert not outcome(logs(with_webhook(20), CALL, silent_for=30))[0]


def test_a_canary_that_a_ready_webhook_stops_is_its_consequence():
    canary = PodCanary(not_started=f"it could not be created: {CALL}", lacks="start_pod")
    found = outcome(replace(with_webhook(600), pod_canaries={"w1": canary}))[0]
    assert found["node.canary_failed@w1"].cause == "apiserver.webhook_unavailable@m1"
    assert found["apiserver.webhook_unavailable@m1"].severity == "critical"


def test_the_pause_image_that_a_canary_lacks_is_copied():
    pull = 'failed to get sandbox image "registry.k8s.io/pause:3.10": failed to pull image'
    canary = PodCanary(not_started=f"its status is ContainerCreating; FailedCreatePodSandBox: {pull}")
    found, (step,), __ = outcome(replace(settled(), pod_canaries={"w1": canary}))
    assert found["node.canary_failed@w1"].cause == "runtime.image_missing@w1"
    assert (step.id, step.args["images"]) == ("image_copy@w1", ["registry.k8s.io/pause:3.10"])


def scheduler_refuses(certificate_age):
    """The scheduler of m1 did not trust its API server until ten seconds ago."""
    cluster = settled()
    master, error = cluster.node("m1"), LISTING("10.77.1.11:6443", "x509: certificate signed by unknown authority")
    now = master.apiserver.now
    tail = tuple(f"E0104 19:24:0{second}.1 1 any.go:1] {error}" for second in range(2))
    controllers = tuple(
        replace(one, log_tail=tail, log_written=now - 10, started=now - 3600) if one.name == "kube-scheduler" else one
        for one in master.controllers.controllers
    )
    certs = tuple(replace(c, mtime=now - certificate_age) if c.name == "apiserver" else c for c in master.pki.certs)
    return changed(changed(cluster, "m1", "controllers", controllers=controllers), "m1", "pki", certs=certs)


@pytest.mark.parametrize(("certificate_age", "is_current"), [(8, False), (60, True), (-9000, True)])
def test_a_refusal_of_the_certificate_before_this_one_is_over(certificate_age, is_current):
    assert bool(errors_of(scheduler_refuses(certificate_age), "kube-scheduler")) == is_current


def test_a_controller_that_refuses_its_api_server_has_a_cause_on_its_own_node():
    down = Finding("controllers.down", "m1", "critical", "kube-scheduler reaches no API server")
    assert "pki.cert_untrusted" in with_error_causes(down, scheduler_refuses(60), ())
    assert not with_error_causes(down, settled(), ())
