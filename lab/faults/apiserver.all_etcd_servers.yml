says: |
  No fault: kube-apiserver uses the etcd members of all three control plane nodes, as Kubespray sets it up.
nodes: [m1]
steps:
  - sh: |
      cd /etc/kubernetes/manifests
      all=$(for n in 11 12 13; do echo "https://${2%.*}.$n:2379"; done | paste -sd,)
      sed "s#--etcd-servers=.*#--etcd-servers=$all#" kube-apiserver.yaml >../all.yaml
      chmod 600 ../all.yaml
      mv ../all.yaml kube-apiserver.yaml
      for _ in $(seq 200); do
          grep -zqx -e "--etcd-servers=$all" /proc/"$(pgrep -nx kube-apiserver || echo self)"/cmdline &&
              kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$2:6443" get --raw /readyz 2>/dev/null && exit 0
          sleep 1
      done
      exit 1
