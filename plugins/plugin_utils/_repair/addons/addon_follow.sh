# shellcheck shell=sh
# After a change of the control plane's addresses (KR_ARG_OLD, KR_ARG_NEW), its CA (KR_ARG_NEW_CA) or all its keys
# (KR_ARG_NEW_KEYS). Needs addon_lib.sh and address_text.sh.
# Changes the ConfigMaps and the rejected tokens in Secrets. Then notes in the mark KR_ARG_PODS_MARK, with the time,
# that the pods which have started by now are outdated.
# Requires: pods_mark
# Optional: ca new_ca new_keys old

# shellcheck disable=SC2034 # for kr_move_text: the entries of certSANs and of the endpoints of etcd
KR_MOVE_ALSO='^ *- '
KR_TOKENS=type=kubernetes.io/service-account-token

# kr_followed: copy stdin to stdout with the new addresses and CA.
kr_followed() {
  if [ -n "${KR_ARG_OLD:-}" ]; then kr_move_text text; else cat; fi |
    if [ -z "$KR_ARG_NEW_CA" ]; then cat; else
      sed "s|\(certificate-authority-data: \)[A-Za-z0-9+/=]\{1,\}|\1$kr_ca|"
    fi
}

# kr_follow_map NAMESPACE NAME: back up and update a ConfigMap. Fails if somebody changed it since it was read.
kr_follow_map() {
  kr_was=$(kr_kubectl -n "$1" get configmap "$2" --ignore-not-found -o yaml) || kr_fail "$1/$2 could not be read"
  kr_text=$(printf '%s\n' "$kr_was" | kr_followed)
  [ "$kr_text" != "$kr_was" ] || return 0
  kr_addon_keep "$2" -n "$1" "configmap/$2"
  printf '%s\n' "$kr_text" | kr_kubectl -n "$1" replace --validate=false -f - >/dev/null ||
    kr_fail "ConfigMap $1/$2 could not be changed"
  kr_did "updated ConfigMap $1/$2; the old one is in $KR_KEPT_MAP"
}

kr_token_of() { kr_kubectl -n "$1" get secret "$2" -o 'jsonpath={.data.token}' </dev/null; }
kr_has_token() { [ -n "$(kr_token_of "$@")" ]; }

# kr_is_rejected NAMESPACE NAME: succeed only if a TokenReview rejects the Secret's token. The token is in no argument.
kr_is_rejected() {
  kr_token=$(kr_token_of "$@" | base64 -d | tr -cd 'A-Za-z0-9._-') && [ -n "$kr_token" ] || return 1
  kr_said=$(printf '{"apiVersion":"authentication.k8s.io/v1","kind":"TokenReview","spec":{"token":"%s"}}' "$kr_token" |
    kr_kubectl create --validate=false -f - -o 'jsonpath={.status.authenticated}' 2>/dev/null) && [ "$kr_said" != true ]
}

# kr_follow_tokens: remove rejected tokens from their Secrets, and wait until kube-controller-manager fills in new ones.
# A Secret keeps its name, so pods still find it.
kr_follow_tokens() {
  kr_secrets=$(kr_kubectl get secrets -A --field-selector "$KR_TOKENS" \
    -o 'jsonpath={range .items[*]}{.metadata.namespace} {.metadata.name}{"\n"}{end}') ||
    kr_fail "the Secrets with tokens could not be listed"
  printf '%s\n' "$kr_secrets" | {
    kr_n=0
    while read -r kr_space kr_name; do
      kr_progress
      [ -n "$kr_name" ] && kr_is_rejected "$kr_space" "$kr_name" || continue
      kr_kubectl -n "$kr_space" patch secret "$kr_name" -p '{"data":{"token":null}}' >/dev/null </dev/null &&
        kr_wait 120 "a new token" kr_has_token "$kr_space" "$kr_name" ||
        kr_fail "Secret $kr_space/$kr_name did not get a new token"
      kr_n=$((kr_n + 1))
    done
    [ "$kr_n" -eq 0 ] || kr_did "renewed the tokens in $kr_n Secrets"
  } || exit $?
}

# kr_is_published: succeed if kube-root-ca.crt, from which new pods get the CA, has the new one or does not exist
# (before Kubernetes 1.20, pods get the CA from their Secret).
kr_is_published() {
  kr_root=$(kr_kubectl get configmap kube-root-ca.crt --ignore-not-found -o 'jsonpath={.data.ca\.crt}') || return 1
  case $kr_root in '' | *"$(cat "$KR_ARG_CA")"*) ;; *) return 1 ;; esac
}

kr_ca=$(base64 <"$KR_ARG_CA" | tr -d '\n')
kr_follow_map kube-public cluster-info
kr_follow_map kube-system kube-proxy
kr_follow_map kube-system kubeadm-config
[ -z "$KR_ARG_NEW_CA" ] || kr_wait 120 "kube-controller-manager to publish the CA" kr_is_published ||
  kr_fail "ConfigMap kube-system/kube-root-ca.crt does not have $KR_ARG_CA: check --root-ca-file"
[ -z "$KR_ARG_NEW_KEYS" ] || kr_follow_tokens
kr_mark_unfinished "$KR_ARG_PODS_MARK-$(date +%s)"
kr_value mark "$KR_UNFINISHED"
