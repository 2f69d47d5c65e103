"""List every kind of object through the API server of a test restore, which thereby decrypts and decodes them all."""

from __future__ import annotations

import json
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

from ..._transport.waiting import wait

__all__ = ["Ask", "Listed", "RestoreTestFailed", "list_all"]

# Runs backup_test_restore.sh with these arguments, and returns its values. Raises RestoreTestFailed.
Ask = Callable[[dict[str, object]], dict[str, str]]

_SERVICES = "/apis/apiregistration.k8s.io/v1/apiservices"
_DEFINITIONS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
_WEBHOOKS = [f"/apis/admissionregistration.k8s.io/v1/{how}webhookconfigurations" for how in ("mutating", "validating")]
_NO_CONVERSION = '{"spec":{"conversion":{"strategy":"None","webhook":null}}}'
_SETTLES = 10  # seconds in which the API server takes up its custom resources, or a change of one


class RestoreTestFailed(Exception):
    """A part of the test restore has failed; the message says why."""


@dataclass(frozen=True)
class Listed:
    """The result of one list."""

    count: int
    # Why the list is incomplete, or empty.
    why: str
    # Only of discovery.
    rows: tuple[Any, ...] = ()


def list_all(ask: Ask) -> dict[str, Listed]:
    """List each kind that the API server stores itself. Return the results by name, such as deployments.apps."""
    paths = _kinds(ask)
    found = dict(zip(paths, _lists(ask, list(paths.values())), strict=True))
    failed = [name for name, listed in found.items() if listed.why and "." in name]
    definitions = _lists(ask, [f"{_DEFINITIONS}/{name}" for name in failed])
    if custom := [name for name, definition in zip(failed, definitions, strict=True) if not definition.why]:
        # No webhook can answer in the test restore. So its copy does without them, and serves objects as stored.
        ask({"do": "change", "method": "DELETE", "paths": _WEBHOOKS})

        def attempt() -> str:
            left = [name for name in custom if found[name].why]
            changed = [f"{_DEFINITIONS}/{name}" for name in left]
            ask({"do": "change", "method": "PATCH", "body": _NO_CONVERSION, "paths": changed})
            found.update(zip(left, _lists(ask, [paths[name] for name in left]), strict=True))
            return "".join(found[name].why for name in left)

        wait(_SETTLES, attempt)
    return found


def _kinds(ask: Ask) -> dict[str, str]:
    """Map the name of each kind that can be listed to its path. Aggregated APIs keep no objects of their own here."""
    (groups,), services = _discovered(ask, ["/apis", _SERVICES])
    specs = (row["object"]["spec"] for row in services)
    aggregated = {f"{spec.get('group')}/{spec['version']}" for spec in specs if spec.get("service")}
    versions = [version["groupVersion"] for group in groups["groups"] for version in group["versions"]]
    places = ["/api/v1", *(f"/apis/{version}" for version in versions if version not in aggregated)]
    found: dict[str, str] = {}
    for place, (document,) in zip(places, _discovered(ask, places), strict=True):
        group = document["groupVersion"].rpartition("/")[0]
        for resource in document.get("resources") or ():  # the preferred version of a group comes first
            if "/" not in resource["name"] and "list" in (resource.get("verbs") or ()):
                name = f"{resource['name']}.{group}".rstrip(".")
                found.setdefault(name, f"{place}/{resource['name']}")
    return found


def _discovered(ask: Ask, paths: Sequence[str]) -> list[tuple[Any, ...]]:
    """Return the documents at each path. Raise RestoreTestFailed if one stays unavailable."""
    found: list[Listed] = []

    def attempt() -> str:
        found[:] = _lists(ask, paths, is_whole=True)
        return next((f"{path}: {listed.why}" for path, listed in zip(paths, found, strict=True) if listed.why), "")

    if why := wait(_SETTLES, attempt):
        raise RestoreTestFailed(f"it does not say which kinds it has ({why})")
    return [listed.rows for listed in found]


def _lists(ask: Ask, paths: Sequence[str], *, is_whole: bool = False) -> list[Listed]:
    """Read these lists to their ends."""
    queries = [f"{path}?includeObject={'Object' if is_whole else 'None'}" for path in paths]
    values = ask({"do": "list", "paths": queries, "whole": is_whole}) if paths else {}
    found = []
    for number in range(len(paths)):
        code, count, why = f"{values.get(f'list_{number}', '000 0 no answer')} ".split(" ", 2)
        rows = (json.loads(values[f"row_{number}_{row + 1}"]) for row in range(int(count) if is_whole else 0))
        found.append(Listed(int(count), "" if code == "200" else why.strip() or f"HTTP {code}", tuple(rows)))
    return found
