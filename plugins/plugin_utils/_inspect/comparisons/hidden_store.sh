# shellcheck shell=sh
# Finds a daemon that sees only half of its store. A mount covers a directory only for those who open it later, so the
# daemon keeps its earlier database, and finds all other files on the new mount. For the probe and for the steps.
# Each finder prints "STATE MOUNT PATH" or nothing. MOUNT has the escapes of mountinfo. STATE is one of:
# hidden     the later MOUNT has another store
# empty      the later MOUNT has no store
# unmounted  MOUNT was removed while the daemon used it

# kr_mount_of PID PATH: print the ID and the place of the newest mount that has this path.
kr_mount_of() {
  KR_PLACE=$2 awk '
    { place = $5; gsub(/\\040/, " ", place) }
    place == "/" && !found || index(ENVIRON["KR_PLACE"] "/", place "/") == 1 { found = $1 " " $5 }
    END { print found }' "/proc/$1/mountinfo"
}

# kr_daemon_flag PID NAME: print the value of the process's flag.
kr_daemon_flag() {
  tr '\000=' '\n' <"/proc/$1/cmdline" | awk -v flag="--$2" 'before == flag { print; exit } { before = $0 }'
}

# kr_store_root PROGRAM PID: print the directory that containerd or dockerd is told to use.
kr_store_root() {
  local root config
  if [ "$1" = dockerd ]; then
    root=$(kr_daemon_flag "$2" data-root) config=$(kr_daemon_flag "$2" config-file)
    kr_lookup "$(kr_yaml "${config:-/etc/docker/daemon.json}")" data-root graph
    root=${root:-${KR_PICK:-/var/lib/docker}}
  else
    root=$(kr_daemon_flag "$2" root) config=$(kr_daemon_flag "$2" config)
    kr_lookup "$(kr_toml "${config:-/etc/containerd/config.toml}")" root
    root=${root:-${KR_PICK:-/var/lib/containerd}}
  fi
  readlink -f "$root" || printf '%s\n' "$root"
}

# kr_hidden_database PROGRAM PID FILE: compare the open database, which is FILE in the store, with the one at its path.
kr_hidden_database() {
  local descriptor link path held_on shown_on earlier
  # shellcheck disable=SC2012 # the targets of links; busybox's find cannot match them
  descriptor=$(ls -l "/proc/$2/fd/" 2>/dev/null | sed -n "s|^.* \([0-9][0-9]*\) -> .*/$3\( (deleted)\)\{0,1\}\$|\1|p")
  descriptor=$(printf '%s\n' "$descriptor" | head -n 1)
  [ -n "$descriptor" ] && link=$(readlink "/proc/$2/fd/$descriptor") || return 0
  path=${link%" (deleted)"} earlier=''
  held_on=$(awk '$1 == "mnt_id:" { print $2 }' "/proc/$2/fdinfo/$descriptor")
  if [ -n "$held_on" ] && ! grep -q "^$held_on " "/proc/$2/mountinfo"; then
    # The link of a file on a removed mount lacks the place of that mount.
    earlier=$path path=$(kr_store_root "$1" "$2")/$3
    earlier=${path%"$earlier"}
  fi
  # shellcheck disable=SC3013 # every shell of a node has -ef
  if [ "/proc/$2/fd/$descriptor" -ef "/proc/$2/root$path" ] || [ ! -e "/proc/$2/fd/$descriptor" ]; then return 0; fi
  shown_on=$(kr_mount_of "$2" "$path")
  # A file that was deleted or replaced on its own mount is another fault.
  case $held_on:$link in "${shown_on%% *}":* | :*" (deleted)") return 0 ;; esac
  earlier=$(printf '%s\n' "$earlier" | sed 's/ /\\040/g')
  if [ -n "$earlier" ] && [ "$earlier" != "${shown_on#* }" ]; then
    printf '%s\n' "unmounted $earlier $path"
  elif [ -s "/proc/$2/root$path" ]; then
    printf '%s\n' "hidden ${shown_on#* } $path"
  else
    printf '%s\n' "empty ${shown_on#* } $path"
  fi
}

# kr_covered_mounts PID PATTERN [any]: print "DEVICE MOUNT PATH" for each matching mount that a later MOUNT covers.
# A later mount of the same device at PATH takes its place, as after "mount --rbind"; with "any", so does every other.
kr_covered_mounts() {
  awk -v pattern="$2" -v any="${3:-}" '
    { device[NR] = $3; source[NR] = $4; place[NR] = $5 }
    END {
      for (own = 1; own <= NR; own++) {
        if (place[own] !~ pattern) continue
        cover = ""
        for (later = own + 1; later <= NR; later++) {
          if (place[later] == place[own] && (any || device[later] == device[own])) cover = ""
          if (index(place[own], place[later] "/") != 1) continue
          shown = (source[later] == "/" ? "" : source[later]) substr(place[own], length(place[later]) + 1)
          cover = (device[later] == device[own] && shown == source[own]) ? "" : place[later]
        }
        if (cover != "") print device[own], cover, place[own]
      }
    }' "/proc/$1/mountinfo"
}

# kr_hidden_layers PID: CRI-O keeps no database open, but makes the directory of its layers a mount.
kr_hidden_layers() {
  local mount path
  kr_covered_mounts "$1" '/storage/overlay$' any | head -n 1 | while read -r _ mount path; do
    if [ -s "/proc/$1/root$path-images/images.json" ]; then printf '%s\n' "hidden $mount $path"
    else printf '%s\n' "empty $mount $path"; fi
  done
}

# kr_hidden_volumes PID: nor does the kubelet. Look for a covered volume of a pod that a container still has.
kr_hidden_volumes() {
  local covered
  covered=$(kr_covered_mounts "$1" '/pods/[^/]*/volumes/kubernetes.io~(projected|secret)/')
  [ -n "$covered" ] || return 0
  { printf '%s\n' "$covered"; cat /proc/[0-9]*/mountinfo 2>/dev/null; } | awk '
    NF == 3 { volume[$1] = $2 " " $3; next }
    !found && ($3 in volume) && $5 !~ /\/pods\// { found = 1; print "hidden", volume[$3] }'
}

# kr_hidden_store PROGRAM: run the finder of containerd, dockerd, crio or the kubelet, if that program runs.
kr_hidden_store() {
  local pid
  pid=$(kr_own_process "$1" "$1" || kr_own_process "$1") || return 0
  case $1 in
    containerd) kr_hidden_database "$1" "$pid" io.containerd.metadata.v1.bolt/meta.db ;;
    dockerd) kr_hidden_database "$1" "$pid" volumes/metadata.db ;;
    crio) kr_hidden_layers "$pid" ;;
    kubelet) kr_hidden_volumes "$pid" ;;
  esac
}

# kr_ids_with_process: print the ID of each container and sandbox that has a process. No daemon is asked.
kr_ids_with_process() { cat /proc/[0-9]*/cgroup 2>/dev/null | grep -oE '[0-9a-f]{64}' | sort -u; }

# kr_pods_of_containers <IDS: print NAMESPACE/NAME of each container's pod, from the name of the link to its log.
kr_pods_of_containers() {
  local container link
  while read -r container; do
    for link in /var/log/containers/*-"$container".log; do
      [ ! -L "$link" ] || printf '%s\n' "${link##*/}"
    done
  done | awk -F _ '{ print $2 "/" $1 }'
}

# kr_running_pods: print NAMESPACE/NAME of each pod that has a running container.
kr_running_pods() { kr_ids_with_process | kr_pods_of_containers | sort -u; }
