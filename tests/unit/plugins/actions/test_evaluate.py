"""The loop of the follow-up reads, and that a repair called as a module plans what a recovery plans."""

from __future__ import annotations

import importlib
import tempfile
from dataclasses import replace
from datetime import timedelta
from functools import cache
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import pytest
import yaml
from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase
from builders import etcd_nodes
from builders.captured import captured, changed
from builders.evidence import FIXTURES
from builders.next_boot import lab, with_boot
from builders.situations import refusing

from ansible_collections.kuberevive.cluster.plugins.action import step
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions import evaluate, unplanned
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import encryption_read, read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.encryption import encryption as crypt
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_snapshots import Snapshot
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.salvage import Salvage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import diagnosis
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import read_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.codec import to_plain
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster, Node, Step

HEALTHY = captured("current", "healthy")
PATH = "/etc/kubernetes/pki/secrets.conf"
OF_NODES = [each.field for each in read.READS if isinstance(each, read.NodeRead)]


class Replay:
    """A run on a recorded cluster. An inspection only gives the layers, and each read what was recorded of it."""

    def __init__(self, recorded, monkeypatch, folder):
        self.recorded, self.made = recorded, []
        self.store = RunStore(Path(tempfile.mkdtemp(dir=folder)))
        hosts = recorded.hosts
        self.groups = {role: [n.name for n in hosts if role in n.groups] for role in ("masters", "workers", "etcd")}
        monkeypatch.setattr(RunStore, "of_this_run", lambda: self.store)
        monkeypatch.setattr(ActionBase, "run", lambda *__: {})
        monkeypatch.setattr(diagnosis, "datetime", SimpleNamespace(now=lambda zone: recorded.now))
        monkeypatch.setattr(unplanned, "inspect_hosts", self.inspect_hosts)
        monkeypatch.setattr(read, "in_parallel", lambda names, do: [do(name) for name in names])
        monkeypatch.setattr(evaluate, "READS", [replace(each, read=self._answer(each)) for each in read.READS])

    def _answer(self, of):
        def answer(work, known, *asked):
            self.made.append(of.field)
            self.store.put_fact("services", self.recorded.services)
            return getattr(self.recorded.node(asked[0]) if of.field in OF_NODES else self.recorded, of.field)

        return answer

    def inspect_hosts(self, action, hosts, variables, sections=LAYERS, max_age=0):
        for node in map(self.recorded.node, hosts):
            unread = [*OF_NODES, *{"boot"}.difference(sections)]
            self.store.put_node(replace(node, **dict.fromkeys(unread)))

    def recovery(self, settings, purpose="plan"):
        """Judge as the first play of a recovery does, or of repair-reboot."""
        self.inspect_hosts(None, [node.name for node in self.recorded.hosts], {}, (*LAYERS, "boot"))
        self.store.put_note("boot", self.recorded.asks_next_boot)
        return evaluate.evaluate(SimpleNamespace(variables={}), read.Scope(purpose, self.groups, settings))[0]

    def module(self, kind, options, host):
        """Return the result of the task in check mode, and the steps that it would apply."""
        self.action = action = step.ActionModule.__new__(step.ActionModule)
        action._task = SimpleNamespace(action=f"kuberevive.cluster.{kind}", args=options, check_mode=True, diff=False)
        action._task.run_once = False
        action._templar = SimpleNamespace(template=lambda value: value)
        variables = {"inventory_hostname": host, "groups": self.groups, "ansible_version": {"full": "2.19.0"}}
        variables["ansible_play_hosts_all"] = [node.name for node in self.recorded.hosts]
        return action.run(task_vars=variables | self.recorded.settings), list(self.store.effects())


def rules(key):
    return (
        crypt.Rule(("secrets",), (crypt.Provider("aescbc", (crypt.Key("key1", key),)), crypt.Provider("identity"))),
    )


def encrypted(keys, **records):
    """keys: the key of each master, or None without the flag. records: how many each key decrypts."""
    cluster = HEALTHY
    for master, key in zip(HEALTHY.masters, keys, strict=True):
        facts = key and crypt.EncryptionFacts(PATH, FileFact(PATH, "ok", 300, "600", "root:root"), rules=rules(key))
        cluster = changed(cluster, master.name, "apiserver", encryption=facts)
    files = (crypt.Candidate(f"m{n}", PATH, bool(key), rules(key or "a")) for n, key in enumerate(keys, 1))
    opened = tuple(crypt.KeyRecords("secrets", "aescbc", "key1", key, number) for key, number in records.items())
    proof = crypt.EncryptionProof(cluster.now, read_at="m1", seen=("secrets",), opened=opened, candidates=tuple(files))
    return replace(cluster, encryption=proof)


def damaged_snapshot():
    """The only member has lost its data, and the snapshot has neither a checksum nor all its pages."""
    lost = etcd_nodes.facts(1, **etcd_nodes.EMPTY, snapshots=(Snapshot("/x.db", 4096, 100, 4000),))
    found = Salvage(revision=4000, kinds={"pods": 7}, is_damaged=True, is_of_kubernetes=True, gaps=1)
    return replace(etcd_nodes.cluster(lost), salvages={("m1", "/x.db"): found})


@cache
def cases():
    """Map each kind that a recorded case plans or refuses to that case, and to the host."""
    archives = (read_archive(path).cluster for path in sorted(FIXTURES.glob("*.tar.gz")))
    found = {}
    for cluster in (
        *(damaged_snapshot(), encrypted("aab", a=40), encrypted("aab", a=40, b=3), encrypted((None, "a", "a"), a=40)),
        *(*archives, captured("current", "power-loss"), captured("current", "units"), refusing(), lab("thirteen")),
        with_boot(lab(), paths={"/usr/bin/kubelet": "missing"}, stamps={"/usr/bin/kubelet": (0, 0)}),
    ):
        planned = diagnosis.diagnosed(diagnosis.after_boot(cluster) if cluster.asks_next_boot else cluster)
        for repair in (*planned.steps, *planned.refusals):
            if repair.kind.startswith("boot_") or not cluster.asks_next_boot:
                found.setdefault(repair.kind, (cluster, repair.host))
    return found


def example(kind):
    """The options of the first task in the module's examples."""
    text = importlib.import_module(f"ansible_collections.kuberevive.cluster.plugins.modules.{kind}").EXAMPLES
    return yaml.safe_load(text)[0][f"kuberevive.cluster.{kind}"] or {}


def test_the_repairs_that_need_more_than_an_inspection_have_a_case():
    of_keys = {"encryption_config_sync", "encryption_flag", "encryption_rewrite"}
    assert {"boot_edit", "boot_restore", "etcd_quorum_restore", *of_keys} <= cases().keys()


@pytest.mark.slow
@pytest.mark.parametrize("kind", sorted(KINDS))
def test_a_module_plans_what_a_recovery_plans(kind, monkeypatch, tmp_path):
    cluster, host = cases().get(kind, (HEALTHY, "m1"))
    result, applied = Replay(cluster, monkeypatch, tmp_path).module(kind, example(kind), host)
    if kind not in cases():
        assert (result.get("failed"), applied) == (None, []), result
        return
    settings = cluster.settings | unplanned._options(KINDS[kind], example(kind))
    recovery = Replay(cluster, monkeypatch, tmp_path).recovery(settings)
    (repair,) = (each for each in (*recovery.steps, *recovery.refusals) if (each.kind, each.host) == (kind, host))
    if isinstance(repair, Step):
        assert to_plain(applied[:1]) == to_plain([repair]), result
    else:
        assert (applied, repair.reason in result["msg"], repair.consent in result["msg"]) == ([], True, True), result


def test_a_restore_as_a_module_asks_about_the_damage_of_its_snapshot(monkeypatch, tmp_path):
    run = Replay(damaged_snapshot(), monkeypatch, tmp_path)
    result, applied = run.module("etcd_quorum_restore", {"allow": ["etcd.snapshot_restore=m1:/x.db"]}, "m1")
    assert (applied, "etcd.snapshot_damaged" in result["msg"]) == ([], True)


def test_the_trial_of_a_module_has_its_consents(monkeypatch, tmp_path):
    run = Replay(HEALTHY, monkeypatch, tmp_path)
    run.module("packet_path", {"allow": ["network.open_path"]}, "w1")
    assert run.action.evaluate("trial")[1].allow == run.action.cluster_known().allow == {"network.open_path"}


def test_the_next_boot_ends_with_the_module_that_asked_about_it(monkeypatch, tmp_path):
    run = Replay(lab("thirteen"), monkeypatch, tmp_path)
    assert run.module("boot_edit", {}, cases()["boot_edit"][1])[0]["findings"]
    assert not read.Known(run.store, read.Scope("diagnosis", run.groups, {})).cluster.asks_next_boot


def test_a_healthy_cluster_only_has_its_pods_asked_and_its_workloads_listed(monkeypatch, tmp_path):
    run = Replay(HEALTHY, monkeypatch, tmp_path)
    run.store.put_note("site-checks", {})
    assert run.recovery({}, "diagnosis").unknown == diagnosis.diagnosed(HEALTHY).unknown
    assert run.made == ["asked", "applications"]


def test_each_read_has_its_own_field():
    fields = [(Node if each.field in OF_NODES else Cluster).__dataclass_fields__[each.field] for each in read.READS]
    assert len(set(fields)) == len({each.order for each in read.READS}) == len(fields)


def test_reads_go_on_until_none_is_due_and_an_item_is_read_once(monkeypatch, tmp_path):
    run, made = Replay(HEALTHY, monkeypatch, tmp_path), []

    def due(known):
        return ["fails", *(["second"] if "first" in known.cluster.found_keys else []), "first"]

    def search(work, known, items):
        made.append(items)
        return {"first": {}}

    monkeypatch.setattr(evaluate, "READS", [read.ClusterRead("found_keys", 1, "keys", due, search)])
    assert not run.recovery({}).unproven
    assert made == [["fails", "first"], ["second"]]


def test_a_read_that_never_ends_gives_could_not_tell(monkeypatch, tmp_path):
    run, numbers = Replay(HEALTHY, monkeypatch, tmp_path), count()
    endless = read.ClusterRead("found_keys", 1, "keys", lambda known: [next(numbers)], lambda *__: {}, vital="locked")
    monkeypatch.setattr(evaluate, "READS", [endless])
    assert [(each.code, each.host) for each in run.recovery({}).unproven] == [("read.found_keys", "m1")]


@pytest.mark.parametrize(
    ("purpose", "phases", "since", "is_due"),
    [
        ("plan", (), "", False),
        ("end", (), "inspection", True),
        ("end", (), "step", True),
        ("nothing", ("apiserver_encryption",), "step", True),
        ("nothing", ("kubelet",), "step", False),
        ("nothing", ("functions",), "inspection", False),
        ("trial", (), "inspection", False),
    ],
)
def test_the_encrypted_records_are_only_read_again_where_that_decides(tmp_path, purpose, phases, since, is_due):
    cluster, store = encrypted("aaa", a=40), RunStore(tmp_path)
    for node in cluster.nodes:
        store.put_node(node)
    known = read.Known(store, read.Scope(purpose, {"masters": ["m1", "m2", "m3"]}, {}, phases=phases))
    assert list(encryption_read._due(known))
    later = timedelta(seconds=-60 if since == "inspection" else 60)
    store.put_fact("encryption", replace(cluster.encryption, at=cluster.now + later))
    if since == "step":
        store.add_step(StepReport("swap_off", "m1", "", (), "done"))
    assert bool(list(encryption_read._due(replace(known)))) == is_due


def test_no_repair_begins_without_the_backup_that_was_asked_for(monkeypatch, tmp_path):
    run = Replay(HEALTHY, monkeypatch, tmp_path)
    monkeypatch.setattr(evaluate, "READS", [each for each in read.READS if each.field == "backup"])
    settings = {"kuberevive_backup_key": str(tmp_path / "no-key")}
    assert not run.recovery(settings, "diagnosis").critical
    for purpose in ("plan", "module"):
        with pytest.raises(AnsibleActionFail, match="no-key"):
            run.recovery(settings, purpose)
