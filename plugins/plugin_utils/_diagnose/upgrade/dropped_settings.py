"""The kubelet's settings and flags that its files had before an upgrade, and how to put them back. Pure.

kubeadm writes config.yaml anew from the ConfigMap kubelet-config. It keeps the flags in kubeadm-flags.env, but takes
the word after a flag without "=" for its value.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Any

import yaml

from ..._inspect.text.flags import flags_of
from ..._inspect.text.yaml_text import load_yaml
from ..kubelet.removed_flags import REMOVED_FLAGS
from .hand_edits import Edit, flag_edits, rewritten, with_flags

__all__ = ["env_edits", "nested", "setting_edits", "with_env_edits", "with_settings"]

_Path = tuple[str, ...]
# What kubeadm fills in unless the ConfigMap says otherwise, as a pattern.
_DEFAULTS = {
    "authentication.anonymous.enabled": "False",
    "authentication.webhook.enabled": "True",
    "authorization.mode": "Webhook",
    "cgroupDriver": "systemd",
    "clusterDNS": r"\['(?!169\.254\.)[^',]*(\.10|:a)'\]",  # the tenth address of the Services
    "clusterDomain": r"cluster\.local",
    "healthzBindAddress": r"127\.0\.0\.1",
    "healthzPort": "10248",
    "resolvConf": r"/run/systemd/resolve/resolv\.conf",
    "rotateCertificates": "True",
}
_NO_SETTINGS = ("apiVersion", "kind")
_DURATION = re.compile(r"(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s)?")
_ARGUMENTS = re.compile(r'^(KUBELET_KUBEADM_ARGS=")([^"\\\n]*)"$', re.MULTILINE)
# kubeadm removes these on purpose.
_MOVED_FLAGS = ("container-runtime-endpoint", *REMOVED_FLAGS)


def setting_edits(old_text: str, new_text: str) -> tuple[Edit, ...]:
    """Return the old settings that the new configuration lacks. Raise ValueError if a text is none.

    To change the ConfigMap and then let kubeadm write the file is the usual way to change a setting. So another value
    than kubeadm's default is taken for such a change, unless the old file shows that somebody has edited it.
    """
    old, new = _document(old_text), _document(new_text)
    is_edited = list(old) != sorted(old) or bool(re.search(r"(?m)(^| )#", old_text))
    present = dict(_leaves(new))
    edits = []
    for path, value in _leaves(old):
        if path[0] in _NO_SETTINGS or _meaning(value) == _meaning(present.get(path)) or _is_default(path, value):
            continue
        if is_edited or _is_default(path, present.get(path)):
            edits.append(Edit("setting", path, value))
    return tuple(edits)


def with_settings(new_text: str, edits: Iterable[Edit]) -> str:
    """Return the new configuration with these settings."""
    return rewritten(new_text, nested(edits, _document(new_text)))


def nested(edits: Iterable[Edit], document: dict[str, Any]) -> dict[str, Any]:
    """Put the settings into the document, and return it."""
    for edit in edits:
        mapping = document
        for key in edit.path[:-1]:
            if not isinstance(mapping.get(key), dict):
                mapping[key] = {}
            mapping = mapping[key]
        mapping[edit.path[-1]] = edit.value
    return document


def env_edits(old_text: str, new_text: str) -> tuple[Edit, ...]:
    """Return the flags of the old kubeadm-flags.env that the new one lacks. Raise ValueError for another form."""
    edits = flag_edits(_flags(old_text), _flags(new_text))
    return tuple(edit for edit in edits if edit.path[0] not in _MOVED_FLAGS)


def with_env_edits(new_text: str, edits: Iterable[Edit]) -> str:
    """Return the new kubeadm-flags.env with these flags, each with "=", so that the next upgrade keeps them."""
    flags = (flag if "=" in flag else f"{flag}=true" for flag in with_flags(_flags(new_text), edits))
    line = " ".join(flags)
    return _ARGUMENTS.sub(lambda found: f'{found[1]}{line}"', new_text)


def _flags(text: str) -> tuple[str, ...]:
    lines = _ARGUMENTS.findall(text)
    if len(lines) != 1:
        raise ValueError("it does not set KUBELET_KUBEADM_ARGS in one plain line")
    return flags_of(lines[0][1].split())


def _document(text: str) -> dict[str, Any]:
    try:
        document = load_yaml(text)
    except yaml.YAMLError:
        raise ValueError("it is no valid YAML") from None
    if not isinstance(document, dict) or document.get("kind") != "KubeletConfiguration":
        raise ValueError("it is no KubeletConfiguration")
    return {str(key): value for key, value in document.items()}


def _leaves(mapping: dict[str, Any], above: _Path = ()) -> Iterator[tuple[_Path, Any]]:
    for key, value in mapping.items():
        if isinstance(value, dict):
            yield from _leaves(value, (*above, str(key)))
        else:
            yield (*above, str(key)), value


def _meaning(value: Any) -> Any:
    """Return a duration as seconds, because kubeadm writes 5m as 5m0s; and any other value as it is."""
    found = _DURATION.fullmatch(value) if isinstance(value, str) and value else None
    if found is None:
        return value
    hours, minutes, seconds = (int(part or 0) for part in found.groups())
    return f"{hours * 3600 + minutes * 60 + seconds}s"


def _is_default(path: _Path, value: Any) -> bool:
    """Tell whether kubeadm writes this value, or nothing, for a setting that nobody has made."""
    if value is None or value in ("", "0s", []):
        return True
    if path[0] in ("logging", "readOnlyPort") and str(value) == "0":
        return True
    pattern = _DEFAULTS.get(".".join(path))
    return pattern is not None and re.fullmatch(pattern, str(value)) is not None
