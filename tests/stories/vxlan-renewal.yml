says: OpenSSL 3.5 renews the certificates of modern nodes while a client works. The aggregated API accepts the new ones.
like: kubespray-renewal
profile: modern
layout: vxlan
user: ops
prove:
  - {at: m1, sh: 'timeout 120 sh -c "until kubectl --kubeconfig $ADMIN top node w1; do sleep 2; done"'}
