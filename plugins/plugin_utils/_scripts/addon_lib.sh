# shellcheck shell=sh
# For repairs of add-ons, by default in kube-system. Needs admin.sh. Their ConfigMaps stay on the node.

kr_kubectl() { kr_limit 60 kubectl --kubeconfig "$KR_CONF" -n kube-system "$@" --cache-dir=/run/kuberevive/kubectl; }

# kr_addon_keep NAME [KIND/NAME…]: backs up that ConfigMap, and those of the objects that exist, into KR_KEPT_MAP.
kr_addon_keep() {
  KR_BACKUP=$(kr_backup_dir) || kr_refuse no_room "there is no place on this node for a backup: free some space first"
  KR_KEPT_MAP=$KR_BACKUP/addon-$1.json
  kr_map=$1
  shift
  kr_kubectl get "configmap/$kr_map" "$@" --ignore-not-found -o json >"$KR_KEPT_MAP" && [ -s "$KR_KEPT_MAP" ] ||
    kr_refuse no_backup "ConfigMap $kr_map could not be backed up"
  kr_flush "$KR_KEPT_MAP"
  printf '@backup %s\n' "$KR_BACKUP"
}

kr_admin
[ -n "$KR_CONF" ] || kr_refuse no_kubeconfig "there is no kubeconfig with administrator rights on this node"
kr_have kubectl || kr_refuse no_kubectl "there is no kubectl on this node"
