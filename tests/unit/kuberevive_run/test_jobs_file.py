"""The jobs file: what it says, and the one sentence for each thing that is wrong in it."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
import yaml

from kuberevive_run import jobs
from kuberevive_run.outcome import BadInput

FILE = Path("/etc/kuberevive/jobs.yml")
RENEW = {"playbook": "kuberevive.cluster.renew_certificates", "clusters_dir": "clusters"}


def parse(data: Any, name: str = "renew") -> tuple[jobs.Settings, jobs.Job]:
    return jobs.parse(data, FILE, name)


def test_little_is_needed() -> None:
    settings, job = parse({"jobs": {"renew": RENEW}})
    assert settings == jobs.Settings(Path("/var/lib/kuberevive-run"), None, 500, None)
    assert job.clusters_dir == Path("/etc/kuberevive/clusters")
    assert (job.parallel, job.time_limit, job.keep, job.notify) == (4, 7200, 20, None)


def test_a_job_overrides_the_defaults() -> None:
    defaults = {"keep": 3, "time_limit": 60, "clusters_dir": "all", "ssh_key": "key"}
    own = {"playbook": "mine/renew.yml", "inventories": ["a/hosts.yml", "/b"], "time_limit": 90}
    _, job = parse({"defaults": defaults, "jobs": {"renew": own}})
    assert (job.keep, job.time_limit, job.clusters_dir) == (3, 90, None)
    assert job.inventories == (Path("/etc/kuberevive/a/hosts.yml"), Path("/b"))
    assert job.playbook == "/etc/kuberevive/mine/renew.yml"
    assert job.ssh_key == Path("/etc/kuberevive/key")


def test_who_is_notified_of_what() -> None:
    _, job = parse({"jobs": {"renew": {**RENEW, "notify": {"command": ["mail", "ops"]}}}})
    assert job.notify
    assert set(job.notify.outcomes) == {
        "changed",
        "workload_down",
        "refused",
        "cancelled",
        "timeout",
        "failed",
        "broken",
        "unproven",
    }
    _, job = parse({"jobs": {"renew": {**RENEW, "notify": {"command": ["x"], "outcomes": ["broken", "healthy"]}}}})
    assert job.notify == jobs.Notify(("x",), ("healthy", "broken"))


@pytest.mark.parametrize(
    ("data", "sentence"),
    [
        (None, "/etc/kuberevive/jobs.yml must be a mapping, not None"),
        ({"jobs": {}}, "has no job 'renew': its jobs are none"),
        ({"jobs": {"diagnose": RENEW}}, "has no job 'renew': its jobs are diagnose"),
        (
            {"jobs": {"renew": RENEW}, "state": "x"},
            "jobs.yml has the unknown key 'state': remove it, or use one of state_dir",
        ),
        ({"jobs": {"renew": {**RENEW, "sshkey": "x"}}}, "job renew has the unknown key 'sshkey'"),
        ({"defaults": {"kep": 1}, "jobs": {"renew": RENEW}}, "defaults has the unknown key 'kep'"),
        ({"jobs": {"renew": None}}, "job renew must be a mapping, not None"),
        ({"jobs": {"renew": {**RENEW, "keep": "many"}}}, "keep must be a whole number, not 'many'"),
        ({"jobs": {"renew": {**RENEW, "keep": True}}}, "keep must be a whole number, not True"),
        ({"jobs": {"renew": {**RENEW, "parallel": 0}}}, "parallel is 0, and must be at least 1"),
        ({"jobs": {"renew": {**RENEW, "extra_vars": ["a"]}}}, "extra_vars must be a mapping, not ['a']"),
        ({"jobs": {"renew": {"clusters_dir": "x"}}}, "names no playbook"),
        ({"jobs": {"renew": {"playbook": "x.yml"}}}, "either clusters_dir or inventories"),
        ({"jobs": {"renew": {**RENEW, "inventories": ["x"]}}}, "either clusters_dir or inventories"),
        ({"jobs": {"renew": {"playbook": "x.yml", "inventories": [1]}}}, "inventories must be a list of words"),
        ({"jobs": {"renew": {**RENEW, "notify": {"outcomes": ["broken"]}}}}, "notify names no command"),
        ({"jobs": {"renew": {**RENEW, "notify": {"command": 5}}}}, "command must be a list, not 5"),
        ({"jobs": {"renew": {**RENEW, "notify": {"command": "mail 'ops"}}}}, "command cannot be split into words"),
        ({"jobs": {"renew": {**RENEW, "notify": {"command": "cat | mail ops"}}}}, "not run by a shell, which | needs"),
        ({"jobs": {"renew": {**RENEW, "keep": "2.5"}}}, "keep must be a whole number, not '2.5'"),
        ({"jobs": {"renew": {**RENEW, "keep": "7d"}}}, "keep must be a whole number, not '7d'"),
        ({"jobs": {"renew": {**RENEW, "keep": "-1"}}}, "keep must be a whole number, not '-1'"),
        ({"jobs": {"renew": {**RENEW, "time_limit": "7.000"}}}, "not '7.000'; one of these units may follow it: s,"),
        ({"jobs": {"renew": {**RENEW, "time_limit": "7,200"}}}, "time_limit must be a whole number, not '7,200'"),
        (
            {"jobs": {"renew": {**RENEW, "side_by_side": 2, "parallel": 3}}},
            "side_by_side is the former name of parallel",
        ),
        ({"jobs": {"renew": {**RENEW, "notify": {"command": ["x"], "outcomes": ["bad"]}}}}, "'bad' is no outcome"),
        ({"jobs": {"renew": {**RENEW, "notify": {"cmd": ["x"]}}}}, "notify has the unknown key 'cmd'"),
    ],
)
def test_what_is_wrong_is_reported(data: Any, sentence: str) -> None:
    with pytest.raises(BadInput) as bad:
        parse(data)
    assert sentence in str(bad.value)
    assert "\n" not in str(bad.value)


@pytest.mark.parametrize(
    ("key", "written", "meant"),
    [
        *(("parallel", written, 8) for written in ("8", " 8 ", "08", "+8", 8.0, "8.0")),
        *(("time_limit", written, 5400) for written in ("5400", "5400s", "90m", "90 min", "1.5h", "1.5 Hours")),
        ("inventories", "/a, /b c", (Path("/a"), Path("/b c"))),
        (
            "notify",
            {"command": "mail -s 'a job' ops", "outcomes": "Broken, failed", "time_limit": "2m"},
            jobs.Notify(("mail", "-s", "a job", "ops"), ("failed", "broken"), 120),
        ),
    ],
)
def test_values_as_people_type_them(key: str, written: Any, meant: Any) -> None:
    _, job = parse({"jobs": {"renew": {"playbook": "x.yml", "inventories": "a", key: written}}})
    assert getattr(job, key) == meant


@pytest.mark.parametrize("written", ["2048", "2048MB", "2 GiB", "2g"])
def test_free_space_may_have_a_unit(written: str) -> None:
    assert parse({"min_free_mb": written, "jobs": {"renew": RENEW}})[0].min_free_mb == 2048


@pytest.mark.parametrize(("shared", "own"), [("side_by_side", "parallel"), ("parallel", "side_by_side")])
def test_side_by_side_is_parallel(shared: str, own: str) -> None:
    data = {"defaults": {shared: 2}, "jobs": {"renew": RENEW, "own": {**RENEW, own: 3}}}
    assert [parse(data, name)[1].parallel for name in ("renew", "own")] == [2, 3]


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_file_from_windows_with_a_job_that_is_named_by_a_number(tmp_path: Path, encoding: str) -> None:
    (tmp_path / "jobs.yml").write_bytes("jobs:\r\n  2027: {playbook: a, clusters_dir: ö}\r\n".encode(encoding))
    assert parse(jobs.read(tmp_path / "jobs.yml"), "2027")[1].clusters_dir == Path("/etc/kuberevive/ö")


def written(tmp_path: Path, rest: str, name: str = "renew") -> jobs.Job:
    """The job of a file whose line 5 is the first of `rest`."""
    (tmp_path / "jobs.yml").write_text(f"jobs:\n  {name}:\n    playbook: a\n    clusters_dir: b\n{rest}\n")
    return parse(jobs.read(tmp_path / "jobs.yml"), name)[1]


@pytest.mark.parametrize(
    ("rest", "sentence"),
    [
        ("jobs:\n  other: {}", "line 5: jobs is already in line 1"),
        ("  renew: {}", "line 5: renew is already in line 2"),
        ("    playbook: c", "line 5: playbook is already in line 3"),
        ("    extra_vars: {a: 1,\n      a: 2}", "line 6: a is already in line 5"),
        ("    time_limit: 1:30", r"not '1:30'; one of these units .*\(line 5\)"),
        ("defaults:\n  time_limit: 1:30:00", r"not '1:30:00'.*\(line 6\)"),
        ("    notify: {command: a}\ndefaults:\n  notify: {time_limit: 0:30.0}", r"not '0:30.0'.*\(line 7\)"),
        ("    time_limit: 7.000", "not '7.000'"),
        ("    time_limit: 1h30", "not '1h30'"),
        ("    kep: 1", r"unknown key 'kep'.*\(line 5\)"),
        ("    notify:\n      command: ! true", "line 6: YAML drops a !"),
        ("    extra_vars: {kuberevive_keep_runs: 010}", "line 5: YAML reads 010 as the octal number 8"),
        ("    extra_vars: {a: !!binary YQ==}", r"extra_vars can only hold.*\(line 5\)"),
    ],
)
def test_what_yaml_would_change_is_refused_with_its_line(tmp_path: Path, rest: str, sentence: str) -> None:
    with pytest.raises(BadInput, match=sentence):
        written(tmp_path, rest)


@pytest.mark.parametrize("name", ["010", "no", "1.10", "2027-03-31"])
def test_names_and_numbers_mean_what_was_typed(tmp_path: Path, name: str) -> None:
    job = written(tmp_path, "    keep: 010\n    time_limit: 1h30m\n    parallel: 1_0\n    playbook: a", name)
    assert (job.name, job.keep, job.time_limit, job.parallel) == (name, 10, 5400, 10)


def test_a_job_adds_to_the_variables_and_the_notification_of_the_defaults(tmp_path: Path) -> None:
    job = written(
        tmp_path,
        "    extra_vars: &own {b: 2, until: [2027-03-31, 2027-03-31 10:00:00], mode: 0644}\n"
        "    notify: {<<: {outcomes: failed}}\n"
        "defaults: {extra_vars: {a: yes, b: 1}, notify: {command: mail, outcomes: broken}}",
    )
    assert job.extra_vars == {"a": True, "b": 2, "until": ["2027-03-31", "2027-03-31 10:00:00"], "mode": 0o644}
    assert job.notify == jobs.Notify(("mail",), ("failed",))


@pytest.mark.parametrize(
    "empty", ["extra_vars:", "notify:", "notify: {command: }", "keep:", "ssh_key:", "inventories:"]
)
def test_a_key_without_a_value_is_inherited(tmp_path: Path, empty: str) -> None:
    defaults = "defaults: {extra_vars: {a: 1}, notify: {command: mail}, keep: 3, ssh_key: /key}"
    job = written(tmp_path, f"    {empty}\n{defaults}")
    assert job == written(tmp_path, defaults)
    assert job.notify == jobs.Notify(("mail",))


@pytest.mark.parametrize("own", ["{outcomes: []}", "{outcomes: ''}", "{command: other, outcomes: []}"])
@pytest.mark.parametrize("defaults", ["", "defaults: {notify: {command: mail, outcomes: broken}}"])
def test_without_outcomes_nobody_is_notified(tmp_path: Path, own: str, defaults: str) -> None:
    assert written(tmp_path, f"    notify: {own}\n{defaults}").notify is None


def test_a_repeated_key_still_reaches_the_metrics(tmp_path: Path) -> None:
    (tmp_path / "jobs.yml").write_text("metrics_dir: /m\njobs: {a: {}}\njobs: {b: {}}\n")
    assert jobs.metrics_dir(jobs.read(tmp_path / "jobs.yml"), FILE) == Path("/m")


def test_a_name_that_is_no_file_name() -> None:
    with pytest.raises(BadInput, match="may hold letters, digits"):
        parse({"jobs": {"../renew": RENEW}}, "../renew")


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        (None, "there is no jobs file"),
        ("jobs: [", "is no YAML"),
        ("a: 1\nb:\u00a02\nc: 3", "line 3.*no-break spaces"),
        (b"\xff\xfe\xff", "cannot be read"),
    ],
)
def test_a_file_that_cannot_be_read(tmp_path: Path, text: str | bytes | None, sentence: str) -> None:
    path = tmp_path / "jobs.yml"
    if text is not None:
        path.write_bytes(text.encode() if isinstance(text, str) else text)
    with pytest.raises(BadInput, match=sentence):
        jobs.read(path)


def test_metrics_are_known_of_a_file_that_is_wrong_elsewhere() -> None:
    data = yaml.safe_load("{metrics_dir: m, jobs: [], nonsense: 1}")
    assert jobs.metrics_dir(data, FILE) == Path("/etc/kuberevive/m")
    assert jobs.metrics_dir({"metrics_dir": 5}, FILE) is None
    assert jobs.metrics_dir(None, FILE) is None
    assert jobs.metrics_dir({"metrics_dir": "~/m"}, FILE) == Path.home() / "m"
