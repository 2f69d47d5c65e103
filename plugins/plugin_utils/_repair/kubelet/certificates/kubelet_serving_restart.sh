# shellcheck shell=sh
# Restarts the kubelet, so that it requests a serving certificate again.
# Optional: healthz
kr_limit 60 systemctl restart kubelet.service </dev/null >/dev/null 2>&1 ||
  kr_fail "kubelet.service could not be restarted"
kr_did "restarted the kubelet, so that it requests a serving certificate"
kr_kubelet_comes_up "$KR_ARG_HEALTHZ" ||
  kr_fail "the kubelet does not become healthy"
