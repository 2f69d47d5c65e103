says: All machines have other IP addresses. No member of etcd starts, and each would call the others at addresses that nobody has.
nodes: [m1, m2, m3, w1]
steps:
  - sh: |
      net=${2%.*}
      ip address del "$2/24" dev eth0
      ip address add "$net.$((${2##*.} + 100))/24" dev eth0
      ip route replace default via "$net.1"
      sed -i 's/[.]\([0-9]*\)$/.1\1/' /etc/pod-routes
      /usr/local/sbin/pod-routes
      pkill -x etcd || :
      pkill -x kube-apiserver || :
      systemctl try-restart kubelet 2>/dev/null || :
