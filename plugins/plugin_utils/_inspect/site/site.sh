# shellcheck shell=sh
# Runs a site's own checks. Each check is a section of the probe, so main.sh kills a check at its time limit.

# kr_site_run FILTER COMMAND…: report the command's exit code, and what the filter keeps of its redacted output.
# The filter comes last, because a cut could separate a secret from the line that identifies the secret.
kr_site_run() {
  kr_filter=$1
  shift
  kr_progress
  {
    kr_output=$(
      { (exec "$@" 2>&1 3>&- 8>&-); kr_val exit_code "$?" >&3; } | tr -d '\000' | cut -b 1-16384 | kr_redact |
        "$kr_filter"
    )
  } 3>&1
  printf %s "$kr_output" | kr_blob output
}

# kr_site_excerpt <TEXT: print the first ten lines, and the first error of the shell after those lines.
kr_site_excerpt() { awk 'NF && (++lines <= 10 || (/site-check: / && !errors++))'; }

# kr_site_command TEXT: run the text in a shell whose own errors begin with "site-check: ".
kr_site_command() { kr_site_run kr_site_excerpt sh -c "$1" site-check; }

# kr_site_log COMPONENT LINES: report the end of the component's journal, or of its newest container log.
kr_site_log() {
  case $1 in
    kernel) kr_journal=-k ;;
    kubelet) kr_journal=--unit=kubelet ;;
    runtime) kr_journal=${KR_RUNTIME_UNIT:+--unit=$KR_RUNTIME_UNIT} ;;
    etcd) kr_journal=${ETCD_UNIT:+--unit=$ETCD_UNIT} ;;
    kube-apiserver) kr_journal=${APISERVER_UNIT:+--unit=$APISERVER_UNIT} ;;
    kube-controller-manager) kr_journal=${KCM_UNIT:+--unit=$KCM_UNIT} ;;
    kube-scheduler) kr_journal=${SCHEDULER_UNIT:+--unit=$SCHEDULER_UNIT} ;;
  esac
  if [ -n "$kr_journal" ]; then
    kr_site_run cat journalctl "$kr_journal" -b -q -n "$2" -o short-iso --no-pager
  else
    kr_pod_log "$1"
    kr_site_run cat tail -n "$2" "${KR_LOG:-/dev/null}"
  fi
}
