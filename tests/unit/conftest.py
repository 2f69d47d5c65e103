"""What all unit tests stand on."""

from __future__ import annotations

import gc
import os
import re
import shutil
import signal
import subprocess
import tempfile
from collections.abc import Iterator
from functools import cache, partial
from pathlib import Path
from typing import Any
from zlib import crc32

import pytest
from builders.bare_machine import BareMachine
from builders.changed_sh import may_run_changed_sh, uncommitted
from builders.confined import abroad
from builders.shells import SHELLS, UUTILS

# Under nohup, or in a script's background, signals are ignored, and children inherit that. An empty handler has the
# same effect here, but lets a shell under test start as it would on a node.
for _number in (signal.SIGHUP, signal.SIGINT, signal.SIGTERM):
    if signal.getsignal(_number) is signal.SIG_IGN:
        signal.signal(_number, lambda *_: None)

_OTHER_SHELL = re.compile(r"(?:^|-)(bash|busybox)\b")  # as the names of tests say it
_ANY_SHELL = re.compile(rf"(?<=[\[-])({'|'.join(SHELLS)})(?=[\]-])")

_HAS_ALL_PROGRAMS = os.environ.get("KUBEREVIVE_PROGRAMS") == "all"

_ansible = tempfile.TemporaryDirectory(prefix="kuberevive-unit-")  # where it is imported Ansible makes its directory
os.environ["ANSIBLE_LOCAL_TEMP"] = _ansible.name


def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Apply KUBEREVIVE_SHELLS to the cases of all shells.

    one: only dash runs them. changed: the same, and only those of the scripts that have uncommitted changes.
    turns: the shells take turns. All three leave out uutils. uutils: only its cases run.
    """
    mode = os.environ.get("KUBEREVIVE_SHELLS")
    uutils = {i for i in items if _has_uutils(i)}
    if mode in ("one", "changed"):
        others = uutils | {i for i in items if hasattr(i, "callspec") and _OTHER_SHELL.search(i.callspec.id)}
        if mode == "changed":
            changed = uncommitted()
            is_affected = cache(partial(may_run_changed_sh, changed=changed))
            others |= {i for i in items if "shell" in getattr(i, "fixturenames", ()) and not is_affected(i.path)}
    elif mode == "turns":
        others = uutils | _out_of_turn(items)
    else:
        others = set(items) - uutils if mode == "uutils" else set()
    config.hook.pytest_deselected(items=list(others))
    items[:] = [i for i in items if i not in others]


def pytest_collection_finish() -> None:
    """Keep the garbage collector from walking through all tests and modules again and again."""
    gc.freeze()
    gc.set_threshold(20_000)


def _has_uutils(item: pytest.Item) -> bool:
    return hasattr(item, "callspec") and item.callspec.params.get("shell") == "uutils"


def _out_of_turn(items: list[pytest.Item]) -> set[pytest.Item]:
    """Return all but one of each group of items that differ only in their shell. The name of the case chooses."""
    cases: dict[str, list[pytest.Item]] = {}
    for item in items:
        cases.setdefault(_ANY_SHELL.sub("", item.nodeid, count=1), []).append(item)
    return {i for name, same in cases.items() for i in same if i is not same[crc32(name.encode()) % len(same)]}


@cache
def _bare_machine() -> BareMachine:
    return BareMachine()


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_setup(item: pytest.Item) -> None:
    """Skip a test that lacks what its mark `needs` names: root or a program.

    With KUBEREVIVE_PROGRAMS=all, fail it instead, and hide each program that it has not declared.
    """
    needed = {name for mark in item.iter_markers("needs") for name in mark.args}
    if hasattr(item, "callspec"):
        needed.update(_OTHER_SHELL.findall(item.callspec.id))
    if _HAS_ALL_PROGRAMS:
        _bare_machine().show_only(needed)
    if _has_uutils(item):
        needed.add(f"{UUTILS}/env")
    missing = sorted(name for name in needed if not (os.geteuid() == 0 if name == "root" else shutil.which(name)))
    if missing:
        end = pytest.fail if _HAS_ALL_PROGRAMS else pytest.skip
        end(f"needs {' and '.join(missing)}")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_teardown(nextitem: pytest.Item | None) -> Iterator[None]:
    """Show all programs again before the same process goes on with a test that is no unit test."""
    try:
        yield
    finally:
        if _HAS_ALL_PROGRAMS and (nextitem is None or not nextitem.path.is_relative_to(Path(__file__).parent)):
            _bare_machine().show_all()


@pytest.fixture(params=[*SHELLS, "uutils"])
def shell(request: pytest.FixtureRequest) -> list[str]:
    """One shell after the other."""
    return SHELLS["dash" if request.param == "uutils" else request.param]


@pytest.fixture(autouse=True)
def _coreutils(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> None:
    """Put uutils into PATH for their cases. This runs before other fixtures, so their stubs come first in PATH."""
    if _has_uutils(request.node):
        monkeypatch.setenv("PATH", UUTILS, prepend=":")


@pytest.fixture(autouse=True)
def _usual_umask() -> Iterator[None]:
    """Start each test with the usual umask, and take back what a command under test has set for its process."""
    before = os.umask(0o022)
    yield
    os.umask(before)


@pytest.fixture
def public_path() -> Iterator[Path]:
    """Yield a temporary directory that every user can reach. tmp_path's parents are private, and shared by tests."""
    with tempfile.TemporaryDirectory(prefix="kuberevive-public-", dir="/tmp") as name:
        os.chmod(name, 0o755)
        yield Path(name)


@pytest.fixture(autouse=True)
def _stays_in_its_directory(monkeypatch: pytest.MonkeyPatch) -> None:
    """Reject scripts that would write to a node's real backup or lock paths. builders.confined rewrites them."""
    begin, talk = subprocess.Popen.__init__, subprocess.Popen.communicate

    def began(self: Any, args: Any, *more: Any, **named: Any) -> None:
        for word in [args] if isinstance(args, str) else args:
            _check(word)
        self.only_reads = isinstance(args, list) and "-n" in args  # a shell that runs nothing of what it is given
        begin(self, args, *more, **named)

    def talked(self: Any, input: Any = None, *more: Any, **named: Any) -> Any:
        if not self.only_reads:
            _check(input)
        return talk(self, input, *more, **named)

    monkeypatch.setattr(subprocess.Popen, "__init__", began)
    monkeypatch.setattr(subprocess.Popen, "communicate", talked)


def _check(text: Any) -> None:
    place = abroad(text) if isinstance(text, str) else ""
    assert not place, f"a shell of this test would write to {place}: see builders.confined"
