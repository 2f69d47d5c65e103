"""Reads what is left of the files of an etcd member, and writes a fresh database of it. Pure: the bytes come and go as streams."""
