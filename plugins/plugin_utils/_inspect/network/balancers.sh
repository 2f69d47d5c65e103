# shellcheck shell=sh
# Part of section clients: find the load balancers that run on this node as a unit or static pod, and their files.

# kr_balancer_lines FILE: print the directives of haproxy and nginx that say where connections go. Each line keeps its
# number, and is blanked from its first unknown word on.
# guard:            kr_balancer_lines FILE
# leaves the node:  server m1 10.0.0.1:6443 check inter 2s
# stays:            stats auth admin:hunter2
# stays:            server m1 10.0.0.1:6443 cookie hunter2
# stays:            server 10.0.0.1:6443; # hunter2
# stays:            proxy_pass http://me:hunter2@10.0.0.1;
kr_balancer_lines() {
  awk '
    NR > 5000 { exit }
    {
      sub(/\r$/, ""); rest = $0; out = ""; due = 0
      while (match(rest, /[^ \t]+/)) {
        gap = substr(rest, 1, RSTART - 1); word = substr(rest, RSTART, RLENGTH); rest = substr(rest, RSTART + RLENGTH)
        if (due && word ~ /^[][A-Za-z0-9_.:*,-]+[;{]?$/) due = word ~ /[;{]$/ ? 0 : due - 1
        else if (word == "server") due = 2
        else if (word ~ /^(frontend|(default_|use_)?backend|listen|bind|upstream|proxy_pass)$/) due = 1
        else if (word ~ /^(global|defaults|peers|stream|http|(server)?[{]|[}]|least_conn;)$/) due = 0
        else if (out != "" && word ~ /^(check(-ssl)?|inter|fall|rise|weight|backup|disabled|down);?$/) due = 0
        else if (out == "" || word !~ /^((max_fails|fail_timeout|weight)=)?[0-9]+m?s?;?$/) {
          out = out == "" ? "#" : out gap "blanked"; rest = ""
          break
        }
        out = out gap word
      }
      print out rest
    }' "$1"
}

# kr_balancer_file PATH: report a file that the balancer sees below KR_ROOT, by its path on the node if it has one.
kr_balancer_file() {
  [ -f "$1" ] || return 0
  kr_found_at=$1
  for kr_d in "${1#"$KR_ROOT"}" $KR_MOUNTED; do
    # shellcheck disable=SC3013 # every shell of a node has -ef
    for kr_f in "$kr_d" "${kr_d%/}/${1##*/}"; do ! [ "$kr_f" -ef "$1" ] || kr_found_at=$kr_f; done
  done
  kr_excerpted "$kr_found_at" kr_balancer_lines
}

# kr_balancer PROGRAM PID: report the files in the command line of the process, and those that they include.
kr_balancer() {
  KR_ROOT=/proc/$2/root
  kr_confs=$(tr '\000' ' ' <"/proc/$2/cmdline" | tr ' ' '\n' | sed -n '/^-[fc]$/{n;p;}')
  for kr_conf in ${kr_confs:-/etc/$1/$1.conf}; do
    for kr_part in "$KR_ROOT$kr_conf" "$KR_ROOT$kr_conf"/*.cfg; do kr_balancer_file "$kr_part"; done
    kr_includes=$(sed -n 's/^[[:space:]]*include[[:space:]]*\([^;]*\);.*/\1/p' "$KR_ROOT$kr_conf" |
      sed "s|^[^/]|${kr_conf%/*}/&|; s|^|$KR_ROOT|")
    for kr_part in $kr_includes; do kr_balancer_file "$kr_part"; done
  done
}

# kr_balancers: report each balancer as "PROGRAM HOME STARTED". HOME is its unit, "pod" and the UID, or "-".
kr_balancers() {
  KR_MOUNTED=$(sed -n "s/.*path\"\{0,1\}: *[\"']\{0,1\}\(\/[^\"' ,}]*\).*/\1/p" "$KR_MANIFESTS"/*)
  for kr_kind in haproxy nginx kube-lb; do
    kr_all=$(KR_PROCESSES='' kr_own_pids "$kr_kind") kr_homes=' '
    for kr_of in $kr_all; do
      ! grep -qsaE '^[a-z-]*: (worker|cache)' "/proc/$kr_of/cmdline" || continue
      kr_home=$(sed -n 's/.*\(pod[0-9a-f]\{32\}\).*/\1/p; s|.*/\([^/]*\.service\)$|\1|p' "/proc/$kr_of/cgroup")
      kr_home=${kr_home%%"$NL"*} kr_home=${kr_home:--}
      case $kr_homes in *" $kr_home "*) continue ;; esac
      kr_homes="$kr_homes$kr_home " KR_COMPONENT=$kr_kind@$kr_home
      kr_newest "$kr_all"
      kr_val balancer "$kr_kind $kr_home ${KR_SINCE:-0}"
      kr_balancer "$kr_kind" "$kr_of"
    done
  done
}
