# shellcheck shell=sh
# Name the ConfigMaps and workloads that contain an IPv4 address of KR_ARG_OLD. Their content stays on the node.
# Needs addon_lib.sh.
# Requires: old

# kr_search RESOURCES FIELD: report each object with an old address in FIELD. A failed search does not fail the move.
kr_search() {
  kr_row="{{.kind}} {{.metadata.namespace}}/{{.metadata.name}} {{printf \"%q\" (print $2)}}"
  { kr_kubectl get "$1" -A -o "go-template={{range .items}}$kr_row{{\"\\n\"}}{{end}}" 2>/dev/null && echo whole; } |
    KR_OLD=$KR_ARG_OLD awk -v searched="$1" '
      BEGIN { n = split(ENVIRON["KR_OLD"], old) }
      $0 == "whole" { whole = 1 }
      { for (i = 1; i <= n; i++) {
          pattern = old[i]; gsub(/[.]/, "[.]", pattern)
          if (index($0, old[i]) && $0 ~ "[^0-9.]" pattern "[^0-9]")
            print "@did " $1 " " $2 " still has the old address " old[i] ": correct it before its pods restart"
      } }
      END { if (!whole) print "@did the " searched " could not be read: search them for the old address yourself" }'
}

kr_search daemonsets,deployments,statefulsets .spec.template.spec
kr_search configmaps .data
