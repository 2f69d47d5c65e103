# shellcheck shell=sh
# Section boot: read what the next boot will use. Only check-reboot asks for it. /run is empty after a boot, so its
# units and settings are left out. A row is FILE, LINE and TEXT, separated by tabs.

# kr_boot_path PATH: report what the path is. A bare name is looked up in KR_BOOT_PATH and the usual places.
kr_boot_path() {
  kr_at=$1
  case $1 in
    /*) ;;
    *) for kr_d in ${KR_BOOT_PATH:-} /usr/local/sbin /usr/local/bin /usr/sbin /sbin /opt/bin /usr/bin /bin; do
        kr_at=$kr_d/$1
        [ ! -e "$kr_at" ] || break
      done ;;
  esac
  if kr_mounts_hide "$kr_at"; then KR_IS=hidden
  elif [ -d "$kr_at" ]; then KR_IS=directory
  elif [ ! -e "$kr_at" ]; then KR_IS=missing
  elif [ ! -f "$kr_at" ]; then KR_IS=special
  elif [ ! -s "$kr_at" ]; then KR_IS=empty
  elif [ -x "$kr_at" ]; then KR_IS=program
  else KR_IS="file"; fi
  printf 'val\tpath\t%s\t%s\t%s\n' "$1" "$KR_IS" "$kr_at"
}

# kr_boot_need USER WHAT PATH: report a path that a component needs for its start, and where its links lead.
kr_boot_need() {
  [ -n "$3" ] || return 0
  kr_boot_path "$3"
  kr_real=$kr_at
  if [ "$KR_IS" = hidden ]; then :
  elif [ -L "$kr_at" ]; then kr_real=$(readlink -f "$kr_at" || readlink "$kr_at")
  elif cd -P "${kr_at%/*}/"; then kr_real=${PWD%/}/${kr_at##*/}; cd / || :
  fi
  printf 'val\tneed\t%s\t%s\t%s\t%s\n' "$1" "$2" "$3" "$kr_real"
  KR_DATED=$KR_DATED$NL$kr_at
  [ "$2:$KR_IS" != program:program ] || KR_STARTED=$KR_STARTED$NL$kr_at
}

# kr_boot_files PATH…: set KR_FILES to the regular files among the paths, and queue them for kr_boot_times.
kr_boot_files() {
  KR_FILES=
  for kr_f in "$@"; do [ ! -f "$kr_f" ] || KR_FILES=$KR_FILES$NL$kr_f; done
  KR_DATED=$KR_DATED$KR_FILES
}

# kr_boot_on LIST COMMAND…: run the command with the lines of the list as further arguments.
kr_boot_on() (
  IFS=$NL
  set -f
  kr_list=$1
  shift
  # shellcheck disable=SC2086 # a list of paths
  "$@" $kr_list
)

# kr_boot_each LIST COMMAND: run the command in this shell for each word of the list.
kr_boot_each() {
  set -f
  # shellcheck disable=SC2086 # words
  set -- "$2" $1
  set +f
  kr_do=$1
  shift
  for kr_one in "$@"; do "$kr_do" "$kr_one"; done
}

# Print the lines that match `keep` as rows, without comments. A link to /dev/null is an empty file.
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_ROWS='
  { sub(/\r$/, ""); gsub(/\t/, " "); sub(/^ +/, ""); sub(/ +$/, "") }
  !/^[#;]/ && $0 ~ keep { printf "%s\t%d\t%s\n", FILENAME, FNR, substr($0, 1, 500) }'

# kr_boot_rows TOPIC PATTERN PATH…: report which of the files exist, and their lines that match the pattern.
kr_boot_rows() {
  kr_topic=$1 kr_keep=$2
  shift 2
  for kr_f in "$@"; do [ ! -e "$kr_f" ] || kr_val "files.$kr_topic" "$kr_f"; done
  kr_boot_files "$@"
  [ -z "$KR_FILES" ] || kr_out "rows.$kr_topic" kr_boot_on "$KR_FILES" awk -v keep="$kr_keep" "$KR_BOOT_ROWS"
}

# kr_boot_test NAME COMMAND…: report the status and the last words of a command that only tests something.
kr_boot_test() {
  kr_name=$1
  shift
  kr_said=$(kr_limit 15 "$@" 2>&1 </dev/null)
  set -- "$?"
  if [ "$1" = 0 ]; then kr_text "test.$kr_name" ''; return 0; fi
  kr_text "test.$kr_name" "$(printf '%s\n' "$kr_said" | head -n 8 | kr_redact 400)" "$1"
  return 1
}

# kr_boot_times: report when the queued files last changed. Use ctime, because mv and cp -p keep an old mtime.
kr_boot_times() { kr_boot_on "$KR_DATED" stat -L -c '%Z %s %n' | kr_blob times; }

# kr_boot_begin: report the time of the last boot, and find the mounts that must not be touched.
kr_boot_begin() {
  KR_DATED='' KR_STARTED=''
  KR_UNIT_DIRS='/etc/systemd/system /usr/local/lib/systemd/system /usr/lib/systemd/system /lib/systemd/system'
  kr_newest 1
  KR_BOOTED=$KR_SINCE
  kr_val booted "$KR_BOOTED"
  kr_val read_at "$(date +%s)"
  [ ! -e /run/systemd/container ] || kr_val container yes
  kr_mounts_silent "$(awk "$KR_REMOTE" /proc/mounts)"
}

kr_section_boot() {
  kr_boot_begin
  kr_boot_units
  kr_boot_machine
  kr_boot_network
  kr_boot_starts
  kr_boot_times
}
