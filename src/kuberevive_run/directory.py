"""Finds the inventory in the directory of a cluster. The command kuberevive uses this, too."""

from __future__ import annotations

import os
from configparser import ConfigParser
from configparser import Error as ConfigError
from contextlib import suppress

__all__ = ["inventory_of"]


def inventory_of(source: str) -> str:
    """Return the inventory that a directory's own ansible.cfg names in that directory, or else the source itself.

    Given the whole directory, Ansible would try to read its reports, backups and keys as inventories.
    """
    config = ConfigParser(interpolation=None, inline_comment_prefixes=(";",))
    with suppress(ConfigError, UnicodeError):
        config.read(os.path.join(source, "ansible.cfg"), encoding="utf-8")
    named = os.path.normpath(config.get("defaults", "inventory", fallback="."))
    is_inside = not os.path.isabs(named) and named.split(os.sep)[0] not in (".", "..")
    return os.path.join(source, named) if is_inside and os.path.lexists(os.path.join(source, named)) else source
