# shellcheck shell=sh
# A verified snapshot of etcd at a healthy member, not older than ten minutes.
# KR_ARG_PEER_ENDPOINT, KR_ARG_PEER_CA, KR_ARG_PEER_CERT, KR_ARG_PEER_KEY; KR_ARG_DB_SIZE: bytes, as the member says

# kr_proven FILE: the last 32 bytes are the sha256 of all before them.
kr_proven() {
  [ -f "$1" ] || return 1
  kr_size=$(stat -c %s "$1") || return 1
  [ "$kr_size" -gt 16384 ] && [ $((kr_size % 512)) -eq 32 ] || return 1
  kr_want=$(tail -c 32 "$1" | od -An -tx1 | tr -d ' \n')
  kr_is=$(head -c $((kr_size - 32)) "$1" | sha256sum | cut -d' ' -f1)
  [ -n "$kr_want" ] && [ "$kr_want" = "$kr_is" ]
}

kr_stream() {
  kr_limit 310 curl -sS -m $((300 * KR_FACTOR)) --noproxy '*' --cacert "$KR_ARG_PEER_CA" --cert "$KR_ARG_PEER_CERT" \
    --key "$KR_ARG_PEER_KEY" -X POST -d '{}' "$KR_ARG_PEER_ENDPOINT/v3/maintenance/snapshot" </dev/null |
    sed -n 's/.*"blob": *"\([A-Za-z0-9+/=]*\)".*/\1/p'
}

# Some base64 programs stop at the first padding, so there each line is decoded by itself.
kr_line_by_line() {
  while read -r kr_b; do printf '%s' "$kr_b" | base64 -d; done
}

kr_alone etcd_snapshot 320 # the other run's is good for this one, too
for kr_old in /var/lib/kuberevive/*/etcd-snapshot.db; do
  kr_age=$(stat -c %Y "$kr_old" 2>/dev/null) && kr_age=$(($(date +%s) - kr_age)) || continue
  # One from the future was written before the clock was set back, at an unknown time.
  if [ "$kr_age" -ge 0 ] && [ "$kr_age" -lt 600 ] && kr_proven "$kr_old"; then
    kr_note "there is a verified snapshot from the last ten minutes: $kr_old"
    kr_value snapshot "$kr_old"
    echo @done
    exit 0
  fi
done
kr_have curl || kr_refuse no_curl "there is no curl on this node to take a snapshot with: install it"
rm -f /var/lib/kuberevive/*/etcd-snapshot.db.part # of runs that were killed
kr_v=$(kr_backup_dir) ||
  kr_refuse no_room "there is no place for an etcd snapshot on this node: free some space first"
case $kr_v in
  /var/lib/kuberevive/*) ;;
  *) kr_refuse no_room \
      "/var/lib/kuberevive has no space for an etcd snapshot, and $kr_v is in memory: free some space first" ;;
esac
# The quorum rests on this member: neither its log nor kubelet may run out of room for the sake of a snapshot.
kr_db=$((${KR_ARG_DB_SIZE:-0} / 1024))
[ "$kr_db" -gt 0 ] || kr_refuse no_size "the size of the database of the member at $KR_ARG_PEER_ENDPOINT is unknown"
kr_all=$(kr_df "$kr_v" 2)
kr_stay=$((${kr_all:-0} / 10 > 2 * kr_db ? ${kr_all:-0} / 10 : 2 * kr_db))
kr_room "$kr_v" "$kr_db" "$kr_stay" "an etcd snapshot"
kr_s=$kr_v/etcd-snapshot.db
kr_stream | base64 -d >"$kr_s.part" 2>/dev/null
kr_proven "$kr_s.part" || kr_stream | kr_line_by_line >"$kr_s.part" 2>/dev/null
if ! kr_proven "$kr_s.part"; then
  rm -f "$kr_s.part"
  kr_fail "the etcd snapshot does not match its SHA-256 checksum, so the repair stops here"
fi
mv "$kr_s.part" "$kr_s" || kr_fail "could not save the snapshot as $kr_s"
sha256sum "$kr_s" >>"$kr_v/sha256"
kr_journal "snapshot $kr_s"
kr_did "saved and verified an etcd snapshot: $kr_s ($(($(stat -c %s "$kr_s") / 1024)) KiB)"
kr_value snapshot "$kr_s"
