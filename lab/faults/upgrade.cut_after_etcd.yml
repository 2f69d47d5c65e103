says: |
  The API server was hardened by hand: it encrypts Secrets, and its probes only connect, as without anonymous requests. The power
  failed during a real `kubeadm upgrade apply`, when etcd was new. kubeadm flushes no file, so the new manifest of etcd is empty.
nodes: [m1]
steps:
  - sh: |
      umask 077
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml keys=/etc/kubernetes/pki/secrets.conf
      cat >$keys <<EOF
      apiVersion: apiserver.config.k8s.io/v1
      kind: EncryptionConfiguration
      resources:
      - resources: [secrets]
        providers:
        - aescbc: {keys: [{name: key1, secret: "$(openssl rand -base64 32)"}]}
        - identity: {}
      EOF
      sed -e "s|^    - --etcd-servers=.*|&\n    - --encryption-provider-config=$keys|" \
        -e 's/httpGet:/tcpSocket:/' -e '/path: \/\(live\|ready\)z/d' -e '/scheme: HTTPS/d' $manifest >/root/edited
      mv /root/edited $manifest
      timeout 300 sh -c 'until pgrep -f "^kube-apiserver .*--encryptio[n]" && kubectl --request-timeout=3s get --raw /readyz; do sleep 2; done' >/dev/null 2>&1
      kubectl get secrets -A -o json | kubectl replace -f - >/dev/null
  - upgrade: {kill_at: 'Preparing for "kube-apiserver"'}
  - sh: |
      systemctl stop kubelet
      : >/etc/kubernetes/manifests/etcd.yaml
      sync -f /etc/kubernetes
  - power: cut
  - power: "on"
