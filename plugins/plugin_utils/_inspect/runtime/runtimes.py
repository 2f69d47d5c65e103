"""The differences between container runtimes. The commands for each runtime are in _sh/runtime/."""

from __future__ import annotations

from dataclasses import dataclass

__all__ = ["RUNTIMES", "Abilities", "abilities"]


@dataclass(frozen=True)
class Abilities:
    """What a container runtime can do. The defaults describe an unknown runtime."""

    title: str = "the container runtime"
    # the daemon's process name
    program: str = ""
    # images can be exported and imported
    handles_images: bool = False
    # containers outlive a restart of the runtime by default
    keeps_containers: bool = True
    # the runtime starts with an empty configuration file, and uses its defaults
    takes_empty_config: bool = True
    # the one configuration file shows whether network plugins are in their usual places
    tells_cni_paths: bool = False


RUNTIMES = {
    "containerd": Abilities("containerd", "containerd", handles_images=True, tells_cni_paths=True),
    "crio": Abilities("CRI-O", "crio", handles_images=True),
    "docker": Abilities(
        "Docker", "dockerd", handles_images=True, keeps_containers=False, takes_empty_config=False, tells_cni_paths=True
    ),
}


def abilities(kind: str) -> Abilities:
    """Return the abilities of the runtime with this RuntimeFacts.kind."""
    return RUNTIMES.get(kind, Abilities())
