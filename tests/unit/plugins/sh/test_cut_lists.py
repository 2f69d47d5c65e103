"""Cuts real API responses (tests/capture_lists.py) at arbitrary bytes, and feeds them to the real curl, sh and parsers.

No cut may add a finding or a repair, or let a check pass that finds something in the whole answer. The broken cluster
has the faults addon.coredns_deleted, apiserver.extension_auth_garbage, apiserver.webhook_unavailable, and on w1
kubelet.serving_requests_pending and kubelet.network_config_empty; its ClusterRole system:kube-dns was deleted.
"""

from __future__ import annotations

import gzip
import json
import random
from collections.abc import Callable, Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cache
from pathlib import Path
from typing import Any

import pytest
from builders.diagnosed import diagnose
from builders.listing import Lister, Reply, Request, listing
from builders.shells import SHELLS

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers import controllers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac import rbac
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.observe import observe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import LAYERS, Cluster

SEED = 1
CONSENTS = frozenset(("addon.missing", "apiserver.webhook_ignore", "network.delete_pod", "rbac.join_access"))
_WORDS = {"rbac": "kr_section_rbac", "controllers": "kr_heartbeats"}
Damage = Callable[[str, Reply], Reply]


@cache
def capture(situation: str) -> dict[str, Any]:
    path = Path(__file__).parents[3] / "fixtures" / "lists" / f"{situation}.json.gz"
    kept: dict[str, Any] = json.loads(gzip.decompress(path.read_bytes()))
    return kept


@cache
def inspected(situation: str) -> Cluster:
    kept = capture(situation)
    began, at = (datetime.fromisoformat(kept[key]) for key in ("began", "at"))
    groups = {"m1": ("masters",), "w1": ("workers",)}
    nodes = tuple(observe(name, groups[name], text, LAYERS, began, at) for name, text in kept["nodes"].items())
    return Cluster(nodes, at, allow=CONSENTS)


def replayed(situation: str, layer: str, shell: list[str], server: Lister, damage: Damage) -> tuple[Cluster, set[str]]:
    """The cluster with that layer of m1 read again from the pages, and the pages that were asked for."""
    pages: set[str] = set()

    def answer(request: Request) -> Reply:
        pages.add(key := f"{request.path} {request.query.get('continue', '')}")
        code, body = capture(situation)["pages"].get(key, (404, "{}"))
        return damage(key, Reply(code, body.encode()))

    server.answer = answer
    section = server.section(shell, _WORDS[layer])
    if layer == "controllers":  # what the node says of its own processes stays
        own = read_probe(capture(situation)["nodes"]["m1"]).sections[layer]
        logs = {name: output for name, output in own.outputs.items() if name.startswith("kube-")}
        values = {**own.values, **section.values, "leases_ago": "0"}
        section = replace(own, values=values, outputs={**logs, **section.outputs})
    master, worker = inspected(situation).nodes
    try:
        facts: dict[str, Any] = {layer: (rbac if layer == "rbac" else controllers).parse(section)}
    except ValueError as error:
        facts = {layer: None, "sections": {**master.sections, layer: f"unparsable: {error}"}}
    return Cluster((replace(master, **facts), worker), inspected(situation).now, allow=CONSENTS), pages


def steps(cluster: Cluster) -> set[tuple[str, str]]:
    return {(step.kind, step.host) for step in plan(cluster, diagnose(cluster)[0])[0]}


def found(cluster: Cluster) -> set[tuple[str, str]]:
    return {(finding.code, finding.host) for finding in diagnose(cluster)[0]}


def cut(page: str, place: int, is_noticed: bool) -> Damage:
    """is_noticed: by curl. Otherwise something on the way has ended the answer properly."""

    def damage(key: str, reply: Reply) -> Reply:
        lost = len(reply.body) - place if is_noticed else 0
        return replace(reply, body=reply.body[:place], lost=lost) if key == page else reply

    return damage


@pytest.fixture
def server(tmp_path: Path) -> Iterator[Lister]:
    with listing(tmp_path, lambda _: Reply(404, b"{}")) as lister:
        yield lister


@pytest.mark.release
@pytest.mark.needs("curl", "busybox")
@pytest.mark.parametrize("layer", _WORDS)
@pytest.mark.parametrize("situation", ["healthy", "broken"])
def test_no_cut_adds_a_repair_or_hides_a_fault(situation: str, layer: str, server: Lister) -> None:
    shells, draw = list(SHELLS.values()), random.Random(f"{SEED} {situation} {layer}")
    whole, pages = replayed(situation, layer, shells[0], server, lambda _, reply: reply)
    assert found(whole) == found(inspected(situation)), "pages say the same as whole lists"
    known, planned = found(whole), steps(whole)
    # One page of each list (of four, if there is nothing to hide);
    # every second cut comes behind a brace, where the rest looks most like a whole answer.
    last = {page.split()[0]: page for page in draw.sample(sorted(pages), len(pages))}
    chosen = list(last.values())[: 4 if situation == "healthy" else None]
    # The few lists of the controllers get both kinds of cut, the many of rbac one each.
    cuts = [(page, kind) for page in chosen for kind in ((draw.random() < 0.5,) if layer == "rbac" else (True, False))]
    for page, is_noticed in cuts:
        body = capture(situation)["pages"].get(page, (404, "{}"))[1].encode().rstrip()
        braces = [place + 1 for place, byte in enumerate(body[:-1]) if byte == ord("}")]
        place = draw.choice(braces) if braces and draw.random() < 0.5 else draw.randrange(len(body))
        how = (page, place, is_noticed)
        cluster, __ = replayed(situation, layer, draw.choice(shells), server, cut(*how))
        assert steps(cluster) <= planned, how
        assert found(cluster) <= known, how
        unknown = {(_OF.get(o.code, o.code), o.host) for o in diagnose(cluster)[1] if o.state == "could_not_tell"}
        assert {(_OF.get(code, code), host) for code, host in known - found(cluster)} <= unknown, how
        assert not [o.why for o in diagnose(cluster)[1] if "itself failed" in o.why or "credential" in o.why], how


_OF = {"addon.missing": "addon.not_ready"}  # the check that finds it


def test_the_broken_cluster_has_something_to_hide() -> None:
    assert {code for code, __ in found(inspected("broken"))} >= {
        *("addon.missing", "apiserver.extension_auth_config", "apiserver.webhook_unavailable"),
        *("kubelet.serving_csr_pending", "node.not_ready", "rbac.bootstrap_object_missing"),
    }


def test_leases_do_not_age_while_other_lists_are_read() -> None:
    def silent(ago: int) -> set[tuple[str, str]]:
        later = inspected("healthy").now + timedelta(seconds=90)
        master, worker = inspected("healthy").nodes
        assert master.controllers is not None
        slow = replace(master, seen_at=later, controllers=replace(master.controllers, leases_ago=ago))
        return {each for each in found(Cluster((slow, worker), later)) if each[0] == "node.not_ready"}

    assert (silent(90), len(silent(0))) == (set(), 2)


@pytest.mark.needs("curl")
@pytest.mark.parametrize(
    ("code", "rows", "state"), [(200, [], "ok"), (200, [{"cells": ["spare"]}], "found"), (403, [], "could_not_tell")]
)
def test_volumes_with_the_label_of_a_salvage_are_found(server: Lister, code: int, rows: list[Any], state: str) -> None:
    def volumes(key: str, reply: Reply) -> Reply:
        body = json.dumps({"kind": "Table", "metadata": {}, "rows": rows}, separators=(",", ":"))
        return Reply(code, body.encode()) if key.startswith("/api/v1/persistentvolumes") else reply

    cluster, __ = replayed("healthy", "rbac", next(iter(SHELLS.values())), server, volumes)
    findings, outcomes = diagnose(cluster)
    assert [each.state for each in outcomes if each.code == "etcd.volumes_retained"] == [state]
    assert [each.code for each in findings if "spare" in each.summary] == ["etcd.volumes_retained"] * len(rows)
    assert not steps(cluster) - steps(inspected("healthy"))
