"""Which changed files of the early boot are the work of a package. The real dpkg installs into a private root."""

from __future__ import annotations

import hashlib
import os
import re
import subprocess
import time

import pytest
from builders.next_boot import answer, lab, with_boot
from builders.probe_functions import tool
from builders.sh_files import sh_text

BOOTED = lab().node("w1").boot.booted
DAY = 86400
_SCRIPTS = ("base", "probe_lib", "mounts", "boot", "boot_machine", "boot_packages", "boot_starts")


class Root:
    """A machine that has been up for 30 days, and on which all files have changed since."""

    def __init__(self, home):
        self.home = home
        for folder in ("bin", "dpkg/updates", "dpkg/info", "var/log", "boot/grub", "etc/lvm"):
            (home / folder).mkdir(parents=True)
        (home / "dpkg/status").touch()
        tool(home / "bin", "lsblk", "exit 0")
        self.env = {"PATH": f"{home}/bin:{os.environ['PATH']}:/usr/sbin:/sbin", "DPKG_ADMINDIR": f"{home}/dpkg"}

    def install(self, name, conffile="", script=""):
        """Install a package that was built ten days ago."""
        tree = self.home / "build" / name
        (tree / "DEBIAN").mkdir(parents=True)
        control = f"Package: {name}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: test\n"
        (tree / "DEBIAN/control").write_text(control)
        if conffile:
            file = tree / f"{self.home}{conffile}"[1:]
            file.parent.mkdir(parents=True)
            file.write_text("packaged\n")
            os.utime(file, (time.time() - 10 * DAY,) * 2)
            (tree / "DEBIAN/conffiles").write_text(f"{self.home}{conffile}\n")
        if script:
            tool(tree / "DEBIAN", "postinst", script)
        subprocess.run(["dpkg-deb", "-b", tree, f"{tree}.deb"], check=True, capture_output=True)
        options = ["--force-not-root", f"--admindir={self.home}/dpkg", f"--log={self.home}/var/log/dpkg.log"]
        subprocess.run(["dpkg", *options, "-i", f"{tree}.deb"], check=True, capture_output=True, env=self.env)

    def edit(self, path):
        with (self.home / path[1:]).open("a") as file:
            file.write("edited\n")

    def untested(self):
        """The files for which check-reboot says "could not tell"."""
        script = re.sub(
            r"(?<= )/(etc|boot|var)/", rf"{self.home}\g<0>", "\n".join(sh_text(f"{n}.sh") for n in _SCRIPTS)
        )
        script += f"\nKR_FACTOR=1 KR_BOOTED={int(time.time()) - 30 * DAY}; kr_boot_disks"
        said = subprocess.run(["sh", "-s"], input=script, capture_output=True, text=True, check=False, env=self.env)
        lists = {}
        for key, value in re.findall(r"(?m)^val\t(\w+)\t(.*)", said.stdout.replace(str(self.home), "")):
            lists[key] = (*lists.get(key, ()), value)
        assert lists["early_file"]
        lines = answer(with_boot(lab(), lists=lists, booted=1))
        return re.findall(r"unknown: (\S+) has changed, and only a boot", "\n".join(lines))


@pytest.fixture
def root(tmp_path):
    return Root(tmp_path)


@pytest.mark.needs("dpkg", "dpkg-deb", "dpkg-query")
@pytest.mark.parametrize("path", ["/etc/grub.d/10_linux", "/etc/lvm/lvm.conf"])
def test_a_packaged_file_passes_until_it_is_edited(root, path):
    root.install("tools", conffile=path)
    assert root.untested() == []
    root.edit(path)
    root.install("htop")
    assert root.untested() == [path]


@pytest.mark.needs("dpkg", "dpkg-deb", "dpkg-query")
def test_an_edit_of_grubs_menu_is_not_forgotten_when_a_package_is_installed(root):
    root.edit("/boot/grub/grub.cfg")
    root.install("htop", script="true")
    assert root.untested() == ["/boot/grub/grub.cfg"]


@pytest.mark.needs("dpkg", "dpkg-deb", "dpkg-query", "gzip")
def test_the_menu_that_a_new_kernel_has_generated_passes_until_it_is_edited(root):
    root.install("linux-image-6.1", script=f"echo generated >{root.home}/boot/grub/grub.cfg")
    assert root.untested() == []
    subprocess.run(["gzip", root.home / "var/log/dpkg.log"], check=True)  # as logrotate does
    assert root.untested() == []
    time.sleep(1.1)  # dpkg logs whole seconds
    root.edit("/boot/grub/grub.cfg")
    root.install("htop")
    assert root.untested() == ["/boot/grub/grub.cfg"]


@pytest.mark.needs("dpkg", "dpkg-deb", "dpkg-query")
def test_a_new_kernel_does_not_excuse_the_files_from_which_the_menu_is_made(root):
    root.edit("/boot/grub/custom.cfg")
    root.install("linux-image-6.1", script=f"echo generated >{root.home}/boot/grub/grub.cfg")
    assert root.untested() == ["/boot/grub/custom.cfg"]


@pytest.mark.parametrize(("content", "untested"), [("packaged\n", []), ("edited\n", ["/etc/lvm/lvm.conf"])])
def test_rpm_is_asked_for_the_checksum(root, content, untested):
    (file := root.home / "etc/lvm/lvm.conf").write_text(content)
    digest = hashlib.sha256(b"packaged\n").hexdigest()
    tool(root.home / "bin", "dpkg-query", "exit 1")
    tool(root.home / "bin", "rpm", f'[ "$1" != -qf ] || printf "%s\\n" "{file.parent} " "{file} {digest}"')
    assert root.untested() == untested


@pytest.mark.parametrize(
    ("name", "age", "is_generated"), [("kernel-core", 60, True), ("kernel-core", DAY, False), ("htop", 0, False)]
)
def test_only_rpms_transaction_with_a_kernel_generates_the_menu(root, name, age, is_generated):
    root.edit("/boot/grub/grub.cfg")
    (root.home / "rpmdb.sqlite").touch()
    installed = int(time.time()) - age
    tool(root.home / "bin", "dpkg-query", "exit 1")
    answers = f"--eval) echo {root.home} ;; -qa) echo {installed - 30} {installed} {name} ;;"
    tool(root.home / "bin", "rpm", f"case $1 in {answers} esac")
    assert root.untested() == ([] if is_generated else ["/boot/grub/grub.cfg"])


@pytest.mark.parametrize(
    ("path", "changed", "written", "is_unknown"),
    [
        ("/etc/crypttab", 50, 50, True),
        ("/etc/mdadm/mdadm.conf", 50, -999, True),  # an old copy was moved back
        ("/etc/default/grub", 50, 50, True),
        ("/etc/lvm/lvm.conf", -1, -1, False),
    ],
)
def test_a_file_that_no_package_has_is_judged_by_its_last_change(path, changed, written, is_unknown):
    early_file = f"{BOOTED + changed} {BOOTED + written} {path}"
    said = answer(with_boot(lab(), lists={"early_file": (early_file,), "package_run": (f"{BOOTED} {BOOTED + 99}",)}))
    assert said[-1:] == ([f"unknown: {path} has changed, and only a boot can test that file"] if is_unknown else [])
