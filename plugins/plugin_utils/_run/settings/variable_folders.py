"""The files in group_vars and host_vars, and why Ansible does not load some of them."""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, NamedTuple

from ansible.errors import AnsibleError

from ..._typed.values import nearest
from .inventory_files import files_of, paths_of, text_of
from .written import Owner, hosts_in

__all__ = ["Folder", "VariablesFile", "files_in", "folders_of", "mentions_settings", "of_other_inventories"]

_PREFIX = re.compile("kuberevive_|scheduled_renewal_")
# group_vars and host_vars, also if misspelt
_FOLDER = re.compile(r"(group|host)s?[-_ ]?vars?", re.IGNORECASE)
# The endings of copies, examples and notes, which nobody expects Ansible to read.
_ASIDE = r"bak|backup|old|orig|rej|save|sw.|off|disabled|example|sample|dist|j2|md|rst|rpm\w+|dpkg-\w+"
_SET_ASIDE = re.compile(rf".*(~|#|\.({_ASIDE})[-_.\d]*|\.[-_\d]{{6,}})", re.IGNORECASE)
_EXTENSIONS = re.compile(r"(\.(ya?ml|json|ini|txt|sops))+$", re.IGNORECASE)
_FIRST_WORD = re.compile(r"^\s*\[?([\w.-]+(?:\[\w+:\w+\][\w.-]*)*)", re.MULTILINE)
_LARGEST = 2**22  # bytes; a larger file that Ansible does not load is no file of variables


@dataclass(frozen=True)
class Folder:
    """A directory with the name of group_vars or host_vars, or nearly."""

    path: Path
    # "group" or "host"
    kind: str
    # It belongs to the playbook, which may serve many inventories, and not to the inventory.
    is_shared: bool
    # Ansible looks into it.
    is_read: bool


class VariablesFile(NamedTuple):
    """A file that mentions a setting."""

    path: str
    text: str
    # The group or host that the file is named after.
    owner: Owner
    # Why Ansible does not load the file, and what to do; empty if it does.
    why_unloaded: str


def folders_of(given: Iterable[str], playbook_directory: str) -> Iterator[Folder]:
    """Yield the folders of variables beside the playbook and beside the files of the given inventories."""
    sources = list(paths_of(given))
    of_playbook = os.path.realpath(playbook_directory)
    of_sources = [os.path.realpath(path if os.path.isdir(path) else os.path.dirname(path)) for path in sources]
    of_files = [os.path.realpath(os.path.dirname(file)) for path in sources for file in files_of(path)]
    for directory in dict.fromkeys([*of_sources, *of_files, of_playbook]):
        names = ["group_vars", "host_vars"]
        with suppress(OSError):  # Ansible needs no listing of this directory
            names = sorted(os.listdir(directory))
        for name in names:
            if (found := _FOLDER.fullmatch(name)) and os.path.isdir(path := Path(directory, name)):
                kind = found[1].lower()
                is_read = name == f"{kind}_vars" and directory in (*of_sources, of_playbook)
                yield Folder(path, kind, is_shared=directory not in (*of_sources, *of_files), is_read=is_read)


def files_in(folder: Folder, loader: Any, inventory: Any, of_nodes: Collection[Owner]) -> Iterator[VariablesFile]:
    """Yield the files that mention a setting and may be meant for this inventory.

    of_nodes: the cluster's nodes and their groups. Raise OSError if one of these has a directory that cannot be read,
    or a broken link. Ansible skips both without a word.
    """
    known = {*inventory.groups} if folder.kind == "group" else {*inventory.hosts, "localhost"}
    for entry in sorted(folder.path.iterdir()):
        owner = Owner(folder.kind, entry.name if entry.name in known else _EXTENSIONS.sub("", entry.name))
        if owner in of_nodes:
            yield from _of_known_owner(entry, owner, folder, loader)
        elif owner.name in known:
            with suppress(OSError):  # it is not for a node anyway
                yield from _of_known_owner(entry, owner, folder, loader)
        elif not folder.is_shared:
            with suppress(OSError):  # it is not for this inventory anyway
                texts = dict(_mentioning(loader, _files_below(entry), ()))
                if texts and owner.name not in of_other_inventories(inventory, folder.path.parent):
                    why = _why_unknown(entry, owner, known)
                    yield from (VariablesFile(path, text, owner, why) for path, text in texts.items())


def mentions_settings(given: Collection[str]) -> bool:
    """Tell whether a file of the given inventories has a setting outside a comment, whether Ansible reads it or not."""
    paths = [file for source in paths_of(given) for file in files_of(source) if os.path.isfile(file)]
    with suppress(OSError):
        for folder in folders_of(given, os.curdir):
            paths += [] if folder.is_shared else _files_below(folder.path)
        return any(re.search(rb"(?m)^[^#;\n]*kuberevive_", Path(path).read_bytes()) for path in paths)
    return True  # a run says which file cannot be read


def _of_known_owner(entry: Path, owner: Owner, folder: Folder, loader: Any) -> Iterator[VariablesFile]:
    """Yield the files in or below this entry of the folder."""
    loaded = loader.find_vars_files(str(folder.path), owner.name) if folder.is_read else []
    own = [path for path in loaded if Path(path).is_relative_to(entry)]
    for path, text in _mentioning(loader, [*own, *_files_below(entry)], loaded):
        yield VariablesFile(path, text, owner, "" if path in loaded else _why_unloaded(entry, owner, folder, loaded))


def _files_below(path: Path) -> list[str]:
    """Return the files in and below a path, except those that are set aside."""
    is_hidden = path.name.startswith(".")
    if _SET_ASIDE.fullmatch(path.name) or (is_hidden and not path.is_file()):
        return []
    if path.is_dir():
        return [file for entry in sorted(path.iterdir()) for file in _files_below(entry)]
    path.stat()  # raises the error of a broken link
    return [str(path)]


def _mentioning(loader: Any, paths: list[str], loaded: Collection[str]) -> Iterator[tuple[str, str]]:
    """Yield the path and the text of each file that mentions a setting."""
    for path in dict.fromkeys(paths):
        if path in loaded or os.path.getsize(path) <= _LARGEST:
            with suppress(AnsibleError):  # a vault without its password; Ansible stops if it needs that file
                if _PREFIX.search(text := text_of(loader, path)):
                    yield path, text


def _why_unknown(entry: Path, owner: Owner, known: Collection[str]) -> str:
    meant = nearest(owner.name, known)
    advice = f"name {entry.name} after {meant}" if meant else f"rename or remove {entry.name}"
    return f"the inventory has no {owner.kind} {owner.name}: {advice}, or add that {owner.kind}"


def _why_unloaded(entry: Path, owner: Owner, folder: Folder, loaded: Collection[str]) -> str:
    """Say why Ansible does not load a file in or below this entry of the folder, and what to do."""
    if not folder.is_read:
        return f"Ansible only reads a folder {folder.kind}_vars beside the inventory: rename or move {folder.path}"
    first_choice = entry.with_name(owner.name)
    if entry != first_choice and first_choice.is_dir():
        return f"Ansible reads the directory {first_choice} instead: move the setting into a file there"
    if entry != first_choice and loaded:
        return f"Ansible reads {next(iter(loaded))} instead: move the setting there"
    return "Ansible skips a file of this name: let the name end with .yml, and use no other dot in it or its folders"


def of_other_inventories(inventory: Any, directory: Path) -> set[str]:
    """Return the words that may be groups and hosts of other inventories, which share this directory's variables."""
    own = set(map(os.path.realpath, inventory._inventory.processed_sources))
    found: set[str] = set()
    for path in directory.iterdir():
        if path.suffix in ("", ".ini", ".yml", ".yaml") and path.is_file() and os.path.realpath(path) not in own:
            with suppress(OSError), path.open(encoding="utf-8", errors="replace") as file:
                found.update(name for word in _FIRST_WORD.findall(file.read(_LARGEST)) for name in hosts_in(word)[0])
    return found
