# shellcheck shell=sh
# Helpers for every repair. The action prepends: KR_RUN (run id), KR_STEP (kind@host) and KR_ARG_<NAME> values.
# Lines for the action: @changed | @did TEXT | @passing TEXT | @to_do TEXT | @backup PATH | @refused CODE TEXT |
# @value KEY VALUE | @done
# A function takes arguments, and declares its variables with "local" before it assigns them. Names in capitals are
# global. A function whose body is a subshell needs no "local".
# Optional: may_reset precheck
umask 077
# Backup locations, the best first. One per line, because some scripts split words only at newlines.
KR_BACKUP_ROOTS='/var/lib/kuberevive
/run/kuberevive
/dev/shm/kuberevive'
KR_BACKUP=
KR_FULL=
# The format version of a run directory (docs/compatibility.md). Raise it if older code would misread a change.
KR_FORMAT=1

# kr_did TEXT: report a change. From then on kr_as_seen no longer refuses, so that the step finishes what it began.
kr_did() { kr_ignore_changes; printf '@changed\n@did %s\n' "$1"; }
kr_note() { printf '@did %s\n' "$1"; }
kr_passing() { printf '@passing %s\n' "$1"; } # a note about a change that the next boot may take back
kr_to_do() { printf '@to_do %s\n' "$1"; }     # work that the repair leaves to the operator; the report ends with it
kr_value() { printf '@value %s %s\n' "$1" "$2"; }

# kr_safe TEXT: print a message without the secrets that a tool's error in it may repeat.
kr_safe() { printf '%s\n' "$1" | kr_redact || echo "the reason is withheld, because awk could not redact it"; }

# kr_refuse CODE TEXT: end a step that has changed nothing, and give the operator the reason.
kr_refuse() {
  printf '@refused %s %s\n' "$1" "$(kr_safe "$2")"
  kr_journal "refused: $1"
  exit 3
}

# kr_no_obstacle: mark the end of a script's read-only checks. A precheck (precheck.py) exits here.
kr_no_obstacle() { [ -z "${KR_ARG_PRECHECK:-}" ] || { echo @done; exit 0; }; }

# kr_fail TEXT: end the step as failed.
kr_fail() {
  set -- "$(kr_safe "$1")"
  printf '@failed %s\n' "$1"
  kr_journal "failed: $1"
  exit 4
}

# kr_x509 ARG…: run openssl x509 without loading the system's CAs, which would take nine tenths of its time.
kr_x509() { SSL_CERT_FILE=/dev/null SSL_CERT_DIR=/dev/null openssl x509 "$@"; }

# kr_chains CA [OPTION…] <PEM: succeed if CA verifies the certificate. Read the output: old openssl exits with 0 anyway.
kr_chains() { openssl verify -partial_chain -CAfile "$@" 2>/dev/null | grep -q ': OK'; }

# kr_ends <PEM: print the certificate's expiry date.
kr_ends() { kr_x509 -noout -enddate 2>/dev/null | sed 's/^notAfter=//'; }

kr_subject() { kr_x509 -noout -subject -nameopt RFC2253 2>/dev/null | sed 's/^subject= *//'; }

# kr_served ADDRESS:PORT: print the certificate that the server presents.
kr_served() { echo | kr_s_client 5 -connect "$1" | kr_x509 2>/dev/null; }

# kr_shows ADDRESS:PORT PATH: succeed if the server presents the certificate in PATH.
kr_shows() {
  local served
  served=$(kr_served "$1")
  [ -n "$served" ] && [ "$served" = "$(kr_x509 -in "$2" 2>/dev/null </dev/null)" ]
}

# kr_alone NAME SECONDS [GAUGE]: take the node's lock NAME until this shell exits, or refuse after SECONDS. The lock
# also excludes processes left by a killed run. Take "control_plane" to change a control plane's static pods, units,
# certificates, encryption or holds.
kr_alone() {
  local self
  kr_have flock && mkdir -p /run/kuberevive 2>/dev/null && true 2>/dev/null >>"/run/kuberevive/$1.lock" || return 0
  exec 9>>"/run/kuberevive/$1.lock"
  # busybox's flock has no -w.
  kr_wait_on "${3:-:}" 0 "$2" "the other run" flock -n 9 || kr_refuse busy \
    "another run is making the same repair on this node and did not finish within $KR_WAITED s: wait until it has ended"
  { read -r self _ </proc/self/stat && echo "$self" >"/run/kuberevive/$1.lock"; } 2>/dev/null || : # for the probe
}

# kr_trap_signals: make signals run the EXIT trap, which dash skips if a signal ends it (as when SSH is lost).
kr_trap_signals() { trap 'exit 143' HUP INT TERM PIPE; }

# kr_backup_dir: create and print the run directory, in the first location that has room.
kr_backup_dir() {
  local root dir
  if [ -n "$KR_BACKUP" ]; then echo "$KR_BACKUP"; return 0; fi # cached for the step
  for root in $KR_BACKUP_ROOTS; do
    dir=$root/$KR_RUN
    case $KR_FULL in *" $dir "*) continue ;; esac
    mkdir -p "$root" 2>/dev/null
    kr_private "$root" || continue
    if mkdir -p "$dir" 2>/dev/null && chmod 700 "$root" "$dir" &&
      kr_stamp "$dir" && kr_takes "$dir"; then
      echo "$dir"
      return 0
    fi
  done
  return 1
}

# kr_stamp DIR: write the format version into a run directory.
kr_stamp() { [ -s "$1/format" ] || echo "$KR_FORMAT" 2>/dev/null >"$1/format"; }

# kr_too_new RUN: print a message if a directory of the run has a newer format than this code reads; else fail. 0.1.0
# and 1.0.0 wrote no format, and a power cut may have left the file empty or full of NUL bytes.
kr_too_new() {
  local run_dir format
  for run_dir in $(kr_places "$1"); do
    format=$(tr -cd 0-9 2>/dev/null <"$run_dir/format" | cut -c1-9)
    [ "${format:-1}" -gt "$KR_FORMAT" ] || continue
    echo "$run_dir has format $format, but this Kuberevive reads up to format $KR_FORMAT: use the newer" \
      "version that made this run"
    return 0
  done
  return 1
}

# kr_takes DIR: succeed if the journal can be opened and a byte written there (a full disk still creates empty files).
# The test file is unlinked before the write, so nothing remains and parallel steps do not collide. Uses "true" because
# a failed redirection of ":" would end the shell.
kr_takes() {
  # shellcheck disable=SC2094 # nobody reads it
  true 2>/dev/null >>"$1/journal" && { rm -f "$1/.byte" && printf x; } 2>/dev/null >"$1/.byte"
}

# kr_private DIR: succeed if DIR is a real directory that we own. In /dev/shm any user could have planted it or a link.
kr_private() { [ ! -L "$1" ] && [ -d "$1" ] && [ "$(stat -c %u "$1" 2>/dev/null)" = "$(id -u)" ]; }

# kr_places RUN: print the run's directories, one per line.
kr_places() {
  local root
  for root in $KR_BACKUP_ROOTS; do
    [ ! -d "$root/$1" ] || ! kr_private "$root" || echo "$root/$1"
  done
}

kr_journal() {
  [ -z "${KR_NO_JOURNAL:-}${KR_ARG_PRECHECK:-}" ] || return 0
  KR_BACKUP=$(kr_backup_dir) || return 0
  printf '%s\t%s\t%s\n' "$(date -u +%Y-%m-%dT%H:%M:%SZ)" "$KR_STEP" "$1" >>"$KR_BACKUP/journal" 2>/dev/null || :
}

# kr_sha256 <DATA: print the SHA-256. Prefers OpenSSL, which uses CPU instructions and is several times faster.
kr_sha256() {
  local digest
  if kr_have openssl; then digest=$(openssl dgst -sha256 -r); else digest=$(sha256sum); fi &&
    echo "${digest%% *}"
}

# kr_sums DIRECTORY: print checksums of an etcd member's data for sha256sum -c. Fail if a file cannot be read.
kr_sums() {
  local kib
  kib=$(kr_limit 60 du -sk "$1/" 2>/dev/null | cut -f1)
  kr_bulk "checksums of the etcd data" $((${kib:-0} * 1024)) kr_sums_in "$1" 2>/dev/null
}
kr_sums_in() {
  local digest
  cd "$1" || return
  if kr_have openssl; then set -- openssl dgst -sha256 -r; else set -- sha256sum; fi
  digest=$(find . -type f ! -name '*.tmp' -exec "$@" {} +)
  set -- "$?"
  printf '%s\n' "$digest" | sed -n 's/^\([0-9a-f]*\) [ *]/\1  /p'
  return "$1"
}

# kr_print PATH: print a fingerprint of the path: its hash, link:TARGET, "other" or "missing".
kr_print() {
  if [ -L "$1" ]; then printf 'link:%s\n' "$(readlink "$1")"
  elif [ -f "$1" ]; then sha256sum <"$1" | cut -c1-64
  elif [ -e "$1" ]; then echo other
  else echo missing; fi
}

# kr_wrote PATH: record the fingerprint of a file that this run wrote, so that an undo can detect later changes.
kr_wrote() {
  kr_journal "put $1"
  [ -z "$KR_BACKUP" ] || printf '%s\t%s\n' "$(kr_print "$1")" "$1" >>"$KR_BACKUP/written" 2>/dev/null || :
}

# kr_kept PATH [RUN]: print the path of the file's backup in this run, or in RUN. Fail if there is none.
kr_kept() {
  local root copy
  for root in $(kr_places "${2:-$KR_RUN}"); do
    copy=$root/files$1
    if [ -e "$copy" ] || [ -L "$copy" ]; then echo "$copy"; return 0; fi
  done
  return 1
}

# kr_flush FILE…: fsync the files that exist. Prefers dd: an old sync takes no paths, and waits for every file system,
# even a dead one.
kr_flush() {
  local file
  for file in "$@"; do
    [ ! -f "$file" ] || dd if=/dev/null of="$file" conv=notrunc,fsync 2>/dev/null || sync "$file"
  done
}

# kr_flush_tree PATH: flush all files below PATH to the disk.
kr_flush_tree() {
  sync -f "$1" 2>/dev/null || find "$1" -type f -exec dd if=/dev/null 'of={}' conv=notrunc,fsync \; 2>/dev/null
}

# kr_is_written PATH: succeed if this run has written the file.
kr_is_written() {
  local root
  for root in $(kr_places "$KR_RUN"); do
    [ ! -f "$root/written" ] || ! cut -f2- "$root/written" | grep -qxF -- "$1" || return 0
  done
  return 1
}

# kr_clone FROM TO: as cp -a. A link is created anew: the cp of uutils would change the mode of its target.
# That cp also gives the links in a directory to root.
kr_clone() {
  if [ -L "$1" ]; then ln -sfn -- "$(readlink "$1")" "$2" && chown -h "$(stat -c %u:%g "$1")" "$2"
  else cp -a "$1" "$2" && { [ ! -d "$1" ] || kr_link_owners "$1" "$2"; }; fi
}

# kr_link_owners FROM TO: give each link below TO the owner that it has below FROM.
kr_link_owners() {
  find "$1" -type l ! \( -user 0 -group 0 \) -exec sh -c \
    'chown -h "$(stat -c %u:%g "$3")" "$2/${3#"$1"}"' sh "$1" "$2" {} \;
}

# kr_keep PATH: back up PATH atomically in the first location that has room, and flush the copy.
# A file that the run has written without a backup was created by the run, so an undo removes it.
kr_keep() {
  local run_dir copy
  [ -e "$1" ] || [ -L "$1" ] || return 0
  kr_kept "$1" >/dev/null && return 0 # the first version of this run is the one to keep
  while run_dir=$(kr_backup_dir); do
    KR_BACKUP=$run_dir
    copy=$run_dir/files$1
    if mkdir -p "${copy%/*}" && kr_clone "$1" "$copy.part" && mv "$copy.part" "$copy"; then
      [ -f "$1" ] && sha256sum "$1" >>"$run_dir/sha256" 2>/dev/null
      if kr_is_written "$1"; then kr_journal "created $1"; else kr_journal "backup $1"; fi
      if [ -L "$copy" ]; then :; elif [ -d "$copy" ]; then kr_flush_tree "$copy"; else kr_flush "$copy"; fi
      kr_flush "$run_dir/journal"
      return 0
    fi
    rm -rf "$copy.part"
    KR_FULL="$KR_FULL $run_dir " KR_BACKUP=
  done
  kr_refuse no_room "no space for a saved copy of $1 on this node: free some space first"
}

# kr_append NAME TEXT: append a line to the run's file NAME, in the first location that has room.
kr_append() {
  while KR_BACKUP=$(kr_backup_dir); do
    ! { printf '\n%s\n' "$2" >>"$KR_BACKUP/$1"; } 2>/dev/null || return 0
    KR_FULL="$KR_FULL $KR_BACKUP " KR_BACKUP=
  done
  return 1
}

# kr_mark_unfinished NAME: create the marker file KR_UNFINISHED, which the probe reports until it is removed. Call
# before a change that hides the finding while the repair is incomplete. The marker survives a power cut, unless a full
# disk has forced it into memory with the backups.
kr_mark_unfinished() {
  KR_BACKUP=$(kr_backup_dir) && KR_UNFINISHED=$KR_BACKUP/unfinished-$1 && true 2>/dev/null >"$KR_UNFINISHED" ||
    kr_refuse no_room "there is no space on this node to record the repair: free some space first"
  kr_flush "$KR_UNFINISHED"
}

# kr_mind_changes FROM TO: set the period for kr_as_seen: from the inspection to this step, in epoch seconds.
kr_mind_changes() { KR_UNSEEN="$1 $2"; }
kr_ignore_changes() { KR_UNSEEN=''; }

# kr_as_seen PATH: refuses if anything but this run has changed the file in that time: the step was planned for its
# earlier content. An empty file has nothing to lose, and the kubelet creates those that a pod mounts.
kr_as_seen() {
  local touched root
  [ -n "${KR_UNSEEN:-}" ] && [ -f "$1" ] && [ -s "$1" ] && touched=$(stat -L -c %Z "$1") || return 0
  [ "$touched" -ge "${KR_UNSEEN% *}" ] && [ "$touched" -le "${KR_UNSEEN#* }" ] || return 0
  for root in $(kr_places "$KR_RUN"); do
    ! grep -qsF -e "$1" -e "$(readlink -f "$1")" "$root/journal" || return 0
  done
  kr_refuse changed "$1 was changed after it was inspected: run again"
}

# kr_need_backups: set KR_BACKUP to the run directory, or refuse.
kr_need_backups() {
  KR_BACKUP=$(kr_backup_dir) ||
    kr_refuse no_room "there is no place on this node for saved files: free some space first"
}

# kr_backup_text NAME TEXT: back up a text as the run's file NAME, or refuse.
kr_backup_text() {
  kr_need_backups
  printf %s "$2" >"$KR_BACKUP/$1" ||
    kr_refuse no_room "there is no space on this node to save $1: free some space first"
  kr_flush "$KR_BACKUP/$1"
  printf '@backup %s\n' "$KR_BACKUP"
}

# kr_backup PATH…: back up files, and the targets of links, before they are overwritten; record their hashes.
kr_backup() {
  local file
  kr_need_backups
  for file in "$@"; do kr_as_seen "$file"; done
  for file in "$@"; do
    kr_keep "$file"
    [ ! -L "$file" ] || kr_keep "$(readlink -f "$file")"
  done
  printf '@backup %s\n' "$KR_BACKUP"
}

# kr_df PATH FIELD: print a column of df: 1 is the device, 2 the size, 4 the free space (KiB), 6 the mount point.
kr_df() {
  kr_limit 20 df -Pk "$1" 2>/dev/null | awk -v field="$2" '
    NR == 2 { if (field < 6) { print $field; exit } sub(/^.*[0-9]%[ \t]+/, ""); print }'
}

# kr_one_disk PATH PATH: succeed if a rename between the paths works: same device and, for bind mounts, same mount.
kr_one_disk() {
  local disk
  disk=$(stat -L -c %d "$1" 2>/dev/null) && [ "$disk" = "$(stat -L -c %d "$2" 2>/dev/null)" ] &&
    disk=$(kr_df "$1" 6) && [ -n "$disk" ] && [ "$disk" = "$(kr_df "$2" 6)" ]
}

# kr_mib KIB: print the size in MiB, rounded up.
kr_mib() { echo "$((($1 + 1023) / 1024)) MiB"; }

# kr_carry FROM TO: move a path to another file system, completely or not at all.
kr_carry() {
  local size
  size=$(kr_limit 60 du -sk "$1" 2>/dev/null | cut -f1)
  [ -n "$size" ] ||
    kr_refuse no_room "the size of $1 could not be determined, so it is not moved to another file system"
  [ "$size" -le 10240 ] || kr_room "${2%/*}" "$size" "" "moving $1 to another file system"
  kr_bulk "copy of $1" $((size * 1024)) kr_clone "$1" "$2.part" && mv "$2.part" "$2" ||
    { rm -rf "$2.part"; return 1; }
  kr_flush_tree "$2"
  rm -rf "$1"
}

# kr_move_away PATH [SUFFIX]: move a file or directory into the run directory; set KR_MOVED_TO to the new path.
# Without a suffix to its name, an undo takes it for the earlier version of PATH.
kr_move_away() {
  local run_dir
  run_dir=$(kr_backup_dir) ||
    kr_refuse no_room "there is no place on this node to move $1 to: free some space first"
  KR_MOVED_TO=$run_dir/files$1${2:-}
  [ -e "$KR_MOVED_TO" ] && KR_MOVED_TO=$KR_MOVED_TO.$(date +%s)
  mkdir -p "${KR_MOVED_TO%/*}" || kr_fail "could not create ${KR_MOVED_TO%/*}"
  if [ -L "$1" ] || kr_one_disk "$1" "${KR_MOVED_TO%/*}"; then mv "$1" "$KR_MOVED_TO"
  else kr_carry "$1" "$KR_MOVED_TO"; fi ||
    kr_fail "could not move $1 to $KR_MOVED_TO"
  [ -f "$KR_MOVED_TO" ] && sha256sum "$KR_MOVED_TO" >>"$run_dir/sha256" 2>/dev/null
  kr_journal "aside $1 $KR_MOVED_TO"
  printf '@backup %s\n' "$run_dir"
}

# kr_rename FROM TO: as mv, but fails if TO is a directory: mv would put FROM into it, and report success.
kr_rename() { [ ! -d "$2" ] && mv -f "$1" "$2"; }

# kr_put PATH MODE OWNER <content: write a file atomically. If PATH is a link, write its target and keep the link, whose
# creator still uses that target. In a directory that kubelet watches, use kr_put_manifest.
kr_put() { kr_put_via "${1%/*}" "$@"; }

# kr_put_manifest PATH MODE OWNER <content: write a manifest atomically, staged outside the directory that kubelet
# watches. If that directory is a mount point, stage inside it under a dot name, which kubelet ignores.
kr_put_manifest() {
  local staging
  staging=${1%/*}
  ! kr_one_disk "$staging" "${staging%/*}/" || staging=${staging%/*}
  kr_put_via "$staging" "$@"
}

# kr_put_via TMPDIR PATH MODE OWNER <content: write a file atomically, staged in TMPDIR on the same file system.
kr_put_via() {
  kr_stage "$@"
  kr_unstage
}

# kr_remove_orphans PATH…: remove the temporary files NAME.PID whose process is gone. NAME may begin with a dot.
kr_remove_orphans() {
  local orphan
  for orphan in "$@"; do
    case ${orphan##*.} in '' | *[!0-9]*) continue ;; esac
    case ${orphan##*/} in ?*.*.*) continue ;; esac
    kill -0 "${orphan##*.}" 2>/dev/null || rm -rf "$orphan"
  done
}

# kr_stage TMPDIR PATH MODE OWNER <content: write and flush a temporary file, which kr_unstage renames to PATH.
kr_stage() {
  [ ! -d "$2" ] || kr_fail "$2 is a directory, so no file is written there: move the directory away"
  KR_STAGED_FOR=$2 KR_STAGED=$1/.kuberevive.$$
  [ ! -L "$2" ] || kr_stage_behind "$2"
  kr_remove_orphans "${KR_STAGED%.*}".*
  if ! cat >"$KR_STAGED" || ! chmod "$3" "$KR_STAGED" || ! chown "$4" "$KR_STAGED"; then
    rm -f "$KR_STAGED"
    kr_fail "could not write $KR_STAGED_FOR: no space, or the file system is read-only"
  fi
  kr_flush "$KR_STAGED"
}

# kr_stage_behind LINK: stage for the link's target. Fail the step if the target's directory is missing (as a disk may
# be), or if an agent may rewrite the target at any time (in memory, or by swapping ..data).
kr_stage_behind() {
  KR_STAGED_FOR=$(readlink -f "$1") && [ -d "${KR_STAGED_FOR%/*}/" ] ||
    kr_fail "$1 is a link to $(readlink "$1"), which does not exist: restore it first"
  case $KR_STAGED_FOR in
    /run/* | /var/run/* | /dev/shm/* | */..*)
      kr_fail "$1 is a link to $KR_STAGED_FOR, which another program writes: repair it there" ;;
  esac
  KR_STAGED=${KR_STAGED_FOR%/*}/.kuberevive.$$
}

# kr_show_change OLD NEW: report a diff, for files in which repairs change single lines. Omits possible secrets and the
# values of a manifest's environment variables.
kr_show_change() {
  local lines
  case $1 in
    /etc/fstab | /etc/hosts | /etc/sysctl.d/* | */manifests/*.yaml | */kuberevive-held/*.yaml) ;;
    *) return 0 ;;
  esac
  kr_have diff || return 0
  lines=$(diff -U0 "$1" "$2" 2>/dev/null | sed -e 1,2d -e '/^@@/d' |
    grep -viE 'value|pass|secret|token|authorization|credential|key-data' | head -n 20 | cut -c1-200)
  [ -z "$lines" ] || printf '%s\n' "$1" "$lines" | sed 's/^/@diff /'
}

kr_unstage() {
  kr_show_change "$KR_STAGED_FOR" "$KR_STAGED"
  if ! kr_rename "$KR_STAGED" "$KR_STAGED_FOR"; then
    rm -f "$KR_STAGED"
    kr_fail "could not replace $KR_STAGED_FOR"
  fi
  # A renamed file keeps the SELinux label that it got under its temporary name.
  ! kr_have restorecon || restorecon "$KR_STAGED_FOR" >/dev/null 2>&1 </dev/null ||
    kr_to_do "the SELinux label of $KR_STAGED_FOR could not be restored: run restorecon"
  kr_wrote "$KR_STAGED_FOR"
}

# kr_unit_activity UNIT: print the unit's state, such as active or failed.
kr_unit_activity() { kr_limit 10 systemctl is-active "$1.service" </dev/null 2>/dev/null; }

# kr_unit_property UNIT PROPERTY: print the value that systemd shows.
kr_unit_property() { kr_limit 10 systemctl show --no-pager -p "$2" "$1.service" </dev/null | cut -d= -f2-; }

# kr_boot_wants UNIT: succeed if the boot starts the unit, even if systemd calls it disabled, as on Flatcar.
kr_boot_wants() { kr_unit_property "$1" WantedBy,UpheldBy | tr ' ' '\n' | grep -qxF multi-user.target; }

# kr_unit_start SECONDS UNIT start|restart [--no-block]: start a unit, even one that has reached its start limit.
kr_unit_start() {
  kr_limit 10 systemctl reset-failed "$2.service" </dev/null 2>/dev/null
  kr_limit "$1" systemctl "$3" ${4:+"$4"} "$2.service" </dev/null
}

# kr_start_kubelet [start|restart [--no-block]]: start the kubelet, which admits its pods anew (gate.py).
kr_start_kubelet() { kr_unit_start 90 kubelet "${1:-start}" "${2:-}"; }

# kr_kubelet_anew WHY: restart the kubelet and report that, or fail the step.
kr_kubelet_anew() {
  kr_start_kubelet restart || kr_fail "the kubelet could not be restarted: $(kr_unit_activity kubelet)"
  kr_journal "restart kubelet"
  kr_did "restarted the kubelet$1"
}

# kr_urge_kubelet SECONDS PURPOSE NAME COMMAND…: restart the kubelet unless COMMAND sees a new process of the static pod
# in time. A kubelet that has reached no API server since its start does not replace a changed static pod.
# Acts only with KR_ARG_MAY_RESET, which means that the kubelet can start again and starts no lost etcd member.
kr_urge_kubelet() {
  local patience purpose urged
  [ -n "${KR_ARG_MAY_RESET:-}" ] || return 0
  patience=$1 purpose=$2 urged=$3
  shift 3
  ! kr_wait "$patience" "the kubelet to start a new $urged" "$@" || return 0
  kr_restart_kubelet_to "$purpose" "$urged"
}

# kr_restart_kubelet_to PURPOSE NAME: restart the kubelet for that static pod, and report that.
kr_restart_kubelet_to() {
  kr_journal "restart kubelet"
  KR_URGED=$2
  kr_start_kubelet restart && kr_did "restarted the kubelet to $1 $2"
}

# kr_urge_back: restart the kubelet after a manifest was rolled back, if the new manifest had needed a restart.
kr_urge_back() { [ -z "${KR_URGED:-}" ] || kr_restart_kubelet_to "return to the earlier" "$KR_URGED"; }

kr_reload_units() {
  kr_limit 60 systemctl daemon-reload </dev/null >/dev/null 2>&1 || kr_fail "systemctl daemon-reload failed"
}

# kr_reload_for PATHS: reload systemd if one of the paths is a unit or a drop-in.
kr_reload_for() { case $1 in */systemd/*) kr_reload_units ;; esac; }

# kr_images_in MANIFEST…: print the images that the manifests name.
kr_images_in() { sed -n "s/^ *\(-  *\)\{0,1\}image: *[\"']\{0,1\}\([^\"' ]*\).*/\2/p" "$@" 2>/dev/null; }

# kr_each LIST COMMAND: run the command, in one subshell, for each line of the list. Exit if the command does.
kr_each() {
  local path
  printf '%s\n' "$1" | while IFS= read -r path; do [ -z "$path" ] || "$2" "$path" </dev/null; done || exit $?
}
