---
DOCUMENTATION:
  name: manifest_flags
  author: The Kuberevive engineers (@kuberevive)
  short_description: Read the flags in a static pod's manifest
  version_added: 1.0.0
  description:
    - Parses the command line like the program in the container, with values after C(=) or as separate arguments.
    - If a flag is given more than once, Kubernetes components use the last value. For flags that take a list, such as
      C(--etcd-servers) or C(--feature-gates), they use all values; the filter joins these with commas.
  positional: container
  options:
    _input:
      description:
        - Text of the manifest, YAML or JSON.
        - Decode the result of M(ansible.builtin.slurp) with P(ansible.builtin.b64decode#filter) first.
      type: str
      required: true
    container:
      description: Name of the container; required if the pod has more than one.
      type: str
      default: ''

EXAMPLES: |
  - name: Read the API server's manifest on each control plane node
    ansible.builtin.slurp:
      src: /etc/kubernetes/manifests/kube-apiserver.yaml
    register: manifest

  - name: Show its etcd endpoints
    ansible.builtin.debug:
      msg: "{{ (manifest.content | b64decode | kuberevive.cluster.manifest_flags(container='kube-apiserver'))['etcd-servers'] }}"

RETURN:
  _value:
    description: The value of each flag, by its name without the leading dashes; V(true) for a flag without a value.
    type: dict
    sample:
      etcd-servers: https://127.0.0.1:2379
      secure-port: '6443'
