# shellcheck shell=sh
# Reads the containers and the volumes that a shutdown stops. Needs neither the kubelet nor an API server.
# Needs: fields.sh
# Requires: runtime

# The fields of a container in the records of containerd, of crictl (CRI-O) and of Docker.
# shared: a directory whose mounts the container passes on to the node, as a storage driver does.
KR_OFF_FIELDS='pid=pid signal=cri.Metadata.StopSignal shared=cri.Metadata.Config.mounts.*.host_path?propagation=2
  pid=info.pid signal=status.annotations.org.opencontainers.image.stopSignal
  signal=info.runtimeSpec.annotations.org.opencontainers.image.stopSignal
  shared=status.mounts.*.hostPath?propagation=PROPAGATION_BIDIRECTIONAL
  pid=State.Pid signal=Config.StopSignal shared=Mounts.*.Source?Propagation=rshared'
for kr_f in cri.Metadata.Config.labels status.labels Config.Labels; do
  KR_OFF_FIELDS="$KR_OFF_FIELDS namespace=$kr_f.io.kubernetes.pod.namespace pod=$kr_f.io.kubernetes.pod.name
    uid=$kr_f.io.kubernetes.pod.uid name=$kr_f.io.kubernetes.container.name"
done
for kr_f in cri.Metadata.Config.annotations status.annotations Config.Labels.annotation; do
  KR_OFF_FIELDS="$KR_OFF_FIELDS grace=$kr_f.io.kubernetes.pod.terminationGracePeriod
    hook=$kr_f.io.kubernetes.container.preStopHandler ports=$kr_f.io.kubernetes.container.ports"
done

# kr_off_containers COMMAND: call COMMAND ID for each running container, eight at a time. It reads "container QUERY".
kr_off_containers() {
  kr_off_ids=$(kr_rt_of_pods 2>/dev/null) || return 1
  printf '%s\n' "$kr_off_ids" | {
    kr_n=0
    while read -r kr_id kr_more; do
      [ -n "$kr_id" ] || continue
      kr_rt_describe "$kr_id" "$kr_more" 2>/dev/null | kr_fields container "$KR_OFF_FIELDS" | "$1" "$kr_id" &
      [ $(((kr_n += 1) % 8)) -ne 0 ] || wait
    done
    wait
  }
}

# kr_off_mounts: print "KIND UID POINT" for the persistent volumes of pods, and the node's own network file systems.
# KIND is "local" or "remote" for a pod's volume, else "other". UID is "-" for a mount of the node or of a driver.
kr_off_mounts() {
  awk '
    { for (n = 7; n < NF && $n != "-"; n++) continue; type = $(n + 1) }
    type == "tmpfs" || $5 == "/" { next }
    match($5, /\/pods\/[0-9a-f-]+\/(volumes|volume-subpaths)\/[^\/]+/) {
      split(substr($5, RSTART, RLENGTH), part, "/")
      if (part[5] ~ /^kubernetes.io~(secret|configmap|projected|downward-api|empty-dir)$/) next
      kind = part[4] != "volumes" ? "other" : part[5] == "kubernetes.io~local-volume" ? "local" : "remote"
      print kind, part[3], $5
      next
    }
    $5 ~ /\/plugins\/kubernetes.io\// || type ~ /^(nfs4?|cifs|smb3|ceph|lustre|fuse\.(glusterfs|ceph.*))$/ {
      print "other - " $5
    }' /proc/self/mountinfo
}
