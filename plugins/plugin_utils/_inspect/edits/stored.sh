# shellcheck shell=sh
# Section stored of the follow-up read: read what the cluster has kept of a node's configuration, namely the mirror
# pods of the node KR_SET_NODE and the kubelet's ConfigMap.
#
# Seconds after a manifest is edited, the kubelet has removed the earlier container with its log, and has replaced the
# mirror pod if an API server answers. The earlier mirror pod is then only in etcd's write-ahead log and database file.
# These can be read whether or not etcd runs.

# The fields of a pod that manifests use, by their numbers in the API's protobuf messages. A line is a message, then
# NUMBER:NAME:TYPE for each field. * is a list, % a map, and a field without a name belongs to its parent.
KR_POD_FIELDS='
Pod 1:metadata:Meta 2:spec:Spec 3:status:Status
Meta 1:name:text 3:namespace:text 8:creationTimestamp:Time 11:labels:%text 12:annotations:%text
Time 1:seconds:number
Status 2:conditions:*Condition
Condition 1:type:text 2:status:text 4:lastTransitionTime:Time
Spec 1:volumes:*Volume 2:containers:*Container 3:restartPolicy:text 4:terminationGracePeriodSeconds:number
Spec 6:dnsPolicy:text 7:nodeSelector:%text 8:serviceAccountName:text 11:hostNetwork:switch 12:hostPID:switch
Spec 13:hostIPC:switch 14:securityContext:PodSecurity 20:initContainers:*Container 24:priorityClassName:text
Spec 25:priority:number
Volume 1:name:text 2::Source
Source 1:hostPath:HostPath
HostPath 1:path:text 2:type:text
Container 1:name:text 2:image:text 3:command:*text 4:args:*text 5:workingDir:text 6:ports:*Port 7:env:*Variable
Container 8:resources:Resources 9:volumeMounts:*Mount 10:livenessProbe:Probe 11:readinessProbe:Probe
Container 14:imagePullPolicy:text 15:securityContext:Security 22:startupProbe:Probe
Port 1:name:text 2:hostPort:number 3:containerPort:number 4:protocol:text
Variable 1:name:text 2:value:text
Resources 1:limits:%Quantity 2:requests:%Quantity
Quantity 1:quantity:text
Mount 1:name:text 2:readOnly:switch 3:mountPath:text 4:subPath:text 5:mountPropagation:text
Probe 1::Handler 2:initialDelaySeconds:number 3:timeoutSeconds:number 4:periodSeconds:number 5:successThreshold:number
Probe 6:failureThreshold:number
Handler 1:exec:Exec 2:httpGet:Get 3:tcpSocket:Socket
Exec 1:command:*text
Get 1:path:text 2:port:Either 3:host:text 4:scheme:text
Socket 1:port:Either 2:host:text
Either 2:intVal:number 3:strVal:text
PodSecurity 2:runAsUser:number 3:runAsNonRoot:switch 4:supplementalGroups:*number 5:fsGroup:number 6:runAsGroup:number
PodSecurity 10:seccompProfile:Seccomp
Security 1:capabilities:Capabilities 2:privileged:switch 4:runAsUser:number 5:runAsNonRoot:switch 8:runAsGroup:number
Security 6:readOnlyRootFilesystem:switch 7:allowPrivilegeEscalation:switch 11:seccompProfile:Seccomp
Capabilities 1:add:*text 2:drop:*text
Seccomp 1:type:text
ConfigMap 2::%file'

# Convert an object's bytes, as od prints them, to YAML; print a ConfigMap as its files. Print nothing unless every
# length fits and every string is text: a free page of the database may be partly overwritten with anything.
# shellcheck disable=SC2016 # fields of awk
KR_PROTOBUF='
  function number(   value, unit) {
    for (unit = 1; byte[at] >= 128 && at < size; unit *= 128) value += (byte[at++] - 128) * unit
    return value + byte[at++] * unit
  }
  function text(end, is_quoted,   all, c) {
    for (all = ""; at < end; at++) {
      c = byte[at] + 0
      if (c < 9) is_torn = 1
      else if (is_quoted && c == 10) all = all "\\n"
      else all = all (is_quoted && (c == 34 || c == 92) ? "\\" : "") sprintf("%c", c)
    }
    return is_quoted ? "\"" all "\"" : all
  }
  # Read the length of a field, and return where the field ends. Its content comes next.
  function field_end(limit,   length_of) {
    length_of = number()
    if (at + length_of > limit) { is_torn = 1; return at }
    return at + length_of
  }
  function put(lead, type, end, value, indent) {
    if (type == "text") out = out lead " " text(end, 1) "\n"
    else if (type == "file") out = out text(end, 0) "\n"
    else if (type == "number") out = out lead " " sprintf("%.0f", value) "\n"
    else if (type == "switch") out = out lead " " (value ? "true" : "false") "\n"
    else { out = out lead "\n"; message(type, end, indent "  ") }
  }
  function message(kind, limit, indent,   tag, id, last, end, value, type, key) {
    while (at < limit && !is_torn) {
      tag = number(); id = int(tag / 8)
      if (tag % 8 == 0) { value = number(); end = at }
      else if (tag % 8 == 2) end = field_end(limit)
      else is_torn = 1
      if (!id) is_torn = 1
      if (!is_torn && (kind, id) in types) {
        type = types[kind, id]; key = names[kind, id]
        if (type ~ /^[*%]/ && id != last && key != "") out = out indent key ":\n"
        if (type ~ /^%/) {
          at++; key = text(field_end(end), 1); at++
          put(indent "  " key ":", substr(type, 2), field_end(end), 0, indent "  ")
        }
        else if (type ~ /^\*/) put(indent "-", substr(type, 2), end, value, indent)
        else if (key == "") message(type, end, indent)
        else put(indent key ":", type, end, value, indent)
      }
      at = end; last = id
    }
    if (at != limit) is_torn = 1
  }
  { for (i = 1; i <= NF; i++) byte[size++] = $i }
  END {
    for (n = split(ENVIRON["KR_POD_FIELDS"], row, "\n"); n; n--) {
      for (i = split(row[n], word, " "); i > 1; i--) {
        split(word[i], part, ":"); names[word[1], part[1]] = part[2]; types[word[1], part[1]] = part[3]
      }
    }
    for (at = 0; at < 400 && byte[at] " " byte[at + 1] " " byte[at + 2] " " byte[at + 3] != "107 56 115 0"; at++);
    if (at == 400) exit # not "k8s", NUL: it is encrypted, or no object
    at += 5; end = field_end(size)
    for (at = end - length(kind); at < end; ) found = found sprintf("%c", byte[at++] + 0)
    at++
    if (found == kind) message(kind, field_end(size), "")
    if (!is_torn) printf "%s", out
  }'

# kr_object KIND NAME <BYTES: decode the object, and report it without secrets as the text "KIND NAME".
kr_object() {
  local mode
  export KR_POD_FIELDS
  case $1 in Pod) mode=component ;; *) mode='config-lines' ;; esac
  head -c 65536 | od -An -v -tu1 | awk -v kind="$1" "$KR_PROTOBUF" |
    awk -v edge="$KR_EDGE" -v path="$1 $2" -v mode="$mode" "$KR_GUARD"
}

# kr_stored_marks FILE: print the offsets of the keys of pods and of the kubelet's ConfigMap, of the hashes of static
# pods, and of ready conditions. The grep of Busybox prints no offsets, so it finds nothing.
kr_stored_marks() {
  echo "0:file $1"
  tr '\000' '\n' <"$1" | kr_limit 6 grep -aboE --line-buffered -e '/pods/[a-z0-9-]+/[a-z0-9.-]+' \
    -e '/configmaps/kube-system/kubelet-config(-1\.[0-9]+)?' -e 'config\.hash..[0-9a-f]{32}' \
    -e 'ContainersReady..True'
  [ "$?" -le 1 ] || echo 0:cut
}

# kr_stored_choice DATABASE <MARKS: print KIND OFFSET FILE for each version of the ConfigMap in that database, unless
# the search was cut short, and for the last three ready versions of each of this node's pods. The write-ahead log is
# in the order of time, and newer than the database. It also has the writes that etcd has rejected.
kr_stored_choice() {
  awk -v node="$KR_SET_NODE" -v database="$1" '
    { at = $0; sub(/:.*/, "", at); sub(/^[0-9]*:/, "") }
    sub(/^file /, "") { file = $0; pod = ""; rank = file ~ /\.wal$/ ? ++logs : 0; next }
    /^\/configmaps/ { if (file == database) maps[++count] = at " " file; next }
    $0 == "cut" { if (file == database) count = 0; next }
    sub(/^\/pods\//, "") { pod = $0; key_at = at; hash = ""; next }
    /^config/ { if (at - key_at < 4096) hash = $0; next }
    hash != "" && at - key_at < 65536 {
      name = substr(pod, 1, length(pod) - length(node) - 1)
      if (pod != name "-" node || name !~ /^kube-system\/(etcd|kube-(apiserver|controller-manager|scheduler))$/) next
      if (!(hash in pod_of) || rank) { pod_of[hash] = pod; place[hash] = key_at " " file; order[hash] = rank ? NR : 0 }
    }
    END {
      for (hash in pod_of) {
        newer = 0
        for (other in pod_of) if (pod_of[other] == pod_of[hash] && order[other] > order[hash]) newer++
        if (newer < 3) print "Pod " place[hash]
      }
      for (i = 1; i <= count; i++) print "ConfigMap " maps[i]
    }'
}

# kr_stored_revision OFFSET FILE: print the revision at which etcd wrote the ConfigMap whose key ends after that offset
# of the database. The key is followed by the revisions of its creation (tag 16) and of this version (tag 24).
kr_stored_revision() {
  tail -c "+$(($1 + 1))" "$2" | head -c 80 | od -An -v -tu1 | awk '
    function number(   value, unit) {
      for (unit = 1; byte[at] >= 128; unit *= 128) value += (byte[at++] - 128) * unit
      return value + byte[at++] * unit
    }
    { for (i = 1; i <= NF; i++) byte[size++] = $i + 0 }
    END {
      for (at = 0; byte[at] > 32; at++) key = key sprintf("%c", byte[at])
      if (key !~ /-config(-1\.[0-9]+)?$/ || byte[at++] != 16) exit
      number()
      if (byte[at++] == 24 && (revision = number()) < 2 ^ 53) printf "%.0f", revision
    }'
}

# kr_stored_newest <CHOICE: drop the versions of the ConfigMap that are not the newest. That one may be there several
# times, because free pages keep their content. If it is encrypted, no earlier one takes its place.
kr_stored_newest() {
  local kind offset file revision newest kept
  newest=1 kept=''
  while read -r kind offset file; do
    if [ "$kind" != ConfigMap ]; then echo "$kind $offset $file"; continue; fi
    revision=$(kr_stored_revision "$offset" "$file" </dev/null)
    [ "${revision:-0}" -ge "$newest" ] || continue
    [ "$revision" -eq "$newest" ] || kept=''
    newest=$revision kept="$kept$kind $offset $file$NL"
  done
  printf %s "$kept"
}

# kr_stored_files DATA: print the marks of etcd's files. Search the default directory, too: --data-dir may be the bad
# edit.
kr_stored_files() {
  local other directory file
  other=$1
  [ "$other" != /var/lib/etcd ] || other=''
  for directory in /var/lib/etcd ${other:+"$other"}; do
    for file in "$directory"/member/wal/*.wal "$directory"/member/snap/db; do
      [ ! -f "$file" ] || { kr_stored_marks "$file"; kr_progress; }
    done
  done
}

kr_stored_in_etcd() {
  local data kind offset file
  kr_pick "$ETCD_TEXT" data-dir /var/lib/etcd
  data=$KR_PICK
  [ ! -f "${ETCD_MANIFEST:-}" ] || data=$(kr_etcd_places "$data" '')
  kr_stored_files "$data" | kr_stored_choice "$data/member/snap/db" | kr_stored_newest |
    while read -r kind offset file; do
      tail -c "+$((offset + 1))" "$file" | kr_object "$kind" "etcd $offset $file"
    done
}

# kr_stored_in_api KIND PATH: fetch an object of kube-system from the API server, and report the object.
kr_stored_in_api() {
  kr_as "$KR_ADMIN_CONF" "$KR_ARG_CA" 2 "$KR_URL/api/v1/namespaces/kube-system/$2" \
    -H 'Accept: application/vnd.kubernetes.protobuf' | kr_object "$1" "api $2"
}

kr_section_stored() {
  local component
  kr_have od || return 0
  kr_stored_in_etcd
  kr_own_api
  [ -n "$APISERVER_TEXT" ] && kr_have curl && kr_own_listens || return 0
  kr_user "$KR_ADMIN_CONF"
  kr_stored_in_api ConfigMap configmaps/kubelet-config
  [ -z "${KR_SET_MINOR:-}" ] || kr_stored_in_api ConfigMap "configmaps/kubelet-config-1.$KR_SET_MINOR"
  for component in etcd kube-apiserver kube-controller-manager kube-scheduler; do
    kr_stored_in_api Pod "pods/$component-$KR_SET_NODE"
  done
}
