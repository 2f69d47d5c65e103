"""What starts pods again on a node, as sh, in the three shells: images, the resolver's file, a new kubelet."""

from __future__ import annotations

import os
from pathlib import Path

import pytest
from builders.putting import put_args
from builders.small_steps import Machine

HEALTHY = "kr_kubelet_healthy() { :; }"


@pytest.fixture
def machine(shell: list[str], tmp_path: Path) -> Machine:
    """systemctl notes what it is told."""
    here = Machine(tmp_path, shell)
    here.program("systemctl", f'echo "$*" >>{tmp_path}/asked')
    return here


@pytest.mark.needs("root")
@pytest.mark.parametrize("before", ["resolvConf: /run/systemd/resolve/resolv.conf\n", ""])
def test_the_kubelet_gets_another_resolver(machine: Machine, before: str) -> None:
    config = machine.root / "config.yaml"
    config.write_text(f"apiVersion: v1beta1\nkind: KubeletConfiguration\n{before}staticPodPath: /m")
    args = {"path": str(config), "key": "resolvConf", "value": "/etc/resolv.conf", "healthz": "127.0.0.1:10248"}
    first = machine.run("kubelet_setting.sh", HEALTHY, **args)
    assert (first.done, first.changed, first.failure) == (True, True, ""), first
    assert config.read_text().splitlines() == [
        "apiVersion: v1beta1",
        "kind: KubeletConfiguration",
        "resolvConf: /etc/resolv.conf",
        "staticPodPath: /m",
    ]
    asked = (machine.root / "asked").read_text().replace("is-active kubelet.service\n", "")
    assert asked == "stop kubelet.service\nreset-failed kubelet.service\nrestart kubelet.service\n"
    config.write_text("kind: KubeletConfiguration\n")
    later = machine.run("kubelet_setting.sh", HEALTHY, **{**args, "healthz": ""})
    assert (later.done, later.changed) == (True, True)
    assert (machine.root / "asked").read_text().endswith("is-active kubelet.service\nstop kubelet.service\n")


@pytest.mark.needs("root")
def test_a_kubelet_whose_file_cannot_be_replaced_runs_on(machine: Machine) -> None:
    """It was stopped, and stayed so: nobody had planned to start a kubelet that was healthy."""
    config = machine.root / "config.yaml"
    config.write_text("kind: KubeletConfiguration\n")
    machine.program("systemctl", f'echo "$1" >>{machine.root}/asked; [ "$1" != is-active ] || echo active')
    machine.program("mv", 'case $2 in */.kuberevive.*) exit 1 ;; esac; exec /bin/mv "$@"')
    args = {"path": str(config), "key": "resolvConf", "value": "/etc/resolv.conf", "healthz": "127.0.0.1:10248"}
    answer = machine.run("kubelet_setting.sh", HEALTHY, **args)
    assert "could not replace" in answer.failure
    assert (machine.root / "asked").read_text().splitlines() == ["is-active", "stop", "reset-failed", "start"]


def test_a_kubelet_that_does_not_come_back_is_a_failure(machine: Machine) -> None:
    args = {"healthz": "127.0.0.1:10248"}
    assert machine.run("kubelet_again.sh", HEALTHY, **args).changed
    dead = "kr_kubelet_healthy() { false; }\nkr_wait() { false; }"
    assert "does not become healthy" in machine.run("kubelet_again.sh", dead, **args).failure


# The names of an image and of a file are where the real tools expect them.
STORES = {
    "ctr": """
case $6 in
  ls) cat {store} ;;
  export) cp {store} {store}.d/manifest.json; tar -C {store}.d -cf "$7" manifest.json ;;
  import) tar -xOf "$7" >>{store} ;;
esac""",
    "docker": """
case $1 in
  image) grep -x "$3" {store} ;;
  save) cp {store} {store}.d/manifest.json; tar -C {store}.d -cf "$3" manifest.json ;;
  load) tar -xOf "$3" >>{store} ;;
esac""",
}


@pytest.mark.parametrize("runtime", ["containerd", "docker"])
def test_an_image_goes_from_store_to_store(machine: Machine, runtime: str) -> None:
    here, there = machine.root / "here", machine.root / "there"
    here.write_text("")
    there.write_text("a:1\n")
    there.with_suffix(".d").mkdir()
    args = {"runtime": runtime, "socket": "/run/c.sock", "image": "a:1", "peer": "m2", "machine": os.uname().machine}
    tool = {"containerd": "ctr", "docker": "docker"}[runtime]
    machine.program(tool, STORES[tool].format(store=here))
    assert machine.run("image.sh", do="pack", **args).values == {}
    machine.program(tool, STORES[tool].format(store=there))
    machine.program("df", "echo; echo 'disk 100000000 9 90000000 9% /'")
    assert machine.run("image.sh", do="pack", **{**args, "machine": "riscv"}).values == {}
    packed = machine.run("image.sh", do="pack", **args)
    file = packed.values["file"]
    machine.program(tool, STORES[tool].format(store=here))
    loaded = machine.run("image.sh", do="load", file=file, **args)
    assert (loaded.changed, loaded.failure, here.read_text()) == (True, "", "a:1\n"), loaded
    assert machine.run("image.sh", do="drop", file=file, **args).done
    assert not Path(file).exists()


@pytest.mark.parametrize("do", ["load", "test"])
@pytest.mark.parametrize("first", ["49", "50"], ids=["is there", "is removed"])
def test_only_snapshots_that_containerd_does_not_know_are_moved(machine: Machine, do: str, first: str) -> None:
    snapshots = machine.root / "io.containerd.snapshotter.v1.overlayfs" / "snapshots"
    for name in ("5", "48", first, "100", "new-7"):
        (snapshots / name / "fs").mkdir(parents=True)
        os.utime(snapshots / name, (1e9, 1e9))
    (snapshots / "51").mkdir()  # made just now
    said = f"ctr: failed to rename: rename {snapshots}/new-1 {snapshots}/49: file exists"
    machine.program(
        "ctr",
        f'case " $* " in *" ls "*) echo kuberevive-pause 7 RUNNING ;;\n'
        f'*) [ ! -e {snapshots}/{first} ] || {{ echo "{said}" >&2; exit 1; }} ;; esac',
    )
    args = {
        "runtime": "containerd",
        "socket": "/run/c.sock",
        "image": "a:1",
        "peer": "m2",
        "file": "f",
    }
    answer = machine.run("image.sh", do=do, **args)
    assert answer.done, answer
    assert sorted(each.name for each in snapshots.iterdir()) == ["48", "5", "51", "new-7"]
    assert sorted(each.name for each in machine.root.glob("kuberevive-*/snapshots-*/*")) == ["100", first]


@pytest.mark.parametrize("rc", [1, 0])
def test_an_image_that_cannot_be_exported_leaves_no_file(machine: Machine, rc: int) -> None:
    """Also if ctr does not notice that the file is incomplete."""
    machine.program("ctr", f'case " $* " in *" ls "*) echo a:1 ;; *) echo part >"$7"; exit {rc} ;; esac')
    machine.program("df", "echo; echo 'disk 100000000 9 90000000 9% /'")
    args = {"runtime": "containerd", "socket": "/run/c.sock", "image": "a:1", "machine": os.uname().machine}
    assert "could not be exported" in machine.run("image.sh", do="pack", **args).failure
    assert list((machine.root / "vault").rglob("*.tar")) == []


@pytest.mark.parametrize("runtime", ["containerd", "docker"])
def test_addresses_are_freed_whose_containers_are_gone(machine: Machine, runtime: str) -> None:
    networks = machine.root / "networks/lab"
    networks.mkdir(parents=True)
    living, gone = "a" * 64, "b" * 64
    files = {"10.244.1.2": living, "10.244.1.3": gone, "10.244.1.4": gone, "last_reserved_ip.0": "10.244.1.4"}
    for name, content in files.items():
        (networks / name).write_text(f"{content}\r\neth0")
        os.utime(networks / name, (0, 0))
    (networks / "10.244.1.4").touch()  # a pod that is being made
    tool = {"containerd": "ctr", "docker": "docker"}[runtime]
    machine.program(tool, f"echo {living}")
    args = {"runtime": runtime, "socket": "/run/c.sock", "directories": str(networks)}
    first = machine.run("pod_addresses.sh", **args)
    assert (first.changed, first.failure) == (True, ""), first
    assert sorted(p.name for p in networks.iterdir()) == ["10.244.1.2", "10.244.1.4", "last_reserved_ip.0"]
    assert [p.name for p in (machine.root / "vault").rglob("10.*")] == ["10.244.1.3"]
    again = machine.run("pod_addresses.sh", **args)
    assert (again.refused or ("",))[0] == "in_use"
    machine.program(tool, "exit 1")
    silent = machine.run("pod_addresses.sh", **args)
    assert (silent.refused or ("",))[0] == "no_list"


@pytest.mark.needs("root")
@pytest.mark.parametrize("before", [None, "", "\0\0\0", "kind: Pod\nspec:\n  contai"])
def test_a_manifest_comes_back_and_etcds_only_with_its_data(machine: Machine, before: str | None) -> None:
    wal, path = machine.root / "etcd/member/wal", machine.root / "manifests/etcd.yaml"
    path.parent.mkdir()
    if before is not None:
        path.write_text(before)
    args = put_args(path, "kind: Pod\n", "manifest", "static_pod", size=len(before or ""), wal=wal)
    assert (machine.run("file_put.sh", **args).refused or ("",))[0] == "empty_etcd"
    assert (path.read_text() if path.exists() else None) == before
    wal.mkdir(parents=True)
    (wal / "0-0.wal").write_text("x")
    assert machine.run("file_put.sh", **args).changed
    assert path.read_text() == "kind: Pod\n"
    assert [p.name for p in path.parent.iterdir()] == ["etcd.yaml"]
    again = machine.run("file_put.sh", **args)
    assert (again.done, again.changed) == (True, False)
