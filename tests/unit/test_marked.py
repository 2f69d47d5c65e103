"""A test that looks for processes finds those that came of it, and no others of the same name."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest
from builders.job_place import until
from builders.marked import left, living, marked


@pytest.mark.needs("kill")
def test_only_what_came_of_this_test_is_seen(tmp_path: Path) -> None:
    mine, others = str(tmp_path / "mine"), str(tmp_path / "others")
    script = "sleep 7654 & echo $!; wait"
    began = [
        subprocess.Popen(["sh", "-c", script], env=marked(name), stdout=subprocess.PIPE, text=True)
        for name in (mine, others)
    ]
    try:
        children = [each.stdout.readline().strip() for each in began if each.stdout is not None]
        # A child has the command line of its shell at first, and none during its exec.
        until(lambda: all("sleep 7654" in living(name) for name in (mine, others)), "the start of both children")
        assert sorted(living(mine)) == ["sh -c " + script, "sleep 7654"]
        subprocess.run(["kill", children[0]], check=True)
        began[0].wait()
        assert left(mine) == []
        assert len(living(others)) == 2
    finally:
        subprocess.run(["kill", *children], check=False, capture_output=True)
        for each in began:
            each.wait()
            assert each.stdout is not None
            each.stdout.close()
