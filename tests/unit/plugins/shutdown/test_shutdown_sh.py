"""The steps of a shutdown on one node. Its containers are processes of the test, and nothing here can power off."""

from __future__ import annotations

import base64
import json
import os
import signal
import subprocess
import time
from pathlib import Path

import pytest
from builders.confined import confined
from builders.probe_functions import tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.shutdown.crew import steps_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.shutdown.order import STEPS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.shutdown.survey import (
    Container,
    Survey,
    survey_in,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import assignments, joined
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

_STUBS = ("systemctl", "systemd-run", "poweroff", "umount", "sync", "ctr", "crictl", "docker")
_PODS = "/var/lib/kubelet/pods"
_HOOK = ["sh", "-c", "echo \"a b\" && x=%41+$HOME\\n >'y'\nPASSWORD=hunter2 z"]
_CTR = """shift 4
case "$1 $2" in
  'tasks ls') echo 'TASK PID STATUS'; cat "$HOME"/*.task ;;
  'containers ls') cut -d' ' -f1 "$HOME"/*.task ;;
  'containers info') cat "$HOME/$3.containerd" ;;
  'tasks exec') shift 5; printf '%s\\0' "$@" >"$HOME/hook"; echo hook >>"$HOME/calls" ;;
esac"""
_OTHER = """case " $* " in
  *' ps '*) cut -d' ' -f1 "$HOME"/*.task ;;
  *' inspect '*) for id; do :; done; cat "$HOME/$id.%s" ;;
esac"""


class Node:
    def __init__(self, home: Path, shell: list[str]) -> None:
        self.home, self.shell, self.processes = home, shell, []
        self.own = home / "run/shutdown/run1"
        for name in _STUBS:
            tool(home / "bin", name, f'echo "{name} $*" >>"$HOME/calls"')
        for name, body in {"ctr": _CTR, "crictl": _OTHER % "crio", "docker": _OTHER % "docker"}.items():
            tool(home / "bin", name, body)
        (home / "mountinfo").write_text("")
        (home / "calls").write_text("")

    def container(self, name, *, on="TERM", stop_signal="", grace=30, hook=None, shared="", ports=""):
        """Start a process that notes the signal `on` and exits, and ignores the others."""
        note = f"trap 'echo {on} {name} >>{self.home}/calls; exit' {on}" if on else ":"
        body = f"trap '' TERM; {note}; echo; while :; do sleep 0.1; done"
        process = subprocess.Popen(["dash", "-c", body, f"id-{name}"], stdout=subprocess.PIPE, start_new_session=True)
        process.stdout.readline()
        self.processes.append(process)
        labels = {"pod.namespace": "shop", "pod.name": f"{name}-0", "pod.uid": f"0-{name}", "container.name": name}
        notes = {"pod.terminationGracePeriod": str(grace), "container.ports": ports}
        notes |= {"container.preStopHandler": json.dumps(hook).replace("&", "\\u0026")} if hook else {}
        labels, notes = ({f"io.kubernetes.{k}": v for k, v in given.items()} for given in (labels, notes))
        mounts = [{"host_path": "/var/lib/kubelet"}, {"host_path": shared, "propagation": 2}]
        config = {"envs": [{"value": "hunter2"}], "mounts": mounts, "labels": labels, "annotations": notes}
        stored = base64.b64encode(json.dumps({"Metadata": {"Config": config, "StopSignal": stop_signal}}).encode())
        extension = {"io.cri-containerd.container.metadata": {"type_url": "x", "value": stored.decode()}}
        records = {
            "containerd": json.dumps({"Extensions": extension}, indent=4),
            "crio": json.dumps(
                {
                    "status": {
                        "labels": labels,
                        "annotations": notes,
                        "mounts": [{"hostPath": shared, "propagation": "PROPAGATION_BIDIRECTIONAL"}],
                    },
                    "info": {"pid": process.pid},
                },
                indent=2,
            ),
            "docker": json.dumps(
                {
                    "State": {"Pid": process.pid},
                    "Mounts": [{"Source": shared, "Propagation": "rshared"}],
                    "Config": {"Labels": labels | {f"annotation.{k}": v for k, v in notes.items()}},
                }
            ),
            "task": f"id-{name} {process.pid} RUNNING",
        }
        for ending, text in records.items():
            (self.home / f"id-{name}.{ending}").write_text(f"{text}\n")
        return process

    def mounts(self, *points):
        lines = (f"30 1 0:5 / {point} rw shared:1 - {kind} server:/a rw\n" for point, kind in points)
        (self.home / "mountinfo").write_text("".join(lines))

    def sh(self, text):
        guard = "".join(f'[ "$(command -v {name})" = {self.home}/bin/{name} ] || exit 99\n' for name in _STUBS)
        places = {"/proc/self/mountinfo": f"{self.home}/mountinfo", "/run/systemd/system": str(self.home)}
        for path, here in {**places, '-0}/cgroup"': '-0}/cmdline"'}.items():
            text = text.replace(path, here)
        script, self.said = (self.home / f"{name}{len(self.processes)}" for name in ("script", "said"))
        script.write_text(guard + confined(text, self.home))
        env = {"HOME": str(self.home), "PATH": f"{self.home}/bin:{os.environ['PATH']}"}
        with self.said.open("w") as said:
            process = subprocess.Popen([*self.shell, script], env=env, stdout=said, stderr=said, start_new_session=True)
        self.processes.append(process)
        return process

    def ask(self, do, runtime="containerd", **args):
        head = ["KR_RUN=run1 KR_STEP=shutdown@w1 KR_LIMIT=60 KR_GRACE=1 KR_HUNG=180"]
        code = self.sh(
            joined("shutdown.sh", head + assignments({"do": do, "runtime": runtime, **args}), runtime)
        ).wait()
        return Answer(code, self.said.read_text(), "")

    def begin(self, ends=None, released=None, late=(), hard=False, runtime="containerd"):
        """Start the steps. A step that is not in `ends` has a minute."""
        now = int(float(Path("/proc/uptime").read_text().split()[0]))
        schedule = [f"{step.name} {now + (ends or {}).get(step.name, 60)}" for step in STEPS]
        assert self.ask("start", schedule=schedule, record='{"run": "run1"}', steps="").done
        (self.home / "calls").write_text("")
        for step in STEPS[:released]:
            (self.own / f"{step.name}.go").write_text("0\n")
        plan = {"schedule": schedule, "late": late, "hard": hard}
        return self.sh(steps_text("run1", Survey("w1", runtime=runtime), plan))

    def calls(self, *words):
        return [line for line in (self.home / "calls").read_text().splitlines() if line.startswith(words)]

    def log(self):
        return (self.home / "vault/shutdown.log").read_text()


@pytest.fixture
def node(tmp_path, shell):
    made = Node(tmp_path, shell)
    yield made
    for process in made.processes:
        if subprocess.run(["pgrep", "-g", str(process.pid)], capture_output=True, check=False).stdout:
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


@pytest.mark.parametrize("runtime", ["containerd", "crio", "docker"])
def test_a_survey_names_the_containers_without_their_secrets_and_writes_nothing(node, runtime):
    node.container("db", grace=45, hook={"exec": {"command": _HOOK}}, ports='[{"containerPort":5432}]')
    node.container("csi", shared=_PODS)
    node.mounts(
        (f"{_PODS}/0-db/volumes/kubernetes.io~csi/pvc/mount", "ext4"),
        (f"{_PODS}/0-db/volumes/kubernetes.io~local-volume/a", "ext4"),
        (f"{_PODS}/0-c/volumes/kubernetes.io~csi/keys/mount", "tmpfs"),
    )
    answer = node.ask("survey", runtime)
    survey = survey_in(answer, "w1", runtime, "")
    assert set(survey.containers) == {
        Container("shop", "db-0", "0-db", "db", 45, (5432,)),
        Container("shop", "csi-0", "0-csi", "csi", is_driver=True),
    }
    assert (survey.volumes, survey.is_listed) == ({"0-db": "remote"}, True)
    assert "hunter2" not in node.said.read_text()
    assert [name for name in ("run", "vault") if (node.home / name).exists()] == []


def test_everything_stops_in_order_with_its_hook_and_its_own_signal(node):
    node.container("db", on="USR1", stop_signal="SIGUSR1", hook={"exec": {"command": _HOOK}})
    for name in ("ceph", "etcd", "scheduler"):
        node.container(name)
    node.mounts(
        ("/", "nfs4"),
        (f"{_PODS}/0-db/volumes/kubernetes.io~nfs/my\\040data", "nfs4"),
        (f"{_PODS}/0-db/volumes/kubernetes.io~empty-dir/a", "ext4"),
        (f"{_PODS}/0-ce/volumes/kubernetes.io~csi/osd/mount", "ext4"),
    )
    late = ["0-ceph storage", "0-ce storage", "0-etcd etcd", "0-scheduler controllers"]
    assert node.begin(late=late).wait(100) == 0
    assert node.calls("systemctl stop kubelet", "hook", "TERM", "USR1", "umount", "systemctl poweroff", "power") == [
        "systemctl stop kubelet.service",
        "TERM scheduler",
        "hook",
        "USR1 db",
        f"umount {_PODS}/0-db/volumes/kubernetes.io~nfs/my data",
        "TERM ceph",
        "TERM etcd",
        "systemctl poweroff --ignore-inhibitors --no-block",
    ]
    assert (node.home / "hook").read_text().split("\0")[:-1] == _HOOK
    assert node.log().splitlines() == [*(f"{step.name} done" for step in STEPS[:-1]), "off began"]
    assert sorted(path.name for path in (node.home / "vault").iterdir()) == ["shutdown.json", "shutdown.log"]
    assert {call.split()[1] for call in node.calls("systemctl")} == {"stop", "poweroff"}  # nothing outlasts a boot


def test_a_step_waits_for_its_release(node):
    application = node.container("db")
    node.begin(released=1)
    assert node.ask("release", step="controllers", pause=0).values == {"done": "yes"}
    time.sleep(0.5)
    assert application.poll() is None
    assert node.ask("release", step="applications", pause=0).values == {"done": "yes"}
    assert application.wait(10) == 0


def test_a_container_that_ignores_its_signal_is_killed_after_its_grace_period(node):
    deaf = node.container("deaf", on="", grace=1)
    node.begin().wait(100)
    assert deaf.wait(10) == -signal.SIGKILL
    assert "applications note shop/deaf-0/deaf was killed after its grace period of 1 s" in node.log()


def test_the_deadline_holds_without_a_controller_whatever_hangs(node):
    deaf = node.container("deaf", on="", grace=3600)
    node.mounts(("/srv/nfs", "nfs4"))
    tool(node.home / "bin", "umount", 'echo "umount $*" >>"$HOME/calls"; [ "$1" = -l ] || exec sleep 600')
    ends = dict(zip((step.name for step in STEPS), (2, 5, 8, 8, 8, 8, 8, 12), strict=True))
    node.begin(ends, released=0, hard=True).wait(100)
    assert deaf.wait(10) == -signal.SIGKILL
    assert node.calls("umount", "systemctl poweroff", "poweroff") == [
        "umount /srv/nfs",
        "umount -l /srv/nfs",
        "systemctl poweroff --ignore-inhibitors --no-block",
        "poweroff --force --no-sync",
    ]
    assert "applications problem shop/deaf-0/deaf was killed after" in node.log()
    assert "volumes problem the unmount of /srv/nfs did not end" in node.log()


def test_a_dead_runtime_and_a_full_disk_do_not_keep_the_power_on(node):
    tool(node.home / "bin", "ctr", "exit 1")
    (node.home / "vault").write_text("")
    node.begin().wait(100)
    assert node.calls("systemctl poweroff")
    assert "the container runtime does not answer" in (node.own / "log").read_text()
    assert "the record of this shutdown could not be saved" in (node.own / "log").read_text()


def test_a_second_shutdown_replaces_the_steps_and_keeps_the_first_record(node):
    (node.home / "run/shutdown/earlier").mkdir(parents=True)
    assert node.ask("start", schedule=["off 1"], record="{}", steps="").done
    assert node.calls("systemctl") == ["systemctl kill -s KILL kuberevive-shutdown-*"]
    assert not (node.own / "json").exists()
