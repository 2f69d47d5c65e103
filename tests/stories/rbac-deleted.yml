says: >-
  Somebody deleted the controller-manager's roles, what kubeadm had made, and half of the scheduler's rights, which he protected;
  and extension-apiserver-authentication was made by hand, with garbage in it. A client of the cluster sees nothing of the repair,
  and a worker can join at its end.
profile: current
breaks:
  - {fault: rbac.autoupdate_off}
  - {fault: rbac.kubeadm_objects_deleted}
  - {fault: rbac.kubeadm_config_deleted}
  - {fault: apiserver.extension_auth_garbage}
  - {fault: rbac.controller_manager_role_deleted}
settle: 75 # then everybody has seen that nobody leads
playbook: recreate-rbac
allow: [rbac.autoupdate_off, rbac.join_access]
served: true
finds:
  rbac.autoupdate_off: [one]
  rbac.bootstrap_object_missing: [one]
  rbac.kubeadm_object_missing: [m1]
  rbac.kubeadm_config_missing: [m1]
  apiserver.extension_auth_config: [m1]
follows: [controllers.lease_stale, "controllers.crash_loop_backoff", controllers.down]
steps:
  rbac_autoupdate: [one]
  rbac_bootstrap: [one]
  rbac_objects: [m1]
  kubeadm_config: [m1]
  auth_config_reset: [m1]
also:
  controller_backoff_reset: [m1, m2, m3]
prove:
  - at: m1
    sh: |
      kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get configmap kubeadm-config \
        -o jsonpath='{.data.ClusterConfiguration}' >/root/cluster.yaml
      mkdir /root/generated
      KUBEADM_INIT_DRYRUN_DIR=/root/generated kubeadm init phase control-plane all --dry-run --config /root/cluster.yaml
      for f in apiserver controller-manager scheduler; do
        diff /root/generated/kube-$f.yaml /etc/kubernetes/manifests/kube-$f.yaml
      done
      kubeadm token create cafe00.0123456789abcdef --ttl 1h
      kubectl --kubeconfig /etc/kubernetes/admin.conf delete node w1
  - at: w1
    sh: |
      server=$(sed -n 's|.*server: https://||p' /etc/kubernetes/kubelet.conf)
      digest=$(openssl x509 -pubkey -noout -in /etc/kubernetes/pki/ca.crt | openssl pkey -pubin -outform der | sha256sum)
      systemctl stop kubelet
      rm -rf /etc/kubernetes/kubelet.conf /etc/kubernetes/pki /var/lib/kubelet/pki /var/lib/kubelet/config.yaml
      kubeadm join "$server" --token cafe00.0123456789abcdef --discovery-token-ca-cert-hash "sha256:${digest%% *}" \
        --node-name w1 --skip-phases=preflight >/root/join.log 2>&1 || { cat /root/join.log >&2; exit 1; }
      openssl x509 -noout -subject -in /var/lib/kubelet/pki/kubelet-client-current.pem | grep -q system:node:w1
