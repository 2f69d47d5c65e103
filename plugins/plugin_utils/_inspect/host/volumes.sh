# shellcheck shell=sh
# Part of section host: which directories of the node its pods use. No daemon is asked, and one program is started on a
# healthy node. After a boot, the runtime's records still have each hostPath, and the kubelet's directories the name of
# each local volume; its path is then only in the kubelet's log and in the API.

# Read the lines "running PIDFILE" and "stored FILE", and after the line "database" containerd's records. Print
#   use UID CONTAINER RUNS DIRECTORY SOURCE   for each volume; DIRECTORY is MAJOR:MINOR:ROOT, if the volume is mounted
#   seen UID                                  for each pod; and pods_run, if any but a static one runs
#   place ID PARENT MAJOR:MINOR ROOT POINT TYPE   for each mount of the machine
#   listed POINT, noauto POINT                for the lines of fstab
# RUNS is yes or no.
# The records have the pods' variables, so only paths leave the node.
# guard:            { echo database; cat FILE; } | awk "$KR_VOLUMES"
# leaves the node:  [{"source":"/k/pods/1/containers/db/2"},{"destination":"/data","source":"/mnt/pgdata"}]
# stays:            {"env":["A=hunter2"],"mounts":[{"destination":"/t","source":"/k/pods/1/containers/db/2"}]}
# shellcheck disable=SC2016 # fields of awk
KR_VOLUMES=$KR_FSTAB'
  function text_of(record, key) {
    if (!match(record, "\"" key "\": *\"[^\"]*\"")) return ""
    record = substr(record, RSTART + length(key) + 3, RLENGTH - length(key) - 4)
    return substr(record, index(record, "\"") + 1)
  }
  function once(line) { if (!told[line]++) print line }
  function directory(line,   field) { split(line, field, " "); return field[3] ":" field[4] }
  function point(line,   field) { split(line, field, " "); gsub(/\\040/, " ", field[5]); return field[5] }
  function use(source, container, runs, at,   part) {
    if (match(source, /\/pods\/[0-9a-f-]+\//)) {
      if (source !~ /\/volumes\/kubernetes.io~local-volume\/|\/volume-subpaths\//) return
      split(substr(source, RSTART), part, "/"); uid = part[3]
      if (at == "") at = runs == "yes" ? first[source] : last[source]
    } else if (source !~ /^\// || source ~ /^(\/var)?\/run(\/|$)|^\/(dev|proc|sys)(\/|$)/) return
    else if (source ~ /\/(sandboxes|containers|volumes)\/[0-9a-f]+\//) return # made by the runtime
    once("use\t" uid "\t" container "\t" runs "\t" (at == "" ? "-" : at) "\t" source)
  }
  # An OCI specification, or the record of Docker. The mount of the termination log names the pod and the container.
  function container(record, pid,   part, name, count, n, line, inside, runs, source, to, is_docker) {
    if (!match(record, /"[Ss]ource": *"[^"]*\/pods\/[0-9a-f-]+\/containers\/[^\/"]+/)) return
    count = split(substr(record, RSTART, RLENGTH), part, "/"); uid = part[count - 2]; name = part[count]; runs = "no"
    split("", inside)
    if (pid != "") {
      while ((getline line <("/proc/" pid "/mountinfo")) > 0) { inside[point(line)] = directory(line); runs = "yes" }
      close("/proc/" pid "/mountinfo")
    }
    once("seen\t" uid)
    if (runs == "yes" && uid ~ /-/) once("pods_run") # the UID of a static pod is a hash
    is_docker = index(record, "\"MountPoints\":")
    count = split(record, part, is_docker ? "\"Source\":" : "\"destination\":")
    for (n = 2; n <= count; n++) {
      to = text_of("\"to\":" part[n], "to"); source = is_docker ? to : text_of(part[n], "source")
      if (to ~ /.\/$/) sub(/\/+$/, "", to)
      if (is_docker) line = part[n] ~ /^"[^"]*","Destination":"[^"]*","RW":true/ ? "" : "\"ro\""
      else line = match(part[n], /"options": *\[[^]]*/) ? substr(part[n], RSTART, RLENGTH) : ""
      if (line ~ /"r?ro"/ && source !~ /\/pods\//) continue
      use(source, name, runs, inside[to])
    }
  }
  function whole(file,   line, record) {
    while ((getline line <file) > 0) record = record line
    close(file)
    return record
  }
  BEGIN {
    while ((getline <"/proc/self/mountinfo") > 0) {
      # A later mount on the path of a volume may propagate here. A container that runs has the first one.
      if ($5 ~ /\/pods\/[0-9a-f-]+\//) {
        if (!(point($0) in last)) first[point($0)] = directory($0)
        last[point($0)] = directory($0)
        continue
      }
      if ($5 ~ /\/(overlay2?|containers|plugins)\/|^\/(run|proc|dev|sys)(\/|$)/) continue
      for (n = 7; n < NF && $n != "-"; n++) continue
      print "place\t" $1 "\t" $2 "\t" $3 "\t" $4 "\t" $5 "\t" $(n + 1)
    }
    while ((getline <"/etc/fstab") > 0) {
      if ($1 ~ /^#/ || $2 !~ /^\/./ || $3 ~ /swap|iso9660|udf/) continue
      gsub(/\/+/, "/", $2); sub(/\/?\r?$/, "", $2)
      print (option("noauto", "auto") && $4 !~ /systemd.automount/ ? "noauto\t" : "listed\t") $2
    }
    for (source in last) if (source ~ /local-volume/) use(source, "-", "no", "")
  }
  in_database { if (index($0, "\"destination\":")) container($0, ""); next }
  $0 == "database" { in_database = 1; next }
  { file = substr($0, length($1) + 2) }
  $1 == "stored" { container(whole(file), "") }
  $1 == "running" { pid = whole(file); sub(/[^\/]*$/, "config.json", file); container(whole(file), pid + 0) }'

# kr_volumes_running: print the input of KR_VOLUMES for the containers that run.
kr_volumes_running() {
  local file
  for file in "${KR_CONTAINERD_STATE:-/run/containerd}"/io.containerd.runtime.v[12].*/*/*/init.pid \
    /run/docker/containerd/daemon/io.containerd.runtime.v[12].*/*/*/init.pid \
    /run/containers/storage/overlay-containers/*/userdata/pidfile; do
    [ ! -f "$file" ] || printf 'running %s\n' "$file"
  done
}

# kr_volumes_stored: print the input of KR_VOLUMES for all containers. containerd's database has their records as JSON.
kr_volumes_stored() {
  local file
  ! kr_mounts_hide "$KR_IMAGES" || return 0
  for file in "$KR_IMAGES"/containers/*/config.v2.json "$KR_IMAGES"/storage/overlay-containers/*/userdata/config.json
  do [ ! -f "$file" ] || printf 'stored %s\n' "$file"; done
  file=$KR_IMAGES/io.containerd.metadata.v1.bolt/meta.db
  [ ! -f "$file" ] || { echo database; kr_limit 8 tr -s '\000-\037' '\n' <"$file"; }
}

# kr_volumes_real PATH: report where the links in the path lead, even if that does not exist. Stop at an automount,
# which an access would mount, and at a mount that does not answer.
# Sets KR_REAL_PATH to the part that it has resolved, and KR_UNRESOLVED to the rest.
kr_volumes_real() {
  local links part
  KR_REAL_PATH='' KR_UNRESOLVED=$1 links=0
  while [ -n "$KR_UNRESOLVED" ]; do
    part=${KR_UNRESOLVED%%/*}
    KR_UNRESOLVED=${KR_UNRESOLVED#"$part"} KR_UNRESOLVED=${KR_UNRESOLVED#/}
    case $part in '' | .) continue ;; ..) KR_REAL_PATH=${KR_REAL_PATH%/*}; continue ;; esac
    KR_REAL_PATH=$KR_REAL_PATH/$part
    case $KR_USES$NL in *"$TAB$KR_REAL_PATH${TAB}autofs$NL"*) break ;; esac
    ! kr_mounts_hide "$KR_REAL_PATH" || break
    [ -L "$KR_REAL_PATH" ] && [ $((links += 1)) -le 20 ] || continue
    KR_UNRESOLVED=$(readlink "$KR_REAL_PATH")/$KR_UNRESOLVED KR_REAL_PATH=${KR_REAL_PATH%/*}
    case $KR_UNRESOLVED in /*) KR_REAL_PATH='' ;; esac
  done
  [ "$links" = 0 ] || printf 'val\tleads\t%s\t%s\n' "$1" "$KR_REAL_PATH${KR_UNRESOLVED:+/${KR_UNRESOLVED%/}}"
}

# kr_volumes_bare: after kr_volumes_real, report the nearest existing directory of its path if that is empty.
kr_volumes_bare() {
  [ -z "$KR_UNRESOLVED" ] && ! kr_mounts_hide "$KR_REAL_PATH" || return 0
  case $KR_USES$NL in *"$TAB$KR_REAL_PATH${TAB}autofs$NL"*) return 0 ;; esac
  while [ -n "$KR_REAL_PATH" ] && [ ! -e "$KR_REAL_PATH" ]; do KR_REAL_PATH=${KR_REAL_PATH%/*}; done
  [ ! -d "$KR_REAL_PATH" ] || ! kr_volumes_idle "$KR_REAL_PATH" || kr_val bare "$KR_REAL_PATH"
}

# kr_volumes_idle POINT: succeed if the directory is empty, and nothing is mounted there.
kr_volumes_idle() {
  local file
  case $KR_USES in *"$TAB$1$TAB"*) return 1 ;; esac
  case $1 in *\\*) set -- "$(kr_unescaped "$1")" ;; esac
  for file in "$1"/* "$1"/.[!.]*; do [ ! -e "$file" ] && [ ! -L "$file" ] || return 1; done
}

# kr_volumes_doubt UNITS: succeed if a mount may be missing. UNITS lists the mount units that are not active.
kr_volumes_doubt() {
  local kind word
  case $KR_MOUNTED$KR_DATASETS in *_missing"$TAB"*) return 0 ;; esac
  printf '%s\n%s\n' "$1" "$KR_USES" | {
    while read -r kind word _; do
      case $kind:$word in
        tmp.* | proc-* | sys-* | dev-* | run-* | boot* | efi.* | var-lib-machines.* | var-lib-nfs-*) ;;
        *.mount:loaded) exit 0 ;;
        noauto:*) ! kr_volumes_idle "$word" || exit 0 ;;
      esac
    done
    exit 1
  }
}

# kr_volumes_logged NAMES <LOG: print "NAME PATH" for each of these local volumes that the kubelet has mounted.
# guard:            kr_volumes_logged ' a' <FILE
# leaves the node:  MountDevice succeeded (UniqueName: "kubernetes.io/local-volume/a") device mount path "/mnt/pgdata"
# stays:            MountDevice succeeded for volume "b" (UniqueName: "kubernetes.io/csi/b") device mount path "hunter2"
kr_volumes_logged() {
  awk -v names="$1" '
    BEGIN { for (left = n = split(names, name, " "); n; n--) wanted[name[n]] = 1 }
    /MountDevice succeeded/ && match($0, /kubernetes.io\/local-volume\/[a-z0-9.-]+/) {
      volume = substr($0, RSTART + 27, RLENGTH - 27)
      if (!wanted[volume] || !match($0, /device mount path \\?"\/[^"\\]*/)) next
      path = substr($0, RSTART, RLENGTH); sub(/^[^"]*"/, "", path)
      print volume, path; wanted[volume] = 0
      if (!--left) exit
    }'
}

# kr_volumes_waiting: report the volumes that the kubelet has directories for, with their paths if its log has them.
kr_volumes_waiting() {
  local names directory word
  names=
  for directory in "$KUBELET_ROOT"/pods/*/volumes/kubernetes.io~local-volume/*; do
    [ -d "$directory" ] && [ ! -d "$KUBELET_ROOT/plugins/kubernetes.io/local-volume/mounts/${directory##*/}" ] ||
      continue
    kr_val volume_directory "$directory"
    case "$names " in *" ${directory##*/} "*) ;; *) names="$names ${directory##*/}" ;; esac
  done
  # Of a hostPath that is mounted with subPath, only the name is left. Other volumes have a directory of that name.
  for directory in "$KUBELET_ROOT"/pods/*/volume-subpaths/*; do
    set -- "${directory%/*/*}"/volumes/*/"${directory##*/}"
    [ ! -d "$directory" ] || [ -L "$1" ] || [ -e "$1" ] || kr_val volume_directory "$directory"
  done
  [ -z "$names" ] || kr_log_of 3 kubelet -r -o cat | kr_volumes_logged "$names" | while read -r word directory; do
    kr_val volume_path "$word $directory"
    kr_volumes_real "$directory"
    kr_volumes_bare
  done
}

# kr_volumes_links: report the links near the top of the root file system, for the paths that only the API has.
kr_volumes_links() {
  local directory
  kr_mounts_find 2 / \( -path /usr -o -path /etc -o -path /boot -o -path '/*/*/*/*' \) -prune -o -type l -print |
    head -n 50 | while IFS= read -r directory; do kr_volumes_real "$directory"; done
}

# kr_volumes UNITS: report the volumes. Those of pods that do not run are only read if a mount may be missing, if the
# kubelet does not run or has started only static pods, or for the next boot. UNITS is that of kr_volumes_doubt.
kr_volumes() {
  local read kind subject word file directory
  ! kr_mounts_hide "$KUBELET_ROOT" && [ -d "$KUBELET_ROOT/pods" ] || return 0
  KR_USES=$(kr_volumes_running | awk "$KR_VOLUMES") read=running
  case " $KR_SECTIONS" in *" boot:"*) read=all ;; esac
  case $NL$KR_USES$NL in *"${NL}pods_run$NL"*) kr_find_own kubelet || read=all ;; *) read=all ;; esac
  ! kr_volumes_doubt "$1" || read=doubt
  [ "$read" = running ] || KR_USES=$({ kr_volumes_running; kr_volumes_stored; } | awk "$KR_VOLUMES")
  kr_text volumes "$KR_USES"
  printf '%s\n' "$KR_USES" | while IFS=$TAB read -r kind subject _ _ _ word; do
    case $kind:$word in
      use:*/pods/*) ;;
      use:*) kr_volumes_real "$word" ;;
      noauto:*) ! kr_volumes_idle "$subject" || kr_val idle_mount "$subject" ;;
      listed:*) case $KR_USES in *"$TAB$subject$TAB"*) ;; *) kr_volumes_real "$subject" ;; esac ;;
    esac
  done
  for file in /etc/systemd/system/*.wants/*.mount /etc/systemd/system/*.requires/*.mount; do
    [ ! -L "$file" ] || kr_val enabled_mount "${file##*/}"
  done
  for directory in /var/log/pods/*_*_*; do [ ! -d "$directory" ] || kr_val pod_name "${directory##*/}"; done
  for directory in "$KUBELET_ROOT"/pods/*/containers; do
    [ ! -d "$directory" ] || { directory=${directory%/*}; kr_val pod "${directory##*/}"; }
  done
  kr_val volumes_read "$read"
  [ "$read" = running ] || kr_volumes_waiting
  [ "$read" != doubt ] || kr_volumes_links
}
