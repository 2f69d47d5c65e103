"""Record the cases of tests/fixtures/unexplained/cases.yml, each on a new lab.

Usage: PYTHONPATH=collections:lab:tests python tests/capture_unexplained.py [NAME …]
Without names, it records the cases that have no archive.
"""

from __future__ import annotations

import sys
import time
from concurrent.futures import ThreadPoolExecutor

import yaml
from builders.evidence import keep_facts

from scenarios.recovery import on_a_lab
from scenarios.runs import lab, play
from scenarios.story import ROOT, Story

_FIXTURES = ROOT / "tests/fixtures/unexplained"
_CASES = yaml.safe_load((_FIXTURES / "cases.yml").read_text(encoding="utf-8"))
_SETTLE = 75  # seconds between the fault and the diagnosis


def record(name: str) -> None:
    """Break a lab as the case says, and keep the facts of its diagnosis."""
    case, story = _CASES[name], Story(f"case-{list(_CASES).index(name)}", "", "v1.31", topology="1+1")
    with on_a_lab(story):
        if "fault" in case:
            nodes = ("--on", *case["at"]) if "at" in case else ()
            lab("break", "--name", story.lab, case["fault"], *nodes, timeout=600)
        time.sleep(_SETTLE)
        run = play(story, "diagnose", name, "-e", "kuberevive_save_evidence=true")
    keep_facts(max(run.log.parent.glob("evidence-*.tar.gz")), _FIXTURES / f"{name}.tar.gz")


if __name__ == "__main__":
    with ThreadPoolExecutor(2) as pool:
        list(pool.map(record, sys.argv[1:] or [name for name in _CASES if not (_FIXTURES / f"{name}.tar.gz").exists()]))
