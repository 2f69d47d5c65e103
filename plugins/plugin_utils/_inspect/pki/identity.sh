# shellcheck shell=sh
# Part of section pki: the keys of service accounts, which of them signed the tokens of pods, and keys that a repair has
# replaced under running processes.

# kr_pki_accounts TEXT MANIFEST: report each service account key that the flags in TEXT name, with its role: "signs"
# tokens, or kube-apiserver "takes" (accepts) the tokens that it signed.
kr_pki_accounts() {
  [ -n "$KR_OPENSSL" ] || return 0
  kr_next=''
  set -f
  for kr_w in $1; do
    case $kr_w in
      -*=*) kr_next=${kr_w%%=*} kr_w=${kr_w#*=} ;;
      -*) kr_next=$kr_w; continue ;;
    esac
    case $kr_next in
      *service-account-signing-key-file | *service-account-private-key-file)
        kr_pki_account signs "$kr_w" "${2:-}" ;;
      *service-account-key-file) kr_pki_account takes "$kr_w" "${2:-}" ;;
    esac
    kr_next=''
  done
  set +f
}

# kr_pki_account ROLE PATH MANIFEST: report one key's public half. MANIFEST maps a static pod's path to the node's.
kr_pki_account() {
  kr_f=$2
  [ -f "$2" ] || [ ! -f "$3" ] || kr_f=$(kr_mounted "$3" "$2")
  kr_pki_half "${kr_f:-$2}"
  kr_val account "$1|${kr_f:-$2}|$KR_HALF"
}

# kr_pki_half FILE: set KR_HALF to the public key in base64; "several" if FILE has more than one, empty if none. The
# last result is reused, as components share files. A plain public key needs no openssl.
kr_pki_half() {
  [ "$1" != "${KR_HALF_OF:-}" ] || return 0
  KR_HALF_OF=$1 KR_HALF=''
  kr_stat "$1"
  kr_begun=0 kr_on=''
  while IFS= read -r kr_l || [ -n "$kr_l" ]; do
    case $kr_on$kr_l in
      *-BEGIN*KEY-* | *'-BEGIN CERTIFICATE-'*) kr_on=1 kr_begun=$((kr_begun + 1)) kr_kind=$kr_l ;;
      *-END*-----*) kr_on= ;;
      1*) KR_HALF=$KR_HALF${kr_l%[!A-Za-z0-9+/=]} ;;
    esac
  done 2>/dev/null <"$1"
  case $kr_begun$kr_on:${kr_kind:-} in
    1:*'-BEGIN PUBLIC KEY-'*) ;;
    1:*'PRIVATE KEY-'*) kr_openssl pkey -in "$1" -pubout ;;
    1:*CERTIFICATE-*) kr_openssl x509 -in "$1" -noout -pubkey ;;
    1:*) kr_openssl rsa -RSAPublicKey_in -in "$1" -pubout ;;
    *) if [ "$kr_begun" -gt 1 ]; then KR_HALF=several; else KR_HALF=; fi ;;
  esac
}

# kr_pki_replaced: report what keys_put.sh has noted since the boot: retired keys, and the components that have been
# running since before their keys were replaced.
kr_pki_replaced() {
  { while read -r kr_what kr_value; do
    if [ "$kr_what" = retired ]; then kr_val retired "$kr_value"
    elif kr_since "$kr_what" && [ $((KR_SINCE - KR_BOOT)) -le "$kr_value" ]; then kr_val not_loaded "$kr_what"; fi
  done </run/kuberevive/replaced-keys; } 2>/dev/null
}

# kr_pki_tokens KUBELET-DIRECTORY LOGS: report the service account tokens in pods' volumes. The kubelet names a token's
# directory after the time at which it wrote the token.
kr_pki_tokens() {
  kr_pods=$1/pods
  set -- "$2"/*
  kr_logs=$*
  set --
  for kr_d in "$kr_pods"/*/volumes/kubernetes.io~projected/*/..2* "$kr_pods"/*/volumes/kubernetes.io~secret/*/..2*; do
    case $kr_d in *~projected/* | *-token-?????/..2*) ;; *) continue ;; esac
    [ ! -f "$kr_d/token" ] || [ ! -f "$kr_d/namespace" ] ||
      set -- "$@" "$kr_d/token"
  done
  [ $# -eq 0 ] || kr_token_headers "$kr_logs" "$@"
}

# kr_token_headers PODS FILE…: print only each token's header, which names the signing key. PODS lists the pods' log
# directories, NAMESPACE_NAME_UID.
# guard:            kr_token_headers '' FILE
# leaves the node:  eyJhbGciOiJSUzI1NiJ9.e30.c2ln\nthat header says RS256
# stays:            eyJhbGciOiJSUzI1NiJ9.hunter2.hunter2
# stays:            eyJhbGciOihunter2
# stays:            hunter2.e30.c2ln
kr_token_headers() {
  kr_names=$1
  shift
  KR_PODS=$kr_names awk '
    BEGIN {
      for (n = split(ENVIRON["KR_PODS"], pods, " "); n; n--) {
        sub(/.*\//, "", pods[n]); split(pods[n], part, "_"); named[part[3]] = part[1] "/" part[2]
      }
    }
    FNR == 1 && /^eyJhbGciOi[A-Za-z0-9_-]*\.[A-Za-z0-9_-]+\.[A-Za-z0-9_-]+$/ {
      n = split(FILENAME, at, "/"); pod = at[n - 5] in named ? named[at[n - 5]] : at[n - 5]
      print "val\ttoken\t" substr($0, 1, index($0, ".") - 1) "|" pod "|" FILENAME
    }' "$@" 2>/dev/null
}
