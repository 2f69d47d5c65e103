"""The documentation: every link leads somewhere, every example is accepted, and the words are the manual's own."""

from __future__ import annotations

import ast
import csv
import os
import re
import shlex
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest
from builders.manual_examples import examples_of, objections

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.variables import VARIABLES

ROOT = Path(__file__).resolve().parents[3]
RUNBOOKS = sorted((ROOT / "docs" / "runbooks").glob("*.md"))
USER_PAGES = [
    ROOT / "README.md",
    *(path for path in sorted((ROOT / "docs").rglob("*.md")) if path.parent.name != "development"),
    *sorted(ROOT.glob("roles/*/README.md")),
    *sorted(ROOT.glob("extras/*/README.md")),
]
# Names of the code -> what the manual says instead. "Question" and "function" are missing: they are also plain words.
_RETIRED = {
    r"canar(?:y|ies)": "test pod",
    r"excus(?:e|es|ed)": "not tested, or accepted",
    r"on trial": "trial change",
    r"judg(?:e|es|ed|ing)": "diagnose",
    r"(?:Ansible|on the|to the|from the) controller(?! manager|-)|controller's (?:clock|time)": "control machine",
}


def test_the_website_is_built_without_a_warning(tmp_path: Path) -> None:
    argv = [sys.executable, "-m", "mkdocs", "build", "--strict", "-q", "-d", str(tmp_path)]
    done = subprocess.run(
        [*argv, "-f", "extras/site/mkdocs.yml"],
        cwd=ROOT,
        env={**os.environ, "NO_MKDOCS_2_WARNING": "1"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert (done.returncode, done.stderr) == (0, "")
    pages = [path.read_text(encoding="utf-8") for path in tmp_path.rglob("*.html")]
    assert len(pages) > len(RUNBOOKS) + 20
    assert not [
        page for page in pages if re.search(r'<(?:script|link)[^>]+(?:src|href)="https?://(?!github\.com)', page)
    ]


@pytest.fixture
def beside_an_inventory(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "hosts.ini").touch()


@pytest.mark.usefixtures("beside_an_inventory")
def test_the_command_accepts_every_line_of_the_manual() -> None:
    pages = (ROOT / "README.md", *(ROOT / "docs").rglob("*.md"))
    calls = {shlex.join(words): words for path in pages for words in examples_of(path.read_text(encoding="utf-8"))}
    assert any("etcd.quorum_restore=m1" in call for call in calls)
    assert {call: found for call, words in calls.items() if (found := objections(words))} == {}


@pytest.mark.usefixtures("beside_an_inventory")
@pytest.mark.parametrize(
    "text",
    [
        "Then run `kuberevive revive`.",
        "Add `--allow etcd.everything`.",
        "Then run `kuberevive rollback\n-i hosts.ini`.",
        "   kuberevive recover -i hosts.ini --no-such-option",
        "kuberevive recover -i hosts.ini --allow etcd.quorum_restore",
        "kuberevive recover -i hosts.ini -e kuberevive_allow=everything",
        "kuberevive recover -i hosts.ini -e kuberevive_renew=90",
        "kuberevive recover -i hosts.ini -e kuberevive_renew_within=soon",
    ],
)
def test_a_wrong_example_is_noticed(text: str) -> None:
    (words,) = examples_of(text)
    assert objections(words)


def test_every_page_is_in_the_readme_and_in_the_navigation() -> None:
    readme, site = ((ROOT / name).read_text(encoding="utf-8") for name in ("README.md", "extras/site/mkdocs.yml"))
    paths = [*ROOT.glob("docs/*.md"), *ROOT.glob("docs/development/*.md")]
    pages = sorted(str(path.relative_to(ROOT / "docs")) for path in paths)
    assert [name for name in pages if f"(docs/{name}" not in readme or f"- {name}" not in site] == []


def test_one_table_has_every_variable() -> None:
    lines = (ROOT / "roles" / "survey" / "README.md").read_text(encoding="utf-8").splitlines()
    first_cells = " ".join(line.split("|")[1] for line in lines if line.startswith("| "))
    assert sorted(re.findall(r"`(kuberevive_\w+)`", first_cells)) == sorted(VARIABLES)


def _retired_in(text: str) -> list[str]:
    """Return the retired words in the prose of a page. Code, output and the targets of links may have them."""
    prose = " ".join(re.sub(r"```.*?```|`[^`]*`|\]\([^)]*\)|<!--.*?-->", " ", text, flags=re.DOTALL).split())
    return [
        f"{found}: write {instead}"
        for pattern, instead in _RETIRED.items()
        for found in re.findall(rf"\b(?:{pattern})\b", prose, re.IGNORECASE)
    ]


def test_the_pages_for_users_have_no_retired_word() -> None:
    found = {str(path.relative_to(ROOT)): _retired_in(path.read_text(encoding="utf-8")) for path in USER_PAGES}
    assert {name: words for name, words in found.items() if words} == {}


def test_the_messages_have_no_retired_word() -> None:
    retired = re.compile(r"(?<!tags )(?<!-)canary\b|on trial|the trial of|(on|to|from) the controller(?![ -]manager)")
    found = []
    for path in (*ROOT.glob("plugins/plugin_utils/**/*.py"), *ROOT.glob("plugins/action/*.py")):
        nodes = list(ast.walk(ast.parse(path.read_text(encoding="utf-8"))))
        docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
        texts = (str(node.value) for node in nodes if isinstance(node, ast.Constant) and node not in docstrings)
        found += [text for text in texts if " " in text and (retired.search(text) or "the controller's" in text)]
    assert found == []


@pytest.mark.parametrize(
    ("text", "is_retired"),
    [
        ("Canaries are deleted.", True),
        ("The change is on\ntrial.", True),
        ("It is saved on the controller.", True),
        ("[a canary](page.md)", True),
        ("Add `--tags canary`, or see [test pods](page.md#canaries).", False),
        ("```\nno canary was run\n```", False),
        ("It waits on the controller manager, or a pod without a controller.", False),
    ],
)
def test_a_retired_word_is_noticed_only_in_prose(text: str, is_retired: bool) -> None:
    assert bool(_retired_in(text)) is is_retired


def test_each_generated_part_has_an_end() -> None:
    """`make generated` only fills a part of a page that has both its markers."""
    texts = {path: path.read_text(encoding="utf-8") for path in USER_PAGES}
    assert [path for path, text in texts.items() if text.count("<!-- generated") != text.count("<!-- end -->")] == []


def _first_tries(name: str) -> list[dict[str, str]]:
    """Return the first row of each outage of a series."""
    with (ROOT / "tests" / "results" / name).open(encoding="utf-8", newline="") as table:
        rows = [row for row in csv.DictReader(table) if row["broken"] == "True"]
    return list({row["number"]: row for row in reversed(rows)}.values())


def test_the_figures_of_the_series_are_those_of_the_recorded_runs() -> None:
    shop = _first_tries("applications.csv")
    causes = [row for row in _first_tries("causes.csv") if not row["repairable"]]
    of_shop, of_causes = (Counter(key for row in rows for key in row if row[key] == "True") for rows in (shop, causes))
    page = (ROOT / "docs" / "development" / "testing.md").read_text(encoding="utf-8")
    assert f"Of {len(shop)} outages, {of_shop['named']} got their cause" in page
    assert f"served again after {of_shop['serves']}. None was" in page
    assert of_shop["called_healthy"] == of_shop["second_writer"] == sum(int(row["lost_lines"]) for row in shop) == 0
    assert f"Of {len(causes)} outages, {of_causes['named']} got their cause, and {of_causes['called_healthy']} " in page
    assert f"took {max(int(row['seconds']) for row in causes)} s" in page


def test_the_figures_of_the_site_are_those_of_its_first_tries() -> None:
    rows = _first_tries("site.csv")
    counts = Counter(key for row in rows for key in row if row[key] == "True")
    page = (ROOT / "docs" / "development" / "testing.md").read_text(encoding="utf-8")
    healthy = f"{counts['called_healthy']} were called healthy while no order was taken, and {counts['damage_missed']}"
    assert f"Of {len(rows)} outages, {counts['named']} got their cause. {healthy} more" in page
    for column in ("called_healthy", "damage_missed", "named", "repaired"):
        assert re.search(rf"^\| {column.replace('_', ' ')} \|[^|]+\| {counts[column]} \|[^|]+\|$", page, re.MULTILINE)
    assert counts["two_primaries"] == 0
    assert {row["lost_orders"] for row in rows} <= {"0", "None"}


def test_the_figures_of_the_labelled_outages_are_those_of_their_first_tries() -> None:
    rows = [row for row in _first_tries("causes.csv") if row["repairable"]]
    counts = Counter(key for row in rows for key in row if row[key] == "True")
    wrong = sum(bool(row["wrong_repairs"]) for row in rows)
    page = (ROOT / "docs" / "development" / "testing.md").read_text(encoding="utf-8")
    readme = (ROOT / "README.md").read_text(encoding="utf-8")
    assert f"Of {len(rows)} outages, {counts['named']} got their cause, and {counts['called_healthy']} were" in page
    recovered = f"could repair {counts['repairable']}, and {counts['recovered']} of these recovered"
    assert f"{recovered}. {wrong} got a wrong repair" in page
    assert f"{recovered} at the first try. {wrong} of the {len(rows)} got a wrong repair" in readme


@pytest.mark.parametrize(
    ("code", "is_marked"),
    [
        ("runtime.database_corrupted", True),
        ("etcd.data_dir_empty", True),
        ("network.config_wrong", True),
        ("pki.admin_conf_missing", True),
        ("pki.cert_expired", False),
        ("kubelet.down", False),
        ("host.swap_on", True),
        ("kubelet.endpoint_unresolved", True),
    ],
)
def test_the_catalogue_marks_the_repairs_that_can_ask_for_a_consent(code: str, is_marked: bool) -> None:
    lines = (ROOT / "docs" / "catalogue.md").read_text(encoding="utf-8").splitlines()
    (row,) = (line for line in lines if line.startswith(f"| `{code}`"))
    assert ("(consent)" in row) is is_marked
