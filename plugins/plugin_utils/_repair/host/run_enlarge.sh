# shellcheck shell=sh
# Give the tmpfs of /run KR_ARG_KIB of room and KR_ARG_INODES, until the next boot empties it. 0 inodes are no limit.
# Requires: inodes kib

grep -q '^[^ ]* /run tmpfs ' /proc/mounts || kr_refuse no_tmpfs "/run is no tmpfs: enlarge it by hand"
if [ "$(kr_df /run 2)" -lt "$KR_ARG_KIB" ]; then
  kr_limit 20 mount -o "remount,size=${KR_ARG_KIB}k,nr_inodes=$KR_ARG_INODES" /run </dev/null ||
    kr_fail "/run could not be enlarged"
  kr_journal "enlarge /run to $KR_ARG_KIB KiB"
  kr_did "enlarged /run to $(kr_mib "$KR_ARG_KIB")"
  kr_passing "/run has that size until the next boot"
  # systemd refuses to load units while /run is full.
  kr_reload_units
fi
