"""The contract of _sh/runtime/: the same calls have the same effect with each container runtime. Only in make test-all.

containerd and Docker are those of a lab node. The lab has no CRI-O: its functions for images are run with this
machine's podman on a store of their own, and those that need crictl are not run.
"""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass

import pytest
from builders.sh_files import sh_file, sh_text

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.step_text import assignments, runtime_files
from kr_lab.build import CACHE
from scenarios.nodes import ask
from scenarios.recovery import on_a_lab
from scenarios.shards import is_first_shard_of_all
from scenarios.story import Story

__test__ = is_first_shard_of_all()

_LABS = {"containerd": ("v1.31", "/run/containerd/containerd.sock"), "docker": ("legacy", "/run/docker.sock")}
_COPY = "example.test/contract/pause:1"


@dataclass(frozen=True)
class Runtime:
    kind: str
    socket: str
    shell: Callable[[str], str]

    def says(self, script: str) -> list[str]:
        """The lines that it prints. $pause is an image that the runtime has, $file a path that may be written."""
        head = assignments({"runtime": self.kind, "socket": self.socket, "unit": self.kind})
        shared = [sh_file(name).read_text(encoding="utf-8") for name in ("process.sh", *runtime_files(self.kind))]
        known = 'pause=$(kr_rt_images | grep "k8s.*/pause:" | head -n 1); file=${TMPDIR:-/var/tmp}/contract.tar'
        is_true = 'is() { if "$@" >/dev/null 2>&1; then echo yes; else echo no; fi; }'
        return self.shell("\n".join([*head, sh_text("lib.sh", self.kind), *shared, known, is_true, script])).split()


@pytest.fixture(scope="module", params=["crio", *_LABS])
def runtime(request, tmp_path_factory) -> Iterator[Runtime]:
    if request.param in _LABS:
        profile, socket = _LABS[request.param]
        story = Story(f"contract-{request.param}", "", profile, topology="1+1")
        with on_a_lab(story):
            yield Runtime(request.param, socket, lambda script: ask(story, "m1", script, rc=None))
        return
    home = tmp_path_factory.mktemp("store")
    (home / "conf").write_text(f'[storage]\ndriver = "vfs"\ngraphroot = "{home}/root"\nrunroot = "{home}/run"\n')
    env = {"PATH": "/usr/bin:/bin:/usr/sbin", "CONTAINERS_STORAGE_CONF": str(home / "conf"), "TMPDIR": str(home)}

    def shell(script: str) -> str:
        return subprocess.run(["sh"], input=script, env=env, text=True, stdout=subprocess.PIPE, check=False).stdout

    shell(f"podman load -q -i {max((CACHE / 'images').glob('pause-*.tar'))}")
    yield Runtime("crio", "", shell)


def test_an_image_has_one_id_under_all_its_names(runtime: Runtime) -> None:
    script = f'''is kr_rt_has {_COPY}; kr_rt_tag "$pause" {_COPY} >/dev/null; is kr_rt_has {_COPY}
    kr_rt_id "$pause"; kr_rt_id {_COPY}; kr_rt_names "$pause" "$(kr_rt_id "$pause")"'''
    before, after, one, other, *names = runtime.says(script)
    assert (before, after, len(one), one[:7], other) == ("no", "yes", 71, "sha256:", one)
    assert _COPY in names


def test_an_image_that_is_not_there_has_no_id_and_cannot_be_exported(runtime: Runtime) -> None:
    absent = "example.test/contract/absent:1"
    assert runtime.says(f'kr_rt_id {absent}; is kr_rt_has {absent}; is kr_rt_export {absent} "$file"') == ["no", "no"]


def test_the_programs_of_an_image_can_be_read(runtime: Runtime) -> None:
    script = 'at=$(mktemp -d); look() { find "$at/" -name pause -type f | wc -l; }; kr_rt_extract "$pause" "$at" look'
    assert runtime.says(script) == ["1"]


def test_a_pin_can_be_set_twice_and_taken_back(runtime: Runtime) -> None:
    script = 'is kr_rt_pin "$pause"; is kr_rt_pin "$pause"; is kr_rt_unpin "$pause"; is kr_rt_has "$pause"'
    assert runtime.says(script) == ["yes"] * 4


def test_what_was_exported_comes_back_with_its_id(runtime: Runtime) -> None:
    before, exported, gone, imported, after = runtime.says(
        f'''image={"$pause" if runtime.kind == "crio" else "$(kr_rt_images | grep /kube-scheduler: | head -n 1)"}
        id=$(kr_rt_id "$image"); echo "$id"; is kr_rt_export "$image" "$file"
        if [ {runtime.kind} != crio ]; then
          systemctl stop kubelet; kr_rt_find_client; kr_rt_stop "$(kr_rt_running kube-scheduler)" >/dev/null
          kr_rt_users "$image" "$id"; kr_rt_remove_users >/dev/null
        fi
        kr_rt_remove "$image" "$id" >/dev/null 2>&1
        is kr_rt_has "$image"; is kr_rt_import "$file"; kr_rt_id "$image"'''
    )
    assert (exported, gone, imported, after) == ("yes", "no", "yes", before)


@pytest.mark.parametrize("runtime", list(_LABS), indirect=True)
def test_containers_are_started_listed_and_stopped(runtime: Runtime) -> None:
    own = 'is kr_rt_start "$pause" contract; is kr_rt_runs contract; kr_rt_discard contract; is kr_rt_runs contract'
    assert runtime.says(f"is kr_rt_answers; is kr_rt_serves_kubelet; {own}") == ["yes", "yes", "yes", "yes", "no"]
    stop = '''kr_rt_find_client; id=$(kr_rt_running kube-controller-manager); kr_rt_containers | grep -c "^$id"
    kr_rt_system_images | grep -c -m 1 .; kr_rt_stop "$id" >/dev/null; kr_rt_running kube-controller-manager | \
grep -c "^$id"'''
    assert runtime.says(stop) == ["1", "1", "0"]
