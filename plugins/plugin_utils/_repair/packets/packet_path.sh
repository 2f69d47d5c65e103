# shellcheck shell=sh
# Make changes in the kernel's network, or take them back. KR_ARG_MAKE has lines of "ID COMMAND<tab>UNDO", and
# KR_ARG_TAKE_BACK lines of "ID UNDO". The byte 037 separates the words of a command; no shell reads them.
# A change is in force while a file has its ID as the name. A boot removes that file together with the change.
# Writes only: files of ours.
# Requires: make take_back
KR_IN_FORCE=/run/kuberevive/kernel
KR_GAP=$(printf '\037') KR_TAB=$(printf '\t')

# kr_nft_delete FAMILY TABLE CHAIN COMMENT: delete the rule with this comment. nft only deletes by handle.
kr_nft_delete() {
  kr_handle=$(kr_limit 20 nft -a list chain "$1" "$2" "$3" | sed -n "s/.*comment \"$4\" # handle //p" | head -n 1)
  [ -z "$kr_handle" ] || kr_limit 20 nft delete rule "$1" "$2" "$3" handle "$kr_handle"
}

# kr_kernel COMMAND: run the command. Set kr_shown to its words, and kr_said to its output.
kr_kernel() {
  kr_shown=$(printf %s "$1" | tr '\037' ' ')
  kr_said=$(kr_split_and_run "$1" 2>&1 </dev/null)
}

kr_split_and_run() {
  set -f
  IFS=$KR_GAP
  # shellcheck disable=SC2086 # the words of the command
  set -- $1
  unset IFS
  case $1 in
    nft-delete) kr_nft_delete "$2" "$3" "$4" "$5" ;;
    sysctl) echo "${3##*=}" >"/proc/sys/${3%=*}" ;;
    ip | tc | nft | iptables* | ip6tables*) kr_limit 60 "$@" ;;
    *) echo "$1 is no program that changes the network"; return 1 ;;
  esac
}

kr_kernel_make() {
  [ ! -e "$KR_IN_FORCE/$1" ] || return 0
  { (umask 077 && mkdir -p "$KR_IN_FORCE") && true >"$KR_IN_FORCE/$1"; } || kr_fail "$KR_IN_FORCE is not writable"
  kr_journal "kernel $1 ${2#*"$KR_TAB"}"
  kr_kernel "${2%%"$KR_TAB"*}" || { rm -f "$KR_IN_FORCE/$1"; kr_fail "$kr_shown failed: ${kr_said%%"$NL"*}"; }
  kr_did "$kr_shown"
}

kr_kernel_back() {
  [ -e "$KR_IN_FORCE/$1" ] || return 0
  # The interface or the chain may be gone, and the other changes must still be taken back.
  kr_kernel "$2" || { kr_note "not undone: $kr_shown failed: ${kr_said%%"$NL"*}"; return 0; }
  rm -f "$KR_IN_FORCE/$1"
  kr_did "$kr_shown"
}

printf '%s\n' "$KR_ARG_MAKE" | while read -r kr_id kr_row; do
  [ -z "$kr_id" ] || kr_kernel_make "$kr_id" "$kr_row"
done || exit $?
printf '%s\n' "$KR_ARG_TAKE_BACK" | while read -r kr_id kr_row; do
  [ -z "$kr_id" ] || kr_kernel_back "$kr_id" "$kr_row"
done || exit $?
