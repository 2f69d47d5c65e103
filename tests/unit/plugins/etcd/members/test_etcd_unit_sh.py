"""The sh of an etcd member that systemd runs, in the three shells, with a systemctl that only pretends."""

from __future__ import annotations

import subprocess
from collections.abc import Iterator
from pathlib import Path

import pytest
from builders import etcd_node
from builders.confined import confined
from builders.etcd_node import FULL
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text.flags import flag_values, flags_of

pytestmark = pytest.mark.needs("root")

UNIT = """[Service]
# --initial-cluster=old
ExecStart=/usr/local/bin/etcd \\
  --name=m2 \\
  --initial-cluster=m1=https://10.77.0.11:2380,m2=https://10.77.0.12:2380 \\
  --initial-cluster-state=new \\
  --data-dir=/var/lib/etcd
"""
# It runs a unit while its drop-in does not forbid it, as systemd would.
SYSTEMCTL = """#!/bin/bash
echo "$*" >>{home}/systemctl.log
for unit; do :; done
unit=${{unit%.service}}
case "$*" in
  "show --no-pager -p MainPID "*)
    pid=$(cat {home}/$unit.pid 2>/dev/null)
    kill -0 "$pid" 2>/dev/null || pid=0
    echo "MainPID=$pid" ;;
  "show --no-pager -p User "*) echo "User=$(cat {home}/user 2>/dev/null)" ;;
  daemon-reload) ls {home}/units/*.d/90-kuberevive-hold.conf >{home}/forbidden 2>/dev/null ;;
  "start --no-block "*)
    grep -q "/$unit.service.d/" {home}/forbidden && exit 0
    sleep 60 >/dev/null 2>&1 9>&- &
    echo $! >{home}/$unit.pid ;;
esac
exit 0
"""


class Node(etcd_node.Node):
    """One without manifests."""

    def control_plane(self) -> dict[str, str]:
        units = {"UNIT": "etcd", "APISERVER_UNIT": "kube-apiserver", "JOIN_FILE": f"{self.home}/units/etcd.service"}
        return {"MANIFEST": "", "APISERVER_MANIFEST": "", **units}

    def holds(self) -> list[str]:
        return sorted(path.parent.name for path in (self.home / "units").glob("*.d/90-kuberevive-hold.conf"))

    def runs(self, unit: str) -> bool:
        pid = self.home / f"{unit}.pid"
        return pid.exists() and Path(f"/proc/{pid.read_text().strip()}").exists()

    def unit_text(self) -> str:
        return (self.home / "units/etcd.service").read_text(encoding="utf-8")


@pytest.fixture
def node(tmp_path: Path) -> Iterator[Node]:
    for name in ("bin", "units", "etcd/member/snap"):
        (tmp_path / name).mkdir(parents=True)
    systemctl = tmp_path / "bin" / "systemctl"
    systemctl.write_text(SYSTEMCTL.format(home=tmp_path), encoding="utf-8")
    systemctl.chmod(0o755)
    (tmp_path / "forbidden").touch()
    (tmp_path / "etcd/member/snap/db").write_text("old", encoding="utf-8")
    (tmp_path / "units/etcd.service").write_text(UNIT, encoding="utf-8")
    for unit in ("etcd", "kube-apiserver"):  # nobody's children, so that they are gone when they are ended
        begin = f"sleep 60 >/dev/null 2>&1 & echo $! >{tmp_path}/{unit}.pid"
        subprocess.run(["sh", "-c", begin], check=True)
    yield Node(tmp_path)
    subprocess.run(["sh", "-c", f"kill $(cat {tmp_path}/*.pid)"], check=False, capture_output=True)


def test_held_units_are_ended_and_stay_so_until_they_are_released(node: Node, shell: list[str]) -> None:
    first = node.run(shell, "hold")
    assert (first.returncode, "@done" in first.stdout) == (0, True), first.stdout + first.stderr
    assert node.holds() == ["etcd.service.d", "kube-apiserver.service.d"]
    again = node.run(shell, "hold")
    assert (again.returncode, "@changed" in again.stdout) == (0, False), again.stdout
    released = node.run(shell, "release")
    assert released.returncode == 0, released.stdout
    assert node.holds() == []
    assert sorted(path.name for path in (node.home / "units").iterdir()) == ["etcd.service"]
    assert (node.runs("etcd"), node.runs("kube-apiserver")) == (True, True)
    assert node.unit_text() == UNIT


def test_the_new_member_starts_by_its_unit_and_the_api_server_after_it(node: Node, shell: list[str]) -> None:
    answer = node.run(shell, "start")
    assert (answer.returncode, "@done" in answer.stdout) == (0, True), answer.stdout + answer.stderr
    assert not (node.home / "etcd/member").exists()
    reported = node.unit_text()
    assert f"  --initial-cluster={FULL} \\\n  --initial-cluster-state=existing \\\n" in reported
    assert [x for x in reported.splitlines() if "initial" not in x] == [
        x for x in UNIT.splitlines() if "initial" not in x
    ]
    assert node.holds() == ["kube-apiserver.service.d"]
    assert node.runs("etcd")
    (node.home / "etcd/member").mkdir()  # the new member's own
    again = node.run(shell, "start")
    assert (again.returncode, "@changed" in again.stdout) == (0, False), again.stdout
    assert (node.home / "etcd/member").exists()
    assert node.run(shell, "finish").returncode == 0
    assert (node.holds(), node.runs("kube-apiserver")) == ([], True)
    assert not (node.home / "kuberevive-held").exists()


@pytest.mark.parametrize(
    ("before", "after"),
    [
        (
            'ARGS="--a --initial-cluster=x=1 --b"',
            f'ARGS="--a --initial-cluster={FULL} --initial-cluster-state=existing --b"',
        ),
        (
            "ETCD_INITIAL_CLUSTER=x=1\n#ETCD_INITIAL_CLUSTER_STATE=new",
            f"ETCD_INITIAL_CLUSTER={FULL}\nETCD_INITIAL_CLUSTER_STATE=existing\n#ETCD_INITIAL_CLUSTER_STATE=new",
        ),
        (
            'ETCD_INITIAL_CLUSTER="x=1"\nETCD_INITIAL_CLUSTER_STATE="new"',
            f'ETCD_INITIAL_CLUSTER="{FULL}"\nETCD_INITIAL_CLUSTER_STATE="existing"',
        ),
        (
            'Environment="ETCD_INITIAL_CLUSTER=x=1"',
            f'Environment="ETCD_INITIAL_CLUSTER={FULL}"\nEnvironment=ETCD_INITIAL_CLUSTER_STATE=existing',
        ),
        (
            "ExecStart=/bin/etcd --initial-cluster x=1 --name=a",
            f"ExecStart=/bin/etcd --initial-cluster={FULL} --initial-cluster-state=existing --name=a",
        ),
    ],
)
def test_only_how_it_joins_is_changed_wherever_it_stands(node: Node, shell: list[str], before: str, after: str) -> None:
    (node.home / "units/etcd.service").write_text(before + "\n", encoding="utf-8")
    for _ in range(2):  # the second time, nothing is left to change
        answer = node.run(shell, "start")
        assert answer.returncode == 0, answer.stdout + answer.stderr
        assert node.unit_text() == after + "\n"


def test_a_flag_in_quotes_of_its_own_is_refused_before_anything_is_stopped(node: Node, shell: list[str]) -> None:
    (node.home / "units/etcd.service").write_text("ExecStart=/bin/etcd '--initial-cluster=x=1'\n", encoding="utf-8")
    answer = node.run(shell, "start")
    assert (answer.returncode, "@refused unit" in answer.stdout) == (3, True), answer.stdout
    assert (node.holds(), node.runs("etcd")) == ([], True)
    assert (node.home / "etcd/member/snap/db").exists()


def rejoin(shell, file):
    text = confined("\n".join(sh_text(name) for name in ("lib.sh", "unit_hold.sh")), file.parent)
    text += f"\nkr_unit_rejoin {file} m1=a,m2=b\n"
    return subprocess.run([*shell, "-s"], input=text, capture_output=True, text=True, check=True)


def test_a_configuration_file_gets_the_new_members(shell: list[str], tmp_path: Path) -> None:
    config = tmp_path / "etcd.yml"
    config.write_text("initial-cluster-state: new\ninitial-cluster: m1=a\ninitial-cluster-token: t\n")
    done = rejoin(shell, config)
    assert done.stdout == 'initial-cluster: "m1=a,m2=b"\ninitial-cluster-state: existing\ninitial-cluster-token: t\n'


def test_of_a_flag_that_is_given_twice_no_old_value_stays(shell: list[str], tmp_path: Path) -> None:
    """etcd takes the last one."""
    unit = tmp_path / "etcd.service"
    unit.write_text("ExecStart=/bin/etcd --initial-cluster=m1=a --name=m1 --initial-cluster m1=b --data-dir=/d\n")
    done = rejoin(shell, unit)
    flags = flag_values(flags_of(done.stdout.split()[1:]))
    assert flags == {
        "initial-cluster": "m1=a,m2=b",
        "initial-cluster-state": "existing",
        "name": "m1",
        "data-dir": "/d",
    }
    assert "m1=b" not in done.stdout


@pytest.mark.parametrize(
    ("user", "prepare", "after"),
    [
        ("daemon", "rm -r etcd", "1 700"),
        ("1500", "rm -r etcd/member; mkdir etcd/lost+found", "1500 700"),
        ("daemon", "mv etcd disk; ln -s disk etcd", "1 700"),
        ("daemon", "chown 1 etcd", "1 755"),
        ("daemon", "chmod 770 etcd", "0 770"),  # it may write as a member of the group
        ("daemon", "mkdir etcd/postgres", "0 755"),
        ("dynamic-user", ":", "0 755"),
        ("root", "chown 1 etcd", "1 755"),
        ("", ":", "0 755"),
    ],
)
def test_a_new_member_may_write_to_its_directory(
    node: Node, shell: list[str], user: str, prepare: str, after: str
) -> None:
    (node.home / "user").write_text(user, encoding="utf-8")
    subprocess.run(["sh", "-ec", f"chmod 755 etcd; {prepare}"], cwd=node.home, check=True)
    done = node.run(shell, "start")
    assert done.returncode == 0, done.stdout + done.stderr
    found = (node.home / "etcd").stat()
    assert f"{found.st_uid} {found.st_mode & 0o777:o}" == after
