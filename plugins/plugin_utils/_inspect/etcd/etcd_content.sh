# shellcheck shell=sh
# Section etcd: what the members hold. But for kr_etcd_own_hash, only the leader asks, once for the whole cluster.

# kr_etcd_leads: whether this member is the leader by its own answer.
kr_etcd_leads() {
  kr_l=${KR_ETCD_SAID#*'"leader":"'}
  case $KR_ETCD_SAID in *"\"member_id\":\"${kr_l%%\"*}\""*'"leader":"'*) ;; *) return 1 ;; esac
}

# kr_etcd_curl SECONDS BODY [OPTION…] URL
kr_etcd_curl() {
  kr_within=$1 kr_body=$2
  shift 2
  kr_limit $((kr_within + 1)) curl -sS -m $((kr_within * KR_FACTOR)) --noproxy '*' \
    --cacert "$kr_etcd_ca" --cert "$kr_etcd_cert" --key "$kr_etcd_key" \
    -w '\n@http=%{http_code}\n' -d "$kr_body" "$@" 2>&1
}

# For a hash, a member reads all of its data.
KR_ETCD_SMALL=256    # MiB that are compared without a reason; as SMALL of etcd_content.py
KR_ETCD_LATELY=86400 # seconds for which the start of a member is a reason; as LATELY there
KR_ETCD_RATE=10      # MiB that the slowest of members reads in a second; as in waiting.py

# kr_etcd_size: into kr_mib what is in use, into kr_rev the revision, into kr_allowed the seconds for a hash.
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

# kr_etcd_hashes: of the data of all members at one revision, unless this run has compared them. KR_SET_HASHES: those
# it has, a word of IDs for each comparison. KR_SET_COMPARE: a large database, too, although no member was restarted.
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

# kr_etcd_entry ID URLS: the first of these URLs in the member list into kr_url, and all of the entry into kr_entry.
kr_etcd_entry() {
  kr_entry=${KR_ETCD_SAID#*"\"ID\":\"$1\""} kr_entry=${kr_entry%%\}*} kr_url=
  case $kr_entry in *"\"$2\":[\""*) kr_url=${kr_entry#*"\"$2\":[\""} kr_url=${kr_url%%\"*} ;; esac
}

# kr_etcd_voters: into kr_ids those that have ever started; a learner tells no hash. kr_shared: whether two of them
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

# kr_etcd_are_compared: whether there is nothing left to do for kr_ids.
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

# kr_etcd_running: leaves those in kr_ids that answer, for one that hangs would be waited for as long as one that reads.
# True if one of them was started lately, as after a power loss, or does not say when.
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

# kr_etcd_patiently COMMAND…: what it prints into kr_said. A member tells nothing until it has read all, so the section
# goes on for kr_allowed seconds, after which the command must end by itself.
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

# kr_etcd_as_peer COMMAND…: with the options for a peer URL, where etcd 3.4 tells its hash, for example. It sets
# kr_said. HTTP/2 does not work there; a curl that is too old to turn it off does not use it.
kr_etcd_as_peer() {
  "$@" -X GET --http1.1
  case $kr_said in *'option --http1.1'*) "$@" -X GET ;; esac
}

# kr_etcd_own_hash: of the data of this member as it is now, unless this run knows it at that revision (KR_SET_HASH).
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

# kr_etcd_compare URLS PATH [OPTION…]: the hashes of kr_ids at kr_rev into kr_said. They are asked for once more if they
# differ, for a compaction may have come between the answers, or if a member had not reached that revision yet, or has
# compacted it: then at the next one. etcd 3.4 may close the connection instead of saying either.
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

# kr_etcd_alike TEXT: whether all hashes in it are the first.
kr_etcd_alike() {
  kr_l=$1
  kr_one=${1#*'"hash":'}
  while :; do
    case $kr_l in *'"hash":'*) ;; *) return 0 ;; esac
    kr_l=${kr_l#*'"hash":'}
    [ "${kr_l%%,*}" = "${kr_one%%,*}" ] || return 1
  done
}

# kr_etcd_newest: the keys created last, before /registry/events/ and behind it, if this member is a cluster of
# its own although there are other control plane nodes (KR_SET_PEERS). etcd reads all of its data to sort them.
kr_etcd_newest() {
  [ -n "${KR_SET_PEERS:-}" ] && kr_etcd_size && [ "$kr_mib" -lt "$KR_ETCD_SMALL" ] || return 0
  case $KR_ETCD_SAID in *'"ID":"'*'"ID":"'*) return 0 ;; esac
  kr_progress
  kr_text newest "$(
    kr_etcd_created L3JlZ2lzdHJ5Lw== L3JlZ2lzdHJ5L2V2ZW50cy8=
    kr_etcd_created L3JlZ2lzdHJ5L2V2ZW50czA= L3JlZ2lzdHJ5MA==
  )"
}

kr_etcd_created() {
  kr_order='"keys_only":true,"serializable":true,"sort_order":"DESCEND","sort_target":"CREATE","limit":"200"'
  kr_etcd_curl 4 "{\"key\":\"$1\",\"range_end\":\"$2\",$kr_order}" "$kr_etcd_url/v3/kv/range"
}

# kr_etcd_largest: under the NOSPACE alarm, what the objects of each resource take: their number, the sizes from the
# first of them on (up to ten, also of what follows), and where they are (never the name of an object). From the first
# key of one resource to the first behind it; how many are between them is only known then.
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

# kr_etcd_place KEY: of which resource it is an object, into KR_PLACE: /registry/RESOURCE, with a group
# /registry/GROUP/RESOURCE.
kr_etcd_place() {
  case $1 in /registry/*) kr_up=/registry/ ;; /*) kr_up=/ ;; *) kr_up='' ;; esac
  kr_rest=${1#"$kr_up"}
  KR_PLACE=$kr_up${kr_rest%%/*}
  case $kr_up${kr_rest%%/*} in
    /registry/*.*) kr_rest=${kr_rest#*/}; KR_PLACE=$KR_PLACE/${kr_rest%%/*} ;;
  esac
}
