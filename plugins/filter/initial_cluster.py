# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the value of etcd's flag --initial-cluster."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils._inspect.text.flags import initial_members

_SCHEMES = ("https://", "http://", "unix://", "unixs://")


def initial_cluster(value: Any) -> list[dict[str, str]]:
    """Return the name and peer URL of each entry, in order. A member has one entry for each of its URLs."""
    members = []
    for number, (name, url) in enumerate(initial_members(str(value).split(",")), 1):
        if not name or not url.startswith(_SCHEMES):
            raise AnsibleFilterError(
                f"entry {number} of the value of --initial-cluster is not NAME=URL: give it as in"
                " m1=https://10.0.0.1:2380"
            )
        members.append({"name": name, "peer_url": url})
    return members


class FilterModule:
    """The entry point that Ansible loads."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Map the filter's name to its function."""
        return {"initial_cluster": initial_cluster}
