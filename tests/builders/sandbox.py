"""Runs a command with only the system calls that a systemd unit allows. Usage: sandbox.py GROUP PROGRAM WORD…"""

import ctypes
import os
import subprocess
import sys

_KILL, _ALLOW = 0x80000000, 0x7FFF0000  # of seccomp.h


def _calls(group):
    said = subprocess.run(["systemd-analyze", "syscall-filter", group], capture_output=True, text=True, check=True)
    for name in (line.strip() for line in said.stdout.splitlines()[1:]):
        if name.startswith("@"):
            yield from _calls(name)
        elif name.isidentifier():
            yield name


def confine(group):
    """Allow this process and its children only the calls of a group, such as @system-service. Any other one kills."""
    seccomp = ctypes.CDLL("libseccomp.so.2")
    seccomp.seccomp_init.restype = ctypes.c_void_p
    rules = ctypes.c_void_p(seccomp.seccomp_init(ctypes.c_uint32(_KILL)))
    for name in set(_calls(group)):
        # The number is negative for a call of another architecture.
        if (number := seccomp.seccomp_syscall_resolve_name(name.encode())) >= 0:
            assert seccomp.seccomp_rule_add(rules, ctypes.c_uint32(_ALLOW), number, 0) == 0
    assert seccomp.seccomp_load(rules) == 0


if __name__ == "__main__":
    confine(sys.argv[1])
    os.execv(sys.argv[2], sys.argv[2:])
