# shellcheck shell=sh
# Part of section kubelet: the files that `kubeadm upgrade` has replaced in the last 30 days, without their secrets. On
# a node without kubeadm's backup directories, this starts no program.

# kr_replaced_by_runs DIRECTORY PATH MODE: report the copies that our runs have saved of the file, which have kept their
# times, and the checksums that those runs have left at the path.
kr_replaced_by_runs() {
  local run
  for run in "$1"/*; do
    [ -f "$run/files$2" ] && [ -z "$(kr_with_key "$run/files$2")" ] || continue
    printf 'val\treplaced_saved\t%s\t%s\n' "$2" "$run/files$2"
    kr_guarded "$run/files$2" "$3"
    grep -sF -e "$TAB$2" "$run/written" | sed "s/^/val${TAB}replaced_written$TAB/"
  done
}

# kr_replaced_copy COPY PATH MODE: report a copy that kubeadm has kept of the file. Add both to KR_REPLACED.
kr_replaced_copy() {
  [ -f "$1" ] && [ -s "$1" ] && [ -f "$2" ] || return 0
  printf 'val\treplaced\t%s\t%s\n' "$2" "$1"
  kr_guarded "$1" "$3"
  case $KR_REPLACED$NL in
    *"$NL$2$NL"*) ;;
    *)
      KR_REPLACED=$KR_REPLACED$NL$2
      [ "$3" != env ] || kr_guarded "$2" env
      kr_replaced_by_runs /var/lib/kuberevive "$2" "$3" ;;
  esac
  KR_REPLACED=$KR_REPLACED$NL$1
}

# kr_replaced_in DIRECTORY FLAGS-FILE: report the copies in one of kubeadm's directories, and its time.
kr_replaced_in() {
  local component
  kr_stat "$1" data
  for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    [ -f "$1/$component.yaml" ] && [ -z "$(kr_with_key "$1/$component.yaml")" ] || continue
    kr_replaced_copy "$1/$component.yaml" "$KR_MANIFESTS/$component.yaml" component
  done
  # kubeadm writes no other configuration, such as that of Kubespray.
  case $KUBELET_CONFIG in */kubelet/config.yaml) kr_replaced_copy "$1/config.yaml" "$KUBELET_CONFIG" config ;; esac
  kr_replaced_copy "$1/kubeadm-flags.env" "$2" env
}

# kr_replaced_files FLAGS-FILE: report the copies in the newest directories, and the checksums.
kr_replaced_files() {
  local flags_file directory recent
  flags_file=$1 KR_REPLACED=''
  set --
  for directory in "$KR_CONF_DIR"/tmp/kubeadm-backup-manifests* "$KR_CONF_DIR"/tmp/kubeadm-kubelet-*; do
    [ ! -d "$directory" ] || set -- "$@" "$directory"
  done
  [ $# -gt 0 ] || return 0
  recent=$(find "$@" -prune -mtime -30 -exec ls -1dt {} + 2>/dev/null | head -n 24)$NL
  while [ -n "${recent#"$NL"}" ]; do
    kr_replaced_in "${recent%%"$NL"*}" "$flags_file"
    recent=${recent#*"$NL"}
  done
  [ -n "$KR_REPLACED" ] || return 0
  # shellcheck disable=SC2086 # a list of paths
  (IFS=$NL; set -f; kr_out replaced_sums sha256sum $KR_REPLACED)
}
