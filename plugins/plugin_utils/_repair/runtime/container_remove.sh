# shellcheck shell=sh
# Remove the exited containers of Kubernetes whose own layer or sandbox Docker has lost.
# Writes only: those containers; their logs are moved.
# Needs: whole_store.sh

kr_need_whole_store docker

# List each container as ID:SANDBOX. For a sandbox itself, SANDBOX is empty.
kr_exited=$(kr_limit 60 docker ps -a --no-trunc -f label=io.kubernetes.docker.type -f status=exited -f status=created \
  --format '{{.ID}}:{{.Label "io.kubernetes.sandbox.id"}}' </dev/null) &&
  # List all IDs second, so that no sandbox is missed: a sandbox is created before its containers.
  kr_known=$(kr_limit 60 docker ps -aq --no-trunc </dev/null) &&
  kr_root=$(kr_limit 20 docker info --format '{{.DockerRootDir}}' </dev/null) ||
  kr_refuse no_list "the containers of this node could not be listed"
kr_removed=0
# Sandboxes come first: if a sandbox is removed, its containers must go, too.
for kr_id in $(printf '%s\n' "$kr_exited" | sort -t: -k2); do
  kr_sandbox=${kr_id#*:} kr_id=${kr_id%:*}
  case $(kr_limit 20 docker inspect --format '{{.Id}}' "$kr_id" </dev/null 2>&1) in
    */overlay2/*) kr_known=$(printf '%s\n' "$kr_known" | grep -Fvx "$kr_id") ;;
    *) case $kr_known in *"$kr_sandbox"*) continue ;; esac ;;
  esac
  for kr_file in "$kr_root/containers/$kr_id/$kr_id-json.log"*; do
    [ ! -f "$kr_file" ] || kr_move_away "$kr_file"
  done
  kr_said=$(kr_limit 60 docker rm "$kr_id" </dev/null 2>&1) || kr_fail "the container could not be removed: $kr_said"
  kr_journal "removed container $kr_id"
  kr_removed=$((kr_removed + 1))
  kr_did "removed the container $(printf %.12s "$kr_id")"
done
[ "$kr_removed" -gt 0 ] || kr_refuse none "no container without its sandbox or its layer has exited: reboot the node"
