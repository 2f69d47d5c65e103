says: |
  DHCP gave a control plane node another IP address at boot. etcd and the API server do not start again, because nothing has the address
  at which they are told to listen.
nodes: [m3]
steps:
  - sh: |
      net=${2%.*}
      ip address del "$2/24" dev eth0
      ip address add "$net.$((${2##*.} + 100))/24" dev eth0
      ip route replace default via "$net.1"
      /usr/local/sbin/pod-routes
      pkill -x etcd || :
      pkill -x kube-apiserver || :
      systemctl restart kubelet
  # As the agents of a network plugin would, the other nodes route its pods to the new address.
  - nodes: [m1, m2, w1]
    sh: sed -i 's/[.]13$/.113/' /etc/pod-routes && /usr/local/sbin/pod-routes
