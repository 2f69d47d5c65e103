# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation shared by the actions that are not repairs."""

from __future__ import annotations

__all__ = ["ModuleDocFragment"]


class ModuleDocFragment:
    """The attributes and the author of these actions."""

    DOCUMENTATION = r"""
attributes:
  diff_mode:
    description: Will return details on what has changed (or possibly needs changing in check_mode), when in diff mode.
    support: none
  platform:
    description: Target systems it works on.
    support: full
    platforms: posix
author:
  - The Kuberevive engineers (@kuberevive)
"""
