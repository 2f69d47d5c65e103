"""Directories of runs that the releases have really written (tests/fixtures/stored) are listed and undone."""

from __future__ import annotations

import base64
import json
import os
import re
from dataclasses import dataclass
from pathlib import Path

import pytest
from builders.captured import captured
from builders.confined import step
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.action.run_info import ActionModule as RunInfo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo import run_undo
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.undo.undo import Undo, changes_of, repairs_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.answer import Answer

STORED = Path(__file__).resolve().parents[2] / "fixtures" / "stored"
NOTHING = dict.fromkeys(("back", "away", "switches", "settings", "host_name", "addresses", "kubelet", "healthz"), "")
each_release = pytest.mark.parametrize("release", sorted(path.name for path in STORED.iterdir() if path.is_dir()))


@dataclass
class Stored:
    """A node after the run of a release, below a directory of the test."""

    shell: list[str]
    home: Path
    release: str
    host: str

    def __post_init__(self) -> None:
        data = json.loads((STORED / self.release / f"{self.host}.json").read_text(encoding="utf-8"))
        self.run, self.root = data["run"], self.home / "root"
        self.directory = self.home / "vault" / self.run
        for name, file in data["files"].items():
            own = name.removeprefix(f"/var/lib/kuberevive/{self.run}/")
            path, text = self.directory / re.sub("^files", f"files{self.root}", own), file["text"]
            if own == name:
                path = Path(f"{self.root}{name}")
            elif not own.startswith("files/"):
                text = re.sub(r"(?<=\s)(?=/etc/|/var/lib/kubelet/)", str(self.root), text)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(text, encoding="utf-8")
            os.utime(path, (file["modified"],) * 2)
        os.utime(self.directory, (data["modified"],) * 2)

    def ask(self, do: str, **args: str) -> Answer:
        return step(self.shell, self.home, run_undo.SCRIPTS, **{**NOTHING, **args}, do=do, id=self.run)

    def undo(self, *named: str) -> Undo:
        return run_undo.undo_in(self.ask("tell").values, named)

    def edit(self, name: str, seconds_later: int) -> Path:
        path = self.root / name
        modified = path.stat().st_mtime + seconds_later
        path.write_text("by hand\n")
        os.utime(path, (modified, modified))
        return path


@each_release
@pytest.mark.parametrize(
    ("host", "kinds"),
    [
        ("m1", {"certs_renew", "controller_restart"}),
        ("w1", {"swap_off", "service_start", "kubelet_config", "kubelet_start"}),
    ],
)
def test_its_repairs_are_listed(shell: list[str], tmp_path: Path, release: str, host: str, kinds: set[str]) -> None:
    node = Stored(shell, tmp_path, release, host)
    journal = base64.b64decode(node.ask("list").values[node.run].split()[1]).decode()
    assert set(repairs_of(changes_of(journal))) == kinds


@each_release
def test_its_files_become_as_they_were(shell: list[str], tmp_path: Path, release: str) -> None:
    node = Stored(shell, tmp_path, release, "w1")
    fstab, config = node.root / "etc/fstab", node.root / "var/lib/kubelet/config.yaml"
    undo = node.undo("all")
    assert (undo.back, undo.away, undo.kept) == ((str(fstab),), (str(config),), ())
    assert undo.switches == ("disable kubelet", "swapon /swap.img")
    assert node.ask("undo", back=str(fstab), away=str(config)).rc == 0
    assert (fstab.read_text().splitlines()[-1], config.exists()) == ("/swap.img none swap sw 0 0", False)
    again = node.undo("all")
    assert (again.back, again.away, again.kept) == ((), (), ())


@each_release
def test_its_renewal_of_certificates_is_undone(shell: list[str], tmp_path: Path, release: str) -> None:
    undo = Stored(shell, tmp_path, release, "m1").undo()
    assert (undo.certificates, undo.kept) == (True, ())


@each_release
@pytest.mark.parametrize(
    ("host", "name", "seconds_later", "kind"),
    [
        ("w1", "etc/fstab", 2, "swap_off"),
        ("w1", "etc/fstab", -60, "swap_off"),  # an older copy was moved there
        ("w1", "var/lib/kubelet/config.yaml", 5, "kubelet_config"),
        ("m1", "etc/kubernetes/pki/apiserver.crt", 60, "certs_renew"),
    ],
)
def test_a_later_change_is_kept(
    shell: list[str], tmp_path: Path, release: str, *, host: str, name: str, seconds_later: int, kind: str
) -> None:
    node = Stored(shell, tmp_path, release, host)
    path = node.edit(name, seconds_later)
    assert node.undo("all").kept == ((kind, f"{path} was changed after this run"),)


def test_a_later_renewal_is_kept_although_the_snapshot_was_removed_since(shell: list[str], tmp_path: Path) -> None:
    node = Stored(shell, tmp_path, "0.1.0", "m1")
    path = node.edit("etc/kubernetes/admin.conf", 86400)
    os.utime(node.directory, (path.stat().st_mtime + 86400,) * 2)
    assert node.undo().kept == (("certs_renew", f"{path} was changed after this run"),)


def test_a_file_that_it_created_and_then_backed_up_is_removed(shell: list[str], tmp_path: Path) -> None:
    node = Stored(shell, tmp_path, "0.1.0", "w1")
    config = node.root / "var/lib/kubelet/config.yaml"
    copy = Path(f"{node.directory}/files{config}")
    copy.parent.mkdir(parents=True)
    copy.write_text("as the run wrote it first\n")
    journal = node.directory / "journal"
    put = next(line for line in journal.read_text().splitlines(keepends=True) if f"put {config}" in line)
    journal.write_text(journal.read_text() + put.replace("\tput ", "\tbackup ") + put)
    assert node.undo("kubelet_config").away == (str(config),)


def test_a_renewal_that_failed_is_no_repair() -> None:
    journal = "t\tcerts_renew@m1\tbackup /a.crt\nt\tcerts_renew@m1\tfailed: the old ones were put back\n"
    assert repairs_of(changes_of(journal)) == ()


def test_ports_that_firewall_open_has_opened_are_listed_and_stay(shell: list[str], tmp_path: Path) -> None:
    node = Stored(shell, tmp_path, "1.0.0", "w1")
    texts = ("firewall iptables\x1f-w\x1f-D\x1fINPUT\x1f-j\x1fACCEPT\x1f", "iptables: ports 10250 opened")
    with (node.directory / "journal").open("a") as journal:
        journal.writelines(f"2026-12-01T00:00:00Z\tfirewall_open@w1\t{text}\n" for text in texts)
    listed = RunInfo.__new__(RunInfo)._run(node.run, node.ask("list").values[node.run])
    assert listed["undo"]["open the ports of Kubernetes on a node for the nodes of the cluster"] == "cannot be undone"
    undo = node.undo("all")
    assert (undo.firewall, [kind for kind, __ in undo.kept], "swap_off" in undo.kinds) == ((), ["firewall_open"], True)


def test_a_new_run_names_its_format(shell: list[str], tmp_path: Path) -> None:
    step(shell, tmp_path, "journal.sh", run="run1")
    assert (tmp_path / "vault" / "run1" / "format").read_text() == "1\n"


@pytest.mark.parametrize("stamp", ["1\n", "", "\0\0"])
def test_a_format_that_is_known_or_lost_is_read(shell: list[str], tmp_path: Path, stamp: str) -> None:
    node = Stored(shell, tmp_path, "1.0.0", "w1")
    (node.directory / "format").write_text(stamp)
    assert node.undo("swap_off").kinds == ("swap_off",)


def test_a_newer_format_is_neither_undone_nor_removed(shell: list[str], tmp_path: Path) -> None:
    node = Stored(shell, tmp_path, "1.0.0", "w1")
    (node.directory / "format").write_text("2\n")
    why = (
        f"{node.directory} has format 2, but this Kuberevive reads up to format 1: "
        "use the newer version that made this run"
    )
    said = "".join(f"@value {name} {value}\n" for name, value in node.ask("tell").values.items())
    work, cluster = Work(lambda *_: f"{said}@done\n", "w1"), captured("current", "healthy")
    work.store = cluster  # only node() is read
    with pytest.raises(StepRefused, match=re.escape(why)):
        run_undo.read(work, node.run, ["all"], cluster)
    listed = RunInfo.__new__(RunInfo)._run(node.run, node.ask("list").values[node.run])
    assert listed["undo"] == {why: "unknown"}
    later = "20280101T000000Z-0a1b2c3d"
    (tmp_path / "vault" / later).mkdir()
    pruned = step(shell, tmp_path, "run_prune.sh", run=later, keep="1", mib="1", remove=node.run)
    assert pruned.lines == [f"the saved files of run {node.run} are not removed: {why}"]
    assert (node.directory / "journal").exists()
