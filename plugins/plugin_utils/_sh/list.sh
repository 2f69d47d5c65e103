# shellcheck shell=sh
# shellcheck disable=SC2030,SC2031 # kr_round and kr_goes_on run in the subshell of kr_pages
# Lists API objects page by page, for the probe and the steps.
#
# For each list, in the order asked, prints every row or item (or a single object) as one line of JSON, then @code=200.
# That line comes only if all pages were complete and curl had no error. A failed list ends with curl's message or
# "@why=…", "@anonymous" if the API server saw no certificate, and @code= with the HTTP code (000 if no code explains
# the failure). The rows before a failure are valid, but incomplete.
# Needs: api.sh
# Optional: ca
KR_PAGE_ROWS=500
KR_LIST_SECONDS=60 # for all lists of one call: endless paging must not cost the node its whole answer

# kr_list KUBECONFIG SECONDS PATH[?QUERY]…: print lists from KR_URL as table rows. SECONDS limits one page.
# With resourceVersion=0 the API server ignores the size of a page: that is only for lists that cannot be long.
kr_list() {
  kr_list_as=$1
  shift
  kr_pages kr_api_pages "$@"
}

# kr_lists_within SECONDS COMMAND…: run kr_list or kr_pages with another total time limit.
kr_lists_within() (
  KR_LIST_SECONDS=$1
  shift
  "$@"
)

# kr_list_failure TEXT: print one line with the reason for the first failed list in the output of kr_list.
kr_list_failure() {
  printf '%s\n' "$1" | awk '
    sub(/^@why=/, "") || /^curl: / { why = $0; next }
    /^@code=/ && $0 != "@code=200" { print (why == "" ? $0 : $0 == "@code=000" ? why : $0 " " why); exit }'
}

# kr_api_pages SECONDS ROWS TOKEN PATH…: fetch a page of each list over one connection. TOKEN continues the first list.
kr_api_pages() {
  kr_each=$1 kr_query="pretty=0&limit=$2" kr_from=${3:+&continue=$3}
  shift 3
  for kr_path; do
    case $kr_path in *'?'*) kr_from="$kr_from&${kr_path#*"?"}" ;; esac
    set -- "$@" "$KR_URL${kr_path%%"?"*}?$kr_query$kr_from"
    kr_from=
    shift
  done
  # In one stream with the body, curl's message comes where the answer ends, not where a buffer did.
  kr_as "$kr_list_as" "$KR_ARG_CA" "$kr_each" "$@" -i --stderr - \
    -H 'Accept: application/json;as=Table;v=v1;g=meta.k8s.io,application/json'
}

# kr_pages ASK SECONDS LIST…: print all pages of the lists. The function ASK fetches pages like kr_api_pages, possibly
# of fewer lists than it is given. First pages are fetched together, with a short timeout. A list that has more pages,
# or failed, is fetched alone, and then the rest together again.
kr_pages() (
  kr_asker=$1 kr_patience=$2
  shift 2
  kr_token='' kr_tries=0 kr_waited=0 kr_size=$KR_PAGE_ROWS kr_single='' kr_answers=''
  kr_list_clock
  kr_deadline=$((KR_UP + KR_LIST_SECONDS * KR_FACTOR))
  exec 7>&1
  while [ $# -gt 0 ]; do
    kr_round "$@"
    kr_progress
    shift "$kr_done"
    [ "$kr_done" = 0 ] || kr_token='' kr_tries=0 kr_waited=0 kr_size=$KR_PAGE_ROWS kr_single='' kr_answers=yes
    [ $# -gt 0 ] || break
    kr_list_clock
    if [ "$KR_UP" -ge "$kr_deadline" ]; then
      kr_failure="@why=the lists were not complete after $((KR_LIST_SECONDS * KR_FACTOR)) s$NL@code=000"
    elif kr_goes_on; then continue
    elif [ -n "$kr_answers" ] || [ "$kr_state" = cut ]; then
      printf '%s\n' "$kr_failure"
      shift
      kr_token='' kr_tries=0 kr_waited=0 kr_size=$KR_PAGE_ROWS kr_single=''
      continue
    fi
    for _; do printf '%s\n' "$kr_failure"; done # a server that has answered nothing is not waited for again
    break
  done
)

kr_list_clock() {
  KR_UP=0
  { read -r KR_UP _ </proc/uptime; } 2>/dev/null
  KR_UP=${KR_UP%.*}
}

# kr_round LIST…: fetch once and print the complete pages. Set kr_done to the number of finished lists, and kr_state,
# kr_word and kr_failure to what KR_PAGE reports about the next list.
kr_round() {
  kr_each=$(((kr_patience + 2) / 3)) # kr_curl allows three times as much for all
  [ -z "$kr_single" ] || { kr_each=$kr_patience; set -- "$1"; }
  kr_failure=$("$kr_asker" "$kr_each" "$kr_size" "$kr_token" "$@" </dev/null | awk -v lists=$# "$KR_PAGE" 2>&1 >&7)
  case $kr_failure in
    [0-9]*"$NL"*) ;;
    *) kr_failure="0 none -$NL@why=awk on the node failed: ${kr_failure%%"$NL"*}$NL@code=000" ;;
  esac
  kr_word=${kr_failure%%"$NL"*} kr_failure=${kr_failure#*"$NL"}
  kr_done=${kr_word%% *} kr_word=${kr_word#* }
  kr_state=${kr_word%% *} kr_word=${kr_word#* }
}

# kr_goes_on: prepares the next round; false if the list is given up.
kr_goes_on() {
  case $kr_state:$kr_done in
    end:*) ;;
    more:*)
      [ "$kr_word" != "$kr_token" ] || return 1
      kr_token=$kr_word kr_tries=0 kr_waited=0 kr_single=yes kr_answers=yes ;;
    busy:*)
      kr_waited=$((kr_waited + kr_word))
      [ "$kr_waited" -le $((KR_BUSY_SECONDS * KR_FACTOR)) ] || return 1
      while [ $((kr_word -= 1)) -ge 0 ]; do sleep 1; kr_progress; done ;;
    none:0) return 1 ;;
    none:*) ;; # a key can be read from its pipe only once, so not for a second connection
    *)
      [ "$kr_tries" -lt 2 ] && [ "$kr_state:$kr_tries" != late:1 ] || return 1
      kr_tries=$((kr_tries + 1)) kr_size=$((KR_PAGE_ROWS / 5 + 1)) kr_single=yes ;;
  esac
}

# Parses the responses of one round, up to the first that does not finish its list. Then prints "ENDED STATE WORD" on
# stderr, followed by the lines to report if that list is given up. STATE is one of
#   end   all lists are finished        more  WORD is the continue token     busy  wait WORD seconds
#   late  no response in time           cut   incomplete response            none  the request could not be sent
# Records end at each opening brace, because the time that mawk takes for a line grows with the square of its length.
# shellcheck disable=SC2016 # fields of awk
KR_PAGE='
  function reset() {
    depth = quoted = inside = rows = head = wait = began = broken = 0
    item = outer = last = plain = error = due = ""
  }
  function stop(state, word, failure) {
    printf "%d %s %s\n%s\n", ended, state, word, failure >"/dev/stderr"
    stopped = 1
    exit
  }
  function value(text, key) {
    if (!match(text, "\"" key "\": *\"([^\"\\\\]|\\\\.)*\"")) return ""
    text = substr(text, RSTART + length(key) + 3, RLENGTH - length(key) - 4)
    return substr(text, index(text, "\"") + 1)
  }
  function brace() {
    if (due != "") answer(due)
    if (head) return
    if (!quoted) {
      if (began && depth < 1) broken = 1
      if (depth == 1 && (last ~ /"(rows|items|kvs)": *\[$/ || (rows && last ~ /^, *$/))) inside = 1
      began = 1; depth++
    }
    if (inside) item = item "{"; else outer = outer "{"
  }
  function body(text,   bare, at) {
    bare = (quoted ? "\"" : "") text
    if (index(bare, "\\")) gsub(/\\./, "", bare)
    gsub(/"[^"]*"/, "", bare)
    quoted = index(bare, "\"")
    if (quoted) bare = substr(bare, 1, quoted - 1)
    depth -= gsub(/[}]/, "", bare)
    if (inside && depth > 1) { item = item text; return }
    if (inside) {
      at = match(text, depth ? "[}][^}]*$" : "[}][^}]*[}][^}]*$")
      row[++rows] = item substr(text, 1, at)
      text = substr(text, at + 1); item = ""; inside = 0
    }
    outer = outer text; last = text
  }
  # curl 7.29 prints its error after the code, 7.88 before it: without an error, wait for the next line to decide.
  function line(text, starts, ends,   fails) {
    fails = ends && text !~ /[}]$/ ? match(text, /curl: (\([0-9]+\)|option) /) : 0
    if (due != "" && text == "") return
    if (due != "") {
      if (fails == 1) error = substr(text, 1, 300)
      answer(due)
    }
    if (starts && text ~ /^@code=/) {
      due = substr(text, 7)
      if (error != "" || due !~ /^[02]00$/) answer(due)
    } else if (fails) {
      if (error == "") error = substr(text, fails, 300)
    } else if (head) {
      if (starts && text ~ /^\r?$/) head = 0
      else if (tolower(text) ~ /^retry-after: *[0-9]/) wait = int(substr(text, 13, 7))
    } else if (began) body(text)
    else if (starts && text ~ /^HTTP\//) head = 1
    else plain = plain text
  }
  function answer(code,   whole, listed, onward, why, i) {
    if (error ~ /^curl: \(28\)/) stop("late", "-", error "\n@code=000")
    if (error != "") stop(code == "000" && error !~ /^curl: \(5[256]\)/ ? "none" : "cut", "-", error "\n@code=000")
    whole = began && !depth && !quoted && !broken
    listed = rows || outer ~ /"(rows|items)": *(\[\]|null)/
    onward = whole && (listed || code == "410") ? value(outer, "continue") : ""
    if (code == "200") {
      if (!whole) stop("cut", "-", "@why=the answer is cut off, or is not JSON\n@code=000")
      for (i = 1; i <= rows; i++) print row[i]
      if (!listed) print outer
      if (rows && outer ~ /"more": *true/) onward = value(row[rows], "key") # etcd
      if (onward != "") stop("more", onward, "@why=the next page is the same one again\n@code=000")
      print "@code=200"
    } else {
      why = began ? value(outer, "message") : plain
      gsub(/\r/, "", why)
      why = (why == "" ? "" : "@why=" substr(why, 1, 300) "\n") (why ~ /system:anonymous/ ? "@anonymous\n" : "")
      why = why "@code=" code
      # The revision of the first page was compacted. This token continues at the current revision: an object that
      # exists throughout is still listed exactly once.
      if (code == "410" && onward != "") stop("more", onward, why)
      if (code == "429") stop("busy", wait > 0 ? wait : 1, why)
      print why
    }
    if (++ended == lists) stop("end", "-", "-")
    reset()
  }
  BEGIN { RS = "{"; reset() }
  NR > 1 { brace() }
  {
    n = split($0, part, "\n")
    for (j = 1; j <= n; j++) line(part[j], j > 1 || NR == 1, j < n)
  }
  END {
    if (stopped) exit
    if (due != "") answer(due)
    if (error != "") answer("000")
    stop(ended && !began && !head ? "none" : "late", "-", "@why=no whole answer came in time\n@code=000")
  }'
