# shellcheck shell=sh
# What leaves the node of manifests and of the kubelet's configuration: their shape, and nothing that may be a secret.

# mode=component: as is, without values of environments, of headers and of flags that are called secrets, and
# without credentials in URLs. mode=config: the same of a kubelet's configuration.
# mode=plain: a file that holds no secret, as it is.
# mode=foreign: of any other pod the keys, and of their values only those of the plain words below. A form that
# breaks the document stays broken.
# mode=component-lines, config-lines: for a person to read. Each line keeps its number (one that is left out is "#"),
# and a mistyped line is shown, too.
#
# guard:            kr_guarded FILE component; kr_stats
# leaves the node:  - --name=m1.example.org
# leaves the node:  - --initial-cluster-token=etcd-cluster
# leaves the node:  - --auth-token-ttl=300
# leaves the node:  - name: HTTPS_PROXY\n  value: http://proxy.example.org:3128
# stays:            - --root-password=hunter2
# stays:            - --user\n- root:hunter2
# stays:            - --webhook=https://me:hunter2@hook.example.org
# stays:            - export TOKEN=hunter2; exec etcd
# stays:            - name: ROOT\n  value: hunter2
# stays:            my/token: hunter2
# stays:            x: y # the password is hunter2
#
# guard:            kr_guarded FILE config; kr_stats
# leaves the node:  staticPodPath: /etc/kubernetes/manifests
# stays:            staticPodURL: https://me:hunter2@pods.example.org
# stays:            staticPodURLHeader:\n  Authorization:\n  - Bearer hunter2
#
# guard:            kr_guarded FILE component-lines; kr_stats
# leaves the node:  command:\n\t- --name=m1.example.org
# leaves the node:  command:\n  --name=m1.example.org
# leaves the node:  command: [etcd\nimage: registry.k8s.io/etcd
# stays:            command:\n\t- --root-password=hunter2
# stays:            command:\n  --root-password=hunter2
# stays:            env:\n- name: ROOT\n  vaule: hunter2
# stays:            env:\n- name: ROOT\n  value:hunter2
# stays:            env:\n- ROOT=hunter2
# stays:            env\n- name: ROOT\n  vaule: hunter2
# stays:            env:\n- name: ROOT\n  value: |\n\tx: hunter2
# stays:            hunter2,admin,1000
#
# guard:            kr_guarded FILE config-lines; kr_stats
# leaves the node:  failSwapOn: false
# leaves the node:  cgroupDriver systemd
# stays:            staticPodURLHeader {X: [hunter2]}
# stays:            staticPodURLHeader\n  X-Key:\n  - hunter2
# stays:            staticPodUrlHeaders:\n  X-Key:\n  - hunter2
# stays:            token: hunter2
#
# guard:            kr_guarded FILE foreign; kr_stats
# leaves the node:  image: registry.k8s.io/pause:3.9
# leaves the node:  - hostPath:\n    path: /etc/kubernetes/pki
# stays:            command: [sh, -c, hunter2]
# stays:            - --name=hunter2
# stays:            annotations:\n  name: hunter2
# shellcheck disable=SC2016 # fields of awk
KR_GUARD='
  BEGIN {
    n = split("apiVersion kind name namespace image hostNetwork path mountPath subPath type readOnly component tier",
      list, " ")
    for (i = 1; i <= n; i++) plain[list[i]] = 1
    n = split("http_proxy https_proxy no_proxy all_proxy godebug gogc gomaxprocs gomemlimit tz etcd_unsupported_arch",
      list, " ")
    for (i = 1; i <= n; i++) harmless[list[i]] = 1
    harmless["etcd_quota_backend_bytes"] = 1
    double = "([^\"\\\\]|\\\\.)*"; single = "([^\047]|\047\047)*"
  }
  function begin() {
    name = path == "" ? FILENAME : path; foreign = mode == "foreign"
    out = collected = key = env = ""; size = torn = cut = opened = named = said = 0; hidden = env_at = -1
    by_line = sub(/-lines$/, "", mode)
  }
  # If awk saw fewer bytes than the file has, it contains NULs.
  function finish() {
    if (collected != "") { torn = !cut; say(lead "blanked") }
    if (opened) torn = 1
    if (out ~ /^\n*$/) out = ""
    else if (torn) say("\t\"")
    printf "%s body %s %s\n%s\n%s\n", edge, (cut ? "-" : size), name, out, edge
  }
  function say(text) { out = out text "\n"; said++ }
  function secret(text) { return tolower(text) ~ /pass|secret|token|credential|authorization|cookie|api-?_?key|--user/ }
  # Credentials in a URL.
  function clean(text) { gsub(/:\/\/[^\/ "\047]*@/, "://blanked@", text); return text }
  # What is left out as a whole.
  function shut(key) {
    if (by_line && mode == "config" && tolower(key) ~ /header/) return 1
    return mode == "config" && key == "staticPodURLHeader" || foreign && key ~ /^(annotations|data|stringData)$/
  }
  # A word of a command.
  function word(text,   flag, before) {
    before = named; named = 0
    if (text ~ /^--?[A-Za-z]/) {
      flag = text; sub(/=.*/, "", flag)
      if (tolower(flag) ~ /((pass|secret|token|credential|api-?key)[a-z]*|^--?user)$/ &&
        flag !~ /initial-cluster-token$/) {
        if (text !~ /=/) { named = 1; return text }
        if (text ~ /=(true|false)$/) return text
        return flag "=" "blanked"
      }
      return text ~ /^--?[A-Za-z0-9-]+=/ || text !~ /[ =]/ ? clean(text) : secret(text) ? "blanked" : clean(text)
    }
    if (before || secret(text) && text ~ /[=: ]/) return "blanked"
    return clean(text)
  }
  # The value of a key, or (without a key) an item of a list; without its quotes.
  function scalar(key, text) {
    if (text == "" || text == "null" || text == "~") return text
    if (foreign) return (key in plain) && text ~ /^[A-Za-z0-9._\/:@-]*$/ && text !~ /:\/\/|=/ ? text : "blanked"
    if (mode == "config" && !by_line) return clean(text)
    if (env_at >= 0 && key != "name") key = "value"
    if (key == "") return word(text)
    if (key == "value") return (tolower(env) in harmless) && text !~ /@/ ? text : "blanked"
    if (key == "name") env = text
    if (secret(key) || key ~ /last-applied/) return text ~ /^(true|false|[0-9]+)$/ ? text : "blanked"
    return clean(text)
  }
  # scalar() of a text as is, with its quotes; what comes behind it as a comment is kept if it says nothing.
  function value(key, text,   quote, inner, rest, new) {
    quote = substr(text, 1, 1)
    if (quote == "\"" || quote == "\047") {
      inner = substr(text, 2)
      match(inner, quote == "\"" ? double : single)
      rest = substr(inner, RLENGTH + 2); inner = substr(inner, 1, RLENGTH)
    } else {
      quote = ""; inner = text; rest = ""
      if (match(inner, /[ \t]+#/)) { rest = substr(inner, RSTART); inner = substr(inner, 1, RSTART - 1) }
    }
    if (rest != "" && (foreign || said_too_much(rest))) rest = ""
    new = scalar(key, inner)
    return new == inner ? quote inner quote rest : (quote == "" ? new : "\"" new "\"") rest
  }
  function said_too_much(comment) { return secret(comment) || tolower(comment) ~ /value|key|:\/\/[^\/ ]*@/ }
  # Braces and brackets that are still open, over lines.
  function weigh(text,   i, c) {
    for (i = 1; i <= length(text); i++) {
      c = substr(text, i, 1)
      if (inquote != "") { if (c == "\\" && inquote == "\"") i++; else if (c == inquote) inquote = "" }
      else if (c == "\"" || c == "\047") inquote = c
      else if (c == "{" || c == "[") level++
      else if (c == "}" || c == "]") level--
    }
  }
  # The same of what appears in braces and brackets behind that key.
  function flow(text, key,   i, c, quote, part, out, depth, at, hide) {
    depth = 0; part = quote = out = ""; at = ""; hide = 0
    for (i = 1; i <= length(text); i++) {
      c = substr(text, i, 1)
      if (quote != "") {
        part = part c
        if (c == "\\" && quote == "\"") part = part substr(text, ++i, 1)
        else if (c == quote) quote = ""
      }
      else if (c == "\"" || c == "\047") { part = part c; quote = c }
      else if (c == ":" && at == "" && kinds[depth] == "{" &&
        (part ~ /^[ \t\n]*["\047]/ || substr(text, i + 1, 1) ~ /[ \t\n]/)) {
        out = out part c; at = part; gsub(/^[ \t\n"\047]+|[ \t\n"\047]+$/, "", at); part = ""
      }
      else if (c == "{" || c == "[") {
        out = out part c; depth++; kinds[depth] = c
        if (shut(depth == 1 ? key : at) && !hide) hide = depth
        if (c == "{") env = ""
        at = part = ""
      }
      else if (c == "," || c == "}" || c == "]") {
        out = out piece(part, at, hide) c; at = part = ""
        if (c != ",") { if (hide == depth) hide = 0; depth--; kinds[depth + 1] = "" }
      }
      else part = part c
    }
    return out part
  }
  function piece(part, key, hide,   before, text) {
    if (part ~ /^[ \t\n]*$/) return part
    match(part, /^[ \t\n]*/); before = substr(part, 1, RLENGTH); text = substr(part, RLENGTH + 1)
    return before (hide ? "\"blanked\"" : value(key, text))
  }
  # Of a line that is neither a key nor an item: a flag that has lost its dash, or a key without its colon or blank.
  function mistyped(text) {
    if (env_at >= 0) return "blanked"
    if (text ~ /^--[a-z][a-z0-9-]*=/) return word(text)
    if (!match(text, /^([a-z][A-Za-z]*[:=]|[a-z]+[A-Z][A-Za-z]* )/)) return "blanked"
    return said_too_much(text) || tolower(text) ~ /header|@/ ? substr(text, 1, RLENGTH) "blanked" : text
  }
  function flowed(text, key) { text = flow(text, key); gsub(/\n/, " ", text); return text }
  FNR == 1 { if (name != "") finish(); begin() }
  cut { next }
  { size += length($0) + 1; if (size > 262144) { cut = 1; next } }
  { if (gsub(/[^\002-\377]/, "")) torn = 1; sub(/\r$/, "") }
  mode == "plain" { say($0); next }
  # A bracket that is never closed must not hide the rest of the file.
  by_line && collected != "" && match($0, /^ *[^] \t}#]/) && RLENGTH - 1 <= column {
    say(lead substr(collected, 1, 1) "blanked"); collected = ""
  }
  by_line && collected == "" { while (said < FNR - 1) say("#") }
  collected != "" {
    collected = collected "\n" $0; weigh($0)
    if (level > 0) next
    say(lead flowed(collected, at_key)); collected = ""; next
  }
  {
    match($0, /^ */); spaces = RLENGTH; rest = substr($0, spaces + 1)
    if (by_line && match($0, /^ *\t[ \t]*/)) {
      if (hidden >= 0) next
      spaces = RLENGTH; rest = substr($0, spaces + 1)
    }
    else if (rest ~ /^[^#]/ && (spaces < env_at || spaces == env_at && rest !~ /^-/)) env_at = -1
    if (rest == "") { say(""); next }
    if (hidden >= 0) {
      if (spaces > hidden) { opened = 0; next }
      if (opened && !(by_line && sub(/blanked\n*$/, "\"&", out))) torn = 1
      hidden = -1; opened = 0
    }
    if (rest ~ /^#/) { if (!foreign && !said_too_much(rest)) say($0); next }
    if (rest ~ /^(---|\.\.\.)/) { say($0); next }
    lead = substr($0, 1, spaces)
    item = 0
    while (match(rest, /^-[ \t]+/)) { lead = lead substr(rest, 1, RLENGTH); rest = substr(rest, RLENGTH + 1); item = 1 }
    if (rest == "-") { say($0); next }
    if (item) env = ""
    key = ""
    if (match(rest, /^("[^"]*"|\047[^\047]*\047|[^] \t:#"\047{}[,][^:#]*)[ \t]*:([ \t]+|$)/) ||
      match(rest, /^[^ \t"\047{}[][^ ]*:([ \t]+|$)/)) {
      key = substr(rest, 1, RLENGTH); lead = lead key; rest = substr(rest, RLENGTH + 1)
      gsub(/["\047]|[ \t]*:[ \t]*$/, "", key)
      column = spaces; if (item) { match(lead, /^[ -]*/); column = RLENGTH }
      if (by_line && key == "env" && rest ~ /^(#|$)/) env_at = column
      if (shut(key) && rest !~ /^[{[]/) { say(lead " blanked"); hidden = column; opened = 0; next }
    }
    else if (by_line && !item && rest !~ /^[{[]/) {
      say(lead mistyped(rest))
      if (shut(rest)) { hidden = spaces; opened = 0 }
      if (rest ~ /^env[ \t]*$/) env_at = spaces
      next
    }
    else if (!item && rest !~ /^[{[]/) { say((rest ~ /^\t/ ? "\t" : lead) "blanked"); next }
    else column = spaces
    if (rest == "") { say(lead); next }
    if (rest ~ /^#/) { if (foreign || said_too_much(rest)) rest = ""; say(lead rest); next }
    if (rest ~ /^[|>]/) { say(lead "blanked"); hidden = column; opened = 0; next }
    if (rest ~ /^[{[]/) {
      level = 0; inquote = ""; weigh(rest)
      if (level > 0) { collected = rest; at_key = key; next }
      say(lead flowed(rest, key)); next
    }
    if (rest ~ /^"([^"\\]|\\.)*$/ || rest ~ /^\047([^\047]|\047\047)*$/) {
      say(lead "blanked"); hidden = column; opened = 1; next
    }
    if (rest ~ /^\*/) { say(lead rest); next }
    if (match(rest, /^[&!][^ ]*[ \t]*/)) { lead = lead substr(rest, 1, RLENGTH); rest = substr(rest, RLENGTH + 1) }
    say(lead value(key, rest))
  }
  END { if (name != "") finish() }'

# kr_awk_lines: into KR_AWK_LINES how many lines awk takes "a, NUL, b" for: busybox' ends a line at each NUL.
KR_AWK_LINES=
kr_awk_lines() { KR_AWK_LINES=$(printf 'a\000b' | awk 'END { print NR }'); }

# kr_guard mode=MODE PATH…: busybox' awk is given another byte for each NUL.
kr_guard() {
  [ -n "$KR_AWK_LINES" ] || kr_awk_lines
  if [ "$KR_AWK_LINES" = 1 ]; then
    awk -v edge="$KR_EDGE" "$KR_GUARD" "$@" 2>/dev/null
    return
  fi
  while [ $# -gt 1 ]; do
    tr '\000' '\001' <"$2" | awk -v edge="$KR_EDGE" -v path="$2" -v "$1" "$KR_GUARD" 2>/dev/null
    shift 2
  done
}

# kr_guarded PATH MODE: its record, with as much of its content as may leave the node.
kr_guarded() {
  kr_stat "$1"
  [ "$KR_STATE" = ok ] || return 0
  printf 'content\t%s\n' "$1" # follows
  KR_GUARDED=$KR_GUARDED${NL}mode=$2$NL$1
}

# kr_pod PATH: a static pod's manifest. Of a backup as much leaves the node as of its original, to compare them.
kr_pod() {
  case $KR_SECRET in *"$NL$1$NL"*) kr_file "$1"; return ;; esac
  kr_original=$1
  case $1 in *.yaml | *.yml | *.json) ;; *.yaml*) kr_original=${1%.yaml*}.yaml ;; esac
  case $NL$APISERVER_MANIFEST$NL$ETCD_MANIFEST$NL$KCM_MANIFEST$NL$SCHEDULER_MANIFEST$NL in
    *"$NL$kr_original$NL"*) kr_guarded "$1" component ;;
    *) kr_guarded "$1" foreign ;;
  esac
}
