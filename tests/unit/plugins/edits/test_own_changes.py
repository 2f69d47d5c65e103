"""A change that a repair has made is not offered as that of a stranger."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

import pytest
from builders.probe_functions import follow_up_script, probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import history
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import read_archive

NOON = 1798804800  # 2027-01-01 12:00 UTC
JOURNAL = """\
2027-01-01T12:00:00Z\tconfig_revert@w1\tput /etc/my files/config.toml
2027-01-01T12:00:01Z\tconfig_revert@w1\taside /etc/old.conf /var/lib/kuberevive/R1/old.conf
2027-01-01T12:00:02Z\tswap_off@w1\trefused: no_room
2027-01-01T12:00:03Z\tkubelet_start@w1\tfailed: hunter2
2027-01-01T12:0\0\0
"""
EDITED = "/etc/containerd/config.toml"


@pytest.mark.parametrize(
    ("compared", "checksum"),
    [("/etc/my files/config.toml", "b" * 64), (EDITED, "")],
    ids=["compared", "a secret"],
)
def test_the_journal_of_a_run_tells_which_change_of_a_file_was_its_own(shell, tmp_path, compared, checksum):
    (tmp_path / "R1").mkdir()
    (tmp_path / "R1" / "journal").write_text(JOURNAL)
    (tmp_path / "R1" / "written").write_text("".join(f"{x * 64}\t/etc/my files/config.toml\n" for x in "ab"))
    script = f"{follow_up_script(tmp_path)}KR_SUMMED=$NL'{compared}'; kr_own_changes {tmp_path}/*/journal"
    read = history.parse(probe_section(shell, script))
    assert read.own_changes == (
        history.OwnChange(NOON, "R1", "config_revert", "/etc/my files/config.toml", checksum),
        history.OwnChange(NOON + 1, "R1", "config_revert", "/etc/old.conf", "missing"),
    )


@pytest.mark.parametrize(("left", "is_ours"), [("a" * 64, True), ("b" * 64, False), ("missing", False), ("", True)])
def test_an_edit_in_the_same_second_is_told_by_its_content(left, is_ours):
    file = history.ConfigFile(EDITED, "toml", sha256="a" * 64, changed=NOON)
    repair = history.OwnChange(NOON, "R1", "runtime_config", EDITED, left)
    for files in ({"files": {"runtime": (file,)}}, {"host_files": (file,)}):
        assert bool(history.History(**files, own_changes=(repair,)).by_whom(EDITED, NOON)) is is_ours


def test_a_node_without_a_run_has_no_own_change(shell, tmp_path):
    section = probe_section(shell, f"{follow_up_script(tmp_path)}kr_own_changes {tmp_path}/*/journal")
    assert history.parse(section).own_changes == ()


@pytest.mark.parametrize(("seconds_later", "is_ours"), [(-1, True), (0, True), (1, False), (60, False)])
def test_the_report_says_that_a_change_was_ours_unless_the_file_was_edited_again(seconds_later, is_ours):
    cluster = read_archive(Path(__file__).parents[3] / "fixtures" / "unexplained" / "hook-fails.tar.gz").cluster
    m1, w1 = cluster.nodes
    changed = next(file.changed for file in w1.history.files["runtime"] if file.path == EDITED)
    repair = history.OwnChange(changed - seconds_later, "R1", "runtime_config", EDITED)
    cluster = replace(cluster, nodes=(m1, replace(w1, history=replace(w1.history, own_changes=(repair,)))))
    text = " ".join(Report(diagnosed(cluster), cluster, "diagnosis").text(None, full=False).split())
    assert (f"{EDITED} was changed by Kuberevive (runtime_config, run R1)" in text) is is_ours
    assert ("changed shortly before by Kuberevive" in text) is is_ours
    assert "Kuberevive itself has changed w1 in the last day: runtime_config at " in text
