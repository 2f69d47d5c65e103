#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: service_start
short_description: Enable and start disabled services
version_added: 0.1.0
description:
  - Enables the disabled units of Kubernetes, resets their start limits, and starts the container runtime.
  - With the consent C(repair.apply=service_start), it also starts the site's services that the cluster needs. These are
    a failed time service, the load balancer of the API servers (only if its address does not answer), and
    systemd-resolved (only if the kubelet needs its file).
  - The kubelet is only enabled. It is started later in a run, once its requirements are repaired. It stays disabled
    while a reboot would let it start an etcd member that has lost its data.
  - Control plane components that are systemd units are enabled and started without waiting for them, except if etcd
    would start without its data.
  - A stopped kubelet or runtime of a cordoned node needs the consent C(node.end_maintenance). Masked units are not
    changed.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because its services would not start after
    the next boot.
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Enable and start disabled services
  kuberevive.cluster.service_start:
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
