# shellcheck shell=sh
# Lists what could be freed on a full file system, by cleanup level. Selects only files, by pattern and age, below
# fixed roots, never across a mount; audit logs, images, volumes and etcd stay. disk_choice.py chooses from this list.
# KR_ARG_AUDIT is the path of kube-apiserver's audit log, which may have any name, or "-" for its standard output.
# Optional: audit
KR_LADDER_ROOTS='/var/log /var/log/journal /var/log/pods /var/lib/docker/containers /var/cache/apt /var/cache/yum
/var/cache/dnf /var/cache/zypp /var/lib/systemd/coredump /var/crash /var/lib/apport/coredump'

# kr_freeable_roots MOUNT: print the search roots on that file system, without nested ones.
kr_freeable_roots() {
  local present root
  present=
  for root in $KR_LADDER_ROOTS; do [ -d "$root" ] && present="$present $root"; done
  # shellcheck disable=SC2086 # fixed paths without blanks
  kr_limit 5 df -P $present 2>/dev/null | awk -v want="$1" -v roots="$present" '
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

# kr_pod_links: print "pod PATH" for each log of a pod, and after it the file that it links to: Docker keeps the logs in
# directories whose names tell nothing.
kr_pod_links() {
  # shellcheck disable=SC2012 # these names have no blanks
  ls -ld /var/log/pods/*/*/*.log 2>/dev/null | sed 's,^[^/]*,pod ,; s, -> , ,'
}

# kr_freeable MOUNT SECONDS: print each candidate as LEVEL TAB BYTES TAB WRITTEN TAB PATH. A search that timed out ends
# with "9 unfinished".
# The cluster's own packages stay: they may be the only way back to an older version.
kr_freeable() {
  local roots
  roots=$(kr_freeable_roots "$1")
  [ -n "$roots" ] || return 0
  # A name with a line break in it could pass for another path, so such files are left alone.
  # shellcheck disable=SC2086 # fixed paths without blanks
  { kr_pod_links; kr_limit "$2" find -H $roots -xdev -type f ! -path '*
*' -exec stat -c '%b %Y %n' {} + 2>/dev/null; kr_unfinished $?; } |
    awk -v now="$(date +%s)" -v mount="$1" -v audit="${KR_ARG_AUDIT:-}" '
    function add(level) { printf "%s\t%.0f\t%s\t%s\n", level, size, at[i], path }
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
    # Return whether the file must stay. Login records are evidence, brokers and databases call their data logs, and the
    # buffer of a log shipper holds what it has not delivered yet.
    function spared() {
      if (tolower(path) ~ /audit/ || audit == "-" && named() ~ apiserver) return 1
      if (audit != "" && index(path, audit) == 1 && substr(path, length(audit) + 1) ~ /^([.-]|$)/) return 1
      if (in_journal && name ~ /^(syslog|messages|daemon)([.-]|$)/) return 1
      if (name ~ /^(auth|authpriv|secure|sudo|su|wtmp|btmp|lastlog|faillog|tallylog)([._-]|$)/) return 1
      if (path !~ /^\/var\/log\// || path ~ /^\/var\/log\/pods\//) return 0
      if (folder in store || name ~ /^[0-9.-]*\.log$/) return 1
      if (tolower(name) ~ /^(wal|redo|undo|binlog|commit|journal|segment)/) return 1
      if (tolower(path) ~ /[^a-z](buffers?|buf|chunks?|spool|flb-storage)[^a-z]/) return 1
      dir = tolower(folder)
      return dir ~ /\/(kafka|redpanda|zookeeper|pulsar|rabbitmq|activemq|nats|etcd|consul|vault)[^\/]*\// ||
        dir ~ /\/(mysql|mariadb|postgres|pgsql|mongo|cassandra|scylla|elastic|opensearch)[^\/]*\// ||
        dir ~ /\/(clickhouse|redis|couch|influx|prometheus|loki|cockroach|ceph|wal|binlog)[^\/]*\//
    }
    # Return whether the log records attacks or access, or is the copy that other machines have sent here.
    function guards(  text) {
      text = tolower(named()) "/"
      return text ~ /[^a-z](fail2ban|falco|sssd|crowdsec|suricata|wazuh|ossec|osquery|tetragon|tripwire|rkhunter)/ ||
        text ~ /[^a-z](firewall|ip6?tables|nftables|shorewall|ulog|apparmor|selinux|clam(av|d)|krb5|kadmin|modsec)/ ||
        text ~ /[^a-z](openvpn|strongswan|(free)?radius|teleport|keycloak|dirsrv|kubearmor|neuvector)/ ||
        text ~ /[^a-z](ufw|sshd?|sudo|auth|security|snort|zeek|tracee|aide|lynis|ipsec|waf|ids)[^a-z]/ ||
        text ~ /^\/var\/log\/((remote|hosts)[^a-z]|(r?syslog|syslog-ng)\/[^\/]+\/[^\/])/
    }
    function named() { return (folder in pod) ? pod[folder] : path }
    function split_path() { name = folder = path; sub(/.*\//, "", name); sub(/[^\/]*$/, "", folder) }
    BEGIN {
      big = 104857600; day = 86400
      apiserver = "/kube-system_kube-apiserver-"
      in_journal = audit == "-" # unless kube-apiserver turns out to be a pod
      sub(/\.[^.\/]*$/, "", audit) # rotated audit logs have a timestamp before the extension
    }
    $0 == "unfinished" { unfinished = 1; next }
    $1 == "pod" { path = $NF; split_path(); pod[folder] = $2; if ($2 ~ apiserver) in_journal = 0; next }
    /\t/ { next }
    {
      path = $0
      sub(/^[0-9]+ [0-9]+ /, "", path)
      split_path()
      blocks[++n] = $1; at[n] = $2; all[n] = path; there[path]
      if (path ~ /^\/var\/log\/(auth\.log|secure)$/ && now - $2 < 7 * day) has_logins = 1
      if (name ~ /\.(index|timeindex|snapshot|sst|ldb|db|db-wal|wal|ibd|dat|log\.meta)$/) store[folder]
      if (name ~ /^(MANIFEST-.*|CURRENT|meta\.properties)$/) store[folder]
      if (sub(/[.-][0-9][0-9]?[0-9]?\.log$/, "", name)) series[folder name]++
    }
    function judge(  mine, is_old, is_large) {
      size = blocks[i] * 512; age = now - at[i]; path = all[i]
      split_path()
      if (path ~ /^\/var\/log\/journal\//) { # the journals of other machines stay
        if (folder !~ /\/remote\//) { journal += size; if (name ~ /@.*\.journal~?$/) archived[i] }
        return
      }
      if (size == 0 || (path ".meta") in there || spared()) return
      mine = path ~ /^\/var\/(log|lib\/docker\/containers)\//
      is_old = mine && rotated()
      is_large = mine && size > big && name ~ /(\.log|^syslog|^messages|^debug)$/
      if (mine && guards()) {
        if (is_large || is_old && size > big) add(is_old ? "8 archive" : "8 security")
      }
      else if (is_old) add(age > day ? "1 rotated" : "4 recent")
      else if (is_large) add(path ~ /^\/var\/(log\/pods|lib\/docker)\// ? "3 container" : "5 system")
      else if (path ~ /^\/var\/cache\// && name ~ /(\.deb|\.rpm|pkgcache\.bin)$/ &&
        name !~ /^(kube|containerd|docker|cri-|runc|etcd)/)
        add("0 package")
      else if (path ~ /^\/var\/(lib\/systemd\/coredump|crash|lib\/apport\/coredump)\// && age > day)
        add("6 coredump")
    }
    # Add the archived files of the journal, the oldest first, as long as 200 MiB of it remain.
    function add_journal(  other) {
      while (1) {
        i = 0
        for (other in archived) if (!i || at[other] all[other] < at[i] all[i]) i = other + 0
        size = blocks[i] * 512; path = all[i]
        if (!i || (journal -= size) < 209715200) return
        delete archived[i]
        # Without a syslog daemon, the journal is the only record of logins.
        add(has_logins ? "2 journal" : "7 record")
      }
    }
    END {
      for (i = 1; i <= n; i++) judge()
      if (!in_journal) add_journal()
      if (unfinished) printf "9 unfinished\t0\t0\t%s\n", mount
    }'
}

# The programs that may have a log open while it is emptied: log writers and shippers, which go on at the new end.
KR_LOGGERS='rsyslogd|syslog-ng|syslogd|systemd-journal|kubelet|containerd|containerd-shim.*|dockerd|crio|conmon'
KR_LOGGERS="$KR_LOGGERS|fluent-bit|fluentd|td-agent|filebeat|promtail|alloy|vector|otelcol.*|logrotate"

# kr_open_files SECONDS: print DEVICE:INODE of each open file, also in containers, then "logger" if the process is in
# KR_LOGGERS, else "other" and its name. Print "late" after a timeout. Removing an open file frees nothing, and another
# program's file is not ours to empty.
kr_open_files() {
  local cached
  # A file may be open on a server that is gone. Since coreutils 8.32, stat can be kept from asking it.
  cached=--cached=always
  stat "$cached" / >/dev/null 2>&1 || cached=-L
  { grep -H . /proc/[0-9]*/comm 2>/dev/null
    kr_limit "$1" find /proc/[0-9]*/fd -type l -exec stat "$cached" -L -c '%d:%i %F /%n' {} + 2>/dev/null
    [ $? -lt 124 ] || echo late; } | awk -v loggers="^($KR_LOGGERS)\$" '
    /^late$/ { print "late" }
    /^\/proc\// { split($0, p, "/"); name = $0; sub(/^[^:]*:/, "", name); comm[p[3]] = name }
    / regular.* \/\/proc\// {
      split($0, p, "/proc/"); split(p[2], q, "/"); name = comm[q[1]]
      gsub(/[^A-Za-z0-9._-]/, "_", name)
      line = $1 " " (name ~ loggers ? "logger" : "other") " " name "[" q[1] "]"
      if (!seen[line]++) print line
    }'
}

# kr_open_by PATH other|logger: succeed if such a process has the file open, by KR_OPEN. Set KR_HOLDER to NAME[PID],
# or to "-".
kr_open_by() {
  KR_HOLDER=-
  set -- "$NL$(stat -c %d:%i "$1" 2>/dev/null) $2 "
  case $NL$KR_OPEN in *"$1"*) ;; *) return 1 ;; esac
  KR_HOLDER=$(printf '%s\n' "$KR_OPEN" | awk -v want="${1#"$NL"}" 'index($0, want) == 1 && !n++ { print $3 }')
}

# kr_freeable_largest MOUNT <CANDIDATES: print the 30 largest above 10 MiB as LEVEL BYTES WRITTEN HOLDER MOUNT PATH.
# HOLDER is "-" unless another program than a logger is seen to have the file open. Readers of the journal do not count.
kr_freeable_largest() {
  local largest bytes written level file
  largest=$(awk -F '\t' '$2 > 10485760 && $1 !~ /journal|record/ { print $2, $3, substr($1, 3), $4 }' | sort -rn |
    head -n 30)
  [ -n "$largest" ] || return 0
  KR_OPEN=$(kr_open_files 2)
  printf '%s\n' "$largest" | while read -r bytes written level file; do
    kr_open_by "$file" other
    printf '%s %s %s %s %s %s\n' "$level" "$bytes" "$written" "$KR_HOLDER" "$1" "$file"
  done
}

# kr_freeable_oldest MOUNT <CANDIDATES: print them as kr_freeable_largest does, but without holders. Of the small, the
# medium and the large files, at most the 20,000 oldest each. awk counts by day: sort would want a temporary file.
kr_freeable_oldest() {
  awk -F '\t' -v mount="$1" -v most=20000 '
    $2 > 0 {
      row[++n] = substr($1, 3) " " $2 " " $3 " - " mount " " $4
      class[n] = ($2 > 1048576) + ($2 > 104857600); day[n] = $3 > 0 ? int($3 / 86400) : 0
      count[class[n], day[n]]++
      if (day[n] > last) last = day[n]
    }
    END {
      for (c = 0; c < 3; c++) {
        left[c] = most
        for (d = 0; d < last && d < 99999 && count[c, d] < left[c]; d++) left[c] -= count[c, d]
        until[c] = d
      }
      for (i = 1; i <= n; i++) if (day[i] < until[c = class[i]] || day[i] == until[c] && left[c]-- > 0) print row[i]
    }'
}

# kr_freeable_mail MOUNT SECONDS: print an overgrown mail queue as LEVEL TAB FILES TAB HOW TAB PATH. Helps only if
# inodes are short: the queue is packed into one file, not deleted. Reports a timeout like kr_freeable.
kr_freeable_mail() {
  local queue queue_at
  queue=/var/spool/postfix/maildrop
  [ -d "$queue" ] || return 0
  queue_at=$(kr_limit 5 df -P "$queue" 2>/dev/null | awk 'NR == 2 { sub(/^.*[0-9]%[ \t]+/, ""); print }')
  [ "$queue_at" = "$1" ] || return 0
  { kr_limit "$2" find -H "$queue" -xdev -type f 2>/dev/null; kr_unfinished $?; } |
    awk -v path="$queue" -v mount="$1" '
    $0 == "unfinished" { unfinished = 1; next }
    { mails++ }
    END {
      if (mails > 10000) printf "8 mail\t%d\tpack\t%s\n", mails, path
      else if (unfinished) printf "9 unfinished\t0\tlook\t%s\n", mount
    }'
}
