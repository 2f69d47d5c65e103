# shellcheck shell=sh
# Part of section kubelet: whether the pods of this node start. Each node asks for its own, as its kubelet does, so the
# cost does not grow with the cluster. The log of the kubelet is only read if a pod may be waiting.

# kr_pods_network: report the CNI file KR_CNI_FILE if no running pod got its network from it: the pods then prove
# nothing about that file. The runtime keeps a result for each running pod.
kr_pods_network() {
  local file
  [ -n "${KR_CNI_FILE:-}" ] && [ -d /var/lib/cni/results ] || return 0
  for file in /var/lib/cni/results/*-eth0; do
    # shellcheck disable=SC3013 # every shell of a node has -nt
    [ ! -e "$file" ] || [ "$KR_CNI_FILE" -nt "$file" ] || return 0
  done
  # shellcheck disable=SC3013 # every shell of a node has -nt
  if [ -e "$file" ] || [ "$KR_CNI_FILE" -nt /var/lib/cni/results ]; then kr_val unused_network "$KR_CNI_FILE"; fi
}

# kr_pods_kept: report the pods of the API that the kubelet has. Either directory alone may outlast its pod.
kr_pods_kept() {
  local directory
  for directory in /var/log/pods/*_*-*-*-*-*; do
    [ ! -d "$KUBELET_ROOT/pods/${directory##*_}" ] || kr_val kept_pod "${directory##*/}"
  done
}

# kr_pods: report the pods of this node. Sets KR_NODE_AND_PODS to what the API server says about them and the Node.
kr_pods() {
  local uptime now
  uptime=''
  kr_since kubelet || return 0
  read -r uptime _ </proc/uptime
  now=$((KR_BOOT + ${uptime%.*}))
  kr_val pods_at "$now"
  kr_pods_network
  KR_NODE_AND_PODS=$(kr_pods_bound)
  kr_pods_kept
  kr_text bound "$KR_NODE_AND_PODS"
  if kr_pods_kept_off; then kr_out tenants kr_pods_tenants; fi
  case $KR_NODE_AND_PODS in *"${NL}condition DiskPressure "*) kr_out overgrown kr_pods_overgrown ;; esac
  case ${KR_RUNTIME:-}:$KR_NODE_AND_PODS in
    docker:*) ;; # a pod stays ready in the API while Docker cannot tell the status of its containers
    *"${NL}pod "*) ;;
    *"@code=200$NL"*@code=200) return 0 ;;
  esac
  kr_out start_errors kr_pods_log "$now"
}

# kr_pods_aim: aim at the kubelet's API server, and set KR_PICK to the name of this node. Fail if the kubelet has no
# connection: a request would run into its time limit.
kr_pods_aim() {
  local host_name
  host_name=''
  KR_URL=${KR_KUBELET_LOGIN#*'"server": "'} KR_URL=${KR_URL%%'"'*} KR_URL=${KR_URL%/}
  case $KR_URL:${KR_CONNECTED:-} in https://*:yes | 'https://['*) ;; *) return 1 ;; esac
  kr_have curl || return 1
  read -r host_name </proc/sys/kernel/hostname
  kr_pick "$KUBELET_TEXT" hostname-override "$host_name"
  case $KR_PICK in *[A-Z]*) KR_PICK=$(printf %s "$KR_PICK" | tr '[:upper:]' '[:lower:]') ;; esac
  case $KR_PICK in '' | *[!a-z0-9.-]*) return 1 ;; esac
  KR_ARG_CA=$KR_KUBELET_CA
}

# kr_pods_bound: print this node's Node object and pods from the API server's cache, with the kubelet's credential.
kr_pods_bound() {
  kr_pods_aim || return 0
  kr_lists_within 3 kr_list "$KUBELET_KUBECONFIG" 4 "/api/v1/nodes/$KR_PICK?includeObject=Object&resourceVersion=0" \
    "/api/v1/pods?includeObject=Metadata&resourceVersion=0&fieldSelector=spec.nodeName%3D$KR_PICK" |
    kr_rows state waiting
}

# kr_pods_kept_off: succeed if the Node in KR_NODE_AND_PODS has a taint, other than for a control plane, a cordon or
# readiness.
kr_pods_kept_off() {
  local taints taint_key
  taints=${KR_NODE_AND_PODS%%"$NL@code="*} taint_key='"key":"'
  while [ "$taints" != "${taints#*"$taint_key"}" ]; do
    taints=${taints#*"$taint_key"}
    case ${taints%%'"'*} in */control-plane | */master | */unschedulable | */not-ready | */unreachable) ;;
      *) return 0 ;;
    esac
  done
  return 1
}

# kr_pods_tenants: print which taints the applications of this node tolerate, and why pods were evicted.
kr_pods_tenants() (
  kr_pods_aim || return 0
  kr_lists_within 2 kr_list "$KUBELET_KUBECONFIG" 3 \
    "/api/v1/pods?includeObject=Object&resourceVersion=0&fieldSelector=spec.nodeName%3D$KR_PICK" | kr_rows tenant
)

# kr_audit_log: set KR_ARG_AUDIT, for kr_freeable, to the path of kube-apiserver's audit log on this node, or to "-".
kr_audit_log() {
  kr_pick "$APISERVER_TEXT" audit-log-path
  case $KR_PICK in
    - | /dev/std* | /dev/fd/* | /proc/*) KR_ARG_AUDIT=- ;;
    *)
      KR_ARG_AUDIT=$KR_PICK
      [ -z "$KR_PICK" ] || [ ! -f "$APISERVER_MANIFEST" ] || KR_ARG_AUDIT=$(kr_mounted "$APISERVER_MANIFEST" "$KR_PICK")
      ;;
  esac
}

# kr_pods_overgrown: print the largest logs that are still written, on the kubelet's file system (kr_freeable_largest).
# Under pressure the kubelet deletes images, so the disk may not look full while the cause is still there.
kr_pods_overgrown() {
  local mount
  kr_pick "$KUBELET_TEXT" root-dir /var/lib/kubelet
  # The kubelet may bind its directory onto itself, so devices are compared, and not mount points.
  mount=$(kr_limit 2 df -P "$KR_PICK" /var/log | awk 'NR == 3 && $1 == device { print $6 } { device = $1 }')
  kr_audit_log
  kr_freeable "$mount" 3 | awk -F '\t' '$1 ~ /container|system|security/' | kr_freeable_largest "$mount"
}

# kr_pods_log NOW: print the recent start errors of the running kubelet only: a repair of the cause restarts it.
kr_pods_log() {
  kr_is_new 600 || KR_SINCE=$(($1 - 600))
  kr_log_end 4 kubelet.service 6000 "$KR_SINCE" | kr_start_errors | kr_still_unreadable
}

# kr_still_unreadable <ERRORS: drop the errors about lost Docker layers if no container lacks its layer any more.
kr_still_unreadable() {
  local errors of_layer exited
  errors=$(cat) of_layer='[0-9] Error response from daemon: [a-z]* [^ ]*/overlay2/'
  if printf '%s\n' "$errors" | grep -q "$of_layer" &&
    exited=$(kr_limit 4 docker ps -aq -f status=exited -f status=created </dev/null); then
    # shellcheck disable=SC2086 # IDs without blanks
    [ -n "$exited" ] && ! kr_limit 4 docker inspect -f . $exited </dev/null >/dev/null 2>&1 ||
      errors=$(printf '%s\n' "$errors" | grep -v "$of_layer")
  fi
  [ -z "$errors" ] || printf '%s\n' "$errors"
}

# kr_start_errors <LOG: print the step at which each pod last failed: POD STEP COUNT FIRST LAST MESSAGE. POD is
# NAMESPACE/NAME, or the UID for a volume. Drop messages that may quote a command, a variable or mount options.
# guard:            sed 's/^/T w1 kubelet[1]: E1218 1 x.go:1] /' FILE | kr_start_errors
# leaves the node:  "Error syncing pod, skipping" pod="a/b" err="x with CreatePodSandboxError: \"no runc here
# leaves the node:  Error syncing pod 1 ("b_a(1)"), skipping: x with CreateContainerError: "failed to stat parent
# leaves the node:  Operation for "{volumeName:kubernetes.io/projected/1 podName:1 }" failed. Error: no space left
# stays:            "Error syncing pod" err="x with RunContainerError: \"container process: exec: hunter2\"" pod="a/b"
# stays:            "Error syncing pod" err="x with CreateContainerError: \"executable file `hunter2`\"" pod="a/b"
# stays:            "Error syncing pod" err="x with RunContainerError: \"environment variable A=hunter2\"" pod="a/b"
# stays:            "Error syncing pod" err="x with PostStartHookError: \"command 'a hunter2'\"" pod="a/b"
# stays:            "Error syncing pod" err="[x with ErrImagePull: \"y\", failed to \" with Hook: hunter2]" pod="a/b"
# stays:            "Error syncing pod" err="x with ErrImagePull: \"Get https://r/b?sig=hunter2\"" pod="a/b"
# stays:            "Error syncing pod" err="x with CreatePodSandboxError: \"https://me:hunter2@r\"" pod="a/b"
# stays:            "Error syncing pod" err="x with CreatePodSandboxError: \"{\\\"Token\\\":\\\"hunter2\\\"}" pod="a/b"
# stays:            Operation for "{volumeName:kubernetes.io/csi/1 podName:1 }" failed. Error: mount -o hunter2
# stays:            "Probe failed" output="Error syncing pod hunter2" pod="a/b"
kr_start_errors() {
  awk "$KR_RULES"'
    function cut(text, from) { return match(tolower(text), from) ? substr(text, 1, RSTART - 1) : text }
    function note(pod, step, text) {
      if (pod == "") return
      gsub(/\\n/, "\n", text); gsub(/\\t/, " ", text); gsub(/\\/, "", text)
      sub(/^[^\n]*rpc error: code = [A-Za-z]+ desc = /, "", text); gsub(/[ \t]*\n[ \t\n]*/, "   ", text)
      if (!(text in safe)) safe[text] = safe_line(cut(text, "stdindata")) # the kubelet repeats its errors
      text = safe[text]; sub(/ +$/, "", text)
      # Any line of an error may name its cause.
      if (gsub(/   +/, " | ", text)) text = substr(text, 1, 3000)
      else if (length(text) > 700) text = substr(text, 1, 250) " ... " substr(text, length(text) - 440)
      if (!(pod in steps) || steps[pod] != step) { count[pod] = 0; first[pod] = $1 }
      # A mere back-off does not say why the pull has failed; the attempt before it does.
      else if (text ~ /^Back-off pulling image "[^"]*"$/ && said[pod] !~ /^Back-off pulling image "[^"]*"$/)
        text = said[pod] ~ /image "/ ? said[pod] : substr(text, 10) ": " said[pod]
      # The errors of Docker do not name the image; the back-offs between them do.
      else if (step == "image" && text !~ /image "/ && match(said[pod], /image "[^"]+"/))
        text = "pulling " substr(said[pod], RSTART, RLENGTH) ": " text
      steps[pod] = step; count[pod]++; last[pod] = $1; said[pod] = text
    }
    function volume(text,   pod, driver) {
      if (!match(text, /podName:[0-9a-f-]*/)) return
      pod = substr(text, RSTART + 8, RLENGTH - 8)
      if (text ~ /volumeName:kubernetes.io\/(projected|secret|configmap|downward-api|empty-dir)\//) {
        text = substr(text, index(text, "Error: ") + 7); sub(/ [(]UniqueName: .*[(]UID: [^)]*[)] /, "", text)
        note(pod, "volume", text)
      } else if (match(text, /you might need a \/sbin\/mount|executable file not found in [$]PATH/))
        note(pod, "volume", "mount failed: " substr(text, RSTART, RLENGTH))
      else if (match(text, /driver name [A-Za-z0-9_.-]+ not found in the list of registered CSI drivers/)) {
        driver = substr(text, RSTART, RLENGTH)
        # The mount of a device names its pod only in the error.
        if (pod == "" && match(text, /[(]UID: \\?"[0-9a-f-]+/)) {
          pod = substr(text, RSTART, RLENGTH); sub(/.*"/, "", pod)
        }
        note(pod, "volume", driver)
      }
    }
    function sync(text,   pod, part, why) {
      if (match(text, / pod="[a-z0-9.-]+\/[a-z0-9.-]+"/)) {
        pod = substr(text, RSTART + 6, RLENGTH - 7); text = substr(text, index(text, "err=") + 5)
        sub(/" pod="[a-z0-9.-]+\/[a-z0-9.-]+".*/, "", text)
      } else if (match(text, /^Error syncing pod [0-9a-f-]+ [(]"[^ ]+"[)], skipping: /)) { # before 1.21
        split(text, part, /["_(]/); pod = part[4] "/" part[3]; text = substr(text, RLENGTH + 1)
      } else return
      if (!match(text, / with [A-Za-z]+: /)) {
        if (text !~ /volumes=/) note(pod, "sandbox", text)
        return
      }
      why = substr(text, RSTART + 6, RLENGTH - 8); text = substr(text, RSTART + RLENGTH)
      sub(/^\\?"/, "", text); sub(/\\?"\]?$/, "", text); sub(/\\?", failed to \\?".* with [A-Za-z]+: .*/, "", text)
      if (why ~ /PodSandboxError$/) note(pod, "sandbox", text)
      else if (why ~ /Image/) note(pod, "image", text)
      # Between its attempts, the kubelet names the back-off of the container that exited last.
      else if (why == "CrashLoopBackOff" && pod in steps && steps[pod] ~ /container|image/) return
      else if (why !~ /^(Create|Run)ContainerError$/) note(pod, "own", "")
      else if (text ~ /container process.*exec|executable file `|nvironment variable|hook/) note(pod, "own", "")
      else note(pod, "container", text)
    }
    # klog writes an error of several lines between "err=<" and ">".
    begun != "" && match($0, /^[^ ]+ [^ ]+ [^ ]+: [ \t]+/) {
      message = substr($0, RLENGTH + 1)
      if (message !~ /^> pod=/) { begun = begun message "\n"; next }
      sync(begun "\"" substr(message, 2))
    }
    { begun = "" }
    match($0, /^[^ ]+ [^ ]+ [^ ]+: E[0-9][0-9][0-9][0-9] [^]]*\] /) {
      message = substr($0, RLENGTH + 1)
      if (message == "\"Error syncing pod, skipping\" err=<") { begun = "err=\""; next }
      if (message ~ /^"?Error syncing pod/) sync(message)
      else if (message ~ /^Operation for /) volume(message)
    }
    END {
      for (pod in steps)
        if (steps[pod] != "own" && n++ < 300) print pod, steps[pod], count[pod], first[pod], last[pod], said[pod]
    }'
}
