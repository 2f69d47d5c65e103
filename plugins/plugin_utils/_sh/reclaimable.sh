# shellcheck shell=sh
# Lists what may be freed on a full file system, for the probe's estimate and for the repair. The "ladder" is the list
# of categories ("rungs"), safest first. Selects only files, by pattern and age, below fixed roots, never across a
# mount; audit logs, images, volumes and etcd stay.
# KR_ARG_AUDIT is the path of kube-apiserver's audit log, which may have any name.
# Optional: audit
KR_LADDER_ROOTS='/var/log /var/log/journal /var/log/pods /var/lib/docker/containers /var/cache/apt /var/cache/yum
/var/cache/dnf /var/cache/zypp /var/lib/systemd/coredump /var/crash /var/lib/apport/coredump'

# kr_ladder_roots MOUNT: print the search roots on that file system, without nested ones.
kr_ladder_roots() {
  kr_there=
  for kr_r in $KR_LADDER_ROOTS; do [ -d "$kr_r" ] && kr_there="$kr_there $kr_r"; done
  # shellcheck disable=SC2086 # fixed paths without blanks
  kr_limit 5 df -P $kr_there 2>/dev/null | awk -v want="$1" -v roots="$kr_there" '
    BEGIN { split(roots, root, " ") }
    NR > 1 {
      sub(/^.*[0-9]%[ \t]+/, "")
      if ($0 != want) next
      path = root[NR - 1]
      for (i in kept) if (index(path "/", kept[i] "/") == 1) next
      kept[NR] = path
      print path
    }'
}

# kr_unfinished RC: print "unfinished" if the exit code means a timeout: 124 with GNU, 143 with busybox.
kr_unfinished() { if [ "$1" -ge 124 ]; then echo unfinished; fi; }

# kr_ladder MOUNT SECONDS: print each candidate as RUNG TAB BYTES TAB HOW TAB PATH, sorted by rung, then biggest first.
# The cluster's own packages stay: they may be the only way back to an older version. A search that timed out ends with
# "9 unfinished", because more candidates may exist.
kr_ladder() {
  kr_roots=$(kr_ladder_roots "$1")
  [ -n "$kr_roots" ] || return 0
  # A name with a line break in it could pass for another path, so such files are left alone.
  # shellcheck disable=SC2086 # fixed paths without blanks
  { kr_limit "$2" find -H $kr_roots -xdev -type f ! -path '*
*' -exec stat -c '%b %Y %n' {} + 2>/dev/null; kr_unfinished $?; } |
    awk -v now="$(date +%s)" -v mount="$1" -v audit="${KR_ARG_AUDIT:-}" '
    function add(rung, how) { printf "%s\t%.0f\t%s\t%s\n", rung, size, how, path }
    function logs(base) {
      return base ~ /(^|[._-])log$|\.(err|out)$/ ||
        base ~ /^(syslog|messages|debug|kern|daemon|user|mail|maillog|cron|boot|dmesg)$/
    }
    # Return whether the file is a rotated log: compressed, or ending in a number, a date or "old", or one of a series
    # with a number before ".log".
    function rotated(  base) {
      base = name
      if (sub(/\.(gz|xz|bz2|zst)$/, "", base) && logs(base)) return 1
      if (sub(/(\.[0-9][0-9]?|[.-]20[0-9][0-9]-?[01][0-9]-?[0-3][0-9]([._T-].*)?|\.old)$/, "", base)) return logs(base)
      return sub(/[.-][0-9][0-9]?[0-9]?\.log$/, "", base) && base ~ /[A-Za-z]/ &&
        (series[folder base] > 1 || (folder base ".log") in there)
    }
    # Return whether the file must stay. Login records are evidence, and brokers and databases call their data logs.
    function spared() {
      if (tolower(path) ~ /audit/) return 1
      if (audit != "" && index(path, audit) == 1 && substr(path, length(audit) + 1) ~ /^([.-]|$)/) return 1
      if (name ~ /^(auth|authpriv|secure|sudo|su|wtmp|btmp|lastlog|faillog|tallylog)([._-]|$)/) return 1
      if (path ~ /^\/var\/(log\/pods|lib\/docker\/containers)\//) return 0
      if (folder in store || name ~ /^[0-9.-]*\.log$/) return 1
      if (tolower(name) ~ /^(wal|redo|undo|binlog|commit|journal|segment)/) return 1
      dir = tolower(folder)
      return dir ~ /\/(kafka|redpanda|zookeeper|pulsar|rabbitmq|activemq|nats|etcd|consul|vault)[^\/]*\// ||
        dir ~ /\/(mysql|mariadb|postgres|pgsql|mongo|cassandra|scylla|elastic|opensearch)[^\/]*\// ||
        dir ~ /\/(clickhouse|redis|couch|influx|prometheus|loki|cockroach|ceph|wal|binlog)[^\/]*\//
    }
    function split_path() { name = folder = path; sub(/.*\//, "", name); sub(/[^\/]*$/, "", folder) }
    BEGIN {
      big = 104857600; day = 86400
      sub(/\.[^.\/]*$/, "", audit) # rotated audit logs have a timestamp before the extension
    }
    $0 == "unfinished" { unfinished = 1; next }
    {
      path = $0
      sub(/^[0-9]+ [0-9]+ /, "", path)
      split_path()
      blocks[++n] = $1; at[n] = $2; all[n] = path; there[path]
      if (name ~ /\.(index|timeindex|snapshot|sst|ldb|db|db-wal|wal|ibd|dat)$/) store[folder]
      if (name ~ /^(MANIFEST-.*|CURRENT|meta\.properties)$/) store[folder]
      if (sub(/[.-][0-9][0-9]?[0-9]?\.log$/, "", name)) series[folder name]++
    }
    function judge() {
      size = blocks[i] * 512; age = now - at[i]; path = all[i]
      split_path()
      if (path ~ /^\/var\/log\/journal\//) { journal += size; if (name ~ /@/) archived += size; return }
      if (size == 0 || spared()) return
      mine = path ~ /^\/var\/(log|lib\/docker\/containers)\//
      if (mine && rotated()) add(age > day ? "1 rotated" : "6 recent", "remove")
      else if (path ~ /^\/var\/cache\// && name ~ /(\.deb|\.rpm|pkgcache\.bin)$/ &&
        name !~ /^(kube|containerd|docker|cri-|runc|etcd)/)
        add("3 package", "remove")
      else if (path ~ /^\/var\/(lib\/systemd\/coredump|crash|lib\/apport\/coredump)\// && age > day)
        add("4 coredump", "remove")
      else if (path ~ /^\/var\/(log\/pods|lib\/docker\/containers)\/.*\.log$/) {
        if (size > big) add("5 container", "empty")
      }
      else if (mine && size > big && name ~ /(\.log|^syslog|^messages|^debug)$/) add("7 system", "empty")
    }
    END {
      for (i = 1; i <= n; i++) judge()
      size = journal - 209715200
      if (size > archived) size = archived
      path = "/var/log/journal"
      if (size > 0) add("2 journal", "vacuum")
      if (unfinished) printf "9 unfinished\t0\tlook\t%s\n", mount
    }' | sort -t "$(printf '\t')" -k1,1 -k2,2nr
}

# kr_ladder_mail MOUNT SECONDS: print an overgrown mail queue as RUNG TAB FILES TAB HOW TAB PATH. Helps only if inodes
# are short: the queue is packed into one file, not deleted. Reports a timeout like kr_ladder.
kr_ladder_mail() {
  kr_queue=/var/spool/postfix/maildrop
  [ -d "$kr_queue" ] || return 0
  kr_queue_at=$(kr_limit 5 df -P "$kr_queue" 2>/dev/null | awk 'NR == 2 { sub(/^.*[0-9]%[ \t]+/, ""); print }')
  [ "$kr_queue_at" = "$1" ] || return 0
  { kr_limit "$2" find -H "$kr_queue" -xdev -type f 2>/dev/null; kr_unfinished $?; } |
    awk -v path="$kr_queue" -v mount="$1" '
    $0 == "unfinished" { unfinished = 1; next }
    { mails++ }
    END {
      if (mails > 10000) printf "8 mail\t%d\tpack\t%s\n", mails, path
      else if (unfinished) printf "9 unfinished\t0\tlook\t%s\n", mount
    }'
}
