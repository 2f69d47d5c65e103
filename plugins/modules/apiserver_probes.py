#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: apiserver_probes
short_description: Repair the kubelet's probes of a hardened kube-apiserver
version_added: 0.1.0
description:
  - Since 1.32, an AuthenticationConfiguration allows anonymous requests for C(/livez), C(/readyz) and C(/healthz) only.
    It is mounted and set with C(--authentication-config), and C(--anonymous-auth) is removed, because both flags cannot
    be combined. An existing AuthenticationConfiguration is extended. This needs the consent
    C(repair.apply=apiserver_probes).
  - In older versions, the probes are changed to C(tcpSocket). They no longer detect an API server that hangs, but a
    probe without credentials cannot do more there. kubeadm's configuration has no probes, so a patch for C(kubeadm
    --patches) is written next to the manifests.
  - With C(kuberevive_anonymous_auth=true), all anonymous requests are allowed again instead (subject to RBAC).
  - Probes that use the wrong port or scheme are changed to the HTTPS port that kube-apiserver listens on.
  - The manifest is written outside the directory that the kubelet watches, and then renamed. If the new kube-apiserver
    is not ready within 180 seconds, the old manifest is restored.
  - The ClusterConfiguration in C(kubeadm-config) is changed in the same way, so that the next upgrade keeps the repair.
  - "C(rollback.yml) never undoes this repair: the kubelet would stop a healthy API server again."
options:
  anonymous_auth:
    description:
      - Allows all anonymous requests again, not only health requests.
      - Takes the place of the variable C(kuberevive_anonymous_auth).
    type: bool
    version_added: 1.0.0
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
- name: Repair the kubelet's probes of a hardened kube-apiserver
  kuberevive.cluster.apiserver_probes:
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
