# shellcheck shell=sh
# Sets KR_ARG_SERVER in the kubeconfig of kube-proxy, and restarts its pods. Needs addon_lib.sh.
kr_addon_keep kube-proxy
# With the resourceVersion of the backup: it fails if somebody has changed the ConfigMap since.
sed "s|server: https://[A-Za-z0-9.:-]*|server: $KR_ARG_SERVER|" "$KR_KEPT_MAP" | kr_kubectl replace -f - >/dev/null ||
  kr_fail "ConfigMap kube-proxy could not be changed"
kr_did "set the server $KR_ARG_SERVER in ConfigMap kube-proxy; the old one is in $KR_KEPT_MAP"
kr_kubectl rollout restart daemonset kube-proxy >/dev/null ||
  kr_fail "restart its pods: kubectl -n kube-system rollout restart daemonset kube-proxy"
kr_did "started a rolling restart of kube-proxy"
kr_kubectl rollout status daemonset kube-proxy --timeout=50s >/dev/null 2>&1 ||
  kr_note "the restart of kube-proxy has not reached all nodes yet"
