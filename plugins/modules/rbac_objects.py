#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rbac_objects
short_description: Recreate missing objects of kubeadm
version_added: 0.1.0
description:
  - Recreates the missing roles, bindings and ConfigMaps that kubeadm creates in a new cluster of the same version.
    C(cluster-info) is created from admin.conf and the CA of this node, the ConfigMap of the kubelet from its kubelet
    configuration. The role and binding of CoreDNS are only recreated while it runs with its service account, and no
    other binding gives that account rights. Existing objects are not changed.
  - Uses the first kubeconfig of the node with full rights, else a certificate of the group system:masters that is only
    kept in memory.
  - C(rollback.yml) undoes this repair only if C(kuberevive_undo) names it, because nodes could not join, or kubelets
    could not renew their certificates.
options:
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
    type: list
    version_added: 1.0.0
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Recreate missing objects of kubeadm
  kuberevive.cluster.rbac_objects:
  register: repair

- name: Show what was changed, and where the earlier files are
  ansible.builtin.debug:
    msg:
      changes: "{{ repair.lines }}"
      saved_in: "{{ repair.backup | default('') }}"
  when: repair is changed

- name: Only check whether the node needs this repair
  kuberevive.cluster.rbac_objects:
  check_mode: true
  register: preview

- name: Fail with the findings if it does
  ansible.builtin.fail:
    msg: "{{ preview.findings | map(attribute='summary') | join('; ') }}"
  when: preview.findings | length > 0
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
