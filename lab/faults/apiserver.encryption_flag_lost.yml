says: |
  Encryption at rest was put into the manifest of the API server by hand. kubeadm's upgrade has written the manifest anew, without
  that flag, and has saved the earlier one. No Secret can be read, and the API server never becomes ready.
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
      cp $manifest /root/plain
      sed "s|^    - --etcd-servers=.*|&\n    - --encryption-provider-config=$keys|" $manifest >/root/edited
      mv /root/edited $manifest
      timeout 180 sh -c 'until pgrep -f "^kube-apiserver .*--encryptio[n]" && kubectl --request-timeout=3s get --raw /readyz; do sleep 2; done' >/dev/null 2>&1
      kubectl get secrets -A -o json | kubectl replace -f - >/dev/null
      saved=/etc/kubernetes/tmp/kubeadm-backup-manifests-$(date +%F-%H-%M-%S)
      mkdir -p "$saved"
      mv $manifest "$saved/"
      touch -d '40 days ago' "$saved" # too long ago for the dropped edits to be offered as a whole
      mv /root/plain $manifest
      timeout 180 sh -c 'until pgrep -f "^kube-apiserver " && ! pgrep -f "^kube-apiserver .*--encryptio[n]"; do sleep 2; done' >/dev/null
