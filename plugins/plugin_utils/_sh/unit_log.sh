# shellcheck shell=sh
# The end of a unit's journal, for the probe and the steps. Before systemd 254, --since together with -n gives the
# FIRST lines after that time. So the last lines are read, and the older ones among them are dropped here.

# kr_log_end SECONDS UNIT LINES SINCE [bare]: print the unit's last lines, without those before the epoch second SINCE.
# Each line has its time, host and process, unless "bare" is given.
# "journalctl -u" would at times miss why systemd could not start a program: the process that logs the reason can be
# gone before journald looks up its unit. So root's messages that name the unit are selected, too.
kr_log_end() {
  kr_have journalctl || return 0
  (
    TZ=UTC0
    export TZ
    kr_of=${2%.service}.service
    kr_limit "$1" journalctl -n "$3" -o short-iso --no-pager "_SYSTEMD_UNIT=$kr_of" + _UID=0 "UNIT=$kr_of" \
      + _UID=0 "COREDUMP_UNIT=$kr_of" 2>/dev/null </dev/null |
      awk -v since="$(date -d "@${4:-0}" +%Y-%m-%dT%H:%M:%S 2>/dev/null)" -v bare="${5:-}" '
        /^-- / { next }
        /^[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9:]*[+-]00:?00 / {
          is_old = substr($0, 1, 19) < since
          if (bare && (indent = index($0, ": "))) $0 = substr($0, ++indent + 1)
          if (!is_old) print
          next
        }
        # The further lines of a message are indented as far as its first.
        bare && substr($0, 1, indent) ~ /^ +$/ { $0 = substr($0, indent + 1) }
        !is_old'
  )
}
