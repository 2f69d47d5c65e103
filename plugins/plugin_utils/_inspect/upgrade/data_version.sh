# shellcheck shell=sh
# Reports the versions in the database of etcd in KR_ARG_DATA_DIR, if that is given and has one. Changes nothing.
# Needs: etcd_files.sh
# Requires: data_dir

# kr_etcd_data_version FILE: print the cluster version and the storage version of a database of etcd. Their buckets are
# so small that they are stored in the list of buckets.
kr_etcd_data_version() {
  kr_etcd_bolt "$1" '
    BEGIN {
      if (!heads()) exit
      page = newest_root()
      if (!read(page * size, size) || number(0, 8) != page) exit
      for (at = 0; at < size; at++) text = text sprintf("%c", byte[at] > 45 && byte[at] < 123 ? byte[at] + 0 : 32)
      if (match(text, /clusterVersion[0-9]+[.][0-9]+/)) printf "%s ", substr(text, RSTART + 14, RLENGTH - 14)
      if (match(text, /storageVersion[0-9]+[.][0-9]+/)) printf "%s", substr(text, RSTART + 14, RLENGTH - 14)
    }'
}

kr_report_data_version() {
  [ ! -f "$1/member/snap/db" ] || kr_value etcd_data "$(kr_etcd_data_version "$1/member/snap/db")"
}

[ -z "$KR_ARG_DATA_DIR" ] || kr_report_data_version "$KR_ARG_DATA_DIR"
