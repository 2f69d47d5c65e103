# shellcheck shell=sh
# Removes the containers of Kubernetes from Docker that have exited, and whose sandbox it does not know.
# Writes only: those containers; their logs are moved.

# In this order: a sandbox is created before its containers.
kr_exited=$(kr_limit 60 docker ps -a --no-trunc -f label=io.kubernetes.docker.type=container -f status=exited \
  -f status=created --format '{{.ID}}:{{.Label "io.kubernetes.sandbox.id"}}' </dev/null) &&
  kr_known=$(kr_limit 60 docker ps -aq --no-trunc </dev/null) ||
  kr_refuse no_list "the containers of this node could not be listed"
kr_removed=0
for kr_c in $kr_exited; do
  [ -n "${kr_c#*:}" ] || continue
  case $kr_known in *"${kr_c#*:}"*) continue ;; esac
  kr_c=${kr_c%:*}
  kr_log=$(kr_limit 20 docker inspect --format '{{.LogPath}}' "$kr_c" </dev/null 2>/dev/null)
  for kr_f in ${kr_log:+"$kr_log"*}; do [ ! -f "$kr_f" ] || kr_move_away "$kr_f"; done
  kr_said=$(kr_limit 60 docker rm "$kr_c" </dev/null 2>&1) || kr_fail "the container could not be removed: $kr_said"
  kr_journal "removed container $kr_c"
  kr_removed=$((kr_removed + 1))
  kr_did "removed the container $(printf %.12s "$kr_c")"
done
[ "$kr_removed" -gt 0 ] || kr_refuse none "no container without a sandbox has exited: reboot the node"
