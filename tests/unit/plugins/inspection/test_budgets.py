"""Counts the programs that each probe section starts on a built master. budgets.yml shows what an addition costs."""

from __future__ import annotations

import re
import subprocess
from collections import Counter
from pathlib import Path

import pytest
import yaml
from unit.plugins.inspection.test_probe_without import Built, built

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import probe_script

__all__ = ["built"]  # a fixture

_PATH = re.compile(r"^PATH=\$PATH:.*$", re.MULTILINE)
BUDGETS: dict[str, int] = yaml.safe_load((Path(__file__).parent / "budgets.yml").read_text(encoding="utf-8"))


def programs(built: Built, *sections: str) -> Counter[str]:
    """How often each program is started. The ticker's sleep counts seconds, not questions."""
    counted, log = built.folder / "counted", built.folder / "started"
    if not counted.exists():
        wrapper = built.folder / "count"
        wrapper.write_text(f'#!/bin/sh\necho "${{0##*/}}" >>{log}\nexec {built.folder}/bin/"${{0##*/}}" "$@"\n')
        wrapper.chmod(0o755)
        counted.mkdir()
        for program in (built.folder / "bin").iterdir():
            (counted / program.name).symlink_to(wrapper)
    log.write_text("")
    text, count = _PATH.subn(f"PATH={counted}", built.script(*sections))
    assert count == 1
    done = subprocess.run(["dash", "-s"], input=text.encode(), capture_output=True, check=True, timeout=120)
    assert done.stdout.rstrip().endswith(b" end")
    found = Counter(log.read_text(encoding="utf-8").split())
    del found["sleep"]
    return found


@pytest.mark.needs("curl", "openssl")
@pytest.mark.parametrize("section", BUDGETS)
def test_a_look_starts_no_more_programs_than_its_budget(section: str, built: Built) -> None:
    if section == "whole":
        found = programs(built, *probe_script.LIMITS)
    else:
        before = programs(built)
        found = before if section == "discovery" else programs(built, section) - before
    assert found.total() <= BUDGETS[section], dict(found)


def test_every_section_has_a_budget() -> None:
    assert set(BUDGETS) == {"whole", "discovery", *probe_script.LIMITS}
