"""The real haproxy, keepalived and findmnt judge their own files; what no program can test is "could not tell"."""

from __future__ import annotations

import re

import pytest
from builders.boot_probe import probed
from builders.next_boot import answer, changes, with_boot, with_files
from builders.probe_functions import tool

HAPROXY = "defaults\n timeout connect 1s\n timeout client 1s\n timeout server 1s\nlisten api\n bind 127.0.0.1:{}\n"
VRRP = "vrrp_instance api {{\n interface {}\n virtual_router_id 5\n virtual_ipaddress {{\n 192.0.2.9\n }}\n{}\n"
ROOT = "/dev/vda / ext4 errors=remount-ro 0 1"


@pytest.mark.needs("haproxy")
@pytest.mark.parametrize(
    ("main", "part", "said"),
    [
        (HAPROXY.format(8443), None, ""),
        (HAPROXY.format(8443), " server m1 127.0.0.1:6443\n", ""),
        (HAPROXY.format('"$PORT"'), None, ""),
        (HAPROXY.format("8443\n balence first"), None, r"main.cfg:7.*balence"),
        (HAPROXY.format(8443), "backend a\n sever m1 127.0.0.1:6443\n", r"part.cfg:2.*sever"),
    ],
)
def test_haproxy_gets_every_file_and_the_variables_of_its_unit(tmp_path, main, part, said):
    (tmp_path / "conf.d").mkdir()
    (tmp_path / "main.cfg").write_text(main)
    if part:
        (tmp_path / "conf.d" / "part.cfg").write_text(part if said else f"backend a\n{part}")
    unit = f'Environment="CONFIG={tmp_path}/main.cfg" "CFGDIR={tmp_path}/conf.d" "OPTIONS=-S /run/a.sock" PORT=8443\n'
    unit += "ExecStart=/usr/sbin/haproxy -Ws -f $CONFIG -f $CFGDIR -p /run/haproxy.pid $OPTIONS"
    cluster = probed(tmp_path, "kr_boot_haproxy", {"haproxy": unit})
    assert cluster.node("w1").boot.tests["haproxy"].rc == bool(said)
    assert [bool(re.search(f"haproxy rejects .*{said}", line)) for line in answer(cluster)] == ([True] if said else [])


@pytest.mark.needs("keepalived", "unshare", "ip")
@pytest.mark.parametrize(
    ("text", "said"),
    [
        (VRRP.format("eth0", "}"), ""),
        (VRRP.format("eth0", "authentication {\n auth_type PASS\n auth_pass hunter2hunter2\n }\n}"), ""),
        ("vrrp_script up {\n script /bin/true\n}\n" + VRRP.format("eth0", "track_script {\n up\n }\n}"), ""),
        (VRRP.format("eth0", ""), "missing '}'"),
        (VRRP.format("eth9", "}"), "Non-existent interface"),
        (None, "missing"),
    ],
)
def test_keepalived_is_believed_about_a_changed_file(tmp_path, text, said):
    file = tmp_path / "own.conf"
    if text:
        file.write_text(text)
    unit = f'Environment="ARGS=-D -f {file}"\nExecStart=/usr/sbin/keepalived --dont-fork $ARGS'
    calls = "ip link add eth0 type veth peer name eth1; ip addr add 192.0.2.1/24 dev eth0; kr_boot_keepalived"
    cluster = probed(tmp_path, calls, {"keepalived": unit}, before=("unshare", "-rn"))
    found = [bool(re.search(f"keepalived rejects .*{said}", line)) for line in answer(cluster)]
    assert found == ([True] if said else []), answer(cluster)
    assert bool(answer(with_boot(cluster, stamps={str(file): (1, 1)}))) == (text is None)


@pytest.mark.needs("findmnt")
@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("UUDI=0a1b /mnt ext4 defaults 0 2", "critical .*findmnt does not know the tag of UUDI=0a1b"),
        ("data /mnt ext4 defaults 0 2", "unknown: .*fstab:2 may not mount /mnt: .*unreachable source"),
        ("tmpfs /mnt tmpfs defaults\ntmpfs /mnt tmpfs size=1M", "unknown: .*more than once"),
        ("tmpfs /mnt/my data tmpfs defaults 0 0", "unknown: findmnt --verify cannot parse /etc/fstab:2"),
        ("tmpfs /mnt tmpfs inode128", "unknown: .*may have no option inode128"),
    ],
)
def test_a_changed_fstab_is_judged_by_findmnt_and_no_edit_is_guessed(tmp_path, line, said):
    cluster = with_files(tmp_path, {"/etc/fstab": f"{ROOT}\n{line}"})
    assert (bool(re.search(said, "\n".join(answer(cluster)))), changes(cluster)) == (True, ""), answer(cluster)


@pytest.mark.parametrize(
    ("versions", "grubby", "coming"),
    [
        (["4.18.0-553.el8_10.x86_64", "4.18.0-553.77.1.el8_10.x86_64", "0-rescue-1f"], "exit 1", 1),
        (["6.1.0-9-amd64", "6.1.0-28-amd64"], "exit 1", 1),
        (["5.14.0-70.el9.x86_64", "5.14.0-99.el9.x86_64"], "echo /boot/vmlinuz-5.14.0-70.el9.x86_64", 0),
    ],
)
def test_the_next_kernel_is_that_of_grubby_or_else_the_newest(tmp_path, versions, grubby, coming):
    (tmp_path / "boot").mkdir()
    for version in versions:
        (tmp_path / "boot" / f"vmlinuz-{version}").touch()
    tool(tmp_path / "bin", "grubby", grubby)
    assert probed(tmp_path, "kr_boot_kernel").node("w1").boot.kernels[-1] == versions[coming]
