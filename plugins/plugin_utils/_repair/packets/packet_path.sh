# shellcheck shell=sh
# Make changes in the kernel's network, or take them back. KR_ARG_MAKE has lines of "ID COMMAND<tab>UNDO", and
# KR_ARG_TAKE_BACK lines of "ID UNDO". The byte 037 separates the words of a command; no shell reads them.
# A change is in force while a file has its ID as the name. A boot removes that file together with the change.
# Writes only: files of ours.
# Requires: make take_back
KR_IN_FORCE=/run/kuberevive/kernel
KR_GAP=$(printf '\037') KR_TAB=$(printf '\t')

# The functions for rules take TOOL TABLE CHAIN first. For nft, TABLE has the family before the name.
# kr_edit TOOL TABLE CHAIN VERB WORD…: run a verb of iptables, or the same in nft. A place is a number or a handle.
kr_edit() {
  kr_tool=$1 kr_table=$2 kr_chain=$3 kr_verb=$4
  shift 4
  case $kr_tool:$kr_verb in
    nft:-S) set -- -a -s list chain "$kr_table" "$kr_chain" ;;
    nft:-N) set -- add chain "$kr_table" "$kr_chain" ;;
    nft:-A) set -- add rule "$kr_table" "$kr_chain" "$@" ;;
    nft:-I) set -- insert rule "$kr_table" "$kr_chain" position "$@" ;;
    nft:-D) set -- delete rule "$kr_table" "$kr_chain" handle "$@" ;;
    nft:-F) set -- flush chain "$kr_table" "$kr_chain" ;;
    nft:-X) set -- delete chain "$kr_table" "$kr_chain" ;;
    iptables*:* | ip6tables*:*) set -- -w -t "$kr_table" "$kr_verb" "$kr_chain" "$@" ;;
    *) echo "$kr_tool is no program that changes the network"; return 1 ;;
  esac
  kr_limit 60 "$kr_tool" "$@"
}

# kr_read_chain TOOL TABLE CHAIN: set kr_rules to a line "PLACE TEXT #" for each rule.
kr_read_chain() {
  kr_rules=$(kr_edit "$1" "$2" "$3" -S) || return 1
  kr_rules=$(printf '%s\n' "$kr_rules" | awk '
    sub(/^-A [^ ]+ ?/, "") { print ++number, $0, "#"; next }
    sub(/^\t\t/, "") && / # handle [0-9]+$/ { handle = $NF; sub(/ handle [0-9]+$/, ""); print handle, $0 }')
}

# kr_rule_place N:TEXT [1]: print the place of the Nth rule that begins with TEXT. With 1: of the next rule, or "end".
kr_rule_place() {
  [ -z "$1" ] || printf '%s\n' "$kr_rules" | KR_START=${1#*:} awk -v n="${1%%:*}" -v later="${2:-0}" '
    { place[NR] = $1; sub(/^[0-9]+ /, "") }
    !found && index($0, ENVIRON["KR_START"]) == 1 && !--n { found = NR + later }
    END { if (found) print (found in place) ? place[found] : "end" }'
}

# kr_put_at TOOL TABLE CHAIN PLACE WORD…: add a rule before a place.
kr_put_at() {
  kr_t=$1 kr_in=$2 kr_c=$3
  shift 3
  if [ "$1" = end ]; then shift; set -- -A "$@"; else set -- -I "$@"; fi
  kr_edit "$kr_t" "$kr_in" "$kr_c" "$@"
}

# kr_insert_rule TOOL TABLE CHAIN PREVIOUS NEXT WORD…: put a rule back beside one of its neighbours, given as N:TEXT.
kr_insert_rule() {
  kr_read_chain "$@" || return 1
  kr_at=$(kr_rule_place "$4" 1)
  [ -n "$kr_at" ] || kr_at=$(kr_rule_place "$5")
  [ -n "$kr_at" ] || [ -n "$4" ] || kr_at=${kr_rules%% *}
  [ -n "$kr_at" ] || { [ -n "$5" ] && [ -n "$kr_rules" ]; } || kr_at=end
  [ -n "$kr_at" ] || { echo "the rules before and after it are gone, so its place is unknown"; return 1; }
  kr_t=$1 kr_in=$2 kr_c=$3
  shift 5
  (kr_put_at "$kr_t" "$kr_in" "$kr_c" "$kr_at" "$@")
}

# kr_find_rule TOOL TABLE CHAIN TEXT: set kr_at to the place of the rule.
kr_find_rule() {
  kr_read_chain "$@" || return 1
  kr_at=$(kr_rule_place "1:$4 #")
  [ -n "$kr_at" ] || { echo "the chain no longer has that rule"; return 1; }
}

# kr_move_rule TOOL TABLE CHAIN OWN TEXT WORD…: move a rule into the new chain OWN, and jump there in its place.
# At every moment, the packets meet the rule at least once.
kr_move_rule() {
  kr_t=$1 kr_in=$2 kr_c=$3 kr_own=$4 kr_text=$5 kr_jump=-j
  shift 5
  [ "$kr_t" != nft ] || kr_jump=jump
  kr_edit "$kr_t" "$kr_in" "$kr_own" -N || return 1
  kr_edit "$kr_t" "$kr_in" "$kr_own" -A "$@" && kr_find_rule "$kr_t" "$kr_in" "$kr_c" "$kr_text" &&
    kr_edit "$kr_t" "$kr_in" "$kr_c" -I "$kr_at" "$kr_jump" "$kr_own" && kr_remove_rule "$@" && return 0
  (kr_move_back "$kr_t" "$kr_in" "$kr_c" "$kr_own")
  return 1
}

# kr_move_back TOOL TABLE CHAIN OWN [TEXT WORD…]: put the rule in the place of the jump, and delete the chain OWN.
# Without a jump, the firewall was loaded again, and has the rule if it wants it. Return 9 if the jump stays.
kr_move_back() {
  kr_t=$1 kr_in=$2 kr_c=$3 kr_own=$4 kr_jump=-j
  shift 4
  [ "$kr_t" != nft ] || kr_jump=jump
  kr_read_chain "$kr_t" "$kr_in" "$kr_c" || return 1
  kr_at=$(kr_rule_place "1:$kr_jump $kr_own #")
  if [ -n "$kr_at" ]; then
    [ $# -eq 0 ] || { shift; kr_edit "$kr_t" "$kr_in" "$kr_c" -I "$kr_at" "$@"; } || return 9
    kr_remove_rule "$kr_jump" "$kr_own" || return 9
  fi
  kr_edit "$kr_t" "$kr_in" "$kr_own" -S >/dev/null 2>&1 || return 0
  kr_edit "$kr_t" "$kr_in" "$kr_own" -F && kr_edit "$kr_t" "$kr_in" "$kr_own" -X
}

# kr_remove_rule WORD…: delete the rule at kr_at from the chain kr_c. iptables gets the words, because numbers shift.
kr_remove_rule() {
  [ "$kr_t" != nft ] || set -- "$kr_at"
  kr_edit "$kr_t" "$kr_in" "$kr_c" -D "$@"
}

# kr_nft_delete FAMILY TABLE CHAIN COMMENT: delete the rule with this comment.
kr_nft_delete() {
  kr_read_chain nft "$1 $2" "$3" || return 1
  kr_at=$(printf '%s\n' "$kr_rules" | sed -n "s/ .*comment \"$4\" #\$//p" | head -n 1)
  [ -z "$kr_at" ] || kr_edit nft "$1 $2" "$3" -D "$kr_at"
}

# kr_nft_position FAMILY TABLE CHAIN HANDLE TEXT: insert a rule as the journals of 1.2.0 say. If the rule with that
# handle was deleted, too, it has just come back, and has the highest handle.
kr_nft_position() {
  kr_read_chain nft "$1 $2" "$3" || return 1
  kr_at=$4
  if ! printf '%s\n' "$kr_rules" | grep -q "^$4 "; then
    case $kr_back in *" rule $1 $2 $3 "*) kr_at=$(printf '%s\n' "$kr_rules" | sort -n | sed -n '$s/ .*//p') ;; esac
  fi
  kr_edit nft "$1 $2" "$3" -I "$kr_at" "$5"
}

# kr_kernel COMMAND: run the command. Set kr_shown to what it does, and kr_said to the first line of its output.
kr_kernel() {
  kr_shown=$(kr_with_words kr_describe "$1")
  kr_said=$(kr_with_words kr_run "$1" 2>&1 </dev/null) && return 0
  kr_status=$?
  kr_said=$(printf '%s\n' "$kr_said" | sed '/^# Warning/d' | head -n 1)
  return 1
}

kr_with_words() {
  set -f
  IFS=$KR_GAP
  # shellcheck disable=SC2086 # the words of the command
  set -- "$1" $2
  unset IFS
  "$@"
}

kr_describe() {
  case $1 in
    move-rule) set -- "$2 $3: move from $4 to $5: $6" ;;
    move-back) set -- "$2 $3: move from $5 back to $4: $6" ;;
    delete-rule) set -- "$2 $3: delete from $4: $5" ;;
    insert-rule) kr_head="$2 $3: put back into $4:"; shift 6; set -- "$kr_head" "$@" ;;
  esac
  printf %s "$*"
}

kr_run() {
  case "$1 $2 ${7:-}" in
    'move-rule '*) shift; kr_move_rule "$@" ;;
    'move-back '*) shift; kr_move_back "$@" ;;
    'insert-rule '*) shift; kr_insert_rule "$@" ;;
    'delete-rule nft '*) shift; kr_find_rule "$@" && kr_edit nft "$2" "$3" -D "$kr_at" ;;
    'nft-delete '*) shift; kr_nft_delete "$@" ;;
    'nft insert position') kr_nft_position "$4" "$5" "$6" "$8" "$9" ;;
    'sysctl '*) echo "${3##*=}" >"/proc/sys/${3%=*}" ;;
    'ip '* | 'tc '* | 'nft '* | iptables* | ip6tables*) kr_limit 60 "$@" ;;
    *) echo "$1 is no program that changes the network"; return 1 ;;
  esac
}

kr_kernel_make() {
  [ ! -e "$KR_IN_FORCE/$1" ] || return 0
  { (umask 077 && mkdir -p "$KR_IN_FORCE") && true >"$KR_IN_FORCE/$1"; } || kr_fail "$KR_IN_FORCE is not writable"
  kr_journal "kernel $1 ${2#*"$KR_TAB"}"
  kr_kernel "${2%%"$KR_TAB"*}" || { rm -f "$KR_IN_FORCE/$1"; kr_fail "$kr_shown failed: $kr_said"; }
  kr_did "$kr_shown"
}

# kr_is_gone COMMAND: succeed if the command has failed because what it should remove is gone already.
kr_is_gone() {
  [ "$kr_status" -ne 9 ] || return 1
  case $1 in move-back* | nft-delete* | *"$KR_GAP-D$KR_GAP"* | ip*"${KR_GAP}del$KR_GAP"*) ;; *) return 1 ;; esac
  printf '%s\n' "$kr_said" | grep -qE 'Bad rule|No chain|does not exist|: No such (file|process)|Cannot find device'
}

# kr_kernel_back ID COMMAND: add a failure to kr_left, because the other changes must still be taken back.
kr_kernel_back() {
  [ -e "$KR_IN_FORCE/$1" ] || return 0
  if kr_kernel "$2"; then
    kr_did "$kr_shown"
    kr_back="$kr_back $kr_shown"
  elif ! kr_is_gone "$2"; then
    kr_left="${kr_left:+$kr_left; }$kr_shown failed: $kr_said"
    return 0
  fi
  rm -f "$KR_IN_FORCE/$1"
}

kr_back='' kr_left=''
printf '%s\n' "$KR_ARG_MAKE" | while read -r kr_id kr_row; do
  [ -z "$kr_id" ] || kr_kernel_make "$kr_id" "$kr_row"
done || exit $?
printf '%s\n' "$KR_ARG_TAKE_BACK" | {
  while read -r kr_id kr_row; do
    [ -z "$kr_id" ] || kr_kernel_back "$kr_id" "$kr_row"
  done
  [ -z "$kr_left" ] || kr_fail "NOT taken back: $kr_left"
} || exit $?
