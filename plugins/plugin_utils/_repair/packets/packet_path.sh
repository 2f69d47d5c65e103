# shellcheck shell=sh
# Make changes in the kernel's network, or take them back. KR_ARG_MAKE has lines of "ID COMMAND<tab>UNDO", and
# KR_ARG_TAKE_BACK lines of "ID UNDO". The byte 037 separates the words of a command; no shell reads them.
# Writes only: files of ours.
# Needs: kernel_undo.sh
# Requires: make take_back
KR_GAP=$(printf '\037') KR_TAB=$(printf '\t')

# The functions for rules take TOOL TABLE CHAIN first. For nft, TABLE has the family before the name.
# kr_edit TOOL TABLE CHAIN VERB WORD…: run a verb of iptables, or the same in nft. A place is a number or a handle.
kr_edit() {
  local tool table chain verb
  tool=$1 table=$2 chain=$3 verb=$4
  shift 4
  case $tool:$verb in
    nft:-S) set -- -a -s list chain "$table" "$chain" ;;
    nft:-N) set -- add chain "$table" "$chain" ;;
    nft:-A) set -- add rule "$table" "$chain" "$@" ;;
    nft:-I) set -- insert rule "$table" "$chain" position "$@" ;;
    nft:-D) set -- delete rule "$table" "$chain" handle "$@" ;;
    nft:-F) set -- flush chain "$table" "$chain" ;;
    nft:-X) set -- delete chain "$table" "$chain" ;;
    iptables*:* | ip6tables*:*) set -- -w -t "$table" "$verb" "$chain" "$@" ;;
    *) echo "$tool is no program that changes the network"; return 1 ;;
  esac
  kr_limit 60 "$tool" "$@"
}

# kr_read_chain TOOL TABLE CHAIN: set KR_CHAIN_RULES to a line "PLACE TEXT #" for each rule.
kr_read_chain() {
  KR_CHAIN_RULES=$(kr_edit "$1" "$2" "$3" -S) || return 1
  KR_CHAIN_RULES=$(printf '%s\n' "$KR_CHAIN_RULES" | awk '
    sub(/^-A [^ ]+ ?/, "") { print ++number, $0, "#"; next }
    sub(/^\t\t/, "") && / # handle [0-9]+$/ { handle = $NF; sub(/ handle [0-9]+$/, ""); print handle, $0 }')
}

# kr_rule_place N:TEXT [1]: print the place of the Nth rule that begins with TEXT. With 1: of the next rule, or "end".
kr_rule_place() {
  [ -z "$1" ] || printf '%s\n' "$KR_CHAIN_RULES" | KR_START=${1#*:} awk -v n="${1%%:*}" -v later="${2:-0}" '
    { place[NR] = $1; sub(/^[0-9]+ /, "") }
    !found && index($0, ENVIRON["KR_START"]) == 1 && !--n { found = NR + later }
    END { if (found) print (found in place) ? place[found] : "end" }'
}

# kr_put_at TOOL TABLE CHAIN PLACE WORD…: add a rule before a place.
kr_put_at() {
  local tool table chain
  tool=$1 table=$2 chain=$3
  shift 3
  if [ "$1" = end ]; then shift; set -- -A "$@"; else set -- -I "$@"; fi
  kr_edit "$tool" "$table" "$chain" "$@"
}

# kr_insert_rule TOOL TABLE CHAIN PREVIOUS NEXT WORD…: put a rule back beside one of its neighbours, given as N:TEXT.
kr_insert_rule() {
  local place tool table chain
  kr_read_chain "$@" || return 1
  place=$(kr_rule_place "$4" 1)
  [ -n "$place" ] || place=$(kr_rule_place "$5")
  [ -n "$place" ] || [ -n "$4" ] || place=${KR_CHAIN_RULES%% *}
  [ -n "$place" ] || { [ -n "$5" ] && [ -n "$KR_CHAIN_RULES" ]; } || place=end
  [ -n "$place" ] || { echo "the rules before and after it are gone, so its place is unknown"; return 1; }
  tool=$1 table=$2 chain=$3
  shift 5
  (kr_put_at "$tool" "$table" "$chain" "$place" "$@")
}

# kr_find_rule TOOL TABLE CHAIN TEXT: set KR_RULE_PLACE to the place of the rule.
kr_find_rule() {
  kr_read_chain "$@" || return 1
  KR_RULE_PLACE=$(kr_rule_place "1:$4 #")
  [ -n "$KR_RULE_PLACE" ] || { echo "the chain no longer has that rule"; return 1; }
}

# kr_move_rule TOOL TABLE CHAIN OWN TEXT WORD…: move a rule into the new chain OWN, and jump there in its place.
# At every moment, the packets meet the rule at least once.
kr_move_rule() {
  local tool table chain own text jump
  tool=$1 table=$2 chain=$3 own=$4 text=$5 jump=-j
  shift 5
  [ "$tool" != nft ] || jump=jump
  kr_edit "$tool" "$table" "$own" -N || return 1
  kr_edit "$tool" "$table" "$own" -A "$@" && kr_find_rule "$tool" "$table" "$chain" "$text" &&
    kr_edit "$tool" "$table" "$chain" -I "$KR_RULE_PLACE" "$jump" "$own" &&
    kr_remove_rule "$tool" "$table" "$chain" "$KR_RULE_PLACE" "$@" && return 0
  (kr_move_back "$tool" "$table" "$chain" "$own")
  return 1
}

# kr_move_back TOOL TABLE CHAIN OWN [TEXT WORD…]: put the rule in the place of the jump, and delete the chain OWN.
# Without a jump, the firewall was loaded again, and has the rule if it wants it. Return 9 if the jump stays.
kr_move_back() {
  local tool table chain own jump place
  tool=$1 table=$2 chain=$3 own=$4 jump=-j
  shift 4
  [ "$tool" != nft ] || jump=jump
  kr_read_chain "$tool" "$table" "$chain" || return 1
  place=$(kr_rule_place "1:$jump $own #")
  if [ -n "$place" ]; then
    [ $# -eq 0 ] || { shift; kr_edit "$tool" "$table" "$chain" -I "$place" "$@"; } || return 9
    kr_remove_rule "$tool" "$table" "$chain" "$place" "$jump" "$own" || return 9
  fi
  kr_edit "$tool" "$table" "$own" -S >/dev/null 2>&1 || return 0
  kr_edit "$tool" "$table" "$own" -F && kr_edit "$tool" "$table" "$own" -X
}

# kr_remove_rule TOOL TABLE CHAIN PLACE WORD…: delete the rule. iptables gets the words, because numbers shift.
kr_remove_rule() {
  local tool table chain place
  tool=$1 table=$2 chain=$3 place=$4
  shift 4
  [ "$tool" != nft ] || set -- "$place"
  kr_edit "$tool" "$table" "$chain" -D "$@"
}

# kr_nft_delete FAMILY TABLE CHAIN COMMENT: delete the rule with this comment.
kr_nft_delete() {
  local place
  kr_read_chain nft "$1 $2" "$3" || return 1
  place=$(printf '%s\n' "$KR_CHAIN_RULES" | sed -n "s/ .*comment \"$4\" #\$//p" | head -n 1)
  [ -z "$place" ] || kr_edit nft "$1 $2" "$3" -D "$place"
}

# kr_nft_position FAMILY TABLE CHAIN HANDLE TEXT: insert a rule as the journals of 1.2.0 say. If the rule with that
# handle was deleted, too, it has just come back, and has the highest handle.
kr_nft_position() {
  local place
  kr_read_chain nft "$1 $2" "$3" || return 1
  place=$4
  if ! printf '%s\n' "$KR_CHAIN_RULES" | grep -q "^$4 "; then
    case $KR_TAKEN_BACK in
      *" rule $1 $2 $3 "*) place=$(printf '%s\n' "$KR_CHAIN_RULES" | sort -n | sed -n '$s/ .*//p') ;;
    esac
  fi
  kr_edit nft "$1 $2" "$3" -I "$place" "$5"
}

# kr_kernel COMMAND: run the command. Set KR_KERNEL_CHANGE to what it does, and KR_KERNEL_OUTPUT to the first line of
# its output. After a failure, KR_KERNEL_STATUS has its exit code.
kr_kernel() {
  KR_KERNEL_CHANGE=$(kr_with_words kr_describe "$1")
  KR_KERNEL_OUTPUT=$(kr_with_words kr_run "$1" 2>&1 </dev/null) && return 0
  KR_KERNEL_STATUS=$?
  KR_KERNEL_OUTPUT=$(printf '%s\n' "$KR_KERNEL_OUTPUT" | sed '/^# Warning/d' | head -n 1)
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
  local head
  case $1 in
    move-rule) set -- "$2 $3: move from $4 to $5: $6" ;;
    move-back) set -- "$2 $3: move from $5 back to $4: $6" ;;
    delete-rule) set -- "$2 $3: delete from $4: $5" ;;
    insert-rule) head="$2 $3: put back into $4:"; shift 6; set -- "$head" "$@" ;;
  esac
  printf %s "$*"
}

kr_run() {
  case "$1 $2 ${7:-}" in
    'move-rule '*) shift; kr_move_rule "$@" ;;
    'move-back '*) shift; kr_move_back "$@" ;;
    'insert-rule '*) shift; kr_insert_rule "$@" ;;
    'delete-rule nft '*) shift; kr_find_rule "$@" && kr_edit nft "$2" "$3" -D "$KR_RULE_PLACE" ;;
    'nft-delete '*) shift; kr_nft_delete "$@" ;;
    'nft insert position') kr_nft_position "$4" "$5" "$6" "$8" "$9" ;;
    'sysctl '*) echo "${3##*=}" >"/proc/sys/${3%=*}" ;;
    'ip '* | 'tc '* | 'nft '* | iptables* | ip6tables*) kr_limit 60 "$@" ;;
    *) echo "$1 is no program that changes the network"; return 1 ;;
  esac
}

kr_kernel_make() {
  [ ! -e "$KR_IN_FORCE/$1" ] || return 0
  kr_in_force "$1" "${2#*"$KR_TAB"}"
  kr_kernel "${2%%"$KR_TAB"*}" || { rm -f "$KR_IN_FORCE/$1"; kr_fail "$KR_KERNEL_CHANGE failed: $KR_KERNEL_OUTPUT"; }
  kr_did "$KR_KERNEL_CHANGE"
}

# kr_is_gone COMMAND: succeed if the command has failed because what it should remove is gone already, or the
# interface that should get its address back.
kr_is_gone() {
  [ "$KR_KERNEL_STATUS" -ne 9 ] || return 1
  case $1:$KR_KERNEL_OUTPUT in ip*"${KR_GAP}addr${KR_GAP}replace$KR_GAP"*'Cannot find device'*) return 0 ;; esac
  case $1 in move-back* | nft-delete* | *"$KR_GAP-D$KR_GAP"* | ip*"${KR_GAP}del$KR_GAP"*) ;; *) return 1 ;; esac
  printf '%s\n' "$KR_KERNEL_OUTPUT" |
    grep -qE -e 'Bad rule|No chain|does not exist|: No such (file|process)|Cannot find device' \
      -e 'Cannot assign requested address|Address not found'
}

# kr_kernel_back ID COMMAND: add a failure to kr_left, because the other changes must still be taken back.
kr_kernel_back() {
  [ -e "$KR_IN_FORCE/$1" ] || return 0
  if kr_kernel "$2"; then
    kr_did "$KR_KERNEL_CHANGE"
    KR_TAKEN_BACK="$KR_TAKEN_BACK $KR_KERNEL_CHANGE"
  elif ! kr_is_gone "$2"; then
    KR_NOT_TAKEN_BACK="${KR_NOT_TAKEN_BACK:+$KR_NOT_TAKEN_BACK; }$KR_KERNEL_CHANGE failed: $KR_KERNEL_OUTPUT"
    return 0
  fi
  rm -f "$KR_IN_FORCE/$1"
}

KR_TAKEN_BACK='' KR_NOT_TAKEN_BACK=''
printf '%s\n' "$KR_ARG_MAKE" | while read -r kr_id kr_row; do
  [ -z "$kr_id" ] || kr_kernel_make "$kr_id" "$kr_row"
done || exit $?
printf '%s\n' "$KR_ARG_TAKE_BACK" | {
  while read -r kr_id kr_row; do
    [ -z "$kr_id" ] || kr_kernel_back "$kr_id" "$kr_row"
  done
  [ -z "$KR_NOT_TAKEN_BACK" ] || kr_fail "NOT taken back: $KR_NOT_TAKEN_BACK"
} || exit $?
