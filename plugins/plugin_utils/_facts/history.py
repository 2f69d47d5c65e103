"""Facts of the second look, which only a node with a problem gets: its configuration files, and what it had before."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

__all__ = ["BLANKED", "COMPONENTS", "ConfigFile", "Form", "History"]

COMPONENTS = ("runtime", "kubelet", "etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler")
BLANKED = "blanked"  # what the node writes in place of a secret

# other: a file that a flag names and that may be a secret as a whole; only its state and time are known.
Form = Literal["manifest", "yaml", "kubeconfig", "toml", "json", "unit", "env", "other"]


@dataclass(frozen=True)
class ConfigFile:
    """A file that says how a component runs."""

    path: str
    form: Form
    state: str = "ok"  # as of FileFact; withheld: it is there, but its text stays on the node
    sha256: str = ""  # of the file as it is on the node, with its secrets
    changed: int = 0  # epoch seconds on the node; of a missing file, when its directory changed
    text: str = field(default="", repr=False)  # without secrets; line N of it is line N of the file


@dataclass(frozen=True)
class History:
    """What the second look has read on one node."""

    files: dict[str, tuple[ConfigFile, ...]] = field(default_factory=dict)  # by component
