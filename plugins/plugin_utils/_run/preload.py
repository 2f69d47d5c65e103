"""What Ansible's main process does once, instead of each worker that it forks for a task and a host.

Ansible keeps no bytecode of a collection: whatever a worker imports, it compiles, and forgets when its task ends.
"""

from __future__ import annotations

import gc

from .._diagnose import engine
from .._inspect.probe_script import assemble
from .._inspect.rbac.rbac_defaults import known
from .._repair import registry
from ..model import LAYERS

__all__ = ["preload"]


def preload() -> None:
    """Call it where an action plugin is imported, which happens in the main process."""
    engine.load()
    registry.load()
    assemble(LAYERS)
    known("")
    gc.freeze()  # or the garbage collector of each worker goes through all of it, and so copies it
