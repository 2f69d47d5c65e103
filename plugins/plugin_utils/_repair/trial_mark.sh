# shellcheck shell=sh
# Keeps the mark of the trial KR_ARG_NAME (kr_mark_unfinished). Its lines are the node's boot and KR_ARG_NOTE. Between
# the trial's first and last line, the journal has all that takes its change back. KR_ARG_DO:
# open    before the first change on this node
# stays   the change has helped
# back    the change was taken back
# read    report the mark of the run KR_ARG_ID, which also stays and back accept
# Writes only: files of ours.
# Requires: do name
# Optional: id note
KR_RUN=${KR_ARG_ID:-$KR_RUN}

# kr_this_boot: print a word that changes with each boot, also of a node that is a container.
kr_this_boot() { echo "$(cat /proc/sys/kernel/random/boot_id)-$(sed 's/.*) //' /proc/1/stat | cut -d' ' -f20)"; }

kr_open_trial() {
  kr_mark_unfinished "$KR_ARG_NAME"
  if ! printf '%s\n%s\n' "$(kr_this_boot)" "$KR_ARG_NOTE" 2>/dev/null >"$KR_UNFINISHED"; then
    rm -f "$KR_UNFINISHED"
    kr_refuse no_room "there is no space on this node to record the trial change: free some space first"
  fi
  kr_journal "trial $KR_ARG_NAME open"
  kr_flush "$KR_UNFINISHED" "$KR_BACKUP/journal"
}

# kr_read_trial MARK
kr_read_trial() {
  kr_value age "$(($(date +%s) - $(stat -c %Y "$1")))"
  [ "$(head -n 1 "$1")" = "$(kr_this_boot)" ] || kr_value rebooted yes
  kr_value note "$(sed 1d "$1" | base64 | tr -d '\n')"
}

# kr_close_trial MARK
kr_close_trial() {
  kr_journal "trial $KR_ARG_NAME $KR_ARG_DO"
  rm -f "$1" || kr_fail "$1 could not be removed"
}

[ "$KR_ARG_DO" != open ] || kr_open_trial
for kr_place in $(kr_places "$KR_RUN"); do
  kr_mark=$kr_place/unfinished-$KR_ARG_NAME
  [ -f "$kr_mark" ] || continue
  case $KR_ARG_DO in
    read) kr_read_trial "$kr_mark" ;;
    stays | back) kr_close_trial "$kr_mark" ;;
  esac
done
