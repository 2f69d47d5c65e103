"""The test restore with a real etcd and kube-apiserver, on the snapshot of a site with much that cannot answer."""

from __future__ import annotations

import base64
import json
import os
import secrets
import shutil
import subprocess
from types import SimpleNamespace

import pytest
from builders.backup_node import BackupNode
from builders.backups import entry
from builders.kms_plugin import kms_plugin
from builders.ports import reserved_port
from builders.real_apiserver import HERE, api_server
from builders.real_etcd import RECIPES, running

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.backup.backup_place import kept_place
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.backup.backup_test_restore import (
    Stage,
    proof_of,
)
from kr_lab.build import ensure_program

pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs root for its namespaces")

UNIT = "/etc/systemd/system/kube-apiserver.service"
DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"


def configuration(socket):
    key = {"name": "k", "secret": base64.b64encode(secrets.token_bytes(32)).decode()}
    kms = {"apiVersion": "v2", "name": "vault", "endpoint": f"unix://{socket}"}
    rules = [{"resources": [kind], "providers": [how]} for kind, how in _providers(key, kms)]
    return json.dumps(
        {"apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration", "resources": rules}
    )


def _providers(key, kms):
    return ("secrets", {"aesgcm": {"keys": [key]}}), ("podtemplates", {"kms": kms})


def fill(ask, nowhere):
    """More than a page of Secrets, objects of an older version, an aggregated API, and a webhook that stops changes."""
    for number in range(60):
        ask(f"{HERE}/secrets", {"metadata": {"name": f"s{number}"}, "stringData": {"password": "hunter2"}})
    pod = {"spec": {"containers": [{"name": "c", "image": "i"}]}}
    ask(f"{HERE}/podtemplates", {"metadata": {"name": "sealed"}, "template": pod})
    schema = {"served": True, "schema": {"openAPIV3Schema": {"type": "object"}}}
    versions = [{"name": "v1", "storage": True, **schema}, {"name": "v2", "storage": False, **schema}]
    spec = {"group": "a.test", "scope": "Cluster", "names": {"plural": "gears", "kind": "Gear"}, "versions": versions}
    webhook = {"clientConfig": {"url": nowhere}, "conversionReviewVersions": ["v1"]}
    spec["conversion"] = {"strategy": "Webhook", "webhook": webhook}
    ask(DEFINITIONS, {"metadata": {"name": "gears.a.test"}, "spec": spec})
    service = {"namespace": "default", "name": "gone"}
    spec = {"group": "b.test", "version": "v1", "service": service, "groupPriorityMinimum": 9, "versionPriority": 9}
    ask("/apis/apiregistration.k8s.io/v1/apiservices", {"metadata": {"name": "v1.b.test"}, "spec": spec})
    ask("/apis/a.test/v1/gears", {"apiVersion": "a.test/v1", "kind": "Gear", "metadata": {"name": "one"}})
    rule = {"apiGroups": ["*"], "apiVersions": ["*"], "operations": ["*"], "resources": ["*"]}
    hook = {"name": "no.a.test", "clientConfig": {"url": nowhere}, "rules": [rule], "sideEffects": "None"}
    body = {"metadata": {"name": "no"}, "webhooks": [{**hook, "admissionReviewVersions": ["v1"]}]}
    ask("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", body)


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    root = tmp_path_factory.mktemp("site")
    (root / "conf").write_text(configuration(root / "kms"))
    subprocess.run(["openssl", "genrsa", "-out", root / "sa.key", "2048"], check=True, capture_output=True)
    with (
        kms_plugin(root / "kms"),
        running("3.5", root / "data") as etcd,
        reserved_port() as closed,
        reserved_port() as port,
        api_server(root, etcd, port) as ask,
    ):
        fill(ask, f"https://127.0.0.1:{closed}")
        url = f"127.0.0.1:{etcd._connection.port}"
        save = [ensure_program(RECIPES["3.5"], "etcdctl"), "--endpoints", url, "snapshot", "save", root / "db"]
        subprocess.run(save, env={}, check=True, capture_output=True)
        own = f'kr_own_process() {{ pgrep -P {os.getpid()} -x "$1"; }}'
        yield SimpleNamespace(root=root, own=own, nowhere=f"https://127.0.0.1:{closed}")


def master(site, name, flags="", conf=None):
    hook = {"clusters": [{"name": "h", "cluster": {"server": site.nowhere}}], "current-context": "h"}
    hook["contexts"] = [{"name": "h", "context": {"cluster": "h"}}]
    files = {
        UNIT: "[Service]\nEnvironmentFile=/etc/k/env\nExecStart=/opt/bin/kube-apiserver $OPTIONS\n",
        "/etc/k/env": f'OPTIONS="--etcd-servers={site.nowhere} --bind-address=127.0.0.9 --anonymous-auth=false \\\n'
        f" --etcd-servers-overrides=/events#{site.nowhere} --service-account-issuer=test"
        " --service-account-key-file=/etc/k/sa.key --service-account-signing-key-file=/etc/k/sa.key"
        " --encryption-provider-config=/etc/k/conf --authorization-mode=Node,RBAC,Webhook"
        " --authorization-webhook-config-file=/etc/k/hook --authentication-token-webhook-config-file=/etc/k/hook"
        f" --oidc-issuer-url={site.nowhere} --oidc-client-id=a --audit-policy-file=/etc/k/audit"
        f" --audit-log-path={site.root}/audit.log --audit-webhook-config-file=/etc/k/hook"
        f' --audit-webhook-mode=blocking-strict {flags}"\n',
        "/etc/k/sa.key": (site.root / "sa.key").read_text(),
        "/etc/k/conf": conf or (site.root / "conf").read_text(),
        "/etc/k/hook": json.dumps(hook),
        "/etc/k/audit": "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: Metadata}]",
        "/etc/k/admission": "apiVersion: apiserver.config.k8s.io/v1\nkind: AdmissionConfiguration\n"
        f"plugins: [{{name: PodSecurity, path: {site.root}/conf}}]",
    }
    contents = {path: text.encode() for path, text in files.items()}
    entries = (
        entry(path, data, part="kube-apiserver", form="unit" if path == UNIT else "") for path, data in contents.items()
    )
    return Machine(name, entries=tuple(entries), lacks=()), contents


def tried(site, tmp_path, *masters, spare=0):
    node = BackupNode(tmp_path, site.own, edits={"ROWS=500": "ROWS=50", "SPARE_KIB=204800": f"SPARE_KIB={spare}"})
    with kept_place(node, ["m1"]) as place:
        shutil.copy(site.root / "db", node.here(place))
        machines, contents = [machine for machine, _ in masters], {machine.name: own for machine, own in masters}
        proof = proof_of(node, Stage("m1", "m1"), f"{place}/db", machines, contents, "/registry")
    assert subprocess.run(["pgrep", "-f", f"{tmp_path}/vault"], capture_output=True, check=False).stdout == b""
    assert not list((tmp_path / "vault").iterdir())
    return proof


@pytest.mark.release
def test_each_master_is_judged_by_its_own_saved_files_alone(site, tmp_path):
    proof = tried(
        site,
        tmp_path,
        master(site, "good"),
        master(site, "other-key", conf=configuration(site.root / "kms")),
        master(site, "nested", "--admission-control-config-file=/etc/k/admission"),
        master(site, "named", f"--client-ca-file={site.root}/apiserver.crt"),
    )
    assert len(proof.problems) == 3, "\n".join(proof.problems)
    named, other_key, nested = proof.problems
    assert named == f"the backup lacks {site.root}/apiserver.crt, which kube-apiserver of named needs"
    assert other_key.startswith("the API server of other-key cannot list the secrets: ")
    assert ("API server of nested" in nested, f"{site.root}/conf" in nested) == (True, True), nested
    assert (proof.kinds > 50, proof.objects["secrets"]) == (True, 60)
    assert not (site.root / "audit.log").exists()


@pytest.mark.release
def test_a_kms_plugin_that_does_not_answer_proves_nothing(site, tmp_path):
    conf = (site.root / "conf").read_text().replace('/kms"', '/gone", "timeout": "100ms"')
    (problem,) = tried(site, tmp_path, master(site, "m1", conf=conf)).problems
    assert "cannot list the podtemplates" in problem


def test_the_trial_ends_when_the_node_runs_short_of_memory(site, tmp_path):
    (problem,) = tried(site, tmp_path, master(site, "m1"), spare=1 << 40).problems
    assert "ran short of memory" in problem
