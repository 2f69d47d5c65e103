# shellcheck shell=sh
# Sets KR_ARG_SERVER in the kubeconfig of kube-proxy, and restarts its pods. Needs addon_lib.sh.
kr_proxy_runs() { kr_kubectl get pods -l k8s-app=kube-proxy --no-headers | grep -q ' Running '; }

kr_addon_keep kube-proxy
# With the resourceVersion of the backup: it fails if somebody has changed the ConfigMap since.
sed "s|server: https://[A-Za-z0-9.:-]*|server: $KR_ARG_SERVER|" "$KR_KEPT_MAP" | kr_kubectl replace -f - >/dev/null ||
  kr_fail "ConfigMap kube-proxy could not be changed"
kr_did "set the server $KR_ARG_SERVER in ConfigMap kube-proxy; the old one is in $KR_KEPT_MAP"
# All at once: they have no API server anyway, their rules stay, and a rolling restart would stop at a node that is off.
kr_kubectl delete pods -l k8s-app=kube-proxy --wait=false >/dev/null ||
  kr_fail "delete its pods: kubectl -n kube-system delete pods -l k8s-app=kube-proxy"
kr_did "deleted the pods of kube-proxy"
kr_wait 120 "a new pod of kube-proxy" kr_proxy_runs ||
  kr_fail "no new pod of kube-proxy runs: kubectl -n kube-system describe daemonset kube-proxy"
