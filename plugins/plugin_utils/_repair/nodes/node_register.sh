# shellcheck shell=sh
# Restarts the kubelet, which then creates its Node object again. KR_ARG_MARK: the name of a control plane node, which
# gets the label and the taint of its role back. KR_ARG_LABELS: a merge patch to apply instead, if there is no worker.
# Optional: admin_conf conf_dir healthz labels mark

# kubeadm does not read root's kubeconfig, which other installers write.
kr_can_mark() { kr_have kubeadm && [ "${KR_ARG_ADMIN_CONF%/*}" = "$KR_ARG_CONF_DIR" ] && [ -s "$KR_ARG_ADMIN_CONF" ]; }
# kubeadm fails until the kubelet has registered.
kr_mark() { kr_limit 30 kubeadm init phase mark-control-plane --node-name "$KR_ARG_MARK" </dev/null; }

kr_node_label() {
  kr_with 8 PATCH "/api/v1/nodes/$KR_ARG_MARK" -H 'Content-Type: application/merge-patch+json' --data "$KR_ARG_LABELS"
  [ "$KR_CODE" = 200 ]
}

kr_new_kubelet ", which registers the node again" "$KR_ARG_HEALTHZ"
if [ -n "$KR_ARG_LABELS" ]; then
  kr_admin
  kr_wait 90 "the node to be registered" kr_node_label ||
    kr_fail "$KR_ARG_MARK could not be marked as a control plane node: $(kr_answered)"
  kr_did "marked $KR_ARG_MARK as a control plane node, without a taint, because the cluster has no worker"
elif [ -n "$KR_ARG_MARK" ] && ! kr_can_mark; then
  kr_note "this node lacks kubeadm or admin.conf: add the label and the taint of a control plane node by hand"
elif [ -n "$KR_ARG_MARK" ]; then
  kr_wait 90 "the node to be registered" kr_mark ||
    kr_fail "kubeadm could not mark $KR_ARG_MARK as a control plane node"
  kr_did "marked $KR_ARG_MARK as a control plane node"
fi
