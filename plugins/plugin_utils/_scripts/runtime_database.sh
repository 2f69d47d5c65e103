# shellcheck shell=sh
# Moves all that containerd keeps in KR_ARG_ROOT into a directory there, because its databases are torn and the rest
# means nothing without them, and starts it. What containers wrote outside of volumes is part of it.
kr_old_data=$KR_ARG_ROOT/kuberevive-$KR_RUN

# One whose containers are running would forget them, and the kubelet would start all of them a second time.
if kr_shims; then
  kr_refuse containers_run \
    "containers of this node are still running, and containerd would no longer know them: reboot the node first"
fi
# KR_ARG_SHARED: the operator accepts that others, such as Docker or nerdctl, lose their containers and images, too.
for kr_d in "$KR_ARG_ROOT"/io.containerd.runtime.v2.task/*; do
  [ ! -d "$kr_d" ] || [ "${kr_d##*/}" = k8s.io ] || [ -n "${KR_ARG_SHARED:-}" ] || kr_refuse other_owner \
    "containerd also has the namespace ${kr_d##*/}, which would lose its containers: allow runtime.database_corrupted"
done
# The old images stay beside the new ones, and no garbage collection of the kubelet sees them.
kr_all=$(kr_df "$KR_ARG_ROOT" 2)
kr_room "$KR_ARG_ROOT" 1048576 "$((${kr_all:-0} * 15 / 100))" "a second copy of the images"
kr_stop_kubelet
kr_limit 60 systemctl stop containerd.service </dev/null >/dev/null 2>&1 || kr_fail "containerd could not be stopped"
mkdir -p "$kr_old_data" || kr_fail "could not create $kr_old_data"
for kr_d in "$KR_ARG_ROOT"/*; do
  case $kr_d in "$KR_ARG_ROOT"/kuberevive-*) continue ;; esac
  mv "$kr_d" "$kr_old_data/" || kr_fail "could not move $kr_d to $kr_old_data"
done
kr_journal "aside $KR_ARG_ROOT $kr_old_data"
kr_did "moved the content of $KR_ARG_ROOT to $kr_old_data: delete it when everything is running"
kr_runtime_up start </dev/null
