# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Picks findings out of a report."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from fnmatch import fnmatchcase
from typing import Any, get_args

from ansible.errors import AnsibleFilterError

from ..plugin_utils.model import Severity

_SEVERITIES = get_args(Severity)


def findings(
    report: Any,
    code: str | list[str] = "*",
    host: str | list[str] | None = None,
    severity: str | list[str] | None = None,
) -> list[dict[str, Any]]:
    """Return the findings that match the code patterns, hosts and severities, in the report's order."""
    found = report.get("findings") if isinstance(report, Mapping) else report
    if not isinstance(found, list) or not all(map(_is_finding, found)):
        raise AnsibleFilterError(
            "there is no list of findings in what was given: give the content of report.json"
            " after from_json, its findings,"
            " or what kuberevive.cluster.judge returned"
        )
    if severity is not None and not set(_each(severity)) <= set(_SEVERITIES):
        raise AnsibleFilterError(
            f"no finding has the severity that was asked for: it is one of {', '.join(_SEVERITIES)}"
        )
    return [
        f
        for f in found
        if any(fnmatchcase(f["code"], pattern) for pattern in _each(code))
        and (host is None or f["host"] in _each(host))
        and (severity is None or f["severity"] in _each(severity))
    ]


def _is_finding(each: Any) -> bool:
    return isinstance(each, Mapping) and {"code", "host", "severity"} <= set(each)


def _each(values: str | list[str]) -> list[str]:
    return [values] if isinstance(values, str) else values


class FilterModule:
    """The entry point that Ansible loads."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Map the filter's name to its function."""
        return {"findings": findings}
