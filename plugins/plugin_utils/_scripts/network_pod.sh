# shellcheck shell=sh
# Deletes the pods that install the network plugin on the node KR_ARG_NODE, and waits for their DaemonSets to replace
# them. Needs addon_lib.sh. Only these columns are read: the rest of a pod may contain secrets.
# Requires: node
KR_COLUMNS='{range .items[*]}{.metadata.namespace}|{.metadata.name}|{.metadata.ownerReferences[0].kind}'
KR_COLUMNS=$KR_COLUMNS'|{.metadata.ownerReferences[0].name}|{.spec.hostNetwork}|{.spec.volumes[*].hostPath.path}'
KR_COLUMNS=$KR_COLUMNS'|{.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}'

# kr_network_pods: NAMESPACE/DAEMONSET/POD/READY of each.
kr_network_pods() {
  kr_rows=$(kr_kubectl get pods -A --field-selector "spec.nodeName=$KR_ARG_NODE" -o "jsonpath=$KR_COLUMNS") || return 1
  printf '%s\n' "$kr_rows" | awk -F '|' '
    $3 == "DaemonSet" && $5 == "true" && (" " $6 " ") ~ / \/etc\/cni(\/net\.d)?\/? / { print $1 "/" $4 "/" $2 "/" $7 }'
}

# kr_network_replaced NAMESPACE/DAEMONSET/POD: another pod of that DaemonSet is ready.
kr_network_replaced() { kr_network_pods | grep -F "${1%/*}/" | grep -vF "$1/" | grep -q '/True$'; }

kr_old_pods=$(kr_network_pods) || kr_fail "the pods of $KR_ARG_NODE could not be listed"
[ -n "$kr_old_pods" ] ||
  kr_refuse no_pod "no pod of a DaemonSet on $KR_ARG_NODE mounts /etc/cni/net.d: check the network plugin manually"
kr_no_obstacle
for kr_old in $kr_old_pods; do
  kr_old=${kr_old%/*}
  kr_space=${kr_old%%/*} kr_pod=${kr_old##*/}
  kr_kubectl -n "$kr_space" delete pod "$kr_pod" --wait=false --ignore-not-found >/dev/null ||
    kr_fail "the pod $kr_space/$kr_pod could not be deleted"
  kr_did "deleted the pod $kr_space/$kr_pod"
  kr_wait 180 "a new pod of ${kr_old%/*} to be ready" kr_network_replaced "$kr_old" ||
    kr_fail "no new pod of ${kr_old%/*} became ready on $KR_ARG_NODE: kubectl -n $kr_space describe pods"
done
