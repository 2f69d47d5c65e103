says: >-
  The CAs expire in twenty days. They are renewed with their keys, and all files, kubeconfigs and processes of the cluster get the new
  certificates, while a client is served.
profile: current
breaks:
  - {fault: pki.ca_near_expiry, at: [m1, m2, m3, w1]}
settle: 70 # until the API servers have published what they trust
allow: [pki.ca_renew_same_key]
finds:
  pki.ca_near_expiry: [m1, m2, m3]
steps:
  ca_renew: [m1]
  ca_update: [m1, m2, m3, w1]
  kubelet_reload: [m1, m2, m3, w1]
  etcd_restart: [m1, m2, m3]
  component_restart: [m1, m2, m3]
also: # a leader exits by itself when its etcd restarts
  kubelet_backoff_reset: [m1, m2, m3]
  controller_backoff_reset: [m1, m2, m3]
  auth_config_reset: [one]
  controller_restart: [m1, m2, m3]
changes: ["ConfigMap/*/kube-root-ca.crt"]
served: true
prove:
  - at: m1
    sh: |
      lasts() { openssl x509 -noout -checkend 300000000; }
      get='kubectl --kubeconfig /etc/kubernetes/admin.conf get configmap -n kube-public'
      $get cluster-info -o 'jsonpath={.data.kubeconfig}' | sed -n 's/.*authority-data: //p' | base64 -d | lasts &&
        for ca in ca front-proxy-ca etcd/ca; do lasts </etc/kubernetes/pki/$ca.crt || exit 1; done
  - {at: w1, sh: "sed -n 's/.*authority-data: //p' /etc/kubernetes/kubelet.conf | base64 -d | openssl x509 -noout -checkend 300000000"}
