says: |
  A forgotten job still calls the API server with a token that is no longer valid.
nodes: [m1]
steps:
  - sh: |
      curl -s --noproxy '*' --cacert /etc/kubernetes/pki/ca.crt --resolve kubernetes:6443:127.0.0.1 \
        -H 'Authorization: Bearer outdated' https://kubernetes:6443/api | grep Unauthorized
