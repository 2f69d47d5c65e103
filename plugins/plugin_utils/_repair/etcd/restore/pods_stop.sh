# shellcheck shell=sh
# KR_ARG_DO is stop: stops the kubelet, so that it starts nothing again, and then the containers of the pods with the
# UIDs KR_ARG_UIDS, which get KR_ARG_GRACE seconds. Or start: starts the kubelet again.
# Needs: pod_processes.sh
# Requires: do grace runtime uids

kr_pids_left() { kr_pod_processes | grep -F -e "$KR_ARG_UIDS" | cut -d ' ' -f 2; }
kr_none_left() { [ -z "$(kr_pids_left)" ]; }

kr_pods_stop() {
  local id pid signal
  case $(kr_unit_activity kubelet) in
    active | activating | reloading)
      kr_value was_on yes
      kr_limit 90 systemctl stop kubelet || kr_fail "the kubelet could not be stopped within $KR_WITHIN s"
      kr_did "stopped the kubelet until etcd is restored"
      ;;
  esac
  ! kr_find_own kubelet || kr_fail "a kubelet runs outside of its unit, and would start the pods again"
  kr_none_left && return 0
  # The runtime knows the signal that each container expects.
  if kr_rt_find_client; then
    (
      for id in $(for pid in $(kr_pids_left); do grep -soE '[0-9a-f]{64}' "/proc/$pid/cgroup"; done | sort -u)
      do kr_rt_stop "$id" "$KR_ARG_GRACE" >/dev/null 2>&1 & done
      wait
    )
  fi
  for signal in TERM KILL; do
    # shellcheck disable=SC2046 # a list of pids
    kr_none_left || kill -s "$signal" $(kr_pids_left) 2>/dev/null
    ! kr_wait 30 "the pods to end" kr_none_left || break
  done
  kr_none_left || kr_fail "a pod does not end, so its data could get a second writer"
  kr_limit 60 sync
  kr_did "stopped the pods whose names, volumes or roles the restored data gives to others"
}

kr_pods_start() {
  kr_start_kubelet start --no-block || kr_fail "the kubelet could not be started: $(kr_unit_activity kubelet)"
  kr_did "started the kubelet again"
}

"kr_pods_$KR_ARG_DO"
