# shellcheck shell=sh
# Asks the node's programs whether they accept flags, and looks for the paths KR_ARG_NAMED. Changes nothing: a program
# parses its flags, prints its version, and ends. Its words stay on the node, because they may repeat a value.
# Each line of KR_ARG_QUESTIONS is a component, a blank, and a flag or the name of an admission plugin.
# Needs: programs.sh
# Requires: named questions
# shellcheck disable=SC2034 # for lib.sh
KR_NO_JOURNAL=1 # a diagnosis writes nothing on a node

# kr_verdict PROGRAM ARG…: print "unknown" or "invalid" if the program rejects one of these arguments.
kr_verdict() {
  case $(kr_limit 20 "$@" 2>&1 </dev/null) in
    *'unknown flag: '* | *'flag provided but not defined'* | *'unrecognized feature gate'*) echo unknown ;;
    *'invalid argument "'* | *'invalid value "'* | *'invalid boolean '* | *'cannot set feature gate'*) echo invalid ;;
  esac
}

# kr_verdict_on COMPONENT PROGRAM WORD: print the verdict on one flag or admission plugin.
kr_verdict_on() {
  local help
  case $1:$3 in
    # The kubelet tests its gates after --version. It then ends, because this configuration cannot exist.
    kubelet:--feature-gates=*) kr_verdict "$2" --config=/dev/null/none "$3" ;;
    *:--*) kr_verdict "$2" --version "$3" ;;
    *)
      help=$(kr_limit 20 "$2" --help 2>&1 </dev/null)
      case $help in *NodeRestriction*) printf '%s\n' "$help" | grep -qwF -e "$3" || echo unknown ;; esac ;;
  esac
}

# kr_answer NUMBER COMPONENT WORD: report the verdict of the running static pod, or of the installed kubelet.
kr_answer() {
  local program pid
  case $3 in --version | --version=*) kr_value "verdict.$1" invalid; return ;; esac # it could let the program start
  if [ "$2" = kubelet ]; then
    program=$(kr_program_at kubelet) || return 0
    head -c 4 "$program" | grep -q ELF || return 0 # a script might do anything with these flags
  else
    pid=$(kr_own_process "$2") || return 0
    program=/proc/$pid/exe
  fi
  kr_value "verdict.$1" "$(kr_verdict_on "$2" "$program" "$3")"
}

kr_answer_all() {
  local number component word
  number=0
  printf '%s\n' "$KR_ARG_QUESTIONS" | while read -r component word; do
    number=$((number + 1))
    [ -z "$word" ] || kr_answer "$number" "$component" "$word" </dev/null
  done
}

kr_report_missing() {
  local line path
  line=0
  printf '%s\n' "$KR_ARG_NAMED" | while IFS= read -r path; do
    line=$((line + 1))
    [ -z "$path" ] || [ -e "$path" ] || kr_value "missing.$line" yes
  done
}

kr_answer_all
kr_report_missing
