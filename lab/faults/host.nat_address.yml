says: |
  All machines have a NAT interface with the address 10.0.2.15, as under Vagrant. The worker's kubelet has no --node-ip, and reports that
  address. The node is Ready, and kubectl logs fails.
nodes: [m1, w1]
steps:
  - sh: |
      ip link add enp0s3 type veth peer name nat
      ip address add 10.0.2.15/24 dev enp0s3
      ip link set nat up
      ip link set enp0s3 up
  - sh: |
      [ "$1" = w1 ] || exit 0
      own=$(hostname -i)
      ip route add 10.96.0.0/12 via "${own%.*}.1"
      ip route replace default via 10.0.2.2
      hosts=$(sed "s/^$own\([[:space:]]\)/127.0.1.1\1/" /etc/hosts)
      echo "$hosts" >/etc/hosts
      sed -i 's/ *--node-ip=[0-9.]*//' /var/lib/kubelet/kubeadm-flags.env
      systemctl restart kubelet
      node="kubectl --kubeconfig /etc/kubernetes/kubelet.conf get node w1 -o wide"
      timeout 90 sh -c "until $node | grep -q ' Ready .* 10.0.2.15 '; do sleep 2; done"
