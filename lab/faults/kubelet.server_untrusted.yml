says: |
  The kubeconfig of a kubelet has the wrong CA. The kubelet is healthy and can connect to the API server, but does not trust it.
nodes: [w1]
steps:
  - sh: |
      other=$(openssl req -x509 -newkey ed25519 -nodes -keyout /dev/null -subj /CN=other 2>/dev/null | base64 -w 0)
      sed -i "s|certificate-authority-data: .*|certificate-authority-data: $other|" /etc/kubernetes/kubelet.conf
      systemctl restart kubelet
