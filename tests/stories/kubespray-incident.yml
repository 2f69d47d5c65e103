says: The power loss of compound-current on the layout of Kubespray, with its groups. Its files keep their names, owners and lifetimes.
like: compound-current
profile: v1.31
layout: kubespray
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff", kubelet.bootstrap_kubeconfig_missing, kubelet.down,
          etcd.start_unsafe, etcd.member_unreachable]
leaves: {} # Kubespray masks swap.target, so no boot uses the line in fstab
prove:
  - at: m2
    sh: |
      set -e
      cd /etc/ssl/etcd/ssl
      for f in member-m2 admin-m2 node-m1; do
        [ "$(stat -c '%U %a' $f.pem $f-key.pem | sort -u)" = 'etcd 640' ]
        openssl x509 -noout -checkend $((9 * 365 * 86400)) -in $f.pem
      done
      [ -L /etc/kubernetes/pki ]
      [ "$(stat -c %a /etc/etcd.env)" = 640 ]
each_release: true
