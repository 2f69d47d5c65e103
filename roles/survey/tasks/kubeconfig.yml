---
- name: Validate the variables
  kuberevive.cluster.preflight:
    variables_only: true
  run_once: true
- name: Inspect the control plane nodes
  kuberevive.cluster.node_info:
    sections: [pki, apiserver]

- name: Write the kubeconfig
  kuberevive.cluster.kubeconfig_fetch:
    path: "{{ lookup('kuberevive.cluster.place', 'kuberevive_kubeconfig') }}"
  run_once: true
