# shellcheck shell=sh
# Certificate helpers, for the repairs of layer pki. A key is never an argument of a command,
# only a file or a pipe.

# kr_login KUBECONFIG client-certificate|client-key [CERTIFICATE]: that in PEM, wherever it is, of who uses
# the file (see kubeconfig.sh).
kr_login() {
  kr_lies=$(kr_conf_word "$1" "$2" "${3:-}")
  if [ -n "$kr_lies" ]; then cat "$(kr_beside "$1" "$kr_lies")" 2>/dev/null
  else kr_conf_word "$1" "$2-data" "${3:-}" | base64 -d 2>/dev/null; fi
}

# kr_cert KIND PATH: the certificate in PEM.
kr_cert() {
  [ -s "$2" ] || return 0
  if [ "$1" = pair ]; then cat "$2"; else kr_login "$2" client-certificate; fi
}

# kr_public KIND PATH KEY: the public half of the private key.
kr_public() {
  if [ "$1" = pair ]; then openssl pkey -pubout -in "$3" 2>/dev/null
  else kr_login "$2" client-key | openssl pkey -pubout 2>/dev/null; fi
}

kr_ends() { kr_x509 -noout -enddate 2>/dev/null | sed 's/^notAfter=//'; }

# kr_sans_of TEXT: the alternative names in what openssl x509 -text says, sorted, one a line.
kr_sans_of() {
  printf '%s\n' "$1" | sed -n '/X509v3 Subject Alternative Name/{n;p;}' | tr -d ' ' | tr ',' '\n' |
    sed 's/^IPAddress:/IP:/' | sort
}

# kr_wrong KIND PATH KEY CA SECONDS: why it is no good for that long, into KR_WRONG; empty when it
# is. Its text: KR_TEXT.
# shellcheck disable=SC2034 # KR_WRONG and KR_TEXT are for the caller
kr_wrong() {
  kr_pem=$(kr_cert "$1" "$2")
  KR_WRONG='' KR_TEXT=''
  case $kr_pem in *BEGIN*) ;; *) KR_WRONG="contains no certificate"; return ;; esac
  if ! KR_TEXT=$(printf '%s\n' "$kr_pem" | kr_x509 -noout -text -enddate -pubkey -checkend "$5" 2>/dev/null); then
    KR_WRONG="expires $(kr_enddate "$KR_TEXT")"
    [ -n "$KR_TEXT" ] || KR_WRONG="contains no certificate"
    return
  fi
  kr_half=$(kr_public "$1" "$2" "$3")
  case $KR_TEXT in
    *"${kr_half:-no key}"*) ;;
    *) KR_WRONG="does not match its private key"; return ;;
  esac
  # openssl 1.0 says OK after an error, with exit code 0.
  case $(printf '%s\n' "$kr_pem" | openssl verify -partial_chain -CAfile "$4" 2>&1) in
    *rror*) KR_WRONG="was not signed by the CA in $4" ;;
    *OK*) ;;
    *) KR_WRONG="could not be verified against $4" ;;
  esac
}

kr_enddate() { printf '%s\n' "$1" | sed -n 's/^notAfter=//p'; }

# kr_ca_of_key CA KEY: the certificate in that file which the key fits: while a CA is being replaced
# there are two in it.
kr_ca_of_key() {
  kr_half=$(openssl pkey -in "$2" -pubout 2>/dev/null </dev/null)
  [ -n "$kr_half" ] || return 1
  kr_of=$(grep -c -e '-BEGIN CERTIFICATE-' "$1" 2>/dev/null)
  while [ "${kr_of:-0}" -gt 0 ]; do
    kr_one=$(awk -v n="$kr_of" '
      /-BEGIN CERTIFICATE-/ { i++; on = i == n }
      on { print }
      /-END CERTIFICATE-/ { on = 0 }' "$1")
    if [ "$(printf '%s\n' "$kr_one" | kr_x509 -noout -pubkey 2>/dev/null)" = "$kr_half" ]; then
      printf '%s\n' "$kr_one"
      return 0
    fi
    kr_of=$((kr_of - 1))
  done
  return 1
}

# kr_akid CA: how a certificate names its issuer's key. CAs that kubeadm made before 1.19 do not name their
# own, and openssl 3 fails then.
kr_akid() {
  case $(kr_x509 -in "$1" -noout -text 2>/dev/null </dev/null) in
    *'Subject Key Identifier'*) echo authorityKeyIdentifier=keyid ;;
  esac
}

# kr_issue CSR CA CAKEY EXTENSIONS DAYS OUT: the certificate in PEM; EXTENSIONS: a file with a section ext. It
# counts from five minutes ago, as Kubernetes' own do, for the clock of the node that gets it may be behind; openssl
# x509 can do that only since 3.4, openssl ca always could. CA: one certificate only. What openssl said:
# $KR_WORK/error. Needs kr_workplace.
kr_issue() {
  kr_from=$(($(date +%s) - 300))
  : >"$KR_WORK/index" && openssl rand -hex 16 >"$KR_WORK/serial" &&
    printf '[ca]\ndefault_ca=c\n[c]\ndatabase=%s\nserial=%s\nunique_subject=no\npolicy=p\n[p]\ncommonName=optional\n' \
      "$KR_WORK/index" "$KR_WORK/serial" >"$KR_WORK/ca.conf" || return 1
  openssl ca -batch -notext -preserveDN -config "$KR_WORK/ca.conf" -in "$1" -cert "$2" -keyfile "$3" \
    -extfile "$4" -extensions ext -md sha256 -startdate "$(kr_utc "$kr_from")" \
    -enddate "$(kr_utc $((kr_from + 300 + $5 * 86400)))" -outdir "$KR_WORK" -out "$6" \
    2>"$KR_WORK/error" </dev/null && [ -s "$6" ]
}

# kr_utc SECOND: as openssl ca and RFC 5280 want it.
kr_utc() {
  if [ "$(date -u -d "@$1" +%Y)" -lt 2050 ]; then date -u -d "@$1" +%y%m%d%H%M%SZ
  else date -u -d "@$1" +%Y%m%d%H%M%SZ; fi
}

# kr_embedded CRT KEY: both as a kubeconfig holds them, a line each.
kr_embedded() {
  for kr_half in certificate key; do
    printf 'client-%s-data: ' "$kr_half"
    base64 <"$1" | tr -d '\n'
    echo
    shift
  done
}

# kr_relogin KUBECONFIG [CERTIFICATE] <two lines KEY: VALUE: the file with these in the place of its user's
# certificate and key (see kubeconfig.sh); all else in it stays as it is written. Fails if one of them does
# not stand there in one piece.
kr_relogin() {
  {
    cat
    for kr_half in client-certificate client-key; do
      kr_lies=$(kr_conf_word "$1" "$kr_half" "${2:-}")
      if [ -n "$kr_lies" ]; then printf '%s: %s\n' "$kr_half" "$kr_lies"
      else printf '%s-data: ' "$kr_half"; kr_conf_word "$1" "$kr_half-data" "${2:-}"; fi
    done
    cat "$1"
  } | awk '
    function put(text, old, new,   out, head, i) {
      while (value[old] != "" && (i = index(text, value[old]))) {
        head = substr(text, 1, i - 1); text = substr(text, i + length(value[old]))
        if (text ~ /^(["\047 \t\r,}]|$)/ &&
          match(head, "(^|[\"\047 \t,{])" key[old] "[\"\047]?[ \t]*:[ \t]*[\"\047]?$")) {
          i = RSTART + index(substr(head, RSTART), key[old]) - 1
          out = out substr(head, 1, i - 1) key[new] substr(head, i + length(key[old])) value[new]
          found[old] = 1
        }
        else out = out head value[old]
      }
      return out text
    }
    NR <= 4 { key[NR] = substr($0, 1, index($0, ":") - 1); value[NR] = substr($0, index($0, ":") + 2); next }
    { print put(put($0, 3, 1), 4, 2) }
    END { exit !(found[3] && found[4]) }'
}

# kr_workplace: a directory of this step for what is being made, into KR_WORK; it goes when the step ends. (A master may
# sign for two nodes at once, so it has the shell's pid in its name.) With it goes what a run that was cut off (power,
# kill -9) left: there may be keys in it.
kr_workplace() {
  kr_v=$(kr_backup_dir) || kr_refuse no_room "there is no place on this node for a backup: free some space first"
  KR_WORK=$kr_v/work.$$
  for kr_left in /var/lib/kuberevive/*/work.* /run/kuberevive/*/work.* /dev/shm/kuberevive/*/work.*; do
    kill -0 "${kr_left##*.}" 2>/dev/null || rm -rf "$kr_left"
  done
  rm -rf "$KR_WORK"
  trap 'rm -rf "$KR_WORK"' EXIT
  kr_trap_signals
  mkdir -p "$KR_WORK" && chmod 700 "$KR_WORK" || kr_refuse no_room "no space in $kr_v"
}
