"""What fails on a node and in which words, and the form in which the kernel explains such a failure. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass

from ..._inspect.excerpt import excerpt
from ..._inspect.host.host import HostFacts
from ..._inspect.host.kernel import KernelFacts
from ...model import Cluster, Node, Severity, facts_of
from ..common.failure_rules import cleaned, search
from ..edits.components import RUNTIME, broken, failed_component
from ..workloads.pods import faltering, obstacles

__all__ = ["LATELY", "PODS", "ErrorLine", "Symptoms", "Testimony", "component_of", "logged", "quoted", "symptoms_of"]

PODS = "pods"
LATELY = 600  # seconds; the kubelet's longest back-off fits twice
_PROGRAMS = {"kube-controller": "kube-controller-manager", **dict.fromkeys(("containerd", "dockerd", "crio"), RUNTIME)}


@dataclass(frozen=True)
class ErrorLine:
    """A line in the log of something that fails."""

    # A component, or PODS.
    of: str
    text: str


@dataclass(frozen=True)
class Symptoms:
    """All that fails on a node. An application's own failure is not among them."""

    node: Node
    # The components that do not work.
    down: tuple[str, ...]
    error_lines: tuple[ErrorLine, ...]

    @property
    def host(self) -> HostFacts:
        """Return the facts of the machine."""
        return facts_of(self.node, HostFacts)

    @property
    def kernel(self) -> KernelFacts:
        """Return the facts of its kernel."""
        return self.host.kernel

    def saying(self, *rows: str) -> dict[str, str]:
        """Map each failing party whose log has one of these rows of the table to its last such message."""
        return {
            error_line.of: cleaned(error_line.text) for error_line in self.error_lines if search(error_line.text, *rows)
        }


@dataclass(frozen=True)
class Testimony:
    """A cause that the kernel shows, with what it explains and what removes it."""

    code: str
    severity: Severity
    summary: str
    evidence: tuple[str, ...]
    # What is shown to fail because of it: components, PODS, or the code of a finding.
    victims: frozenset[str] = frozenset()
    # It also explains the failures of its node that have no other cause.
    is_general: bool = False
    # The sysctls, or the properties of `unit`, with the values that remove it.
    settings: tuple[tuple[str, int], ...] = ()
    unit: str = ""
    # The kernel modules that are lacking.
    modules: tuple[str, ...] = ()
    # Without a repair: what the operator can do, and a command to begin with.
    advice: tuple[str, str] = ("", "")


def symptoms_of(cluster: Cluster, node: Node) -> Symptoms:
    """Collect the failures of a node."""
    down = broken(cluster, node)
    return Symptoms(node, down, (*_of_components(cluster, node, down), *_of_pods(cluster, node)))


def _of_components(cluster: Cluster, node: Node, down: Sequence[str]) -> Iterator[ErrorLine]:
    """Yield the last words of the components that something still tries to start."""
    for name in down:
        seen = failed_component(cluster, node, name)
        if seen is not None and not seen.is_stopped:
            runs = (run for run in reversed(seen.ending.runs) if not run.ended or seen.ending.now - run.ended < LATELY)
            yield from (ErrorLine(name, line) for line in (*(w for run in runs for w in run.words), *seen.log))
            if seen.is_pod and not seen.has_process and node.kubelet is not None:
                yield from (ErrorLine(name, line) for line in node.kubelet.needs.errors if name in line)


def _of_pods(cluster: Cluster, node: Node) -> Iterator[ErrorLine]:
    """Yield the errors that keep the node's pods from starting, and the last words of its failing add-ons."""
    if node.kubelet is None:
        return
    yield from (ErrorLine(PODS, error.said) for obstacle in obstacles(node, cluster) for error in obstacle.errors)
    failing = {pod.name for pod in faltering(node)}
    for run in reversed(node.addons.words if node.addons else ()):
        yield from (ErrorLine(PODS, line.text) for line in run.lines if run.pod in failing)


def component_of(program: str) -> str:
    """Return the component whose process the kernel calls by this name, which it cuts to 15 characters."""
    return _PROGRAMS.get(program, program)


def logged(kernel: KernelFacts, row: str, within: int = LATELY) -> list[str]:
    """Return the recent lines of the kernel that have this row of the table, the newest last."""
    return [line.text for line in kernel.log if line.age <= within and search(line.text, row)]


def quoted(lines: Sequence[str], said: Iterable[tuple[str, str]] = ()) -> tuple[str, ...]:
    """Return the evidence of the kernel's last line, and of the messages of those that fail."""
    return (*(f"kernel: {excerpt(line, 300)}" for line in lines[-1:]), *(f"{who}: {text}" for who, text in said))
