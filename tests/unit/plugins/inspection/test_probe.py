"""The whole probe answers locally in every shell, and a hanging section costs only its own time limit."""

from __future__ import annotations

import os
import subprocess
import time
from pathlib import Path

import pytest
from builders.confined import without_processes

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect import probe_script
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_path, script_paths

_MAIN = read_script(script_path("main.sh"))
_HERE_DOCUMENT = "<" + "<"


def run(shell: list[str], script: str, limit: float = 120) -> str:
    """As node_info sends it: the text on the shell's stdin."""
    script = without_processes(script)
    done = subprocess.run(
        [*shell, "-s"], input=script, capture_output=True, text=True, errors="replace", timeout=limit, check=False
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


def with_section(script: str, name: str, body: str, seconds: int) -> str:
    """The probe with another body and limit for one section."""
    limit = f"{name}:{probe_script.LIMITS[name]}"
    assert limit in script
    assert _MAIN in script
    own = f"kr_section_{name}() {{ {body}; }}\n"
    return script.replace(limit, f"{name}:{seconds}", 1).replace(_MAIN, own + _MAIN)


def test_every_section_answers(shell: list[str]) -> None:
    answer = run(shell, probe_script.assemble(probe_script.LIMITS))
    probe = read_probe(answer)
    assert probe.complete
    assert {name: section.state for name, section in probe.sections.items()} == dict.fromkeys(probe_script.LIMITS, "ok")


@pytest.mark.parametrize(
    "hang",
    ["sleep 300", "sleep 300 | cat", "(trap '' HUP TERM; exec sleep 300)", "while :; do :; done"],
    ids=["child", "pipe", "deaf", "spinning"],
)
def test_a_hanging_section_costs_its_own_limit(shell: list[str], hang: str) -> None:
    script = with_section(probe_script.assemble(["host", "runtime", "pki"]), "runtime", hang, 2)
    began = time.monotonic()
    probe = read_probe(run(shell, script, 60))
    assert time.monotonic() - began < 2 + probe_script.LIMITS["host"] + probe_script.LIMITS["pki"]
    assert probe.complete
    assert {name: section.state for name, section in probe.sections.items()} == {
        "host": "ok",
        "runtime": "timeout",
        "pki": "ok",
    }


def test_what_a_section_said_before_its_limit_arrives_whole_with_the_mark(shell: list[str]) -> None:
    output = "kr_val first x; n=0; while [ $n -lt 500 ]; do kr_val k $n-xxxxxxxxxx; n=$((n + 1)); done; sleep 300"
    section = read_probe(run(shell, with_section(probe_script.assemble(["runtime"]), "runtime", output, 2))).sections[
        "runtime"
    ]
    assert (section.state, section.value("first"), len(section.all("k"))) == ("timeout", "x", 500)
    assert section.value("k") == "499-xxxxxxxxxx"


def test_a_place_that_does_not_answer_costs_the_limit_of_discovery(shell: list[str], tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "config.yaml")
    script = probe_script.assemble(probe_script.LIMITS, {"KUBELET_CONFIG": str(tmp_path / "config.yaml")})
    limit = f"KR_DISCOVERY={probe_script.DISCOVERY}"
    assert limit in script
    probe = read_probe(run(shell, script.replace(limit, "KR_DISCOVERY=1"), 60))
    assert (probe.complete, probe.stuck, probe.sections) == (True, "1", {})


def test_of_the_manifests_only_files_are_read(shell: list[str], tmp_path: Path) -> None:
    os.mkfifo(tmp_path / "etcd.yaml")
    (tmp_path / "pod with blank.yaml").write_text("metadata:\n  labels:\n    component: kube-scheduler\n")
    probe = read_probe(run(shell, probe_script.assemble(probe_script.LIMITS, {"MANIFESTS": str(tmp_path)}), 60))
    assert {name: section.state for name, section in probe.sections.items()} == dict.fromkeys(probe_script.LIMITS, "ok")
    found = f"{tmp_path}/pod with blank.yaml"
    assert probe.sections["controllers"].value("kube-scheduler.manifest") == found
    assert probe.sections["kubelet"].all("static_pod") == (found,)


def test_a_child_that_stays_does_not_keep_the_connection(shell: list[str]) -> None:
    script = with_section(probe_script.assemble(["host", "pki"]), "host", "sleep 40 & echo", 5)
    began = time.monotonic()
    probe = read_probe(run(shell, script, 60))
    assert time.monotonic() - began < 30
    assert probe.complete


def test_nothing_that_runs_on_a_node_has_a_here_document() -> None:
    for path in script_paths().values():
        assert _HERE_DOCUMENT not in path.read_text(encoding="utf-8").replace("$" + "((", ""), path


def test_that_the_api_server_leaves_requests_waiting_is_known_to_later_sections(shell: list[str]) -> None:
    script = with_section(probe_script.assemble(["host", "runtime", "pki"]), "runtime", "KR_SILENT=yes", 5)
    for name in ("host", "pki"):
        script = script.replace(_MAIN, f'kr_section_{name}() {{ kr_val silent "$KR_SILENT"; }}\n{_MAIN}')
    sections = read_probe(run(shell, script)).sections
    assert [sections[name].value("silent") for name in ("host", "pki")] == ["", "yes"]
    assert {section.state for section in sections.values()} == {"ok"}
