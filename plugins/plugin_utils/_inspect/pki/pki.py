"""Facts of layer pki: every certificate of the control plane as it is on disk and as it is served."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime

from ..layout import Layout
from ..records import FileFact, Section
from ..text.kubeconfig import User, read_kubeconfig
from .accounts import AccountKey, Token, account_keys, tokens
from .certificates import (
    Authorities,
    Cert,
    cert_of_kubeconfig,
    cert_of_pem,
    described,
    load_pems,
    public_sha256,
    rest_of_bundle,
    signer,
    with_key,
)

__all__ = ["Cert", "OpenKey", "PkiFacts", "Served", "parse"]


@dataclass(frozen=True)
class Served:
    """The certificate a process serves in a TLS handshake on this node."""

    component: str  # kube-apiserver | etcd | etcd-peer | kube-controller-manager | kube-scheduler | kubelet
    address: str  # ip:port
    sha256: str = ""  # of the DER certificate; empty if there was no handshake
    not_after: datetime | None = None
    file: str = ""  # name of the Cert that should be served, or empty (self-signed in memory)


@dataclass(frozen=True)
class OpenKey:
    """A private key, or a kubeconfig with one, that every user of the node may read or write."""

    path: str
    mode: str  # octal
    owner: str  # user's number
    group: str  # its number
    # "<user> <group> <group> …" of each process that uses it and is not root's; "?": a component that uses it does not run
    readers: tuple[str, ...] = ()


@dataclass(frozen=True)
class PkiFacts:
    """All certificates of a node that has a part of the control plane, and its users' kubeconfigs."""

    directory: str
    certs: tuple[Cert, ...] = ()
    served: tuple[Served, ...] = ()
    kubeadm: str = ""  # version, or empty if it is not installed
    renew_command: str = ""  # "kubeadm certs renew" | "kubeadm alpha certs renew" | ""
    conf_dir: str = Layout.conf_dir
    other_admin_conf: str = ""  # see Layout
    timer: str = ""  # the installer's own, which renews certificates
    apiserver: str = ""  # host:port of this node's own apiserver by its flags
    openssl: bool = True  # whether keys and served certificates could be inspected
    others: tuple[Cert, ...] = ()  # what else the components' flags name, by "<component> <flag>"; never renewed by us
    accounts: tuple[AccountKey, ...] = ()  # service accounts' keys
    tokens: tuple[Token, ...] = ()
    silent: tuple[str, ...] = ()  # names of the kubeconfigs whose server, at an IPv4 address, cannot be reached
    signing_key: str = ""  # with which kube-controller-manager signs certificates; empty: it is not configured to
    # Components that have been running since before a repair replaced their keys or CAs, and what it replaced: of a
    # service account key public_sha256, of a CA sha256. Both are forgotten at the next boot.
    not_loaded: tuple[str, ...] = ()
    retired: tuple[str, ...] = ()
    open_keys: tuple[OpenKey, ...] = ()
    bundled: tuple[
        Cert, ...
    ] = ()  # further certificates in the files above: other CAs of a bundle, the rest of a chain

    def cert(self, name: str) -> Cert | None:
        """The certificate of that name."""
        return next((c for c in self.certs if c.name == name), None)


def parse(section: Section) -> PkiFacts:
    """Typed facts from the section's records."""
    listed = [entry.split("|") for entry in section.all("cert")]
    rows = [(e[0], e[1], e[2], e[3]) for e in listed if len(e) == 4]
    authorities = tuple(
        (name, authority)
        for name, kind, path, __ in rows
        if kind == "ca"
        for authority in load_pems(section.file(path).content)
    )
    found: list[Cert] = []
    for name, kind, path, key in rows:
        cert = cert_of_pem(name, kind, section.file(path), key, authorities)
        if kind == "ca":
            cert = _ca_of_its_key(cert, section, key)
        found.append(with_key(cert, section.keys.get(key)))
    for entry in section.all("conf"):
        parts = entry.split("|")
        if len(parts) == 3 and not _is_link(section, parts):
            found.append(_conf(section, parts, authorities, tuple(found)))
    found = [_as_admin_conf(cert) if cert.path == section.value("admin_conf") else cert for cert in found]
    others = _others(section, authorities)
    files = [c for c in (*found, *others) if c.kind in ("pair", "ca")]
    kubeadm = section.value("kubeadm").strip().removeprefix("v")
    return PkiFacts(
        directory=section.value("dir"),
        certs=tuple(found),
        served=_served(section, found),
        kubeadm=kubeadm,
        renew_command=_renew_command(kubeadm),
        conf_dir=section.value("conf_dir", Layout.conf_dir),
        other_admin_conf=section.value("admin_conf"),
        timer=section.value("timer"),
        apiserver=section.value("apiserver"),
        openssl=section.value("openssl") != "no",
        others=others,
        accounts=account_keys(section),
        tokens=tokens(section),
        silent=section.all("silent"),
        signing_key=section.value("signing_key"),
        not_loaded=tuple(dict.fromkeys(section.all("not_loaded"))),
        retired=section.all("retired"),
        open_keys=_open_keys(section, found),
        bundled=tuple(more for c in files for more in rest_of_bundle(c, section.file(c.path))),
    )


def _as_admin_conf(cert: Cert) -> Cert:
    """Root's kubeconfig has the place of admin.conf only if it is of this cluster, and nobody else can write it."""
    return (
        replace(cert, name="admin.conf", kind="kubeconfig") if cert.from_authority and cert.keeper == "root" else cert
    )


def _open_keys(section: Section, certs: list[Cert]) -> tuple[OpenKey, ...]:
    """A kubeconfig without a certificate logs in by something that is not in it."""
    bare = {c.path for c in certs if c.kind == "kubeconfig" and c.state == "ok" and not c.sha256}
    rows = [entry.rsplit("|", 4) for entry in section.all("open_key")]
    return tuple(
        OpenKey(path, mode, owner, group, tuple(" ".join(each.split()) for each in readers.split(",") if each.strip()))
        for path, mode, owner, group, readers in (row for row in rows if len(row) == 5)
        if path not in bare and section.file(path).state != "not_a_file"
    )


def _ca_of_its_key(cert: Cert, section: Section, key: str) -> Cert:
    """In a bundle of several CAs the one that signs is the one the key fits."""
    digest = section.keys.get(key, ("", ""))[1]
    cert = replace(cert, key_sha256=digest)
    for authority in load_pems(section.file(cert.path).content):
        if digest and public_sha256(authority) == digest:
            return described(cert, authority)
    return cert


def _others(section: Section, authorities: Authorities) -> tuple[Cert, ...]:
    found: list[Cert] = []
    for entry in section.all("other"):
        component, __, rest = entry.partition("|")
        flag, __, rest = rest.partition("|")
        kind, __, path = rest.partition("|")
        name, file = f"{component} {flag}", section.file(path)
        if kind == "kubeconfig":
            found.append(cert_of_kubeconfig(name, kind, file, section.files, authorities=authorities, must=False))
        else:
            found.append(cert_of_pem(name, kind, file, "", authorities))
    return tuple(found)


def _is_link(section: Section, parts: list[str]) -> bool:
    """A home's kubeconfig that is only a link to admin.conf is renewed with it."""
    return parts[1] == "user_kubeconfig" and section.file(parts[2]).link.endswith("/admin.conf")


def _conf(section: Section, parts: list[str], authorities: Authorities, others: tuple[Cert, ...]) -> Cert:
    name, kind, path = parts
    file = section.file(path)
    home = kind == "user_kubeconfig"
    user = _admin_user(file, authorities, others) if home else None
    cert = cert_of_kubeconfig(name, kind, file, section.files, authorities=authorities, user=user, must=not home)
    if home:
        cert = replace(cert, keeper=_keeper(section, path))
    if cert.key_path != path:
        cert = with_key(cert, section.keys.get(cert.key_path))
    if not any(authority == "ca" for authority, __ in authorities) or not cert.sha256:
        return cert
    return replace(cert, from_authority=cert.signed_by == "ca")


def _keeper(section: Section, path: str) -> str:
    """Who alone can change or replace that file, by the owners and modes of it and of every directory above it."""
    rows = [row.split("|") for row in section.all("place") if row.startswith(f"{path}|")]
    able: set[str] = set()
    for row in rows:
        if len(row) != 6 or row[4] == "UNKNOWN":
            return ""
        __, uid, gid, mode, user, group = row
        bits = int(mode, 16)
        able.add("root" if uid == "0" else user)
        if bits & 0o170000 == 0o120000 or bits & 0o041000 == 0o041000:
            continue  # for a link only its owner counts; in a sticky directory only the entry's owner
        if bits & 0o020 and gid != "0":
            able.add(group)  # a user's own group has the same name
        if bits & 0o002:
            return ""
    others = able - {"root"}
    owner = section.file(path).owner.partition(":")[0]
    if not rows or len(others) > 1:
        return ""
    return owner if owner == next(iter(others), "root") else ""


def _admin_user(file: FileFact, authorities: Authorities, others: tuple[Cert, ...]) -> User | None:
    """Of a kubeconfig of many clusters, the user that this cluster's admin.conf is for."""
    admin = next((c for c in others if c.name == "admin.conf"), None)
    subject = admin.subject if admin else ""
    config = read_kubeconfig(file) if subject else None
    held = [(user, certs[0]) for user in (config.users if config else ()) if (certs := load_pems(user.pem))]
    alike = [(user, cert) for user, cert in held if cert.subject.rfc4514_string() == subject]
    ours = (user for user, cert in alike if signer(cert, authorities) == "ca")
    return next(ours, alike[0][0] if alike else None)


def _served(section: Section, certs: list[Cert]) -> tuple[Served, ...]:
    """What handshakes showed, and what a component that is younger than its file has read from that."""
    files = {cert.name: cert for cert in certs}
    found: list[Served] = []
    for entry in section.all("served"):
        component, address, name = entry.split("|")
        file = files.get(name, Cert(name, "", "pair", "missing"))
        found.append(
            Served(component=component, address=address, file=name, sha256=file.sha256, not_after=file.not_after)
        )
    for label, output in section.outputs.items():
        parts = label.split("|")
        if parts[0] != "served" or len(parts) != 4:
            continue
        shown = load_pems(output.text)
        bare = Served(component=parts[1], address=parts[2], file=parts[3])
        if shown:
            shown_cert = described(Cert(parts[3], "", "pair", "ok"), shown[0])
            bare = replace(bare, sha256=shown_cert.sha256, not_after=shown_cert.not_after)
        found.append(bare)
    return tuple(found)


def _renew_command(kubeadm: str) -> str:
    """kubeadm took renewal out of alpha in 1.20."""
    parts = kubeadm.split(".")
    if len(parts) < 2 or not parts[1].isdigit():
        return ""
    return "kubeadm certs renew" if int(parts[1]) >= 20 else "kubeadm alpha certs renew"
