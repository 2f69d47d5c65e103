# shellcheck shell=sh
# Section rbac: every role and binding of the cluster, what kubeadm keeps beside them, and which aggregated APIs answer,
# read through this node's own kube-apiserver; if it lets nobody read, the names of all that as etcd's keys.
kr_section_rbac() {
  if [ -z "$APISERVER_TEXT" ]; then kr_val api none; return 0; fi
  kr_pick "$APISERVER_TEXT" authorization-mode
  kr_val modes "$KR_PICK"
  if ! kr_have curl; then kr_val api no_tool; return 0; fi
  kr_rbac_api && return 0
  kr_rbac_keys
}

# kr_rbac_api: the first admin kubeconfig that may read them is taken; what it says of itself is kept of the others.
kr_rbac_api() {
  kr_own_api
  kr_own_listens || { kr_val api not_listening; return 1; }
  kr_val api asking
  [ -z "$KR_SILENT" ] || return 1
  [ -z "${KR_SET_CLUSTER:-}" ] || { kr_val api skipped; return 0; }
  for kr_c in "$KR_CONF_DIR/admin.conf" "$KR_CONF_DIR/super-admin.conf"; do
    [ -s "$kr_c" ] || continue
    [ "$kr_c" = "${KR_USER_OF:-}" ] || kr_user "$kr_c"
    # shellcheck disable=SC2016 # said when asked
    kr_try 'kr_rbac_objects "$kr_c"'
    # Everybody may ask for the version.
    kr_first=@code=200
    case $KR_SAID in
      *@code=[!2]*) kr_first=$(printf '%s\n' "$KR_SAID" | grep -E '^(@code=|curl: )' | head -n 1) ;;
    esac
    if [ "$kr_first" != @code=200 ]; then kr_val refused "$kr_c: $kr_first"; continue; fi
    kr_val api asked
    kr_val credential "$kr_c"
    printf '%s' "$KR_SAID" | kr_blob objects
    case $KR_SAID in *'"service":{"namespace":'*) kr_rbac_webhooks ;; esac
    case $KR_SAID in *'"FailedCreate"'*) kr_rbac_workloads ;; esac
    return 0
  done
  return 1
}

# kr_rbac_objects KUBECONFIG: all in one connection, as tables: of the ConfigMaps and of the APIs that other servers
# serve they have only names and states, of the others the objects are in them.
kr_rbac_objects() {
  kr_group=$KR_URL/apis/rbac.authorization.k8s.io/v1 kr_space=$KR_URL/api/v1/namespaces
  kr_all='pretty=0&includeObject=Object'
  kr_as "$1" "$KR_ARG_CA" 3 "$kr_group/clusterroles?$kr_all" "$kr_group/clusterrolebindings?$kr_all" \
    "$kr_group/namespaces/kube-system/roles?$kr_all" "$kr_group/namespaces/kube-public/roles?$kr_all" \
    "$kr_group/namespaces/kube-system/rolebindings?$kr_all" "$kr_group/namespaces/kube-public/rolebindings?$kr_all" \
    "$kr_space/kube-system/configmaps/extension-apiserver-authentication?$kr_all" "$KR_URL/version?pretty=0" \
    "$kr_space/kube-system/configmaps?pretty=0&includeObject=None" \
    "$kr_space/kube-public/configmaps?pretty=0&includeObject=None" \
    "$KR_URL/apis/apiregistration.k8s.io/v1/apiservices?pretty=0&includeObject=None" \
    "$KR_URL/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations?$kr_all" \
    "$KR_URL/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?$kr_all" \
    "$KR_URL/api/v1/namespaces?pretty=0&includeObject=None" \
    "$kr_space/kube-system/events?$kr_all&fieldSelector=reason%3DFailedCreate" \
    -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io,application/json'
}

# kr_rbac_webhooks: of the services that admission webhooks name, at most sixty, whether a pod stands behind them, and
# whether they exist. The answers come in the order of the names.
kr_rbac_webhooks() {
  set --
  for kr_n in $(printf '%s' "$KR_SAID" | tr '{' '\n' |
    sed -n 's/^"namespace":"\([a-z0-9-]*\)","name":"\([a-z0-9-]*\)".*/\1\/\2/p' | sort -u | head -n 60); do
    kr_val webhook_service "$kr_n"
    set -- "$@" "$KR_URL/api/v1/namespaces/${kr_n%/*}/endpoints/${kr_n#*/}?pretty=0&includeObject=Metadata" \
      "$KR_URL/api/v1/namespaces/${kr_n%/*}/services/${kr_n#*/}?pretty=0&includeObject=None"
  done
  [ $# -eq 0 ] || kr_out endpoints kr_as "$kr_c" "$KR_ARG_CA" 3 "$@" \
    -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io,application/json'
}

# kr_rbac_workloads: whether those that failed to create a pod within the last hour still lack it.
kr_rbac_workloads() {
  kr_apps=$KR_URL/apis/apps/v1/namespaces/kube-system
  kr_out workloads kr_as "$kr_c" "$KR_ARG_CA" 3 "$kr_apps/replicasets?pretty=0&includeObject=None" \
    "$kr_apps/daemonsets?pretty=0&includeObject=None" \
    -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io,application/json'
}

# kr_rbac_keys: what etcd's own member here has below these prefixes, with a quorum or without; only keys leave it.
kr_rbac_keys() {
  kr_etcd_reach || return 0
  kr_pick "$APISERVER_TEXT" etcd-prefix /registry
  kr_prefix=$KR_PICK
  for kr_kind in clusterroles clusterrolebindings roles/kube-system roles/kube-public rolebindings/kube-system \
    rolebindings/kube-public configmaps/kube-system configmaps/kube-public; do
    kr_from=$(printf %s "$kr_prefix/$kr_kind/" | base64 | tr -d '\n')
    kr_to=$(printf %s "$kr_prefix/${kr_kind}0" | base64 | tr -d '\n') # 0 comes right after the slash
    kr_said=$(kr_limit 4 curl -sS -m $((3 * KR_FACTOR)) --noproxy '*' --cacert "$kr_etcd_ca" --cert "$kr_etcd_cert" \
      --key "$kr_etcd_key" -w '\n@code=%{http_code}\n' "$kr_etcd_url/v3/kv/range" \
      -d "{\"key\":\"$kr_from\",\"range_end\":\"$kr_to\",\"keys_only\":true,\"serializable\":true}" 2>&1)
    printf '%s\n' "$kr_said"
    case $kr_said in *@code=200*) ;; *) break ;; esac # after one timeout, avoid waiting eight times
  done | kr_blob keys
}
