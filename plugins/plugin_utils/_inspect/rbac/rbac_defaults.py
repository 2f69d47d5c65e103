"""The default objects of each minor version, recorded from new clusters with `lab default-objects`."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from functools import cache, reduce
from pathlib import Path
from typing import Any

from ..text.versions import numbers_of

__all__ = [
    "OF_COREDNS",
    "OLDEST",
    "Defaults",
    "atoms",
    "certain_of",
    "defaults_of",
    "has_kubeadm_subject",
    "is_too_new",
    "known",
    "minor_of",
    "of_kubeadm",
    "opens",
    "pairs_of",
    "uncovered",
]

_DATA = Path(__file__).parent / "bootstrap"
# Up to this version the name of kubelet's ConfigMap, and of what goes with it, ends in the version.
_SUFFIXED = 23
_KUBELET = "kubelet-config"
# A change is backported to the three maintained minor versions, so their last patch releases can have what the first
# release of the next one lacks.
_MAINTAINED = 3
OLDEST = 18  # the oldest minor version whose defaults are known
# Roles, and bindings of the same name, that were introduced between OLDEST and the oldest recording.
_SINCE = {
    "system:controller:endpointslicemirroring-controller": 19,
    "system:controller:root-ca-cert-publisher": 20,
    "system:monitoring": 20,
    "system:service-account-issuer-discovery": 20,
}
_OPEN_TO = ("system:anonymous", "system:unauthenticated")
_APPROVES_NEW_NODES = "system:certificates.k8s.io:certificatesigningrequests:nodeclient"
Meaning = Mapping[str, Any]
Atom = tuple[str, ...]


_RBAC = "rbac.authorization.k8s.io"
# What kubeadm's add-on gets. The recordings lack it, because a cluster need not have that add-on.
OF_COREDNS: dict[str, Meaning] = {
    "ClusterRole system:coredns": {
        "rules": [
            {"apiGroups": [group], "resources": resources, "verbs": ["list", "watch"]}
            for group, resources in (
                ("", ["endpoints", "services", "pods", "namespaces"]),
                ("discovery.k8s.io", ["endpointslices"]),
            )
        ]
    },
    "ClusterRoleBinding system:coredns": {
        "roleRef": {"apiGroup": _RBAC, "kind": "ClusterRole", "name": "system:coredns"},
        "subjects": [{"kind": "ServiceAccount", "name": "coredns", "namespace": "kube-system"}],
    },
}


@dataclass(frozen=True)
class Defaults:
    """Objects by "<Kind> [<namespace>/]<name>", each with its rules, or its roleRef and subjects."""

    # the version, or the two versions, whose data this is
    basis: str
    # whether the recording is of exactly the requested version
    exact: bool
    # a starting kube-apiserver recreates them
    bootstrap: Mapping[str, Meaning]
    # nothing recreates these
    kubeadm: Mapping[str, Meaning]
    # namespace/name, made by kubeadm
    config_maps: tuple[str, ...]


def minor_of(version: str) -> int | None:
    """Return the minor version (36 for 1.36.3 or v1.36), or None if the text is not a version."""
    numbers = numbers_of(version)
    return numbers[1] if numbers[:1] == (1,) else None


@cache
def _captured() -> dict[int, Defaults]:
    """Load the recorded defaults, by minor version."""
    found = {}
    for path in sorted(_DATA.glob("1.*.json")):
        minor = int(path.stem.removeprefix("1."))
        data = json.loads(path.read_text(encoding="utf-8").replace(f"{_KUBELET}-1.{minor}", _KUBELET))
        kubeadm = dict(data["kubeadm"])
        maps = tuple(kubeadm.pop("ConfigMap"))
        found[minor] = Defaults(str(data["version"]), True, _keyed(data["bootstrap"]), _keyed(kubeadm), maps)
    return found


def _keyed(kinds: Mapping[str, Mapping[str, Meaning]]) -> dict[str, Meaning]:
    """Flatten objects grouped by kind into one map with keys of the form "Kind name"."""
    return {f"{kind} {name}": meaning for kind, items in kinds.items() for name, meaning in items.items()}


@cache
def _names() -> frozenset[str]:
    """Return "Kind name" of each default role and binding of any recorded version."""
    return frozenset(key for defaults in _captured().values() for key in (*defaults.bootstrap, *defaults.kubeadm))


def known(key: str) -> bool:
    """Return whether a new cluster of some version has an object of that name."""
    return key in _names() or "kubeadm:" in key or key in OF_COREDNS


def of_kubeadm(key: str) -> Meaning:
    """Return the content of a kubeadm role or binding, from the newest recording that has it."""
    return next(data.kubeadm[key] for __, data in sorted(_captured().items(), reverse=True) if key in data.kubeadm)


@cache
def _holders() -> frozenset[str]:
    """Return the names of the subjects of kubeadm's bindings in any recorded version."""
    meanings = [*OF_COREDNS.values(), *(meaning for data in _captured().values() for meaning in data.kubeadm.values())]
    return frozenset(subject["name"] for meaning in meanings for subject in meaning.get("subjects", ()))


def has_kubeadm_subject(meaning: Meaning) -> bool:
    """Return whether a binding has a subject to which kubeadm gives rights, and so may replace kubeadm's binding."""
    return any(subject.get("name") in _holders() for subject in meaning.get("subjects") or ())


def is_too_new(minor: int) -> bool:
    """Return whether that minor version is newer than all recordings."""
    return minor > max(_captured())


def _nearest(minor: int) -> list[int]:
    """Return that minor version if it was recorded, else the nearest recorded ones on either side."""
    data = _captured()
    below = max((m for m in data if m <= minor), default=min(data))
    return sorted({below, min((m for m in data if m >= minor), default=max(data))})


@cache
def defaults_of(minor: int) -> Defaults:
    """Return the probable defaults of 1.<minor>, by the nearest recordings. They do not prove an object missing."""
    return replace(_in_all(_nearest(minor), minor), exact=minor in _captured())


@cache
def certain_of(minor: int, version: str = "") -> Defaults:
    """Return the defaults that a cluster of 1.<minor> certainly had, whatever its first release and upgrade path.

    `version` is that of a kube-apiserver with default feature gates; without it, only what all recordings share is
    certain. That always holds for kubeadm's objects: they depend on which kubeadm ran, not on the current version.
    """
    every = _in_all(sorted(_captured()), minor)
    own = _in_all(_witnesses(minor, version), minor) if version else every
    exact = own.basis == version.partition("+")[0]
    return replace(own, exact=exact, kubeadm=every.kubeadm, config_maps=every.config_maps)


def _witnesses(minor: int, version: str) -> list[int]:
    """Return the recorded minor versions that must all have an object to prove that this release has it."""
    data = _captured()
    released = re.fullmatch(r"1\.\d+\.(\d+)(\+.*)?", version)
    own = (minor, int(released[1]) if released else -1)  # a release candidate comes before all patch releases
    recorded = {m: (m, int(each.basis.rpartition(".")[2])) for m, each in data.items()}
    if own == recorded.get(minor):
        return [minor]
    newer = min((m for m in data if recorded[m] > own), default=None)
    if newer is not None and minor in data and newer != minor:
        return [minor, newer]
    # Also after the newest recording: a patch release can switch a young feature off again, and its role with it.
    older = max((m for m in data if m <= minor - _MAINTAINED), default=None)
    if older is None or is_too_new(minor):
        return sorted(data)
    return [m for m in sorted(data) if older <= m <= (newer or minor)]


def _in_all(minors: list[int], minor: int) -> Defaults:
    """Return the defaults that these recordings share, as a cluster of 1.<minor> would have them."""
    data = [_captured()[m] for m in minors]
    common = reduce(_common, data)
    *others, last = (each.basis for each in data)
    common = replace(
        common,
        basis=f"{', '.join(others)} and {last}" if others else last,
        bootstrap={key: meaning for key, meaning in common.bootstrap.items() if _since(key) <= minor},
    )
    return common if minor > _SUFFIXED else _suffixed(common, minor)


@cache
def pairs_of(minor: int) -> tuple[tuple[str, str], ...]:
    """Return the default (ClusterRole, binding) pairs near that version that only ever occur together."""
    data = _captured()
    bindings = {key: m for near in _nearest(minor) for key, m in data[near].bootstrap.items() if "roleRef" in m}
    pairs = (
        (f"ClusterRole {m['roleRef']['name']}", key)
        for key, m in bindings.items()
        if key.startswith("ClusterRoleBinding ") and _since(key) <= minor
    )
    return tuple(p for p in pairs if all((p[0] in d.bootstrap) == (p[1] in d.bootstrap) for d in data.values()))


def _since(key: str) -> int:
    """Return the minor version that introduced the object, or 0 if _SINCE does not list it."""
    return _SINCE.get(key.partition(" ")[2], 0)


def opens(meaning: Meaning) -> bool:
    """Return whether a binding admits anonymous requests, or approves the certificates of joining nodes.

    Administrators delete such bindings to harden a cluster, as kubeadm's documentation says.
    """
    named = {subject["name"] for subject in meaning.get("subjects") or ()}
    return bool(named & set(_OPEN_TO)) or meaning.get("roleRef", {}).get("name") == _APPROVES_NEW_NODES


def _common(one: Defaults, other: Defaults) -> Defaults:
    """Return the defaults that two versions have in common."""
    return replace(
        one,
        bootstrap=_shared(one.bootstrap, other.bootstrap),
        kubeadm=_shared(one.kubeadm, other.kubeadm),
        config_maps=tuple(name for name in one.config_maps if name in other.config_maps),
    )


def _shared(one: Mapping[str, Meaning], other: Mapping[str, Meaning]) -> dict[str, Meaning]:
    """Return the objects that are in both mappings, with the rights that both give."""
    return {key: _both(one[key], other[key]) for key in one if key in other}


def _both(one: Meaning, other: Meaning) -> Meaning:
    """Reduce a binding to the subjects, or a role to the rights, that both versions have."""
    if one == other:
        return one
    if "roleRef" in one:
        return {**one, "subjects": [s for s in one.get("subjects", []) if s in other.get("subjects", [])]}
    rights = atoms(one)
    return {"rules": [_rule(atom) for atom in sorted(rights.difference(uncovered(rights, atoms(other))))]}


def _rule(atom: Atom) -> dict[str, list[str]]:
    if atom[0] == "url":
        return {"nonResourceURLs": [atom[1]], "verbs": [atom[2]]}
    rule = {"apiGroups": [atom[1]], "resources": [atom[2]], "verbs": [atom[4]]}
    return {**rule, "resourceNames": [atom[3]]} if atom[3] != "*" else rule


def _suffixed(defaults: Defaults, minor: int) -> Defaults:
    """Append the minor version to the names of the kubelet's configuration objects, as older kubeadm does."""
    own = f"{_KUBELET}-1.{minor}"
    kubeadm = json.loads(json.dumps(dict(defaults.kubeadm)).replace(_KUBELET, own))
    maps = tuple(name.replace(_KUBELET, own) for name in defaults.config_maps)
    return replace(defaults, kubeadm=kubeadm, config_maps=maps)


def atoms(meaning: Meaning) -> frozenset[Atom]:
    """Split a role into single rights, or a binding into role and subjects: the parts that can be missing."""
    found: set[Atom] = set()
    for rule in meaning.get("rules") or ():
        verbs = rule.get("verbs") or ()
        found |= {("url", url, verb) for url in rule.get("nonResourceURLs") or () for verb in verbs}
        found |= {
            ("res", group, resource, name, verb)
            for group in rule.get("apiGroups") or ()
            for resource in rule.get("resources") or ()
            for name in rule.get("resourceNames") or ("*",)
            for verb in verbs
        }
    if "aggregationRule" in meaning:
        found |= {
            ("aggregates", json.dumps(s, sort_keys=True)) for s in meaning["aggregationRule"]["clusterRoleSelectors"]
        }
    if "roleRef" in meaning:
        found.add(("role", meaning["roleRef"]["kind"], meaning["roleRef"]["name"]))
    for subject in meaning.get("subjects") or ():
        found.add(("subject", subject["kind"], subject.get("namespace", ""), subject["name"]))
    return frozenset(found)


def uncovered(wanted: Iterable[Atom], given: frozenset[Atom]) -> tuple[Atom, ...]:
    """Return the wanted rights that `given` does NOT cover, sorted. A star in `given` is a wildcard."""
    stars = [atom for atom in given if "*" in atom or (atom[0] == "url" and atom[1].endswith("*"))]
    return tuple(sorted(a for a in wanted if a not in given and not any(_includes(star, a) for star in stars)))


def _includes(given: Atom, wanted: Atom) -> bool:
    """Return whether the right `given` covers the right `wanted`, wildcards included."""
    if given[0] != wanted[0] or len(given) != len(wanted):
        return False
    pairs = list(zip(given, wanted, strict=True))[1:]
    if given[0] == "url":
        (has, wants), verb = pairs
        return (has == wants or (has.endswith("*") and wants.startswith(has[:-1]))) and verb[0] in ("*", verb[1])
    return given[0] == "res" and all(has in ("*", wants) for has, wants in pairs)
