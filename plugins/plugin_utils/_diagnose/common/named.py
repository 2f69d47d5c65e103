"""The programs and files that a configuration names, and that must be on a node before the node can use it. Pure.

Left out is what a later repair brings once the configuration names it: CAs, kubeconfigs, the files of a component's
flags, and network plugins.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..._inspect.text.manifests import ManifestUnreadable, pod_of
from ..._inspect.text.mounts import paths_of
from ..._inspect.text.paths import is_below

__all__ = ["named_in", "values_of"]

_PROGRAMS = "BinaryName runtime_path runtime_engine monitor_path"
_FILES = (
    # container runtimes
    "imports base_runtime_spec ConfigPath conf_template ca_file cert_file key_file seccomp_profile seccomp-profile "
    "tlscacert tlscert tlskey root data-root graph "
    # the kubelet
    "resolvConf resolv-conf tlsCertFile tlsPrivateKeyFile containerRuntimeEndpoint container-runtime-endpoint "
    "image-credential-provider-config image-credential-provider-bin-dir "
    # configurations of webhooks and of admission
    "certificate-authority client-certificate client-key tokenFile kubeConfigFile "
    # units; systemd ignores a missing file behind "-"
    "ExecStart ExecStartPre ExecStartPost EnvironmentFile"
)
# Their programs create these paths, or do without them.
_OPTIONAL = re.compile(
    r"/var/lib/(containerd|docker|containers/storage)/?|/etc/containerd/config.toml|.*/dockershim.sock|.*[*?%$].*"
)
_COMMENT = re.compile(r"(?:^|[ \t])#.*|^[ \t]*;.*", re.MULTILINE)
_WORD = r"""(?:["']{3}|["'])[^"'\n]*["']|[^\s"',\[\]{}]+"""
_TABLE_OF_PLUGIN = re.compile(r"^\s*\[proxy_plugins\.[^\[]*", re.MULTILINE)


def values_of(text: str, keys: str) -> list[str]:
    """Return the values of these keys at any depth of TOML, JSON, YAML, a unit or flags, even in a damaged file."""
    names = "|".join(keys.split())
    setting = rf"""(?:(?<![\w/-])|(?<=--))(?:{names})["']?[^\S\n]*[=:](?:\s*(?=")|[^\S\n]*)(\[[^\]]*|{_WORD})"""
    values = re.findall(setting, _COMMENT.sub("", text), re.IGNORECASE)
    words = (word for value in values for word in (value[1:].split(",") if value.startswith("[") else [value]))
    return [bare for word in words if (bare := word.strip().strip("\"'"))]


def named_in(text: str) -> list[str]:
    """Return absolute paths, and the bare names of programs that are looked up in PATH."""
    try:
        return sorted(set(_volumes(text)))
    except ManifestUnreadable:
        pass
    sockets = values_of("\n".join(_TABLE_OF_PLUGIN.findall(text)), "address")
    files = (each.removeprefix("unix://").lstrip("@+!:") for each in (*values_of(text, _FILES), *sockets))
    return sorted(
        {each for each in files if each.startswith("/") and not _OPTIONAL.fullmatch(each)} | {*_programs(text)}
    )


def _programs(text: str) -> Iterator[str]:
    yield from values_of(text, _PROGRAMS)
    if '"runtimes"' in text:  # Docker
        yield from values_of(text, "path")
    for kind in values_of(text, "runtime_type runtimeType"):
        if kind.startswith("/"):
            yield kind
        elif (shim := re.fullmatch(r".+\.([\w-]+)\.(v\d+)", kind)) and shim[1] != "runc":
            yield f"containerd-shim-{shim[1]}-{shim[2]}"


def _volumes(text: str) -> Iterator[str]:
    """Yield the host paths that the pod needs to start. Raise ManifestUnreadable for other files."""
    pod = pod_of(text)
    of_flags = paths_of(pod)
    for volume in pod["spec"].get("volumes") or ():
        host = volume.get("hostPath") if isinstance(volume, dict) else None
        if isinstance(host, dict) and host.get("type") in ("File", "Directory", "Socket", "CharDevice", "BlockDevice"):
            path = str(host.get("path")).rstrip("/")
            if path and not any(is_below(each, path) for each in of_flags):
                yield path
