"""containerd and the kubelet with different cgroup drivers: the settings, the plan and the script."""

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
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.runtime import runtime_cgroup_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.runtime.runtime_cgroup_settings import (
    containerd_texts,
    kubelet_texts,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

NAME = "kubepods-burstable-pod36b6d6be.slice:cri-containerd:79fedb3b"
OLD, NEW = "io.containerd.grpc.v1.cri", "io.containerd.cri.v1.runtime"
RUNC = f'[plugins."{OLD}".containerd.runtimes.runc'
WRONG = (
    f'version = 2\n{RUNC}]\n  runtime_type = "io.containerd.runc.v2"\n  {RUNC}.options]\n    SystemdCgroup = false\n'
)
MAIN, IMPORTED = "/etc/containerd/config.toml", "/etc/containerd/site/cri.toml"
NO_SLICE = 'runc create failed: expected cgroupsPath to be of format "slice:prefix:name" for systemd cgroups, got "/k"'
ALLOWED = ["runtime.cgroup_driver"]


def file(path, text, form="toml"):
    return ConfigFile(path, form, "ok", "1", text=text)


def with_systemd(text):
    return containerd_texts(file(MAIN, text), (), "systemd").get(file(MAIN, text), text)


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
        ("", OLD),
        ('disabled_plugins = []\n#root = "/var/lib/containerd"\n', OLD),
        (WRONG.replace("version = 2", "").replace("false", "true"), OLD),
        ("version = 3\n[plugins.'io.containerd.cri.v1.images']\n  snapshotter = 'zfs'\n", NEW),
    ],
)
def test_runc_gets_the_driver_and_all_other_settings_stay(text, plugin):
    new = with_systemd(text)
    runc = tomllib.loads(new)["plugins"][plugin]["containerd"]["runtimes"]["runc"]
    assert (runc["options"]["SystemdCgroup"], runc["runtime_type"]) == (True, "io.containerd.runc.v2")
    assert {line for line in text.splitlines() if "SystemdCgroup" not in line} <= set(new.splitlines())
    assert with_systemd(new) == new


def test_a_configuration_of_the_first_format_is_refused():
    with pytest.raises(Refuse, match="manually"):
        with_systemd('disabled_plugins = ["zfs"]\n')


def test_the_default_runtime_gets_the_driver():
    text = f'version = 2\n[plugins."{OLD}".containerd]\n  default_runtime_name = "nvidia"\n{RUNC[:-4]}nvidia]\n'
    runtimes = tomllib.loads(with_systemd(text))["plugins"][OLD]["containerd"]["runtimes"]
    assert runtimes == {"nvidia": {"options": {"SystemdCgroup": True}}}


@pytest.mark.parametrize(
    ("imports", "imported", "changes"),
    [
        ('["site/*.toml"]', WRONG, [IMPORTED]),
        (f"[\n  '{IMPORTED}',\n]", f'[plugins."{OLD}".registry]\n', [IMPORTED]),
        ('["site/*.toml"]', "[metrics]\n", []),
        ("[]", WRONG, []),
    ],
)
def test_an_import_that_overrides_a_right_file_is_corrected(imports, imported, changes):
    main = file(MAIN, f"imports = {imports}\n{WRONG.replace('false', 'true')}")
    texts = containerd_texts(main, [file(IMPORTED, imported)], "systemd")
    assert [each.path for each, text in texts.items() if "SystemdCgroup = true" in text] == changes
    assert len(texts) == len(changes)


@pytest.mark.parametrize("head", ["version = 3", "version = 4", "version = 3\n# imports = ['conf.d/*.toml']"])
def test_a_drop_in_that_nothing_imports_is_left_alone(head):
    drop_in = file("/etc/containerd/conf.d/cri.toml", f'[plugins."{NEW}".containerd]\n')
    ((edited, text),) = containerd_texts(file(MAIN, f"{head}\n"), [drop_in], "systemd").items()
    assert edited.path == MAIN
    assert "SystemdCgroup = true" in text


@pytest.mark.parametrize(
    ("config", "flags", "new"),
    [
        ("cgroupDriver: 'cgroupfs' # old\n", "A=--v=2", ["cgroupDriver: 'systemd' # old\n"]),
        ("# cgroupDriver: cgroupfs\n", "A=--v=2", ["# cgroupDriver: cgroupfs\ncgroupDriver: systemd\n"]),
        ("cgroupDriver: systemd\n", 'A="--cgroup-driver cgroupfs --v=2"', ['A="--cgroup-driver systemd --v=2"']),
        ('{"a": 1, "cgroupDriver": "cgroupfs"}', "", ['{"a": 1, "cgroupDriver": "systemd"}']),
    ],
)
def test_the_kubelet_gets_the_driver_where_it_is_set(config, flags, new):
    assert list(kubelet_texts(file("/c", config, "yaml"), [file("/f", flags, "env")], "systemd").values()) == new


def planned(host, text=WRONG, allow=(), kubelet="systemd", others="systemd", hosts=("m1", "m2", "m3", "w1")):
    """The kubelet of that host has this driver, and its containerd the other one."""
    cluster = captured("current", "healthy")
    for name in hosts:
        driver = kubelet if name == host else others
        cluster = changed(cluster, name, "kubelet", has_cgroup_v2=True, cgroup_drivers=(driver,))
    needs = replace(cluster.node(host).kubelet.needs, errors=(NO_SLICE,))
    mismatch = {"stray_pods": ("a.slice", "b.slice")} if kubelet == "systemd" else {"needs": needs}
    cluster = changed(cluster, host, "kubelet", **mismatch)
    node = cluster.node(host)
    config = file(node.runtime.config.path, text) if text else ConfigFile(node.runtime.config.path, "toml", "missing")
    files = {"runtime": (config,), "kubelet": (file(node.kubelet.config.path, f"cgroupDriver: {kubelet}\n", "yaml"),)}
    files |= {name: (file(f"/{name}", "", "manifest"),) for name in ("etcd", "kube-apiserver") if node.is_master}
    node = replace(node, history=History(files=files))
    nodes = tuple(node if each.name == host else each for each in cluster.nodes if each.name in hosts)
    return diagnosed(replace(cluster, nodes=nodes, allow=frozenset(allow)))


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


@pytest.mark.parametrize(
    ("kubelet", "others", "line"),
    [
        ("systemd", "systemd", "SystemdCgroup = true"),
        ("systemd", "cgroupfs", "cgroupDriver: cgroupfs"),
        ("cgroupfs", "systemd", "cgroupDriver: systemd"),
        ("cgroupfs", "cgroupfs", "SystemdCgroup = false"),
    ],
)
def test_the_side_that_differs_from_the_other_nodes_is_corrected(kubelet, others, line):
    text = WRONG if kubelet == "systemd" else WRONG.replace("false", "true")
    result = planned("w1", text, kubelet=kubelet, others=others)
    (question,) = result.refusals
    assert [each[1:].strip() for each in question.diff if each.startswith("+")] == [line]
    assert line in " ".join(result.critical[0].evidence)


def test_a_file_that_is_right_already_is_left_alone():
    (step,) = planned("w1", WRONG.replace("false", "true"), ALLOWED).steps
    assert (step.kind, step.args["edits"], step.args["path"]) == ("runtime_cgroup", [], "")


def test_a_missing_configuration_is_written():
    (step,) = planned("w1", "", ALLOWED).steps
    assert (step.args["edits"], step.args["path"], step.args["content"]) == ([], MAIN, with_systemd(""))


def test_a_member_of_etcd_is_only_stopped_while_the_others_have_a_quorum(monkeypatch):
    (step,) = planned("m1", allow=ALLOWED).steps
    quorum = step.args["quorum"]
    assert ([each["peer"] for each in quorum["others"]], quorum["needed"]) == (["m2", "m3"], 2)

    def refuse(work, asked):
        raise StepRefused("no_quorum", "etcd may have no quorum without this member")

    monkeypatch.setattr(runtime_cgroup_apply, "keeps_quorum", refuse)
    monkeypatch.setattr(runtime_cgroup_apply, "wait", lambda seconds, obstacle: obstacle())
    with pytest.raises(StepRefused, match="no quorum"):
        next(runtime_cgroup_apply.apply(None, step))


@pytest.mark.parametrize(
    ("driver", "cgroup", "name", "is_ended", "is_done"),
    [
        ("systemd", f"/system.slice/{NAME}", "pause", True, True),
        ("systemd", f"/system.slice/{NAME}", "postgres", False, False),
        ("systemd", "/kubepods/besteffort/pod1/2", "pause", True, True),
        ("systemd", "/kubepods.slice/pod1.slice/cri-containerd-1.scope/kubepods/pod2/3", "pause", False, True),
        ("cgroupfs", "/kubepods.slice/pod1.slice/cri-containerd-1.scope", "pause", True, True),
    ],
)
def test_only_sandboxes_with_the_other_driver_are_ended(shell, tmp_path, driver, cgroup, name, is_ended, is_done):
    program = shutil.copy(shutil.which("dash"), tmp_path / name)
    with subprocess.Popen([program, "-c", "read -r line"], stdin=subprocess.PIPE) as process:
        (folder := tmp_path / f"processes/{process.pid}").mkdir(parents=True)
        (folder / "cgroup").write_text(f"0::{cgroup}\n")
        (folder / "comm").write_text(f"{name}\n")
        threading.Thread(target=lambda: (process.wait(), (folder / "cgroup").write_text("")), daemon=True).start()
        machine = Machine(tmp_path, shell, places={"/proc/[0-9]*/cgroup": folder.parent / "*/cgroup"})
        before = f"kr_new_kubelet() {{ :; }}\n{'' if is_ended else AT_ONCE}"
        answer = machine.run("runtime_cgroup.sh", before, driver=driver, restarted="runtime", path="", healthz="")
        assert (answer.done, process.poll() is not None) == (is_done, is_ended)


@pytest.mark.parametrize("code", [200, 500])
def test_the_step_fails_unless_the_api_server_is_ready_again(shell, tmp_path, code):
    machine = Machine(tmp_path, shell)
    machine.answers({"GET /readyz": [(code, "ok" if code == 200 else "etcd failed")]})
    answer = machine.run("runtime_cgroup_api.sh", AT_ONCE)
    assert (answer.done, "is not ready" in answer.failure) == (code == 200, code != 200)
