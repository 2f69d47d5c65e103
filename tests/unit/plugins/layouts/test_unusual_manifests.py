"""Manifests that kubelet reads and nobody's installer writes: unusual, and healthy."""

from __future__ import annotations

import json
from dataclasses import replace
from typing import Any

import pytest
import yaml
from builders.diagnosed import diagnose
from builders.rewritten import FORMS, rewritten, with_files

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.manifests import (
    ManifestUnreadable,
    component_of,
    pod_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.change_lines import manifest_edit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster

PROFILES = ("current", "legacy")


def no_finding(cluster: Cluster) -> None:
    """No finding, no step, and no check that could not tell."""
    findings, outcomes = diagnose(cluster)
    assert [(f.code, f.host, f.evidence) for f in findings] == []
    assert [(o.code, o.host, o.why) for o in outcomes if o.state == "could_not_tell"] == []
    assert plan(cluster, findings) == ((), ())


@pytest.mark.slow
@pytest.mark.parametrize("profile", PROFILES)
@pytest.mark.parametrize("form", FORMS)
def test_a_manifest_in_any_form_that_kubelet_reads_is_understood(profile: str, form: str) -> None:
    cluster = rewritten(profile, lambda _, text: FORMS[form](text))
    no_finding(cluster)
    plain = rewritten(profile, lambda _, text: text)
    for one, other in zip(cluster.masters, plain.masters, strict=True):
        assert one.apiserver is not None
        assert other.apiserver is not None
        assert (one.apiserver.flags, one.apiserver.probes) == (other.apiserver.flags, other.apiserver.probes)
        assert one.etcd is not None
        assert other.etcd is not None
        reported = (one.etcd.name, one.etcd.data_dir, one.etcd.initial_cluster, one.etcd.data_unreadable)
        assert reported == (
            other.etcd.name,
            other.etcd.data_dir,
            other.etcd.initial_cluster,
            other.etcd.data_unreadable,
        )


HEALTHCHECK = {
    "name": "healthcheck",
    "image": "registry.k8s.io/kops/kube-apiserver-healthcheck:1.28.0",
    "command": ["/kube-apiserver-healthcheck"],
    "args": ["--ca-cert=/secrets/ca.crt", "--client-key=/secrets/client.key"],
}


def beside(name: str, text: str, **more: Any) -> str:
    """kops: kube-apiserver's probe is answered by a container that asks it with a credential."""
    if name != "kube-apiserver":
        return text
    pod = yaml.safe_load(text)
    own = pod["spec"]["containers"][0]
    own.pop("startupProbe", None)
    own.pop("readinessProbe", None)
    own["livenessProbe"] = {
        "httpGet": {"host": "127.0.0.1", "path": "/.kube-apiserver-healthcheck/healthz", "port": 3990}
    }
    pod["spec"]["containers"] = [{**HEALTHCHECK, **more}, own]
    return yaml.safe_dump(pod)


@pytest.mark.slow
@pytest.mark.parametrize("profile", PROFILES)
@pytest.mark.parametrize(
    "more",
    [
        {"ports": [{"containerPort": 3990}]},
        {"args": ["--listen=:3990"]},
        {"livenessProbe": {"httpGet": {"port": 3990}}},
    ],
    ids=["port", "flag", "probe"],
)
def test_a_probe_that_a_container_beside_it_answers_is_well_directed(profile: str, more: dict[str, Any]) -> None:
    no_finding(rewritten(profile, lambda name, text: beside(name, text, **more)))


@pytest.mark.parametrize("profile", PROFILES)
def test_virtual_clusters_on_a_master_are_none_of_its_components(profile: str) -> None:
    uid = "5e663061-8280-4cc1-89c9-c9c7c1d2e3f4"
    lines = []
    for number, name in enumerate(("etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"), 1):
        link = f"tenant-{name}-0_kube-system_{name}-{number:064x}"
        log = f"/var/log/pods/kube-system_tenant-{name}-0_{uid}/{name}/7.log"
        lines.append(f"runtime|val\tlog\t{link} {log}\n")
    cluster = rewritten(profile, lambda _, text: text, "".join(lines), "runtime")
    no_finding(cluster)
    for node in cluster.nodes:
        assert node.runtime is not None
        assert not [c for c in node.runtime.containers if c.id.startswith("0" * 60)]


def of_m1(cluster: Cluster, **changes: Any) -> Cluster:
    """The same with other facts of the first master's API server."""
    m1 = cluster.masters[0]
    assert m1.apiserver is not None
    changed = replace(m1, apiserver=replace(m1.apiserver, **changes))
    return replace(cluster, nodes=tuple(changed if n.name == m1.name else n for n in cluster.nodes))


def misdirected(cluster: Cluster) -> str:
    """What the check says of the first master."""
    _, outcomes = diagnose(cluster)
    return next(
        o.state for o in outcomes if (o.code, o.host) == ("apiserver.probe_misdirected", cluster.masters[0].name)
    )


def test_a_port_that_nobody_names_is_reported_by_what_listens_and_by_how_long_it_lives() -> None:
    young = of_m1(rewritten("current", beside), kubelet_started=0)
    assert misdirected(young) == "could_not_tell"  # it may be the other container's
    assert misdirected(of_m1(young, open_ports=(3990,))) == "ok"
    assert misdirected(of_m1(young, beside=None)) == "found"
    now = young.masters[0].apiserver.now if young.masters[0].apiserver else 0
    lived = {"started": now - 9000, "kubelet_started": now - 9000, "now": now}
    assert misdirected(of_m1(young, beside=None, **lived)) == "ok"  # kubelet would have ended it long ago
    assert misdirected(of_m1(young, beside=None, **{**lived, "started": now - 60})) == "found"


@pytest.mark.parametrize("name", ["README", "README.md", "notes.txt", "kube-apiserver.yaml~", "x.swp"])
def test_what_is_no_manifest_is_a_stray_file_and_nothing_worse(name: str) -> None:
    cluster = rewritten("current", lambda _, text: text, with_files(**{name: "Do not edit: see the wiki.\n- [ ] x: {"}))
    findings, _ = diagnose(cluster)
    assert {(f.code, f.severity, f.repair) for f in findings} == {("kubelet.manifest_broken", "warning", "")}
    assert plan(cluster, findings)[0] == ()


def test_a_torn_manifest_is_critical_still() -> None:
    findings, _ = diagnose(rewritten("current", lambda _, text: text, with_files(**{"kube-vip.yaml": "kind: [Po"})))
    assert {(f.code, f.severity) for f in findings} == {("kubelet.manifest_broken", "critical")}


def test_the_container_is_found_by_command_then_name_then_image() -> None:
    def chosen(*containers: dict[str, Any]) -> int:
        pod = pod_of(json.dumps({"kind": "Pod", "spec": {"containers": containers}}))
        return int(pod["spec"]["containers"].index(component_of(pod, "etcd")))

    other = {"name": "x", "image": "y/etcd-metrics:1"}
    assert chosen({"name": "whatever"}) == 0
    assert chosen(other, {"name": "a", "command": ["/go-runner", "/usr/local/bin/etcd"]}) == 1
    assert chosen({"name": "etcd"}, {"name": "b", "command": ["sh", "-c", "exec etcd --name=$(hostname)"]}) == 1
    assert chosen(other, {"name": "etcd"}) == 1
    assert chosen(other, {"name": "b", "image": "registry:5000/k8s/etcd:3.5@sha256:0"}) == 1
    with pytest.raises(ManifestUnreadable, match="it is unknown which of its 2 containers runs etcd"):
        chosen(other, {"name": "b"})


SHORT = {
    "kind": "Pod",
    "metadata": {},
    "spec": {"containers": [{"name": "z"}, {"name": "b", "command": ["kube-apiserver", "--a=1"]}]},
}


def test_only_kube_apiservers_container_is_changed() -> None:
    text = manifest_edit.set_flags(yaml.safe_dump(SHORT), ("a",), {"b": "2"})
    assert yaml.safe_load(text)["spec"]["containers"] == [
        {"name": "z"},
        {"name": "b", "command": ["kube-apiserver", "--b=2"]},
    ]


@pytest.mark.parametrize(
    ("text", "why"),
    [
        (json.dumps(SHORT), "it is JSON"),
        (yaml.safe_dump(SHORT) + "---\n", "several YAML documents"),
        (yaml.safe_dump(SHORT) + "---\nkind: ConfigMap\n", "several YAML documents"),
        (yaml.safe_dump(SHORT).replace("- kube-apiserver", "- sh\n    - -c\n    - exec kube-apiserver --c"), "script"),
    ],
)
def test_what_cannot_be_changed_safely_is_refused_in_words(text: str, why: str) -> None:
    with pytest.raises(manifest_edit.ManifestError, match=why):
        manifest_edit.set_flags(text, ("a",))
