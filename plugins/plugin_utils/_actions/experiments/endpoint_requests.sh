# shellcheck shell=sh
# Asks each endpoint of a Service alone, from the network namespace of the process KR_ARG_PID, or else of this node.
# Each line of KR_ARG_ENDPOINTS is ADDRESS PORT. With KR_ARG_DNS_NAME the endpoints must resolve that name, and
# otherwise accept a connection. Prints: endpoint ADDRESS OUTCOME [ERROR]
# Needs: pod_requests.sh
# Requires: dns_name endpoints pid
# shellcheck disable=SC2034 # for pod_requests.sh
KR_POD_PID=${KR_ARG_PID:-$$} KR_TURN=2

kr_ask_endpoint() {
  for _ in 1 2; do
    if [ -n "$KR_ARG_DNS_NAME" ]; then kr_once dns "$1" "$KR_ARG_DNS_NAME" - "$2"; else kr_once service "$1" "$2"; fi
    [ "$KR_OUTCOME" != answered ] || break
  done
  echo "endpoint $1 $KR_OUTCOME"
}

printf '%s\n' "$KR_ARG_ENDPOINTS" | {
  while read -r kr_address kr_port; do kr_ask_endpoint "$kr_address" "$kr_port" & done
  wait
}
