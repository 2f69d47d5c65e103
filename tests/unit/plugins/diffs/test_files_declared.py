"""A repair that writes or moves files must declare them with `files=`, or --diff would hide the change."""

from __future__ import annotations

import inspect
import re
from collections.abc import Iterator
from functools import cache
from types import CodeType
from typing import Any

from ansible_collections.kuberevive.cluster.plugins.plugin_utils._repair import registry
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.arguments import with_needs
from ansible_collections.kuberevive.cluster.plugins.plugin_utils._sh.files import read_script, script_paths

_HELPERS = "put|put_manifest|put_via|put_stopped|stage|move_away|backup|wrote|rename|unit_hold"
_WRITES = re.compile(rf"\b(kr_({_HELPERS})|chmod|chown|mv|truncate) ")
# These only offer functions to other scripts, or write into the run directory or a temporary one.
_HARMLESS = {"kubelet_lib.sh", "x509.sh", "etcd_snapshot.sh", "etcd_tools.sh"}
# The kinds that reach a writing script and declare no file, each with the reason.
_EXCUSED = {
    "layer_restore": "writes into the runtime's store of images; its title names the images",
    **dict.fromkeys(
        ("addon_finish", "packet_path", "pod_resolver", "proxy_server", "stored_token"),
        "replaces pods; before one of the network plugin, that only saves copies of the CNI files",
    ),
}


def _names(code: CodeType) -> Iterator[str]:
    """The names and texts that a function uses, also in the functions within it."""
    yield from code.co_names
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from _names(constant)
        elif isinstance(constant, str):
            yield constant


def _scripts(function: Any) -> set[str]:
    """The scripts that a function names, or the functions and methods of _repair that it calls."""
    words: set[str] = set()
    reached, classes, due = set(), set(), [function]
    while due:
        current = inspect.unwrap(due.pop())
        if current in reached:
            continue
        reached.add(current)
        for name in _names(current.__code__):
            value = current.__globals__.get(name)
            texts = value.values() if isinstance(value, dict) else [value]
            words.update(name.split(), *(text.split() for text in texts if isinstance(text, str)))
            if "._repair." in str(getattr(value, "__module__", "")):
                due += [value] if inspect.isfunction(value) else []
                classes |= set(value.__mro__) if inspect.isclass(value) else set()
        methods = (item for owner in classes if "._repair." in owner.__module__ for item in vars(owner).items())
        due += [method for name, method in methods if name in words and inspect.isfunction(method)]
    return words & script_paths().keys()


@cache
def _writing(kind: str) -> list[str]:
    named = registry.KINDS[kind].scripts
    scripts = named or " ".join(_scripts(registry.KINDS[kind].apply_module().apply))
    own = set(with_needs(scripts)) - _HARMLESS
    return sorted(name for name in own if _WRITES.search(read_script(script_paths()[name])))


def test_a_repair_whose_scripts_write_files_declares_them() -> None:
    registry.load()
    undeclared = {
        name: _writing(name) for name, kind in registry.KINDS.items() if kind.files is None and _writing(name)
    }
    assert {name: scripts for name, scripts in undeclared.items() if name not in _EXCUSED} == {}
    assert _EXCUSED.keys() - undeclared.keys() == set(), "these need no excuse any more"


def test_the_search_finds_the_writing_scripts_of_each_repair_that_declares_files() -> None:
    registry.load()
    assert [name for name, kind in registry.KINDS.items() if kind.files is not None and not _writing(name)] == []
