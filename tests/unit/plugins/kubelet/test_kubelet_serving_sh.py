"""Tests the sh that renews a serving certificate in every shell, with a fake directory, systemctl and kubelet."""

from __future__ import annotations

import shlex
import shutil
import subprocess
from pathlib import Path

import pytest
from builders.confined import confined
from builders.sh_files import sh_text

pytestmark = pytest.mark.needs("openssl")

DAYS = 60
# What only a real node has: the kubelet, how it is asked, and time.
STANDINS = """
kr_kubelet_healthy() { [ -e "$KR_TEST/running" ]; }
kr_served() { [ ! -e "$KR_TEST/running" ] || openssl x509 -in "$KR_TEST/pki/kubelet.crt"; }
kr_wait() { shift 2; "$@"; }
systemctl() { kr_systemctl "$@"; }
kr_limit() { shift; "$@"; }
kr_systemctl() {
  echo "$1" >>"$KR_TEST/systemctl"
  case $1 in
    stop) rm -f "$KR_TEST/running" ;;
    start)
      [ -e "$KR_TEST/pki/kubelet.crt" ] || cp "$KR_TEST"/new/* "$KR_TEST/pki/" || return 1
      : >"$KR_TEST/running" ;;
  esac
}
"""


class Machine:
    def __init__(self, directory: Path, shell: list[str]) -> None:
        self.dir, self.shell = directory, shell
        self.pki, self.new = directory / "pki", directory / "new"
        self.pair(self.pki, 20)
        self.pair(self.new, 365)
        (directory / "running").touch()

    def pair(self, where: Path, days: int) -> None:
        where.mkdir(exist_ok=True)
        names = ("-keyout", str(where / "kubelet.key"), "-out", str(where / "kubelet.crt"), "-subj", "/CN=w1@1")
        kind = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", str(days))
        subprocess.run(["openssl", "req", "-x509", *kind, *names], capture_output=True, check=True)

    def content(self, where: Path) -> dict[str, str]:
        return {path.name: path.read_text() for path in where.glob("kubelet.*")}

    @property
    def kept(self) -> dict[str, str]:
        return {path.name: path.read_text() for path in (self.dir / "vault").rglob("kubelet.*")}

    def run(self, more: str = "", script: str = "kubelet_serving.sh", **other: str) -> tuple[int, str]:
        args = {"cert_dir": self.pki, "at": "127.0.0.1:10250", "healthz": "x", "lives": DAYS * 86400, **other}
        arguments = ["KR_RUN=r1", "KR_STEP=test", f"KR_TEST={shlex.quote(str(self.dir))}"]
        arguments += [f"KR_ARG_{name.upper()}={shlex.quote(str(value))}" for name, value in args.items()]
        lib = sh_text("lib.sh")
        scripts = [sh_text(name) for name in ("kubelet_lib.sh", script)]
        text = confined("\n".join([*arguments, lib, scripts[0], STANDINS, more, scripts[1], "echo @done"]), self.dir)
        done = subprocess.run(
            [*self.shell, "-s"], input=text, capture_output=True, text=True, cwd=self.dir, check=False
        )
        assert "PRIVATE KEY" not in done.stdout + done.stderr
        return done.returncode, done.stdout + done.stderr


@pytest.fixture
def node(shell: list[str], tmp_path: Path) -> Machine:
    return Machine(tmp_path, shell)


def test_the_old_pair_is_kept_and_the_new_one_served(node: Machine) -> None:
    old = node.content(node.pki)
    rc, output = node.run()
    assert (rc, "serves its new certificate, valid until" in output) == (0, True), output
    assert node.content(node.pki) == node.content(node.new)
    assert node.kept == old
    assert (node.dir / "systemctl").read_text().split() == ["stop", "reset-failed", "start"]
    rc, output = node.run()
    assert (rc, output) == (0, "@done\n")
    assert (node.dir / "systemctl").read_text().split() == ["stop", "reset-failed", "start"]


@pytest.mark.parametrize("days", [0, 30])
def test_what_is_no_better_is_not_kept(node: Machine, days: int) -> None:
    """A kubelet that does not start without the old pair, and one whose new certificate ends before long."""
    old = node.content(node.pki)
    if days:
        node.pair(node.new, days)
    else:
        shutil.rmtree(node.new)
    rc, output = node.run()
    assert (
        rc,
        "@failed" in output,
        "the old certificate and key were restored, and the kubelet is healthy" in output,
    ) == (
        4,
        True,
        True,
    ), output
    assert node.content(node.pki) == old
    assert (node.dir / "running").exists()


def test_half_a_pair_is_moved_away_and_kubelet_start_starts(node: Machine) -> None:
    """As a run leaves it that was cut short, too."""
    (node.dir / "running").unlink()
    (node.pki / "kubelet.key").unlink()
    old = node.content(node.pki)
    rc, output = node.run()
    assert rc == 0, output
    assert node.content(node.pki) == {}
    assert node.kept == old
    assert not (node.dir / "systemctl").exists()


def test_without_room_for_a_copy_nothing_happens(node: Machine) -> None:
    old = node.content(node.pki)
    for name in ("vault", "run", "shm"):
        (node.dir / name).write_text("a file where the directory should be")
    rc, output = node.run()
    assert (rc, "@refused no_room" in output) == (3, True), output
    assert node.content(node.pki) == old
    assert (node.dir / "running").exists()


@pytest.mark.parametrize(
    "ends",
    [
        # Simulate an immutable file.
        'rm() { case "$*" in *pki/kubelet.key) return 1 ;; *) command rm "$@" ;; esac; }',
        "kr_journal() { case $1 in moved*) kill -TERM $$ ;; esac; }",
        "kr_stop_kubelet() { kr_systemctl stop; kr_fail 'not within 60 s'; }",
    ],
    ids=["rm", "signal", "slow"],
)
def test_a_kubelet_that_ran_runs_again_whatever_ends_this(node: Machine, ends: str) -> None:
    old = node.content(node.pki)
    rc, output = node.run(ends)
    assert (rc, "@failed" in output) == (4, True), output
    assert node.content(node.pki) == old
    assert (node.dir / "running").exists()


@pytest.mark.parametrize("script", ["kubelet_serving.sh", "kubelet_serving_prove.sh"])
def test_what_an_old_openssl_cannot_look_at_is_not_judged(node: Machine, script: str) -> None:
    """s_client of 1.0 without Red Hat's patch, at an IPv6 address."""
    old = node.content(node.pki)
    line = 'openssl() { [ "$1" = s_client ] && echo "gethostbyname failure" >&2 || command openssl "$@"; }'
    rc, output = node.run(f"{line}\nkr_served() {{ :; }}", script, at="[fd00::1]:10250")
    assert (rc, "the serving certificate at [fd00::1]:10250 could not be determined" in output) == (3, True), output
    assert (node.content(node.pki), node.kept, (node.dir / "systemctl").exists()) == (old, {}, False)
