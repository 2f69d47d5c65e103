# shellcheck shell=sh
# The requests of pod_replacement.py. Needs addon_lib.sh. KR_ARG_DO:
# list   prints nodes and pods, also only those of KR_ARG_NAMESPACE or KR_ARG_NODE. The rest of a pod may hold secrets
# evict  asks the API server to evict the pod KR_ARG_NAME with KR_ARG_UID, and prints the answer
# Requires: do
# Optional: name namespace node uid

KR_READY='{{range .status.conditions}}{{if eq .type "Ready"}}&ready={{urlquery .status}}{{end}}{{end}}'
KR_NODE_ROW='node name={{.metadata.name}}{{if .spec.unschedulable}}&cordoned=1{{end}}'
# shellcheck disable=SC2016 # variables of the template
KR_POD_ROW='pod {{with .metadata}}namespace={{.namespace}}&name={{.name}}&uid={{.uid}}
  {{- if .deletionTimestamp}}&ending=1{{end}}{{with .labels}}{{with index . "k8s-app"}}&app={{.}}{{end}}{{end}}
  {{- range .ownerReferences}}{{if .controller}}&kind={{urlquery .kind}}&owner={{urlquery .name}}{{end}}{{end}}{{end}}
  {{- with .status.startTime}}&started={{.}}{{end}}
  {{- with .spec}}{{with .nodeName}}&node={{.}}{{end}}{{with .serviceAccountName}}&account={{.}}{{end}}
  {{- if .hostNetwork}}&host_network=1{{end}}{{with .terminationGracePeriodSeconds}}&grace={{urlquery .}}{{end}}
  {{- range .volumes}}{{range $type, $_ := .}}&volume={{$type}}{{end}}
  {{- with .hostPath}}&path={{urlquery .path}}{{end}}{{end}}
  {{- range .containers}}&image={{urlquery .image}}
  {{- range .volumeMounts}}{{with .mountPropagation}}&propagation={{.}}{{end}}{{end}}{{end}}{{end}}'

# kr_pods_rows RESOURCE ROW SELECTOR ARG…: print the template ROW for each selected object.
kr_pods_rows() {
  kr_resource=$1 kr_row=$2 kr_selector=$3
  shift 3
  kr_kubectl get "$kr_resource" "$@" "--field-selector=$kr_selector" \
    -o "go-template={{range .items}}$kr_row$KR_READY{{\"\\n\"}}{{end}}" || kr_fail "kubectl get $kr_resource failed"
}

kr_pods_list() {
  kr_pods_rows nodes "$KR_NODE_ROW" "${KR_ARG_NODE:+metadata.name=$KR_ARG_NODE}"
  if [ -n "${KR_ARG_NAMESPACE:-}" ]; then set -- -n "$KR_ARG_NAMESPACE"; else set -- -A; fi
  kr_pods_rows pods "$KR_POD_ROW" \
    "status.phase!=Succeeded,status.phase!=Failed${KR_ARG_NODE:+,spec.nodeName=$KR_ARG_NODE}" "$@"
}

# kr_pods_evict: request the eviction and report the answer. Kubernetes before 1.22 only knows v1beta1.
kr_pods_evict() {
  kr_which="\"metadata\":{\"name\":\"$KR_ARG_NAME\"},\"deleteOptions\":{\"preconditions\":{\"uid\":\"$KR_ARG_UID\"}}"
  for kr_version in v1 v1beta1; do
    kr_with 20 POST "/api/v1/namespaces/$KR_ARG_NAMESPACE/pods/$KR_ARG_NAME/eviction?pretty=0" \
      -H 'Content-Type: application/json' \
      --data "{\"apiVersion\":\"policy/$kr_version\",\"kind\":\"Eviction\",$kr_which}"
    [ "$KR_CODE" = 400 ] || break
  done
  kr_value code "$KR_CODE"
  kr_value answer "$(kr_answered)"
}

"kr_pods_$KR_ARG_DO"
