says: |
  A flag that was added by hand names a token file that is on the host, but in no volume of the API server's pod.
nodes: [m1]
steps:
  - sh: |
      umask 077
      echo "$(openssl rand -hex 16),reporting,2001" >/etc/kubernetes/tokens.csv
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
      sed 's|^    - kube-apiserver$|&\n    - --token-auth-file=/etc/kubernetes/tokens.csv|' $manifest >/root/edited.yaml
      mv /root/edited.yaml $manifest
      grep -q token-auth-file $manifest
