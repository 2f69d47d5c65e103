"""Checks the reports of all recorded outages for two faults.

A report must not say "No cause was found" below a problem that names its cause. And it must not offer a log line as a
clue if Kuberevive's own inspection has provoked that line.
"""

from __future__ import annotations

import re
import subprocess
from dataclasses import replace
from functools import cache

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.addons.faults import fatal_error
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import read_archive
from scenarios.recording import RECORDINGS

UNEXPLAINED = RECORDINGS.parent / "fixtures" / "unexplained"
# Judged by their words alone, as an operator would, and not by what the checks declare.
NAMES_A_CAUSE = re.compile(
    r"(?i)fatal|panic|no such file|x509: |segmentation fault|mismatch|is registered for|unknown (?:flag|property)"
    r"|keeps (?:exiting|failing with)|changed shortly before|waits for \S+, which|does not exist"
)
OURS = re.compile(r"gRPC-gateway|kuberevive-canary|\bsshd on |\bsudo on ")


def screen_of(archive):
    """Return the report. That of a recording stands beside it, and test_replay keeps it up to date."""
    if archive.parent == RECORDINGS:
        text = archive.with_name(archive.name.replace(".tar.gz", ".txt")).read_text(encoding="utf-8")
        return text.partition("## First screen")[2].partition("\n## ")[0]
    return diagnosed_screen(archive)


@cache
def diagnosed_screen(archive):
    return report_of_archive(archive).text(None, full=False)


def section(screen, title):
    found = re.search(rf"^(?:{title}).*?\n\n", screen, re.MULTILINE | re.DOTALL)
    return " ".join(found[0].split()) if found else ""


ARCHIVES = sorted((*RECORDINGS.glob("*.tar.gz"), *UNEXPLAINED.glob("*.tar.gz")))
each_archive = pytest.mark.parametrize("archive", ARCHIVES, ids=lambda path: path.name.removesuffix(".tar.gz"))


@each_archive
def test_no_cause_is_only_said_of_problems_that_name_none(archive):
    screen = screen_of(archive)
    without_cause = section(screen, "No cause").partition(" ruled out ")[0]
    for problem in re.split(r" \d+ (?=[a-z]+\.[a-z_]+ on )", section(screen, "Problems"))[1:]:
        if problem.split()[0] in without_cause.split():
            assert not NAMES_A_CAUSE.search(problem)


@each_archive
def test_no_clue_is_provoked_by_the_run(archive):
    assert not OURS.search(
        section(screen_of(archive), "No cause|The likely cause|Only some of|The cluster is still starting")
    )


@pytest.mark.parametrize(
    ("name", "cause"),
    [
        ("hook-fails", "driver library version mismatch"),
        ("kubelet-server-untrusted", "certificate signed by unknown authority"),
        ("network-plugin-broken", "segmentation fault"),
    ],
)
def test_the_quoted_error_is_shown_as_the_cause(name, cause):
    shown = section(screen_of(UNEXPLAINED / f"{name}.tar.gz"), "The likely cause")
    assert cause in shown.partition(" new lines")[0].rpartition(" cause ")[2]


def recorded(name):
    return read_archive(RECORDINGS / f"{name}.tar.gz").cluster


@each_archive
def test_nobody_is_told_to_wait_beside_the_likely_cause(archive):
    screen = " ".join(screen_of(archive).split())
    assert not ("Wait two minutes" in screen and "The likely cause" in screen)


@pytest.mark.parametrize("name", ["ready-elsewhere", "apps-required"])
def test_nobody_is_told_to_wait_for_a_program_that_is_missing(name):
    assert "Next step: Solve problem 1 by hand" in screen_of(RECORDINGS / f"{name}.tar.gz")


def test_a_job_that_only_has_the_words_of_a_killer_is_a_lead_and_no_cause():
    (killed,) = (found for found in diagnosed(recorded("pods-killed")).findings if found.code == "node.pods_killed")
    assert killed.values["jobs"]
    assert killed.reason == ""


def test_the_error_of_one_pod_is_not_the_cause_for_another():
    cluster = recorded("ready-elsewhere")
    assert "no such file" in fatal_error(cluster, "kube-system/kube-proxy", "kube-system/kube-proxy-rnwv7")
    assert fatal_error(cluster, "kube-system/kube-proxy", "kube-system/kube-proxy-other") == ""


def test_an_ordinary_last_line_of_an_application_is_no_cause():
    def as_usual(runs):
        words = runs.words.items()
        usual = {key: tuple(replace(line, text="listening on port 80") for line in lines) for key, lines in words}
        return replace(runs, words=usual)

    cluster = recorded("apps-required")
    nodes = {name: as_usual(runs) for name, runs in cluster.applications.nodes.items()}
    findings = diagnosed(replace(cluster, applications=replace(cluster.applications, nodes=nodes))).findings
    assert {found.reason for found in findings if "listening on port" in found.summary} == {""}


def test_the_saved_statefulset_outlasts_the_same_command_after_its_deletion(tmp_path):
    (command,) = re.findall(r"export KUBECONFIG.*", screen_of(RECORDINGS / "apps-broker-deadlock.tar.gz"))
    for second, kubectl in enumerate(("echo saved", "false")):
        script = f"kubectl() {{ {kubectl}; }}; date() {{ echo {second}; }}; {command}"
        subprocess.run(["sh", "-c", script], cwd=tmp_path, check=False)
    assert "saved\n" in [file.read_text() for file in tmp_path.iterdir()]
