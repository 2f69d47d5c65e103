"""Look up controllers of any kind, by the owner references that name them, or by the kind that the operator names."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Iterable, Iterator
from urllib.parse import quote

from .asking import Api
from .states import State, states_of
from .tables import CACHED, Owner

__all__ = ["Key", "chains", "is_object", "look_up", "object_of", "of_named_kinds", "paths_of", "why_not_found"]

# A controller, with its namespace.
Key = tuple[str, Owner]
_SINGLY = 10  # objects of a kind that are asked for one by one; for more, their whole list is cheaper
_CHAIN = 3  # controllers above a workload that are followed
_DEFINITIONS = f"/apis/apiextensions.k8s.io/v1/customresourcedefinitions?{CACHED}&includeObject=None"


def object_of(key: Key) -> str:
    """Return kind/NAMESPACE/NAME."""
    space, owner = key
    return f"{owner.kind.lower()}/{space}/{owner.name}"


def is_object(typed: str, actual: str) -> bool:
    """Tell whether two names of the form kind/NAMESPACE/NAME mean the same. The typed kind may be a plural."""
    word, __, typed_name = typed.partition("/")
    kind, __, name = actual.partition("/")
    return typed_name == name and word in (kind, _plural(kind))


def _plural(kind: str) -> str:
    """Return the usual name of the resource."""
    word = kind.lower()
    return re.sub("(?<![aeiou])y$", "ie", word) + ("es" if word.endswith(("s", "x", "ch", "sh")) else "s")


def _path(api_version: str, resource: str, space: str = "", name: str = "") -> str:
    """Return the path of a list with this one object or none; without a name, with all objects of the resource."""
    version = f"/{'apis' if '/' in api_version else 'api'}/{quote(api_version)}"
    query = f"{quote(resource, '')}?{CACHED}&includeObject=Object"
    if not name:
        return f"{version}/{query}"
    return f"{version}/namespaces/{space}/{query}&fieldSelector=metadata.name%3D{quote(name, '')}"


def paths_of(api: Api, keys: Iterable[Key], resource_of: Callable[[str], str] = _plural) -> dict[Key, str]:
    """Map each controller to the path of a list that has it. A list that was read before is used again."""
    by_resource: dict[tuple[str, str], list[Key]] = {}
    for key in dict.fromkeys(keys):
        if key[1].api_version:
            by_resource.setdefault((key[1].api_version, resource_of(key[1].kind)), []).append(key)
    paths: dict[Key, str] = {}
    for resource, same in by_resource.items():
        whole = _path(*resource)
        single = {(space, owner): _path(*resource, space, owner.name) for space, owner in same}
        new = sum(not api.has_states(path) for path in single.values())
        paths |= dict.fromkeys(same, whole) if api.has_states(whole) or new > _SINGLY else single
    return paths


def _answering_paths(api: Api, keys: Iterable[Key]) -> dict[Key, str]:
    """Return the same, after a first try. A resource without the usual plural is called like its kind, as Redis is."""
    paths = paths_of(api, keys)
    lists = api.state_lists(paths.values())
    return paths | paths_of(api, [key for key, path in paths.items() if lists[path].code == 404], str.lower)


def look_up(api: Api, keys: Iterable[Key]) -> dict[Key, State | None]:
    """Map each controller that could be read to its state, or to None if it does not exist."""
    paths = _answering_paths(api, keys)
    lists = api.state_lists(paths.values())
    readable = {path for path in paths.values() if not lists[path].why}
    by_name = {path: {state.full_name: state for state in states_of(lists[path])} for path in readable}
    found: dict[Key, State | None] = {}
    for (space, owner), path in paths.items():
        if path in by_name:  # a kind may have no namespaces
            found[space, owner] = by_name[path].get(f"{space}/{owner.name}") or by_name[path].get(f"/{owner.name}")
    return found


def why_not_found(api: Api, keys: Iterable[Key]) -> dict[str, str]:
    """Map the object of each controller that could not be read to the reason, unless the API has no such kind."""
    paths = _answering_paths(api, keys)
    lists = api.state_lists(paths.values())
    return {object_of(key): lists[path].why for key, path in paths.items() if lists[path].code not in (200, 404)}


def chains(api: Api, keys: Collection[Key]) -> dict[Key, list[Key]]:
    """Map each controller to itself and the controllers above it, as far as they can be read."""
    found = {key: [key] for key in keys}
    growing = list(found.values())
    for __ in range(_CHAIN):
        states = look_up(api, [chain[-1] for chain in growing])
        grown = []
        for chain in growing:
            state = states.get(chain[-1])
            if state is not None and state.owner is not None:
                chain.append((chain[-1][0], state.owner))
                grown.append(chain)
        growing = grown
    return found


def of_named_kinds(api: Api, objects: Collection[str]) -> tuple[list[Key], dict[str, str]]:
    """Find each kind/NAMESPACE/NAME among the custom resources. Also map those that were not read to the reason."""
    if not objects:
        return [], {}
    (definitions,) = api.rows([("", _DEFINITIONS)])
    resources = [definition.name.partition(".")[::2] for definition in definitions]
    keys, unread = [], {}
    for name in objects:
        word, space, own_name = name.split("/")
        matching = [(resource, group) for resource, group in resources if resource in (word, _plural(word))]
        paths = dict(_versions(api, matching, space, own_name))
        lists = api.state_lists(paths)
        found = {paths[path]: state for path in reversed(paths) for state in states_of(lists[path])}
        keys += [(space, Owner(state.text("api_version"), state.text("kind"), own_name)) for state in found.values()]
        failures = [lists[path].why for path in paths if lists[path].code not in (200, 404)]
        if failures and not found:
            unread[name] = failures[0]
    return keys, unread


def _versions(api: Api, resources: Iterable[tuple[str, str]], space: str, name: str) -> Iterator[tuple[str, str]]:
    """Yield the object's path in each version of each resource's group, the preferred one first, with that group."""
    for resource, group in resources:
        path = f"/apis/{quote(group, '')}"
        listed = api.state_lists([path])[path]
        if listed.why:
            yield path, group  # the caller then reports its error
        for state in states_of(listed):
            for version in state.values.get("group_version", ()):
                yield _path(version, resource, space, name), group
