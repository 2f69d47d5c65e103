"""Nodes that have another address, and clusters that have other keys: the operator and the tests have to follow."""

from __future__ import annotations

import yaml

from scenarios.nodes import forget
from scenarios.runs import lab
from scenarios.story import Story

__all__ = ["follow", "home"]


def follow(story: Story) -> None:
    """Write their new addresses into the inventory; the host keys are known by the old ones."""
    if not story.moved:
        return
    inventory = yaml.safe_load(story.inventory.read_text(encoding="utf-8"))
    for group in inventory["all"]["children"].values():
        for name in set(group["hosts"]) & set(story.moved):
            shown = lab("exec", "--name", story.lab, name, "ip", "-o", "-4", "address", "show", "dev", "eth0")
            old, new = group["hosts"][name]["ansible_host"], shown.split()[3].partition("/")[0]
            group["hosts"][name] = {"ansible_host": new, "ansible_ssh_extra_args": f"-oHostKeyAlias={old}"}
    story.inventory.write_text(yaml.safe_dump(inventory, sort_keys=False, width=1000), encoding="utf-8")
    forget(story)


def home(story: Story) -> None:
    """Adapt the lab to a repair that gave nodes their old addresses back, or made new keys, which kubectl needs."""
    if "pki.new_keys" in story.allow:
        admin = yaml.safe_load(lab("exec", "--name", story.lab, "m1", "cat", "/etc/kubernetes/admin.conf"))
        for kind, inner in (("clusters", "cluster"), ("users", "user")):
            (entry,) = admin[kind]
            for key in (key for key in entry[inner] if key.endswith("-data")):
                lab("kubectl", "--name", story.lab, "config", "set", f"{kind}.{entry['name']}.{key}", entry[inner][key])
    if "host.address_changed" in story.allow:
        story.inventory.write_text(lab("inventory", "--name", story.lab, "--user", story.user), encoding="utf-8")
        forget(story)
