# shellcheck shell=sh
# How a component that systemd runs is kept from being started, by a condition that never holds: in a drop-in, so
# that it also counts after a reboot, is seen by whoever asks systemctl, and is undone by the removal of one
# file. (A mask does not work if the unit's own file is in /etc, and who disables a unit must know
# afterwards whether it was enabled.)
# Writes only: a drop-in of ours.

kr_hold_file() { echo "/etc/systemd/system/$1.service.d/90-kuberevive-hold.conf"; }
# kr_unit_pid UNIT: fails if systemd does not say.
kr_unit_pid() {
  kr_shown=$(kr_limit 10 systemctl show --no-pager -p MainPID "$1.service" 2>/dev/null) || return 1
  printf '%s\n' "$kr_shown" | sed -n 's/^MainPID=\([1-9][0-9]*\)$/\1/p'
}
# kr_unit_hold UNIT: also requests a stop; the caller must kill its process.
kr_unit_hold() {
  kr_h=$(kr_hold_file "$1")
  if [ ! -e "$kr_h" ]; then
    mkdir -p "${kr_h%/*}" || kr_fail "${kr_h%/*} could not be created"
    { printf '# A repair of Kuberevive (run %s) keeps this unit from being started; ' "$KR_RUN"
      printf '%s\n' 'it is taken away when the repair is done.' '[Unit]' 'ConditionPathExists=!/'
    } | kr_put "$kr_h" 644 root:root || exit 4
    kr_did "created $kr_h, which keeps $1.service from starting"
  fi
  kr_reload_units # even if an earlier run was cut off before it
  kr_limit 30 systemctl stop --no-block "$1.service" || kr_fail "systemctl stop $1.service failed"
}

# kr_unit_release UNIT: it may start again, and does.
kr_unit_release() {
  kr_h=$(kr_hold_file "$1")
  if [ -e "$kr_h" ]; then
    rm -f "$kr_h" || kr_fail "$kr_h could not be removed"
    rmdir "${kr_h%/*}" 2>/dev/null || :
    kr_journal "unheld $1.service"
    kr_did "allowed $1.service to start again"
  fi
  kr_reload_units
  kr_limit 10 systemctl reset-failed "$1.service" 2>/dev/null
  kr_limit 30 systemctl start --no-block "$1.service" || kr_fail "systemctl start $1.service failed"
}

# kr_unit_rejoin FILE LIST: the unit's file, drop-in or environment file with another --initial-cluster and the state
# "existing"; everything else stays as it is, byte for byte.
kr_unit_rejoin() {
  awk -v list="$2" -v flag="$(grep -c '^[^#]*--initial-cluster-state[= ]' "$1")" \
    -v env="$(grep -c '^[^#]*ETCD_INITIAL_CLUSTER_STATE=' "$1")" '
    # etcd --config-file
    /^initial-cluster-state:/ { next }
    /^initial-cluster:/ { print "initial-cluster: \"" list "\""; print "initial-cluster-state: existing"; next }
    # A word in quotes of its own has no room for a second one.
    /^[ \t]*[#;]/ || /[ \t]["\047]--initial-cluster/ { print; next }
    {
      gsub(/--initial-cluster-state[= ][^ \t"\047\\]*/, "--initial-cluster-state=existing")
      gsub(/--initial-cluster[= ][^ \t"\047\\]*/,
        "--initial-cluster=" list (flag > 0 ? "" : " --initial-cluster-state=existing"))
      if (match($0, /ETCD_INITIAL_CLUSTER_STATE=["\047]?new/))
        $0 = substr($0, 1, RSTART + RLENGTH - 4) "existing" substr($0, RSTART + RLENGTH)
      more = ""
      if (match($0, /ETCD_INITIAL_CLUSTER=["\047]?[^ \t"\047]*["\047]?/)) {
        open = substr($0, RSTART + 21, 1); if (open !~ /["\047]/) open = ""
        shut = substr($0, RSTART + RLENGTH - 1, 1); if (shut !~ /["\047]/) shut = ""
        $0 = substr($0, 1, RSTART - 1) "ETCD_INITIAL_CLUSTER=" open list shut substr($0, RSTART + RLENGTH)
        if (env == 0) more = ($0 ~ /^Environment=/ ? "Environment=" : "") "ETCD_INITIAL_CLUSTER_STATE=existing"
      }
      print
      if (more != "") print more
    }' "$1"
}
