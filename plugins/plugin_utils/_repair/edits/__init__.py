"""Take back a bad edit (config_revert), with the operator's consent.

`config_ways` proposes up to three corrections, from a reference or as a guess that `config_guards` finds harmless. The
node tries each until the component stays up, and gets its files back if none helps.
"""
