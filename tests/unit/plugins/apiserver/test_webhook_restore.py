"""A webhook only gets Fail again after a call to it has succeeded. Its errors are not those of the controllers."""

from __future__ import annotations

import base64
import json

import pytest
from ansible.errors import AnsibleConnectionFailure
from builders.small_steps import Machine
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.common.failure_rules import match
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.apiserver.webhooks import IGNORED
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.controllers.controllers import _controller
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.records import Output, Section
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import trial
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.apiserver import (
    webhook_calls,
    webhook_restore_apply,
)
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.work import StepRefused

PATH = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations/engine"
FAILED = 'Internal error occurred: failed calling webhook "%s": failed to call webhook: Post "https://a.b.svc:443/": '
REFUSED = FAILED + "dial tcp 10.96.0.7:443: connect: connection refused"


class Api:
    """API servers with two ignored webhooks. server: (its Service, host, object) -> its error with %s, or ""."""

    def __init__(self, server, **more):
        rules = [{"apiGroups": ["example.org"], "apiVersions": ["v1"], "resources": ["things"]}]
        common = {"failurePolicy": "Ignore", "sideEffects": "None", "rules": rules, **more}
        self.hooks = [{"name": name, "clientConfig": {"service": {"name": name}}, **common} for name in "ab"]
        self.server, self.copy, self.note, self.policies = server, None, "a,b", []

    def restore(self):
        ignored = [{"path": PATH, "place": place, "name": name} for place, name in enumerate("ab")]
        args = {"webhooks": ignored, "noted": {PATH: ["a", "b"]}, "masters": {"m1": {}, "m2": {}}}
        return list(webhook_restore_apply.apply(Work(self.answers), planned("webhook_restore", args)))

    def answers(self, script, args, host):
        if script == "webhook_call":
            code, whole = self.request(args["method"], args["path"], json.loads(args["body"] or "{}"), host)
            return f"@value code {code}\n@value body {base64.b64encode(json.dumps(whole).encode()).decode()}\n@done\n"
        if isinstance(patch := json.loads(args["bodies"][0]), dict):
            self.note = patch["metadata"]["annotations"][IGNORED]
        else:
            self.hooks["ab".index(patch[0]["value"])]["failurePolicy"] = patch[1]["value"]
            self.policies.append(f"{patch[0]['value']}={patch[1]['value']}")
        return "@changed\n@done\n"

    def request(self, method, path, body, host):
        if method == "GET":
            things = [{"name": "things", "kind": "Thing", "namespaced": False}]
            return 200, {"webhooks": self.hooks} if path == PATH else {"resources": things}
        if "webhookconfigurations" in path:
            self.copy = body["webhooks"] if method == "POST" else None
            return 201 if method == "POST" else 200, {}
        assert path.endswith("?dryRun=All")
        copies = [h for h in self.copy or () if h["objectSelector"]["matchLabels"] == body["metadata"]["labels"] != {}]
        for each in (*copies, *self.hooks):
            service = each["clientConfig"]["service"]["name"]
            said = self.server(service, host, body) if service in "ab" else FAILED + "service not found"
            if said and each["failurePolicy"] == "Fail":
                return 500, {"message": said % each["name"]}
        return 201, body


@pytest.fixture(autouse=True)
def _no_waits(monkeypatch):
    for module in (trial, webhook_calls):
        monkeypatch.setattr(module, "wait", lambda seconds, attempt: attempt())
    monkeypatch.setattr(webhook_restore_apply, "_LOADING", 0)


@pytest.mark.parametrize(
    "server",
    [
        lambda *call: "",
        lambda *call: 'admission webhook "%s" denied the request: no',
        lambda name, host, body: "" if body["kind"] == "Thing" or not body["metadata"]["labels"] else FAILED + "EOF",
    ],
    ids=["allows", "denies", "only takes its own kind"],
)
def test_a_webhook_that_answers_gets_its_policy_back(server):
    api = Api(server)
    assert not any(part.failed for part in api.restore())
    assert (api.policies, api.note, api.copy) == (["a=Fail", "b=Fail"], None, None)


@pytest.mark.parametrize(
    ("server", "more", "why"),
    [
        (lambda *call: REFUSED, {}, "of m1 failed: dial tcp 10.96.0.7:443: connect: connection refused$"),
        (lambda *call: FAILED + "tls: failed to verify certificate: x509: unknown authority", {}, "unknown authority$"),
        (lambda *call: FAILED + 'an error on the server ("hunter2")', {}, "the answer was no admission review$"),
        (lambda name, host, body: REFUSED * (host == "m2"), {}, "of m2 failed"),
        (lambda *call: "", {"sideEffects": "Unknown"}, "side effects"),
    ],
)
def test_without_an_answer_the_policy_stays(server, more, why):
    api = Api(server, **more)
    with pytest.raises(StepRefused, match=f"a stays ignored: .*{why}"):
        api.restore()
    assert (api.policies, api.note, api.copy) == ([], "a,b", None)


def test_a_dry_run_that_passes_without_the_copy_proves_nothing(monkeypatch):
    api = Api(lambda *call: "")
    monkeypatch.setattr(Api, "copy", property(lambda api: None, lambda api, value: None), raising=False)
    with pytest.raises(StepRefused, match="did not get as far"):
        api.restore()


def test_one_that_is_silent_keeps_its_note_and_holds_up_no_other():
    api = Api(lambda name, *call: REFUSED * (name == "a"))
    assert api.restore()[-1].lines[0].startswith("a stays ignored")
    assert (api.policies, api.note) == (["b=Fail"], "a")


def test_a_policy_that_breaks_admission_is_taken_back():
    api = Api(lambda name, host, body: REFUSED * (name == "a" and not body["metadata"]["labels"]))
    assert "was taken back, because it did not help: the API server of m1 rejects" in api.restore()[-1].failed
    assert (api.policies, api.note) == (["a=Fail", "a=Ignore", "b=Fail"], "a")


def test_the_copy_is_deleted_after_an_error():
    def server(*call):
        raise AnsibleConnectionFailure("no route")

    api = Api(server)
    with pytest.raises(AnsibleConnectionFailure):
        api.restore()
    assert (api.policies, api.copy) == ([], None)


def test_the_script_hands_the_answer_to_the_controller(tmp_path, shell):
    machine = Machine(tmp_path, shell)
    machine.answers({"POST /api/v1/pods": [(500, '{"message": "no"}')]})
    answer = machine.run("webhook_call.sh", method="POST", path="/api/v1/pods", body="{}")
    assert (answer.done, answer.changed, answer.values["code"]) == (True, False, "500")
    assert json.loads(base64.b64decode(answer.values["body"])) == {"message": "no"}


@pytest.mark.parametrize(
    ("error", "is_own"),
    [
        (REFUSED % "a", False),
        (FAILED % "a" + "x509: certificate signed by unknown authority", False),
        ('admission webhook "a" denied the request: Unauthorized', False),
        (
            'conversion webhook for a/v1 failed: Post "https://a.b.svc:443/": dial tcp 10.0.0.7:443: i/o timeout',
            False,
        ),
        ("error trying to reach service: dial tcp 10.244.0.9:4443: connect: connection refused", False),
        ('Get "https://10.0.0.1:6443/apis/x": dial tcp 10.0.0.1:6443: connect: connection refused', True),
    ],
)
def test_an_error_that_the_api_server_passes_on_is_no_failed_connection_to_it(error, is_own):
    line = f'E0104 10:00:00.000000 1 replica_set.go:560] "Unhandled Error" err={json.dumps(error)}'
    log = Output(0, f"2027-01-04T10:00:00.000000000Z stderr F {line}\n")
    facts = _controller(Section("controllers", "ok", outputs={"manager.tail": log}), "manager")
    assert facts.log_tail == (line,)
    assert bool(facts.refusal_line or facts.unauthorized_line) == is_own
    assert ((found := match(line)) is not None and found.rule.check == "server") == is_own
