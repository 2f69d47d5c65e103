says: >-
  One master's key differs and 30 secrets were written through it, one of which opens by accident under the other key. With consent
  all come under one key. The repair is killed three times: between two masters on the way to the union of their keys, while records
  are rewritten, and between two masters on the way back to one key. The next run goes on from there. All of it runs with every debug
  switch on, and no key shows.
profile: current
topology: 2+1
debug: true
encryption: aescbc
breaks:
  - {fault: apiserver.encryption_mixed_keys, at: [m2]}
playbook: sync-encryption-config
allow: [apiserver.encryption_mixed_keys]
finds:
  apiserver.encryption_key_differs: [m2]
follows: ["apiserver.*", "controllers.*", "node.*", "*.crash_loop_backoff"]
steps:
  encryption_rewrite: [m1]
also:
  kubelet_backoff_reset: [m1, m2]
  controller_backoff_reset: [m1, m2]
interrupt:
  # The first line of a union says what it is.
  - {at: m1, when: head -n 1 /data/kubernetes/secrets.conf | grep -q '^# kuberevive'}
  # They were written once each; the few that pass by accident are rewritten before, in etcd.
  - at: m1
    when: |
      pki=/etc/kubernetes/pki/etcd
      range="\"key\":\"$(printf /registry/secrets/default/odd- | base64 -w0)\",\"range_end\":\"$(printf /registry/secrets/default/odd. | base64 -w0)\""
      again=$(curl -sS --cacert $pki/ca.crt --cert $pki/healthcheck-client.crt --key $pki/healthcheck-client.key \
        -d "{$range,\"keys_only\":true}" https://127.0.0.1:2379/v3/kv/range | tr '{' '\n' | grep -c '"version":"2"')
      [ "$again" -ge 5 ] && [ "$again" -lt 30 ]
  # It has had the union since the first of these runs.
  - {at: m1, when: "! head -n 1 /data/kubernetes/secrets.conf | grep -q '^# kuberevive'"}
prove:
  - at: m1
    sh: |
      export KUBECONFIG=/etc/kubernetes/admin.conf
      kubectl get secrets -A -o go-template='{{range .items}}{{.metadata.name}} {{.data.word}}{{"\n"}}{{end}}' | {
        n=0
        while read -r name word; do
          case $name in odd-* | even-*) ;; *) continue ;; esac
          [ "$(printf %s "$word" | base64 -d)" = "word of $name" ] || exit 1
          n=$((n + 1))
        done
        [ "$n" -eq 70 ]
      }
