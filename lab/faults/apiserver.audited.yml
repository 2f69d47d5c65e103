says: |
  No fault yet: kube-apiserver writes an audit log. Its admission configuration names a second file, outside /etc.
nodes: [m1]
steps:
  - sh: |
      mkdir -p /etc/kubernetes/audit /opt/admission /var/log/audit-api
      printf '%s\n' 'apiVersion: audit.k8s.io/v1' 'kind: Policy' 'rules: [{level: Metadata, users: [trial]}]' \
          >/etc/kubernetes/audit/policy.yaml
      printf '%s\n' 'apiVersion: apiserver.config.k8s.io/v1' 'kind: AdmissionConfiguration' \
          'plugins: [{name: ResourceQuota, path: /admission/quota.yaml}]' >/opt/admission/all.yaml
      printf '%s\n' 'apiVersion: apiserver.config.k8s.io/v1' 'kind: ResourceQuotaConfiguration' >/opt/admission/quota.yaml
      manifest=/etc/kubernetes/manifests/kube-apiserver.yaml
      mounted() {
          sed -e "s#^\( *\)volumeMounts:#&\n\1- {mountPath: $3, name: $1}#" \
              -e "s#^\( *\)volumes:#&\n\1- {name: $1, hostPath: {path: $2}}#"
      }
      told() { sed "s#^\( *\)- --authorization-mode=.*#&\n\1- $1#"; }
      mounted audit /etc/kubernetes/audit /etc/kubernetes/audit <$manifest | mounted log /var/log/audit-api /log |
          mounted admission /opt/admission /admission | told --admission-control-config-file=/admission/all.yaml |
          told --audit-policy-file=/etc/kubernetes/audit/policy.yaml | told --audit-log-path=/log/audit.log >/root/audited.yaml
      mv /root/audited.yaml $manifest
      n=0
      until pgrep -f 'kube-apiserve[r] .*--audit-policy-file' >/dev/null &&
          [ "$(kubectl --kubeconfig /etc/kubernetes/admin.conf -n kube-system get pods -l tier=control-plane \
              --no-headers 2>/dev/null | grep -c ' 1/1 ')" -ge 4 ]; do
          n=$((n + 1))
          [ "$n" -lt 150 ] || { echo "kube-apiserver is not back" >&2; exit 1; }
          sleep 1
      done
