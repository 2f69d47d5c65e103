# shellcheck shell=sh
# Section host: read disks, clock, swap, units and mounts. Only a nearly full disk is searched for files.

# kr_host_paths: set KR_PATHS to the existing directories that Kubernetes writes to.
kr_host_paths() {
  local docker_root settings containerd_root path
  kr_lookup "$(kr_yaml /etc/docker/daemon.json)" data-root graph
  docker_root=$KR_PICK
  settings=$(kr_toml /etc/containerd/config.toml)
  kr_lookup "$settings" state
  KR_CONTAINERD_STATE=$KR_PICK
  kr_lookup "$settings" root
  containerd_root=$KR_PICK
  case $KR_RUNTIME_UNIT in
    docker) KR_IMAGES=${docker_root:-/var/lib/docker} ;;
    containerd) KR_IMAGES=${containerd_root:-/var/lib/containerd} ;;
    *) KR_IMAGES=/var/lib/containers ;;
  esac
  kr_pick "$ETCD_TEXT" data-dir /var/lib/etcd
  KR_PATHS=
  for path in / /etc/kubernetes /var /var/log /var/log/pods /var/lib /var/tmp /tmp /run "$KUBELET_ROOT" \
    "$KR_PICK" "${docker_root:-/var/lib/docker}" "${containerd_root:-/var/lib/containerd}" /var/lib/containers; do
    if kr_mounts_hide "$path"; then kr_val cut_off "$path"
    elif [ -d "$path" ]; then KR_PATHS="$KR_PATHS $path"; fi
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
  local real
  real=$(kr_limit 2 readlink -f "$1" 2>/dev/null)
  [ -n "$real" ] && [ "$real" != "$1" ] && grep -qF " $real " /proc/mounts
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
  local file
  set -- /proc/mounts
  for file in /etc/fstab /proc/swaps; do [ ! -r "$file" ] || set -- "$@" "$file"; done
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
  local line word
  while IFS= read -r line; do
    word=${line#val"$TAB"*"$TAB"}
    word=${word%% *}
    case $line in
      *fstab_missing*) kr_host_elsewhere "$word" && continue ;;
      val"$TAB"swap"$TAB"*) [ -e "$(kr_unescaped "$word")" ] || continue ;;
    esac
    printf '%s\n' "$line"
  done
}

# kr_host_bridge: report the pods' bridge, and whether the kernel passes its packets to the iptables rules of services.
kr_host_bridge() {
  local bridge word
  for bridge in cni0 cbr0; do
    [ -d "/sys/class/net/$bridge/bridge" ] || continue
    word=missing
    [ ! -r /proc/sys/net/bridge/bridge-nf-call-iptables ] || read -r word </proc/sys/net/bridge/bridge-nf-call-iptables
    kr_val bridge "$bridge $word"
  done
  # After a boot, there is no bridge until a pod starts. Without br_netfilter, Flannel exits before it creates its own.
  [ ! -d /proc/sys/net/bridge ] && [ ! -d /sys/class/net/cni0 ] || return 0
  kr_cni_configs
  [ -z "$KR_CNI_FILE" ] || while read -r word || [ -n "$word" ]; do
    case $word in *'"flannel"'* | *'"bridge"'*'"cni0"'*) kr_val bridge "cni0 missing"; return ;; esac
  done <"$KR_CNI_FILE"
}

kr_host_units() {
  local listed
  kr_have systemctl || return 0
  kr_val plane_units "$KR_PLANE_UNITS"
  kr_text units "$KR_SYSTEMD" "$KR_SYSTEMD_RC"
  listed=$(kr_host_list 2>&1 </dev/null)
  kr_text swap_units "$listed" "$?"
  KR_UNITS_OFF=$listed
  kr_host_swap_starts "$listed"
}

# kr_host_swap_starts LIST: report the masks that outlast a reboot, and what starts each swap unit of the list.
kr_host_swap_starts() {
  local file
  for file in /etc/systemd/system/swap.target /etc/systemd/system/*.swap; do
    [ ! -e "$file" ] || [ -s "$file" ] || kr_val swap_mask "${file##*/}"
  done
  case $1 in *'.swap '*) ;; *) return 0 ;; esac
  # shellcheck disable=SC2046 # names of units have no blanks
  kr_out swap_starts kr_limit 3 systemctl show --no-pager -p Id -p WantedBy -p RequiredBy -- \
    $(printf '%s\n' "$1" | awk '$1 ~ /\.swap$/ { print $1 }')
}

# kr_host_list: list all swap units, and the mount units that are not active: a node has hundreds of active ones.
kr_host_list() {
  local listed
  listed=$(kr_limit 3 systemctl list-units --type=swap --type=mount --all --no-legend --plain --no-pager) || return
  printf '%s\n' "$listed" | awk '$1 ~ /\.swap$/ || $3 != "active"'
}

# kr_host_lost_disks: if etcd's directory holds no data, report unmounted devices that seem to belong there, although
# neither fstab nor a unit says so.
kr_host_lost_disks() {
  local dir
  [ -n "$ETCD_TEXT" ] || return 0
  kr_pick "$ETCD_TEXT" data-dir /var/lib/etcd
  dir=$KR_PICK
  kr_pick "$ETCD_TEXT" wal-dir "$dir/member/wal"
  # A failed start of etcd may have created files, but without a WAL they hold no data.
  case $(kr_limit 2 ls "$KR_PICK" 2>/dev/null)$NL in *".wal$NL"*) return 0 ;; esac
  kr_idle_disks "$dir"
}

kr_host_datasets() {
  kr_have zfs || return 0
  kr_limit 3 zfs list -H -t filesystem -o name,mountpoint,mounted,canmount 2>/dev/null |
    awk -F '\t' '$2 ~ /^\/./ && $3 == "no" && $4 == "on" { printf "val\tdataset_missing\t%s %s\n", $2, $1 }'
}

# kr_host_full MOUNT: report what could be freed on the file system, and its largest files.
kr_host_full() {
  local rows lister
  kr_progress
  kr_audit_log
  rows=$(kr_freeable "$1" 8) # a repair frees only what this search finds
  kr_progress
  for lister in kr_freeable_oldest kr_freeable_largest; do printf '%s\n' "$rows" | "$lister" "$1"; done |
    awk '{ print "val\tcandidate\t" $0 }'
  printf '%s\n' "$rows" | awk -F '\t' -v mount="$1" '
    NF { count[$1]++; sum[$1] += $2 }
    END { for (level in count) printf "val\tfreeable\t%s %d %.0f %s\n", level, count[level], sum[level], mount }'
  kr_mounts_find 2 "$1" -type f -size +40960 -exec stat -c '%b %n' {} + 2>/dev/null | sort -rn | head -n 12 |
    awk '{ size = $1 * 512; sub(/^[0-9]+ /, ""); gsub(/\t/, " "); printf "val\teater\t%.0f %s\n", size, $0 }'
}

# kr_host_inodes MOUNT: report the mail queues that could be archived, and the directories with the most files.
kr_host_inodes() {
  kr_freeable_mail "$1" 2 | awk -F '\t' -v mount="$1" '{ printf "val\tfreeable\t%s %d 0 %s\n", $1, $2, mount }'
  # awk counts, because sort would want a temporary file for so many lines.
  kr_mounts_find 3 "$1" -type f -print 2>/dev/null | awk '{ sub(/\/[^\/]*$/, ""); count[$0]++ }
    END {
      for (place in count) if (count[place] > 1000) { name = place; gsub(/\t/, " ", name); print count[place], name }
    }' |
    kr_sort -rn | head -n 5 | sed 's/^/val\tcrowd\t/'
}

# kr_host_low DF-OUTPUT: print the mounts with less than 10 % left, once each.
kr_host_low() {
  local seen size free mount
  seen=$NL
  printf '%s\n' "$1" | while read -r _ size _ free _ mount; do
    case $size in '' | 0 | *[!0-9]*) continue ;; esac
    case $free in '' | *[!0-9]*) continue ;; esac
    case $seen in *"$NL$mount$NL"*) continue ;; esac
    [ "$free" -lt "$((size / 10))" ] || continue
    seen=$seen$mount$NL
    printf '%s\n' "$mount"
  done
}

# kr_host_errors: report the errors that ext4 has recorded since its last fsck: device, count, time of the last error.
kr_host_errors() {
  local file count last_error name
  for file in /sys/fs/ext4/*/errors_count; do
    { read -r count <"$file" && [ "$count" != 0 ] &&
      read -r last_error <"${file%/*}/last_error_time"; } 2>/dev/null || continue
    name=${file%/*}
    name=${name##*/}
    [ ! -r "/sys/block/$name/dm/name" ] || read -r name <"/sys/block/$name/dm/name"
    kr_val disk_errors "$name $count $last_error"
  done
}

# kr_host_repairing: report whether a script holds the control plane lock (kr_alone). Scripts outlive a killed run.
kr_host_repairing() {
  local pid
  { read -r pid </run/kuberevive/control_plane.lock; } 2>/dev/null && [ -L "/proc/$pid/fd/9" ] || return 0
  case $(readlink "/proc/$pid/fd/9") in */control_plane.lock) kr_val repairing yes ;; esac
}

# kr_host_unfinished: report the marker files of unfinished repairs (see kr_mark_unfinished).
kr_host_unfinished() {
  kr_host_marks /var/lib/kuberevive/*/unfinished-*
  kr_host_marks /run/kuberevive/*/unfinished-*
  kr_host_marks /dev/shm/kuberevive/*/unfinished-*
}

# kr_host_marks FILE…: report the marker files if we own their top directory: in /dev/shm, any user could create it.
kr_host_marks() {
  local file
  [ -e "$1" ] && [ "$(stat -c %u "${1%/*/*}")" = "$(id -u)" ] || return 0
  for file in "$@"; do [ ! -f "$file" ] || kr_val unfinished "$file"; done
}

# kr_host_shutdown: on the first day of a boot, report what a shutdown before it has left (see shutdown.py).
kr_host_shutdown() {
  local uptime record
  uptime=''
  read -r uptime _ </proc/uptime
  kr_val uptime "${uptime%.*}"
  [ "${uptime%.*}" -lt 86400 ] && [ ! -d /run/kuberevive/shutdown ] || return 0
  { read -r record </var/lib/kuberevive/shutdown.json; } 2>/dev/null || return 0
  kr_val shutdown "$record"
  kr_out shutdown_problems grep -m 10 ' problem ' /var/lib/kuberevive/shutdown.log
  kr_out shutdown_ended stat -c %Y /var/lib/kuberevive/shutdown.log
  kr_out pod_logs kr_limit 3 stat -L -c %Y /var/log/pods/*/*/*.log
}

# kr_host_armed DIRECTORY: report the shutdown whose steps are in this directory, if there is one.
kr_host_armed() {
  local file directory
  directory=''
  set -- "$1"/*/steps
  [ -f "$1" ] || return 0
  for file; do
    directory=${file%/*}
    kr_val armed_run "${directory##*/}"
  done
  ! grep -qsx KR_ARG_HARD=true "$directory/steps" || kr_val armed_deadline yes
  kr_out armed_steps grep -sE '^[a-z_0-9]+ (done|began)$' "$directory/log"
  kr_out armed_units kr_limit 3 systemctl is-active 'kuberevive-shutdown-*'
}

kr_section_host() {
  local name forwards value boot_id id uptime mount
  name='' forwards='' boot_id=''
  date "+val${TAB}node_time$TAB%s.%N"
  kr_have hwclock || kr_val lacks hwclock
  read -r name </proc/sys/kernel/hostname
  kr_val hostname "$name"
  read -r forwards </proc/sys/net/ipv4/ip_forward
  kr_val ip_forward "$forwards"
  read -r value </proc/sys/net/ipv6/conf/all/forwarding && kr_val ipv6_forward "$value"
  kr_host_bridge
  # Identify the machine by three values: containers of one kernel share the boot ID, and clones share what is on disk.
  # Only a hash of the machine-id leaves the node.
  read -r boot_id </proc/sys/kernel/random/boot_id
  id=$(sha256sum </etc/machine-id)
  kr_val machine "$boot_id $(readlink /proc/self/ns/pid) ${id%"${id#????????????????}"}"
  # A hypervisor gives a clone another UUID.
  { read -r value </sys/class/dmi/id/product_uuid && kr_val hardware "$value"; } 2>/dev/null
  # Report the lock of a run (see run_lock.sh), and the uptime, by which the lock expires.
  { read -r value </run/kuberevive/run && read -r uptime _ </proc/uptime &&
    kr_val run "$value ${uptime%.*}"; } 2>/dev/null
  kr_host_shutdown
  kr_host_armed /run/kuberevive/shutdown
  kr_host_repairing
  kr_host_unfinished
  { read -r value </var/lib/kuberevive/last-backup && kr_val last_backup "$value"; } 2>/dev/null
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
  kr_host_low "$KR_DF" | while read -r mount; do kr_host_full "$mount"; done
  kr_host_low "$KR_DF_INODES" | while read -r mount; do
    kr_host_inodes "$mount"
    case $NL$(kr_host_low "$KR_DF")$NL in *"$NL$mount$NL"*) ;; *) kr_host_full "$mount" ;; esac
  done
}
