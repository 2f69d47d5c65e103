"""Repairs that are questions to kube-apiserver: what they keep before they change it, and when they change nothing."""

from __future__ import annotations

import base64
import json
from pathlib import Path

import pytest
import yaml
from builders.small_steps import AT_ONCE, Machine
from builders.work import Work

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.rbac.kubeadm_stored import edit_stored

MAPS = "/api/v1/namespaces/kube-system/configmaps"
AUTHENTICATION = f"{MAPS}/extension-apiserver-authentication"
KUBEADM = f"{MAPS}/kubeadm-config"
REQUESTS = "/apis/certificates.k8s.io/v1/certificatesigningrequests"


@pytest.fixture
def machine(shell: list[str], tmp_path: Path) -> Machine:
    return Machine(tmp_path, shell)


def packed(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def authentication(uid: str) -> str:
    return f'{{"metadata":{{"uid":"{uid}"}},"data":{{"client-ca-file":"of {uid}"}}}}'


def test_the_authentication_map_is_kept_and_only_that_one_is_deleted(machine: Machine) -> None:
    old, new = authentication("u1"), authentication("u2")
    machine.answers({f"GET {AUTHENTICATION}": [(200, old), (200, new)], f"DELETE {AUTHENTICATION}": [(200, "{}")]})
    answer = machine.run("auth_config_reset.sh")
    assert (answer.done, answer.changed, answer.failure) == (True, True, ""), answer.rest
    assert machine.asked("DELETE") == [f'DELETE {AUTHENTICATION} {{"preconditions":{{"uid":"u1"}}}}']
    kept = machine.root / "vault" / "run1" / "extension-apiserver-authentication.json"
    assert json.loads(kept.read_text()) == json.loads(old)


def test_the_authentication_map_stays_where_it_cannot_be_kept(machine: Machine) -> None:
    machine.answers({f"GET {AUTHENTICATION}": [(200, authentication("u1"))]})
    machine.no_room()
    answer = machine.run("auth_config_reset.sh")
    assert answer.refused is not None
    assert answer.refused[0] == "no_room"
    assert machine.asked("DELETE") == []


def test_that_nobody_makes_the_authentication_map_again_is_a_failure(machine: Machine) -> None:
    machine.answers({f"GET {AUTHENTICATION}": [(200, authentication("u1")), (404, "{}")]})
    machine.answers({f"DELETE {AUTHENTICATION}": [(200, "{}")]})
    answer = machine.run("auth_config_reset.sh", AT_ONCE)
    assert "no kube-apiserver has recreated it" in answer.failure
    assert (answer.changed, answer.done) == (True, False)


def edited(machine: Machine, before: str = ""):
    """Return the result of an edit of kubeadm-config that changes nothing, and the texts that it was given."""

    def pipe(scripts, args, at):
        answer = machine.run(scripts, before, **args)
        assert (set(answer.values) - {"sealed"}, answer.rest) == (set(), [])
        return answer

    work, seen = Work(lambda *__: ""), []
    work.pipe = pipe
    return edit_stored(work, {"cert": "/client.crt"}, "edit", "ClusterConfiguration", seen.append), seen


def test_without_openssl_what_kubeadm_keeps_stays_on_the_node_and_the_step_goes_on(machine: Machine) -> None:
    machine.answers({f"GET {KUBEADM}": [(200, "{}")]})
    part, seen = edited(machine, 'kr_have() { [ "$1" != openssl ]; }')
    assert (part.failed, seen) == ("", [])
    assert "without openssl" in part.lines[0]


@pytest.mark.parametrize(("code", "reported"), [(200, True), (404, False), (403, False)])
@pytest.mark.needs("openssl")
def test_what_kubeadm_keeps_is_read_whole_or_its_absence_said(machine: Machine, code: int, reported: bool) -> None:
    body = '{"data":{"ClusterConfiguration":"kind: ClusterConfiguration\\n"}}'
    machine.answers({f"GET {KUBEADM}": [(code, body)]})
    part, seen = edited(machine)
    assert seen == ["kind: ClusterConfiguration\n"] * reported
    assert bool(part.failed) is (code == 403)  # a configuration that may not be read is not one that is not there
    assert ("this cluster has no kubeadm-config" in part.lines) is (code == 404)


@pytest.mark.parametrize(("room", "code"), [(True, 200), (True, 409), (False, 200)])
def test_what_kubeadm_keeps_is_changed_only_once_the_old_one_is_safe(machine: Machine, room: bool, code: int) -> None:
    patch = '{"metadata":{"resourceVersion":"7"},"data":{"ClusterConfiguration":"new"}}'
    machine.answers({f"PATCH {KUBEADM}": [(code, "{}")]})
    if not room:
        machine.no_room()
    answer = machine.run("kubeadm_config_put.sh", body=packed(patch), was=packed("the old one"))
    assert machine.asked("PATCH") == ([f"PATCH {KUBEADM} {patch}"] if room else [])
    assert "ClusterConfiguration" not in (machine.root / "bin" / "curl.arguments").read_text(), "every user sees them"
    assert (answer.done, answer.changed) == (room and code == 200, room and code == 200)
    assert (answer.refused is None) is room
    if room:
        assert (machine.root / "vault" / "run1" / "kubeadm-config.json").read_text() == "the old one"


@pytest.mark.parametrize(("there", "works"), [(True, True), (False, True), (False, False)])
def test_kubeadm_uploads_its_configuration_only_where_there_is_none(machine: Machine, there: bool, works: bool) -> None:
    machine.answers({f"GET {KUBEADM}": [(200 if there else 404, "{}")]})
    machine.program("kubeadm", f'echo "$*" >"$0.words"; cat >"$0.config"; echo oh; exit {int(not works)}')
    answer = machine.run("kubeadm_config_upload.sh", config=packed("kind: ClusterConfiguration\n"))
    parts = machine.root / "bin" / "kubeadm.words"
    assert parts.exists() is not there
    assert (answer.done, answer.changed) == (works, works and not there)
    assert ("upload-config kubeadm: oh" in answer.failure) is not works
    if not there:
        reported = f"init phase upload-config kubeadm --kubeconfig {machine.root}/admin.conf --config /dev/stdin\n"
        assert parts.read_text() == reported
        assert (machine.root / "bin" / "kubeadm.config").read_text() == "kind: ClusterConfiguration\n"


def test_protections_are_lifted_one_by_one_until_one_fails(machine: Machine) -> None:
    at = "/apis/rbac.authorization.k8s.io/v1/clusterroles"
    machine.answers({f"PATCH {at}/a": [(200, "{}")], f"PATCH {at}/b": [(403, '{"message":"no"}')]})
    answer = machine.run("rbac_autoupdate.sh", paths=f"{at}/a\n{at}/b\n{at}/c")
    patch = '{"metadata":{"annotations":{"rbac.authorization.kubernetes.io/autoupdate":"true"}}}'
    assert machine.asked("PATCH") == [f"PATCH {at}/{name} {patch}" for name in "ab"]
    assert answer.lines == ["enabled autoupdate for clusterroles/a"]
    assert f"{at}/b: HTTP 403" in answer.failure


def test_an_object_that_is_there_meanwhile_stays_as_it_is(machine: Machine) -> None:
    at = "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings"
    machine.answers({f"POST {at}": [(201, "{}"), (409, "{}")]})
    bodies = [f'{{"kind":"ClusterRoleBinding","metadata":{{"name":"{name}"}}}}' for name in "ab"]
    args = {"info": "", "kubelet_map": "", "paths": f"{at}\n{at}"}
    answer = machine.run("rbac_objects.sh", bodies="\n".join(bodies), **args)
    assert machine.asked("POST") == [f"POST {at} {body}" for body in bodies]
    assert answer.lines == ["recreated clusterrolebindings a", "clusterrolebindings b already exists"]
    again = machine.run("rbac_objects.sh", bodies="\n".join(bodies), **args)
    assert (again.done, again.changed) == (True, False)
    assert machine.asked("PUT", "PATCH", "DELETE") == []


CONFIGURATION = 'kind: KubeletConfiguration\nclusterDomain: "a\\tb"\nclusterDNS:\n- 10.96.0.10\n'


def test_what_a_joining_node_reads_is_what_this_master_has(machine: Machine) -> None:
    public = "/api/v1/namespaces/kube-public/configmaps"
    machine.answers({f"POST {MAPS}": [(201, "{}")], f"POST {public}": [(201, "{}")]})
    conf = machine.root / "admin.conf"
    conf.write_text(f"clusters: [{{name: k, cluster: {{server: 'https://api:6443'}}}}]\n{conf.read_text()}")
    (machine.root / "ca.crt").write_text("a certificate")
    (machine.root / "config.yaml").write_text(CONFIGURATION)
    args = {
        "ca": machine.root / "ca.crt",
        "kubelet_config": machine.root / "config.yaml",
        "kubelet_map": "kubelet-config",
    }
    answer = machine.run("rbac_objects.sh", info="yes", paths="", bodies="", **args)
    assert answer.done, answer.failure
    info, kubelet = (json.loads(line.split(maxsplit=2)[2]) for line in machine.asked("POST"))
    cluster = yaml.safe_load(info["data"]["kubeconfig"])["clusters"][0]["cluster"]
    assert (info["metadata"]["name"], cluster["server"]) == ("cluster-info", "https://api:6443")
    assert base64.b64decode(cluster["certificate-authority-data"]) == b"a certificate"
    assert kubelet == {
        "apiVersion": "v1",
        "kind": "ConfigMap",
        "metadata": {"name": "kubelet-config"},
        "data": {"kubelet": CONFIGURATION},
    }


@pytest.mark.parametrize(
    ("lacks", "args"), [("no_server", {"info": "yes"}), ("no_config", {"kubelet_map": "kubelet-config"})]
)
def test_of_what_this_master_does_not_know_nothing_is_made(machine: Machine, lacks: str, args: dict[str, str]) -> None:
    (machine.root / "config.yaml").write_text("")
    reported = {
        "info": "",
        "kubelet_map": "",
        "paths": "",
        "bodies": "",
        "kubelet_config": machine.root / "config.yaml",
    }
    answer = machine.run("rbac_objects.sh", **{**reported, **args})
    assert answer.refused is not None
    assert answer.refused[0] == lacks
    assert machine.asked("POST") == []


def request(name: str, node: str, status: str = "{}") -> str:
    spec = f'{{"request":"QQ==","username":"system:node:{node}"}}'
    return (
        f'{{"metadata":{{"name":"{name}","creationTimestamp":"2026-01-01T00:00:0{len(name)}Z"}},"spec":{spec},'
        f'"status":{status}}}'
    )


def test_only_a_nodes_own_requests_are_read(machine: Machine) -> None:
    items = [request("a", "w1"), request("b", "w10"), request("c", "w1", '{"conditions":[{"type":"Denied"}]}')]
    machine.answers({f"GET {REQUESTS}": [(200, f'{{"kind":"List","items":[{",".join(items)}]}}')]})
    answer = machine.run("kubelet_serving_ask.sh", node_name="w1")
    assert answer.done, answer.failure
    assert answer.values["api"] == "v1"
    read = [base64.b64decode(text).decode() for name, text in answer.values.items() if name.startswith("request_")]
    assert [text[: len('{"metadata":{"name":"a"')] for text in read] == ['{"metadata":{"name":"a"']


def test_a_named_request_is_read_without_the_others(machine: Machine) -> None:
    machine.answers({f"GET {REQUESTS}/a": [(200, f'{{"rows":[{{"cells":[],"object":{request("a", "w1")}}}]}}')]})
    answer = machine.run("kubelet_serving_ask.sh", node_name="w1", name="a")
    assert (sorted(answer.values), machine.asked("GET /apis")) == (["api", "request_1"], [f"GET {REQUESTS}/a "])


def test_requests_that_may_not_be_read_are_not_none(machine: Machine) -> None:
    machine.answers({f"GET {REQUESTS}": [(403, "{}")]})
    answer = machine.run("kubelet_serving_ask.sh", node_name="w1")
    assert "certificate signing requests could not be read from https://10.0.0.1:6443: @code=403" in answer.failure


@pytest.mark.parametrize(("code", "refused"), [(200, None), (409, "changed"), (404, "gone")])
def test_a_request_is_approved_as_it_was_judged_or_not_at_all(machine: Machine, code: int, refused: str | None) -> None:
    at, body = f"{REQUESTS}/csr-1", '{"metadata":{"name":"csr-1","resourceVersion":"7"}}'
    machine.answers({f"PUT {at}/approval": [(code, "{}")], f"GET {at}": [(200, '{"status":{"certificate":"QQ=="}}')]})
    args = {"version": "v1", "name": "csr-1", "what": "of w1", "body": body}
    answer = machine.run("kubelet_serving_approve.sh", **args)
    assert machine.asked("PUT") == [f"PUT {at}/approval {body}"]
    assert (answer.refused or (None,))[0] == refused
    assert (answer.done, answer.changed) == (refused is None, refused is None)


def test_a_request_that_nobody_signs_is_a_failure(machine: Machine) -> None:
    at = f"{REQUESTS}/csr-1"
    machine.answers({f"PUT {at}/approval": [(200, "{}")], f"GET {at}": [(200, '{"status":{}}')]})
    args = {"version": "v1", "name": "csr-1", "what": "of w1", "body": "{}"}
    answer = machine.run("kubelet_serving_approve.sh", AT_ONCE, **args)
    assert "was approved, but not signed" in answer.failure


def test_each_object_gets_its_own_changes_until_one_is_rejected(machine: Machine) -> None:
    at = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations"
    machine.answers(
        {f"PATCH {at}/a": [(200, "{}")], f"PATCH {at}/b": [(200, "{}"), (422, '{"message":"test failed"}')]}
    )
    bodies = ['{"metadata":{}}', '[{"op":"test"}]'] * 2
    answer = machine.run("api_patch.sh", paths="\n".join(f"{at}/{n}" for n in "aabb"), bodies="\n".join(bodies))
    assert machine.asked("PATCH") == [f"PATCH {at}/{name} {body}" for name in "ab" for body in bodies[:2]]
    assert answer.lines == ["changed a webhook of validatingwebhookconfigurations/a"]
    assert "b could not be changed: HTTP 422" in answer.failure


NODE = "/api/v1/nodes/m3"
BEAT = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/m3"
RENEWED = '{"spec":{"holderIdentity":"m3","renewTime":"2026-11-21T11:45:00.123456Z"}}'
THIRD = '{"kind":"Node","metadata":{"name":"m3","uid":"u3"},"status":{"nodeInfo":{"systemUUID":"x"}}}'


@pytest.mark.parametrize(
    ("beat", "renewed", "deleted"),
    [
        ((200, RENEWED), "2026-11-21T11:45:00", True),
        ((404, "{}"), "-", True),
        ((200, RENEWED), "2026-11-21T11:44:50", False),  # since it was looked at
        ((200, RENEWED), "-", False),
        ((500, "{}"), "-", False),
    ],
)
def test_the_node_object_of_a_silent_kubelet_is_kept_and_deleted(
    machine: Machine, beat: tuple[int, str], renewed: str, deleted: bool
) -> None:
    machine.answers({f"GET {BEAT}": [beat], f"GET {NODE}": [(200, THIRD)], f"DELETE {NODE}": [(200, "{}")]})
    answer = machine.run("node_delete.sh", node="m3", renewed=renewed)
    assert (answer.done, answer.changed) == (deleted, deleted), answer.rest
    assert machine.asked("DELETE") == [f'DELETE {NODE} {{"preconditions":{{"uid":"u3"}}}}'] * deleted
    kept = machine.root / "vault" / "run1" / "node-m3.json"
    assert (kept.exists() and json.loads(kept.read_text()) == json.loads(THIRD)) is deleted


def test_a_node_object_that_cannot_be_kept_stays(machine: Machine) -> None:
    machine.answers({f"GET {BEAT}": [(404, "{}")], f"GET {NODE}": [(200, THIRD)]})
    machine.no_room()
    answer = machine.run("node_delete.sh", node="m3", renewed="-")
    assert (answer.refused or ("",))[0] == "no_room"
    assert machine.asked("DELETE") == []


def test_a_node_without_an_admin_kubeconfig_does_not_wait_for_what_it_cannot_read(
    shell: list[str], tmp_path: Path
) -> None:
    """Seed 20 of tests/chaos."""
    args = {"confs": tmp_path / "missing.conf", "healthz": "", "seconds": 0, "stuck": "", "canary": "canary"}
    answer = Machine(tmp_path, shell).run("api.sh settle.sh", **args)
    assert answer.done
    assert "waits" not in answer.values
    assert answer.values["canary"].startswith("could not be tried")
