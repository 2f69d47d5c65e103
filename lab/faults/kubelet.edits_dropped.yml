says: |
  Encryption at rest with its mount, an audit flag and a patient probe were edited into the manifest of the API server by hand, and
  maxPods into the kubelet's configuration. A real `kubeadm upgrade` has dropped them all. No Secret can be read.
nodes: [m1]
steps:
  - sh: |
      umask 077
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml keys=/etc/kubernetes/enc/keys.yaml
      mkdir /etc/kubernetes/enc
      cat >$keys <<EOF
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
      - resources: [secrets]
        providers:
        - aescbc: {keys: [{name: key1, secret: "$(openssl rand -base64 32)"}]}
        - identity: {}
      EOF
      sed -e "s|^    - --tls-private-key-file=.*|&\n    - --encryption-provider-config=$keys\n    - --audit-log-maxage=30|" \
        -e 's|^    volumeMounts:|    env:\n    - {name: AUDIT_TOKEN, value: hunter2}\n&\n    - {name: enc, mountPath: /etc/kubernetes/enc, readOnly: true}|' \
        -e 's|^  volumes:|&\n  - {name: enc, hostPath: {path: /etc/kubernetes/enc, type: Directory}}|' \
        -e 's|failureThreshold: 8$|failureThreshold: 20|' $manifest >/root/edited
      # As without a load balancer: through one, kubeadm would not reach the unready API server, and would roll back.
      sed -n 's/^ *server: //p' /etc/kubernetes/admin.conf >/root/endpoint
      address=$(sed -n 's/.*--advertise-address=//p' $manifest)
      sed -i "s|server: .*|server: https://$address:6443|" /etc/kubernetes/admin.conf /etc/kubernetes/kubelet.conf
      echo 'maxPods: 150' >>/var/lib/kubelet/config.yaml
      systemctl restart kubelet
      mv /root/edited $manifest
      timeout 240 sh -c 'until pgrep -f "^kube-apiserver .*--encryptio[n]" && kubectl --request-timeout=3s get --raw /readyz; do sleep 2; done' >/dev/null 2>&1
      kubectl create secret generic before-upgrade --from-literal=word=kept
      kubectl get secrets -A -o json | kubectl replace -f - >/dev/null
  # Its last line. The lab would then wait for a healthy cluster.
  - upgrade: {kill_at: "please proceed with upgrading"}
  - package: kubelet of v1.34
  - sh: |
      sed -i "s|server: .*|server: $(cat /root/endpoint)|" /etc/kubernetes/admin.conf
      systemctl restart kubelet
