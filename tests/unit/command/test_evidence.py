"""kuberevive diagnose --evidence gives the findings of the cluster, and takes nothing in an archive on trust."""

from __future__ import annotations

import gzip
import json
import random
import tarfile
import tracemalloc
from dataclasses import replace
from pathlib import Path

import pytest
from ansible import constants
from builders.backups import INDEX
from builders.captured import captured
from builders.evidence import FOLDER, files_of, packed
from builders.next_boot import lab
from builders.situations import refusing

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.offline import report_of_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.coverage import coverage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import Backup
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.salvage import Salvage
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.precheck import Precheck
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.site_checks.definitions import SiteCheck
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.site_checks.site import SiteResult
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run import call, evidence_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import read_archive
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Node
from kuberevive.main import main

HEALTHY, BROKEN = (captured("current", situation) for situation in ("healthy", "power-loss"))
CLUSTER, M1 = f"{FOLDER}/cluster.json", f"{FOLDER}/m1/facts.json"
CHECK = SiteCheck("raid", "critical", "call us", "the array is degraded", ("masters",), 5, "login hunter2", "", "", 0)


@pytest.fixture
def diagnose(tmp_path, monkeypatch, capfd):
    """Run the command in an empty directory, and return its exit code and its output on one line."""
    monkeypatch.setenv(call.VARIABLE, "")
    monkeypatch.setattr(constants, "DEFAULT_HOST_LIST", [])  # as in that directory: it has no ansible.cfg
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")

    def run(path, *words):
        code = main(["diagnose", "--evidence", str(path), *words])
        return code, " ".join("".join(capfd.readouterr()).replace("\n", " ").split(" "))

    return run


def edited(files, name, change):
    content = json.loads(files[name])
    change(content)
    return {**files, name: json.dumps(content)}


def with_reads(cluster):
    return replace(
        cluster,
        allow=frozenset({"config.revert"}),
        bound={"a": frozenset({"b"})},
        attempts={("swap_off", "m3"): "failed"},
        salvages={("m1", "/x.db"): Salvage(revision=4, kinds={"pods": 7}, lost=("pods/a/b",))},
        prechecks={("m1", "config.revert"): Precheck("no room", ("a/b",))},
        site_results={"m1": [SiteResult(replace(CHECK, command=""), exit_code=1, lines=("md0",))]},
        backup=Backup("/backups", INDEX.name, INDEX),
    )


@pytest.mark.parametrize(
    "make", [lambda: with_reads(BROKEN), lambda: captured("legacy", "power-loss"), refusing, lambda: lab("thirteen")]
)
def test_an_archive_has_all_that_was_known(tmp_path, make):
    archive = read_archive(packed(tmp_path, files_of(make())))
    assert (archive.cluster, archive.lacking) == (replace(make(), is_from_archive=True), {})


def test_the_command_gives_the_findings_the_files_and_the_exit_code(tmp_path, diagnose):
    code, said = diagnose(packed(tmp_path, files_of(BROKEN)))
    report = json.loads(Path("report.json").read_text(encoding="utf-8"))
    assert [f["summary"] for f in report["findings"]] == [f.summary for f in diagnosed(BROKEN).findings]
    assert (code, report["judged_at"], report["run"]) == (2, BROKEN.now.isoformat(), FOLDER.partition("-")[2])
    assert f"as it was at {BROKEN.now:%Y-%m-%d %H:%M:%S} UTC" in said
    assert "kuberevive recover -i INVENTORY" in said
    written = sorted(path.name for path in Path().iterdir())
    assert written == ["certificates.json", "report.html", "report.json", "report.md"]
    for name in written[1:]:
        assert f"from an archive of {BROKEN.now:%Y-%m-%d %H:%M}" in Path(name).read_text(encoding="utf-8")


def test_a_healthy_cluster_gives_exit_code_0_and_the_directory_can_be_chosen(tmp_path, diagnose):
    code, said = diagnose(packed(tmp_path, files_of(HEALTHY)), "-e", "kuberevive_report_dir=there", "--json")
    assert (code, [path.name for path in Path().iterdir()]) == (0, ["there"])
    assert '"state": "healthy"' in said


def test_json_has_the_report_although_it_cannot_be_written(tmp_path, diagnose):
    (tmp_path / "file").touch()
    code, output = diagnose(packed(tmp_path, files_of(HEALTHY)), "--json", f"-ekuberevive_report_dir={tmp_path}/file")
    outcome = json.JSONDecoder().raw_decode(output)[0]
    assert (code, outcome["state"]) == (0, "healthy")
    assert outcome["errors"][0].startswith("no report could be written")


def test_no_secret_of_the_operator_is_saved():
    settings = {"kuberevive_backup_endpoint": "https://me:hunter2@s3", "kuberevive_token": "hunter2"}
    settings["kuberevive_report_dir"] = "/home/hunter2"
    cluster = replace(
        HEALTHY,
        settings={**settings, "kuberevive_renew_within": "45"},
        backup=Backup("/backups", INDEX.name, INDEX, "/keys/hunter2", "https://me:hunter2@s3"),
        site_results={"m1": [SiteResult(CHECK)]},
    )
    text = "".join(files_of(cluster).values())
    assert ("hunter2" in text, "kuberevive_renew_within" in text) == (False, True)


def without_layer(files):
    return edited(files, M1, lambda node: node.update(etcd={"members": 7}))


@pytest.mark.parametrize(
    ("change", "why"),
    [
        (lambda files: edited(files, CLUSTER, lambda all_: all_["cluster"].pop("asked")), "the answers of the pods"),
        (lambda files: edited(files, M1, lambda node: node["host"].pop("disks")), "an earlier version"),
        (lambda files: {name: text for name, text in files.items() if name != M1}, "has no facts of this host"),
        (without_layer, "in the archive"),
    ],
    ids=["a read", "a fact", "a host", "a layer"],
)
def test_what_an_archive_lacks_is_could_not_tell(tmp_path, change, why):
    report = report_of_archive(packed(tmp_path, change(files_of(HEALTHY))))
    assert any(why in outcome.why for outcome in report.diagnosis.unproven)
    assert (report.end[0], report.diagnosis.steps) == ("not_proven", ())


def test_a_read_of_a_node_that_was_never_made_is_could_not_tell(tmp_path):
    unknown = report_of_archive(packed(tmp_path, files_of(BROKEN))).diagnosis.unknown
    assert ("read.history", "m3") in {(outcome.code, outcome.host) for outcome in unknown}


@pytest.mark.parametrize("left_out", ["", "m1", "m3", "w1"])
def test_an_archive_with_only_some_nodes_facts_invents_no_fault(tmp_path, left_out):
    """1.3.0 saved no cluster.json, and nothing of a node that was unreachable or had no problem."""
    files = {name: text for name, text in files_of(HEALTHY).items() if name != CLUSTER and f"/{left_out}/" not in name}
    report = report_of_archive(packed(tmp_path, files))
    assert (report.diagnosis.findings, report.end[0]) == ((), "not_proven")


def flipped(content):
    return content[:-6] + bytes([content[-6] ^ 1]) + content[-5:]


@pytest.mark.parametrize(
    ("damage", "words"),
    [
        (lambda content: content[: len(content) // 2], "is cut off"),
        (lambda content: content[:-4], "is cut off"),
        (flipped, "is damaged"),
        (lambda content: content[:900] + bytes(50) + content[950:], "is damaged"),
        (lambda content: b"", "is damaged"),
        (lambda content: b'{"schema": 1}', "no file evidence-RUN.tar.gz"),
        (lambda content: gzip.compress(b"a log\n" * 999), "no file evidence-RUN.tar.gz"),
        (lambda content: content + gzip.compress(bytes(3 << 20)), "belongs to no file"),
    ],
)
def test_a_damaged_file_gets_an_error_and_no_report(tmp_path, diagnose, damage, words):
    path = packed(tmp_path, files_of(HEALTHY))
    path.write_bytes(damage(path.read_bytes()))
    code, said = diagnose(path)
    assert (code, words in said, str(path) in said, list(Path().iterdir())) == (2, True, True, []), said


def huge(kind, name=M1):
    member = tarfile.TarInfo(name)
    member.type, member.size = kind, 1 << 40
    return member.tobuf(tarfile.GNU_FORMAT)


@pytest.mark.parametrize(
    ("header", "words"),
    [
        (huge(tarfile.REGTYPE), "too large"),
        (huge(tarfile.REGTYPE, "kubelet.log"), "too large"),
        (huge(tarfile.XHDTYPE), "belongs to no file"),
        (huge(tarfile.GNUTYPE_LONGNAME), "belongs to no file"),
    ],
    ids=["facts", "log", "extended header", "name"],
)
def test_nothing_of_any_size_is_read(tmp_path, diagnose, header, words):
    (tmp_path / "large").write_bytes(gzip.compress(header + bytes(4 << 20), 1))
    assert words in diagnose(tmp_path / "large")[1]


def test_the_facts_of_all_nodes_together_have_a_limit(tmp_path, diagnose, monkeypatch):
    files = files_of(HEALTHY)
    monkeypatch.setattr(evidence_archive, "_MOST_OF_FACTS", sum(map(len, files.values())) - 1)
    assert "too large" in diagnose(packed(tmp_path, files))[1]


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (lambda files: {"etc/hosts": "127.0.0.1"}, "has no facts of a cluster"),
        (lambda files: {"ansible/web/facts.json": '{"ansible_os": "x"}'}, "does not describe a node"),
        (lambda files: {**files, "other/m1/facts.json": files[M1]}, "several runs"),
        (lambda files: {**files, M1: "[" * 100_000}, "is damaged"),
        (lambda files: {**files, CLUSTER: "[]"}, "is damaged"),
        (lambda files: {**files, CLUSTER: '{"format": 2, "all": "new"}'}, "a newer Kuberevive"),
        (lambda files: edited(files, CLUSTER, lambda all_: all_["cluster"].update(now="soon")), "Cluster.now"),
        (lambda files: edited(files, M1, lambda node: node.update(reachable="no")), "Node.reachable"),
    ],
)
def test_a_foreign_or_newer_archive_gets_an_error(tmp_path, diagnose, change, words):
    code, said = diagnose(packed(tmp_path, change(files_of(HEALTHY))))
    assert (code, words in said, list(Path().iterdir())) == (2, True, []), said


@pytest.mark.parametrize("item", ["{},", "[],", '"ab",', '{"":0},'])
def test_small_values_do_not_exhaust_the_memory(tmp_path, item):
    many = f"[{item * 1_100_000}0]"
    path = packed(tmp_path, {**files_of(HEALTHY), **{f"{FOLDER}/x{number}/facts.json": many for number in range(3)}})
    tracemalloc.start()
    try:
        with pytest.raises(evidence_archive.ArchiveError, match="too large"):
            read_archive(path)
        assert tracemalloc.get_traced_memory()[1] < 50 << 20
    finally:
        tracemalloc.stop()


def refusal(path):
    with pytest.raises(evidence_archive.ArchiveError) as refused:
        read_archive(path)
    return str(refused.value)


def test_no_file_of_a_node_is_parsed_after_one_that_does_not_fit(tmp_path):
    files = {f"{FOLDER}/a/facts.json": "[]", f"{FOLDER}/b/facts.json": "no JSON"}
    assert "does not describe a node" in refusal(packed(tmp_path, {**files, **files_of(HEALTHY)}))
    assert "a newer Kuberevive" in refusal(packed(tmp_path, {**files, CLUSTER: '{"format": 2}'}))


def test_the_values_of_all_nodes_together_have_a_limit(tmp_path, monkeypatch):
    files = files_of(HEALTHY)
    monkeypatch.setattr(evidence_archive, "_MOST_VALUES", sum(text.count(",") for text in files.values()))
    assert "values of facts" in refusal(packed(tmp_path, files))


@pytest.mark.parametrize("place", ["hosts", "unseen", "files"])
def test_too_many_hosts_are_refused(tmp_path, monkeypatch, place):
    monkeypatch.setattr(evidence_archive, "_MOST_HOSTS", 5)
    files, more = files_of(HEALTHY), [f"x{number}" for number in range(6)]
    if place == "hosts":
        files = edited(files, CLUSTER, lambda all_: all_["hosts"].update(dict.fromkeys(more, ("workers",))))
    elif place == "unseen":
        files = files_of(replace(HEALTHY, unseen=tuple(Node(name, ("workers",)) for name in more)))
    else:
        files |= {f"{FOLDER}/{name}/facts.json": files[M1] for name in more}
    assert "too many hosts: the limit is 5" in refusal(packed(tmp_path, files))


def test_a_host_without_facts_does_not_count_as_inspected(tmp_path):
    files = {name: text for name, text in files_of(HEALTHY).items() if "/w1/" not in name}
    count = coverage(read_archive(packed(tmp_path, files)).cluster)
    assert (count.inspected, count.total, count.skipped) == (3, 4, ("w1",))


def test_a_line_is_cut_where_a_node_would_cut_it(tmp_path):
    files = edited(files_of(HEALTHY), M1, lambda node: node.update(why=f"{'a' * 99_999}\nb"))
    assert read_archive(packed(tmp_path, files)).cluster.node("m1").why == f"{'a' * 16_384}\nb"


@pytest.mark.parametrize("name", ["evidence.tar", "evidence.tar.gz"])
def test_an_archive_that_a_browser_has_unpacked_is_read_unless_it_is_cut_off(tmp_path, name):
    content = gzip.decompress(packed(tmp_path, files_of(HEALTHY)).read_bytes())
    (tmp_path / name).write_bytes(content)
    assert read_archive(tmp_path / name).cluster == replace(HEALTHY, is_from_archive=True)
    with tarfile.open(tmp_path / name) as archive:
        last = archive.getmembers()[-1]
    (tmp_path / name).write_bytes(content[: last.offset])
    assert "is cut off" in refusal(tmp_path / name)


def test_no_path_of_an_archive_is_written_and_no_link_followed(tmp_path, diagnose):
    link = tarfile.TarInfo(f"{FOLDER}/m9/facts.json")
    link.type, link.linkname = tarfile.SYMTYPE, str(tmp_path / "evidence.tar.gz")
    others = {"../outside": "x", str(tmp_path / "absolute"): "x", link: None}
    assert diagnose(packed(tmp_path, {**files_of(HEALTHY), **others}))[0] == 0
    assert sorted(path.name for path in tmp_path.iterdir()) == ["evidence.tar.gz", "work"]


@pytest.mark.slow
def test_text_stays_text(tmp_path, diagnose):
    markup = json.dumps("<script>alert(1)</script>\x1b[2J\"'><img src=x>")[1:-1]
    files = {
        name: text.replace('"m3"', f'"m3{markup}"').replace("/swap.img", markup).replace("degraded", markup)
        for name, text in files_of(with_reads(BROKEN)).items()
    }
    for words in ((), ("-v",)):
        code, said = diagnose(packed(tmp_path, files), *words)
        assert (code, "alert(1)" in said, "\x1b" in said) == (2, True, False), said
    page = Path("report.html").read_text(encoding="utf-8")
    assert ("alert(1)" in page, "<script>alert" in page, "<img" in page) == (True, False, False)


@pytest.mark.slow
def test_any_wrong_value_gives_a_report_or_an_error(tmp_path, diagnose):
    chance, files = random.Random(7), files_of(with_reads(BROKEN))

    def spoil(content):
        while True:
            key = chance.choice(list(content) if isinstance(content, dict) else range(len(content)))
            if not isinstance(content[key], dict | list) or not content[key] or chance.random() < 0.2:
                content[key] = chance.choice([None, -(10**30), "", "\ud800", [[]], {"a": 1}, "2020-01-01"])
                return
            content = content[key]

    for __ in range(5):
        code, said = diagnose(packed(tmp_path, edited(files, chance.choice(list(files)), spoil)))
        assert (code, "Verdict:" in said or "evidence.tar.gz: " in said) == (2, True)


@pytest.mark.parametrize(
    ("words", "named"),
    [
        (["root@192.0.2.11"], "root@192.0.2.11"),
        (["-l", "m1"], "--limit"),
        (["--tags", "canary"], "--tags"),
        (["--allow", "config.revert"], "--allow"),
        (["--save-evidence"], "--save-evidence"),
        (["-e", "kuberevive_renew_within=9"], "-e kuberevive_renew_within"),
    ],
)
def test_an_option_without_an_effect_is_refused(diagnose, words, named):
    assert f"leave out {named}." in diagnose("any.tar.gz", *words)[1]


def test_an_inventory_that_cannot_be_read_is_not_passed_over(diagnose):
    assert "could not read the settings of missing.ini" in diagnose("any.tar.gz", "-i", "missing.ini")[1]


@pytest.mark.parametrize(("name", "words"), [("missing.tar.gz", "No such file"), (".", "Is a directory")])
def test_a_file_that_cannot_be_read(diagnose, name, words):
    assert words in diagnose(name)[1]


@pytest.mark.parametrize("words", [["root@192.0.2.11"], ["-i", "hosts.ini"], ["--check"], ["--evidence", "x.tar.gz"]])
def test_the_example_is_never_taken_for_the_cluster_that_the_operator_names(tmp_path, monkeypatch, capfd, words):
    monkeypatch.chdir(tmp_path)
    assert main(["diagnose", "--example", *words]) == 2
    output, error = capfd.readouterr()
    assert output == ""
    assert "--example" in error
    assert list(tmp_path.iterdir()) == []
