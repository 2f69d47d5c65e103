"""fstab and swap units are read as systemd reads them."""

import pytest
from builders.probe_functions import probe_section, tool
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host import host


@pytest.fixture
def facts(shell, tmp_path):
    def read(fstab, masks=(), units="", shown=""):
        (tmp_path / "fstab").write_text(fstab)
        (tmp_path / "etc/systemd/system").mkdir(parents=True)
        for name in masks:
            (tmp_path / "etc/systemd/system" / name).symlink_to("/dev/null")
        tools = tool(tmp_path / "bin", "systemctl", f"case $1 in show) echo '{shown}' ;; *) echo '{units}' ;; esac")
        script = f'awk "$KR_MOUNTS" {tmp_path}/fstab; kr_host_units'
        return host.parse(probe_section(shell, script, tools, root=tmp_path))

    return read


@pytest.mark.parametrize(
    ("line", "masks", "starts"),
    [
        ("/s none swap sw 0 0", ["other.swap"], True),
        ("/s none swap\r", [], True),
        ("/s none swap noauto,auto", [], True),
        ("/s none swap noauto,defaults 0 0", [], False),
        ("/s none swap sw,noauto\r", [], False),
        (" #/s none swap sw", [], False),
        ("/s none swap sw", ["swap.target"], False),
        ("/swap.img none swap sw", ["swap.img.swap"], False),
        ("UUID=a-b none swap sw", [r"dev-disk-by\x2duuid-a\x2db.swap"], False),
    ],
)
def test_whether_a_swap_line_starts_at_boot(facts, line, masks, starts):
    assert bool(facts(f"{line}\n", masks).fstab_swaps) is starts


@pytest.mark.parametrize(
    ("shown", "masks", "starts"),
    [
        ("Id=s.swap\nRequiredBy=swap.target", [], True),
        ("Id=s.swap\nRequiredBy=swap.target", ["swap.target"], False),
        ("Id=s.swap\nWantedBy=multi-user.target", ["swap.target"], True),
        ("Id=s.swap\nWantedBy=\nRequiredBy=", [], False),
        ("", [], True),
    ],
)
def test_whether_a_swap_unit_starts_at_boot(facts, shown, masks, starts):
    assert bool(facts("", masks, "s.swap loaded inactive dead x", shown).swap_units) is starts


def test_options_of_mounts(facts):
    lines = [
        "a /a ext4 noauto",
        "b //b// ext4 ro,rw,nofail",
        "c /c xfs rw,ro",
        "d /d",
        "e /e xfs",
        "f /var/lib/etcd xfs",
    ]
    masked = "e.mount masked inactive dead x\nvar-lib-etcd.mount masked inactive dead x"
    seen = facts("\r\n".join(lines), units=masked)
    assert {x.mount for x in seen.absent_mounts} == {"/b", "/c", "/d", "/var/lib/etcd"}
    assert seen.fstab_read_only == ("/c",)


def test_the_repair_leaves_what_does_not_start_at_boot(shell, tmp_path):
    fstab = tmp_path / "fstab"
    fstab.write_text("/a none swap sw\n/b none swap noauto\n")
    machine = Machine(tmp_path, shell, places={"/etc/fstab": fstab})
    machine.program("systemctl", '[ "$1" != list-units ] || printf "%s.swap loaded inactive dead\\n" b c')
    answer = machine.run("swap_off.sh", names="", lasting="true", units="c.swap")
    assert fstab.read_text().splitlines()[1:] == ["#/a none swap sw", "/b none swap noauto"]
    assert [line for line in answer.lines if "masked" in line] == ["masked c.swap, which would enable swap again"]
