"""Where the container runtime and the units beside the components keep their settings, and what these name. Pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

__all__ = ["BESIDE", "EVENTS", "NOT_FROM_PEERS", "SETTINGS", "is_of_system", "is_written_at_work", "paths_in"]

# The unit of the etcd that Kubespray can set up for events.
EVENTS = "etcd-events"
# Units that installers put beside the components.
BESIDE = (EVENTS, "haproxy", "image-cri-shim", "keepalived", "kube-lb", "kube-proxy", "kube-vip", "nginx", "registry")
# The settings of these units differ between the nodes in ways that cannot be derived, such as a priority.
NOT_FROM_PEERS = (EVENTS, "keepalived", "kube-vip", "registry")
# The directories that a program reads even if its unit does not name them.
SETTINGS = {
    "containerd": ("/etc/containerd",),
    "crio": ("/etc/crio", "/etc/containers"),
    "docker": ("/etc/docker", "/etc/containerd"),
    "haproxy": ("/etc/haproxy",),
    "keepalived": ("/etc/keepalived", "/usr/local/etc/keepalived"),
    "nginx": ("/etc/nginx", "/usr/local/nginx/conf"),
}
_OF_SYSTEM = re.compile(
    r"/etc(/(hosts|resolv.conf|localtime|passwd|group|shadow|machine-id|os-release|ssl|environment))?"
    r"|/etc/(ssl/certs|pki|ca-certificates)(/.*)?|/(proc|sys|dev|run|var/run|var/log|tmp)(/.*)?"
)
_CERTIFICATE = re.compile(r"/etc/(ssl/certs|pki)/[^*]+\.(crt|cert|cer|key|pem)")
_COMMENT_OR_URL = re.compile(r"(?m)^[ \t]*[#;!].*|[ \t]#.*|://[^\s\"',]*")
_PATH = re.compile(r"(?<![\w/.+*})])/[\w.@+-]+/(?:[\w./@+*-]|:[0-9])+")
_QUOTED = re.compile(r"""["'](/[\w.@+-]+/[\w./@+ -]+)["']""")
_OF_SETTINGS = re.compile(r"/(usr/local/)?etc/.+|.+\.d")
_TAKES_DIRECTORY = re.compile(r"\b(config_path|hooks_dir|crt)[\s=]")
_BASE = re.compile(r"(?m)^[ \t]*(crt|ca)-base[ \t]+(\S+)")


def is_of_system(path: str) -> bool:
    """Return whether the path belongs to the operating system, although a component uses it."""
    return bool(_OF_SYSTEM.fullmatch(path))


def is_written_at_work(path: str) -> bool:
    """Return whether the path is a log or a similar file, of which a program only needs the directory."""
    return bool(re.search(r"\.(log([.-][0-9]+)?(\.gz)?|pid|sock|lock)$", path))


def paths_in(content: bytes) -> dict[str, bool]:
    """Return the paths and patterns that a file may name, each with whether a directory there holds settings.

    Other directories hold data, such as the root of the runtime. The node decides which of the paths exist.
    """
    if b"\0" in content or b"-----BEGIN " in content:
        return {}
    found: dict[str, bool] = {}
    is_script = content.startswith(b"#!")
    for word, line in _words(_COMMENT_OR_URL.sub("", content.decode(errors="replace"))):
        is_log = is_written_at_work(word)
        path = posixpath.normpath(posixpath.dirname(word) if is_log else word)
        if is_of_system(posixpath.dirname(path) if "*" in path else path) and not _CERTIFICATE.fullmatch(path):
            continue
        # A script also names what it inspects or cleans up.
        if is_script and ("*" in path or not path.startswith(("/etc/", "/opt/", "/usr/local/"))):
            continue
        has_settings = bool(_OF_SETTINGS.fullmatch(path) or _TAKES_DIRECTORY.search(line))
        found[path] = found.get(path, False) or (has_settings and not is_script and not is_log)
    return found


def _words(text: str) -> Iterator[tuple[str, str]]:
    """Yield each absolute path with its line. Of haproxy's base directories, yield only the files that are used."""
    bases = dict(_BASE.findall(text))
    for line in _BASE.sub("", text).splitlines():
        yield from ((word, line) for word in (*_PATH.findall(line), *_QUOTED.findall(line)))
        for kind, name in re.findall(r"\b(crt|ca)(?:-file)?\s+(\w[\w./-]*)", line):
            if bases.get(kind, "").startswith("/"):
                yield f"{bases[kind]}/{name}", line
