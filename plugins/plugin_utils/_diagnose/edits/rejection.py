"""Tell whether a component fails because of one file itself, and not because of something that the file names. Pure."""

from __future__ import annotations

import re

from .failure import Failure

__all__ = ["rejects"]

# The rules for a text that is wrong whatever else the node has or lacks.
_WRONG_TEXT = (
    *("flag_unknown", "flag_invalid", "stray_word", "feature_gate", "unit_started_twice"),
    *("syntax_wrong", "defined_twice", "type_wrong", "quantity_invalid", "version_unknown"),
    *("reserved_too_much", "cpu_policy"),
)


def rejects(failure: Failure, path: str) -> bool:
    """Tell whether the component cannot load the file, or finds a wrong line in that file and in no other."""
    if re.search(rf"(?<![\w./-]){re.escape(path)}(?![\w/-]|\.\w)", f"{failure.line} {failure.message}"):
        return True
    if failure.rule is None or {place.file for place in failure.places} != {path}:
        return False
    if failure.rule.name == "setting_invalid":  # also the error for a broken kubeconfig, whose path is in the unit
        return ".service" not in path
    return failure.rule.name in _WRONG_TEXT
