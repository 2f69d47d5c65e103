"""What an operator reads of each recorded case, in each kind of run: plain first lines, and nothing twice."""

from __future__ import annotations

import json
import re
from collections import Counter
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest
from builders import next_boot
from builders.captured import FIXTURES, captured
from builders.situations import crowd, refusing
from builders.without import without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report, completed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.log_lines import tidy
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.next_boot import after_boot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.site_checks.definitions import SiteCheck
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.site_checks.site import SiteResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.predict import predict
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import manual
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.headline import headline
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.told import Told
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Step

AGAIN = ("kuberevive recover", "-i hosts.ini")
CODES = {*engine.layers_of(), "host.unreachable", "host.distribution"}
ARCHIVES = {
    path.name.removesuffix(".tar.gz"): path
    for folder in ("evidence", "unexplained")
    for path in sorted((FIXTURES.parent / folder).glob("*.tar.gz"))
}
BUILT = {"refusing": refusing, "no curl": lambda: without("curl", "current", "healthy"), "crowd": lambda: crowd(12)}
CASES = [*ARCHIVES, *sorted("/".join(path.parts[-2:]) for path in FIXTURES.glob("*/*")), *BUILT]
# Lines that belong to the entry above them: what stands for more of it, and the lines of a diff.
REMARK = re.compile(r" *(- )?(likewise, |\(the (same )?command |\d+ more such lines )| {7}[-+] ")
RUNS = ["diagnosis", "refused", "repaired", "failed", "check", "dialogue"]


@pytest.fixture(autouse=True)
def unwrapped(monkeypatch):
    monkeypatch.setenv("COLUMNS", "9999")


@cache
def case(name):
    if name in ARCHIVES:
        report = report_of_archive(ARCHIVES[name])
        return report.diagnosis, report.cluster
    cluster = BUILT[name]() if name in BUILT else captured(*name.split("/"))
    return completed(diagnosed(cluster), cluster, "diagnosis"), cluster


def run(diagnosis, cluster, state, told=None, **more):
    """The reports that one run prints, if each of its steps ends in that state and solves nothing."""
    plan = Report(diagnosis, cluster, "plan", again=AGAIN, told=told or Told(), is_check=state == "would")
    done = [
        StepReport.of(
            s, state, StepResult(True, (f"changed {s.id}",), failed=f"{s.id} broke" if state == "failed" else "")
        )
        for s in diagnosis.steps
    ]
    end = replace(plan, show="end", done=done, told=plan.told_afterwards, **more)
    if state == "would" and done:
        then = predict(cluster, diagnosis.steps)
        left = completed(diagnosed(then), then, "end", observed=diagnosis)
        end = replace(end, diagnosis=left, cluster=then, observed=(diagnosis, cluster), would=len(done))
    return [end] if plan.is_needless else [plan, end]


def reports(name, kind):
    diagnosis, cluster = case(name)
    if kind == "diagnosis":
        return [Report(diagnosis, cluster, "diagnosis", again=AGAIN)]
    if kind == "refused":
        return run(replace(diagnosis, steps=()), cluster, "done")
    if kind == "dialogue":
        (preview,) = run(diagnosis, cluster, "would", prompted=list(KINDS))
        return [preview, *run(diagnosis, cluster, "done", preview.told_afterwards)]
    return run(diagnosis, cluster, {"repaired": "done", "failed": "failed", "check": "would"}[kind])


def text_of(report):
    return report.text(None, full=False)


def first_lines(report):
    return text_of(report).strip().partition("\n\n")[0].splitlines()


def without_choices(text):
    """Choices are compared side by side, so each is whole: with its command, and with what doing nothing leaves."""
    return re.sub(r"^   [A-Z]: .*\n(?:      .*\n)*", "", text, flags=re.MULTILINE)


@pytest.mark.slow
@pytest.mark.parametrize("kind", RUNS)
@pytest.mark.parametrize("name", CASES)
def test_nothing_is_printed_twice(name, kind):
    diagnosis, __ = case(name)
    shown = reports(name, kind)
    lines = without_choices("".join(map(text_of, shown))).splitlines()
    roots = {tidy(each.summary) for each in diagnosis.findings if not each.cause}
    said = roots | {tidy(each.reason) for each in diagnosis.refusals}
    # One text may begin with another.
    assert [t for t in said if sum(line.endswith(f": {t}") for line in lines) > 1] == []
    if name != "crowd":  # where one node stands for those that differ in names and numbers
        assert [text for text in roots if not any(text in line for line in lines)] == []
    if kind != "dialogue":  # whose preview and whose end each have a verdict and its reasons
        counts = Counter(line.strip() for line in lines if len(line.split()) > 3 and not REMARK.match(line))
        assert [line for line, count in counts.items() if count > 1] == []


@pytest.mark.parametrize("kind", RUNS[:-1])
@pytest.mark.parametrize("name", CASES)
def test_the_first_lines_say_what_is_broken_what_that_means_and_what_to_run(name, kind):
    last = reports(name, kind)[-1]
    lines, now = first_lines(last), (last.observed or (last.diagnosis,))[0]
    words = [line for line in lines if not line.startswith("     ")]
    assert re.match(r"(.+ (is|are) down\. )?(The|After this run's repairs, the) cluster ", lines[0])
    assert ("cluster is healthy" in lines[0]) == (not now.findings and not now.unproven)
    assert {word.strip(".,:()") for line in words for word in line.split()} & CODES == set()
    assert all(any(headline(f) in line for line in words) for f in now.critical if not f.cause)
    assert sum(line.startswith("Applications: ") for line in lines) == 1
    if last.end[1]:
        assert (lines[-2][:11], len(lines) - len(words)) == ("Next step: ", 1)


@pytest.mark.parametrize("name", ["local-route", "current/power-loss", "refusing", "current/healthy"])
def test_the_pages_and_report_json_begin_like_the_terminal(name, tmp_path):
    (report,) = reports(name, "diagnosis")
    summary = json.loads(Path(report.save(tmp_path)).read_text())["summary"]
    lines, html = first_lines(report), (tmp_path / "report.html").read_text()
    assert (summary["state"], f"<h1>{lines[0]}</h1>" in html) == (lines[0], True)
    assert (tmp_path / "report.md").read_text().startswith(f"# {lines[0]}\n")
    assert [each["command"] for each in summary["to_do"][:1]] == [x.strip() for x in lines if x.startswith("     ")]
    assert not any(code in html[html.index("<header>") : html.index("</div>")].partition("<pre")[0] for code in CODES)


def test_every_code_has_plain_words():
    assert [code for code, declared in engine.finding_types().items() if len(declared.headline.split()) < 3] == []


def test_a_preview_leaves_the_command_and_the_consent_to_its_prompt():
    preview = reports("current/power-loss", "dialogue")[0]
    assert first_lines(preview)[-1] == "Next step: Read this preview, and answer the prompt that follows it."
    assert "kuberevive recover" not in text_of(preview)


def test_a_second_preview_has_only_the_repairs_to_confirm_and_the_run_does_not_list_them_again():
    diagnosis, cluster = case("current/power-loss")
    (first,) = run(diagnosis, cluster, "would", prompted=list(KINDS))
    (second,) = run(diagnosis, cluster, "would", first.told_afterwards, prompted=list(KINDS))
    plan, __ = run(diagnosis, cluster, "done", second.told_afterwards)
    parts = ("a disk is full", "Applications:", "Health tests:", diagnosis.steps[0].title)
    assert [[part in text_of(each) for part in parts] for each in (first, second, plan)] == [
        [True, True, True, True],
        [False, False, False, True],
        [False, False, False, False],
    ]


def test_a_preview_explains_a_consent_for_which_no_prompt_follows():
    (preview,) = run(*case("refusing"), "would", prompted=["kubelet_checkpoint"])
    text = text_of(preview)
    assert ("--allow etcd.member_stale_entry" in text, "--allow kubelet.checkpoint_broken" in text) == (True, False)


def test_the_end_of_a_healthy_run_lists_what_its_repairs_leave_to_do():
    diagnosis, cluster = case("current/healthy")
    answer = Answer(0, "@changed\n@did changed the manifest\n@to_do use --patches at the next upgrade\n@done", "")
    part = StepResult(True, tuple(answer.lines), to_do=tuple(answer.to_do)).then(
        StepResult.leaving("tell the balancer")
    )
    step = Step("apiserver_probes", "apiserver", "m1", "change the probes", (), warnings=("Flux will undo this",))
    done = [StepReport.of(replace(step, host=host), "done", part) for host in ("m1", "m2")]
    report = Report(diagnosis, cluster, "end", done=done)
    before, __, left = text_of(report).partition("\nLeft for you to do:\n")
    assert left.partition("\n\n")[0].splitlines() == [
        f" - m1, m2: {text}."
        for text in ("use --patches at the next upgrade", "tell the balancer", "Flux will undo this")
    ]
    assert ("changed the manifest" in before, "--patches" in before, report.end[1]) == (True, False, "")
    assert first_lines(report)[-1].startswith("Next step: The repairs leave work for you")


def test_a_healthy_diagnosis_has_the_version_the_first_expiry_and_the_fullest_disk():
    text = text_of(reports("current/healthy", "diagnosis")[0])
    assert re.search(r"^Kubernetes version: 1\.36\.\d+$", text, re.MULTILINE)
    assert re.search(r"^First expiry of a certificate: .* \(in 36\d days\), \S+ on m1", text, re.MULTILINE)
    assert re.search(r"^Fullest disk: / on \w+, \d+ % used, [\d.]+ GiB free$", text, re.MULTILINE)
    assert "no test pod was started (a recovery starts one, and so does diagnose with --tags canary)" in text
    assert ("Next step" in text, "Left for you" in text) == (False, False)


@pytest.mark.parametrize("show", ["diagnosis", "end"])
def test_a_check_of_the_site_that_passes_leaves_a_trace(show):
    check = SiteCheck("raid", "warning", "swap it", "it is degraded", ("masters",), 10, "true", "", "", 0)
    results = {"m1": [SiteResult(check)], "m2": [SiteResult(check)], "m3": [SiteResult(check, exit_code=1)]}
    cluster = replace(captured("current", "healthy"), site_results=results)
    text = text_of(Report(completed(diagnosed(cluster), cluster, show), cluster, show))
    assert "\nYour own checks that passed: site.raid on m1, m2\n" in text
    assert ("m3: your own check raid fails" in text, text.count("swap it")) == (True, 1)


def test_the_place_of_the_manual_is_given_once(monkeypatch, tmp_path):
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(manual, "_COLLECTION", tmp_path / "kr/site-packages/cluster")
    text = text_of(reports("refusing", "diagnosis")[0])
    assert text.count("\n   see docs/runbooks/") > 1
    assert (text.count("site-packages"), "\nManual: ~/kr/site-packages/cluster/docs\n" in text) == (1, True)


@pytest.mark.parametrize(("name", "start"), [("healthy", "It is not proven"), ("thirteen", "Do not reboot m1, w1 yet")])
def test_check_reboot_begins_with_its_answer(name, start):
    cluster = after_boot(replace(next_boot.lab(name), asks_next_boot=True))
    report = Report(completed(diagnosed(cluster), cluster, "diagnosis"), cluster, "diagnosis", again=AGAIN)
    assert first_lines(report)[0].startswith(start)
    answers, __, rest = text_of(report).partition("Problems, root causes first:")
    problems = rest.partition("\nCould not tell")[0]
    summaries = [finding.summary for finding in report.diagnosis.findings]
    assert [summary for summary in summaries if summary in answers and f": {summary}" in problems] == []
