# shellcheck shell=sh
# Connects to the Services of admission webhooks as kube-apiserver does, and verifies their certificates. Only reads.
# KR_ARG_SERVERS has lines of NUMBER HOST PORT CLUSTER-IP BUNDLE. BUNDLE is PEM in base64, or "-" for the node's CAs.
# Prints: server NUMBER EXIT-CODE-OF-CURL SECONDS-UNTIL-CONNECTED ERROR
# Requires: servers
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node

# kr_greet_server HOST PORT ADDRESS BUNDLE: print curl's error, and the line "connected SECONDS".
kr_greet_server() {
  local bundle
  bundle=$4
  set -- curl -q -gsS --noproxy '*' -m $((5 * KR_FACTOR)) -o /dev/null -w '\nconnected %{time_connect}\n' \
    --resolve "$1:$2:$3" "https://$1:$2/"
  if [ "$bundle" = - ]; then
    kr_limit 10 "$@" </dev/null 2>&1
  else
    printf '%s\n' "$bundle" | base64 -d | kr_limit 10 "$@" --cacert /proc/self/fd/0 2>&1
  fi
}

# kr_try_server NUMBER HOST PORT ADDRESS BUNDLE: a failure only counts if it comes again.
kr_try_server() {
  local said code seconds error
  for _ in 1 2; do
    code=0
    said=$(kr_greet_server "$2" "$3" "$4" "$5") || code=$?
    [ "$code" != 0 ] || break
  done
  seconds=$(printf '%s\n' "$said" | sed -n 's/^connected //p' | head -n 1)
  error=$(printf '%s\n' "$said" | sed -n 's/^curl: ([0-9]*) //p' | head -n 1 | cut -c 1-200)
  echo "server $1 $code ${seconds:--} $error"
}

kr_try_servers() {
  local number host port address bundle
  while read -r number host port address bundle; do
    [ -z "$bundle" ] || kr_try_server "$number" "$host" "$port" "$address" "$bundle" &
  done
  wait
}

kr_have curl || kr_refuse no_curl "there is no curl on this node"
printf '%s\n' "$KR_ARG_SERVERS" | kr_try_servers
