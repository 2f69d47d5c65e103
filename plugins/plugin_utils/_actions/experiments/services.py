"""Find the Service and the port behind an address or a name that a client has used."""

from __future__ import annotations

from dataclasses import dataclass

from ..._inspect.experiments.experiments import Split
from .bench import Bench, Fields, Untried

__all__ = ["ports_in", "service_at"]

_SERVICE = """
    name=metadata.name namespace=metadata.namespace address=spec.clusterIP address=spec.clusterIPs
    address=spec.externalIPs address=status.loadBalancer.ingress.*.ip address=status.loadBalancer.ingress.*.hostname
    port_name=spec.ports.*.name protocol=spec.ports.*.protocol port=spec.ports.*.port node_port=spec.ports.*.nodePort
"""
_INGRESS = "namespace=metadata.namespace host=spec.rules.*.host service=spec.rules.*.http.paths.*.backend.service.name"


@dataclass
class Port:
    """One port of a Service or an EndpointSlice."""

    name: str
    protocol: str
    number: str
    node_port: str = ""


def ports_in(fields: Fields) -> list[Port]:
    """Return the ports of an object. In its JSON, name and protocol come before the number, and nodePort after it."""
    found: list[Port] = []
    before: dict[str, str] = {}
    for field, value in fields:
        before[field] = value
        if field == "port":
            found.append(Port(before.pop("port_name", ""), before.pop("protocol", "TCP"), value))
        elif field == "node_port":
            found[-1].node_port = value
    return found


def service_at(bench: Bench, split: Split) -> tuple[str, str | None]:
    """Return NAMESPACE/NAME of the experiment's Service, and the name of its port. None stands for the first port."""
    if "/" in split.subject:
        return split.subject, None
    address, __, number = split.subject.rpartition(":")
    protocol = "UDP" if split.dns_name else "TCP"
    for fields in bench.fields(["/api/v1/services"], _SERVICE)[0]:
        name, namespace = (dict(fields)[field] for field in ("name", "namespace"))
        is_named = ("address", address) in fields or f"{address}.".startswith(f"{name}.{namespace}.svc.")
        for port in (port for port in ports_in(fields) if port.protocol == protocol):
            if port.node_port == number or (is_named and port.number == number):
                return f"{namespace}/{name}", port.name
    return _behind_ingress(bench, address), None


def _behind_ingress(bench: Bench, name: str) -> str:
    """Return the Service to which the Ingresses lead this host name, if that is a single one."""
    services = set()
    for fields in bench.fields(["/apis/networking.k8s.io/v1/ingresses"], _INGRESS)[0]:
        host = ""
        for field, value in fields:
            if field == "host":
                host = value
            elif field == "service" and host == name:
                services.add(f"{dict(fields)['namespace']}/{value}")
    if len(services) != 1:
        raise Untried(f"{name} leads to {'several Services' if services else 'no Service that is known'}")
    return services.pop()
