# shellcheck shell=sh
# End the sandboxes that containerd has made with the cgroup driver cgroupfs. A container gets the driver of its
# sandbox, and the kubelet makes a new sandbox, after it has stopped the pod's containers gracefully.
# KR_ARG_RESTART: containerd may not have read its configuration yet.
# Optional: restart

kr_end_sandbox() {
  while read -r kr_pid; do
    if [ "$(cat "/proc/$kr_pid/comm" 2>/dev/null)" = pause ]; then kill -TERM "$kr_pid" 2>/dev/null; fi
  done <"$1/cgroup.procs"
}

kr_no_strays() { [ -z "$(kr_stray_cgroups /sys/fs/cgroup)" ]; }

[ -z "$KR_ARG_RESTART" ] || kr_no_strays || kr_runtime_up restart
if ! kr_no_strays; then
  kr_stray_cgroups /sys/fs/cgroup | while read -r kr_cgroup; do kr_end_sandbox "$kr_cgroup"; done
  kr_journal "ended the sandboxes with the cgroup driver cgroupfs"
  kr_did "ended the sandboxes that had the cgroup driver cgroupfs"
  kr_wait 300 "the kubelet to stop their containers" kr_no_strays ||
    kr_fail "containers still run with the cgroup driver cgroupfs: look for SystemdCgroup in 'containerd config dump'"
fi
