"""Determines which encryption configuration decrypts all records, and whether that is proven. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from ..._inspect.backup import BACKUP
from ..._inspect.encryption.encryption import Candidate, EncryptionFacts, EncryptionProof, KeyRecords, Provider, Rule
from ..._inspect.text.flags import flag_value
from ...model import Cluster, Node

__all__ = [
    "JITTER",
    "NEEDED",
    "Truth",
    "covers",
    "encryption_of",
    "holders",
    "meaning",
    "places_of",
    "prefix_of",
    "proven_config",
    "proven_for",
    "ranges",
    "rules_at",
    "unfinished",
    "unknown",
    "why_restart_loses_keys",
]

NEEDED = 3  # records that must decrypt before a key counts as proven
JITTER = 2  # seconds of jitter in the kernel's boot time, by which processes are dated
# Resources not stored under their own name.
_PLACES = {
    "endpoints": "services/endpoints",
    "services": "services/specs",
    "nodes": "minions",
    "replicationcontrollers": "controllers",
    "ingresses.networking.k8s.io": "ingress",
}
# Groups whose resources are under their bare name; custom resources under group/resource.
_BARE = ("", "apps", "batch", "autoscaling", "policy")


@dataclass(frozen=True)
class Truth:
    """The configuration that is proven, or why none is."""

    candidate: Candidate | None = None
    why: str = ""
    # known keys decrypt everything, but no one configuration does
    mixed: bool = False


def encryption_of(node: Node) -> EncryptionFacts | None:
    """Return the encryption facts of the node's API server, or None if it encrypts nothing or was not inspected."""
    return node.apiserver.encryption if node.apiserver is not None else None


def rules_at(node: Node, cluster: Cluster) -> tuple[Rule, ...]:
    """Return the rules of the node's API server: from the probe or, if that withheld them, from the fetched file."""
    facts, proof = encryption_of(node), cluster.encryption
    if facts is None or facts.rules or facts.problem or proof is None:
        return facts.rules if facts is not None else ()
    return next((c.rules for c in proof.candidates if c.host == node.name and c.current), ())


def meaning(rules: Iterable[Rule]) -> tuple[str, ...]:
    """Describe each rule in one comparable line: resources, order of providers, names and fingerprints of keys."""
    return tuple(f"{' '.join(r.resources)}: {', then '.join(_described(p) for p in r.providers)}" for r in rules)


def _described(provider: Provider) -> str:
    keys = ", ".join(f"{k.name} (sha256 {k.fingerprint[:12]})" for k in provider.keys)
    return f"{provider.kind} {keys or provider.name}".strip()


def covers(rules: Sequence[Rule], opened: Iterable[KeyRecords]) -> bool:
    """Return whether an API server with these rules decrypts all these records. The key's name must match, too."""
    return all(_reads(rules, each) for each in opened)


def _reads(rules: Sequence[Rule], opened: KeyRecords) -> bool:
    """Return whether the rules have the provider and key that these records need."""
    wide = "*" in opened.resource
    fitting = [r for r in rules if wide or any(_includes(name, opened.resource) for name in r.resources)]
    providers = [p for rule in fitting for p in rule.providers if p.kind == opened.provider]
    if opened.provider == "identity":
        # Resources without a rule are stored and read in plain text; what a wildcard covers cannot be determined.
        return wide or not fitting or bool(providers)
    if opened.provider == "kms":
        return any(p.name == opened.key_name for p in providers)
    return any(k.name == opened.key_name and k.fingerprint == opened.fingerprint for p in providers for k in p.keys)


def _includes(name: str, resource: str) -> bool:
    """Return whether a name or wildcard in a rule matches that resource."""
    group = resource.partition(".")[2]
    return name in (resource, "*.*", f"*.{group}")


def prefix_of(cluster: Cluster) -> str:
    """Return the prefix of the API servers' keys in etcd."""
    known = (facts.prefix for master in cluster.masters if (facts := encryption_of(master)) is not None)
    flags = (flag_value(master.apiserver.flags, "etcd-prefix") for master in cluster.masters if master.apiserver)
    return next(filter(None, (*known, *flags)), "/registry")


def ranges(rules: Iterable[Rule], prefix: str) -> dict[str, tuple[str, ...]]:
    """Map each resource in the rules to the prefixes of its keys in etcd. prefix is the value of --etcd-prefix."""
    root = f"/{prefix.strip('/')}/"
    names = dict.fromkeys(name for rule in rules for name in rule.resources)
    wide = next((name for name in names if name.startswith("*")), "")
    if wide:  # all of a group, or everything: what is not encrypted is counted as plain text
        return {wide: (root,)}
    return {name: tuple(f"{root}{place}/" for place in places_of(name)) for name in names}


def places_of(resource: str) -> tuple[str, ...]:
    """Return the paths below etcd's key prefix where the resource may be stored."""
    name, __, group = resource.partition(".")
    if resource in _PLACES:
        return (_PLACES[resource],)
    if group in _BARE:
        return (name,)
    # Of these groups some are built in and some are custom resources.
    return (name, f"{group}/{name}") if group.endswith(".k8s.io") else (f"{group}/{name}",)


def unfinished(proof: EncryptionProof | None) -> bool:
    """Return whether an API server still has the all-keys configuration of an interrupted rewrite."""
    return proof is not None and any(c.union and c.current for c in proof.candidates)


def proven_for(node: Node, cluster: Cluster) -> Truth:
    """Return the configuration that is proven for this master's API server.

    One without a configuration can lose no key, so a single record is proof enough.
    """
    return proven_config(cluster, NEEDED if encryption_of(node) is not None else 1)


def proven_config(cluster: Cluster, needed: int = NEEDED) -> Truth:
    """Return the configuration that the records in etcd prove right, or why none is proven."""
    proof = cluster.encryption
    if proof is None:
        return Truth(why="the records in etcd were not read")
    if proof.why:
        return Truth(why=f"the records in etcd could not be read: {proof.why}")
    if unfinished(proof):
        return Truth(why="an earlier run has not finished rewriting the records in etcd with a single key", mixed=True)
    opened = sum(each.count for each in proof.opened)
    if opened < needed and not (needed < NEEDED and proof.kms):
        return Truth(
            why=f"known keys decrypt {opened} records in etcd, and {needed} are needed to prove a configuration"
        )
    unread = unknown(proof)
    if unread and proof.closed_count:
        return Truth(
            why=f"none of the keys that were read decrypts {proof.closed_count} records, "
            f"and not all keys were read: {unread}"
        )
    good = [c for c in proof.candidates if c.rules and not c.union and covers(c.rules, (*proof.opened, *proof.others))]
    earlier = [c for c in good if not c.current and c.host != BACKUP]
    for group in ([c for c in good if c.current], earlier, [c for c in good if c.host == BACKUP]):
        meanings = {meaning(c.rules): c for c in group}
        if len(meanings) == 1:
            return Truth(group[0])
        if meanings:
            named = ", ".join(f"{c.host}:{c.path}" for c in meanings.values())
            return Truth(
                why=f"the configurations {named} differ, but each decrypts all records: "
                "it is unknown which one is right"
            )
    if unread:
        return Truth(
            why=f"none of the configurations that were read decrypts all records, and not all were read: {unread}"
        )
    return Truth(
        why="records in etcd were encrypted with several keys, and no configuration contains all of them", mixed=True
    )


def why_restart_loses_keys(node: Node, cluster: Cluster) -> str:
    """Return why this kube-apiserver must not be restarted: its file has changed, and only it may still have a key.

    Return "" if nothing would be lost.
    """
    api, facts, proof = node.apiserver, encryption_of(node), cluster.encryption
    if api is None or facts is None or facts.file is None or not api.started or not api.listening:
        return ""
    if facts.file.state == "ok" and (facts.reloads or facts.file.mtime <= api.started + JITTER):
        return ""
    if proof is not None and not proof.why and not proof.closed_count:
        return ""
    closed = (
        f"no known key decrypts {proof.closed_count} records in etcd" if proof is not None and not proof.why else ""
    )
    return (
        f"{facts.file.path} was changed or removed after kube-apiserver on {node.name} started, and "
        f"{closed or 'the records in etcd could not be read'}: only this process may still have their key. "
        f"First save what it decrypts: kubectl --server https://{api.endpoint} get secrets -A -o yaml"
    )


def unknown(proof: EncryptionProof) -> str:
    """Describe the configurations that were not read or not parsed, and may hold an unknown key; or return ""."""
    unparsable = [f"{c.host}: {c.path} cannot be parsed" for c in proof.candidates if c.current and c.problem]
    return "; ".join([*proof.unread, *unparsable])


def holders(proof: EncryptionProof, fingerprint: str) -> tuple[str, ...]:
    """Return HOST:PATH of every configuration that has this key."""
    return tuple(
        f"{c.host}:{c.path}"
        for c in proof.candidates
        if any(k.fingerprint == fingerprint for r in c.rules for p in r.providers for k in p.keys)
    )
