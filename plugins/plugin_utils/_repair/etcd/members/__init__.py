"""Changes etcd's members one at a time while there is a quorum: holds, replaces, promotes or removes a member."""
