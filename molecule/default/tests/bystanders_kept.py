"""Every scenario verifies that the containers, files, units and mounts of the site are as the role has found them."""

import os
from pathlib import Path

from scenarios import site_state

testinfra_hosts = ["masters", "workers"]


def test_no_bystander_is_harmed(host):
    noted = Path(os.environ["MOLECULE_EPHEMERAL_DIRECTORY"], f"site-{host.backend.hostname}.txt")
    before = site_state.parse(noted.read_text(encoding="utf-8"))
    after = site_state.parse(host.run("sh -c %s", site_state.SCRIPT).stdout)
    assert before.containers
    assert [str(each) for each in site_state.differences(before, after)] == []
