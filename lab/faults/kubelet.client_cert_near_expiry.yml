says: |
  rotateCertificates was turned off when the node was installed, and the client certificate of its kubelet expires in twenty days.
nodes: [w1]
steps:
  - expire: [/var/lib/kubelet/pki/kubelet-client-current.pem]
    left: 20
  - sh: |
      sed -i 's/^rotateCertificates: true/rotateCertificates: false/' /var/lib/kubelet/config.yaml
      sync
      systemctl restart kubelet
