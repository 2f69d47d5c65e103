"""kubeadm with other people's software: CloudNativePG on local-path-provisioner, MetalLB, and a registry."""

from __future__ import annotations

import re
import time
from pathlib import Path

from kr_lab import registry
from kr_lab.build import Profile, ensure_image, ensure_tree
from kr_lab.cluster import kubectl
from kr_lab.host import LAB_DIR, LabError, step
from kr_lab.layouts import stored
from kr_lab.layouts.disk import Disk
from kr_lab.layouts.layout import Layout
from kr_lab.node import node_sh
from kr_lab.orders import judge
from kr_lab.state import Lab

__all__ = ["LAYOUT", "images_in", "with_own_registry"]

_OPERATORS = "operators-1"
# The last part of an image's name -> the program that it runs, and its recipes.
_IMAGES = {
    "cloudnative-pg": ("manager", (_OPERATORS,)),
    "local-path-provisioner": ("local-path-provisioner", (_OPERATORS,)),
    "controller": ("controller", (_OPERATORS,)),
    "speaker": ("speaker", (_OPERATORS,)),
    "busybox": ("busybox", ("busybox-1.35",)),
    "postgresql": ("postgresql", ("postgresql-15", "busybox-1.35")),
    "orders": ("orders", ("orders-1",)),
}
# CloudNativePG also has its image in the value of a variable.
_REGISTRY_OF_IMAGE = re.compile(r"^([ -]*(?:image|value): )[a-z.]+\.io/", re.MULTILINE)
_SECONDS = 420


def with_own_registry(manifest: str) -> str:
    """Return a maker's manifest with the lab's registry in the name of each image."""
    return _REGISTRY_OF_IMAGE.sub(rf"\1{registry.ADDRESS}/", manifest)


def images_in(manifests: str) -> dict[str, tuple[str, tuple[str, ...]]]:
    """Map each image that the manifests pull from the lab's registry to its program and recipes."""
    images = {}
    for repository, tag in re.findall(rf"{re.escape(registry.ADDRESS)}/([\w./-]+)(:[\w.-]+)?", manifests):
        name = repository.rpartition("/")[2]
        if name not in _IMAGES:
            raise LabError(f"no recipe makes the image {repository}: add it to lab/kr_lab/layouts/site.py")
        images[f"{registry.ADDRESS}/{repository}{tag or ':latest'}"] = _IMAGES[name]
    return images


def _operators() -> str:
    paths = sorted((ensure_tree(_OPERATORS) / "manifests").iterdir())
    return with_own_registry("\n---\n".join(path.read_text(encoding="utf-8") for path in paths))


def _own(lab: Lab, name: str) -> str:
    text = (LAB_DIR / "addons" / f"site-{name}.yaml").read_text(encoding="utf-8")
    return text.replace("REGISTRY", registry.ADDRESS).replace("SHOP_ADDRESS", lab.shop_ip)


def _archives(lab: Lab) -> list[Path]:
    images = images_in(_operators() + _own(lab, "database") + _own(lab, "shop"))
    return [ensure_image(program, tag, recipes) for tag, (program, recipes) in images.items()]


def _reshape(profile: Profile, lab: Lab) -> None:
    _archives(lab)  # compile before the nodes take the processor
    certificate = registry.create(lab)
    for node in lab.nodes:
        disk = Disk(lab, node)
        disk.own_boots()
        disk.write("/etc/hosts", f"{disk.read('/etc/hosts')}{lab.registry.ip} {registry.HOST}\n")
        disk.write(f"/etc/ssl/certs/{registry.HOST}.pem", certificate)


def _store(lab: Lab) -> None:
    with step("images pushed to the registry"):
        registry.start(lab)
        for archive in _archives(lab):
            registry.push(lab, archive)
    with step("CloudNativePG, local-path-provisioner and MetalLB"):
        _apply(lab, _operators())
        stored.wait(lab, "wait", "deployment", "--all", "-A", "--for=condition=Available")
    with step("the database"):
        _apply(lab, _own(lab, "database"))
        stored.wait(lab, "-n", "orders", "wait", "clusters.postgresql.cnpg.io/db", "--for=condition=Ready")
    with step("the migration, the web tier and the first dump"):
        _apply(lab, _own(lab, "shop"))
        stored.wait(lab, "-n", "orders", "wait", "cronjob/dump", "--for=jsonpath={.status.lastSuccessfulTime}")
        if down := judge(lab, _SECONDS).down:
            raise LabError(f"the site of lab '{lab.name}' takes no order: {'; '.join(down)}")
    for node in lab.nodes:  # or the first power cut would tear the new images
        node_sh(lab, node, "sync -f /")


def _apply(lab: Lab, objects: str) -> None:
    """Apply objects on the server, because the CRDs are too large for an annotation. Wait for webhooks that start."""
    deadline = time.monotonic() + _SECONDS
    while True:
        try:
            kubectl(lab, "apply", "--server-side", "-f", "-", stdin=objects, timeout=_SECONDS)
        except LabError as error:
            if "failed calling webhook" not in str(error) or time.monotonic() > deadline:
                raise
            time.sleep(3)
        else:
            return


LAYOUT = Layout(_reshape, _store, profile="v1.31", topology=(1, 2), fewest_workers=2)
