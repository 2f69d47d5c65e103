"""What a node tells about the package of its kubelet. The answers are those of apt 2.6, dnf 4.14 and zypper 1.14."""

from __future__ import annotations

import pytest
from builders.probe_functions import probe_section, tool
from builders.sh_files import sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.upgrade.ahead_programs import parse

OLD, NEW = "1.33.4-1.1", "1.34.3-1.1"
RPM = f"case $1 in -qf) echo kubelet {NEW} ;; -qa) echo 1799572245 kubelet {NEW} ;; esac"
APT = {
    "dpkg-query": f"case $1 in -S) echo 'diversion by x from: /y'; echo \"kubelet: $2\" ;; *) printf {NEW} ;; esac",
    "apt-cache": f"printf ' kubelet | %s | https://me:hunter2@mirror  %s\\n' {NEW} Packages {OLD} Packages 1 Sources",
    "log/dpkg.log": f"2027-01-10 06:00:01 upgrade kubelet:amd64 {OLD} {NEW}\n"
    f"2027-01-10 08:00:01 upgrade kubelet:amd64 {NEW} {NEW}\n",
    "log/apt/history.log": "Start-Date: 1\nCommandline: apt install kubelet\nRequested-By: ann (1000)\n"
    f"Install: kubelet:amd64 ({OLD})\nStart-Date: 2\nCommandline: /usr/bin/unattended-upgrade\n"
    f"Upgrade: curl:amd64 (1, 2), kubelet:amd64 ({OLD}, {NEW})\n"
    "Start-Date: 3\nCommandline: apt install x\nInstall: other-kubelet:amd64 (1)\n",
}
DNF = {
    "rpm": RPM,
    "dnf": "case $2 in history) echo 'User           : Ann <ann>'; echo 'User           : System <unset>' ;; *) printf"
    f" '%s\\n' 'Installed Packages' 'kubelet.x86_64 9-1 @k' 'Available Packages' 'kubelet.x86_64 {NEW} k'"
    f" 'kubelet.x86_64 {OLD} k' ;; esac",
    "log/dnf.rpm.log": f"2027-01-10T09:10:45+0000 SUBDEBUG Upgrade: kubelet-{NEW}.x86_64\n"
    f"2027-01-10T09:10:45+0000 SUBDEBUG Upgraded: kubelet-{OLD}.x86_64\n"
    "2027-01-10T09:10:45+0000 SUBDEBUG Upgraded: kubelet-extra-7-1.x86_64\n",
}
ZYPPER = {
    "rpm": RPM,
    "zypper": f"printf '%s | kubelet | package | %s | noarch | k\\n' i+ {NEW} v {OLD}",
    "log/zypp/history": f"2027-01-10 09:11:09|install|kubelet|{OLD}|noarch|root@vm|ka|ff|\n"
    "2027-01-10 09:11:10|command|root@vm|'zypper' '-nq' 'update'|\n"
    f"2027-01-10 09:11:10|install|kubelet|{NEW}|noarch||kb|51|\n",
}


def kubelet_of(shell, home, given):
    """Read a node that has these programs and files, and no other package manager."""
    tool(home / "bin", "kubelet", "echo Kubernetes v1.34.3+vendor")
    for name, text in given.items():
        if "/" in name:
            (home / "var" / name).parent.mkdir(parents=True, exist_ok=True)
            (home / "var" / name).write_text(text)
        else:
            tool(home / "bin", name, text)
    script = f"{sh_text('changes.sh')}\n{sh_text('ahead_programs.sh')}".replace(" /var/", f" {home}/var/")
    script = script.replace(" /etc/", f" {home}/etc/")
    script += f"""
        kr_have() {{ [ -x {home}/bin/"$1" ]; }}
        kr_unit() {{ echo {home}/bin/kubelet; }}
        KR_RUNTIME=docker APISERVER_UNIT=
        kr_section_ahead_programs"""
    section = probe_section(shell, script, home / "bin")
    assert "hunter2" not in repr(section)
    return parse(section).found["kubelet"]


@pytest.mark.parametrize(
    ("given", "manager", "by"),
    [(APT, "apt", ("unattended-upgrade", "")), (DNF, "dnf", ("dnf", "ann")), (ZYPPER, "zypper", ("zypper", "root"))],
    ids=["apt", "dnf", "zypper"],
)
def test_the_package_its_last_change_and_its_candidates_are_read(shell, tmp_path, given, manager, by):
    kubelet = kubelet_of(shell, tmp_path, given)
    package = kubelet.package
    assert (kubelet.version, package.manager, package.name, package.version) == ("1.34.3", manager, "kubelet", NEW)
    assert (package.change.old, (package.changed_with, package.changed_for)) == (OLD, by)
    assert package.offered == (NEW, OLD)


def test_the_file_in_the_cache_is_asked_for_its_version(shell, tmp_path):
    given = {**APT, "cache/apt/archives/kubelet_1%3a1.33.4_all.deb": "", "dpkg-deb": "echo 1:1.33.4"}
    cached = kubelet_of(shell, tmp_path, given).package.cached
    assert cached == {"1:1.33.4": f"{tmp_path}/var/cache/apt/archives/kubelet_1%3a1.33.4_all.deb"}


def test_a_list_that_fails_is_unknown_and_not_empty(shell, tmp_path):
    assert kubelet_of(shell, tmp_path, {**APT, "apt-cache": "exit 100"}).package.offered is None


@pytest.mark.parametrize(
    "given",
    [
        {},
        {"dpkg-query": "exit 1", "rpm": "echo 'file is not owned by any package'; exit 1"},
        {"rpm": "echo --force 1-1"},
        {"rpm": "echo 'kubelet 1;id'"},
    ],
)
def test_a_file_without_a_usable_owner_has_no_package(shell, tmp_path, given):
    kubelet = kubelet_of(shell, tmp_path, given)
    assert (kubelet.version, kubelet.package) == ("1.34.3", None)
