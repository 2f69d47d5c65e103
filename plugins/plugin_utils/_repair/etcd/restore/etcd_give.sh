# shellcheck shell=sh
# Streams the etcd database KR_ARG_DATABASE and the write-ahead log beside it. Only reads. KR_ARG_DO:
# list  says the size and the name of each file, in blocks of 4096 bytes
# give  the line @data, then KR_ARG_FILES ("BLOCKS PATH"), with zeros for each block that the disk cannot read; runs
#       without watchdog.sh, whose relays are for text
# Requires: do
# Optional: database files

kr_give_list() {
  set -- "$KR_ARG_DATABASE"
  case $1 in */snap/db) set -- "$1" "${1%/snap/db}"/wal/*.wal ;; esac
  kr_number=0
  for kr_file in "$@"; do
    kr_size=$(stat -L -c %s "$kr_file" 2>/dev/null) || { [ "$kr_number" -gt 0 ] && continue; kr_fail "it is gone"; }
    # Zeros after the end of a database that is cut off would become a part of a value. The log has checksums.
    [ "$kr_number" -eq 0 ] || kr_size=$((kr_size + 4095))
    kr_value "file_$kr_number" "$((kr_size / 4096)) $kr_file"
    kr_number=$((kr_number + 1))
  done
}

# Without fullblock, the dd of uutils drops what follows the last newline of a block.
kr_give_give() {
  echo @data
  printf '%s\n' "$KR_ARG_FILES" | while read -r kr_blocks kr_file; do
    [ "$kr_blocks" = 0 ] || dd if="$kr_file" bs=4096 count="$kr_blocks" iflag=fullblock conv=noerror,sync 2>/dev/null
  done
}

"kr_give_$KR_ARG_DO"
