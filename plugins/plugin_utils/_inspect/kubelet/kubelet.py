"""Facts of layer kubelet: its unit, configuration, credentials and last log lines."""

from __future__ import annotations

import re
from dataclasses import dataclass, field, replace
from typing import Any

import yaml

from ...codec import OPTIONAL
from ..edits.ending import Ending, ending_of
from ..excerpt import excerpt
from ..host.units import enablement
from ..layout import Layout
from ..network.connections import Unreached, unreached
from ..pki.certificates import (
    Authorities,
    Cert,
    cert_of_kubeconfig,
    cert_of_pem,
    load_pems,
    public_sha256,
    rest_of_bundle,
    with_key,
)
from ..pods.pod_needs import PodNeeds
from ..pods.pod_needs import parse as parse_needs
from ..records import FileFact, Section
from ..runtime.churn import Churn, parse_churn
from ..text.kubeconfig import Kubeconfig, User, read_kubeconfig
from ..text.logs import lines
from ..text.paths import is_inside
from ..text.yaml_text import first_yaml
from ..upgrade.dropped_files import ReplacedFile, parse_replaced
from ..upgrade.upgrade import UpgradeSigns, parse_signs
from .earlier_node_names import NODE_PREFIX, older_names
from .kubelet_state import Checkpoint, checkpoints
from .static_pods import StaticPod, static_pods

__all__ = ["ADMIN_GROUPS", "AdminCredential", "Checkpoint", "KubeletFacts", "StaticPod", "parse", "settings_in"]

ADMIN_GROUPS = frozenset(("system:masters", "kubeadm:cluster-admins"))
_OWN_CA = re.compile(r"^CN=[^,]*-ca@\d+$")  # the issuer of a kubelet's self-signed certificate
_ADDRESS = re.compile(r"\d+(?:\.\d+){3}|[0-9a-f]*:[0-9a-f:]+")
_VERSION = re.compile(r"v\d+\.\d+\.\d+\S*")
_NOT_OF_DOMAIN = re.compile(r"[^A-Za-z0-9.-]")
_ERROR = re.compile(
    r"^[EF]\d{4} |^Error: |failed to run Kubelet|\"command failed\"|It has been 5m0s since a valid client"
)


@dataclass(frozen=True)
class AdminCredential:
    """A certificate with cluster-admin rights among the kubelet's files."""

    path: str
    subject: str


@dataclass(frozen=True)
class Endpoint:
    """How the node resolves the API server's name in the kubelet's kubeconfig."""

    name: str
    # "hosts" (/etc/hosts), "dns" (any other source of the resolver) or "timeout".
    source: str
    # Empty if the name does not resolve.
    address: str


@dataclass(frozen=True)
class KubeletFacts:
    """The kubelet as installed, configured and seen running."""

    # Empty if neither the program nor the node's own Node object could be asked: see kubelet_version.
    version: str = ""
    # From its client certificate, else --hostname-override, else hostname.
    node_name: str = ""
    running: bool = False
    # "ok", an error text, "listens" if the node has no tool to ask with, or empty if nothing listens.
    healthz: str = ""
    # config.yaml with content
    config: FileFact | None = None
    # Whether that file is a KubeletConfiguration.
    config_kind_ok: bool = False
    # The names of the settings from that file, drop-ins and flags.
    setting_names: tuple[str, ...] = ()
    # The name servers and the domain that a new pod gets; empty if unknown.
    cluster_dns: tuple[str, ...] = ()
    cluster_domain: str = ""
    # kubeadm-flags.env, None where the unit names none
    flags_env: FileFact | None = None
    # kubelet.conf, keys blanked
    kubeconfig: FileFact | None = None
    kubeconfig_server: str = ""
    # The CAs that the kubeconfig embeds, in base64.
    kubeconfig_authority: str = field(default="", repr=False)
    # The kubeconfig's client-certificate path, "embedded", or empty.
    kubeconfig_cert: str = ""
    # --root-dir
    root: str = "/var/lib/kubelet"
    cert_dir: str = "/var/lib/kubelet/pki"
    # The client certificate in use, usually kubelet-client-current.pem.
    client: Cert | None = None
    # Other dated kubelet-client-*.pem.
    spare_clients: tuple[Cert, ...] = ()
    # clientCAFile
    ca: Cert | None = None
    admin_credentials: tuple[AdminCredential, ...] = ()
    manifests: str = Layout().manifests_dir
    fail_swap_on: bool = True
    # Whether a flag, a drop-in or the configuration sets failSwapOn.
    fail_swap_known: bool = False
    rotates: bool = True
    # Last lines of its journal that name an error, newest last.
    log_tail: tuple[str, ...] = ()
    # "client certificate=w1", "--hostname-override=w1", "hostname=w1"
    name_sources: tuple[str, ...] = ()
    # ActiveState of its unit
    active: str = ""
    # UnitFileState, see enablement
    enabled: str = ""
    # LoadState: loaded | masked | not-found
    load: str = ""
    # Seconds since its unit became active; None: not reported.
    active_for: int | None = None
    # Address and port of its own health endpoint; empty: switched off.
    healthz_at: str = "127.0.0.1:10248"
    # that port is open, but no answer came in time
    is_healthz_late: bool = False
    # "SETTING SIGNAL VALUE" for each threshold of free disk space; the value of a flag has all signals
    evictions: tuple[str, ...] = ()
    # Why kubelet.conf cannot be used, or empty.
    kubeconfig_problem: str = ""
    # The files in its manifests directory, as it reads them.
    pods: tuple[StaticPod, ...] = ()
    checkpoints: tuple[Checkpoint, ...] = ()
    # Registered plugins other than volume drivers; None if they were not inspected.
    plugins: tuple[str, ...] | None = None
    cpu_policy: str = "none"
    memory_policy: str = "None"
    # Whether the kubelet is told to read a configuration file.
    config_named: bool = True
    # "now" or "next" if this or the next start lacks --kubeconfig, although kubeadm set up the node.
    standalone: str = ""
    # Public keys of every CA in clientCAFile.
    ca_public: tuple[str, ...] = ()
    # The other certificates in clientCAFile.
    ca_others: tuple[Cert, ...] = ()
    # The serving certificate; None if the kubelet has not made one yet.
    serving: Cert | None = None
    # The address and port at which the node itself reaches the kubelet's API.
    serving_at: str = "127.0.0.1:10250"
    # (interface, address) of this node, of global scope; none of a Service
    addresses: tuple[tuple[str, str], ...] = ()
    # Whether the list of addresses is incomplete.
    addresses_cut: bool = False
    # kube-proxy has given the node the addresses of the Services.
    has_ipvs: bool = False
    # The addresses that look like virtual IPs, which may move to another node.
    floating: tuple[str, ...] = ()
    hostname: str = ""
    # The origin of the serving certificate: "configuration" (a flag or setting names the file), "rotation", "itself"
    # (self-signed) or "placed" (somebody replaced the self-signed one).
    serving_by: str = ""
    # The node names in the other certificates and the kubeconfig, as PATH=NAME.
    older_names: tuple[str, ...] = ()
    # None if the kubeconfig has an IP address, or no resolver could be asked.
    endpoint: Endpoint | None = None
    # The API endpoint, if a running kubelet has no connection to it and none could be made.
    unreached: tuple[Unreached, ...] = ()
    # --cloud-provider. An in-tree provider chooses the node name itself.
    cloud_provider: str = ""
    # The slices of the pods whose containers run outside of them, because containerd has another cgroup driver.
    stray_pods: tuple[str, ...] = ()
    has_cgroup_v2: bool = False
    # The cgroup drivers with which a kubelet has run since the boot.
    cgroup_drivers: tuple[str, ...] = ()
    # None unless several pods were started again lately.
    churn: Churn | None = None
    # The files of which kubeadm has a recent copy, because an upgrade has replaced them.
    replaced: tuple[ReplacedFile, ...] = field(default=(), metadata=OPTIONAL)
    needs: PodNeeds = field(default_factory=PodNeeds)
    ending: Ending = field(default_factory=Ending)
    upgrade: UpgradeSigns = field(default_factory=UpgradeSigns, metadata=OPTIONAL)

    @property
    def healthy(self) -> bool:
        """Return whether the kubelet runs, and its healthz is ok, switched off, or listens but could not be asked."""
        return self.running and (self.healthz in ("ok", "listens") or not self.healthz_at)

    @property
    def current_pem(self) -> str:
        """Return the path of the link to the kubelet's current client certificate."""
        return f"{self.cert_dir}/kubelet-client-current.pem"


def parse(section: Section) -> KubeletFacts:
    """Parse the records of section kubelet into facts."""
    config = section.file(section.value("config_path"))
    settings = _settings(section, config)
    kubeconfig = section.file(section.value("kubeconfig_path"))
    login = read_kubeconfig(kubeconfig)
    cert_dir = section.value("cert_dir", "/var/lib/kubelet/pki")
    own_cas = load_pems(section.file(section.value("ca_path")).content)
    authorities: Authorities = tuple(("ca", each) for each in own_cas)
    client = _client(section, kubeconfig, login, cert_dir, authorities)
    spares = _spares(section, cert_dir, client, authorities)
    names = _names(section, client, spares)
    pods = static_pods(section)
    authority = _authority(section, authorities)
    log = _log(section)
    serving, serving_by = _serving(section, settings, cert_dir, authorities)
    return replace(
        _running(section),
        version=_version(section),
        node_name=names[0].partition("=")[2] if names else "",
        config=config,
        config_kind_ok=settings.get("kind") == "KubeletConfiguration",
        setting_names=_setting_names(section, settings),
        cluster_dns=_cluster_dns(section, settings),
        cluster_domain=_NOT_OF_DOMAIN.sub("", str(settings.get("clusterDomain") or "")).strip("."),
        flags_env=section.file(section.value("flags_path")) if section.value("flags_path") else None,
        kubeconfig=kubeconfig,
        kubeconfig_server=login.server if login else "",
        kubeconfig_authority=login.authority if login else "",
        kubeconfig_cert=("embedded" if login.user.embedded is not None else login.user.path) if login else "",
        root=section.value("root", KubeletFacts.root),
        cert_dir=cert_dir,
        client=client,
        spare_clients=spares,
        ca=authority,
        admin_credentials=_admin_credentials(section, client, cert_dir),
        manifests=section.value("manifests", Layout().manifests_dir),
        fail_swap_on=bool(settings.get("failSwapOn", True)),
        fail_swap_known="failSwapOn" in settings,
        rotates=bool(settings.get("rotateCertificates")),
        log_tail=log,
        name_sources=names,
        kubeconfig_problem=_unusable(kubeconfig, login),
        pods=pods,
        checkpoints=checkpoints(section, log),
        plugins=section.all("plugin") if section.value("plugins") else None,
        cpu_policy=str(settings.get("cpuManagerPolicy") or "none"),
        memory_policy=str(settings.get("memoryManagerPolicy") or "None"),
        config_named=section.value("config_named") != "no",
        standalone=section.value("standalone"),
        ca_public=tuple(public_sha256(each) for each in own_cas),
        ca_others=rest_of_bundle(authority, section.file(authority.path)) if authority else (),
        serving=serving,
        serving_by=serving_by,
        older_names=older_names(section.files.values(), cert_dir, spares, kubeconfig),
        endpoint=_endpoint(section.value("endpoint"), login.server if login else ""),
    )


def _running(section: Section) -> KubeletFacts:
    """Return the facts about the kubelet's unit, process and network."""
    unit = _unit(section)
    addresses = [parts for line in section.all("address") if len(parts := line.split()) > 1]
    needs = parse_needs(section)
    # Neither an etcd member nor a kubelet has a virtual IP.
    bound = {each.address for each in needs.listens_at if each.component != "kube-apiserver"}
    return KubeletFacts(
        running=bool(section.value("pid")),
        healthz=section.value("healthz").strip(),
        active=unit.get("ActiveState", ""),
        enabled=enablement(unit),
        load=unit.get("LoadState", ""),
        active_for=_active_for(section, unit),
        is_healthz_late=section.value("healthz_late") == "yes",
        evictions=section.all("eviction"),
        healthz_at=section.value("healthz_at", "127.0.0.1:10248"),
        serving_at=section.value("serving_at", "127.0.0.1:10250"),
        addresses=tuple((parts[0], parts[1]) for parts in addresses),
        floating=tuple(parts[1] for parts in addresses if "floating" in parts[2:] and parts[1] not in bound),
        addresses_cut=bool(section.value("addresses_cut")),
        has_ipvs=bool(section.value("ipvs")),
        hostname=section.value("hostname").strip().lower(),
        unreached=unreached(section),
        cloud_provider=section.value("cloud_provider"),
        stray_pods=_stray_pods(section),
        has_cgroup_v2=bool(section.value("cgroup_v2")),
        cgroup_drivers=section.all("cgroup_driver"),
        churn=parse_churn(section),
        replaced=parse_replaced(section),
        needs=needs,
        ending=ending_of(section, "journal", is_unit=True),
        upgrade=parse_signs(section),
    )


def _endpoint(text: str, server: str) -> Endpoint | None:
    """Parse how the API server's name resolves. Return None unless it is the name in `server`."""
    name, __, rest = text.partition(" ")
    source, __, address = rest.partition(" ")
    return Endpoint(name, source, address) if name and f"//{name}".lower() in server.lower() else None


def _unusable(file: FileFact, login: Kubeconfig | None) -> str:
    """Return why the kubelet cannot use its kubeconfig, or ""."""
    if not file.usable:
        return file.state
    if login is None:
        return "not a kubeconfig"
    if not login.context or not login.server:
        return "has no current cluster"
    return "" if login.user.has_certificate or login.user.other_way else "has no current user"


def settings_in(text: str) -> dict[str, Any]:
    """Return the settings in a configuration of the kubelet; none if it cannot be parsed."""
    try:
        data = first_yaml(text)
    except (yaml.YAMLError, ValueError):
        return {}
    return data if isinstance(data, dict) else {}


def _unit(section: Section) -> dict[str, str]:
    pairs = (line.partition("=") for line in section.text("unit").splitlines())
    return {key: value for key, mark, value in pairs if mark}


def _active_for(section: Section, unit: dict[str, str]) -> int | None:
    """Return the seconds since the unit last became active, or None if unknown."""
    since, up = unit.get("ActiveEnterTimestampMonotonic", ""), section.number("uptime", -1)
    return max(0, up - int(since) // 1_000_000) if since.isdigit() and int(since) and up >= 0 else None


def _version(section: Section) -> str:
    found = _VERSION.search(section.text("version"))
    return found.group(0) if found else ""


def _cert(section: Section, path: str, key_path: str, authorities: Authorities) -> Cert:
    read = cert_of_pem(path, "pair", section.file(path), key_path, authorities)
    return with_key(read, section.keys.get(key_path))


def _client(
    section: Section, file: FileFact, login: Kubeconfig | None, cert_dir: str, authorities: Authorities
) -> Cert | None:
    """Return the kubelet's client certificate, from its kubeconfig or from a file."""
    user = login.user if login is not None else User()
    if user.embedded is not None:
        read = cert_of_kubeconfig(file.path, "kubeconfig", file, section.files, authorities=authorities)
        return with_key(read, section.keys.get(read.key_path))
    path = user.path or f"{cert_dir}/kubelet-client-current.pem"
    return _cert(section, path, user.key_path or path, authorities)


def _spares(section: Section, cert_dir: str, client: Cert | None, authorities: Authorities) -> tuple[Cert, ...]:
    """Return the client certificates in the kubelet's directory that are not in use."""
    current = f"{cert_dir}/kubelet-client-current.pem"
    used = {client.path} if client else set()
    if current in used:
        link = section.file(current).link
        used.add(link if link.startswith("/") else f"{cert_dir}/{link}")
    paths = sorted(
        path
        for path, fact in section.files.items()
        if path.startswith(f"{cert_dir}/kubelet-client-") and not fact.link and path not in used
    )
    return tuple(_cert(section, path, path, authorities) for path in paths)


def _authority(section: Section, authorities: Authorities) -> Cert | None:
    path = section.value("ca_path")
    if not path:
        return None
    return cert_of_pem("ca", "ca", section.file(path), "", authorities)


def _settings(section: Section, config: FileFact) -> dict[str, Any]:
    """Return the settings of the configuration file, overridden by flags and drop-ins."""
    settings = settings_in(config.content) if config.usable else {}
    for line in section.all("setting"):
        key, __, value = line.partition("=")
        settings[key] = {"true": True, "false": False}.get(value, value)
    return settings


def _cluster_dns(section: Section, settings: dict[str, Any]) -> tuple[str, ...]:
    """Return the addresses of clusterDNS. A drop-in may override the file's list, and its lists are not read."""
    servers = settings.get("clusterDNS") or ""
    if isinstance(servers, list) and section.value("config_dir"):
        return ()
    return tuple(_ADDRESS.findall(str(servers).lower()))


def _setting_names(section: Section, settings: dict[str, Any]) -> tuple[str, ...]:
    lists = ("clusterDNS",) if section.value("config_dir") else ()  # of drop-ins only single values are known
    return tuple(sorted({*(key.partition(".")[0] for key in settings), *lists}))


def _serving(
    section: Section, settings: dict[str, Any], cert_dir: str, authorities: Authorities
) -> tuple[Cert | None, str]:
    """Return the kubelet's serving certificate and its origin (see KubeletFacts.serving_by)."""
    configured = section.value("serving_path")
    if configured:
        path, by = configured, "configuration"
    elif settings.get("serverTLSBootstrap"):
        path, by = f"{cert_dir}/kubelet-server-current.pem", "rotation"
    else:
        path, by = f"{cert_dir}/kubelet.crt", "itself"
        key = f"{cert_dir}/kubelet.key"
        if path not in section.files and section.keys.get(key, ("missing", ""))[0] == "missing":
            return None, by
    # The probe reports all of cert_dir and the configured file, so an unreported file is missing.
    file = section.files.get(path, FileFact(path, "missing"))
    key = {"rotation": path, "itself": f"{cert_dir}/kubelet.key"}.get(by, "")
    cert = with_key(cert_of_pem("kubelet-serving", "pair", file, key, authorities), section.keys.get(key))
    if by == "itself" and cert.sha256 and not _OWN_CA.search(cert.issuer):
        by = "placed"
    return cert, by


def _names(section: Section, client: Cert | None, spares: tuple[Cert, ...]) -> tuple[str, ...]:
    """Return the node's name according to each source, as SOURCE=NAME."""
    found: list[str] = []
    for cert in (client, *spares):
        if cert and cert.common_name.startswith(NODE_PREFIX) and not any(n.startswith("client") for n in found):
            found.append("client certificate=" + cert.common_name.removeprefix(NODE_PREFIX))
    override = section.value("hostname_override")
    if override:
        found.append(f"--hostname-override={override}")
    elif section.value("hostname"):
        found.append("hostname=" + section.value("hostname").strip().lower())
    return tuple(found)


def _admin_credentials(section: Section, client: Cert | None, cert_dir: str) -> tuple[AdminCredential, ...]:
    certs = [client] if client and client.kind == "kubeconfig" else []
    for path, fact in section.files.items():
        # The link and the dated file behind it are one credential.
        if is_inside(path, cert_dir) and fact.usable and not fact.link:
            certs.append(_cert(section, path, path, ()))
    return tuple(AdminCredential(c.path, c.subject) for c in certs if ADMIN_GROUPS.intersection(c.organizations))


def _log(section: Section) -> tuple[str, ...]:
    """Return the last 20 error lines of the kubelet's journal."""
    said = [line.text.strip() for line in lines(section.text("journal"))]
    return tuple(excerpt(line) for line in said if _ERROR.search(line))[-20:]


def _stray_pods(section: Section) -> tuple[str, ...]:
    listed = section.outputs["stray_cgroups"].text if "stray_cgroups" in section.outputs else ""
    return tuple(dict.fromkeys(line.rpartition("/")[2].partition(":")[0] for line in listed.splitlines()))
