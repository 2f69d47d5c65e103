"""Reads what is left of an etcd member's files, and writes a fresh database. Pure: bytes come and go as streams.

pages.py and tree.py read the database, log.py and replay.py add the write-ahead log, sieve.py drops garbage, objects.py
protects orphans, and fresh.py writes the result. Start at salvage.py.
"""
