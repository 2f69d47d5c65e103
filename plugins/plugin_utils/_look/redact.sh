# shellcheck shell=sh
# What leaves the node of configuration files that secrets.sh does not read. It works line by line, so a file need not
# parse, and each line keeps its number.

# form=kubeconfig: the keys, and only the values of names, addresses and paths.
# form=env, unit: all but comments. A line is cut where a secret may begin: after a name that sounds like one, or after
# an environment variable that is not known to be harmless.
# form=toml, json: such a line loses its values instead, so that the file parses as well or as badly as before.
#
# guard:            kr_redact unit FILE
# leaves the node:  Environment="KUBELET_CONFIG_ARGS=--config=/var/lib/kubelet/config.yaml"
# leaves the node:  ExecStart=/usr/bin/kube-apiserver --token-auth-file=/etc/tokens.csv --anonymous-auth=false --v=2
# leaves the node:  ExecStart=/usr/bin/kube-controller-manager --controllers=*,tokencleaner --leader-elect=true
# leaves the node:  Environment=HTTPS_PROXY=http://proxy.example.org:3128
# stays:            Environment=HTTPS_PROXY=http://me:hunter2@proxy.example.org:3128
# stays:            Environment=HTTPS_PROXY=me:hunter2@proxy.example.org:3128
# stays:            Environment="GOGC=50" "root=hunter2"
# stays:            Environment=GOGC=50 \\n  ROOT=hunter2
# stays:            Enviroment="ROOT=hunter2"
# stays:            ExecStart=/usr/bin/etcd --root-password \\n  hunter2
# stays:            ExecStartPre=/usr/bin/curl -u me:hunter2 https://example.org
# stays:            SetCredential=root:hunter2
# stays:            # it was hunter2
#
# guard:            kr_redact env FILE
# leaves the node:  KUBELET_EXTRA_ARGS="--node-ip=192.0.2.1 --feature-gates=A=true,B=false"
# leaves the node:  ETCD_NAME=m1.example.org
# stays:            KUBELET_EXTRA_ARGS="--azure-client-secret=hunter2"
# stays:            ETCD_ROOT_PASSWORD=hunter2
# stays:            export root=hunter2
# stays:            ROOT="first line\nhunter2"
#
# guard:            kr_redact toml FILE
# leaves the node:  [plugins.cri.registry]\n  config_path = "/etc/containerd/certs.d"
# leaves the node:  SystemdCgroup true
# stays:            password = "hunter2"
# stays:            password "hunter2"
# stays:            [registry.configs."r.example.org".auth]\n  pasword = "hunter2"
# stays:            [host."r.example.org".header]\n  x-key = [\n  "hunter2",\n]
# stays:            identitytoken = """\nhunter2 = x\n"""
# stays:            auth = hunter2==
# stays:            endpoint = ["https://me:hunter2@mirror.example.org"]
# stays:            root = "/data" # hunter2
#
# guard:            kr_redact json FILE
# leaves the node:  {"exec-opts": ["native.cgroupdriver=systemd"]}
# leaves the node:  {"log-opts": {"splunk-token": "x"},\n"log-driver": "splunk"}
# stays:            {"log-opts": {"splunk-token": "hunter2"}}
# stays:            {"splunk-token":\n"hunter2"}
# stays:            {"auths": {\n"r.example.org": {\n"x": "hunter2"}}}
#
# guard:            kr_redact kubeconfig FILE
# leaves the node:  - cluster:\n    server: https://m1.example.org:6443
# stays:            server: https://me:hunter2@m1.example.org:6443
# stays:            client-key-data: hunter2
# stays:            token:\n  hunter2
# stays:            token: |\n  name: hunter2
# stays:            user: {token: hunter2}
# stays:            args:\n- hunter2
# shellcheck disable=SC2016 # fields of awk
KR_REDACT='
  function is_secret(name) {
    return name ~ /pass|secret|token|credential|auth|cookie|header|(api|access|private)[-_]?key|^(-u|--user)$/ &&
      name !~ /(file|path|dir|config|mode|ttl|webhook)$|^--requestheader-|initial.cluster.token$/
  }
  function is_harmless(name) { return name ~ /(args|opts|options|flags|_proxy)$|^(etcd_|kube|go|tz$|path$)/ }
  # How much of the line may be shown; -1: all of it.
  function safe(text,   at, name, before, is_variable) {
    for (at = 0; match(substr(text, at + 1), /[A-Za-z0-9_-]+["\047]?[ \t]*[=: \t][ \t]*/); ) {
      before = substr(text, 1, at + RSTART - 1); name = substr(text, at + RSTART, RLENGTH); at += RSTART + RLENGTH - 1
      is_variable = name ~ /^[A-Za-z_][A-Za-z0-9_]*=/ && before ~ /(^|[ \t"\047]|^[ \t]*Env[a-z]*=)$/ &&
        (form == "env" || in_environment && before != "" || name ~ /^[A-Z0-9_]*=/)
      if (name !~ /[=:]/ && before ~ /[,=]$/ && name !~ /^-/) continue # the end of a value, not a name
      sub(/["\047 \t=:].*/, "", name); name = tolower(name)
      if (substr(text, at + 1) ~ /^((true|false)"?|""|\047\047)([ \t,]|$)/) continue
      if (is_secret(name) && before !~ /\/$/) return at
      if (is_variable && !is_harmless(name) && substr(text, at + 1) !~ /^["\047]?--[a-z]/) return at
    }
    return -1
  }
  function count(text, what) { return gsub(what, "", text) }
  # Whether a value goes on in the next line.
  function goes_on(text) {
    depth += count(text, "[[{]") - count(text, "[]}]")
    quotes += count(text, "\"") + count(text, "\047")
    return depth > 0 || quotes % 2 || text ~ /[\\=:][ \t]*$/
  }
  function of_kubeconfig(text,   lead, key, column) {
    match(text, /^[ \t]*(- +)?/); lead = substr(text, 1, RLENGTH); column = RLENGTH; text = substr(text, RLENGTH + 1)
    if (hiding && column > hidden_at) return "#"
    hiding = 0
    if (!match(text, /^[a-z][A-Za-z-]*:[ \t]*/)) return lead (text == "---" ? text : "blanked")
    key = substr(text, 1, RLENGTH); text = substr(text, RLENGTH + 1)
    if (key ~ /^(clusters?|contexts?|users?|preferences):/ && text ~ /^(\{\}|\[\]|null)?$/) return lead key text
    hiding = 1; hidden_at = column
    if (key !~ /^(apiVersion|kind|name|namespace|cluster|user|current-context|server|tls-server-name|proxy-url):/ &&
      key !~ /^(certificate-authority|client-certificate|client-key|tokenFile|insecure-skip-tls-verify):/ ||
      text !~ /^["\047]?[][A-Za-z0-9_.:\/@-]*["\047]?[ \t]*$/ || length(text) > 250) {
      return lead key (key ~ /:$/ ? " " : "") "blanked"
    }
    hiding = 0
    return lead key text
  }
  function without_values(text,   out, word) {
    for (out = ""; text != ""; text = substr(text, length(word) + 1)) {
      word = substr(text, 1, 3)
      if (word ~ /"""|\047\047\047/) { out = out word; in_long = !in_long; continue }
      if (in_long) {
        word = match(text, /"""|\047\047\047/) ? substr(text, 1, RSTART - 1) : text
        out = out "blanked"
        continue
      }
      match(text, /^([][{}=:, \t.]+|#.*|"([^"\\]|\\.)*"?|\047[^\047]*\047?|[^][{}=:, \t"\047]+)/)
      word = substr(text, 1, RLENGTH)
      if (word ~ /^([][{}=:, \t.]+|true|false)$/) out = out word
      else if (substr(text, RLENGTH + 1) ~ /^[ \t]*[=:]/ && out ~ /(^|[{,])[ \t]*$/) out = out word
      else if (word ~ /^#/) out = out "# blanked"
      else if (word ~ /^(".*"|\047.*\047|[0-9.]+)$/) out = out "\"blanked\""
      else out = out (word ~ /^["\047]/ ? "\"" : "") "blanked"
    }
    return out
  }
  function without_comment(text,   before) {
    for (before = ""; match(text, /[ \t]#/); text = substr(text, RSTART + 2)) {
      before = before substr(text, 1, RSTART + 1)
      if (count(before, "\"") % 2 == 0 && count(before, "\047") % 2 == 0) return before " blanked"
    }
    return before text
  }
  function of_settings(text,   at, has_values) {
    has_values = form == "toml" || form == "json"
    if (form == "toml" && !in_long && text ~ /^[ \t]*\[+[A-Za-z][^=]*$/) {
      hiding = 0; in_secrets = tolower(text) ~ /[.](auth|header)/
      return without_comment(text)
    }
    if (hiding) { hiding = goes_on(text); return has_values ? without_values(text) : "#" }
    if (!continued) in_environment = text ~ /^[ \t]*Env[a-z]*=/
    continued = text ~ /\\$/
    at = in_secrets || in_long ? 0 : safe(text)
    if (text ~ /^[A-Za-z0-9+\/,]*[0-9][A-Za-z0-9+\/,]*=*$/) at = 0 # a line of a key, or of a list of tokens
    if (at < 0) return without_comment(text)
    depth = 0; quotes = count(substr(text, 1, at), "[\"\047]")
    hiding = goes_on(substr(text, at + 1)) || text ~ /[=:][ \t]*$/
    return has_values ? without_values(text) : substr(text, 1, at) "blanked"
  }
  { sub(/\r$/, ""); size += length($0) + 1 }
  size > 262144 { exit }
  /^[ \t]*$/ { print ""; next }
  /^[ \t]*[#;]/ { print "#"; next }
  {
    text = form == "kubeconfig" ? of_kubeconfig($0) : of_settings($0)
    gsub(/:\/\/[^ "\047]*@/, "://blanked@", text)
    if (form != "kubeconfig" && text !~ /:\/\/|@sha256:/) gsub(/[^ ="\047]*:[^ "\047]*@/, "blanked@", text)
    print text
  }'

# kr_redact FORM PATH
kr_redact() { tr -c '[:print:]\t\r\n' '?' <"$2" | awk -v form="$1" "$KR_REDACT"; }
