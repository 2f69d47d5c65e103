# shellcheck shell=sh
# Part of section boot: fstab, mounts and disks, the next kernel and its modules, sysctl files, the hardware clock.

# Print fstab as rows. The values of options, and a server's login, may be secret.
# guard:            awk "$KR_BOOT_FSTAB" FILE
# leaves the node:  UUID=0a1b /data ext4 noatime,nofail
# stays:            //server/share /data cifs user=me,password=hunter2 0 0
# stays:            //server/share /data cifs password="a,hunter2" 0 0
# stays:            https://me:hunter2@server /data davfs defaults 0 0
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_FSTAB='
  { sub(/\r$/, "") }
  /^[ \t]*#/ || !NF { next }
  {
    sub(/[^\/]*@/, "blanked@", $1); gsub(/"[^"]*"/, "", $4); options = ""
    for (n = split($4, option, ","); n; n--) {
      if (option[n] !~ /^(size|mode|errors|data|x-systemd[.a-z-]*)=/) sub(/=.*/, "=", option[n])
      options = option[n] (options == "" ? "" : ",") options
    }
    printf "%s\t%d\t%s %s %s %s\n", FILENAME, FNR, $1, $2, $3, options
  }'

# Print the mounts of the machine itself as POINT DEVICE-NUMBER ROOT TYPE SOURCE OPTIONS. Only local ones keep the rest.
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_MOUNTS='
  $5 ~ /\/(pods|overlay2|containers|plugins)\/|^\/(run|proc|dev)\/|^\/sys\/./ { next }
  {
    for (n = 7; n < NF && $n != "-"; n++) continue
    is_local = $(n + 2) ~ /^\/dev\// || $(n + 1) == "tmpfs"
    print $5, $3, $4, $(n + 1), (is_local ? $(n + 2) : "-"), $6 (is_local ? "," $(n + 3) : "")
  }'

# kr_boot_source SOURCE: report whether the device, file or directory of a line of fstab exists, and a device's type.
kr_boot_source() {
  local source tag type
  source=$1
  case $1 in *\\*) source=$(kr_unescaped "$1") ;; esac
  tag=${source#*=} tag=${tag#\"} tag=${tag%\"}
  case $tag in *[\ /]*) tag=$(printf %s "$tag" | sed 's/ /\\x20/g; s,/,\\x2f,g') ;; esac
  case $1 in
    UUID=*) source=/dev/disk/by-uuid/$tag ;;
    LABEL=*) source=/dev/disk/by-label/$tag ;;
    PARTUUID=*) source=/dev/disk/by-partuuid/$tag ;;
    PARTLABEL=*) source=/dev/disk/by-partlabel/$tag ;;
    /[!/]*) ;;
    *) return 0 ;;
  esac
  kr_boot_path "$source"
  type='?'
  case $KR_IS in
    special | file | empty) ! kr_have blkid || type=$(kr_limit 3 blkid -p -s TYPE -o value "$KR_FOUND_AT")
      [ $? -le 2 ] || type='?' ;;
  esac
  [ ! -L "$source" ] || source=$(readlink -f "$source")
  printf 'val\tsource\t%s\t%s\t%s\t%s\n' "$1" "$KR_IS" "$type" "$source"
}

# Print the errors of findmnt --verify as rows: a parse error has its line, another one its mount point. Left out
# are the sources, which may have a password, and what systemd puts right: a missing mount point, and the order.
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_VERIFIED='
  match($0, /parse error at line [0-9]+/) { printf "/etc/fstab\t%d\t-\n", substr($0, RSTART + 20, RLENGTH - 20) }
  /^[^ ]/ { point = $1 }
  match($0, /unsupported source tag|unreachable source|target specified more than once|[^ ]* seems unsupported/) {
    printf "/etc/fstab\t0\t%s %s\n", point, substr($0, RSTART, RLENGTH)
  }'

# kr_boot_verify: let findmnt judge an fstab that no boot has read.
kr_boot_verify() {
  local said
  [ "$(stat -L -c %Z /etc/fstab)" -ge "${KR_BOOTED:-0}" ] || return 0
  said=$(kr_limit 10 env LC_ALL=C findmnt --verify --tab-file /etc/fstab 2>&1 </dev/null)
  [ $? -le 1 ] || kr_val findmnt_failed yes
  kr_text rows.findmnt "$(printf '%s\n' "$said" | awk "$KR_BOOT_VERIFIED")"
}

# kr_boot_disks: report what the block devices are made of, and when the files that set them up and those of the boot
# loader last changed.
kr_boot_disks() {
  kr_limit 5 lsblk -nrpo NAME,KNAME,PKNAME,TYPE,TRAN,SUBSYSTEMS </dev/null | sed "s/^/val${TAB}device$TAB/"
  [ ! -f /etc/crypttab ] || awk '$1 ~ /^[^#]/ && $4 !~ /noauto/ { print "val\tcrypttab\t" $1 }' /etc/crypttab
  kr_boot_files /etc/crypttab /etc/mdadm.conf /etc/mdadm/mdadm.conf /etc/lvm/lvm.conf /etc/lvm/lvmlocal.conf \
    /etc/multipath.conf /etc/default/grub /etc/default/grub.d/*.cfg /etc/grub.d/* /etc/kernel/cmdline \
    /boot/grub*/grub.cfg /boot/efi/EFI/*/grub.cfg /boot/loader/loader.conf /boot/loader/entries/*.conf \
    /boot/firmware/cmdline.txt /boot/extlinux/extlinux.conf /boot/grub*/custom.cfg /boot/grub*/user.cfg
  [ -n "$KR_FILES" ] || return 0
  kr_boot_on "$KR_FILES" stat -L -c "val${TAB}early_file$TAB%Z %Y %n"
  kr_boot_packages "$KR_FILES"
}

kr_boot_mounts() {
  local rows
  kr_out mounts awk "$KR_BOOT_MOUNTS" /proc/self/mountinfo
  kr_out root_flags grep -oE '(^| )r[ow]( |$)' /proc/cmdline
  kr_boot_files /etc/fstab
  [ -n "$KR_FILES" ] || return 0
  rows=$(awk "$KR_BOOT_FSTAB" /etc/fstab)
  kr_text rows.fstab "$rows"
  kr_boot_each "$(printf '%s\n' "$rows" | awk '!seen[$3]++ { print $3 }')" kr_boot_source
  kr_boot_each "$(printf '%s\n' "$rows" | awk '$4 ~ /^\/./ { print $4 }')" kr_boot_path
  kr_boot_verify
}

# Print the sysctl files as rows, each with the value that the kernel has now.
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_SYSCTL='
  { gsub(/[ \t\r]+/, " "); sub(/^ ?-?/, "") }
  /^(net|kernel|fs|vm|user)[.\/][A-Za-z0-9_.\/*-]+ ?= ?[-0-9 ]+$/ {
    path = $0; sub(/ ?=.*/, "", path); if (path ~ /^[a-z]+\./) gsub(/\./, "/", path)
    now = ""
    if (path ~ /max|_ttl|port_range|disable|forward|min_free|hugepages$|nr_open|arp_ignore/ && path !~ /\*/) {
      getline now <("/proc/sys/" path); close("/proc/sys/" path); gsub(/\t/, " ", now)
    }
    printf "%s\t%d\t%s=%s\n", FILENAME, FNR, $0, now
  }'

# Print the loaded modules that the kernel in `home` lacks.
# shellcheck disable=SC2016 # fields of awk
KR_BOOT_LACKS='
  BEGIN {
    while ((getline line <"/proc/modules") > 0) { sub(/ .*/, "", line); lacking[line] = 1 }
    for (n = split("modules.dep modules.builtin", list, " "); n; n--)
      while ((getline line <(home "/" list[n])) > 0) {
        sub(/:.*/, "", line); module = line; sub(/.*\//, "", module); sub(/\.ko.*/, "", module); gsub(/-/, "_", module)
        if (module in lacking) print module, (n == 2 ? "/" : line ~ /^\// ? line : home "/" line)
      }
  }'

# kr_boot_next_kernel: print the version of the kernel that grubby names, or else of the newest one. The suffix of a
# release such as .el8_10 must not count, or the release's first kernel would come after its updates.
kr_boot_next_kernel() {
  { ! kr_have grubby || kr_limit 10 grubby --default-kernel </dev/null; } | sed -n 's,^/.*vmlinuz-,,p' | grep . ||
    printf '%s\n' /boot/vmlinuz-[0-9]* | sed '/rescue/d; /\*/d; s,.*/vmlinuz-,,; h; s/\.el[0-9].*//; G; s/\n/ /' |
    sort -k 1,1V -k 2,2V | sed -n '$s/.* //p'
}

# kr_boot_kernel: report the loaded modules, and which of them the next kernel has.
kr_boot_kernel() {
  local now next file module
  now=''
  read -r now </proc/sys/kernel/osrelease
  next=$(kr_boot_next_kernel)
  next=${next:-$now}
  kr_val kernel "$now $next"
  for file in /boot/initrd.img-* /boot/initramfs-* /boot/initrd-*; do [ ! -s "$file" ] || kr_val initrd "$file"; done
  kr_out modules awk '{ print $1, $4 }' /proc/modules
  kr_text next_modules "$(awk -v home="/lib/modules/$next" "$KR_BOOT_LACKS" </dev/null | while read -r module file; do
    if [ "$file" = / ]; then echo "$module builtin"; elif [ -s "$file" ]; then echo "$module file"; fi
  done)"
}

kr_boot_module_files() {
  kr_boot_rows modules '^[A-Za-z0-9_-]+( |$)' /etc/modules-load.d/*.conf /usr/local/lib/modules-load.d/*.conf \
    /usr/lib/modules-load.d/*.conf
  kr_boot_rows modprobe '^(blacklist +[^ ]+|install +[^ ]+ +[^ ]*(true|false))( *#.*)?$' /etc/modprobe.d/*.conf \
    /usr/local/lib/modprobe.d/*.conf /usr/lib/modprobe.d/*.conf /lib/modprobe.d/*.conf
}

# kr_boot_clock: report the hardware clock, the node's time, and the offset of a hardware clock that has local time.
kr_boot_clock() {
  local seconds
  read -r seconds </sys/class/rtc/rtc0/since_epoch || return 0
  kr_val hardware_clock "$seconds $(date '+%s %z')"
  ! grep -qsx LOCAL /etc/adjtime || kr_val local_clock yes
  kr_have hwclock || kr_val lacks_hwclock yes
}

kr_boot_sysctls() {
  local file
  set -- /etc/sysctl.d/*.conf /usr/local/lib/sysctl.d/*.conf /usr/lib/sysctl.d/*.conf /etc/ufw/sysctl.conf
  for file in "$@"; do [ ! -e "$file" ] || kr_val files.sysctl "$file"; done
  kr_boot_files "$@"
  kr_out rows.sysctl kr_boot_on "$KR_FILES" awk "$KR_BOOT_SYSCTL" /dev/null
}

kr_boot_machine() {
  kr_val system "$(sed -n 's/^\(VERSION_\)\{0,1\}ID=//p' /etc/os-release | tr -d '"' | sort -r | paste -s -d ' ' -)"
  kr_boot_mounts
  kr_boot_disks
  kr_boot_sysctls
  [ ! -e /run/systemd/container ] || return 0 # its kernel and its clock are those of its host
  kr_boot_kernel
  kr_boot_module_files
  kr_boot_clock
}
