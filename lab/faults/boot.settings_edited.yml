---
says: |
  Edits on a control plane node that nothing has read yet: the kubelet's configuration has a wrong value and an unknown feature gate, and
  containerd's another sandbox image. The key of kube-apiserver's client certificate for the kubelets is empty. The scheduler's
  kubeconfig has a wrong port, and a rule of tmpfiles.d deletes the CNI file.
nodes: [m1]
steps:
  - sh: |
      printf 'maxPods: many\nfeatureGates:\n  CSIMigration: true\n' >>/var/lib/kubelet/config.yaml
      sed -i 's/pause:[0-9.]*/pause:9.9/' /etc/containerd/config.toml
      : >/etc/kubernetes/pki/apiserver-kubelet-client.key
      sed -i '/server:/s/:6443/:8443/' /etc/kubernetes/scheduler.conf
      echo 'r! /etc/cni/net.d/*.conflist' >/etc/tmpfiles.d/clean.conf
      sync
