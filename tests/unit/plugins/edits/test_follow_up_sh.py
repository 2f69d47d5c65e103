"""The sh of the follow-up read: texts keep their line numbers, and mirror pods are found in a real log of etcd."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
import tomllib
import yaml
from builders.probe_functions import follow_up_script, probe_output, probe_section

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import mirror_pods

# The scheduler's mirror pod while it was ready, and the beginning of the one that replaced it.
WAL = (Path(__file__).parents[3] / "fixtures" / "changes" / "scheduler-replaced.wal").read_bytes()


def sent(shell, home, form, text):
    (home / "file").write_text(text)
    return (
        probe_section(shell, f"{follow_up_script(home)}kr_config_text {form} {home}/file").file(f"{home}/file").content
    )


def stored(shell, home, wal):
    (home / "data/member/wal").mkdir(parents=True)
    (home / "data/member/wal/0-0.wal").write_bytes(wal)
    script = follow_up_script(home).replace("/var/lib/etcd", f"{home}/none")
    return probe_section(shell, f"{script}KR_SET_NODE=m1 ETCD_TEXT=--data-dir={home}/data\nkr_stored_in_etcd")


@pytest.mark.parametrize(
    ("form", "text", "load"),
    [
        (
            "manifest",
            "# the password is hunter2\na: |\n  hunter2\n  x\nb: [1,\n  2]\nc: 'd\n  e'\nlast: 1\n",
            yaml.safe_load,
        ),
        ("kubelet", "staticPodURLHeader:\n  A:\n  - hunter2\nlast: 1\n", yaml.safe_load),
        ("kubeconfig", "users:\n- user:\n    exec:\n      args:\n      - hunter2\nlast: 1\n", yaml.safe_load),
        (
            "toml",
            'token = """\nhunter2\n"""\n[a.auth]\n b = [\n"hunter2",\n]\n[c] # hunter2\nlast = 1\n',
            tomllib.loads,
        ),
        ("json", '{"log-opts": {\n"splunk-token": "hunter2",\n"a": "b"},\n"last": 1}\n', json.loads),
    ],
)
def test_a_file_with_secrets_keeps_its_lines_and_still_parses(shell, tmp_path, form, text, load):
    found = sent(shell, tmp_path, form, text)
    assert "hunter2" not in found
    assert load(found)
    assert "last" in found.split("\n")[text.count("\n") - 1]


@pytest.mark.parametrize("mistake", ["b: [1, 2", 'b: "open', "\tb: 1", "myKey 1"])
def test_a_mistake_stays_one_and_hides_no_other_line(shell, tmp_path, mistake):
    found = sent(shell, tmp_path, "manifest", f"a: 1\n{mistake}\nc: 3\n")
    assert found.split("\n")[::2] == ["a: 1", "c: 3"]
    with pytest.raises(yaml.YAMLError):
        yaml.safe_load(found)


def test_the_mirror_pod_that_was_ready_is_read_from_the_log(shell, tmp_path):
    (pod,) = mirror_pods.parse(stored(shell, tmp_path, WAL), "m1").pods["kube-scheduler"]
    assert yaml.safe_load(pod.text)["spec"]["containers"][0]["command"][-1] == "--leader-elect=true"


def test_a_secret_in_a_mirror_pod_stays_on_the_node(shell, tmp_path):
    ((text, __),) = stored(shell, tmp_path, WAL.replace(b"--leader-elect=true", b"--apasswrd=hunter2x")).bodies.values()
    assert "--apasswrd=blanked" in text


def test_a_partly_overwritten_pod_is_not_sent(shell, tmp_path):
    assert stored(shell, tmp_path, WAL.replace(b"--leader-elect=true", b"\0\0\0\0other-data-here")).bodies == {}


def test_the_long_runs_are_not_those_of_the_crash_loop(shell, tmp_path):
    events = (
        ("06:00:00", "Started kubelet."),
        ("07:00:00", "Started kubelet."),
        ("07:59:00", "kubelet.service: Main process exited, code=killed, status=9/KILL"),
        ("08:00:00", "Started kubelet."),
        ("09:00:00", "Stopping kubelet..."),
        ("09:00:01", "Started kubelet."),
        ("09:00:02", "kubelet.service: Main process exited, code=exited, status=1/FAILURE"),
        ("09:00:12", "Started kubelet."),
    )
    (tmp_path / "journal").write_text("".join(f"2026-01-02T{at}+0000 w1 systemd[1]: {text}\n" for at, text in events))
    said = probe_output(shell, f"{follow_up_script(tmp_path)}kr_long_runs <{tmp_path}/journal")
    runs = ["06:00:00 -", "07:00:00 07:59:00 failed", "08:00:00 09:00:00", "09:00:12 -"]
    assert said.replace("2026-01-02T", "").splitlines() == runs
