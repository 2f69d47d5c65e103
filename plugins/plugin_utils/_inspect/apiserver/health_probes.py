"""Parses the kubelet's probes of kube-apiserver, and which anonymous requests the server allows."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import Any

import yaml

from ..text.manifests import command_line, component_of, pod_of
from ..text.scalars import boolean
from ..text.yaml_text import first_yaml

__all__ = ["HEALTH", "Probe", "anonymous_paths", "parse_probes", "ports_beside"]

HEALTH = ("/livez", "/readyz", "/healthz")
_PORT = re.compile(r"(?:^|[=:])(\d{2,5})$")  # :3990, --port=3990
_KINDS = ("startup", "liveness", "readiness")
_HANDLERS = ("httpGet", "tcpSocket", "exec", "grpc")


@dataclass(frozen=True)
class Probe:
    """One probe of the container."""

    # startup | liveness | readiness
    kind: str
    # httpGet | tcpSocket | exec | grpc
    handler: str
    # 0: exec, or a name that no port of the container has
    port: int = 0
    # only set for httpGet
    scheme: str = ""
    path: str = ""
    host: str = ""
    # whether the probe sends an Authorization header
    authorized: bool = False
    # from the container's start until kubelet gives up
    seconds: int = 0

    @property
    def url(self) -> str:
        """Return the probe's target for messages: a URL, or handler and port."""
        if self.handler == "httpGet":
            return f"{self.scheme.lower()}://{self.host or 'POD_IP'}:{self.port}{self.path}"
        return f"{self.handler} {self.port}" if self.port else self.handler

    @property
    def kills(self) -> bool:
        """Return whether a failure kills the container. A readiness probe only takes the pod out of services."""
        return self.kind != "readiness"


def parse_probes(manifest: str) -> tuple[Probe, ...]:
    """Return the probes of the kube-apiserver container. Raises KeyError, TypeError or ValueError for a bad Pod."""
    container = component_of(pod_of(manifest), "kube-apiserver")
    named = {port.get("name"): port.get("containerPort") for port in container.get("ports") or []}
    found = []
    for kind in _KINDS:
        raw = container.get(f"{kind}Probe")
        if raw:
            found.append(_probe(kind, raw, named))
    return tuple(found)


def ports_beside(manifest: str) -> tuple[int, ...] | None:
    """Return the ports that sidecar containers name, or None if the pod has no sidecar. Raises like parse_probes."""
    pod = pod_of(manifest)
    own = component_of(pod, "kube-apiserver")
    others = [c for c in pod["spec"]["containers"] if c is not own]
    others += [c for c in pod["spec"].get("initContainers") or [] if c.get("restartPolicy") == "Always"]
    if not others:
        return None
    ports: set[int] = set()
    for other in others:
        ports |= {int(port.get("containerPort") or 0) for port in other.get("ports") or []}
        ports |= {int(number) for word in command_line(other) for number in _PORT.findall(word)}
        asked = (
            other[f"{kind}Probe"].get(how) or {} for kind in _KINDS if other.get(f"{kind}Probe") for how in _HANDLERS
        )
        ports |= {int(handler["port"]) for handler in asked if str(handler.get("port", "")).isdigit()}
    return tuple(sorted(ports - {0}))


def _probe(kind: str, raw: dict[str, Any], named: dict[str, int]) -> Probe:
    handler = next((name for name in _HANDLERS if name in raw), "exec")
    asked = raw.get(handler) or {}
    port = asked.get("port", 0) if handler != "exec" else 0
    return Probe(
        kind,
        handler,
        int(named.get(port) or 0) if isinstance(port, str) and not port.isdigit() else int(port),
        str(asked.get("scheme", "HTTP")) if handler == "httpGet" else "",
        str(asked.get("path", "/")) if handler == "httpGet" else "",
        str(asked.get("host", "")) if handler != "exec" else "",
        any(str(h.get("name", "")).lower() == "authorization" for h in asked.get("httpHeaders") or ()),
        int(raw.get("initialDelaySeconds", 0))
        + int(raw.get("periodSeconds", 10)) * int(raw.get("failureThreshold", 3)),
    )


def anonymous_paths(flag: str, configuration: str) -> tuple[str, ...] | None:
    """Return the paths that allow anonymous requests, or None if all do.

    `flag` is --anonymous-auth. Raises ValueError if `configuration` is not a valid AuthenticationConfiguration.
    """
    anonymous: Any = None
    if configuration:
        try:
            document = first_yaml(configuration)
        except yaml.YAMLError as error:
            raise ValueError(" ".join(str(error).split())) from None
        if not isinstance(document, dict) or document.get("kind") != "AuthenticationConfiguration":
            raise ValueError("it is not an AuthenticationConfiguration")
        anonymous = document.get("anonymous")
    if isinstance(anonymous, dict):
        if not anonymous.get("enabled") or boolean(flag) is False:  # with both, kube-apiserver does not start
            return ()
        conditions = anonymous.get("conditions")
        return tuple(str(each.get("path", "")) for each in conditions) if conditions else None
    return () if boolean(flag) is False else None
