# shellcheck shell=sh
# For repairs of add-ons, by default in kube-system. Needs admin.sh. The backups stay on the node.
# Optional: precheck

KR_CACHE=/run/kuberevive/kubectl
[ -z "${KR_ARG_PRECHECK:-}" ] || KR_CACHE=/dev/null # a precheck writes nothing on the node
kr_kubectl() { kr_limit 60 kubectl --kubeconfig "$KR_CONF" -n kube-system "$@" --cache-dir="$KR_CACHE"; }

# kr_addon_keep NAME WORD…: back up the objects that "kubectl get WORD…" finds to the file KR_KEPT_MAP.
kr_addon_keep() {
  kr_need_backups
  KR_KEPT_MAP=$KR_BACKUP/addon-$1.json
  kr_map=$1
  shift
  kr_kubectl get "$@" --ignore-not-found -o json >"$KR_KEPT_MAP" ||
    kr_refuse no_backup "the objects of $kr_map could not be saved on the node"
  kr_flush "$KR_KEPT_MAP"
  printf '@backup %s\n' "$KR_BACKUP"
}

# kr_addon_before MARK: print the path of the backup that was made before that mark (kr_mark_unfinished).
kr_addon_before() { echo "${1%/*}/addon-${1##*/unfinished-}.json"; }

# kr_addon_put_back MARK: restore the objects in the mark's backup, if there were any, and remove the mark.
kr_addon_put_back() {
  kr_before=$(kr_addon_before "$1")
  if [ -f "$kr_before" ] && [ ! -s "$kr_before" ]; then rm -f "$1"; return; fi
  grep -v '^ *"resourceVersion":' "$kr_before" | kr_kubectl replace -f - >/dev/null && rm -f "$1"
}

kr_admin
[ -n "$KR_CONF" ] || kr_refuse no_kubeconfig "there is no kubeconfig with administrator rights on this node"
kr_have kubectl || kr_refuse no_kubectl "there is no kubectl on this node"
