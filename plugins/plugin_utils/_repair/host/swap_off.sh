# shellcheck shell=sh
# Turn off this node's swap (KR_ARG_NAMES, as /proc/swaps writes them). KR_ARG_LASTING: also keep it off, in
# fstab and systemd units.
# Writes only: /etc/fstab.
# Needs: new_text.sh
# Optional: lasting names units
kr_ignore_changes # this script decides by the present content of the files

# kr_swap_fits: refuse unless all swapped pages fit into memory, or the kernel would kill processes (etcd among them) to
# make room. Keep 100 MiB spare: below that, the kubelet evicts pods.
kr_swap_fits() {
  kr_sum=0
  while read -r kr_n _ _ kr_u _; do
    case $NL$KR_ARG_NAMES$NL in *"$NL$kr_n$NL"*) kr_sum=$((kr_sum + kr_u)) ;; esac
  done </proc/swaps
  [ "$kr_sum" -gt 0 ] || return 0
  kr_avail=$(awk '$1 == "MemAvailable:" { print $2 }' /proc/meminfo)
  kr_lies="$((kr_sum / 1024)) MiB are in swap"
  [ -n "$kr_avail" ] || kr_refuse no_memory \
    "the available memory is unknown, and $kr_lies: disable swap manually"
  [ "$kr_avail" -ge $((kr_sum + 102400)) ] || kr_refuse no_memory \
    "$kr_lies, and only $((kr_avail / 1024)) MiB of memory are available: stop a large process first"
}

kr_swap_now() {
  printf '%s\n' "$KR_ARG_NAMES" | while read -r kr_name; do
    [ -n "$kr_name" ] || continue
    kr_used=$(while read -r kr_n _ _ kr_u _; do [ "$kr_n" = "$kr_name" ] && echo "$kr_u"; done </proc/swaps)
    [ -n "$kr_used" ] || continue # off by now
    kr_limit 300 swapoff "$(kr_unescaped "$kr_name")" || kr_fail "swapoff $kr_name failed"
    kr_journal "swapoff $kr_name"
    kr_did "disabled swap: $kr_name"
  done || exit $?
}

kr_swap_fstab() {
  awk "$KR_FSTAB"' swaps_at_boot() { found = 1 } END { exit !found }' /etc/fstab 2>/dev/null || return 0
  kr_backup /etc/fstab
  kr_new=$(kr_new_fstab </etc/fstab)
  printf '%s\n' "$kr_new" | kr_put /etc/fstab "$(stat -L -c %a /etc/fstab)" "$(stat -L -c %U:%G /etc/fstab)" || exit $?
  kr_did "commented out the swap lines in /etc/fstab"
}

# kr_swap_units: mask the swap units that start at boot (KR_ARG_UNITS: GPT, zram, hand-made). Units generated from fstab
# are gone after the reload.
kr_swap_units() {
  kr_have systemctl || return 0
  kr_limit 30 systemctl daemon-reload
  kr_limit 5 systemctl list-units --type=swap --all --no-legend --plain --no-pager 2>/dev/null |
    awk '$2 == "loaded" { print $1 }' | while read -r kr_unit; do
    case $NL$KR_ARG_UNITS$NL in *"$NL$kr_unit$NL"*) ;; *) continue ;; esac
    kr_limit 30 systemctl stop "$kr_unit" 2>/dev/null
    kr_limit 10 systemctl mask "$kr_unit" >/dev/null 2>&1 || kr_fail "could not mask $kr_unit"
    kr_journal "mask $kr_unit"
    kr_did "masked $kr_unit, which would enable swap again"
  done || exit $?
}

kr_swap_off() {
  kr_swap_fits
  kr_swap_now
  [ -n "${KR_ARG_LASTING:-}" ] || return 0
  kr_swap_fstab
  kr_swap_units
}
kr_swap_off </dev/null
