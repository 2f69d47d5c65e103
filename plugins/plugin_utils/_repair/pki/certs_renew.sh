# shellcheck shell=sh
# Renews one node's certificates, with kubeadm if possible and else with openssl, and verifies each.
# KR_ARG_WORKING: not empty if the cluster works and must keep working, see certs_health.sh.
# KR_ARG_EARLIER: a run whose backups are restored instead of issuing new certificates, see run_undo.
# KR_ARG_UNUSABLE: the name of a certificate that is missing, damaged or not accepted, so that no undo must restore it.
# Rows: name|kind|path|key|CA|CA's key|CN|O,O|SANs|usages|server|cluster|soon|days (see certificate_rows.py).
# SANs: the names to add to those that the certificate has.
# If another host has the key of a CA, this runs twice. KR_ARG_REQUESTED: names for which it only makes a key and a
# request. KR_ARG_SIGNED: their certificates, as NAME|DER in base64.
# Writes only: the same identity again, in the place that the flag names.
# Needs: x509.sh certs_health.sh
# Requires: now
# Optional: command days earlier names offline requested rows signed skew unusable working

# Results are kept in variables, not files: a full disk must not make them look empty.
KR_BAD='' KR_FILES='' KR_WRONGS='' KR_FAILED=''

# kr_rows COMMAND: call COMMAND for every row, with the fields in KR_NAME … KR_DAYS, and with KR_SOON_SECONDS and
# KR_ENOUGH_SECONDS.
kr_rows() {
  local call
  call=$1
  while IFS='|' read -r KR_NAME KR_KIND KR_PATH KR_KEY KR_CA KR_CAKEY \
    KR_CN KR_ORGS KR_SANS KR_USAGES KR_SERVER KR_CLUSTER KR_SOON KR_DAYS; do
    KR_DAYS=${KR_DAYS:-$KR_ARG_DAYS}
    KR_SOON_SECONDS=$((${KR_SOON:-0} * 86400))
    # Minimum validity of a new one: enough not to be renewed again at once, if the CA lasts that long. How long the
    # certificates are valid beyond that (certificateValidityPeriod of kubeadm) is the cluster's choice.
    KR_ENOUGH_SECONDS=$(((KR_DAYS - 1 < ${KR_SOON:-0} ? KR_DAYS - 1 : ${KR_SOON:-0}) * 86400))
    [ -z "$KR_NAME" ] || "$call" </dev/null || return 1
  done <"$KR_WORK/rows"
}

# kr_bad SECONDS: succeed if the row's certificate is unusable or expires that soon; the reason is in KR_WRONG.
kr_bad() {
  kr_wrong "$KR_KIND" "$KR_PATH" "$KR_KEY" "$KR_CA" "$1"
  [ -n "$KR_WRONG" ]
}

kr_clock_agrees() {
  local offset
  offset=$(($(date +%s) - KR_ARG_NOW))
  [ "$offset" -ge "-$KR_ARG_SKEW" ] && [ "$offset" -le "$KR_ARG_SKEW" ] ||
    kr_refuse clock \
      "the clock of this node is wrong by $offset s, so new certificates would be, too: set the clock first"
}

# kr_certs_examine: record the row's files, SANs and expiry, and set KR_BAD if it needs renewal.
kr_certs_examine() {
  if kr_bad "$KR_SOON_SECONDS"; then KR_BAD=yes; fi
  KR_FILES="$KR_FILES $(kr_files)"
  { kr_sans_of "$KR_TEXT"; printf '%s\n' "$KR_SANS" | tr ',' '\n' | grep .; } | sort -u >"$KR_WORK/sans.$KR_NAME" &&
    kr_enddate "$KR_TEXT" >"$KR_WORK/ends.$KR_NAME" ||
    kr_refuse no_room "no space in $KR_WORK"
  if kr_lacks; then KR_BAD=yes; fi
}

# kr_lacks: succeed if the certificate in KR_TEXT lacks required SANs, and list them in KR_LACKING.
kr_lacks() {
  KR_LACKING=$(kr_sans_of "$KR_TEXT" | grep -vxF -f - "$KR_WORK/sans.$KR_NAME" | tr '\n' ' ')
  [ -n "$KR_LACKING" ]
}

# kr_files: print each file of the row that may be written, and the targets of symlinks among them.
kr_files() {
  local file
  {
    printf '%s\n%s\n' "$KR_PATH" "$KR_KEY"
    [ "$KR_KIND" = pair ] || kr_beside "$KR_PATH" "$(kr_conf_word "$KR_PATH" client-certificate)"
  } | while read -r file; do
    echo "$file"
    [ ! -L "$file" ] || readlink -f "$file"
  done
}

# kr_new_key OLD_TEXT: print a new private key of the same type and size as the old one.
kr_new_key() {
  case $1 in
    *id-ecPublicKey*)
      openssl ecparam -genkey -noout -name "$(printf '%s\n' "$1" | sed -n 's/.*ASN1 OID: *//p' | head -n 1)" ;;
    *)
      openssl genrsa "$(printf '%s\n' "$1" | sed -n 's/.*Public-Key: (\([0-9]*\) bit.*/\1/p' | head -n 1 |
        grep . || echo 2048)" ;;
  esac 2>/dev/null
}

# kr_old_values TEXT HEADING: print the usages below HEADING, spelled as in openssl's configuration.
kr_old_values() {
  printf '%s\n' "$1" | sed -n "/$2/{n;p;}" | tr ',' '\n' | sed 's/^ *//; s/ *$//' |
    sed -e 's/^Digital Signature$/digitalSignature/' -e 's/^Key Encipherment$/keyEncipherment/' \
      -e 's/^Data Encipherment$/dataEncipherment/' -e 's/^Key Agreement$/keyAgreement/' \
      -e 's/^Non Repudiation$/nonRepudiation/' -e 's/^TLS Web Server Authentication$/serverAuth/' \
      -e 's/^TLS Web Client Authentication$/clientAuth/' | tr '\n' ',' | sed 's/,$//'
}

# kr_extensions OLD_TEXT: print the openssl configuration with the new certificate's extensions.
kr_extensions() {
  local usage extended names
  usage=$(kr_old_values "$1" 'X509v3 Key Usage')
  extended=$(kr_old_values "$1" 'X509v3 Extended Key Usage')
  names=$(tr '\n' ',' <"$KR_WORK/sans.$KR_NAME" | sed 's/,$//')
  printf '[req]\ndistinguished_name=dn\n[dn]\n[ext]\nbasicConstraints=critical,CA:FALSE\n'
  kr_akid "$KR_WORK/signer.crt"
  printf 'keyUsage=critical,%s\n' "${usage:-digitalSignature,keyEncipherment}"
  # A certificate without extended usages is valid for all of them, and stays that way.
  [ -n "$1" ] && [ -z "$extended" ] || printf 'extendedKeyUsage=%s\n' "${extended:-${KR_USAGES:-clientAuth}}"
  [ -z "$names" ] || printf 'subjectAltName=%s\n' "$names"
}

# kr_one_issuer: refuse if the CA is being rotated and the renewal would change the certificate's issuer: clients that
# do not trust the new CA yet would lose access to a working cluster.
kr_one_issuer() {
  [ "$(grep -c -e '-BEGIN CERTIFICATE-' "$KR_CA" 2>/dev/null)" -gt 1 ] || return 0
  kr_cert "$KR_KIND" "$KR_PATH" >"$KR_WORK/old.crt"
  kr_ca_of_key "$KR_CA" "$KR_CAKEY" >"$KR_WORK/signer.crt" && kr_chains "$KR_CA" <"$KR_WORK/old.crt" || return 0
  kr_chains "$KR_WORK/signer.crt" <"$KR_WORK/old.crt" || kr_refuse rotation \
    "$KR_CAKEY is not of the CA that signed $KR_NAME, and $KR_CA has both: finish the rotation of the CA first"
}

# kr_certs_request: write a new key and signing request for the row to $KR_WORK/new.key and new.csr.
kr_certs_request() {
  local old subject organization
  rm -f "$KR_WORK/new.key" "$KR_WORK/new.csr" "$KR_WORK/new.crt"
  old=$(kr_cert "$KR_KIND" "$KR_PATH" | kr_x509 -noout -text 2>/dev/null)
  if [ -z "$old$KR_CN" ]; then # kubeadm has cut it off: its subject and its usages are gone
    echo "$KR_PATH has become unreadable" >"$KR_WORK/error"
    return 1
  fi
  kr_new_key "$old" >"$KR_WORK/new.key"
  kr_extensions "$old" >"$KR_WORK/ext"
  if [ -n "$old" ]; then
    # Before 3.0 the request names the public key of the certificate, whatever key signs it: so that is changed first.
    kr_cert "$KR_KIND" "$KR_PATH" | kr_x509 -signkey "$KR_WORK/new.key" 2>/dev/null |
      kr_x509 -x509toreq -signkey "$KR_WORK/new.key" -out "$KR_WORK/new.csr" 2>/dev/null
  else
    subject=
    for organization in $(echo "$KR_ORGS" | tr ',' ' '); do subject=$subject/O=$organization; done
    openssl req -new -config "$KR_WORK/ext" -key "$KR_WORK/new.key" -subj "$subject/CN=$KR_CN" \
      -out "$KR_WORK/new.csr" 2>/dev/null
  fi
}

# kr_sign: write a new key and certificate for the row to $KR_WORK/new.key and new.crt.
kr_sign() {
  local signed
  signed=$(printf '%s\n' "${KR_ARG_SIGNED:-}" | sed -n "s/^$KR_NAME|//p")
  if [ -n "$signed" ]; then
    mv "${KR_WORK%/*}/requested.$KR_NAME.key" "$KR_WORK/new.key" 2>"$KR_WORK/error" &&
      printf %s "$signed" | base64 -d | kr_x509 -inform DER -out "$KR_WORK/new.crt" 2>"$KR_WORK/error"
  elif ! kr_ca_of_key "$KR_CA" "$KR_CAKEY" >"$KR_WORK/signer.crt"; then
    echo "$KR_CAKEY does not match $KR_CA" >"$KR_WORK/error"
    return 1
  else
    kr_certs_request &&
      kr_issue "$KR_WORK/new.csr" "$KR_WORK/signer.crt" "$KR_CAKEY" "$KR_WORK/ext" "$KR_DAYS" "$KR_WORK/new.crt"
  fi
}

# kr_ask_for: report a signing request if the row is in KR_ARG_REQUESTED. The new key waits in the directory of this
# run, which only root can enter.
kr_ask_for() {
  case $NL$KR_ARG_REQUESTED$NL in *"$NL$KR_NAME$NL"*) ;; *) return 0 ;; esac
  kr_certs_request && mv "$KR_WORK/new.key" "${KR_WORK%/*}/requested.$KR_NAME.key" ||
    kr_fail "no request could be made for $KR_NAME: $(tail -n 1 "$KR_WORK/error" 2>/dev/null)"
  kr_value "request.$KR_NAME" "$(openssl req -in "$KR_WORK/new.csr" -outform DER | base64 | tr -d '\n')"
}

# kr_mode PATH DEFAULT: print the file's mode, or DEFAULT if it is missing, or empty with mode 644: the kubelet makes
# such a file where one that a pod mounts is missing.
kr_mode() {
  local mode
  mode=$(stat -L -c %a "$1" 2>/dev/null) || mode=$2
  [ -s "$1" ] || [ "$mode" != 644 ] || mode=$2
  echo "$mode"
}
kr_owner() { stat -L -c %u:%g "$1" 2>/dev/null | grep . || echo 0:0; }

kr_fresh_kubeconfig() {
  printf 'apiVersion: v1\nclusters:\n- cluster:\n    certificate-authority-data: %s\n' \
    "$(base64 <"$KR_CA" | tr -d '\n')"
  printf '    server: %s\n  name: %s\n' "$KR_SERVER" "$KR_CLUSTER"
  printf 'contexts:\n- context:\n    cluster: %s\n    user: %s\n  name: %s@%s\n' \
    "$KR_CLUSTER" "$KR_CN" "$KR_CN" "$KR_CLUSTER"
  printf 'current-context: %s@%s\nkind: Config\nusers:\n- name: %s\n  user:\n' "$KR_CN" "$KR_CLUSTER" "$KR_CN"
  kr_embedded "$KR_WORK/new.crt" "$KR_WORK/new.key" | sed 's/^/    /'
}

# kr_certs_place: install the new key and certificate in the row's files or kubeconfig.
kr_certs_place() {
  local crt
  crt=
  if [ "$KR_KIND" = pair ]; then crt=$KR_PATH
  elif [ -z "$KR_CN" ] && [ -n "$(kr_conf_word "$KR_PATH" client-key)" ]; then
    crt=$(kr_beside "$KR_PATH" "$(kr_conf_word "$KR_PATH" client-certificate)")
  fi
  if [ -n "$crt" ]; then
    kr_put "$KR_KEY" "$(kr_mode "$KR_KEY" 600)" "$(kr_owner "$KR_KEY")" <"$KR_WORK/new.key"
    kr_put "$crt" "$(kr_mode "$crt" 644)" "$(kr_owner "$crt")" <"$KR_WORK/new.crt"
    return
  fi
  if [ -n "$KR_CN" ]; then kr_fresh_kubeconfig
  else kr_embedded "$KR_WORK/new.crt" "$KR_WORK/new.key" | kr_relogin "$KR_PATH"; fi >"$KR_WORK/conf" ||
    kr_fail "no space in $KR_WORK, or $KR_PATH has a format in which nothing can be replaced"
  kr_put "$KR_PATH" "$(kr_mode "$KR_PATH" 600)" "$(kr_owner "$KR_PATH")" <"$KR_WORK/conf"
}

# kr_certs_make: sign and install the row. A failed write ends only the subshell, so old files can be restored.
kr_certs_make() {
  local said
  if ! kr_sign; then
    KR_FAILED="$KR_FAILED $KR_NAME: $(tail -n 1 "$KR_WORK/error" 2>/dev/null);"
  elif ! said=$(kr_certs_place); then
    KR_FAILED="$KR_FAILED $KR_NAME: ${said#@failed };"
  fi
}

# kr_rebuild: recreate the row's file if it is unreadable. Runs before kubeadm, which stops at an empty kubeconfig.
kr_rebuild() {
  [ -n "$KR_CN" ] && kr_bad "$KR_SOON_SECONDS" || return 0
  kr_certs_make
}

# kr_nowhere: set KR_WHERE to a kubeadm option for a server that refuses at once. Otherwise kubeadm waits seconds per
# certificate for the cluster's configuration. Used if no API server listens (KR_ARG_OFFLINE), or after one failure.
kr_nowhere() {
  printf '%s\n' 'apiVersion: v1' 'kind: Config' 'current-context: none' 'users: [{name: none, user: {}}]' \
    'clusters: [{name: none, cluster: {server: "https://127.0.0.1:1"}}]' \
    'contexts: [{name: none, context: {cluster: none, user: none}}]' >"$KR_WORK/none.conf" &&
    KR_WHERE="--kubeconfig $KR_WORK/none.conf"
}

# kr_kubeadm: renew KR_ARG_NAMES with kubeadm. After a failure, leave the rest to openssl.
kr_kubeadm() {
  local name
  [ -n "$KR_ARG_COMMAND" ] && kr_have kubeadm || return 0
  KR_WHERE=
  [ -z "${KR_ARG_OFFLINE:-}" ] || kr_nowhere
  for name in $KR_ARG_NAMES; do
    # shellcheck disable=SC2086 # the command is several words, and an option with its value
    if kr_limit 60 $KR_ARG_COMMAND "$name" $KR_WHERE >"$KR_WORK/kubeadm" 2>&1 </dev/null; then
      [ -n "$KR_WHERE" ] || ! grep -q 'rror reading configuration from the' "$KR_WORK/kubeadm" || kr_nowhere
      continue
    fi
    kr_note "$KR_ARG_COMMAND $name failed ($(grep . "$KR_WORK/kubeadm" | kr_redact | tail -n 1)); using openssl instead"
    return 0
  done
}

# kr_earlier: restore the files from the backups of run KR_ARG_EARLIER. A failed write ends only the subshell.
kr_earlier() {
  local found file copy said
  found=
  for file in $KR_FILES; do
    copy=$(kr_kept "$file" "$KR_ARG_EARLIER") && [ -f "$copy" ] && [ ! -L "$copy" ] || continue
    found=yes
    # shellcheck disable=SC2094 # kr_put writes another file
    said=$(kr_put "$file" "$(stat -c %a "$copy")" "$(stat -c %u:%g "$copy")" <"$copy") ||
      KR_WRONGS="$KR_WRONGS$file: ${said#@failed };"
  done
  [ -n "$found" ] || KR_WRONGS="run $KR_ARG_EARLIER has no copies of them;"
}

# kr_certs_prove: verify the row's key, validity and SANs; if needed, sign once more. Add problems to KR_WRONGS.
kr_certs_prove() {
  [ -z "${KR_ARG_EARLIER:-}" ] || KR_ENOUGH_SECONDS=86400
  if kr_bad "$KR_ENOUGH_SECONDS" || kr_lacks; then
    [ -n "${KR_ARG_EARLIER:-}" ] || kr_certs_make
    if kr_bad "$KR_ENOUGH_SECONDS"; then KR_WRONGS="$KR_WRONGS$KR_NAME $KR_WRONG;"; fi
  fi
  # A restored certificate may have fewer names.
  if [ -z "${KR_ARG_EARLIER:-}" ] && kr_lacks; then KR_WRONGS="$KR_WRONGS$KR_NAME lacks the name $KR_LACKING;"; fi
}

# kr_restore PATH: restore a file from this run's backup. Without space for a second file, overwrite the bad one.
# Sets KR_KEPT_COPY to the path of the backup.
kr_restore() {
  local behind
  KR_KEPT_COPY=$(kr_kept "$1") || return 0 # there was none before
  if [ -L "$KR_KEPT_COPY" ]; then
    if [ "$(readlink "$KR_KEPT_COPY")" = "$(readlink "$1")" ]; then # the link's target was written
      behind=$(readlink -f "$1")
      [ "$behind" = "$1" ] || kr_restore "$behind"
      return
    fi
  else
    [ ! -L "$1" ] && cmp -s "$KR_KEPT_COPY" "$1" && return 0
  fi
  KR_STAGED=${1%/*}/.kuberevive.$$
  kr_clone "$KR_KEPT_COPY" "$KR_STAGED" && kr_rename "$KR_STAGED" "$1" && return 0
  rm -f "$KR_STAGED"
  [ ! -L "$KR_KEPT_COPY" ] && [ ! -L "$1" ] && cat "$KR_KEPT_COPY" >"$1"
}

# kr_certs_back: restore all old files, and list the failures in KR_LOST.
kr_certs_back() {
  local file
  rm -f "${KR_WORK:?}"/* # the old files may need its room
  KR_LOST=
  for file in $KR_FILES; do kr_restore "$file" || KR_LOST="$KR_LOST $file (kept as $KR_KEPT_COPY)"; done
}

# kr_say: report the row as changed if its expiry date has changed.
kr_say() {
  local old_end now subject
  read -r old_end <"$KR_WORK/ends.$KR_NAME" || old_end=
  now=$(kr_cert "$KR_KIND" "$KR_PATH" | kr_ends)
  [ "$old_end" != "$now" ] || return 0
  subject=$(kr_cert "$KR_KIND" "$KR_PATH" | kr_x509 -noout -subject 2>/dev/null)
  kr_did "$KR_NAME: valid until $now (was: ${old_end:-unreadable}); $KR_PATH, $subject"
}

kr_renew() {
  local why lost file
  kr_have openssl || kr_refuse no_openssl "there is no openssl on this node, so new certificates could not be verified"
  kr_clock_agrees
  kr_alone control_plane 300
  kr_workplace
  printf '%s\n' "$KR_ARG_ROWS" >"$KR_WORK/rows" || kr_refuse no_room "no space in $KR_WORK"
  kr_rows kr_certs_examine
  [ -n "$KR_BAD" ] || return 0
  if [ -n "${KR_ARG_REQUESTED:-}" ]; then kr_rows kr_ask_for; return; fi
  if [ -n "$KR_ARG_WORKING" ]; then
    kr_rows kr_one_issuer
    kr_gate
  fi
  # shellcheck disable=SC2086 # a list of paths
  kr_backup $KR_FILES
  if [ -n "${KR_ARG_EARLIER:-}" ]; then kr_earlier
  else
    kr_rows kr_rebuild
    kr_kubeadm
    # shellcheck disable=SC2086 # a list of paths
    kr_flush $KR_FILES # kubeadm overwrites them in place
    KR_FAILED= # kubeadm may have repaired what failed before
  fi
  kr_rows kr_certs_prove
  rm -f "${KR_WORK%/*}"/requested.*.key # of a file that has several names, only one was needed
  if [ -n "$KR_WRONGS" ]; then
    kr_certs_back
    why="$KR_WRONGS$KR_FAILED"
    [ -z "$KR_LOST" ] ||
      kr_fail "not all new certificates are valid, and these old ones could not be restored:$KR_LOST: $why"
    kr_fail "not all new certificates are valid, so the old ones were restored: $why"
  fi
  if [ -n "$KR_ARG_WORKING" ] && ! kr_taken; then
    kr_certs_back
    lost=${KR_LOST:+, but for$KR_LOST}
    kr_fail "the new certificates are not in use, so the old ones were restored$lost: $KR_UNHEALTHY"
  fi
  [ -z "${KR_ARG_UNUSABLE:-}" ] || kr_journal "unusable $KR_ARG_UNUSABLE"
  for file in $KR_FILES; do
    kr_wrote "$file"
    [ ! -L "$file" ] || kr_wrote "$(readlink -f "$file")"
  done
  kr_rows kr_say
}

kr_renew </dev/null
