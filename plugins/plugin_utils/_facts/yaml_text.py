"""YAML from files of nodes.

Read by libyaml if it is installed: the parser of Kubernetes is a port of it, and it takes a tenth of the time.
"""

from __future__ import annotations

import re
from typing import Any

import yaml

__all__ = ["first_nodes", "first_yaml", "load_yaml"]

_FAST = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_DEEP = 10_000  # levels; some ten thousand more exhaust the stack of its Python binding, which ends the process


def load_yaml(text: str) -> Any:
    """The only document. Raises yaml.YAMLError or ValueError."""
    try:
        return yaml.load(_plain(text), Loader=_loader(text))
    except RecursionError:
        raise ValueError("it is nested too deeply") from None


def first_yaml(text: str) -> Any:
    """The first of its documents; None: there is none. Raises yaml.YAMLError or ValueError."""
    try:
        return next(yaml.load_all(_plain(text), Loader=_loader(text)), None)
    except RecursionError:
        raise ValueError("it is nested too deeply") from None


def first_nodes(text: str) -> yaml.Node | None:
    """The same before it becomes values: each node knows its line. Raises yaml.YAMLError or ValueError."""
    try:
        root: yaml.Node | None = next(yaml.compose_all(_plain(text), Loader=_loader(text)), None)
    except RecursionError:
        raise ValueError("it is nested too deeply") from None
    return root


def _plain(text: str) -> str:
    """libyaml takes no subclass of str, and str() leaves the unsafe texts of ansible-core 2.16 as they are."""
    return str.__str__(text)


def _loader(text: str) -> Any:
    """The fast one, unless there may be too many levels: one for each bracket, or two for each column of indentation."""
    columns = max(map(len, re.findall(r"^[ ?-]+", text, re.MULTILINE)), default=0)
    return _FAST if text.count("[") + text.count("{") + 2 * columns < _DEEP else yaml.SafeLoader
