#!/usr/bin/env bash
# make test: lint, the unit and input tests, the replay, and a few scenarios on the lab.
# --all: also the tests with the mark release, all scenarios, and each case of a script in all three shells instead of
# one of them, and with uutils (tests/setup-uutils.sh).
# --release: the same, but only the scenarios of tests/scenarios/tier.py, and no random series.
# The unit tests take both cores, and the labs after them: beside each other, time limits of the
# shells' tests would be missed. A third of their time is waiting, hence three workers.
# Last line: N passed, N failed, over all of them; no lab is started where something before it has failed.
set -euo pipefail
cd "$(dirname "$0")/.."
unset PYTHONDONTWRITEBYTECODE # as in the Makefile, which CI does not run this from
export KUBEREVIVE_PROGRAMS=all # make setup has installed them: a missing one is a failure, and skips nothing
marks=
case ${1:-} in
  --all | --release) export KUBEREVIVE_SCENARIOS=${1#--} ;;
  *) export KUBEREVIVE_SHELLS=turns && marks='not release' ;;
esac
tests/lint.sh
said=$(mktemp)
last=$(mktemp)
trap 'rm -f "$said" "$last"' EXIT
# pytest ends with "N failed, N passed, N skipped in N s", unless it was made to exit: then the reason follows.
# What it quotes of a scenario may have such lines too.
counts() { tail -n 2 "$said" | awk '/ in [0-9.]+s/ { line = $0 } END { print line }'; }
rc=0
.venv/bin/pytest -n 3 --dist worksteal -m "$marks" --durations 20 tests/{inputs,replay,unit} |
  tee "$said" || rc=$?
counts >"$last"
# Inside a test, the first build would show no progress for minutes.
if [ "$rc" -eq 0 ] && ! PYTHONPATH=lab .venv/bin/python -m kr_lab.build v1.31 >/dev/null; then
  rc=1
  echo "building the lab's components: 1 failed in ${SECONDS}s" | tee -a "$last"
fi
if [ "$rc" -eq 0 ]; then
  .venv/bin/pytest --capture=sys tests/scenarios | tee "$said" || rc=$?
  counts >>"$last"
fi
awk '
  / in [0-9.]+s/ {
    for (i = 2; i <= NF; i++) {
      if ($i ~ /^passed/) passed += $(i - 1)
      if ($i ~ /^(failed|errors?)/) failed += $(i - 1)
    }
  }
  END { printf "%d passed, %d failed\n", passed, failed }' "$last"
exit "$rc"
