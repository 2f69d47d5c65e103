"""A webhook that fails closed, has a ready pod, and cannot be called. Real curl meets a real TLS server."""

from __future__ import annotations

import socket
from base64 import b64encode
from dataclasses import replace
from http.server import BaseHTTPRequestHandler

import pytest
from builders.captured import captured, changed
from builders.reading import each_failure, read_on_nodes, read_once
from builders.small_steps import Machine
from builders.tls_api import Authority, tls_server
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.workloads import webhooks_read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver import webhook_servers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import endpoints, webhooks
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.replace_pods import replace_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.advice import advice_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore

NAME = "hooks.db.svc"
OWN = Authority("own")


def with_webhook(bundle, port=443, policy="Fail"):
    client = {
        "service": {"namespace": "db", "name": "hooks", "port": port},
        "caBundle": b64encode(bundle.encode()).decode(),
    }
    rule = {"apiGroups": ["example.org"], "resources": ["clusters"], "operations": ["CREATE"]}
    hook = {"name": "v.example.org", "failurePolicy": policy, "clientConfig": client, "rules": [rule]}
    rows = [(200, [{"cells": ["hooks", "10.244.1.3:9443"]}]), (200, [{"cells": ["hooks", "ClusterIP", "127.0.0.1"]}])]
    configuration = {"metadata": {"name": "db"}, "webhooks": [hook]}
    found = tuple(webhooks("validatingwebhookconfigurations", [configuration], endpoints(["db/hooks"], rows)))
    cluster = captured("current", "healthy")
    nodes = (replace(n, rbac=replace(n.rbac, webhooks=found)) if n.is_master else n for n in cluster.nodes)
    return replace(cluster, nodes=tuple(nodes))


def tried(cluster, tmp_path, shell):
    """The cluster after the read, with the script run here."""
    machine, store = Machine(tmp_path, shell), RunStore(tmp_path / "store")
    (tmp_path / "bin" / "curl").unlink()
    work = Work(lambda script, args, host: "\n".join([*machine.run("webhook_servers.sh", **args).rest, "@done\n"]))
    return read_on_nodes("webhook_faults", work, store, cluster)


class Quiet(BaseHTTPRequestHandler):
    def log_message(self, *args):
        pass


SERVERS = {
    "it works": (OWN.pem, {}, ""),
    "its caBundle was removed": ("", {}, "its caBundle has no CA, so the certificate of db/hooks is not trusted"),
    "its caBundle is a placeholder": ("\n", {}, "its caBundle has no CA"),
    "it has another CA": (Authority("other").pem, {}, "is not valid with its caBundle"),
    "its CA was made again": (Authority("own").pem, {}, "is not valid with its caBundle"),
    "its certificate has expired": (OWN.pem, {"hours": -0.001}, "expired"),
    "its certificate has another name": (OWN.pem, {"name": "old.db.svc"}, NAME),
}


@pytest.mark.needs("curl")
@pytest.mark.parametrize(("bundle", "issued", "says"), SERVERS.values(), ids=SERVERS)
def test_a_certificate_that_does_not_fit_the_ca_bundle_is_named(shell, tmp_path, bundle, issued, says):
    name = issued.get("name", NAME)
    (tmp_path / "pair").write_text("".join(OWN.sign(name, name, hours=issued.get("hours", 1))))
    (tmp_path / "ca").write_text(OWN.pem)
    with tls_server(Quiet, ("127.0.0.1", 0), tmp_path / "pair", tmp_path / "ca") as port:
        cluster = tried(with_webhook(bundle, port), tmp_path, shell)
    findings = diagnosed(cluster).findings
    assert [finding.code for finding in findings] == (["apiserver.webhook_unavailable"] if says else [])
    for finding in findings:
        assert finding.summary.startswith("no clusters.example.org can be created or changed")
        assert says in finding.summary
        assert advice_for(finding, cluster).command == "kubectl get -o yaml validatingwebhookconfigurations/db"


@pytest.mark.needs("curl")
@pytest.mark.parametrize("services_work", [True, False])
def test_a_closed_port_only_counts_if_services_work(shell, tmp_path, monkeypatch, services_work):
    if services_work:
        monkeypatch.setattr(webhooks_read, "is_connection_telling", lambda webhook, cluster: True)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        cluster = tried(with_webhook(OWN.pem, closed.getsockname()[1]), tmp_path, shell)
    said = ["accepts no connection" in finding.summary for finding in diagnosed(cluster).findings]
    assert said == [True] * services_work


def doubts(cluster):
    diagnosis = diagnosed(cluster)
    assert diagnosis.findings == ()
    return [outcome.why for outcome in diagnosis.unknown if outcome.code == "apiserver.webhook_unavailable"]


@each_failure
def test_a_webhook_that_was_not_tried_is_not_a_good_one(tmp_path, failure, reason):
    (why,) = doubts(read_on_nodes("webhook_faults", Work(failure), RunStore(tmp_path), with_webhook(OWN.pem)))
    assert "v.example.org" in why
    assert reason in why


@pytest.mark.parametrize(("answer", "count"), [("server 0 0 0.01 \n@done\n", 0), ("@done\n", 1)])
def test_only_a_server_with_a_result_counts_as_tried(tmp_path, answer, count):
    cluster = read_on_nodes("webhook_faults", Work(lambda *asked: answer), RunStore(tmp_path), with_webhook(OWN.pem))
    assert len(doubts(cluster)) == count


def test_the_servers_beyond_the_limit_are_not_good_ones_and_those_for_pods_come_first(tmp_path):
    cluster = with_webhook(OWN.pem)
    (webhook,) = cluster.node("m1").rbac.webhooks
    many = [replace(webhook, name=f"v{number}", port=1000 + number) for number in range(30)]
    cluster = changed(cluster, "m1", "rbac", webhooks=(*many, replace(webhook, resources=("pods",))))
    work = Work(lambda *asked: "".join(f"server {number} 0 0.01 \n" for number in range(30)) + "@done\n")
    (why,) = doubts(read_on_nodes("webhook_faults", work, RunStore(tmp_path), cluster))
    assert "webhook v29 " in why


def test_no_pod_is_deleted_while_a_webhook_for_pods_is_untried(tmp_path):
    cluster = with_webhook(OWN.pem)
    (webhook,) = cluster.node("m1").rbac.webhooks
    cluster = changed(cluster, "m1", "rbac", webhooks=(replace(webhook, resources=("pods",)),))
    cluster = read_on_nodes("webhook_faults", Work(lambda *asked: "@rc 1\n"), RunStore(tmp_path), cluster)
    with pytest.raises(Refuse, match="unknown whether a deleted pod would be replaced: the admission webhook"):
        replace_args.able_to_replace(cluster.node("w1"), cluster)


def test_a_webhook_that_fails_open_is_not_tried(tmp_path):
    assert read_once("webhook_faults", None, RunStore(tmp_path), with_webhook("", policy="Ignore"), ()) == []


@pytest.mark.parametrize(
    "answer",
    [
        "56 0.01 OpenSSL SSL_read: alert certificate required",
        "28 0.01 Operation timed out after 5000 milliseconds",
        "60 0.01 SSL certificate problem: unable to get issuer certificate",
        "60 0.01 SSL certificate problem: self signed certificate",
        "60 0.01 SSL certificate problem: EE certificate key too weak",
        "60 0.01 SSL certificate problem: CA signature digest algorithm too weak",
        "35 0.01 error:0A000172:SSL routines::wrong signature type",
    ],
)
def test_what_only_curl_may_fail_at_proves_nothing(answer):
    server = webhook_servers.Server("db/hooks", 443, "10.96.0.9", Authority("intermediate", OWN).pem)
    assert webhook_servers.parse([server], [f"server 0 {answer}"]) == {}


def test_only_the_certificates_of_a_ca_bundle_are_kept():
    certificate, key = OWN.sign(NAME)
    assert with_webhook(key + certificate).node("m1").rbac.webhooks[0].ca_bundle == certificate
