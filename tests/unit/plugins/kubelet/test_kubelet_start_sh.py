"""kubelet_start as sh, in the three shells, against a made-up /proc: whose kube-apiserver is ended, and whose never."""

from __future__ import annotations

import shlex
import subprocess
from pathlib import Path

import pytest
from builders.confined import confined
from builders.sh_files import sh_text

LISTENS = "   0: 0100007F:094B 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1 1 0\n"
ENDED = "@did stopped kube-apiserver"


class Master:
    """A master whose kubelet is down, whose API server lives in a pod and whose etcd is dead, told by /proc."""

    def __init__(self, place: Path) -> None:
        self.place, self.proc, self.manifests = place, place / "proc", place / "manifests"
        for directory in (self.manifests, self.proc / "net", place / "etcd/member/wal"):
            directory.mkdir(parents=True)
        (place / "etcd/member/wal/0.wal").write_text("x")
        (self.proc / "net/tcp").write_text("  sl  local_address\n")
        etcd = f"- --data-dir={place}/etcd\n- --initial-advertise-peer-urls=https://10.0.0.1:2380\n"
        (self.manifests / "etcd.yaml").write_text(etcd)
        self.process("kube-apiserver", 71, "--etcd-servers=https://127.0.0.1:2379")

    def process(self, name: str, pid: int, *flags: str, pod: bool = True) -> None:
        """A process of that name in the node's own network."""
        (self.place / f"pid.{name}").write_text(f"{pid}\n")
        (self.proc / str(pid)).mkdir(exist_ok=True)
        (self.proc / str(pid) / "cmdline").write_text("\0".join([name, *flags, ""]))
        (self.proc / str(pid) / "cgroup").write_text("0::/kubepods/burstable/pod1/1\n" if pod else "0::/system.slice\n")

    def start(self, shell: list[str], dead_etcd: str = "2379") -> str:
        """Take the step; what it said and whom it would have ended."""
        args = {"manifests": str(self.manifests), "healthz": "127.0.0.1:10248", "dead_etcd": dead_etcd}
        stand_ins = f"""kr_own_process() {{
          kr_o=$(cat "{self.place}/pid.$1" 2>/dev/null) || return 1
          [ "${{2:-}}" != static ] || grep -q kubepods "/proc/$kr_o/cgroup" || return 1
          echo "$kr_o"; }}
        kill() {{ case $1 in -0) return 1 ;; *) echo "killed $*" ;; esac; }}
        systemctl() {{ case $1 in is-enabled) echo enabled ;; start) echo 9 >"{self.place}/pid.kubelet" ;; esac; }}
        kr_limit() {{ shift; "$@"; }}
        curl() {{ echo ok; }}"""
        first, last = ["lib.sh", "process.sh", "kubeconfig.sh", "api.sh", "kubelet_lib.sh"], ["kubelet_start.sh"]
        read = [sh_text(name) for name in (*first, *last)]
        lines = ["KR_RUN=run1", "KR_STEP=try", *(f"KR_ARG_{k.upper()}={shlex.quote(v)}" for k, v in args.items())]
        text = "\n".join([*lines, *read[:3], stand_ins, *read[3:], "echo @done"])
        text = confined(text.replace("/proc/", f"{self.proc}/"), self.place)
        done = subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=False, timeout=60)
        assert "@did started the kubelet" in done.stdout, done
        return done.stdout


def test_an_api_server_whose_one_etcd_is_proven_dead_is_ended(shell: list[str], tmp_path: Path) -> None:
    output = Master(tmp_path).start(shell)
    assert ENDED in output
    assert "killed -TERM 71" in output


def test_no_api_server_is_ended_where_it_is_unknown_that_its_etcd_is_dead(shell: list[str], tmp_path: Path) -> None:
    """A master without curl: the member could not be asked, and it lives."""
    master = Master(tmp_path)
    master.process("etcd", 72)
    assert "killed" not in master.start(shell, dead_etcd="")


@pytest.mark.parametrize(
    "manifest",
    [
        "- --wal-dir\n- '{wal}'\n- --initial-advertise-peer-urls\n- https://10.0.0.1:2380\n",
        '["etcd", "--wal-dir", "{wal}", "--initial-advertise-peer-urls"]',
    ],
)
@pytest.mark.parametrize(("servers", "ended"), [("", True), ("https://10.0.0.9:2379,", False)])
def test_a_flag_whose_value_is_a_word_of_its_own_is_read_in_a_manifest_and_in_a_process(
    shell: list[str], tmp_path: Path, manifest: str, servers: str, ended: bool
) -> None:
    master = Master(tmp_path)
    (tmp_path / "etcd/member/wal").rename(tmp_path / "wal")
    (master.manifests / "etcd.yaml").write_text(manifest.replace("{wal}", f"{tmp_path}/wal"))
    master.process("kube-apiserver", 71, "--etcd-servers", f"{servers}https://127.0.0.1:2379")
    assert (ENDED in master.start(shell)) == ended


@pytest.mark.parametrize("alive", ["listens", "runs", "no_manifest", "of_others", "several", "twice", "no_pod"])
def test_an_api_server_that_may_have_an_etcd_is_left_alone(shell: list[str], tmp_path: Path, alive: str) -> None:
    master = Master(tmp_path)
    if alive == "listens":  # it came back since the look
        (master.proc / "net/tcp").write_text(LISTENS)
    if alive == "runs":
        master.process("etcd", 72)
    if alive == "no_manifest":  # kubelet would not start it again
        (master.manifests / "etcd.yaml").unlink()
    if alive == "of_others":
        master.process("kube-apiserver", 71, "--etcd-servers=https://10.0.0.9:2389")
    if alive == "several":
        master.process("kube-apiserver", 71, "--etcd-servers=https://127.0.0.1:2379,https://10.0.0.2:2379")
    if alive == "twice":  # the values add up
        master.process(
            "kube-apiserver", 71, "--etcd-servers=https://10.0.0.2:2379", "--etcd-servers=https://127.0.0.1:2379"
        )
    if alive == "no_pod":
        master.process("kube-apiserver", 71, "--etcd-servers=https://127.0.0.1:2379", pod=False)
    output = master.start(shell)
    assert ENDED not in output
    assert "killed" not in output
