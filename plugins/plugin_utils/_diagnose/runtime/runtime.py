"""The state of a container runtime, and the nodes whose configuration it could use. Pure."""

from __future__ import annotations

from ..._inspect.runtime.runtime import RuntimeFacts
from ..._inspect.text.scalars import integer
from ...model import Cluster, Node, facts_of, once
from ..common.named import values_of

__all__ = ["config_donors", "config_problem", "is_masked", "is_off", "is_restorable", "runc_table"]


def is_off(node: Node) -> bool:
    """Return whether the runtime does not run because its unit is masked or disabled."""
    unit = node.host.unit(facts_of(node, RuntimeFacts).unit) if node.host else None
    return unit is not None and unit.active != "active" and (is_masked(node) or unit.enabled == "disabled")


def is_masked(node: Node) -> bool:
    """Return whether somebody masked the runtime's unit."""
    unit = node.host.unit(facts_of(node, RuntimeFacts).unit) if node.host else None
    return unit is not None and unit.masked


def config_donors(node: Node, cluster: Cluster) -> tuple[Node, ...]:
    """Return the other nodes with the same runtime and a sound configuration at the same path, same role first."""
    mine = facts_of(node, RuntimeFacts)
    found = _configured(cluster).get((mine.kind, mine.config.path), []) if mine.config is not None else []
    return tuple(sorted((n for n in found if n.name != node.name), key=lambda other: other.is_master != node.is_master))


def config_problem(node: Node, cluster: Cluster) -> str:
    """Return why the runtime's configuration cannot be used, or "".

    A file also counts as cut off if it is the beginning of another node's file, and ends in the middle of a line.
    """
    mine = facts_of(node, RuntimeFacts)
    own = mine.config.content if mine.config is not None else ""
    if mine.config_problem or not own or own.endswith("\n"):
        return mine.config_problem
    others = _texts(cluster, mine.kind, mine.config.path) if mine.config is not None else ()
    is_cut = any(text.startswith(own) and text[len(own) :].partition("\n")[0].strip() for text in others)
    return "it is cut off in the middle of a line" if is_cut else ""


def is_restorable(node: Node, cluster: Cluster) -> bool:
    """Return whether the runtime's configuration is broken, and another node has one without credentials to copy."""
    donors = (other.runtime for other in config_donors(node, cluster) if other.runtime)
    return bool(config_problem(node, cluster)) and any(not facts.config_secret for facts in donors)


@once
def _configured(cluster: Cluster) -> dict[tuple[str, str], list[Node]]:
    """Group the reachable nodes with a sound configuration by the runtime's kind and the file's path."""
    found: dict[tuple[str, str], list[Node]] = {}
    for node in cluster.nodes:
        facts = node.runtime if node.reachable else None
        if facts is not None and facts.config is not None and facts.config.usable and not facts.config_problem:
            found.setdefault((facts.kind, facts.config.path), []).append(node)
    return found


@once
def _texts(cluster: Cluster, kind: str, path: str) -> frozenset[str]:
    """Return the distinct texts of the sound configurations for this runtime and path."""
    return frozenset(
        n.runtime.config.content for n in _configured(cluster).get((kind, path), ()) if n.runtime and n.runtime.config
    )


def runc_table(text: str) -> str:
    """Return the name of runc's table in a configuration of containerd, which depends on the version of its format."""
    is_new = any((integer(each) or 0) >= 3 for each in values_of(text, "version")[:1])
    plugin = "'io.containerd.cri.v1.runtime'" if is_new else '"io.containerd.grpc.v1.cri"'
    return f"plugins.{plugin}.containerd.runtimes.runc"
