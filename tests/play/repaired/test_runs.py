"""What the repair said: the steps it was to take, nothing left, nothing the second time, nothing secret."""

from __future__ import annotations

import json
import re
import subprocess
from collections import Counter
from pathlib import Path

import pytest

from scenarios.leaks import disguises, encryption_keys, left_on_nodes
from scenarios.nodes import ask, ballast, digest, key_material
from scenarios.runs import ends_backoff, lab, report_of
from scenarios.story import Story
from scenarios.undo import of_killed_runs


def test_the_steps_are_those_that_were_predicted(story: Story) -> None:
    done = report_of(story, "converge-1")["done"]
    failed = [s for s in done if s["state"] not in ("done", "refused")]
    expected = story.fails | story.fails_first
    assert {(s["kind"], s["host"]) for s in failed} == expected, [(s["kind"], s["host"], s["msg"]) for s in failed]
    taken = story.placed((s["kind"], s["host"]) for s in done)
    assert story.steps - taken - of_killed_runs(story) == set()
    repairs = [s for s in done if not ends_backoff(s)]
    assert story.needless({(s["kind"], s["host"]) for s in repairs}) == []
    assert story.needless((s["kind"], s["host"]) for s in repairs if s["lines"]) == [], "made too often"
    restarts = Counter((s["host"], s["title"]) for s in done if ends_backoff(s))
    assert {host for host, _ in restarts} <= {*story.masters, *story.members}
    assert max(restarts.values(), default=0) <= 2, "at most once in each of the two waits of a run"


@pytest.mark.only.with_args(lambda story: story.fails)
def test_where_it_failed_and_after_it_all_is_as_it_was(story: Story) -> None:
    done = report_of(story, "converge-1")["done"]
    untouched = {s["host"] for s in done if s["state"] in ("failed", "refused")}
    assert untouched >= {host for _, host in story.fails}
    broken = json.loads((story.out / "broken.json").read_text(encoding="utf-8"))
    now = digest(story)
    for name in untouched:
        was, still = (
            [line for line in lines if " /etc/" in line or line.startswith("/etc/")]
            for lines in (broken[name], now[name])
        )
        assert len(was) > 50
        assert still == was, name


@pytest.mark.only.with_args(lambda story: story.shows)
def test_the_operator_saw_progress(story: Story) -> None:
    screen = " ".join((story.out / "converge-1" / "output.txt").read_text(encoding="utf-8").split())
    assert [pattern for pattern in story.shows if not re.search(pattern, screen)] == []


@pytest.mark.only.with_args(lambda story: any("evidence" in pattern for pattern in story.shows))
def test_the_evidence_that_the_screen_names_exists(story: Story) -> None:
    screen = " ".join((story.out / "converge-1" / "output.txt").read_text(encoding="utf-8").split())
    named = re.findall(r" evidence (/\S+\.tar\.gz)", screen)
    assert named
    assert [path for path in named if not Path(path).is_file()] == []


@pytest.mark.only.with_args(lambda story: story.database)
def test_every_member_has_all_the_ballast(story: Story) -> None:
    before = (story.out / "ballast.txt").read_text(encoding="utf-8")
    assert int(before.split()[1]) > story.database * 1000, "bytes of keys"
    assert {name: ballast(story, name) for name in story.masters} == dict.fromkeys(story.masters, before)


def test_the_second_run_had_nothing_to_do(story: Story) -> None:
    done = report_of(story, "converge-2")["done"]
    wanted = [s for s in done if s["state"] != "refused" and (s["kind"], s["host"]) not in story.fails]
    assert wanted == []


@pytest.mark.only.with_args(lambda story: story.is_successful)
def test_nothing_is_left(story: Story) -> None:
    assert {(f["code"], f["host"]) for f in report_of(story, "converge-2")["findings"]} == story.leaves
    unknown = report_of(story, "converge-2")["could_not_tell"]
    assert {(each["code"], each["host"]) for each in unknown} == story.unknown, unknown


@pytest.mark.only.with_args(lambda story: story.is_successful)
def test_no_function_fails_after_the_repair(story: Story) -> None:
    for run in ("converge-1", "converge-2"):
        functions = report_of(story, run)["functions"]
        assert tuple(each["function"] for each in functions if each["state"] == "fails") == story.failing, run
        assert any(each["state"] == "works" for each in functions), run


@pytest.mark.only.with_args(lambda story: story.canary == "repair")
def test_a_canary_pod_worked_on_each_repaired_node(story: Story) -> None:
    report = report_of(story, "converge-1")
    assert (report["findings"], report["could_not_tell"]) == ([], [])
    started = (
        "get events -n kube-system --field-selector reason=Started -o custom-columns=:involvedObject.name,:source.host"
    )
    rows = ask(story, "m1", f"kubectl --kubeconfig /etc/kubernetes/admin.conf {started}").splitlines()
    assert {row.split()[1] for row in rows if "kuberevive-canary" in row} >= {s["host"] for s in report["done"]}


@pytest.mark.only.with_args(lambda story: story.off)
def test_the_report_names_the_node_that_was_not_reached(story: Story) -> None:
    missing = {f["host"] for f in report_of(story, "converge-1")["findings"] if f["code"] == "host.unreachable"}
    assert missing == set(story.off) - set(story.settings.get("kuberevive_expected_down", ()))


@pytest.mark.only.with_args(lambda story: story.refuses)
def test_the_refusal_says_why(story: Story) -> None:
    refused = report_of(story, "converge-1")["refused"]
    for code, phrase in story.refuses.items():
        reasons = [r["reason"] for r in refused if code in r["codes"]]
        assert any(phrase in reason for reason in reasons), (code, reasons)


@pytest.mark.only.with_args(lambda story: story.prove)
def test_what_the_scenario_itself_proves(story: Story) -> None:
    for name, script in story.prove:
        ask(story, name, f"set -e\n{script}")  # otherwise only the last line could fail


@pytest.mark.only.with_args(lambda story: story.layout in ("shop", "site"))
def test_the_shop_has_one_writer_and_all_lines_and_serves_if_it_is_called_healthy(story: Story) -> None:
    if story.is_successful:
        lab("shop", "--name", story.lab, "--wait", "120")
    else:
        lab("shop", "--name", story.lab, accepted=(0, 2))


@pytest.mark.only.with_args(lambda story: story.ends == "refused" and not story.steps)
def test_refused_means_nothing_changed(story: Story) -> None:
    broken = json.loads((story.out / "broken.json").read_text(encoding="utf-8"))
    now = digest(story)
    for name in story.on:
        assert now[name] == broken[name], name


def _keys(story: Story) -> set[str]:
    return set((story.out / "keys.txt").read_text(encoding="utf-8").split())


def _grep(path: Path, how: str, patterns: set[str]) -> list[str]:
    """What of the patterns is in the file: a thousand of them in a hundred megabytes."""
    argv = ["grep", "-ao", how, "-f", "-", str(path)]
    done = subprocess.run(
        argv, input="\n".join(patterns), capture_output=True, text=True, errors="replace", check=False
    )
    assert done.returncode in (0, 1), done.stderr
    return done.stdout.splitlines()


@pytest.mark.only.with_args(lambda story: story.debug)
def test_no_key_in_anything_the_runs_wrote(story: Story) -> None:
    keys = _keys(story) | key_material(story) | disguises(encryption_keys(story))
    assert len(keys) > 100
    assert list(story.out.glob("converge-1/evidence-*.tar.gz"))
    for archive in story.out.rglob("evidence-*.tar.gz"):
        subprocess.run(["tar", "-xzf", archive, "-C", archive.parent], check=True)
    for path in story.out.rglob("*"):
        if path.name in ("output.txt", "report.json", "cluster.json") or path.parts[-3].startswith("evidence-"):
            assert [line[:12] for line in _grep(path, "-F", keys)] == [], path
            assert _grep(path, "-E", {"-----BEGIN [A-Z ]*PRIVATE KEY-----"}) == [], path


@pytest.mark.only.with_args(lambda story: story.debug and story.encryption)
def test_no_encryption_key_lies_anywhere_else(story: Story) -> None:
    keys = encryption_keys(story)
    assert keys
    assert left_on_nodes(story, disguises(keys)) == {}
