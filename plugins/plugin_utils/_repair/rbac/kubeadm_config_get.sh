# shellcheck shell=sh
# Reports the whole ConfigMap kubeadm-config in base64. Needs api.sh and admin.sh.
kr_admin
if kr_absent /api/v1/namespaces/kube-system/configmaps/kubeadm-config; then kr_note "this cluster has no kubeadm-config"
else kr_value config "$(printf '%s\n' "$KR_BODY" | grep -v '^@code=' | base64 | tr -d '\n')"; fi
