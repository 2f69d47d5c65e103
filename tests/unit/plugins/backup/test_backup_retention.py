"""What is kept of the backups of a cluster, when one is added after the other."""

from __future__ import annotations

import random
from datetime import timedelta

import pytest
from builders.backups import INDEX

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.retention import before_losses, outdated
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Proof, Receipt

GOOD = Proof(uid="u1", own=40)


def after(proofs, days=7, weeks=4, hours=24):
    """The numbers of those that are left."""
    kept = []
    for number, proof in enumerate(proofs):
        kept.append(Receipt(str(number), INDEX.made + timedelta(hours=number * hours), 1, proof, fingerprints=("a",)))
        gone = outdated(kept, kept[-1], days, weeks)
        kept = [each for each in kept if each not in gone]
    return [int(each.name) for each in kept]


def test_the_last_of_each_day_and_of_each_week():
    assert after([GOOD] * 60) == [44, 51, *range(53, 60)]  # the first one is of a Friday


def test_nothing_to_keep_still_keeps_the_last_proven_one():
    assert after([GOOD] * 5 + [Proof(("no",))] * 30, 0, 0) == [4, 32, 33, 34]


def test_an_unproven_one_removes_no_proven_one_even_with_a_shorter_retention():
    proofs = [GOOD] * 5 + [Proof(("no",))]
    stored = [Receipt(str(n), INDEX.made + timedelta(days=n), 1, p, fingerprints=("a",)) for n, p in enumerate(proofs)]
    assert outdated(stored, stored[-1], 0, 0) == []


def test_a_site_whose_backups_cannot_be_proven_keeps_its_history():
    unproven = Proof(("secrets are in another etcd",), revision=5, uid="u1", own=40)
    assert after([GOOD] + [unproven] * 59) == [0, 44, 51, *range(53, 60)]


def test_one_from_just_before_a_change_outlasts_the_one_after_it():
    assert after([GOOD] * 3, hours=1) == [0, 1, 2]


@pytest.mark.parametrize("later", [Proof(uid="u1", own=3), Proof(uid="new", own=40)], ids=["emptied", "created anew"])
def test_backups_of_an_emptied_cluster_push_out_no_good_one(later):
    good = after([GOOD] * 30)
    assert after([GOOD] * 30 + [later] * 300)[: len(good)] == good
    receipts = [
        Receipt(str(n), INDEX.made + timedelta(days=n), 1, proof) for n, proof in enumerate((GOOD, GOOD, later))
    ]
    assert [each.name for each in before_losses(receipts)] == ["1"]


def test_one_without_a_receipt_is_never_removed():
    assert after([None, *[GOOD] * 99], 1, 0) == [0, 99]


def test_whatever_comes_the_newest_proven_one_stays():
    chance = random.Random(58)
    for _ in range(100):
        proofs = [
            chance.choice((GOOD, Proof(("no",)), Proof(uid="u1", own=chance.randrange(90)), None)) for _ in range(30)
        ]
        proven = [number for number, proof in enumerate(proofs) if proof and not proof.problems]
        assert proven[-1] in after(proofs, chance.randrange(3), chance.randrange(3), chance.randrange(1, 99))


def test_a_master_that_was_down_or_replaced_does_not_stop_the_removals():
    kept = []
    for day, machines in enumerate(["abc"] * 5 + ["ab"] * 5 + ["abd"] * 5):
        kept.append(Receipt(str(day), INDEX.made + timedelta(days=day), 1, GOOD, fingerprints=tuple(machines)))
    assert [each.name for each in kept if each not in outdated(kept, kept[-1], 2, 0)] == ["4", "9", "13", "14"]


@pytest.mark.parametrize("revision", [499, 1_000_000_500], ids=["rolled back", "restored"])
def test_the_last_backup_before_a_return_to_older_data_stays(revision):
    assert after([Proof(revision=500)] * 3 + [Proof(revision=revision)] * 3, 1, 0) == [2, 5]


@pytest.mark.parametrize("seed", range(30))
def test_any_history_of_a_cluster_and_its_copies_in_one_location(seed):
    chance, now = random.Random(seed), INDEX.made
    sites = {site: {f"{host}{n}": f"{site}{n}" for n in range(3)} for site, host in zip("PCD", "mmd", strict=True)}
    kept, makers, last, removed = [], {}, {}, 0
    for number in range(150):
        site, now = chance.choice("PPCD"), now + timedelta(seconds=chance.choice((1, 3600, 86400, 900000)))
        if chance.random() < 0.05:  # a master is replaced
            sites[site][chance.choice(list(sites[site]))] = f"{site}-{number}"
        hosts = tuple(sorted(chance.sample(list(sites[site]), chance.choice((3, 3, 3, 2, 1)))))
        prints = tuple(sites[site][host] for host in hosts) if chance.random() > 0.1 else ()  # none: made by 1.1.0
        odd = (Proof(("no",)), Proof(uid="u1", own=3), Proof(uid="u2"), Proof(uid="u1", own=40, revision=7), None)
        proof = chance.choice((*[GOOD] * 20, *odd))
        new = Receipt(str(number), now, 1, proof, hosts, fingerprints=prints)
        makers[new.name] = site
        if new.is_proven:
            last[site, hosts] = new
        gone = outdated([*kept, new], new, chance.randrange(8), chance.randrange(5))
        kept, removed = [each for each in (*kept, new) if each not in gone], removed + len(gone)
        assert all(makers[each.name] == site and each.fingerprints and each.proof for each in gone)
        assert all(each in kept for each in (new, *last.values()))
    assert removed > 10


@pytest.mark.parametrize("behind", [timedelta(hours=30), timedelta(days=9000)])
def test_after_the_clock_went_back_the_latest_backups_stay(behind):
    kept = []
    for number in range(34):
        made = INDEX.made + timedelta(days=number) - (behind if number >= 30 else timedelta())
        new = Receipt(str(number), made, 1, Proof(uid="u1", own=40, revision=number), fingerprints=("a",))
        kept = sorted([*kept, new], key=lambda each: each.made)
        gone = outdated(kept, new, 7, 4)
        kept = [each for each in kept if each not in gone]
    assert {"30", "31", "32", "33"} <= {each.name for each in kept}
