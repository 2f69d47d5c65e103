"""The result of a task, as a callback gets it from any supported ansible-core."""

from __future__ import annotations

from typing import Any

__all__ = ["parts"]


def parts(result: Any) -> tuple[str, Any, dict[str, Any]]:
    """Return the host, task and data of a task result. Up to ansible-core 2.18 these attributes are private."""
    if hasattr(result, "task"):
        return str(result.host), result.task, result.result
    return str(result._host), result._task, result._result
