# shellcheck shell=sh
# The end of a unit's journal, for the probe and the steps. Before systemd 254, --since together with -n gives the
# FIRST lines after that time. So the last lines are read, and the older ones among them are dropped here.

# kr_log_end SECONDS UNIT LINES SINCE [bare]: print the unit's last lines, without those before the epoch second SINCE.
# Each line has its time, host and process, unless "bare" is given.
kr_log_end() {
  kr_have journalctl || return 0
  (
    TZ=UTC0
    export TZ
    kr_limit "$1" journalctl -u "$2" -n "$3" -o short-iso --no-pager 2>/dev/null </dev/null |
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
