"""Damaged images: from the words of the real daemons to what is replaced."""

from __future__ import annotations

import os
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from builders.captured import captured, changed
from builders.diagnosed import diagnose
from builders.probe_functions import probe_section
from builders.small_steps import Machine
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.runtime.runtime_data import PAUSE
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pods.pod_needs import PodNeeds
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pods import image_copy_apply as image_copy
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

CURRENT = captured("current", "healthy")


def _error(words: str) -> str:
    return f'E1226 05:55:57 1 x.go:1] "Error syncing pod, skipping" err="{words}" pod="kube-system/kube-apiserver-m2"'


@pytest.mark.parametrize(
    ("log", "errors", "image"),
    [
        ("exec /usr/local/bin/kube-apiserver: exec format error", (), "kube-apiserver"),
        ("", ("CreateContainerError: failed to stat parent: stat /6/fs", "CrashLoopBackOff"), "kube-apiserver"),
        ("", ("Error response from daemon: readlink /var/lib/docker/overlay2/l: invalid argument",), "kube-apiserver"),
        ("", ("CreatePodSandbox: blob not found",), PAUSE),
        ("", ('CreatePodSandbox: runc create failed: exec: "/pause": stat /pause: no such file or directory',), PAUSE),
        ("", (f"CreatePodSandbox: stat /var/lib/docker/overlay2/{'e' * 64}: no such file or directory",), PAUSE),
        ("", (f"open /var/lib/docker/overlay2/{'e' * 64}/merged/etc/x: no such file or directory",), ""),
        ("", ("CreatePodSandbox: fork/exec /usr/sbin/runc: exec format error",), ""),
        ("", ("blob not found", "CreateContainerConfigError"), ""),  # that was before
    ],
)
def test_a_damaged_image_is_replaced(log: str, errors: tuple[str, ...], image: str) -> None:
    cluster = changed(CURRENT, "m2", "apiserver", listening=False, started=0, readyz=0, log_tail=(log,))
    cluster = changed(cluster, "m2", "kubelet", needs=PodNeeds(errors=tuple(map(_error, errors))))
    damaged = [name for step in plan(cluster, diagnose(cluster)[0])[0] for name in step.args.get("damaged", ())]
    assert damaged == [image.replace("kube-apiserver", "registry.k8s.io/kube-apiserver:v1.36.3")] * bool(image)


def test_an_empty_pause_program_is_found_on_a_worker() -> None:
    kubelet = CURRENT.node("w1").kubelet
    assert kubelet
    cluster = changed(CURRENT, "w1", "kubelet", needs=replace(kubelet.needs, empty_pause="/1/fs/pause"))
    assert [step.args["damaged"] for step in plan(cluster, diagnose(cluster)[0])[0]] == [[PAUSE]]


_CTR = """
shift 4
echo "$*" >>{root}/asked
case "$1 $2" in
  'images ls') printf 'a:1 t sha256:m\\nb:1 t sha256:m\\nsha256:id t sha256:m\\nother:1 t sha256:o\\n' ;;
  'containers ls') printf 'c1 sha256:id runc\\nc2 other:1 runc\\n' ;;
  'tasks ls') echo '{running} 7 RUNNING' ;;
  'images import') exit {code} ;;
esac"""


@pytest.mark.parametrize(("running", "code"), [("c2", 0), ("c2", 1), ("c1", 0)])
def test_only_the_damaged_image_is_removed_and_the_kubelet_runs_again(
    shell: list[str], tmp_path: Path, running: str, code: int
) -> None:
    machine = Machine(tmp_path, shell)
    machine.program("ctr", _CTR.format(root=tmp_path, running=running, code=code))
    machine.program("systemctl", f'echo "$*" >>{tmp_path}/asked')
    answer = machine.run("image.sh", do="replace", runtime="containerd", image="a:1", id="sha256:id", file="f")
    asked = [line.split() for line in (tmp_path / "asked").read_text().splitlines() if " ls" not in line]
    if running == "c1":
        assert ((answer.refused or ("",))[0], asked) == ("in_use", [])
        return
    assert asked[:2] == [["stop", "kubelet.service"], ["snapshots", "rm", "c1"]]
    assert sorted(asked[2]) == ["--sync", "a:1", "b:1", "images", "rm", "sha256:id"]
    assert (asked[-1], bool(answer.failure)) == (["start", "kubelet.service"], bool(code))
    assert (["images", "tag", "a:1", "b:1"] in asked) == (not code)


def test_a_peer_with_another_image_of_that_name_is_no_source(shell: list[str], tmp_path: Path) -> None:
    machine = Machine(tmp_path, shell)
    machine.program("ctr", _CTR.format(root=tmp_path, running="", code=0))
    answer = machine.run(
        "image.sh", do="pack", runtime="containerd", image="a:1", id="sha256:x", machine=os.uname().machine
    )
    assert (answer.refused or ("",))[0] == "differs"


@pytest.mark.parametrize(("running", "fails"), [("kuberevive-pause", False), ("c2", True)])
def test_the_pause_image_must_keep_running(shell: list[str], tmp_path: Path, running: str, fails: bool) -> None:
    machine = Machine(tmp_path, shell)
    machine.program("ctr", _CTR.format(root=tmp_path, running=running, code=0))
    machine.program("sleep", ":")
    assert bool(machine.run("image.sh", do="test", runtime="containerd", image="a:1").failure) == fails
    assert (tmp_path / "asked").read_text().endswith("containers rm kuberevive-pause\n")


def test_only_pause_images_that_do_not_run_are_replaced_as_far_as_a_peer_has_them() -> None:
    replaced: list[str] = []

    def stores(script: str, args: dict[str, Any], host: str) -> str:
        replaced.extend([args["image"]] if args.get("do") == "replace" else [])
        is_whole = args.get("image") in ("r/pause:2", *replaced)
        replies = {
            "pause": "@value images r/pause:1 r/pause:2 r/pause:3",
            "test": "@value runs yes" if is_whole else "@failed it exits",
            "there": "@value there yes\n@value id sha256:a",
            "pack": "" if args.get("image") == "r/pause:1" else "@value file /f",
            "seen": "@value sha256 ab\n@value meta 9 600 root:root x86_64",
            "piece": "@value piece aGVsbG8=",
        }
        return f"{replies.get(str(args.get('do')), '')}\n@done\n"

    args = {"images": [], "damaged": [PAUSE], "also": [], "peers": ["m1"], "runtime": "containerd", "socket": ""}
    assert not any(part.failed for part in image_copy.apply(Work(stores, "w1"), planned("image_copy", args, "w1")))
    assert replaced == ["r/pause:3"]


@pytest.mark.parametrize(("is_new", "since"), [("true", "1000"), ("false", "4100")])
def test_an_image_that_only_an_earlier_kubelet_missed_is_not_missing(shell: list[str], is_new: str, since: str) -> None:
    pretended = (
        f'kr_since() {{ KR_SINCE=1000; }}; kr_is_new() {{ {is_new}; }}; kr_log_end() {{ echo "$4"; }}; '
        f"kr_pod_errors() {{ cat; }}"
    )
    pretended += "; date() { echo 5000; }"
    assert probe_section(shell, f"{pretended}; kr_out said kr_needs_words").outputs["said"].text.split()[-1] == since


@pytest.mark.parametrize(
    ("log", "errors", "cause"),
    [
        ("exec format error", (), "runtime.image_damaged@m2"),
        (
            "",
            ('ErrImagePull: failed to pull image "a/kube-apiserver:v1"', "CrashLoopBackOff"),
            "runtime.image_missing@m2",
        ),
    ],
)
def test_an_unusable_image_explains_the_backoff_of_its_component(log, errors, cause) -> None:
    api = CURRENT.node("m2").apiserver
    assert api
    exited = {"log_written": api.now - 60, "kubelet_started": api.now - 600, "restarts": 5, "log_tail": (log,)}
    cluster = changed(CURRENT, "m2", "apiserver", listening=False, started=0, readyz=0, **exited)
    findings, _ = diagnose(changed(cluster, "m2", "kubelet", needs=PodNeeds(errors=tuple(map(_error, errors)))))
    assert {f.code: f.cause for f in findings}["apiserver.crash_loop_backoff"] == cause


_DOCKER = """
cd {root}
case $* in
  'ps -a'*) cat containers ;;
  'ps -q'*) {running} ;;
  'rm first') echo 'late pod' >containers; echo first ;;
  'rm late') : >containers; echo late ;;
  rmi*) cp containers keep-the-layers ;;
esac"""


def _replace_in_docker(shell: list[str], tmp_path: Path, running: str) -> Answer:
    machine = Machine(tmp_path, shell)
    (tmp_path / "containers").write_text("first pod\n")
    machine.program("docker", _DOCKER.format(root=tmp_path, running=running))
    machine.program("systemctl", ":")
    machine.program("sleep", ":")
    return machine.run("image.sh", do="replace", runtime="docker", image="a:1", id="x", file="f")


@pytest.mark.parametrize("running", [":", "echo $$"], ids=["none runs", "another one runs each time"])
def test_sandboxes_that_come_and_go_do_not_keep_the_damaged_layers(
    shell: list[str], tmp_path: Path, running: str
) -> None:
    answer = _replace_in_docker(shell, tmp_path, running)
    assert not answer.refused
    assert (tmp_path / "keep-the-layers").read_text() == ""


def test_containers_that_were_removed_before_a_refusal_are_reported(shell: list[str], tmp_path: Path) -> None:
    answer = _replace_in_docker(shell, tmp_path, running="grep -o late containers || :")
    assert (answer.refused or ("",))[0] == "in_use"
    assert "removed exited containers of the damaged a:1" in answer.lines


@pytest.mark.parametrize("said", ["CreatePodSandbox: blob not found", "CreatePodSandbox: something new"])
def test_a_file_system_that_keeps_failing_is_why_a_static_pod_does_not_start(said: str) -> None:
    first, *others = CURRENT.node("m2").host.disks
    failing = replace(first, errors=1101, last_error=int(CURRENT.now.timestamp()))
    cluster = changed(CURRENT, "m2", "apiserver", listening=False, started=0, readyz=0, log_tail=())
    cluster = changed(cluster, "m2", "kubelet", needs=PodNeeds(errors=(_error(said),)))
    findings, _ = diagnose(changed(cluster, "m2", "host", disks=(failing, *others)))
    assert [f.id for f in findings if not f.cause] == ["host.filesystem_corrupted@m2"]
