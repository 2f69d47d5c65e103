"""What changed, from the answers of a lab with one control plane node and one worker, both edited in place.

m1: a tab in the manifest of kube-apiserver and another --authorization-mode; containerd was upgraded.
w1: a table twice in config.toml, an unknown flag, a key without its colon, another port in kubelet.conf,
    a drop-in removed.
"""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import datetime, timezone
from pathlib import Path

import pytest
from builders.captured import captured
from builders.parsed import parsed_kubelet, parsed_runtime
from builders.reading import read_once

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reads import history_read, read
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits import changed
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.changed import with_changes
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.changes import (
    Changes,
    Reference,
    changes_of,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.config_diff import differences
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.edits.peers import peer_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.views.node_values import as_own, is_own_value
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits import history, mirror_pods
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile, Process
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section, read_probe
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.step_report import StepReport
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.page.page import as_html, page_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.report_text import as_text
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.store import RunStore
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Cluster, Diagnosis, Finding, Node

FIXTURES = Path(__file__).parents[3] / "fixtures" / "changes"
NOW = datetime(2026, 12, 30, 21, 15, tzinfo=timezone.utc)
API, SCHEDULER = (f"/etc/kubernetes/manifests/kube-{name}.yaml" for name in ("apiserver", "scheduler"))
GOOD = (FIXTURES / "kube-scheduler.yaml.txt").read_text()
FINDINGS = (
    Finding("apiserver.down", "m1", "critical", "kube-apiserver does not answer"),
    Finding("runtime.down", "w1", "critical", "containerd is not running"),
)


def answer(host, name):
    return read_probe((FIXTURES / f"{host}-{name}.txt").read_text()).sections[name]


def node(name, address, active="active"):
    runs = {"running": True, "healthz": "ok"} if active == "active" else {}
    kubelet, runtime = parsed_kubelet(name, addresses=(("eth0", address),), **runs), parsed_runtime(active=active)
    return Node(name, ("masters" if name[0] == "m" else "workers",), kubelet=kubelet, runtime=runtime)


class Run:
    """The follow-up read, with the captured answers in place of the nodes."""

    def __init__(self, store):
        self.store, self.asked = store, []
        for each in (node("m1", "10.77.2.11"), node("w1", "10.77.2.21", "failed")):
            store.put_node(each)

    def ask(self, work, cluster, host, section):
        self.asked.append((host, section))
        return answer(host, section)

    def read_history(self, findings=FINDINGS):
        read_once("history", None, self.store, self.cluster, findings)
        return self.cluster

    @property
    def cluster(self):
        return Cluster((self.store.node("m1"), self.store.node("w1")), NOW)


@pytest.fixture
def run(tmp_path, monkeypatch):
    made = Run(RunStore(tmp_path / "store"))
    monkeypatch.setattr(RunStore, "of_this_run", lambda: made.store)
    monkeypatch.setattr(history_read, "_ask", made.ask)
    monkeypatch.setattr(read, "in_parallel", lambda hosts, do: [do(host) for host in hosts])
    return made


def suspects(cluster, host, component):
    found = changes_of(cluster, cluster.node(host), component).suspects
    return [(by.source, one.file.rpartition("/")[2], one.line, one.key) for by, one in found]


def with_file(cluster, host, component, path, **changed):
    own = cluster.node(host)
    files = tuple(replace(f, **changed) if f.path == path else f for f in own.history.files[component])
    return with_history(cluster, host, files={**own.history.files, component: files})


def with_history(cluster, host, **changed):
    nodes = (replace(n, history=replace(n.history, **changed)) if n.name == host else n for n in cluster.nodes)
    return replace(cluster, nodes=tuple(nodes))


def taken_back(text, found):
    rows = [[row] for row in text.split("\n")]
    before = [[] for __ in rows]
    for one in found:
        if one.new is None:
            before[one.line - 1].append(one.old)
        else:
            rows[one.line - 1] = [] if one.old is None else [one.old]
    return "\n".join(row for pair in zip(before, rows, strict=True) for part in pair for row in part)


def test_no_node_is_asked_without_a_problem(run):
    assert [each.history for each in run.read_history(()).nodes] == [None, None]
    assert run.asked == []


def test_a_node_is_read_once_until_a_step_has_overwritten_a_file(run):
    run.read_history()
    run.read_history()
    assert sorted(run.asked) == [("m1", "changes"), ("m1", "stored"), ("w1", "changes")]
    run.store.add_step(StepReport("kubelet_flags", "w1", "", (), "done", backup="/somewhere"))
    run.read_history()
    assert run.asked[3:] == [("w1", "changes")]


def test_a_look_that_fails_is_reported(run, monkeypatch):
    monkeypatch.setattr(history_read, "_ask", lambda *_: "no answer within 300 s")
    text = as_text(Diagnosis(FINDINGS, (), (), ()), run.read_history(), show="diagnosis", columns=200)
    assert "m1, w1: its configuration could not be read: no answer within 300 s" in text


def test_a_manifest_that_does_not_parse_is_compared_with_the_mirror_pod(run):
    assert suspects(run.read_history(), "m1", "kube-apiserver") == [
        ("mirror_pod", "kube-apiserver.yaml", 17, "--authorization-mode"),
        ("mirror_pod", "kube-apiserver.yaml", 35, "--secure-port"),
    ]


@pytest.mark.parametrize("component", ["etcd", "kube-controller-manager", "kube-scheduler", "kubelet"])
def test_an_unchanged_file_is_the_same_as_what_the_cluster_has_stored(run, component):
    cluster = run.read_history()
    references = changes_of(cluster, cluster.node("m1"), component).references
    assert [each.differences for each in references] == [()]


@pytest.mark.parametrize(
    ("old", "new", "key"),
    [
        ("    - --leader-elect=true\n", "", "--leader-elect"),
        ("--bind-address=127.0.0.1", "--bind-adress=127.0.0.1", "--bind-adress"),
        (":v1.34.3", ":v1.43.3", "image"),
        ("  hostNetwork: true\n", "", "hostNetwork"),
        ("        cpu: 100m\n", "        cpu: 100m\n      limits:\n        memory: 5Mi\n", "resources.limits"),
        ("      path: /etc/kubernetes/scheduler.conf", "      path: /etc/scheduler.conf", "volumes.hostPath.path"),
        ("    volumeMounts:", "    volumeMount:", "volumeMount"),
        ("      periodSeconds: 1\n", "      periodSeconds: x\n", "readinessProbe.periodSeconds"),
        ("    - --leader-elect", "   - --leader-elect", "--leader-elect"),
        ("    - --leader-elect", "      - --leader-elect", "--leader-elect"),
        ("    name: kube-scheduler\n    ports", "    name kube-scheduler\n    ports", "name"),
        ("containerPort: 10259", 'containerPort: "10259"', "ports.containerPort"),
    ],
)
def test_taking_back_the_differences_from_the_mirror_pod_gives_the_old_manifest(run, old, new, key):
    text = GOOD.replace(old, new, 1)
    cluster = with_file(run.read_history(), "m1", "kube-scheduler", SCHEDULER, text=text)
    found = [one for __, one in changes_of(cluster, cluster.node("m1"), "kube-scheduler").suspects]
    assert found[0].key == key
    assert taken_back(text, found) == GOOD


def test_a_worker_is_compared_with_the_control_plane_node(run):
    cluster = run.read_history()
    assert [line for __, __, line, __ in suspects(cluster, "w1", "runtime")] == [12, 13, 15, 16, 17, 18]
    assert {found[1:] for found in suspects(cluster, "w1", "kubelet")} == {
        ("kubeadm-flags.env", 1, "--max-podz"),
        ("config.yaml", 15, "cgroupDriver"),
        ("kubelet.conf", 5, "clusters.cluster.server"),
        ("20-after-runtime.conf", 1, "Unit"),
        ("20-after-runtime.conf", 1, "After"),
    }
    flags = next(one for __, one in changes_of(cluster, cluster.node("w1"), "kubelet").suspects if "podz" in one.key)
    assert "--node-ip=10.77.2.21 " in flags.old


def test_a_file_that_the_peer_has_not_loaded_is_no_reference():
    own = history.parse(answer("m1", "changes"))
    started = min(file.changed for file in own.files["kubelet"] if file.form == "yaml") - 60
    peer = peer_of("m1", replace(own, processes={"kubelet": Process(started)}), "kubelet", False)
    assert "/var/lib/kubelet/config.yaml" in peer.unproven
    assert [file for file in peer.files if file.form == "yaml"] == []


def test_a_copy_made_for_the_edit_comes_before_the_peer_and_ours_after_it(run):
    cluster, path = run.read_history(), "/etc/containerd/config.toml"
    file = next(each for each in cluster.node("w1").history.files["runtime"] if each.path == path)
    copies = tuple(ConfigFile(p, "toml", "ok", "0", file.changed - 9, "x = 1") for p in (f"/b{path}", f"{path}.bak"))
    cluster = with_history(cluster, "w1", copies={path: copies})
    references = changes_of(cluster, cluster.node("w1"), "runtime").references
    assert [each.where for each in references] == [f"{path}.bak", "m1", f"/b{path}"]


def test_a_container_that_still_runs_has_the_earlier_flags(run):
    cluster = run.read_history()
    command = tuple(row.removeprefix("    - ") for row in GOOD.split("\n")[11:17])
    text = GOOD.replace("--leader-elect=true", "--leader-elect=maybe")
    cluster = with_file(cluster, "m1", "kube-scheduler", SCHEDULER, text=text)
    cluster = with_history(cluster, "m1", stored=None, processes={"kube-scheduler": Process(1, "abc", command)})
    assert suspects(cluster, "m1", "kube-scheduler") == [("container", "kube-scheduler.yaml", 17, "--leader-elect")]


def test_an_edit_that_has_worked_for_days_is_no_suspect(run):
    cluster = run.read_history()
    own = cluster.node("m1").history
    cluster = with_history(cluster, "m1", now=own.now + 5 * 86400)
    assert suspects(cluster, "m1", "kube-apiserver"), "it has not been ready since the edit"
    assert (
        suspects(with_file(cluster, "m1", "kube-apiserver", API, changed=own.set_up + 99), "m1", "kube-apiserver") == []
    )


def test_values_of_each_node_are_no_difference():
    def etcd(name, address, members):
        flags = (f"--name={name}", f"--listen-peer-urls=https://{address}:2380", f"--initial-cluster={members}")
        return "command:\n" + "".join(f"- {flag}\n" for flag in (*flags, "--peers=10.0.0.1,10.0.0.2", "--x=10.0.0.10"))

    file = ConfigFile("/etcd.yaml", "manifest", text=etcd("m2", "10.0.0.2", "m1=a,m2=b"))
    old = as_own(etcd("m1", "10.0.0.1", "m1=a"), file, node("m1", "10.0.0.1"), node("m2", "10.0.0.2"))
    assert differences(file, old, lambda line: is_own_value(file, line)) == []
    wrong = replace(file, text=file.text.replace("10.0.0.2:", "10.0.0.9:"))
    assert [one.old for one in differences(wrong, old, lambda line: is_own_value(file, line))] == [
        "- --listen-peer-urls=https://10.0.0.2:2380"
    ]


@pytest.mark.parametrize("profile", ["current", "legacy"])
@pytest.mark.parametrize("layer", ["etcd", "apiserver"])
def test_the_manifests_of_healthy_control_plane_nodes_are_alike(profile, layer):
    first, __, third = captured(profile, "healthy").masters
    peer, own = (node(each.name, each.apiserver.address) for each in (first, third))
    file = ConfigFile("/manifest", "manifest", text=getattr(third, layer).manifest.content)
    theirs = getattr(first, layer).manifest.content
    assert differences(file, theirs)
    assert differences(file, as_own(theirs, file, peer, own), lambda line: is_own_value(file, line)) == []


def test_a_worker_is_not_told_to_use_the_local_api_server_of_a_control_plane_node():
    cluster = captured("current", "healthy")
    master, file = cluster.masters[0], ConfigFile("/kubelet.conf", "kubeconfig", text="  server: https://wrong")
    found = as_own(f"  server: https://{master.pki.apiserver}", file, master, cluster.workers[0])
    assert found == "  server: https://api.lab.internal:6443"


def test_order_comments_quotes_and_the_style_of_indentation_are_no_difference():
    text = '# mine\nb: "x"\nlist:\n    - --two=2 # why\n    - --one=1\n    - --three=3\n'
    found = differences(ConfigFile("/f", "yaml", text=text), "list:\n- --one=1\n- --two=2\nb: x\n")
    assert [(one.line, one.key) for one in found] == [(6, "--three")]


def test_packages_of_dpkg_and_rpm_and_boots():
    rows = {
        "dpkg": ["2026-01-02 04:00:00 upgrade kubelet:amd64 1.33.1-1.1 1.34.0-1.1", "2026-01-02 04:0 upgrade"],
        "rpm": ["1767326400 containerd.io 2.1.4-1.el9"],
        "boot": ["-1 abc Thu 2026-01-01 00:00:00 UTC—Thu 2026-01-01 09:00:00 UTC", "0 d Fri 2026-01-02 04:00:01 UTC"],
    }
    found = history.parse(Section("changes", "ok", {"zone": "+0100", "booted": "1767326400"}, rows))
    assert [(p.at, p.name, p.old, p.new) for p in found.packages] == [
        (1767322800, "kubelet", "1.33.1-1.1", "1.34.0-1.1"),
        (1767326400, "containerd.io", "", "2.1.4-1.el9"),
    ]
    assert found.boots == (1767225600, 1767326400)


def test_a_mirror_pod_that_never_was_ready_is_left_out():
    section = answer("m1", "stored")
    assert any("--bogus" in text for text, __ in section.bodies.values())
    assert ["--bogus" in pod.text for pod in mirror_pods.parse(section, "m1").pods["kube-scheduler"]] == [False]


@pytest.mark.parametrize(("flag", "is_named"), [("--initial-cluster-state=existing", False), ("--bogus=1", True)])
def test_the_flags_of_a_replaced_member_explain_nothing_while_it_runs(run, monkeypatch, flag, is_named):
    file = ConfigFile(
        "/etcd.yaml", "manifest", "ok", text=GOOD.replace("    - kube-scheduler\n", f"    - x\n    - {flag}\n")
    )
    found = tuple(differences(file, GOOD.replace("    - kube-scheduler\n", "    - x\n")))
    edit = Changes((file,), (), (Reference("backup", "/b", (file.path,), found),), (file.path,))
    monkeypatch.setattr(changed, "changes_of", lambda cluster, node, name: edit if name == "etcd" else Changes())
    monkeypatch.setattr(changed, "broken", lambda cluster, node: ())
    (told,) = with_changes((Finding("runtime.image_missing", "m1", "critical", "no image"),), run.read_history())
    assert (told.summary != "no image") == is_named


def test_the_root_cause_names_the_line_unless_it_has_nothing_to_do_with_edits(run):
    disk = Finding("host.disk_full", "m1", "critical", "the disk is full")
    found = with_changes((disk, FINDINGS[0]), run.read_history())
    assert [each.summary for each in found] == [
        "the disk is full",
        "kube-apiserver does not answer; changed shortly before: --authorization-mode (line 17), "
        "--secure-port (line 35)"
        f" in {API}",
    ]


def test_of_several_edits_a_finding_names_the_one_that_its_evidence_mentions(run):
    finding = Finding("kubelet.down", "w1", "critical", "down", ("cannot load /etc/kubernetes/kubelet.conf",))
    assert with_changes((finding,), run.read_history())[0].summary.endswith("(line 5) in /etc/kubernetes/kubelet.conf")


def test_without_a_reference_the_finding_names_the_file(run):
    cluster = with_history(run.read_history(), "w1", peers={})
    assert with_changes(FINDINGS[1:], cluster)[0].summary.endswith("before: /etc/containerd/config.toml")


def test_a_change_is_not_blamed_for_what_it_cannot_cause(run):
    expired = Finding("kubelet.client_cert_expired", "w1", "critical", "expired")
    assert with_changes((expired,), run.read_history()) == (expired,)
    only_dated = with_history(run.read_history(), "w1", peers={})
    for code in ("runtime.image_missing", "etcd.member_data_lost"):
        finding = Finding(code, "w1", "critical", "gone")
        assert with_changes((finding,), only_dated) == (finding,)


@pytest.mark.parametrize("code", ["upgrade_unfinished", "manifests_outdated", "settings_dropped", "version_too_new"])
def test_no_edit_is_blamed_for_what_an_upgrade_has_left(run, code):
    left = Finding(f"kubelet.{code}", "m1", "warning", "it has stopped", (API,))
    down = Finding("apiserver.down", "m1", "critical", "down", cause="pki.cert_unreadable@m1")
    assert with_changes((left, down), run.read_history()) == (left, down)


@pytest.mark.parametrize(("layer", "is_named"), [("apiserver", True), ("etcd", False)])
def test_a_broken_manifest_is_not_explained_by_the_edit_of_another(run, layer, is_named):
    broken = Finding(f"{layer}.manifest_broken", "m1", "critical", "it is missing")
    (told,) = with_changes((broken,), run.read_history())
    assert (API in told.summary) is is_named


def test_a_manifest_that_a_repair_holds_was_not_edited(run):
    held = "/etc/kubernetes/kuberevive-held/kube-apiserver.yaml"
    cluster = run.read_history()
    files = cluster.node("m1").history.files
    cluster = with_history(
        cluster, "m1", files={**files, "kube-apiserver": (replace(files["kube-apiserver"][0], path=held),)}
    )
    assert changes_of(cluster, cluster.node("m1"), "kube-apiserver").recent == ()


def test_a_file_that_is_empty_is_not_listed_line_by_line(run):
    cluster = with_file(run.read_history(), "m1", "kube-apiserver", API, state="empty", text="")
    assert with_changes(FINDINGS[:1], cluster) == FINDINGS[:1]
    assert " lines are missing\n" in as_text(Diagnosis(FINDINGS, (), (), ()), cluster, show="diagnosis")


def test_the_terminal_the_page_and_report_json_have_the_diff(run, tmp_path):
    text = run.read_history().node("m1").history.files["kube-apiserver"][0].text.replace("mode=Node", "mode=<b>\x1b")
    cluster = with_file(run.cluster, "m1", "kube-apiserver", API, text=text)
    diagnosis = Diagnosis(FINDINGS, (), (), ())
    for is_full in (False, True):
        shown = as_text(diagnosis, cluster, show="diagnosis", full=is_full)
        assert "- 17      - --authorization-mode=Node,RBAC\n       + 17      - --authorization-mode=<b>?\n" in shown
        assert "package containerd.io: 2.2.0-1 to 2.3.0-1" in shown
    page = as_html(page_of(diagnosis, cluster, run_id="r"))
    assert page.index("the node booted") < page.index("mode=&lt;b&gt;?") < page.index("runtime stopped")
    saved = json.loads(Path(report.save(tmp_path, diagnosis, cluster, would=0, done=(), run_id="r")).read_text())
    assert [each["host"] for each in saved["changes"]] == ["m1", "w1"]
    assert saved["changes"][0]["files"][0]["differences"][0]["old"] == "    - --authorization-mode=Node,RBAC"


@pytest.mark.parametrize(
    ("path", "sources"), [("/var/lib/kubelet/config.yaml", ["configmap"]), ("/etc/kubernetes/kubelet-config.yaml", [])]
)
def test_the_configmap_is_a_reference_only_for_the_file_that_kubeadm_writes(path, sources):
    """Kubespray's file has settings that its ConfigMap never had. A return to the ConfigMap would remove them."""
    kind = "kind: KubeletConfiguration\n"
    file = ConfigFile(path, "yaml", "ok", text=f'{kind}kubeReserved:\n  cpu: "100m"\n')
    past = history.History(files={"kubelet": (file,)}, stored=mirror_pods.Stored(kubelet_config=kind))
    alone = replace(node("m1", "10.77.2.11"), history=past)
    assert [each.source for each in changes_of(Cluster((alone,), NOW), alone, "kubelet").references] == sources


@pytest.mark.parametrize(
    ("code", "error", "after", "is_blamed"),
    [
        ("controllers.lease_stale", "dial tcp 10.0.0.1:6443: connect: connection refused", 2, False),
        ("controllers.lease_stale", "the lease was not renewed: Unauthorized", 70, True),
        ("node.essential_pod_down", "dial tcp 10.96.0.1:443: connect: network is unreachable", 70, False),
        ("node.essential_pod_down", "failed to list *v1.Service: Unauthorized", 70, True),
    ],
)
def test_an_edit_of_an_api_server_that_works_is_only_blamed_for_clients_that_fail_at_it(
    monkeypatch, code, error, after, is_blamed
):
    flagged = GOOD.replace("    - kube-scheduler\n", "    - kube-scheduler\n    - --audit-log-path=/log/audit\n")
    file = ConfigFile(API, "manifest", "ok", text=flagged)
    edit = Changes((file,), (), (Reference("backup", "/b", (API,), tuple(differences(file, GOOD))),), (API,))
    monkeypatch.setattr(changed, "changes_of", lambda cluster, node, name: edit if "api" in name else Changes())
    cluster = captured("current", "healthy")
    master, *others = cluster.nodes
    log = {"log_tail": (f"E0104 10:00:00.1 1 a.go:1] {error}",), "log_written": master.apiserver.started + after}
    clients = replace(master.controllers, controllers=tuple(replace(c, **log) for c in master.controllers.controllers))
    cluster = replace(cluster, nodes=(replace(master, controllers=clients, history=history.History()), *others))
    (told,) = with_changes((Finding(code, "m1", "critical", "it fails", (error,)),), cluster)
    assert bool(told.edited) is is_blamed
