# shellcheck shell=sh
# Notes how a change in the kernel's network is taken back, in the form in which packet_path.sh does that for an undo.
# A change is in force while a file has its ID as the name. A boot removes that file together with the change.
# Writes only: files of ours.
KR_IN_FORCE=/run/kuberevive/kernel

# kr_in_force ID UNDO: call before the change. The byte 037 separates the words of the command UNDO.
kr_in_force() {
  { (umask 077 && mkdir -p "$KR_IN_FORCE") && true >"$KR_IN_FORCE/$1"; } || kr_fail "$KR_IN_FORCE is not writable"
  kr_journal "kernel $1 $2"
}

# kr_kernel_id NAME: print the ID of this run's change with that name.
kr_kernel_id() { printf '%s\n' "$KR_RUN-$1" | tr / _; }

# kr_kernel_undo NAME WORD…: as kr_in_force, for a command whose words have no blanks.
kr_kernel_undo() {
  local id
  id=$(kr_kernel_id "$1")
  shift
  kr_in_force "$id" "$(printf %s "$*" | tr ' ' '\037')"
}

# kr_kernel_undone NAME: note that this run has taken the change back itself.
kr_kernel_undone() { rm -f "$KR_IN_FORCE/$(kr_kernel_id "$1")"; }
