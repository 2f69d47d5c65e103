#!/usr/bin/python
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
"""Generated from the entry of this kind in plugins/plugin_utils/_repair: change it there, then `make generated`."""

from __future__ import annotations

DOCUMENTATION = r"""
module: certs_renew
short_description: Renew and verify the certificates of a control plane node
version_added: 0.1.0
description:
  - Renews the control plane certificates and kubeconfigs of one node with its own kubeadm. If kubeadm cannot renew a
    file (other directories, no kubeadm, an empty kubeconfig, a key that does not match), openssl signs a new
    certificate with the CA key.
  - Needs neither the API server nor etcd. Refused if the clocks of the node and the control machine differ by more than
    30 seconds.
  - All files are saved on the node before they are overwritten. Afterwards, each certificate must match its key, be
    signed by its CA, be valid long enough and have all its previous alternative names. Otherwise, all old files are
    restored.
  - If no certificate is expired or damaged yet, the cluster keeps working during the renewal. Before any change, all
    reachable API servers must be ready and all etcd voters must answer a linearizable read. Afterwards, the new
    certificates must be served within 100 seconds, and all components must be healthy again. Otherwise, the old files
    are restored, and no other control plane node is changed in this run.
  - For etcd on machines of its own, the key of the CA may be on one host only. The others send it their requests; no
    key is copied.
  - A certificate keeps its subject, names and usages, and gets a new key. It is valid for a year, or for as long as it
    was before if that is longer, but not beyond its CA. Names and addresses that clients use and that a serving
    certificate lacks are added. Refused if the CA has expired or is missing.
  - A certificate that another CA signed is only replaced, and names are only added, if all other control plane nodes
    and kubelets trust the CA of this node.
  - C(rollback.yml) undoes this repair.
options:
  within:
    description:
      - Renews certificates that expire within this time, such as V(60d).
      - Takes the place of the variable C(kuberevive_renew_within).
    type: str
    version_added: 1.0.0
  all:
    description:
      - Also renews all other certificates, once per run.
      - Takes the place of the variable C(kuberevive_renew_all).
    type: bool
    version_added: 1.0.0
  certificates:
    description:
      - Renews only these certificates, if they are due or O(all) is set. Write the names of C(kubeadm certs
        check-expiration), such as V(apiserver), V(etcd-peer) or V(admin.conf), or the paths of their files.
      - Takes the place of the variable C(kuberevive_renew_certificates).
    type: list
    version_added: 2.1.0
    elements: str
  allow:
    description:
      - Names of the consents that you give. The manual lists them in docs/consents.md.
      - Takes the place of the variable C(kuberevive_allow).
    type: list
    version_added: 1.0.0
    elements: str
seealso:
  - module: kuberevive.cluster.component_restart
    description: Restarts an API server that still uses its old certificates.
  - module: kuberevive.cluster.controller_restart
    description: Restarts the controllers, which only read their kubeconfigs when they start.
  - module: kuberevive.cluster.kubeconfig_refresh
    description: Updates the copies of admin.conf in home directories.
  - module: kuberevive.cluster.kubelet_credential
    description: Renews the client certificate of a kubelet.
  - module: kuberevive.cluster.ca_renew
    description: Renews the certificate of a CA.
extends_documentation_fragment:
  - kuberevive.cluster.step
"""

EXAMPLES = r"""
- name: Renew the certificates of the control plane that expire within 90 days
  kuberevive.cluster.certs_renew:
    within: 90d

- name: Restart the controllers, which have read their kubeconfigs at their start
  kuberevive.cluster.controller_restart:

- name: Renew the API server's certificate and admin.conf now, and no other
  kuberevive.cluster.certs_renew:
    certificates: [apiserver, admin.conf]
    all: true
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
