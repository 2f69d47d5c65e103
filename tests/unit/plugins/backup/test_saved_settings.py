"""A backup has the settings of the runtime, the balancers and the etcd for events, or its proof says what it lacks."""

from __future__ import annotations

import base64
import json
import subprocess
from contextlib import nullcontext
from dataclasses import replace
from types import SimpleNamespace

import pytest
from builders.backups import INDEX, entry
from builders.captured import captured

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.nodes.backup_lacks import lacks_of
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.nodes.machines import outline
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._diagnose.nodes.services import paths_in
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.backup import BACKUP, Machine
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.edits.history import ConfigFile, History
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._inspect.host.units import Unit
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.nodes import node_rebuild_apply as node_rebuild
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair.transfer import machines
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import assignments, unguarded

HEALTHY = captured("current", "healthy")
M1 = HEALTHY.masters[0]
UNITS = "/etc/systemd/system"
SAVED = {
    "/etc/containerd/config.toml": 'root = "/data/c"\nimports = ["/opt/c/*.toml"]\nBinaryName = "/opt/c/crun"',
    "/etc/containerd/cri-base.json": "{}",
    "/etc/containerd/certs.d/r:5000/hosts.toml": 'ca = "/etc/pki/tls/certs/our ca.crt"',
    "/etc/pki/tls/certs/our ca.crt": "a CA",
    "/opt/c/more.toml": 'config_path = "/opt/first:/opt/mirrors"',
    "/opt/mirrors/r/hosts.toml": "server",
    f"{UNITS}/keepalived.service": "EnvironmentFile=-/etc/sysconfig/keepalived\nExecStart=/usr/sbin/keepalived $OPTS",
    "/etc/sysconfig/keepalived": "OPTS=-D",
    "/etc/keepalived/keepalived.conf": 'script "/usr/libexec/keepalived/check 6443"\n! notify /opt/c/unused',
    "/usr/libexec/keepalived/check": "#!/bin/sh\ncat /etc/fstab /etc/kubernetes/token /data/c/layer >>/opt/c/check.log",
    "/etc/fstab": "disks",
    "/etc/kubernetes/token": "shared",
    f"{UNITS}/haproxy.service": "ExecStart=/usr/sbin/haproxy",
    "/etc/haproxy/conf.d/api.cfg": "crt-base /etc/ssl/private\nbind :443 ssl crt api.pem",
    "/etc/ssl/private/api.pem": "a key",
    f"{UNITS}/etcd-events.service": "EnvironmentFile=-/etc/etcd-events.env",
    "/etc/etcd-events.env": "ETCD_DATA_DIR=/var/lib/etcd-events",
}
LEFT = {
    **dict.fromkeys(("/data/c/layer", "/opt/c/unused", "/opt/c/check.log", "/etc/ssl/private/other.pem"), "other"),
    "/var/lib/etcd-events/member/snap/db": "data",
    "/opt/c/crun": "\x7fELF",
}


@pytest.fixture
def read(tmp_path, shell):
    """Runs read_machine and its script on a node whose root is tmp_path."""
    root = str(tmp_path)

    def on_node(line):
        words, blank, last = line.rpartition(b" ")
        return words + blank + base64.b64encode(base64.b64decode(last).removeprefix(root.encode())) if blank else line

    def pull(script, args, at, take):
        args = {key: [root + each if each[0] == "/" else each for each in own] for key, own in args.items()}
        text = unguarded(script, ["KR_FACTOR=1", f"PATH={root}/bin:$PATH", *assignments(args)])
        said = subprocess.run([*shell, "-s"], input=text.encode(), capture_output=True, check=True).stdout
        take(iter([b"\n".join(map(on_node, said.split(b"\n")))]))

    def run(files, units=("keepalived", "haproxy", "etcd-events"), history=None):
        for path, text in {**files, "/bin/systemctl": f"#!/bin/sh\necho FragmentPath={root}{UNITS}/$6"}.items():
            (tmp_path / path[1:]).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / path[1:]).write_text(text)
        (tmp_path / "bin/systemctl").chmod(0o755)
        host = replace(M1.host, units=tuple(Unit(name, "loaded", "active", "enabled") for name in units))
        work = SimpleNamespace(pull=pull, streams=lambda _: True, history=lambda *_: history or History())
        return machines.read_machine(work, replace(M1, host=host), HEALTHY)

    return run


def test_settings_and_the_files_that_they_name_are_saved_but_no_data_and_no_program(read):
    machine, contents = read(SAVED | LEFT)
    assert {path: data.decode() for path, data in contents.items()} == SAVED
    assert lacks_of([machine]) == []
    assert machine.file("/etc/kubernetes/token").part == "", "a rebuild from a peer leaves out what is keepalived's"
    args = node_rebuild._put_args(machine, [(each, b"") for each in machine.entries], BACKUP)
    keeps = {row.split("|")[5]: bool(row.split("|")[3]) for row in args["rows"]}
    assert keeps["/etc/fstab"]
    assert not any(keeps[path] for path in SAVED if path.startswith(("/etc/containerd", "/etc/keep", "/etc/sysconfig")))
    assert args["restarted"] == ["keepalived", "haproxy", "etcd-events"]


def test_the_files_that_the_api_servers_configuration_names_are_saved(read):
    files = {"/opt/a/all.yaml": "plugins: [{path: hook.yaml}]", "/opt/a/hook.yaml": "kubeConfigFile: /srv/k/conf"}
    files |= {"/srv/k/conf": "client-key: ../key", "/srv/key": "a key"}
    history = History({"kube-apiserver": (ConfigFile("/opt/a/all.yaml", "yaml"),)})
    assert set(read(files | {"/opt/a/other": "x"}, (), history)[1]) == set(files)


def test_such_a_file_is_found_through_the_mounts_of_the_pod(read):
    container = {"command": ["a"], "volumeMounts": [{"name": "v", "mountPath": "/in"}]}
    spec = {"containers": [container], "volumes": [{"name": "v", "hostPath": {"path": "/opt/a"}}]}
    files = {"/opt/pod": json.dumps({"kind": "Pod", "spec": spec}), "/opt/a/all": "path: /in/more", "/opt/a/more": "x"}
    own = (ConfigFile("/opt/pod", "manifest"), ConfigFile("/in/all", "yaml"), ConfigFile("/opt/a/all", "other"))
    assert set(read(files, (), History({"kube-apiserver": own}))[1]) == set(files)


def test_a_linked_directory_is_saved_and_a_large_file_is_named(read, tmp_path):
    (tmp_path / "etc/containerd").mkdir(parents=True)
    (tmp_path / "etc/containerd/certs.d").symlink_to(tmp_path / "srv")
    machine, contents = read({"/srv/r/hosts.toml": "server", "/etc/haproxy/geo.map": "x" * (2 << 20)})
    assert contents == {"/etc/containerd/certs.d/r/hosts.toml": b"server"}
    assert lacks_of([machine]) == ["of m1, the backup lacks /etc/haproxy/geo.map, which is larger than 1 MiB"]


@pytest.mark.parametrize(("port", "is_saved"), [(6443, True), (8080, False)])
def test_nginx_is_only_saved_as_a_balancer_of_the_api_servers(read, port, is_saved):
    machine, contents = read({"/etc/nginx/nginx.conf": f"server 192.0.2.11:{port};"}, ["nginx"])
    assert ("nginx" in machine.units, bool(contents)) == (is_saved, is_saved)


@pytest.mark.parametrize("text", ["https://r/v2/x", "path_beg /*", "/etc/*", "/etc/shadow", "/proc/1/mem", "${A}/b/c"])
def test_words_that_name_no_setting(text):
    assert paths_in(text.encode()) == {}


@pytest.mark.parametrize(
    ("override", "units", "words"),
    [
        ("/events#https://192.0.2.11:2383", ("etcd-events",), "a restore starts their etcd"),
        ("/events#https://192.0.2.11:2383", (), "their etcd at 192.0.2.11:2383 "),
        ("/events#https://bob:secret@e1:2379;https://[fd00::2]:2379", ("etcd-events",), "at e1:2379, [fd00::2]:2379 "),
        ("/pods#https://192.0.2.11:2383", ("etcd-events",), "lacks the pods and their etcd"),
        ("/events#https://127.0.0.1:2379", (), ""),
    ],
)
def test_the_proof_names_resources_in_another_etcd(override, units, words):
    flags = ("--etcd-servers=https://127.0.0.1:2379", f"--etcd-servers-overrides={override}")
    machine = outline(replace(M1, apiserver=replace(M1.apiserver, flags=flags)))
    lacks = lacks_of([replace(machine, units=units, lacks=(), addresses=(("eth0", "192.0.2.11"),))] * 2)
    assert [words in each for each in lacks] == [True] * bool(words)


def test_the_proof_of_an_older_archive_says_that_settings_may_be_missing():
    assert "1.1.0 made the backup" in lacks_of(INDEX.machines)[0]


@pytest.mark.parametrize(
    ("resource", "state", "units"), [("events", b"new", ("etcd-events",)), ("pods", b"existing", ())]
)
def test_only_an_etcd_for_events_starts_empty(monkeypatch, resource, state, units):
    entries = tuple(entry(f"/etc/{part}.env", part=part) for part in ("etcd", "etcd-events"))
    saved = Machine("m1", units=("etcd-events",), entries=entries, overrides={resource: ("m1:2383",)})
    contents = {"m1": {each.path: b"ETCD_INITIAL_CLUSTER_STATE=existing" for each in entries}}
    unpacker = SimpleNamespace(index=replace(INDEX, machines=(saved,)), files=lambda _: contents)
    monkeypatch.setattr(node_rebuild, "unpacked", lambda _: nullcontext(unpacker))
    machine, files = node_rebuild._saved(None, "m1")
    assert (machine.units, [data.partition(b"=")[2] for _, data in files]) == (units, [b"existing", state])
