# shellcheck shell=sh
# Reports the manifests that kubeadm generates from KR_ARG_CONFIG (base64); etcd's too if KR_ARG_ETCD is yes. An old
# kubeadm can only write into the manifests directory, so an empty one is mounted there in a private namespace.
# With KR_ARG_AS_UNIT, kubeadm sees no variables of the login, whose proxies it would copy into the manifests.
# The answer is sealed, because flags and variables in a manifest may be secret.
# Needs: seal.sh
# Optional: as_unit config etcd
kr_have unshare ||
  kr_refuse no_unshare "there is no unshare on this node, so the kubelet would see the manifests that kubeadm generates"

# shellcheck disable=SC2016 # a script of its own
kr_generate='
  dir=/etc/kubernetes/manifests
  mount --make-rprivate / && mount -t tmpfs -o mode=700 tmpfs "$dir" && [ -z "$(ls -A "$dir")" ] || exit 1
  mkdir "$dir/kubeadm" && cat >"$dir/kubeadm/config" || exit 1
  phase() {
    kubeadm init phase "$@" --config "$dir/kubeadm/config" >"$dir/kubeadm/said" 2>&1 && return 0
    tail -n 2 "$dir/kubeadm/said" | tr "\n" " "
    exit 3
  }
  phase control-plane all
  [ "$1" != yes ] || phase etcd local
  for c in kube-apiserver kube-controller-manager kube-scheduler etcd; do
    [ ! -e "$dir/$c.yaml" ] || printf "@value %s %s\n" "$c" "$(base64 <"$dir/$c.yaml" | tr -d "\n")"
  done'
set -- unshare -m
[ -z "${KR_ARG_AS_UNIT:-}" ] || set -- env -i "PATH=$PATH" "$@"
kr_said=$(printf %s "$KR_ARG_CONFIG" | base64 -d | kr_limit 120 "$@" sh -c "$kr_generate" sh "$KR_ARG_ETCD")
case $? in
  0) kr_seal_text "$kr_said" ;;
  3) kr_refuse not_generated "kubeadm cannot generate manifests from the configuration: $kr_said" ;;
  *) kr_refuse no_place "no private directory could be created for the manifests that kubeadm generates" ;;
esac
