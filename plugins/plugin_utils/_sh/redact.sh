# shellcheck shell=sh
# The redactor: all rules for what is a secret, as awk functions. kr_redact applies the rules to logs and to the output
# of commands, and secrets.sh to files. The examples are in tests/fixtures/secrets.yml.

# safe_urls(TEXT, IS_PUBLIC): blank the user info of each URL, and each path and query that is not known to be harmless.
KR_URLS='
  function safe_path(text, is_public,   query, rest) {
    if (match(text, /[?#&]/)) { query = substr(text, RSTART); text = substr(text, 1, RSTART - 1) }
    rest = query; gsub(/\\+u0026/, "?", rest)
    gsub(/[?&](timeout(Seconds)?|limit|resourceVersion|(field|label)Selector|watch)=[^?&#]*/, "", rest)
    gsub(/[?&]((allowWatchBookmarks|exclude|serializable|ns)=[^?&#]*|verbose)/, "", rest)
    if (is_public || text ~ /^\/?(healthz?|livez|readyz|metrics|version|members|raft[a-z\/]*|apis?|v[0-9])?\/?$/ ||
      text ~ /^\/api(\/v1\/(namespace|node)s|s\/(apps|batch|policy|[a-z0-9.-]+\.io))(\/[a-z0-9.:\/-]*)?$/ ||
      text ~ /^\/api\/v1\/(pod|service|endpoint|event|secret|configmap|persistent|replication|resource|limit)[a-z]*$/ ||
      text ~ /^\/v2\/[a-z0-9._\/-]+\/(manifests|blobs)\/[^\/]+$/ ||
      of_runtime && text ~ /^(\/(v2|([a-z.-]|k8s)*))+$/) return text (rest == "" ? query : "?blanked")
    return substr(text, 1, 1) "blanked"
  }
  # Blank USER:PASSWORD@ without a scheme. Digests of images and versions of Go modules look similar.
  function safe_logins(text) {
    if (!index(text, "@")) return text
    gsub(/roxy": *"[^"]*@/, "roxy\": \"blanked@", text)
    gsub(/@sha256:|@v[0-9]+\.[0-9]/, "\n&", text); gsub(/[A-Za-z0-9._%-]+:[^ "\n]+@/, "blanked@", text)
    gsub(/\n@/, "@", text)
    return text
  }
  function safe_urls(text, is_public,   out, at, part, host) {
    while ((at = index(text, "://"))) {
      out = out safe_logins(substr(text, 1, at + 2)); part = text = substr(text, at + 3)
      if (text ~ /^\// || out ~ /(unix|etcd-endpoints):\/\/$/) continue
      # A password may contain any character, so the user info ends at the last @ of the value.
      sub(/(:\/\/|"[]} ,:]|@sha256:).*/, "", part)
      if (part ~ /^[0-9.]+:[0-9]+[:\/ ]/) sub(/ .*/, "", part)
      if (match(part, /^.*@/)) { out = out "blanked@"; text = substr(text, RLENGTH + 1) }
      match(text, /^(\[[0-9a-fA-F:.]*\]|[A-Za-z0-9_.%-]*)(:[0-9$][A-Za-z0-9]*)?/)
      host = substr(text, 1, RLENGTH); out = out host; text = substr(text, RLENGTH + 1)
      if (!match(text, /^[\/?#&:]([^ \t"\\]|\\+u00)*/)) continue
      part = substr(text, 1, RLENGTH)
      sub(/[,;]([A-Za-z0-9_.-]+=)?[a-z]+:\/\/.*/, "", part); sub(/[]\047,:;.)}>]+$/, "", part)
      out = out safe_path(part, is_public || host ~ /^((kubernetes|k8s|etcd)\.io|github\.com)$/)
      text = substr(text, length(part) + 1)
    }
    return out safe_logins(text)
  }'

# without_quotes(LINE): drop what the kubelet and the runtime repeat of a pod: its commands, variables and mount
# options, the output of its probes and hooks, and its termination message.
# Its state: quote_mark has the words that began the last such text, and in_quote is set while that text goes on.
# shellcheck disable=SC2016 # the backticks are those of an error message
KR_QUOTES='
  BEGIN {
    QUOTE = " output=|[Pp]robe (failed|errored|warning)[a-z ]*: |probe for .* (failed|errored|succeeded with)|" \
      "[Pp]robe errored|&(v1\\.)?(Container|Event|Pod|PodSpec|PodStatus)[{]|ContainerStateTerminated[{]|" \
      "failed to patch status|Event(\\(v1| occurred)|[Ll]ifecycle hook|P(reStop|ostStart) hook|execute PostStartHook|" \
      "with command |ExecSync|[Ss]tdin[Dd]ata|(invalid|process) environment variable|Mounting arguments:"
    # What the kubelet itself says about a probe.
    OF_PROBER = "( output=\"|probe failed: )(Get \\\\*\"https?://[][0-9a-f.:]+[^ \"]*\": )?" \
      "((dial|read) tcp [][0-9a-f.:>-]+ ((connect|read): )?)?(HTTP probe failed with statuscode: [0-9]+|EOF|" \
      "connection re(fused|set by peer)|no route to host|i/o timeout|context deadline exceeded|command timed out|" \
      "net/http: (TLS handshake timeout|request canceled))"
    KLOG = "(^|: |[FP] )[IWEF][0-9][0-9][0-9][0-9] [0-9:.]+ +[0-9]+ [^ ]+\\] "
  }
  # Return what a dropped text says in the words of the kubelet: why it has failed, and with which pod.
  function after_quote(text,   pod, is_over) {
    if (match(text, / pod="[a-z0-9.-]+\/[a-z0-9.-]+"/)) pod = substr(text, RSTART, RLENGTH)
    if (quote_mark ~ /Container/) is_over = sub(/.*[}] start failed/, " start failed", text)
    else if (quote_mark ~ /patch/) is_over = sub(/.*[}]\\*" for pod /, " for pod ", text)
    else if (quote_mark ~ /Mounting/) is_over = sub(/.*Output: /, " Output: ", text)
    if (!is_over) return pod
    in_quote = 0
    return without_program(text)
  }
  # The name of a program may be a whole command. Those of the pods in kube-system explain a wrong manifest.
  function without_program(text) {
    if (text ~ /mount/) gsub(/ -o [^ ]+/, " -o blanked", text)
    if (!index(text, "exec")) return text
    if (text ~ /exec: \\*"\/[^ "]*"|executable file `\/[^ `]*`/) return text
    if (text ~ /pod="kube-system\/|_kube-system\(|for \\*"(etcd|kube-[a-z-]+)\\*"/ &&
      text !~ /exec: \\*"[^"]* |file `[^`]* /) return text
    if (text ~ /container process/) {
      if (!sub(/exec: \\*".*\\*": stat .*: no such file/, "exec: blanked: no such file", text))
        sub(/exec: \\*".*\\*":/, "exec: blanked:", text)
    }
    gsub(/executable file `[^`]*`/, "executable file blanked", text)
    return text
  }
  function without_quotes(text,   end, has_head) {
    has_head = text ~ KLOG
    if (has_head || text ~ /time="[0-9]|systemd\[1\]: |^[a-z-]+\.service: /) { in_quote = 0; in_klog = has_head }
    # The first line that was read may be in the middle of a quote.
    if (NR == 1 && text ~ /^[^ ]+ [^ ]+ kubelet\[[0-9]+\]: [ \t]/) in_quote = 1
    if (in_quote) return "blanked" after_quote(text)
    if (!match(text, QUOTE)) return without_program(text)
    end = RSTART + RLENGTH - 1; quote_mark = substr(text, RSTART, RLENGTH)
    if (match(text, OF_PROBER) && RSTART <= end) end = RSTART + RLENGTH - 1
    if (substr(text, end + 1) ~ /^"?$/ && text ~ OF_PROBER) return text
    # Structured lines escape the ends of lines, unless they announce further lines.
    in_quote = in_klog && (text !~ KLOG "\"" || text ~ /=<$/)
    return without_program(substr(text, 1, end)) (substr(text, end, 1) ~ /[ ={]/ ? "" : " ") "blanked" \
      after_quote(substr(text, end + 1))
  }'

# safe_text(TEXT) is for a line of unknown form, safe_setting(NAME, VALUE) and safe_variable(NAME, VALUE) for one value,
# safe_word(WORD) and safe_words(TEXT) for a command. Callers set in_file unless the text is a log.
KR_RULES=$KR_URLS$KR_QUOTES'
  BEGIN {
    split("pass,pw,secret,token,cred,auth,cookie,header,key,sig,pin,psk,dsn,-user,-p ,-p\",-p=,-u ,applied," \
      "args,argv,command,cmd,env", STEMS, ",")
    A_PATH = "/(etc|var|usr|run|opt|s?bin|lib|sys|proc|dev|home|root|tmp|mnt|srv|data)/[A-Za-z0-9_./-]*"
    HARMLESS = "^[\"\047]?([Tt]rue|TRUE|[Ff]alse|FALSE|yes|no|on|off|null|[$][{]?[A-Z_]+[}]?|" A_PATH ")?[\"\047]?$"
    # A bootstrap token has 6 characters, a dot, and 16 more. Not every awk can count in an expression.
    BOOTSTRAP = "\\.xxxxxxxxxxxxxxxx"; gsub(/x/, "[a-z0-9]", BOOTSTRAP)
    IN_DOUBLE = "([^\"\\\\]|\\\\.)*"
  }
  function is_secret(name) {
    name = tolower(name)
    if (!(name in secret_names)) secret_names[name] = sounds_secret(name)
    return secret_names[name] || of_runtime && name == "key"
  }
  function sounds_secret(name) {
    return (name ~ /pass|pwd?$|secret|token|cred|cookie|(auths?|authorization|headers?|.key|psk|dsn)$/ ||
      name ~ /key.?(data|id)$|(^|[_.-])(sig|signature|pin)$|^(-p|--user)$|last-applied|user-extra/) &&
      name !~ /(file|path|dir|config|mode|ttl|name|ref|version|expiration|period|syncs|strategy|policy|\.go)$/ &&
      name !~ /request-?header|initial.cluster.token$|(anonymous|cert|token).auth$|account-credentials$/ &&
      name !~ /(kubelet-client|sni-cert|topology|public).?key$|token-webhook$|passed$|passthrough|bypass/
  }
  # Return the placeholder, unless the value cannot be a secret.
  function hidden(text) { return text ~ HARMLESS ? text : "blanked" }
  function is_known_variable(name) {
    return tolower(name) ~ /_proxy$|^(etcd_.*|go(gc|debug|maxprocs|memlimit|traceback)|tz|path|lang|kubelet_.*args)$/
  }
  function safe_setting(name, text) {
    if (is_secret(name)) return hidden(text)
    if (tolower(name) ~ /proxy$/ && !index(text, "://")) sub(/[^"\047].*@/, "blanked@", text)
    return name ~ /feature-gates$/ ? text : safe_text(text, name ~ /issuer|jwks|audiences|provider(ID|-id)/)
  }
  function safe_variable(name, text,   quote) {
    if (is_secret(name) || text !~ /^["\047]? *-/ || name !~ /^(KUB|ETCD|DOCKER|CONTAINER|CRIO|DAEMON|OPTIONS)|A_ARG/)
      return is_known_variable(name) ? safe_setting(name, text) : hidden(text)
    quote = text ~ /^["\047]/
    return substr(text, 1, quote) safe_words(substr(text, quote + 1))
  }
  # The state of a command: at_program before its first word; is_strict while its program is not known to take harmless
  # arguments; last_flag after a flag without a value.
  function safe_word(text, is_assignment,   flag, name, rest) {
    if (text ~ /^("([^"\\]|\\.)*"?|\047[^\047]*\047?)$/) {
      name = substr(text, 1, 1); text = substr(text, 2); rest = sub(name "$", "", text) ? name : ""
      return name safe_word(text, is_assignment) rest
    }
    flag = last_flag; last_flag = ""
    if (flag != "" && is_secret(flag) && text !~ /^--[a-z][a-z-]*(=|$)/) return hidden(text)
    if (text ~ /^(-[A-Za-z]|-[elux]+c|--[a-z][a-z0-9-]*)$/ || !is_strict && text ~ /^-[a-z-]+$/) {
      at_program = 0
      return last_flag = text
    }
    if (flag ~ /^-[elux]*c$/ && text ~ / /) { is_strict = at_program = 1; return safe_words(text) }
    if (match(text, /^-*[A-Za-z_][A-Za-z0-9_.-]*=/) && (text ~ /^--|^[A-Z0-9_]+=[^=]/ || !is_strict)) {
      name = substr(text, 1, RLENGTH - 1); rest = substr(text, RLENGTH + 1)
      if (name ~ /^[A-Z0-9_]+$/ || is_assignment && name !~ /^-/) return name "=" safe_variable(name, rest)
      return name "=" (is_strict ? hidden(rest) : safe_setting(name, rest))
    }
    if (at_program && text ~ /^[-@+!]*[A-Za-z0-9_.\/-]+$/ || text ~ /^\/[a-z\/]*bin\/[a-z-]+$/) {
      name = text; sub(/.*\//, "", name); at_program = name == "exec"
      if (name ~ /^(kubel.*|kube-(api|con|sch).*|hyperkube|etcd|containerd|(cri-)?dockerd|crio)$/ ||
        name ~ /^(modprobe|mkdir|chown|chmod|rm|kill|sleep|swapoff|sysctl|ip6?tables)$/) is_strict = 0
      return text
    }
    at_program = 0
    return is_strict || is_assignment || flag ~ /^-[^vHs]$/ ? hidden(text) : safe_setting(flag, text)
  }
  function safe_words(text, is_assignment,   out, part) {
    while (match(text, "^([ \t]+|([^ \t\"\047\\\\]|\\\\.|\"" IN_DOUBLE "(\"|$)|\047[^\047]*(\047|$))+)")) {
      part = substr(text, 1, RLENGTH); text = substr(text, RLENGTH + 1)
      if (part ~ /^[^-"\047][^=]*[;&|][^;&|]|[$][(]|`/) is_strict = 1 # another command begins within the word
      out = out (part ~ /^[ \t;&|]+$/ ? part : safe_word(part, is_assignment))
      if (part ~ /;$|^[&|]+$/) is_strict = at_program = 1
    }
    gsub(/blanked( +blanked)+/, "blanked", out)
    return out hidden(text)
  }
  # Blank the value with which the text begins, and leave what follows in unread. quote: that of its name, as in JSON.
  function first_value(text, quote, is_whole,   part) {
    if (match(text, /^\\*["\047]/)) {
      quote = substr(text, 1, RLENGTH); part = text = substr(text, RLENGTH + 1)
      if (length(quote) < 3) gsub(quote == "\"" ? "\\\\." : "\\\\\\\\\\\\.", "..", part)
      part = substr(text, 1, index(part quote, quote) - 1); unread = substr(text, length(part) + 1)
      return quote hidden(part)
    }
    part = text
    if (match(text, /^[[{]([^][{}"]|"[^"]*")*[]}]/)) part = substr(text, 1, RLENGTH)
    else if (text ~ /^(true|false)[,"]/ || quote != "" && text !~ /^[[{]/) sub(/[,} "].*/, "", part)
    else if (!is_whole && text !~ /^[[{]/) sub(/([ \t]|(\\n)?\\*"[],} ]).*|\\*"$/, "", part)
    unread = substr(text, length(part) + 1); text = part
    if (text ~ /^[[{]./) gsub("--[a-z-]+|([A-Z_]+=)?" A_PATH "|[][{}\"\047, ]", "", text)
    return hidden(text) == text ? part : quote "blanked" quote
  }
  # Return whether the text may have a name for safe_values. Few lines do, and this test is much faster.
  function has_name(text,   i) {
    if (index(text, "=") && text ~ /[A-Z][A-Z0-9_]+=/) return 1
    text = tolower(text)
    for (i in STEMS) if (index(text, STEMS[i])) return 1
  }
  # Blank the values of secret names, of unknown variables, and lists of arguments. is_due: the next line has the value.
  function safe_values(text,   out, name, sign, quote, is_first, is_variable) {
    is_due = 0
    if (!has_name(text)) return text
    while (match(text, /[A-Za-z0-9_.-]+(\\*["\047])?[ \t]*[=:][ \t]*|(^|[ "[])--?[A-Za-z][A-Za-z-]*(\\*", *| +)/)) {
      out = out substr(text, 1, RSTART - 1); sign = substr(text, RSTART, RLENGTH); text = substr(text, RSTART + RLENGTH)
      if (sign ~ /^[0-9T.-]*:$/) { out = out sign; continue } # a time
      is_first = out ~ /^[ \t"<>-]*(export )?$/; out = out sign
      match(sign, /[A-Za-z0-9_.-]+/); name = substr(sign, RSTART, RLENGTH); sign = substr(sign, RSTART + RLENGTH)
      is_variable = name sign ~ /^[A-Z][A-Z0-9_]+=$/ && name !~ /^(CN|OU|ID)$/ && !is_known_variable(name)
      if (!is_secret(name) && !is_variable && !(name == "-u" && text ~ /^[^ ]*:/) &&
        !(text ~ /^\[/ && tolower(name) ~ /^(arg[sv]|(exec)?command|cmd|env)$/)) continue
      if (name == "-p" && text ~ /^(tcp|udp|sctp|icmp|all) (.* )?-j /) continue # the protocol of a firewall rule
      if (sign !~ /[=:]/ && text ~ /^"?--[a-z]/) { if (sub(/ $/, "", out)) text = " " text; continue }
      # An error goes on after a colon: "failed to fetch token: connection refused".
      if (!in_file && !is_first && sign ~ /: $/ && tolower(name) !~ /pass|pw|authorization/ &&
        text ~ /^(\[?[A-Za-z][a-z]*[ :,]|x509|[45]0[0-9] |Unauthorized|Forbidden|EOF)/) continue
      quote = match(sign, /^\\*"/) ? substr(sign, 1, RLENGTH) : ""
      is_due = text ~ /^([[{|>]-?)?$/
      out = out first_value(text, quote, is_first && name !~ /^-/ || sign == ": " && text !~ /"/); text = unread
    }
    return out text
  }
  function safe_text(text, is_public,   out) {
    if (in_file && text !~ /[ =:J]/) return text # most values
    gsub(/-----BEGIN [A-Z ]*PRIVATE KEY-----[^-]*/, "blanked", text)
    gsub(/eyJ[A-Za-z0-9_=-]+\.[A-Za-z0-9_.=-]+/, "blanked", text)
    if (index(text, "earer ") || index(text, "asic "))
      gsub(/(Bearer +|([Bb]asic|bearer) +[a-z]*[A-Z0-9])[A-Za-z0-9._~+\/=-]+/, "blanked", text)
    while (!in_file && match(text, BOOTSTRAP)) {
      out = out substr(text, 1, RSTART); text = substr(text, RSTART + 1)
      if (substr(text, 17, 1) !~ /[A-Za-z0-9-]/ && match(out, /[a-z0-9.]+$/) && RLENGTH == 7)
        text = "blanked" substr(text, 17)
    }
    return safe_values(safe_urls(out text, is_public))
  }
  # Return a line of a log without secrets. Programs repeat the commands, variables and values that they reject.
  function safe_line(text,   name) {
    if (in_key && text ~ /(^|[ \t"])[A-Za-z0-9+\/=]+(\r?$|\\n")|(Proc-Type|DEK-Info): |^$/) return "blanked"
    if (!in_file) text = without_quotes(text)
    in_key = text ~ /-BEGIN [A-Z ]*PRIVATE KEY-/ && text !~ /-END /
    match(text, /^[ \t]*(- )?/)
    if (is_due && RLENGTH > due_at) return substr(text, 1, RLENGTH) "blanked"
    due_at = RLENGTH
    if (gsub(/,ValueFrom:/, "\n", text) || index(text, "EnvVar{")) gsub(/,Value:[^\n]+/, ",Value:blanked", text)
    gsub(/\n/, ",ValueFrom:", text)
    if (match(text, /Exec[A-Za-z]+=[^ ]+ /) || match(text, /COMMAND=[^ ]+ /) || match(text, /command \047/) ||
      match(text, /environment assignment/) || match(text, /^ *value: /))
      text = substr(text, 1, RSTART + RLENGTH - 1) "blanked"
    if (match(text, /" for (flag )?\\*"?-[A-Za-z0-9-]+/)) {
      name = substr(text, RSTART, RLENGTH); sub(/^[^-]*/, "", name)
      if (is_secret(name) && match(text, /invalid (argument|value) /))
        return safe_text(substr(text, 1, RSTART + RLENGTH - 1)) "\"blanked\" for \"" name "\" flag: it is not valid"
    }
    return safe_text(text)
  }'

# kr_redact [WIDTH] <TEXT: print a log or the output of a command without secrets, each line cut to that width.
# shellcheck disable=SC2120 # the width is optional
kr_redact() { awk -v width="${1:-16384}" "$KR_RULES"'{ print substr(safe_line(substr($0, 1, 16384)), 1, width) }'; }
