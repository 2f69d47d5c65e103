"""From an answer that is not whole to a node of which that much is unknown, and no more."""

from __future__ import annotations

import base64
from dataclasses import replace
from datetime import datetime, timezone

import pytest
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.wire import observe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.distributions import DISTRIBUTIONS, foreign
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.visits import order
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report import cannot_settle, end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import merge
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import script_path
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Diagnosis, Node

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)


def seen(*lines: str, asked: tuple[str, ...] = LAYERS) -> Node:
    text = "\n".join(["@kuberevive 1", "@uid 0", *lines, "@end", ""])
    return observe("m1", ("masters",), text, asked, NOW, NOW)


@pytest.mark.parametrize("layer", LAYERS)
@pytest.mark.parametrize(
    ("end", "why"), [("timeout=15", "timeout"), ("val\tx\ty", "the answer was cut off in the middle of it")]
)
def test_of_half_a_section_nothing_is_believed(layer: str, end: str, why: str) -> None:
    begun = f"{layer}|val\tkubeconfig_path\t/etc/kubernetes/kubelet.conf"
    node = seen("@kubelet yes", begun, f"{layer}|val\tlistening\tyes", f"{layer}|val\tapi\tasked", f"{layer}|{end}")
    assert getattr(node, layer) is None
    assert node.sections[layer] == why
    findings, outcomes = diagnose(Cluster((node,), NOW), (layer,))
    assert findings == ()
    assert {o.state for o in outcomes} <= {"could_not_tell", "not_applicable"}
    assert plan(Cluster((node,), NOW), findings) == ((), ())


def test_a_file_that_the_probe_does_not_mention_is_not_a_missing_one() -> None:
    node = seen("@kubelet yes", "kubelet|val\tkubeconfig_path\t/etc/kubernetes/kubelet.conf", "kubelet|end=0")
    assert node.kubelet is None
    assert "did not report" in node.sections["kubelet"]


@pytest.mark.parametrize(
    ("layer", "key"), [("kubelet", "kubeconfig_path"), ("kubelet", "static_pod"), ("etcd", "manifest")]
)
def test_a_file_that_stayed_on_the_node_leaves_its_layer_unknown(layer: str, key: str) -> None:
    file = "file\t/etc/x.conf\twithheld\t9\t600\troot:root\t1\t\t"
    node = seen("@kubelet yes", f"{layer}|val\t{key}\t/etc/x.conf", f"{layer}|{file}", f"{layer}|end=0")
    assert getattr(node, layer) is None
    assert "/etc/x.conf has a form" in node.sections[layer]


def test_a_node_whose_files_could_not_be_found_was_not_looked_at() -> None:
    node = seen("@stuck 15")
    assert not node.reachable
    assert "a file system does not answer" in node.why
    assert seen("@stuck 15 /var/lib/kubelet").why.endswith("15 s: the mount /var/lib/kubelet hangs")


def test_the_time_of_an_older_look_does_not_stand_in_for_one_that_failed() -> None:
    reported = base64.b64encode(b"@rc=0").decode()
    good = seen(f"host|val\tnode_time\t{NOW.timestamp()}", f"host|out\tdf\t{reported}", "host|end=0", asked=("host",))
    assert good.clock_skew == 0
    assert merge(good, seen("etcd|timeout=15", asked=("etcd",))).clock_skew == 0
    assert merge(good, seen("host|timeout=15", asked=("host",))).clock_skew is None


def test_of_another_distribution_one_sentence_is_reported_and_nothing_is_done_anywhere() -> None:
    node = seen("@kubelet no", "@distribution rke2")
    assert (node.reachable, node.distribution, node.host) == (True, "rke2", None)
    findings, outcomes = diagnose(Cluster((node,), NOW))
    assert [(f.code, f.severity, f.repair) for f in findings] == [("host.distribution", "critical", "")]
    assert findings[0].summary.startswith("this is RKE2,")
    assert findings[0].summary.endswith("nothing was changed")
    assert outcomes == ()
    assert cannot_settle(Diagnosis(findings, (), (), ()))
    assert end(Diagnosis(findings, (), (), ()), 0)[1]
    # Beside it a master that would get steps gets none either.
    other = captured("current", "power-loss")
    mixed = replace(other, nodes=(*other.nodes, replace(node, name="x1", groups=("workers",))))
    found, _ = diagnose(mixed)
    steps, refusals = plan(mixed, found)
    assert steps == ()
    assert refusals
    assert all("x1: this is RKE2" in r.reason for r in refusals)
    assert order(Diagnosis(found, (), refusals, ()))["host"].count("x1") == 0
    assert merge(other.nodes[0], replace(node, name="m1")).etcd is None


@pytest.mark.parametrize("name", DISTRIBUTIONS)
def test_every_distribution_has_its_sentence_and_the_probe_knows_it(name: str) -> None:
    assert foreign(name).startswith(f"this is {DISTRIBUTIONS[name][0]}, ")
    assert name in (script_path("platform.sh")).read_text(encoding="utf-8")
