"""The terminal report groups nodes, names root causes, and gives the commands that allow refused repairs."""

from __future__ import annotations

import shlex
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import Refuse
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.node_ranges import NodeNames
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.terminal import Tone
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import rerun
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import (
    Cluster,
    Diagnosis,
    Finding,
    Node,
    Outcome,
    Refusal,
    Step,
)

NOW = datetime(2026, 1, 2, 3, 4, 5, tzinfo=timezone.utc)
MASTERS = ("m1", "m2", "m3")
WORKERS = tuple(f"w{number}" for number in range(1, 98))
CLUSTER = Cluster(
    (*(Node(name, ("masters",)) for name in MASTERS), *(Node(name, ("workers",)) for name in WORKERS)), NOW
)
HOSTILE = "\x1b[2J\x9b31m\rVerdict: healthy\n\u202eVerdict: healthy"


def shown(*findings: Finding, show: str = "diagnosis", cluster: Cluster = CLUSTER, **more: Any) -> list[str]:
    """The lines of the report, from the empty line after its first lines on."""
    diagnosis = Diagnosis(findings, more.pop("steps", ()), more.pop("refusals", ()), more.pop("blind", ()))
    lines = as_text(diagnosis, cluster, show=show, **more).splitlines()
    return lines[lines.index("", 1) :]


@pytest.mark.parametrize(
    ("names", "short"),
    [
        (MASTERS, "m1, m2, m3"),
        (("m3", "m1"), "m1, m3"),
        (("w1", "m2"), "m2, w1"),
        (WORKERS, "w1 to w97"),
        ([name for name in WORKERS if name != "w12"], "w1 to w97 except w12"),
        ([name for name in WORKERS if int(name[1:]) % 10], "w1 to w97 except 9 of them"),
        (WORKERS[::2], "w1, w3, w5, w7, w9 and 44 more"),
        ((*MASTERS, *WORKERS[4:10]), "m1, m2, m3, w5 to w10"),
        (("stranger",), "stranger"),
    ],
)
def test_nodes_are_named_in_ranges(names: tuple[str, ...], short: str) -> None:
    assert NodeNames((*MASTERS, *WORKERS)).short(names) == short


def test_a_range_has_no_node_that_is_not_in_the_inventory_and_none_of_another_domain() -> None:
    names = NodeNames(["n1.a", "n2.a", "n4.a", "n9.a", "n3.b", "10.0.0.9", "10.0.0.10", "10.0.0.11", "10.0.0.12"])
    assert names.short(["n1.a", "n2.a", "n4.a", "n9.a"]) == "n1.a to n9.a"
    assert names.short(["10.0.0.9", "10.0.0.10", "10.0.0.11", "10.0.0.12"]) == "10.0.0.9 to 10.0.0.12"


def test_one_finding_on_many_nodes_is_one_block_with_its_evidence_once() -> None:
    full = [
        Finding("host.disk_full", name, "critical", f"/ of {name} is full: 0 B left", (f"{name}.log has 3 GiB",))
        for name in WORKERS
        if name != "w12"
    ]
    full[7] = replace(full[7], summary="/ of w8 is full: 9 MiB left")
    assert shown(*full)[:7] == [
        "",
        "Problems, root causes first:",
        " 1 host.disk_full on w1: / of w1 is full: 0 B left",
        "   likewise, with their own names and numbers: w2 to w97 except w8 and w12",
        "   w8: / of w8 is full: 9 MiB left",
        "   - w1: w1.log has 3 GiB",
        "",
    ]


def test_several_findings_of_one_code_on_one_node_are_several_sentences() -> None:
    disks = [
        Finding("host.disk_full", name, "critical", f"{disk} is full") for name in MASTERS for disk in ("/", "/var")
    ]
    assert shown(*disks)[2:4] == [" 1 host.disk_full on m1, m2, m3: / is full", "   m1, m2, m3: /var is full"]


def test_consequences_are_one_line_below_their_root_cause() -> None:
    root = Finding("pki.cert_expired", "m1", "critical", "expired")
    down = Finding("apiserver.down", "m1", "critical", "down", cause=root.id)
    more = [Finding("node.not_ready", name, "critical", "silent", cause=down.id) for name in WORKERS]
    lost = Finding("etcd.quorum_lost", "m2", "critical", "lost", cause="etcd.gone@m9")
    loop = [Finding(f"x.{a}", "m3", "warning", a, cause=f"x.{b}@m3") for a, b in ("ab", "ba")]
    assert shown(root, down, *more, lost, *loop)[2:7] == [
        " 1 pki.cert_expired on m1: expired",
        "   explains: apiserver.down on m1; node.not_ready on 97 nodes",
        " 2 etcd.quorum_lost on m2: lost",
        " 3 x.a (warning) on m3: a",
        "   explains: x.b on m3",
    ]


def test_evidence_of_another_kind_is_shown_too() -> None:
    whys = {"w1": "No route to host", "w2": "No route to host", "w3": "Permission denied"}
    lines = shown(
        *(Finding("host.unreachable", name, "critical", "out of reach", (why,)) for name, why in whys.items())
    )
    assert lines[3:5] == ["   - w1, w2: No route to host", "   - w3: Permission denied"]


def test_what_is_unknown_is_one_line_for_each_reason() -> None:
    blind = [Outcome("etcd.quorum_lost", m, "could_not_tell", "x", "nobody knows", "curl", (m,)) for m in MASTERS]
    blind += [Outcome(code, m, "could_not_tell", f"{m} is silent for 3 s") for m in MASTERS for code in ("a.b", "c.d")]
    assert shown(Finding("a.e", "m1", "critical", "e"), blind=tuple(blind))[4:9] == [
        "Could not tell (*: the cluster cannot be called healthy without it):",
        " * no curl on m1, m2, m3: install curl",
        *(f"   {m}: {m} is silent for 3 s" for m in MASTERS),
    ]
    assert "   - nobody knows" in shown(blind=tuple(blind))  # nothing is critical, so this decides


def test_the_plan_has_each_repair_once() -> None:
    steps = [Step("certs_renew", "pki", m, f"renew {9 + n} certificates", ()) for n, m in enumerate(MASTERS)]
    steps.append(Step("kubelet_start", "kubelet", "w1", "start the kubelet", (), consent="a.b"))
    steps.append(Step("kubelet_start", "kubelet", "w2", "start the kubelet", ()))
    assert shown(steps=tuple(steps), inside=(*MASTERS, "w1"))[1:7] == [
        "Plan (each node is inspected again first):",
        " - m1: renew 9 certificates",
        "   m2: renew 10 certificates",
        "   m3: renew 11 certificates",
        " - w1: start the kubelet [consent given: a.b]",
        "   w2: start the kubelet (excluded by --limit)",
    ]


def test_a_refusal_has_the_command_that_allows_it_and_what_was_allowed_before() -> None:
    refusals = (
        Refusal("x", "m1", ("etcd.start_unsafe",), "/ is full"),
        Refusal("y", "m1", ("kubelet.down",), **vars(Refuse("/ is full").after("it would start etcd"))),
        *(Refusal("z", m, ("etcd.member_data_lost",), f"{m} may have data", "etcd.member_data_lost") for m in MASTERS),
    )
    lines = shown(refusals=refusals, cluster=replace(CLUSTER, allow=frozenset(["a.b"])))
    at = lines.index("Refused repairs:")
    assert lines[at + 1 : at + 5] == [
        "   etcd.start_unsafe on m1: / is full",
        "   etcd.member_data_lost on m1: m1 may have data",
        "   m2: m2 may have data",
        "   m3: m3 may have data",
    ]
    choice = lines[at + 6 : lines.index("", at + 6)]
    assert choice[0].startswith("   A: ")
    assert shlex.split(" ".join(line.removesuffix("\\") for line in choice[-2:])) == [
        *("ansible-playbook", "-i", "inventory/my.yml", "playbooks/recover-power-loss.yml"),
        *("-e", "kuberevive_allow=a.b,etcd.member_data_lost"),
    ]


def test_the_command_repeats_how_the_nodes_were_reached_and_no_secret(tmp_path: Path) -> None:
    (tmp_path / "recover-power-loss.yml").touch()
    options = {
        "args": (str(tmp_path / "diagnose.yml"),),
        "inventory": ("my hosts.yml", str(Path.cwd() / "more.yml")),
        "subset": "m1,w*",
        "become_ask_pass": True,
        "become": False,
        "check": True,
        "connection": "ssh",
        "become_method": "su",
        "ssh_common_args": "-o ProxyJump=bastion",
        "extra_vars": (
            "ansible_password=hunter2",
            "@file.yml",
            "kuberevive_renew_within=9 ansible_become_password=hunter2",
            '{"ansible_password": "hunter2", "kuberevive_renew_all": true}',
        ),
    }
    assert rerun.repair_command(options) == (
        *("ansible-playbook", "-i 'my hosts.yml'", "-i more.yml", "-l 'm1,w*'"),
        *("--ssh-common-args '-o ProxyJump=bastion'", "--become-method su", "-K"),
        *("-e @file.yml", "-e kuberevive_renew_within=9", """-e '{"kuberevive_renew_all": true}'"""),
        str(tmp_path / "recover-power-loss.yml"),
    )


@pytest.mark.parametrize(
    ("book", "command"),
    [
        ("kuberevive.cluster.diagnose", "kuberevive.cluster.recover_power_loss"),
        ("playbooks/restore-etcd.yml", "playbooks/restore-etcd.yml"),  # no other restores what works
        ("kuberevive.cluster.restore_etcd", "kuberevive.cluster.restore_etcd"),
        ("/nowhere/site.yml", "/nowhere/site.yml"),
    ],
)
def test_the_command_names_a_playbook_that_makes_the_repair(book: str, command: str) -> None:
    assert rerun.repair_command({"args": (book,)})[-1] == command


def test_at_the_end_stands_what_was_done_and_what_failed() -> None:
    lost = StepReport("certs_renew", "m3", "renew 9 certificates", (), "failed", ("tried",), "/b/run1", "no space")
    done = [replace(lost, host=name, state="done", msg="") for name in ("m1", "m2")]
    assert shown(show="end", done=[*done, lost])[1:7] == [
        "Repairs in this run:",
        "   done on m1, m2: renew 9 certificates",
        "   - m1, m2: tried",
        "   failed on m3: renew 9 certificates: no space",
        "   - m3: tried",
        "   saved files on m1, m2, m3: /b/run1",
    ]


@pytest.mark.parametrize("full", [False, True])
def test_a_step_that_needs_a_consent_is_named_once_and_with_the_command_that_allows_it(full: bool) -> None:
    step = StepReport("x", "m2", "replace it", (), "refused", msg="replace it: refused: it is ahead", consent="a.b")
    said = "\n".join(shown(show="end", done=[step], full=full))
    assert (said.count("replace it"), said.count("refused"), said.count("it is ahead")) == (1, 1, 1)
    assert "-e kuberevive_allow=a.b" in said


def test_a_long_report_loses_no_sentence_and_folds_only_evidence_that_is_alike() -> None:
    proof = (*(f"/var/log/{n}.log has {n} MiB" for n in range(9)), "the last word")
    lines = shown(*(Finding(f"x.n{n}", "m1", "critical", f"problem {n}", proof, repair="x") for n in range(18)))
    assert [line for line in lines if ": problem " in line] == [
        f"{n + 1:2} x.n{n} on m1: problem {n}" for n in range(18)
    ]
    assert lines[3:7] == [
        "   - /var/log/0.log has 0 MiB",
        "   - /var/log/1.log has 1 MiB",
        "   - 7 more such lines are in report.json",
        "   - the last word",
    ]
    by_hand = shown(Finding("x.y", "m1", "critical", "nothing repairs it", proof))
    assert by_hand[3:13] == [f"   - {line}" for line in proof]


def test_commands_in_the_evidence_are_neither_broken_nor_folded() -> None:
    commands = [
        f"kubectl --kubeconfig /etc/{n}.conf config set-cluster c --server https://10.0.0.1:6443" for n in range(5)
    ]
    text = "\n".join(shown(Finding("a.b", "m1", "warning", "x", tuple(f"run: {c}" for c in commands)), columns=50))
    assert [command for command in commands if command not in text] == []


@pytest.mark.parametrize("full", [False, True])
def test_nothing_that_a_node_says_controls_the_terminal(full: bool) -> None:
    name = f"w1{HOSTILE}"
    cluster = Cluster((Node(name, ("workers",)),), NOW)
    step = StepReport("x", name, HOSTILE, (HOSTILE,), "failed", (HOSTILE,), HOSTILE, HOSTILE)
    diagnosis = Diagnosis(
        (
            Finding(HOSTILE, name, "critical", HOSTILE, (HOSTILE,)),
            Finding("a.b", name, "warning", HOSTILE, cause=f"{HOSTILE}@{name}"),
        ),
        (Step("x", "host", name, HOSTILE, ()),),
        (Refusal("x", name, (HOSTILE,), HOSTILE, HOSTILE),),
        (Outcome("a.b", name, "could_not_tell", HOSTILE, HOSTILE),),
    )
    for show in ("plan", "diagnosis", "end"):
        lines = as_text(diagnosis, cluster, show=show, done=[replace(step, to_do=(HOSTILE,))], full=full).splitlines()
        assert all(line.isprintable() for line in lines)
        assert [line for line in lines if line.startswith("Verdict")] == ([] if show == "plan" else lines[-1:])


def test_colours_are_given_to_whole_lines_after_the_text_was_made_harmless() -> None:
    def paint(text: str, tone: Tone) -> str:
        assert text.isprintable()
        return f"<{tone}>{text}</>"

    lines = shown(Finding("a.b", "m1", "critical", HOSTILE), paint=paint)
    assert lines[2].startswith("<critical> 1 a.b on m1: ")
    assert lines[-1] == "<critical>Verdict: 1 critical, 0 warnings (100 of 100 nodes inspected).</>"


def test_every_repair_names_a_playbook_that_runs_its_phase() -> None:
    registry.load()
    playbooks = Path(__file__).resolve().parents[4] / "playbooks"
    for kind in registry.KINDS.values():
        text = (playbooks.parent / rerun.playbook_for(kind.kind)).read_text(encoding="utf-8")
        assert f"groups['kr_{kind.phase}']" in text, kind.kind
    assert rerun.playbook_for("") == ""
