#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: clock_set
short_description: Set the clock of a node, and its hardware clock, to the time of the control machine
version_added: 1.3.0
description:
  - "Needs the consent C(host.clock_set); the prompt shows both times. Refused in a container, whose clock belongs to
    its host, and unless a witness confirms the control machine's clock: a node that is not the control machine itself,
    or the control machine's time service (Linux). Without one, or against a majority of the clocks or a node that is
    synchronized, a time server must confirm it that chrony, ntpd or systemd-timesyncd of a node is configured to use."
  - The hardware clock needs C(hwclock), which Debian and Ubuntu have in the package util-linux-extra.
  - With a dead battery, the clock is wrong again after the next power cut, unless a time server answers.
  - "C(rollback.yml) never undoes this repair: the clock would be wrong again."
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
- name: Set the clock of a node, and its hardware clock, to the time of the control machine
  kuberevive.cluster.clock_set:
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
