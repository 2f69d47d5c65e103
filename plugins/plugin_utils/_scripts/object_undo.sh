# shellcheck shell=sh
# Objects of the API that an earlier run has changed. Needs admin.sh and object_lib.sh. KR_ARG_DO:
# read    each of KR_ARG_PATHS as it is now; one that cannot be read is left out
# write   one request for the object KR_ARG_PATH: KR_ARG_METHOD, KR_ARG_TO, and KR_ARG_BODY in base64

kr_objects_now() {
  for kr_at in $KR_ARG_PATHS; do
    kr_with 8 GET "$kr_at"
    case $KR_CODE in 200 | 404) kr_value "$kr_at" "$(kr_object_coded)" ;; esac
  done
}

kr_object_return() {
  kr_object_keep "$KR_ARG_PATH"
  kr_with 8 "$KR_ARG_METHOD" "$KR_ARG_TO" -H 'Content-Type: application/json' \
    --data "$(printf %s "$KR_ARG_BODY" | base64 -d)"
  case $KR_ARG_METHOD:$KR_CODE in
    *:409) kr_refuse changed "${KR_ARG_PATH##*/v1/} was changed meanwhile" ;;
    DELETE:200)
      KR_CODE=404
      kr_did "deleted ${KR_ARG_PATH##*/v1/}, which did not exist before" ;;
    *:20[01]) kr_did "restored ${KR_ARG_PATH##*/v1/}" ;;
    *) kr_fail "${KR_ARG_PATH##*/v1/} could not be restored: $(kr_answered)" ;;
  esac
  kr_object_wrote "$KR_ARG_PATH"
}

[ "$KR_ARG_DO" = write ] || KR_NO_JOURNAL=1 # --check writes nothing on a node
kr_admin
case $KR_ARG_DO in
  read) kr_objects_now ;;
  write) kr_object_return ;;
esac
