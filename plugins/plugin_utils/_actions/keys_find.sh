# shellcheck shell=sh
# Reports the public half and the path of each private key below KR_ARG_PLACES that is named like a CA key or a service
# account key. Prints "unsearched PLACE" if a search has run out of time. Only reads.
# Requires: places
for kr_place in $KR_ARG_PLACES; do
  kr_limit 30 find "$kr_place/" -xdev -maxdepth 8 -type f -size -64 \
    \( -name '*ca.key*' -o -name '*ca-key.pem*' -o -name 'sa.key*' \) 2>/dev/null
  # A search that was stopped may have printed half a line. busybox's timeout gives the code of the signal.
  case $? in 124 | 143) printf '\nunsearched %s\n' "$kr_place" ;; esac
done | {
  kr_number=0
  while IFS= read -r kr_file; do
    case $kr_file in unsearched\ *) printf '%s\n' "$kr_file"; continue ;; esac
    # A path with other characters would not pass through the lists of the steps.
    case $kr_file in '' | *[!A-Za-z0-9_./@:+~-]*) continue ;; esac
    kr_half=$(kr_limit 5 openssl pkey -passin pass: -in "$kr_file" -pubout 2>/dev/null </dev/null | sed /^-/d)
    kr_number=$((kr_number + 1))
    [ -z "$kr_half" ] || kr_value "key_$kr_number" "$(printf %s "$kr_half" | tr -d '\n') $kr_file"
  done
}
