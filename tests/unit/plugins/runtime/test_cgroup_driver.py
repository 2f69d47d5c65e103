"""containerd with the cgroup driver cgroupfs beside a kubelet with systemd: the setting, the plan and the script."""

import shutil
import subprocess
import threading
from dataclasses import replace

import pytest
import tomllib
from builders.captured import captured, changed
from builders.probe_functions import probe_output
from builders.small_steps import AT_ONCE, Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile, History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.runtime.runtime_cgroup_plan import (
    _with_systemd,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import judged

NAME = "kubepods-burstable-pod36b6d6be.slice:cri-containerd:79fedb3b"
OLD, NEW = "io.containerd.grpc.v1.cri", "io.containerd.cri.v1.runtime"
RUNC = f'[plugins."{OLD}".containerd.runtimes.runc'
WRONG = (
    f'version = 2\n{RUNC}]\n  runtime_type = "io.containerd.runc.v2"\n  {RUNC}.options]\n    SystemdCgroup = false\n'
)


@pytest.mark.parametrize("parent", ["system.slice", "runtime.slice", "system.slice/containerd.service", "."])
def test_a_running_container_outside_the_cgroup_of_its_pod_is_found(shell, tmp_path, parent):
    right, stray = tmp_path / "kubepods.slice/kubepods-pod1.slice/cri-containerd-1.scope", tmp_path / parent / NAME
    for folder, processes in ((right, "7\n"), (stray, "")):
        folder.mkdir(parents=True)
        (folder / "cgroup.procs").write_text(processes)
    assert probe_output(shell, f"kr_stray_cgroups {tmp_path}") == ""
    (stray / "cgroup.procs").write_text("8\n")
    assert probe_output(shell, f"kr_stray_cgroups {tmp_path}") == f"{stray}\n"


@pytest.mark.parametrize(
    ("text", "plugin"),
    [
        (WRONG, OLD),
        (WRONG.replace(" = false", "=false # as shipped"), OLD),
        (WRONG.replace("SystemdCgroup = false", "BinaryName = ''"), OLD),
        (WRONG.replace("SystemdCgroup", "# SystemdCgroup"), OLD),
        (WRONG.partition(f"  {RUNC}.options]")[0], OLD),
        (WRONG.partition("\n    SystemdCgroup")[0], OLD),
        (WRONG.replace(f'"{OLD}"', f"'{OLD}'").replace("SystemdCgroup = false", ""), OLD),
        ("version = 2", OLD),
        ("version = 3\n[plugins.'io.containerd.cri.v1.images']\n  snapshotter = 'zfs'\n", NEW),
    ],
)
def test_runc_gets_the_driver_and_all_other_settings_stay(text, plugin):
    new = _with_systemd(text)
    runc = tomllib.loads(new)["plugins"][plugin]["containerd"]["runtimes"]["runc"]
    assert (runc["options"]["SystemdCgroup"], runc["runtime_type"]) == (True, "io.containerd.runc.v2")
    assert {line for line in text.splitlines() if "SystemdCgroup" not in line} <= set(new.splitlines())
    assert _with_systemd(new) == new


def test_a_configuration_of_the_first_format_is_refused():
    with pytest.raises(Refuse, match="manually"):
        _with_systemd('disabled_plugins = ["zfs"]\n')


def planned(host, text=WRONG, allow=()):
    cluster = changed(captured("current", "healthy"), host, "kubelet", stray_pods=("a.slice", "b.slice"))
    node = cluster.node(host)
    file = ConfigFile(node.runtime.config.path, "toml", "ok", text=text, sha256="1")
    node = replace(node, history=History(files={"runtime": (file,)}))
    nodes = tuple(node if each.name == host else each for each in cluster.nodes)
    return judged(replace(cluster, nodes=nodes, allow=frozenset(allow)))


def test_the_question_shows_the_line_and_the_number_of_pods():
    result = planned("w1")
    assert [each.code for each in result.critical] == ["runtime.cgroup_driver"]
    (question,) = result.refusals
    assert (result.steps, question.consent) == ((), "runtime.cgroup_driver")
    assert "2 pods will restart" in question.reason
    assert [line.split() for line in question.diff[1:]] == [
        ["-", "SystemdCgroup", "=", "false"],
        ["+", "SystemdCgroup", "=", "true"],
    ]


def test_a_file_that_is_right_already_is_left_alone():
    (step,) = planned("w1", WRONG.replace("false", "true"), ["runtime.cgroup_driver"]).steps
    assert (step.kind, "edit" in step.args) == ("runtime_cgroup", False)


def test_a_control_plane_node_is_refused():
    result = planned("m1", allow=["runtime.cgroup_driver"])
    assert (result.steps, result.refusals[0].consent) == ((), "")


@pytest.mark.parametrize("has_sandbox", [True, False])
def test_only_the_sandbox_is_ended(shell, tmp_path, has_sandbox):
    (stray := tmp_path / "cgroup/system.slice" / NAME).mkdir(parents=True)
    program = shutil.copy(shutil.which("dash"), tmp_path / ("pause" if has_sandbox else "postgres"))
    with subprocess.Popen([program, "-c", "read -r line"], stdin=subprocess.PIPE) as process:
        (stray / "cgroup.procs").write_text(f"{process.pid}\n")
        threading.Thread(target=lambda: (process.wait(), (stray / "cgroup.procs").write_text("")), daemon=True).start()
        machine = Machine(tmp_path, shell, places={"/sys/fs/cgroup": tmp_path / "cgroup"})
        answer = machine.run("runtime_cgroup.sh", "" if has_sandbox else AT_ONCE, unit="containerd", restart="")
        assert (answer.done, process.poll() is not None) == (has_sandbox, has_sandbox)
