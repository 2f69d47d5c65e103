"""Edits by hand are told from what kubeadm itself has changed, and are put into the manifest of a newer kubeadm."""

from __future__ import annotations

from itertools import combinations

import pytest
import yaml
from builders.kubeadm_files import MINORS, REAL, edited, written

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.upgrade.hand_edits import (
    as_patch,
    hand_edits,
    has_sorted_flags,
    with_edits,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.manifests import (
    CONTROL_PLANE,
    ManifestUnreadable,
)

API = "kube-apiserver"
OLD, NEW = written(33, API), written(34, API)
TCP = {"tcpSocket": {"port": 6443}, "initialDelaySeconds": 10, "timeoutSeconds": 15, "failureThreshold": 20}


def names(old, new, component=API, **more):
    return [edit.name for edit in hand_edits(old, new, component, **more)]


def container_of(text):
    return yaml.safe_load(text)["spec"]["containers"][0]


def put_back(old, new=NEW, component=API):
    text = with_edits(new, component, hand_edits(old, new, component))
    assert not hand_edits(old, text, component)
    return text


@pytest.mark.parametrize("component", CONTROL_PLANE)
def test_an_ordinary_upgrade_between_any_two_versions_drops_nothing(component):
    for old, new in combinations(MINORS, 2):
        assert names(written(old, component), written(new, component), component) == [], (old, new)


@pytest.mark.parametrize("component", CONTROL_PLANE)
def test_a_flag_and_its_mount_are_found_after_each_upgrade(component):
    for minor in MINORS[1:]:
        old = edited(written(minor - 1, component), "--log-to=/var/log/k/x", mounts=["/var/log/k"])
        assert names(old, written(minor, component), component) == ["--log-to", "the mount /var/log/k"]


def test_kubeadm_sorts_its_flags_and_an_editor_seldom_does():
    assert all(has_sorted_flags(written(minor, component), component) for minor in REAL for component in CONTROL_PLANE)
    assert not has_sorted_flags(edited(OLD, "--profiling=false"), API)


def test_only_the_lines_of_the_edits_change():
    text = put_back(edited(OLD, "--profiling=false"))
    assert text.replace("    - --profiling=false\n", "") == NEW


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        (["--secure-port=7443"], ["--secure-port=7443"]),
        (["--audit-log-maxage", "30"], ["--audit-log-maxage=30"]),
        (["-v=4"], ["--v=4"]),
        (["--enable-aggregator-routing"], ["--enable-aggregator-routing"]),
        (["--tls-sni-cert-key=a,b", "--tls-sni-cert-key=c,d"], ["--tls-sni-cert-key=a,b", "--tls-sni-cert-key=c,d"]),
        (
            ["--enable-admission-plugins=AlwaysPullImages"],
            ["--enable-admission-plugins=NodeRestriction,AlwaysPullImages"],
        ),
        (["--allow-privileged"], []),
    ],
)
def test_flags_in_any_spelling_come_back_once(words, expected):
    command = container_of(put_back(edited(OLD, *words)))["command"]
    assert [word for word in command if word not in container_of(NEW)["command"]] == expected
    assert len({word.partition("=")[0] for word in command}) == len(command) - (len(expected) > 1)


def test_a_probe_keeps_the_new_port_if_only_its_timing_was_edited():
    probe = {**container_of(OLD)["livenessProbe"], "failureThreshold": 20}
    result = container_of(put_back(edited(OLD, livenessProbe=probe)))["livenessProbe"]
    assert result == {**container_of(NEW)["livenessProbe"], "failureThreshold": 20}


def test_the_probes_of_a_hardened_api_server_come_back_with_its_flag():
    old = edited(OLD, "--anonymous-auth=false", livenessProbe=TCP)
    assert names(old, NEW) == ["--anonymous-auth", "livenessProbe", "livenessProbe.failureThreshold"]
    assert container_of(put_back(old))["livenessProbe"] == {**TCP, "periodSeconds": 10}
    assert "livenessProbe" not in container_of(put_back(edited(OLD, livenessProbe=None)))


def test_an_authorization_configuration_displaces_the_mode_that_kubeadm_has_added():
    old = edited(OLD.replace("    - --authorization-mode=Node,RBAC\n", ""), "--authorization-config=/etc/a.yaml")
    assert "--authorization-mode" not in put_back(old)


def test_what_kubeadm_config_has_by_now_is_no_edit_whatever_its_volume_is_called():
    old = edited(OLD, "--audit-policy-file=/etc/audit/rules/policy", mounts=["/etc/audit/rules"])
    assert names(old, edited(NEW, "--audit-policy-file=/etc/audit/rules/policy", mounts=["/etc/audit"])) == []


def test_a_volume_of_the_same_name_stays_for_its_own_mount():
    text = put_back(edited(OLD, mounts=["/var/log/audit"]), edited(NEW, mounts=["/etc/audit"]))
    paths = {volume["name"]: volume["hostPath"]["path"] for volume in yaml.safe_load(text)["spec"]["volumes"]}
    assert (paths["audit"], paths["audit-earlier"]) == ("/etc/audit", "/var/log/audit")


def test_of_an_untouched_manifest_only_the_work_of_patches_counts():
    old = edited(OLD, "--v=2", env=[{"name": "https_proxy", "value": "p"}], resources={"limits": {"memory": "4Gi"}})
    assert names(old, NEW) == ["--v", "the variable https_proxy", "resources"]
    assert names(old, NEW, is_untouched=True) == ["resources"]


def test_a_mask_size_is_kubeadms_own_only_in_the_versions_that_wrote_it():
    name = "kube-controller-manager"
    old = edited(written(20, name), "--node-cidr-mask-size=24")
    assert names(old, written(21, name), name) == ["--node-cidr-mask-size"]


def test_etcd_never_gets_back_a_flag_of_one_start_and_keeps_its_new_gate():
    flags = (
        "--force-new-cluster",
        "--initial-cluster-state=existing",
        "--experimental-watch-progress-notify-interval=9s",
    )
    command = container_of(put_back(edited(written(33, "etcd"), *flags), written(34, "etcd"), "etcd"))["command"]
    assert set(command) - set(container_of(written(34, "etcd"))["command"]) == {"--watch-progress-notify-interval=9s"}


@pytest.mark.parametrize("line", ["path: /var/lib/etcd\n", "/var/lib/etcd\n"])
def test_another_place_of_etcds_data_is_marked(line):
    old = written(33, "etcd").replace(line, line.replace("etcd\n", "etcd-restored\n"))
    edits = hand_edits(old, written(34, "etcd"), "etcd")
    assert edits
    assert all(edit.is_of_etcd_member for edit in edits)
    assert "path: /var/lib/etcd-restored" in put_back(old, written(34, "etcd"), "etcd")


def test_a_patch_has_only_what_differs_and_keeps_the_component_first():
    pod = yaml.safe_load(edited(OLD, livenessProbe=TCP))
    sidecar = {"name": "kms", "image": "kms:1", "volumeMounts": [{"name": "socket", "mountPath": "/run/kms"}]}
    pod["spec"]["containers"].append(sidecar)
    pod["spec"]["volumes"].append({"name": "socket", "emptyDir": {}})
    patch = yaml.safe_load(as_patch(NEW, API, hand_edits(yaml.safe_dump(pod), NEW, API)))
    probe = {"httpGet": None, "tcpSocket": {"port": 6443}, "failureThreshold": 20}
    containers = [{"name": API, "livenessProbe": probe}, sidecar]
    assert patch == {"spec": {"containers": containers, "volumes": [{"name": "socket", "emptyDir": {}}]}}
    assert as_patch(NEW, API, ()) == ""


@pytest.mark.parametrize(
    "old",
    ["", OLD[:900], edited(OLD, env="x"), edited(OLD, livenessProbe=["x"]), edited(OLD, command=["sh", "-c", "x"])],
)
def test_a_manifest_that_is_not_understood_is_an_error(old):
    with pytest.raises(ManifestUnreadable):
        hand_edits(old, NEW, API)
