"""Plants seeded secrets in each place of the corpus, and searches all that leaves the node for them."""

from __future__ import annotations

import base64
import gzip
import json
import random
import re
import shutil
import string
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from builders.captured import FIXTURES, captured
from builders.confined import step
from builders.probe_functions import follow_up_script, probe_output, probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.failure_rules import match, rules
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import history
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Planned, Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, as_markdown, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding

CORPUS = yaml.safe_load((Path(__file__).parents[3] / "fixtures" / "secrets.yml").read_text())
PROFILES = [path.parent.name for path in FIXTURES.glob("*/healthy")]
SH = ["dash"]
# Each part of a planted secret contains this number.
MARK = "7391846"
# The commands of the probe that read each form. The first one prints the whole text.
READERS = {
    "manifest": ("kr_config_text manifest FILE", "kr_guarded FILE component", "kr_guarded FILE foreign"),
    "kubelet": ("kr_config_text kubelet FILE", "kr_guarded FILE config"),
    "foreign": ("kr_guarded FILE foreign",),
    "kubeconfig": ("kr_config_text kubeconfig FILE",),
    "unit": ("kr_config_text unit FILE",),
    "env": ("kr_config_text env FILE",),
    "toml": ("kr_config_text toml FILE", "kr_runtime_file FILE"),
    "json": ("kr_config_text json FILE", "kr_runtime_file FILE"),
    "log": ("kr_redact <FILE", "kr_last_words <FILE", "kr_etcd_tail FILE", "KR_LOG=FILE; kr_log_tail x"),
}


# The set-up does not install gawk, which would become the awk of all other tests.
@pytest.fixture(params=["mawk", "busybox", *(["gawk"] if shutil.which("gawk") else [])])
def awk(request, tmp_path):
    """Return a directory for PATH with that awk."""
    if not (program := shutil.which(request.param)):
        pytest.skip(f"{request.param} is not installed")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "awk").symlink_to(program)
    return tmp_path / "bin"


def planted(form, seed=0):
    chance = random.Random(seed)

    def word(__=None):
        letters = chance.choice([string.digits, string.ascii_lowercase, string.ascii_letters])
        return MARK.join("".join(chance.choices(letters, k=chance.randint(1, 8))) for __ in range(2))

    def phrase(__):
        return "".join(word() + sign for sign in chance.sample(" '@/:#?&=,;!$%([{", 4)) + word()

    return [re.sub("<any>", phrase, re.sub("hunter2", word, text)) for text in CORPUS[form]["hidden"]]


def outputs(awk, texts, reader):
    script = f"{follow_up_script(awk.parent)}kr_pod_log() {{ :; }}\n"
    for number, text in enumerate(texts):
        file = awk.parent / str(number)
        file.write_text(f"{text}\n")
        script += f"echo @example; {reader.replace('FILE', str(file))}; kr_stats\n"
    return list(zip(texts, probe_output(SH, script, awk).split("@example\n")[1:], strict=True))


@pytest.mark.parametrize("form", CORPUS)
def test_no_planted_secret_leaves_the_node(awk, form):
    for seed, reader in enumerate(READERS[form]):
        assert [pair for pair in outputs(awk, planted(form, seed), reader) if MARK in pair[1]] == [], reader


@pytest.mark.parametrize("form", CORPUS)
def test_harmless_texts_are_unchanged(awk, form):
    for reader in READERS[form][: 2 if form in ("toml", "json") else 1]:
        assert [(text, out) for text, out in outputs(awk, CORPUS[form]["shown"], reader) if text not in out] == []


def test_a_secret_hides_no_later_line_of_a_log(awk):
    ((__, out),) = outputs(awk, ["".join(f"{text}\nit goes on.\n" for text in planted("log"))], "kr_redact <FILE")
    assert out.count("\nit goes on.\n") == len(planted("log"))


def test_a_bootstrap_token_is_known_by_its_form(awk):
    ((__, out),) = outputs(awk, ["joins with abcdef.0123456789abcdef now"], "kr_redact <FILE")
    assert out == "joins with abcdef.blanked now\n"


def test_the_first_look_hides_the_path_of_a_server(awk):
    ((__, out),) = outputs(awk, ["clusters: [{name: k, cluster: {server: https://a/hunter2}}]"], "kr_kubeconfig FILE")
    assert '"https://a/blanked"' in out


def test_the_runtime_configuration_of_a_real_node_can_be_copied(awk):
    texts = [captured(profile, "healthy").node("w1").runtime.config.content for profile in PROFILES]
    assert [text for text, out in outputs(awk, texts, "kr_runtime_file FILE") if text not in out] == []


def test_each_known_failure_is_still_recognised(awk):
    ((text, out),) = outputs(awk, ["\n".join(rule.sample for rule in rules())], "kr_redact <FILE")
    assert list(map(match, out.splitlines())) == list(map(match, text.splitlines()))


def test_no_planted_secret_is_in_the_evidence(shell, tmp_path, monkeypatch):
    (tmp_path / "journal").write_text("\n".join([*planted("log"), *CORPUS["log"]["shown"]]))
    tool(tmp_path / "bin", "systemctl", "")
    monkeypatch.setenv("PATH", str(tool(tmp_path / "bin", "journalctl", f"cat {tmp_path}/journal")), prepend=":")
    values = step(shell, tmp_path, "evidence.sh", bytes="100000", units="kubelet").values
    for name in ("kernel", "kubelet"):
        log = gzip.decompress(base64.b64decode(values[name])).decode()
        assert MARK not in log
        assert log.splitlines()[-1] == CORPUS["log"]["shown"][-1]


def test_the_evidence_has_no_rest_of_a_line_that_its_limit_has_cut(shell, tmp_path, monkeypatch):
    line = f'E0101 00:00:00.000000 7 a.go:1] "Probe failed" output="{"sunshine " * 500}"\n'
    (tmp_path / "journal").write_text(line * 20)
    tool(tmp_path / "bin", "systemctl", "")
    monkeypatch.setenv("PATH", str(tool(tmp_path / "bin", "journalctl", f"cat {tmp_path}/journal")), prepend=":")
    values = step(shell, tmp_path, "evidence.sh", bytes="20000", units="kubelet").values
    log = gzip.decompress(base64.b64decode(values["kubelet"])).decode()
    assert "sunshine" not in log
    assert "Probe failed" in log


@pytest.mark.parametrize("form", sorted(CORPUS.keys() - {"log", "foreign"}))
def test_no_planted_secret_is_in_a_report(tmp_path, form):
    cluster = captured("current", "healthy")
    script = f'{follow_up_script(tmp_path)}KR_COMPONENT=kubelet; kr_val now "{int(cluster.now.timestamp())}"\n'
    for number, text in enumerate(planted(form, 9)):
        (tmp_path / f"{number}.bak").write_text("kind: Earlier\n")
        (tmp_path / f"{number}").write_text(f"{text}\n")
        script += f"kr_config {form} {tmp_path}/{number}\n"
        script += f"kr_val time '{int(cluster.now.timestamp())} {tmp_path}/{number}'\n"
    node = replace(
        cluster.node("w1"), history=history.parse(probe_section(SH, f"{script}kr_out sums sha256sum $KR_SUMMED"))
    )
    cluster = replace(cluster, nodes=(node,))
    diagnosis = Diagnosis((Finding("kubelet.down", "w1", "critical", "the kubelet is not running"),), (), (), ())
    saved = Path(report.save(tmp_path, diagnosis, cluster, would=0, done=(), run_id="r")).read_text()
    page, terminal = page_of(diagnosis, cluster, run_id="r"), as_text(diagnosis, cluster, show="diagnosis", full=True)
    for text in (saved, as_html(page), terminal, json.dumps(to_plain(node))):
        assert "blanked" in text
        assert MARK not in text
    assert MARK not in as_markdown(page)


@pytest.mark.parametrize("args", [{"server": "https://m1/blanked"}, {"content": 'password = "blanked"'}])
def test_no_step_is_planned_that_would_write_a_placeholder(args):
    with pytest.raises(Refuse, match="manually: restore a file"):
        Planned("restore a file", args)
