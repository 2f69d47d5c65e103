# shellcheck shell=sh
# Tests the tokens in KR_ARG_SECRETS (NAMESPACE/NAME), and prints "rejected SECRET" for each that the API server does
# not accept. Unless this is a precheck, it then saves each such Secret and lets it get a new token.
# Needs: token_lib.sh
# Requires: secrets
# Optional: precheck

kr_secret_path() { printf '/api/v1/namespaces/%s/secrets/%s' "${1%/*}" "${1#*/}"; }

kr_admin
for kr_secret in $KR_ARG_SECRETS; do
  kr_progress
  kr_is_rejected "$(kr_secret_path "$kr_secret")" || continue
  echo "rejected $kr_secret"
  [ -z "${KR_ARG_PRECHECK:-}" ] || continue
  kr_backup_text "secret-${kr_secret%/*}.${kr_secret#*/}.json" "$KR_SECRET_SEEN"
  kr_journal "unrecorded secrets/$kr_secret"
  kr_renew_token "$(kr_secret_path "$kr_secret")" ||
    kr_fail "Secret $kr_secret did not get a new token (HTTP $KR_CODE); it is saved in $KR_BACKUP"
  kr_did "gave Secret $kr_secret a new token"
  ! kr_is_rejected "$(kr_secret_path "$kr_secret")" ||
    kr_fail "the new token is rejected, too: kube-controller-manager signs with a key that kube-apiserver does not have"
done
