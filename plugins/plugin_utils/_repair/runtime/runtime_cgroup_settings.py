"""The lines that set the cgroup driver in the files of containerd and of the kubelet. Pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Sequence
from fnmatch import fnmatchcase

from ..._diagnose.runtime.runtime import runc_table
from ..._diagnose.views.cgroup_drivers import SYSTEMD
from ..._inspect.edits.history import ConfigFile
from ..registry import Refuse

__all__ = ["containerd_texts", "kubelet_texts"]

_SETTING = re.compile(r"^([ \t]*SystemdCgroup[ \t]*=[ \t]*)(\w+)", re.MULTILINE)
_VERSION = re.compile(r"^[ \t]*version[ \t]*=[ \t]*(\d+)", re.MULTILINE)
_IMPORTS = re.compile(r"^[ \t]*imports[ \t]*=[ \t]*\[([^]]*)", re.MULTILINE)
_DEFAULT_RUNTIME = re.compile(r"""^[ \t]*default_runtime_name[ \t]*=[ \t]*["']([\w-]+)""", re.MULTILINE)
# The first format names a plugin by its last word only, in a table or in a list.
_SHORT_NAME = re.compile(
    r"""^[ \t]*(\[plugins\.(?!["']io\.)|\w+_plugins[ \t]*=[ \t]*\[\s*["'](?!io\.))""", re.MULTILINE
)
_KUBELET_SETTING = re.compile(
    r"""^((?![ \t]*#).*?(?:cgroupDriver"?:|--cgroup-driver[= ])[ \t"']*)(\w+)""", re.MULTILINE
)


def containerd_texts(main: ConfigFile, others: Sequence[ConfigFile], driver: str) -> dict[ConfigFile, str]:
    """Return the new text of each file that must change. `others` are the files that `main` may import."""
    files = (main, *_imported(main, others))
    value = "true" if driver == SYSTEMD else "false"
    texts = {file: _SETTING.sub(rf"\g<1>{value}", file.text) for file in files}
    if driver == SYSTEMD:
        texts[main] = _with_version(texts[main])
        table = runc_table(texts[main])
        # In containerd 1, an import that configures the CRI plugin replaces all earlier settings of that plugin.
        plugin = re.compile(rf"^[ \t]*\[{_pattern(table.partition('.containerd.runtimes')[0])}", re.MULTILINE)
        last = next((file for file in reversed(files) if plugin.search(file.text)), main)
        name = ["runc", *(name for file in (main, last) for name in _DEFAULT_RUNTIME.findall(file.text))][-1]
        texts[last] = _with_systemd(texts[last], f"{table.removesuffix('runc')}{name}")
    return {file: text for file, text in texts.items() if text != file.text}


def kubelet_texts(config: ConfigFile, others: Sequence[ConfigFile], driver: str) -> dict[ConfigFile, str]:
    """Return the new text of each file that must change. `others` are the kubelet's drop-ins, units and their like."""
    texts = {file: _KUBELET_SETTING.sub(rf"\g<1>{driver}", file.text) for file in (config, *others)}
    if driver == SYSTEMD and not any(map(_KUBELET_SETTING.search, texts.values())):  # the default is cgroupfs
        if config.text.lstrip().startswith("{") or "cgroupDriver" in re.sub("#.*", "", config.text):
            raise Refuse(f"set cgroupDriver to systemd in {config.path} manually, and restart the kubelet")
        texts[config] = f"{config.text.rstrip()}\ncgroupDriver: {driver}\n"
    return {file: text for file, text in texts.items() if text != file.text}


def _imported(main: ConfigFile, others: Sequence[ConfigFile]) -> list[ConfigFile]:
    """Return the files that containerd reads after `main`, in its order. Without `imports`, it reads none."""
    listed = _IMPORTS.search(main.text)
    names = re.findall(r"""["']([^"']+)["']""", listed[1]) if listed else []
    patterns = (posixpath.normpath(posixpath.join(posixpath.dirname(main.path), name)) for name in names)
    ordered = sorted(others, key=lambda file: file.path)
    return [file for pattern in patterns for file in ordered if fnmatchcase(posixpath.normpath(file.path), pattern)]


def _with_version(text: str) -> str:
    """Return the configuration in a format that knows the setting. Refuse if that would take more than one line."""
    version = _VERSION.search(text)
    if version and int(version[1]) > 1:
        return text
    if version or _SHORT_NAME.search(text):
        raise Refuse("containerd's configuration has no `version = 2` or later: set its cgroup driver manually")
    return f"version = 2\n{text}"


def _pattern(table: str) -> str:
    """Return a regular expression for the name of a table, whose parts may be in either kind of quotes or in none."""
    return r"\.".join(f"[\"']?{re.escape(part)}[\"']?" for part in re.sub("[\"']", "", table).split("."))


def _with_systemd(text: str, table: str) -> str:
    """Return the text with the setting among the options of this runtime's table, unless it is there."""
    header = _pattern(table)
    if options := re.search(rf"^([ \t]*)\[{header}\.options\].*\n?", text, re.MULTILINE):
        below = re.split(r"^\s*\[", text[options.end() :], maxsplit=1, flags=re.MULTILINE)[0]
        line = "" if _SETTING.search(below) else f"{options[1]}  SystemdCgroup = true\n"
        return f"{text[: options.start()]}{options[0].rstrip()}\n{line}{text[options.end() :]}" if line else text
    # containerd 1 forgets the default type of a runtime whose table is in the file.
    has_table = re.search(rf"^[ \t]*\[{header}\]", text, re.MULTILINE) or not table.endswith(".runc")
    runtime = "" if has_table else f'\n[{table}]\n  runtime_type = "io.containerd.runc.v2"\n'
    return f"{text.rstrip()}\n{runtime}\n[{table}.options]\n  SystemdCgroup = true\n"
