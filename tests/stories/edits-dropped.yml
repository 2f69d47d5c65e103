says: >-
  A real upgrade has dropped what was edited in by hand: encryption at rest with its mount, an audit flag, a secret variable, a probe's
  threshold and a setting of the kubelet. That is the root cause of the unreadable Secrets. With consent, all of it is back, beside what
  the upgrade has added.
profile: v1.33
topology: "1+0"
breaks:
  - {fault: kubelet.edits_dropped}
settle: 45
allow: [upgrade.put_back]
finds:
  kubelet.manifest_edits_dropped: [m1]
  kubelet.settings_dropped: [m1]
evidence:
  kubelet.manifest_edits_dropped: '{"name": "audit-log-maxage", "value": "30"}'
  kubelet.settings_dropped: "maxPods: 150"
follows: ["apiserver.encryption_key_differs", "apiserver.not_ready", "controllers.*", "node.*", "addon.*"]
steps:
  manifest_edits: [m1]
  kubelet_edits: [m1]
also:
  controller_backoff_reset: [m1, m1]
prove:
  - at: m1
    sh: |
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
      [ "$(kubectl get secret before-upgrade -o jsonpath='{.data.word}' | base64 -d)" = kept ]
      kubectl get secrets -A -o name
      pgrep -f '^kube-apiserver .*--audit-log-maxage=3[0]'
      grep -q 'kube-apiserver:v1.34' $manifest
      grep -q 'port: probe-port' $manifest
      grep -q 'failureThreshold: 20' $manifest
      grep -q 'value: hunter2' $manifest
      grep -q '^containerRuntimeEndpoint: unix:' /var/lib/kubelet/config.yaml
      [ "$(kubectl get node m1 -o jsonpath='{.status.capacity.pods}')" = 150 ]
