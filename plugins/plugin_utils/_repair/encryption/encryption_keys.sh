# shellcheck shell=sh
# Sends every EncryptionConfiguration that is here, with its keys (see seal.sh).
# KR_ARG_FILE: the one the apiserver is configured to read (others are beside it).
# Requires: file

# kr_configurations: print the API server's file, then the files beside it, then the backups of earlier runs.
kr_configurations() {
  echo "$KR_ARG_FILE"
  for kr_f in "${KR_ARG_FILE%/*}"/* "${KR_ARG_FILE%/*}"/.[!.]* /var/lib/kuberevive/*/files"$KR_ARG_FILE"* \
    /run/kuberevive/*/files"$KR_ARG_FILE"* /dev/shm/kuberevive/*/files"$KR_ARG_FILE"*; do
    [ "$kr_f" = "$KR_ARG_FILE" ] || echo "$kr_f"
  done
}

# kr_chosen: print the paths whose size and content fit an EncryptionConfiguration.
kr_chosen() {
  kr_configurations | while IFS= read -r kr_f; do
    [ -f "$kr_f" ] && kr_size=$(stat -L -c %s "$kr_f" 2>/dev/null) || continue
    if [ "$kr_size" -eq 0 ] || [ "$kr_size" -gt 65536 ]; then continue; fi
    grep -q 'Encryption\(Configuration\|Config\)' "$kr_f" 2>/dev/null && printf '%s\n' "$kr_f"
  done
}

kr_list=$(kr_chosen)
kr_count=$(printf '%s\n' "$kr_list" | grep -c .)
[ "$kr_count" -le 40 ] || kr_value cut "$kr_count"
kr_seal "$kr_list"
