# shellcheck shell=sh
# Before kube-apiserver is restarted for the missing objects KR_ARG_ABSENT: refuses unless it says 404 for one of them.
# KR_ARG_BY_ETCD: their keys are not in etcd. That must do if it lets nobody ask, as without the roles of
# administrators. Needs admin.sh.
# Requires: absent by_etcd

kr_one_absent() {
  for kr_at in $KR_ARG_ABSENT; do ! kr_absent "$kr_at" || return 0; done
  return 1
}

if [ -n "$KR_ARG_ABSENT" ] && { [ -z "$KR_ARG_BY_ETCD" ] || (kr_admin) >/dev/null; }; then
  kr_admin
  kr_one_absent || kr_refuse exists "the roles and bindings that seemed to be missing exist: run again"
fi
