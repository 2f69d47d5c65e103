"""The changed settings of the components that nothing has evaluated. Each gives "could not tell". Pure.

That a program can parse a setting does not show that it starts with that setting. The kubelet, for example,
rejects many settings only beside another one, or on a certain machine. So a setting only passes with a value that is
listed here. Nothing tells which lines of a file are new, so all its settings must pass once it has changed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from ..._inspect.kubelet.kubelet import settings_in
from ..common.grouping import grouped
from ..common.setting_lines import Line, parse_lines
from ..common.sizes import bytes_of
from .differences import Difference, untested
from .kubelet_settings import LISTS, KubeletSettings, containerd_socket, setting_of
from .machine import Machine
from .programs import REJECTED, changed_flags, flags
from .runtime import OF_CRI

__all__ = ["unevaluated"]

_PATH = r"/[\w./-]+"
_CIPHER = (
    r"TLS_(ECDHE_(ECDSA|RSA)_WITH_|RSA_WITH_)?AES_(128_GCM_SHA256|256_GCM_SHA384)"
    r"|TLS_(ECDHE_(ECDSA|RSA)_WITH_)?CHACHA20_POLY1305_SHA256|TLS_ECDHE_(ECDSA|RSA)_WITH_CHACHA20_POLY1305"
)
_LABEL_WORD = r"[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?"
# The pattern of the name of a kubelet's setting -> the pattern of the values that pass. Either every kubelet works with
# such a value, or other files of this folder compare it with the machine and with the other settings.
_PASSING = {
    "apiVersion": r"kubelet\.config\.k8s\.io/v1beta1",
    "kind": "KubeletConfiguration",
    r"authentication\.(anonymous|webhook)\.enabled|fail(SwapOn|CgroupV1)": "true|false",
    "protectKernelDefaults|rotateCertificates|serializeImagePulls": "true|false",
    "serverTLSBootstrap|seccompDefault": "false",
    "makeIPTablesUtilChains": "true",
    "kubeletCgroups": r"/(system|kube)\.slice/kubelet\.service|/systemd/system\.slice",
    "podPidsLimit": r"-1|[1-9]\d{3,5}",
    "eventRecordQPS": r"\d{1,3}",
    "maxParallelImagePulls": "1",
    "nodeStatusUpdateFrequency": r"1?\ds|20s",
    "streamingConnectionIdleTimeout": r"0s|[1-9]\d{0,2}[mh]",
    r"authentication\.x509\.clientCAFile|staticPodPath|resolvConf": _PATH,
    r"authorization\.mode": "Webhook|AlwaysAllow",
    "cgroupDriver": "systemd|cgroupfs",
    "clusterDNS": "[0-9a-f.:,]+",
    "clusterDomain": "[a-z0-9.-]+",
    "address": "[0-9a-f.:]+",
    "port": "10250",
    "readOnlyPort": "0|10255",
    "healthzBindAddress": r"127\.0\.0\.1",
    "healthzPort": "10248",
    "hairpinMode": "promiscuous-bridge|hairpin-veth",
    "(cpu|topology)ManagerPolicy": "none",
    "memoryManagerPolicy": "None",
    "maxPods": r"[1-9]\d\d",
    "enforceNodeAllocatable": "pods",
    r"(kube|system)Reserved\.cpu": r"[1-4]?\d?\dm|500m",
    r"(kube|system)Reserved\.ephemeral-storage": r"\d{1,3}Mi|1Gi",
    r"(kube|system)Reserved\.pid": r"\d{1,4}",
    r"evictionHard\.(node|image)fs\.(available|inodesFree)": r"1?\d%",
    "imageGC(High|Low)ThresholdPercent": r"[1-9]\d",
    "containerLogMaxSize": r"[1-9]\d{0,2}Mi",
    "containerLogMaxFiles": r"[2-9]|[1-9]\d",
    "tlsMinVersion": "VersionTLS12",
    # Go's server for HTTP/2 may refuse a list that has neither of these two.
    "tlsCipherSuites": f"(?=.*TLS_ECDHE_(ECDSA|RSA)_WITH_AES_128_GCM_SHA256)(({_CIPHER})(,|$))+",
    "shutdownGracePeriod(CriticalPods)?": r"0s|[1-9]\d*[sm]",
    r"logging\.verbosity": r"\d",
    r"logging\.format": "text",
    # What kubeadm writes to ask for the default.
    r"\w+\.webhook\.cache\w*TTL|(sync|fileCheck|httpCheck|nodeStatusReport)Frequency": "0s",
    "(cpuManagerReconcile|evictionPressureTransition|volumeStatsAgg)Period|image(Max|Min)imumGCAge": "0s",
    "runtimeRequestTimeout": "0s",
    r"logging\.(flushFrequency|options\.(json|text)\.infoBufferSize)": "0",
}
# Each of these may take a fifth of the machine's memory.
_OF_MEMORY = ("kubeReserved.memory", "systemReserved.memory", "evictionHard.memory.available")
# These must be texts, even if they only have digits.
_TEXTS = re.compile(r"(evictionHard|(kube|system)Reserved)\..+|clusterDomain|.*\.infoBufferSize")
_EMPTY_MAPPINGS = ("memorySwap", "crashLoopBackOff", "featureGates", "logging", "kubeReserved", "systemReserved")
# The same for the flags that are no settings. These may also be removed. programs.py compares them with the node.
_PASSING_FLAGS = {
    "v": r"\d",
    "hostname-override": r"[\w.-]+",
    "node-ip": r"[\d.]+|[0-9a-f:]+",
    "node-labels": f"(([a-z0-9.-]+/)?{_LABEL_WORD}=({_LABEL_WORD})?(,|$))+",
    "pod-infra-container-image": r"[a-z0-9.:/-]+",
}
# The flags that only decide how much a program logs, with their values.
_OF_LOGGING = re.compile(r"v=\d?|log-level=(debug|info|warn|error)?")
# The settings of containerd that runtime.py and programs.py compare with the machine, the level of its log, and the
# limit on OOM scores, which nodes that are containers need, and which only makes containerd ask for less.
_OF_CONTAINERD = re.compile(
    r"(version|root|(.*\.)?grpc\.address|sandbox_image|pinned_images\.sandbox|cni\.(bin|conf)_dir)=.*"
    r"|(.*\.)?snapshotter=\"(overlayfs|native)\"|containerd\.default_runtime_name=.*"
    r"|containerd\.runtimes\.[\w-]+\.(runtime_type=\"io\.containerd\.runc\.v2\"|options\.systemdcgroup=(true|false))"
    r"|containerd\.runtimes\.runc\.options\.binaryname=.*|registry\.config_path=\"/[\w./-]+\""
    r"|debug\.level=\"(debug|info|warn|error)\"|restrict_oom_score_adj=true"
)
# Seconds in which a kubelet notices a changed manifest, and ends the pod of the old one.
_APPLIED_WITHIN = 60


def unevaluated(machine: Machine, kubelet: KubeletSettings, known: Sequence[Difference]) -> Iterator[Difference]:
    """Yield the changes that only a start can test. A setting that is known to be rejected is corrected first."""
    if any(found.code == REJECTED and found.effect == "fails" for found in known):
        return
    yield from _kubelet(kubelet)
    yield from _flags(machine)
    yield from _containerd(machine)
    yield from _files(machine)
    yield from _manifests(machine)


def _kubelet(settings: KubeletSettings) -> Iterator[Difference]:
    """Yield the changed flags, and the settings of a changed configuration, that nothing has evaluated."""
    machine, boot = settings.machine, settings.machine.boot
    if machine.node.kubelet is None:
        return
    changed = changed_flags(machine, "kubelet")
    if names := [f"--{name}" for name in changed if not _flag_passes(settings, name)]:
        yield untested("the kubelet", "flags", names)
    files = boot.all("kubelet_config")
    folders = [need.path for need in boot.needs if need.what == "--config-dir"]
    if not any(boot.is_newer(path, "kubelet") for path in (*files, *folders)):
        return
    # The kubelet only reads a drop-in that says what it is.
    names = [path for path in files[1:] if not {"apiVersion", "kind"} <= set(settings_in(boot.text(path)))]
    if "kind" in settings.entries and "apiVersion" not in settings.entries:
        names.append(f"the lack of apiVersion ({files[0]})")
    names += [f"{key} ({entry.rows[0].place})" for key, entry in settings.entries.items() if not _passes(settings, key)]
    if names:
        yield untested("the kubelet", "configuration", names)


def _flag_passes(settings: KubeletSettings, name: str) -> bool:
    """Tell whether a flag that was added, changed or removed is evaluated."""
    value = settings.flags.get(name)
    if name in _PASSING_FLAGS:
        return value is None or re.fullmatch(_PASSING_FLAGS[name], value) is not None
    if name == "feature-gates":
        return value is None or _has_tested_gates(settings)
    key = setting_of(name)
    if value is None and key not in settings.entries and any(re.fullmatch(names, key) for names in _PASSING):
        return True  # the default of a setting that is evaluated
    return value != "" and _value_passes(settings, key)


def _passes(settings: KubeletSettings, key: str) -> bool:
    """Tell whether a setting of a file is evaluated. A mapping is judged by the settings in it."""
    kind = settings.entries[key].kind
    if kind == "map":
        return key in _EMPTY_MAPPINGS or any(other.startswith(f"{key}.") for other in settings.entries)
    return kind == _type_of(key, settings.value(key)) and _value_passes(settings, key)


def _type_of(key: str, value: str) -> str:
    """Return YAML's type in which a setting with this value passes. The kubelet rejects a number in quotes."""
    if key in LISTS:
        return "seq"
    if value in ("true", "false"):
        return "bool"
    return "int" if re.fullmatch(r"-?\d+", value) and not _TEXTS.fullmatch(key) else "str"


def _value_passes(settings: KubeletSettings, key: str) -> bool:
    value, machine = settings.value(key), settings.machine
    if key.startswith("featureGates."):
        return value in ("true", "false") and _has_tested_gates(settings)
    if key in _OF_MEMORY:
        memory = machine.host.kernel.memory
        form = r"\d+([KMG]i|[kMG])?" if "Reserved" in key else r"\d+([KMG]i|[kMG%])?"
        return re.fullmatch(form, value) is not None and 0 < bytes_of(value, memory) <= memory / 5
    if key.startswith(("imageGC", "shutdownGracePeriod")) and not _are_pairs_in_order(settings):
        return False
    if key == "containerRuntimeEndpoint":
        serves = containerd_socket(machine) or (machine.node.runtime.socket if machine.node.runtime else "")
        socket = value.removeprefix("unix://") or "/run/containerd/containerd.sock"
        is_docker_shim = not value and machine.node.runtime is not None and machine.node.runtime.kind == "docker"
        return is_docker_shim or socket.removeprefix("/var") == serves.removeprefix("/var")
    return any(re.fullmatch(names, key) and re.fullmatch(values, value) for names, values in _PASSING.items())


def _are_pairs_in_order(settings: KubeletSettings) -> bool:
    """Tell whether the thresholds for images and the periods of a shutdown fit each other."""
    high = _amount(settings.value("imageGCHighThresholdPercent", "85"))
    low = _amount(settings.value("imageGCLowThresholdPercent", "80"))
    whole = _amount(settings.value("shutdownGracePeriod"))
    critical = _amount(settings.value("shutdownGracePeriodCriticalPods"))
    return low < high and critical <= whole


def _amount(value: str) -> int:
    """Return a number, or the seconds of a duration such as 2m. Other values, which never pass, are 0."""
    found = re.fullmatch(r"(\d+)([sm]?)", value)
    return int(found[1]) * (60 if found[2] == "m" else 1) if found else 0


def _has_tested_gates(settings: KubeletSettings) -> bool:
    """Tell whether the kubelet has accepted its feature gates: it has then gone on to look for its file."""
    test = settings.machine.boot.tests.get("gates")
    return test is not None and "/dev/null/none" in test.text


def _flags(machine: Machine) -> Iterator[Difference]:
    """Yield the changed flags of the container runtime, and of a control plane that runs in units."""
    for unit in machine.boot.processes:
        if unit == "kubelet":
            continue
        coming = flags(machine, unit)
        changed = changed_flags(machine, unit)
        if names := [f"--{name}" for name in changed if not _OF_LOGGING.fullmatch(f"{name}={coming.get(name, '')}")]:
            yield untested(unit, "flags", names)


def _settings_of(text: str) -> Iterator[tuple[str, Line]]:
    """Yield each setting of containerd as KEY=VALUE with its line. The key is the same in all versions of the file."""
    key = ""
    for line in parse_lines(text, "toml"):
        if re.match(r"\s*\[+[A-Za-z]", line.text):
            continue
        value = line.value
        if value.startswith("="):  # otherwise the line continues a list
            key, value = OF_CRI.sub("", re.sub("[\"']", "", ".".join(line.path)).lower()), value[1:]
        yield f"{key}={value}", line


def _containerd(machine: Machine) -> Iterator[Difference]:
    """Yield the settings in containerd's changed files that are neither its defaults nor evaluated."""
    boot = machine.boot
    defaults = {setting for setting, __ in _settings_of(boot.runtime_defaults)}
    names: dict[str, str] = {}
    for path in boot.all("runtime_config"):
        if not boot.is_newer(path, "containerd") or not boot.runtime_settings:
            continue
        if path in boot.files and boot.files[path].state == "withheld":
            names[path] = path
        for setting, line in _settings_of(boot.text(path)):
            key, __, value = setting.partition("=")
            is_empty_option = ".options." in key and value in ('""', "0", "false")
            if setting not in defaults and not is_empty_option and not _OF_CONTAINERD.fullmatch(setting):
                names.setdefault(key, f"{key.rpartition('.')[2]} ({path}:{line.number})")
    if names:
        yield untested("containerd", "configuration", list(names.values()))


def _changed_after_start(machine: Machine, key: str) -> Iterator[tuple[str, str]]:
    """Yield (program, file) for those files of a list that have changed since their program started."""
    for program, started, path in (entry.split(" ", 2) for entry in machine.boot.all(key)):
        if machine.boot.has_changed_after(path, int(started)):
            yield program, path


def _files(machine: Machine) -> Iterator[Difference]:
    """Yield the changed files that are not read here at all, such as an audit policy or Docker's daemon.json."""
    for program, paths in grouped(_changed_after_start(machine, "read_once")).items():
        yield untested(program, "configuration", paths)


def _manifests(machine: Machine) -> Iterator[Difference]:
    """Yield the changed manifests that the kubelet may not have applied yet.

    If the process outlives that, the kubelet has found the pod unchanged, as after a new comment.
    """
    kubelet, boot = machine.node.kubelet, machine.boot
    is_applying = kubelet is not None and kubelet.healthy
    for program, path in _changed_after_start(machine, "manifest"):
        if not is_applying or boot.read_at - boot.stamps[path][0] < _APPLIED_WITHIN:
            summary = f"{path} has changed since {program} started, and the kubelet may not have applied it yet"
            yield Difference(REJECTED, summary, "unknown")
