# shellcheck shell=sh
# Prints the pods of this node, which of them run, their containers, and their lasting volumes. KR_ARG_ROOT is the
# kubelet's directory. Only reads, and looks into no volume, because that may hang.
# Needs: pod_processes.sh
# Requires: root
read -r kr_boot </proc/sys/kernel/random/boot_id
echo "boot $kr_boot"
! kr_find_own kubelet || echo kubelet
kr_found=$(kr_pod_processes) || kr_fail "the processes could not be listed"
printf '%s\n' "$kr_found" | awk 'NF && !seen[$1]++ { print "runs", $1 }'
printf '%s\n' "$kr_found" | awk 'NF { print "/proc/" $2 "/cgroup" }' | xargs -r grep -hsoE '[0-9a-f]{64}' |
  awk '!seen[$0]++ { print "container", $0 }'
awk '
  $3 == "tmpfs" { next }
  match($2, /\/pods\/[0-9a-f-]+\/volumes\/[^\/]+\/[^\/]+/) {
    split(substr($2, RSTART, RLENGTH), part, "/"); print "mount", part[3], part[6]
  }
  $2 ~ /\/plugins\/kubernetes.io\// && $2 !~ /\/local-volume\// { print "staged", $2 }' /proc/self/mounts ||
  kr_fail "the mounts could not be listed"
for kr_log in /var/log/pods/*_*_*; do echo "log ${kr_log##*/}"; done
for kr_pod in "$KR_ARG_ROOT"/pods/*-*; do
  [ -d "$kr_pod" ] || continue
  echo "pod ${kr_pod##*/}"
  for kr_volume in "$kr_pod"/volumes/*/* "$kr_pod"/volumeDevices/*/*; do
    kr_plugin=${kr_volume%/*} kr_plugin=${kr_plugin##*[~/]}
    case $kr_plugin:${kr_volume##*/} in
      *:\* | configmap:* | secret:* | projected:* | downward-api:* | empty-dir:* | git-repo:*) continue ;;
      csi:*) ! grep -qs '"Ephemeral"' "$kr_volume/vol_data.json" || continue ;;
    esac
    echo "volume ${kr_pod##*/} $kr_plugin ${kr_volume##*/}"
  done
done
