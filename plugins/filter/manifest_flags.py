# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Reads the command line in a static pod's manifest."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ansible.errors import AnsibleFilterError

from ..plugin_utils._inspect.text.flags import flag_values, flags_of
from ..plugin_utils._inspect.text.manifests import ManifestUnreadable, command_line, pod_of


def manifest_flags(manifest: Any, container: str = "") -> dict[str, str]:
    """Map each flag of the container, without dashes, to its effective value."""
    try:
        containers = pod_of(str(manifest))["spec"]["containers"]
    except ManifestUnreadable:  # hide the reason, which may quote a line of the manifest
        raise AnsibleFilterError(
            "what was given is not the manifest of a Pod with containers: give the text of a file such as"
            " /etc/kubernetes/manifests/etcd.yaml"
        ) from None
    meant = [c for c in containers if container in ("", c.get("name"))]
    if len(meant) != 1:
        names = ", ".join(str(c.get("name")) for c in containers)
        raise AnsibleFilterError(f"which container of the manifest is meant is not clear: name one of {names}")
    try:
        flags = flags_of(command_line(meant[0]))
    except ManifestUnreadable as error:
        raise AnsibleFilterError(f"the flags of container {meant[0].get('name')} cannot be read: {error}") from None
    return flag_values(flag if "=" in flag else f"{flag}=true" for flag in flags)


class FilterModule:
    """The entry point that Ansible loads."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Map the filter's name to its function."""
        return {"manifest_flags": manifest_flags}
