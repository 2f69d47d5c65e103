# shellcheck shell=sh
# Sets KR_ARG_SERVER in the kubeconfig of kube-proxy, and marks its pods. Needs addon_lib.sh and object_lib.sh.
# Requires: server
KR_AT=/api/v1/namespaces/kube-system/configmaps/kube-proxy
kr_no_obstacle
kr_addon_keep kube-proxy configmap/kube-proxy
kr_object_keep "$KR_AT"
kr_mark_unfinished proxy-pods
# With the resourceVersion of the backup: it fails if somebody has changed the ConfigMap since.
# shellcheck disable=SC2034 # kr_object_wrote reads it
KR_BODY=$(sed "s|server: https://[][A-Za-z0-9.:-]*|server: $KR_ARG_SERVER|" "$KR_KEPT_MAP" |
  kr_kubectl replace -f - -o json) || kr_fail "ConfigMap kube-proxy could not be changed"
kr_object_wrote "$KR_AT"
kr_did "set the server $KR_ARG_SERVER in ConfigMap kube-proxy; the old one is in $KR_KEPT_MAP"
kr_value mark "$KR_UNFINISHED"
