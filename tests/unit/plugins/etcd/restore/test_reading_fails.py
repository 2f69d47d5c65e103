"""A database that could not be read stays a source of a restore, and is read again."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from builders.etcd_nodes import EMPTY, SILENT, cluster, decide, facts
from builders.reading import read_once

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import salvage_read as salvage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd.etcd_sources import sources
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._salvage.stream import Files, Stream

SIZE = 1 << 20


def examined(known, read, monkeypatch):
    """Return the cluster after one examination, in which `read` streams the database."""
    notes = {"salvages": known.salvages}
    work = SimpleNamespace(
        streams=lambda host: True,
    )
    monkeypatch.setattr(salvage, "files_on", lambda *__: Files(SIZE, (), read))
    monkeypatch.setattr(salvage, "keys_of", lambda work: None)
    read_once("salvages", work, SimpleNamespace(put_fact=notes.__setitem__), known, decide(known)[0])
    return replace(known, salvages=notes["salvages"])


@pytest.mark.parametrize("read", [lambda use: use(Stream(iter([b"x"]))), lambda use: None], ids=["cut", "nothing"])
def test_only_a_whole_reading_can_rule_a_database_out(read, monkeypatch):
    known = cluster(facts(1, **SILENT, wal_files=0), facts(2, **EMPTY))
    known = examined(known, read, monkeypatch)
    (source,) = sources(known)
    assert source.unchecked.startswith("its files could not be read")
    known = examined(known, lambda use: use(Stream(iter([bytes(SIZE)]))), monkeypatch)
    assert sources(known) == ()
