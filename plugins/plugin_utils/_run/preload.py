"""Load code once in Ansible's main process, instead of in each worker that it forks for a task and a host.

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
    """Load the checks, repairs and probe scripts. Call this when the main process imports an action plugin."""
    engine.load()
    registry.load()
    assemble(LAYERS)
    known("")
    gc.freeze()  # otherwise each worker's garbage collector touches all these objects, and so copies them
