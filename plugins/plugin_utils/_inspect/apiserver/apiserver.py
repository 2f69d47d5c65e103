"""Facts of layer apiserver: its manifest and what it answers on its own address."""

from __future__ import annotations

import re
from contextlib import suppress
from dataclasses import dataclass, field
from ipaddress import IPv4Network, IPv6Network, ip_network
from typing import Any

from ..edits.ending import Ending, ending_of
from ..encryption import encryption
from ..encryption.encryption import EncryptionFacts
from ..host.units import Unit, held_by, unit_of
from ..layout import Layout
from ..records import FileFact, Section
from ..text.flags import flag_value, flags_of
from ..text.logs import last_log_lines
from ..text.manifests import ManifestUnreadable, command_line, component_of, pod_of
from .health_probes import Probe, anonymous_paths, parse_probes, ports_beside
from .webhooks import Conversion, conversions

__all__ = ["ApiserverFacts", "parse"]

_CODE = re.compile(r"^@code=(\d+)$", re.MULTILINE)
_FAILED = re.compile(r"^\[-\](\S+)", re.MULTILINE)
_CURL = re.compile(r"curl: \((\d+)\) (.*)")  # it may follow the "ok" of the request before
# The node's curl is too old to override the target address.
_UNABLE = re.compile(r"^curl: (?:\([24]\) |option .*unknown).*$", re.MULTILINE)
# What curl says if the certificate could not be verified.
_TLS = frozenset(("51", "60", "77", "83", "90", "91"))
_SIGNED_BY_ANOTHER = re.compile(r"asn1 enc|signature")  # after code 35: a CA of the same name has another key


@dataclass(frozen=True)
class ApiserverFacts:
    """The kube-apiserver of one master."""

    present: bool
    # with content
    manifest: FileFact | None = None
    # where a run moved the manifest, or the drop-in that keeps the unit from starting; else empty
    manifest_held: str = ""
    parses: bool = False
    # --advertise-address
    address: str = ""
    # local address for queries; empty to use the advertised address
    at: str = ""
    # --tls-cert-file
    tls_file: str = ""
    port: int = 6443
    etcd_servers: tuple[str, ...] = ()
    # flags from the manifest or unit, as --name=value, without secrets
    flags: tuple[str, ...] = ()
    listening: bool = False
    readyz: int = 0
    # names of the checks that failed
    readyz_failed: tuple[str, ...] = ()
    # why verification of its certificate failed, or empty
    tls_error: str = ""
    log_tail: tuple[str, ...] = ()
    # systemd unit, if it is not a static pod
    unit: str = ""
    # what systemd says of that unit
    service: Unit | None = None
    # where the manifest should be, if there is none
    expected: str = ""
    # why the manifest is not a Pod
    parse_error: str = ""
    # --client-ca-file
    client_ca: str = f"{Layout.pki_dir}/ca.crt"
    # whether an anonymous request got a status other than 401; None if it got no answer
    anonymous: bool | None = None
    # whether the health request could be made: the server listens and the node has a suitable curl
    asked: bool = False
    # why there was no answer: curl's message
    ask_error: str = ""
    # missing tools that kept the node from asking the API server
    lacks: tuple[str, ...] = ()
    # epoch seconds on the node when the section ran
    now: int = 0
    # epoch seconds the running process started; 0: none runs
    started: int = 0
    kubelet_started: int = 0
    log_path: str = ""
    # epoch seconds of the last line
    log_written: int = 0
    # as kubelet counts them in the log's name
    restarts: int = 0
    # None if no encryption at rest is configured
    encryption: EncryptionFacts | None = None
    # the health probes in the manifest
    probes: tuple[Probe, ...] = ()
    # ports that other containers of the pod name; None if there are no other containers
    beside: tuple[int, ...] | None = None
    # the node's other ports that have a listener
    open_ports: tuple[int, ...] = ()
    # paths open to anonymous requests; None: all (subject to RBAC)
    open_paths: tuple[str, ...] | None = None
    # --authentication-config, as the process sees it
    authn_path: str = ""
    # that file on the node, with content
    authn_file: FileFact | None = None
    # why that file cannot be parsed
    authn_error: str = ""
    # failed conversions in the last lines of the log
    conversions: tuple[Conversion, ...] = ()
    # the kubelet's messages about failed probes, newest last
    probe_events: tuple[str, ...] = ()
    ending: Ending = field(default_factory=Ending)

    @property
    def serves(self) -> bool:
        """Return whether the server is ready or rejects health requests. To know if it works, use `is_serving`."""
        return self.readyz in (200, 401, 403)

    @property
    def service_networks(self) -> tuple[IPv4Network | IPv6Network, ...]:
        """Return the valid networks of --service-cluster-ip-range, the primary one first."""
        found = []
        for text in flag_value(self.flags, "service-cluster-ip-range").split(","):
            with suppress(ValueError):
                found.append(ip_network(text.strip(), strict=False))
        return tuple(found)

    @property
    def endpoint(self) -> str:
        """Return ADDRESS:PORT as written in a URL."""
        return f"{f'[{self.address}]' if ':' in self.address else self.address}:{self.port}"


def parse(section: Section) -> ApiserverFacts:
    """Build ApiserverFacts from the probe's section. Raises ValueError if that was cut off before the port check."""
    if "listening" not in section.values:
        raise ValueError(f"the inspection took too long ({section.state})")
    path = section.value("manifest")
    manifest = section.file(path) if path else None
    flags, parse_error = _flags(manifest)
    log = last_log_lines(section, "kube-apiserver")
    health = _health(section.outputs["health"].text) if "health" in section.outputs else _not_queried(section)
    unit = section.value("unit")
    started = section.number("started")
    return ApiserverFacts(
        present=bool(manifest or unit or started),
        manifest=manifest,
        manifest_held=section.value("held") or held_by(unit_of(section, "kube-apiserver")),
        parses=manifest is not None and not parse_error,
        address=section.value("address"),
        at=section.value("at"),
        tls_file=section.value("tls_file"),
        port=section.number("port", 6443),
        etcd_servers=tuple(s for s in section.value("etcd_servers").split(",") if s),
        flags=flags or section.all("flag"),
        listening=section.value("listening") == "yes",
        log_tail=tuple(line.text for line in log.lines[-20:]),
        unit=unit,
        service=unit_of(section, "kube-apiserver"),
        expected=section.value("expected"),
        parse_error=parse_error,
        client_ca=section.value("client_ca"),
        anonymous=_accepts_anonymous(section),
        asked="health" in section.outputs and not _UNABLE.search(section.outputs["health"].text),
        now=section.number("now"),
        started=started,
        kubelet_started=section.number("kubelet_started"),
        conversions=conversions(log.lines),
        log_path=log.path,
        log_written=log.written,
        restarts=log.restarts,
        ending=ending_of(section, "words", bool(unit)),
        encryption=encryption.parse(section),
        **_probe_fields(section, manifest if not parse_error else None, flags),
        **health,
    )


def _probe_fields(section: Section, manifest: FileFact | None, flags: tuple[str, ...]) -> dict[str, Any]:
    """Return the ApiserverFacts fields about the kubelet's probes and the allowed anonymous requests."""
    path = section.value("authn_path")
    place = section.value("authn_file")
    file = section.file(place) if place else None
    error, paths = "", None
    try:
        text = file.content if file is not None and file.usable else ""
        paths = anonymous_paths(flag_value(flags, "anonymous-auth"), text)
        if path and not text:
            error = f"it is {file.state}" if file else "no hostPath in the manifest contains it"
    except ValueError as problem:
        error = str(problem)
    try:
        probes = parse_probes(manifest.content) if manifest is not None else ()
        beside = ports_beside(manifest.content) if manifest is not None else None
    except (AttributeError, KeyError, TypeError, ValueError):
        probes, beside = (), None
    events = section.outputs.get("probe_events")
    return {
        "probes": probes,
        "beside": beside,
        "open_ports": tuple(int(port) for port in section.all("open_port") if port.isdigit()),
        "open_paths": paths,
        "authn_path": path,
        "authn_file": file,
        "authn_error": error if path else "",
        "probe_events": tuple(line for line in events.text.splitlines() if line.strip()) if events else (),
    }


def _health(text: str) -> dict[str, Any]:
    """Parse curl's output into the status and failed checks of /readyz, and the TLS or other error."""
    codes = [int(code) for code in _CODE.findall(text)]
    curl = _CURL.findall(text)
    unable = _UNABLE.search(text)
    number, error = curl[0] if curl else ("", unable[0] if unable else "")
    tls = number in _TLS or (number == "35" and bool(_SIGNED_BY_ANOTHER.search(error)))
    return {
        "readyz": codes[1] if len(codes) > 1 else 0,
        "readyz_failed": tuple(dict.fromkeys(_FAILED.findall(text))),
        "tls_error": error if tls else "",
        "ask_error": "" if tls else error,
    }


def _accepts_anonymous(section: Section) -> bool | None:
    """Return whether the API server accepted a request without a credential, or None if it did not answer."""
    if section.value("anonymous") == "no":
        return False
    health = section.outputs.get("health")
    return True if health and any(int(code) for code in _CODE.findall(health.text)) else None


def _not_queried(section: Section) -> dict[str, Any]:
    """Return the ApiserverFacts fields that say why a listening API server was not asked for its health."""
    if section.value("listening") != "yes":
        return {}
    if section.value("tool") == "none":
        return {"ask_error": "there is no curl on the node to query it with", "lacks": ("curl",)}
    return {"ask_error": "kube-apiserver did not answer in time"}


def _flags(manifest: FileFact | None) -> tuple[tuple[str, ...], str]:
    """Return the manifest's flags, and why the manifest cannot be parsed or ""."""
    if manifest is None:
        return (), ""
    if not manifest.usable:
        return (), f"the file is {manifest.state}"
    try:
        return flags_of(command_line(component_of(pod_of(manifest.content), "kube-apiserver"))), ""
    except ManifestUnreadable as error:
        return (), str(error)
