# shellcheck shell=sh
# Section host: read disks, clock, swap, units and mounts. Only a nearly full disk is searched for files.

# kr_host_paths: set KR_PATHS to the existing directories that Kubernetes writes to.
kr_host_paths() {
  kr_lookup "$(kr_yaml /etc/docker/daemon.json)" data-root graph
  kr_docker_root=$KR_PICK
  kr_settings=$(kr_toml /etc/containerd/config.toml)
  kr_lookup "$kr_settings" state
  KR_CONTAINERD_STATE=$KR_PICK
  kr_lookup "$kr_settings" root
  kr_containerd_root=$KR_PICK
  case $KR_RUNTIME_UNIT in
    docker) KR_IMAGES=${kr_docker_root:-/var/lib/docker} ;;
    containerd) KR_IMAGES=${kr_containerd_root:-/var/lib/containerd} ;;
    *) KR_IMAGES=/var/lib/containers ;;
  esac
  kr_pick "$ETCD_TEXT" data-dir /var/lib/etcd
  KR_PATHS=
  for kr_p in / /etc/kubernetes /var /var/log /var/log/pods /var/lib /var/tmp /tmp /run "$KUBELET_ROOT" \
    "$KR_PICK" "${kr_docker_root:-/var/lib/docker}" "${kr_containerd_root:-/var/lib/containerd}" /var/lib/containers; do
    if kr_mounts_hide "$kr_p"; then kr_val cut_off "$kr_p"
    elif [ -d "$kr_p" ]; then KR_PATHS="$KR_PATHS $kr_p"; fi
  done
}

# kr_host_disks: report space and inodes, with one df call each. df answers in the order of the paths.
kr_host_disks() {
  kr_host_paths
  kr_val disk_paths "${KR_PATHS# }"
  kr_val images "$KR_IMAGES"
  # shellcheck disable=SC2086 # paths without blanks
  KR_DF=$(kr_limit 4 df -P -k $KR_PATHS 2>&1)
  # shellcheck disable=SC2086 # the same
  KR_DF_INODES=$(kr_limit 4 df -P -i $KR_PATHS 2>&1)
  kr_text df "$KR_DF"
  kr_text df_inodes "$KR_DF_INODES"
}

# kr_host_elsewhere PLACE: succeed if PLACE leads through a symbolic link to a mount point.
kr_host_elsewhere() {
  kr_real=$(kr_limit 2 readlink -f "$1" 2>/dev/null)
  [ -n "$kr_real" ] && [ "$kr_real" != "$1" ] && grep -qF " $kr_real " /proc/mounts
}

# Report swap, mounts and fstab. Options in fstab may hold passwords: only device, mount point and type leave the node.
# shellcheck disable=SC2016 # fields of awk
KR_MOUNTS=$KR_FSTAB$KR_REMOTE'
  FILENAME == "/proc/swaps" { if (FNR > 1) printf "val\tswap\t%s %s %s %s\n", $1, $2, $3, $4; next }
  FILENAME == "/proc/mounts" {
    there[$2] = 1
    if ($3 ~ /^(ext[234]|xfs|btrfs|zfs|f2fs|jfs|reiserfs|bcachefs|overlay|composefs|erofs|squashfs)$/ &&
      $2 !~ /\/(overlay2|pods|volumes|rootfs|containers)\//) {
      # Since Linux 6.15 ext4 keeps "rw" after an error and adds emergency_ro; a file system that was shut down
      # takes no write either.
      ro = ($4 ~ /(^|,)(ro|emergency_ro|shutdown)(,|$)/) ? "ro" : "rw"
      printf "val\tmount\t%s %s %s %s\n", $2, $1, $3, ro
    }
    next
  }
  { sub(/\r$/, "") }
  swaps_at_boot() { printf "val\tfstab_swap\t%s\n", $1 }
  /^[ \t]*#/ || NF < 2 || $3 == "swap" { next }
  {
    place = $2; gsub(/\/+/, "/", place); if (length(place) > 1) sub(/\/$/, "", place)
    if (option("ro", "rw")) printf "val\tfstab_ro\t%s\n", place
    if (place !~ /^\// || place in there) next
    if (option("noauto", "auto") || $4 ~ /(^|,)(x-|comment=)systemd.automount(,|$)/) next
    printf "val\tfstab_missing\t%s %s %s\n", place, $1, (NF > 2 ? $3 : "auto")
  }'

kr_host_mounts() {
  set -- /proc/mounts
  for kr_f in /etc/fstab /proc/swaps; do [ ! -r "$kr_f" ] || set -- "$@" "$kr_f"; done
  KR_MOUNTED=$(awk "$KR_MOUNTS" "$@" 2>/dev/null)
  kr_mounts_silent "$KR_MOUNTED"
  kr_mounts_report
  case $KR_MOUNTED in
    *"${TAB}swap$TAB"* | *fstab_missing*) printf '%s\n' "$KR_MOUNTED" | kr_host_own ;;
    *) printf '%s\n' "$KR_MOUNTED" ;;
  esac
}

# kr_host_own <RECORDS: drop "missing" mounts that are mounted behind a link, and swap areas that do not exist here: a
# container sees the swap of its host.
kr_host_own() {
  while IFS= read -r kr_line; do
    kr_w=${kr_line#val"$TAB"*"$TAB"}
    kr_w=${kr_w%% *}
    case $kr_line in
      *fstab_missing*) kr_host_elsewhere "$kr_w" && continue ;;
      val"$TAB"swap"$TAB"*) [ -e "$(kr_unescaped "$kr_w")" ] || continue ;;
    esac
    printf '%s\n' "$kr_line"
  done
}

# kr_host_bridge: report the pods' bridge, and whether the kernel passes its packets to the iptables rules of services.
kr_host_bridge() {
  for kr_b in cni0 cbr0; do
    [ -d "/sys/class/net/$kr_b/bridge" ] || continue
    kr_w=missing
    [ ! -r /proc/sys/net/bridge/bridge-nf-call-iptables ] || read -r kr_w </proc/sys/net/bridge/bridge-nf-call-iptables
    kr_val bridge "$kr_b $kr_w"
  done
  # After a boot, there is no bridge until a pod starts. Without br_netfilter, Flannel exits before it creates its own.
  [ ! -d /proc/sys/net/bridge ] && [ ! -d /sys/class/net/cni0 ] || return 0
  kr_cni_configs
  [ -z "$KR_CNI_FILE" ] || while read -r kr_w || [ -n "$kr_w" ]; do
    case $kr_w in *'"flannel"'* | *'"bridge"'*'"cni0"'*) kr_val bridge "cni0 missing"; return ;; esac
  done <"$KR_CNI_FILE"
}

kr_host_units() {
  kr_have systemctl || return 0
  kr_val plane_units "$KR_PLANE_UNITS"
  kr_text units "$KR_SYSTEMD" "$KR_SYSTEMD_RC"
  kr_listed=$(kr_host_list 2>&1 </dev/null)
  kr_text swap_units "$kr_listed" "$?"
  KR_UNITS_OFF=$kr_listed
  kr_host_swap_starts "$kr_listed"
}

# kr_host_swap_starts LIST: report the masks that outlast a reboot, and what starts each swap unit of the list.
kr_host_swap_starts() {
  for kr_f in /etc/systemd/system/swap.target /etc/systemd/system/*.swap; do
    [ ! -e "$kr_f" ] || [ -s "$kr_f" ] || kr_val swap_mask "${kr_f##*/}"
  done
  case $1 in *'.swap '*) ;; *) return 0 ;; esac
  # shellcheck disable=SC2046 # names of units have no blanks
  kr_out swap_starts kr_limit 3 systemctl show --no-pager -p Id -p WantedBy -p RequiredBy -- \
    $(printf '%s\n' "$1" | awk '$1 ~ /\.swap$/ { print $1 }')
}

# kr_host_list: list all swap units, and the mount units that are not active: a node has hundreds of active ones.
kr_host_list() {
  kr_listed=$(kr_limit 3 systemctl list-units --type=swap --type=mount --all --no-legend --plain --no-pager) || return
  printf '%s\n' "$kr_listed" | awk '$1 ~ /\.swap$/ || $3 != "active"'
}

# kr_host_lost_disks: if etcd's directory holds no data, report unmounted devices that seem to belong there, although
# neither fstab nor a unit says so.
kr_host_lost_disks() {
  [ -n "$ETCD_TEXT" ] || return 0
  kr_pick "$ETCD_TEXT" data-dir /var/lib/etcd
  kr_dir=$KR_PICK
  kr_pick "$ETCD_TEXT" wal-dir "$kr_dir/member/wal"
  # A failed start of etcd may have created files, but without a WAL they hold no data.
  case $(kr_limit 2 ls "$KR_PICK" 2>/dev/null)$NL in *".wal$NL"*) return 0 ;; esac
  kr_idle_disks "$kr_dir"
}

kr_host_datasets() {
  kr_have zfs || return 0
  kr_limit 3 zfs list -H -t filesystem -o name,mountpoint,mounted,canmount 2>/dev/null |
    awk -F '\t' '$2 ~ /^\/./ && $3 == "no" && $4 == "on" { printf "val\tdataset_missing\t%s %s\n", $2, $1 }'
}

# kr_host_full MOUNT: report what could be freed on the file system, and its largest files.
kr_host_full() {
  kr_progress
  kr_audit_log
  kr_rows=$(kr_ladder "$1" 8) # a repair frees only what this search finds
  kr_progress
  for kr_lister in kr_ladder_oldest kr_ladder_largest; do printf '%s\n' "$kr_rows" | "$kr_lister" "$1"; done |
    awk '{ print "val\tcandidate\t" $0 }'
  printf '%s\n' "$kr_rows" | awk -F '\t' -v mount="$1" '
    NF { count[$1]++; sum[$1] += $2 }
    END { for (rung in count) printf "val\tfreeable\t%s %d %.0f %s\n", rung, count[rung], sum[rung], mount }'
  kr_mounts_find 2 "$1" -type f -size +40960 -exec stat -c '%b %n' {} + 2>/dev/null | sort -rn | head -n 12 |
    awk '{ size = $1 * 512; sub(/^[0-9]+ /, ""); gsub(/\t/, " "); printf "val\teater\t%.0f %s\n", size, $0 }'
}

# kr_host_inodes MOUNT: report the mail queues that could be archived, and the directories with the most files.
kr_host_inodes() {
  kr_ladder_mail "$1" 2 | awk -F '\t' -v mount="$1" '{ printf "val\tfreeable\t%s %d 0 %s\n", $1, $2, mount }'
  # awk counts, because sort would want a temporary file for so many lines.
  kr_mounts_find 3 "$1" -type f -print 2>/dev/null | awk '{ sub(/\/[^\/]*$/, ""); count[$0]++ }
    END {
      for (place in count) if (count[place] > 1000) { name = place; gsub(/\t/, " ", name); print count[place], name }
    }' |
    kr_sort -rn | head -n 5 | sed 's/^/val\tcrowd\t/'
}

# kr_host_low DF-OUTPUT: print the mounts with less than 10 % left, once each.
kr_host_low() {
  kr_seen=$NL
  printf '%s\n' "$1" | while read -r _ kr_size _ kr_free _ kr_m; do
    case $kr_size in '' | 0 | *[!0-9]*) continue ;; esac
    case $kr_free in '' | *[!0-9]*) continue ;; esac
    case $kr_seen in *"$NL$kr_m$NL"*) continue ;; esac
    [ "$kr_free" -lt "$((kr_size / 10))" ] || continue
    kr_seen=$kr_seen$kr_m$NL
    printf '%s\n' "$kr_m"
  done
}

# kr_host_errors: report the errors that ext4 has recorded since its last fsck: device, count, time of the last error.
kr_host_errors() {
  for kr_f in /sys/fs/ext4/*/errors_count; do
    { read -r kr_n <"$kr_f" && [ "$kr_n" != 0 ] && read -r kr_w <"${kr_f%/*}/last_error_time"; } 2>/dev/null || continue
    kr_name=${kr_f%/*}
    kr_name=${kr_name##*/}
    [ ! -r "/sys/block/$kr_name/dm/name" ] || read -r kr_name <"/sys/block/$kr_name/dm/name"
    kr_val disk_errors "$kr_name $kr_n $kr_w"
  done
}

# kr_host_repairing: report whether a script holds the control plane lock (kr_alone). Scripts outlive a killed run.
kr_host_repairing() {
  { read -r kr_w </run/kuberevive/control_plane.lock; } 2>/dev/null && [ -L "/proc/$kr_w/fd/9" ] || return 0
  case $(readlink "/proc/$kr_w/fd/9") in */control_plane.lock) kr_val repairing yes ;; esac
}

# kr_host_unfinished: report the marker files of unfinished repairs (see kr_mark_unfinished).
kr_host_unfinished() {
  kr_host_marks /var/lib/kuberevive/*/unfinished-*
  kr_host_marks /run/kuberevive/*/unfinished-*
  kr_host_marks /dev/shm/kuberevive/*/unfinished-*
}

# kr_host_marks FILE…: report the marker files if we own their top directory: in /dev/shm, any user could create it.
kr_host_marks() {
  [ -e "$1" ] && [ "$(stat -c %u "${1%/*/*}")" = "$(id -u)" ] || return 0
  for kr_f in "$@"; do [ ! -f "$kr_f" ] || kr_val unfinished "$kr_f"; done
}

# kr_host_shutdown: on the first day of a boot, report what a shutdown before it has left (see shutdown.py).
kr_host_shutdown() {
  read -r kr_up _ </proc/uptime
  kr_val uptime "${kr_up%.*}"
  [ "${kr_up%.*}" -lt 86400 ] && [ ! -d /run/kuberevive/shutdown ] || return 0
  { read -r kr_w </var/lib/kuberevive/shutdown.json; } 2>/dev/null || return 0
  kr_val shutdown "$kr_w"
  kr_out shutdown_problems grep -m 10 ' problem ' /var/lib/kuberevive/shutdown.log
  kr_out shutdown_ended stat -c %Y /var/lib/kuberevive/shutdown.log
  kr_out pod_logs kr_limit 3 stat -L -c %Y /var/log/pods/*/*/*.log
}

# kr_host_armed DIRECTORY: report the shutdown whose steps are in this directory, if there is one.
kr_host_armed() {
  set -- "$1"/*/steps
  [ -f "$1" ] || return 0
  for kr_f; do
    kr_d=${kr_f%/*}
    kr_val armed_run "${kr_d##*/}"
  done
  ! grep -qsx KR_ARG_HARD=true "$kr_d/steps" || kr_val armed_deadline yes
  kr_out armed_steps grep -sE '^[a-z_0-9]+ (done|began)$' "$kr_d/log"
  kr_out armed_units kr_limit 3 systemctl is-active 'kuberevive-shutdown-*'
}

kr_section_host() {
  date "+val${TAB}node_time$TAB%s.%N"
  kr_have hwclock || kr_val lacks hwclock
  read -r kr_w </proc/sys/kernel/hostname
  kr_val hostname "$kr_w"
  read -r kr_w </proc/sys/net/ipv4/ip_forward
  kr_val ip_forward "$kr_w"
  read -r kr_w </proc/sys/net/ipv6/conf/all/forwarding && kr_val ipv6_forward "$kr_w"
  kr_host_bridge
  # Identify the machine by three values: containers of one kernel share the boot ID, and clones share what is on disk.
  # Only a hash of the machine-id leaves the node.
  read -r kr_w </proc/sys/kernel/random/boot_id
  kr_id=$(sha256sum </etc/machine-id)
  kr_val machine "$kr_w $(readlink /proc/self/ns/pid) ${kr_id%"${kr_id#????????????????}"}"
  # A hypervisor gives a clone another UUID.
  { read -r kr_w </sys/class/dmi/id/product_uuid && kr_val hardware "$kr_w"; } 2>/dev/null
  # Report the lock of a run (see run_lock.sh), and the uptime, by which the lock expires.
  { read -r kr_w </run/kuberevive/run && read -r kr_up _ </proc/uptime && kr_val run "$kr_w ${kr_up%.*}"; } 2>/dev/null
  kr_host_shutdown
  kr_host_armed /run/kuberevive/shutdown
  kr_host_repairing
  kr_host_unfinished
  { read -r kr_w </var/lib/kuberevive/last-backup && kr_val last_backup "$kr_w"; } 2>/dev/null
  kr_val runtime "$KR_RUNTIME_UNIT"
  kr_switched failSwapOn fail-swap-on
  kr_val fail_swap_on "$KR_PICK"
  kr_host_mounts
  KR_DATASETS=$(kr_host_datasets) KR_UNITS_OFF=''
  [ -z "$KR_DATASETS" ] || printf '%s\n' "$KR_DATASETS"
  kr_host_lost_disks
  kr_host_disks
  kr_host_errors
  kr_host_units
  kr_volumes "$KR_UNITS_OFF"
  kr_kernel
  kr_host_low "$KR_DF" | while read -r kr_m; do kr_host_full "$kr_m"; done
  kr_host_low "$KR_DF_INODES" | while read -r kr_m; do
    kr_host_inodes "$kr_m"
    case $NL$(kr_host_low "$KR_DF")$NL in *"$NL$kr_m$NL"*) ;; *) kr_host_full "$kr_m" ;; esac
  done
}
