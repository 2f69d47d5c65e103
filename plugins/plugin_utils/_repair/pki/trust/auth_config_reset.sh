# shellcheck shell=sh
# Deletes kube-system/extension-apiserver-authentication after a backup, and waits until an
# API server has recreated it.
KR_AT=/api/v1/namespaces/kube-system/configmaps/extension-apiserver-authentication

# kr_recreated: succeed if the ConfigMap exists with a new UID and has the client CA.
kr_recreated() {
  kr_with 5 GET "$KR_AT?pretty=0"
  case $KR_CODE$KR_BODY in *"\"uid\":\"$kr_uid\""*) return 1 ;; 200*'"client-ca-file"'*) return 0 ;; *) return 1 ;; esac
}

kr_admin
kr_with 8 GET "$KR_AT?pretty=0"
case $KR_CODE in
  200)
    kr_uid=$(printf '%s\n' "$KR_BODY" | sed -n 's/.*"uid":"\([^"]*\)".*/\1/p' | head -n 1)
    KR_BACKUP=$(kr_backup_dir) ||
      kr_refuse no_room "there is no place on this node to back up its content: free some space first"
    printf '%s\n' "$KR_BODY" | grep -v '^@code=' >"$KR_BACKUP/extension-apiserver-authentication.json" ||
      kr_refuse no_room "there is no space on this node to back up its content: free some space first"
    kr_flush "$KR_BACKUP/extension-apiserver-authentication.json"
    printf '@backup %s\n' "$KR_BACKUP"
    kr_with 8 DELETE "$KR_AT" -H 'Content-Type: application/json' --data "{\"preconditions\":{\"uid\":\"$kr_uid\"}}"
    case $KR_CODE in 200 | 404 | 409) ;; *) kr_fail "could not delete it: $(kr_answered)" ;; esac
    kr_did "deleted kube-system/extension-apiserver-authentication; its content is in $KR_BACKUP" ;;
  404) kr_uid=none kr_note "it is already deleted" ;;
  *) kr_fail "could not read it: $(kr_answered)" ;;
esac
kr_wait 120 "a kube-apiserver to recreate it" kr_recreated ||
  kr_fail "no kube-apiserver has recreated it within $KR_WAITED s"
kr_note "kube-apiserver has recreated it"
