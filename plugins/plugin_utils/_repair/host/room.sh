# shellcheck shell=sh
# The one rule of free space, for every script that writes much.

# kr_thresholds DIR: print each amount of free KiB below which the kubelet evicts pods for the disk of DIR. KR_EVICTS
# has a line "KIB DIRECTORY" for each threshold. If that is unknown, the kubelet's defaults count for every disk.
kr_thresholds() (
  kr_whole=$(kr_df "$1" 2) kr_device=$(kr_df "$1" 1)
  if [ -z "${KR_EVICTS+known}" ]; then
    printf '%s\n' $((${kr_whole:-0} / 10)) $((${kr_whole:-0} * 15 / 100))
    return
  fi
  printf '%s\n' "$KR_EVICTS" | while read -r kr_threshold kr_evicted_for; do
    if [ -n "$kr_evicted_for" ] && [ "$(kr_df "$kr_evicted_for" 1)" = "$kr_device" ]; then echo "$kr_threshold"; fi
  done
)

# kr_must_stay DIR KIB [LEAST]: print how many KiB must stay free after a write of KIB. This is the rule of all writers:
# no write takes a disk below a threshold of the kubelet. A writer that a repair cannot do without leaves as much as it
# writes, up to a tenth of the disk. Any other gives LEAST instead, and also keeps off a disk that is below all
# thresholds already.
kr_must_stay() (
  kr_whole=$(kr_df "$1" 2) kr_unused=$(kr_df "$1" 4) kr_lowest=''
  kr_most=${3:-$((${kr_whole:-0} / 10 < $2 ? ${kr_whole:-0} / 10 : $2))}
  for kr_threshold in $(kr_thresholds "$1"); do
    if [ "$kr_threshold" -le "${kr_unused:-0}" ] && [ "$kr_threshold" -gt "$kr_most" ]; then kr_most=$kr_threshold; fi
    [ "$kr_threshold" -gt 0 ] || continue
    if [ -z "$kr_lowest" ] || [ "$kr_threshold" -lt "$kr_lowest" ]; then kr_lowest=$kr_threshold; fi
  done
  if [ -n "${3:-}" ] && [ "${kr_lowest:-0}" -gt "$kr_most" ]; then kr_most=$kr_lowest; fi
  echo "$kr_most"
)

# kr_fits DIR KIB [LEAST]: succeed if the rule of kr_must_stay allows the write.
kr_fits() (
  kr_unused=$(kr_df "$1" 4)
  [ -n "$kr_unused" ] && [ $((kr_unused - $2)) -ge "$(kr_must_stay "$@")" ]
)

# kr_room DIR KIB LEAST WHAT [OR]: refuse unless the rule of kr_must_stay allows the write. OR names another remedy.
kr_room() {
  kr_all=$(kr_df "$1" 2) kr_idle=$(kr_df "$1" 4)
  [ -n "$kr_all" ] && [ -n "$kr_idle" ] ||
    kr_refuse no_room "the free space of $1 could not be determined, and $4 needs $(kr_mib "$2") there"
  kr_stay=$(kr_must_stay "$1" "$2" "$3")
  [ $((kr_idle - $2)) -lt "$kr_stay" ] || return 0
  kr_stay="$(kr_mib "$kr_stay") must stay free: free $(kr_mib $(($2 + kr_stay - kr_idle))) more${5:+, $5}"
  kr_idle="$(kr_mib "$kr_idle") of $(kr_mib "$kr_all")"
  kr_refuse no_room "$4 needs $(kr_mib "$2") in $1, where $kr_idle are free and $kr_stay"
}
