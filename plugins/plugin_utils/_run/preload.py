"""Load code once in Ansible's main process, instead of in each worker that it forks for a task and a host.

Whatever a worker imports, compiles or parses, it forgets when its task ends. For the same reason, the parsers of an
inspection compile their regular expressions when they are imported.
"""

from __future__ import annotations

import gc
from contextlib import suppress

from ansible.plugins.loader import filter_loader, test_loader

from .._diagnose import engine
from .._diagnose.common import failure_rules
from .._inspect.probe_script import assemble
from .._inspect.rbac.rbac_defaults import known
from .._repair import registry
from ..model import LAYERS
from .options import documented_options

__all__ = ["preload"]


def preload() -> None:
    """Load the checks, repairs, scripts and filters. Call this when the main process imports an action plugin."""
    engine.load()
    failure_rules.match("")  # compiles the patterns that each evaluation tries on the logs
    registry.load()
    assemble(LAYERS)
    known("")
    documented_options("node_info")
    # Asked for one filter or test, Ansible loads all that are built in, or all of the collection.
    filter_loader.get("default")
    with suppress(KeyError):  # Ansible does not know a collection that plain Python has imported
        filter_loader.get("kuberevive.cluster.typed")
    test_loader.get("defined")
    gc.freeze()  # otherwise each worker's garbage collector touches all these objects, and so copies them
