"""report.html and report.md: text from the nodes is never markup, and the page works in a real browser."""

from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from pathlib import Path

import pytest
import yaml
from builders.browser import Browser, browser
from builders.captured import captured
from builders.diagnosed import diagnose
from builders.situations import crowd, refusing

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport, StepState, Wait
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.timeline import timeline
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    LAYERS,
    Cluster,
    Diagnosis,
    Finding,
    Node,
    Refusal,
)

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)
PICTURES = Path(__file__).resolve().parents[4] / "tests" / "output" / "page"
HOSTILE = "</script><img src=x onerror=alert(1)> `rm` \x1b[2J\u202e{{ 7 * 7 }} **bold** [a](javascript:b)"


def diagnosed(cluster: Cluster) -> Diagnosis:
    findings, outcomes = diagnose(cluster)
    steps, refusals = plan(cluster, findings)
    return Diagnosis(findings, steps, refusals, tuple(o for o in outcomes if o.state == "could_not_tell"), outcomes)


def step(host: str, kind: str, after: int, seconds: int, state: StepState = "done") -> StepReport:
    began = NOW + timedelta(seconds=after)
    title, backup = f"{kind} on {host}", "/var/lib/kuberevive/run1"
    return StepReport(
        kind,
        host,
        title,
        (),
        state,
        (f"did {kind}",),
        backup,
        "why",
        began,
        began + timedelta(seconds=seconds),
    )


DONE = (step("m2", "disk_space", 0, 3), step("m1", "certs_renew", 3, 20), step("m2", "certs_renew", 5, 9, "failed"))
WAITS = (Wait("m1", NOW + timedelta(seconds=23), NOW + timedelta(seconds=60), "healthy after 37 s"),)


def test_text_from_a_node_is_never_markup() -> None:
    cluster = Cluster((Node(HOSTILE, ("masters",)),), NOW)
    findings = (Finding("host.disk_full", HOSTILE, "critical", HOSTILE, (HOSTILE,)),)
    diagnosis = Diagnosis(findings, (), (Refusal("x", HOSTILE, (HOSTILE,), HOSTILE, "x.y"),), ())
    page = page_of(diagnosis, cluster, run_id="run1", done=[step(HOSTILE, HOSTILE, 0, 1)], waits=WAITS)
    html, markdown = as_html(page), as_markdown(page)
    assert "<img" not in html
    assert html.count("</script>") == 1
    assert "&lt;img" in html
    assert "49" not in html
    for text in (html, markdown):
        assert "\x1b" not in text
        assert "\u202e" not in text
    for line in markdown.splitlines():
        spans = re.sub(r"`[^`]*`", "", line)
        assert "<img" not in spans or line.startswith("   "), line  # a command is in a block of its own


def test_the_page_of_a_hundred_nodes_is_small_and_loads_nothing() -> None:
    cluster = crowd(97)
    html = as_html(page_of(diagnosed(cluster), cluster, run_id="run1"))
    assert len(html) < 500_000
    assert re.findall(r"<(?:link|img|iframe|object|base)\b|\ssrc=", html) == []


@pytest.mark.slow
@pytest.mark.parametrize("many", [1, 1000])
def test_markdown_stays_short_and_cuts_no_command(many: int) -> None:
    cluster = crowd(many)
    findings = tuple(Finding(f"x.{number}", "w1", "warning", "x") for number in range(many))
    reasons = tuple(Refusal("x", "w1", (f"x.{n}",), f"reason {n}", f"x.{n}") for n in range(min(many, 50)))
    text = as_markdown(page_of(Diagnosis(findings, (), reasons, ()), cluster, run_id="run1", done=DONE * 9))
    assert 5 < len(text.splitlines()) <= 100
    assert text.count("```") % 2 == 0


def test_what_is_to_do_is_the_plan_then_consent_and_nothing_on_a_healthy_cluster() -> None:
    cluster = captured("current", "power-loss")
    first = page_of(diagnosed(cluster), cluster, run_id="run1").next_step
    assert first.text == "Run the planned repairs:"
    assert "playbooks/recover-power-loss.yml" in first.command
    healthy = captured("current", "healthy")
    page = page_of(diagnosed(healthy), healthy, run_id="run1")
    assert (page.next_step, page.to_do) == (None, [])


@pytest.mark.parametrize("profile", ["current", "legacy"])
def test_the_page_of_a_healthy_cluster_shows_it(profile: str) -> None:
    cluster = captured(profile, "healthy")
    page = page_of(diagnosed(cluster), cluster, run_id="run1")
    shown = page.cluster
    assert [row.nodes for row in shown.nodes] == ["m1", "m2", "m3", "w1"]
    assert {state for row in shown.nodes[:3] for state in row.states} == {"ok"}
    assert shown.nodes[-1].states[LAYERS.index("etcd")] == "none"
    version, runtime = {"current": ("1.36.", "containerd"), "legacy": ("1.20.", "docker")}[profile]
    masters = shown.versions[0]
    assert (masters.kubelet[:5], masters.apiserver[:5], masters.runtime) == (version, version, runtime)
    assert sorted(row.role for row in shown.etcd) == ["follower", "follower", "leader"]
    assert all(re.fullmatch(r"\d+ .iB of 2\.0 GiB", row.size) and row.version for row in shown.etcd)
    assert ">leader<" in as_html(page)


def test_the_page_of_a_broken_cluster_shows_it_and_leads_to_runbooks() -> None:
    cluster = captured("v1.34", "power-loss")
    page = page_of(diagnosed(cluster), cluster, run_id="run1")
    assert [row.states[LAYERS.index("host")] for row in page.cluster.nodes] == ["ok", *["critical"] * 3]
    assert page.cluster.nodes[0].states[LAYERS.index("rbac")] == "unknown"
    assert [row.role for row in page.cluster.etcd] == ["does not answer", "has no data", "does not answer"]
    repository = yaml.safe_load((PICTURES.parents[2] / "galaxy.yml").read_text(encoding="utf-8"))["repository"]
    assert f'href="{repository}/blob/HEAD/docs/runbooks/no-space-left-on-device.md"' in as_html(page)


def test_the_page_shows_unreachable_nodes_strange_members_and_many_workers_in_few_rows() -> None:
    cluster = refusing()
    lost = Node("m3", ("masters",), reachable=False, why="no route")
    cluster = replace(cluster, nodes=tuple(lost if node.name == "m3" else node for node in cluster.nodes))
    shown = page_of(diagnosed(cluster), cluster, run_id="run1").cluster
    assert shown.nodes[2].states == ("critical", *["unknown"] * 7)
    assert [(row.name, row.node, row.role) for row in shown.etcd[2:]] == [
        ("", "m3", "not inspected"),
        ("old", "", "only in the member list"),
    ]
    many = crowd(97)
    assert len(page_of(diagnosed(many), many, run_id="run1").cluster.nodes) < 10


def test_steps_and_waits_have_their_place_in_time() -> None:
    drawn = timeline(DONE, WAITS)
    assert drawn is not None
    assert drawn.seconds == 60
    bars = {row.host: [(bar.left, bar.width, bar.layer, bar.failed) for bar in row.bars] for row in drawn.rows}
    assert bars == {
        "m2": [(0, 5, "host", False), (8.33, 15, "pki", True)],
        "m1": [(5, 33.33, "pki", False), (38.33, 61.67, "wait", False)],
    }
    assert timeline((), WAITS) is None


@pytest.fixture(scope="module")
def chromium(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Browser]:
    with browser(tmp_path_factory.mktemp("chromium")) as opened:
        yield opened


@pytest.mark.needs("chromium")
@pytest.mark.parametrize(("width", "scheme"), [(1100, "light"), (1100, "dark"), (390, "light"), (390, "dark")])
def test_the_page_works_in_a_browser(chromium: Browser, tmp_path: Path, width: int, scheme: str) -> None:
    cluster = captured("current", "power-loss")
    path = tmp_path / "report.html"
    path.write_text(
        as_html(page_of(diagnosed(cluster), cluster, run_id="run1", done=DONE, waits=WAITS)), encoding="utf-8"
    )
    chromium.errors.clear()
    chromium.open(path, width, scheme=scheme)
    assert chromium.run("document.documentElement.scrollWidth") <= width
    rows = 'document.querySelectorAll("#findings tbody tr:not([hidden])").length'
    every = chromium.run(rows)
    chromium.run('search.value = "M2 disk_full"; search.dispatchEvent(new Event("input"))')
    assert (every > 20, chromium.run(rows), chromium.run("shown.textContent")) == (True, 1, "1")
    chromium.run('search.value = ""; search.dispatchEvent(new Event("input"))')
    closed = 'document.querySelectorAll("details:not([open])").length'
    before = chromium.run(closed)
    chromium.run('document.querySelector("summary").click()')
    assert chromium.run(closed) == before - 1
    chromium.picture(PICTURES / f"{width}-{scheme}.png")
    chromium.run('dispatchEvent(new Event("beforeprint"))')
    assert chromium.run(closed) == 0
    assert chromium.errors == []


@pytest.mark.slow
def test_at_the_end_the_page_says_why_the_run_has_failed_and_what_is_left() -> None:
    cluster = captured("current", "power-loss")
    refusal = Refusal("certs_renew", "m1", ("pki.cert_near_expiry",), "no key")
    page = page_of(Diagnosis((), diagnosed(cluster).steps, (refusal,), ()), cluster, run_id="run1", done=[])
    assert page.opening.state.endswith("A repair has failed or was refused.")
    to_do = [each.text.partition(":")[0] for each in (page.next_step, *page.to_do)]
    assert to_do == [
        "This run has not tried to repair host.disk_full on m2",
        "Solve pki.cert_near_expiry on m1 by hand",
    ]
