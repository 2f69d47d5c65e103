says: |
  The operator of the only control plane node moved its keys and kubeconfigs to /root/k8s-old, let kubeadm make all of them anew, and
  rebooted. The workers and all tokens belong to the old ones.
nodes: [m1]
steps:
  - sh: |
      cd /etc/kubernetes
      server=$(sed -n 's|.*server: https://||p' admin.conf)
      mkdir -m 700 /root/k8s-old
      mv pki ./*.conf /root/k8s-old/
      same="--kubernetes-version $(kubeadm version -o short) --apiserver-advertise-address $2 --control-plane-endpoint $server"
      kubeadm init phase certs all $same --apiserver-cert-extra-sans "${2%.*}.10,localhost,127.0.0.1" >/dev/null
      kubeadm init phase kubeconfig all $same >/dev/null
      sync
  - power: reboot
