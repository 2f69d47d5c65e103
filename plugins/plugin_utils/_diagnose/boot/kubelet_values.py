"""The values with which a kubelet is known to start, and the changed settings that have none of them. Pure.

The kubelet rejects far more settings than kubelet_settings.py knows, and many only beside another setting or on a
certain machine. So a setting only passes with a value that is listed here. Nothing tells which lines of a file are new,
so all settings must pass once a file has changed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator

from ..._inspect.kubelet.kubelet import settings_in
from .differences import Difference, untested
from .kubelet_settings import KubeletSettings, amount, containerd_socket, setting_of
from .programs import changed_flags

__all__ = ["unevaluated_of_kubelet"]

_PATH = r"/[\w./-]+"
_CIPHER = (
    r"TLS_(ECDHE_(ECDSA|RSA)_WITH_|RSA_WITH_)?AES_(128_GCM_SHA256|256_GCM_SHA384)"
    r"|TLS_(ECDHE_(ECDSA|RSA)_WITH_)?CHACHA20_POLY1305_SHA256|TLS_ECDHE_(ECDSA|RSA)_WITH_CHACHA20_POLY1305"
)
_LABEL_WORD = r"[A-Za-z0-9]([\w.-]{0,61}[A-Za-z0-9])?"
# The pattern of a setting's name -> the pattern of the values that pass. Either every kubelet works with such a value,
# or other files of this folder compare it with the machine and with the other settings.
_PASSING = {
    "apiVersion": r"kubelet\.config\.k8s\.io/v1beta1",
    "kind": "KubeletConfiguration",
    r"authentication\.(anonymous|webhook)\.enabled|fail(SwapOn|CgroupV1)": "true|false",
    "protectKernelDefaults|rotateCertificates|serializeImagePulls": "true|false",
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
    r"(kube|system)Reserved\.cpu": r"[1-4]?\d?\dm",
    r"(kube|system)Reserved\.pid": r"\d{1,4}",
    r"evictionHard\.(node|image)fs\.(available|inodesFree)": r"1?\d%",
    "imageGC(High|Low)ThresholdPercent": r"[1-9]\d",
    "containerLogMaxSize": r"[1-9]\d{0,2}Mi",
    "containerLogMaxFiles": r"[2-9]|[1-9]\d",
    "tlsMinVersion": "VersionTLS12",
    "tlsCipherSuites": f"(({_CIPHER})(,|$))+",
    "shutdownGracePeriod(CriticalPods)?": r"0s|[1-9]\d*[sm]",
    r"logging\.verbosity": r"\d",
    r"logging\.format": "text",
    # What kubeadm writes to ask for the default.
    r"\w+\.webhook\.cache\w*TTL|(sync|fileCheck|httpCheck|nodeStatusReport|nodeStatusUpdate)Frequency": "0s",
    "(cpuManagerReconcile|evictionPressureTransition|volumeStatsAgg)Period|image(Max|Min)imumGCAge": "0s",
    "(runtimeRequest|streamingConnectionIdle)Timeout": "0s",
    r"logging\.(flushFrequency|options\.(json|text)\.infoBufferSize)": "0",
}
# Each of these may take a fifth of the machine's memory.
_OF_MEMORY = ("kubeReserved.memory", "systemReserved.memory", "evictionHard.memory.available")
_LISTS = ("clusterDNS", "enforceNodeAllocatable", "tlsCipherSuites")
_EMPTY_MAPPINGS = ("memorySwap", "crashLoopBackOff", "featureGates", "logging", "kubeReserved", "systemReserved")
# The same for the flags that are no settings. These may also be removed. programs.py compares them with the node.
_PASSING_FLAGS = {
    "v": r"\d",
    "hostname-override": r"[\w.-]+",
    "node-ip": r"[\d.]+|[0-9a-f:]+",
    "node-labels": f"(([a-z0-9.-]+/)?{_LABEL_WORD}=({_LABEL_WORD})?(,|$))+",
    "pod-infra-container-image": r"[a-z0-9.:/-]+",
}


def unevaluated_of_kubelet(settings: KubeletSettings) -> Iterator[Difference]:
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
    return (kind == "seq") == (key in _LISTS) and _value_passes(settings, key)


def _value_passes(settings: KubeletSettings, key: str) -> bool:
    value, machine = settings.value(key), settings.machine
    if key.startswith("featureGates."):
        return value in ("true", "false") and _has_tested_gates(settings)
    if key in _OF_MEMORY:
        memory = machine.host.kernel.memory
        return 0 < amount(value, memory) <= memory / 5
    if key == "containerRuntimeEndpoint":
        serves = containerd_socket(machine) or (machine.node.runtime.socket if machine.node.runtime else "")
        socket = value.removeprefix("unix://") or "/run/containerd/containerd.sock"
        is_docker_shim = not value and machine.node.runtime is not None and machine.node.runtime.kind == "docker"
        return is_docker_shim or socket.removeprefix("/var") == serves.removeprefix("/var")
    return any(re.fullmatch(names, key) and re.fullmatch(values, value) for names, values in _PASSING.items())


def _has_tested_gates(settings: KubeletSettings) -> bool:
    """Tell whether the kubelet has accepted its feature gates: it has then gone on to look for its file."""
    test = settings.machine.boot.tests.get("gates")
    return test is not None and "/dev/null/none" in test.text
