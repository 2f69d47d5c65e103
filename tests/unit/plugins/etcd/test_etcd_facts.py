"""etcd's section of the probe, read: where the data lies, how much is in it, and what a hold noted."""

from __future__ import annotations

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd import etcd
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import FileFact, Output, Section

PATH = "/etc/kubernetes/manifests/etcd.yaml"
HELD = "/etc/kubernetes/kuberevive-held"
MANIFEST = """apiVersion: v1
kind: Pod
spec:
  containers:
  - command:
    - etcd
    - --name=m2
    - --data-dir=/var/lib/etcd
    - --initial-cluster=m2=https://10.77.0.12:2380
    volumeMounts:
    - {mountPath: /etc/kubernetes/pki/etcd, name: etcd-certs}
    - {mountPath: /var/lib/etcd, name: etcd-data}
  volumes:
  - {hostPath: {path: /etc/kubernetes/pki/etcd}, name: etcd-certs}
  - {hostPath: {path: /var/lib/etcd}, name: etcd-data}
"""
LOOKED = {"data_state": "ok", "member_state": "ok", "wal_state": "ok", "wal_files": "1", "db_meta": "9 5 8 4 4096"}


def read(text: str = MANIFEST, path: str = PATH, **values: str) -> etcd.EtcdFacts:
    reported = {"manifest": path, "held_dir": HELD, "data_dir": "/var/lib/etcd", **values}
    files = {path: FileFact(path, "ok", len(text), content=text)}
    database = "/var/lib/etcd/member/snap/db"
    files[database] = FileFact(database, "ok", 16384, mtime=1000)
    return etcd.parse(Section("etcd", state="ok", values=reported, files=files))


def test_a_member_as_kubeadm_makes_it() -> None:
    facts = read(**LOOKED)
    assert (facts.parses, facts.data_there, facts.data_unreadable, facts.rejoinable) == (True, True, "", True)
    assert facts.db_used == 9 * 4096


@pytest.mark.parametrize(
    ("old", "new", "why"),
    [
        ("{path: /var/lib/etcd}", "{path: /var/lib/etcd-from-backup}", "data is in /var/lib/etcd-from-backup"),
        ("hostPath: {path: /var/lib/etcd}", "emptyDir: {}", "no hostPath in the manifest contains /var/lib/etcd"),
        ("--name=m2", "--wal-dir=/wal", "data is in /wal"),
    ],
)
def test_data_that_lies_where_nobody_looked_is_not_judged(old: str, new: str, why: str) -> None:
    assert why in read(MANIFEST.replace(old, new), **LOOKED).data_unreadable


def test_where_the_node_keeps_what_the_pod_calls_otherwise_is_judged() -> None:
    text = MANIFEST.replace("hostPath: {path: /var/lib/etcd}", "hostPath: {path: /srv/etcd}").replace(
        "--name=m2", "--name=m2\n    - --wal-dir=/var/lib/etcd/wal"
    )
    facts = read(text, **{**LOOKED, "data_dir": "/srv/etcd", "wal_dir": "/srv/etcd/wal"})
    assert (facts.data_unreadable, facts.data_dir, facts.wal_dir) == ("", "/srv/etcd", "/srv/etcd/wal")
    assert (facts.data_flag, facts.own_wal) == ("/var/lib/etcd", True)


@pytest.mark.parametrize(
    ("reported", "listens"), [({}, None), ({"listening": "no"}, False), ({"listening": "yes"}, True)]
)
def test_a_member_that_nobody_could_ask_is_not_dead(reported: dict[str, str], listens: bool | None) -> None:
    assert read(**LOOKED, **reported).listening is listens


@pytest.mark.parametrize("absent", ["data_state", "member_state", "wal_state"])
def test_a_directory_nobody_looked_at_is_not_called_missing(absent: str) -> None:
    assert read(**{k: v for k, v in LOOKED.items() if k != absent}).data_unreadable == "not inspected"


@pytest.mark.parametrize(("meta", "used"), [("0 0 0 0 4096", -1), ("5 0 4 1 4096", 4 * 4096), ("", -1), ("9 5", -1)])
def test_a_database_whose_head_is_torn_is_not_called_empty(meta: str, used: int) -> None:
    assert read(**{**LOOKED, "db_meta": meta}).db_used == used


@pytest.mark.parametrize("quote", ["", '"', "'"])
def test_an_argument_of_its_own_line_can_be_rewritten(quote: str) -> None:
    line = f"- {quote}--initial-cluster=m2=https://10.77.0.12:2380{quote}"
    assert read(MANIFEST.replace("- --initial-cluster=m2=https://10.77.0.12:2380", line)).rejoinable
    assert not read(MANIFEST.replace("    - --initial-cluster=", "    - --x\n    - --initial=")).rejoinable


@pytest.mark.parametrize(
    ("why", "state"),
    [
        ("unusable 1 16384 1000 panic: invalid freelist page", "unusable"),
        ("unusable 1 16384 999 panic: written to since", ""),
        ("unusable 1 99 1000 another database", ""),
        ("unusable 0 16384 1000 WAL files came", ""),
        ("restoring 3 99 999 RUN its earlier data has returned", "restoring"),
        ("torn", ""),
        ("unusable 1 16384 x y", ""),
    ],
)
def test_a_holds_note_counts_while_the_data_is_the_same(why: str, state: str) -> None:
    assert read(path=f"{HELD}/etcd.yaml", held_why=why, **LOOKED).held_state == state
    assert read(held_why=why, **LOOKED).held_state == ""  # and only while the manifest is put aside


@pytest.mark.parametrize(("flag", "variable", "quota"), [("", "9", 9), ("7", "9", 7), ("", "blanked", 2 << 30)])
def test_the_quota_may_be_a_variable(flag: str, variable: str, quota: int) -> None:
    text = MANIFEST.replace(
        "    volumeMounts:", f"    env: [{{name: ETCD_QUOTA_BACKEND_BYTES, value: '{variable}'}}]\n    volumeMounts:"
    )
    if flag:
        text = text.replace("- --name=m2", f"- --name=m2\n    - --quota-backend-bytes={flag}")
    assert read(text, **LOOKED).quota == quota


def test_a_flag_and_its_value_may_be_two_words() -> None:
    facts = read(MANIFEST.replace("- --data-dir=/var/lib/etcd", "- --data-dir\n    - /var/lib/etcd"), **LOOKED)
    assert (facts.data_flag, facts.name, facts.data_unreadable) == ("/var/lib/etcd", "m2", "")


@pytest.mark.parametrize(
    ("listening", "before", "counts"), [("yes", 900, False), ("yes", 5000, True), ("no", 900, True)]
)
def test_the_log_before_counts_while_it_may_be_of_the_same_trouble(listening: str, before: int, counts: bool) -> None:
    values = {"manifest": PATH, "log_file_0": "/1.log", "log_file_1": "/0.log", "listening": listening}
    files = {"/1.log": FileFact("/1.log", "ok", mtime=5100), "/0.log": FileFact("/0.log", "ok", mtime=before)}
    section = Section("etcd", state="ok", values=values, files={PATH: FileFact(PATH, "ok"), **files})
    section.outputs = {"log_0": Output(0, "new"), "log_1": Output(0, "old")}
    assert etcd.parse(section).log_previous == (("old",) if counts else ())
