says: |
  A power loss has emptied the key of the CA and cut off sa.key and the certificate of the etcd CA. The components that read them do not
  start again.
nodes: [m2]
steps:
  - power: "off"
  - sh: |
      cd /etc/kubernetes/pki
      truncate -s 0 ca.key
      truncate -s 800 sa.key etcd/ca.crt
  - power: "on"
