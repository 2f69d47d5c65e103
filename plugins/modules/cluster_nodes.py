#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Documentation of the action of the same name; the work is done on the control machine and in sh."""

from __future__ import annotations

DOCUMENTATION = r"""
module: cluster_nodes
short_description: Find the nodes of a cluster, and write an inventory of them
version_added: 1.0.0
description:
  - Evaluates what M(kuberevive.cluster.node_info) has read in this run. The nodes are those that an API server lists,
    or the records of etcd if no API server responds, and the members of etcd.
  - The names of the inspected hosts in the inventory must be their addresses.
options:
  path:
    description:
      - Write an inventory to this file, with the login of this run but without passwords. An existing file is never
        overwritten.
      - If the path ends with C(/) or is a directory, write C(hosts.yml) into that directory, and beside it
        C(ansible.cfg) and C(group_vars) with the settings of the cluster, unless these exist.
      - Without it, only return the nodes that were not inspected yet.
    type: path
attributes:
  check_mode:
    description: Can run in check_mode; it writes no file then.
    support: full
extends_documentation_fragment:
  - kuberevive.cluster.action
"""

EXAMPLES = r"""
- name: Inspect every node
  kuberevive.cluster.node_info:

- name: Find the other nodes
  kuberevive.cluster.cluster_nodes:
  register: found
  run_once: true

- name: Add them to a group for the next play
  ansible.builtin.add_host:
    name: "{{ item }}"
    groups: [discovered]
  loop: "{{ found.new }}"
"""

RETURN = r"""
new:
  description: Addresses of nodes that were not inspected yet.
  returned: without O(path)
  type: list
  elements: str
  sample: [10.0.0.12, 10.0.0.13]
path:
  description: The file that was written.
  returned: with O(path), if it was written
  type: str
  sample: inventory/my.yml
"""
