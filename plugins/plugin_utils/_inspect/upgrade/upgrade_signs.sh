# shellcheck shell=sh
# The signs of `kubeadm upgrade` that every inspection reports. Unless kubeadm runs, they cost no program.

# kr_upgrading: set KR_UPGRADING to the PID of a kubeadm that upgrades this node, or fail. A plan or a dry run changes
# nothing, and does not count.
kr_upgrading() {
  kr_find_own kubeadm || return 1
  for KR_UPGRADING in $KR_PIDS; do
    case " $({ tr '\000' ' ' <"/proc/$KR_UPGRADING/cmdline"; } 2>/dev/null) " in
      *' --dry-run '* | *' --dry-run=true '* | *' --help '* | *' -h '*) ;;
      *' upgrade '*'apply '* | *' upgrade '*'node '*) return 0 ;;
    esac
  done
  return 1
}

# kr_upgrade_signs: report a running kubeadm with its age, and the newest directory that an upgrade has made.
kr_upgrade_signs() {
  local directory newest uptime
  if kr_upgrading && kr_newest "$KR_UPGRADING"; then
    read -r uptime _ </proc/uptime
    kr_val kubeadm_pid "$KR_UPGRADING"
    kr_val kubeadm_runs_for "$((KR_BOOT + ${uptime%.*} - KR_SINCE))"
  fi
  newest=''
  for directory in "$KR_CONF_DIR"/tmp/kubeadm-backup-manifests* "$KR_CONF_DIR"/tmp/kubeadm-upgraded-manifests* \
    "$KR_CONF_DIR"/tmp/kubeadm-kubelet-config*; do
    [ -d "$directory" ] || continue
    # shellcheck disable=SC3013 # every shell of a node has -nt
    [ -n "$newest" ] && [ "$newest" -nt "$directory" ] || newest=$directory
  done
  [ -z "$newest" ] || kr_val upgrade_directory "${newest##*/}"
}
