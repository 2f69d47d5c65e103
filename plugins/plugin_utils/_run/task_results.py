"""The result of a task, as a callback gets it from any supported ansible-core."""

from __future__ import annotations

from typing import Any

__all__ = ["WRONG_INPUT", "failure_of", "parts", "rejection"]

WRONG_INPUT = "wrong_input"  # the key by which the command tells wrong input from any other failure


def rejection(sentence: str) -> dict[str, Any]:
    """Return the result of a task that fails because an option, a variable or the inventory is wrong."""
    return {"changed": False, "failed": True, WRONG_INPUT: True, "msg": sentence}


def parts(result: Any) -> tuple[str, Any, dict[str, Any]]:
    """Return the host, task and data of a task result. Up to ansible-core 2.18 these attributes are private."""
    if hasattr(result, "task"):
        return str(result.host), result.task, result.result
    return str(result._host), result._task, result._result


def failure_of(data: dict[str, Any]) -> str:
    """Return why a task has failed. Ansible's own message for a loop or a command gives no reason."""
    failed_items = [item for item in data.get("results") or () if isinstance(item, dict) and item.get("failed")]
    if failed_items:
        return "; ".join(dict.fromkeys(map(failure_of, failed_items)))
    last_error = str(data.get("stderr") or "").strip().rpartition("\n")[2]
    return ": ".join(filter(None, (str(data.get("msg") or "").strip(), last_error)))
