"""What the role has done, asked without Kuberevive."""

import json
import os
from pathlib import Path

testinfra_hosts = ["w1"]


def test_the_report_plans_the_repair():
    report = json.loads(Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "survey/report.json").read_bytes())
    assert ("service_start", "w1") in [(step["kind"], step["host"]) for step in report["steps"]]
    assert report["done"] == []


def test_the_kubelet_is_left_as_it_was(host):
    assert not host.service("kubelet").is_enabled
    assert not host.file("/var/lib/kuberevive").exists
