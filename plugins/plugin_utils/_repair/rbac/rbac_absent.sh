# shellcheck shell=sh
# Refuses to restart kube-apiserver unless it answers 404 for one of the objects KR_ARG_ABSENT. Needs admin.sh.
# KR_ARG_BY_ETCD: their keys are absent from etcd. That suffices if the API admits nobody, as without the admin roles.
# Requires: absent by_etcd

kr_one_absent() {
  for kr_at in $KR_ARG_ABSENT; do ! kr_absent "$kr_at" || return 0; done
  return 1
}

if [ -n "$KR_ARG_ABSENT" ] && { [ -z "$KR_ARG_BY_ETCD" ] || (kr_admin) >/dev/null; }; then
  kr_admin
  kr_one_absent || kr_refuse exists "the roles and bindings that seemed to be missing exist: run again"
fi
