says: |
  The control plane was replaced, and the worker's own load balancer still lists only the old master, whose address
  nobody has. (Only with the layout kubespray.)
nodes: [w1]
steps:
  - sh: |
      address=$(hostname -i)
      sed -i "s/server m1 .*/server m0 ${address%.*}.14:6443/" /etc/nginx/nginx.conf
      grep -q "server m0" /etc/nginx/nginx.conf && sync
  - power: reboot
