"""A file that no node had is on trial until its component has started: its own error takes it back, no other."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from builders.captured import captured, changed
from builders.confined import step
from builders.probe_functions import tool
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.action.step import ActionModule
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.ending import Ending, PathState, Run
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile, History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.lost_files import put_back_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import trial_end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

pytestmark = pytest.mark.needs("root")

HEALTHY = captured("current", "healthy")
ALONE = replace(HEALTHY, nodes=(HEALTHY.node("m1"),))  # etcd has no quorum without this node
CONFIG = "kind: KubeletConfiguration\nmaxPods: many\nfailSwapOn: true\nclientCAFile: /etc/kubernetes/pki/ca.crt\n"
FLAGS = 'KUBELET_KUBEADM_ARGS="--network-plugin=cni"\n'
FAILED = '"command failed" err="{}"'.format
NOT_LOADED = FAILED("failed to load kubelet config file, path: {config}, error: failed to decode: yaml: line 2")


class Node(Work):
    """The only control plane node. Its scripts really run, below a directory of the test."""

    def __init__(self, home):
        super().__init__(None)
        self.home, self.cluster, notes = home, ALONE, {}
        self.config, self.flags = home / "config.yaml", home / "kubeadm-flags.env"
        self.store = SimpleNamespace(run_id="run1", note=notes.get, put_note=notes.__setitem__, node=ALONE.node)

    def pipe(self, script, args, limit=0, at="", feed=None):
        self.asked.append(script)
        if script == "journal.sh":
            return Answer(0, "@done\n", "")
        words = {key: "\n".join(v) if isinstance(v, list | tuple) else str(v or "") for key, v in args.items()}
        return step(["sh"], self.home, script, "run1", self.KIND, **words)

    def cluster_known(self):
        return self.cluster

    def findings_now(self):
        return ()

    def put(self, kind, path, text, consent="config.recreate", **more):
        args = {"path": str(path), "content": text, "origin": "a record", "peers": [], "named": [], "last": ""}
        self.KIND = kind
        made = replace(planned(kind, {**args, "rejected": "", **more}), consent=consent)
        assert not any(part.failed for part in put_back_apply.apply(self, made))

    def put_both(self):
        self.put("kubelet_config", self.config, CONFIG)
        self.put("kubelet_flags_file", self.flags, FLAGS)

    def exits(self, said, **facts):
        run = Run((said.format(config=self.config),), 99, 100, 1)
        ending = Ending((run,), {"/usr/bin/kubelet": PathState(1, "-rwxr-xr-x")})
        down = {"running": False, "healthz": "", "active": "activating", "ending": ending, **facts}
        files = (ConfigFile(str(self.config), "yaml", text=CONFIG), ConfigFile(str(self.flags), "env", text=FLAGS))
        node = replace(changed(ALONE, "m1", "kubelet", **down).node("m1"), history=History({"kubelet": files}))
        self.cluster = replace(ALONE, nodes=(node,))

    def start(self, failed="the kubelet does not become healthy"):
        """Apply kubelet_start as the action does, with this result of its script."""
        self.KIND, self.asked = "kubelet_start", []
        self._check_relied_on, self._parts = lambda made: None, lambda made: [StepResult(True, failed=failed)]
        (part,) = ActionModule.apply(self, planned("kubelet_start", {}))
        assert part.failed == failed
        return " ".join(part.lines)

    def marks_left(self):
        return len(list(self.home.glob("vault/run1/unfinished-trial-*")))


@pytest.fixture
def node(tmp_path, monkeypatch):
    tool(tmp_path / "bin", "systemctl", ":")
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    monkeypatch.setattr(trial_end, "wait", lambda seconds, attempt: attempt())
    return Node(tmp_path)


def test_two_files_stay_on_trial_until_the_kubelet_has_started(node):
    node.put_both()
    assert node.marks_left() == 2
    node.start(failed="")
    assert (node.marks_left(), node.config.read_text(), node.flags.read_text()) == (0, CONFIG, FLAGS)


@pytest.mark.parametrize(
    ("said", "gone"),
    [
        (NOT_LOADED, "config"),
        (FAILED("failed to load kubelet config file: open {config}: no such file or directory"), "config"),
        (FAILED("invalid configuration: maxPods must not be a negative number"), "config"),
        (FAILED("failed to parse kubelet flag: unknown flag: --network-plugin"), "flags"),
        (FAILED("failed to parse kubelet flag: unknown flag: --of-another-file"), ""),
        (FAILED("unable to load client CA file: open /etc/kubernetes/pki/ca.crt: no such file or directory"), ""),
        (FAILED("failed to run Kubelet: running with swap on is not supported, or set --fail-swap-on to false"), ""),
        (FAILED("invalid configuration: no configuration has been provided"), ""),
    ],
    ids=["unreadable", "same error", "setting", "flag", "flag elsewhere", "a third file", "swap", "kubeconfig"],
)
def test_only_the_file_that_the_kubelet_rejects_is_taken_back(node, said, gone):
    node.put_both()
    node.exits(said)
    lines = node.start()
    assert (node.config.exists(), node.flags.exists()) == (gone != "config", gone != "flags")
    assert (node.marks_left(), "was taken back" in lines) == (0, bool(gone))
    if gone:  # or systemd would start it without the file
        assert node.asked[node.asked.index("kubelet_stop.sh") + 1] == "run_undo.sh"


def test_a_damaged_file_comes_back_as_it_was(node):
    node.config.write_bytes(b"\0\0")
    node.put("kubelet_config", node.config, CONFIG)
    node.exits(NOT_LOADED)
    node.start()
    assert node.config.read_bytes() == b"\0\0"


def test_provisional_defaults_return_if_the_real_configuration_is_rejected(node):
    node.put("kubelet_config", node.config, "provisional: true\n")
    node.start(failed="")
    node.put("kubelet_config", node.config, CONFIG, ends_provisional=True)
    node.exits(NOT_LOADED)
    node.start()
    assert node.config.read_text() == "provisional: true\n"
    assert "kubelet_stop.sh" not in node.asked


def test_an_old_error_of_a_stopped_kubelet_decides_nothing(node):
    node.put_both()
    node.exits(NOT_LOADED, active="inactive")
    assert "stays in force without a test" in node.start()
    assert (node.marks_left(), node.config.exists()) == (2, True)


def test_a_file_that_the_operator_has_edited_since_stays(node):
    node.put("kubelet_config", node.config, CONFIG)
    node.config.write_text("mine")
    node.exits(NOT_LOADED)
    assert "is NOT taken back" in node.start()
    assert node.config.read_text() == "mine"


def test_a_file_of_a_peer_or_for_the_next_boot_is_not_on_trial(node):
    node.put("kubelet_config", node.config, CONFIG, consent="")
    node.cluster = replace(ALONE, asks_next_boot=True)
    node.put("kubelet_flags_file", node.flags, FLAGS)
    assert node.marks_left() == 0


@pytest.mark.parametrize(
    ("said", "text"),
    [("failed to load TOML from {path}: toml: expected newline", "\0"), ("no space left on device", "version = 2\n")],
)
def test_the_file_of_the_runtime_is_tested_by_its_own_step(node, said, text):
    (path := node.home / "config.toml").write_text("\0")
    ending = Ending((Run((f"containerd: {said.format(path=path)}",), 99, 100, 1),))
    node.cluster, node.KIND = changed(ALONE, "m1", "runtime", active="failed", ending=ending), "runtime_config"
    args = {"path": str(path), "content": "version = 2\n", "origin": "defaults", "mode": "644", "peer": ""}
    made = replace(planned(node.KIND, {**args, "unit": "containerd", "runtime": ""}), consent="config.recreate")
    (node.home / "down.sh").write_text('kr_runtime_active() { false; }; kr_runtime_up() { kr_fail "no answer"; }')
    pipe = node.pipe
    node.pipe = lambda script, *rest: pipe(
        script.replace("file_put", f"runtime_lib.sh {node.home}/down.sh file_put"), *rest
    )
    (part,) = put_back_apply.apply(node, made)
    assert "no answer" in trial_end.after_start(node, made, part).failed
    assert (path.read_text(), node.marks_left()) == (text, 0)
