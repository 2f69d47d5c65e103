# shellcheck shell=sh
# The canary pod KR_ARG_NAME in kube-system, through this node's own kube-apiserver. KR_ARG_DO:
# create  from KR_ARG_POD (JSON, spec last), for the node KR_ARG_NODE, and wait up to KR_ARG_SECONDS until it runs
# delete  it, and those of killed runs, which have ended by their deadline
# Only tables are read: a webhook may have put anything into the pod itself. Needs admin.sh and list.sh.
# Requires: do
# Optional: name node pod seconds
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node
KR_SPACE=namespaces/kube-system
KR_PODS=/api/v1/$KR_SPACE/pods

# kr_cells PATH?QUERY: the rows of that table as JSON lists, into KR_CELLS; into KR_CODE 200 only if these are all.
kr_cells() {
  KR_BODY=$(kr_list "$KR_CONF" 9 "$1&includeObject=None")
  KR_CODE=${KR_BODY##*@code=}
  KR_CELLS=$(printf '%s\n' "$KR_BODY" |
    awk 'sub(/^[{]"cells":/, "") { sub(/\],"(object|conditions)":.*/, "]"); print }')
}

# kr_known_cells WHAT PATH?QUERY: the same, where no rows would mean that there is no such thing.
kr_known_cells() {
  kr_cells "$2"
  case $KR_CODE in 200 | 404) ;; *) kr_refuse unread "$1 could not be read: $(kr_list_failure "$KR_BODY")" ;; esac
}

# kr_canary_decided: waiting changes nothing any more.
kr_canary_decided() {
  kr_cells "$KR_PODS/$KR_ARG_NAME?"
  case $KR_CODE:$KR_CELLS in
    *'"Pending"'* | *'"ContainerCreating"'* | *'"Init:'* | *'"PodInitializing"'*) return 1 ;;
    *'"CreateContainerConfigError"'*) return 1 ;; # a kubelet that has not read the Services yet tries again
    200:* | 404:*) ;;
    *) return 1 ;;
  esac
}

kr_canary_create() {
  kr_known_cells "the node" "/api/v1/nodes/$KR_ARG_NODE?"
  case $KR_CELLS in *'","Ready'*) ;; *) kr_refuse not_ready "the node is not Ready" ;; esac
  # On a full node, the scheduler would evict a pod of lower priority for it.
  kr_cells "/apis/scheduling.k8s.io/v1/priorityclasses?"
  case $KR_CODE:$KR_CELLS in
    *'",-'* | *,true,* | [!2]*) kr_spec="${KR_ARG_POD%??},\"nodeName\":\"$KR_ARG_NODE\"}}" ;;
    *) kr_spec=$KR_ARG_POD ;;
  esac
  kr_with 15 POST "$KR_PODS?pretty=0" -H 'Content-Type: application/json' --data "$kr_spec"
  [ "$KR_CODE" = 201 ] || kr_refuse rejected "the pod was not created: $(kr_answered)"
  kr_wait "$KR_ARG_SECONDS" "the canary pod to run" kr_canary_decided
  kr_value pod "$KR_CELLS"
  kr_cells "/api/v1/$KR_SPACE/events?fieldSelector=type%3DWarning,involvedObject.name%3D$KR_ARG_NAME"
  kr_value warning "$(printf '%s\n' "$KR_CELLS" | tail -n 1)"
  kr_cells "/apis/networking.k8s.io/v1/$KR_SPACE/networkpolicies?"
  [ "$KR_CODE$KR_CELLS" = 200 ] || kr_value policies yes
  kr_known_cells "the Service of DNS" "/api/v1/$KR_SPACE/services?labelSelector=k8s-app%3Dkube-dns"
  [ -z "$KR_CELLS" ] || kr_value dns yes
  kr_known_cells kube-proxy "/apis/apps/v1/$KR_SPACE/daemonsets/kube-proxy?"
  [ -z "$KR_CELLS" ] || kr_value proxy yes
}

kr_canary_delete() {
  kr_with 8 DELETE "$KR_PODS/$KR_ARG_NAME"
  case $KR_CODE in 200 | 202 | 404) ;; *) kr_fail "the pod $KR_ARG_NAME could not be deleted: $(kr_answered)" ;; esac
  kr_with 8 DELETE "$KR_PODS?labelSelector=app%3Dkuberevive-canary&fieldSelector=status.phase%3DFailed"
}

kr_admin
"kr_canary_$KR_ARG_DO"
