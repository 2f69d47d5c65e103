# shellcheck shell=sh
# Notes that the change KR_ARG_MARK begins (kr_mark_unfinished), or with KR_ARG_FINISHED, removes these marks.
# Optional: finished mark
[ -z "${KR_ARG_MARK:-}" ] || kr_mark_unfinished "$KR_ARG_MARK"
for kr_mark in ${KR_ARG_FINISHED:-}; do
  kr_private "${kr_mark%/*/*}" || kr_refuse not_ours "${kr_mark%/*/*} is a link, or belongs to another user"
  rm -f "$kr_mark" || kr_fail "$kr_mark could not be removed"
done
