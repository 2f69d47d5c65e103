# shellcheck shell=sh
# Backs up the CNI configuration, which a new pod of the network plugin overwrites: somebody may have edited it.
# Writes only: backups.
KR_STEP=network_pod@${KR_STEP#*@} # what the new pod writes must not prevent the undo of the step's own changes
kr_ignore_changes # a pod that keeps restarting writes them again and again
for kr_file in /etc/cni/net.d/*.conf /etc/cni/net.d/*.conflist /etc/cni/net.d/*.json; do
  [ ! -f "$kr_file" ] || kr_backup "$kr_file"
done
