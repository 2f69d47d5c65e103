"""The experiments and the deletion of a key, with their real scripts, on a real kube-apiserver and etcd. No cluster."""

from __future__ import annotations

import base64
import json
import socket
import subprocess
import time
from contextlib import contextmanager
from dataclasses import replace
from types import SimpleNamespace

import pytest
from builders.captured import changed
from builders.confined import confined
from builders.logging_errors import logs, outcome, settled
from builders.ports import reserved_port
from builders.real_apiserver import HERE, api_server
from builders.real_etcd import running
from builders.tls_api import Authority
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.experiments.bench import Bench
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.experiments_read import narrow_down
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.experiments import subjects
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.experiments.experiments_means import (
    clues_below,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.experiments.openings import for_lists
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import webhooks
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.experiments.experiments import Split
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.apiserver.webhooks_plan import selector_patch
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.keys import etcd_key_delete_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import assignments, unguarded

HOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
LEASE = subjects.lease_update("kube-system", "kube-scheduler")
TORN = b"k8s\0\n\x0fhunter2"
ENCRYPTION = {
    "apiVersion": "apiserver.config.k8s.io/v1",
    "kind": "EncryptionConfiguration",
    "resources": [
        {"resources": ["secrets"], "providers": [{"aescbc": {"keys": [{"name": "k", "secret": "A" * 43 + "="}]}}]}
    ],
}


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    root, authority = tmp_path_factory.mktemp("api"), Authority("clients")
    (root / "conf").write_text(json.dumps(ENCRYPTION))
    (root / "ca.crt").write_text(authority.pem)
    (root / "admin.pem").write_text("".join(authority.sign("admin")))
    user = {"client-certificate": f"{root}/admin.pem", "client-key": f"{root}/admin.pem"}
    (root / "admin.conf").write_text(json.dumps({"users": [{"name": "admin", "user": user}]}))
    subprocess.run(["openssl", "genrsa", "-out", root / "sa.key", "2048"], check=True, capture_output=True)
    with (
        reserved_port() as port,
        reserved_port() as closed,
        running("3.5", root / "etcd") as etcd,
        api_server(root, etcd, port, "--client-ca-file=ca.crt") as ask,
    ):
        binding = {"roleRef": {"kind": "ClusterRole", "name": "cluster-admin"}, "metadata": {"name": "admin"}}
        binding["subjects"] = [{"kind": "User", "name": "admin"}]
        ask("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", binding)
        ask(LEASE.subject.rpartition("/")[0], {"metadata": {"name": "kube-scheduler"}})
        for number in range(70):
            ask(f"{HERE}/configmaps", {"metadata": {"name": f"order-{number}"}})
        url = f"http://127.0.0.1:{etcd._connection.port}"
        own = {"address": "127.0.0.1", "at": "", "port": port, "ca": root / "apiserver.crt", "ca_key": ""}
        own |= dict.fromkeys(("confs", "admin_conf"), root / "admin.conf") | {"conf_dir": root, "peer_endpoint": url}
        own |= dict.fromkeys(("peer_ca", "peer_cert", "peer_key"), root / "admin.pem")
        printed = []

        def run(script, args, host):
            given = {**args, **own, **({"urls": [url] * len(args["urls"])} if "urls" in args else {})}
            text = unguarded(f"{script}.sh", ["KR_RUN=run1 KR_STEP=try@m1 KR_FACTOR=1", *assignments(given)])
            done = subprocess.run(
                ["sh", "-s"], input=confined(f"{text}\necho @done", root), capture_output=True, text=True, check=False
            )
            printed.append(done.stdout + done.stderr)
            return printed[-1]

        yield SimpleNamespace(root=root, etcd=etcd, ask=ask, run=run, work=Work(run), printed=printed, closed=closed)


def narrowed(site, cluster, *splits):
    return replace(cluster, experiments=narrow_down(Bench(site.work, cluster, time.monotonic() + 120), splits))


@contextmanager
def stored(site, records):
    """Yield the cluster with the experiments that its API server's error calls for."""
    for key, value in records.items():
        assert site.etcd.write(key.encode(), value)
    resource = next(iter(records)).split("/")[2]
    cluster = logs(settled(), f"cacher ({resource}): unexpected ListAndWatch error: unexpected EOF; reinitializing...")
    try:
        yield narrowed(site, cluster, *for_lists(cluster))
    finally:
        for key in records:
            site.etcd.ask("kv/deleterange", key=base64.b64encode(key.encode()).decode())
            site.etcd.history.pop(key.encode())


def deleted(site, step, monkeypatch):
    monkeypatch.setattr(etcd_key_delete_apply, "snapshot", lambda *__: StepResult(lines=("snapshot",)))
    return [line for part in etcd_key_delete_apply.apply(site.work, step) for line in part.lines]


@pytest.mark.parametrize(
    "records",
    [
        pytest.param({"/registry/secrets/default/old": b"k8s:enc:aescbc:v1:lost:" + bytes(48)}, id="key is missing"),
        pytest.param({"/registry/configmaps/default/old": b"k8s:enc:kms:v2:vault:" + bytes(48)}, id="no provider"),
        pytest.param({"/registry/configmaps/default/new": b'{"apiVersion":"v9","kind":"ConfigMap"}'}, id="newer API"),
        pytest.param({f"/registry/configmaps/default/x{n}": TORN for n in range(7)}, id="too many"),
    ],
)
def test_a_record_that_may_be_intact_is_named_and_never_deleted(site, records):
    with stored(site, records) as cluster:
        findings, steps, refusals = outcome(cluster, "etcd.key_delete")
    assert next(iter(records)) in str(findings["apiserver.list_fails@m1"].evidence)
    assert "apiserver.record_undecodable@m1" not in findings
    assert "etcd_key_delete" not in [planned.kind for planned in (*steps, *refusals)]


def test_undecodable_keys_are_found_among_good_ones_and_are_saved_before_their_deletion(site, monkeypatch):
    records = {
        "/registry/configmaps/default/order-33x": TORN,
        "/registry/configmaps/zone/last": b'{"apiVersion":"v1","kind":"ConfigMap","data":{"password":"hunter2"',
        "/registry/configmaps/a/first": b'{"apiVersion":"v1","kind":"ConfigMap","metadata":{"labels":{"a":5}}}',
    }
    with stored(site, records) as cluster:
        findings, steps, (question,) = outcome(cluster)
        assert (list(findings), steps, question.consent) == (["apiserver.record_undecodable@m1"], (), "etcd.key_delete")
        assert sorted(covered.split()[0] for covered in question.covers) == sorted(records)
        before = site.etcd.objects()
        assert deleted(site, outcome(cluster, "etcd.key_delete")[1][0], monkeypatch)[0] == "snapshot"
        assert {key.decode() for key in before.keys() - site.etcd.objects().keys()} == set(records)
    saved = [json.loads(path.read_text())["kvs"][0] for path in site.root.glob("vault/*/etcd-record-*.json")]
    assert sorted(base64.b64decode(record["value"]) for record in saved) == sorted(records.values())
    assert "hunter2" not in "".join(site.printed) + repr(cluster.experiments)


def test_a_key_that_was_written_since_the_experiment_stays(site, monkeypatch):
    with stored(site, {(key := "/registry/configmaps/default/mended"): TORN}) as cluster:
        site.etcd.write(key.encode(), b'{"apiVersion":"v1","kind":"ConfigMap"}')
        with pytest.raises(StepRefused, match="was written since"):
            deleted(site, outcome(cluster, "etcd.key_delete")[1][0], monkeypatch)
        assert key.encode() in site.etcd.objects()


def test_a_claim_stays_while_its_volume_would_be_deleted_with_it(site, monkeypatch):
    spec = {"accessModes": ["ReadWriteOnce"], "capacity": {"storage": "1Gi"}, "hostPath": {"path": "/tmp/v"}}
    spec |= {"persistentVolumeReclaimPolicy": "Delete", "claimRef": {"namespace": "default", "name": "data"}}
    site.ask("/api/v1/persistentvolumes", {"metadata": {"name": "ledger"}, "spec": spec})
    with stored(site, {(key := "/registry/persistentvolumeclaims/default/data"): TORN}) as cluster:
        with pytest.raises(StepRefused, match="first give ledger the reclaim policy Retain"):
            deleted(site, outcome(cluster, "etcd.key_delete")[1][0], monkeypatch)
        assert key.encode() in site.etcd.objects()


@contextmanager
def hooked(site, *hooks):
    """Yield the cluster with these webhooks: (name, policy, timeout, port, resource)."""
    whole = [
        {
            "name": f"{name}.example.org",
            "failurePolicy": policy,
            "timeoutSeconds": seconds,
            "clientConfig": {"url": f"https://127.0.0.1:{port}/"},
            "rules": [{"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": [resource]}],
            "objectSelector": {"matchExpressions": [{"key": "skip", "operator": "DoesNotExist"}]},
            "sideEffects": "None",
            "admissionReviewVersions": ["v1"],
        }
        for name, policy, seconds, port, resource in hooks
    ]
    made = site.ask(HOOKS, {"metadata": {"name": "engine"}, "webhooks": whole})
    time.sleep(1.5)  # the server loads it
    try:
        yield changed(settled(), "m1", "rbac", webhooks=tuple(webhooks(HOOKS.rpartition("/")[2], [made], {})))
    finally:
        site.ask(f"{HOOKS}/engine", {"kind": "DeleteOptions"}, "DELETE")


def only_m1(cluster):
    return changed(changed(cluster, "m2", "apiserver", readyz=0), "m3", "apiserver", readyz=0)


def test_a_silent_webhook_that_ignores_failures_is_set_aside_and_its_peers_are_not(site):
    with socket.create_server(("127.0.0.1", 0)) as silent:
        dead, closed = silent.getsockname()[1], site.closed
        hooks = (("slow", "Ignore", 5, dead, "leases"), ("pods", "Ignore", 5, dead, "pods"))
        with hooked(site, *hooks, ("quick", "Ignore", 5, closed, "*")) as cluster:
            tried = narrowed(site, only_m1(cluster), LEASE).experiments
            findings, (step,), __ = outcome(replace(cluster, experiments=tried), "apiserver.webhook_ignore")
            summary = findings["apiserver.admission_blocks@m1"].summary
            assert summary.startswith("leases cannot be written, because the admission webhook slow.example.org fails")
            assert step.title == "set aside the admission webhooks slow.example.org until they answer again"
            assert "@done" in site.run("api_patch", step.args, "m1")
            time.sleep(1.5)
            assert not narrowed(site, only_m1(cluster), LEASE).experiments[0].failing
            aside = json.dumps(site.ask(f"{HOOKS}/engine")["webhooks"][0]["objectSelector"])
            back = selector_patch(0, "slow.example.org", aside, is_aside=False)
            assert "@done" in site.run("api_patch", {**step.args, "bodies": [back]}, "m1")
            first, second, __ = site.ask(f"{HOOKS}/engine")["webhooks"]
            assert first["objectSelector"] == second["objectSelector"]


def test_a_webhook_that_rejects_everything_does_not_keep_its_repair_from_an_administrator(site):
    with hooked(site, ("all", "Fail", 5, site.closed, "*")) as untried:
        cluster = narrowed(site, untried, subjects.creation("pods"))
        clues = clues_below(cluster, [subjects.creation("pods")])
        assert clues.failing[0].name == "the admission webhook all.example.org"
        assert "the etcd member" in str(clues.ruled_out)
        (step,) = outcome(cluster, "apiserver.webhook_ignore")[1]
        assert "@changed" in site.run("api_patch", step.args, "m1")


@pytest.mark.parametrize(
    ("spec", "status", "stage"),
    [
        ({}, {}, "the scheduling"),
        ({"nodeName": "w1"}, {}, "the kubelet's acceptance"),
        ({"nodeName": "w1"}, {"Ready": "False", "PodReadyToStartContainers": "False"}, "the setup of volumes"),
        (
            {"nodeName": "w1"},
            {"example.org/gate": "False", "ContainersReady": "True"},
            "the condition example.org/gate",
        ),
    ],
)
def test_a_start_is_followed_to_its_first_unmet_stage(site, spec, status, stage):
    body = {"metadata": {"generateName": "p"}, "spec": {**spec, "containers": [{"name": "c", "image": "i"}]}}
    pod = site.ask(f"{HERE}/pods", body)
    if status:
        conditions = [{"type": name, "status": state} for name, state in status.items()]
        pod["status"] |= {"startTime": "2027-01-01T00:00:00Z", "conditions": conditions}
        site.ask(f"{HERE}/pods/{pod['metadata']['name']}/status", pod, "PUT")
    first = narrowed(site, settled(), Split("stages", f"default/{pod['metadata']['name']}", "w1")).experiments[0]
    assert [attempt.name[: len(stage)] for attempt in first.failing] == [stage]
