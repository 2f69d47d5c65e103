says: Somebody has moved admin.conf to another machine instead of copying it.
nodes: [m3]
steps:
  - sh: rm /etc/kubernetes/admin.conf
