# shellcheck shell=sh
# Restart the runtime, so that it opens the store on the mount that has hidden its earlier one. Its containers are
# stopped first: the other database does not know them, so they would run on beside their successors. None is removed,
# because the runtime would then delete the layers on the mount that its hidden database does not know.
# KR_ARG_PODS: the running pods that the question has named. KR_ARG_MOUNT: the later mount.
# Needs: crictl.sh kubelet_lib.sh restart.sh runtime_lib.sh whole_store.sh
# Requires: mount runtime unit
# Optional: healthz pods

# kr_alive: print the IDs of all containers and sandboxes that have a process. Fail if the runtime does not tell.
kr_alive() {
  local tasks
  case $KR_ARG_RUNTIME in
    docker) kr_docker 30 ps -q --no-trunc ;;
    containerd)
      if kr_have ctr; then
        tasks=$(kr_ctr 30 tasks ls) && printf '%s\n' "$tasks" | awk 'NR > 1 && $3 != "STOPPED" { print $1 }'
      else
        kr_cri ps -q && kr_cri pods -q --state Ready
      fi ;;
    *) kr_cri ps -q && kr_cri pods -q --state Ready ;;
  esac
}

kr_none_alive() {
  local alive
  alive=$(kr_alive) && [ -z "$alive" ]
}

# kr_has_strangers: succeed if the runtime runs a container that no kubelet would start again.
kr_has_strangers() {
  local task
  if [ "$KR_ARG_RUNTIME" = docker ]; then
    kr_docker 30 ps --format 'pod={{.Label "io.kubernetes.pod.name"}}' | grep -qx pod= && return 0
  fi
  for task in /run/containerd/io.containerd.runtime.v[12].*/*/*/init.pid; do
    case $KR_ARG_RUNTIME:$task in
      crio:* | containerd:*/k8s.io/* | docker:*moby/*) ;;
      *) [ ! -e "$task" ] || return 0 ;;
    esac
  done
  return 1
}

kr_has_host_ports() {
  { kr_limit 20 iptables-save -t nat; kr_limit 20 ip6tables-save -t nat; kr_limit 20 nft list ruleset; } 2>/dev/null |
    grep -qE 'CNI-DN-|KUBE-HP-|cni_hostport'
}

# kr_has_served_volumes: succeed if a pod has a volume whose server or driver may be another pod of this node.
kr_has_served_volumes() {
  grep -E '/volumes/kubernetes\.io~|/volumeDevices/' /proc/self/mountinfo |
    grep -qvE '/kubernetes\.io~(projected|secret|configmap|downward-api|empty-dir|local-volume)/'
}

# kr_may_stop_container ADVICE ID…: refuse unless the question can name its pod, and 30 seconds are enough for it.
kr_may_stop_container() {
  local advice pod grace
  advice=$1
  shift
  pod=$(printf '%s\n' "$1" | kr_pods_of_containers | tail -n 1)
  [ -n "$pod" ] || kr_refuse unnamed "the pod of the running container $1 could not be determined: $advice"
  grace=$(kr_rt_describe "$@" </dev/null |
    sed -n 's/.*io\.kubernetes\.pod\.terminationGracePeriod": *"\([0-9][0-9]*\)".*/\1/p')
  [ -n "$grace" ] || kr_refuse grace_period "the grace period of $pod could not be read: $advice"
  [ "$grace" -le 30 ] ||
    kr_refuse grace_period "$pod may need $grace seconds to end, and would be killed after 30: $advice"
}

# kr_may_stop_pods ADVICE: refuse if a running pod could lose data, or would not be started again.
kr_may_stop_pods() {
  local containers container
  containers=$(kr_rt_of_pods) || kr_refuse no_list "the containers of this node's pods could not be listed: $1"
  [ -n "$containers" ] || return 0
  [ "$(kr_unit_activity kubelet)" = active ] ||
    kr_refuse no_kubelet "the kubelet is not running, so it would not start the pods again"
  ! kr_has_served_volumes ||
    kr_refuse volumes "a pod has a CSI or network volume, whose server or driver may be stopped before that pod: $1"
  for container in $(printf '%s\n' "$containers" | awk '{ print $1 ":" $2 }'); do
    kr_may_stop_container "$1" "${container%:*}" "${container#*:}"
  done
}

# kr_may_stop_all: refuse unless all that runs can be stopped, and will be started again.
kr_may_stop_all() {
  local reboot alive pod
  reboot="add RequiresMountsFor=$KR_ARG_MOUNT to $KR_ARG_UNIT.service, drain the node, and reboot it"
  ! kr_has_strangers || kr_refuse other_owner "$KR_ARG_UNIT runs containers that are not those of Kubernetes: $reboot"
  if kr_find_own etcd static || kr_find_own kube-apiserver static; then
    kr_refuse control_plane "$KR_ARG_UNIT runs etcd or kube-apiserver: $reboot"
  fi
  for pod in $(kr_running_pods); do
    printf '%s\n' "$KR_ARG_PODS" | grep -qxF "$pod" ||
      kr_refuse changed "$pod has started on this node since the inspection: run again"
  done
  alive=$(kr_alive) || kr_refuse no_list "the containers of this node could not be listed: $reboot"
  [ -n "$alive" ] || return 0
  kr_rt_find_client || kr_refuse no_client "this node has no client that can stop a container: $reboot"
  # Only the runtime's CRI service has the network plugin remove these rules.
  if [ "$KR_CLIENT" != crictl ] && kr_has_host_ports; then
    kr_refuse host_ports "without crictl, the host ports would keep leading to the stopped pods: $reboot"
  fi
  kr_may_stop_pods "$reboot"
}

# kr_stop_each ID…: stop these containers at the same time.
kr_stop_each() (
  for id; do kr_rt_stop "$id" & done
  wait
)

# kr_stop_all: stop the containers, and then the sandboxes, whose network the containers need until they end.
kr_stop_all() {
  local sandbox
  ! kr_none_alive || return 0
  kr_rt_find_client
  kr_journal "stop all containers"
  # shellcheck disable=SC2046 # IDs without blanks
  kr_stop_each $(kr_rt_of_pods | awk '{ print $1 }')
  if [ "$KR_CLIENT" = crictl ]; then
    for sandbox in $(kr_cri pods -q); do kr_cri stopp "$sandbox" >/dev/null 2>&1; done
  else
    # shellcheck disable=SC2046 # the same
    kr_stop_each $(kr_alive)
    kr_note "the addresses of the stopped pods may stay reserved, because this node has no crictl"
  fi
  kr_did "stopped the containers of the hidden store"
  kr_wait 20 "the containers to end" kr_none_alive ||
    kr_fail "a container does not end, so $KR_ARG_UNIT is not restarted: it would no longer know that container"
}

kr_restart_daemons() {
  # Docker's containerd has a store of its own.
  if [ "$KR_ARG_RUNTIME" = docker ] && kr_find_own containerd containerd && ! kr_store_is_whole containerd; then
    kr_restart_unit containerd
  fi
  kr_restart_unit "$KR_ARG_UNIT"
  kr_did "restarted $KR_ARG_UNIT"
  kr_wait_unit 60 "$KR_ARG_UNIT to answer" "$KR_ARG_UNIT" kr_runtime_answers ||
    kr_fail "$KR_ARG_UNIT does not answer after its restart: $(kr_log_reason "$KR_ARG_UNIT")"
  kr_store_is_whole "$KR_ARG_RUNTIME" || kr_fail "$KR_ARG_UNIT still has the hidden store open after its restart"
}

kr_runtime_reopen() {
  local kubelet
  kubelet=$(kr_unit_activity kubelet)
  case $kubelet in
    active | activating)
      kr_trap_signals
      trap kr_start_kubelet EXIT
      kr_stop_kubelet ;;
  esac
  kr_stop_all
  kr_restart_daemons
  kr_to_do "make $KR_ARG_UNIT wait for its disk: run 'systemctl edit $KR_ARG_UNIT', and add \
RequiresMountsFor=$KR_ARG_MOUNT under [Unit]. The earlier store still takes space below that mount"
  [ "$kubelet" = active ] || return 0
  trap - EXIT
  kr_new_kubelet ", so that it starts the pods from the mounted store" "$KR_ARG_HEALTHZ"
}

[ "$(kr_half_store "$KR_ARG_RUNTIME" | awk '{ print $1 }' | sort -u)" = hidden ] ||
  kr_refuse changed "the mount at $KR_ARG_MOUNT has changed since the inspection: run again"
kr_may_stop_all </dev/null
kr_no_obstacle
kr_runtime_reopen </dev/null
