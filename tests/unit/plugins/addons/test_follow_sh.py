"""The small scripts of a change of keys or addresses, and those that backups and salvages begin with."""

from __future__ import annotations

import base64
import json
import subprocess
from pathlib import Path

import pytest
from builders.small_steps import AT_ONCE, Machine

MAPS = {
    "cluster-info": "certificate-authority-data: b2xk\nserver: https://@:6443\n",
    "kube-proxy": "server: https://api.example:6443\n",
    "kubeadm-config": 'controlPlaneEndpoint: "@:6443"\nimageRepository: 10.0.0.1:5000\nname: a\\n\\\n  - @\n',
}


@pytest.fixture
def machine(tmp_path: Path, shell: list[str]) -> Machine:
    return Machine(tmp_path, shell)


def test_maps_follow_and_only_a_rejected_token_is_renewed(machine):
    root = machine.root
    (root / "ca.crt").write_text("new\nca\n")
    system, tokens = "/api/v1/namespaces/kube-system/configmaps", ("good", "bad")
    table = {f"GET {system}/kube-root-ca.crt": [{"data": {"ca.crt": "new\nca\n"}}]}
    for name, text in MAPS.items():
        path = f"{system.replace('system', 'public') if name == 'cluster-info' else system}/{name}"
        table |= {f"GET {path}": [{"data": {"a": text.replace("@", "10.0.0.1")}}], f"PUT {path}": [{}]}
    table["GET /api/v1/secrets"] = [{"rows": [{"object": {"metadata": {"name": n, "namespace": "a"}}} for n in tokens]}]
    for name in tokens:
        token = base64.b64encode(f"hunter2{name}".encode()).decode()
        secret = {"type": "kubernetes.io/service-account-token", "data": {"token": token}}
        table |= {f"{method} /api/v1/namespaces/a/secrets/{name}": [secret] for method in ("GET", "PATCH")}
    machine.answers({key: [(200, json.dumps(body)) for body in bodies] for key, bodies in table.items()})
    reviews = [(201, json.dumps({"status": {"authenticated": name == "good"}})) for name in tokens]
    machine.answers({"POST /apis/authentication.k8s.io/v1/tokenreviews": reviews})
    args = {
        "old": "10.0.0.1",
        "new": "10.0.0.2",
        "new_ca": "yes",
        "new_keys": "yes",
        "ca": root / "ca.crt",
        "pods_mark": "pods-keys",
    }
    answer = machine.run("addon_follow.sh", AT_ONCE, **args)
    assert answer.done, vars(answer)
    assert [str(each) for each in root.rglob("unfinished-pods-keys-[0-9]*")] == [answer.values["mark"]]
    wanted = (MAPS["cluster-info"] + MAPS["kubeadm-config"]).replace("@", "10.0.0.2").replace("b2xk", "bmV3CmNhCg==")
    assert "".join(json.loads(line.split(maxsplit=2)[2])["data"]["a"] for line in machine.asked("PUT")) == wanted
    assert machine.asked("PATCH") == ['PATCH /api/v1/namespaces/a/secrets/bad {"data":{"token":null}}']
    assert [name in line for name, line in zip(tokens, machine.asked("POST"), strict=True)] == [True, True]
    assert "hunter2" not in (root / "bin/curl.arguments").read_text() + str(vars(answer))


def test_a_mark_stays_until_it_is_removed(machine):
    machine.places["/run/kuberevive"] = machine.root / "run"
    (machine.root / "ca.crt").write_text("new")
    since = "kr_since() { case $1 in old) KR_SINCE=1 ;; *) KR_SINCE=9999999999 ;; esac; }"
    loaded = "\n".join(f"{name}|{machine.root}/ca.crt" for name in ("old", "young"))
    assert machine.run("mark.sh keys_accept.sh", since, mark="keys-new", loaded=loaded).changed
    (noted,) = machine.root.rglob("replaced-keys")
    assert [line.split()[0] for line in noted.read_text().splitlines()] == ["old"]
    (mark,) = machine.root.rglob("unfinished-keys-new")
    assert (machine.run("mark.sh", finished=mark).done, mark.exists()) == (True, False)


@pytest.mark.needs("openssl")
def test_only_the_public_half_of_a_copy_leaves_the_node(machine):
    key = machine.root / "old/pki/ca.key.bak"
    key.parent.mkdir(parents=True)
    subprocess.run(["openssl", "ecparam", "-genkey", "-name", "prime256v1", "-noout", "-out", key], check=True)
    (key.parent / "sa.key").write_text("no key")
    public = subprocess.run(
        ["openssl", "pkey", "-in", key, "-pubout", "-outform", "der"], check=True, capture_output=True
    )
    answer = machine.run("keys_find.sh", places=f"{machine.root}/old\n{machine.root}/missing")
    assert (list(answer.values.values()), answer.changed) == (
        [f"{base64.b64encode(public.stdout).decode()} {key}"],
        False,
    )


def test_a_search_for_keys_that_runs_out_of_time_says_so(machine):
    machine.program("find", "case $1 in /slow/) exit 124 ;; /missing/) exit 1 ;; esac")
    answer = machine.run("keys_find.sh", places="/slow\n/missing\n/quick")
    assert (answer.done, answer.rest) == (True, ["unsearched /slow"])


def test_many_files_with_the_name_of_a_key_do_not_hide_the_last(machine):
    machine.program("find", "seq -f '/home/%g/ca.key' 61")
    machine.program("openssl", "echo AAAA")
    assert "AAAA /home/61/ca.key" in machine.run("keys_find.sh", places="/home").values.values()


@pytest.mark.parametrize("clusters", [1, 2])
def test_roots_kubeconfig_is_only_replaced_if_it_has_nothing_else(machine, clusters):
    copy, text = machine.root / "config", "server: a\n" * clusters + "client-certificate-data: b\n"
    copy.write_text(text)
    machine.program("chown", ":")
    answer = machine.run("admin_copy.sh", admin=machine.root / "admin.conf", copy=copy)
    assert (answer.changed, copy.read_text() == text) == (clusters == 1, clusters == 2)


def test_a_redirection_is_added_once_and_removed(machine):
    rules = machine.root / "rules"
    rules.write_text("")
    table = (
        f'do=$4; shift 5; case $do in -C) grep -qxF -e "$*" {rules} ;; -I) echo "$*" >>{rules} ;; '
        f'-D) sed -i "/$4 /d" {rules} ;; esac'
    )
    machine.program("iptables", table)
    args = {"old": "10.0.0.1\n10.0.0.2", "new": "10.0.1.1\n10.0.1.2", "port": 2380}
    for _ in range(2):
        assert machine.run("peer_redirect.sh", do="add", **args).done
    assert rules.read_text().splitlines() == [
        f"-p tcp -d 10.0.0.{n} --dport 2380 -j DNAT --to-destination 10.0.1.{n}" for n in (1, 2)
    ]
    assert (machine.run("peer_redirect.sh", do="remove", **args).done, rules.read_text()) == (True, "")


def test_the_files_of_a_member_come_in_whole_blocks_and_only_the_log_is_filled_up(machine):
    member = machine.root / "member"
    for name, text in (("snap/db", "d" * 4097), ("wal/0.wal", "w")):
        (member / name).parent.mkdir(parents=True)
        (member / name).write_text(text)
    rows = list(machine.run("etcd_give.sh", do="list", database=member / "snap/db").values.values())
    assert rows == [f"1 {member}/snap/db", f"1 {member}/wal/0.wal"]
    given = machine.run("etcd_give.sh", do="give", files="\n".join(rows)).rest
    assert given[1].startswith("d" * 4096 + "w" + "\0" * 4095)


def test_a_backup_removes_the_places_of_killed_ones_and_no_run(machine):
    home = machine.root / "home"
    machine.places["/var/lib/kuberevive "] = f"{home} "
    for name in (".backup-0", "20260101T000000Z-1"):
        (home / name).mkdir(parents=True)
    skip = "kr_private() { :; }; cd " + str(home)
    assert machine.run("backup_work.sh", skip, do="begin", place=".backup-run1").done
    assert sorted(each.name for each in home.iterdir()) == [".backup-run1", "20260101T000000Z-1"]
