# shellcheck shell=sh
# Section etcd: the members' data. Except in kr_etcd_own_hash, only the leader asks, once for the whole cluster.
# For a hash, a member reads all of its data. The controller sets the limits KR_ETCD_… for that (etcd_content.py).

# kr_etcd_leads: test whether this member is the leader by its own answer.
kr_etcd_leads() {
  kr_l=${KR_ETCD_SAID#*'"leader":"'}
  case $KR_ETCD_SAID in *"\"member_id\":\"${kr_l%%\"*}\""*'"leader":"'*) ;; *) return 1 ;; esac
}

# kr_etcd_curl SECONDS BODY [OPTION…] URL: send a request with the member's certificate; print answer and HTTP code.
kr_etcd_curl() {
  kr_within=$1
  shift
  kr_etcd_request "$kr_within" -w '\n@http=%{http_code}\n' -d "$@" 2>&1
}

# kr_etcd_size: set kr_mib (MiB in use), kr_rev (the revision) and kr_allowed (seconds that a hash may take).
kr_etcd_size() {
  case $KR_ETCD_SAID in
    *'"dbSizeInUse":"'*) kr_l=${KR_ETCD_SAID#*'"dbSizeInUse":"'} ;;
    *) kr_l=${KR_ETCD_SAID#*'"dbSize":"'} ;;
  esac
  kr_rev=${KR_ETCD_SAID#*'"revision":"'}
  kr_l=${kr_l%%\"*} kr_rev=${kr_rev%%\"*}
  case $kr_l$kr_rev in '' | *[!0-9]*) return 1 ;; esac
  kr_mib=$((kr_l / 1048576))
  kr_allowed=$((5 + kr_mib / KR_ETCD_RATE))
}

# kr_etcd_hashes: report the data hashes of all voters at one revision, unless this run has compared them. KR_SET_HASHES
# has one word of IDs for each earlier comparison. With KR_SET_COMPARE, compare a large database even if no member was
# restarted.
kr_etcd_hashes() {
  kr_etcd_size || return 0
  kr_etcd_voters
  if kr_etcd_are_compared; then return 0; fi
  if [ "$kr_mib" -ge "$KR_ETCD_SMALL" ]; then
    kr_etcd_running || [ -n "${KR_SET_COMPARE:-}" ] || return 0
    if kr_etcd_are_compared; then return 0; fi
    kr_etcd_warm_up
  fi
  kr_val hashed "$kr_ids"
  if [ -z "$kr_shared" ]; then
    kr_etcd_compare clientURLs /v3/maintenance/hashkv
    case $kr_said in *@http=404*) ;; *) kr_text hashes "$kr_said"; return 0 ;; esac
    case $kr_said in *'Operation timed out'*) kr_text hashes "$kr_said"; return 0 ;; esac # not waited for again
  fi
  kr_etcd_as_peer kr_etcd_compare peerURLs /members/hashkv
  kr_text peer_hashes "$kr_said"
}

# kr_etcd_warm_up: gets the databases of kr_ids into the page cache. HashKV blocks all writes of a member; if it reads
# gigabytes from the disk, controllers lose their leases. Hash reads the same pages and blocks no write, but its result
# cannot be compared while the cluster is written to.
kr_etcd_warm_up() { kr_etcd_patiently kr_etcd_each "$kr_allowed" '{}' clientURLs /v3/maintenance/hash "$kr_ids"; }

# kr_etcd_entry ID clientURLs|peerURLs: set kr_entry to the member's list entry, and kr_url to its first such URL.
kr_etcd_entry() {
  kr_entry=${KR_ETCD_SAID#*"\"ID\":\"$1\""} kr_entry=${kr_entry%%\}*} kr_url=
  case $kr_entry in *"\"$2\":[\""*) kr_url=${kr_entry#*"\"$2\":[\""} kr_url=${kr_url%%\"*} ;; esac
}

# kr_etcd_voters: set kr_ids to the voters that have ever started; a learner sends no hash. Set kr_shared if two voters
# have the same client URL, that of a load balancer.
kr_etcd_voters() {
  kr_l=$KR_ETCD_SAID kr_ids='' kr_seen='' kr_shared=''
  while :; do
    case $kr_l in *'"ID":"'*) kr_l=${kr_l#*'"ID":"'} ;; *) return 0 ;; esac
    kr_etcd_entry "${kr_l%%\"*}" clientURLs
    case $kr_url:$kr_entry in :* | *'"isLearner":true'*) continue ;; esac
    case "$kr_seen " in *" $kr_url "*) kr_shared=yes ;; esac
    kr_ids="$kr_ids ${kr_l%%\"*}" kr_seen="$kr_seen $kr_url"
  done
}

# kr_etcd_are_compared: test whether kr_ids has fewer than two members, or this run has compared them all.
kr_etcd_are_compared() {
  case $kr_ids in ' '*' '*) ;; *) return 0 ;; esac
  for kr_w in ${KR_SET_HASHES:-}; do
    for kr_id in $kr_ids; do
      case ,$kr_w, in *",$kr_id,"*) ;; *) continue 2 ;; esac
    done
    return 0
  done
  return 1
}

# kr_etcd_running: drop silent members from kr_ids, because a hung one would use up the hash timeout. Succeed if a
# member was started lately, as after a power loss, or does not report its start time.
kr_etcd_running() {
  # shellcheck disable=SC2046 # a word for each member
  set -- $(kr_etcd_each 4 '' clientURLs /metrics "$kr_ids" -X GET |
    awk -v since="$(($(date +%s) - KR_ETCD_LATELY))" '
      $1 == "process_start_time_seconds" { is_old = $2 + 0 < since + 0 }
      /^@http=/ { print $0 == "@http=000" ? "silent" : is_old ? "old" : "new"; is_old = 0 }')
  kr_l=$kr_ids kr_ids='' kr_w=$*
  for kr_id in $kr_l; do
    [ "${1:-silent}" = silent ] || kr_ids="$kr_ids $kr_id"
    [ $# -eq 0 ] || shift
  done
  case $kr_w in *new*) ;; *) return 1 ;; esac
}

# kr_etcd_each SECONDS BODY URLS PATH IDS [OPTION…]: asks these members at the same time, and prints the answers in
# their order, each with a code.
kr_etcd_each() (
  kr_within=$1 kr_body=$2 kr_urls=$3 kr_at=$4 kr_id=${5# } kr_id=${kr_id%% *} kr_rest=${5#" $kr_id"}
  shift 5
  [ -n "$kr_id" ] || exit 0
  kr_etcd_each "$kr_within" "$kr_body" "$kr_urls" "$kr_at" "$kr_rest" "$@" | {
    kr_etcd_entry "$kr_id" "$kr_urls"
    kr_said=$(kr_etcd_curl "$kr_within" "$kr_body" --connect-timeout "$KR_FACTOR" "$@" "$kr_url$kr_at" </dev/null)
    case $kr_said in *@http=*) ;; *) kr_said=$kr_said$NL@http=000 ;; esac
    printf '%s\n' "$kr_said"
    while IFS= read -r kr_l; do printf '%s\n' "$kr_l"; done
  }
)

# kr_etcd_patiently COMMAND…: set kr_said to the command's output, and report progress for kr_allowed seconds: a member
# is silent until it has read all its data. The command needs its own time limit.
kr_etcd_patiently() {
  kr_progress
  if [ "$kr_allowed" -le 5 ]; then kr_said=$("$@"); return; fi
  (
    kr_n=$((kr_allowed * KR_FACTOR / 2))
    while [ "$kr_n" -gt 0 ] && sleep 2; do kr_progress; kr_n=$((kr_n - 1)); done
  ) >/dev/null &
  kr_beat=$!
  kr_said=$("$@")
  kill "$kr_beat" 2>/dev/null
}

# kr_etcd_as_peer COMMAND…: run a command that sets kr_said, with curl's options for a peer URL (where etcd 3.4 serves
# its hash). HTTP/2 does not work there; a curl that is too old to turn it off does not use it.
kr_etcd_as_peer() {
  "$@" -X GET --http1.1
  case $kr_said in *'option --http1.1'*) "$@" -X GET ;; esac
}

# kr_etcd_own_hash: report the hash of this member's data, unless this run has it for that revision (KR_SET_HASH).
kr_etcd_own_hash() {
  kr_etcd_size && [ "$kr_rev" != "${KR_SET_HASH:-}" ] || return 0
  kr_etcd_hash_at "$kr_etcd_url/v3/maintenance/hashkv"
  case $kr_said in *@http=404*)
    kr_pick "$ETCD_TEXT" initial-advertise-peer-urls
    kr_etcd_as_peer kr_etcd_hash_at "${KR_PICK%%,*}/members/hashkv" ;;
  esac
  kr_text hash "$kr_said"
}

kr_etcd_hash_at() {
  kr_etcd_patiently kr_etcd_curl $((kr_allowed + 3)) '{"revision":0}' "$@"
}

# kr_etcd_compare URLS PATH [OPTION…]: set kr_said to the hashes of kr_ids at kr_rev. Ask once more if they differ (a
# compaction may have come between the answers), if a member has not reached that revision, or if it has compacted it
# (then ask for the next). etcd 3.4 may close the connection instead of saying either.
kr_etcd_compare() {
  kr_urls=$1 kr_at=$2
  shift 2
  kr_etcd_patiently kr_etcd_each "$kr_allowed" "{\"revision\":$kr_rev}" "$kr_urls" "$kr_at" "$kr_ids" "$@"
  case $kr_said in
    *'has been compacted'* | *'curl: (52)'*) sleep 1; kr_rev=$((kr_rev + 1)) ;;
    *'future revision'*) sleep 1 ;;
    *) if kr_etcd_alike "$kr_said"; then return 0; fi ;;
  esac
  kr_etcd_patiently kr_etcd_each "$kr_allowed" "{\"revision\":$kr_rev}" "$kr_urls" "$kr_at" "$kr_ids" "$@"
}

# kr_etcd_alike TEXT: test whether all hashes in the text are equal.
kr_etcd_alike() {
  kr_l=$1
  kr_one=${1#*'"hash":'}
  while :; do
    case $kr_l in *'"hash":'*) ;; *) return 0 ;; esac
    kr_l=${kr_l#*'"hash":'}
    [ "${kr_l%%,*}" = "${kr_one%%,*}" ] || return 1
  done
}

# kr_etcd_newest: report the keys created last, except events, if this member is a cluster of one although there are
# other control plane nodes (KR_SET_PEERS). Only for small databases: etcd reads all its data to sort the keys.
kr_etcd_newest() {
  [ -n "${KR_SET_PEERS:-}" ] && kr_etcd_size && [ "$kr_mib" -lt "$KR_ETCD_SMALL" ] || return 0
  case $KR_ETCD_SAID in *'"ID":"'*'"ID":"'*) return 0 ;; esac
  kr_progress
  kr_text newest "$(
    kr_etcd_created L3JlZ2lzdHJ5Lw== L3JlZ2lzdHJ5L2V2ZW50cy8=
    kr_etcd_created L3JlZ2lzdHJ5L2V2ZW50czA= L3JlZ2lzdHJ5MA==
  )"
}

# kr_etcd_created FROM TO: print the 200 keys of that range that were created last.
kr_etcd_created() {
  kr_order='"keys_only":true,"serializable":true,"sort_order":"DESCEND","sort_target":"CREATE","limit":"200"'
  kr_etcd_curl 4 "{\"key\":\"$1\",\"range_end\":\"$2\",$kr_order}" "$kr_etcd_url/v3/kv/range"
}

# kr_etcd_largest: report for each resource its number of objects, the sizes of ten values from its first key on, and
# its prefix (never the name of an object). Each request skips to the next resource; the difference of two counts is the
# number of objects. Used under the NOSPACE alarm.
kr_etcd_largest() {
  kr_next=AA== KR_PLACE='' kr_many=0 kr_sizes='' kr_l=$(($(date +%s) + 6))
  while [ "$(date +%s)" -lt "$kr_l" ]; do
    kr_body="{\"key\":\"$kr_next\",\"range_end\":\"AA==\",\"limit\":\"10\",\"serializable\":true}"
    # shellcheck disable=SC2046 # three words, or two behind the last object
    set -- $(kr_etcd_curl 5 "$kr_body" --connect-timeout "$KR_FACTOR" "$kr_etcd_url/v3/kv/range" |
      tr ',' '\n' | awk -F '"' '
      NF > 3 && $(NF - 3) == "key" && !n++ { first = $(NF - 1) }
      $2 == "value" { sizes = sizes (sizes == "" ? "" : ",") int(length($4) * 3 / 4) }
      $2 == "count" { count = $4 }
      /^@http=200/ { print count + 0, n ? first : "-", sizes }')
    [ $# -ge 2 ] || return 0
    [ -z "$KR_PLACE" ] || kr_val largest "$((kr_many - $1)) $kr_sizes $KR_PLACE"
    [ $# -eq 3 ] || return 0
    kr_many=$1 kr_sizes=$3
    kr_etcd_place "$(printf %s "$2" | base64 -d 2>/dev/null)"
    kr_next=$(printf '%s0' "$KR_PLACE" | base64 | tr -d '\n') # 0 comes next after /
  done
}

# kr_etcd_place KEY: set KR_PLACE to the key's prefix: /registry/RESOURCE or /registry/GROUP/RESOURCE.
kr_etcd_place() {
  case $1 in /registry/*) kr_up=/registry/ ;; /*) kr_up=/ ;; *) kr_up='' ;; esac
  kr_rest=${1#"$kr_up"}
  KR_PLACE=$kr_up${kr_rest%%/*}
  case $kr_up${kr_rest%%/*} in
    /registry/*.*) kr_rest=${kr_rest#*/}; KR_PLACE=$KR_PLACE/${kr_rest%%/*} ;;
  esac
}
