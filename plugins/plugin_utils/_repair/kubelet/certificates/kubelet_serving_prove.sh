# shellcheck shell=sh
# On the node: verifies that the kubelet has stored and serves a CA-signed certificate for the approved key.
# Needs: kubelet_lib.sh
# Optional: at ca_file current public
kr_have openssl ||
  kr_refuse no_openssl "openssl is not installed on this node, so the served certificate cannot be verified"
kr_need_s_client "$KR_ARG_AT"

# kr_shown: set KR_PEM to the served certificate, and succeed if that is the new one.
kr_shown() {
  local half
  KR_PEM=$(kr_served "$KR_ARG_AT")
  [ -n "$KR_PEM" ] && [ "$KR_PEM" = "$(kr_x509 -in "$KR_ARG_CURRENT" </dev/null 2>/dev/null)" ] || return 1
  half=$(printf '%s\n' "$KR_PEM" | kr_cert_public | openssl pkey -pubin -outform DER 2>/dev/null | sha256sum)
  [ "${half%% *}" = "$KR_ARG_PUBLIC" ]
}

kr_wait 90 "the kubelet to serve its new certificate at $KR_ARG_AT" kr_shown ||
  kr_fail "the kubelet does not serve its new certificate at $KR_ARG_AT"
printf '%s\n' "$KR_PEM" | kr_chains "$KR_ARG_CA_FILE" -purpose sslserver ||
  kr_fail "the certificate that the kubelet serves was not signed by the CA in $KR_ARG_CA_FILE"
printf '%s\n' "$KR_PEM" | kr_x509 -noout -checkend 300 >/dev/null 2>&1 ||
  kr_fail "the new serving certificate expires within minutes"
kr_note "the kubelet serves it until $(printf '%s\n' "$KR_PEM" | kr_ends)"
