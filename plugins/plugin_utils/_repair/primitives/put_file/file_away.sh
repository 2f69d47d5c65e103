# shellcheck shell=sh
# Moves the files or directories KR_ARG_PATHS, which belong to the control plane, to the run directory.
# Writes only: the run directory.
# Requires: paths

kr_file_away() {
  [ -e "$1" ] || return 0
  kr_move_away "$1"
  kr_did "moved $1 to $KR_MOVED_TO"
}

kr_alone control_plane 300
kr_each "$KR_ARG_PATHS" kr_file_away
