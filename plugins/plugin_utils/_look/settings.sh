# shellcheck shell=sh
# The kubelet's effective settings: its flags over the files of --config-dir over --config. All sections
# read them here.

# Of configurations in YAML blocks, flow or JSON, in the order in which kubelet lays one over the other: every scalar as
# path.of.keys=value, as it counts in the end.
# shellcheck disable=SC2016 # fields of awk
KR_SETTINGS='
  function put(name, value) { if (!(name in last)) order[++count] = name; last[name] = value }
  function bare(text) {
    sub(/^[ \t]+/, "", text)
    if (text ~ /^"/) { sub(/^"/, "", text); sub(/".*$/, "", text) }
    else if (text ~ /^\047/) { sub(/^\047/, "", text); sub(/\047.*$/, "", text) }
    else { sub(/(^|[ \t]+)#.*$/, "", text); sub(/[ \t]+$/, "", text) }
    return text == "null" || text == "~" ? "" : text
  }
  function join(a, b) { return a == "" ? b : a "." b }
  # A mapping in braces, below that path.
  function flow(text, at,   i, c, depth, word, key, quote, path) {
    depth = 0; word = key = quote = ""; path[0] = at
    for (i = 1; i <= length(text); i++) {
      c = substr(text, i, 1)
      if (quote != "") {
        if (c == quote) quote = ""
        else if (c == "\\" && quote == "\"") word = word substr(text, ++i, 1)
        else word = word c
      }
      else if (c == "\"" || c == "\047") { quote = c; word = "" }
      else if (c == "{" || c == "[") {
        path[depth + 1] = key == "" ? path[depth] : join(path[depth], key)
        depth++; key = word = ""
      }
      else if (c == ":" && key == "") { key = bare(word); word = "" }
      else if (c == "," || c == "}" || c == "]") {
        word = bare(word)
        if (key != "" && word != "") put(join(path[depth], key), word)
        key = word = ""
        if (c != ",") depth--
      }
      else word = word c
    }
  }
  FNR == 1 { if (whole != "") flow(whole, ""); whole = ""; deep = 0; skip = -1; seen = over = 0 }
  { sub(/\r$/, ""); gsub(/[^\001-\377]/, "") }
  over || /^[ \t]*(#.*)?$/ { next }
  /^(---|\.\.\.)/ { over = seen; next } # the first document is the one that counts
  whole != "" || !seen && /^[ \t]*\{/ { whole = whole $0 "\n"; seen = 1; next }
  {
    seen = 1
    match($0, /^ */)
    spaces = RLENGTH
    if (skip >= 0 && (spaces > skip || spaces == skip && substr($0, spaces + 1, 1) == "-")) next
    skip = -1
    rest = substr($0, spaces + 1)
    if (!match(rest, /^["\047]?[A-Za-z][A-Za-z0-9_.\/-]*["\047]?[ \t]*:([ \t]|$)/)) { skip = spaces; next }
    key = substr(rest, 1, RLENGTH); value = substr(rest, RLENGTH + 1)
    gsub(/["\047: \t]/, "", key)
    while (deep > 0 && indent[deep] >= spaces) deep--
    name = join(deep > 0 ? path[deep] : "", key)
    sub(/^[ \t]+/, "", value)
    if (value == "" || value ~ /^#/) { deep++; indent[deep] = spaces; path[deep] = name }
    else if (value ~ /^[|>]/) skip = spaces
    else if (value ~ /^[{[]/) flow(value, name)
    else put(name, bare(value))
  }
  END { if (whole != "") flow(whole, ""); for (i = 1; i <= count; i++) print order[i] "=" last[order[i]] }'

KUBELET_SETTINGS=
# kr_settings: into KUBELET_SETTINGS all that these files set.
kr_settings() {
  kr_fs=
  [ ! -e "$KUBELET_CONFIG" ] || kr_fs=$KUBELET_CONFIG # awk would end at a file that is not there
  kr_pick "$KUBELET_TEXT" config-dir
  [ -z "$KR_PICK" ] ||
    kr_fs=$kr_fs$NL$(kr_limit 3 find "$KR_PICK" \( -type f -o -type l \) -name '*.conf' 2>/dev/null | sort)
  # shellcheck disable=SC2086 # a list of paths
  KUBELET_SETTINGS=$NL$(IFS=$NL; set -f; [ -z "$kr_fs" ] || awk "$KR_SETTINGS" $kr_fs 2>/dev/null)$NL
}

# kr_setting KEY [FLAG [DEFAULT]]: into KR_PICK what counts. Starts no process once the files were read.
kr_setting() {
  [ -n "$KUBELET_SETTINGS" ] || kr_settings
  KR_PICK=
  [ -z "${2:-}" ] || kr_pick "$KUBELET_TEXT" "$2"
  [ -z "$KR_PICK" ] || return 0
  case $KUBELET_SETTINGS in
    *"$NL$1="*)
      kr_ifs=$IFS
      IFS=$NL
      set -f
      for kr_w in $KUBELET_SETTINGS; do case $kr_w in "$1="*) KR_PICK=${kr_w#"$1="}; break ;; esac; done
      set +f
      IFS=$kr_ifs ;;
  esac
  KR_PICK=${KR_PICK:-${3:-}}
}

# kr_switched KEY FLAG: the same for a boolean.
kr_switched() {
  kr_switch "$KUBELET_TEXT" "$2"
  [ -n "$KR_PICK" ] || kr_setting "$1"
}
