---
says: |
  An AppArmor profile for runc allows neither mounts nor capabilities, and the pod of kube-proxy is replaced. Needs a virtual machine.
nodes: [w1]
steps:
  - sh: |
      printf 'profile runc %s flags=(attach_disconnected) {\n  file,\n  network,\n  signal,\n  unix,\n  ptrace,\n}\n' \
          "$(readlink -f "$(command -v runc)")" >/etc/apparmor.d/runc
      apparmor_parser -r /etc/apparmor.d/runc
  - at: peer
    sh: |
      kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system delete pod -l k8s-app=kube-proxy \
          --field-selector "spec.nodeName=$1" --wait=false
