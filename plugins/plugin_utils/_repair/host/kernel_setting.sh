# shellcheck shell=sh
# Set the sysctl KR_ARG_KEY to 1, also after the next boot. KR_ARG_MODULE: the kernel module that provides it, or empty.
# Writes only: files of ours.
# Optional: key module
KR_PLACE=/proc/sys/$(printf %s "$KR_ARG_KEY" | tr . /)
KR_LASTING=/etc/sysctl.d/zz-kuberevive.conf
KR_MODULES=/etc/modules-load.d/kuberevive.conf

# kr_lasting FILE LINE: append the line to a file of ours, unless the file has the line already.
kr_lasting() {
  ! grep -qsxF "$2" "$1" || return 0
  mkdir -p "${1%/*}" || kr_fail "${1%/*} could not be created"
  kr_backup "$1"
  { [ -s "$1" ] && cat "$1" || echo '# Kubernetes needs it for pods; written by a repair of Kuberevive.'; echo "$2"; } |
    kr_put "$1" 644 root:root || exit 4
  kr_did "wrote $1"
}

if [ -n "$KR_ARG_MODULE" ] && [ ! -e "$KR_PLACE" ]; then
  kr_limit 20 modprobe "$KR_ARG_MODULE" || kr_fail "the kernel module $KR_ARG_MODULE could not be loaded"
  kr_journal "modprobe $KR_ARG_MODULE"
  kr_did "loaded the kernel module $KR_ARG_MODULE"
fi
read -r kr_w <"$KR_PLACE"
if [ "$kr_w" != 1 ]; then
  echo 1 >"$KR_PLACE" || kr_fail "$KR_PLACE could not be written"
  kr_journal "$KR_ARG_KEY 1"
  kr_did "set $KR_ARG_KEY to 1"
fi
[ -z "$KR_ARG_MODULE" ] || kr_lasting "$KR_MODULES" "$KR_ARG_MODULE"
kr_lasting "$KR_LASTING" "$KR_ARG_KEY = 1"
kr_name=$(printf %s "$KR_ARG_KEY" | sed 's#\.#[./]#g')
for kr_f in $(grep -lsE "^[ 	]*${kr_name}[ 	]*=[ 	]*0" /etc/sysctl.conf /etc/sysctl.d/*.conf); do
  kr_note "$kr_f sets it to 0: change it there, or a later 'sysctl --system' may turn it off again"
done
