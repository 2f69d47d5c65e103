"""The groups of other installers' inventories."""

from __future__ import annotations

import pytest

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.groups import groups_of, hosts_of, unknown_groups


def of(groups, **variables):
    return groups_of({"inventory_hostname": "a", "groups": groups, **variables})


@pytest.mark.parametrize(
    "name",
    ["masters", "master", "Master", "kube_control_plane", "kube-master", "kube_master", "control_plane", "K8S_MASTERS"],
)
def test_names_of_the_control_plane(name):
    assert of({name: ["a"], "databases": ["db"]}) == {"masters": ["a"]}


@pytest.mark.parametrize("name", ["workers", "nodes", "kube_node", "kube-node", "kube_worker", "worker_nodes"])
def test_a_control_plane_node_may_be_among_the_workers(name):
    assert of({"masters": ["a"], name: ["a", "b"]}) == {"masters": ["a"], "workers": ["b"]}


def test_hosts_of_other_groups_are_left_alone():
    kubeasz = {"etcd": ["10.0.0.4"], "kube_master": ["10.0.0.1"], "kube_node": ["10.0.0.2"], "ex_lb": ["lb"]}
    others = {"master": ["db1"], "nodes": ["db2"], "harbor": ["h"], "bastion": ["bastion"], "postgres_etcd": ["db3"]}
    assert hosts_of(of(kubeasz | others)) == ["10.0.0.1", "10.0.0.2", "10.0.0.4"]


def test_our_own_names_come_first_even_if_the_group_is_empty():
    assert of({"masters": ["a"], "workers": [], "nodes": ["db"], "kube_master": ["b"]}) == {
        "masters": ["a"],
        "workers": [],
    }


def test_variables_name_other_groups_or_say_that_they_are_unknown():
    groups = {"all": ["a", "b", "c"], "blue": ["a"], "red": ["b"], "green": ["c"], "masters": ["c"]}
    named = {"kuberevive_control_plane_groups": "blue", "kuberevive_worker_groups": "red,green"}
    assert of(groups, **named) == {"masters": ["a"], "workers": ["b", "c"]}
    assert groups_of({"groups": groups, "hostvars": {"a": named}}) == of(groups, **named)
    (wrong,) = unknown_groups({"groups": groups, "kuberevive_etcd_groups": ["pink"]})
    assert wrong.startswith("kuberevive_etcd_groups names the group 'pink', but the inventory only has: all, blue")
