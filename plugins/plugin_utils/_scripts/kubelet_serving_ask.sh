# shellcheck shell=sh
# On a master: the pending serving CSRs of this node's kubelet.
kr_admin
kr_lines=$(kr_requests "$KR_CONF" "$KR_ARG_CA" 10 "$KR_URL")
case $kr_lines in
  *@code=200*) ;;
  *)
    kr_said=$(printf '%s\n' "$kr_lines" | grep -E '^(@code=|curl: )' | tail -n 1)
    kr_fail "certificate signing requests could not be read from $KR_URL: $kr_said" ;;
esac
kr_value api "$(printf '%s\n' "$kr_lines" | sed -n 's/^@version=//p' | tail -n 1)"
kr_i=0
printf '%s\n' "$kr_lines" | grep -F "\"username\":\"system:node:$KR_ARG_NODE_NAME\"" | while read -r kr_line; do
  kr_i=$((kr_i + 1))
  kr_value "request_$kr_i" "$(printf '%s' "$kr_line" | base64 | tr -d '\n')"
done
