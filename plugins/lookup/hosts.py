# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""See hosts.yml."""

from __future__ import annotations

from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._run.groups import ROLES, groups_of, hosts_of


class LookupModule(LookupBase):  # type: ignore[misc]  # Ansible has no type information
    """The entry point that Ansible loads."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[str]:
        """Return the hosts that have one of the given roles, or any role if none is given."""
        if wrong := [term for term in terms if term not in ROLES]:
            raise AnsibleLookupError(f"hosts: a role is one of {', '.join(ROLES)}, not {wrong[0]!r}")
        groups = groups_of(variables or {})
        return hosts_of({role: hosts for role, hosts in groups.items() if role in (terms or ROLES)})
