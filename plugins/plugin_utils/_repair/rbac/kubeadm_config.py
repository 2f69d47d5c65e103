"""The ConfigMap kubeadm-config, reconstructed from the running control plane.

kubeadm itself generates manifests from it, which are compared with the running ones. Pure.
"""

from __future__ import annotations

import copy
import re
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..._inspect.text.flags import flag_values, flags_of
from ..._inspect.text.manifests import ManifestUnreadable, component_of, pod_of
from ..._inspect.text.scalars import integer
from ..._inspect.text.yaml_text import dump_yaml
from ...codec import for_yaml

__all__ = ["COMPONENTS", "KubeadmConfigError", "MasterSettings", "compare", "describe", "kubeadm_input", "text_of"]

COMPONENTS = ("kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd")
_IMAGE = re.compile(r"(?P<repository>.+)/(?P<name>[^/:]+):(?P<tag>[^:@]+)$")
# kubeadm sets them separately for each node: they differ between masters.
_OWN = {
    *("name", "initial-cluster", "initial-cluster-state", "advertise-client-urls", "initial-advertise-peer-urls"),
    *("listen-client-urls", "listen-peer-urls", "listen-metrics-urls", "advertise-address"),
}
_SETS = {"command", "args", "volumeMounts", "image"}  # fields of a container that the configuration determines
_BEFORE_V4 = ("v1beta1", "v1beta2", "v1beta3")  # versions of kubeadm's configuration
Flags = dict[str, list[str]]


class KubeadmConfigError(ValueError):
    """A ClusterConfiguration cannot describe the running control plane; the message says why."""


@dataclass(frozen=True)
class MasterSettings:
    """The manifests and settings of one master, from which the configuration is reconstructed."""

    # the version that the node's kubeadm writes, such as kubeadm.k8s.io/v1beta4
    api_version: str
    # by component; etcd only where it is local
    manifests: Mapping[str, str]
    node: str
    # https://host:port of the administrator's kubeconfig
    server: str
    # the DNS domain of Services, such as cluster.local
    domain: str
    # alternative names in the API server's certificate, without DNS: and IP:
    names: tuple[str, ...]
    # not kubeadm's CoreDNS, which an upgrade would add
    has_own_dns: bool = False

    def pod(self, component: str) -> dict[str, Any]:
        """Return the component's parsed manifest. Raises KubeadmConfigError if kubeadm cannot have made it."""
        return _pod(self.manifests, component)

    def flag(self, component: str, name: str, default: str = "") -> str:
        """Return the value of a component's flag."""
        given = (f"--{name}={value}" for value in _flags(self.pod(component)).get(name) or (default,))
        return flag_values(given)[name]


def _pod(manifests: Mapping[str, str], component: str) -> dict[str, Any]:
    """Parse the component's manifest. Raises KubeadmConfigError unless it is a valid Pod with one container."""
    try:
        pod = pod_of(manifests[component])
        container = component_of(pod, component)
        __ = container["command"][0], container["image"]
    except (KeyError, IndexError, TypeError, ManifestUnreadable):
        raise KubeadmConfigError(f"the manifest of {component} is not a valid Pod with a command") from None
    if len(pod["spec"]["containers"]) > 1:
        raise KubeadmConfigError(f"the pod of {component} has other containers, which kubeadm does not support")
    return pod


def _flags(pod: Mapping[str, Any]) -> Flags:
    container = pod["spec"]["containers"][0]
    found: Flags = {}
    for flag in flags_of(str(word) for word in [*container["command"][1:], *(container.get("args") or [])]):
        name, equals, value = flag.removeprefix("--").partition("=")
        found.setdefault(name, []).append(value if equals else "true")
    return found


def _image(pod: Mapping[str, Any], component: str) -> re.Match[str]:
    """Split the pod's image into its parts. Raises KubeadmConfigError if the repository or tag is missing."""
    found = _IMAGE.match(str(pod["spec"]["containers"][0]["image"]))
    if not found:
        raise KubeadmConfigError(
            f"the image of {component} has no repository and tag, so its version cannot be determined"
        )
    return found


def describe(seen: MasterSettings) -> dict[str, Any]:
    """Build the minimal ClusterConfiguration of this cluster; compare() adds the remaining settings."""
    image = _image(seen.pod("kube-apiserver"), "kube-apiserver")
    tls = seen.flag("kube-apiserver", "tls-cert-file")
    if not tls or not seen.server:
        lack = "kube-apiserver has no --tls-cert-file" if not tls else "admin.conf has no server"
        raise KubeadmConfigError(lack)
    services = seen.flag("kube-apiserver", "service-cluster-ip-range")
    pods = seen.flag("kube-controller-manager", "cluster-cidr")
    network = {"dnsDomain": seen.domain, "serviceSubnet": services, "podSubnet": pods}
    server = seen.server.removeprefix("https://").rstrip("/")
    address = seen.flag("kube-apiserver", "advertise-address")
    named = server.rpartition(":")[0].strip("[]") != address
    own = {seen.node, address, "kubernetes", "kubernetes.default", "kubernetes.default.svc"}
    own |= {f"kubernetes.default.svc.{seen.domain}", server.rpartition(":")[0].strip("[]"), _first_service_ip(services)}
    names = [name for name in seen.names if name not in own]
    return {
        "apiVersion": seen.api_version,
        "kind": "ClusterConfiguration",
        "kubernetesVersion": image["tag"],
        "imageRepository": image["repository"],
        "clusterName": seen.flag("kube-controller-manager", "cluster-name", "kubernetes"),
        "certificatesDir": tls.rpartition("/")[0],
        **({"controlPlaneEndpoint": server} if named else {}),
        "networking": {key: value for key, value in network.items() if value},
        "apiServer": {"certSANs": names} if names else {},
        "controllerManager": {},
        "scheduler": {},
        "etcd": _etcd(seen),
        **({"dns": {"disabled": True}} if seen.has_own_dns and not seen.api_version.endswith(_BEFORE_V4) else {}),
    }


def _first_service_ip(subnets: str) -> str:
    """Return the first service address (10.96.0.1 for 10.96.0.0/12), which kubeadm always adds to the certificate."""
    address = subnets.partition(",")[0].partition("/")[0]
    head, dot, last = address.rpartition(".")
    return f"{head}.{int(last) + 1}" if dot and last.isdigit() else ""


def _etcd(seen: MasterSettings) -> dict[str, Any]:
    """Return the etcd section of the ClusterConfiguration, for a local or an external etcd."""
    if "etcd" in seen.manifests:
        return {"local": {"dataDir": seen.flag("etcd", "data-dir", "/var/lib/etcd")}}
    flags = {"caFile": "etcd-cafile", "certFile": "etcd-certfile", "keyFile": "etcd-keyfile"}
    files = {key: seen.flag("kube-apiserver", flag) for key, flag in flags.items()}
    return {"external": {"endpoints": seen.flag("kube-apiserver", "etcd-servers").split(","), **files}}


def text_of(config: Mapping[str, Any], seen: MasterSettings) -> str:
    """Return kubeadm's input for the master that has these settings."""
    port = integer(seen.flag("kube-apiserver", "secure-port", "6443"))
    return kubeadm_input(config, seen.node, seen.flag("kube-apiserver", "advertise-address"), port)


def kubeadm_input(config: Mapping[str, Any], name: str, address: str, port: int | None) -> str:
    """Return kubeadm's input as YAML: the ClusterConfiguration, and an InitConfiguration that is not stored."""
    node = {
        "apiVersion": config["apiVersion"],
        "kind": "InitConfiguration",
        "localAPIEndpoint": {"advertiseAddress": address, "bindPort": port},
        "nodeRegistration": {"name": name},
    }
    return dump_yaml(*for_yaml([dict(config), node]))


def compare(
    config: Mapping[str, Any], seen: MasterSettings, generated: Mapping[str, str]
) -> tuple[dict[str, Any], tuple[str, ...], tuple[str, ...]]:
    """Compare the running manifests with those that kubeadm generated from `config`, by component.

    Return the completed configuration, the settings that were added, and those that a configuration cannot express.
    """
    completed: dict[str, Any] = copy.deepcopy(dict(config))
    lacked: list[str] = []
    lost: list[str] = []
    for component in seen.manifests:
        if component not in generated:
            raise KubeadmConfigError(f"kubeadm generated no manifest of {component}")
        want = seen.pod(component)
        have = _pod(generated, component)
        section = completed["etcd"]["local"] if component == "etcd" else completed[_SECTIONS[component]]
        lacked += _more_flags(section, component, _flags(want), _flags(have), completed["apiVersion"])
        lost += [f"{component}: kubeadm adds --{name}" for name in _flags(have) if name not in {*_flags(want), *_OWN}]
        more, no_place = _more_mounts(section, component, want, have)
        lacked += more
        lost += no_place
        lacked += _other_image(section, component, want, have)
        lost += _other_differences(component, want, have)
    return completed, tuple(lacked), tuple(lost)


_SECTIONS = {
    "kube-apiserver": "apiServer",
    "kube-controller-manager": "controllerManager",
    "kube-scheduler": "scheduler",
}


def _more_flags(section: dict[str, Any], component: str, want: Flags, have: Flags, api_version: str) -> list[str]:
    """Add the flags that differ to extraArgs (a mapping up to v1beta3, a list since), and return their names."""
    more = {name: values for name, values in want.items() if name not in _OWN and have.get(name) != values}
    if not more:
        return []
    if not api_version.endswith(_BEFORE_V4):
        kept = [a for a in section.get("extraArgs") or [] if a["name"] not in more]
        section["extraArgs"] = [
            *kept,
            *({"name": name, "value": value} for name, values in more.items() for value in values),
        ]
    elif twice := [name for name, values in more.items() if len(values) > 1]:
        raise KubeadmConfigError(
            f"{component} has --{twice[0]} more than once, which this version of kubeadm does not support"
        )
    else:
        section["extraArgs"] = {
            **(section.get("extraArgs") or {}),
            **{name: values[0] for name, values in more.items()},
        }
    return [f"{component} --{name}" for name in more]


def _mounts(pod: Mapping[str, Any]) -> dict[str, dict[str, Any]]:
    """Return the pod's mounts by mount path, in the form of kubeadm's extraVolumes."""
    volumes = {v["name"]: v.get("hostPath") or {} for v in pod["spec"].get("volumes") or []}
    found = {}
    for mount in pod["spec"]["containers"][0].get("volumeMounts") or []:
        source = volumes.get(mount["name"]) or {}
        found[str(mount["mountPath"])] = {
            "name": mount["name"],
            "hostPath": source.get("path", ""),
            "mountPath": mount["mountPath"],
            "readOnly": bool(mount.get("readOnly")),
            "pathType": source.get("type", ""),
        }
    return found


def _more_mounts(
    section: dict[str, Any], component: str, want: Mapping[str, Any], have: Mapping[str, Any]
) -> tuple[list[str], list[str]]:
    """Add missing mounts to extraVolumes. Return the added mounts, and those that cannot be configured."""
    there = {path: {**m, "name": ""} for path, m in _mounts(have).items()}
    more = [m for path, m in _mounts(want).items() if there.get(path) != {**m, "name": ""}]
    keep = [m for m in more if m["hostPath"] and component != "etcd" and m["mountPath"] not in there]
    if keep:
        section["extraVolumes"] = [*(section.get("extraVolumes") or []), *keep]
    return (
        [f"{component} {m['mountPath']}" for m in keep],
        [f"{component}: the mount {m['mountPath']}" for m in more if m not in keep],
    )


def _other_image(
    section: dict[str, Any], component: str, want: Mapping[str, Any], have: Mapping[str, Any]
) -> list[str]:
    """Add etcd's image to the section if it differs, and describe the change. No other image can be set separately."""
    if want["spec"]["containers"][0]["image"] == have["spec"]["containers"][0]["image"] or component != "etcd":
        return []
    image = _image(want, component)
    section.update(imageRepository=image["repository"], imageTag=image["tag"])
    return [f"{component} image {image['tag']}"]


def _other_differences(component: str, want: Mapping[str, Any], have: Mapping[str, Any]) -> list[str]:
    """List the other differing fields, such as probes and resources, which only kubeadm --patches can keep."""
    one, other = want["spec"]["containers"][0], have["spec"]["containers"][0]
    keys = [key for key in sorted({*one, *other} - _SETS) if one.get(key) != other.get(key)]
    if component != "etcd" and one["image"] != other["image"]:
        keys.append(f"image {one['image']}")
    return [f"{component}: {key}" for key in keys]
