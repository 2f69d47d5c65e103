"""rollback undoes holder_remove from its journal, and the next run an interrupted bridge_address."""

from __future__ import annotations

import subprocess
from types import SimpleNamespace

import pytest
from builders.captured import captured
from builders.confined import step
from builders.probe_functions import tool
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.pods import bridge_address_apply
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import run_undo, trial_end
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import Change, outlook, undo_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

pytestmark = pytest.mark.needs("root")

HEALTHY = captured("current", "healthy")
OLD, NEW = "10.231.7.1/24", "10.231.8.1/24"  # no process of this machine may have OLD as its gateway


class Run(Work):
    """A run whose scripts really run, below a directory of the test."""

    def __init__(self, home, run, kind, shell=("sh",)):
        super().__init__(None, "w1")
        self.home, self.KIND, self.shell = home, kind, list(shell)
        self.store = SimpleNamespace(run_id=run, node=HEALTHY.node)

    def pipe(self, script, args, limit=0, at="", feed=None):
        words = {key: "\n".join(v) if isinstance(v, list | tuple) else str(v or "") for key, v in args.items()}
        return step(self.shell, self.home, script, self.store.run_id, self.KIND, **words)

    def cluster_known(self):
        return HEALTHY


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    return tmp_path


@pytest.fixture
def in_network():
    """Return the words that run a command in a network namespace with the bridge cni0, which has the address OLD."""
    made = f"mount -t sysfs none /sys && ip link add cni0 up type bridge && ip addr add {OLD} dev cni0"
    command = ["unshare", "--net", "--mount", "sh", "-c", f"{made} && echo && exec cat"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as holder:
        assert holder.stdout.readline()
        yield ["nsenter", "--net", "--mount", "-t", str(holder.pid)]


def addresses(in_network):
    shown = subprocess.check_output([*in_network, "ip", "-o", "-4", "addr", "show", "cni0"], text=True)
    return [line.split()[3] for line in shown.splitlines()]


def remove(home, removal, target, seen="", shell=("sh",)):
    args = {"do": removal, "target": target, "seen": seen}
    answer = Run(home, "run1", "holder_remove", shell).pipe("holder_remove.sh", args)
    assert answer.changed, vars(answer)


def rollback(home, named=("holder_remove",), shell=("sh",)):
    made = planned("holder_remove", {"run": "run1", "named": named}, "w1")
    parts = list(run_undo.apply(Run(home, "run2", "run_undo", shell), made, HEALTHY))
    assert not any(part.failed for part in parts)
    return " ".join(line for part in parts for line in part.lines)


def test_a_path_is_only_put_back_if_that_is_asked_for(home):
    (path := home / "a.sock").mkdir()
    remove(home, "move_path", path, "empty_directory")
    assert "name holder_remove in kuberevive_undo" in rollback(home, named=())
    assert not path.exists()
    rollback(home)
    assert path.is_dir()
    assert rollback(home) == ""


def test_what_the_component_has_made_at_that_path_stays(home):
    (path := home / "a.sock").mkdir()
    remove(home, "move_path", path, "empty_directory")
    path.write_text("in use")
    assert f"not undone: {path} exists again" in rollback(home)
    assert path.read_text() == "in use"


def test_a_leftover_that_is_gone_does_not_fail_the_rollback(home):
    (path := home / "a.sock").mkdir()
    remove(home, "move_path", path, "empty_directory")
    rollback(home)
    path.rmdir()
    assert f"not undone: the leftover {path} is gone" in rollback(home)


def test_a_directory_that_a_boot_has_removed_does_not_fail_the_rollback(home):
    (path := home / "runtime/a.sock").mkdir(parents=True)
    remove(home, "move_path", path, "empty_directory")
    path.parent.rmdir()
    assert f"not undone: the directory of {path} is gone" in rollback(home)


@pytest.mark.parametrize("named", [["named_file"], ["all"]])
def test_a_leftover_is_no_saved_copy_of_the_file_that_took_its_place(home, monkeypatch, named):
    monkeypatch.setattr(run_undo, "need_gate", lambda *args: None)
    tool(home / "bin", "systemctl", ":")
    (path := home / "a.conf").mkdir()
    remove(home, "move_path", path, "empty_directory")
    args = {"path": path, "content": "eA==", "mode": "644", "owner": "root:root", "origin": "m1"}
    assert Run(home, "run1", "named_file").pipe("file_put.sh", args).changed
    rollback(home, named)
    assert (path.is_file(), path.is_dir()) == (False, named == ["all"])


@pytest.mark.parametrize("status", [0, 1], ids=["starts", "its port is taken"])
def test_a_unit_is_enabled_and_started(home, status):
    answers = f"is-active*) echo active ;; show*) echo A=enabled ;; start*) exit {status} ;;"
    tool(home / "bin", "systemctl", f'echo "$*" >>"$0.asked"; case $* in {answers} esac')
    remove(home, "stop_unit", "a.service")
    assert ("not undone: systemctl start a.service failed" in rollback(home)) == bool(status)
    assert (home / "bin/systemctl.asked").read_text().splitlines()[-2:] == ["enable a.service", "start a.service"]


@pytest.mark.parametrize(("is_taken", "name"), [(False, "k8s_a"), (True, "aside-c1")])
def test_a_container_gets_its_name_back_unless_another_has_it(home, is_taken, name):
    (home / "name").write_text("k8s_a")
    answers = f"""*Status*) echo "exited /$(cat {home}/name)" ;; inspect*c1) echo "/$(cat {home}/name)" ;;
        inspect*) exit {int(not is_taken)} ;; rename*) printf %s "$3" >{home}/name ;;"""
    tool(home / "bin", "docker", f"case $* in {answers} esac")
    remove(home, "rename_container", "c1", "exited")
    assert ("not undone" in rollback(home)) == is_taken
    assert (home / "name").read_text() == name


@pytest.mark.needs("ip", "unshare", "nsenter")
def test_the_address_of_a_bridge_is_put_back(home, in_network):
    remove(home, "remove_addresses", "cni0", OLD, [*in_network, "sh"])
    assert addresses(in_network) == []
    rollback(home, shell=[*in_network, "sh"])
    assert addresses(in_network) == [OLD]


@pytest.mark.needs("ip", "unshare", "nsenter")
def test_a_bridge_that_is_gone_needs_no_address(home, in_network):
    remove(home, "remove_addresses", "cni0", OLD, [*in_network, "sh"])
    subprocess.check_call([*in_network, "ip", "link", "del", "cni0"])
    assert rollback(home, shell=[*in_network, "sh"]) == ""


def test_an_ended_process_is_named():
    ended = Change("holder_remove", "end kube-scheduler (PID 7)")
    assert outlook("holder_remove", [ended]) == "cannot be undone"
    for changes in ([ended], [ended, Change("holder_remove", "stop-holder a.service")]):
        (line,) = run_undo.kept(undo_of(changes, {}, ["all"]))
        assert "kube-scheduler (PID 7)" in line
        assert "cannot be brought back" in line


@pytest.mark.needs("ip", "unshare", "nsenter")
@pytest.mark.parametrize(("has_helped", "address"), [(True, NEW), (False, OLD)])
def test_the_next_run_ends_an_interrupted_change_of_a_bridge(home, in_network, monkeypatch, has_helped, address):
    def interrupt():
        raise KeyboardInterrupt

    for module in (trial, trial_end):
        monkeypatch.setattr(module, "wait", lambda seconds, attempt: attempt())
    first, second = (Run(home, run, "bridge_address", [*in_network, "sh"]) for run in ("run1", "run2"))
    first.findings_now = interrupt
    made = planned("bridge_address", {"bridge": "cni0", "address": NEW}, "w1")
    with pytest.raises(KeyboardInterrupt):
        list(bridge_address_apply.apply(first, made))
    assert addresses(in_network) == [NEW]
    (mark,) = home.glob("vault/run1/unfinished-*")
    second.findings_now = lambda: () if has_helped else (Finding("kubelet.pods_stuck", "w1", "critical", ""),)
    parts = list(trial_end.end_trial(second, made, "run1", mark.name.removeprefix("unfinished-")))
    assert (addresses(in_network), mark.exists(), any(part.failed for part in parts)) == ([address], False, False)
