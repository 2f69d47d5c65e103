"""An image registry on the lab's network: a container with only Debian's docker-registry, like the load balancer."""

from __future__ import annotations

import hashlib
import json
import shutil
import ssl
import tarfile
import time
from contextlib import closing
from http.client import HTTPSConnection
from pathlib import Path
from typing import IO, Any

import yaml

from kr_lab import podman
from kr_lab.build import ensure_tree
from kr_lab.host import LabError, run
from kr_lab.state import Lab

__all__ = ["ADDRESS", "HOST", "create", "push", "start", "stop"]

HOST = "registry.lab.internal"
_PORT = 5000
ADDRESS = f"{HOST}:{_PORT}"
_OCI = "application/vnd.oci.image"
_CONFIG = {
    "version": "0.1",
    "storage": {"filesystem": {"rootdirectory": "/images"}},
    "http": {"addr": f":{_PORT}", "relativeurls": True, "tls": {"certificate": "/tls.crt", "key": "/tls.key"}},
}


def _root(lab: Lab) -> Path:
    return lab.disks / "registry"


def _container(lab: Lab) -> str:
    if not _root(lab).exists():
        raise LabError(f"lab '{lab.name}' has no registry: make one with 'lab up --layout site'")
    return lab.container(lab.registry)


def create(lab: Lab) -> str:
    """Create an empty registry, and return the certificate that its clients must trust."""
    root = _root(lab)
    shutil.copytree(ensure_tree("registry-2.8.2"), root, symlinks=True)
    (root / "config.yml").write_text(yaml.safe_dump(_CONFIG), encoding="utf-8")
    key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", str(root / "tls.key")]
    names = ["-subj", f"/CN={HOST}", "-addext", f"subjectAltName=DNS:{HOST},IP:{lab.registry.ip}"]
    run(["openssl", "req", "-x509", "-days", "3650", *key, *names, "-out", root / "tls.crt"])
    return (root / "tls.crt").read_text(encoding="utf-8")


def start(lab: Lab) -> None:
    """Switch the registry on, and wait until it answers. It has the images that it had before."""
    name = _container(lab)
    if not podman.running(name):
        podman.remove(name)
        podman.podman(
            *("run", "-d", "--name", name, "--label", f"{podman.LABEL}={lab.name}", "--log-driver", "none"),
            *("--network", lab.network, "--ip", lab.registry.ip, "--dns", "none", *podman.limits()),
            *("--mac-address", lab.mac(lab.registry)),  # or the nodes would send to the old one for a while
            *("--rootfs", _root(lab), "/usr/bin/docker-registry", "serve", "/config.yml"),
        )
    deadline = time.monotonic() + 60
    while True:
        try:
            _request(lab, "GET", "/v2/")
        except LabError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.25)
        else:
            return


def stop(lab: Lab) -> None:
    """Switch the registry off, so that nothing answers at its address."""
    podman.remove(_container(lab))


def push(lab: Lab, archive: Path) -> None:
    """Push the image of a docker archive under its name. The layers stay uncompressed, which saves processor time."""
    with tarfile.open(archive) as files:
        (image,) = json.load(_member(files, "manifest.json"))
        repository, _, tag = image["RepoTags"][0].removeprefix(f"{ADDRESS}/").rpartition(":")
        manifest = {
            "schemaVersion": 2,
            "mediaType": f"{_OCI}.manifest.v1+json",
            "config": _upload(lab, repository, _member(files, image["Config"]), "config.v1+json"),
            "layers": [_upload(lab, repository, _member(files, name), "layer.v1.tar") for name in image["Layers"]],
        }
    body = json.dumps(manifest).encode()
    _request(lab, "PUT", f"/v2/{repository}/manifests/{tag}", body, f"{_OCI}.manifest.v1+json")


def _member(files: tarfile.TarFile, name: str) -> IO[bytes]:
    content = files.extractfile(name)
    if content is None:
        raise LabError(f"{files.name!r} is no docker archive: {name} is not a file")
    return content


def _upload(lab: Lab, repository: str, file: IO[bytes], kind: str) -> dict[str, Any]:
    """Upload a blob, and return its descriptor."""
    content = file.read()
    digest = f"sha256:{hashlib.sha256(content).hexdigest()}"
    location = _request(lab, "POST", f"/v2/{repository}/blobs/uploads/")
    _request(lab, "PUT", f"{location}&digest={digest}", content)
    return {"mediaType": f"{_OCI}.{kind}", "digest": digest, "size": len(content)}


def _request(lab: Lab, method: str, path: str, body: bytes = b"", kind: str = "application/octet-stream") -> str:
    """Send a request from the host's address on the lab's bridge, and return the answer's Location."""
    trust = ssl.create_default_context(cafile=_root(lab) / "tls.crt")
    connection = HTTPSConnection(lab.registry.ip, _PORT, timeout=300, source_address=(lab.gateway, 0), context=trust)
    try:
        with closing(connection):
            connection.request(method, path, body, {"Content-Type": kind})
            answer = connection.getresponse()
            text = answer.read().decode(errors="replace")
    except OSError as error:
        raise LabError(f"the registry of lab '{lab.name}' does not answer: {error}") from None
    if answer.status >= 300:
        raise LabError(f"the registry of lab '{lab.name}' answers {method} {path} with {answer.status}: {text[:300]}")
    return answer.getheader("Location", "")
