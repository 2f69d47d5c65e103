"""A configuration file of the kubelet that is cut off where it still can be read: found by those of its peers."""

from __future__ import annotations

import re
from dataclasses import replace

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.kubelet.kubelet import KubeletFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Node, facts_of


def text_of(cluster: Cluster, name: str) -> str:
    config = facts_of(cluster.node(name), KubeletFacts).config
    assert config
    return config.content


def written(cluster: Cluster, texts: dict[str, str], told: tuple[str, ...] = ()) -> Cluster:
    """The same cluster with these configuration files."""

    def changed(node: Node) -> Node:
        kubelet = facts_of(node, KubeletFacts)
        assert kubelet.config
        config = replace(kubelet.config, content=texts[node.name])
        return replace(node, kubelet=replace(kubelet, config=config, setting_names=told))

    return replace(cluster, nodes=tuple(changed(n) if n.name in texts else n for n in cluster.nodes))


def found(cluster: Cluster) -> list[str]:
    return [f.id for f in diagnose(cluster)[0] if f.code.startswith("kubelet.config")]


CUTS = {
    "behind its kind": r"(?s)(?<=kind: KubeletConfiguration)\n.*",
    "in the last value": r"(?s)(?<=staticPodPath: /etc/kube).*",
    "in another value": r"(?s)(?<=rotateCertificates: t).*",
}


@pytest.mark.parametrize("cut", CUTS)
@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_a_file_that_is_cut_off_is_found_and_restored(profile: str, cut: str) -> None:
    healthy = captured(profile, "healthy")
    torn = re.sub(CUTS[cut], "", text_of(healthy, "m2"))
    # The value at the cut counts as told: what is there of it is read.
    cluster = written(healthy, {"m2": torn}, ("staticPodPath",) if "last" in cut else ())
    findings, _ = diagnose(cluster)
    assert [f.id for f in findings if not f.cause] == ["kubelet.config_missing@m2"]
    assert "staticPodPath" in findings[0].summary
    steps, refusals = plan(cluster, findings)
    assert ([s.kind for s in steps], refusals) == (["kubelet_config", "kubelet_start"], ())
    assert steps[0].args["content"] == text_of(healthy, "m1")
    assert steps[0].args["last"] == "volumeStatsAggPeriod"


def test_the_other_half_of_the_masters_may_be_cut_off_too() -> None:
    healthy = captured("current", "healthy")
    torn = re.sub(CUTS["behind its kind"], "", text_of(healthy, "m2"))
    cluster = written(healthy, {"m2": torn, "m3": torn})
    assert found(cluster) == ["kubelet.config_missing@m2", "kubelet.config_missing@m3"]
    steps, _ = plan(cluster, diagnose(cluster)[0])
    assert {s.args["content"] for s in steps if s.kind == "kubelet_config"} == {text_of(healthy, "m1")}


def test_what_flags_or_drop_ins_say_is_not_missed() -> None:
    healthy = captured("current", "healthy")
    torn = re.sub(CUTS["behind its kind"], "", text_of(healthy, "m2"))
    assert found(written(healthy, {"m2": torn}, ("rotateCertificates", "staticPodPath"))) == []


def test_what_was_left_out_on_purpose_is_not_missed() -> None:
    """As guides for hardening ask: no static pods on workers; or on no node at all."""
    healthy = captured("current", "healthy")
    without = {n.name: text_of(healthy, n.name).replace("staticPodPath:", "#") for n in healthy.nodes}
    assert found(written(healthy, {"w1": without["w1"]})) == []
    assert found(written(healthy, without)) == []
    ends = {name: text.partition("staticPodPath")[0] for name, text in without.items()}
    short = {name: text.partition("logging:")[0] for name, text in ends.items()}
    assert found(written(healthy, short)) == []
    added = short["m1"] + "staticPodPath: /etc/kubernetes/manifests\n"  # by hand, at the end
    assert found(written(healthy, {**short, "m1": added})) == []


@pytest.mark.parametrize("end", ["\n", ""])
@pytest.mark.parametrize("changed", [("m1",), ("m1", "m2", "m3"), ("w1",)])
def test_what_is_being_added_node_by_node_is_not_missed(changed: tuple[str, ...], end: str) -> None:
    """A file that somebody wrote may have no end of its last line on any node."""
    healthy = captured("current", "healthy")
    begin = text_of(healthy, "m1").partition("rotateCertificates")[0].rstrip("\n")
    more = "\nrotateCertificates: true\nserverTLSBootstrap: true"
    texts = {n.name: begin + (more if n.name in changed else "") + end for n in healthy.nodes}
    assert found(written(healthy, texts, ("staticPodPath",))) == []
