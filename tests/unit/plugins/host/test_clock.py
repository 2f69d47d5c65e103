"""Only the wrong clock is blamed, and it is set only with consent and a witness."""

import socket
import struct
import threading
import time
from dataclasses import replace

import pytest
from builders.captured import captured
from builders.small_steps import Machine

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.causes import link
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.judgement import judged
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Finding

MONTHS = 2e7


def skewed(*skews):
    cluster = captured("current", "healthy")
    nodes = tuple(replace(node, clock_skew=skew) for node, skew in zip(cluster.nodes, skews, strict=True))
    return replace(cluster, nodes=nodes)


def with_skews(*skews, allow=(), **more):
    return judged(replace(skewed(*skews), allow=frozenset(allow), **more))


@pytest.mark.parametrize(
    ("skews", "blamed", "corrected"),
    [
        ((0, 1, -MONTHS, -MONTHS), "m3 w1", "m3 w1"),
        ((0, -MONTHS, -MONTHS, -MONTHS), "m2 m3 w1", "m2 m3 w1"),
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
    assert [each.host for each in steps if not each.args["skew"]] == corrected.split()


@pytest.mark.parametrize(("is_synchronized", "skew"), [(True, ""), (False, "600")])
def test_without_a_right_node_a_time_server_is_the_witness(is_synchronized, skew):
    result = with_skews(600, 600, 600, 600, allow=["host.clock_set"], is_clock_synchronized=is_synchronized)
    assert [(each.kind, each.args["skew"]) for each in result.steps] == [("clock_set", skew)] * 4


@pytest.mark.parametrize(
    ("head", "ahead", "line", "words"),
    [
        (b"\x24\x02", -600, "server 127.0.0.1 iburst port PORT", "confirms the controller's clock"),
        (b"\x24\x02", 0, "pool 127.0.0.1 port PORT", "the time server 127.0.0.1 differs from it by"),
        (b"\xe4\x02", -600, "server 127.0.0.1 port PORT", "no time server"),
        (b"\x24\x00", -600, "server 127.0.0.1 port PORT", "no time server"),
        (b"\x24\x02", -600, "# server 127.0.0.1 port PORT", "no time server"),
    ],
)
@pytest.mark.parametrize("is_precheck", [True, False])
def test_a_time_server_must_be_synchronized_and_agree(shell, tmp_path, head, ahead, line, words, is_precheck):
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as server:
        server.bind(("127.0.0.1", 0))

        def serve():
            request, client = server.recvfrom(512)
            if request == b"\x23" + bytes(47):
                server.sendto(head + bytes(38) + struct.pack("!II", int(time.time()) + ahead + 2208988800, 0), client)

        threading.Thread(target=serve, daemon=True).start()
        (tmp_path / "chrony.conf").write_text(line.replace("PORT", str(server.getsockname()[1])) + "\n")
        places = ("/etc/chrony", "/etc/ntp", "/etc/systemd/timesyncd", "/run/chrony", "/run/systemd/netif")
        machine = Machine(tmp_path, shell, places={place: tmp_path / place.split("/")[-1] for place in places})
        known = {"skew": 600} if is_precheck else {"skew": 9999, "now": int(time.time()) - 600}
        answer = machine.run("clock_witness.sh", tolerance=30, **known)
    assert words in " ".join((*answer.lines, *(answer.refused or ())))
    assert answer.done == words.startswith("confirms")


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
    assert f"to {now:%Y-%m-%d %H:%M:%S} UTC, the time of the controller and of m1, m2, m3" in question.reason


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
