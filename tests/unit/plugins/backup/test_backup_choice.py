"""Which backup a run uses, which others it names, and how a diagnosis leads to it."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest
from builders.backups import INDEX, with_backup
from builders.captured import captured, changed

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.choice import chosen
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.errors import BackupError
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.backups import Traits, traits_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Machine, Proof, Receipt
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.host import LastBackup, Unfinished
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.backups_text import listing
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.choices import in_one_line
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.summary.next_steps import next_steps
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import unreachable

MASTERS = ("m1", "m2", "m3")
GOOD = Proof(own=100, revision=900)
LAST = LastBackup(1_700_000_000, "s3://shop/prod")
HEALTHY = captured("current", "healthy")


def on(day, machines="abc", proof=GOOD, hosts=MASTERS):
    index = replace(INDEX, made=INDEX.made + timedelta(days=day))
    return Receipt(index.name, index.made, 1, proof, hosts, fingerprints=tuple(machines))


def choice(stored, machines="", noted=None):
    traits = Traits([INDEX.cluster], MASTERS, tuple(machines), None if noted is None else on(noted).made)
    return chosen(stored, traits, "/srv")


CASES = {
    "daily": ([on(0), on(1)], "abc", None, 1, {}),
    "upgraded, then all lost": ([on(0, ""), on(1)], "", None, 1, {}),
    "drill": ([on(0), on(1, "x", hosts=("d1",))], "", None, 0, {}),
    "drill of 1.1.0": ([on(0, ""), on(1, "", hosts=("d1",))], "abc", None, 0, {}),
    "clone, one master left": ([on(0), on(1, "xyz")], "c", None, 0, {1: "a copy"}),
    "clone, workers left": ([on(0), on(1, "xyz")], "", 0, 0, {1: "a copy"}),
    "clone of 1.1.0": ([on(0, ""), on(1, "")], "abc", 0, 0, {1: "a copy"}),
    "clone of 1.1.0, all lost": ([on(0, ""), on(1, "", Proof(own=100))], "", None, 1, {0: "copied"}),
    "the nodes missed the last": ([on(0), on(1)], "", 0, 1, {}),
    "master replaced": ([on(0), on(1, "abd")], "", None, 1, {}),
    "master down": ([on(0), on(1, "ab", hosts=MASTERS[:2])], "", None, 1, {0: "files of m3"}),
    "emptied": ([on(0), on(1, proof=replace(GOOD, own=3))], "abc", 1, 1, {0: "100 objects instead of 3"}),
    "dropped": ([on(0), on(1, proof=replace(GOOD, own=55))], "abc", 1, 1, {0: "100 objects instead of 55"}),
    "dropped earlier": ([on(0), on(1), *(on(n, proof=replace(GOOD, own=85)) for n in (2, 3))], "", 3, 3, {1: "100"}),
    "a few less": ([on(0), on(1, proof=replace(GOOD, own=96))], "abc", 1, 1, {}),
    "namespace deleted": (
        [on(n, proof=replace(GOOD, own=900 - n, objects={"namespaces": 9 - n})) for n in (0, 1)],
        *("abc", 1, 1, {0: "9 namespaces instead of 8"}),
    ),
    "unproven": ([on(0), *(on(n, proof=Proof(("why",))) for n in (1, 200))], "", 0, 0, {200: "not proven (why)"}),
    "no receipt": ([on(0), on(1, "", None, ())], "", None, 0, {1: "no receipt"}),
    "no receipts": ([on(n, "", None, ()) for n in (0, 1)], "", None, 1, {}),
}


@pytest.mark.parametrize("case", CASES)
def test_the_choice_and_its_alternatives(case):
    stored, machines, noted, best, others = CASES[case]
    name, found = choice(stored, machines, noted)
    assert (name, list(found)) == (on(best).name, [on(day).name for day in others])
    assert all(words in found[on(day).name] for day, words in others.items())


def test_without_evidence_the_operator_chooses():
    with pytest.raises(BackupError, match=f"{on(1).name}.* and {on(0).name}"):
        choice([on(0), on(1, "xyz")])
    with pytest.raises(BackupError, match=r"all of other hosts, such as .* \(d1\)"):
        choice([on(0, "x", hosts=("d1",))])


@pytest.mark.parametrize(
    ("change", "shared"), [({"machine": "rebooted ns2 id"}, 3), ({"machine": "boot ns new"}, 2), ({"hardware": "2"}, 2)]
)
def test_a_fingerprint_survives_a_reboot_but_no_cloning(change, shared):
    before = changed(HEALTHY, "m1", "host", machine="boot ns id", hardware="1")
    after = changed(before, "m1", "host", **change)
    assert len(traits_of(before).fingerprints & traits_of(after).fingerprints) == shared


def test_the_list_keeps_copies_apart():
    lines = listing([on(0, ""), on(1), on(2, "xyz", Proof()), on(3)], "/srv", INDEX.made)
    assert ["never removed" in line for line in lines if line.startswith("Of m1, m2, m3")] == [True, False, False]
    assert "*" not in "".join(lines)


def lost():
    blank = (replace(unreachable(n.name, n.groups, "no kubelet", n.seen_at), is_bare=True) for n in HEALTHY.masters)
    return replace(HEALTHY, nodes=(*blank, HEALTHY.node("w1")))


@pytest.mark.parametrize("what", ["machines", "data"])
def test_the_question_names_both_backups(what):
    cluster = lost() if what == "machines" else HEALTHY
    gone = {"status": None, "linearizable": None, "listening": False, "members": (), "data_there": False}
    for name in MASTERS if what == "data" else ():
        cluster = changed(cluster, name, "etcd", **gone, wal_files=0, db_size=0, db_used=-1, db_revision=0)
    cluster = with_backup(cluster, *map(Machine, MASTERS))
    cluster = replace(cluster, backup=replace(cluster.backup, alternatives={"other.age": "is newer"}))
    (reason,) = {
        in_one_line(no, cluster) for no in diagnosed(cluster).refusals if no.consent.startswith("backup.restore=")
    }
    assert "2026-01-02 03:04 UTC" in reason
    assert "B: Look at another backup, which is newer (kuberevive_backup=/srv/backups/other.age)" in reason


def half_rebuilt():
    cluster = HEALTHY
    for name in MASTERS:
        cluster = changed(cluster, name, "host", unfinished=(Unfinished("/x", "run1", "rebuild"),))
    return cluster


def test_a_master_that_may_have_newer_data_comes_before_the_backup():
    cluster = changed(half_rebuilt(), "w1", "host", last_backup=LAST)
    nodes = (unreachable(n.name, n.groups, "timeout", n.seen_at) if n.name == "m2" else n for n in cluster.nodes)
    cluster = replace(cluster, nodes=tuple(nodes))
    first, *later = next_steps(diagnosed(cluster), cluster)
    assert ("KEYFILE" in str(first), "KEYFILE" in str(later)) == (False, True)


@pytest.mark.parametrize(("blank", "last"), [(lost, LAST), (half_rebuilt, LAST), (half_rebuilt, None)])
def test_the_next_step_for_blank_masters_is_the_restore(blank, last):
    cluster = changed(blank(), "w1", "host", last_backup=last)
    steps = next_steps(diagnosed(cluster), cluster, again=("kuberevive recover", "-i hosts.ini"))
    assert " ".join(steps[0].command) == (
        f"kuberevive restore-cluster -i hosts.ini -e kuberevive_backup={last.location if last else 'LOCATION'} "
        "-e kuberevive_backup_key=KEYFILE"
    )
    assert "kubeadm token" not in str(steps)
