"""The start after a shutdown, by the job of a control machine that boots. Only in make test-all, in its first shard."""

from __future__ import annotations

import json
import time

from kr_lab import power
from kr_lab.node import node_sh
from kr_lab.shop import judge
from kr_lab.state import load
from scenarios import switching, unattended
from scenarios.recovery import on_a_lab
from scenarios.runs import lab as lab_command
from scenarios.shards import is_first_shard_of_all
from scenarios.story import Story

__test__ = is_first_shard_of_all()

_STATE = "/var/lib/kuberevive-run"
_DEFAULTS = {
    **{"clusters_dir": "clusters", "ssh_key": "ssh_key", "known_hosts": "known_hosts"},
    "notify": {"command": ["tee", f"{_STATE}/notified"]},
}


def test_a_site_comes_back_with_nobody_present():
    story = Story("start", "", "v1.31", layout="shop", topology="1+2")
    with on_a_lab(story):
        lab_command("control", "--name", story.lab, timeout=1800)
        story.inventory.write_text(lab_command("inventory", "--name", story.lab))
        lab = load(story.lab)
        master, first, late = lab.nodes
        done = unattended.install(story, scheduled_renewal_recover_at_boot=True, scheduled_renewal_defaults=_DEFAULTS)
        assert done.rc == 0, done.text
        unattended.arm(story)
        assert "recover" not in node_sh(lab, lab.control, f"ls -R {_STATE}; sync -f /")

        node_sh(lab, first, "systemctl -q disable kubelet")
        stop = switching.launch(lab, switching.command(lab, "--yes", "--force"))
        print(stop.communicate()[0])
        assert stop.returncode == 0
        power.cut(lab, lab.machines)
        power.start(lab, [master, first, lab.control])

        def read(path):
            return node_sh(lab, lab.control, f"cat {_STATE}/{path} 2>/dev/null || :")

        output = f"runs/recover/{story.lab}/artifacts/*/stdout"
        unattended.until(300, lambda: "w2 to boot" in read(output), "the job to wait for w2")
        time.sleep(20)
        power.start(lab, [late])
        notified = unattended.until(1500, lambda: read("notified"), "the notification")
        print(said := read(output), notified)
        assert "was shut down on purpose" in said
        assert "host.gone" not in said
        result = json.loads(read(f"results/recover@{story.lab}.json"))
        assert (result["state"], notified.splitlines()[0]) == ("changed", "kuberevive job recover: 1 changed")
        verdict = judge(lab, 5)
        assert not verdict.down, verdict.text()
        assert not verdict.is_harmed, verdict.text()
