"""The edits by hand in an old manifest that the manifest of a newer kubeadm lacks, and how to put them back. Pure.

    edits = hand_edits(old_text, new_text, "kube-apiserver")
    with_edits(new_text, "kube-apiserver", edits)   # the new manifest with these edits
    as_patch(new_text, "kube-apiserver", edits)     # the same as a file kube-apiserver+strategic.yaml for --patches

The texts may be redacted or not; an edit has the values of the old text. The kubeadm that wrote the old manifest is
gone, so its defaults cannot be asked for. The few that a later kubeadm has changed or given up, from 1.18 to 1.37, are
listed here. Any other difference is an edit.

Nothing here tests whether the new program accepts an edit: dropped_edits.py does.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from copy import deepcopy
from dataclasses import dataclass
from typing import Any, Literal

from ..._inspect.text.flags import flag_values, flags_of
from ..._inspect.text.manifests import ManifestUnreadable, command_line, component_of, pod_of
from ..._inspect.text.mounts import path_on_node
from ..._inspect.text.paths import is_below
from ..._inspect.text.versions import numbers_of
from ..._inspect.text.yaml_text import dump_yaml, load_yaml

__all__ = [
    "Edit",
    "as_patch",
    "flag_edits",
    "flag_name",
    "hand_edits",
    "has_sorted_flags",
    "rewritten",
    "version_of",
    "with_edits",
    "with_flags",
]

EditKind = Literal["flag", "item", "mount", "variable", "probe", "container", "pod", "metadata", "sidecar", "setting"]
_Mapping = dict[str, Any]

# Their items are compared one by one, because kubeadm has items of its own, and a program may reject a single one.
_ITEM_FLAGS = ("feature-gates", "enable-admission-plugins", "disable-admission-plugins")
# Flags that kubeadm has stopped writing: a pattern, and the last minor version with it (None: any).
_FORMER_FLAGS = (
    (r"--insecure-port=0|--port=0|--feature-gates=IPv6DualStack=\w+", None),
    (r"--experimental-initial-corrupt-check=true|--experimental-watch-progress-notify-interval=5s", None),
    (r"--node-cidr-mask-size(-ipv[46])?=\d+", 19),
)
# These only count at the first start of an etcd member, or must never outlast one start.
_OF_ONE_START = re.compile("name|initial-cluster(-state|-token)?|initial-advertise-peer-urls|force-new-cluster")
_OF_ETCD_MEMBER = ("data-dir", "wal-dir", "listen-peer-urls", "config-file")
# kubeadm mounts those that the node has, and has narrowed /etc/pki.
_CA_DIRECTORIES = re.compile(r"/etc/(ssl/certs|pki(/ca-trust|/tls/certs)?)|/(etc|usr(/local)?/share)/ca-certificates")
_PROBES = ("startupProbe", "livenessProbe", "readinessProbe")
_HANDLERS = ("httpGet", "tcpSocket", "exec", "grpc")
# The query of etcd's /health may be redacted.
_PROBE_PATHS = re.compile(r"/healthz|/livez|/readyz|/health(\?.*)?")
# The timings of a probe that names none, and those that kubeadm has written.
_UNSET_TIMINGS = {"initialDelaySeconds": 0, "timeoutSeconds": 1, "periodSeconds": 10, "failureThreshold": 3}
_TIMINGS_OF_1_18 = {"initialDelaySeconds": 15, "timeoutSeconds": 15, "periodSeconds": 10, "failureThreshold": 8}
_FORMER_RESOURCES = {"requests": {"cpu": "100m", "ephemeral-storage": "100Mi", "memory": "100Mi"}}  # etcd, in 1.20
# The fields that are compared in a way of their own, or that kubeadm sets by its version and its feature gates.
_OF_CONTAINER = ("name", "image", "command", "args", "env", "volumeMounts", "ports", "securityContext", *_PROBES)
_OF_POD = ("containers", "volumes", "priority", "priorityClassName", "securityContext")
_OWN_ANNOTATIONS = ("kubeadm.kubernetes.io/", "kubernetes.io/config.", "scheduler.alpha.kubernetes.io/", "kuberevive/")
# The key by which a strategic merge patch matches the entries of each list.
_MERGE_KEYS = {"containers": "name", "env": "name", "volumes": "name", "volumeMounts": "mountPath"}


@dataclass(frozen=True)
class Edit:
    """One thing that the old file has, and that the new one lacks or has with another value."""

    kind: EditKind
    # flag: (name,); item: (flag, name of the item); mount: (path in the container,); variable, sidecar: (name,);
    # probe: (livenessProbe, "handler" or a timing), or (livenessProbe,) for all of it; otherwise the keys of the field.
    path: tuple[str, ...]
    # flag: its words, such as ("--v=4",); item: its text; mount, sidecar: the entry and its "volumes"; otherwise the
    # value as parsed. None: the old file did without it.
    value: Any
    # It says where etcd has its data, or how its peers reach it. Keep such an edit through an upgrade, but do not put
    # it back afterwards: the member has run without it since.
    is_of_etcd_member: bool = False

    @property
    def name(self) -> str:
        """Return what the edit is about, without a value, such as --audit-log-path. No other edit has that name."""
        if self.kind in ("flag", "item"):
            return f"--{' '.join(self.path)}"
        noun = {"mount": "the mount ", "variable": "the variable ", "sidecar": "the container "}.get(self.kind, "")
        return noun + ".".join(key for key in self.path if key != "handler")


def hand_edits(old_text: str, new_text: str, component: str, *, is_untouched: bool = False) -> tuple[Edit, ...]:
    """Return the edits of the old manifest that the new one lacks. Raise ManifestUnreadable for either text.

    is_untouched: the old manifest is known to be as kubeadm wrote it. What kubeadm's configuration or environment can
    set was then changed on purpose, and only the work of --patches is returned.
    """
    old_pod, new_pod = pod_of(old_text), pod_of(new_text)
    try:
        edits = list(_differences(old_pod, new_pod, component))
    except (AttributeError, KeyError, TypeError):
        raise ManifestUnreadable("a field of the Pod has the wrong type") from None
    return tuple(edit for edit in edits if not (is_untouched and _is_configurable(edit)))


def with_edits(new_text: str, component: str, edits: Iterable[Edit]) -> str:
    """Return the new manifest with these edits. Lines that no edit concerns stay as they are."""
    return rewritten(new_text, _edited(pod_of(new_text), component, edits))


def as_patch(new_text: str, component: str, edits: Iterable[Edit]) -> str:
    """Return the strategic merge patch that gives the new manifest these edits, or "" if they change nothing.

    A patch can only replace the command as a whole. So one with flags fits just the version that wrote the new
    manifest; extraArgs in kubeadm-config last longer.
    """
    pod = pod_of(new_text)
    edited = _edited(pod, component, edits)
    patch = _patch(pod, edited)
    containers = patch.get("spec", {}).get("containers")
    name = component_of(pod, component)["name"]
    if containers and containers[0]["name"] != name:  # the containers of a patch come first
        containers.insert(0, {"name": name})
    return dump_yaml(patch) if patch else ""


def version_of(text: str, component: str) -> tuple[int, ...]:
    """Return the version in the tag of the manifest's image, or (). Raise ManifestUnreadable."""
    return _version(component_of(pod_of(text), component))


def has_sorted_flags(text: str, component: str) -> bool:
    """Tell whether the flags are in the order in which kubeadm writes them. Raise ManifestUnreadable."""
    words = command_line(component_of(pod_of(text), component))[1:]
    names = [word.partition("=")[0] for word in words]
    return names == sorted(names) and all("=" in word for word in words)


def flag_name(flag: str) -> str:
    """Return the name of a flag of flags_of, without dashes and value."""
    return flag.removeprefix("--").partition("=")[0].replace("_", "-")


def flag_edits(old: Iterable[str], new: Iterable[str]) -> Iterator[Edit]:
    """Yield the old flags that the new ones lack or have with another value. Both are results of flags_of."""
    old = tuple(old)
    present = _effective(new)
    for name, value in _effective(old).items():
        if name in _ITEM_FLAGS:
            items = _items(present.get(name, ""))
            for key, item in _items(value).items():
                if items.get(key) != item:
                    yield Edit("item", (name, key), item)
        elif present.get(name) != value:
            words = tuple(flag for flag in old if flag_name(flag) == name)
            only_last_counts = _effective(words[-1:])[name] == value
            yield Edit("flag", (name,), words[-1:] if only_last_counts else words)


def with_flags(flags: Iterable[str], edits: Iterable[Edit]) -> list[str]:
    """Return the flags with the edits that are about flags. A flag keeps its place; a new one is sorted in."""
    result = list(flags)
    for edit in edits:
        if edit.kind not in ("flag", "item"):
            continue
        name, words = edit.path[0], edit.value or ()
        if edit.kind == "item":
            items = {**_items(flag_values(result).get(name, "")), edit.path[1]: edit.value}
            words = (f"--{name}={','.join(items.values())}",)
        later = (place for place, flag in enumerate(result) if flag_name(flag) >= name)
        place = next(later, len(result))
        rest = [flag for flag in result[place:] if flag_name(flag) != name]
        result = [*result[:place], *words, *rest]
    return result


def rewritten(text: str, document: Any) -> str:
    """Return YAML for the changed document of this text. A line that still says the same keeps its spelling."""
    plain = dump_yaml(document)
    own, usual = text.splitlines(), dump_yaml(load_yaml(text)).splitlines()
    if len(own) != len(usual):
        return plain
    spelling = dict(zip(usual, own, strict=True))
    kept = "".join(f"{spelling.get(line, line)}\n" for line in plain.splitlines())
    is_alike = all(mine.replace('"', "'") == theirs for theirs, mine in spelling.items())
    return kept if is_alike and load_yaml(kept) == document else plain


def _differences(old_pod: _Mapping, new_pod: _Mapping, component: str) -> Iterator[Edit]:
    old, new = component_of(old_pod, component), component_of(new_pod, component)
    yield from _of_flags(old, new, component)
    yield from _of_mounts(old_pod, new_pod, component)
    present = _by_name(new.get("env"))
    for name, variable in _by_name(old.get("env")).items():
        # etcd also takes each flag from a variable.
        is_of_etcd = component == "etcd" and name.startswith("ETCD_")
        flag = name.removeprefix("ETCD_").lower().replace("_", "-") if is_of_etcd else ""
        if present.get(name) != variable and not _OF_ONE_START.fullmatch(flag):
            yield Edit("variable", (name,), variable, flag in _OF_ETCD_MEMBER)
    for probe in _PROBES:
        yield from _of_probe(probe, old, new)
    for key, value in old.items():
        if key not in _OF_CONTAINER and value and value not in (new.get(key), _FORMER_RESOURCES):
            yield Edit("container", (key,), value)
    for key, value in old_pod["spec"].items():
        if key not in _OF_POD and value and value != new_pod["spec"].get(key):
            yield Edit("pod", (key,), {key: value, "volumes": _volumes_of(value, old_pod)})
    present = _by_name(new_pod["spec"]["containers"])
    for sidecar in old_pod["spec"]["containers"]:
        if sidecar is not old and sidecar["name"] not in present:
            yield Edit("sidecar", (sidecar["name"],), {"entry": sidecar, "volumes": _volumes_of([sidecar], old_pod)})
    for part in ("labels", "annotations"):
        present = new_pod["metadata"].get(part) or {}
        for key, value in (old_pod["metadata"].get(part) or {}).items():
            if present.get(key) != value and not key.startswith(_OWN_ANNOTATIONS):
                yield Edit("metadata", (part, key), value)


def _is_configurable(edit: Edit) -> bool:
    """Tell whether kubeadm's configuration, or the proxy variables of its shell, can be the origin of the edit."""
    if edit.kind == "probe":  # the address follows the flags, and the threshold a timeout
        return edit.path == ("startupProbe", "failureThreshold") or _is_usual_handler(edit.value)
    return edit.kind in ("flag", "item", "mount", "variable")


def _version(container: _Mapping) -> tuple[int, ...]:
    return numbers_of(str(container["image"]).rpartition("/")[2].partition("@")[0].partition(":")[2])[:3]


def _by_name(entries: Iterable[_Mapping] | None) -> dict[str, _Mapping]:
    return {entry["name"]: entry for entry in entries or ()}


def _flags(container: _Mapping, component: str) -> tuple[str, ...]:
    program, *words = command_line(container) or [""]
    if program.rpartition("/")[2] != component:
        raise ManifestUnreadable(f"its command does not begin with {component}")
    return flags_of(words)


def _effective(flags: Iterable[str]) -> dict[str, str]:
    return flag_values(flag if "=" in flag else f"{flag}=true" for flag in flags)


def _items(value: str) -> dict[str, str]:
    items = (item.strip() for item in value.split(","))
    return {item.partition("=")[0]: item for item in items if item}


def _of_flags(old: _Mapping, new: _Mapping, component: str) -> Iterator[Edit]:
    minor = (*_version(old), 0, 0)[1]
    former = [pattern for pattern, last in _FORMER_FLAGS if last is None or minor <= last]
    flags = [flag for flag in _flags(old, component) if not re.fullmatch("|".join(former), flag)]
    present = _effective(_flags(new, component))
    if component == "etcd":
        flags = [_renamed(flag, present) for flag in flags if not _OF_ONE_START.fullmatch(flag_name(flag))]
    for edit in flag_edits(flags, _flags(new, component)):
        yield Edit(edit.kind, edit.path, edit.value, component == "etcd" and edit.path[0] in _OF_ETCD_MEMBER)
    # kube-apiserver does not start with both flags of these pairs.
    names = set(map(flag_name, flags))
    for flag, rival in (("authorization-config", "authorization-mode"), ("authentication-config", "anonymous-auth")):
        if flag in names and flag not in present and rival in present and rival not in names:
            yield Edit("flag", (rival,), None)


def _renamed(flag: str, present: Mapping[str, str]) -> str:
    """Return an experimental flag of etcd by the name that kubeadm now uses, because etcd rejects the two together."""
    name, value = flag_name(flag), flag.partition("=")[2] or "true"
    if name == "experimental-initial-corrupt-check" and "InitialCorruptCheck" in present.get("feature-gates", ""):
        return f"--feature-gates=InitialCorruptCheck={value}"
    stable = name.removeprefix("experimental-")
    return f"--{stable}={value}" if stable != name and stable in present else flag


def _volumes_of(containers: Any, pod: _Mapping) -> list[_Mapping]:
    """Return the volumes that these containers mount; none for a value that is no list of containers."""
    entries = [entry for entry in containers if isinstance(entry, dict)] if isinstance(containers, list) else []
    names = {mount["name"] for entry in entries for mount in entry.get("volumeMounts") or ()}
    return [volume for volume in pod["spec"].get("volumes") or () if volume["name"] in names]


def _of_mounts(old_pod: _Mapping, new_pod: _Mapping, component: str) -> Iterator[Edit]:
    old = component_of(old_pod, component)
    volumes = _by_name(old_pod["spec"].get("volumes"))
    flags = flag_values(_flags(old, component)) if component == "etcd" else {}
    data = [flags[name] for name in ("data-dir", "wal-dir") if flags.get(name)]
    for mount in old.get("volumeMounts") or ():
        volume, path = volumes[mount["name"]], str(mount["mountPath"]).rstrip("/")
        is_of_cas = _CA_DIRECTORIES.fullmatch(path) and path_on_node(old_pod, path) == path
        if is_of_cas or mount["name"] == "flexvolume-dir" or _is_mounted(mount, old_pod, new_pod, component):
            continue
        holds_data = any(is_below(directory, path) or is_below(path, directory) for directory in data)
        yield Edit("mount", (path,), {"entry": mount, "volumes": [volume]}, holds_data)


def _is_mounted(mount: _Mapping, old_pod: _Mapping, new_pod: _Mapping, component: str) -> bool:
    """Tell whether the new container sees the same files at that path, by whichever name or wider mount."""
    path = str(mount["mountPath"]).rstrip("/")
    mounts = component_of(new_pod, component).get("volumeMounts") or ()
    around = [other for other in mounts if is_below(path, str(other["mountPath"]).rstrip("/"))]
    if not around:
        return False
    nearest = max(around, key=lambda other: len(other["mountPath"]))
    if nearest.get("readOnly") and not mount.get("readOnly"):
        return False
    return path_on_node(new_pod, path) == path_on_node(old_pod, path)


def _handler(probe: _Mapping, container: _Mapping) -> _Mapping:
    """Return what the probe does, with the number of a named port."""
    handler = {key: deepcopy(probe[key]) for key in _HANDLERS if probe.get(key)}
    ports = {port.get("name"): port["containerPort"] for port in container.get("ports") or ()}
    for target in handler.values():
        if isinstance(target.get("port"), str):
            target["port"] = ports.get(target["port"], target["port"])
    return handler


def _is_usual_handler(handler: Any) -> bool:
    """Tell whether kubeadm has written requests like this one."""
    request = handler.get("httpGet") if isinstance(handler, dict) and len(handler) == 1 else None
    if not request or not set(request) <= {"host", "path", "port", "scheme"}:
        return False
    return bool(_PROBE_PATHS.fullmatch(str(request.get("path"))))


def _of_probe(name: str, old: _Mapping, new: _Mapping) -> Iterator[Edit]:
    before, now = old.get(name), new.get(name)
    if not before:
        if now and name == "livenessProbe":  # the others came with later versions
            yield Edit("probe", (name,), None)
        return
    handler = _handler(before, old)
    if not now:
        yield Edit("probe", (name,), {**before, **handler})
        return
    present = _handler(now, new)
    if _is_usual_handler(handler) and _is_usual_handler(present):
        handler["httpGet"]["path"] = present["httpGet"]["path"]
    if handler != present:
        yield Edit("probe", (name, "handler"), handler)
    for timing, unset in _UNSET_TIMINGS.items():
        value = before.get(timing, unset)
        is_former = name == "livenessProbe" and not old.get("startupProbe") and value == _TIMINGS_OF_1_18[timing]
        if value != now.get(timing, unset) and not is_former:
            yield Edit("probe", (name, timing), value)


def _edited(new_pod: _Mapping, component: str, edits: Iterable[Edit]) -> _Mapping:
    pod, edits = deepcopy(new_pod), deepcopy(list(edits))
    container = component_of(pod, component)
    if any(edit.kind in ("flag", "item") for edit in edits):
        flags = with_flags(_flags(container, component), edits)
        container["command"] = [command_line(container)[0], *flags]
        container.pop("args", None)
    for edit in edits:
        key, value = edit.path[0], edit.value
        if edit.kind == "mount":
            mounts = container.get("volumeMounts") or []
            container["volumeMounts"] = [mount for mount in mounts if mount["mountPath"].rstrip("/") != key]
            _add_volumes(pod, value["volumes"], [{"volumeMounts": [value["entry"]]}])
            container["volumeMounts"].append(value["entry"])
        elif edit.kind == "variable":
            container["env"] = list({**_by_name(container.get("env")), key: value}.values())
        elif edit.kind == "probe":
            _set_probe(container, edit)
        elif edit.kind == "container":
            container[key] = value
        elif edit.kind == "pod":
            _add_volumes(pod, value["volumes"], value[key])
            pod["spec"][key] = value[key]
        elif edit.kind == "sidecar":
            _add_volumes(pod, value["volumes"], [value["entry"]])
            pod["spec"]["containers"].append(value["entry"])
        elif edit.kind == "metadata":
            pod["metadata"][key] = {**(pod["metadata"].get(key) or {}), edit.path[1]: value}
    return pod


def _add_volumes(pod: _Mapping, volumes: list[_Mapping], users: list[_Mapping]) -> None:
    """Give the pod the volumes of these containers. Rename one whose name stands for another volume that is in use."""
    for volume in volumes:
        present, name = _by_name(pod["spec"].get("volumes")), volume["name"]
        containers = [*pod["spec"]["containers"], *(pod["spec"].get("initContainers") or ())]
        if present.get(name) != volume and name in _by_name(_volumes_of(containers, pod)):
            volume["name"] = f"{name[:55]}-earlier"
            for mount in (mount for user in users for mount in user.get("volumeMounts") or ()):
                if mount["name"] == name:
                    mount["name"] = volume["name"]
        pod["spec"]["volumes"] = list({**present, volume["name"]: volume}.values())


def _set_probe(container: _Mapping, edit: Edit) -> None:
    name, *part = edit.path
    if edit.value is None:
        del container[name]
    elif not part:
        container[name] = edit.value
    elif part == ["handler"]:
        timings = {key: value for key, value in container[name].items() if key not in _HANDLERS}
        container[name] = dict(sorted({**timings, **edit.value}.items()))
    else:
        container[name][part[0]] = edit.value


def _patch(before: _Mapping, after: _Mapping) -> _Mapping:
    """Return the strategic merge patch from one mapping to the other. No entry of a merged list may be missing."""
    patch: _Mapping = {key: None for key in before if key not in after}
    for key, value in after.items():
        old = before.get(key)
        if value == old:
            continue
        if isinstance(value, dict) and isinstance(old, dict):
            patch[key] = _patch(old, value)
        elif key in _MERGE_KEYS and old:
            by, entries = _MERGE_KEYS[key], []
            known = {entry[by]: entry for entry in old}
            for entry in value:
                if entry != known.get(entry[by]):
                    entries.append({by: entry[by], **_patch(known.get(entry[by], {}), entry)})
            patch[key] = entries
        else:
            patch[key] = value
    return patch
