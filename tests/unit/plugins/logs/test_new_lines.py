"""Which messages are new, on whose path they are, and how the screen without a cause shows them."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._actions.reporting import Report
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose import inquiry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.clues import Clues, Part
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.logs.messages import Message, Messages
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report import no_cause
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._report.node_ranges import NodeNames
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.evidence_archive import archive_path
from ansible_collections.kuberevive.cluster.plugins.plugin_utils.model import Diagnosis, Finding, Refusal

HEALTHY = captured("current", "healthy")
NOW = int(HEALTHY.now.timestamp())
QUOTED = "the sandbox has no network"
STUCK = Finding("kubelet.pods_stuck", "w1", "critical", "pods cannot start", quoted=(QUOTED,))
STALE = Finding("controllers.lease_stale", "m1", "critical", "no leader")


def said(program, text, since=200, until=0, **more):
    return Message(program, text, **{"first": NOW - since, "last": NOW - until, "count": 9, "pause": 10, **more})


def logging(**hosts):
    nodes = (
        replace(node, messages=Messages(NOW, tuple(hosts.get(node.name, ()))), clock_skew=0) for node in HEALTHY.nodes
    )
    return replace(HEALTHY, nodes=tuple(nodes))


def diagnosis(*findings):
    return Diagnosis(findings, (), (), ())


def texts(symptom, **hosts):
    return [line.text for line in inquiry.inquiry(diagnosis(symptom), logging(**hosts)).clues.new_lines]


@pytest.mark.parametrize(
    ("message", "is_new"),
    [
        (said("containerd", "shim has died"), True),
        (said("kernel", "link is down", 230, 230, count=1), True),
        (said("containerd", "shim has died", earlier=4), True),  # for a moment at an earlier boot, and now for good
        (said("containerd", "shim has died", since=9000), False),
        (said("containerd", "shim has died", 210, 205, count=2, earlier=2), False),
        (said("containerd", "shim has died", 100, 90, pause=1), False),
        (said("containerd", "no pool for node w1"), False),
        (said("systemd", "kubelet.service: Failed with result 'exit-code'."), False),
    ],
)
def test_what_a_peer_or_the_time_before_also_logs_is_left_out(message, is_new):
    found = texts(STUCK, w1=[said("kubelet", QUOTED), message], m1=[said("containerd", "no pool for node m1")])
    assert found == [QUOTED, *[message.text] * is_new]


@pytest.mark.parametrize(
    ("message", "is_shown"),
    [
        (said("etcd", 'ignoring common name in gRPC-gateway proxy request common-name="m1"', count=500), False),
        (said("sshd", "pam_env(sshd:session): Unable to open env file: /etc/default/locale"), False),
        (said("sudo", "unable to resolve host m1"), False),
        (said("systemd", "Failed to allocate manager object for user@1000.service"), False),
        (said("containerd", 'failed to exec in container: process "kuberevive-4711" is gone'), False),
        (said("kubelet", '"Failed to get status" pod="kube-system/kuberevive-canary-0a1b2c3d"'), False),
        (said("kube-apiserver", "http: TLS handshake error from 10.0.0.1:4: remote error: tls: bad record MAC"), False),
        (said("etcd", 'rejected connection on client endpoint error="tls: no certificate"', count=3), False),
        (said("etcd", 'rejected connection on client endpoint error="tls: no certificate"', count=90), True),
        (said("etcd", "slow fdatasync"), True),
        (said("kernel", "oom-kill:task_memcg=/user.slice/user-0.slice/session-3.scope,task=tar"), True),
        (said("etcd", 'rejected connection on peer endpoint error="x509: certificate has expired"', count=3), True),
        (said("kube-apiserver", "Unable to authenticate the request: invalid bearer token", count=3), True),
    ],
)
def test_what_a_run_provokes_is_no_clue(message, is_shown):
    assert bool(texts(STALE, m1=[message])) is is_shown


def test_the_error_of_a_test_pod_is_a_clue_if_that_test_fails():
    failed = Finding("node.canary_failed", "w1", "critical", "a test pod did not start")
    assert texts(failed, w1=[said("kubelet", "no volume for kube-system/kuberevive-canary-0a1b2c3d")])


@pytest.mark.parametrize(
    ("named", "title"),
    [
        ({"reason": 'FATAL:  lock file "postmaster.pid" is empty'}, "The likely cause"),
        ({"reason": 'plugin/loop: Loop (127.0.0.1:5 -> :53) detected for zone "."'}, "The likely cause"),
        ({"edited": ("/etc/containerd/config.toml",)}, "The likely cause"),
        ({"reason": "dial tcp 10.96.0.1:443: i/o timeout"}, "No cause was found"),
        ({"reason": "FATAL: could not connect to db: connection refused"}, "No cause was found"),
        ({"reason": "Readiness probe failed: HTTP probe failed with statuscode: 503"}, "No cause was found"),
        ({"reason": "the container web ends with exit code 1"}, "No cause was found"),
        ({}, "No cause was found"),
    ],
)
def test_a_fatal_error_or_an_edit_is_a_cause_but_a_silent_server_is_none(named, title):
    assert title_of(logging(), replace(STUCK, **named)).startswith(title)


@pytest.mark.parametrize(("text", "is_cause"), [("listening on port 8080", False), ("panic: index out of range", True)])
def test_the_last_line_of_a_pod_is_only_a_cause_if_it_is_an_error(monkeypatch, text, is_cause):
    pod = Part("the pod shop/web-1", "keeps exiting", "w1", "shop/web-1")
    monkeypatch.setattr(inquiry, "clues_of", lambda cluster, symptom: Clues(failing=(pod,)))
    down = replace(STUCK, code="workload.down", host="m1", object="deployment/shop/web", quoted=(text,))
    last = said("shop/web-1", text, 100, 100, count=1, level="other", is_last=True, container="web")
    assert title_of(logging(w1=[last]), down).startswith("The likely cause") is is_cause


def test_an_error_that_may_pass_is_not_called_the_cause_while_the_cluster_starts(monkeypatch):
    monkeypatch.setattr(inquiry, "makes_progress", lambda finding, cluster: True)
    starting = replace(STUCK, settling=True, reason="open /run/flannel/subnet.env: no such file or directory")
    assert title_of(logging(), starting).startswith("The cluster is still starting")


def title_of(cluster, *symptoms):
    return no_cause.described(inquiry.inquiry(diagnosis(*symptoms), cluster), NodeNames(["m1", "w1"]), "").title


def test_the_cause_of_one_symptom_is_not_taken_for_that_of_another():
    assert title_of(logging(), replace(STUCK, reason="no such file"), STALE).startswith("Only some of these")


def test_the_fatal_last_words_of_a_failing_pod_are_a_cause_although_no_check_quotes_them(monkeypatch):
    pod = Part("the pod shop/db-0", "keeps exiting", "w1", "shop/db-0")
    monkeypatch.setattr(inquiry, "clues_of", lambda cluster, symptom: Clues(failing=(pod,)))
    down = replace(STUCK, code="workload.down", host="m1", object="statefulset/shop/db", quoted=())
    last = said("shop/db-0", "the log is torn", count=1, level="fatal", is_last=True, container="db")
    assert title_of(logging(w1=[last]), down).startswith("The likely cause")
    assert title_of(logging(w1=[replace(last, level="other")]), down) == "No cause was found"


def test_no_master_is_a_healthy_peer_for_a_failure_of_the_whole_cluster():
    denied = said("kube-scheduler", "the lease was denied")
    (line,) = inquiry.inquiry(diagnosis(STALE), logging(m1=[denied], m2=[denied], m3=[denied])).clues.new_lines
    assert (line.hosts, line.count) == (("m1", "m2", "m3"), 27)


def test_the_path_has_what_a_component_needs_and_not_what_needs_it():
    lines = [said(name, f"{name} complains") for name in ("kernel", "containerd", "kubelet", "kube-apiserver")]
    down = Finding("runtime.down", "m1", "critical", "it is down")
    assert sorted(texts(down, m1=lines)) == ["containerd complains", "kernel complains"]
    assert "kube-apiserver complains" in texts(STUCK, m2=lines)
    assert "kubelet complains" not in texts(STUCK, m2=lines)


def test_an_error_that_several_programs_pass_on_is_one_line():
    own = said("containerd", 'level=error msg="RunPodSandbox failed" error="failed to set up: open /x: no such file"')
    passed = [said("kubelet", f'"Error" err="rpc error: open /x: no such file" pod="a/{name}"') for name in "bc"]
    assert len(texts(STUCK, w1=[own, *passed])) == 1


def test_an_application_gets_its_own_last_words_and_no_other_pod_s(monkeypatch):
    pod = Part("the pod shop/web-1", "keeps exiting", "w1", "shop/web-1")
    monkeypatch.setattr(inquiry, "clues_of", lambda cluster, symptom: Clues(failing=(pod,)))
    down = replace(STUCK, code="workload.down", host="m1", object="deployment/shop/web", quoted=())
    last = said("shop/web-1", "no database", 100, 100, count=1, level="other", is_last=True, container="web")
    lines = [said("kubelet", 'Probe failed for "shop/web-1"'), said("kubelet", 'no image for "a/b"'), last]
    assert texts(down, w1=lines) == ["no database", 'Probe failed for "shop/web-1"']
    assert inquiry.logs_to_read(diagnosis(down), HEALTHY) == {"w1": {"shop/web-1"}, "m1": set()}


def test_no_log_is_read_without_a_symptom_or_while_a_repair_is_offered():
    offer = Refusal("config_revert", "w1", (STUCK.code,), "this would change a file", "config.revert")
    assert inquiry.logs_to_read(diagnosis(), HEALTHY) == {}
    assert inquiry.logs_to_read(replace(diagnosis(STUCK), refusals=(offer,)), HEALTHY) == {}
    tried = replace(HEALTHY, attempts={("config_revert", "w1"): "failed"})
    assert "w1" in inquiry.logs_to_read(replace(diagnosis(STUCK), refusals=(offer,)), tried)


def test_a_log_that_was_not_read_is_not_taken_for_a_silent_one():
    nodes = (replace(node, messages=Messages(unread="no answer")) for node in HEALTHY.nodes)
    clues = inquiry.inquiry(diagnosis(STUCK), replace(HEALTHY, nodes=tuple(nodes))).clues
    assert "the logs of w1 could not be read: no answer" in clues.untried


@pytest.mark.parametrize("columns", [40, 80, 200])
def test_the_screen_never_grows_and_keeps_the_end_of_an_error_and_the_archive(columns):
    long = "it has failed, " * 60 + "for lack of room"
    parts = tuple(Part(f"the part {number}", long) for number in range(20))
    lines = [
        said("kubelet", long),
        *(said("containerd", f"error {'x' * number}", level="info") for number in range(50)),
    ]
    found = inquiry.inquiry(diagnosis(STUCK), logging(w1=lines))
    clues = replace(found.clues, failing=parts, ruled_out=parts, differences=parts, untried=(long,) * 9)
    known = no_cause.described(replace(found, clues=clues), NodeNames(["w1"]), "/srv/evidence-1.tar.gz")
    __, *screen = (line.text for line in no_cause.as_screen(known, columns))
    assert len(screen) <= no_cause.SCREEN
    assert max(map(len, screen)) <= columns
    assert "for lack of room" in " ".join(" ".join(screen).partition("new lines")[2].split())
    assert screen[-1].endswith("/srv/evidence-1.tar.gz")


def test_all_reports_have_the_lines_as_text(tmp_path):
    cluster = logging(w1=[said("kubelet", "first <b>line\x1b[2J\nsecond line")])
    report = Report(diagnosis(STUCK), cluster, "diagnosis", evidence="/srv/e.tar.gz")
    report.save(tmp_path)
    data = json.loads((tmp_path / "report.json").read_text())
    assert (data["schema"], data["no_cause"]["symptoms"], data["no_cause"]["evidence"]) == (
        1,
        [STUCK.id],
        report.evidence,
    )
    assert data["no_cause"]["new_lines"][0]["text"].endswith("\nsecond line")
    assert "first &lt;b&gt;line?[2J<br>second line" in (tmp_path / "report.html").read_text()
    for text in (report.text(None, full=False), (tmp_path / "report.md").read_text()):
        assert "No cause was found" in text
        assert "first <b>line?[2J | second line" in " ".join(text.split())


def test_the_archive_at_the_end_keeps_the_one_from_before_the_repairs(tmp_path):
    (first := archive_path(tmp_path, "run")).touch()
    assert (first.name, archive_path(tmp_path, "run").name) == ("evidence-run.tar.gz", "evidence-run-end.tar.gz")


def test_the_last_line_of_a_program_that_runs_does_not_date_the_failure(monkeypatch):
    stage = Part("the sandbox of a pod", "is not done", "w1", "kubelet")
    monkeypatch.setattr(inquiry, "clues_of", lambda cluster, symptom: Clues(failing=(stage,)))
    assert texts(STUCK, w1=[said("kubelet", "as always", since=9000, is_last=True), said("kubelet", QUOTED)]) == [
        QUOTED
    ]


@pytest.mark.parametrize(
    ("error", "is_cause"),
    [
        ('failed to pull and unpack image "a.org/web:1": read udp 10.0.0.1:53: read: connection refused', True),
        ('failed to resolve reference "a.org/web:1": dial tcp 10.0.0.9:443: i/o timeout', True),
        ('MountVolume.SetUp failed for volume "data": mount.nfs: Connection timed out', True),
        ('plugin type="calico" failed (add): dial tcp 10.96.0.1:443: connect: connection refused', True),
        ("failed to create containerd task: context deadline exceeded", True),
        ("OCI runtime create failed: read init-p: connection reset by peer", True),
        ("Readiness probe failed: dial tcp 10.244.1.2:80: connect: connection refused", False),
        ("dial tcp 10.96.7.7:5432: connect: connection refused", False),
    ],
)
def test_the_error_with_which_a_pod_cannot_be_started_is_a_cause(error, is_cause):
    down = Finding("workload.down", "m1", "critical", "shop/web is down", reason=error)
    assert inquiry.inquiry(diagnosis(down), logging()).causes == (error if is_cause else "",)


NO_MANIFESTS = '"Unable to read config path" err="path does not exist, ignoring" path="/etc/kubernetes/manifests"'
NO_STATISTICS = '"Partial failure issuing cadvisor.ContainerInfoV2" err="partial failures: RecentStats: unable to find"'


@pytest.mark.parametrize(
    ("host", "text", "is_shown"),
    [
        ("w1", NO_MANIFESTS, False),
        ("w1", NO_STATISTICS, False),
        ("m1", NO_STATISTICS, False),
        ("m1", NO_MANIFESTS, True),
    ],
)
def test_what_any_kubelet_logs_is_left_out(host, text, is_shown):
    found = texts(replace(STUCK, host=host), **{host: [said("kubelet", QUOTED), said("kubelet", text)]})
    assert len(found) == 1 + is_shown
