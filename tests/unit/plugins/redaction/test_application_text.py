"""Of an application's text, only what is known to be harmless leaves a node, on each way that such text takes."""

from __future__ import annotations

import json
import random
import shutil
import string
from pathlib import Path

import pytest
import yaml
from builders.probe_functions import everything, follow_up_script, probe_output, probe_section, tool

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.failure_rules import search, table
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.workloads.roles import NAMES
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.applications import pod_runs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.logs import messages

CORPUS = yaml.safe_load((Path(__file__).parents[3] / "fixtures" / "application_logs.yml").read_text())
UNSEEN = yaml.safe_load((Path(__file__).parents[3] / "fixtures" / "unseen_logs.yml").read_text())
SH = ["dash"]
CAUSE = 'FATAL: lock file "postmaster.pid" is empty'
CRI = "2027-01-01T00:00:00Z stderr F "


@pytest.fixture(params=["mawk", pytest.param("busybox", marks=pytest.mark.needs("busybox"))])
def awk(request, tmp_path):
    """Return a directory for PATH with that awk."""
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin" / "awk").symlink_to(shutil.which(request.param) or shutil.which("awk"))
    return tmp_path / "bin"


def through(awk, command, lines):
    (awk.parent / "text").write_text("".join(f"{line}\n" for line in lines))
    script = f"{follow_up_script(awk.parent)}KR_SET_PUBLIC='erp pg orders-db'; {command} <{awk.parent}/text"
    return probe_output(SH, script, awk).splitlines()


def filtered(awk, lines):
    shown = through(awk, "kr_plain_lines", lines)
    assert len(shown) == len(lines)
    return shown


def filtered_for_pod(awk, values, lines):
    return through(awk, "kr_plain_lines given", [*values, "@text", *lines])


@pytest.mark.parametrize("kind", ["given", "secret"])
def test_secrets_that_the_author_of_the_filter_has_not_seen_are_blanked(awk, kind):
    rows = UNSEEN[kind]
    values = [f"env SETTING={row['part']}" for row in rows if kind == "given"]
    shown = filtered_for_pod(awk, values, [row["line"] for row in rows])
    assert [line for row, line in zip(rows, shown, strict=True) if row["part"].lower() in line.lower()] == []


def test_causes_that_the_author_of_the_filter_has_not_seen_survive(awk):
    rows = UNSEEN["cause"]
    shown = filtered(awk, [row["line"] for row in rows])
    assert [line for row, line in zip(rows, shown, strict=True) if row["part"] not in line] == []


@pytest.mark.parametrize(
    ("values", "line"),
    [
        (["arg --log-level=error"], "exec /bin/server: exec format error"),
        (["arg bundle", "arg exec"], "/bin/server: exec format error"),
        (["env RUST_LOG=error", "arg -v", "arg fatal"], "error: fatal mismatch"),
        (["env CACHE_DRIVER=file"], "open /data/x: Read-only file system"),
        ([], "failed to save key: no space left on device"),
        ([], "cannot read token (Input/output error)"),
    ],
)
def test_an_ordinary_setting_or_word_hides_no_cause(awk, values, line):
    assert filtered_for_pod(awk, values, [line]) == [line]


@pytest.mark.parametrize("value", ["A=connection refused", "A=old connection refused", "PASSWORD=error"])
def test_a_given_value_that_looks_like_a_cause_is_blanked(awk, value):
    secret = value.partition("=")[2]
    assert filtered_for_pod(awk, [f"env {value}"], [f"cannot use {secret} now"]) == ["cannot use blanked now"]


@pytest.mark.parametrize("line", ["archive is not the password", '"archive" was no valid token', "adduser app archive"])
def test_a_word_is_blanked_if_the_line_calls_it_a_secret(awk, line):
    assert "archive" not in filtered(awk, [line])[0]


def test_ordinary_causes_are_unchanged(awk):
    assert filtered(awk, CORPUS["shown"]) == CORPUS["shown"]


@pytest.mark.parametrize("secret", ["sunshine", "archive", "493817", "731", "/data/cache", "Archive-Volume", "backup"])
def test_a_secret_that_looks_harmless_is_blanked_where_secrets_stand(awk, secret):
    lines = [line.replace("<s>", secret) for line in CORPUS["hidden"]]
    assert [line for line in filtered(awk, lines) if secret in line] == []


def test_an_unknown_token_is_blanked_at_any_place_of_any_line(awk):
    chance, lines = random.Random(1), []
    for line in CORPUS["shown"] * 20:
        letters = chance.choice([string.ascii_lowercase, string.digits, string.ascii_letters + string.punctuation])
        secret = "".join(chance.choices(letters, k=4)) + "zqxj" + "".join(chance.choices(letters, k=4))
        at = chance.randrange(len(line) + 1)
        lines.append(line[:at] + chance.choice(["", " ", "/", "="]) + secret + chance.choice(["", " "]) + line[at:])
    assert [line for line in filtered(awk, lines) if "zqxj" in line] == []


@pytest.mark.parametrize(
    "secret", ["hunter", "admin", "master", "changeme", "8675309", "4821", "open-the-lock", "LockFileEmpty", "/x/y/z"]
)
def test_a_secret_in_prose_is_not_known(awk, secret):
    assert filtered(awk, [f"could not start with {secret} at all"]) == ["could not start with blanked at all"]


def test_a_passphrase_in_quotes_is_blanked_whole(awk):
    lines = ["PASSWORD 'no such file' failed", 'password="no such file" failed', '{"token": "no such file"} failed']
    assert [line for line in filtered(awk, lines) if "such" in line or not line.endswith(" failed")] == []


def test_the_rows_that_are_tried_on_applications_still_match(awk):
    kinds = ("forbidden", "dates", "names", "authority", "credential", "unreachable", "unknown", "server")
    names = [name for name, row in table().items() if row.kind in kinds]
    names += ["fatal", "error_of_an_application", "application_lacks_server", "program_damaged", "not_permitted"]
    names += ["io_error", "file_missing", "port_in_use", "disk_unusable", "server_in_url", "server_by_address"]
    shown = filtered(awk, [table()[name].sample for name in names])
    assert [line for name, line in zip(names, shown, strict=True) if not search(line, name)] == []


# Each consists of known words, and stands in prose. So only the knowledge that the pod was given it can hide it.
GIVEN = ("archive", "stale heap", "tenant", "cursor", "quorum", "ticket/lease", "vault", "bucket", "watcher", "pg")
ENV = ["A=archive", "PHRASE=stale heap", "URL=postgres://app:tenant@db:5432/x", "DB_PASSWORD=pg", "DB_HOST=db"]
ENV += ["DB_PORT=5432", "LOG_LEVEL=fatal", "DATA=/data", "DB_PORT_5432_TCP_PROTO=tcp"]
ENV += ["FIRST=stale", "LAST=ale heap"]  # values that overlap with another
ARGS = ["server", "--from=cursor", "-pquorum", "-c", f"echo '{CAUSE}'; exit 1"]
RECORDS = {
    "containerd": ("ctr", {"Spec": {"process": {"env": ENV, "args": ARGS}}}),
    "crio": ("crictl", {"info": {"runtimeSpec": {"process": {"env": ENV, "args": ARGS}}}}),
    "docker": ("docker", {"Args": ARGS, "Config": {"Env": ENV}}),
}
CAUSES = [CAUSE, "dial tcp: connection refused to db:5432", "error: no such file /data/x"]


def put(root, name, text):
    (root / name).parent.mkdir(parents=True, exist_ok=True)
    (root / name).write_text(text)


def node_with_pod(root, runtime="containerd", pod="shop_web-1"):
    """Return the beginning of a script on a node whose pod logs all that it was given."""
    lines = [f"error: could not start with {value} at all" for value in (*GIVEN, "sunshine")]
    for container, logged in (("app", lines), ("cause", CAUSES)):
        put(root, f"var/log/pods/{pod}_u-1/{container}/0.log", "".join(f"{CRI}{line}\n" for line in logged))
    put(root, "kubelet/pods/u-1/containers/app/a1", "\n".join((*lines[-8:], CAUSE)))
    put(root, "kubelet/pods/u-1/volumes/kubernetes.io~secret/a/..1/word", "vault")
    put(root, "kubelet/pods/u-1/volumes/kubernetes.io~secret/a/..1/conf", "[db]\nlogin = 'bucket'\nticket/lease\n")
    put(root, "kubelet/pods/u-1/volumes/kubernetes.io~projected/b/..1/conf", "requirepass watcher\n")
    (root / "var/log/containers").mkdir()
    (root / f"var/log/containers/{'_'.join(pod.split('_')[::-1])}_app-c1.log").symlink_to("gone")
    program, record = RECORDS[runtime]
    put(root, "record", json.dumps(record, indent=2))
    tool(root / "bin", program, f'case "$*" in *" c1") cat {root}/record ;; esac')
    tool(root / "bin", "journalctl", ":")
    settings = f"KUBELET_ROOT={root}/kubelet KR_RUNTIME={runtime} KR_SOCKET=/s KR_SET_PUBLIC=pg KR_SET_ADDONS='{NAMES}'"
    return f"{follow_up_script(root)}{settings}\nkr_find_own() {{ :; }}\n"


@pytest.mark.parametrize("runtime", RECORDS)
def test_the_values_that_a_pod_was_given_are_blanked_in_its_log_and_its_termination_message(awk, tmp_path, runtime):
    script = f"{node_with_pod(tmp_path, runtime)}KR_SET_UIDS=u-1; kr_section_pod_logs"
    words = pod_runs.parse_logs(probe_section(SH, script, awk, root=tmp_path))
    said = {name: [line.text for line in lines] for name, lines in words.items()}
    blanked = "error: could not start with blanked at all"
    assert said["u-1/app"] == [blanked] * (len(GIVEN) + 1)
    assert said["u-1/app/termination"] == [*[blanked] * 8, CAUSE]
    assert said["u-1/cause"] == CAUSES


def test_the_search_for_a_cause_filters_the_log_of_a_failing_pod(awk, tmp_path):
    script = f"{node_with_pod(tmp_path)}KR_SET_PODS=shop_web-1; kr_section_messages"
    logged = {message.text for message in messages.parse(probe_section(SH, script, awk, root=tmp_path)).logged}
    assert logged == {"error: could not start with blanked at all", *CAUSES}


@pytest.mark.parametrize(
    ("pod", "is_read"),
    [
        ("billing-system_web-1", False),
        ("kube-system_web-1", False),
        ("shop_coredns-1", False),
        ("kube-system_etcd-backup-29-x", False),
        ("kube-system_haproxy-ingress-1", False),
        ("billing-system_etcd-0", False),
        ("billing-system_canal-1", False),
        ("metallb-system_speaker-1", True),
        ("calico-system_calico-node-1", True),
        ("kube-system_kube-proxy-1", True),
        ("kube-system_coredns-1", True),
        ("kube-flannel_kube-flannel-ds-1", True),
    ],
)
def test_unasked_the_search_only_reads_the_logs_of_the_cluster_itself(tmp_path, pod, is_read):
    script = f"{node_with_pod(tmp_path, pod=pod)}kr_section_messages"
    logged = messages.parse(probe_section(SH, script, tmp_path / "bin", root=tmp_path)).logged
    assert bool(logged) == is_read


@pytest.mark.parametrize("name", ["etcd", "kube-apiserver", "haproxy", "kube-vip"])
def test_the_log_of_a_static_pod_of_the_control_plane_is_not_filtered(tmp_path, name):
    put(tmp_path, f"var/log/pods/kube-system_{name}-m1_{'0a' * 16}/{name}/0.log", f"{CRI}error: flag wbe is unknown\n")
    script = f"{node_with_pod(tmp_path)}kr_section_messages"
    logged = messages.parse(probe_section(SH, script, tmp_path / "bin", root=tmp_path)).logged
    assert [message.text for message in logged] == ["error: flag wbe is unknown"]


def test_an_application_with_the_name_of_an_add_on_is_filtered(tmp_path):
    script = f"{node_with_pod(tmp_path, pod='shop_csi-report-1')}kr_addon_logs shop_csi-report-1_"
    said = everything(probe_output(SH, script, tmp_path / "bin", root=tmp_path))
    assert CAUSE in said
    assert "sunshine" not in said


KUBELET = "2027-01-01T00:00:00+0000 w1 kubelet[7]: "
KLOG = "E0101 00:00:00.000000       7 a.go:1] "
REPEATED = [
    '"Probe failed" probeType="Readiness" pod="a/b" output="cannot use sunshine"',
    '"Probe failed" probeType="Readiness" pod="a/b" output=<\n        first\n        sunshine\n >',
    'Readiness probe for "b_a(1):c" failed (failure): first\nsunshine',
    r'"Probe failed" pod="a/b" output="command timed out: \"check sunshine\" timed out after 1s"',
    '"Probe failed" pod="a/b" output="dial tcp 10.0.0.5:80: connect: connection refused with sunshine"',
    '"Probe errored" err="failed to exec [check sunshine]" pod="a/b"',
    '"Unable to write event" err="EOF" event="&Event{Reason:Unhealthy,Message:Liveness probe failed: sunshine,}"',
    '"Server rejected event" err="no" event=<\n        &Event{Message:first\n        sunshine,}\n >',
    r'"Failed to update status for pod" err="failed to patch status \"{\\\"message\\\":\\\"sunshine\\\"}\" for pod x"',
    '"Exec lifecycle hook for Container in Pod failed" err=<\n        exited with 1: sunshine\n > message="sunshine"',
    '"PreStop hook failed" err=<\n        exited with 1:\n        sunshine\n >',
    '"Unhandled Error" err="container &Container{Args:[sunshine],} start failed in pod b: no image"',
    '"ExecSync cmd from runtime service failed" err="timeout" cmd=["check","sunshine"]',
    r'"StartContainer failed" err="container process: exec: \"/a sunshine\": stat /a sunshine: no such file"',
    "Mount failed: exit status 32\nMounting command: mount\nMounting arguments: -o sunshine a b",
]


@pytest.mark.parametrize("reader", ["kr_redact", "kr_last_words", "kr_messages yes ''"])
def test_what_the_kubelet_repeats_of_a_pod_is_dropped_and_its_next_line_kept(awk, reader):
    entries = (f"{KLOG}{text}\n{KLOG}the lease is lost" for text in REPEATED)
    said = "\n".join(through(awk, reader, [f"{KUBELET}{line}" for entry in entries for line in entry.split("\n")]))
    assert "sunshine" not in said
    assert said.count("the lease is lost") == (1 if "messages" in reader else len(REPEATED))


@pytest.mark.parametrize("reader", ["kr_redact", "kr_last_words", "kr_messages yes ''"])
def test_a_journal_that_begins_within_the_output_of_a_probe_loses_that_output(awk, reader):
    lines = ["        error: cannot use sunshine", "        sunshine", " >", f"{KLOG}the lease is lost"]
    said = "\n".join(through(awk, reader, [f"{KUBELET}{line}" for line in lines]))
    assert "sunshine" not in said
    assert "the lease is lost" in said


@pytest.mark.parametrize(
    ("before", "message", "kept"),
    [
        ({"exitCode": 1, "reason": "Error"}, "no such archive", ""),
        ({"exitCode": 1}, "no such archive", ""),
        ({"exitCode": 128, "reason": "StartError"}, 'container process: exec: "/a": stat /a: no such file', None),
        ({"reason": "Unhealthy"}, "Readiness probe failed: no such archive\n", "Readiness probe failed: blanked"),
        ({"reason": "Unhealthy"}, "Readiness probe failed: HTTP probe failed with statuscode: 503", None),
        ({"reason": "Unhealthy"}, "Liveness probe failed: dial tcp 10.0.0.5:80: connect: connection refused", None),
        ({"reason": "FailedPreStopHook"}, "Exec lifecycle hook ([archive]) failed", "Exec lifecycle hook blanked"),
        ({"reason": "SyncFailed"}, 'cannot use "sunshine"\\', 'cannot use "blanked"blanked'),
        ({"lastTransitionTime": "1"}, "cannot use sunshine", "cannot use blanked"),
        ({"reason": "ErrImagePull"}, 'failed to pull image "registry.example/shop/wbe:1": not found', None),
        ({"reason": "Unschedulable"}, "0/2 nodes are available: 2 node(s) didn't match Pod's node affinity.", None),
        (
            {"reason": "FailedMount"},
            "mount failed\nMounting command: mount\nMounting arguments: -o archive\nOutput: mount: bad superblock",
            "mount failed\nMounting command: mount\nMounting arguments: blanked Output: mount: bad superblock",
        ),
    ],
)
def test_the_messages_in_objects_of_the_api(awk, before, message, kept):
    row = json.dumps({"object": {"state": {**before, "message": message}}}, separators=(",", ":"))
    (said,) = through(awk, "kr_safe_objects", [row])
    assert json.loads(said)["object"]["state"]["message"] == (message if kept is None else kept)


@pytest.mark.parametrize(
    ("message", "cause"),
    [
        ("mount failed: Mounting command: mount Mounting arguments: -o hunter2 /x Output: access denied", "denied"),
        ('unable to start container process: exec: "login hunter2": executable file not found', "not found"),
        ("Exec lifecycle hook ([login hunter2]) for Container failed - error: command 'login hunter2' exited", "hook"),
        ('invalid environment variable "A=hunter2"', "environment variable"),
    ],
)
def test_an_error_is_quoted_without_its_command_or_mount_options(awk, message, cause):
    row = json.dumps({"object": {"reason": "Failed", "message": message}}, separators=(",", ":"))
    (said,) = through(awk, "kr_safe_objects", [row])
    assert cause in said
    assert "hunter2" not in said


@pytest.mark.parametrize(("source", "is_kept"), [("kubelet", True), ("shop-operator", False)])
def test_an_event_is_only_that_of_kubernetes_if_one_of_its_components_has_written_it(awk, source, is_kept):
    event = {"involvedObject": {}, "reason": "Failed", "message": "no image wbe", "source": {"component": source}}
    (said,) = through(awk, "kr_safe_objects", [json.dumps({"object": event}, separators=(",", ":"))])
    assert json.loads(said)["object"]["message"] == ("no image wbe" if is_kept else "no image blanked")
