# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""See typed.yml."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils._run.variables import READERS


def typed(value: object, kind: str = "list") -> Any:
    """Convert a value as people type it ("yes", "a,b") to the given kind, in the same way as the plugins do."""
    if kind not in READERS:
        raise AnsibleFilterError(f"typed: the kind must be one of {', '.join(READERS)}, not {kind!r}")
    try:
        return READERS[kind](value)
    except ValueError as error:
        raise AnsibleFilterError(f"typed: {value!r} is not valid: {error}") from None


class FilterModule:
    """The entry point that Ansible loads."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Map the filter's name to its function."""
        return {"typed": typed}
