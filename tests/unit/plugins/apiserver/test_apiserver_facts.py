"""Probe output about API servers, controllers and leases becomes facts. The texts are from 1.36 and 1.20 nodes."""

from __future__ import annotations

import base64
import json
import subprocess
from datetime import datetime, timezone

import pytest
from builders.sh_files import sh_file, sh_text
from builders.wire import read_probe

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver import apiserver
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers import controllers
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.text import logs

LOG = "/var/log/pods/kube-system_kube-apiserver-m1_3658/kube-apiserver/12.log"
MANIFEST = """apiVersion: v1
kind: Pod
spec:
  containers:
  - command:
    - kube-apiserver
    - --advertise-address=10.77.0.11
    - --etcd-servers=https://127.0.0.1:2379
"""
READY = "ok\n@code=200\n[+]ping ok\n[+]etcd ok\nreadyz check passed\n\n@code=200\n"
NOT_READY = (
    "[+]ping ok\n[-]etcd failed: reason withheld\nlivez check failed\n\n@code=500\n"
    "[+]ping ok\n[-]etcd failed: reason withheld\n[-]etcd-readiness failed: reason withheld\nreadyz check failed\n"
    "\n@code=500\n"
)
EXPIRED = "curl: (60) SSL certificate problem: certificate has expired\nMore details here\n\n@code=000\n"
REFUSED = "curl: (7) Failed to connect to 10.77.0.11 port 6443 after 0 ms: Couldn't connect to server\n\n@code=000\n"
LEASES = (
    '{"kind":"LeaseList","apiVersion":"coordination.k8s.io/v1","metadata":{"resourceVersion":"123"},"items":['
    '{"metadata":{"name":"m1","namespace":"kube-node-lease","uid":"x","ownerReferences":[{"apiVersion":"v1",'
    '"kind":"Node",'
    '"name":"m1","uid":"u"}],"managedFields":[{"manager":"kubelet",'
    '"fieldsV1":{"f:metadata":{"f:ownerReferences":{".":{},'
    '"k:{\\"uid\\":\\"4\\"}":{}}},"f:spec":{"f:holderIdentity":{},"f:renewTime":{}}}}]},"spec":{"holderIdentity":"m1",'
    '"leaseDurationSeconds":40,"renewTime":"2026-11-20T23:59:38.210175Z"}},'
    '{"metadata":{"name":"w1","namespace":"kube-node-lease"},"spec":{"leaseDurationSeconds":40}}]}\n@code=200\n'
)
TABLE = (
    '{"kind":"Table","columnDefinitions":[{"name":"Name","type":"string"}],"rows":[{"cells":["m1",'
    '"Ready","control-plane",'
    '"5m","v1.36.3"],"object":null},{"cells":["w1","NotReady,SchedulingDisabled","\\u003cnone\\u003e","5m",'
    '"v1.36.3"]}]}\n@code=200\n'
)


def b64(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def section(name: str, *records: tuple[str, ...]) -> Section:
    body = "\n".join(f"{name}|" + "\t".join(fields) for fields in records)
    return read_probe(f"@kuberevive 1\n{body}\n{name}|end=0\n@end\n").sections[name]


def manifest(content: str, state: str = "ok") -> tuple[str, ...]:
    path = "/etc/kubernetes/manifests/kube-apiserver.yaml"
    return ("file", path, state, str(len(content)), "600", "root:root", "1", "", b64(content))


def parsed(content: str = MANIFEST, health: str = READY, state: str = "ok") -> apiserver.ApiserverFacts:
    path = "/etc/kubernetes/manifests/kube-apiserver.yaml"
    records: list[tuple[str, ...]] = [("val", "manifest", path), manifest(content, state), ("val", "listening", "yes")]
    records += [
        ("val", "address", "10.77.0.11"),
        ("val", "port", "6443"),
        ("val", "etcd_servers", "https://a:1,https://b:2"),
    ]
    records += [("val", "kube-apiserver.log", LOG), ("val", "kube-apiserver.log_mtime", "99")]
    records += [("out", "health", b64(health + "@rc=0"))]
    return apiserver.parse(section("apiserver", *records))


def test_a_healthy_apiserver() -> None:
    facts = parsed()
    assert (facts.present, facts.parses, facts.listening, facts.asked) == (True, True, True, True)
    assert (facts.readyz, facts.readyz_failed, facts.tls_error) == (200, (), "")
    assert facts.etcd_servers == ("https://a:1", "https://b:2")
    assert facts.flags == ("--advertise-address=10.77.0.11", "--etcd-servers=https://127.0.0.1:2379")
    assert (facts.restarts, facts.log_written) == (12, 99)


def test_the_checks_that_failed_are_named() -> None:
    facts = parsed(health=NOT_READY)
    assert facts.readyz == 500
    assert facts.readyz_failed == ("etcd", "etcd-readiness")


@pytest.mark.parametrize(
    ("health", "tls", "error"),
    [
        (EXPIRED, "SSL certificate problem: certificate has expired", ""),
        ("okcurl: (28) timed out\n\n@code=200\n\n@code=000\n", "", "timed out"),
        (REFUSED, "", "Failed to connect to 10.77.0.11 port 6443 after 0 ms: Couldn't connect to server"),
    ],
)
def test_no_answer_and_a_certificate_that_does_not_verify_are_distinguished(health: str, tls: str, error: str) -> None:
    facts = parsed(health=health)
    assert (facts.readyz, facts.tls_error, facts.ask_error) == (0, tls, error)


@pytest.mark.parametrize(
    ("health", "anonymous"),
    [(READY, True), ("okcurl: (28) timed out\n\n@code=200\n\n@code=000\n", True), (REFUSED, None), (EXPIRED, None)],
)
def test_only_an_answer_shows_that_anonymous_requests_are_accepted(health: str, anonymous: bool | None) -> None:
    assert parsed(health=health).anonymous is anonymous


def test_the_event_of_a_failed_probe_is_not_cut_off_at_a_quote(shell: list[str]) -> None:
    event = {
        "involvedObject": {"kind": "Pod", "name": "kube-apiserver-m3"},
        "reason": "Unhealthy",
        "message": 'Readiness probe failed: Get "https://10.77.0.13:6443/readyz": connection refused',
    }
    script = f"{sh_text('apiserver.sh')}\nkr_lists_within() {{ cat; }}\nkr_probe_lines"
    listed = json.dumps(event, separators=(",", ":")) + "\n"
    done = subprocess.run([*shell, "-c", script], input=listed, capture_output=True, text=True, check=True)
    assert done.stdout == "kube-apiserver-m3: " + event["message"].replace('"', "") + "\n"


@pytest.mark.parametrize(
    ("content", "state", "why"),
    [
        ("", "empty", "the file is empty"),
        ("\0\0\0", "nul", "the file is nul"),
        ("apiVersion: v1\nkind: Service\n", "ok", "it is not a Pod"),
        ("kind: Pod\nspec: {}\n", "ok", "it has no spec.containers"),
    ],
)
def test_a_manifest_that_is_none_says_why(content: str, state: str, why: str) -> None:
    facts = parsed(content, state=state)
    assert (facts.parses, facts.parse_error) == (False, why)


def test_a_manifest_that_is_no_yaml_says_where() -> None:
    assert "line 2" in parsed("kind: Pod\n  spec: [\n").parse_error


def test_a_master_without_any_trace_of_an_apiserver() -> None:
    path = "/etc/kubernetes/manifests/kube-apiserver.yaml"
    facts = apiserver.parse(section("apiserver", ("val", "expected", path), ("val", "listening", "no")))
    assert (facts.present, facts.manifest, facts.listening) == (False, None, False)


def test_a_section_that_was_cut_off_tells_nothing_instead_of_something_false() -> None:
    for parse, name in ((apiserver.parse, "apiserver"), (controllers.parse, "controllers")):
        with pytest.raises(ValueError, match="took too long"):
            parse(section(name, ("val", "now", "1")))


def test_no_answer_in_time_is_no_answer() -> None:
    facts = apiserver.parse(section("apiserver", ("val", "listening", "yes"), ("val", "tool", "curl")))
    assert (facts.listening, facts.asked, facts.ask_error) == (True, False, "kube-apiserver did not answer in time")
    beats = controllers.parse(section("controllers", ("val", "api", "asking")))
    assert (beats.api_answers, beats.api_error) == (False, "no answer in time")


def test_log_lines_of_both_formats() -> None:
    text = (
        '2026-11-20T23:59:34.280413123Z stderr F E1120 "Error retrieving lease lock" err="Unauthorized"\n'
        '{"log":"E1120 leaderelection.go:325] Unauthorized\\n","stream":"stderr","time":"2026-11-20T23:59:35.5Z"}\n'
        'g":"cut off at the front\\n"}\n\0\0\0\n'
    )
    first, second, torn = logs.lines(text)
    assert first.at == datetime(2026, 11, 20, 23, 59, 34, 280413, tzinfo=timezone.utc)
    assert second.text == "E1120 leaderelection.go:325] Unauthorized"
    assert second.at == datetime(2026, 11, 20, 23, 59, 35, 500000, tzinfo=timezone.utc)
    assert torn.at is None


def test_a_time_with_an_offset_becomes_utc() -> None:
    assert logs.moment("2026-11-21T01:00:00+02:00") == datetime(2026, 11, 20, 23, tzinfo=timezone.utc)
    assert logs.moment("yesterday") is None


def run(shell: list[str], call: str, stdin: str) -> str:
    """stdin: what the API server answers."""
    files = "; ".join(f". {sh_file(name)}" for name in ("api.sh", "list.sh", "rows.sh", "controllers.sh"))
    asking = "NL='\n' KR_FACTOR=1; kr_progress() { :; }; exec 9<&0; kr_as() { cat <&9; }"
    text = f"{files}; KR_URL=https://a:1 KR_ARG_CA=ca; {asking}; {call}"
    return subprocess.run(
        [*shell, "-c", text], input=stdin, capture_output=True, text=True, check=True, timeout=30
    ).stdout


def test_leases_and_nodes_are_read_out_of_json_by_every_shell(shell: list[str]) -> None:
    assert run(shell, "kr_list conf 9 /leases | kr_rows lease", LEASES).splitlines() == [
        "kube-node-lease m1 m1 2026-11-20T23:59:38.210175Z",
        "kube-node-lease w1 - -",
        "@code=200",
    ]
    assert run(shell, "kr_list conf 9 /nodes | kr_rows node", TABLE).splitlines() == [
        "m1 Ready control-plane v1.36.3",
        "w1 NotReady,SchedulingDisabled \\u003cnone\\u003e v1.36.3",
        "@code=200",
    ]


def parsed_controllers(leases: str, **values: str) -> controllers.ControllersFacts:
    records: list[tuple[str, ...]] = [("val", k.replace("__", "."), v) for k, v in values.items()]
    records.append(("out", "leases", b64(leases + "@rc=0")))
    records.append(("out", "nodes", b64("m1 Ready control-plane\nw1 NotReady <none>\n@code=200\n@rc=0")))
    return controllers.parse(section("controllers", *records))


def test_leases_and_nodes_become_facts() -> None:
    lines = "kube-node-lease m1 m1 2026-11-20T23:59:38.210175Z\n@code=200\n"
    lines += "kube-system kube-scheduler - 2026-11-20T23:59:38Z\n@code=200\n"
    facts = parsed_controllers(lines, api="asked", now="7")
    assert (facts.api_answers, facts.now) == (True, 7)
    assert [(x.name, x.holder) for x in facts.leases] == [("m1", "m1"), ("kube-scheduler", "")]
    assert [(n.name, n.ready) for n in facts.nodes] == [("m1", "True"), ("w1", "False")]


NODE = (
    '{"kind":"Node","apiVersion":"v1","metadata":{"name":"%s","uid":"1","ownerReferences":[{"name":"x"}],'
    '"annotations":{"a":"b"}},'
    '"spec":{},"status":{"conditions":[{"type":"MemoryPressure","status":"False","reason":"Enough","message":"m"},'
    '{"type":"Ready","status":"%s","lastHeartbeatTime":"2026-11-20T23:59:38Z",'
    '"lastTransitionTime":"2026-11-20T20:00:00Z",'
    '"reason":"KubeletNotReady","message":"container runtime network not ready: \\"cni\\" plugin\\nnot initialized"}],'
    '"images":[{"names":["registry/x"]}]}}\n@code=200\n'
)


def test_why_nodes_are_not_ready_is_asked_in_one_go_and_only_of_those(shell: list[str]) -> None:
    cells = (("m1", "Ready"), ("w1", "NotReady,SchedulingDisabled"), ("w2", "Unknown"))
    table = "".join(f'{{"cells":["{name}","{status}","<none>"]}}\n' for name, status in cells)
    asked = f"""KR_SAID=$(echo '{table}@code=200' | kr_rows nodes:node 2>&1 >/dev/null); kr_told down
    kr_conditions conf $KR_TOLD | grep -vx @code=200"""
    output = run(shell, asked, NODE % ("w1", "False") + NODE % ("w2", "Unknown"))
    why = "2026-11-20T20:00:00Z\tcontainer runtime network not ready:  cni  plugin not initialized"
    assert output.splitlines() == [
        f"@ready\tw1\tFalse\tKubeletNotReady\t{why}",
        f"@ready\tw2\tUnknown\tKubeletNotReady\t{why}",
    ]


def test_the_reasons_come_to_their_nodes() -> None:
    records = [
        ("val", "api", "asked"),
        ("out", "leases", b64("@code=200\n@code=200\n@rc=0")),
        ("out", "nodes", b64("m1 Ready control-plane\nw1 NotReady <none>\n@code=200\n@rc=0")),
        (
            "out",
            "conditions",
            b64("@ready\tw1\tUnknown\tNodeStatusUnknown\t2026-11-20T20:00:00Z\tstopped posting\n@rc=0"),
        ),
    ]
    facts = controllers.parse(section("controllers", *records))
    assert facts.nodes_listed
    ready, lost = facts.nodes
    assert (ready.ready, ready.message) == ("True", "")
    assert (lost.ready, lost.reason, lost.message) == ("Unknown", "NodeStatusUnknown", "stopped posting")


@pytest.mark.parametrize("nodes", ["@code=403\n", "w1 Ready <none>\n", ""])
def test_a_list_of_nodes_that_is_no_answer_or_cut_names_nobody_as_missing(nodes: str) -> None:
    leases = ("out", "leases", b64("@code=200\n@code=200\n@rc=0"))
    facts = controllers.parse(
        section("controllers", ("val", "api", "asked"), leases, ("out", "nodes", b64(nodes + "@rc=0")))
    )
    assert facts.nodes_listed is None


@pytest.mark.parametrize(
    ("leases", "values", "answers", "error"),
    [
        (
            "@code=401\n@code=401\n",
            {"api": "asked", "credential": "/etc/k/admin.conf"},
            False,
            "rejects /etc/k/admin.conf",
        ),
        ("curl: (28) timed out\n@code=000\n", {"api": "asked"}, False, "curl: (28) timed out"),
        ("@code=200\n@code=500\n", {"api": "asked"}, False, "HTTP 500"),
        ("", {"api": "not_listening"}, False, "not listening"),
        ("", {"api": "no_tool"}, None, "no curl"),
        ("", {"api": "no_credential"}, None, "no admin.conf"),
    ],
)
def test_why_leases_could_not_be_read(leases: str, values: dict[str, str], answers: bool | None, error: str) -> None:
    facts = parsed_controllers(leases, **values)
    assert facts.api_answers is answers
    assert error in facts.api_error
    assert facts.leases == ()


def test_a_controller_that_is_shut_out() -> None:
    line = '2026-11-20T23:59:34Z stderr F E1 leaderelection.go:461] "Error retrieving lease lock" err="Unauthorized"'
    name, conf = "kube-controller-manager", "/etc/kubernetes/controller-manager.conf"
    records: tuple[tuple[str, ...], ...] = (
        ("val", "controller", name),
        ("val", f"{name}.kubeconfig", conf),
        ("file", conf, "ok", "5662", "600", "root:root", "1795219071", "", ""),
        ("val", f"{name}.started", "1795219000"),
        ("val", "api", "not_listening"),
        ("val", f"{name}.log", f"/var/log/pods/x/{name}/3.log"),
        ("out", f"{name}.tail", b64(line + "\n@rc=0")),
    )
    each = controllers.parse(section("controllers", *records)).controller(name)
    assert each is not None
    assert each.unauthorized_at == datetime(2026, 11, 20, 23, 59, 34, tzinfo=timezone.utc)
    assert (each.kubeconfig_mtime, each.started, each.restarts) == (1795219071, 1795219000, 3)
