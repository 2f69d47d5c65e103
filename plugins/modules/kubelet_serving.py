#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: kubelet_serving
short_description: Let a kubelet create a new self-signed serving certificate
version_added: 0.1.0
description:
  - The kubelet creates this certificate at its first start, valid for one year, and does not renew it while the file
    exists.
  - Saves C(kubelet.crt) and C(kubelet.key), stops the kubelet, moves the files away and starts it again. Then verifies
    with a TLS handshake that the kubelet serves the new certificate and that it is valid long enough. Otherwise, the
    old files are restored and the kubelet is restarted.
  - If the kubelet is not running, the files are only moved away; M(kuberevive.cluster.kubelet_start) starts it.
  - Needs the consent C(node.restart_kubelet) if the restart may end a running pod.
  - "C(rollback.yml) never undoes this repair: the earlier certificate was not valid."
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
- name: Let a kubelet create a new self-signed serving certificate
  kuberevive.cluster.kubelet_serving:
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
