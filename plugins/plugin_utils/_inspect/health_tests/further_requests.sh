# shellcheck shell=sh
# Follows pod_requests.sh, and asks what a pod's small requests leave open. Nothing is changed.
# KR_ARG_SIZED     lines of NUMBER PORT: if that request was answered, send large packets to this closed UDP port.
#                  Prints: sized NUMBER PID MTU SENT PASSES
# KR_ARG_PORTS     lines of ADDRESS PORT, to which the node connects; with KR_ARG_PATIENT several times.
#                  Prints: port ADDRESS PORT OUTCOME
# KR_ARG_DNS_PODS  the UIDs of CoreDNS's pods, whose forwarders are asked.
#                  Prints: forwarder UID ZONE ADDRESS WHOSE OUTCOME-FOR-THE-NODE OUTCOME-FOR-THE-POD
# Needs: pod_requests.sh
# Optional: dns_pods patient ports sized

# bash -c "$KR_SIZES" bash ADDRESS PORT SECONDS: print the pod's MTU, the size that its kernel sends unfragmented, and
# the largest size that arrives, or 0. A closed port answers a datagram with a small ICMP error, so only one way is
# tested. After a burst, the peer sends only one such error a second. So each round begins with its largest datagram,
# and lasts a second. If a router names a lower MTU, the kernel learns that, as it does for TCP.
# shellcheck disable=SC2016 # of bash
KR_SIZES='
  case $1 in *:*) headers=48 ;; *) headers=28 ;; esac
  address=$1 port=$2 seconds=$3
  limits() {
    route=$(ip -o route get "$address") && [[ $route =~ dev\ ([^ ]+) ]] || exit
    [[ $(ip -o link show dev "${BASH_REMATCH[1]}") =~ mtu\ ([0-9]+) ]] || exit
    mtu=${BASH_REMATCH[1]} full=${BASH_REMATCH[1]}
    [[ $route =~ mtu\ (lock\ )?([0-9]+) ]] && full=${BASH_REMATCH[2]}
    [[ $route = *expires* ]] || mtu=$full
  }
  send() {
    exec {socket}<>"/dev/udp/$address/$port" || exit
    sockets[$1]=$socket
    dd if=/dev/zero bs=$(($1 - headers)) count=1 2>/dev/null >&"$socket"
  }
  arrived() { [[ $(read -r -t "$2" -n 1 -u "${sockets[$1]}" 2>&1) = *refused* ]]; }
  sent=0 passes=0
  for _ in 1 2 3 4 5 6; do
    limits
    if ((full != sent)); then
      sent=$full lost=$full passes=0
      send "$sent"
      if arrived "$sent" "$seconds"; then passes=$sent; break; fi
      continue
    fi
    least=$((passes ? passes : 100)) sizes=$sent
    step=$(((lost - least + 39) / 40))
    for ((size = lost - step; size > least; size -= step)); do sizes="$sizes $size"; done
    for size in $sizes $least; do send "$size"; done
    sleep "$seconds.1"
    for size in $sizes $least 0; do
      if ((!size)) || arrived "$size" 0.01; then break; fi
      ((size >= lost)) || lost=$size
    done
    passes=$size
    ((passes && passes + 1 < lost)) || break
  done
  ((!passes || passes + 1 >= lost || passes == sent)) && echo "$mtu $sent $passes"'

kr_sizes() {
  local number port asked destination outcome measured
  kr_have ip || return 0
  while read -r number port; do
    case $NL$KR_ANSWERS in *"${NL}asked $number "*) ;; *) continue ;; esac
    printf '%s\n' "$KR_ANSWERS" | while read -r _ asked KR_POD_PID destination _ _ outcome; do
      [ "$asked $outcome" = "$number answered" ] || continue
      measured=$(kr_in_pod "$KR_SIZES" "$destination" "$port" "$KR_FACTOR" 2>/dev/null)
      echo "sized $number $KR_POD_PID $measured"
      break
    done &
  done
  wait
}

# kr_node_port ADDRESS PORT: connect from the node. A reset comes from the node or from the application, but rarely from
# a firewall.
kr_node_port() {
  kr_once node_port "$1" "$2"
  case $KR_RAW_ANSWER in *refused*quiet) KR_OUTCOME=reset ;; esac
  echo "port $1 $2 ${KR_OUTCOME%% *}"
}

kr_node_ports() {
  local address port
  KR_POD_PID=$$ KR_TURN=${KR_ARG_PATIENT:+3}
  : "${KR_TURN:=1}"
  while read -r address port; do
    for _ in 1 ${KR_ARG_PATIENT:+2 3 4}; do kr_node_port "$address" "$port" & done
  done
  wait
}

# kr_forwarders_in COREFILE POD'S-RESOLV.CONF NODE'S-RESOLV.CONF…: print ZONE ADDRESS PORT TEST WHOSE for each
# forwarder. WHOSE is "node" if the node uses that server, too. A pod writes these files, so only names and addresses
# are taken from them.
kr_forwarders_in() {
  # shellcheck disable=SC2016 # fields of awk
  kr_limit 2 awk '
    function servers(file, list,   line, word, n) {
      while (n++ < 50 && (getline line <file) > 0)
        if (split(line, word, " ") > 1 && word[1] == "nameserver") list = list " " word[2]
      close(file)
      return list " "
    }
    function add(zone, to,   port, how) {
      port = 53; how = "dns"
      if (sub(/^tls:\/\//, "", to)) { port = 853; how = "tcp" }
      sub(/^dns:\/\//, "", to)
      if (to ~ /^(\[.*\]|[0-9.]+):[0-9]+$/) { port = to; sub(/.*:/, "", port); sub(/:[0-9]+$/, "", to) }
      gsub(/[][]/, "", to)
      if (zone ~ /^[A-Za-z0-9_.-]+$/ && to ~ /^([0-9.]+|[0-9a-f]*:[0-9a-f:.]+)$/ && count < 12) {
        line[++count] = zone " " to " " port; kind[count] = how
        whose[count] = index(of_node, " " to " ") ? "node" : "other"
      }
    }
    BEGIN {
      of_pod = servers(ARGV[2])
      for (i = 3; i < ARGC; i++) of_node = of_node servers(ARGV[i])
      ARGC = 2
    }
    NR > 2000 { exit }
    { sub(/#.*/, "") }
    !depth && NF && $1 != "{" { block = $1; sub(/^[a-z]+:\/\//, "", block); sub(/[:,{].*/, "", block) }
    depth && $1 == "forward" {
      first = count + 1
      for (i = 3; i <= NF; i++)
        for (n = split($i == "/etc/resolv.conf" ? of_pod : $i, list, " "); n; n--) add($2 == "." ? block : $2, list[n])
    }
    $1 == "force_tcp" { for (i = first; i <= count; i++) kind[i] = "tcp" }
    { depth += gsub(/[{]/, "") - gsub(/[}]/, "") }
    END { for (i = 1; i <= count; i++) print line[i], kind[i], whose[i] }' "$@"
}

# kr_forwarder PID SECONDS HOW ADDRESS ZONE PORT: ask the forwarder for its zone from the network of that process. Set
# KR_OUTCOME to a word.
kr_forwarder() {
  local how address zone port
  KR_POD_PID=$1 KR_TURN=$2 how=$3 address=$4 zone=$5 port=$6
  case $how in dns) kr_once dns "$address" "${zone%.}" - "$port" ;; *) kr_once tcp "$address" "$port" ;; esac
  case $KR_OUTCOME in error*) KR_OUTCOME=${KR_OUTCOME#* } ;; *) KR_OUTCOME=${KR_OUTCOME%% *} ;; esac
}

# kr_forwarders UID: ask each forwarder from the node, and then from the pod. The pod does not ask a server of the node
# that is silent for the node itself.
kr_forwarders() {
  local process pid corefile zone address port how whose for_node
  pid='' corefile=''
  kr_pod_process "$1" || return 0
  for process in $KR_POD_CGROUPS; do # the sandbox has no Corefile
    pid=$KR_POD_PID corefile=${process%/cgroup}/root/etc/coredns/Corefile
    [ ! -f "$corefile" ] || break
  done
  [ -f "$corefile" ] || return 0
  kr_forwarders_in "$corefile" "$KR_RESOLVER" /etc/resolv.conf /run/systemd/resolve/resolv.conf | {
    while read -r zone address port how whose; do
      {
        kr_forwarder $$ 1 "$how" "$address" "$zone" "$port"
        for_node=$KR_OUTCOME
        case $whose:$KR_OUTCOME in
          node:timeout | node:refused | node:unreachable) ;;
          *)
            kr_forwarder "$pid" 1 "$how" "$address" "$zone" "$port"
            [ "$KR_OUTCOME" != timeout ] || kr_forwarder "$pid" 3 "$how" "$address" "$zone" "$port" ;;
        esac
        echo "forwarder $1 $zone $address $whose $for_node $KR_OUTCOME"
      } &
    done
    wait
  }
}

[ -z "${KR_ARG_SIZED:-}" ] || printf '%s\n' "$KR_ARG_SIZED" | kr_sizes &
kr_measuring=$!
# These two follow each other, because the ICMP error of a forwarder would make a reset look like a rejection.
[ -z "${KR_ARG_PORTS:-}" ] || printf '%s\n' "$KR_ARG_PORTS" | kr_node_ports
(for kr_uid in ${KR_ARG_DNS_PODS:-}; do kr_forwarders "$kr_uid" & done; wait)
wait "$kr_measuring"
