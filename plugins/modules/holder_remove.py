#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: holder_remove
short_description: Remove what holds a port, lock or path that a component needs
version_added: 2.1.0
description:
  - With the consent C(host.remove_leftover), it removes a leftover that nobody owns. It ends a process of the same
    component that neither a unit nor the kubelet's runtime runs. It moves an empty directory, an empty file, a dangling
    link, or a socket or pid file without its process to the run directory. It renames a container of Docker that does
    not run, and takes an address that no pod uses off a bridge of the pod network.
  - With the consent C(host.stop_unit=UNIT), it stops and disables another unit that listens on a standard port of
    Kubernetes, unless that unit may have data that is in use.
  - The change is taken back unless the component gets past its error. An ended process cannot be brought back.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because the holder would be in the way of
    the component again, at its next start at the latest.
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Remove what holds a port, lock or path that a component needs
  kuberevive.cluster.holder_remove:
"""

RETURN = r"""
lines:
  description: The changes, one sentence each.
  returned: success
  type: list
  elements: str
backup:
  description: The directory on the node with the saved copies of overwritten and moved files.
  returned: if there are any
  type: str
  sample: /var/lib/kuberevive/20261120T233000Z-1f2e3d4c
findings:
  description: The findings that this module repairs, each with C(code), C(severity) and C(summary).
  returned: if O(step) is not set
  type: list
  elements: dict
kuberevive:
  description: The step's entry in the report, with kind, host, title, codes, state, lines, backup and msg.
  returned: if there was something to do
  type: dict
"""
