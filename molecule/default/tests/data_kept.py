"""Every scenario verifies that the objects of the applications have the same UIDs and contents as before."""

import json
import os
import subprocess
from pathlib import Path


def test_the_data_is_kept(pytestconfig):
    lab_name = "role-" + os.environ["MOLECULE_SCENARIO_NAME"].partition("_")[0]
    before = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], "data.json").read_bytes()
    after = subprocess.check_output([pytestconfig.rootpath / "lab/lab", "snapshot-data", "--name", lab_name])
    assert json.loads(after) == json.loads(before)
