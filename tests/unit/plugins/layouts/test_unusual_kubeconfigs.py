"""Kubeconfigs that kubectl and the components take and kubeadm does not write: unusual, and healthy."""

from __future__ import annotations

import os
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml
from builders.rewritten import FORMS, KUBECONFIGS, rewritten
from builders.sh_files import sh_file
from unit.plugins.kubelet.test_kubelet_checks import KUBECONFIG, Records, cluster_of, found
from unit.plugins.layouts.test_unusual_manifests import no_finding

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.certificates import cert_of_kubeconfig
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.kubeconfig import read_kubeconfig

READER = f". {sh_file('redact.sh')}; . {sh_file('kubeconfig.sh')}"


def sent(text: str, folder: Path) -> str:
    """What the node's reader lets go of it."""
    (folder / "config").write_text(text)
    command = ["sh", "-c", f"{READER}; kr_conf_word {folder}/config ''"]
    done = subprocess.run(command, capture_output=True, text=True, check=True, env={**os.environ, "LC_ALL": "C"})
    return done.stdout.partition("\n")[2]


def among_others(text: str) -> str:
    """The same login behind one to another cluster."""
    config = yaml.safe_load(text)
    theirs = {"clusters": {"cluster": {"server": "https://theirs"}}, "users": {"user": {"token": "x"}}}
    theirs["contexts"] = {"context": {"cluster": "theirs", "user": "theirs"}}
    for plural, entry in theirs.items():
        config[plural].insert(0, {"name": "theirs", **entry})
    return str(yaml.safe_dump(config))


@pytest.mark.slow
@pytest.mark.parametrize("profile", ["current", "legacy"])
@pytest.mark.parametrize("form", ["json", "flow style", "among others"])
def test_a_cluster_whose_kubeconfigs_someone_wrote_in_another_way_is_well(
    tmp_path: Path, profile: str, form: str
) -> None:
    change = FORMS.get(form, among_others)
    cluster = rewritten(profile, lambda _, text: sent(change(text), tmp_path), files=KUBECONFIGS)
    no_finding(cluster)
    plain = rewritten(profile, lambda _, text: text, files=KUBECONFIGS)
    for one, other in zip(cluster.nodes, plain.nodes, strict=True):
        assert one.kubelet is not None
        assert other.kubelet is not None
        assert (one.kubelet.client, one.kubelet.kubeconfig_server) == (
            other.kubelet.client,
            other.kubelet.kubeconfig_server,
        )
        assert one.pki is not None
        assert other.pki is not None
        assert one.pki.certs == other.pki.certs


@pytest.mark.parametrize(
    ("change", "problem"),
    [
        ({}, ""),
        ({"current-context": "gone"}, "has no current cluster"),
        ({"clusters": []}, "has no current cluster"),
        ({"users": []}, "has no current user"),
        ({"users": [{"name": "default-auth", "user": {"tokenFile": "/t"}}]}, ""),
        ({"users": [{"name": "a", "user": {"token": "x"}}, {"name": "b", "user": {}}]}, "has no current user"),
    ],
)
def test_what_a_kubelet_cannot_work_with_is_judged_on_both_sides_alike(
    tmp_path: Path, change: dict[str, Any], problem: str
) -> None:
    worker = Records("w1")
    text = yaml.safe_dump({**yaml.safe_load(KUBECONFIG), **change})
    worker.file("/etc/kubernetes/kubelet.conf", sent(text, tmp_path))
    cluster = cluster_of(worker)
    kubelet = cluster.node("w1").kubelet
    assert kubelet is not None
    assert kubelet.kubeconfig_problem == problem
    assert ("kubelet.kubeconfig_missing" in found(cluster)) is bool(problem)
    command = ["sh", "-c", f"{READER}; kr_conf_word {tmp_path}/config usable"]
    done = subprocess.run(command, capture_output=True, text=True, check=True, env={**os.environ, "LC_ALL": "C"})
    assert done.stdout.strip() == ("" if problem else "yes")


@pytest.mark.parametrize(("must", "state"), [(True, "unparsable"), (False, "ok")])
def test_a_webhook_may_be_asked_without_a_name_and_a_component_may_not(must: bool, state: str) -> None:
    text = "current-context: c\ncontexts: [{name: c, context: {cluster: hook}}]\nusers: []\n"
    cert = cert_of_kubeconfig("x", "kubeconfig", FileFact("/x", "ok", content=text), {}, must=must)
    assert (cert.state, cert.cluster_name) == (state, "hook")


def test_who_is_current_among_several_is_never_guessed() -> None:
    several = "users: [{name: a, user: {token: x}}, {name: b, user: {token: x}}]\n"
    for text, name in ((several, False), ("users: [{name: a, user: {token: x}}]\n", True)):
        config = read_kubeconfig(FileFact("/x", "ok", content=text))
        assert config is not None
        assert config.user.other_way is name
