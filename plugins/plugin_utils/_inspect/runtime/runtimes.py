"""In what the container runtimes differ. How each one is driven is in _sh/runtime/."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["RUNTIMES", "Abilities", "abilities"]


@dataclass(frozen=True)
class Abilities:
    """The defaults are those of a runtime that is not known."""

    title: str = "the container runtime"
    program: str = ""  # of its daemon
    handles_images: bool = False  # they can be exported and imported
    keeps_containers: bool = True  # they outlive its restart without a setting
    takes_empty_config: bool = True  # it starts with an empty configuration file, and uses its defaults
    tells_cni_paths: bool = False  # its one configuration file shows whether network plugins are in their usual places


RUNTIMES = {
    "containerd": Abilities("containerd", "containerd", handles_images=True, tells_cni_paths=True),
    "crio": Abilities("CRI-O", "crio", handles_images=True),
    "docker": Abilities(
        "Docker", "dockerd", handles_images=True, keeps_containers=False, takes_empty_config=False, tells_cni_paths=True
    ),
}


def abilities(kind: str) -> Abilities:
    """Of that RuntimeFacts.kind."""
    return RUNTIMES.get(kind, Abilities())
