"""What a node passes on of a database's log, and of the servers in a pod's settings."""

from __future__ import annotations

import json
import shutil

import pytest
from builders.probe_functions import follow_up_script, probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.failure_rules import search
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications import pod_runs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.logs import messages

TIME = "2027-01-01T00:00:00Z"
FORMATS = {
    "cri": lambda line: f"{TIME} stderr F {line}",
    "docker": lambda line: json.dumps({"log": f"{line}\n", "stream": "stderr", "time": TIME}, separators=(",", ":")),
}


@pytest.fixture(params=["mawk", pytest.param("busybox", marks=pytest.mark.needs("busybox"))])
def node(request, tmp_path):
    """Return a function that runs a section on a node with the pod erp/pg-1."""

    def run(section, log=(), env=(), args=(), files=(), form="cri"):
        written = {"var/log/pods/erp_pg-1_u-1/app/0.log": "".join(f"{FORMATS[form](line)}\n" for line in log)}
        written |= {f"kubelet/pods/u-1/volumes/kubernetes.io~{name}": text for name, text in dict(files).items()}
        for name, text in written.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        (tmp_path / "var/log/containers").mkdir()
        (tmp_path / "var/log/containers/pg-1_erp_app-0a.log").symlink_to("/nowhere")
        (tmp_path / "record").write_text(json.dumps({"Spec": {"process": {"env": env, "args": args}}}))
        tools = tool(tmp_path / "bin", "ctr", f"cat {tmp_path}/record")
        (tmp_path / "bin/awk").symlink_to(shutil.which(request.param) or shutil.which("awk"))
        given = f"KUBELET_ROOT={tmp_path}/kubelet KR_RUNTIME=containerd KR_SOCKET=/s KR_SET_UIDS=u-1 KR_SET_PUBLIC=sql"
        given += " KR_SET_PODS=erp_pg-1 KR_SET_SERVICES='erp/sql erp/postgres other/mq'"
        return probe_section(
            ["dash"], f"{follow_up_script(tmp_path)}{given}\nkr_section_{section}", tools, root=tmp_path
        )

    return run


def lines_of(section, name="app"):
    return [line.text for line in pod_runs.parse_logs(section).get(f"u-1/{name}", ())]


def entry(level="info", **fields):
    return json.dumps({"level": level, "ts": TIME, **fields, "logging_pod": "pg-1"}, separators=(",", ":"))


def record(severity, message, **more):
    return entry(logger="postgres", msg="record", record={"error_severity": severity, "message": message, **more})


@pytest.mark.parametrize("form", FORMATS)
def test_the_errors_of_a_database_are_taken_out_of_the_json_of_its_operator(node, form):
    log = [
        entry(msg="Starting the manager", password="sunshine"),
        entry(logger="postgres", msg='2027-01-01 00:00:00.000 UTC [21] FATAL:  lock file "postmaster.pid" is empty'),
        record("LOG", "database system was interrupted"),
        record("PANIC", "could not locate a valid checkpoint record", query="select sunshine"),
        entry("error", msg="PostgreSQL process exited with errors", error="exit status 1", stacktrace="a\nb"),
        *[entry(msg="Stopping the workers")] * 30,
    ]
    assert lines_of(node("pod_logs", log, form=form)) == [
        '2027-01-01 00:00:00.000 UTC [21] FATAL:  lock file "postmaster.pid" is empty',
        "PANIC: could not locate a valid checkpoint record",
        "ERROR: PostgreSQL process exited with errors: exit status 1",
    ]


def test_the_search_for_a_cause_reads_json_in_the_same_way(node):
    logged = messages.parse(node("messages", [record("PANIC", "could not locate a valid checkpoint record")])).logged
    assert [message.text for message in logged] == ["PANIC: could not locate a valid checkpoint record"]


def test_the_server_of_a_json_line_is_kept_and_other_lines_stay_as_they_are(node):
    log = [entry("error", msg="cannot connect", addr="sql:5432"), '{"error":"no such file"}', "no such file"]
    assert lines_of(node("pod_logs", log)) == ["ERROR: cannot connect host=sql:5432", *log[1:]]


@pytest.mark.parametrize("form", FORMATS)
def test_a_message_in_json_passes_the_filter(node, form):
    log = [
        record("ERROR", "could not start with sunshine"),
        record("ERROR", "ALTER USER app PASSWORD 'archive' failed"),
        record("FATAL", 'could not use "stale \\ tenant" now'),
        entry("error", msg="archive"),
        entry("error", msg="wrong password", error="archive"),
        entry("error", msg="cannot connect", url="postgres://app:archive@sql/x"),
    ]
    shown = lines_of(node("pod_logs", log, env=["A=stale \\ tenant"], form=form))
    assert len(shown) == len(log)
    assert [line for line in shown if any(word in line for word in ("sunshine", "archive", "stale", "tenant"))] == []


DAMAGE = [
    'FATAL:  lock file "postmaster.pid" is empty',
    'FATAL:  lock file "/var/run/postgresql/.s.PGSQL.5432.lock" is empty',
    'FATAL:  bogus data in lock file "postmaster.pid": ""',
    'FATAL:  lock file "postmaster.pid" already exists',
    "PANIC:  could not locate a valid checkpoint record",
    "FATAL:  incorrect checksum in control file",
    'PANIC:  could not read file "global/pg_control": read 0 of 296',
    "FATAL:  invalid page in block 7 of relation base/16384/2619",
    "PANIC:  replication checkpoint has wrong magic 0 instead of 307747550",
    "1:M 10 Jan 2027 05:41:02.449 # Bad file format reading the append only file appendonly.aof.1.incr.aof: make a",
    "1:M 10 Jan 2027 05:41:03.587 # Found an empty AOF manifest",
    "1:M 10 Jan 2027 05:41:03.587 # Short read or OOM loading DB. Unrecoverable error, aborting now.",
    "2027-01-01T00:00:00.1Z 0 [ERROR] Unix socket lock file is empty /var/run/mysqld/mysqld.sock.lock.",
    "2027-01-01  0:00:00 0 [ERROR] Bad magic header in tc log",
    "2027-01-01  0:00:00 0 [ERROR] InnoDB: Plugin initialization aborted with error Data structure corruption",
    "2027-01-01T00:00:00.1Z 1 [ERROR] [MY-011906] [InnoDB] Database page corruption on disk or a failed file read",
    "2027-01-01  0:00:00 0 [ERROR] InnoDB: Header page consists of zero bytes in datafile: ./ibdata1",
    "2027-01-01  0:00:00 0 [ERROR] InnoDB: Missing MLOG_CHECKPOINT at 1234567 between the checkpoint and the end",
    "sqlite3.DatabaseError: database disk image is malformed",
]


def test_the_errors_about_damaged_data_are_still_known_after_the_filter(node):
    shown = lines_of(node("pod_logs", DAMAGE))
    assert len(shown) == len(DAMAGE)
    assert [line for line in shown if not search(line, "data_damaged")] == []


@pytest.mark.parametrize(
    ("settings", "named"),
    [
        ({"env": ["DB_HOST=sql"]}, ["erp/sql"]),
        ({"env": ["URL=postgres://postgres:sunshine@sql/postgres"]}, ["erp/sql"]),
        ({"env": ["DSN=user=postgres host=sql.erp.svc.cluster.local"]}, ["erp/sql"]),
        ({"env": ["PEERS=mq-0.mq.other:5672,mq-1.mq.other:5672"]}, ["other/mq"]),
        ({"args": ["psql", "-U", "postgres", "-h", "sql"]}, ["erp/sql"]),
        ({"args": ["sh", "-c", "until nc -z sql 5432; do sleep 1; done"]}, ["erp/sql"]),
        ({"files": {"secret/db/uri": "jdbc:postgresql://sql.erp:5432/app"}}, ["erp/sql"]),
        ({"files": {"configmap/web/web.conf": "# server postgres;\nupstream a { server sql; }"}}, ["erp/sql"]),
        ({"env": ["DRIVER=postgres", "PASSWORD=sql", "SQL_SERVICE_HOST=10.96.7.7", "A=postgres:12345@db"]}, []),
        ({"env": ["DB_HOST=sql.example.com", "MQ_HOST=mq", "B=postgres://db.example/sql"]}, []),
    ],
)
def test_only_the_names_of_the_services_that_a_pod_is_told_to_use_leave_its_node(node, settings, named):
    assert lines_of(node("pod_logs", **settings), "@services") == named
