# shellcheck shell=sh
# Restarts the kubelet, which then tries at once what it had failed to do. KR_ARG_HEALTHZ: ADDRESS:PORT; KR_ARG_WHY:
# the end of the sentence that says so, if it is for something else.
# Optional: healthz why
kr_new_kubelet "${KR_ARG_WHY:-, so that it starts its pods at once}" "$KR_ARG_HEALTHZ"
