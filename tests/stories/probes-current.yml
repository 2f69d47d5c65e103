says: >-
  Anonymous requests were switched off on all masters, and kubelets end healthy API servers because of it. They stay off but for the
  paths of health; a client of the cluster sees nothing of the repair, and kubeadm generates what was repaired.
profile: current
breaks:
  # One after the other: what started together is ended together by its kubelets, and then no client is served, whoever repairs.
  - {fault: apiserver.anonymous_off, at: [m1]}
  - {fault: apiserver.anonymous_off, at: [m2]}
  - {fault: apiserver.anonymous_off, at: [m3]}
playbook: fix-apiserver-probes
served: true
allow: [repair.apply=apiserver_probes]
finds:
  apiserver.probe_unauthorized: [m1, m2, m3]
steps:
  apiserver_probes: [m1, m2, m3]
prove:
  - at: m2
    sh: |
      ask() { curl -s -o /dev/null -w '%{http_code}' --cacert /etc/kubernetes/pki/ca.crt "https://10.77.$1:6443$2"; }
      net=$(hostname -I | tr ' ' '\n' | sed -n 's/^10\.77\.//p' | head -n 1)
      [ "$(ask "$net" /livez)" = 200 ] && [ "$(ask "$net" /version)" = 401 ]
  - at: m1
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      $api -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' >/root/cluster.yaml
      mkdir -p /root/generated
      KUBEADM_INIT_DRYRUN_DIR=/root/generated kubeadm init phase control-plane apiserver --config /root/cluster.yaml --dry-run
      manifest=/root/generated/kube-apiserver.yaml
      grep -q -e '--authentication-config=/etc/kubernetes/authentication-config.yaml' $manifest
      grep -q 'mountPath: /etc/kubernetes/authentication-config.yaml' $manifest
      ! grep -q anonymous-auth $manifest
