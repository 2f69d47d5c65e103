# shellcheck shell=sh
# The place on a node where a backup is made, tried or unpacked: KR_ARG_PLACE. KR_ARG_DO:
# begin  creates it, and removes those that killed runs have left
# end    removes it
# keep   waits for other backups, begins, and ends as soon as the controller's lines on descriptor 5 end or stall
# ready  says whether keep has begun
# stop   ends the test restore's API server, or with KR_ARG_ALL the whole test restore (backup_test_restore.sh)
# note   remembers the last proven backup, KR_ARG_LAST, for later diagnoses
# Writes only: below /var/lib/kuberevive.
# shellcheck disable=SC2034 # lib.sh reads it
# Needs: etcd_tools.sh
# Requires: do
# Optional: all last place
KR_NO_JOURNAL=1 KR_TEST_DIR=${KR_ARG_PLACE:-}/trial

kr_work_home() {
  mkdir -p /var/lib/kuberevive && chmod 700 /var/lib/kuberevive && kr_private /var/lib/kuberevive ||
    kr_refuse no_room "/var/lib/kuberevive could not be created: free some space first"
}

# kr_work_remove PLACE. A script whose controller is gone may still create a file during the first attempt.
kr_work_remove() {
  kr_remove_test "$1/trial"
  rm -rf "$1" 2>/dev/null || rm -rf "$1"
}

kr_work_begin() {
  local left
  kr_work_home
  for left in "${KR_ARG_PLACE%-"$KR_RUN"}"-*; do [ ! -d "$left" ] || kr_work_remove "$left"; done
  mkdir "$KR_ARG_PLACE" || kr_refuse no_room "$KR_ARG_PLACE could not be created: free some space first"
}

kr_work_end() { kr_work_remove "$KR_ARG_PLACE"; }

kr_work_has_ended() { [ ! -e "$KR_TEST_DIR/$1.runs" ]; }

# kr_work_halt NAME…: have these processes of the test restore killed, and wait for that.
kr_work_halt() {
  local name
  for name; do rm -f "$KR_TEST_DIR/$name.wanted"; done
  for name; do kr_wait 10 "the end of the test restore's $name" kr_work_has_ended "$name"; done
}

kr_work_stop() {
  if [ -z "${KR_ARG_ALL:-}" ]; then kr_work_halt api; else kr_work_halt api etcd; kr_remove_test "$KR_TEST_DIR"; fi
}

kr_work_leave() {
  trap '' HUP INT TERM PIPE
  rm -f "$KR_ARG_PLACE/keeper" "/var/lib/kuberevive/$KR_RUN"/image-*.tar
  kr_work_halt api etcd
  kr_work_end
}

kr_work_hears() { read -r _ <&5 && kr_progress; }

kr_work_keep() {
  local self
  self=''
  kr_have flock || kr_refuse no_flock "there is no flock on this node: install util-linux"
  kr_work_home
  exec 9</var/lib/kuberevive
  until flock -n 9; do kr_work_hears || return 0; done
  kr_trap_signals
  trap kr_work_leave EXIT
  kr_work_begin
  read -r self _ </proc/self/stat
  echo "$self" >"$KR_ARG_PLACE/keeper" || kr_refuse no_room "$KR_ARG_PLACE is full: free some space first"
  while kr_work_hears; do :; done
}

kr_work_ready() { ! kr_wait 3 "the place of the backup" test -s "$KR_ARG_PLACE/keeper" || kr_value ready yes; }

kr_work_note() {
  kr_work_home
  printf '%s\n' "$KR_ARG_LAST" | kr_put /var/lib/kuberevive/last-backup 600 0:0 || exit 4
}

"kr_work_$KR_ARG_DO"
