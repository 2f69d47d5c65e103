"""A setting in a file of the inventory is in effect, gives way to that of another group or host, or is refused."""

import json
from pathlib import Path
from types import SimpleNamespace

import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.utils.display import Display

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._run.settings.dropped import dropped_settings

INI = "[masters]\nm1\n[workers]\nw1\n"
YAML = "all:\n  children:\n    masters:\n      hosts:\n        m1: {ansible_host: 192.0.2.1}\n"
NAME = "kuberevive_required_workloads"
WEB, DB = f"{NAME}: [shop/web]\n", f"{NAME}: [shop/db]\n"
OURS = "group_vars/all/kuberevive.yml"
SECRETS = [("default", VaultSecret(b"open"))]


@pytest.fixture
def warnings(monkeypatch):
    said = []
    monkeypatch.setattr(Display(), "warning", lambda text, **__: said.append(text))
    return said


@pytest.fixture
def errors(tmp_path):
    """Write the files into prod/, let Ansible parse the sources, and return the errors with short paths."""

    def parse(files, *sources, in_effect=(), extra=()):
        files = files if "hosts.yml" in files else {"hosts.ini": INI, **files}
        for name, text in files.items():
            path = tmp_path / "prod" / name
            path.parent.mkdir(parents=True, exist_ok=True)
            if isinstance(text, Path):
                path.symlink_to(text)
            else:
                path.write_bytes(text.encode() if isinstance(text, str) else text)
                path.chmod(0o700 if path.suffix == ".sh" else 0o600)
        loader = DataLoader()
        loader.set_vault_secrets(SECRETS)
        loader.set_basedir(str(tmp_path))
        sources = sources or [name for name in files if name.startswith("hosts.")]
        inventory = InventoryManager(loader, [str(tmp_path / "prod" / name) for name in sources])
        hostvars = SimpleNamespace(raw_get=lambda host: in_effect)
        variables = {"groups": inventory.get_groups_dict(), "hostvars": hostvars, "inventory_hostname": "m1"}
        found = dropped_settings(loader, inventory, variables, extra)
        return [error.replace(f"{tmp_path}/prod/", "").replace(f"{tmp_path}/", "../") for error in found]

    return parse


@pytest.mark.parametrize(
    ("path", "text", "words"),
    [
        ("group_vars/all.yml", WEB, "reads the directory group_vars/all instead"),
        ("group_vars/all.json", json.dumps({NAME: ["shop/web"]}), "reads the directory group_vars/all instead"),
        ("group_vars/worker.yml", WEB, "no group worker: name worker.yml after workers"),
        ("group_vars/All/x.yml", WEB, "no group All: name All after all"),
        ("group_vars/kuberevive.yml", WEB, "no group kuberevive"),
        ("group_vars/w1.yml", WEB, "no group w1"),
        ("host_vars/w9.yml", WEB, "no host w9"),
        ("host_vars/w1.example.com.yml", WEB, "no host w1.example.com"),
        ("host_vars/192.0.2.9", WEB, "no host 192.0.2.9"),
        ("group_vars/all/urls.yml.txt", WEB, "skips a file of this name"),
        ("group_vars/all/urls.YML", WEB, "skips a file of this name"),
        ("group_vars/all/.urls.yml", WEB, "skips a file of this name"),
        ("group_vars/all/conf.d/urls.yml", WEB, "skips a file of this name"),
        ("group_vars/all/urls.ini", f"{NAME}=shop/web\n", "skips a file of this name"),
        ("group_vars/workers.yml.txt", WEB, "skips a file of this name"),
        ("group_var/all.yml", WEB, "rename or move group_var"),
        ("group-vars/all/x.yml", WEB, "rename or move group-vars"),
        ("group_vars/all/more.yml", f"vars: {{{NAME}: [shop/web]}}\n", "reads no variable there"),
        ("group_vars/all/more.yml", f"\xa0{WEB}", "reads no variable there"),
        pytest.param("group_vars/all.yml", VaultLib(SECRETS).encrypt(WEB), "reads the directory", id="vault"),
    ],
)
def test_a_setting_that_ansible_does_not_read(errors, path, text, words):
    (error,) = errors({OURS: "kuberevive_report_dir: reports\n", path: text})
    assert error.startswith(f"{path}, line 1: {NAME} has no effect, because ")
    assert words in error


def test_a_file_that_another_extension_hides(errors):
    (error,) = errors({"group_vars/all.yml": "a: 1\n", "group_vars/all.yaml": WEB})
    assert error.startswith("group_vars/all.yaml, line 1: ")
    assert "reads group_vars/all.yml instead" in error


def test_variables_below_the_directory_that_is_the_inventory(errors):
    (error,) = errors({"inner/more.ini": INI, "inner/group_vars/all.yml": WEB}, ".")
    assert "rename or move inner/group_vars" in error


def test_a_second_setting_on_the_line_of_another_variable(errors):
    (error,) = errors({"hosts.ini": f"{INI}[all:vars]\nansible_user=ops {NAME}=shop/web\n"})
    assert error.startswith(f"hosts.ini, line 6: {NAME} has no effect")


def test_a_broken_link(errors):
    (error,) = errors({OURS: Path("/nowhere/kuberevive.yml")})
    assert error.startswith(f"{OURS} may have settings, but cannot be read")


@pytest.mark.parametrize(
    ("files", "later", "earlier"),
    [
        ({OURS: WEB, "group_vars/all/z.yml": DB}, "group_vars/all/z.yml, line 1", f"{OURS}, line 1"),
        ({OURS: WEB, "group_vars/all/z/z": f"{NAME}: []"}, "group_vars/all/z/z, line 1", f"{OURS}, line 1"),
        ({OURS: WEB, "../group_vars/all.yml": DB}, "../group_vars/all.yml, line 1", f"{OURS}, line 1"),
        ({"hosts.ini": f"{INI}[all:vars]\n{NAME}=a/b\n{NAME}=a/c\n"}, "hosts.ini, line 7", "hosts.ini, line 6"),
        ({"hosts.ini": f"{INI}[all:vars]\n{NAME}=a/b\n", OURS: WEB}, f"{OURS}, line 1", "hosts.ini, line 6"),
        ({"hosts.yml": f"{YAML}  vars:\n    {DB}", OURS: WEB}, f"{OURS}, line 1", "hosts.yml, line 7"),
        ({"hosts.ini": f"{INI}w2 {NAME}=a/b {NAME}=a/c\n"}, "hosts.ini, line 5", "hosts.ini, line 5"),
        ({"hosts.ini": f"{INI}w[2:3] {NAME}=a/b\n", "host_vars/w3": WEB}, "host_vars/w3, line 1", "hosts.ini, line 5"),
        ({"hosts.ini": f"{INI}w2 ansible_host=a\nw2 ansible_host=b\n"}, "hosts.ini, line 6", "hosts.ini, line 5"),
        ({"hosts.ini": f"{INI}w2:2201\nw2:2202\n"}, "hosts.ini, line 6", "hosts.ini, line 5"),
        (
            {"hosts.yml": f"{YAML}    workers:\n      hosts:\n        m1: {{ansible_host: b}}\n"},
            "hosts.yml, line 8",
            "hosts.yml, line 5",
        ),
        ({"hosts.yml": YAML, "hosts.ini": "[etcd]\nm1 ansible_host=b\n"}, "hosts.ini, line 2", "hosts.yml, line 5"),
    ],
)
def test_two_values_for_the_same_group_or_host(errors, files, later, earlier):
    (error,) = errors(files)
    assert error.startswith(f"{later}: ")
    assert f"has another value in {earlier}," in error
    assert "shop/" not in error


@pytest.mark.parametrize(
    ("more", "path", "text"),
    [
        ("[k8s]\n", "group_vars/k8s.yml", WEB),
        ("[control]\nc1\n", "group_vars/control.yml", WEB),
        ("[balancers]\nlb1\n", "group_vars/balancers.yml", "kuberevive_checks_lb: [{name: a}]\n"),
        ("", "host_vars/localhost.yml", WEB),
    ],
)
def test_a_setting_that_reaches_no_node(errors, more, path, text):
    (error,) = errors({"hosts.ini": INI + more, path: text})
    assert error.startswith(f"{path}, line 1: ")
    assert "no node of the cluster" in error


@pytest.mark.parametrize(
    "files",
    [
        pytest.param({OURS: WEB, "group_vars/masters.yml": DB, "host_vars/w1.yml": DB}, id="precedence"),
        pytest.param({"hosts.ini": f"{INI}[all:vars]\n{NAME}=shop/web\n", OURS: WEB}, id="the same value"),
        pytest.param({OURS: WEB, "group_vars/all.yml": WEB}, id="the same value in a hidden file"),
        pytest.param({OURS: WEB, "group_vars/all.yml": f"theirs: 1\n# {DB}"}, id="a comment"),
        pytest.param({OURS: WEB} | {OURS + end: DB for end in ("~", ".bak", ".orig", ".2027-01-09")}, id="copies"),
        pytest.param({"staging.ini": "[staging]\ns[1:3]\n", "group_vars/staging": DB, "host_vars/s2": DB}, id="shared"),
        pytest.param({"../group_vars/staging.yml": DB}, id="beside the playbook"),
        pytest.param({OURS: f"base: &base\n  {DB}<<: *base\n{WEB}"}, id="a merge"),
        pytest.param({OURS: f"{NAME}: '{{{{ site.{NAME} }}}}'\n", "group_vars/all/x": f"site:\n  {DB}"}, id="template"),
        pytest.param({OURS: f"scheduled_renewal_backup:\n  {DB}job:\n  extra_vars:\n    {DB}"}, id="for jobs"),
        pytest.param({"hosts.ini": f"{INI}[gpu]\n", "group_vars/gpu": "kuberevive_checks_gpu: []"}, id="empty group"),
        pytest.param({"hosts.ini": f"{INI}w2 ansible_host=a\n[etcd]\nw2 ansible_host=a\n"}, id="a host in two groups"),
        pytest.param({"hosts.ini": f"{INI}w2 ansible_host=a\n", "host_vars/w2": "ansible_host: b"}, id="host_vars"),
        pytest.param({"hosts.ini": f"{INI}192.0.2.9\n", "host_vars/192.0.2.9": WEB}, id="an address as a name"),
        pytest.param({"hosts.ini": f"{INI}[all:vars]\nnote=kuberevive plan -e {NAME}=a/b\n"}, id="in a value"),
        pytest.param({"group_vars/old.yml": VaultLib([("x", VaultSecret(b"x"))]).encrypt(WEB)}, id="another vault"),
    ],
)
def test_a_site_whose_settings_are_all_accounted_for_is_not_stopped(errors, files):
    assert errors(files) == []


def test_a_file_that_another_plugin_loads(errors):
    assert errors({"group_vars/all.sops.yml": WEB}, in_effect=[NAME]) == []


SOCKET, CHECK = "kuberevive_runtime_socket: /run/a.sock\n", "kuberevive_checks_gpu: [{name: a}]\n"
SCRIPT = """#!/bin/sh\necho '{"masters": ["m1"], "_meta": {"hostvars": {}}}'\n"""
# Sites that use Ansible as it is meant, with the sources of their run. Each loses no requirement of its cluster.
SOUND = {
    "a dead node is commented out": ({"hosts.ini": f"{INI}#w2\n", "host_vars/w2.yml": SOCKET + CHECK}, ()),
    "a dead node is in another group": ({"hosts.ini": f"{INI}[retired]\nw2\n", "host_vars/w2.yml": CHECK}, ()),
    "a script lists no host of a group": ({"hosts.sh": SCRIPT, "group_vars/gpu.yml": CHECK + WEB}, ("hosts.sh",)),
    "linked group_vars": ({"../common/staging.yml": WEB, "group_vars": Path("../common")}, ()),
    "an empty group of another inventory": (
        {"hosts.ini": f"{INI}[staging]\n", "staging.ini": "[staging]\ns1\n", "group_vars/staging": WEB},
        (),
    ),
    "group_vars override the inventory": (
        {"hosts.ini": f"{INI}[all:vars]\nkuberevive_time_factor=2\n", OURS: "kuberevive_time_factor: 3"},
        (),
    ),
    "an inventory overrides a common one": (
        {"../common/group_vars/all": "kuberevive_backup: a", "../common/hosts": INI, OURS: "kuberevive_backup: b"},
        ("../common", "hosts.ini"),
    ),
}


@pytest.mark.parametrize("site", SOUND)
def test_a_sound_site_is_only_warned(errors, warnings, site):
    files, sources = SOUND[site]
    assert errors(files, *sources) == []
    assert warnings


@pytest.mark.parametrize(
    "files",
    [
        {"hosts.ini": f"{INI}[switches]\ns1 ansible_host=a\n[routers]\ns1 ansible_host=b\n"},
        {"hosts.ini": f"{INI}[db]\ndb1\n", "host_vars/db1/vault.yml": Path("/nowhere/vault.yml")},
        {"hosts.ini": f"{INI}[control]\nc1\n", "group_vars/control": WEB, OURS: WEB},
    ],
)
def test_other_hosts_of_the_inventory_stop_no_run(errors, files):
    assert errors(files) == []


def test_an_extra_variable_overrides_each_place(errors):
    assert errors({OURS: WEB, "group_vars/all/z.yml": DB, "group_vars/all.yml": DB}, extra=[NAME]) == []


def test_a_compiled_inventory_program_is_not_read_as_text(tmp_path):
    program = tmp_path / "terraform-inventory"
    program.write_bytes(b"\x7fELF\0\0'\n")
    inventory = InventoryManager(DataLoader(), [str(program)], parse=False)
    inventory._inventory.processed_sources.append(str(program))
    loader = DataLoader()
    loader.set_basedir(str(tmp_path))
    assert dropped_settings(loader, inventory, {}, ()) == []
