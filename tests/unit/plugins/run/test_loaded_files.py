"""What Ansible's own parsers leave out of an inventory or a variable is refused with its file and line."""

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.command_line import dropped_values, unknown_tags
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.groups import misspelt_groups
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.loaded_files import (
    loaded_tags,
    misread_inventory,
    misread_variables,
)

INI = "[masters]\nm1 ansible_password=hunter2\n"
YAML = "masters:\n  hosts:\n    m1:\n"
SECRETS = [("default", VaultSecret(b"open"))]


@pytest.fixture
def errors(tmp_path):
    """Write the files, let Ansible parse the sources (by default each file), and return the errors."""

    def parse(files, *sources):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(exist_ok=True)
            (tmp_path / name).write_bytes(text.encode() if isinstance(text, str) else text)
            (tmp_path / name).chmod(0o755 if name.endswith(".sh") else 0o644)
        loader, paths = DataLoader(), [str(tmp_path / name) for name in sources or files]
        loader.set_vault_secrets(SECRETS)
        parsed = InventoryManager(loader, paths)._inventory.processed_sources
        return [error.replace(f"{tmp_path}/", "") for error in misread_inventory(loader, paths, parsed)]

    return parse


@pytest.mark.parametrize(
    ("name", "text", "line", "words"),
    [
        *(("h.ini", INI + rest, 3, "cannot parse this line") for rest in ("[ workers ]\nw1", "[workers\nw1")),
        ("hosts", INI + "[workers]\nw1 ansible_host = b\n", 4, "no blank in the brackets or around ="),
        ("h.ini", INI + "w1 ansible_password='hunter2\n", 3, "cannot parse this line"),
        ("h.ini", INI + "[worker:vars]\na=1\n[workers]\nw1\n", 3, "define each group"),
        ("h.ini", INI + "[all:vars]\nkuberevive_backup=/srv/b  # nightly\n", 4, "comment as a part of kuberevive_b"),
        ("h.ini", INI + "[all]\nkuberevive_required_workloads=shop/web\n", 4, "reads this line as a host"),
        ("h.ini", INI + "ansible_password=hunter2\n", 3, "reads this line as a host"),
        ("h.yml", "```\n" + YAML, 1, "no YAML"),
        ("h.yml", YAML + "      a:\xa0b\n      c: d\n", 5, "no-break spaces"),
        ("h.ini", "\ufeff" + INI, 1, "byte order mark"),
        ("h.ini", INI + "w1\xa0ansible_host=b\n", 3, "no-break space"),
        ("h.yml", (YAML + "      place: K\xf6ln\n").encode("latin-1"), 4, "save the file as UTF-8"),
        pytest.param("h.ini", VaultLib(SECRETS).encrypt(INI + "[workers\n"), 3, "cannot parse this line", id="vault"),
        ("h.yml", YAML + "workers:\n  hosts:\n    - w1\n", 5, "without a -"),
        ("h.yml", YAML + "workers:\n  hosts:\n    w1\n    w2\n", 5, "with a colon"),
        ("h.yml", YAML + "workers:\n  hosts:\n    w1: 192.0.2.1\n", 6, "indent its variables"),
        ("h.yml", YAML + "workers:\n  host:\n    w1:\n", 5, "Ansible skips host"),
        ("h.yml", YAML + "  m2:\n", 4, "Ansible skips m2"),
        ("h.yml", YAML + "      m2: {ansible_host: b}\n", 4, "m2 is read as a variable of the host m1"),
        ("h.yml", YAML + "workers: [w1]\n", 4, "workers is no group"),
        ("h.yml", "all:\n  children:\n    masters: {hosts: m1}\n  workers: {hosts: w1}\n", 4, "skips workers"),
        ("hosts", YAML + "masters:\n  hosts:\n    m2:\n", 4, "masters is already in line 1"),
        ("h.yml", YAML + "\tm2:\n", 4, "no YAML"),
        ("h.yml", YAML + "  vars: {kuberevive_keep_runs: 010}\n", 4, "octal number 8"),
        ("h.json", '{"masters": {"hosts": {"m1": {}}},\n"workers": {"hosts": ["w1"]}}', 2, "below hosts"),
    ],
    ids=lambda value: str(value)[-24:],
)
def test_a_part_that_ansible_leaves_out(errors, name, text, line, words):
    (error,) = errors({name: text})
    assert error.startswith(f"{name}, line {line}: ")
    assert words in error
    assert "hunter2" not in error


def test_one_of_several_sources(errors):
    files = {"d/a": INI, "d/b": "[workers\nw1\n", "d/c.orig": "[", "d/README.md": "[ notes ]"}
    assert [error[:11] for error in errors(files, "d") + errors({}, "d/a", "d/b")] == ["d/b, line 1"] * 2
    assert errors({}, "d/a", "gone") == ["the inventory gone does not exist: correct the path"]


@pytest.mark.parametrize(
    ("name", "text", "words"),
    [
        ("h.ini", INI.encode("utf-16"), "save it as UTF-8"),
        ("h.ini", YAML, "ends with .yml"),
        ("h.sh", "#!/bin/sh\nexit 1\n", "Ansible's warning"),
        ("h.yml", "plugin: no_such_cloud\n", "Ansible's warning"),
    ],
    ids=["utf-16", "extension", "script", "plugin"],
)
def test_a_source_without_a_line_to_blame(errors, name, text, words):
    (error,) = errors({name: text})
    assert error.startswith(f"the inventory {name} could not be parsed: ")
    assert words in error


def test_what_ansible_reads_whole_passes(errors):
    files = {
        "a.ini": "\ufeff# ours\xa0all\r\n[masters] # first\r\nm[1:3] note='a: b\xa0c'\r\n[all:children]\r\nmasters\r\n",
        "b.yml": "x: &x {ansible_user: root}\nall:\n  vars: *x\n  hosts:\n" + 2 * "    m1: {<<: *x, pin: !unsafe a}\n",
        "c.yml": "\ufeffall:\n  children:\n    workers:\n    etcd: {hosts: m1}\n",
        "d.yml": INI + "[all:vars]\nkuberevive_keep_runs=3 # few\nkuberevive_backup_recipients=age1a # alice\n",
        "e.yml": "",
        "f.json": '{\n\t"masters": {"hosts": {"m1": null}}}',
        "g.sh": '#!/bin/sh\necho \'{"_meta": {"hostvars": {}}}\'\n',
        "patches/p.yaml": "apiVersion: v1\nkind: Pod\nmetadata: {name: a}\n",
        "group_vars/all.yml": "a: [1]\n",
    }
    assert errors(files, ".") == []


@pytest.mark.parametrize(
    ("text", "found"),
    [
        ("kuberevive_checks:\n- command: ! grep -q hunter2 f\n", ["line 2: YAML drops a !"]),
        ("kuberevive_checks:\n- name: a\n  name: b\n", ["line 3: name is already in line 2"]),
        ("kuberevive_accept: [a]\nkuberevive_accept: [b]\n", ["line 2: kuberevive_accept is already in line 1"]),
        ("- vars:\n    kuberevive_checks: [{timeout: 1:30}]\n", ["line 2: YAML reads 1:30 in base 60"]),
        ("scheduled_renewal_defaults: {keep: 010}\n", ["line 1: YAML reads 010 as the octal number 8"]),
        ("kuberevive_checks:\n- command: '! true'\n- command: |\n    ! true\n  lines: 007\n", []),
        ("kuberevive_evidence: no\nmode: 0644\ntheirs: ! a\ntheirs: b\n", []),
    ],
)
def test_our_variables_in_a_file(tmp_path, text, found):
    path = tmp_path / "all.yml"
    path.write_text(text)
    errors = misread_variables(DataLoader(), [str(path)])
    assert [error.startswith(f"{path}, {start}") for error, start in zip(errors, found, strict=True)] == [True] * len(
        found
    )
    assert "hunter2" not in str(errors)


def test_a_misspelt_group_gives_a_warning():
    groups = {"masters": ["m1"], "master": ["m1"], "wokers": ["w1"], "routers": ["r1"]}
    (warning,) = misspelt_groups({"groups": groups})
    assert warning.startswith("the hosts of the group 'wokers' are left out. Did you mean workers?")


@pytest.mark.parametrize(
    ("options", "words"),
    [
        (["kuberevive_backup_recipients=sam.pub, bob.pub"], "drops what follows a blank"),
        (["kuberevive_backup_recipients=age1a # alice, age1b"], "drops what follows a blank"),
        (["kuberevive_backup=/srv/my backups"], "drops what follows a blank"),
        (["kuberevive_renew_all"], "drops what follows a blank"),
        (["kuberevive_renew_within = 30"], "drops what follows a blank"),
        (["kuberevive_backup_recipients=sam.pub", "kuberevive_backup_recipients=bob.pub"], "given twice"),
    ],
    ids=str,
)
def test_a_value_that_ansible_drops_from_the_command_line(options, words):
    (error,) = dropped_values(options)
    assert words in error


def test_options_that_lose_nothing():
    options = ["kuberevive_backup_recipients=", "kuberevive_backup_recipients=age1a # alice", "theirs=a b", "@a b"]
    options += ['kuberevive_undo="a b" kuberevive_allow=a', "kuberevive_allow=b", '{"kuberevive_undo": "a = b"}']
    assert list(dropped_values(options)) == []


def test_a_tag_that_no_playbook_has_gives_a_warning(tmp_path):
    (tmp_path / "play.yml").write_text("- {tags: [never, canary], tasks: [{tags: 'a, b'}]}")
    loader = DataLoader()
    loader.load_from_file(str(tmp_path / "play.yml"))
    assert list(unknown_tags(["all", "b", "canry", "etcd"], loaded_tags(loader))) == [
        "the playbook has no tag 'canry'. Did you mean canary?",
        "the playbook has no tag 'etcd'. Its tags are: a, b, canary",
    ]
