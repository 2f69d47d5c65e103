"""The rights of CoreDNS come back only where it runs with them, and an API server that restarts is no obstacle."""

from __future__ import annotations

import json
from dataclasses import replace

import pytest
from builders.captured import captured, changed
from builders.rbac_cluster import cluster, findings, rbac_facts, without

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac import RbacObject
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.rbac.rbac_defaults import OF_COREDNS
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.planner.plan import plan
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.diagnosis import diagnosed

ROLE, BINDING = OF_COREDNS
OTHER = {**OF_COREDNS[BINDING], "roleRef": {"kind": "ClusterRole", "name": "dns-of-the-site"}}


def made(objects, account="coredns"):
    """The names and kinds of what a run creates."""
    facts = rbac_facts(dns_account=account)
    more = {key: RbacObject(json.dumps(meaning)) for key, meaning in objects.items()}
    subject = cluster(replace(facts, objects={**facts.objects, **more}))
    found = tuple(findings(subject).values())
    assert all(each.severity == "critical" for each in found)
    bodies = (json.loads(body) for step in plan(subject, found)[0] for body in step.args["bodies"])
    return [f"{body['kind']} {body['metadata']['name']}" for body in bodies]


@pytest.mark.parametrize("lost", [[BINDING], [ROLE], [ROLE, BINDING], []])
def test_what_is_lost_is_created_again(lost):
    assert made({key: meaning for key, meaning in OF_COREDNS.items() if key not in lost}) == lost


@pytest.mark.parametrize("account", ["", "default"])
def test_not_for_a_coredns_that_is_gone_or_has_another_account(account):
    assert made({ROLE: OF_COREDNS[ROLE]}, account) == []


@pytest.mark.parametrize("name", ["ClusterRoleBinding dns", BINDING])
def test_not_if_the_site_has_given_it_another_role(name):
    assert made({name: OTHER}) == []


@pytest.mark.parametrize(("silent_for", "kinds"), [(3, ["rbac_objects"]), (600, [])])
def test_a_step_is_planned_for_an_api_server_that_has_just_ended(silent_for, kinds):
    subject = captured("current", "healthy")
    master = subject.node("m1")
    subject = changed(
        subject, "m1", "rbac", objects=without(master.rbac, "ClusterRoleBinding kubeadm:cluster-admins").objects
    )
    found = tuple(each for each in diagnosed(subject).findings if each.repair == "rbac_objects")
    down = changed(
        subject, "m1", "apiserver", listening=False, started=0, log_written=master.apiserver.now - silent_for
    )
    down = replace(down, nodes=tuple(each for each in down.nodes if each.name in ("m1", "w1")))
    assert [step.kind for step in plan(down, found)[0]] == kinds
