# shellcheck shell=sh
# The rules that kube-apiserver has added to KR_ARG_PATHS at its restart are part of the repair. Needs object_lib.sh.
# Requires: paths
for kr_at in $KR_ARG_PATHS; do
  kr_with 8 GET "$kr_at"
  if [ "$KR_CODE" = 200 ]; then kr_object_wrote "$kr_at"
  else kr_note "the change of ${kr_at##*/v1/} cannot be undone, because it could not be read: $(kr_answered)"; fi
done
