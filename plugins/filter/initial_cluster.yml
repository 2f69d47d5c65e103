---
DOCUMENTATION:
  name: initial_cluster
  author: The Kuberevive engineers (@kuberevive)
  short_description: List the members that etcd was started with
  version_added: 1.0.0
  description:
    - Reads the value of etcd's flag C(--initial-cluster).
    - The flag lists the members that were known when this member first started. The current members are only known to etcd.
  options:
    _input:
      description: The value, a comma-separated list of C(NAME=URL).
      type: str
      required: true

EXAMPLES: |
  - name: Read etcd's manifest on each control plane node
    ansible.builtin.slurp:
      src: /etc/kubernetes/manifests/etcd.yaml
    register: manifest

  - name: Show the peer URLs that it was started with
    ansible.builtin.debug:
      msg: "{{ flags['initial-cluster'] | kuberevive.cluster.initial_cluster | map(attribute='peer_url') }}"
    vars:
      flags: "{{ manifest.content | b64decode | kuberevive.cluster.manifest_flags }}"

RETURN:
  _value:
    description: One entry for each URL, in order. A member with several peer URLs has several entries.
    type: list
    elements: dict
    contains:
      name:
        description: Name of the member.
        type: str
      peer_url:
        description: URL that other members use to reach it.
        type: str
    sample:
      - name: m1
        peer_url: https://10.0.0.1:2380
      - name: m2
        peer_url: https://10.0.0.2:2380
