"""Seed 126: the kubelet deleted the images of held manifests from a full disk, and no run brought them back."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from builders.etcd_node import MANIFEST, etcd_node
from builders.work import Work, planned

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._remote.image_copy import copy_held

PINNED = "io.cri-containerd.pinned=pinned"
# Both ctr and docker. The file has the labels of the image, or the container that uses it.
RUNTIME = """#!/bin/sh
case $* in
  *" images ls "* | "ps "*) cat {state} ;;
  *" images label etcd "*) shift 7; printf '%s\\n' "$@" | grep '=.' >{state} ;;
  "create "*" etcd held") echo 1f2e >>{state} ;;
  "rm -v 1f2e") : >{state} ;;
esac
"""


@pytest.mark.parametrize(
    ("runtime", "before", "held"),
    [("containerd", "", [PINNED, "kuberevive.held=yes"]), ("containerd", PINNED, [PINNED]), ("docker", "", ["1f2e"])],
)
def test_an_image_is_pinned_as_long_as_its_manifest_is_held(
    tmp_path: Path, shell: list[str], runtime: str, before: str, held: list[str]
) -> None:
    with etcd_node(tmp_path, MANIFEST) as node:
        (tmp_path / "state").write_text(before, encoding="utf-8")
        for name in ("ctr", "docker"):
            (tmp_path / "bin" / name).write_text(RUNTIME.format(state=tmp_path / "state"), encoding="utf-8")
            (tmp_path / "bin" / name).chmod(0o755)
        assert node.run(shell, "hold", RUNTIME=runtime, SOCKET="/s").returncode == 0
        assert node.read("state").split() == held
        assert node.run(shell, "release", RUNTIME=runtime, SOCKET="/s").returncode == 0
        assert node.read("state") == before


@pytest.mark.parametrize(
    ("pack", "load", "said"),
    [
        ("@value file /f", "@did copied", "copied"),
        ("", "", "no other node has r/etcd:3"),
        ("@value file /f", "@failed no space", "no space"),
    ],
)
def test_a_missing_one_is_copied_or_left_to_the_kubelet(pack: str, load: str, said: str) -> None:
    replies = {"lacking": "@value images r/etcd:3", "pack": pack, "load": load, "piece": "@value piece aGVsbG8="}
    replies["seen"] = "@value sha256 ab\n@value meta 9 600 root:root x86_64"

    def stores(script: str, args: dict[str, Any], host: str) -> str:
        return f"{replies.get(str(args.get('do')), '')}\n@done\n"

    step = planned("etcd_member_replace", {"peers": ["m1"], "runtime": "containerd", "socket": ""}, "m2")
    (part,) = copy_held(Work(stores, "m2"), step)
    assert not part.failed
    assert said in part.lines[0]
