"""The filters, on what real nodes hold: values, one sentence for bad input, and every documented example as a play."""

from __future__ import annotations

import json
import re
import sys
from datetime import datetime, timedelta, timezone
from functools import cache
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from ansible.errors import AnsibleFilterError
from builders.ansible_playbook import ansible_playbook
from builders.captured import answers, captured
from builders.diagnosed import diagnose
from builders.unusual_pods import with_separate_values
from builders.wire import read_probe

from ansible_collections.kuberevive.cluster.plugins.filter import certificates as certificates_plugin
from ansible_collections.kuberevive.cluster.plugins.filter.certificates import certificates
from ansible_collections.kuberevive.cluster.plugins.filter.findings import findings
from ansible_collections.kuberevive.cluster.plugins.filter.initial_cluster import initial_cluster
from ansible_collections.kuberevive.cluster.plugins.filter.manifest_flags import manifest_flags
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.etcd import etcd_replacement
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.etcd.etcd_gateway import Member
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis

ROOT = Path(__file__).resolve().parents[3]
CONF = "/etc/kubernetes"
MANIFESTS = f"{CONF}/manifests"
KUBELET = "/var/lib/kubelet/pki/kubelet-client-current.pem"
NOW = datetime(2026, 12, 1, tzinfo=timezone.utc)
SECRET = "c2VjcmV0LXNlY3JldC1zZWNyZXQ"


@cache
def files(profile: str = "current") -> dict[str, str]:
    """What m1 of the healthy cluster holds, by path."""
    reported = next(text for name, _, _, text in answers(profile, "healthy") if name == "m1")
    sections = read_probe(reported).sections.values()
    return {path: file.content for section in sections for path, file in section.files.items() if file.content}


@pytest.fixture(scope="module")
def place(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """A directory with the report.json of a cluster after a power loss."""
    cluster = captured("current", "power-loss")
    found, outcomes = diagnose(cluster)
    made = tmp_path_factory.mktemp("place")
    report.save(made, Diagnosis(found, *plan(cluster, found), (), outcomes), cluster, would=0, done=[], run_id="r1")
    return made


@pytest.fixture
def report_data(place: Path) -> Any:
    """The same as a playbook has it after from_json."""
    return json.loads((place / "report.json").read_text(encoding="utf-8"))


@pytest.fixture
def _december(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(certificates_plugin, "datetime", SimpleNamespace(now=lambda _: NOW))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("parts", "picked"),
    [
        (
            {"code": "etcd.*"},
            [
                "etcd.member_data_lost@m2",
                "etcd.member_unreachable@m1",
                "etcd.member_unreachable@m3",
                "etcd.start_unsafe@m2",
            ],
        ),
        ({"code": "etcd.*", "severity": "critical", "host": "m2"}, ["etcd.member_data_lost@m2"]),
        (
            {"code": ["host.*", "*.kubeconfig_expired"], "host": ["m2", "m3"]},
            ["host.disk_full@m2", "host.swap_on@m3", "pki.kubeconfig_expired@m2", "pki.kubeconfig_expired@m3"],
        ),
        (
            {"severity": ["warning", "info"], "host": "m1"},
            ["pki.admin_kubeconfig_stale@m1", "controllers.down@m1", "kubelet.bootstrap_kubeconfig_missing@m1"],
        ),
        ({"code": "etcd"}, []),
        ({"code": "*", "host": "nobody"}, []),
    ],
)
def test_findings_are_picked_from_all_that_holds_them(
    report_data: Any, parts: dict[str, Any], picked: list[str]
) -> None:
    small = [{"code": f["code"], "host": f["host"], "severity": f["severity"]} for f in report_data["findings"]]
    for given in (report_data, report_data["findings"], {"findings": small, "changed": False}):
        assert [f"{f['code']}@{f['host']}" for f in findings(given, **parts)] == picked
    assert all(f in report_data["findings"] for f in findings(report_data, **parts))


def test_without_words_all_findings_are_picked(report_data: Any) -> None:
    assert findings(report_data) == report_data["findings"] != []
    assert findings({"findings": []}) == []


@pytest.mark.parametrize("profile", ["current", "legacy"])
@pytest.mark.parametrize(
    ("path", "subjects"),
    [
        (f"{CONF}/pki/ca.crt", [("CN=kubernetes", True)]),
        (f"{CONF}/scheduler.conf", [("CN=kubernetes", True), ("CN=system:kube-scheduler", False)]),
        (KUBELET, [("CN=system:node:m1,O=system:nodes", False)]),
        ("/var/lib/kubelet/pki/kubelet.crt", [("CN=m1@", False), ("CN=m1-ca@", True)]),
    ],
)
def test_certificates_of_what_lies_on_a_node(profile: str, path: str, subjects: list[tuple[str, bool]]) -> None:
    found = [(re.sub(r"@\d+", "@", c["subject"]), c["is_ca"]) for c in certificates(files(profile)[path])]
    assert found == subjects


@pytest.mark.usefixtures("_december")
def test_what_is_reported_of_a_certificate() -> None:
    (kubelet,) = certificates(files()[KUBELET])
    assert re.fullmatch("[0-9a-f]{64}", kubelet.pop("sha256"))
    assert kubelet == {
        "subject": "CN=system:node:m1,O=system:nodes",
        "issuer": "CN=kubernetes",
        "not_before": "2026-11-21T00:13:18+00:00",
        "not_after": "2027-11-21T00:18:18+00:00",
        "days_left": 355,
        "sans": [],
        "usages": ["clientAuth"],
        "is_ca": False,
    }


@pytest.mark.parametrize(
    ("within", "count"),
    [("", 2), ("355d", 0), ("356d", 1), ("8520h", 0), ("8521h", 1), ("99999d", 2), ("0h", 0)],
)
@pytest.mark.usefixtures("_december")
def test_certificates_that_expire_in_time(within: str, count: int) -> None:
    assert len(certificates(files()[f"{CONF}/scheduler.conf"], within)) == count


def test_one_that_has_expired_is_near(monkeypatch: pytest.MonkeyPatch) -> None:
    later = SimpleNamespace(now=lambda _: NOW + timedelta(days=355, hours=12))
    monkeypatch.setattr(certificates_plugin, "datetime", later)
    assert [c["days_left"] for c in certificates(files()[KUBELET], "0h")] == [-1]


@pytest.mark.parametrize("change", ["json", "folded", "no CA", "other users", "no context"])
def test_kubeconfigs_however_they_are_written(change: str) -> None:
    plain = files()[f"{CONF}/scheduler.conf"]
    config = yaml.safe_load(plain)
    cluster, user = config["clusters"][0]["cluster"], config["users"][0]
    if change == "no CA":
        cluster["certificate-authority-data"] = None
    if change in ("other users", "no context"):
        config["users"].append({**user, "name": "other"})
    if change == "no context":
        config["current-context"] = ""
        config["contexts"] = None
    text = json.dumps(config) if change == "json" else yaml.safe_dump(config)
    if change == "folded":
        text = re.sub(r"-data: (\S{64})(\S+)", r"-data: |\n      \1\n      \2", plain)
        assert text != plain
    authority, scheduler = certificates(plain)
    users = [scheduler] * len(config["users"])
    assert certificates(text) == (users if change == "no CA" else [authority, *users])


@pytest.mark.parametrize("profile", ["current", "legacy"])
@pytest.mark.parametrize(
    ("component", "flags"),
    [
        ("etcd", {"name": "m1", "client-cert-auth": "true", "data-dir": "/var/lib/etcd"}),
        ("kube-apiserver", {"authorization-mode": "Node,RBAC", "secure-port": "6443", "allow-privileged": "true"}),
        ("kube-controller-manager", {"leader-elect": "true"}),
        ("kube-scheduler", {"kubeconfig": f"{CONF}/scheduler.conf"}),
    ],
)
def test_flags_of_the_manifests_of_a_node(profile: str, component: str, flags: dict[str, str]) -> None:
    text = files(profile)[f"{MANIFESTS}/{component}.yaml"]
    reported = manifest_flags(text)
    assert reported.items() >= flags.items()
    assert len(reported) == len(re.findall("^ +- --", text, re.MULTILINE))
    for other in (with_separate_values(text), json.dumps(yaml.safe_load(text))):
        assert manifest_flags(other) == manifest_flags(text, component) == reported


def pod(*containers: tuple[str, list[str]], **more: Any) -> str:
    """A manifest of these containers with their commands."""
    return json.dumps(
        {"kind": "Pod", "spec": {"containers": [{"name": n, "command": c} for n, c in containers]}, **more}
    )


def test_flags_as_components_read_them() -> None:
    arguments = [
        "kube-apiserver",
        "--v=2",
        "--profiling",
        "--v=4",
        "--etcd-servers=https://a:2379",
        "--etcd-servers",
        "https://b:2379",
    ]
    text = pod(
        ("kube-apiserver", [*arguments, "--feature-gates=A=true", "--audit-log-path=", "--feature-gates=B=false"]),
        ("beside", ["x", "--v=9"]),
    )
    assert manifest_flags(text, "beside") == {"v": "9"}
    assert manifest_flags(text, container="kube-apiserver") == {
        "v": "4",
        "profiling": "true",
        "etcd-servers": "https://a:2379,https://b:2379",
        "feature-gates": "A=true,B=false",
        "audit-log-path": "",
    }


@pytest.mark.parametrize(
    ("value", "members"),
    [
        ("m1=https://10.0.0.1:2380", [("m1", "https://10.0.0.1:2380")]),
        (
            "m1=https://10.0.0.1:2380,m1=https://[fd00::1]:2380,m2=http://m2:2380,",
            [("m1", "https://10.0.0.1:2380"), ("m1", "https://[fd00::1]:2380"), ("m2", "http://m2:2380")],
        ),
        ("", []),
    ],
)
def test_members_of_an_initial_cluster(value: str, members: list[tuple[str, str]]) -> None:
    assert initial_cluster(value) == [{"name": name, "peer_url": url} for name, url in members]


def test_the_value_that_a_repair_writes_is_read_back() -> None:
    members = [Member("1", "m1", ("https://a:2380", "https://b:2380"), ()), Member("2", "m2", ("https://c:2380",), ())]
    reported = initial_cluster(etcd_replacement.initial_cluster(members, "m2", ["https://c:2380"]))
    assert [tuple(each.values()) for each in reported] == [(m.name, url) for m in members for url in m.peer_urls]


def without_data(path: str) -> str:
    """A kubeconfig whose certificates are cut off."""
    return re.sub(r"(certificate-data: \S{40})\S+", r"\1", files()[path])


BAD: dict[str, tuple[Any, str]] = {
    "a report as text": (lambda: findings(f'{{"findings": "{SECRET}"}}'), "from_json"),
    "another dict": (lambda: findings({"certificates": [SECRET]}), "no list of findings"),
    "a list of something else": (lambda: findings([{"code": SECRET}]), "no list of findings"),
    "an unknown severity": (lambda: findings([], severity="high"), "critical, warning, info"),
    "a private key alone": (
        lambda: certificates(f"-----BEGIN PRIVATE KEY-----\n{SECRET}\n"),
        "no certificate in the text",
    ),
    "a broken certificate": (
        lambda: certificates(files()[KUBELET].replace("MII", "MIJ", 1) + SECRET),
        "cannot be read",
    ),
    "a kubeconfig cut off": (lambda: certificates(without_data(f"{CONF}/scheduler.conf")), "cannot be read"),
    "a kubeconfig of files": (
        lambda: certificates(files()[f"{CONF}/kubelet.conf"]),
        f"give the content of {KUBELET} instead",
    ),
    "what slurp returns": (lambda: certificates("LS0tLS1CRUdJTiBDRVJUSUZJQ0FURS0tLS0t"), "b64decode"),
    "YAML that no kubeconfig is": (lambda: certificates(f"a: 2020-99-99\nb: *{SECRET}"), "give PEM or a kubeconfig"),
    "a time without unit": (lambda: certificates(SECRET, within="60"), "60d or 12h"),
    "broken YAML": (lambda: manifest_flags(f"kind: Pod\nvalue: *{SECRET}"), "not the manifest of a Pod"),
    "no Pod": (lambda: manifest_flags(f"kind: Secret\ndata: {{a: {SECRET}}}"), "not the manifest of a Pod"),
    "several containers": (lambda: manifest_flags(pod(("a", ["--x=1"]), ("b", [SECRET]))), "name one of a, b"),
    "another container": (lambda: manifest_flags(pod(("a", [SECRET])), "etcd"), "name one of a"),
    "a command that is no list": (
        lambda: manifest_flags(pod(("a", SECRET))),  # type: ignore[arg-type]  # wrong on purpose
        "container a cannot be read",
    ),
    "a member without URL": (lambda: initial_cluster(f"m1=https://a:2380,{SECRET}"), "entry 2 of the value"),
    "a URL without member": (lambda: initial_cluster(f"https://u:{SECRET}@a:2380"), "entry 1 of the value"),
}


@pytest.mark.parametrize("what", BAD)
def test_bad_input_is_one_sentence_without_what_was_given(what: str) -> None:
    call, phrase = BAD[what]
    with pytest.raises(AnsibleFilterError) as error:
        call()
    output = str(error.value)
    assert phrase in output
    assert "\n" not in output
    assert SECRET not in output
    assert error.value.__cause__ is None
    assert error.value.__suppress_context__ or error.value.__context__ is None


SHOWN = (
    "the etcd member of m2 has lost its data",
    '"pki.kubeconfig_expired"',
    '"2027-11-21T00:18:18+00:00"',
    '"https://10.77.1.11:2380"',
    '"https://127.0.0.1:2379"',
)


def examples() -> list[dict[str, Any]]:
    """Every play and task in the filters' documentation and on the pages that name them."""
    plays: list[dict[str, Any]] = []
    for path in sorted((ROOT / "plugins/filter").glob("*.yml")):
        tasks = yaml.safe_load(yaml.safe_load(path.read_text(encoding="utf-8"))["EXAMPLES"])
        plays.append({"name": path.stem, "hosts": "m1", "gather_facts": False, "tasks": tasks})
    for page in ("certificate-report", "scripts"):
        blocks = re.findall(
            r"^```yaml\n(- .+?)^```", (ROOT / f"docs/{page}.md").read_text("utf-8"), re.DOTALL | re.MULTILINE
        )
        assert len(blocks) == 1, page
        plays += yaml.safe_load(blocks[0])
    return plays


@pytest.mark.slow
def test_every_documented_example_runs(place: Path) -> None:
    """In the place of a node's directories stand others with the same files; the last play fails, as its page says."""
    for path, text in {**files(), "/.kube/config": files()[f"{CONF}/admin.conf"]}.items():
        (place / path[1:]).parent.mkdir(parents=True, exist_ok=True)
        (place / path[1:]).write_text(text, encoding="utf-8")
    text = re.sub(r"(?<=src: )(?=/)", str(place), yaml.safe_dump(examples(), width=1000))
    (place / "examples.yml").write_text(text, encoding="utf-8")
    local = ("-i", "m1,", "-c", "local", "-e", f"ansible_python_interpreter={sys.executable}")
    done = ansible_playbook(*local, str(place / "examples.yml"), env={"HOME": str(place)})
    *healthy, last = done.stdout.partition("PLAY RECAP")[0].split("TASK [")[1:]
    assert [output for output in healthy if "\nok: " not in output] == []
    assert [word for word in SHOWN if word not in "".join(healthy)] == []
    assert "7 of 7 control plane certificates expired" in last
    assert done.returncode == 2
