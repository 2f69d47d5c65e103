"""An inventory from the address of one control plane node, by `ansible-playbook` on nodes as they once were."""

from __future__ import annotations

import json
import os
import re
from pathlib import Path

import pytest
import yaml
from builders.ansible_playbook import ansible_playbook
from builders.replayed import ADDRESSES, replayed

MASTERS = {name: {"ansible_host": ADDRESSES[name]} for name in ("m1", "m2", "m3")}
W1 = {"w1": {"ansible_host": ADDRESSES["w1"]}}


def made(folder: Path, situation: str, *more: str, given: str, stored: str = "@done") -> tuple[int, str, Path]:
    """Exit code, output, and the inventory. stored: the answer to the search of a database."""
    replayed(folder, f"echo $host >>{folder}/searched; printf '{stored}\\n'", situation)
    for node in (folder / "nodes").glob("m?.txt"):  # when they were captured, Node objects had no addresses yet
        listed = re.compile(r"^(\w\d) Ready \S+$", re.MULTILINE)
        text = listed.sub(lambda line: f"{line[0]} {ADDRESSES[line[1]]}", node.read_text(encoding="utf-8"))
        node.write_text(text, encoding="utf-8")
    path = folder / "made" / "my.yml"
    values = {"kuberevive_inventory": str(path), "ansible_ssh_executable": str(folder / "ssh")}
    arguments = ("-i", f"{ADDRESSES.get(given, given)},", "-e", json.dumps(values), "-u", "ops", *more)
    done = ansible_playbook(*arguments, "playbooks/make-inventory.yml")
    return done.returncode, done.stdout + done.stderr, path


def test_one_address_is_enough(tmp_path: Path) -> None:
    rc, output, path = made(tmp_path, "healthy", "-v", "-e", "ansible_become_exe=sudo.ws", given="m2")
    assert rc == 0, output
    assert "with 3 control plane nodes and 1 worker" in output
    assert path.stat().st_mode & 0o777 == 0o644, "the user of the scheduled jobs must be able to read a copy"
    text = path.read_text(encoding="utf-8")
    assert yaml.safe_load(text) == {
        "all": {
            "vars": {"ansible_user": "ops", "ansible_become_exe": "sudo.ws"},
            "children": {"masters": {"hosts": MASTERS}, "workers": {"hosts": W1}},
        }
    }


def test_an_inventory_that_may_have_a_password_is_private(tmp_path: Path) -> None:
    rc, output, path = made(tmp_path, "healthy", "--ssh-extra-args=-o ProxyCommand=hop", "-v", given="m2")
    assert rc == 0, output
    assert path.stat().st_mode & 0o777 == 0o600
    assert "Only you can read the file" in " ".join(output.split())


def test_an_existing_inventory_is_not_overwritten(tmp_path: Path) -> None:
    (tmp_path / "made").mkdir()
    (tmp_path / "made" / "my.yml").write_text("mine", encoding="utf-8")
    rc, output, path = made(tmp_path, "healthy", given="m2")
    assert rc == 2
    assert "exists and was not overwritten" in output
    assert path.read_text(encoding="utf-8") == "mine"


@pytest.mark.parametrize("has_data", [True, False])
def test_without_an_api_server_the_database_of_etcd_is_read(tmp_path: Path, has_data: bool) -> None:
    members = " ".join(f"{m}=https://{ADDRESSES[m]}:2380" for m in MASTERS)
    stored = f"@value members {members}\\n@value addresses {ADDRESSES['w1']}\\n@done" if has_data else "@done"
    rc, output, path = made(tmp_path, "power-loss", given="m3", stored=stored)
    assert rc == 0, output
    text = path.read_text(encoding="utf-8")
    children = yaml.safe_load(text)["all"]["children"]
    assert children == {"masters": {"hosts": MASTERS}, "workers": {"hosts": W1 if has_data else {}}}
    assert ("add the workers" in text) is not has_data


def test_a_search_that_was_not_finished_is_not_taken_for_all_nodes(tmp_path: Path) -> None:
    stored = f"@value addresses {ADDRESSES['w1']}\\n@failed it made no progress for 60 s"
    rc, output, path = made(tmp_path, "power-loss", "-v", given="m3", stored=stored)
    assert rc == 0, output
    assert "nodes may be missing" in output
    assert re.search("^# Nodes may be missing: .* no progress for 60 s", path.read_text(encoding="utf-8"), re.MULTILINE)
    assert len((tmp_path / "searched").read_text(encoding="utf-8").splitlines()) == 2, "once on m1 and on m3"


@pytest.mark.parametrize(
    ("given", "phrase"), [("w1", "no control plane node was found"), ("10.9.9.9", "no node answers")]
)
def test_what_is_no_control_plane_node_makes_no_inventory(tmp_path: Path, given: str, phrase: str) -> None:
    rc, output, path = made(tmp_path, "healthy", given=given)
    assert rc == 2
    assert phrase in output
    assert not path.exists()


# Writes down a host key as ssh does, and cannot log in; what ssh-keygen knows of the key is real.
SSH = """#!/bin/sh
for word; do
  case $word in UserKnownHostsFile=*) file=${file:-${word#*=}} ;; exit) ;; *) host=$word ;; esac
done
case " $* " in *" -J ops@bastion "*) ;; *) exit 255 ;; esac
echo "$host ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHVEXaEOiB7FkKOzyNRUnKwiN2yVJp0vo7iWhBVkVcqL" >"$file"
exit 255
"""


def test_host_keys_are_accepted_where_the_operator_says_so(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "bin").mkdir()
    ssh = tmp_path / "bin" / "ssh"
    ssh.write_text(SSH, encoding="utf-8")
    ssh.chmod(0o755)
    monkeypatch.setenv("PATH", f"{ssh.parent}:{os.environ['PATH']}")
    keys = tmp_path / "made" / "my.known_hosts"
    rc, output, path = made(
        tmp_path, "healthy", "-v", "--ssh-extra-args=-J ops@bastion", "-e", f"kuberevive_known_hosts={keys}", given="m2"
    )
    assert rc == 0, output
    known = [line.split()[0] for line in keys.read_text(encoding="utf-8").splitlines()]
    assert sorted(known) == sorted(ADDRESSES.values())
    assert "host key accepted: SHA256:" in output
    login = yaml.safe_load(path.read_text(encoding="utf-8"))["all"]["vars"]
    assert login["ansible_ssh_extra_args"] == "-J ops@bastion"
    assert (
        login["ansible_ssh_common_args"]
        == "-o 'UserKnownHostsFile=~/.ssh/known_hosts {{ inventory_dir }}/my.known_hosts'"
    )
