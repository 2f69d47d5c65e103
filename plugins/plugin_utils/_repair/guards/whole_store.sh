# shellcheck shell=sh
# Keeps steps out of a store of which the runtime sees only half. The runtime would record their files in the hidden
# database, and delete files on the mount that this database does not know.
# Needs: hidden_store.sh

# kr_half_store RUNTIME: print "STATE MOUNT PATH" for each daemon of the runtime whose store is hidden.
kr_half_store() {
  case $1 in
    docker) kr_hidden_store dockerd; kr_hidden_store containerd ;;
    containerd | crio) kr_hidden_store "$1" ;;
  esac
}

kr_store_is_whole() { [ -z "$(kr_half_store "$1")" ]; }

# kr_need_whole_store RUNTIME: refuse if its store is hidden.
kr_need_whole_store() {
  local mount
  mount=$(kr_half_store "$1" | awk 'NR == 1 { print $2 }')
  [ -z "$mount" ] || kr_refuse store_hidden \
    "the mount at $mount has changed since $1 started, so $1 sees only half of its store: repair that first"
}
