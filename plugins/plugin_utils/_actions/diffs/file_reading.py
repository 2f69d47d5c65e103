"""Read a file of a node, and what edits would make of it. The node blanks the secrets, and writes nothing."""

from __future__ import annotations

import base64
import re
import shlex
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from ansible.errors import AnsibleError

from ..._repair.work import Work

__all__ = ["Reading", "Unread", "found_paths", "read_file"]

_LIMIT = 30  # seconds
# How the redactor reads a file, by its path. The first match counts. The text of any other file stays on its node.
_FORMS = (
    (r"/etc/sysconfig/(ip6?tables|nftables\.conf)$", "hidden"),
    (r"/etc/fstab$", "fstab"),
    (r"/etc/(hosts|hostname|sysctl\.conf|modules)$|/(sysctl|modules-load|modprobe)\.d/[^/]+$", "lines"),
    (r"/(admin|super-admin|(bootstrap-)?kubelet|controller-manager|scheduler)\.conf$", "kubeconfig"),
    (r"kubeconfig[^/]*$|/\.kube/config$", "kubeconfig"),
    (r"\.ya?ml$", "component-lines"),
    (r"\.toml$", "toml"),
    (r"\.(json|conflist)$|/cni/net\.d/[^/]+$", "json"),
    (r"\.(service|socket|mount)(\.d/[^/]+\.conf)?$", "unit"),
    (r"\.env$|/etc/(default|sysconfig)/[^/]+$", "env"),
)
_OBSTACLES = {
    "not_a_file": "it is not a regular file",
    "unreadable": "the node could not read it",
    "large": "it is too large",
}
_TORN = '\t"\n'  # the line with which the redactor marks a file that does not parse


class Unread(Exception):
    """Why a file or a list of paths could not be read."""


@dataclass(frozen=True)
class Reading:
    """A file before and after its edits. A text is None if it stays on the node."""

    # text, missing or binary
    state: str
    before: str | None
    after: str | None
    # Checksums of the texts with their secrets. The second is empty if the edits do not fit the present text.
    before_sum: str
    after_sum: str


def read_file(work: Work, host: str, path: str, edits: Iterable[Sequence[str]] = ()) -> Reading:
    """Read the file, and let the node compute its text after these edits. Raise Unread."""
    form = next((form for pattern, form in _FORMS if re.search(pattern, path)), "hidden")
    calls = " && ".join(shlex.join(("kr_preview_edit", *edit)) for edit in edits)
    values = _ask(work, host, {"path": path, "form": form, "edits": calls})
    if "before_sum" not in values:
        raise Unread(_OBSTACLES.get(values.get("state", ""), "the node's answer was incomplete"))
    before, after = _text(values, "before"), _text(values, "after")
    return Reading(values["state"], before, after, values["before_sum"], values.get("after_sum", ""))


def found_paths(work: Work, host: str, finder: Sequence[str]) -> list[str]:
    """Return the paths that a function of the node prints. Raise Unread."""
    paths = _text(_ask(work, host, {"finder": shlex.join(finder)}), "paths")
    if paths is None:
        raise Unread("the node's answer was incomplete")
    return [path for path in paths.split("\n") if path.startswith("/")]


def _ask(work: Work, host: str, args: Mapping[str, str]) -> Mapping[str, str]:
    try:
        answer = work.pipe("file_preview.sh", args, _LIMIT, at="" if host == work.host else host)
    except AnsibleError as error:
        raise Unread(str(error)) from None
    if not answer.done:
        raise Unread(answer.late or "the node's answer was incomplete")
    return answer.values


def _text(values: Mapping[str, str], name: str) -> str | None:
    if name not in values:
        return None
    try:
        return base64.b64decode(values[name].removeprefix("=")).decode(errors="replace").removesuffix(_TORN)
    except ValueError:
        raise Unread("the node's answer was damaged") from None
