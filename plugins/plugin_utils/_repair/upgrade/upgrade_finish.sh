# shellcheck shell=sh
# Runs `kubeadm upgrade node`, or with KR_ARG_APPLIES `kubeadm upgrade apply KR_ARG_VERSION`, as a unit of its own: a
# lost connection must not stop kubeadm between two moves. KR_ARG_PATCHES has lines "COMPONENT BASE64".
# Writes only: the instance configuration of the kubelet, if kubeadm needs it. kubeadm saves what it replaces itself.
# Needs: admin.sh programs.sh upgrade_signs.sh
# Requires: applies conf_dir cri_socket data_dir kept node patches pods version
KR_INSTANCE=/var/lib/kubelet/instance-config.yaml

# kr_is_mirrored COMPONENT: succeed if the API shows the pod that has logged last. kubeadm waits until the hash of that
# mirror pod changes, and upgrades the add-ons by its image.
kr_is_mirrored() {
  kr_pod_log "$1"
  kr_with 8 GET "/api/v1/namespaces/kube-system/pods/$1-$KR_ARG_NODE?pretty=0"
  case $KR_CODE$KR_BODY in 200*'"phase":"Running"'*) ;; *) return 1 ;; esac
  KR_LOG=${KR_LOG%/*/*}
  case $KR_BODY in *"\"kubernetes.io/config.hash\":\"${KR_LOG##*_}"*) ;; *) return 1 ;; esac
}

# kr_name_socket: kubeadm 1.34 moves the runtime's socket from the Node to a file, in two steps. If it has stopped
# between them, or a power cut has emptied the file, kubeadm cannot go on without it.
kr_name_socket() {
  [ ! -s "$KR_INSTANCE" ] && [ -n "$KR_ARG_CRI_SOCKET" ] || return 0
  kr_with 8 GET "/api/v1/nodes/$KR_ARG_NODE?pretty=0"
  [ "$KR_CODE" = 200 ] || kr_refuse no_node "the Node $KR_ARG_NODE could not be read: $(kr_answered)"
  case $KR_BODY in *'"kubeadm.alpha.kubernetes.io/cri-socket":'*) [ -e "$KR_INSTANCE" ] || return 0 ;; esac
  kr_backup "$KR_INSTANCE"
  printf 'containerRuntimeEndpoint: "unix://%s"\n' "$KR_ARG_CRI_SOCKET" | kr_put "$KR_INSTANCE" 644 root:root || exit 4
  kr_did "wrote $KR_INSTANCE, which kubeadm had not written yet"
}

kr_write_patch() {
  printf %s "${1#* }" | base64 -d >"$KR_PATCHES/${1%% *}+strategic.yaml" || kr_fail "could not write to $KR_PATCHES"
}

kr_has_printed() { [ -s "$KR_OUTPUT.exit" ] || { kr_largest "$KR_OUTPUT"; [ "$KR_DONE" != "$1" ]; }; }

# kr_run_kubeadm TRY ARG…: run kubeadm to its end, and return its exit code. Its unit then flushes kubeadm's files.
kr_run_kubeadm() {
  local try said
  try=$1
  shift
  rm -f "$KR_OUTPUT.exit"
  # shellcheck disable=SC2016 # a script of its own
  printf '%s\n' 'log=$1 conf=$2; shift 2; "$@" >"$log" 2>&1; code=$?' \
    'timeout 120 sync -f "$conf" /var/lib/kubelet; echo "$code" >"$log.exit"' >"$KR_OUTPUT.sh" &&
    true >"$KR_OUTPUT" || kr_fail "could not write to $KR_BACKUP"
  said=$(kr_limit 20 systemd-run --no-block --unit "kuberevive-upgrade-$$-$try" --setenv "PATH=$PATH" \
    /bin/sh "$KR_OUTPUT.sh" "$KR_OUTPUT" "$KR_ARG_CONF_DIR" "$KR_KUBEADM" "$@" 2>&1) ||
    kr_fail "systemd did not start kubeadm: $said"
  until [ -s "$KR_OUTPUT.exit" ]; do
    kr_largest "$KR_OUTPUT"
    kr_wait 900 "kubeadm's next line" kr_has_printed "$KR_DONE" ||
      kr_fail "kubeadm has printed nothing for $KR_WAITED s, and may still run: see $KR_OUTPUT"
    kr_progress
  done
  return "$(cat "$KR_OUTPUT.exit")"
}

# kr_kubeadm_failed: end the step with kubeadm's error. Before its first manifest, kubeadm has changed nothing.
kr_kubeadm_failed() {
  local said
  said=$(grep -aE '^error|\[ERROR ' "$KR_OUTPUT" | head -n 3 | cut -c1-400 | tr '\n\t' '  ')
  said="${said:-$(tail -n 2 "$KR_OUTPUT" | tr '\n' ' ')}(see $KR_OUTPUT)"
  if grep -qa 'ERROR ImagePull' "$KR_OUTPUT"; then
    said="run kubeadm config images pull --kubernetes-version $KR_ARG_VERSION, then run again. $said"
    kr_refuse no_image "a new image is missing: $said"
  fi
  grep -qa 'Static Pod manifests' "$KR_OUTPUT" || kr_refuse preflight "kubeadm does not go on: $said"
  kr_did "ran kubeadm, which has failed"
  kr_fail "kubeadm has failed: $said${KR_ARG_KEPT:+. The new version may reject an edit by hand ($KR_ARG_KEPT)}"
}

kr_alone control_plane 300
! kr_upgrading || kr_refuse busy "kubeadm is upgrading this node by now: wait until it has ended"
KR_KUBEADM=$(kr_program_at kubeadm) && kr_have systemd-run || kr_refuse no_tool "this node lacks kubeadm or systemd-run"
kr_admin
[ -n "$KR_CONF" ] || kr_refuse no_kubeconfig "kubeadm needs a kubeconfig with administrator rights on this node"
if [ -n "$KR_ARG_DATA_DIR" ]; then
  kr_kib=$(kr_limit 60 du -sk "$KR_ARG_DATA_DIR/" | cut -f1)
  [ -n "$kr_kib" ] || kr_refuse no_room "the size of $KR_ARG_DATA_DIR could not be determined"
  kr_copy_to=$KR_ARG_CONF_DIR/tmp
  [ -d "$kr_copy_to" ] || kr_copy_to=$KR_ARG_CONF_DIR
  kr_room "$kr_copy_to" "$kr_kib" "" "kubeadm's copy of the data of etcd"
fi
for kr_pod in $KR_ARG_PODS; do
  kr_wait 120 "the mirror pod of $kr_pod" kr_is_mirrored "$kr_pod" ||
    kr_refuse no_mirror "the API does not show $kr_pod as it runs, so kubeadm would wait in vain: restart the kubelet"
done
kr_need_backups
printf '@backup %s\n' "$KR_BACKUP"
kr_name_socket
KR_OUTPUT=$KR_BACKUP/kubeadm-upgrade-$KR_ARG_VERSION.log KR_PATCHES=$KR_BACKUP/patches
if [ -n "$KR_ARG_APPLIES" ]; then set -- upgrade apply "$KR_ARG_VERSION" --yes; else set -- upgrade node; fi
kr_command="kubeadm $*"
if [ -n "$KR_ARG_PATCHES" ]; then
  mkdir -p "$KR_PATCHES"
  kr_each "$KR_ARG_PATCHES" kr_write_patch
  set -- "$@" --patches "$KR_PATCHES"
fi
kr_journal "$kr_command"
# kubeadm gives its test Job 15 seconds, which a cluster that has just come back may miss.
for kr_attempt in 1 2 3 4; do
  ! kr_run_kubeadm "$kr_attempt" "$@" --kubeconfig "$KR_CONF" || break
  [ "$kr_attempt" -lt 4 ] && grep -qaE 'ERROR (CreateJob|ControlPlaneNodesReady)' "$KR_OUTPUT" || kr_kubeadm_failed
done
kr_did "ran $kr_command to its end"
[ -z "$KR_ARG_PATCHES" ] || kr_to_do "kubeadm has kept what was edited by hand ($KR_ARG_KEPT), but only this time: \
put it into kubeadm-config, or give the next upgrade patches such as those in $KR_PATCHES"
