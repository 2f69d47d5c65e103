"""The follow-up reads: what is read after an inspection, if the facts call for it. One file *_read.py for each."""
