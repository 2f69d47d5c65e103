"""Every report of every captured situation, at several widths: whole sentences, no placeholder, nothing twice."""

from __future__ import annotations

import re
import shlex
from dataclasses import replace
from functools import cache
from pathlib import Path

import pytest
from builders.captured import FIXTURES, captured
from builders.situations import crowd, refusing
from builders.without import without
from builders.work import planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import engine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.log_lines import tidy
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.runbooks import refs_for
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.excerpt import excerpt
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import terminal
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import listed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.progress import event
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text, items_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.runs_table import runs_table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.told import Told
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.forecast import before_run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.rerun import DEFAULT
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis

ROOT = Path(__file__).resolve().parents[4]
BUILT = {"refusing": refusing, "no curl": lambda: without("curl", "current", "healthy"), "crowd": lambda: crowd(60)}
CAPTURED = sorted("/".join(path.parts[-2:]) for path in FIXTURES.glob("*/*"))
SITUATIONS = [*CAPTURED, *BUILT]
BROKEN = [name for name in CAPTURED if name.endswith("power-loss")]
NOISE = re.compile(r"…|<node>|\bit could not be read|[IWEF]\d{4} \d\d:\d\d|\.go:\d+|[0-9a-f]{64}")
RUN = "20261220T031500Z-0a1b2c3d"
ID = "0123456789abcdef" * 4


@cache
def situation(name: str) -> tuple[Diagnosis, Cluster]:
    cluster = BUILT[name]() if name in BUILT else captured(*name.split("/"))
    return before_run(diagnosed(cluster), cluster), cluster


def flat(text: str) -> str:
    return " ".join(text.split())


def made(diagnosis: Diagnosis) -> list[StepReport]:
    part = StepResult(changed=True, backup=f"/var/lib/kuberevive/{RUN}")
    return [StepReport.of(s, "done", replace(part, lines=(f"changed {s.id}",))) for s in diagnosis.steps]


@pytest.mark.slow
@pytest.mark.parametrize("columns", [40, 80, 100, 200])
@pytest.mark.parametrize("name", SITUATIONS)
def test_every_sentence_is_whole_and_fits(name: str, columns: int) -> None:
    diagnosis, cluster = situation(name)
    text = as_text(diagnosis, cluster, show="diagnosis", columns=columns)
    assert NOISE.findall(text) == []
    due = [(f.code, f.summary) for f in diagnosis.findings if not f.cause]
    due += [(step.kind, step.title) for step in diagnosis.steps]
    # A refusal that follows from another one quotes it, and only that one is printed.
    reasons = [(r, r.reason.rpartition("which is refused: ")[2]) for r in diagnosis.refusals]
    due += [
        (r.kind, words)
        for r, reason in reasons
        for words in (reason, *(c.title for c in listed([r], cluster, DEFAULT)))
    ]
    whole = {kind for kind, words in due if words in flat(text)}
    cut = [words for kind, words in due if words not in flat(text) and (name != "crowd" or kind not in whole)]
    assert cut == []  # of many nodes, one stands for those that differ in names and numbers
    steps = next_steps(diagnosis, cluster)
    for line in text.splitlines():
        is_one_piece = len(line.strip(" -\\").split()) == 1 or terminal.has_command(line)
        is_copied = line.startswith("Verdict: ") or line.lstrip().startswith(("-e ", "-i ", "ansible-playbook"))
        is_copied |= any((line.strip(),) == step.command for step in steps)
        assert len(line) <= columns or is_one_piece or is_copied, line
    if diagnosis.findings:
        assert max(map(len, text.splitlines())) > columns * 0.6


@pytest.mark.parametrize("name", SITUATIONS)
def test_no_other_form_has_a_placeholder_or_the_prefix_of_a_log_line(name: str) -> None:
    diagnosis, cluster = situation(name)
    page = page_of(diagnosis, cluster, run_id="run1", done=made(diagnosis))
    texts = [as_html(page), as_markdown(page), as_text(diagnosis, cluster, show="plan", full=True)]
    texts.append(as_text(diagnosis, cluster, show="end", done=made(diagnosis)))
    assert [found for text in texts for found in NOISE.findall(text)] == []


@pytest.mark.parametrize("name", SITUATIONS)
def test_the_end_of_a_run_has_its_changes_and_not_the_titles_of_its_plan(name: str) -> None:
    diagnosis, cluster = situation(name)
    told = Told().with_items(items_of(diagnosis, "plan"))
    first = as_text(diagnosis, cluster, show="plan", columns=999)
    last = as_text(diagnosis, cluster, show="end", columns=999, done=made(diagnosis), told=told)
    assert [step.title for step in diagnosis.steps if step.title in last] == []
    assert (first + last).count("Verdict: ") == 1
    if name in BROKEN:
        assert "m2: changed disk_space@m2" in last


def test_a_consent_is_asked_for_at_the_end_where_no_repair_pushes_it_off_the_screen() -> None:
    diagnosis, cluster = situation("refusing")
    done = [StepReport.of(planned("swap_off", {}), "done", StepResult(changed=True))]
    told = Told().with_items(items_of(diagnosis, "plan"))
    text = flat(as_text(diagnosis, cluster, show="end", done=done, told=told))
    (reason,) = (each.reason for each in diagnosis.refusals if each.consent == "etcd.member_stale_entry")
    assert (reason in flat(as_text(diagnosis, cluster, show="plan")), reason in text) == (False, True)
    assert "Still there, as described above: problem 1 (pki.ca_expired);" in text


@pytest.mark.parametrize("name", BROKEN)
def test_unknowns_that_a_problem_explains_are_one_line(name: str) -> None:
    diagnosis, cluster = situation(name)
    text = as_text(diagnosis, cluster, show="plan", columns=200)
    explained = [each for each in diagnosis.unknown if each.cause]
    assert len(explained) > 10
    assert {each.cause for each in explained} <= {finding.id for finding in diagnosis.findings}
    assert [each for each in diagnosis.unknown if not each.cause and "was not inspected" not in each.why] == []
    assert text.count(f"{len(explained)} checks had no result because of apiserver.down") == 1
    assert [each.why for each in explained if each.why in text] == []


def test_a_missing_tool_is_named_whatever_else_is_down() -> None:
    cluster = without("openssl", "current", "power-loss")
    assert "install openssl" in as_text(diagnosed(cluster), cluster, show="plan")


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ('E1121 01:01:37.050936      96 run.go:72] "command failed" err="x" logger="Un"', '"command failed" err="x"'),
        ("its log: 2026-11-21T01:01:37.05Z stderr F F1121 01:01:37.050936 1 a_b.go:7] no", "its log: no"),
        ("Nov  1 01:01:37 m1 kubelet[96]: Error: unknown flag", "Error: unknown flag"),
        ('time="2026-11-21T01:01:37.05+01:00" level=fatal msg="no socket" error="x"', '"no socket" error="x"'),
        ("2026-11-21 01:01:37.050936 C | etcdmain: walpb: crc mismatch", "etcdmain: walpb: crc mismatch"),
        ('{"log":"Error: \\"a\\" is bad\\n","stream":"stderr","time":"2026-11-21T01:01:37Z"}', 'Error: "a" is bad'),
        (
            '{"level":"fatal","ts":"2026-11-21T01:01:37.05Z","caller":"e.go:1","msg":"failed","error":"a, b","n":3}',
            'failed error="a, b" n=3',
        ),
        (
            'm1: {"level":"error","msg":"a","list":["x","y"]}; m2: {"level":"warn","ts":1.5e+09,"msg":"b"}. Decide',
            'm1: a list=["x","y"]; m2: b. Decide',
        ),
        ("holder m3_e86a9329-fa4c-4343-9c7c-e4ca9e7d3efa, renewTime", "holder m3, renewTime"),
        ("[  123.456789] EXT4-fs error (device sda1)", "EXT4-fs error (device sda1)"),
        (f'"no network" podSandboxID="{ID}" pod="a/b" podUID="{ID[:32]}"', '"no network" pod="a/b"'),
        (
            f'failed to setup network for sandbox \\"{ID}\\": no plugin',
            "failed to setup network for sandbox: no plugin",
        ),
    ],
)
def test_a_log_line_keeps_only_its_message(line: str, message: str) -> None:
    assert tidy(line) == message


@pytest.mark.parametrize(
    "text",
    [
        *(f"crictl rm {ID}", f"/var/lib/docker/containers/{ID}/a", "expired 2026-11-21 01:00:16 +0000 UTC: renew it"),
        *(f"/mnt: {tag}=3f6b1c0e-7a52-4d19-9c44-0b8e5d2a71f3 does not exist" for tag in ("UUID", "PARTUUID")),
    ],
)
def test_commands_paths_and_dates_are_no_log_noise(text: str) -> None:
    assert tidy(text) == text


def test_an_endless_line_of_a_node_ends_at_a_word_and_says_so() -> None:
    assert excerpt("word " * 199) == "word " * 199
    assert excerpt("one two three", 9) == "one two (and 6 more characters)"


def test_progress_has_the_width_of_the_terminal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("COLUMNS", "120")
    assert [len(line.text) for line in event("pki", "m1", "x " * 60)] == [120, 30]
    monkeypatch.setenv("COLUMNS", "wide")
    assert terminal.width() >= 40


@pytest.mark.parametrize("name", BROKEN)
def test_no_undo_is_offered_after_a_power_loss(name: str) -> None:
    diagnosis, cluster = situation(name)
    assert "rollback" not in as_text(diagnosis, cluster, show="end", done=made(diagnosis))


def test_the_undo_of_a_renewal_of_valid_certificates_is_offered_as_a_command() -> None:
    cluster = replace(captured("current", "healthy"), renew_all=frozenset({"m1"}))
    diagnosis = diagnosed(cluster)
    text = as_text(diagnosis, cluster, show="end", done=made(diagnosis), columns=50)
    command = text.partition("to undo this:\n")[2].partition("\n\n")[0]
    assert shlex.split(command.replace("\\\n", "")) == [
        *("ansible-playbook", "-i", "inventory/my.yml", "playbooks/rollback.yml", "-e", f"kuberevive_run={RUN}")
    ]


def test_every_finding_leads_to_a_page_of_the_manual() -> None:
    for declared in engine.finding_types().values():
        for ref in refs_for(declared):
            path, _, anchor = ref.partition("#")
            headings = re.findall(r"^## (.*)", (ROOT / path).read_text(encoding="utf-8"), re.MULTILINE)
            assert not anchor or anchor in [heading.replace(" ", "-") for heading in headings], ref
    refs = {finding.code: finding.refs for finding in situation(BROKEN[0])[0].findings}
    assert all(refs.values())
    assert refs["host.disk_full"] == ("docs/runbooks/no-space-left-on-device.md",)


def test_the_runs_are_a_table_by_run() -> None:
    renewal = {"run": RUN, "kib": 1024, "undo": {"renew certificates": "can be undone"}}
    older = {"run": "20260101T000000Z-00000000", "kib": 4, "undo": {"free space": "cannot be undone"}}
    hosts = {"m1": [renewal], "m2": [older, renewal], "w1": []}
    assert [line.text for line in runs_table(hosts, 80)] == [
        "",
        "Run 20260101T000000Z-00000000: started 2026-01-01 00:00 UTC, saved files 4 KiB",
        "  NODES   UNDO              REPAIR",
        "  m2      cannot be undone  free space",
        "",
        f"Run {RUN}: started 2026-12-20 03:15 UTC, saved files 2 MiB",
        "  NODES   UNDO              REPAIR",
        "  m1, m2  can be undone     renew certificates",
    ]
    assert max(len(line.text) for line in runs_table(hosts, 40)) <= 40
    assert runs_table({"m1": [], "w1": []}, 80)[0].text == "No run has left a journal on m1, w1."
