"""Finding codes of 0.1.0 still select findings, in playbooks and in metrics."""

from __future__ import annotations

from typing import Any

import pytest
from builders.job_place import read_metrics

from ansible_collections.kuberevive.cluster.plugins.filter.findings import findings
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.former_names import CODES
from kuberevive_run import metrics
from kuberevive_run.outcome import Result
from kuberevive_run.reports import Finding, Report

REQUEST = {"code": "kubelet.serving_csr_unexpected", "host": "w1", "severity": "warning", "summary": "a request"}
CONFIG = {"code": "kubelet.config_missing", "host": "w2", "severity": "critical", "summary": "no config.yaml"}
SWAP = {"code": "host.swap_on", "host": "w2", "severity": "critical", "summary": "swap is on"}
STRANGE = {**REQUEST, "code": "kubelet.serving_csr_strange", "alias_of": REQUEST["code"]}
RESTART = {**CONFIG, "code": "kubelet.restart_needed", "severity": "info", "alias_of": CONFIG["code"]}


@pytest.mark.parametrize(
    ("asked", "found"),
    [
        ({"code": "kubelet.serving_csr_strange"}, [STRANGE]),
        ({"code": "*_strange"}, [STRANGE]),
        ({"code": "kubelet.restart_needed", "severity": "info"}, [RESTART]),
        ({"code": "kubelet.restart_needed", "host": "w1"}, []),
        ({"code": ["kubelet.serving_csr_strange", "kubelet.serving_csr_unexpected"]}, [REQUEST]),
        ({"code": "kubelet.*"}, [REQUEST, CONFIG]),
        ({"severity": "info"}, []),
    ],
)
def test_the_filter_selects_by_a_former_code(asked: dict[str, Any], found: list[dict[str, str]]) -> None:
    assert findings([REQUEST, CONFIG, SWAP], **asked) == found


def test_the_metric_has_a_series_for_a_former_code_and_its_others_are_as_before() -> None:
    report = Report(1.0, findings=tuple(Finding(f["code"], f["severity"]) for f in (REQUEST, REQUEST, CONFIG, SWAP)))
    text = metrics.of_cluster(Result("renew", "prod", "broken", "", 1.0, 2.0, report=report)).decode()
    assert {name: value for name, value in read_metrics(text).items() if name.startswith("kuberevive_findings ")} == {
        "kuberevive_findings host.swap_on critical": 1,
        "kuberevive_findings kubelet.config_missing critical": 1,
        "kuberevive_findings kubelet.serving_csr_unexpected warning": 2,
        "kuberevive_findings kubelet.serving_csr_unexpected kubelet.serving_csr_strange warning": 2,
        "kuberevive_findings kubelet.config_missing kubelet.restart_needed info": 1,
    }
    assert text.count("alias_of=") == 2


def test_both_know_the_same_codes() -> None:
    assert {code: (former.severity, former.successors) for code, former in CODES.items()} == metrics.FORMER_CODES
