"""A copy of the manifest of kube-apiserver that the kubelet runs instead: the finding, the plan and the script."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from builders.captured import captured
from builders.judged import judge
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.apiserver import ApiserverFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.etcd import EtcdFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._facts.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repairs.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Refusal, Step, facts_of

FOLDER = "/etc/kubernetes/manifests"
SCRIPTS = "api.sh manifest_copy_remove.sh"


def decided(name: str, exits: bool = True, etcd: bool = True) -> tuple[tuple[Step, ...], tuple[Refusal, ...]]:
    cluster = captured("current", "healthy")
    m1 = cluster.node("m1")
    kubelet, api = facts_of(m1, KubeletFacts), facts_of(m1, ApiserverFacts)
    copy = replace(next(pod for pod in kubelet.pods if "apiserver" in pod.path), path=f"{FOLDER}/{name}")
    if exits:
        api = replace(api, listening=False, started=0, readyz=0, log_written=api.now)
    member = replace(facts_of(m1, EtcdFacts), linearizable=etcd)
    m1 = replace(m1, kubelet=replace(kubelet, pods=(*kubelet.pods, copy)), apiserver=api, etcd=member)
    cluster = replace(cluster, nodes=(m1, *cluster.nodes[1:]))
    return plan(cluster, tuple(f for f in judge(cluster)[0] if f.code == "apiserver.manifest_shadowed"))


@pytest.mark.parametrize("name", ["kube-apiserver.yaml.bak", "kube-apiserver.yaml.812.2026-12-24@03:00:00~", "old"])
def test_the_copy_that_the_kubelet_runs_is_moved(name: str) -> None:
    (step,), refusals = decided(name)
    assert (step.kind, step.args["copies"], refusals) == ("manifest_copy_remove", [f"{FOLDER}/{name}"], ())


def test_a_copy_is_not_blamed_if_it_does_not_run_or_the_api_server_does() -> None:
    assert decided("backup.yaml") == decided("kube-apiserver.yaml.bak", exits=False) == ((), ())


def test_etcd_is_repaired_first() -> None:
    steps, (refusal,) = decided("kube-apiserver.yaml.bak", etcd=False)
    assert (steps, "may exit with any manifest" in refusal.reason) == ((), True)


@pytest.mark.parametrize(
    ("ready", "result"),
    [("[ ! -e '{copy}' ]", "done"), ("false", "moved back"), ("true", "ready by now")],
)
def test_it_stays_away_only_if_that_helps(shell: list[str], tmp_path: Path, ready: str, result: str) -> None:
    manifest, copy = tmp_path / "a.yaml", tmp_path / "a.yaml (copy)"
    manifest.write_text("right")
    copy.write_text("wrong")
    asked = f"{AT_ONCE}\nkr_ready_at() {{ {ready.format(copy=copy)}; }}"
    answer = Machine(tmp_path, shell).run(SCRIPTS, asked, manifest=manifest, copies=copy)
    assert result in ("done" if answer.done else answer.failure or str(answer.refused))
    assert (manifest.read_text(), copy.exists()) == ("right", not answer.done)
    assert Path(f"{answer.backup}/files{copy}" if answer.done else copy).read_text() == "wrong"


def test_the_target_of_a_linked_manifest_is_no_copy(shell: list[str], tmp_path: Path) -> None:
    manifest, target = tmp_path / "a.yaml", tmp_path / "a.yaml.v2"
    target.write_text("right")
    manifest.symlink_to(target)
    answer = Machine(tmp_path, shell).run(SCRIPTS, "kr_ready_at() { false; }", manifest=manifest, copies=target)
    assert "are the same file" in str(answer.refused)
    assert manifest.read_text() == "right"
