"""A run reads its backup no more often than its proofs need, and no repair begins with a damaged one."""

from __future__ import annotations

from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.errors import AnsibleActionFail
from builders.backups import INDEX, Key, stored
from builders.captured import captured, changed
from builders.snapshots import snapshot_of
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import evaluate
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import backup_read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads.read import READS, Scope
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._backup.directory import Directory
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.backups import authorities
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import BACKUP, Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption import encryption
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.restore import whole_backup
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import diagnosis
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import unreachable
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.cipher import Keys
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.wire import coded

HEALTHY = captured("current", "healthy")
MASTERS = ("m1", "m2", "m3")
GROUPS = {"masters": list(MASTERS), "workers": ["w1"]}
RESTORE = f"backup.restore={INDEX.stamp}"
POD = (
    b"/registry/pods/shop/db-0",
    b"k8s\0" + coded(2, coded(1, coded(1, b"db-0") + coded(3, b"shop") + coded(5, b"u"))),
)
# Far more than the buffers between the archive and its index hold.
BALLAST = [(b"/registry/secrets/shop/%d" % number, b"x" * 1_000_000) for number in range(12)]

NO_FORWARDING = changed(HEALTHY, "w1", "host", ip_forward=False)


def blank():
    masters = (replace(unreachable(n.name, n.groups, "no kubelet", n.seen_at), is_bare=True) for n in HEALTHY.masters)
    return replace(HEALTHY, nodes=(*masters, HEALTHY.node("w1")))


def without_data():
    lost = {"status": None, "linearizable": None, "listening": False, "members": (), "data_there": False}
    lost |= {"wal_files": 0, "db_size": 0, "db_used": -1, "db_revision": 0, "snapshots": ()}
    cluster = HEALTHY
    for name in MASTERS:
        cluster = changed(cluster, name, "etcd", **lost)
    return cluster


class Run:
    """A run with a real archive, which only makes the reads that concern the backup."""

    def __init__(self, folder, monkeypatch, snapshot):
        place, key = Directory(str(folder / "backups")), Key(folder / "key")
        machines = (*INDEX.machines, *(Machine(name, hostname=name, node_name=name) for name in MASTERS[1:]))
        index = replace(INDEX, cluster=authorities(HEALTHY).pop(), machines=machines)
        self.archive = Path(place.location, stored(place, key, index, snapshot))
        self.settings = {"kuberevive_backup": str(self.archive), "kuberevive_backup_key": key.path}
        self.work, self.warnings, self.shares = Work(lambda *_: ""), [], []
        self.work.store, self.work._vars = RunStore(folder / "run"), {"groups": GROUPS}
        monkeypatch.setattr(RunStore, "of_this_run", lambda: self.work.store)
        monkeypatch.setattr(diagnosis, "datetime", SimpleNamespace(now=lambda zone: HEALTHY.now))
        monkeypatch.setattr(backup_read, "Display", lambda: SimpleNamespace(warning=self.warnings.append))
        fields = ("backup", "placed", "verified_backup")
        monkeypatch.setattr(evaluate, "READS", [read for read in READS if read.field in fields])
        reading = Directory.reading

        @contextmanager
        def counted(directory, name):
            with reading(directory, name) as file:
                yield file
                if name == self.archive.name:
                    self.shares.append(file.tell() / self.archive.stat().st_size)

        monkeypatch.setattr(Directory, "reading", counted)

    @property
    def readings(self):
        """How often more than the beginning of the archive was read."""
        return sum(share > 0.5 for share in self.shares)

    def judge(self, cluster, purpose, *allow, **scope):
        for node in cluster.nodes:
            self.work.store.put_node(node)
        settings = {**self.settings, "kuberevive_allow": list(allow)}
        return evaluate.evaluate(self.work, Scope(purpose, GROUPS, settings, **scope))

    def alter(self, at=-1):
        data = bytearray(self.archive.read_bytes())
        data[at] ^= 1
        self.archive.write_bytes(data)


@pytest.fixture
def run(tmp_path, monkeypatch):
    return Run(tmp_path, monkeypatch, snapshot_of(POD, *BALLAST))


@pytest.mark.parametrize(
    ("cluster", "purpose"), [(HEALTHY, "diagnosis"), (NO_FORWARDING, "diagnosis"), (HEALTHY, "plan")]
)
def test_without_a_repair_only_the_index_is_read(run, cluster, purpose):
    _, known = run.judge(cluster, purpose)
    assert (known.backup.name, known.verified_backup, len(run.shares), run.readings) == (run.archive.name, "", 1, 0)


def test_the_first_repair_verifies_the_backup_for_the_whole_run(run):
    assert run.judge(NO_FORWARDING, "plan")[1].verified_backup == run.archive.name
    run.judge(NO_FORWARDING, "nothing", phases=["host"])
    assert run.readings == 1


@pytest.mark.parametrize("purpose", ["plan", "module"])
@pytest.mark.parametrize(("cluster", "allow"), [(NO_FORWARDING, ()), (blank(), ()), (blank(), (RESTORE,))])
def test_no_repair_and_no_question_follows_if_the_last_byte_is_altered(run, purpose, cluster, allow):
    run.alter()
    with pytest.raises(AnsibleActionFail, match="was altered"):
        run.judge(cluster, purpose, *allow)


def test_a_later_phase_goes_on_without_a_damaged_backup_and_its_keys(run):
    run.alter(at=6_000_000)
    own, saved = (encryption.Candidate(host, "/keys.yml", True) for host in ("m1", BACKUP))
    run.work.store.put_fact("encryption", encryption.EncryptionProof(HEALTHY.now, candidates=(own, saved)))
    _, known = run.judge(NO_FORWARDING, "nothing", phases=["host"])
    assert (known.backup, known.encryption.candidates, len(run.warnings)) == (None, (own,), 1)
    assert "was altered" in known.encryption.unread[0]


@pytest.mark.parametrize("has_receipt", [True, False])
def test_a_diagnosis_still_notices_an_archive_that_is_cut_off(run, has_receipt):
    run.archive.write_bytes(run.archive.read_bytes()[:-1])
    if not has_receipt:
        next(run.archive.parent.glob("*.json")).unlink()
    assert run.judge(HEALTHY, "diagnosis")[1].backup is None
    assert "is cut off" in run.warnings[0]
    with pytest.raises(AnsibleActionFail, match="is cut off"):
        run.judge(HEALTHY, "plan")


@pytest.mark.parametrize("allow", [(), (RESTORE,)], ids=["asked", "allowed"])
@pytest.mark.parametrize("cluster", [without_data(), blank()], ids=["without data", "blank"])
def test_a_diagnosis_only_offers_to_restore_a_backup_that_is_whole(run, cluster, allow):
    run.alter()
    found, known = run.judge(cluster, "diagnosis", *allow)
    assert not any(RESTORE in planned.consent for planned in (*found.refusals, *found.steps))
    assert (known.backup, "was altered" in run.warnings[0]) == (None, True)


def test_a_run_that_needs_a_backup_stops_at_a_damaged_one_although_its_plan_is_empty(run):
    run.settings["kuberevive_backup_needed"] = True
    run.alter()
    with pytest.raises(AnsibleActionFail, match="was altered"):
        run.judge(HEALTHY, "plan")


def test_a_named_archive_is_verified_and_used_if_its_receipt_cannot_be_read(run, monkeypatch):
    opening = Path.open

    def denied(path, *args, **options):
        if path.suffix == ".json":
            raise PermissionError(13, "Permission denied", str(path))
        return opening(path, *args, **options)

    monkeypatch.setattr(Path, "open", denied)
    assert run.judge(HEALTHY, "plan")[1].verified_backup == run.archive.name


@pytest.mark.parametrize("is_rebuilt", [True, False])
def test_one_reading_verifies_the_backup_and_finds_its_pods(run, is_rebuilt):
    if is_rebuilt:
        found, known = run.judge(blank(), "plan", RESTORE)
        assert ({step.kind for step in found.steps} >= {"node_rebuild"}, known.placed) == (True, {})
        assert known.verified_backup
    found, known = run.judge(without_data(), "nothing", RESTORE, phases=["etcd"])
    assert "etcd_quorum_restore" in {step.kind for step in found.steps}
    assert [pod.name for pod in known.placed["m1", run.archive.name].pods.values()] == ["shop/db-0"]
    assert (known.verified_backup, run.readings) == (run.archive.name, 1)


def test_pods_that_cannot_be_decrypted_before_the_rebuild_are_read_again(run, monkeypatch):
    with monkeypatch.context() as before:
        before.setattr(Keys, "open", lambda *_: SimpleNamespace(plain=b"k8s:enc:kms:v2:vault:"))
        assert run.judge(blank(), "plan", RESTORE)[1].verified_backup
    _, known = run.judge(without_data(), "nothing", RESTORE, phases=["etcd"])
    assert (list(known.placed["m1", run.archive.name].pods), run.readings) == (["u"], 2)


def test_a_snapshot_that_is_no_database_is_verified_all_the_same(tmp_path, monkeypatch):
    run = Run(tmp_path, monkeypatch, b"x" * 12_000_000)
    run.alter()
    with pytest.raises(AnsibleActionFail, match="was altered"):
        run.judge(blank(), "plan", RESTORE)


def test_a_preview_does_not_search_the_snapshot_for_machines_that_it_does_not_rebuild(run, monkeypatch):
    monkeypatch.setattr(whole_backup, "placement", lambda *_: pytest.fail("the snapshot was searched"))
    assert run.judge(blank(), "plan", RESTORE, check_mode=True)[1].verified_backup
