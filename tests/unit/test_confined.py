"""What a unit test's shells write lies below the test's own directory."""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import pytest
from builders.confined import abroad, confined
from builders.probe_functions import probe_output
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import joined

PLACES = ("/var/lib/kuberevive", "/run/kuberevive", "/dev/shm/kuberevive")


@pytest.mark.parametrize("place", PLACES)
def test_no_shell_is_given_a_text_that_writes_elsewhere(place: str) -> None:
    text = f'kr_k="{place}/run1"'
    with pytest.raises(AssertionError, match=f"would write to {place}"):
        subprocess.run(["sh", "-s"], input=text, text=True, check=False)
    with pytest.raises(AssertionError, match=f"would write to {place}"):
        subprocess.run(["sh", "-c", text], check=False)
    with pytest.raises(AssertionError, match=f"would write to {place}"):
        subprocess.run(text, shell=True, check=False)


def test_a_text_is_made_to_stay_in_its_directory(tmp_path: Path) -> None:
    text = joined("disk_space.sh", [])
    assert all(place in text for place in PLACES)
    mine = confined(text, tmp_path)
    assert abroad(mine) == ""
    assert confined(mine, tmp_path) == mine
    assert subprocess.run(["sh", "-n"], input=mine, text=True, check=False).returncode == 0


def test_a_script_does_not_find_the_component_of_another_test(tmp_path: Path) -> None:
    text = f"{sh_text('process.sh')}\nkr_own_pids etcd"
    with subprocess.Popen([shutil.copy2("/bin/bash", tmp_path / "etcd")], stdin=subprocess.PIPE) as etcd:
        assert probe_output(["sh"], "kr_processes; kr_own_pids etcd") == ""
        assert subprocess.check_output(["sh", "-c", confined(text, tmp_path)], text=True) == ""
        seen = subprocess.check_output(["sh", "-c", confined(text, tmp_path, sees_processes=True)], text=True)
        assert str(etcd.pid) in seen.split()
