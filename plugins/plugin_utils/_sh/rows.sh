# shellcheck shell=sh
# Reduces each row that kr_list prints to a short line, for the probe and the steps.
# shellcheck disable=SC2034 # for the callers
KR_LEASES_OF=/apis/coordination.k8s.io/v1/namespaces
# The query to append to /apis/certificates.k8s.io/VERSION/certificatesigningrequests
# shellcheck disable=SC2034 # for the callers
KR_SERVING='?includeObject=Object&fieldSelector=spec.signerName%3Dkubernetes.io%2Fkubelet-serving'

# kr_rows KIND…: summarize the lists on stdin, one KIND per list. A list's status lines pass through. Output by kind:
#   lease       NAMESPACE NAME HOLDER RENEWED, and for an election ACQUIRED TRANSITIONS CREATED (- if not said)
#   node        NAME STATUS ROLES [INTERNAL-IP [EXTERNAL-IP]] VERSION
#   ready       of a whole Node: @ready, NAME, STATUS, REASON, SINCE, MESSAGE, tabs between
#   Deployment, DaemonSet   KIND NAME READY WANTED, and for kube-proxy the TAG of its image
#   daemonsets, replicasets, statefulsets   lacking NAMESPACE/KIND/NAME for each one that has too few pods
#   pod         NAME STATUS
#   bound       of a pod: pod (and terminating) NODE NAMESPACE/NAME
#   state       of a whole Node: condition TYPE SINCE MESSAGE for those that are True, allocatable RESOURCE AMOUNT,
#               version KUBELET-VERSION, taints JSON CHANGED, kubeadm yes|no (whether kubeadm has written to it)
#   tenant      of a Node's whole pods: tolerates KEY for each taint that an application names, evicted COUNT REASON
#   unbound     of a whole pod without a node: pending NAMESPACE/NAME KIND/OWNER CREATED SCHEDULER REASON MESSAGE
#   doomed      of a whole Namespace: doomed NAME DELETED TYPE MESSAGE for each condition that is True, or once with -
#   waiting     for each pod of that Node: uid UID; if unready: pod NAMESPACE/NAME UID STATUS CREATED KIND/OWNER; if
#               ready after a restart in the last ten minutes: restarted NAMESPACE/NAME COUNT (AGE ago); once
#               ready SYSTEM-PODS OTHERS CREATED, where CREATED is of the newest started pod with its own address
#   volume      of an attachment: volume NODE PERSISTENT-VOLUME
#   request     pending certificate signing requests as JSON, only the three newest per requester
#   proxy       nothing: kube-proxy's ConfigMap may hold a credential
# The probe passes NAME:KIND to frame the lines as its output NAME. Then stderr gets what the probe needs to continue:
# the status lines, "@down" with up to 20 nodes that are not Ready, "@up" with the addresses of up to 50 Ready nodes
# (evenly sampled), "@own" with the status of KR_OWN_NODE, "@server" with kube-proxy's API server, and "@cordoned"
# if a node is.
kr_rows() { awk -v kinds="$*" -v edge="${KR_EDGE:-}" -v own="${KR_OWN_NODE:-}" "$KR_ROWS"; }

# shellcheck disable=SC2016 # fields of awk
KR_ROWS='
  function word(text, key) {
    if (!match(text, "\"" key "\":\"([^\"\\\\]|\\\\.)+\"")) return "-"
    return substr(text, RSTART + length(key) + 4, RLENGTH - length(key) - 5)
  }
  function from(mark,   at) { return (at = index($0, mark)) ? substr($0, at) : "" }
  function meta() { return from("\"metadata\":{\"name\":\"") }
  # Split a table row into cell[] and return the count. Works only for cells without a comma.
  function cells(   text) {
    if (!match($0, /^[{]"cells":\[[^]]*/)) return 0
    text = substr($0, 11, RLENGTH - 10); gsub(/"/, "", text)
    return split(text, cell, ",")
  }
  function lease(   about, spec, holder, more) {
    if ((about = meta()) == "") return
    spec = from("\"spec\":{"); holder = word(spec, "holderIdentity"); gsub(/ /, "_", holder)
    if (match(spec, /"leaseTransitions":[0-9]+/)) {
      more = substr(spec, RSTART + 19, RLENGTH - 19)
      more = " " word(spec, "acquireTime") " " more " " word(about, "creationTimestamp")
    }
    print word(about, "namespace"), word(about, "name"), holder, word(spec, "renewTime") more
  }
  function node(   text, place) {
    text = substr($0, 12); sub(/"\].*/, "", text)
    if ($0 !~ /^[{]"cells":\["/ || split(text, cell, "\",\"") < 3) return
    text = cell[1] " " cell[2] " " cell[3]
    for (place = 6; place <= 7; place++) if (cell[place] ~ /^[0-9a-fA-F.:]+$/) text = text " " cell[place]
    print text (cell[5] == "" ? "" : " " cell[5])
    if (cell[1] == own) status = cell[2]
    if (cell[2] ~ /SchedulingDisabled/) cordoned = cell[1]
    if (cell[2] !~ /^Ready(,|$)/) { if (cell[1] ~ /^[a-z0-9.-]+$/ && ++downs <= 20) down = down " " cell[1] }
    else if (cell[6] ~ /^[0-9a-fA-F.:]+$/) up[++ups] = cell[6]
  }
  function ready(   name, text, said) {
    name = word(meta(), "name")
    if ((text = from("{\"type\":\"Ready\"")) == "") return
    if (match(text, /"[}](,[{]"|\])/)) text = substr(text, 1, RSTART)
    said = word(text, "message"); gsub(/\\./, " ", said)
    printf "@ready\t%s\t%s\t%s\t%s\t%s\n", name, word(text, "status"), word(text, "reason"),
      word(text, "lastTransitionTime"), substr(said, 1, 400)
  }
  # The row of a StatefulSet has only READY/WANTED, so an unready pod counts as missing there.
  function lacking(   of) {
    if (split(cell[2], of, "/") != 2) { of[1] = cell[3]; of[2] = cell[2] }
    if (of[1] + 0 < of[2] + 0) print "lacking", word(meta(), "namespace") "/" kind "/" cell[1]
  }
  function bound(   about) {
    about = word(meta(), "namespace") "/" word(meta(), "name")
    print "pod", cell[7], about
    if (cell[3] == "Terminating") print "terminating", cell[7], about
  }
  function state(   text, part, n, i, version) {
    split($0, part, "\",\""); version = part[5]; home = part[6]
    text = from("\"allocatable\":{"); text = substr(text, 1, index(text, "}"))
    for (n = split("pods cpu memory", part, " "); n; n--) print "allocatable", part[n], word(text, part[n])
    print "version", version
    print "kubeadm", (/"manager":"kubeadm"|"kubeadm[.]alpha[.]kubernetes[.]io\/|exclude-from-external-/ ? "yes" : "no")
    n = split(from("\"conditions\":["), part, /[{]"type":/)
    for (i = 2; i <= n; i++) if (part[i] ~ /^"[A-Za-z]+","status":"True"/ && part[i] !~ /^"Ready"/) {
      text = "\"type\":" part[i]
      print "condition", word(text, "type"), word(text, "lastTransitionTime"), substr(word(text, "message"), 1, 400)
    }
    text = substr($0, 1, index($0, "\"f:taints\":")); n = split(text, part, /[{]"manager":/)
    text = array("taints")
    print "taints", (text == "" ? "[]" : text), word(part[n], "time")
  }
  # Return a JSON array that has no bracket inside.
  function array(key,   text) {
    text = substr(from("\"" key "\":["), length(key) + 4)
    return substr(text, 1, index(text, "]"))
  }
  function owned(   text) { text = from("\"ownerReferences\":["); return word(text, "kind") "/" word(text, "name") }
  function tenant(   part, n, why) {
    if (/"reason":"Evicted"/ && match($0, /The node (was low on resource|had condition): [^."]*/)) {
      why = substr($0, RSTART, RLENGTH); kept[why] = "evicted " (++evictions[why]) " " why
    }
    if (owned() ~ /^(DaemonSet|Node)\// || word(meta(), "namespace") == "kube-system") return
    for (n = split(array("tolerations"), part, /[{]/); n > 1; n--)
      if ((why = word(part[n], "key")) !~ /^(-$|node[.]kubernetes[.]io\/)/) kept[why] = "tolerates " why
  }
  function unbound(   about, text) {
    if ((about = meta()) == "" || /"deletionTimestamp":/ || unbounds++ >= 500) return
    text = from("{\"type\":\"PodScheduled\"")
    print "pending", word(about, "namespace") "/" word(about, "name"), owned(), word(about, "creationTimestamp"),
      word($0, "schedulerName"), word(text, "reason"), substr(word(text, "message"), 1, 400)
  }
  function doomed(   about, part, n, i) {
    if (dooms++ >= 100) return
    about = "doomed " word(meta(), "name") " " word(meta(), "deletionTimestamp")
    if (!(n = split(from("\"conditions\":["), part, /[{]"type":/))) print about, "-", "-"
    for (i = 2; i <= n; i++) if (part[i] ~ /^"[A-Za-z]+","status":"True"/)
      print about, word("\"type\":" part[i], "type"), substr(word(part[i], "message"), 1, 400)
  }
  function waiting(   about, owner, at, of) {
    about = meta(); at = word(about, "creationTimestamp"); split(cell[2], of, "/"); gsub(/ /, "_", cell[3])
    owner = owned(); print "uid", word(about, "uid")
    if (cell[3] ~ /^(Running|Completed)$/ && cell[6] != home && cell[6] ~ /^[0-9a-f]/ && at > newest) newest = at
    # Since 1.31, a pod that is being deleted shows how its containers have ended.
    if (about ~ /"deletionTimestamp":/) cell[3] = "Terminating"
    if (cell[3] == "Running" && of[1] == of[2]) readies[owner ~ /^(DaemonSet|Node)\//]++
    else if (cell[3] !~ /^(Completed|Evicted)$/ && waits++ < 500)
      print "pod", word(about, "namespace") "/" cell[1], word(about, "uid"), cell[3], at, owner
    if (of[1] == of[2] && cell[4] ~ /^([2-9]|[0-9][0-9]+) [(]([0-9]+s|[0-9]m([0-9]+s)?) ago/ && restarts++ < 100)
      print "restarted", word(about, "namespace") "/" cell[1], cell[4]
    kept["ready"] = "ready " (readies[1] + 0) " " (readies[0] + 0) " " (newest == "" ? "-" : newest)
  }
  function request(   text, spec, who, at, k, j) {
    text = meta(); spec = from("\"spec\":{")
    if (text == "" || spec !~ /"status":[{][}][}]+$/ || length(text) > 32768) return
    who = word(spec, "username"); at = word(text, "creationTimestamp")
    for (k = 1; k <= 3; k++) if (!((who, k) in kept) || at > when[who, k]) break
    if (k > 3) return
    for (j = 3; j > k; j--) if ((who, j - 1) in kept) {
      kept[who, j] = kept[who, j - 1]; when[who, j] = when[who, j - 1]
    }
    if ((j = index(text, ",\"managedFields\":["))) text = substr(text, 1, j - 1) "}," spec
    kept[who, k] = "{" text; when[who, k] = at
  }
  function begin(   name) {
    kind = wanted[++list]
    if ((name = substr(kind, 1, index(kind, ":") - 1)) != "") kind = substr(kind, length(name) + 2)
    if (name == output) return
    if (output != "") printf "\n%s rc 0\n", edge
    if ((output = name) != "") printf "%s out %s\n", edge, name
  }
  function tell(text) { print text; if (marked) print text >"/dev/stderr" }
  BEGIN { lists = split(kinds, wanted, " "); marked = index(kinds, ":"); begin() }
  /^@code=/ {
    for (each in kept) print kept[each]
    split("", kept); tell($0); begin()
    next
  }
  /^curl: / { tell($0); next }
  /^@/ { print; next }
  kind == "lease" { lease() }
  kind == "node" { node() }
  kind == "ready" { ready() }
  kind == "state" { state() }
  kind == "waiting" && cells() > 5 { waiting() }
  kind == "tenant" { tenant() }
  kind == "unbound" { unbound() }
  kind == "doomed" { doomed() }
  kind == "request" { request() }
  kind == "Deployment" && cells() && split(cell[2], of, "/") == 2 { print kind, cell[1], of[1], of[2] }
  kind == "DaemonSet" && cells() {
    tag = cell[1] == "kube-proxy" && match($0, /kube-proxy:v[0-9.]+/) ? " " substr($0, RSTART + 11, RLENGTH - 11) : ""
    print kind, cell[1], cell[4], cell[2] tag
  }
  kind ~ /^(daemon|replica|stateful)sets$/ && cells() { lacking() }
  kind == "pod" && cells() > 2 { print cell[1], cell[3] }
  kind == "bound" && cells() { bound() }
  kind == "volume" && cells() { print "volume", cell[4], cell[3] }
  kind == "proxy" && match($0, /server: https:\/\/(\[[0-9A-Fa-f.:]+\](:[0-9]+)?|[A-Za-z0-9.:-]+)/) {
    server = substr($0, RSTART + 16, RLENGTH - 16)
  }
  END {
    while (list <= lists) { print "@why=the list has no end"; tell("@code=000"); begin() }
    if (!marked) exit
    for (i = 1; i <= ups; i += (ups > 50 ? ups / 50 : 1)) some = some " " up[int(i)]
    printf "@down%s\n@up%s\n@own %s\n@server %s\n", down, some, status, server >"/dev/stderr"
    if (cordoned != "") print "@cordoned " cordoned >"/dev/stderr"
  }'
