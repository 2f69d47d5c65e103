# shellcheck shell=sh
# The only kubeconfig parser on a node, for the probe and the steps. Reads block and flow YAML, JSON, quoted and
# multi-line values. Reports nothing from a file that it cannot parse with certainty (an anchor, a tag, a duplicate
# key).

# The awk variable "want" selects the output:
#   KEY           the value for the current context; a path only if the data is not embedded.
#                 With whose=CERTIFICATE: the value for the user who has that certificate.
#   certificates  the certificates of all users, one per line
#   usable        "yes" if a component can work with the file
#   login         the current user's certificate path, key path, certificate data and key data, separated by KR_SEP
#   (empty)       the current user's certificate and key paths, separated by a tab; then a line of JSON that may
#                 leave the node (names, addresses, certificates, which secrets exist), or "withheld" if in doubt
# guard:            kr_kubeconfig FILE
# leaves the node:  clusters: [{name: k, cluster: {server: https://m1.example.org:6443}}]
# leaves the node:  users: [{name: a, user: {client-certificate: /etc/kubernetes/a.crt}}]
# stays:            users: [{name: a, user: {token: hunter2}}]
# stays:            users: [{name: a, user: {client-key-data: aHVudGVyMg==}}]
# stays:            users: [{name: a, user: {client-certificate-data: UFJJVkFURSBLRVkgaHVudGVyMg==}}]
# stays:            users: [{name: a, user: {exec: {env: [{name: X, value: hunter2}]}}}]
# stays:            clusters: [{name: k, cluster: {server: "https://me:hunter2@m1:6443"}}]
# shellcheck disable=SC2016 # fields of awk
KR_READER=$KR_URLS'
  function known(one, words, how,   list, n) {
    of[one] = of[one] " " words
    told["/" one "s//name"] = "open"
    for (n = split(words, list, " "); n; n--) told["/" one "s//" one "/" list[n]] = how
  }
  BEGIN {
    d = 0; bar = -1; count["/clusters"] = count["/contexts"] = count["/users"] = 0
    told["/current-context"] = "open"
    known("cluster", "server certificate-authority certificate-authority-data", "open")
    known("context", "cluster user", "open")
    known("user", "client-certificate client-certificate-data client-key", "open")
    known("user", "client-key-data token tokenFile exec auth-provider username password", "secret")
    # "PRIVATE KEY" and "BEGIN CERTIFICATE" in base64, at each of the three possible offsets.
    has_key = "UFJJVkFURSBLRV|BSSVZBVEUgS0VZ|QUklWQVRFIEtFW"
    is_certificate = "QkVHSU4gQ0VSVElGSUNBVE|JFR0lOIENFUlRJRklDQVRF|CRUdJTiBDRVJUSUZJQ0FUR"
  }
  # Return the path of the value that begins here. /users//name is the name of user number count["/users"].
  function place() {
    due[d] = 0
    if (kind[d] == "{") return path[d] "/" key[d]
    if (path[d] in count) count[path[d]]++
    return path[d] "/"
  }
  function keep(p, text,   part) {
    if (!(p in told)) return
    if (p ~ /-data$/) { gsub(/\n/, "", text); if (want == "" && text !~ "^[A-Za-z0-9+/=]*$") text = "=" }
    if (told[p] == "secret") { if (p != "/users//user/" (want == "login" ? "client-key-data" : want)) text = "blanked" }
    else if (p ~ /-data$/) { if (want == "" && text ~ has_key) odd = 1 } # a PEM may also hold a private key
    # A missing quote would turn all text up to the next quote into a name.
    else if (more || length(text) > 250 || text ~ /["\\\001-\037]/) odd = 1
    split(p, part, "/")
    value[p, count["/" part[2]] + 0] = text
  }
  function scalar(text, plain) {
    keep(place(), plain && text ~ /^(null|Null|NULL|~)$/ ? "" : text)
    word = has = ""; more = turned = 0
  }
  function enter(what, column,   p) {
    p = d ? place() : ""
    if ((p in told) && told[p] == "open") odd = 1
    keep(p, "")
    d++; kind[d] = what; col[d] = column; path[d] = p; due[d] = 0; id[d] = ++ids
  }
  function name(text) {
    if (text ~ /^[&*!|<>%@`?#-]/ || (id[d], text) in names) odd = 1
    names[id[d], text]; due[d] = 1
    key[d] = text ~ /^[A-Za-z-]+$/ ? text : "?"
  }
  # Parse one line of a quoted or flow value. Splits at commas first: a whole file may be one line, and cutting a long
  # string repeatedly is slow.
  function flow(text,   part, n, i) {
    comment = 0; turned = word != ""
    sub(/^[ \t]+/, "", text)
    if (has == "plain") text = " " text
    else if (quote != "" && !glued && word != "") word = word (text == "" ? "\n" : " ")
    glued = 0
    n = split(text, part, ",")
    for (i = 1; i <= n && !odd && !comment; i++) {
      if (i > 1) { if (quote != "") word = word ","; else if (d == base) odd = 1; else done() }
      tokens(part[i])
    }
  }
  function done() {
    if (kind[d] == "{" ? due[d] : has != "") scalar(word, has == "plain")
    else if (has != "") odd = 1
  }
  function tokens(text,   c, gap) {
    while (text != "" && !odd) {
      if (quote != "") { text = quoted(text); continue }
      match(text, /^[ \t]*/); gap = substr(text, 1, RLENGTH); text = substr(text, RLENGTH + 1); c = substr(text, 1, 1)
      if (c == "") return
      if (c == "#" && (gap != "" || has != "plain")) { comment = 1; return }
      if (!flowing) { odd = 1; return }
      if (c == "{" || c == "[") { if (has != "") odd = 1; enter(c, -1) }
      else if (c == "}" || c == "]") {
        done()
        if (d == base || kind[d] != (c == "}" ? "{" : "[")) odd = 1
        if (--d == base) flowing = 0
      }
      else if (c == ":" && (has == "quoted" || text ~ /^:([ \t]|$)/)) {
        if (kind[d] != "{" || due[d] || has == "") odd = 1
        name(word); word = has = ""; more = turned = 0
      }
      else if (has == "quoted") odd = 1
      else if (has == "" && (c == "\"" || c == "\047")) { quote = c; has = "quoted" }
      else {
        if (has == "" && text ~ /^([&*!|>%@`]|[-?]([ \t]|$))/) odd = 1
        match(text, /^:?[^][{}: \t]*/)
        word = word (has != "" ? gap : "") substr(text, 1, RLENGTH); has = "plain"; more += turned
        text = substr(text, RLENGTH + 1)
        continue
      }
      text = substr(text, 2)
    }
  }
  # Consume quoted text up to the next escape or closing quote, and return the rest.
  function quoted(text,   i, c) {
    if (text !~ /^["\047]/) more += turned
    i = match(text, quote == "\"" ? "[\"\\\\]" : "\047")
    if (!i) { word = word text; return "" }
    word = word substr(text, 1, i - 1); c = substr(text, i, 1); text = substr(text, i + 1)
    if (c == "\\") {
      c = substr(text, 1, 1)
      if (c == "") glued = 1
      else word = word (c == "n" || c == "r" ? "\n" : c ~ /[ "\\\/]/ ? c : "\\" c)
      return substr(text, 2)
    }
    if (c == "\047" && substr(text, 1, 1) == c) { word = word c; return substr(text, 2) }
    quote = ""
    if (d == base) { scalar(word); flowing = 0 }
    return text
  }
  function block(text,   at, c, n, called) {
    match(text, /^ */); at = RLENGTH; text = substr(text, at + 1)
    if (text ~ /^[ \t]*(#|$)/) return
    if (text ~ /^\t/) odd = 1
    if (!at && text ~ /^(---|\.\.\.)([ \t]|$)/) {
      if (begun || text ~ /^\./) { over = 1; return }
      sub(/^---[ \t]*(#.*)?/, "", text); begun = 1
      if (text == "") return
    }
    begun = 1
    if (held) {
      if (at > col[d]) {
        sub(/[ \t]+#.*/, "", text)
        if (text ~ /:([ \t]|$)/) odd = 1
        word = word " " text; more = 1
        return
      }
      held = 0; scalar(word, 1)
    }
    while (d && col[d] > at) d--
    if (d && kind[d] == "[" && col[d] == at && text !~ /^-([ \t]|$)/) d--
    while (text ~ /^-([ \t]|$)/) {
      if (!d || kind[d] != "[" || col[d] != at) {
        if (!d || !due[d] || at < col[d] || at == col[d] && kind[d] == "[") { odd = 1; return }
        enter("[", at)
      }
      due[d] = 1
      match(text, /^- */); at += RLENGTH; text = substr(text, RLENGTH + 1)
      if (text ~ /^(#|$)/) return
    }
    c = substr(text, 1, 1); n = 0
    if (c == "\"") n = match(text, /^"[^"\\]*"[ \t]*:([ \t]|$)/)
    else if (c == "\047") n = match(text, /^\047[^\047]*\047[ \t]*:([ \t]|$)/)
    else if (c !~ /[{[]/ && match(text, /:([ \t]|$)/) && substr(text, 1, RSTART) !~ /[ \t]#/) n = RSTART
    if (n) {
      n += RLENGTH - 1; called = substr(text, 1, n); text = substr(text, n + 1)
      if (!d && !rooted || d && due[d] && at > col[d]) enter("{", at)
      else if (!d || kind[d] != "{" || col[d] != at) { odd = 1; return }
      rooted = 1
      sub(/[ \t]*:[ \t]*$/, "", called)
      name(c ~ /["\047]/ ? substr(called, 2, length(called) - 2) : called)
      sub(/^[ \t]+/, "", text)
      if (text ~ /^(#|$)/) return
      c = substr(text, 1, 1)
    }
    else if (d ? !due[d] || at <= col[d] : rooted || c != "{") { odd = 1; return }
    rooted = 1
    if (c ~ /["\047{[]/) { base = d; flowing = 1; flow(text) }
    else if (c ~ /[|>]/) {
      if (text !~ /^[|>][-+]?[ \t]*(#.*)?$/) odd = 1
      bar = col[d]; glue = c == "|" ? "\n" : " "; more = text !~ /^.-/
    }
    else {
      sub(/[ \t]+(#.*)?$/, "", text)
      if (text ~ /^([&*!%@`,}]|\]|[-?]([ \t]|$))|:([ \t]|$)/) odd = 1
      held = 1; word = text
    }
  }
  NR == 1 { sub(/^\357\273\277/, "") } # some editors write a byte order mark
  { if (gsub(/[^\001-\377]/, "")) torn = 1; sub(/\r$/, "") }
  /users/ { users = 1 }
  odd || over { next }
  bar >= 0 {
    match($0, /^ */)
    if (RLENGTH > bar || /^[ \t]*$/) {
      if (word != "" && /[^ \t]/) more = 1
      word = word (word == "" ? "" : glue) substr($0, RLENGTH + 1)
      next
    }
    bar = -1; sub(/[ \n]+$/, "", word); scalar(word)
  }
  flowing { flow($0); next }
  { block($0) }

  # Return the index of the list entry with that name, else 1 if the list has only one entry, else 0.
  function which(list, text,   i) {
    for (i = 1; i <= count[list]; i++) if (text != "" && value[list "//name", i] == text) return i
    return count[list] == 1
  }
  function entries(one,   i, j, n, word, p, text, more) {
    n = split(of[one], word, " ")
    print "\"" one "s\": ["
    for (i = 1; i <= count["/" one "s"]; i++) {
      print (i > 1 ? ", " : "") "{\"name\": \"" value["/" one "s//name", i] "\", \"" one "\": {"
      more = ""
      for (j = 1; j <= n; j++) {
        p = "/" one "s//" one "/" word[j]
        if ((text = value[p, i]) == "") continue
        if (word[j] == "server") text = safe_urls(text)
        else if (p ~ /(certificate|authority)-data$/ && text !~ is_certificate) text = ""
        print more "\"" word[j] "\": \"" text "\""
        more = ", "
      }
      print "}}"
    }
    print "]"
  }
  # Return a file path, unless the data is embedded. A key without path or data is in the certificate file.
  function beside(p, n) {
    if (value[p "-data", n] != "") return ""
    return value[p, n] == "" && p ~ /key$/ ? beside("/users//user/client-certificate", n) : value[p, n]
  }
  # Return "yes" if the file has a current context, a server and a credential. A component needs all three.
  function usable(context, cluster, user,   n, word, can) {
    n = split(of["user"], word, " ")
    while (n) if (value["/users//user/" word[n--], user] != "") can = "yes"
    if (!context || value["/contexts//name", context] != value["/current-context", 0]) return ""
    return value["/clusters//cluster/server", cluster] == "" ? "" : can
  }
  END {
    if (bar >= 0) sub(/[ \n]+$/, "", word)
    if (bar >= 0 || held) scalar(word, held)
    if (odd || flowing || !rooted) {
      odd = users && !torn # the file has content, but could not be parsed
      print(want != "" ? "" : "\t")
      ORS = ""; if (want == "" && odd) print "withheld"
      exit(odd ? 3 : 1)
    }
    if (torn) count["/users"] = 0 # nobody can log in with a file that has NUL bytes
    i = which("/contexts", value["/current-context", 0])
    cluster = which("/clusters", value["/contexts//context/cluster", i])
    user = which("/users", value["/contexts//context/user", i])
    if (whose != "") {
      p = "/users//user/client-certificate-data"
      for (user = count["/users"]; user && value[p, user] != whose; user--);
    }
    if (want == "usable") print usable(i, cluster, user)
    else if (want == "login") {
      p = "/users//user/client-"
      printf "%s\036%s", beside(p "certificate", user), beside(p "key", user)
      print "\036" value[p "certificate-data", user] "\036" value[p "key-data", user]
    }
    else if (want == "certificates") {
      p = "/users//user/client-certificate-data"
      for (i = 1; i <= count["/users"]; i++) if (value[p, i] != "") print value[p, i]
    }
    else if (want != "") {
      p = (want ~ /^client/ ? "/users//user/" : "/clusters//cluster/") want
      i = want ~ /^client/ ? user : cluster
      print(want ~ /-data$/ ? value[p, i] : beside(p, i))
    }
    else {
      print beside("/users//user/client-certificate", user) "\t" beside("/users//user/client-key", user)
      ORS = ""
      print "{\"current-context\": \"" value["/current-context", 0] "\", "
      entries("cluster"); print ", "; entries("context"); print ", "; entries("user"); print "}"
    }
  }'

# Long texts are split at this character with IFS, because dash needs quadratic time to strip a prefix.
KR_SEP=$(printf '\036')

# kr_conf_word KUBECONFIG KEY [CERTIFICATE]: print a value (see want and whose above). Fail if parsing fails.
kr_conf_word() { awk -v want="$2" -v whose="${3:-}" "$KR_READER" "${1:-/dev/null}" 2>/dev/null; }

# kr_beside FILE PATH: print PATH, resolved against the directory of the kubeconfig FILE.
kr_beside() { case $2 in /* | '') echo "$2" ;; *) echo "${1%/*}/$2" ;; esac; }
