# shellcheck shell=sh
# Saves the record of the key KR_ARG_ETCD_KEY (base64) on this node as the file KR_ARG_SAVED_AS, and deletes the key if
# its last change is still that of KR_ARG_REVISION. The record may be a secret, so it stays on the node.
# Writes only: the saved record.
# Requires: etcd_key peer_endpoint revision saved_as title
kr_kv() { kr_etcd_request 10 -d "$2" "$KR_ARG_PEER_ENDPOINT/v3/kv/$1" 2>&1; }

kr_key="\"key\":\"$KR_ARG_ETCD_KEY\""
kr_record=$(kr_kv range "{$kr_key}") || kr_fail "$KR_ARG_TITLE could not be read from etcd"
case $kr_record in
  *"\"mod_revision\":\"$KR_ARG_REVISION\""*) ;;
  *'"kvs"'*) kr_refuse changed "$KR_ARG_TITLE was written since it was examined: run again" ;;
  *'"header"'*) kr_note "$KR_ARG_TITLE is gone already"; echo @done; exit 0 ;;
  *) kr_fail "$KR_ARG_TITLE could not be read from etcd" ;;
esac
kr_backup_text "$KR_ARG_SAVED_AS" "$kr_record"
kr_same="{$kr_key,\"target\":\"MOD\",\"result\":\"EQUAL\",\"mod_revision\":\"$KR_ARG_REVISION\"}"
kr_said=$(kr_kv txn "{\"compare\":[$kr_same],\"success\":[{\"request_delete_range\":{$kr_key}}]}")
case $kr_said in
  *'"succeeded":true'*) kr_did "deleted $KR_ARG_TITLE from etcd; its record is in $KR_BACKUP/$KR_ARG_SAVED_AS" ;;
  *'"header"'*) kr_refuse changed "$KR_ARG_TITLE was written since it was examined: run again" ;;
  *) kr_fail "it is unknown whether $KR_ARG_TITLE was deleted: $(kr_safe "$kr_said")" ;;
esac
