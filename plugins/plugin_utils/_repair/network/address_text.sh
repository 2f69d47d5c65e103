# shellcheck shell=sh
# Replace each IPv4 address of KR_ARG_OLD with its counterpart in KR_ARG_NEW, in the text of settings.
# Optional: new old

# Only these settings say how a node is reached. The name of an image, or the issuer of tokens, must not change.
KR_MOVE_FLAGS='--([a-z-]*address|node-ip|master|endpoints|etcd-servers[a-z-]*|initial-cluster|[a-z-]+-urls)[= ]'
KR_MOVE_KEYS='(host|server|[aA]ddress|controlPlaneEndpoint|kubeadm[.]kubernetes[.]io/[a-z.-]+)"?: *'

# kr_move_text text|settings [OLD NEW] <FILE: print the text with the new addresses, or the names of the settings that
# have an old address. KR_MOVE_ALSO: a pattern for further settings.
kr_move_text() {
  KR_FROM=${2:-$KR_ARG_OLD} KR_TO=${3:-$KR_ARG_NEW} awk -v show="$1" \
    -v setting="$KR_MOVE_FLAGS|$KR_MOVE_KEYS${KR_MOVE_ALSO:+|$KR_MOVE_ALSO}" '
    BEGIN { split(ENVIRON["KR_TO"], to); for (n = split(ENVIRON["KR_FROM"], from); n; n--) new[from[n]] = to[n] }
    function moved(text,   out, word) {
      while (match(text, /[0-9A-Za-z.-]+/)) {
        word = substr(text, RSTART, RLENGTH)
        out = out substr(text, 1, RSTART - 1) (word in new ? new[word] : word)
        text = substr(text, RSTART + RLENGTH)
      }
      return out text
    }
    { line = ""; rest = $0
      while ($0 !~ /^[ \t]*#/ && match(rest, "(" setting ")[\"\047]?([^ \t\"\047,]|,[^- \t\"\047])+")) {
        line = line substr(rest, 1, RSTART - 1); one = substr(rest, RSTART, RLENGTH)
        rest = substr(rest, RSTART + RLENGTH)
        line = line moved(one)
        if (show == "settings" && moved(one) != one) { sub(/[=: ].*/, "", one); print one }
      }
      if (show == "text") print line rest }'
}
