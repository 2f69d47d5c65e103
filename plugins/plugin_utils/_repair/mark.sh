# shellcheck shell=sh
# Mark the change KR_ARG_MARK as begun (kr_mark_unfinished), and remove the mark files in KR_ARG_FINISHED.
# Optional: finished mark
[ -z "${KR_ARG_MARK:-}" ] || kr_mark_unfinished "$KR_ARG_MARK"
for kr_mark in ${KR_ARG_FINISHED:-}; do
  kr_private "${kr_mark%/*/*}" || kr_refuse not_ours "${kr_mark%/*/*} is a link, or belongs to another user"
  rm -f "$kr_mark" || kr_fail "$kr_mark could not be removed"
done
