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
    manifest: FileFact | None = None  # with content
    manifest_held: str = ""  # where a run moved it (of a unit: by which drop-in it is kept from starting), or empty
    parses: bool = False
    address: str = ""  # --advertise-address
    at: str = ""  # where it is asked on this node itself; empty: at the address it advertises
    tls_file: str = ""  # --tls-cert-file
    port: int = 6443
    etcd_servers: tuple[str, ...] = ()
    flags: tuple[str, ...] = ()  # of the manifest or unit, each as --name=value, no secret among them
    listening: bool = False
    readyz: int = 0
    readyz_failed: tuple[str, ...] = ()  # names of the checks that failed
    tls_error: str = ""  # why verification of its certificate failed, or empty
    log_tail: tuple[str, ...] = ()
    unit: str = ""  # systemd unit, if it is not a static pod
    service: Unit | None = None  # what systemd says of that unit
    expected: str = ""  # where the manifest should be, if there is none
    parse_error: str = ""  # why the manifest is not a Pod
    client_ca: str = f"{Layout.pki_dir}/ca.crt"  # --client-ca-file
    anonymous: bool = True  # an anonymous request got a status other than 401
    asked: bool = False  # its health could be asked: it listens and there is a tool for it
    ask_error: str = ""  # why there was no answer: curl's message
    now: int = 0  # epoch seconds on the node when the section ran
    started: int = 0  # epoch seconds the running process started; 0: none runs
    kubelet_started: int = 0
    log_path: str = ""
    log_written: int = 0  # epoch seconds of the last line
    restarts: int = 0  # as kubelet counts them in the log's name
    encryption: EncryptionFacts | None = None  # None: it is configured to encrypt nothing
    probes: tuple[Probe, ...] = ()  # of its manifest
    beside: tuple[int, ...] | None = None  # ports that other containers of its pod name; None: there is no other
    open_ports: tuple[int, ...] = ()  # of the ports that its manifest names, those where something listens
    open_paths: tuple[str, ...] | None = None  # paths open to anonymous requests; None: all (subject to RBAC)
    authn_path: str = ""  # --authentication-config, as the process sees it
    authn_file: FileFact | None = None  # the same on the node, with content
    authn_error: str = ""  # why it cannot be understood
    conversions: tuple[Conversion, ...] = ()  # that failed, by the end of its log
    probe_events: tuple[str, ...] = ()  # the kubelet's messages about failed probes, newest last
    ending: Ending = field(default_factory=Ending)

    @property
    def serves(self) -> bool:
        """It is ready, or it answers and rejects anonymous health requests. Whether it works: see `is_serving`."""
        return self.readyz in (200, 401, 403)

    @property
    def service_networks(self) -> tuple[IPv4Network | IPv6Network, ...]:
        """Those of --service-cluster-ip-range that are valid, the primary one first."""
        found = []
        for text in flag_value(self.flags, "service-cluster-ip-range").split(","):
            with suppress(ValueError):
                found.append(ip_network(text.strip(), strict=False))
        return tuple(found)

    @property
    def endpoint(self) -> str:
        """ADDRESS:PORT, as written in a URL."""
        return f"{f'[{self.address}]' if ':' in self.address else self.address}:{self.port}"


def parse(section: Section) -> ApiserverFacts:
    """Typed facts from the section's records. Raises ValueError if it was cut off before it said whether it listens."""
    if "listening" not in section.values:
        raise ValueError(f"the inspection took too long ({section.state})")
    path = section.value("manifest")
    manifest = section.file(path) if path else None
    flags, parse_error = _flags(manifest)
    log = last_log_lines(section, "kube-apiserver")
    health = (
        _health(section.outputs["health"].text) if "health" in section.outputs else {"ask_error": _unasked(section)}
    )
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
        anonymous=section.value("anonymous") != "no",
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
        **_asking(section, manifest if not parse_error else None, flags),
        **health,
    )


def _asking(section: Section, manifest: FileFact | None, flags: tuple[str, ...]) -> dict[str, Any]:
    """Its probes, and which health requests it allows."""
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


def _unasked(section: Section) -> str:
    if section.value("listening") != "yes":
        return ""
    return (
        "there is no curl on the node to query it with"
        if section.value("tool") == "none"
        else "kube-apiserver did not answer in time"
    )


def _flags(manifest: FileFact | None) -> tuple[tuple[str, ...], str]:
    if manifest is None:
        return (), ""
    if not manifest.usable:
        return (), f"the file is {manifest.state}"
    try:
        return flags_of(command_line(component_of(pod_of(manifest.content), "kube-apiserver"))), ""
    except ManifestUnreadable as error:
        return (), str(error)
