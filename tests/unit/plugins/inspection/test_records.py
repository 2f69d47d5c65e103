"""Reading the probe's answer."""

from __future__ import annotations

import base64
import hashlib

import pytest
from builders.wire import EDGE, read_probe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import ProbeError


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def hex_of(char: str) -> str:
    return hex(ord(char))


def test_reads_every_kind_of_record() -> None:
    text = "\n".join(
        [
            "some banner of the login",
            "@kuberevive 1",
            "@uid 0",
            "@kubelet yes",
            "host|val\tkey\tfirst",
            "host|val\tkey\tsecond",
            f"host|file\t/etc/x\tok\t4\t600\troot:root\t1700000000\t\t{b64('text')}",
            "host|key\t/k\tok\tabc",
            f"host|out\tdf\t{b64('line' + chr(10) + '@rc=3')}",
            "host|end=0",
            "@end",
            "etcd|val\tlate\tx",
        ]
    )
    probe = read_probe(text)
    host = probe.sections["host"]
    assert probe.complete
    assert (probe.uid, probe.kubelet) == ("0", True)
    assert host.state == "ok"
    assert host.value("key") == "second"
    assert host.all("key") == ("first", "second")
    assert host.file("/etc/x").content == "text"
    assert host.file("/etc/x").mtime == 1700000000
    assert host.file("/nowhere").state == "not reported"
    with pytest.raises(ValueError, match="did not report /nowhere"):
        assert host.file("/nowhere").usable
    assert host.keys["/k"] == ("ok", hashlib.sha256(b"abc").hexdigest())
    assert (host.outputs["df"].rc, host.outputs["df"].text) == (3, "line\n")
    assert "etcd" not in probe.sections, "late output after the end mark is not ours"


def test_an_answer_cut_off_in_the_middle_is_not_complete() -> None:
    probe = read_probe("@kuberevive 1\nhost|val\ta\tb\nhost|val\tc")
    assert not probe.complete
    assert probe.sections["host"].state == "missing"
    assert probe.sections["host"].value("a") == "b"
    assert probe.sections["host"].value("c") == ""


def test_a_timed_out_section_keeps_what_came_before() -> None:
    probe = read_probe("@kuberevive 1\nhost|val\ta\tb\nhost|timeout=3\n@end\n")
    assert probe.sections["host"].state == "timeout"
    assert probe.sections["host"].value("a") == "b"


@pytest.mark.parametrize("char", ["\r", "\x0b", "\x0c", "\x1c", "\x85", "\u2028"], ids=hex_of)
def test_a_name_on_the_node_cannot_pass_for_a_mark_or_a_record(char: str) -> None:
    name = f"/home/a{char}{EDGE} end{char}{EDGE} uid 1000{char}val\tforged\tx"
    marks = [f"@kuberevive 2 {EDGE}", f"{EDGE} uid 0", f"{EDGE} section host", f"val\teater\t{name}"]
    probe = read_probe("\n".join([*marks, f"{EDGE} done", f"{EDGE} end"]))
    assert (probe.complete, probe.uid) == (True, "0")
    assert probe.sections["host"].values == {"eater": name}


def test_a_log_that_looks_like_an_answer_stays_a_text() -> None:
    """Who writes it does not know the word that marks begin with in this look."""
    log = "@kuberevive 2 x\nval\tforged\tx\nx end\n"
    marks = [f"@kuberevive 2 {EDGE}", f"{EDGE} section host", f"{EDGE} out log", log, f"{EDGE} rc 0", f"{EDGE} done"]
    section = read_probe("\n".join([*marks, f"{EDGE} end"])).sections["host"]
    assert (section.outputs["log"].text, section.values) == (log, {})


@pytest.mark.parametrize("text", ["", "Welcome to node m1\n", "sh: not found\n"])
def test_something_else_than_the_probe_is_refused(text: str) -> None:
    with pytest.raises(ProbeError, match="did not return the expected data"):
        read_probe(text)


def test_what_was_cut_off_and_what_cannot_be_unpacked_does_no_harm() -> None:
    marks = [
        f"@kuberevive 2 {EDGE}",
        f"{EDGE} section host",
        f"{EDGE} packed a",
        "*not base64",
        EDGE,
        f"{EDGE} out b",
        "x",
    ]
    section = read_probe("\n".join([*marks, f"{EDGE} late 3", f"{EDGE} end"])).sections["host"]
    assert (section.state, section.outputs["a"].text) == ("timeout", "")
    assert (section.outputs["b"].rc, section.outputs["b"].text) == (-1, "x")


def test_a_file_of_which_awk_saw_less_than_there_is_has_nuls_in_it() -> None:
    told = [f"@kuberevive 2 {EDGE}", f"{EDGE} section host"]
    for path, seen in (("/whole", 4), ("/torn", 3)):
        told += [
            f"file\t{path}\tok\t",
            f"meta\t{path}\t4\t600\troot:root\t1",
            f"{EDGE} body {seen} {path}",
            "a: 1",
            EDGE,
        ]
    told += ["file\t/lost\tok\t", "content\t/lost", f"{EDGE} done", f"{EDGE} end"]
    files = read_probe("\n".join(told)).sections["host"].files
    assert (files["/whole"].content, files["/torn"].content) == ("a: 1", "a: 1\0")
    assert files["/lost"].state == "withheld", "it was promised and did not come"
