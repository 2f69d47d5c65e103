# shellcheck shell=sh
# Section etcd: what the members hold. But for kr_etcd_own_hash, only the leader asks, once for the whole cluster.

# kr_etcd_leads: whether this member is the leader by its own answer.
kr_etcd_leads() {
  kr_l=${KR_ETCD_SAID#*'"leader":"'}
  case $KR_ETCD_SAID in *"\"member_id\":\"${kr_l%%\"*}\""*'"leader":"'*) ;; *) return 1 ;; esac
}

# kr_etcd_curl SECONDS BODY URL…: the same question to each.
kr_etcd_curl() {
  kr_within=$1 kr_body=$2
  shift 2
  kr_limit $((kr_within + 1)) curl -sS -m $((kr_within * KR_FACTOR)) --noproxy '*' \
    --cacert "$kr_etcd_ca" --cert "$kr_etcd_cert" --key "$kr_etcd_key" \
    -w '\n@http=%{http_code}\n' -d "$kr_body" "$@" 2>&1
}

# kr_etcd_hashes: of the data of all members at one revision. They read their whole database for it, so that it is done
# only until all have answered, and not with more than 256 MiB in use.
kr_etcd_hashes() {
  kr_l=${KR_ETCD_SAID#*'"dbSizeInUse":"'} kr_rev=${KR_ETCD_SAID#*'"revision":"'}
  kr_l=${kr_l%%\"*} kr_rev=${kr_rev%%\"*}
  case $kr_l$kr_rev in '' | *[!0-9]*) return 0 ;; esac
  [ "$kr_l" -le 268435456 ] || return 0
  case $KR_ETCD_SAID in *'"clientURLs":["'*'"clientURLs":["'*) ;; *) return 0 ;; esac
  kr_etcd_compare clientURLs /v3/maintenance/hashkv
  case $kr_said in *@http=404*) ;; *) kr_text hashes "$kr_said"; return 0 ;; esac
  case $kr_said in *'Operation timed out'*) return 0 ;; esac # no time to wait for that member again
  kr_etcd_as_peer kr_etcd_compare peerURLs /members/hashkv
  kr_text peer_hashes "$kr_said"
}

# kr_etcd_as_peer COMMAND…: with the options for a peer URL, where etcd 3.4 tells its hash, for example. It sets
# kr_said. HTTP/2 does not work there; a curl that is too old to turn it off does not use it.
kr_etcd_as_peer() {
  "$@" -X GET --http1.1
  case $kr_said in *'option --http1.1'*) "$@" -X GET ;; esac
}

# kr_etcd_own_hash: of the data of this member as it is now.
kr_etcd_own_hash() {
  kr_etcd_hash_at "$kr_etcd_url/v3/maintenance/hashkv"
  case $kr_said in *@http=404*)
    kr_pick "$ETCD_TEXT" initial-advertise-peer-urls
    kr_etcd_as_peer kr_etcd_hash_at "${KR_PICK%%,*}/members/hashkv" ;;
  esac
  kr_text hash "$kr_said"
}

kr_etcd_hash_at() {
  kr_said=$(kr_etcd_curl 8 '{"revision":0}' "$@")
}

# kr_etcd_compare URLS PATH [OPTION…]: the hashes at kr_rev into kr_said, in the order of the member list. If they
# differ, they are asked for once more: a compaction may have come between the answers.
kr_etcd_compare() {
  kr_l=$KR_ETCD_SAID kr_mark="\"$1\":[\"" kr_at=$2 kr_n=0
  shift 2
  set -- --connect-timeout "$KR_FACTOR" "$@"
  while [ "$kr_n" -lt 9 ]; do
    case $kr_l in *"$kr_mark"*) ;; *) break ;; esac
    kr_l=${kr_l#*"$kr_mark"} kr_n=$((kr_n + 1))
    set -- "$@" "${kr_l%%\"*}$kr_at"
  done
  kr_said=$(kr_etcd_curl 5 "{\"revision\":$kr_rev}" "$@")
  kr_etcd_alike "$kr_said" || kr_said=$(kr_etcd_curl 5 "{\"revision\":$kr_rev}" "$@")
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
