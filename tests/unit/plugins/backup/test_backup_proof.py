"""What makes a backup "not proven" before any test restore: its source, its files and its commands."""

from __future__ import annotations

import base64
import json
from dataclasses import replace

import pytest
from builders.backups import entry
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.commands import command_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.isolated_server import Login, server_args
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Entry, Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.backup.backup_make import (
    disagreement,
    source_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._procedures.backup.backup_test_restore import (
    file_problems,
    stage_for,
)

HEALTHY = captured("current", "healthy")
API, UNITS = "kube-apiserver", "/etc/systemd/system"


def with_hashes(*hashes):
    """The members of m1, m2 and m3 have these hashes; an empty one was not reported."""
    ids = (node.etcd.status.member_id for node in HEALTHY.masters)
    reported, cluster = tuple((own, f"{data}@1") for own, data in zip(ids, hashes, strict=True) if data), HEALTHY
    for node in HEALTHY.masters:
        cluster = changed(cluster, node.name, "etcd", hashes=reported)
    return cluster


@pytest.mark.parametrize(("hashes", "odd"), [("baa", "m1"), ("aba", "m2"), ("aab", "m3"), (("a", "", "a"), "m2")])
def test_the_snapshot_comes_from_the_majority(hashes, odd):
    cluster = with_hashes(*hashes)
    assert (source_of(cluster).name != odd, disagreement(cluster, source_of(cluster))) == (True, "")
    assert disagreement(cluster, cluster.node(odd))


@pytest.mark.parametrize("hashes", ["abc", ("a", "b", ""), ("a", "", ""), ("", "", "")])
def test_without_a_majority_nothing_is_proven(hashes):
    cluster = with_hashes(*hashes)
    assert disagreement(cluster, source_of(cluster)).startswith("no majority of the etcd members")


def test_a_single_member_is_its_own_majority():
    alone = changed(HEALTHY, "m1", "etcd", hashes=(), members=HEALTHY.masters[0].etcd.members[:1])
    alone = replace(alone, nodes=alone.nodes[:1])
    assert disagreement(alone, alone.nodes[0]) == ""


def test_the_trial_runs_where_an_api_server_does():
    cluster = changed(HEALTHY, "m1", "apiserver", started=0)
    assert [stage_for(cluster, node).host for node in cluster.masters] == ["m2", "m2", "m3"]


def saved(component, files, links=(), **more):
    def form(path):
        return "manifest" if "/manifests/" in path else "unit" if path.startswith(UNITS) else ""

    contents = {path: text.encode() for path, text in files.items()}
    entries = [entry(path, data, part=component, form=form(path)) for path, data in contents.items()]
    entries += [Entry(path, "link", target=target) for path, target in links]
    return Machine("m1", entries=tuple(entries), lacks=(), **more), contents


def pod(component, *flags, mount=("/etc/k", "/etc/k")):
    container = {"name": "c", "image": "i", "command": [component, *flags], "env": [{"name": "DIR", "value": "/etc/k"}]}
    container["volumeMounts"] = [{"name": "v", "mountPath": mount[0]}]
    spec = {"containers": [container], "volumes": [{"name": "v", "hostPath": {"path": mount[1]}}]}
    return {"/etc/k/manifests/a.yaml": json.dumps({"kind": "Pod", "spec": spec})}


def unit(component, *lines):
    return {f"{UNITS}/{component}.service": "\n".join(("[Service]", *lines))}


@pytest.mark.parametrize(
    ("component", "files"),
    [
        (API, pod(API, "--audit-policy-file=/etc/k/gone")),
        (API, pod(API, "--audit_policy_file", "$(DIR)/gone")),
        (API, pod(API, "--token-auth-file=/inner/gone", mount=("/inner", "/etc/k"))),
        (API, pod(API, "--tls-sni-cert-key=/etc/k/there,/etc/k/gone:a.example")),
        (API, unit(API, "EnvironmentFile=/etc/k/gone", f"ExecStart=/bin/{API} $OPTIONS")),
        (API, unit(API, f"ExecStart=/bin/{API} \\", "# --a=b \\", "  --oidc-ca-file=/etc/k/gone")),
        ("kube-scheduler", pod("kube-scheduler", "--config=/etc/k/gone")),
        ("kube-controller-manager", pod("kube-controller-manager", "--kubeconfig=/etc/k/gone")),
        ("etcd", unit("etcd", "Environment=ETCD_PEER_KEY_FILE=/etc/k/gone", "ExecStart=/bin/etcd")),
        ("etcd", unit("etcd", "ExecStart=/bin/etcd --config-file /etc/k/c") | {"/etc/k/c": "key-file: /etc/k/gone"}),
    ],
)
def test_a_file_that_a_start_needs_is_named(component, files):
    machine, contents = saved(component, {**files, "/etc/k/there": "x"})
    expected = [f"the backup lacks /etc/k/gone, which {component} of m1 needs"]
    assert file_problems([machine], {"m1": contents}) == expected


def test_logs_directories_and_optional_files_are_not_needed():
    flags = (
        "--audit-log-path=/etc/k/a.log --log-file=/etc/k/b --cert-dir=/etc/k/c --client-ca-file= --x-file=/etc/k/l/a"
    )
    files = unit(API, "EnvironmentFile=-/etc/k/none", f"ExecStart=/bin/{API} {flags}") | {"/etc/k/ssl/a": "x"}
    machine, contents = saved(API, files, links=[("/etc/k/l", "ssl")])
    assert file_problems([machine], {"m1": contents}) == []


@pytest.mark.parametrize(("resource", "count"), [("secrets", 1), ("apps/deployments", 1), ("events", 0)])
def test_only_short_lived_objects_may_be_in_another_etcd(resource, count):
    machine, contents = saved(API, {}, overrides={resource: ("e9:2379",)})
    assert len(file_problems([machine], {"m1": contents})) == count


def test_a_unit_is_read_with_its_drop_ins_and_variables():
    files = unit(API, "Environment='A=--a=1 --b=2' C=no", "ExecStart=/bin/false --old") | {
        f"{UNITS}/{API}.service.d/1.conf": f"EnvironmentFile=/e\nExecStart=\nExecStart=/bin/{API} $A --c=${{C}} $D",
        "/e": '# D=--no\r\nC=x y\r\nD="--d=4 \\\\\r\n  --e 5"\r\n',
    }
    assert command_of(*saved(API, files), API).flags == ("--a=1", "--b=2", "--c=x y", "--d=4", "--e=5")


def test_the_trial_gets_no_address_of_the_cluster_and_only_what_the_pod_mounts():
    flags = "--etcd-servers=https://e1 --etcd-servers https://e2 --etcd_servers_overrides=/events#https://e3"
    flags += " --bind-address=192.0.2.1 --token-auth-file=/in/tokens --encryption-provider-config=/in/conf"
    files = {"/data/ssl/tokens": "own", "/data/ssl/conf": "endpoint: unix:///var/run/kms.sock", "/data/other": "x"}
    files |= pod(API, *flags.split(), mount=("/in", "/data/pki"))
    args = server_args(command_of(*saved(API, files, links=[("/data/pki", "ssl")]), API), Login("t", b"", b""))
    assert [flag for flag in args["flags"] if "https" in flag or "192" in flag] == []
    given = {path: base64.b64decode(data[1:]) for data, path in map(str.split, args["files"])}
    assert {path for path in given if not path.startswith("/.trial/")} == {"/in/tokens", "/in/conf"}
    assert (given["/.trial/tokens"][:6], args["sockets"]) == (b"own\nt,", ["/var/run/kms.sock", "/run/kms.sock"])
