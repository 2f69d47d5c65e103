# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""See place.yml."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ansible.errors import AnsibleLookupError
from ansible.plugins.lookup import LookupBase

from ..plugin_utils._run.groups import groups_of, hosts_of
from ..plugin_utils._run.settings.host_variables import evaluated, of_the_play, raw_variables
from ..plugin_utils._run.settings.places import PLACES, anchored


class LookupModule(LookupBase):  # type: ignore[misc]  # Ansible has no type information
    """The entry point that Ansible loads."""

    def run(self, terms: list[str], variables: dict[str, Any] | None = None, **kwargs: Any) -> list[Any]:
        """Return the value of each named setting, as the playbooks use it."""
        if wrong := [term for term in terms if term not in PLACES]:
            raise AnsibleLookupError(f"place: a setting is one of {', '.join(PLACES)}, not {wrong[0]!r}")
        return [self._value(name, _source(name, variables or {})) for name in terms]

    def _value(self, name: str, variables: Mapping[str, Any]) -> Any:
        value = evaluated(self._templar, variables, [name]).get(name)
        return "" if value is None else anchored(name, value, variables)


def _source(name: str, variables: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return the variables to read a setting from. Ansible's own localhost is in no inventory, so it asks a node."""
    if variables.get("inventory_dir") or of_the_play(variables, [name]):
        return variables
    first = raw_variables(variables, hosts_of(groups_of(variables))[:1]).values()
    return next((own for own in first if own.get("inventory_dir")), variables)
