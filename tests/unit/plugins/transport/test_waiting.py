"""The controller waits while a large member makes progress, and tells the operator how far it is."""

import json
import time

import pytest
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import coded
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.clients.etcd_client import ScriptFailed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd import (
    etcd_defragment_apply as etcd_defragment,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.etcd.members.etcd_members import EtcdMembers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.meter import Meter
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport import waiting

MIB, GIB = 1 << 20, 1 << 30
PEER = {"peer": "m2", "peer_endpoint": "https://m2:2379", "peer_ca": "", "peer_cert": "", "peer_key": ""}
LISTED = [{"ID": "1", "name": "m1", "peerURLs": ["https://m1:2380"], "clientURLs": ["https://m1:2379"]}]


@pytest.fixture(autouse=True)
def clock(monkeypatch):
    now = [0.0]
    monkeypatch.setattr(time, "monotonic", lambda: now[0])
    monkeypatch.setattr(time, "sleep", lambda seconds: now.__setitem__(0, now[0] + seconds))
    return now


def reply(body, code=200, name="reply_0"):
    text = json.dumps({"header": {"cluster_id": "1"}, **body}) + f"\n@http={code}"
    return f"@value {name} {coded(text)}\n@done\n"


def promotion(clock, stored, pid=lambda now: 7):
    """stored: bytes that the learner has at that second."""

    def node(script, args, host):
        if script == "etcd_progress":
            assert host == "m1"
            return f"@value stored {int(stored(clock[0]))}\n@value pid {pid(clock[0])}\n@done\n"
        if args["path"].endswith("promote") and stored(clock[0]) < 8 * GIB:
            return reply({"message": "can only promote a learner member which is in sync with leader"}, 400)
        return reply({"members": [{**LISTED[0], "isLearner": True}], "dbSize": str(8 * GIB)})

    args = {**PEER, "name": "m1", "peer_urls": ["https://m1:2380"], "data_dir": "/var/lib/etcd"}
    return EtcdMembers(Work(node), args).promote()


def test_a_learner_may_take_a_quarter_of_an_hour_for_8_gib(clock, capsys):
    assert promotion(clock, lambda now: now * 10 * MIB).changed
    assert clock[0] > 800
    screen = " ".join(capsys.readouterr().out.split())
    assert "m1: etcd receives the database: 4.1 GiB of 8.0 GiB (51 %), about 7 min left" in screen


def test_a_learner_that_stalls_is_given_up_two_minutes_later(clock):
    failed = promotion(clock, lambda now: min(now, 300) * 10 * MIB).failed
    assert "has made no progress for 120 s" in failed
    assert "restarted" not in failed
    assert 419 <= clock[0] < 425


def test_a_learner_that_is_killed_again_and_again_is_given_up(clock):
    failed = promotion(clock, lambda now: now % 100 * 10 * MIB, pid=lambda now: int(now // 100) + 1).failed
    assert "etcd on m1 was restarted meanwhile" in failed
    assert clock[0] < 230


def test_the_factor_scales_a_wait(clock, monkeypatch):
    monkeypatch.setattr(waiting, "_factor", [3])
    assert (waiting.wait(10, lambda: "not yet"), clock[0]) == ("not yet", 30)


@pytest.mark.parametrize("value", [1, "3", " 2 ", 2.0, 100, 0, -1, 1.5, "fast", "", None, True, 101, "²", [2]])
def test_a_wrong_factor_is_named_before_any_node_is_asked(value):
    found = problems({"masters": ["m1"]}, [], "2.19", {"m1": {"kuberevive_time_factor": value}})
    wanted = f"kuberevive_time_factor must be a whole number from 1 to 100, not '{value}': -e kuberevive_time_factor=3"
    assert found == ([] if str(value) in ("1", "3", " 2 ", "2.0", "100") else [wanted])


def test_what_is_quick_or_small_shows_no_progress():
    meter = Meter()
    assert [meter.line("copy", done * MIB, 100 * MIB, done / 100) for done in (1, 50, 99)] == ["", "", ""]
    assert [meter.line("small", done, 100, done) for done in (1, 50, 99)] == ["", "", ""]


def defragmented(in_use, may_raise, own_answer=""):
    """Of a database of 2 GiB and a little, whose quota is 2 GiB: the first part after the compaction."""

    def node(script, args, host):
        if script == "etcd_defragment":
            assert (host, args["bytes"]) == ("m1", in_use * MIB)
            return own_answer or reply({}, name="reply")
        return reply({"members": LISTED, "dbSize": str(2060 * MIB), "dbSizeInUse": str(in_use * MIB)})

    members = {"1": {**PEER, "peer": "m1"}}
    args = {**PEER, "room": {}, "quota": 2 * GIB, "raise": may_raise, "members": members}
    parts = etcd_defragment.apply(Work(node), planned("etcd_defragment", args))
    next(parts)
    return next(parts)


@pytest.mark.parametrize(
    ("in_use", "may_raise", "is_done"),
    [(900, True, True), (1900, False, True), (1900, True, False), (2050, False, False)],
)
def test_a_member_is_not_defragmented_where_only_the_quota_helps(in_use, may_raise, is_done):
    part = defragmented(in_use, may_raise)
    assert (part.changed, "was not defragmented, because" in part.lines[0]) == (is_done, not is_done)


def test_a_restart_is_named_as_the_cause_of_a_failed_defragmentation():
    with pytest.raises(ScriptFailed, match="could not be defragmented: its process has ended meanwhile"):
        defragmented(900, False, f"@value restarted yes\n@value reply {coded('curl: (56) reset')}\n@done\n")
