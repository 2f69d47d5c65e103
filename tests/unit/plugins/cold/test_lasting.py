"""A repair that ends with the next boot is a warning that names check-reboot."""

from __future__ import annotations

import pytest
from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.step_base import StepBase
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import cluster_of, diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

LINE = "eth0 has 10.77.1.21 until the next boot"


@pytest.mark.parametrize(
    ("state", "word", "warnings"), [("done", "@passing", 1), ("failed", "@passing", 0), ("done", "@did", 0)]
)
def test_only_a_change_in_force_that_ends_with_the_boot_is_a_warning(tmp_path, state, word, warnings):
    part = StepBase.outcome(None, Answer(0, f"@changed\n{word} {LINE}\n@done", ""), "")
    store = RunStore(tmp_path)
    store.put_node(captured("current", "healthy").node("w1"))
    store.add_step(
        StepReport.of(Step("host_address", "host", "w1", "add the old address", ()), state, StepResult().then(part))
    )
    cluster = cluster_of(store, {"workers": ["w1"]}, {}, False)
    diagnosis = diagnosed(cluster)
    found = [(f.host, f.severity, f.evidence) for f in diagnosis.findings if f.code == "cold.repair_not_lasting"]
    assert found == [("w1", "warning", (LINE,))] * warnings
    commands = [each.command for each in next_steps(diagnosis, cluster, again=("kuberevive recover", "root@m1"))]
    assert commands.count(("kuberevive check-reboot", "root@m1")) == warnings
