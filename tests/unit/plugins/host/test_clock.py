"""Only the wrong clock is blamed, and it is set only with consent and a witness."""

import socket
import struct
import threading
import time
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import link
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.own_clock import boot_id
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

MONTHS = 2e7


def skewed(*skews):
    cluster = captured("current", "healthy")
    nodes = tuple(replace(node, clock_skew=skew) for node, skew in zip(cluster.nodes, skews, strict=True))
    return replace(cluster, nodes=nodes)


def with_skews(*skews, allow=(), **more):
    return diagnosed(replace(skewed(*skews), allow=frozenset(allow), **more))


@pytest.mark.parametrize(
    ("skews", "blamed", "corrected"),
    [
        ((0, 1, -MONTHS, -MONTHS), "m3 w1", "m3 w1"),
        ((0, -MONTHS, -MONTHS, -MONTHS), "m2 m3 w1", ""),
        ((0, -MONTHS, 600, MONTHS), "m2 m3 w1", "m2 m3 w1"),
        ((0, 0, 0, 90), "w1", "w1"),
        ((600, 600, 600, 600), "m1 m2 m3 w1", ""),
        ((600, -600, MONTHS, 90), "m1 m2 m3 w1", ""),
        ((25, 25, 25, -25), "w1", ""),
    ],
)
def test_which_clocks_are_blamed_and_set(skews, blamed, corrected):
    result = with_skews(*skews, allow=["host.clock_set"])
    assert [each.host for each in result.findings if each.code == "host.clock_wrong"] == blamed.split()
    steps = [each for each in result.steps if each.kind == "clock_set"]
    assert [each.host for each in steps if not each.args["doubt"]] == corrected.split()


@pytest.mark.parametrize("is_synchronized", [True, False])
def test_without_a_right_node_a_time_server_is_the_witness(is_synchronized):
    result = with_skews(600, 600, 600, 600, allow=["host.clock_set"], is_clock_synchronized=is_synchronized)
    assert [(step.kind, not step.args["doubt"]) for step in result.steps] == [("clock_set", is_synchronized)] * 4


def on_m1(*skews):
    cluster = changed(skewed(*skews), "m1", "host", machine="own-boot pid:[1] id")
    return diagnosed(replace(cluster, allow=frozenset(["host.clock_set"]), boot_id="own-boot"))


@pytest.mark.parametrize("skews", [(0, MONTHS, MONTHS, MONTHS), (0, 600, -600, MONTHS), (0, 0, MONTHS, MONTHS + 9)])
def test_the_controllers_own_machine_is_no_witness(skews):
    steps = on_m1(*skews).steps
    assert steps
    assert all(step.args["doubt"] for step in steps)


def test_nothing_is_signed_on_the_controllers_machine_while_it_is_outvoted():
    findings = on_m1(0, MONTHS, MONTHS, MONTHS).findings
    said = {finding.host: finding.summary for finding in findings if finding.code == "host.clock_wrong"}
    assert "the clock of m1 is the control machine's own, and those of m2, m3, w1 contradict it" in said["m1"]
    assert "most nodes agree, so the control machine's clock may be wrong" in said["m2"]


def test_the_boot_of_this_machine_is_known():
    assert len(boot_id()) == 36


@pytest.mark.parametrize("allow", [[], ["host.clock_set"]])
def test_the_plan_names_the_package_of_a_missing_hwclock(allow):
    result = diagnosed(replace(changed(skewed(0, 0, 0, 90), "w1", "host", has_hwclock=False), allow=frozenset(allow)))
    assert "install util-linux-extra" in (result.steps[0].title if allow else result.refusals[0].reason)


def node_with(shell, folder, files, is_synchronized=False):
    """Return a node whose time services have only these files, by their last names."""
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text + "\n")
    places = ["/etc/chrony", "/etc/ntp", "/run/chrony", "/run/systemd/netif"]
    places += [f"{top}/systemd/timesyncd" for top in ("/etc", "/run", "/usr/lib")]
    machine = Machine(folder, shell, places={place: folder / place.split("/")[-1] for place in places})
    machine.program("timedatectl", f"echo 'System clock synchronized: {'yes' if is_synchronized else 'no'}'")
    return machine


@pytest.mark.parametrize(
    ("head", "ahead", "line", "words"),
    [
        (b"\x24\x02", -600, "server 127.0.0.1 iburst port PORT", "confirms the control machine's clock"),
        (b"\x24\x02", 0, "pool 127.0.0.1 port PORT", "the time server 127.0.0.1 differs from the control machine by"),
        (b"\xe4\x02", -600, "server 127.0.0.1 port PORT", "no time server"),
        (b"\x24\x00", -600, "server 127.0.0.1 port PORT", "no time server"),
        (b"\x24\x0a" + bytes(10) + b"\x7f\x7f\x01\x01", -600, "server 127.0.0.1 port PORT", "no time server"),
        (b"\x24\x02", -600, "# server 127.0.0.1 port PORT", "not configured to use a time server"),
    ],
)
@pytest.mark.parametrize("doubt", ["no witness", ""], ids=["precheck", "synchronized node"])
def test_a_time_server_must_be_synchronized_and_agree(shell, tmp_path, head, ahead, line, words, doubt):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind(("127.0.0.1", 0))

        def serve():
            request, client = server.recvfrom(512)
            if request == b"\x23" + bytes(47):
                now = struct.pack("!II", int(time.time()) + ahead + 2208988800, 0)
                server.sendto(head.ljust(40, b"\0") + now, client)

        threading.Thread(target=serve, daemon=True).start()
        files = {"chrony.conf": line.replace("PORT", str(server.getsockname()[1]))}
        known = {"skew": 600} if doubt else {"skew": 9999, "now": int(time.time()) - 600}
        answer = node_with(shell, tmp_path, files, not doubt).run(
            "clock_witness.sh", tolerance=30, doubt=doubt, **known
        )
    assert words in " ".join((*answer.lines, *(answer.refused or ())))
    assert answer.done == words.startswith("confirms")


STOCK = "[Time]\n#NTP=\n#FallbackNTP=0.pool.invalid 1.pool.invalid\n#RootDistanceMaxSec=5"


@pytest.mark.parametrize(
    ("drop_in", "doubt", "asked"),
    [
        ("", "no witness", "0.pool.invalid 1.pool.invalid"),
        (" NTP = own.invalid", "no witness", "own.invalid"),
        ("FallbackNTP=own.invalid", "no witness", "own.invalid"),
        ("FallbackNTP=", "no witness", ""),
        ("", "", ""),
    ],
)
def test_which_servers_of_timesyncd_are_asked(shell, tmp_path, drop_in, doubt, asked):
    machine = node_with(shell, tmp_path, {"timesyncd.conf": STOCK, "timesyncd.conf.d/site.conf": drop_in})
    (tmp_path / "asked").touch()
    no_packet = f'kr_limit() {{ [ "$2" != bash ] || echo "$6" >>{tmp_path}/asked; }}'
    assert machine.run("clock_witness.sh", no_packet, tolerance=30, doubt=doubt, skew=600).done == (not doubt)
    assert (tmp_path / "asked").read_text().split() == asked.split()


@pytest.mark.parametrize(
    ("skews", "code", "host", "evidence", "cause"),
    [
        ((-MONTHS, 0, 0, 0), "apiserver.down", "m1", "", "m1"),
        ((20 * MONTHS, 0, 0, 0), "etcd.member_unreachable", "m1", "", "m1"),
        ((90, 0, 0, 0), "apiserver.down", "m1", "", ""),
        ((-MONTHS, 0, 0, 0), "node.not_ready", "w1", "", ""),
        ((-MONTHS, -MONTHS, -MONTHS, 0), "node.not_ready", "w1", "", "m1"),
        ((0, 0, 0, -MONTHS), "kubelet.pods_stuck", "w1", "x509: certificate has expired or is not yet valid", "w1"),
        ((0, 0, 0, -MONTHS), "kubelet.pods_stuck", "w1", "runc: not found", ""),
    ],
)
def test_a_clock_by_which_certificates_are_invalid_explains_what_fails(skews, code, host, evidence, cause):
    (found,) = link((Finding(code, host, "critical", "fails", (evidence,)),), skewed(*skews), {})
    assert found.cause == (cause and f"host.clock_wrong@{cause}")


def test_the_question_shows_both_times_and_the_witnesses():
    result, now = with_skews(0, 0, 0, -86400 * 365), captured("current", "healthy").now
    (question,) = result.refusals
    assert (result.steps, question.consent) == ((), "host.clock_set")
    assert f"from {now.year - 1}-" in question.reason
    assert f"to {now:%Y-%m-%d %H:%M:%S} UTC, the time of the control machine and of m1, m2, m3" in question.reason


@pytest.mark.parametrize(
    ("shown", "in_container", "has_hardware", "afterwards", "words"),
    [
        (1000, False, True, "5000", "set the hardware clock"),
        (9000, False, False, "5000", "the hardware clock could not be set"),
        (4990, False, True, "4990", ""),
        (1000, True, True, "1000", "has the clock of its host"),
    ],
)
def test_the_script(shell, tmp_path, shown, in_container, has_hardware, afterwards, words):
    machine, clock = Machine(tmp_path, shell), tmp_path / "clock"
    clock.write_text(str(shown))
    machine.program("systemd-detect-virt", f"exit {int(not in_container)}")
    machine.program("hwclock", f"exit {int(not has_hardware)}")
    # A function, because BusyBox may prefer its own date to a program, and would set this machine's clock.
    date = f'date() {{ case $* in *" -s @"*) printf %s "${{3#@}}" >{clock} ;; *) cat {clock} ;; esac; }}'
    answer = machine.run("clock_set.sh", date, now=5000, tolerance=30)
    said = " ".join((*answer.lines, *(answer.refused or ())))
    assert clock.read_text() == afterwards
    assert words in said if words else not said


@pytest.mark.parametrize(("adjtime", "zone"), [("0 0 0\n0\nLOCAL\n", "--localtime"), ("0 0 0\n0\nUTC\n", "--utc")])
def test_the_hardware_clock_keeps_its_zone_and_needs_no_room_on_the_disk(shell, tmp_path, adjtime, zone):
    machine, clock = Machine(tmp_path, shell), tmp_path / "clock"
    clock.write_text("1000")
    (tmp_path / "adjtime").write_text(adjtime)
    machine.program("systemd-detect-virt", "exit 1")
    machine.program("hwclock", f'[ "$*" = "--systohc --noadjfile {zone}" ]')
    date = f'date() {{ case $* in *" -s @"*) printf %s "${{3#@}}" >{clock} ;; *) cat {clock} ;; esac; }}'
    grep = f'grep() {{ [ "${{3:-}}" != /etc/adjtime ] || set -- "$1" "$2" {tmp_path}/adjtime; command grep "$@"; }}'
    answer = machine.run("clock_set.sh", f"{date}\n{grep}", now=5000, tolerance=30)
    assert "set the hardware clock" in " ".join(answer.lines)
