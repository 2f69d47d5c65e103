# shellcheck shell=sh
# Section next_kubelet: the part of section boot that tells what the kubelet would start with after a restart.

kr_section_next_kubelet() {
  kr_boot_begin
  kr_boot_units
  kr_boot_kubelet
  kr_boot_times
}
