# shellcheck shell=sh
# Set sysctls, also after the next boot. KR_ARG_SETTINGS: lines of KEY VALUE. KR_ARG_MODULE: the kernel module that
# provides them, or empty. KR_ARG_NOTES: lines for the operator.
# Writes only: files of ours.
# Requires: settings
# Optional: module notes
KR_MODULES=/etc/modules-load.d/kuberevive.conf

# kr_lasting FILE LINE: put the line into a file of ours, in the place of one with the same first word.
kr_lasting() {
  ! grep -qsxF "$2" "$1" || return 0
  mkdir -p "${1%/*}" || kr_fail "${1%/*} could not be created"
  kr_backup "$1"
  {
    if [ -s "$1" ]; then awk -v word="${2%% *}" '$1 != word' "$1"
    else echo '# Kubernetes needs it; written by a repair of Kuberevive.'; fi
    echo "$2"
  } | kr_put "$1" 644 root:root || exit 4
  kr_did "wrote $1"
}

# kr_rivals KEY VALUE: print FILE VALUE for each line of a file that gives the key another value.
kr_rivals() {
  grep -sE "^[ 	]*-?$(printf %s "$1" | sed 's#\.#[./]#g')[ 	]*=" /dev/null /etc/sysctl.conf /etc/sysctl.d/*.conf \
    /run/sysctl.d/*.conf /usr/local/lib/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf |
    awk -F '[:=]' -v own="$2" '{ gsub(/[ \t\r]/, "", $3) } $3 != own { print $1, $3 }'
}

# kr_set "KEY VALUE"
kr_set() {
  kr_key=${1% *} kr_to=${1#* }
  kr_place=/proc/sys/$(printf %s "$kr_key" | tr . /)
  if [ -n "$KR_ARG_MODULE" ] && [ ! -e "$kr_place" ]; then
    kr_limit 20 modprobe "$KR_ARG_MODULE" && [ -e "$kr_place" ] ||
      kr_fail "the kernel module $KR_ARG_MODULE could not be loaded"
    kr_journal "modprobe $KR_ARG_MODULE"
    kr_did "loaded the kernel module $KR_ARG_MODULE"
  fi
  kr_was=$(cat "$kr_place") || kr_fail "$kr_place could not be read"
  if [ "$kr_was" != "$kr_to" ]; then
    echo "$kr_to" >"$kr_place" || kr_fail "$kr_place could not be written"
    kr_journal "$kr_key $kr_to, was $kr_was"
    kr_did "set $kr_key to $kr_to"
  fi
  [ -z "$KR_ARG_MODULE" ] || kr_lasting "$KR_MODULES" "$KR_ARG_MODULE"
  # The boot reads the files of all directories in the order of their names, and the last value stays.
  kr_others=$(kr_rivals "$kr_key" "$kr_to")
  kr_last=$(printf '%s\n' "$kr_others" zz-kuberevive.conf | sed 's, [^ ]*$,,; s,.*/,,' | sort | tail -n 1)
  case $kr_last in *kuberevive.conf) ;; *) kr_last=${kr_last%.conf}_kuberevive.conf ;; esac
  kr_lasting "/etc/sysctl.d/$kr_last" "$kr_key = $kr_to"
  printf '%s\n' "$kr_others" | while read -r kr_other; do
    case $kr_other in '' | *'kuberevive.conf '*) continue ;; esac
    kr_to_do "${kr_other% *} sets $kr_key to ${kr_other##* }: change it there, or 'sysctl -p' may set that again"
  done
}

kr_each "$KR_ARG_SETTINGS" kr_set
kr_each "${KR_ARG_NOTES:-}" kr_note
