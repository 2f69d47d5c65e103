"""Settings without which a cluster is open, or loses data. No guess takes them back. Pure."""

from __future__ import annotations

import re
from difflib import SequenceMatcher

__all__ = ["is_about_data", "is_alike", "would_lose"]

# By the names of flags, and the last parts of the names of settings.
_OF_DATA = """
    encryption-provider-config data-dir wal-dir name initial-cluster initial-cluster-token initial-cluster-state force-new-cluster
    etcd-prefix etcd-servers-overrides storage-backend service-cluster-ip-range cluster-cidr hostname-override root-dir root
    data-root graph storage-driver
"""
_OF_ACCESS = """
    authorization authorization-mode authorization-config authorization-kubeconfig authorization-webhook-config-file
    authentication authentication-config authentication-kubeconfig anonymous anonymous-auth enabled mode clientCAFile client-ca-file
    client-cert-auth peer-client-cert-auth trusted-ca-file peer-trusted-ca-file cert-file key-file peer-cert-file peer-key-file
    admission-control-config-file kubelet-certificate-authority service-account-issuer etcd-servers kubeconfig staticPodPath ExecStart
    config-file
"""
# The file with all such settings: without it, a kubelet lets anybody in. In a manifest it is the scheduler's, which is optional.
_OF_A_UNIT = "config"
_FLAG = re.compile(r"""(?<![\w/.-])-+ ?([A-Za-z][\w-]*)(?:[=: ]+["']?([^\s"'-][^\s"']*))?""")
_SETTING = re.compile(r"""^[\s{]*["']?([A-Za-z][\w-]*)["']?\s*[=: ]\s*["']?([^\s"',]*)""")
_VARIABLE = re.compile(r"\bETCD_([A-Z_]+)=?[\"']?([^\s\"']*)")


def is_alike(one: str, other: str, at_least: float = 0.85) -> bool:
    """Whether one may be a misspelling of the other."""
    return SequenceMatcher(None, one.lower(), other.lower()).ratio() >= at_least


def is_about_data(line: str) -> bool:
    """Whether the line says where data is, how it is encrypted, or whose it is."""
    return any(_is_one_of(name, _OF_DATA) for name, __ in _settings(line))


def would_lose(form: str, old: str, new: str) -> str:
    """The first such setting that the new text lacks, or has with another meaning; empty: there is none."""
    before, after = _settings(old), _settings(new)
    of_access = _OF_ACCESS if form == "manifest" else f"{_OF_ACCESS} {_OF_A_UNIT}"
    for name, value in sorted(before - after):
        is_of_data = _is_one_of(name, _OF_DATA)
        is_respelt = any(
            (is_alike(name, other, 0.8) and value == its)
            or (name == other and not is_of_data and is_alike(value, its, 0.8))
            for other, its in after - before
        )
        if (is_of_data or _is_one_of(name, of_access)) and not is_respelt:
            return name
    return ""


def _is_one_of(name: str, names: str) -> bool:
    """Also if it is misspelt: its author has meant it."""
    return any(is_alike(name, each, 0.9) for each in names.split())


def _settings(text: str) -> set[tuple[str, str]]:
    """Names and values, line by line: the text as a whole may be unreadable."""
    found: set[tuple[str, str]] = set()
    for line in (each for each in text.split("\n") if not each.lstrip().startswith("#")):
        found |= {pair for pair in _SETTING.findall(line) if pair[0] != "name"}  # that of a volume or a port
        found |= set(_FLAG.findall(line[max(0, line.find("--")) :])) if "--" in line else set()
        found |= {(name.lower().replace("_", "-"), value) for name, value in _VARIABLE.findall(line)}
    return found
