"""What a repair does on another host is done there, by that host's own connection variables."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible.errors import AnsibleError
from ansible.playbook.play_context import PlayContext

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._transport.reach import reach

HOSTS: dict[str, dict[str, Any]] = {
    "m1": {"ansible_host": "m1.example.com", "ansible_user": "ops", "ansible_port": 22},
    "m2": {
        "ansible_host": "m2.example.com",
        "ansible_port": 2222,
        "ansible_ssh_user": "root",
        "ansible_become": True,
        "ansible_become_user": "admin",
    },
    "m3": {},
    "here": {"ansible_connection": "local"},
}
VARIABLES = {
    **HOSTS["m1"],
    "inventory_hostname": "m1",
    "hostvars": HOSTS,
    "ansible_ssh_host": "m1.example.com",  # these two are Ansible's own doing
    "ansible_ssh_user": "ops",
    "ansible_ssh_common_args": "-o ProxyJump=bastion",  # the play's
}  # the last: the play's


@pytest.fixture
def action() -> Any:
    """As Ansible made it for m1."""
    task = SimpleNamespace(
        connection="ssh", become=False, become_method="sudo", _uuid="u", dump_attrs=lambda: {"retries": 3, "port": None}
    )
    context = PlayContext()
    context.password = "spoken"
    return SimpleNamespace(_task=task, _play_context=context, _connection="its own")


@pytest.mark.parametrize(
    ("host", "expected"),
    [("m2", ("m2.example.com", 2222, "root")), ("m3", ("m3", None, None))],
    ids=["with variables", "without any"],
)
def test_another_host_is_reached_by_its_own_variables(action: Any, host: str, expected: tuple[Any, ...]) -> None:
    there = reach(action, host, VARIABLES)
    connection = there._connection
    assert tuple(connection.get_option(name) for name in ("host", "port", "remote_user")) == expected
    assert connection.get_option("ssh_common_args") == "-o ProxyJump=bastion"
    assert connection.get_option("password") == "spoken"
    become = connection.become.get_option("become_user") if connection.become else None
    assert become == ("admin" if host == "m2" else None)
    assert action._connection == "its own"


def test_the_kind_of_connection_is_that_hosts(action: Any) -> None:
    assert reach(action, "here", VARIABLES)._connection.transport == "local"


def test_a_host_that_the_inventory_does_not_have_is_reported(action: Any) -> None:
    with pytest.raises(AnsibleError, match=r"the inventory has no host 192\.0\.2\.7"):
        reach(action, "192.0.2.7", VARIABLES)
