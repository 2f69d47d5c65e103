# shellcheck shell=sh
# Section boot_clock: the time that this node's clock showed at the boot, before NTP could correct it.
kr_section_boot_clock() {
  kr_out started kr_limit 5 env TZ=UTC0 systemctl show --no-pager -p UserspaceTimestamp
}
