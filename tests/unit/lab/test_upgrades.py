"""The lab's upgrade, its cuts, and how the series judges their end."""

from __future__ import annotations

import csv
import shutil
import struct
from contextlib import closing
from pathlib import Path

import pytest

from kr_lab import cut_state, faults, upgrade
from kr_lab.etcd_file import bucket
from kr_lab.held import held_lines
from kr_lab.host import LabError
from kr_lab.upgrade import Line, Upgrade, is_meant
from kr_lab.workload import fingerprint
from scenarios import recovery, upgrade_watched, upgrades
from scenarios.runs import Run
from scenarios.story import Story
from scenarios.upgrade_verdict import next_command, one_version, summary
from scenarios.upgrades import End, Operator, row_of, totals

from .test_state import lab

PROGRAMS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubeadm-config")
OLD = {**dict.fromkeys(PROGRAMS, "1.33.4"), "etcd": "3.5.21", "coredns": "1.12.0"}
NEW = {**dict.fromkeys(PROGRAMS, "1.34.3"), "etcd": "3.6.16", "coredns": "1.12.1"}
LINES = [Line("m1", "Waiting for etcd"), Line("m1", "Moving"), Line("m2", "Waiting"), Line("m1", "Waiting again")]
WELL = End("1.34.3", "", pods_start=True, is_data_kept=True, are_secrets_kept=True)
DEAD = End("", "etcd=none", pods_start=False, is_data_kept=None, are_secrets_kept=None)
BY_HAND = """\
Next step: Solve problem 1 by hand: finish the upgrade. Then run Kuberevive again. Begin
  on m1 with:
     kubeadm upgrade apply \\
       v1.34.3

Problems, root causes first:
     not a command
"""


def run(rc=2, text="", refused=(), **report):
    questions = [{"consent": question} if isinstance(question, str) else question for question in refused]
    return Run(rc, text, Path("log"), {"refused": questions, "done": [], "findings": [], **report})


@pytest.mark.needs("root")
def test_a_held_program_does_nothing_behind_its_line(tmp_path):
    script = 'for n in 1 2 2 3; do echo "line $n"; echo $n >>"$0"; done'
    done = tmp_path / "done"
    done.touch()
    seen = [(text, done.read_text().split()) for text in held_lines([], ["sh", "-c", script, str(done)])]
    assert seen == [("line 1\n", []), ("line 2\n", ["1"]), ("line 2\n", ["1", "2"]), ("line 3\n", ["1", "2", "2"])]


@pytest.mark.needs("root")
def test_a_program_that_is_left_at_a_line_is_killed_there(tmp_path):
    with closing(held_lines([], ["sh", "-c", 'trap "" PIPE; echo a; touch "$0"', str(tmp_path / "late")])) as lines:
        assert next(lines) == "a\n"
    assert not (tmp_path / "late").exists()


@pytest.mark.needs("root")
def test_a_failure_of_the_program_is_quoted():
    with pytest.raises(LabError, match=r"(?s)rc 3.*\nno quorum"):
        list(held_lines([], ["sh", "-c", "echo a; echo no quorum >&2; exit 3"]))


@pytest.mark.parametrize(
    ("node", "wanted", "places"),
    [
        ("m1", "Waiting", [0]),
        ("m1", "Waiting#2", [3]),
        ("m2", "Waiting", [2]),
        ("m2", "Waiting#2", []),
        ("m1", "x", []),
    ],
)
def test_a_line_is_named_by_its_node_its_words_and_its_occurrence(node, wanted, places):
    assert [at for at in range(len(LINES)) if is_meant(LINES[: at + 1], node, wanted)] == places


@pytest.fixture
def events(monkeypatch):
    """What an upgrade that prints LINES does."""
    seen = []

    def progress(*_):
        try:
            for line in LINES:
                seen.append(line.text)
                yield line
        finally:
            seen.append("kubeadm ended")

    monkeypatch.setattr(upgrade, "progress", progress)
    monkeypatch.setattr(upgrade_watched, "progress", progress)
    monkeypatch.setattr(upgrade, "cut", lambda _, nodes: seen.append(f"{len(nodes)} nodes cut"))
    return seen


def test_the_power_is_cut_while_kubeadm_is_held(events):
    upgrade.play(lab(), Upgrade(cut_at="Moving"))
    assert events == ["Waiting for etcd", "Moving", "4 nodes cut", "kubeadm ended"]


def test_a_kill_leaves_the_power_on(events):
    upgrade.play(lab(), Upgrade(kill_at="Moving"))
    assert events == ["Waiting for etcd", "Moving", "kubeadm ended"]


@pytest.mark.usefixtures("events")
@pytest.mark.parametrize(
    ("wanted", "message"),
    [
        (Upgrade(cut_at="Moved"), "has printed no line 'Moved'"),
        (Upgrade(cut_at="Moving", node="m4"), "has no node 'm4'"),
        (Upgrade(cut_at="Moving", kill_at="Moving"), "stops only once"),
    ],
)
def test_a_stop_that_cannot_happen_is_an_error(wanted, message):
    with pytest.raises(LabError, match=message):
        upgrade.play(lab(), wanted)


@pytest.mark.parametrize(
    ("step", "message"),
    [("package: kubelet", "PROGRAM of PROFILE"), ("upgrade: {cut: x}", "cut_at"), ("upgrade: v1.34", "a mapping")],
)
def test_a_wrong_step_of_a_fault_is_named(tmp_path, step, message):
    path = tmp_path / "upgrade.x.yml"
    path.write_text(f"says: x\nnodes: [m1]\nsteps: [{{{step}}}]\n")
    with pytest.raises(LabError, match=message):
        faults.read_fault(path)


def test_the_product_looks_while_kubeadm_is_held_and_all_that_it_finds_is_reported(events, monkeypatch):
    def play(_, playbook, __):
        events.append(playbook)
        return run(0, findings=[{"code": "etcd.down", "host": "m1"}] if playbook == "diagnose" else [])

    monkeypatch.setattr(upgrade_watched, "play", play)
    monkeypatch.setattr(upgrade_watched, "load", lab)
    said = upgrade_watched.watch_upgrade(Story("x", "", "v1.33"), held=[("m1", "Moving"), ("m3", "Moving")])
    assert events[1:5] == ["Moving", "diagnose", "recover-power-loss", "Waiting"]
    assert said == ["kubeadm on m3 printed no 'Moving'", "log: found etcd.down on m1"]


def test_states_differ_by_what_kubeadm_writes_and_by_nothing_else(tmp_path):
    manifests, kubelet = tmp_path / "etc/kubernetes/manifests", tmp_path / "var/lib/kubelet"
    for folder in (manifests, kubelet):
        folder.mkdir(parents=True)
    for path in (manifests / "etcd.yaml", manifests / "kube-scheduler.yaml", kubelet / "config.yaml"):
        path.write_text("old")
    before = cut_state.file_state(tmp_path)
    (kubelet / "cpu_manager_state").write_text("new")
    (kubelet / "config.yaml").write_text("old")
    assert cut_state.digest(cut_state.file_state(tmp_path)) == cut_state.digest(before)
    (manifests / "etcd.yaml").write_text("")
    (manifests / "kube-scheduler.yaml").unlink()
    (kubelet / "config.yaml").write_text("new")
    (kubelet / "kubeadm-flags.env").write_text("new")
    after = cut_state.file_state(tmp_path)
    assert cut_state.digest(after) != cut_state.digest(before)
    assert cut_state.differences(before, after) == [
        "0/etc/kubernetes/manifests/etcd.yaml",
        "-/etc/kubernetes/manifests/kube-scheduler.yaml",
        "~/var/lib/kubelet/config.yaml",
        "+/var/lib/kubelet/kubeadm-flags.env",
    ]


def test_a_deployment_is_the_same_although_a_newer_api_server_omits_an_empty_field():
    def shown(**metadata):
        return fingerprint(
            {"kind": "Deployment", "metadata": {"uid": "1"}, "spec": {"template": {"metadata": metadata}}}
        )

    assert shown(creationTimestamp=None, labels={"app": "web"}) == shown(labels={"app": "web"})
    assert shown(labels={"app": "web"}) != shown(labels={"app": "other"})


def test_a_bucket_is_read_as_of_the_last_transaction():
    def leaf(key, value):
        return struct.pack("<QHHI4I", 0, 2, 1, 0, 0, 16, len(key), len(value)) + key + value

    def root(version):
        return leaf(b"cluster", bytes(16) + leaf(b"clusterVersion", version))

    def meta(page, transaction):
        return struct.pack("<16x8xI4xQ24xQ", 256, page, transaction)

    for first, wanted in ((7, b"3.6.0"), (9, b"3.5.0")):
        database = b"".join(
            page.ljust(256, b"\0") for page in (meta(2, first), meta(3, 8), root(b"3.5.0"), root(b"3.6.0"))
        )
        assert bucket(database, "cluster") == {b"clusterVersion": wanted}
        assert bucket(database, "meta") == {}


@pytest.mark.parametrize(
    ("parts", "version"),
    [
        (OLD, "1.33.4"),
        (NEW, "1.34.3"),
        ({**NEW, "kubelet": "1.33.4"}, "1.34.3"),
        ({**OLD, "kubelet": "1.34.3"}, ""),
        ({**NEW, "kubelet": "none"}, ""),
        ({name: version for name, version in NEW.items() if name != "coredns"}, ""),
    ],
)
def test_a_kubelet_may_be_older_but_nothing_may_be_missing(parts, version):
    assert one_version(list(parts.items()), OLD, NEW) == version


@pytest.mark.parametrize("name", sorted(set(NEW) - {"kubelet"}))
def test_one_part_of_the_other_version_on_one_node_is_a_mixed_cluster(name):
    assert not one_version([*NEW.items(), (name, OLD[name])], OLD, NEW)
    assert not one_version([*OLD.items(), (name, NEW[name])], OLD, NEW)
    assert f"{name}={OLD[name]}/{NEW[name]}" in summary([*NEW.items(), (name, OLD[name])])


def test_the_operator_finishes_if_that_is_offered_and_never_goes_back_afterwards():
    operator = Operator()
    back = ("upgrade.go_back", "etcd.snapshot_restore=m1:/x etcd.snapshot_damaged", "backup.restore=1")
    offers = run(refused=[*back, "upgrade.finish", "pki.other", "etcd.start_empty"])
    assert operator.answers(offers) == ("upgrade.finish", "pki.other")
    assert operator.answers(run(refused=back)) == ()


def test_the_operator_also_finishes_if_that_is_only_another_choice():
    question = {"consent": "upgrade.go_back", "choices": [{"consent": "upgrade.finish"}, {"consent": ""}]}
    assert Operator().answers(run(refused=[question])) == ("upgrade.finish",)


def test_the_operator_goes_back_if_nothing_else_is_offered_but_never_empties_etcd():
    assert Operator().answers(run(refused=["upgrade.go_back", "etcd.start_empty"])) == ("upgrade.go_back",)


@pytest.mark.parametrize(("asked", "runs"), [("upgrade.finish", 2), ("backup.remove", 1)])
def test_only_the_offer_to_finish_is_taken_after_a_successful_run(monkeypatch, asked, runs):
    monkeypatch.setattr(recovery, "play", lambda *_: run(0, refused=[asked], could_not_tell=[]))
    made, _ = recovery.repaired(Story("x", "", "v1.33"), even_if_healthy="upgrade.finish")
    assert len(made) == runs


@pytest.mark.parametrize(
    ("last", "command"),
    [
        (run(2, BY_HAND), "kubeadm upgrade apply v1.34.3"),
        (run(0, BY_HAND), ""),
        (run(2, "Next step: Solve problem 1 by hand.\n\n     a quoted log\n"), ""),
        (run(2, "Next step: Run the planned repairs:\n     kuberevive recover\n", ["pki.other"]), ""),
        (run(2, "Next step: Wait, and look again:\n     kuberevive diagnose\n"), ""),
        (run(2, "Next step: For choice A:\n     kuberevive recover\n", ["pki.other"]), "kuberevive recover"),
        (run(2, "", ["pki.other"]), ""),
    ],
)
def test_a_refusal_only_counts_with_a_next_command(last, command):
    assert next_command(last) == command


@pytest.mark.parametrize(
    ("runs", "end", "result", "has_passed"),
    [
        ([run(2), run(0)], WELL, "healthy", True),
        ([run(0)], End("", "etcd=3.5.21/3.6.16", True, True, True), "CALLED HEALTHY", False),
        ([run(0)], End("1.34.3", "", False, True, True), "CALLED HEALTHY", False),
        ([run(0)], End("1.34.3", "", True, False, True), "healthy", False),
        ([run(0)], End("1.34.3", "", True, True, False), "healthy", False),
        ([run(0)], End("1.34.3", "", True, True, None), "healthy", False),
        ([run(2, BY_HAND)], DEAD, "refused", True),
        ([run(2, BY_HAND)], End("", "", True, True, False), "refused", False),
        ([run(2)], WELL, "unexplained", False),
        ([], WELL, "unexplained", False),
    ],
)
def test_the_result_is_that_of_the_cluster(runs, end, result, has_passed):
    row = row_of(runs, end)
    assert (row["result"], row["passed"]) == (result, str(has_passed))


def test_only_first_tries_of_the_kept_cuts_are_counted(tmp_path, monkeypatch):
    table = Path(shutil.copy(upgrades._TABLE, tmp_path))
    with table.open(encoding="utf-8") as handle:
        assert set(row_of([], DEAD)) < set(next(csv.reader(handle)))
    monkeypatch.setattr(upgrades, "_TABLE", table)
    lost = End("1.34.3", "", True, True, False)
    for digest, runs, end in (("a", [], DEAD), ("a", [run(0)], WELL), ("b", [run(0)], lost), ("other", [run(0)], WELL)):
        upgrades.append_row(table, {"digest": digest, "lines_at_once": "1", "lines_synced": "1 2", **row_of(runs, end)})
    cuts = upgrades.Cuts("", "", 1, 0, {}, {}, [], [upgrades.Cut(1, name, [], []) for name in "abc"])
    assert totals(list(upgrades._first_tries(cuts).values())) == (
        "healthy, but the DATA IS NOT KEPT: 1 states, 3 cuts; unexplained: 1 states, 3 cuts"
    )
