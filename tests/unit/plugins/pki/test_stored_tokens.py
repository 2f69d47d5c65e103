"""stored_tokens.sh renews only a token of this cluster that is rejected for its key, and shows none."""

from __future__ import annotations

import base64
import json

import pytest
from builders.small_steps import AT_ONCE, Machine

PATH, REVIEWS = "/api/v1/namespaces/shop/secrets/agent", "POST /apis/authentication.k8s.io/v1/tokenreviews"
CODED = base64.b64encode(b"a.hunter2.c").decode()
SECRET = {"metadata": {}, "data": {"token": CODED}, "type": "kubernetes.io/service-account-token"}
NO, YES = (201, '{"status":{"error":"invalid bearer token"}}'), (201, '{"status":{"authenticated":true}}')


def run(tmp_path, shell, secret=SECRET, reviews=(NO, YES), **args):
    machine, there = Machine(tmp_path, shell), [(200, json.dumps(secret, separators=(",", ":")))]
    machine.answers({f"GET {PATH}": there, f"PATCH {PATH}": there, REVIEWS: list(reviews)})
    answer = machine.run("stored_tokens.sh", AT_ONCE, secrets="shop/agent", **args)
    shown = f"{vars(answer)}{(tmp_path / 'bin/curl.arguments').read_text()}"
    assert not any(secret in shown for secret in ("hunter2", CODED))
    return machine, answer


def test_a_rejected_token_is_saved_and_renewed(tmp_path, shell):
    machine, answer = run(tmp_path, shell)
    assert (answer.done, machine.asked("PATCH")) == (True, [f'PATCH {PATH} {{"data":{{"token":null}}}}'])
    assert [json.loads(path.read_text()) for path in tmp_path.rglob("secret-shop.agent.json")] == [SECRET]


def test_a_diagnosis_only_names_it(tmp_path, shell):
    machine, answer = run(tmp_path, shell, precheck="true")
    assert (answer.rest, machine.asked("PATCH"), (tmp_path / "vault").exists()) == (["rejected shop/agent"], [], False)


@pytest.mark.parametrize(
    ("secret", "review"),
    [
        (SECRET, YES),
        (SECRET, (500, "{}")),
        ({**SECRET, "type": "Opaque"}, NO),
        ({**SECRET, "metadata": {"labels": {"kubernetes.io/legacy-token-invalid-since": "2026-01-01"}}}, NO),
    ],
    ids=["accepted", "no answer", "of another cluster", "invalid on purpose"],
)
def test_other_secrets_stay(tmp_path, shell, secret, review):
    machine, answer = run(tmp_path, shell, secret, [review])
    assert (answer.done, answer.rest, machine.asked("PATCH")) == (True, [], [])


def test_a_new_token_that_is_rejected_too_fails_the_step(tmp_path, shell):
    assert "signs with a key" in run(tmp_path, shell, reviews=[NO])[1].failure
