"""ansible-test sanity, and the oldest and the newest ansible-core. All other tests use the one of requirements.txt.

Only in make test-all, in its first shard.
"""

from __future__ import annotations

import os
import re
import shutil
import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
import tomllib

from scenarios.recovery import on_a_lab
from scenarios.runs import command, environment, lab
from scenarios.shards import is_first_shard_of_all
from scenarios.story import ROOT, Story

__test__ = is_first_shard_of_all()

_CORES = {"oldest": ("3.11", "ansible-core==2.16.*"), "newest": ("3.13", "ansible-core")}
_PROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]
_FOR_TESTS = ("hatchling", "paramiko", "py-rattler", "pytest-testinfra", "pytest-xdist")
_PACKAGES = (*_PROJECT["dependencies"], *_PROJECT["optional-dependencies"]["s3"], *_FOR_TESTS)


def run(*argv: str | Path, env: dict[str, str] | None = None, rc: int = 0) -> str:
    done = subprocess.run(
        argv, cwd=ROOT, env=env, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=3600, check=False
    )
    assert done.returncode == rc, f"{done.stdout[-8000:]}\n{done.stderr[-4000:]}"
    return done.stdout


@pytest.fixture(scope="module", params=_CORES)
def programs(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The bin of a virtualenv with that ansible-core."""
    version, core = _CORES[request.param]
    of_pyenv = Path(os.environ.get("PYENV_ROOT") or Path.home() / ".pyenv").glob(f"versions/{version}.*/bin/python")
    python = next(of_pyenv, None) or shutil.which(f"python{version}")
    if python is None:
        pytest.skip(f"Python {version} is neither on the PATH nor in pyenv")
    place = tmp_path_factory.mktemp(request.param)
    run(python, "-m", "venv", place)
    run(place / "bin" / "pip", "install", "-q", core, *_PACKAGES)
    return place / "bin"


@pytest.fixture(scope="module")
def broken() -> Iterator[Story]:
    story = Story("ansible-versions", "", "current", topology="1+1")
    with on_a_lab(story):
        lab("break", "--name", story.lab, "host.service_disabled")
        yield story


def test_sanity() -> None:
    assert 'Running sanity test "validate-modules"' in run(ROOT / "tests" / "sanity.sh")


def test_unit_tests(programs: Path) -> None:
    """Those of the controller's code."""
    env = {**os.environ, "PATH": f"{programs}:{os.environ['PATH']}", "KUBEREVIVE_SHELLS": "one"}
    said = run(programs / "pytest", "-n", "2", "tests/unit/plugins", "tests/inputs", env=env)
    assert re.match(r"\d{3,} passed", said.splitlines()[-1])


def test_diagnosis(programs: Path, broken: Story, tmp_path: Path) -> None:
    _, *arguments = command(broken, "diagnose", tmp_path)
    said = run(programs / "ansible-playbook", *arguments, env=environment(), rc=2)
    assert "1 host.service_disabled on w1: kubelet is disabled" in said, said
