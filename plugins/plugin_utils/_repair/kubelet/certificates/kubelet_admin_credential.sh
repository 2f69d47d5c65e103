# shellcheck shell=sh
# Moves cluster-admin credentials that the kubelet does not use into the run directory.
# Requires: paths
IFS=$NL
for kr_admin in $KR_ARG_PATHS; do
  case $(kr_subject <"$kr_admin" 2>/dev/null) in
    *O=system:masters* | *O=kubeadm:cluster-admins*)
      kr_move_away "$kr_admin"
      kr_leaked="treat it as leaked (a certificate of system:masters is valid until it expires or the CA is replaced)"
      kr_did "moved the cluster-admin credential $kr_admin to $KR_MOVED_TO; $kr_leaked"
      ;;
  esac
done
