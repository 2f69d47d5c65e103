"""Nodes that are virtual machines, without QEMU: their command, their guards, and the protocol of their agent."""

import base64
import json
import socket
import threading
from dataclasses import replace

import pytest

from kr_lab import guest_agent, host, node, qemu, state
from kr_lab.host import LabError
from kr_lab.state import Lab
from kr_lab.virtual_disk import check_virtual

LAB = Lab("try", "v1.31", "1.31.4", "containerd", "kubectl", 3, 1, 1, virtual="w1")
(W1,) = LAB.virtual_nodes


@pytest.fixture
def home(tmp_path_factory, monkeypatch):
    place = tmp_path_factory.mktemp("vm")  # short enough for the path of a socket
    for module in (state, host):
        monkeypatch.setattr(module, "RUN", place)
    LAB.home.mkdir(parents=True)
    return LAB.home


def test_the_only_link_is_a_tap_that_the_lab_puts_on_its_bridge():
    words = qemu.arguments(LAB, W1)
    networks = [words[at + 1] for at, word in enumerate(words) if word in ("-netdev", "-nic", "-net")]
    assert networks == ["tap,id=lab,ifname=kr3-w1,script=no,downscript=no"]
    assert "-nodefaults" in words
    assert "kvm" not in " ".join(words)


@pytest.mark.parametrize(
    ("fields", "words"),
    [
        ({"virtual": "w2"}, "--vm w2: the nodes of this lab are m1, w1"),
        ({"runtime": "docker"}, "a profile with containerd"),
        ({"layout": "kubeasz"}, "the layout kubeadm"),
        ({"layout": "ipvs", "virtual": ""}, "add --vm w1"),
    ],
)
def test_what_cannot_be_a_virtual_machine_is_refused(fields, words):
    with pytest.raises(LabError, match=words):
        check_virtual(replace(LAB, **fields))


def test_a_lab_remembers_its_virtual_machines(home):
    LAB.save()
    assert state.load("try") == LAB


def test_the_disk_of_a_running_machine_is_never_mounted(monkeypatch):
    monkeypatch.setattr(qemu, "running", lambda *machine: True)
    with pytest.raises(LabError, match="only mounted while it is off"):
        node.disk_of(LAB, W1)


def test_another_process_with_the_recorded_id_is_not_the_machine(home):
    (home / "w1.pid").write_text("1\n")
    assert not qemu.running(LAB, W1)


def serve(server, results):
    for result in results:
        with server.accept()[0] as line, line.makefile("rb") as requests:
            token = json.loads(requests.readline().lstrip(b"\xff"))["arguments"]["id"]
            requests.readline()
            left = b'{"return": {"pid": 99}}\n{"error": {"desc": "stray byte"}}\n\xff'
            line.sendall(left + b"".join(json.dumps({"return": each}).encode() + b"\n" for each in (token, result)))


def test_the_answers_to_an_earlier_client_are_skipped(home):
    ended = {"exited": True, "exitcode": 3, "out-data": base64.b64encode(b"said").decode()}
    with socket.socket(socket.AF_UNIX) as server:
        server.bind(str(LAB.agent(W1)))
        server.listen()
        threading.Thread(target=serve, args=(server, [{"pid": 7}, {"exited": False}, ended]), daemon=True).start()
        done = guest_agent.execute(LAB, W1, ["true"])
    assert (done.returncode, done.stdout, done.stderr) == (3, b"said", b"")


def test_an_agent_that_is_not_there_is_one_sentence(home):
    with pytest.raises(LabError, match="the agent of w1 fails"):
        guest_agent.execute(LAB, W1, ["true"])
