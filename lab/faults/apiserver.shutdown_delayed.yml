says: |
  Nothing is broken: kube-apiserver keeps serving for twenty seconds after it was asked to stop, so that load balancers can
  redirect their clients first, as docs/runbooks/certificate-has-expired.md recommends.
nodes: [m1]
steps:
  - sh: |
      cd /etc/kubernetes/manifests
      sed 's/^\( *- \)kube-apiserver$/&\n\1--shutdown-delay-duration=20s/' kube-apiserver.yaml >/root/delayed.yaml
      grep -q shutdown-delay-duration /root/delayed.yaml
      cat /root/delayed.yaml >kube-apiserver.yaml
      rm /root/delayed.yaml
      tries=0
      until grep -zqx -e --shutdown-delay-duration=20s /proc/"$(pgrep -nx kube-apiserver || echo self)"/cmdline &&
          [ "$(kubectl --kubeconfig /etc/kubernetes/admin.conf --server "https://$2:6443" get --raw /readyz 2>/dev/null)" = ok ]; do
          tries=$((tries + 1))
          [ "$tries" -lt 150 ] || { echo "kube-apiserver did not come back with the flag" >&2; exit 1; }
          sleep 1
      done
