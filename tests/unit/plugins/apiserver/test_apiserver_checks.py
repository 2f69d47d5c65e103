"""Checks and repairs of API servers, from facts alone."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

import pytest
from builders import work
from builders.captured import captured, changed
from builders.controller_nodes import (
    API,
    EPOCH,
    LAYERS,
    MANIFEST,
    cluster,
    found,
    unknown,
)
from builders.diagnosed import diagnose
from builders.parsed import parsed_kubelet, parsed_pki
from builders.plans import tried

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common import backoff
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.apiserver import ApiserverFacts
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.pki.pki import Cert, Served
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.restarts import guard_restart
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.primitives.restart_component.restart_args import (  # noqa: E501 - the path of a module cannot be wrapped
    restart_args,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.registry import KINDS, Planned, Refuse, load
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Refusal, Step


@pytest.mark.parametrize(
    ("change", "code", "phrase"),
    [
        ({"readyz": 500, "readyz_failed": ("etcd",)}, "apiserver.not_ready", "not ready: etcd"),
        ({"readyz": 0, "tls_error": "certificate has expired"}, "apiserver.not_ready", "is not valid"),
        ({"readyz": 401}, "apiserver.not_ready", "anonymous requests are disabled"),
        ({"readyz": 403}, "apiserver.not_ready", "system:public-info-viewer"),
        ({"readyz": 0, "ask_error": "timed out"}, "apiserver.not_ready", "is listening, but does not answer"),
        ({"listening": False}, "apiserver.down", "does not answer at 10.77.0.11:6443"),
        (
            {"manifest": replace(MANIFEST, state="empty"), "parses": False, "parse_error": "the file is empty"},
            "apiserver.manifest_broken",
            "cannot be parsed",
        ),
        ({"manifest": None, "parses": False}, "apiserver.manifest_broken", "is missing"),
    ],
)
def test_what_is_wrong_with_one_apiserver(change: dict[str, Any], code: str, phrase: str) -> None:
    findings = found(cluster(m2={"apiserver": replace(API, **change)}))
    assert list(findings) == [f"{code}@m2"]
    assert phrase in findings[f"{code}@m2"].summary


def test_without_curl_its_health_is_unknown_and_not_fine() -> None:
    given = cluster(m2={"apiserver": replace(API, asked=False, readyz=0)})
    assert found(given) == {}
    assert [(o.code, o.host) for o in unknown(given)] == [("apiserver.not_ready", "m2")]


def test_a_rejected_flag_is_the_cause_of_being_down() -> None:
    gone = replace(
        API, listening=False, started=0, log_tail=("Error: unknown flag: --insecure-port",), log_written=EPOCH - 9
    )
    findings = found(cluster(m1={"apiserver": gone}))
    assert findings["apiserver.flag_rejected@m1"].summary.endswith("unknown flag: --insecure-port")
    assert findings["apiserver.down@m1"].cause == "apiserver.flag_rejected@m1"


@pytest.mark.parametrize(
    ("started", "kubelet", "written", "restarts", "waiting"),
    [
        (0, EPOCH - 1000, EPOCH - 200, 5, 200),
        (EPOCH - 5, EPOCH - 1000, EPOCH - 200, 5, None),  # it runs
        (0, EPOCH - 100, EPOCH - 200, 5, None),  # ended before this kubelet began
        (0, 0, EPOCH - 200, 5, None),  # no kubelet
        (0, EPOCH - 1000, EPOCH - 10, 5, None),  # a moment ago
        (0, EPOCH - 1000, EPOCH - 200, 1, None),  # first waits are short
        (0, EPOCH - 1000, EPOCH - 15, 8, 15),  # after many they are long from the first second
        (0, EPOCH - 1000, EPOCH - 500, 8, None),  # longer than kubelet ever waits
    ],
)
def test_when_kubelet_holds_a_container_back(
    started: int, kubelet: int, written: int, restarts: int, waiting: int | None
) -> None:
    assert backoff.backing_off(EPOCH, started, kubelet, written, restarts) == waiting


def held_back() -> ApiserverFacts:
    return replace(API, listening=False, started=0, log_written=EPOCH - 200)


def test_backoff_is_ended_where_its_cause_is_gone() -> None:
    given = cluster(m1={"apiserver": held_back()})
    steps, refusals = plan(given, diagnose(given, LAYERS)[0])
    assert [(s.kind, s.host, s.phase) for s in steps] == [("kubelet_backoff_reset", "m1", "apiserver")]
    assert refusals == ()
    after = KINDS["kubelet_backoff_reset"].after(given.node("m1"), steps[0].args)
    assert "apiserver.crash_loop_backoff@m1" not in found(replace(given, nodes=(after, *given.nodes[1:])))


@pytest.mark.parametrize("can_start", [True, False])
def test_no_backoff_is_ended_by_stopping_a_kubelet_for_good(can_start: bool) -> None:
    load()
    kubelet = replace(parsed_kubelet(running=True), config_kind_ok=can_start)
    given = cluster(m1={"apiserver": held_back(), "kubelet": kubelet})
    assert isinstance(guard_restart(work.planned("kubelet_backoff_reset", {}), given, (), ()), Step) is can_start
    assert bool(restart_args(given.node("m1"), given, ("kube-apiserver",))["may_reset"]) is can_start


@pytest.mark.parametrize("change", [{"standalone": "next"}, {"hostname": "dhcp-17"}])
def test_no_backoff_is_ended_by_a_kubelet_that_would_be_another_node(change: dict[str, Any]) -> None:
    load()
    healthy = captured("current", "healthy")
    given = changed(healthy, "m1", "kubelet", **change)
    assert isinstance(guard_restart(work.planned("kubelet_backoff_reset", {}), given, (), ()), Refusal)
    assert [restart_args(c.node("m1"), c, ("kube-apiserver",))["may_reset"] for c in (healthy, given)] == ["yes", ""]


def test_backoff_is_left_alone_while_its_cause_lasts() -> None:
    load()
    given = cluster(m1={"apiserver": held_back()})
    finding = replace(found(given)["apiserver.crash_loop_backoff@m1"], cause="pki.cert_expired@m1")
    decided = tried(KINDS["kubelet_backoff_reset"].plan, given.node("m1"), given, (finding,))
    assert isinstance(decided, Refuse)
    assert "pki.cert_expired@m1" in decided.reason


def test_restarting_the_apiserver_is_seen_as_serving_the_file() -> None:
    cert = Cert("apiserver", "/etc/kubernetes/pki/apiserver.crt", "pair", "ok", sha256="new")
    pki = parsed_pki(certs=(cert,), served=(Served("kube-apiserver", "10.77.0.11:6443", "old", None, "apiserver"),))
    given = cluster(m1={"pki": pki})
    decided = tried(KINDS["component_restart"].plan, given.node("m1"), given)
    assert isinstance(decided, Planned)
    assert decided.args["components"] == ["kube-apiserver"]
    after = KINDS["component_restart"].after(given.node("m1"), decided.args)
    assert after.pki is not None
    assert after.pki.served[0].sha256 == "new"


@pytest.mark.parametrize(
    "output",
    [
        'refused by policy: write of configmaps: HTTP 403 admission webhook "x" denied the request',
        "could not be tried: no answer to an admin kubeconfig",
    ],
)
def test_a_test_write_that_was_refused_by_a_policy_or_not_made_is_no_failed_one(output: str) -> None:
    given = replace(cluster(), canaries={"m1": "ok", "m2": "unproven"}, canary_messages={"m2": output})
    assert found(given) == {}
    (reported,) = unknown(given)
    assert (reported.code, reported.host, reported.vital) == ("apiserver.canary_failed", "m2", "")
    assert output in reported.why


def test_a_failed_test_write_is_found_on_its_master() -> None:
    given = replace(
        cluster(),
        canaries={"m1": "ok", "m2": "failed"},
        canary_messages={"m2": "write: HTTP 500 etcdserver: request timed out"},
    )
    findings = found(given)
    assert list(findings) == ["apiserver.canary_failed@m2"]
    assert "HTTP 500" in findings["apiserver.canary_failed@m2"].evidence[0]
