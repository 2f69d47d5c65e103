#!/usr/bin/python
"""Generated from the entry of this kind in plugins/plugin_utils/_repairs: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: runtime_database
short_description: Start containerd with new databases
version_added: 0.1.0
description:
  - Moves everything in the directory of containerd to a subdirectory, because its databases are corrupted, and starts it. Then
    copies the images that the pods of kube-system use from another node. The kubelet creates all pods of the node again; what
    containers had written outside of volumes is lost.
  - Refused while containers of the node are running, because containerd would no longer know them. If no other node of the same
    role has the images, or if containerd has other namespaces than that of Kubernetes, this needs the consent
    C(runtime.database_corrupted).
options:
  allow:
    description:
      - Names of irreversible changes that are allowed.
    type: list
    elements: str
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Start containerd with new databases
  kuberevive.cluster.runtime_database: {}
"""

RETURN = r"""
lines:
  description: The changes, one sentence each.
  returned: success
  type: list
  elements: str
backup:
  description: The directory on the node with the backups of overwritten and moved files.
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
