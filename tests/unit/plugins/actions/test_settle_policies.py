"""settle.sh where an admission webhook, a policy or a quota refuses what it writes: that is no failure."""

from __future__ import annotations

import pytest
from unit.plugins.actions.test_settle_sh import Api, Handler, api

pytestmark = pytest.mark.needs("curl")

__all__ = ["api"]  # the fixture

POLICIES = {
    "webhook": (403, 'admission webhook "validate.kyverno.svc-fail" denied the request: only images of registry.corp'),
    "gatekeeper": (400, 'admission webhook "validation.gatekeeper.sh" denied the request: [labels] missing'),
    "policy": (
        422,
        "configmaps \"x\" is forbidden: ValidatingAdmissionPolicy 'owner' with binding 'all' denied request: no",
    ),
    "quota": (403, 'configmaps "x" is forbidden: exceeded quota: few, requested: configmaps=1, used: configmaps=9'),
}


@pytest.mark.parametrize("policy", POLICIES)
def test_where_a_policy_refuses_a_configmap_a_lease_proves_the_write(shell: list[str], policy: str, api: Api) -> None:
    api.state.refuses = {"POST ConfigMap": POLICIES[policy]}
    answer = api.settle(shell)
    assert (answer.values["canary_state"], answer.values["canary"], answer.rest) == ("ok", "ok", [])
    assert (api.state.maps, api.state.leases) == ({}, {})


@pytest.mark.parametrize("policy", POLICIES)
def test_a_policy_that_refuses_all_is_reported_as_one_and_reads_go_on(shell: list[str], policy: str, api: Api) -> None:
    kinds = ("ConfigMap", "Lease", "Secret", "Deployment")
    api.state.refuses = {f"POST {kind}": POLICIES[policy] for kind in kinds}
    output = api.settle(shell, covered="secrets", works="yes").values["canary"]
    assert output.startswith(f"refused by policy: write of configmaps: HTTP {POLICIES[policy][0]} ")
    assert POLICIES[policy][1].replace('"', '\\"')[:60] in output
    assert "LIST 0" in api.state.changes
    api.state.broken = "invalid padding on input"
    assert api.settle(shell, covered="secrets").values["canary"].startswith("list of secrets: ")


def test_the_deployment_has_an_image_of_this_cluster_and_a_policy_may_refuse_it(api: Api) -> None:
    assert api.settle(["dash"], works="yes").values["canary"] == "ok"
    assert Handler.images[-1] == "registry.example/kube-apiserver:v1.36.3"
    api.state.refuses = {"POST Deployment": POLICIES["webhook"]}
    output = api.settle(["dash"], works="yes").values["canary"]
    assert output.startswith("refused by policy: write of deployments: HTTP 403 ")


def test_what_a_policy_keeps_from_being_deleted_is_named(api: Api) -> None:
    api.state.refuses = {"DELETE": POLICIES["webhook"]}
    values = api.settle(["dash"]).values
    assert values["canary_state"] == "unproven"
    assert values["canary"].startswith(
        "refused by policy: delete of configmaps kuberevive-canary-m1, which still exists: HTTP 403 "
    )


@pytest.mark.parametrize(
    ("code", "message"),
    [
        (403, 'configmaps is forbidden: User "kubernetes-admin" cannot create resource "configmaps" in API group ""'),
        (500, 'Internal error occurred: failed calling webhook "validate.kyverno.svc-fail": connection refused'),
    ],
)
def test_what_is_no_policy_is_a_failure(api: Api, code: int, message: str) -> None:
    api.state.refuses = {"POST ConfigMap": (code, message)}
    values = api.settle(["dash"]).values
    assert values["canary_state"] == "failed"
    assert values["canary"].startswith(f"write of configmaps: HTTP {code} ")
