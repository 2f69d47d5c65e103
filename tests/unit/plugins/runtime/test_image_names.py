"""Images are found in containerd under the name that its CRI plugin gives them."""

from __future__ import annotations

import os

import pytest
from builders.small_steps import Machine

DIGEST = f"sha256:{'a' * 64}"
CTR = """shift 5
case $* in
  'ls -q' | 'ls -q name=={stored}') echo {stored} ;;
  ls) echo {stored} t sha256:m; echo {id} t sha256:m ;;
  'export '*' {stored}') cd {root} && touch index.json && tar -cf "$2" index.json ;;
  *) exit 1 ;;
esac"""


@pytest.mark.parametrize(
    ("named", "stored"),
    [
        (f"quay.io/cilium/cilium:v1.19.1@{DIGEST}", f"quay.io/cilium/cilium@{DIGEST}"),
        (f"mirror:5000/cilium:v1@{DIGEST}", f"mirror:5000/cilium@{DIGEST}"),
        (f"mirror:5000/cilium@{DIGEST}", f"mirror:5000/cilium@{DIGEST}"),
        ("mirror:5000/cilium", "mirror:5000/cilium:latest"),
        ("calico/node:v3.30.0", "docker.io/calico/node:v3.30.0"),
        ("haproxy:2.8", "docker.io/library/haproxy:2.8"),
        ("index.docker.io/nginx", "docker.io/library/nginx:latest"),
        ("localhost/own", "localhost/own:latest"),
        ("tagged-with-ctr:1", "tagged-with-ctr:1"),
        (DIGEST, DIGEST),
    ],
)
def test_an_image_is_found_and_exported_by_the_name_in_a_pod(shell, tmp_path, named, stored):
    machine = Machine(tmp_path, shell)
    machine.program("ctr", CTR.format(stored=stored, id=DIGEST, root=tmp_path))
    machine.program("df", "echo; echo 'disk 100000000 9 90000000 9% /'")
    answer = machine.run(
        "image.sh", do="pack", runtime="containerd", image=named, id=DIGEST, machine=os.uname().machine
    )
    assert "file" in answer.values, answer.rest


@pytest.mark.parametrize(("size", "fits"), [("600M", True), ("1500M", False)])
def test_an_export_cannot_fill_the_disk_of_a_peer(shell, tmp_path, size, fits):
    machine = Machine(tmp_path, shell)
    export = f'truncate -s {size} "$7" && touch {tmp_path}/written; exit 1'
    machine.program("ctr", f'case " $* " in *" ls "*) echo a:1 ;; *) {export} ;; esac')
    machine.program("df", "echo; echo 'disk 8000000 6000000 2000000 75% /'")
    thresholds = "kr_thresholds() { echo 800000; }"
    machine.run("image.sh", thresholds, do="pack", runtime="containerd", image="a:1", machine=os.uname().machine)
    assert (tmp_path / "written").exists() is fits
