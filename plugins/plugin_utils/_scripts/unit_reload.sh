# shellcheck shell=sh
# Lets systemd read its units again. KR_ARG_USELESS: the kubelet runs without its flags, and is stopped.
[ -z "$KR_ARG_USELESS" ] || kr_stop_kubelet
kr_limit 60 systemctl daemon-reload </dev/null >/dev/null 2>&1 || kr_fail "systemctl daemon-reload failed"
