"""A unit that the boot starts is not disabled, whatever systemd calls it, as on Flatcar."""

from __future__ import annotations

import pytest
from builders.diagnosed import diagnose
from builders.records import captured_answers, cluster_of, each
from builders.small_steps import Machine

pytestmark = pytest.mark.parametrize(
    ("by", "is_disabled"),
    [
        ("WantedBy=a.service multi-user.target", False),
        ("UpheldBy=multi-user.target", False),
        ("WantedBy=a.service", True),
        ("WantedBy=", True),
    ],
)


def test_only_a_unit_that_the_boot_does_not_start_is_reported(by, is_disabled):
    def disabled(text):
        return text.replace("UnitFileState=enabled", f"UnitFileState=disabled\n{by}")

    cluster = cluster_of(each(captured_answers("current"), lambda answer: answer.everywhere(disabled), "w1"))
    codes = {f.code for f in diagnose(cluster)[0]}
    assert codes == ({"host.service_disabled"} if is_disabled else set())
    assert (cluster.node("w1").kubelet.enabled == "disabled") is is_disabled


def test_only_such_a_unit_is_enabled(shell, tmp_path, by, is_disabled):
    machine = Machine(tmp_path, shell)
    machine.program(
        "systemctl", f"case $* in *FileState*) echo =disabled ;; *{by.partition('=')[0]}*) echo {by} ;; esac"
    )
    answer = machine.run("service_start.sh", enable="containerd", lost="", start="")
    assert (answer.done, answer.changed) == (True, is_disabled)
