---
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
DOCUMENTATION:
  name: place
  short_description: A setting that names a place on the control machine, as the playbooks use it
  version_added: 2.0.0
  author: The Kuberevive engineers (@kuberevive)
  description:
    - A relative path from the inventory, its C(group_vars) or its C(host_vars) starts from the directory of the inventory,
      and is returned as an absolute path. Any other value is returned as it is.
    - A play on localhost gets the setting of the first node of the cluster.
  options:
    _terms:
      description: The names of the settings.
      type: list
      elements: str
      required: true
      choices: [kuberevive_report_dir, kuberevive_backup, kuberevive_backup_recipients, kuberevive_backup_key, kuberevive_kubeconfig]

EXAMPLES: |
  - name: Show where the reports are
    ansible.builtin.debug:
      msg: "{{ lookup('kuberevive.cluster.place', 'kuberevive_report_dir') }}"

RETURN:
  _list:
    description: The value of each setting, or an empty text if it is not set.
    type: list
    elements: raw
