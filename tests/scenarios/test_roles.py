"""The scenarios in molecule/, by Molecule, and the Molecule test that docs/own-playbook.md shows to a site.

make test plays one role's scenario, and make test-release all.
"""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path

import pytest

from scenarios.nodes import succeeds
from scenarios.recovery import on_a_lab
from scenarios.runs import lab
from scenarios.shards import selected_shard
from scenarios.story import ROOT, Story, plays_all

_PLAYS_ALL = plays_all() and selected_shard().number == 1
_SCENARIOS = sorted(path.parent.name for path in ROOT.glob("molecule/*/molecule.yml"))
_FILE_OF_A_PAGE = re.compile(r"^`(\S+)`:\n```\w+\n(.*?)^```", re.MULTILINE | re.DOTALL)


def _run(command: str, directory: Path, **variables: str) -> str:
    """Return what a command of the virtualenv prints. Fail unless it succeeds."""
    env = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE_", "PYTEST_"))}
    env.update(variables, NO_COLOR="1", PATH=f"{ROOT / '.venv/bin'}:{os.environ['PATH']}")
    done = subprocess.run(
        command.split(), cwd=directory, env=env, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, f"{command}:\n{done.stdout}{done.stderr}"
    return done.stdout


@pytest.mark.parametrize("scenario", _SCENARIOS if _PLAYS_ALL else ["kubelet"])
def test_role(request: pytest.FixtureRequest, scenario: str) -> None:
    if not plays_all():
        request.getfixturevalue("pool")  # the other scenarios of make test run meanwhile
    assert re.search(r"\b[1-9]\d* passed", _run(f"molecule test -s {scenario}", ROOT))


def test_the_page_with_a_playbook_of_a_site(tmp_path: Path) -> None:
    text = (ROOT / "docs/own-playbook.md").read_text(encoding="utf-8")
    for name, content in _FILE_OF_A_PAGE.findall(text):
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content, encoding="utf-8")
    commands = text.partition("```sh\n")[2].partition("```")[0].splitlines()
    assert commands[0] == "molecule test"
    story = Story("own-playbook", "", "v1.31", topology="1+1")
    with on_a_lab(story):
        lab("break", "--name", story.lab, "pki.certs_near_expiry", "--on", "m1")
        (tmp_path / "staging.yml").write_bytes(story.inventory.read_bytes())
        installed = str(ROOT / "collections")  # pip would have put the collection on Python's path, too
        outputs = [_run(command, tmp_path, PYTHONPATH=installed) for command in commands]
        assert "4 passed" in outputs[0]
        assert succeeds(story, "m1", "openssl x509 -checkend 9000000 -in /etc/kubernetes/pki/apiserver.crt")


test_the_page_with_a_playbook_of_a_site.__test__ = _PLAYS_ALL
