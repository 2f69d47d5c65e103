# shellcheck shell=sh
# Deletes the Node object KR_ARG_NODE, which is kept as a file. KR_ARG_RENEWED: when its kubelet last renewed its lease
# (-: there was no lease); if it has done so since, the machine runs.
# Requires: node renewed
kr_admin
kr_with 8 GET "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/$KR_ARG_NODE?pretty=0"
case $KR_CODE$KR_BODY in
  404* | 200*"\"renewTime\":\"$KR_ARG_RENEWED"*) ;;
  200*) kr_refuse alive "the kubelet of $KR_ARG_NODE has renewed its lease, so the machine is running" ;;
  *) kr_fail "the lease of $KR_ARG_NODE could not be read: $(kr_answered)" ;;
esac
kr_with 8 GET "/api/v1/nodes/$KR_ARG_NODE?pretty=0"
case $KR_CODE in
  200)
    kr_uid=$(printf '%s\n' "$KR_BODY" | tr ',' '\n' | sed -n 's/.*"uid":"\([^"]*\)".*/\1/p' | head -n 1)
    KR_BACKUP=$(kr_backup_dir) ||
      kr_refuse no_room "there is no place on this node to back up the Node object: free some space first"
    kr_file=$KR_BACKUP/node-$KR_ARG_NODE.json
    printf '%s\n' "$KR_BODY" | grep -v '^@code=' >"$kr_file" ||
      kr_refuse no_room "there is no space on this node to back up the Node object: free some space first"
    kr_flush "$kr_file"
    printf '@backup %s\n' "$KR_BACKUP"
    kr_with 8 DELETE "/api/v1/nodes/$KR_ARG_NODE" -H 'Content-Type: application/json' \
      --data "{\"preconditions\":{\"uid\":\"$kr_uid\"}}"
    [ "$KR_CODE" = 200 ] || kr_fail "Node $KR_ARG_NODE could not be deleted: $(kr_answered)"
    kr_did "deleted Node $KR_ARG_NODE, whose pods start elsewhere now; it is kept in $kr_file" ;;
  404) kr_note "Node $KR_ARG_NODE is already deleted" ;;
  *) kr_fail "Node $KR_ARG_NODE could not be read: $(kr_answered)" ;;
esac
