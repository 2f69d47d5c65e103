"""Facts of layer pki: every certificate of the control plane as it is on disk and as it is served."""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import datetime

from ..layout import Layout
from ..records import FileFact, Section
from ..text.kubeconfig import User, read_kubeconfig
from ..text.versions import numbers_of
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

    # kube-apiserver | etcd | etcd-peer | kube-controller-manager | kube-scheduler | kubelet
    component: str
    # ip:port
    address: str
    # hash of the DER certificate; empty if the handshake failed
    sha256: str = ""
    not_after: datetime | None = None
    # name of the Cert that should be served, or empty (self-signed in memory)
    file: str = ""


@dataclass(frozen=True)
class OpenKey:
    """A private key, or a kubeconfig with one, that every user of the node may read or write."""

    path: str
    # octal
    mode: str
    # user ID
    owner: str
    # group ID
    group: str
    # "<uid> <gid> <gid> …" of each non-root process that uses the key; "?" for a component that is not running
    readers: tuple[str, ...] = ()


@dataclass(frozen=True)
class PkiFacts:
    """All certificates of a node that has a part of the control plane, and its users' kubeconfigs."""

    directory: str
    certs: tuple[Cert, ...] = ()
    served: tuple[Served, ...] = ()
    # version, or empty if it is not installed
    kubeadm: str = ""
    # "kubeadm certs renew" | "kubeadm alpha certs renew" | ""
    renew_command: str = ""
    conf_dir: str = Layout.conf_dir
    # see Layout
    other_admin_conf: str = ""
    # the installer's systemd timer that renews certificates
    timer: str = ""
    # host:port of this node's own apiserver by its flags
    apiserver: str = ""
    # whether keys and served certificates could be inspected
    openssl: bool = True
    # other certificates that flags name, as "<component> <flag>"; no repair renews them
    others: tuple[Cert, ...] = ()
    # service accounts' keys
    accounts: tuple[AccountKey, ...] = ()
    tokens: tuple[Token, ...] = ()
    # names of the kubeconfigs whose server, at an IPv4 address, cannot be reached
    silent: tuple[str, ...] = ()
    # path of the key with which kube-controller-manager signs certificates, if any
    signing_key: str = ""
    # Components that have been running since before a repair replaced their keys or CAs. Forgotten at the next boot.
    not_loaded: tuple[str, ...] = ()
    # What repairs replaced since the boot: public_sha256 of a service account key, sha256 of a CA certificate.
    retired: tuple[str, ...] = ()
    open_keys: tuple[OpenKey, ...] = ()
    # further certificates in the files above: other CAs of a bundle, the rest of a chain
    bundled: tuple[Cert, ...] = ()

    def cert(self, name: str) -> Cert | None:
        """Return the certificate with that name, or None."""
        return next((c for c in self.certs if c.name == name), None)


def parse(section: Section) -> PkiFacts:
    """Build PkiFacts from the records of the probe's section."""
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
    others = _extra_certs(section, authorities)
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
    """Relabel root's kubeconfig as admin.conf if this cluster's CA signed it and only root can write it."""
    return (
        replace(cert, name="admin.conf", kind="kubeconfig") if cert.from_authority and cert.keeper == "root" else cert
    )


def _open_keys(section: Section, certs: list[Cert]) -> tuple[OpenKey, ...]:
    """Return the keys that every user may read or write. A kubeconfig without a certificate holds no key."""
    bare = {c.path for c in certs if c.kind == "kubeconfig" and c.state == "ok" and not c.sha256}
    rows = [entry.rsplit("|", 4) for entry in section.all("open_key")]
    return tuple(
        OpenKey(path, mode, owner, group, tuple(" ".join(each.split()) for each in readers.split(",") if each.strip()))
        for path, mode, owner, group, readers in (row for row in rows if len(row) == 5)
        if path not in bare and section.file(path).state != "not_a_file"
    )


def _ca_of_its_key(cert: Cert, section: Section, key: str) -> Cert:
    """Return the CA of a bundle that the private key matches, which is the one that signs; else the first CA."""
    digest = section.keys.get(key, ("", ""))[1]
    cert = replace(cert, key_sha256=digest)
    for authority in load_pems(section.file(cert.path).content):
        if digest and public_sha256(authority) == digest:
            return described(cert, authority)
    return cert


def _extra_certs(section: Section, authorities: Authorities) -> tuple[Cert, ...]:
    """Return the certificates that flags name beyond kubeadm's standard set."""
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
    """Return whether a user's kubeconfig is a symlink to admin.conf, and so is renewed with it."""
    return parts[1] == "user_kubeconfig" and section.file(parts[2]).link.endswith("/admin.conf")


def _conf(section: Section, parts: list[str], authorities: Authorities, others: tuple[Cert, ...]) -> Cert:
    """Build the Cert of one kubeconfig, and note whether the cluster's CA signed it."""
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
    """Return the file's owner if nobody else but root can change or replace the file, else "".

    The owners and modes of all parent directories count, too.
    """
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
    """Return the kubeconfig's user with the subject of admin.conf, preferring one that this cluster's CA signed."""
    admin = next((c for c in others if c.name == "admin.conf"), None)
    subject = admin.subject if admin else ""
    config = read_kubeconfig(file) if subject else None
    held = [(user, certs[0]) for user in (config.users if config else ()) if (certs := load_pems(user.pem))]
    alike = [(user, cert) for user, cert in held if cert.subject.rfc4514_string() == subject]
    ours = (user for user, cert in alike if signer(cert, authorities) == "ca")
    return next(ours, alike[0][0] if alike else None)


def _served(section: Section, certs: list[Cert]) -> tuple[Served, ...]:
    """Return the served certificates: from a handshake, or from the file if that is older than the process."""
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
    """Return the renewal command of that kubeadm version, or "". The command left alpha in 1.20."""
    if not (numbers := numbers_of(kubeadm)):
        return ""
    return "kubeadm certs renew" if numbers >= (1, 20) else "kubeadm alpha certs renew"
