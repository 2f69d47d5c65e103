"""Bad inventories, bad values and hosts that are not nodes give one sentence and change nothing. Needs no lab."""

from __future__ import annotations

import csv
import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
import yaml
from builders.ansible_playbook import ansible_playbook
from builders.replayed import of_today
from builders.wire import sent

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.preflight import problems, strategy_problems

ROOT = Path(__file__).resolve().parents[2]
PLAYBOOKS = ("diagnose", "recover-power-loss")
REPORT = "certificate-report"
# Nobody listens on port 1: whoever asks is refused at once.
NOBODY = {"ansible_host": "127.0.0.1", "ansible_port": 1}


def inventory(path: Path, **groups: dict[str, Any] | None) -> Path:
    """An inventory file with these groups."""
    children = {name: {"hosts": hosts} for name, hosts in groups.items()}
    path.write_text(yaml.safe_dump({"all": {"children": children}}), encoding="utf-8")
    return path


def play(hosts: Path, playbook: str, *arguments: str) -> subprocess.CompletedProcess[str]:
    """The operator's command."""
    settings = json.dumps({"kuberevive_report_dir": str(hosts.parent)})
    return ansible_playbook("-i", str(hosts), f"playbooks/{playbook}.yml", "-e", settings, *arguments)


def ssh_that(path: Path, then: str) -> dict[str, Any]:
    """Return host variables whose ssh runs the command locally, isolated, and applies `then` to the answer."""
    here = "exec 2>&1; for word; do command=$word; done\n"
    path.write_text(f'#!/bin/bash\n{here}unshare --pid --fork --mount-proc sh -c "$command" {then}\n', encoding="utf-8")
    path.chmod(0o755)
    return {"ansible_host": "192.0.2.1", "ansible_ssh_executable": str(path)}


@pytest.mark.parametrize("playbook", [*PLAYBOOKS, REPORT])
@pytest.mark.parametrize(
    ("groups", "sentence"),
    [
        ({"workers": {"w1": NOBODY}}, "the inventory has no group 'masters'"),
        ({"masters": {}, "workers": {"w1": NOBODY}}, "the group 'masters' of the inventory is empty"),
    ],
    ids=["no masters", "empty masters"],
)
def test_an_inventory_that_cannot_be_right(
    tmp_path: Path, playbook: str, groups: dict[str, Any], sentence: str
) -> None:
    done = play(inventory(tmp_path / "hosts.yml", **groups), playbook)
    assert done.returncode == 2, done.stdout + done.stderr
    assert f"Nothing was done: {sentence}" in done.stdout
    assert "every node" not in done.stdout.partition("PLAY RECAP")[0].partition("TASK")[2]
    assert not list(tmp_path.glob("*.json"))


@pytest.mark.parametrize("playbook", [*PLAYBOOKS, REPORT])
def test_a_limit_that_leaves_nobody(tmp_path: Path, playbook: str) -> None:
    """It ended with 0, and nobody had been asked."""
    hosts = inventory(tmp_path / "hosts.yml", masters={"m1": NOBODY}, balancers={"lb1": NOBODY})
    done = play(hosts, playbook, "-l", "lb1")
    assert done.returncode == 2, done.stdout + done.stderr
    assert "Nothing was done: --limit lb1 leaves no host of the groups" in done.stdout
    foreign = inventory(tmp_path / "other.yml", kube_node={"w1": NOBODY})
    done = play(foreign, playbook, "-l", "w1")
    assert "Nothing was done: the inventory has no group 'masters'" in done.stdout


@pytest.mark.parametrize(("strategy", "sentences"), [("linear", 0), ("ansible.builtin.free", 1), ("host_pinned", 1)])
def test_a_strategy_in_which_nodes_run_ahead(strategy: str, sentences: int) -> None:
    assert len(strategy_problems(strategy)) == sentences


def test_a_host_whose_variables_cannot_be_evaluated_is_not_reached(tmp_path: Path) -> None:
    """It counted as left out by --limit, so that its etcd member was missing and the rest was called healthy."""
    lost = {**NOBODY, "ansible_host": "{{ lookup('ansible.builtin.file', '/nowhere/address') }}"}
    done = play(inventory(tmp_path / "hosts.yml", masters={"m1": NOBODY, "m2": lost}), "diagnose")
    assert done.returncode == 2, done.stdout + done.stderr
    report = json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))
    assert [(f["code"], f["host"]) for f in report["findings"]] == [
        ("host.unreachable", "m1"),
        ("host.unreachable", "m2"),
    ]


def test_an_inventory_that_is_not_there(tmp_path: Path) -> None:
    done = play(tmp_path / "nowhere.yml", "diagnose")
    assert done.returncode == 2, done.stdout + done.stderr
    assert f"Nothing was done: the inventory {tmp_path}/nowhere.yml does not exist" in done.stdout


@pytest.mark.parametrize(
    ("allow", "sentence"),
    [
        (
            ["etcd.everything"],
            "kuberevive_allow contains the unknown name 'etcd.everything'; known names: addon.missing, ",
        ),
        (True, "kuberevive_allow must be a list of names"),
    ],
    ids=["unknown name", "no list"],
)
def test_consent_that_nothing_asks_for(tmp_path: Path, allow: object, sentence: str) -> None:
    hosts = inventory(tmp_path / "hosts.yml", masters={"m1": NOBODY})
    done = play(hosts, "recover-power-loss", "-e", json.dumps({"kuberevive_allow": allow}))
    assert done.returncode == 2, done.stdout + done.stderr
    assert f"Nothing was done: {sentence}" in done.stdout


def test_consent_of_one_host(tmp_path: Path) -> None:
    own = {**NOBODY, "kuberevive_allow": ["{{ 'etcd.' ~ 'member_data_lost' }}"]}
    hosts = inventory(tmp_path / "hosts.yml", masters={"m1": NOBODY, "m2": own})
    done = play(hosts, "recover-power-loss")
    assert done.returncode == 2, done.stdout + done.stderr
    assert (
        "Nothing was done: kuberevive_allow applies to the whole run, but the hosts have different values"
        in done.stdout
    )
    assert "m1: not set; m2: ['etcd.member_data_lost']" in done.stdout
    assert "UNREACHABLE" not in done.stdout
    assert "PLAY [Diagnose" not in done.stdout


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_hosts_that_nobody_reaches(tmp_path: Path, playbook: str) -> None:
    done = play(inventory(tmp_path / "hosts.yml", masters={"m1": NOBODY}, workers={"w1": NOBODY}), playbook)
    assert done.returncode == 2, done.stdout + done.stderr
    report = json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))
    assert [(f["code"], f["host"]) for f in report["findings"]] == [
        ("host.unreachable", "m1"),
        ("host.unreachable", "w1"),
    ]
    assert [node["why"] for node in report["nodes"] if "Connection refused" not in node["why"]] == []
    assert "changed=0" in done.stdout
    assert "Traceback" not in done.stdout + done.stderr


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_a_machine_that_is_no_kubernetes_node(tmp_path: Path, playbook: str) -> None:
    hosts = inventory(tmp_path / "hosts.yml", masters={"m1": ssh_that(tmp_path / "ssh", "")})
    done = play(hosts, playbook)
    assert done.returncode == 2, done.stdout + done.stderr
    assert "there is no kubelet on this machine" in done.stdout
    assert json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))["steps"] == []


@pytest.mark.parametrize("playbook", PLAYBOOKS)
def test_a_machine_that_says_something_else(tmp_path: Path, playbook: str) -> None:
    hosts = inventory(tmp_path / "hosts.yml", masters={"m1": ssh_that(tmp_path / "ssh", "| sed 's/^/Welcome! /'")})
    done = play(hosts, playbook)
    assert done.returncode == 2, done.stdout + done.stderr
    assert "the node did not return the expected data" in done.stdout


def test_an_ansible_core_that_is_too_old() -> None:
    groups = {"masters": ["m1"], "workers": []}
    assert problems(groups, [], "2.15.13") == [
        "ansible-core 2.15.13 is too old: install 2.16 or newer on the machine that runs the playbooks"
    ]
    assert problems(groups, [], "2.16.0") == []


@pytest.mark.parametrize(("version", "is_refused"), [("3.4.8", True), ("41.0.7", True), ("42.0.0", False)])
def test_a_cryptography_that_is_too_old(monkeypatch: pytest.MonkeyPatch, version: str, is_refused: bool) -> None:
    monkeypatch.setattr("cryptography.__version__", version)
    said = " ".join(problems({"masters": ["m1"]}, [], "2.16.3"))
    assert (f"cryptography {version} is too old: install 42 or newer" in said) is is_refused


@pytest.mark.parametrize(
    "written",
    ["{{ inventory_hostname }}.nodes.invalid", "{{ long_name }}"],
    ids=["by the host's name", "by a variable"],
)
def test_a_delegated_look_reaches_the_host_it_names(tmp_path: Path, written: str) -> None:
    """An inventory as many write it: every address by a template of the host's own name."""
    variables = ssh_that(tmp_path / "ssh", "")
    log = tmp_path / "reached"
    fake = (
        (tmp_path / "ssh").read_text(encoding="utf-8").replace("exec 2>&1;", f'echo "${{@: -2:1}}" >>{log}; exec 2>&1;')
    )
    (tmp_path / "ssh").write_text(fake, encoding="utf-8")
    names = {
        name: {**variables, "ansible_host": written, "long_name": f"{name}.nodes.invalid"} for name in ("m1", "m2")
    }
    for own in names.values():
        if "long_name" not in written:
            del own["long_name"]
    play(inventory(tmp_path / "hosts.yml", masters=names), "diagnose", "--limit", "m1")
    assert sorted(set(log.read_text(encoding="utf-8").split())) == ["m1.nodes.invalid", "m2.nodes.invalid"]


def calendar_of(
    folder: Path, playbook: str, *arguments: str, **answers: str | None
) -> tuple[subprocess.CompletedProcess[str], Any]:
    """What the operator sees of nodes that answer so (None: nobody reaches them), and certificates.json."""
    for host, answer in answers.items():
        if answer is not None:
            (folder / f"{host}.txt").write_text(sent(answer), encoding="utf-8")
    ssh = folder / "ssh"
    fake = "for word; do case $word in *.node) host=${word%.node} ;; esac; done; cat >/dev/null"
    ssh.write_text(f"#!/bin/sh\n{fake}; cat '{folder}'/$host.txt\n", encoding="utf-8")
    ssh.chmod(0o755)
    hosts = {
        host: NOBODY if answer is None else {"ansible_host": f"{host}.node", "ansible_ssh_executable": str(ssh)}
        for host, answer in answers.items()
    }
    groups = {"masters": {h: v for h, v in hosts.items() if h[0] == "m"}, "workers": {"w1": hosts["w1"]}}
    done = play(inventory(folder / "hosts.yml", **groups), playbook, *arguments)
    assert "Traceback" not in done.stdout + done.stderr
    assert "changed=0" in done.stdout
    path = folder / "certificates.json"
    return done, json.loads(path.read_text(encoding="utf-8")) if path.exists() else None


def answers(situation: str) -> dict[str, str | None]:
    """What the four nodes of a real cluster said."""
    return {each.name: each.text for each in of_today(situation)}


@pytest.mark.parametrize("check", [(), ("--check",)], ids=["", "check"])
def test_the_calendar_of_a_cluster_whose_certificates_expired(tmp_path: Path, check: tuple[str, ...]) -> None:
    done, data = calendar_of(tmp_path, REPORT, *check, **answers("power-loss"))
    assert done.returncode == 2
    assert (
        "certificates that the cluster relies on are unusable: m1:/etc/kubernetes/admin.conf (expired)" in done.stdout
    )
    with (tmp_path / "certificates.csv").open(encoding="utf-8", newline="") as file:
        read = list(csv.DictReader(file))
    assert [(row["node"], row["path"], row["not_after"]) for row in read] == [
        (row["node"], row["path"], row["not_after"]) for row in data["certificates"]
    ]
    assert {row["node"] for row in read} == {"m1", "m2", "m3", "w1"}
    assert data["counts"]["expired"] >= 35
    assert data["could_not_tell"] == []
    assert "PRIVATE KEY" not in done.stdout
    table = done.stdout.partition("EXPIRES (UTC)")[2].partition("\n\n")[0].splitlines()[1:]
    assert [line.split()[0] for line in table] == [row["not_after"][:10] for row in read]


def test_what_the_calendar_lacks_is_named(tmp_path: Path) -> None:
    whole = answers("healthy")
    torn = str(whole["m3"])
    done, data = calendar_of(
        tmp_path, REPORT, **{**whole, "m2": "Welcome!\n", "m3": torn[: torn.index("pki|val\tkubeadm")], "w1": None}
    )
    assert done.returncode == 2
    reported = {(each["node"], each["what"]): each["why"] for each in data["could_not_tell"]}
    assert "did not return the expected data" in reported.pop(("m2", "all certificates"))
    assert "Connection refused" in reported.pop(("w1", "all certificates"))
    assert reported == {
        ("m3", "control plane certificates and kubeconfigs"): "the answer was cut off in the middle of it",
        ("m3", "kubelet certificates"): "the answer was cut off before it",
    }
    assert {row["node"] for row in data["certificates"]} == {"m1"}
    assert "not everything could be inspected on m2, m3, w1" in done.stdout


def test_the_calendar_of_one_node_also_has_the_control_plane(tmp_path: Path) -> None:
    done, data = calendar_of(tmp_path, REPORT, "--limit", "m2", **answers("healthy"))
    assert {row["node"] for row in data["certificates"]} == {"m1", "m2", "m3"}
    assert [(each["node"], each["critical"]) for each in data["could_not_tell"]] == [("w1", False)]
    assert done.returncode == (2 if any(row["critical"] for row in data["certificates"]) else 0)


@pytest.mark.parametrize(
    ("word", "sentence"),
    [
        ("kuberevive_renew_within=soon", "kuberevive_renew_within must be a number of days, not 'soon'"),
        ("kuberevive_report_dir=/proc/nowhere", "the calendar above could not be written into /proc/nowhere"),
    ],
)
def test_words_that_the_calendar_cannot_follow(tmp_path: Path, word: str, sentence: str) -> None:
    done, data = calendar_of(tmp_path, REPORT, "-e", word, **answers("healthy"))
    assert (done.returncode, data) == (2, None)
    assert sentence in done.stdout


@pytest.mark.parametrize(("playbook", "arguments"), [("diagnose", ()), ("renew-certificates", ("--check",))])
@pytest.mark.release
def test_the_calendar_lies_beside_the_report_and_ends_nothing(
    tmp_path: Path, playbook: str, arguments: tuple[str, ...]
) -> None:
    done, data = calendar_of(tmp_path, playbook, *arguments, **answers("power-loss"))
    report = json.loads((tmp_path / "report.json").read_text(encoding="utf-8"))
    assert done.returncode == 2, "something critical is wrong, says the diagnosis"
    assert "certificates that the cluster relies on" not in done.stdout
    assert "EXPIRES (UTC)" not in done.stdout
    assert not (tmp_path / "certificates.csv").exists()
    assert (data["run"], data["nodes"]) == (report["run"], report["nodes"])
    assert data["counts"]["expired"] >= 35


def test_values_as_people_type_them_and_a_misspelt_name(tmp_path: Path) -> None:
    words = "kuberevive_expected_down=w1,w2 kuberevive_allow=etcd.quota_raise,addon.missing kuberevive_evidence=n"
    words += " kuberevive_renew_within=2w kuberevive_settle_seconds=1m kuberevive_alow=x"
    own = {**NOBODY, "kuberevive_keep_run": 3, "kuberevive_site": "north"}
    hosts = inventory(tmp_path / "hosts.yml", masters={"m1": own}, workers={"w1": NOBODY, "w2": NOBODY})
    done = play(hosts, "recover-power-loss", "-e", words)
    assert "1 critical finding: host.unreachable on m1." in done.stdout
    assert [line.split()[-1] for line in done.stderr.split("?") if "Did" in line] == [
        "kuberevive_allow",
        "kuberevive_keep_runs",
    ]


@pytest.mark.parametrize(
    ("window", "sentence"),
    [("2w", "2 critical findings: host.unreachable"), ("soon", "Nothing was done: kuberevive_renew_within must be")],
)
def test_a_setting_may_use_the_variables_of_another_host(tmp_path: Path, window: str, sentence: str) -> None:
    shared = {
        "kuberevive_required_urls": ["http://{{ hostvars['w1'].ansible_host }}:1/shop"],
        "kuberevive_renew_within": "{{ hostvars[groups.masters[0]].window }}",
    }
    masters, workers = {"m1": {**NOBODY, **shared, "window": window}}, {"w1": {**NOBODY, **shared}}
    done = play(inventory(tmp_path / "hosts.yml", masters=masters, workers=workers), "diagnose")
    assert sentence in done.stdout, done.stdout + done.stderr


def test_a_schedule_without_a_control_machine(tmp_path: Path) -> None:
    done = play(inventory(tmp_path / "hosts.yml", masters={"m1": NOBODY}), "schedule-renewal")
    assert done.returncode == 2, done.stdout + done.stderr
    assert "Nothing was done: the inventory has no host in group 'control'" in done.stdout


def test_a_control_machine_without_systemd(tmp_path: Path) -> None:
    control = ssh_that(tmp_path / "ssh", "")
    fake = (
        (tmp_path / "ssh")
        .read_text(encoding="utf-8")
        .replace("exec 2>&1; ", "")
        .replace("--mount-proc sh", "--mount-proc timeout 60 sh")
    )
    (tmp_path / "ssh").write_text(fake, encoding="utf-8")
    hosts = inventory(tmp_path / "hosts.yml", control={"c1": {**control, "ansible_python_interpreter": sys.executable}})
    done = play(hosts, "schedule-renewal")
    assert done.returncode == 2, done.stdout + done.stderr
    assert "Nothing was done: c1 runs timeout, not systemd, so it has no timers" in done.stdout
    assert "changed=0" in done.stdout
