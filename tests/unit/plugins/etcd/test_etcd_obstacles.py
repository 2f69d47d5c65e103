"""A member with good data that does not start: what its log names, in the words of etcd 3.3 to 3.6."""

from __future__ import annotations

import pytest
from builders.diagnosed import diagnose
from builders.etcd_nodes import SILENT, cluster, decide, facts

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.etcd_log import obstacle
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_log import Blocked

HOLDER = "haproxy (PID 812, haproxy.service)"
IN_USE = '{"level":"fatal","msg":"discovery failed","error":"listen tcp 10.77.0.12:2380: bind: address already in use"}'
FLOCKED = (
    '{"level":"info","msg":"db file is flocked by another process, '
    'or taking too long","path":"/var/lib/etcd/member/snap/db"}'
)


@pytest.mark.parametrize(
    ("line", "why"),
    [
        (IN_USE, f"{HOLDER} uses its address 10.77.0.12:2380"),
        (
            "2021-03-01 10:00:00.000000 C | etcdmain: listen tcp 10.77.0.12:2379: bind: address already in use",
            f"{HOLDER} uses its address 10.77.0.12:2379",
        ),
        (FLOCKED, "its database is locked by etcdutl (PID 99)"),
        (
            'another etcd process is using "/x/db" and holds the file lock, '
            "or loading backend file is taking >10 seconds",
            "its database is locked by etcdutl (PID 99)",
        ),
        (
            '{"level":"fatal","msg":"invalid downgrade; server version is lower than determined cluster version",'
            '"current-server-version":"3.5.24","determined-cluster-version":"3.6"}',
            "its data is from etcd 3.6, and its own version is older",
        ),
        (
            "2021-03-01 10:00:00.000000 C | etcdserver/membership: cluster cannot be downgraded (current version: "
            "3.3.10 is lower than "
            "determined cluster version: 3.4).",
            "its data is from etcd 3.4, and its own version is older",
        ),
        (
            '{"level":"panic","msg":"unsupported storage version","storage-version":"3.6.0"}',
            "its data is from etcd 3.6, and its own version is older",
        ),
        (
            r'{"level":"fatal","msg":"discovery failed","error":"version \"3.7.0\" is not supported"}',
            "its data is from etcd 3.7, and its own version is older",
        ),
    ],
)
def test_what_keeps_it_from_starting_is_said_in_the_finding(line: str, why: str) -> None:
    stopped = facts(2, **SILENT, log_tail=(line,), blocked=Blocked(HOLDER, "etcdutl (PID 99)"))
    (finding,), steps, refusals = decide(cluster(facts(1), stopped, facts(3)))
    place = "; see image (line 7 of its manifest)" if "version" in why else ""
    assert (finding.id, finding.summary) == ("etcd.member_unreachable@m2", f"etcd exits: {why}{place}")
    assert (finding.evidence[0], steps, refusals) == (line, (), ())


@pytest.mark.parametrize(
    ("line", "message"),
    [
        (IN_USE, "listen tcp 10.77.0.12:2380: bind: address already in use"),
        ('{"level":"fatal","msg":"discovery failed","error":"something new"}', "something new"),
    ],
)
def test_the_last_fatal_line_is_the_headline_also_where_nobody_is_in_its_way_now(line: str, message: str) -> None:
    older = '{"level":"fatal","msg":"older"}'
    stopped = facts(2, **SILENT, log_tail=(older, line, '{"level":"info","msg":"goodbye"}'))
    (finding,), _, _ = decide(cluster(facts(1), stopped, facts(3)))
    assert (finding.summary, finding.settling) == (f"etcd exits: {message}", True)
    assert (line in finding.evidence, older in finding.evidence) == (True, False)


@pytest.mark.parametrize("listening", [True, False])
def test_what_a_later_process_has_got_past_is_no_obstacle(listening: bool) -> None:
    """etcd has bound the address now, and lacks a quorum. A listener alone proves nothing: it may be the obstacle."""
    elects = '{"level":"info","msg":"b1 is starting a new election at term 5"}'
    silent = {**SILENT, "listening": listening, "blocked": Blocked("etcd (PID 812, etcd.service)")}
    for log in ({"log_tail": (IN_USE, elects)}, {"log_tail": (elects,), "log_previous": (IN_USE,)}):
        assert obstacle(facts(2, **silent, **log)) == ""
    assert obstacle(facts(2, **silent, log_tail=(elects, IN_USE))) == IN_USE


def test_a_database_that_takes_long_to_open_is_not_called_locked() -> None:
    assert obstacle(facts(2, **SILENT, log_tail=(FLOCKED,))) == ""


def test_what_it_says_itself_is_no_consequence_of_another_finding() -> None:
    """Without a quorum every silent member is one."""
    stopped = facts(2, **SILENT, log_tail=(IN_USE,), blocked=Blocked(HOLDER))
    others = (facts(1, **SILENT), facts(3, **{**SILENT, "wal_files": 0}), facts(4, **{**SILENT, "wal_files": 0}))
    findings, _ = diagnose(cluster(others[0], stopped, *others[1:]), ("etcd",))
    causes = {f.id: f.cause for f in findings}
    assert causes["etcd.member_unreachable@m1"]
    assert causes["etcd.member_unreachable@m2"] == ""
