# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation that every repair action shares."""

from __future__ import annotations

__all__ = ["ModuleDocFragment"]


class ModuleDocFragment:
    """Options, attributes and notes of the repair actions."""

    DOCUMENTATION = r"""
options:
  step:
    description:
      - Internal. A step that M(kuberevive.cluster.judge) planned for this host, with C(kind), C(host), C(title),
        C(codes) and C(args).
      - Without it, the module inspects this host and every control plane node, and runs its repair if needed.
        What cannot be done safely is refused, and the task fails with the reason.
      - Either way, the node is inspected again before anything is changed.
    type: dict
attributes:
  check_mode:
    description: Can run in check_mode and report what would be changed without changing it.
    support: full
    details: The step's effect is recorded, so that the rest of the run is evaluated as if it had been applied.
  diff_mode:
    description: Will return details on what has changed (or possibly needs changing in check_mode), when in diff mode.
    support: full
    details: It shows each file that the step changes, without secrets. Certificates, keys, programs and data are only
      named. Objects of the API are not shown.
  platform:
    description: Target systems it works on.
    support: full
    platforms: posix
notes:
  - Needs no Python, no temporary file and no free disk space on the node.
  - A lost connection is an ordinary failure, not C(unreachable), so that a C(rescue) sees it.
author:
  - The Kuberevive engineers (@kuberevive)
"""
