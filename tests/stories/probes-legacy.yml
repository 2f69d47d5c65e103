says: >-
  Kubernetes 1.20: anonymous requests off on one master; on another the recipe of an old article, a probe on the insecure port, with
  which this version does not start. The probes ask for an open port after that, and stay so with kubeadm's patches.
profile: legacy
breaks:
  - {fault: apiserver.anonymous_off, at: [m1]}
  - {fault: apiserver.insecure_port_probe, at: [m2]}
settle: 60
playbook: fix-apiserver-probes
finds:
  apiserver.probe_unauthorized: [m1, m2]
  apiserver.probe_misdirected: [m2]
follows: ["apiserver.*", "controllers.*", "node.*"]
steps:
  apiserver_probes: [m1, m2]
also:
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
prove:
  - at: m1
    sh: |
      api="kubectl --kubeconfig /etc/kubernetes/admin.conf"
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
      $api -n kube-system get configmap kubeadm-config -o jsonpath='{.data.ClusterConfiguration}' >/root/cluster.yaml
      cp -p $manifest /root/kept.yaml
      kubeadm init phase control-plane apiserver --config /root/cluster.yaml --experimental-patches /etc/kubernetes/patches
      cp $manifest /root/generated.yaml
      mv /root/kept.yaml /etc/kubernetes/kept.yaml && mv /etc/kubernetes/kept.yaml $manifest
      [ "$(grep -c tcpSocket /root/generated.yaml)" = "$(grep -c 'Probe:' /root/generated.yaml)" ]
      grep -q -e --anonymous-auth=false /root/generated.yaml
